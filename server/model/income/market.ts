import { max, min, minus } from "../../protocol/bigints.ts";
import { utcText } from "../../protocol/calendar.ts";
import { rightName, seriesName, type Premium, type SeriesTerms, type Shortfall } from "../../protocol/compute/book.ts";
import { rightOf, type Right } from "../../protocol/compute/rights.ts";
import { stopCostOf } from "../../protocol/compute/stop.ts";
import type { ArgsOf } from "../../protocol/plainEvent.ts";
import { DAY_SEC, HOUR_SEC, WAD } from "../../protocol/units.ts";
import { NONE_PROVEN, rentLimitAssets, salesOf, settleDay, type SoldHour } from "../compute/days.ts";
import { refundOf, returnedPremiumOf, type Hours } from "../compute/refunds.ts";
import type { Facts, Findings, IncomeEvent } from "./facts.ts";

// Replays the compute market's sales, and recomputes every day's settlement, every stop and every refund. Only the
// sales and the proofs are taken from the events, not the contract's results.

type Hour = { -readonly [Field in keyof SoldHour]: SoldHour[Field] } & { forwardCount: bigint };

interface Series {
  readonly terms: SeriesTerms;
  readonly hours: readonly Hour[];
  readonly shortfalls: Shortfall[];
  /** The first hour that is not settled, and the hour after the last. */
  settledIndex: bigint;
  endIndex: bigint;
  forwardAssets: bigint;
  /** What the market keeps for refunds, and their exact sum. */
  keptAssets: bigint;
  owedScaled: bigint;
  /** The fees of stops that are not remitted yet. In older markets they wait for the next day. */
  feeAssets: bigint;
  /** What its last end cost, if that was a reclaim on a pledged lot. */
  reclaimFeeAssets: bigint;
  /** By user and hour: what is proven with the auction's rights and has not counted for a premium. */
  readonly provenGpuSec: Map<string, bigint>;
  forwardCount: bigint;
}

interface Allocation {
  readonly rightId: bigint;
  readonly gpuCount: bigint;
  readonly provenGpuSec: Map<bigint, bigint>;
  readonly user: string;
  isAssigned: boolean;
  isWaived: boolean;
  /** The allocation that it extends. */
  previous?: Allocation;
  /** The hours that its stop gave back, their refund, and the hours of its rental so far that cost a fee. */
  stop?: Hours & { readonly refundAssets: bigint; readonly chargedCount: bigint };
}

/** The rules in which versions of the market differ. */
export interface MarketRules {
  readonly settleDay: typeof settleDay;
  readonly stopCostOf: typeof stopCostOf;
  /** Whether a right earns nothing from the bond. */
  isPriceOnly(right: Right): boolean;
}

export const MARKET_RULES: MarketRules = {
  settleDay,
  stopCostOf,
  isPriceOnly: ({ priceAssets }) => priceAssets !== 0n,
};

/** A day's income is dated no later than this long after the day's end. */
const DUE_SEC = 4n * DAY_SEC;

/** Returns a function that takes the next event. */
export function marketAuditor(facts: Facts, findings: Findings, rules = MARKET_RULES): (event: IncomeEvent) => void {
  const all = new Map<bigint, Series>();
  const allocations = new Map<bigint, Allocation>();
  const premiums = new Map<bigint, Premium & { readonly series: Series }>();
  /** The stopped allocation whose other hours the next refund is for. */
  let resting: Allocation | undefined;
  const indexOf = ({ terms }: Series, at: bigint) => (at - terms.fromAt) / HOUR_SEC;

  /** Marks the ends of some hours as edges, and returns these hours. */
  const mark = (seriesId: bigint, fromAt: bigint, untilAt: bigint): Hour[] => {
    const series = all.get(seriesId)!;
    const [from, until] = [Number(indexOf(series, fromAt)), Number(indexOf(series, untilAt))];
    for (const hour of [series.hours[from], series.hours[until]]) if (hour !== undefined) hour.isEdge = true;
    return series.hours.slice(from, until);
  };

  /** What the index is below an auction's price, up to half of that price; undefined if last week has no index. */
  const fallOf = ({ terms: { modelId }, forwardAssets }: Series, nowAt: bigint) => {
    const days = [1n, 2n, 3n, 4n, 5n, 6n, 7n].map((back) =>
      facts.indexAssets(modelId, (nowAt / DAY_SEC - back) * DAY_SEC),
    );
    const newestAssets = days.find((assets) => assets > 0n);
    if (newestAssets === undefined) return undefined;
    return min(minus(forwardAssets, min(newestAssets, facts.weekAssets(modelId, nowAt))), forwardAssets / 2n);
  };

  const bought = ({ seriesId, fromAt, untilAt, gpuCount, priceAssets }: ArgsOf<"compute", "HoursBought">) => {
    for (const hour of mark(seriesId, fromAt, untilAt)) {
      hour.gpuCount += gpuCount;
      hour.spotAssets += gpuCount * priceAssets;
    }
  };

  const keepForRefunds = (series: Series, assets: bigint, shortfalls: readonly Shortfall[]) => {
    series.keptAssets += assets;
    for (const shortfall of shortfalls) {
      series.shortfalls.push(shortfall);
      if (shortfall.isProven) continue;
      const { paidAssets, provenAssetSec } = soldIn(
        series,
        shortfall.fromIndex,
        shortfall.untilIndex,
        shortfall.isAuctioned,
      );
      series.owedScaled += (paidAssets * HOUR_SEC - provenAssetSec) * (shortfall.excusedWad + shortfall.faultWad);
    }
  };

  const settled = ({ seriesId, dayAt, result }: ArgsOf<"compute", "DaySettled">) => {
    const series = all.get(seriesId)!;
    const { lotId, modelId, service, fromAt } = series.terms;
    const timeOf = (index: bigint) => fromAt + index * HOUR_SEC;
    const nextAt = timeOf(series.settledIndex - (series.settledIndex % 24n));
    const untilIndex = min(series.endIndex, indexOf(series, nextAt + DAY_SEC));
    const others = [...all.values()].filter((other) => other !== series && other.terms.lotId === lotId);
    const { shortfalls, deliveredGpuSec, ...earned } = rules.settleDay({
      service,
      lotGpuCount: facts.lot(lotId).gpuCount,
      fromIndex: series.settledIndex,
      untilIndex,
      indexAssets: facts.indexAssets(modelId, nextAt) || facts.weekAssets(modelId, nextAt),
      hourAt: (index) => series.hours[Number(index)]!,
      othersAt: (index) =>
        others.flatMap((other) => {
          const place = indexOf(other, timeOf(index));
          return place >= 0n && place < other.endIndex ? salesOf(other.terms.service, other.hours[Number(place)]!) : [];
        }),
      meterAt: (index) => facts.meterAt(lotId, timeOf(index)),
      isReported: (index) => facts.isReported(timeOf(index)),
    });
    const expected = { ...earned, spotAssets: earned.spotAssets + series.feeAssets };
    const subject = `series ${seriesName(seriesId)}, day ${utcText(nextAt).slice(0, 10)}`;
    findings.compare(subject, { dayAt: nextAt, ...expected }, { dayAt, ...result });
    series.owedScaled += soldIn(series, series.settledIndex, untilIndex).provenAssetSec * WAD;
    [series.settledIndex, series.feeAssets] = [untilIndex, 0n];
    keepForRefunds(series, expected.refundAssets, shortfalls);
    const limitAssets =
      deliveredGpuSec === undefined ? undefined : rentLimitAssets(facts.weekAssets(modelId, nextAt), deliveredGpuSec);
    const rentAssets = limitAssets ?? earned.spotAssets + earned.forwardAssets;
    const spotRentAssets = min(earned.spotAssets, minus(rentAssets, earned.forwardAssets));
    findings.earn(lotId, "spot", expected.spotAssets, nextAt + DAY_SEC + DUE_SEC, spotRentAssets);
    findings.earn(lotId, "forward", expected.forwardAssets, nextAt + DAY_SEC + DUE_SEC, rentAssets);
  };

  /** Reclaimed or voided hours count as not delivered. Whether a void carries the penalty is taken from the event. */
  const ended = (args: ArgsOf<"compute", "SeriesEnded">, nowAt: bigint) => {
    const series = all.get(args.seriesId)!;
    const [fromIndex, untilIndex] = [indexOf(series, args.endAt), series.endIndex];
    const { soldUnits, paidAssets } = soldIn(series, max(fromIndex, series.settledIndex), untilIndex);
    const subject = `series ${seriesName(args.seriesId)}, its end`;
    findings.compare(subject, { soldUnits, refundAssets: paidAssets }, args);
    series.endIndex = fromIndex;
    if (paidAssets === 0n) return;
    const indexAssets = facts.weekAssets(series.terms.modelId, nowAt);
    const forwardUnits = soldIn(series, fromIndex, untilIndex, true).paidAssets / (series.forwardAssets || 1n);
    series.reclaimFeeAssets = forwardUnits * (fallOf(series, nowAt) ?? 0n);
    const { isPenalised } = args.shortfall;
    const shortfall = { fromIndex, untilIndex, excusedWad: 0n, faultWad: WAD, indexAssets, isPenalised };
    findings.compare(subject, shortfall, args.shortfall);
    // Hours that were all stopped before return no premium.
    keepForRefunds(series, paidAssets, [
      forwardUnits === 0n && premiums.size > 0 ? { ...shortfall, isAuctioned: false } : shortfall,
    ]);
  };

  /** Whether the lot lacked its evidence, so that a stop had no fee, is taken from the event. */
  const stopped = (args: ArgsOf<"compute", "Stopped">, nowAt: bigint) => {
    const [series, allocation] = [all.get(args.seriesId)!, allocations.get(args.allocationId)!];
    const [right, { gpuCount }] = [rightOf(allocation.rightId), allocation];
    const timeOf = (index: bigint) => series.terms.fromAt + index * HOUR_SEC;
    const [fromAt, untilAt] = [timeOf(right.fromIndex), timeOf(min(right.untilIndex, series.endIndex))];
    const [isAuctioned, priceAssets] = [right.priceAssets === 0n, right.priceAssets || series.forwardAssets];
    const earlierCount = allocation.previous?.stop?.chargedCount ?? 0n;
    const { isAssigned } = allocation;
    const isWaived =
      allocation.isWaived && (isAssigned || !isAuctioned || facts.lot(series.terms.lotId).lienHolder === undefined);
    const stop = { fromAt, untilAt, gpuCount, priceAssets, isAuctioned, earlierCount };
    const cost = rules.stopCostOf({ ...stop, isFree: isWaived || args.feeAssets === 0n }, nowAt);
    findings.compare(`stop of allocation ${args.allocationId}`, cost, args);
    const { refundAssets, feeAssets } = cost;
    allocation.stop = {
      fromIndex: indexOf(series, cost.fromAt),
      untilIndex: indexOf(series, cost.untilAt),
      refundAssets,
      chargedCount: earlierCount + (isWaived ? 0n : (cost.untilAt - cost.fromAt) / HOUR_SEC),
    };
    if (!args.isComplaint) series.feeAssets += feeAssets;
    if (cost.fromAt === cost.untilAt) return;
    for (const hour of mark(args.seriesId, cost.fromAt, cost.untilAt)) {
      hour.gpuCount -= gpuCount;
      if (isAuctioned) hour.forwardCount -= gpuCount;
      hour[isAuctioned ? "forwardAssets" : "spotAssets"] -= gpuCount * priceAssets;
    }
  };

  /** The leaves of a proof are not read again. All proofs of an hour must fit into what the lot's meter lacks. */
  const proven = ({ seriesId, allocationId, hourAt, missingGpuSec }: ArgsOf<"compute", "HourProven">) => {
    const [series, allocation] = [all.get(seriesId)!, allocations.get(allocationId)!];
    const [hour, index] = [mark(seriesId, hourAt, hourAt + HOUR_SEC)[0]!, indexOf(series, hourAt)];
    allocation.provenGpuSec.set(index, (allocation.provenGpuSec.get(index) ?? 0n) + missingGpuSec);
    const { priceAssets } = rightOf(allocation.rightId);
    const key = `${allocation.user} ${index}`;
    if (priceAssets === 0n) series.provenGpuSec.set(key, (series.provenGpuSec.get(key) ?? 0n) + missingGpuSec);
    const before = hour.proven ?? NONE_PROVEN;
    const gpuSec = before.gpuSec + missingGpuSec;
    hour.proven = {
      gpuSec,
      spotAssetSec: before.spotAssetSec + priceAssets * missingGpuSec,
      forwardAssetSec: before.forwardAssetSec + (priceAssets === 0n ? series.forwardAssets * missingGpuSec : 0n),
    };
    const { lotId } = series.terms;
    const upGpuSec =
      facts.meterAt(lotId, hourAt + HOUR_SEC).availableGpuSec - facts.meterAt(lotId, hourAt).availableGpuSec;
    const mostGpuSec = minus(facts.lot(lotId).gpuCount * HOUR_SEC, upGpuSec);
    findings.compare(
      `proof of allocation ${allocationId}, ${utcText(hourAt)}`,
      { gpuSec: min(gpuSec, mostGpuSec) },
      { gpuSec },
    );
  };

  const refunded = (args: ArgsOf<"compute", "RightRefunded">) => {
    const { seriesId, rightId, holder, gpuCount, refund } = args;
    const subject = `refund of right ${rightName(rightId)} to ${holder}`;
    const named = allocations.get(args.allocationId);
    if (named?.stop !== undefined) {
      findings.compare(subject, { paidAssets: named.stop.refundAssets, indexAssets: 0n, penaltyAssets: 0n }, refund);
      return;
    }
    const [series, right, allocation] = [all.get(seriesId)!, rightOf(rightId), named ?? resting];
    resting = undefined;
    const { missedScaled, ...expected } = refundOf(series.terms.service, series.shortfalls, {
      ...right,
      gpuCount,
      priceAssets: right.priceAssets || series.forwardAssets,
      isPriceOnly: rules.isPriceOnly(right),
      returned: allocation?.stop,
      provenGpuSec: allocation?.provenGpuSec,
    });
    series.owedScaled -= missedScaled;
    // The last refund that is owed takes what the roundings left.
    const paidAssets = series.owedScaled === 0n ? series.keptAssets : expected.paidAssets;
    series.keptAssets -= paidAssets;
    findings.compare(subject, { ...expected, paidAssets }, refund);
  };

  const feeRemitted = (args: ArgsOf<"compute", "FeeRemitted">, nowAt: bigint) => {
    const series = all.get(args.seriesId)!;
    const field = args.isFromEscrow ? "feeAssets" : "reclaimFeeAssets";
    findings.compare(`series ${seriesName(args.seriesId)}, a fee`, { assets: series[field] }, args);
    findings.earn(series.terms.lotId, "spot", series[field], nowAt, 0n);
    series[field] = 0n;
  };

  const premiumSettled = (args: ArgsOf<"compute", "PremiumSettled">) => {
    const { series, rightId, buyer, gpuCount, hourAssets } = premiums.get(args.premiumId)!;
    const right = rightOf(rightId);
    const provenGpuSec = new Map<bigint, bigint>();
    for (let index = right.fromIndex; index < right.untilIndex; index++) {
      const allGpuSec = (series.hours[Number(index)]!.proven?.forwardAssetSec ?? 0n) / series.forwardAssets;
      if (allGpuSec === 0n) continue;
      const gpuSec = series.provenGpuSec.get(`${buyer} ${index}`) ?? 0n;
      provenGpuSec.set(index, max(min(gpuSec, gpuCount * HOUR_SEC), (allGpuSec * gpuCount) / series.forwardCount));
      series.provenGpuSec.set(`${buyer} ${index}`, minus(gpuSec, gpuCount * HOUR_SEC));
    }
    const holding = { ...right, gpuCount, priceAssets: series.forwardAssets, provenGpuSec };
    const buyerAssets = returnedPremiumOf(series.terms.service, series.shortfalls, holding, hourAssets);
    const units = (right.untilIndex - right.fromIndex) * gpuCount;
    const sellerAssets = units * hourAssets - buyerAssets;
    findings.compare(`premium ${args.premiumId}`, { sellerAssets, buyerAssets }, args);
  };

  return (event) => {
    if (event.contract !== "compute") return;
    const { name, args } = event;
    if (name === "SeriesIssued") all.set(args.seriesId, issued(args));
    else if (name === "HoursBought") bought(args);
    else if (name === "AuctionCleared") {
      const series = all.get(args.seriesId)!;
      series.forwardAssets = args.priceAssets;
      series.forwardCount = args.gpuCount;
      for (const hour of series.hours) {
        hour.gpuCount += args.gpuCount;
        hour.forwardCount = args.gpuCount;
        hour.forwardAssets = args.gpuCount * args.priceAssets;
      }
    } else if (name === "RightSplit") {
      const { seriesKey } = rightOf(args.rightId);
      const seriesId = [...all.keys()].find((id) => rightOf(id).seriesKey === seriesKey)!;
      mark(seriesId, args.splitAt, args.splitAt);
    } else if (name === "Allocated") {
      mark(args.seriesId, args.fromAt, args.untilAt);
      allocations.set(args.allocationId, { ...args.allocation, provenGpuSec: new Map(), isWaived: false });
    } else if (name === "MaintenanceAnnounced") {
      for (const hour of mark(args.seriesId, args.fromAt, args.untilAt)) hour.isMaintenance = true;
    } else if (name === "DaySettled") settled(args);
    else if (name === "SeriesEnded") ended(args, event.blockAt);
    else if (name === "FeeWaived") allocations.get(args.allocationId)!.isWaived = true;
    else if (name === "Stopped") stopped(args, event.blockAt);
    else if (name === "DevicesAssigned") allocations.get(args.allocationId)!.isAssigned = true;
    else if (name === "Extended") allocations.get(args.nextId)!.previous = allocations.get(args.allocationId)!;
    else if (name === "FeeRemitted") feeRemitted(args, event.blockAt);
    else if (name === "PremiumHeld") premiums.set(args.premiumId, { ...args.premium, series: all.get(args.seriesId)! });
    else if (name === "PremiumSettled") premiumSettled(args);
    else if (name === "HourProven") proven(args);
    else if (name === "RestRefunded") resting = allocations.get(args.allocationId);
    else if (name === "RightRefunded") refunded(args);
  };
}

function issued({ terms, issuedUnits }: ArgsOf<"compute", "SeriesIssued">): Series {
  const endIndex = (terms.untilAt - terms.fromAt) / HOUR_SEC;
  const unsold = () => ({
    gpuCount: 0n,
    forwardCount: 0n,
    spotAssets: 0n,
    forwardAssets: 0n,
    isEdge: false,
    isMaintenance: false,
  });
  return {
    terms,
    hours: Array.from({ length: Number(endIndex) }, unsold),
    shortfalls: [],
    settledIndex: endIndex - issuedUnits / terms.gpuCount,
    endIndex,
    forwardAssets: 0n,
    keptAssets: 0n,
    owedScaled: 0n,
    feeAssets: 0n,
    reclaimFeeAssets: 0n,
    forwardCount: 0n,
    provenGpuSec: new Map(),
  };
}

/** The sales of some hours. With `isAuctioned`, the sums of money are those of that kind of right alone. */
function soldIn({ hours }: Series, fromIndex: bigint, untilIndex: bigint, isAuctioned?: boolean) {
  const own = (spot: bigint, forward: bigint) =>
    isAuctioned === undefined ? spot + forward : isAuctioned ? forward : spot;
  const sold = { soldUnits: 0n, paidAssets: 0n, provenAssetSec: 0n };
  for (const { gpuCount, spotAssets, forwardAssets, proven = NONE_PROVEN } of hours.slice(
    Number(fromIndex),
    Number(untilIndex),
  )) {
    sold.soldUnits += gpuCount;
    sold.paidAssets += own(spotAssets, forwardAssets);
    sold.provenAssetSec += own(proven.spotAssetSec, proven.forwardAssetSec);
  }
  return sold;
}
