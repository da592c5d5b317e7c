import { utcText } from "../../protocol/calendar.ts";
import { rightName, seriesName, type SeriesTerms, type Shortfall } from "../../protocol/compute/book.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import type { ArgsOf } from "../../protocol/plainEvent.ts";
import { DAY_SEC, HOUR_SEC, WAD } from "../../protocol/units.ts";
import { settleDay, type SoldHour } from "../compute/days.ts";
import { refundOf } from "../compute/refunds.ts";
import { max, min } from "../waterfall.ts";
import type { Facts, Findings, IncomeEvent } from "./facts.ts";

// Replays the compute market's sales, and recomputes every day's settlement and every refund. Only the sales are taken
// from the events, not the contract's results.

type Hour = { -readonly [Field in keyof SoldHour]: SoldHour[Field] };

interface Series {
  readonly terms: SeriesTerms;
  readonly hours: readonly Hour[];
  readonly shortfalls: Shortfall[];
  /** The first hour that is not settled, and the hour after the last. */
  settledIndex: bigint;
  endIndex: bigint;
  forwardAssets: bigint;
  /** What the market keeps for refunds, and their exact sum in assets × 10^18. */
  keptAssets: bigint;
  owedWad: bigint;
}

/** A day's income is dated no later than this long after the day's end. */
const DUE_SEC = 4n * DAY_SEC;

/** Returns a function that takes the next event. */
export function marketAuditor(facts: Facts, findings: Findings): (event: IncomeEvent) => void {
  const all = new Map<bigint, Series>();
  const indexOf = ({ terms }: Series, at: bigint) => (at - terms.fromAt) / HOUR_SEC;

  /** Marks the ends of some hours as edges, and returns these hours. */
  const mark = (seriesId: bigint, fromAt: bigint, untilAt: bigint): Hour[] => {
    const series = all.get(seriesId)!;
    const [from, until] = [Number(indexOf(series, fromAt)), Number(indexOf(series, untilAt))];
    for (const hour of [series.hours[from], series.hours[until]]) if (hour !== undefined) hour.isEdge = true;
    return series.hours.slice(from, until);
  };

  const keepForRefunds = (series: Series, assets: bigint, shortfalls: readonly Shortfall[]) => {
    series.keptAssets += assets;
    for (const shortfall of shortfalls) {
      series.shortfalls.push(shortfall);
      const { paidAssets } = soldIn(series, shortfall.fromIndex, shortfall.untilIndex);
      series.owedWad += paidAssets * (shortfall.excusedWad + shortfall.faultWad);
    }
  };

  const settled = ({ seriesId, dayAt, result }: ArgsOf<"compute", "DaySettled">) => {
    const series = all.get(seriesId)!;
    const { lotId, modelId, service, fromAt } = series.terms;
    const timeOf = (index: bigint) => fromAt + index * HOUR_SEC;
    const nextAt = timeOf(series.settledIndex - (series.settledIndex % 24n));
    const untilIndex = min(series.endIndex, indexOf(series, nextAt + DAY_SEC));
    const { shortfalls, ...expected } = settleDay({
      service,
      lotGpuCount: facts.lot(lotId).gpuCount,
      fromIndex: series.settledIndex,
      untilIndex,
      indexAssets: facts.indexAssets(modelId, nextAt) || facts.weekAssets(modelId, nextAt),
      hourAt: (index) => series.hours[Number(index)]!,
      meterAt: (index) => facts.meterAt(lotId, timeOf(index)),
      isReported: (index) => facts.isReported(timeOf(index)),
    });
    const subject = `series ${seriesName(seriesId)}, day ${utcText(nextAt).slice(0, 10)}`;
    findings.compare(subject, { dayAt: nextAt, ...expected }, { dayAt, ...result });
    series.settledIndex = untilIndex;
    keepForRefunds(series, expected.refundAssets, shortfalls);
    findings.earn(lotId, "spot", expected.spotAssets, nextAt + DAY_SEC + DUE_SEC);
    findings.earn(lotId, "forward", expected.forwardAssets, nextAt + DAY_SEC + DUE_SEC);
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
    const { isPenalised } = args.shortfall;
    const shortfall = { fromIndex, untilIndex, excusedWad: 0n, faultWad: WAD, indexAssets, isPenalised };
    findings.compare(subject, shortfall, args.shortfall);
    keepForRefunds(series, paidAssets, [shortfall]);
  };

  const refunded = ({ seriesId, rightId, holder, gpuCount, refund }: ArgsOf<"compute", "RightRefunded">) => {
    const series = all.get(seriesId)!;
    const right = rightOf(rightId);
    const holding = { ...right, gpuCount, priceAssets: right.priceAssets || series.forwardAssets };
    const { missedWad, ...expected } = refundOf(series.terms.service, series.shortfalls, holding);
    series.owedWad -= missedWad;
    // The last refund that is owed takes what the roundings left.
    const paidAssets = series.owedWad === 0n ? series.keptAssets : expected.paidAssets;
    series.keptAssets -= paidAssets;
    findings.compare(`refund of right ${rightName(rightId)} to ${holder}`, { ...expected, paidAssets }, refund);
  };

  return (event) => {
    if (event.contract !== "compute") return;
    const { name, args } = event;
    if (name === "SeriesIssued") all.set(args.seriesId, issued(args));
    else if (name === "HoursBought") {
      for (const hour of mark(args.seriesId, args.fromAt, args.untilAt)) {
        hour.gpuCount += args.gpuCount;
        hour.spotAssets += args.gpuCount * args.priceAssets;
      }
    } else if (name === "AuctionCleared") {
      const series = all.get(args.seriesId)!;
      series.forwardAssets = args.priceAssets;
      for (const hour of series.hours) {
        hour.gpuCount += args.gpuCount;
        hour.forwardAssets = args.gpuCount * args.priceAssets;
      }
    } else if (name === "RightSplit") {
      const { seriesKey } = rightOf(args.rightId);
      const seriesId = [...all.keys()].find((id) => rightOf(id).seriesKey === seriesKey)!;
      mark(seriesId, args.splitAt, args.splitAt);
    } else if (name === "Allocated") mark(args.seriesId, args.fromAt, args.untilAt);
    else if (name === "MaintenanceAnnounced") {
      for (const hour of mark(args.seriesId, args.fromAt, args.untilAt)) hour.isMaintenance = true;
    } else if (name === "DaySettled") settled(args);
    else if (name === "SeriesEnded") ended(args, event.blockAt);
    else if (name === "RightRefunded") refunded(args);
  };
}

function issued({ terms, issuedUnits }: ArgsOf<"compute", "SeriesIssued">): Series {
  const endIndex = (terms.untilAt - terms.fromAt) / HOUR_SEC;
  const unsold = () => ({ gpuCount: 0n, spotAssets: 0n, forwardAssets: 0n, isEdge: false, isMaintenance: false });
  return {
    terms,
    hours: Array.from({ length: Number(endIndex) }, unsold),
    shortfalls: [],
    settledIndex: endIndex - issuedUnits / terms.gpuCount,
    endIndex,
    forwardAssets: 0n,
    keptAssets: 0n,
    owedWad: 0n,
  };
}

function soldIn({ hours }: Series, fromIndex: bigint, untilIndex: bigint) {
  const sold = { soldUnits: 0n, paidAssets: 0n };
  for (const { gpuCount, spotAssets, forwardAssets } of hours.slice(Number(fromIndex), Number(untilIndex))) {
    sold.soldUnits += gpuCount;
    sold.paidAssets += spotAssets + forwardAssets;
  }
  return sold;
}
