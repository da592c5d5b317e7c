// Reads what visitors type into the compute market's forms, apart from amounts.

/** A whole number in a range. Marks between thousands are refused, because 1.000 and 1,000 can each mean two numbers. */
export function typedCount(text: string, least: number, most: number): number | undefined {
  const digits = text.normalize("NFKC").trim();
  if (!/^\d{1,15}$/.test(digits)) return undefined;
  const count = Number(digits);
  return least <= count && count <= most ? count : undefined;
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
