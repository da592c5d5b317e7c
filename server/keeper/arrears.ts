import type { ILeases } from "../../types/lease/Leases.ts";
import { isSmallRest } from "../model/lease.ts";
import { max, min } from "../model/waterfall.ts";
import { isOlder } from "../older/marks.ts";
import { answerOr, send, type Contracts } from "../protocol/contracts.ts";
import { DAY_SEC } from "../protocol/units.ts";
import type { Turn } from "./action.ts";

// The keeper's work on what a lease owes or holds beyond its invoices (docs/rules/leases.md): payments from the escrow,
// defaults, and the return of deposits.
//
// A default is for good, and can cost the payee a lessee that would have gone on paying. So the keeper declares one
// only for a facility, which cannot decide for itself, and never for a small rest or on the day of an invoice.

type Terms = ILeases.TermsStructOutput;

interface Unpaid {
  readonly period: bigint;
  readonly dueAt: bigint;
  /** With its late fee. */
  readonly assets: bigint;
}

const [MONTH_DAY_COUNT, DAY_HOUR_COUNT] = [30n, 24n];

/** Returns the keeper's turn for one lease. It is needed only if the lease owes something or is over. */
export function arrearsKeeper(
  { leases, facilities, registry }: Contracts,
  dustAssets: (token: string) => Promise<bigint>,
) {
  let hasOlderLeases: boolean | undefined;

  /** The unpaid invoices of a lease, the oldest first. */
  const unpaidOf = async (leaseId: bigint, owedAssets: bigint): Promise<Unpaid[]> => {
    const unpaid: Unpaid[] = [];
    for (let period = 0n, leftAssets = owedAssets; leftAssets > 0n; period++) {
      const { assets, dueAt, lateFeeAssets } = await leases.receivable(leaseId, period);
      if (assets > 0n) unpaid.push({ period, dueAt, assets: assets + lateFeeAssets });
      leftAssets -= assets;
    }
    // A fee is older than the periods before its number.
    return unpaid.sort((a, b) => Number(a.dueAt - b.dueAt));
  };

  /** The rent of a day on which all GPUs are used, with an index at its floor. */
  const dayRentOf = async ({
    lotId,
    baseRentAssets,
    gpuHourRateAssets,
    index,
  }: Pick<Terms, "lotId" | "baseRentAssets" | "gpuHourRateAssets" | "index">): Promise<bigint> => {
    if (baseRentAssets > 0n) return baseRentAssets / MONTH_DAY_COUNT;
    return (gpuHourRateAssets + index.floorAssets) * DAY_HOUR_COUNT * (await registry.lot(lotId)).gpuCount;
  };

  const payFromEscrow = async (leaseId: bigint, { act }: Turn): Promise<void> => {
    const { terms, status } = await leases.lease(leaseId);
    let escrowAssets = status.prepaidAssets;
    if (escrowAssets === 0n) return;
    for (const { period, assets } of await unpaidOf(leaseId, status.owedAssets)) {
      // However small, a rest that the escrow clears would keep the deposit locked.
      if (escrowAssets < assets && escrowAssets < (await dustAssets(terms.asset))) return;
      const subject = `lease ${leaseId}, period ${period}, from its escrow`;
      await act({ verb: "pay", subject }, () => send(leases.payFromEscrow(leaseId, period)));
      escrowAssets -= assets;
    }
  };

  const declareDefault = async (leaseId: bigint, { nowAt, act }: Turn): Promise<void> => {
    const { terms, status } = await leases.lease(leaseId);
    if (status.isInDefault || status.owedAssets <= status.prepaidAssets) return;
    // A default of an older lease frees its lessee from the firm months.
    if ((hasOlderLeases ??= await isOlder("leases", leases))) return;
    if (!(await facilities.isFacility(status.payee))) return;
    const patienceSec = max(terms.payment.cureSec, DAY_SEC);
    const overdue = (await unpaidOf(leaseId, status.owedAssets)).filter(({ dueAt }) => nowAt >= dueAt + patienceSec);
    const shown = overdue.find(({ assets }) => assets > status.prepaidAssets);
    if (shown === undefined) return;
    // A lease that is over has no rent to lose, and only a default lets its deposit pay.
    const isOver = status.settledCount === status.endCount;
    const hasSteps = !isOver && (await answerOr(leases.stepBitsOf(leaseId), 0n)) !== 0n;
    // A fee has a number after the last period, and takes that period's rent.
    const baseRentAssets = hasSteps
      ? await leases.rentAt(leaseId, min(shown.period, status.endCount - 1n))
      : terms.baseRentAssets;
    const { lotId, gpuHourRateAssets, index } = terms;
    const rent = { lotId, baseRentAssets, gpuHourRateAssets, index };
    if (!isOver && isSmallRest(status.owedAssets, status.depositAssets, rent)) return;
    const leastAssets = max(isOver ? 0n : await dayRentOf(rent), await dustAssets(terms.asset));
    const overdueAssets = overdue.reduce((sum, { assets }) => sum + assets, 0n);
    // What the lessee owes an earlier payee is no reason to end the facility's lease.
    if (min(overdueAssets, await leases.owedAssets(terms.lotId, status.payee)) < leastAssets) return;
    const subject = `lease ${leaseId}, period ${shown.period}`;
    await act({ verb: "default", subject }, () => send(leases.declareDefault(leaseId, shown.period)));
  };

  const refund = async (leaseId: bigint, { act }: Turn): Promise<void> => {
    const { terms, status } = await leases.lease(leaseId);
    if (status.settledCount < status.endCount || status.owedAssets > 0n) return;
    if (status.prepaidAssets + status.depositAssets < (await dustAssets(terms.asset))) return;
    await act({ verb: "refund", subject: `deposit of lease ${leaseId}` }, () => send(leases.refund(leaseId)));
  };

  return async (leaseId: bigint, turn: Turn): Promise<void> => {
    await payFromEscrow(leaseId, turn);
    await declareDefault(leaseId, turn);
    await refund(leaseId, turn);
  };
}
