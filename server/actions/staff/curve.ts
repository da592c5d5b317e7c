import { id } from "ethers";

import { referenceDayOf } from "../../protocol/financing/referenceDay.ts";
import { demand } from "../../protocol/refusal.ts";
import { BPS } from "../../protocol/units.ts";
import { badValue } from "../../wording/typed.ts";
import { bpsIn } from "../../wording/typedRate.ts";
import { defineAction, stepOf, type ActionContext, type Field } from "../action.ts";
import { optional, switchField } from "../fields.ts";
import { referenceDayIn } from "../marketData/status.ts";
import { modelNames } from "../operator/events.ts";
import { INPUT_WORDS, scaledByIndex } from "./inputs.ts";
import { planInput } from "./proposals.ts";
import { dateInput, validityField } from "./validity.ts";

const TITLE = { en: "Set a value curve", ja: "価値曲線を設定" };
const MAX_POINT_COUNT = 32;
/** Below a tenth of its reference, the contracts do not let the index value a lot. */
const INDEX_RANGE = 10n;

/** Reads percentages of cost, as they are typed or pasted from a row or a column. */
export function curvePointsIn(text: string): bigint[] {
  const plain = text.normalize("NFKC").replace(/\s+/g, " ").replace(/ ?%/g, "% ").trim();
  // A comma between digits is a decimal mark if something else separates the values.
  const parts = plain.split(/[\s;、]/.test(plain) ? /\s*[;、]\s*|\s+,\s*|,?\s+/ : ",");
  const points = parts.map((part) => bpsIn(part)).flatMap((typed) => (typed.kind === "amount" ? [typed.units] : []));
  if (points.length < parts.length || points.length < 2 || points.length > MAX_POINT_COUNT)
    throw badValue(
      text,
      `Give 2 to ${MAX_POINT_COUNT} percentages with at most two decimals, such as "100 62.5 42.5 30".`,
      `「100 62.5 42.5 30」のように、小数2桁までの百分率を2〜${MAX_POINT_COUNT}個指定してください。`,
    );
  if (points.some((bps, year) => bps > (points[year - 1] ?? BPS)))
    throw badValue(
      text,
      "No value may exceed 100 % or the value before it.",
      "100%や前年の値を超えることはできません。",
    );
  if (points[0]! <= BPS / 100n && !plain.includes("%"))
    throw badValue(
      text,
      "These look like fractions. Write 62.5 for 62.5 %, or add % if you mean so little.",
      "百分率で指定してください（62.5%は62.5）。この値で正しい場合は%を付けてください。",
    );
  return points;
}

const modelField: Field<string> = {
  kind: "name",
  label: INPUT_WORDS.model,
  about: "GPU model, by its name or id in the registry",
  suggest: modelNames,
  async read(text, context) {
    const names = await modelNames(context);
    const wanted = text.trim().toLowerCase();
    const found = names.includes(text)
      ? [text]
      : names.filter((name) => [name.toLowerCase(), id(name)].includes(wanted));
    demand(found.length === 1, "Staff_UnknownModel", {
      en: `Name one GPU model of the registry: ${names.join(", ") || "it has none yet"}.`,
      ja: `登録済みのGPUモデルを1つ指定してください：${names.join("、") || "まだありません"}。`,
    });
    return found[0]!;
  },
};

export const setCurve = defineAction({
  group: "staff",
  name: "curve",
  title: TITLE,
  about: "set or renew the value of a GPU model by its age; proposes that if the role has a delay",
  fields: {
    model: modelField,
    values: optional({
      kind: "percentages",
      label: { en: "Per cent of cost, when new and after each year", ja: "新品時と各年末の対原価比（%）" },
      about: `parts of cost in today's market, when new and after each year, as "100 62.5 42.5"; without them, today's values are renewed`,
      hint: {
        en: "In today's market, such as 100 60 40 28 16 10. The last one holds for all later years. Leave this empty to renew today's values.",
        ja: "現在の市況での値（例：100 60 40 28 16 10）。最後の値は以後の年にも適用されます。空欄の場合は現在の値で更新します。",
      },
      read: curvePointsIn,
    }),
    days: validityField,
    ignoreIndex: switchField(
      { en: "Do not follow the GPU price index", ja: "GPU価格指数に連動させない" },
      "do not follow the GPU price index, even if it is being published",
    ),
  },
  async plan(context, { model, values, days: validSec, ignoreIndex }) {
    const { contracts } = context;
    const modelId = id(model);
    const { asOfAt, referenceWad } = await contracts.valuation.curve(modelId);
    const nowAt = await dateInput(context, asOfAt);
    const follows = ignoreIndex !== true && (await referenceDayOf(contracts, model, Number(nowAt))) > 0;
    demand(follows || referenceWad === 0n || ignoreIndex === true || values !== undefined, "Staff_IndexStopped", {
      en: "The curve follows an index that is not being published, so a renewal would end that link, and miss later falls of the price. Give --values that fit today's market, or --ignore-index to keep the present ones.",
      ja: "曲線が連動する指数は現在公表されていないため、更新すると連動が終了し、以後の価格下落は反映されません。現在の市況に合う値を入力するか、指数に連動させないことを選んでください。",
    });
    // With the newest day as its reference, a curve starts at exactly its own points.
    const newestAt = follows ? (await contracts.computeIndex.newest(modelId)).dayAt : 0n;
    const [dayAt, points] = values === undefined ? await renewalOf(context, modelId, newestAt) : [newestAt, values];
    const call = contracts.valuation.setCurve.populateTransaction(modelId, nowAt, validSec, dayAt, points);
    return await planInput(context, await stepOf(TITLE, call));
  },
});

/**
 * The reference day and the points that keep today's values. A new reference would undo all that the index has moved,
 * so a curve keeps its old one, or takes that move into its points when it stops following the index.
 */
async function renewalOf(context: ActionContext, modelId: string, newestAt: bigint): Promise<[bigint, bigint[]]> {
  const { valuation, computeIndex } = context.contracts;
  const [{ residualBps, referenceWad }, { newestWad }] = await Promise.all([
    valuation.curve(modelId),
    computeIndex.newest(modelId),
  ]);
  demand(residualBps.length > 0 && newestWad * INDEX_RANGE >= referenceWad, "Staff_NoValues", {
    en: "This model has no values to renew: it has no curve, or its index has fallen below a tenth. Give new values.",
    ja: "曲線が未設定か、指数が基準の10分の1を下回っているため、更新できる値がありません。新しい値を指定してください。",
  });
  if (referenceWad > 0n && newestAt > 0n) return [BigInt(await referenceDayIn(context, modelId)), [...residualBps]];
  return [newestAt, scaledByIndex(residualBps, referenceWad, newestWad)];
}
