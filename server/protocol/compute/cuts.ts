import { utcText } from "../calendar.ts";
import { HOUR_SEC } from "../units.ts";
import { accessOf, type Placed } from "./allocations.ts";
import { hoursOf, type Allocation, type Series, type Shortfall } from "./book.ts";

// What the early end of a series means for its buyers. A void gives no notice, so a grace takes the notice's place.

/** An allocation whose series ends before the hours that its user has paid for on its devices. */
export interface Cut extends Placed {
  readonly paidUntilAt: bigint;
  /** Only for an allocation that was on its hosts when the series was voided. */
  readonly graceUntilAt?: bigint;
}

/** Nobody pays for a grace, and the GPUs work in it. */
const MAX_GRACE_SEC = 6n * HOUR_SEC;

/** The cuts among these allocations of a series, in their order. `taken` are the hours that it lost last. */
export function cutsOf(series: Series, allocations: readonly Allocation[], taken: Shortfall): Cut[] {
  const paid = new Map<Allocation, bigint>();
  /** By user, device and first hour. The latest allocation comes first, so that no chain is walked twice. */
  const following = new Map<string, bigint>();
  for (const allocation of allocations.toSorted((a, b) => Number(b.fromAt - a.fromAt))) {
    const { user, fromAt, rightId, deviceIndexes = [] } = allocation;
    const { untilAt } = hoursOf(series, rightId);
    const paidUntilAt = deviceIndexes
      .map((device) => following.get(`${user} ${device} ${untilAt}`) ?? untilAt)
      .reduce((a, b) => (a > b ? a : b), untilAt);
    for (const device of deviceIndexes) following.set(`${user} ${device} ${fromAt}`, paidUntilAt);
    paid.set(allocation, paidUntilAt);
  }
  return allocations.flatMap((allocation) => cutOf({ series, allocation }, paid.get(allocation)!, taken) ?? []);
}

/** Undefined if no paid hour is lost. */
function cutOf(placed: Placed, paidUntilAt: bigint, taken: Shortfall): Cut | undefined {
  const { endAt, terms, hosting } = placed.series;
  if (paidUntilAt <= endAt) return undefined;
  const { fromAt, untilAt } = accessOf(placed);
  const hasHosts = hosting !== undefined && placed.allocation.deviceIndexes !== undefined;
  if (!taken.isPenalised || !hasHosts || fromAt >= endAt || untilAt < endAt) return { ...placed, paidUntilAt };
  // A void bars the lot from new promises for the time of the notice, so a grace within it is in nobody's way.
  const formerEndAt = terms.fromAt + taken.untilIndex * HOUR_SEC;
  const limits = [endAt + terms.service.noticeSec, endAt + MAX_GRACE_SEC, paidUntilAt, formerEndAt];
  return { ...placed, paidUntilAt, graceUntilAt: limits.reduce((a, b) => (a < b ? a : b)) };
}

/** Whether a grace runs or is still to come. A buyer who stops gives it up. */
export function hasGrace({ allocation, graceUntilAt = 0n }: Cut, nowAt: bigint): boolean {
  return allocation.stop === undefined && nowAt < graceUntilAt;
}

/** The alert for the cuts of one rental, of which there is at least one. */
export function cutText(cuts: readonly Cut[]): string {
  const { series, paidUntilAt } = cuts.at(-1)!;
  const graceUntilAt = cuts.find((one) => hasGrace(one, series.endAt))?.graceUntilAt;
  const ends = `ALERT: its series ends early, at ${utcText(series.endAt)}; the hours until ${utcText(paidUntilAt)} are refunded`;
  return graceUntilAt === undefined
    ? `${ends}. Fetch your files before that end, when they are deleted`
    : `${ends}. Fetch your files now: they are deleted at ${utcText(graceUntilAt)}, or when another buyer's hours begin`;
}
