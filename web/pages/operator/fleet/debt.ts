import { sum } from "../../../../server/protocol/bigints.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { CalendarDate } from "../../../../server/schemas/facilities.ts";
import type { Fleet } from "../../../../server/schemas/fleet.ts";

/** The senior debt, in one token, of the facilities that hold a fleet's lots. */
export interface Debt {
  readonly facilities: readonly Facility[];
  readonly outstandingAssets: bigint;
  readonly repaidAssets: bigint;
  readonly overdueAssets: bigint;
  /** The facilities whose payment date comes first. */
  readonly dueFirst: readonly Facility[];
  /** Some of the facilities also hold lots that are not in this fleet. */
  readonly isShared: boolean;
}

/** The debts by token, that of the most facilities first. A holder of a lien that is no facility has no known debt. */
export function debtsOf(liens: Fleet["liens"], all: readonly Facility[]): Debt[] {
  const lotCounts = new Map(liens.map(({ holder, lotCount }) => [holder, lotCount]));
  const holders = all.filter(({ address }) => lotCounts.has(address));
  const debts = [...Map.groupBy(holders, ({ asset }) => asset).values()].map((facilities) => {
    const seniors = facilities.flatMap(({ classes }) => classes.filter(({ kind }) => kind === "Senior"));
    const paying = facilities.filter(({ nextPaymentAt }) => nextPaymentAt !== null);
    const firstAt = Math.min(...paying.map(({ nextPaymentAt }) => Number(nextPaymentAt)));
    return {
      facilities,
      outstandingAssets: sum(seniors.map((one) => BigInt(one.outstandingAssets))),
      repaidAssets: sum(seniors.map((one) => BigInt(one.principalPaidAssets))),
      overdueAssets: sum(facilities.map(({ arrears }) => BigInt(arrears?.totalAssets ?? 0))),
      dueFirst: paying.filter(({ nextPaymentAt }) => Number(nextPaymentAt) === firstAt),
      isShared: facilities.some(({ address, lotIds }) => lotIds.length > lotCounts.get(address)!),
    };
  });
  return debts.sort((one, other) => other.facilities.length - one.facilities.length);
}

/**
 * The interest and principal that a facility's schedule has for its next date. Undefined after a breach or arrears,
 * when the schedule no longer says what is paid.
 */
export function scheduledAssetsOf(facility: Facility, calendar: readonly CalendarDate[]): bigint | undefined {
  const next = calendar.find(({ state }) => state !== "Paid");
  if (next === undefined || facility.state !== "Performing" || facility.arrears !== null) return undefined;
  const seniors = next.classes.filter(({ classIndex }) => facility.classes[classIndex]?.kind === "Senior");
  const dues = seniors.flatMap(({ interestDueAssets, principalDueAssets }) => [interestDueAssets, principalDueAssets]);
  return dues.includes(null) ? undefined : sum(dues.map((assets) => BigInt(assets!)));
}
