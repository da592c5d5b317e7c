// Reads what visitors type into the compute market's forms, apart from amounts.

const MAX_KEY_LENGTH = 1024;
const PUBLIC_KEY = /^((?:ssh|ecdsa|sk)-[\w@.-]+) +(AAAA[0-9A-Za-z+/]+={0,2})(?: [^\n]*)?$/;

/** A whole number in a range. Marks between thousands are refused, because 1.000 and 1,000 can each mean two numbers. */
export function typedCount(text: string, least: number, most: number): number | undefined {
  const digits = text.normalize("NFKC").trim();
  if (!/^\d{1,15}$/.test(digits)) return undefined;
  const count = Number(digits);
  return least <= count && count <= most ? count : undefined;
}

export type TypedKey = { readonly key: string } | { readonly fault: "Private" | "Malformed" | "TooLong" };

/** A public SSH key without its comment, which often is a person's address. All else is refused: it would be published. */
export function typedKey(text: string): TypedKey {
  if (/PRIVATE KEY|PuTTY-User-Key-File/.test(text)) return { fault: "Private" };
  const [, type, data] = PUBLIC_KEY.exec(text.trim()) ?? [];
  if (type === undefined || data === undefined) return { fault: "Malformed" };
  const key = `${type} ${data}`;
  return key.length > MAX_KEY_LENGTH ? { fault: "TooLong" } : { key };
}

/** Country codes as the API takes them; empty for none, undefined if the text has anything else. */
export function typedCountries(text: string): string | undefined {
  const codes = text
    .normalize("NFKC")
    .toUpperCase()
    .split(/[\s,;、]+/)
    .filter((code) => code !== "");
  return codes.every((code) => /^[A-Z]{2}$/.test(code)) ? codes.join(",") : undefined;
}
