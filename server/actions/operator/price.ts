import { lotPriceOf, type FacilityRecord, type PriceQuestion } from "../../model/financing/price.ts";
import { isOlder } from "../../older/marks.ts";
import type { LotPrice, Price } from "../../schemas/price.ts";
import { utcDayText } from "../../protocol/calendar.ts";
import { jsonFields, type EventArgs } from "../../protocol/eventJson.ts";
import { advanceOf, type Lender } from "../../model/financing/advance.ts";
import { PRICE_WORDS, priceWarnings, type PriceFormatter } from "../../wording/priceWords.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { chainTimeAt, type ActionContext, type Effect } from "../action.ts";
import { amount, figureText, percent, time, type Language, type Text } from "../figures.ts";
import { bothLanguages } from "./amounts.ts";
import { eachRange, type EventSource } from "./events.ts";

// What a pledge would cost a lot's operator, for a command and for the preview of an offer.

/** Computes the price from the chain alone. */
export async function priceNow(chain: EventSource, lender: Lender, question: PriceQuestion): Promise<LotPrice> {
  const { contracts } = chain;
  const version = { isOlder: await isOlder("facility", contracts.facility(lender.address)) };
  const nowAt = await chainTimeAt(chain);
  const advance = await advanceOf(contracts, { ...lender, ...version }, question.lotId, nowAt);
  const record = await recordOf(chain, lender.address);
  return await lotPriceOf(contracts, { ...record, ...version, advance, nowAt }, question);
}

export async function recordOf(chain: EventSource, address: string): Promise<FacilityRecord> {
  const { facilities } = chain.contracts;
  const { filters } = facilities;
  const facility = chain.contracts.facility(address);
  let record: FacilityRecord | undefined;
  const createdIn = async (from: number, to: number) => {
    const [created] = await facilities.queryFilter(filters.FacilityCreated(address), from, to);
    if (created === undefined) return undefined;
    const [dates] = await facilities.queryFilter(filters.DatesSet(address), from, to);
    const listed = await facilities.queryFilter(filters.LotListed(address), from, to);
    const fields: unknown = jsonFields(created.fragment.inputs, created.args);
    const { settings } = fields as EventArgs<"facilities", "FacilityCreated">;
    return { settings, datesAt: [...(dates?.args.datesAt ?? [])], lotIds: listed.map(({ args }) => args.lotId) };
  };
  await eachRange(chain, async (from, to) => {
    record ??= await createdIn(from, to);
    if (record === undefined) return 0;
    const pledged = await facility.queryFilter(facility.filters.Pledged(), from, to);
    record = { ...record, lotIds: [...record.lotIds, ...pledged.map(({ args }) => args.lotId)] };
    return pledged.length;
  });
  return record!;
}

export function priceFormatter(unit: Unit, language: Language = "en"): PriceFormatter {
  return {
    words: PRICE_WORDS[language],
    amount: (assets) => figureText(amount(BigInt(assets), unit, 2)),
    day: utcDayText,
    percent: (bps) => figureText(bps === null ? null : percent(BigInt(bps))),
  };
}

/** The draw, the deposit, the rate, the cost, and when the lot is free. */
export function priceEffects(price: Price, unit: Unit): Effect[] {
  const { drawAssets, depositAssets, allInRateBps, totalCostAssets, freeAt } = price;
  const text = (name: "draw" | "deposit" | "rate" | "cost" | "free" | "notFree") =>
    bothLanguages((language) => PRICE_WORDS[language][name]);
  return [
    { label: text("draw"), after: amount(BigInt(drawAssets), unit, 2) },
    { label: text("deposit"), after: amount(BigInt(depositAssets), unit, 2) },
    { label: text("rate"), after: allInRateBps === null ? null : percent(BigInt(allInRateBps)) },
    { label: text("cost"), after: amount(BigInt(totalCostAssets), unit, 2) },
    freeAt === null
      ? { label: text("free"), after: text("notFree"), tone: "bad" }
      : { label: text("free"), after: time(BigInt(freeAt)) },
  ];
}

const WHERE = {
  en: "The page Financing and `rackbond operator price` forecast each payment date, and state their assumptions.",
  ja: "支払日ごとの予測とその前提は、「資金調達」ページと `rackbond operator price` で確認できます。",
};

/**
 * The price in the preview of an offer. The portal asks its API, which has the events at hand. The lot is
 * not shown as free before `promisedAt`, so that a loan's borrower reads the date of its offer.
 */
export async function pricePreview(
  context: ActionContext,
  lender: Lender,
  lotId: bigint,
  unit: Unit,
  promisedAt = 0n,
): Promise<{ effects: Effect[]; warnings: Text[] }> {
  const asked = context.api?.request<LotPrice>("GET", `v1/lots/${lotId}/financing/${lender.address}`);
  const { gap, price } = await (asked ?? priceNow(context, lender, { lotId }));
  if (price === null) {
    const why = bothLanguages((language) => PRICE_WORDS[language].gaps[gap!]);
    return { effects: [], warnings: gap === "NoFixedRent" ? [why, WHERE] : [why] };
  }
  const ja = priceWarnings(price, priceFormatter(unit, "ja"));
  const warnings = priceWarnings(price, priceFormatter(unit)).map((en, place) => ({ en, ja: ja[place]! }));
  const freeAt = price.freeAt !== null && BigInt(price.freeAt) < promisedAt ? String(promisedAt) : price.freeAt;
  return { effects: priceEffects({ ...price, freeAt }, unit), warnings: [...warnings, WHERE] };
}
