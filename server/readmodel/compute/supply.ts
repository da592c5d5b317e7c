import type { Hosting, LotRecord } from "../../schemas/compute/series.ts";
import { countryText } from "../../protocol/bytes.ts";
import { INTERCONNECTS, type Interconnect } from "../../protocol/compute/names.ts";
import { powerAssets } from "../../protocol/compute/sale.ts";
import { trial } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { hostingsOf } from "./hosting.ts";
import { countsByHour, markedSpans, soldSpans } from "./hours.ts";
import { ISSUED, issued, lastsBeyond, modelIdOf, type Issued } from "./issued.ts";
import { committedFrom, largest, sellableAssetsOf, type MarketNow } from "./marketNow.ts";
import type { Offer } from "./matching/offer.ts";
import { recordsOf } from "./records.ts";
import { lotsOf } from "./series.ts";

// What the series of a grade sell on the spot in some hours.

/** Hours of a GPU model. A field that is not given does not restrict the series. */
export interface Wanted {
  readonly model: string;
  readonly fromAt: bigint;
  readonly hourCount: number;
  readonly countries?: readonly string[] | undefined;
  readonly minInterconnect?: Interconnect | undefined;
  readonly minEvidenceClass?: number | undefined;
  readonly minGpuHoursPerMWh?: bigint | undefined;
  readonly minAvailabilityBps?: number | undefined;
  readonly isHosted?: boolean | undefined;
  /** Without these two, the series of silent lots and those with a list of buyers are left out. */
  readonly allowsSilent?: boolean | undefined;
  readonly buyer?: string | undefined;
}

/** What the events say about a series that has some of the hours. */
export interface Stock extends Issued {
  readonly siteId: string;
  readonly lotRecord: LotRecord;
  readonly hosting: Hosting | undefined;
  /** By hour: the GPUs that are sold on the spot or out of service, less those that stops have returned. */
  readonly takenCounts: readonly number[];
}

export interface SeriesOffer extends Offer {
  readonly seriesId: string;
  readonly lotId: string;
  readonly country: string;
  readonly lotRecord: LotRecord;
  readonly hostGpuCount: number;
  readonly hasBastion: boolean;
}

/** The most series that one answer asks the contract about. Those with the lowest stored price come first. */
export const MAX_STOCK_COUNT = 500;
const MWH = 1_000_000n;

/** The series that may sell some of the hours, and the number of those that are left out because their lots are silent. */
export async function stocksOf(view: View, wanted: Wanted): Promise<{ stocks: Stock[]; silentSeriesCount: number }> {
  const { fromAt, hourCount, countries, minInterconnect = "Ethernet", minEvidenceClass = 0 } = wanted;
  const untilAt = fromAt + BigInt(hourCount) * HOUR_SEC;
  const repriced = eventSql("compute", "Repriced", "r");
  const { rows: graded } = await view.db.query<Issued>(
    `${ISSUED} and ${issued.text("terms.modelId")} = $1 and ${lastsBeyond("$2::int8")}
       and ${issued.text("terms.fromAt")}::int8 < $3 and ($4::text[] is null or ${issued.text("terms.country")} = any($4))
       and ${issued.text("terms.interconnect")}::int4 >= $5 and ${issued.text("terms.minEvidenceClass")}::int4 >= $6
     order by coalesce((select ${repriced.text("postedAssets")} from events r where ${repriced.is}
         and ${repriced.text("seriesId")} = ${issued.text("seriesId")} order by r.block desc, r.log_index desc limit 1),
       ${issued.text("terms.pricing.startAssets")})::numeric, e.block, e.log_index`,
    [
      modelIdOf(wanted.model),
      fromAt,
      untilAt,
      countries?.map((country) => `0x${Buffer.from(country).toString("hex")}`) ?? null,
      INTERCONNECTS.indexOf(minInterconnect),
      minEvidenceClass,
    ],
  );
  const records = await recordsOf(
    view,
    graded.map(({ terms }) => terms.lotId),
  );
  const hostings = await hostingsOf(
    view,
    graded.map(({ seriesId }) => seriesId),
  );
  const recorded = graded
    .map((row) => ({ ...row, lotRecord: records.get(row.terms.lotId)!, hosting: hostings.get(row.seriesId) }))
    .filter(({ hosting }) => wanted.isHosted !== true || hasBastion(hosting));
  const heard = recorded.filter(({ lotRecord }) => wanted.allowsSilent === true || !lotRecord.isSilent);
  const rows = heard.filter(({ lotRecord }) => isAvailable(lotRecord, wanted)).slice(0, MAX_STOCK_COUNT);
  const lots = await lotsOf(view, rows);
  const seriesIds = rows.map(({ seriesId }) => seriesId);
  const spans = [...(await soldSpans(view, seriesIds, fromAt)), ...(await markedSpans(view, seriesIds, untilAt))];
  const taken = Map.groupBy(spans, ({ seriesId }) => seriesId);
  const stocks = rows.map((row) => ({
    ...row,
    siteId: lots.get(row.terms.lotId)!.siteId,
    takenCounts: countsByHour(taken.get(row.seriesId) ?? [], fromAt, hourCount),
  }));
  return { stocks, silentSeriesCount: recorded.length - heard.length };
}

function hasBastion(hosting: Hosting | undefined): boolean {
  return hosting !== undefined && hosting.bastion !== null;
}

function isAvailable({ week, fourWeeks }: LotRecord, { minAvailabilityBps = 0 }: Wanted): boolean {
  return [week, fourWeeks].every(({ availabilityBps }) => (availabilityBps ?? 0) >= minAvailabilityBps);
}

/** The offers of those series that the contract would sell now. */
export async function offersOf(now: MarketNow, stocks: readonly Stock[], wanted: Wanted): Promise<SeriesOffer[]> {
  const offers = await Promise.all(stocks.map((stock) => offerOf(now, stock, wanted)));
  return offers.filter((offer) => offer !== undefined);
}

async function offerOf(now: MarketNow, stock: Stock, wanted: Wanted): Promise<SeriesOffer | undefined> {
  const { seriesId, terms, floor, siteId, takenCounts, hosting } = stock;
  const { buyer } = wanted;
  if (hosting?.hasBuyerList === true && (buyer === undefined || !(await now.market.mayBuy(seriesId, buyer))))
    return undefined;
  const status = await now.market.statusOf(seriesId);
  if ((wanted.minGpuHoursPerMWh ?? 0n) * status.gpuHourWh > MWH) return undefined;
  const timeOf = (hour: number) => wanted.fromAt + BigInt(hour) * HOUR_SEC;
  const spotCount = Number(terms.gpuCount) - Number(status.forwardGpuCount);
  const isCommitted = await committedFrom(now, stock, wanted.fromAt);
  const freeCounts = takenCounts.map((takenCount, hour) =>
    timeOf(hour) >= BigInt(terms.fromAt) && timeOf(hour) < status.endAt && !isCommitted(hour)
      ? Math.max(0, spotCount - takenCount)
      : 0,
  );
  const cents = takenCounts.map((_, hour) => Number(floor.centsPerMWh[Number((timeOf(hour) / HOUR_SEC) % 24n)]));
  // In the hour with the cheapest power, the quote is the least that any purchase costs: only power can add to it.
  const [cheapest] = [...cents.keys()].filter((hour) => freeCounts[hour]! > 0).sort((a, b) => cents[a]! - cents[b]!);
  if (cheapest === undefined) return undefined;
  const quote = await trial(now.market.quote(seriesId, timeOf(cheapest), timeOf(cheapest + 1)));
  if (quote instanceof Refusal) return undefined;
  const leastAssets = quote.priceAssets;
  const { gpuHourWh } = status;
  const sums = [0];
  for (const price of cents) sums.push(sums.at(-1)! + price);
  return {
    seriesId,
    lotId: terms.lotId,
    country: countryText(terms.country),
    siteId,
    lotRecord: stock.lotRecord,
    hostGpuCount: hosting?.hostGpuCount ?? 1,
    hasBastion: hasBastion(hosting),
    freeCounts,
    capAssets: BigInt(terms.pricing.capAssets),
    sellableAssets: sellableAssetsOf(now, stock, status),
    priceOf: (from, until) =>
      largest(leastAssets, powerAssets(sums[until]! - sums[from]!, until - from, gpuHourWh, now.oneAssets)),
  };
}
