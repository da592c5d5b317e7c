import { max, min } from "../../protocol/bigints.ts";
import { YEAR_SEC } from "../../protocol/seconds.ts";
import type { Letting } from "../financing/rents.ts";
import { periodStartAt, rentAt } from "../lease.ts";

// What a lot counts for in a payoff while its lessee is unrated (docs/rules/values.md). A rating can only raise that.
// Amounts are base units of the facility's token as floats.

export interface Appraised {
  readonly cost: number;
  readonly bookAt: (timeAt: bigint) => number;
  /** The haircut of the best evidence. */
  readonly haircutBps: number;
  /** The yearly discount rate of the worst bucket. */
  readonly discountBps: number;
  /** The largest credits that the lease can give on a month's rent. */
  readonly creditBps: number;
  /** Its live lease, if the facility lists it. */
  readonly listed: Letting | undefined;
}

/** The value at a time by which all periods that ended up to `invoicedUntilAt` are invoiced. */
export type PayoffValue = (timeAt: bigint, invoicedUntilAt: bigint) => number;

export function payoffValueOf({ cost, bookAt, haircutBps, discountBps, creditBps, listed }: Appraised): PayoffValue {
  const cut = (amount: number) => amount * (1 - haircutBps / 10_000);
  if (listed === undefined) return (timeAt) => cut(bookAt(timeAt));
  const { terms, periodCount, settledCount, endAt } = listed;
  const { minPeriodCount, renewalPeriodCount, terminationFeeAssets, purchaseAssets } = terms.exit;
  const monthly = 1 / (1 + discountBps / 120_000);
  const firmPart = Math.max(0, 1 - creditBps / 10_000);

  /** What the owner has if the lessee leaves or buys as a month starts. */
  const ended = (month: number, timeAt: bigint) => {
    if (month < Math.min(minPeriodCount, periodCount)) return Infinity;
    const fees = Number(terminationFeeAssets) * Math.max(0, periodCount - month - 1);
    // An appraisal dates leaving by months of equal length, which can be a few days later.
    const leftAt = month === periodCount ? timeAt : max(timeAt, terms.startAt + BigInt((month * YEAR_SEC) / 12));
    return Math.min(fees + cut(bookAt(leftAt)), purchaseAssets === 0n ? Infinity : cut(Number(purchaseAssets)));
  };
  // By month, from the last one back: the lowest value at its start if the lessee stays for it.
  const length = endAt === undefined ? terms.periodCount + renewalPeriodCount : periodCount;
  const startsAt = Array.from({ length: length + 1 }, (_, month) => periodStartAt(listed, month));
  const endsAt = startsAt.slice(1).map((at) => min(at, endAt ?? at));
  const kept = startsAt.map(() => Infinity);
  const stayed = (month: number, timeAt: bigint) => {
    const part = Number(endsAt[month]! - startsAt[month]!) / Number(startsAt[month + 1]! - startsAt[month]!);
    const after = Math.min(kept[month + 1]!, ended(month + 1, max(timeAt, endsAt[month]!)));
    return (Number(rentAt(listed, month)) * part * firmPart + after) * monthly;
  };
  for (let month = length - 1; month >= settledCount; month--) kept[month] = stayed(month, 0n);

  return (timeAt, invoicedUntilAt) => {
    const bare = cut(bookAt(timeAt));
    const first = endsAt.findIndex((at, month) => month >= settledCount && at > invoicedUntilAt);
    if (first < 0) return bare;
    const lead = monthly ** ((12 * Math.max(0, Number(terms.startAt - timeAt))) / YEAR_SEC);
    return Math.max(bare, Math.min(cost, lead * Math.min(stayed(first, timeAt), ended(first, timeAt))));
  };
}
