import { accessOf, chainOf, type Placed } from "../../protocol/compute/allocations.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import type { Reached } from "./connection.ts";

// When `watch` stops a rental. A stop deletes the buyer's files, and a failed login does not show whose fault it is. So
// unless the buyer has set a limit, it takes the bastion's own word that the host was never opened.

/** What this process has seen of a rental, which is an allocation with its extensions. */
export interface Logins {
  readonly checkedAt: bigint;
  /** The first of an unbroken row of checks in which no host let the buyer in. */
  readonly failedSinceAt: bigint | undefined;
  /** Whether the bastion has had no host for the key at every check since the rental began. */
  readonly isUnopened: boolean;
}

const UNOPENED_SEC = 600n;
/** Two checks that are further apart say nothing about the time between them. */
const MAX_GAP_SEC = 300n;

/** A rental before its first check. An extension, or a key that has rented before, may have files on the host. */
export function uncheckedOf(placed: Placed, all: readonly Placed[]): Logins {
  const { accessKey, previousId } = placed.allocation;
  const { fromAt } = accessOf(placed);
  const hasRented = all.some((one) => one.allocation.accessKey === accessKey && accessOf(one).fromAt < fromAt);
  return { checkedAt: fromAt, failedSinceAt: undefined, isUnopened: previousId === undefined && !hasRented };
}

export type Attempt = Pick<Reached, "fault" | "hasNoTickets">;

/** Adds a check, which has an attempt for each host. `busySec` is the last turn's length, which a seller can stretch. */
export function withCheck(before: Logins, nowAt: bigint, attempts: readonly Attempt[], busySec = 0n): Logins {
  const gapSec = nowAt - before.checkedAt;
  const sinceAt = gapSec - busySec <= MAX_GAP_SEC ? (before.failedSinceAt ?? nowAt) : nowAt;
  return {
    checkedAt: nowAt,
    failedSinceAt: attempts.every(({ fault }) => fault !== undefined) ? sinceAt : undefined,
    isUnopened:
      before.isUnopened && gapSec <= MAX_GAP_SEC && attempts.every(({ hasNoTickets }) => hasNoTickets === true),
  };
}

export interface Complaint {
  readonly why: string;
  /** Whether the buyer's own limit is reached. Only then may a stop cost the tenth of a market before 0.5.0. */
  readonly isAsked: boolean;
}

/** Why the rental should be stopped now; undefined if it should not. */
export function complaintOf(
  { checkedAt, failedSinceAt, isUnopened }: Logins,
  limitMinutes?: bigint,
): Complaint | undefined {
  const failedSec = checkedAt - (failedSinceAt ?? checkedAt);
  if (limitMinutes !== undefined && failedSec >= 60n * limitMinutes)
    return { why: `no login for ${limitMinutes} minutes`, isAsked: true };
  return isUnopened && failedSec >= UNOPENED_SEC
    ? { why: "no host was opened in the first ten minutes", isAsked: false }
    : undefined;
}

/** Whether a stop would end an auction's right, also as an extension. That costs half of its hours. */
export function isAuctioned(placed: Placed): boolean {
  return chainOf(placed).some(({ allocation }) => rightOf(allocation.rightId).priceAssets === 0n);
}
