/** Japanese terms for which brokers have other words. */
export const RETIRED_JAPANESE =
  /運用者|オペレーター|ファシリティ|賃借人|デバイス|クラス(?!タ)|デフォルト|役職|支払い中の|自分の持分|与えられます/;

const OLD = [
  RETIRED_JAPANESE,
  /(?<![\w/.=-]|[Ee]vidence |govern )(?:[Dd]evices?|[Cc]lass(?:es)?|[Oo]ffices?)(?![\w/=-]|\.\w| [0-4])/,
  /\d %/,
  /(?<![\w/.=-]|such as |--[\w-]+ |例：)\d{4}-\d\d-\d\d(?![\w/-]|\.\w|や|の形|のように)/,
  /\d\.00[万億]/,
  // An amount with 万 or 億 has a sign before it or a unit after it.
  /(?<![¥€£$\d,.])\d[\d,.]*[万億](?![基円口]|\s+\S|\s*$)/,
  /¥[\d,]{6,}\.\d\d(?![\dKMBT万億])/,
];

/** Each old format or word in a text that people read, with what stands around it. */
export function oldWordingIn(text: string): string[] {
  return OLD.flatMap((pattern) => {
    const at = text.search(pattern);
    return at === -1 ? [] : [`old wording: ${text.slice(Math.max(0, at - 30), at + 30).trim()}`];
  });
}
