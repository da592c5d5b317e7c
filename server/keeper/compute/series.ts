import { ZeroAddress } from "ethers";

import { CURE_SEC, FORGET_SEC } from "../../older/compute.ts";
import { isOlder, lacksPremiums } from "../../older/marks.ts";
import { min } from "../../protocol/bigints.ts";
import { utcText } from "../../protocol/calendar.ts";
import { seriesName, type Series } from "../../protocol/compute/book.ts";
import { nextHourAt } from "../../protocol/compute/sale.ts";
import { answerOr, send, trial, type Contracts } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC, HOUR_SEC } from "../../protocol/units.ts";
import { causeOf, type Cause } from "../../protocol/waits.ts";
import type { LotWait, Turn } from "../action.ts";
import type { Recorder } from "../meters.ts";
import type { MeteredCall } from "../metersTogether.ts";

// The keeper's work on one series: its auction, its backing, its days, and what its forward sales count for. An auditor
// must attest a lot before it has series, so strangers cannot multiply this work.

type Market = NonNullable<Contracts["compute"]>;

export interface SeriesKeeper {
  clear(series: Series, turn: Turn): Promise<void>;
  /** Clears the series' auction. Voids it after a sale in enforcement, or once its lot no longer backs it. */
  watch(series: Series, turn: Turn): Promise<void>;
  /** Records that it may sell again, or may not, so that its price falls only while somebody may buy. */
  reprice(series: Series, turn: Turn): Promise<void>;
  /** The settlement of its first day that is due, unless that is known to wait. */
  findDueDay(series: Series, dustAssets: bigint, nowAt: bigint): Promise<MeteredCall | undefined>;
  /** Settles its days that have ended. Returns the first that has to wait. */
  settle(series: Series, dustAssets: bigint, turn: Turn): Promise<LotWait | undefined>;
  /** Counts its forward sales again, on a deployment of 0.2.0. No other valuation reads that figure. */
  count(series: Series, turn: Turn): Promise<void>;
}

/** Forward sales are counted again if that changes their value by more than one part in this many. */
const COUNT_PARTS = 100n;

/**
 * A withdrawn attestation has no grace, and may be back within hours. So a void for lack of evidence alone waits until
 * this keeper has seen the lack for `patienceSec`. Buyers can stop without a fee meanwhile.
 */
export function seriesKeeper(
  contracts: Contracts,
  market: Market,
  recorder: Recorder,
  patienceSec = 7n * DAY_SEC,
): SeriesKeeper {
  const { registry, leases } = contracts;
  const olderMarket = contracts.released?.compute;
  let isCounted: boolean | undefined;
  /** The day that waits for its last meter to be Final. Nothing can change that sooner. */
  const unfinal = new WeakMap<Series, { readonly dayAt: bigint; readonly cause: Cause & { untilAt: bigint } }>();
  const unbackedAt = new WeakMap<Series, bigint>();
  const repricedAt = new WeakMap<Series, bigint>();
  const countedAt = new WeakMap<Series, bigint>();

  const clear = async ({ seriesId }: Series, { act, defer }: Turn) => {
    const subject = `auction of series ${seriesName(seriesId)}`;
    const refusal = await trial(market.clear.staticCall(seriesId));
    if (refusal instanceof Refusal) defer({ subject, cause: causeOf(refusal) });
    else await act({ verb: "clear", subject }, () => send(market.clear(seriesId)));
  };

  /** A series' status, and since when its backing is in doubt. Only a market before 0.4.0 knows doubts. */
  const readStatus = async (seriesId: bigint) => {
    const older = await olderMarket?.statusOf(seriesId);
    const { isBacked, endAt, funds } = older ?? (await market.statusOf(seriesId));
    return { isBacked, endAt, funds, doubtedAt: older?.doubtedAt ?? 0n };
  };

  /** In an older market, starts the week in which a lot can be attested again. */
  const doubt = async ({ seriesId }: Series, doubtedAt: bigint, { nowAt, act, defer }: Turn) => {
    const subject = `series ${seriesName(seriesId)}`;
    if (nowAt < doubtedAt + FORGET_SEC) defer({ subject, cause: { kind: "NotBacked", untilAt: doubtedAt + CURE_SEC } });
    else await act({ verb: "doubt", subject }, () => send(olderMarket!.doubt(seriesId)));
  };

  const isGone = async ({ terms: { lotId, country } }: Series) =>
    (await registry.isRetired(lotId)) ||
    (await registry.isFrozen(lotId)) ||
    (await registry.country(lotId)) !== country;

  const findOpenWindow = (series: Series, dayAt: bigint, nowAt: bigint): Cause | undefined => {
    const known = unfinal.get(series);
    return known?.dayAt === dayAt && nowAt < known.cause.untilAt ? known.cause : undefined;
  };

  /** The days of a series that have ended. Undefined if there is none, or if they are not worth their gas yet. */
  const readEndedDays = async ({ seriesId, terms }: Series, dustAssets: bigint, nowAt: bigint) => {
    const { settledUntilAt, endAt, funds } = await market.statusOf(seriesId);
    const firstDayAt = settledUntilAt - (settledUntilAt % DAY_SEC);
    if (settledUntilAt >= endAt || nowAt < firstDayAt + DAY_SEC) return undefined;
    const [isOver, isSold] = [nowAt - (nowAt % DAY_SEC) >= endAt, funds.escrowAssets > 0n];
    if (!isOver && !isSold) return undefined;
    // A payment date waits for the days of a pledged lot, however little they earn.
    if (!isOver && funds.escrowAssets < dustAssets && (await registry.lienHolder(terms.lotId)) === ZeroAddress)
      return undefined;
    return { firstDayAt, endAt, isSold };
  };

  const settleDay = async (series: Series, dayAt: bigint, turn: Turn): Promise<Cause | undefined> => {
    const openWindow = findOpenWindow(series, dayAt, turn.nowAt);
    if (openWindow !== undefined) return openWindow;
    const { seriesId } = series;
    const obstacle = await recorder.prepare(() => market.settle.staticCall(seriesId, 1), dayAt + DAY_SEC, turn);
    if (obstacle instanceof Refusal) return causeOfDay(obstacle);
    if (obstacle?.kind === "HourNotFinal") unfinal.set(series, { dayAt, cause: obstacle });
    if (obstacle !== undefined) return obstacle;
    await turn.act({ verb: "settle", subject: dayText(seriesId, dayAt) }, () => send(market.settle(seriesId, 1)));
    return undefined;
  };

  return {
    clear,

    async watch(series, turn) {
      const { seriesId, terms } = series;
      const { nowAt } = turn;
      const before = await market.statusOf(seriesId);
      const isReclaimed = before.endAt < terms.untilAt;
      if (before.isAuctionOpen && !isReclaimed && nowAt >= terms.forward.closesAt) await clear(series, turn);
      const { isBacked, doubtedAt, endAt, funds } = await readStatus(seriesId);
      const hasHoursLeft = nextHourAt(nowAt) < endAt;
      if (!hasHoursLeft) return;
      const isUnbacked = !isBacked && funds.escrowAssets > 0n;
      if (!isUnbacked) unbackedAt.delete(series);
      else if (!unbackedAt.has(series)) unbackedAt.set(series, nowAt);
      const isOverdue =
        isUnbacked && (doubtedAt > 0n || nowAt >= unbackedAt.get(series)! + patienceSec || (await isGone(series)));
      // Older leases know no sale in enforcement.
      const mayBeVoid = isOverdue || (await answerOr(leases.foreclosureCount(terms.lotId), 0n)) > 0n;
      const subject = `series ${seriesName(seriesId)}`;
      if (mayBeVoid && !((await trial(market.declareVoid.staticCall(seriesId))) instanceof Refusal)) {
        await turn.act({ verb: "void", subject }, () => send(market.declareVoid(seriesId)));
        return;
      }
      if (isUnbacked && (await lacksPremiums(market))) await doubt(series, doubtedAt, turn);
      // Clear the doubt. If it stayed, it would shorten the operator's week to cure a later swap.
      if (isBacked && nowAt < doubtedAt + FORGET_SEC)
        await turn.act({ verb: "trust", subject }, () => send(olderMarket!.doubt(seriesId)));
    },

    async reprice(series, { nowAt, act }) {
      const { seriesId, terms, isRecordedOpen, endAt } = series;
      // The price takes a step as each hour of the window begins, so only a record before the next one matters.
      const hourAt = nextHourAt(nowAt);
      if (isRecordedOpen === undefined || hourAt < terms.fromAt || hourAt >= endAt) return;
      // An operator can open and close a series at will, and the keeper pays the gas.
      if (repricedAt.get(series) === hourAt) return;
      const sale = await market.saleOf(seriesId);
      if (sale.isOpen === sale.isRecordedOpen) return;
      await act({ verb: "reprice", subject: `series ${seriesName(seriesId)}` }, () => send(market.reprice(seriesId)));
      repricedAt.set(series, hourAt);
    },

    async findDueDay(series, dustAssets, nowAt) {
      const days = await readEndedDays(series, dustAssets, nowAt);
      if (days?.isSold !== true || findOpenWindow(series, days.firstDayAt, nowAt) !== undefined) return undefined;
      return { ask: () => market.settle.staticCall(series.seriesId, 1), lastAt: days.firstDayAt + DAY_SEC };
    },

    async settle(series, dustAssets, turn) {
      const { seriesId, terms } = series;
      const days = await readEndedDays(series, dustAssets, turn.nowAt);
      if (days === undefined) return undefined;
      const { firstDayAt, endAt, isSold } = days;
      if (!isSold) {
        // One transaction at the end frees its place on the lot.
        const subject = `series ${seriesName(seriesId)}, which has nothing sold`;
        await turn.act({ verb: "settle", subject }, () => send(market.settle(seriesId, 31)));
        return undefined;
      }
      for (let dayAt = firstDayAt; dayAt < min(endAt, turn.nowAt - DAY_SEC + 1n); dayAt += DAY_SEC) {
        const cause = await settleDay(series, dayAt, turn);
        if (cause !== undefined) return { lotId: terms.lotId, subject: dayText(seriesId, dayAt), cause };
        if (turn.isDryRun) break;
      }
      return undefined;
    },

    async count(series, { nowAt, act }) {
      if (olderMarket === undefined || !(isCounted ??= await isOlder("valuation", contracts.valuation))) return;
      const { seriesId } = series;
      const { forwardGpuCount, firmHourAssets, settledUntilAt, endAt } = await olderMarket.statusOf(seriesId);
      if (forwardGpuCount === 0n || settledUntilAt >= endAt) return;
      if (nowAt < (countedAt.get(series) ?? -HOUR_SEC) + HOUR_SEC) return;
      countedAt.set(series, nowAt);
      if (!(await contracts.facilities.isFacility(await registry.lienHolder(series.terms.lotId)))) return;
      const assets = await olderMarket.countForward.staticCall(seriesId);
      const changeAssets = assets > firmHourAssets ? assets - firmHourAssets : firmHourAssets - assets;
      if (changeAssets * COUNT_PARTS <= firmHourAssets) return;
      const subject = `forward sales of series ${seriesName(seriesId)}`;
      await act({ verb: "count", subject }, () => send(olderMarket.countForward(seriesId)));
    },
  };
}

function dayText(seriesId: bigint, dayAt: bigint): string {
  return `series ${seriesName(seriesId)}, day ${utcText(dayAt).slice(0, 10)}`;
}

function causeOfDay(refusal: Refusal): Cause {
  if (refusal.code !== "Compute_IndexNotFixed") return causeOf(refusal);
  return { kind: "DayIndexNotFixed", untilAt: BigInt(refusal.facts["untilAt"]!) };
}
