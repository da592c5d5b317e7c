import { ZeroAddress } from "ethers";

import type { DueCall } from "../../actions/due/call.ts";
import { keepLease } from "../../actions/due/duties.ts";
import { duePeriods } from "../../actions/due/periods.ts";
import { isOlder } from "../../older/marks.ts";
import { answerOrRefusal, explainRevert, send, type Contracts } from "../../protocol/contracts.ts";
import { INDEX_SPARE_GAS } from "../../protocol/gasLimit.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { causeOf, type RentCause, type Wait } from "../../protocol/waits.ts";
import { Postponed, type Turn } from "../action.ts";
import { callerOf, type CallerParts } from "../caller.ts";
import { recordTogether, type NeededMeter } from "../metersTogether.ts";
import { isUnaffordable, withGrowingGas } from "../retries.ts";
import type { ReadLease } from "./roll.ts";
import { declareSilence } from "./silence.ts";

export interface UnsettledPeriod {
  readonly rent: NonNullable<Wait["rent"]>;
  readonly cause: RentCause;
  readonly endedAt: bigint;
}

/** Sends the due calls of a lease, and returns the first period that waits. It invoices none that ends after `lastEndAt`. */
export type ServeLease = (one: ReadLease, turn: Turn, lastEndAt?: bigint) => Promise<UnsettledPeriod | undefined>;

/** The end of a lease's first period without an invoice. If the call fails, serving the lease reports the error. */
export async function nextEndAt({ leases }: Contracts, { leaseId, lease }: ReadLease): Promise<bigint | undefined> {
  const { settledCount, endCount } = lease.status;
  if (settledCount >= endCount) return undefined;
  return (await leases.periodAt(leaseId, settledCount).catch(() => undefined))?.untilAt;
}

/** Records together the meters that the due invoices of some leases read. */
export async function recordForLeases(
  contracts: Contracts,
  { recorder }: Pick<CallerParts, "recorder">,
  all: readonly ReadLease[],
  turn: Turn,
): Promise<void> {
  const due = all.filter(({ nextEndAt = 0n }) => nextEndAt <= turn.nowAt);
  if (due.length < 2) return;
  const meters: NeededMeter[] = [];
  const addMeters = async ({ leaseId, lease }: ReadLease) => {
    for await (const { meterTimesAt } of duePeriods(contracts, leaseId, lease, turn.nowAt))
      for (const at of meterTimesAt) meters.push({ lotId: lease.terms.lotId, at });
  };
  // If one fails, serving its lease reports the error.
  await Promise.allSettled(due.map(addMeters));
  await recordTogether(recorder, meters, turn);
}

export function leaseKeeper(contracts: Contracts, parts: CallerParts): ServeLease {
  const { leases } = contracts;
  let hasOlderLeases: boolean | undefined;

  /**
   * The keeper declares a default only for a facility, which cannot decide for itself, and which keeps its invoices when
   * the lot leaves it. It declares none on older leases, where a default frees the lessee from its firm months.
   */
  const keepArrears = async ({ leaseId, facilities }: ReadLease, turn: Turn): Promise<void> => {
    hasOlderLeases ??= await isOlder("leases", leases);
    const mayDefault = !hasOlderLeases && facilities.length > 0;
    const caller = callerOf(contracts, parts, turn);
    await keepLease(caller, leaseId, ({ name }) => mayDefault || name !== "default", facilities);
  };

  /** Settles a period. Returns the cause if the period's index is not fixed yet. */
  const settle = async ({ leaseId, lease }: ReadLease, period: bigint, turn: Turn): Promise<RentCause | undefined> => {
    const isIndexMissing = (given: unknown): given is Refusal =>
      given instanceof Refusal && given.code === "Lease_IndexNotFixed";
    if (turn.isDryRun) {
      // A dry run must not note what the contract would refuse. Only a missing index counts: missing meters would be
      // recorded by then.
      const refusal = await answerOrRefusal(leases.settle.staticCall(leaseId, period));
      if (isIndexMissing(refusal)) return causeOf(refusal);
    }
    const spareGas = lease.terms.index.source === ZeroAddress ? 0n : INDEX_SPARE_GAS;
    const raised = withGrowingGas(leases, leases.getFunction<DueCall["method"]>("settle"), [leaseId, period], spareGas);
    const sending = (doublingCount = 0) =>
      doublingCount === 0 && spareGas === 0n ? send(leases.settle(leaseId, period)) : raised(doublingCount);
    try {
      await turn.act({ verb: "settle", subject: `lease ${leaseId}, period ${period}` }, sending);
      return undefined;
    } catch (error) {
      if (isIndexMissing(error)) return causeOf(error);
      throw error;
    }
  };

  return async (one, turn, lastEndAt = turn.nowAt) => {
    const { leaseId, lease } = one;
    const { terms, status } = lease;
    // The first period that is not settled, and the cause. After an error there is a period without a cause.
    const open: { periodIndex?: bigint; endedAt?: bigint; cause?: RentCause } = {};
    const doneCount = turn.actions.length;
    const failure = await turn.isolate(`lease ${leaseId}`, async () => {
      if ((one.nextEndAt ?? 0n) > lastEndAt) return;
      for await (const { period, untilAt, meterTimesAt } of duePeriods(contracts, leaseId, lease, turn.nowAt)) {
        if (untilAt > lastEndAt) break;
        open.periodIndex = period;
        open.endedAt = untilAt;
        const record = () => parts.recorder.record(terms.lotId, meterTimesAt, turn);
        open.cause = await record();
        if (open.cause?.kind === "HourNotReported" && (await declareSilence(contracts, one, untilAt, turn)))
          open.cause = await record();
        open.cause ??= await settle(one, period, turn);
        if (open.cause !== undefined) break;
        open.periodIndex = undefined;
      }
    });
    // The lease's last period may have been settled just now.
    const isEnding = status.settledCount === status.endCount || turn.actions.length > doneCount;
    const isRefundable = isEnding && status.prepaidAssets + status.depositAssets > 0n;
    if (status.owedAssets > 0n || isRefundable || status.purchaser !== ZeroAddress)
      await turn.isolate(`arrears of lease ${leaseId}`, () => keepArrears(one, turn));
    if (open.periodIndex === undefined && failure === undefined) return undefined;
    // If the failure came before a period was known, one may still be due.
    const { periodIndex = status.settledCount, endedAt = turn.nowAt, cause } = open;
    return { rent: { leaseId, periodIndex }, cause: cause ?? causeOfFailure(failure), endedAt };
  };
}

/** The cause for which rent has to wait, from the error that holds it up. */
function causeOfFailure(error: unknown): RentCause {
  if (error instanceof Postponed || isUnaffordable(error)) return { kind: "NotSettled" };
  const refusal = error instanceof Refusal ? error : explainRevert(error);
  return refusal === undefined ? { kind: "Refused", code: "CALL_EXCEPTION" } : causeOf(refusal);
}
