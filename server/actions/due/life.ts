import { max, min, sum } from "../../protocol/bigints.ts";
import { utcText } from "../../protocol/calendar.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { unpackMeter } from "../../protocol/telemetry/meter.ts";
import { filingCall, type Filing } from "../../protocol/telemetry/report.ts";
import { BPS, DAY_SEC, EPOCH_SEC, epochEndAt } from "../../protocol/units.ts";
import type { Cause } from "../../protocol/waits.ts";
import type { Caller, DueCall, WatchedMarket } from "./call.ts";

// Shows that a facility's GPUs worked after a loan. A period is judged by the reports' events first, so only one that
// passes costs gas. One hour is the fastest proof, but needs two meters of each lot. Those of a whole day in UTC are
// recorded for the valuation anyway.

/** As in `ClassPrice`. */
const ALIVE_BPS = 9_000n;
/** The meters of an hour are recorded at once for loans of so many dust amounts a lot. For the keeper that is $100. */
const HOURLY_DUST_COUNT = 1_000n;
/** The most meters in one transaction. They take half of the gas that it may have. */
export const RECORDED_COUNT = 100;
const DAY_EPOCH_COUNT = DAY_SEC / EPOCH_SEC;

/** A loan that would be paid out if life were shown. */
export interface WaitingLoan {
  readonly borrowedAt: bigint;
  /** When its money repays the debt instead. */
  readonly expiresAt: bigint;
  /** The held money, as far as it is still owed. */
  readonly assets: bigint;
}

/** The time between the meters of two epochs. */
type Period = readonly [fromEpoch: bigint, toEpoch: bigint];

/** The least sum of waiting loans for which the meters of an hour are recorded. Smaller ones wait for a whole day. */
export function findHourlyAssets(dustAssets: bigint, lotCount: bigint): bigint {
  return HOURLY_DUST_COUNT * dustAssets * lotCount;
}

/** The end of the first whole hour or day after a loan. Its report is Final one challenge window later. */
export function findProofEndAt(borrowedAt: bigint, isHourly: boolean): bigint {
  const periodSec = isHourly ? EPOCH_SEC : DAY_SEC;
  return ((borrowedAt + periodSec - 1n) / periodSec + 1n) * periodSec;
}

/** Shows life for as many of these loans as it can. Returns a function that says why a loan's money is still held. */
export async function showLife(
  caller: Caller,
  market: WatchedMarket,
  loans: readonly WaitingLoan[],
): Promise<(loan: WaitingLoan) => Cause> {
  const { telemetry } = caller.contracts;
  const [lotIds, dustAssets, challengeSec, haltedEpoch] = await Promise.all([
    market.lotIds(),
    caller.dustAssets(market.params.loanToken),
    telemetry.challengeSec(),
    telemetry.haltedFromEpoch(),
  ]);
  const sorted = loans.toSorted((a, b) => Number(a.borrowedAt - b.borrowedAt));
  const hourlyAssets = findHourlyAssets(dustAssets, BigInt(lotIds.length));
  /** The time of the first of these loans with which they are worth the meters of an hour. */
  const findHourlyAt = (some: readonly WaitingLoan[]) =>
    some.find((_, place) => sum(some.slice(0, place + 1).map(({ assets }) => assets)) >= hourlyAssets)?.borrowedAt;

  const oldestEpoch = findFirstEpoch(sorted[0]!.borrowedAt);
  const finalEpoch = await findFinalEpoch(caller, market, oldestEpoch, { challengeSec, haltedEpoch });
  const dayEpoch = finalEpoch - ((finalEpoch + 1n) % DAY_EPOCH_COUNT) - DAY_EPOCH_COUNT;
  const hourlyAt = findHourlyAt(sorted.filter(({ borrowedAt }) => borrowedAt > epochEndAt(dayEpoch)));
  const periods: Period[] = [
    ...(hourlyAt === undefined ? [] : listHours(findFirstEpoch(hourlyAt), finalEpoch)),
    ...(oldestEpoch > dayEpoch
      ? []
      : [[dayEpoch, dayEpoch + DAY_EPOCH_COUNT] as const, ...listHours(oldestEpoch, finalEpoch)]),
  ];
  const period = await findPassing(caller, market, lotIds, periods);
  if (period !== undefined) await sendProof(caller, market, lotIds, period);

  const isHourly = findHourlyAt(sorted) !== undefined;
  return ({ borrowedAt, expiresAt }) => {
    const neededEpoch = findProofEndAt(borrowedAt, isHourly) / EPOCH_SEC - 1n;
    if (haltedEpoch !== 0n && haltedEpoch <= neededEpoch) return { kind: "TelemetryHalted", epoch: haltedEpoch };
    const isJudged = period === undefined && neededEpoch <= finalEpoch;
    return isJudged
      ? { kind: "LotsDown", untilAt: expiresAt }
      : { kind: "LoanHeld", untilAt: epochEndAt(neededEpoch) + challengeSec };
  };
}

/** The first epoch whose meter is no older than a loan. */
function findFirstEpoch(borrowedAt: bigint): bigint {
  return (borrowedAt + EPOCH_SEC - 1n) / EPOCH_SEC - 1n;
}

/** The hours between two meters. The newest comes first, because it frees the most loans. */
function listHours(fromEpoch: bigint, toEpoch: bigint): Period[] {
  const length = Number(max(toEpoch - fromEpoch, 0n));
  return Array.from({ length }, (_, back) => [toEpoch - BigInt(back) - 1n, toEpoch - BigInt(back)]);
}

function readFiling({ contracts }: Caller, { filingOf }: WatchedMarket, epoch: bigint): Promise<Filing> {
  return filingOf?.(epoch) ?? filingAt(contracts.telemetry, epoch);
}

/** The newest epoch that is Final and not halted. It is `afterEpoch` or less if no later one is. */
async function findFinalEpoch(
  caller: Caller,
  market: WatchedMarket,
  afterEpoch: bigint,
  { challengeSec, haltedEpoch }: { readonly challengeSec: bigint; readonly haltedEpoch: bigint },
): Promise<bigint> {
  const filedAt = caller.nowAt - challengeSec;
  let epoch = min(await caller.contracts.telemetry.lastEpoch(), filedAt / EPOCH_SEC - 1n);
  if (haltedEpoch !== 0n) epoch = min(epoch, haltedEpoch - 1n);
  while (epoch > afterEpoch && (await readFiling(caller, market, epoch)).submittedAt > filedAt) epoch--;
  return epoch;
}

/** The first of these periods that `showAlive` would accept. */
async function findPassing(
  caller: Caller,
  market: WatchedMarket,
  lotIds: readonly bigint[],
  periods: readonly Period[],
): Promise<Period | undefined> {
  if (periods.length === 0) return undefined;
  const { registry, telemetry } = caller.contracts;
  const search = [await telemetry.commitments(periods[0]![1]), lotIds, periods].join(" ");
  if (market.memory?.fruitlessSearch === search) return undefined;
  const lots = await Promise.all(lotIds.map((lotId) => registry.lot(lotId)));
  const known = new Map<bigint, Map<bigint, bigint>>();
  const readAvailable = async (epoch: bigint) => {
    if (!known.has(epoch)) {
      const { meters } = await readFiling(caller, market, epoch);
      known.set(epoch, new Map(meters.map((words) => [words.lotId, unpackMeter(words).availableGpuSec])));
    }
    return known.get(epoch)!;
  };
  for (const [fromEpoch, toEpoch] of periods) {
    const [before, after] = [await readAvailable(fromEpoch), await readAvailable(toEpoch)];
    const working = lots.map(({ costAssets, gpuCount }, place) => {
      // A lot has counted nothing before its first report.
      const gpuSec = (after.get(lotIds[place]!) ?? 0n) - (before.get(lotIds[place]!) ?? 0n);
      return (costAssets * gpuSec) / (EPOCH_SEC * gpuCount * (toEpoch - fromEpoch));
    });
    if (sum(working) * BPS >= sum(lots.map(({ costAssets }) => costAssets)) * ALIVE_BPS) return [fromEpoch, toEpoch];
  }
  if (market.memory !== undefined) market.memory.fruitlessSearch = search;
  return undefined;
}

/** Records the meters of a period that are missing, and shows it. */
async function sendProof(caller: Caller, market: WatchedMarket, lotIds: readonly bigint[], period: Period) {
  const { telemetry, classPrice } = caller.contracts;
  for (const epoch of period) {
    const filing = await readFiling(caller, market, epoch);
    const own = filing.meters.flatMap(({ lotId }, place) => (lotIds.includes(lotId) ? [{ lotId, place }] : []));
    const meters = await Promise.all(own.map(({ lotId }) => answerOrRefusal(telemetry.meterAt(lotId, epoch))));
    const missing = own.filter((_, index) => meters[index] instanceof Refusal);
    while (missing.length > 0) {
      const page = missing.splice(0, RECORDED_COUNT);
      const lots = `lots ${page.map(({ lotId }) => lotId).join(", ")}`;
      const obstacle = await caller.attempt({
        method: telemetry.getFunction<DueCall["method"]>("record"),
        args: [epoch, filingCall(filing), page.map(({ place }) => place)],
        verb: "record",
        subject: `${lots}, epoch ${epoch}`,
        text: `record the meters of ${lots} at ${utcText(epochEndAt(epoch))}`,
      });
      if (obstacle !== undefined) return;
    }
  }
  await caller.attempt({
    method: classPrice(market.params.oracle).getFunction<DueCall["method"]>("showAlive"),
    args: [lotIds, ...period],
    verb: "showAlive",
    subject: market.facility,
    text: `show that the GPUs of ${market.facility} worked from ${utcText(epochEndAt(period[0]))} on`,
  });
}
