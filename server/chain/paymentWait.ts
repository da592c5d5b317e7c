import { answerOr, answerOrRefusal, type Contracts } from "../protocol/contracts.ts";
import { FACILITY_STATES, PAYING_STATES } from "../protocol/deal.ts";
import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC } from "../protocol/units.ts";
import { causeOf, type DateCause, type RentCause, type Wait } from "../protocol/waits.ts";

// Says why a facility's next payment date cannot run yet (docs/rules/deal.md §4). The contracts are asked: their errors
// name the cause.

/** Facts that are in events but that no contract returns. */
export interface EventFacts {
  /** A lot's leases, the newest first. */
  leaseIdsOf(lotId: bigint): Promise<readonly bigint[]>;
  /** When the report of an epoch was filed. */
  filedAt(epoch: bigint): Promise<bigint>;
}

/** The next payment date. It can run if there is neither a `cause` nor an `awaited` lot. */
export interface NextPayment {
  readonly paymentIndex: bigint;
  readonly dueAt: bigint;
  readonly cause?: DateCause | RentCause;
  /** The first lot whose rent is still to come. */
  readonly awaited?: AwaitedLot;
  /** Whether the facility itself waits for rent. Older deployments run a date even if rent is still to come. */
  readonly waitsForRent: boolean;
}

/** A lot whose rent a payment date waits for, and until when it waits at most. */
export interface AwaitedLot {
  readonly lotId: bigint;
  readonly untilAt: bigint;
}

/** The next payment date of a facility; undefined if there will be none. */
export async function nextPaymentOf(
  contracts: Contracts,
  address: string,
  nowAt: bigint,
): Promise<NextPayment | undefined> {
  const facility = contracts.facility(address);
  const [stateIndex, dueAt, paymentIndex, awaitedUntilAt] = await Promise.all([
    facility.state(),
    facility.nextPaymentAt(),
    facility.paymentCount(),
    answerOr(facility.awaitedUntilAt(), undefined),
  ]);
  const state = FACILITY_STATES[Number(stateIndex)]!;
  if (state === "Closed" || state === "Refunding") return undefined;
  const next = { paymentIndex, dueAt, waitsForRent: awaitedUntilAt !== undefined };
  if (!PAYING_STATES.includes(state)) return { ...next, cause: { kind: "NotPaying", state } };
  if (nowAt < dueAt) return { ...next, cause: { kind: "DateToCome", untilAt: dueAt } };
  if ((awaitedUntilAt ?? 0n) === 0n) return next;
  const refusal = await answerOrRefusal(facility.distribute.staticCall());
  if (!(refusal instanceof Refusal)) return next; // the rent came meanwhile
  const { lotId, untilAt } = refusal.facts;
  if (refusal.code !== "Facility_RentAwaited") return { ...next, cause: causeOf(refusal) };
  return { ...next, awaited: { lotId: BigInt(lotId!), untilAt: BigInt(untilAt!) } };
}

/** Which rent of a lot a payment date waits for, and what delays it. */
export async function rentWaitOf(
  contracts: Contracts,
  { facility, dueAt, lotId, untilAt }: AwaitedLot & { readonly facility: string; readonly dueAt: bigint },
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
