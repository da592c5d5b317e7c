// The tools give English names to an operator's loan, its lot and its fee. Deal files, prospectuses and the chain keep
// them, so they are translated only where they are shown.

/** A name as a page shows it. Any name that the tools did not give stays as it is. */
export function shownName(name: string, language: "en" | "ja"): string {
  if (language === "en") return name;
  if (name === "Operating costs") return "運営報酬";
  return /^Loan on lot \d+$/.test(name) ? withJapaneseLoans(name) : name.replace(/^Lot (\d+)$/, "ロット$1");
}

/** Translates the names of loans in a Japanese sentence. */
export function withJapaneseLoans(text: string): string {
  return text.replace(/\bLoan on lot (\d+)\b/g, "ロット$1の融資");
}
