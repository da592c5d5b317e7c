const LEGAL_FORM =
  /\b(?:the|inc|incorporated|corp|corporation|co|llc|lp|ltd|limited|plc|pte|pty|gmbh|ag|sas?|[bn]v|ab|oy|kk)\b|株式会社|合同会社|有限会社|\(株\)/gi;

/** Two names mean one party if they have the same key, which ignores case, spaces, punctuation and Latin accents. */
export function partyKey(name: string): string {
  const letters = name.normalize("NFKD").toUpperCase();
  return letters.replace(/[\u0300-\u036f]|[^\p{L}\p{M}\p{N}]/gu, "") || name.trim();
}

/** The key of a name without its legal form. Two names with the same one are probably one firm or group. */
export function firmKey(name: string): string {
  return partyKey(name.normalize("NFKC").replaceAll(".", "").replace(LEGAL_FORM, ""));
}
