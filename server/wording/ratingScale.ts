// Names for the eight buckets of a lessee's rating. The scale is the platform's own, and not that of a rating agency.

/** In the order of the buckets, the best first. */
export const GRADES = [
  "prime",
  "strong",
  "good",
  "adequate",
  "speculative",
  "weak",
  "vulnerable",
  "distressed",
] as const;

type Text = Readonly<Record<"en" | "ja", string>>;

const JAPANESE = ["最優良", "優良", "良好", "適格", "投機的", "脆弱", "要注意", "破綻懸念"];

/** What a rater says with each grade. */
export const GRADE_MEANINGS: readonly Text[] = [
  { en: "could pay all the rent from its cash", ja: "手元資金で全賃料を支払える" },
  { en: "would pay through a severe downturn", ja: "深刻な不況でも支払える" },
  { en: "would pay through an ordinary downturn", ja: "通常の不況なら支払える" },
  { en: "earns its rent, with little to spare", ja: "収益で賃料を賄えるが余裕は小さい" },
  { en: "pays if its business plan holds", ja: "事業計画どおりなら支払える" },
  { en: "needs new funding before the lease ends", ja: "リース期間中に資金調達が必要" },
  { en: "needs new funding within a year", ja: "1年以内に資金調達が必要" },
  { en: "pays late, or is restructuring", ja: "延滞中、または債務再編中" },
];

/** The name of a bucket. The contracts treat a higher number than 7 as the worst. */
export function gradeName(bucket: number | bigint): Text {
  const place = Math.min(Number(bucket), GRADES.length - 1);
  return { en: GRADES[place]!, ja: JAPANESE[place]! };
}

/** A bucket with its name, such as "good (2)". */
export function gradeText(bucket: number | bigint): Text {
  const { en, ja } = gradeName(bucket);
  return { en: `${en} (${bucket})`, ja: `${ja}（${bucket}）` };
}
