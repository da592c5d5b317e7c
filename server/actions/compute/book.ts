import { toUtf8String } from "ethers";

import { lacksPermits } from "../../older/marks.ts";
import type { SeriesName } from "../../schemas/compute/series.ts";
import { hoursOf, seriesName, type Book, type Floor, type Series } from "../../protocol/compute/book.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { printable } from "../../protocol/printable.ts";
import { demand } from "../../protocol/refusal.ts";
import { searchedEvents } from "../../protocol/searches.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { readBook } from "../../protocol/systemEvents.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import type { ActionContext } from "../action.ts";

// What the plans need to know of a series, a right or a listing. The contract has no view for it, so a field reads it
// from the chain's events, and the portal's pages take it from the API.

export interface SeriesFacts extends SeriesName {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  /** The end of the window, or the hour from which it was ended early. */
  readonly endAt: bigint;
  /** The end of its auction; 0 without one. */
  readonly closesAt: bigint;
  readonly capAssets: bigint;
  readonly floor: Floor;
  /** The windows of maintenance that can still be announced. */
  readonly leftWindowCount: bigint;
}

/** GPUs for some hours. */
export interface RightFacts {
  readonly rightId: bigint;
  readonly gpuCount: bigint;
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  /** `untilAt`, or the hour from which the hours were taken back. */
  readonly endAt: bigint;
  /** What the first buyer paid for a GPU-hour. */
  readonly priceAssets: bigint;
}

export interface ListingFacts extends Pick<RightFacts, "fromAt" | "untilAt" | "priceAssets"> {
  readonly listingId: bigint;
  readonly series: SeriesName;
}

export interface MarketBook {
  readonly book: Book;
  /** The names of the models by their ids. */
  readonly models: ReadonlyMap<string, string>;
}

type Place = Pick<ActionContext, "contracts" | "deployment" | "provider">;

/** Refuses a deployment without a compute market. */
export function marketOf({ contracts }: Pick<Place, "contracts">) {
  return demandContract(contracts, "compute");
}

/** Whether the market has hosted series, stops and proofs. Older ones do not. */
export async function hasHandOver(context: Pick<Place, "contracts">): Promise<boolean> {
  return (await answerOr(marketOf(context).burnedAssets(0n), undefined)) !== undefined;
}

/** Whether a stop costs a tenth of the spot hours, as it does before 0.5.0, instead of one hour. */
export function hasTenthFee({ contracts }: Pick<Place, "contracts">): Promise<boolean> {
  return lacksPermits(contracts.facilities);
}

/** The market, if it has hosted series, stops and proofs. */
export async function handOverOf(context: Pick<Place, "contracts">) {
  demand(await hasHandOver(context), "Compute_OlderMarket", {
    en: "Version 0.2.0 made this market. It has no hosts, and an allocation cannot be stopped, extended or proven. Use a newer deployment for this.",
    ja: "この市場はバージョン0.2.0で作成されたため、ホストの提供や、割り当ての停止・延長・証明はできません。この操作には新しいデプロイメントを使ってください。",
  });
  return marketOf(context);
}

const books = new WeakMap<Place, MarketBook>();

/** The market by the chain's events. They are read once for a context. */
export async function bookOf(context: Place): Promise<MarketBook> {
  if (!books.has(context)) {
    marketOf(context);
    const [book, models] = await Promise.all([readBook(context.provider, context.deployment), modelsOf(context)]);
    books.set(context, { book, models });
  }
  return books.get(context)!;
}

/** A part of a name chooses among these models, so a portal must not be able to hide one. */
async function modelsOf(context: Place): Promise<Map<string, string>> {
  const { registry } = context.contracts;
  const added = await searchedEvents(context, registry, registry.filters.ModelAdded());
  return new Map(added.map(({ args }) => [args.modelId, printable(args.name)]));
}

/** The series of a right, or the series with an id. */
export function seriesOf({ book }: Pick<MarketBook, "book">, rightId: bigint | string): Series {
  return book.series.get(rightOf(BigInt(rightId)).seriesKey)!;
}

export function factsOf({ models }: MarketBook, { seriesId, terms, floor, endAt, maintenance }: Series): SeriesFacts {
  return {
    seriesId: String(seriesId),
    lotId: String(terms.lotId),
    modelName: models.get(terms.modelId) ?? terms.modelId,
    country: toUtf8String(terms.country),
    fromAt: terms.fromAt,
    untilAt: terms.untilAt,
    endAt,
    closesAt: terms.forward.closesAt,
    capAssets: terms.pricing.capAssets,
    floor,
    leftWindowCount: terms.service.maintenanceCount - BigInt(maintenance.length),
  };
}

/** The rights that an account holds as tokens. */
export function rightsOf({ book }: MarketBook, account: string): RightFacts[] {
  return [...book.series.values()].flatMap((series) =>
    [...series.balances].flatMap(([id, holders]) => {
      const rightId = BigInt(id);
      const { hourCount, ...hours } = hoursOf(series, rightId);
      const units = holders.get(account);
      const endAt = hours.untilAt < series.endAt ? hours.untilAt : series.endAt;
      return units === undefined ? [] : [{ ...hours, endAt, rightId, gpuCount: units / hourCount }];
    }),
  );
}

/**
 * Refuses a length, a first price or a series that the chain contradicts. A page takes them from the API, and every plan
 * that computes an amount from them asks here first. A series' id is that of the right to its whole window.
 */
export async function demandTrueRight(
  context: Pick<Place, "contracts">,
  rightId: bigint,
  facts: Pick<RightFacts, "fromAt" | "untilAt"> & Partial<Pick<ListingFacts, "priceAssets" | "series">>,
): Promise<void> {
  const { seriesKey, fromIndex, untilIndex, priceAssets } = rightOf(rightId);
  const seriesId = facts.series && BigInt(facts.series.seriesId);
  // An auction's price is not in the id, and only its series can be asked for it.
  const readFirstPrice = async () =>
    priceAssets ||
    (seriesId === undefined ? facts.priceAssets : (await marketOf(context).statusOf(seriesId)).forwardAssets);
  const isTrue =
    facts.untilAt - facts.fromAt === (untilIndex - fromIndex) * HOUR_SEC &&
    (seriesId === undefined || rightOf(seriesId).seriesKey === seriesKey) &&
    (facts.priceAssets === undefined || facts.priceAssets === (await readFirstPrice()));
  demand(isTrue, "Compute_OtherRight", {
    en: "The chain has other hours, another first price or another series for this right than the server shows, so nothing was signed. Reload the page, and tell the platform if this stays.",
    ja: "このGPU時間の時間数、当初価格またはシリーズが、チェーン上とサーバーの表示とで異なるため、署名は行われていません。ページを再読み込みし、解消しない場合はプラットフォームに連絡してください。",
  });
}

/** The fields that name a series in a result. */
export function headOf({ seriesId, modelName }: SeriesName) {
  return { series: seriesName(BigInt(seriesId)), seriesId, model: modelName };
}
