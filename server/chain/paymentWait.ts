import { answerOr, answerOrRefusal, type Contracts } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC } from "../protocol/units.ts";
import { causeOf, type RentCause, type Wait } from "../protocol/waits.ts";

// Says why a facility's next payment date cannot run yet (docs/rules/deal.md §4). The contracts are asked: their errors
// name the cause.

/** Facts that are in events but that no contract returns. */
export interface EventFacts {
  /** A lot's leases, the newest first. */
  leaseIdsOf(lotId: bigint): Promise<readonly bigint[]>;
  /** When the report of an epoch was filed. */
  filedAt(epoch: bigint): Promise<bigint>;
}

/** Which rent of a lot a payment date waits for, and what delays it. */
export async function rentWaitOf(
  contracts: Contracts,
  { facility, dueAt, lotId, untilAt }: Readonly<{ facility: string; dueAt: bigint; lotId: bigint; untilAt: bigint }>,
  nowAt: bigint,
  eventFacts: EventFacts,
): Promise<Pick<Wait, "rent" | "subject"> & { readonly cause: RentCause }> {
  const { leases } = contracts;
  const debtTerms = await answerOr(contracts.facility(facility).debtTerms(), undefined);
  const dayAt = dueAt - (dueAt % DAY_SEC) - (debtTerms?.cutOffDayCount ?? 0n) * DAY_SEC;
  const hasEnded = async (leaseId: bigint, period: bigint) => (await leases.periodAt(leaseId, period)).untilAt <= dayAt;
  for (const leaseId of await eventFacts.leaseIdsOf(lotId)) {
    const { settledCount, endCount, payee } = (await leases.lease(leaseId)).status;
    if (settledCount < endCount && (await hasEnded(leaseId, settledCount))) {
      if (payee !== facility) continue;
      const cause = await settlingCause(contracts, { leaseId, periodIndex: settledCount }, nowAt, eventFacts);
      return { rent: { leaseId, periodIndex: settledCount }, cause };
    }
    let periodIndex = settledCount - 1n;
    while (periodIndex >= 0n && !(await hasEnded(leaseId, periodIndex))) periodIndex--;
    if (periodIndex < 0n) continue;
    const invoice = await leases.receivable(leaseId, periodIndex);
    if (invoice.assets > 0n && nowAt <= invoice.dueAt)
      return { rent: { leaseId, periodIndex }, cause: { kind: "NotPaid", untilAt } };
  }
  const isSold = ((await contracts.compute?.awaitedUntilAt(lotId, dayAt)) ?? 0n) !== 0n;
  return { subject: `lot ${lotId}`, cause: { kind: isSold ? "HoursNotSettled" : "NotPaid", untilAt } };
}

/** Why a period that has ended is not settled yet. */
async function settlingCause(
  { leases, telemetry }: Contracts,
  { leaseId, periodIndex }: NonNullable<Wait["rent"]>,
  nowAt: bigint,
  eventFacts: EventFacts,
): Promise<RentCause> {
  const refusal = await answerOrRefusal(leases.settle.staticCall(leaseId, periodIndex));
  if (!(refusal instanceof Refusal)) return { kind: "NotSettled" };
  if (refusal.code !== "Telemetry_NotRecorded") return causeOf(refusal);
  const epoch = BigInt(refusal.facts["epoch"]!);
  const cause =
    (await absenceCause(telemetry, epoch)) ??
    (await windowCause(telemetry, epoch, await eventFacts.filedAt(epoch), nowAt));
  return cause ?? { kind: "NotSettled" };
}

/** Why an epoch is not on-chain; undefined if it is. */
export async function absenceCause(telemetry: Contracts["telemetry"], epoch: bigint): Promise<RentCause | undefined> {
  if ((await telemetry.lastEpoch()) >= epoch) return undefined;
  const haltedFromEpoch = await telemetry.haltedFromEpoch();
  // While telemetry is halted, no report of any epoch is accepted.
  if (haltedFromEpoch > 0n) return { kind: "TelemetryHalted", epoch: haltedFromEpoch };
  return { kind: "HourNotReported", epoch };
}

/** Until when an epoch can be challenged; undefined if it is Final. */
export async function windowCause(
  telemetry: Contracts["telemetry"],
  epoch: bigint,
  filedAt: bigint,
  nowAt: bigint,
): Promise<RentCause | undefined> {
  const untilAt = filedAt + (await telemetry.challengeSec());
  return nowAt < untilAt ? { kind: "HourNotFinal", epoch, untilAt } : undefined;
}
