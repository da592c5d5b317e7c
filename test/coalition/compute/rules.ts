import { id } from "ethers";
import { HOUR } from "../../contracts/capitalStage.ts";
import { MODEL } from "../../contracts/reports.ts";
import { reasonOf } from "../refusal.ts";
import { DAY, UNIT, type CoalitionStage } from "../stage.ts";
import { hold } from "../violation.ts";
import { GPU_COUNT, hoursOf } from "./gpus.ts";
import type { Ledger } from "./ledger.ts";
import type { Series } from "./series.ts";

export { hold };

// The rules of the market beside "nobody loses", written from docs/rules/compute.md.

/** The period in which a lease occupies a lot. */
export interface Term {
  readonly lotId: number;
  readonly fromAt: number;
  readonly untilAt: number;
}

/** Throws a `Violation` unless the contracts refuse the transaction. */
export async function forbid(tried: Promise<unknown>, breach: string): Promise<void> {
  const reason = await tried.then(
    () => undefined,
    (error: unknown) => reasonOf(error) ?? Promise.reject(error as Error),
  );
  hold(reason !== undefined, breach);
}

const overlap = <T>([from, until]: readonly [T, T], [otherFrom, otherUntil]: readonly [T, T]) =>
  from < until && otherFrom < otherUntil && from < otherUntil && otherFrom < until;
const timeOf = ({ startAt, endAt }: Series) => [startAt, endAt] as const;
const devicesOf = ({ terms }: Series) => [terms.firstDeviceIndex, terms.firstDeviceIndex + terms.gpuCount] as const;

/** Checks the rules that must hold after every transaction of the market or of a programme. */
export function checkBooks(ledger: Ledger, terms: readonly Term[], balances: { compute: bigint; power: bigint }): void {
  let owedAssets = ledger.offeredAssets() + ledger.burnedAssets;
  for (const premium of ledger.premiums.values()) owedAssets += ledger.paidAssets(premium);
  for (const series of ledger.series) {
    checkCapacity(series, ledger.series, terms);
    checkUnits(series);
    const { escrow, bond, refund, locked } = series.status;
    hold(bond() >= locked(), "a bond does not cover the worst refund");
    hold(series.settledUntilAt < series.endAt || escrow() === 0n, "a series that is settled holds escrow");
    owedAssets += escrow() + bond() + refund();
  }
  hold(balances.compute === owedAssets, `the market has ${balances.compute} and owes ${owedAssets}`);
  for (const { fromAt, untilAt, commitments } of ledger.calls)
    for (const { lotId, leaseCount } of commitments.values())
      for (const later of terms.slice(leaseCount)) {
        const isTwice = later.lotId === lotId && overlap([fromAt, untilAt], [later.fromAt, later.untilAt]);
        hold(!isTwice, "a lease has hours that are committed to a power event");
      }
  const escrowAssets = ledger.calls.reduce((sum, { escrow }) => sum + escrow(), 0n);
  hold(balances.power === escrowAssets, `the programmes have ${balances.power} and owe ${escrowAssets}`);
}

function checkCapacity(series: Series, all: readonly Series[], terms: readonly Term[]): void {
  hold(devicesOf(series)[1] <= GPU_COUNT, "a series has a device that its lot does not have");
  for (const other of all.filter((one) => one !== series && one.lotId === series.lotId)) {
    const isTwice = overlap(timeOf(series), timeOf(other)) && overlap(devicesOf(series), devicesOf(other));
    hold(!isTwice, "two series have the same hour of a device");
  }
  for (const { lotId, fromAt, untilAt } of terms)
    hold(lotId !== series.lotId || !overlap(timeOf(series), [fromAt, untilAt]), "a lease has hours that are issued");
}

function checkUnits(series: Series): void {
  const { status, terms, startAt, endAt, settledUntilAt } = series;
  const { issued, free, held, used, retired, lapsed } = status;
  const unitsOf = (fromAt: number, untilAt: number) => BigInt(hoursOf(fromAt, untilAt).length) * terms.gpuCount;
  const soldUnits = hoursOf(settledUntilAt, endAt).reduce((sum, hourAt) => sum + BigInt(series.soldAt(hourAt)), 0n);
  hold(issued() === unitsOf(startAt, Number(terms.untilAt)), "a series issued other hours than its devices have");
  hold(
    issued() === free() + held() + used() + retired() + lapsed(),
    "issued is not free + held + used + retired + lapsed",
  );
  hold(retired() === unitsOf(endAt, Number(terms.untilAt)), "other hours are retired than were taken back");
  hold(free() === unitsOf(settledUntilAt, endAt) - soldUnits, "other hours are free than are not sold");
}

/** Checks that a series was open for the purchase or the bid of this block. */
export async function checkOpen(stage: CoalitionStage, ledger: Ledger, series: Series, rightId: bigint): Promise<void> {
  const { registry, people } = stage;
  const { lotId, terms } = series;
  hold((await registry.evidenceClass(lotId)) >= terms.minEvidenceClass, "hours of a lot without evidence were sold");
  hold(!series.isPaused, "hours were sold while sales are paused");
  const promisedCount = series.isAuctionOpen
    ? Number(terms.forward.gpuCount)
    : Math.max(...hoursOf(...series.spanOf(rightId)).map((hourAt) => series.soldAt(hourAt)));
  hold(promisedCount + series.marked.size <= terms.gpuCount, "devices were sold that are out of service");
  const isFollowed = (await registry.lot(lotId)).operator === people[series.operator].address;
  hold(isFollowed, "hours were sold at the floor of a lot's former operator");
  const isCommitted = hoursOf(...series.spanOf(rightId)).some((hourAt) => ledger.isCommitted(series, hourAt));
  hold(!isCommitted, "hours were sold that are committed to a power event");
}

/** Checks a sale of this block against floor and cap. The status of the series must be fresh. */
export async function checkPrice(stage: CoalitionStage, series: Series, rightId: bigint): Promise<void> {
  const { registry, clock } = stage;
  const { lotId, terms, floor, status } = series;
  const priceAssets = series.firstAssets(rightId);
  hold(priceAssets <= terms.pricing.capAssets, "hours were sold above the cap");
  hold(priceAssets >= floor.minAssets, "hours were sold below the seller's least price");
  const hours = hoursOf(...series.spanOf(rightId));
  hold(hours[0]! > clock.now(), "an hour was sold that had begun");
  const cents = hours.reduce((sum, hourAt) => sum + floor.centsPerMWh[(hourAt % DAY) / HOUR]!, 0n);
  const powerAssets = (cents * status.gpuHourWh() * UNIT) / BigInt(hours.length * 100 * 1e6);
  hold(priceAssets >= powerAssets, "hours were sold below the cost of their power");
  if (BigInt(await registry.lienHolder(lotId)) === 0n) return;
  const leastAssets = (await weekIndexAssets(stage, clock.now())) / 2n;
  hold(priceAssets >= leastAssets, "hours of a pledged lot were sold below half of the index");
}

/** The mean index of the seven days before a time's day; 0 if none is fixed. */
export async function weekIndexAssets({ index }: CoalitionStage, timeAt: number): Promise<bigint> {
  const today = timeAt - (timeAt % DAY);
  const week = await Promise.all([1, 2, 3, 4, 5, 6, 7].map((back) => index.rateWad(id(MODEL), today - back * DAY)));
  const fixed = week.filter((rateWad) => rateWad > 0n);
  return fixed.reduce((sum, rateWad) => sum + rateWad, 0n) / 10n ** 12n / BigInt(fixed.length || 1);
}

/** What the index is below an auction's price, up to half of that price; undefined if last week has no index. */
export async function fallOf(stage: CoalitionStage, { forwardAssets }: Series): Promise<bigint | undefined> {
  const now = stage.clock.now();
  const weekAssets = await weekIndexAssets(stage, now);
  if (weekAssets === 0n) return undefined;
  let dayAssets = 0n;
  for (let dayAt = now - (now % DAY) - DAY; dayAssets === 0n; dayAt -= DAY)
    dayAssets = (await stage.index.rateWad(id(MODEL), dayAt)) / 10n ** 12n;
  const assets = forwardAssets - (dayAssets < weekAssets ? dayAssets : weekAssets);
  return assets < 0n ? 0n : assets < forwardAssets / 2n ? assets : forwardAssets / 2n;
}
