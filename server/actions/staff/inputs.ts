import { id } from "ethers";

import type { RatingStructOutput } from "../../../types/valuation/Valuation.ts";
import { min } from "../../protocol/bigints.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { printable } from "../../protocol/printable.ts";
import { BPS } from "../../protocol/units.ts";
import { GRADE_MEANINGS, gradeText } from "../../wording/ratingScale.ts";
import type { ActionContext, Call, Effect } from "../action.ts";
import { figureText, percent, time, type Text } from "../figures.ts";
import { modelNames, type EventSource } from "../operator/events.ts";
import { impactOf, type Impact } from "./impact.ts";
import { WITHDRAWAL } from "./markdown.ts";

// Puts a new rating or curve beside the present one. It is read from the call's own bytes, so that whoever proposes
// and whoever executes see the same thing.

interface NewRating {
  readonly kind: "rating";
  /** The lessee. */
  readonly subject: string;
  readonly rating: RatingStructOutput;
}

interface NewCurve {
  readonly kind: "curve";
  /** The model's id. */
  readonly subject: string;
  readonly untilAt: bigint;
  readonly referenceDayAt: bigint;
  readonly residualBps: readonly bigint[];
}

interface Review {
  readonly effects: readonly Effect[];
  readonly warnings: readonly Text[];
  readonly impacts: readonly Impact[];
  /** The end of the present input; 0 if there is none. */
  readonly formerUntilAt: bigint;
}

export const INPUT_WORDS = {
  lessee: { en: "Lessee", ja: "リース先" },
  grade: { en: "Grade", ja: "格付け" },
  model: { en: "GPU model", ja: "GPUモデル" },
  unrated: { en: "not rated", ja: "格付けなし" },
};

const WORDS = {
  ...INPUT_WORDS,
  spread: { en: "Spread at which its rent is discounted", ja: "賃料の割引スプレッド" },
  until: { en: "Valid until", ja: "有効期限" },
  follows: { en: "Follows the GPU price index", ja: "GPU価格指数への連動" },
  yes: { en: "yes", ja: "あり" },
  no: { en: "no", ja: "なし" },
  age: (year: number) =>
    year === 0
      ? { en: "Part of cost when new", ja: "新品時の対原価比" }
      : { en: `Part of cost after year ${year}`, ja: `${year}年後の対原価比` },
  meaning: (grade: Text, meaning: Text) => ({
    en: `The grade ${grade.en} says that the lessee ${meaning.en}.`,
    ja: `${grade.ja}の意味：${meaning.ja}。`,
  }),
  capped: (leaseId: bigint, grade: Text) => ({
    en: `Lease ${leaseId} names the grade ${grade.en} in its own terms, and the worse grade counts.`,
    ja: `リース${leaseId}の条件には${grade.ja}と記載されており、低い方の格付けが適用されます。`,
  }),
  unlinked: {
    en: "This ends the link to the index, and linking again later does not make up for the moves in between. The index also stops after a sharp fall of prices, so check that these values fit today's market.",
    ja: "指数への連動を終了します。後で再び連動させても、その間の変動は反映されません。指数は価格の急落時にも止まるため、これらの値が現在の市況に合っているか確認してください。",
  },
  moved: (part: string) => ({
    en: `The index stands at ${part} of the present curve's reference. The parts of cost in the table include that.`,
    ja: `指数は現在の曲線の基準値の${part}です。表の対原価比はこれを反映しています。`,
  }),
};

/** The rating or curve that a call sets; undefined for any other call, and for malformed bytes. */
export function inputOf(
  { deployment }: Pick<ActionContext, "deployment">,
  { to, data }: Call,
): NewRating | NewCurve | undefined {
  if (to.toLowerCase() !== deployment.addresses.valuation.toLowerCase()) return undefined;
  try {
    const { name, args } = INTERFACES.valuation.parseTransaction({ data })!;
    if (name === "rate") return { kind: "rating", subject: args[0] as string, rating: args[1] as RatingStructOutput };
    if (name !== "setCurve") return undefined;
    const [subject, asOfAt, ageSec, referenceDayAt, residualBps] = args.toArray(true) as [
      string,
      bigint,
      bigint,
      bigint,
      bigint[],
    ];
    return { kind: "curve", subject, untilAt: asOfAt + ageSec, referenceDayAt, residualBps };
  } catch {
    return undefined;
  }
}

/** The old and the new figures of a call that sets a rating or a curve, and its effect on the facilities. */
export function reviewOf(context: ActionContext, call: Call): Promise<Review> {
  const input = inputOf(context, call)!;
  return input.kind === "rating" ? reviewRating(context, call, input) : reviewCurve(context, call, input);
}

async function reviewRating(context: ActionContext, call: Call, { subject, rating }: NewRating): Promise<Review> {
  const { valuation, leases } = context.contracts;
  const old = await valuation.ratingOf(subject);
  const sideOf = async ({ asOfAt, maxAgeSec, lesseeBucket }: RatingStructOutput) =>
    maxAgeSec === 0n
      ? [WORDS.unrated, null, null]
      : [gradeText(lesseeBucket), percent(await valuation.spreadBps(lesseeBucket)), time(asOfAt + maxAgeSec)];
  const [before, after] = await Promise.all([sideOf(old), sideOf(rating)]);
  const { lesseeBucket } = rating;
  const capped: Text[] = [];
  const { impacts, effects, warnings } = await impactOf(context, call, async (lotId) => {
    const leaseId = await leases.leaseOf(lotId);
    const terms = leaseId === 0n ? undefined : (await leases.lease(leaseId)).terms;
    if (terms?.lessee !== subject) return false;
    if (terms.lesseeBucket > lesseeBucket) capped.push(WORDS.capped(leaseId, gradeText(terms.lesseeBucket)));
    return true;
  });
  const meaning = WORDS.meaning(gradeText(lesseeBucket), GRADE_MEANINGS[Number(lesseeBucket)]!);
  return {
    effects: [
      { label: WORDS.lessee, after: subject },
      ...[WORDS.grade, WORDS.spread, WORDS.until].map((label, at) => ({
        label,
        before: before[at]!,
        after: after[at]!,
      })),
      ...effects,
    ],
    warnings: [...warnings, ...(rating.maxAgeSec === 0n ? [WITHDRAWAL] : [meaning, ...capped])],
    impacts,
    formerUntilAt: old.maxAgeSec === 0n ? 0n : old.asOfAt + old.maxAgeSec,
  };
}

async function reviewCurve(context: ActionContext, call: Call, curve: NewCurve): Promise<Review> {
  const { valuation, computeIndex, registry } = context.contracts;
  const { subject, referenceDayAt } = curve;
  const [old, { newestWad }, referenceWad, model] = await Promise.all([
    valuation.curve(subject),
    computeIndex.newest(subject),
    computeIndex.rateWad(subject, referenceDayAt),
    modelNameOf(context, subject),
  ]);
  const before = scaledByIndex(old.residualBps, old.referenceWad, newestWad);
  const after = scaledByIndex(curve.residualBps, referenceWad, newestWad);
  const pointOf = (points: bigint[], year: number) =>
    points.length === 0 ? null : percent(points[year] ?? points.at(-1)!);
  const linkOf = (wad: bigint) => (wad > 0n ? WORDS.yes : WORDS.no);
  const formerUntilAt = old.asOfAt + old.maxAgeSec;
  const { impacts, effects, warnings } = await impactOf(
    context,
    call,
    async (lotId) => (await registry.lot(lotId)).modelId === subject,
  );
  const hasMoved = old.referenceWad > 0n && newestWad !== old.referenceWad;
  return {
    effects: [
      { label: WORDS.model, after: model },
      ...Array.from({ length: Math.max(before.length, after.length) }, (_, year) => ({
        label: WORDS.age(year),
        before: pointOf(before, year),
        after: pointOf(after, year),
      })),
      { label: WORDS.follows, before: linkOf(old.referenceWad), after: linkOf(referenceWad) },
      { label: WORDS.until, before: formerUntilAt === 0n ? null : time(formerUntilAt), after: time(curve.untilAt) },
      ...effects,
    ],
    warnings: [
      ...warnings,
      ...(old.referenceWad > 0n && referenceWad === 0n ? [WORDS.unlinked] : []),
      ...(hasMoved ? [WORDS.moved(figureText(percent((newestWad * BPS) / old.referenceWad)))] : []),
    ],
    impacts,
    formerUntilAt,
  };
}

/** A curve's points as they count on exit today: the index can at most double them, and none exceeds the cost. */
export function scaledByIndex(residualBps: readonly bigint[], referenceWad: bigint, rateWad: bigint): bigint[] {
  if (referenceWad === 0n) return [...residualBps];
  return [...residualBps].map((bps) => min(BPS, (bps * min(rateWad, 2n * referenceWad)) / referenceWad));
}

/** A model's name, or its id while the registry lacks it. */
export async function modelNameOf(chain: EventSource, modelId: string): Promise<string> {
  return printable((await modelNames(chain)).find((name) => id(name) === modelId) ?? modelId);
}
