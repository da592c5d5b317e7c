import { isSmallRest } from "../../model/lease.ts";
import { max, min, minus, sum } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { FAILED, type Caller, type DueCall } from "./call.ts";

const [MONTH_DAY_COUNT, DAY_HOUR_COUNT] = [30n, 24n];

/** The unpaid invoices of a lease with their late fees, the oldest first. */
export async function unpaidOf({ leases }: Contracts, leaseId: bigint) {
  const { status } = await leases.lease(leaseId);
  const unpaid = [];
  // Damages may have the number after all periods.
  for (let period = 0n, leftAssets = status.owedAssets; leftAssets > 0n && period <= status.periodCount; period++) {
    const { assets, dueAt, lateFeeAssets } = await leases.receivable(leaseId, period);
    if (assets > 0n) unpaid.push({ period, dueAt, assets: assets + lateFeeAssets, lateFeeAssets });
    leftAssets -= assets;
  }
  // A fee is older than the periods before its number.
  return unpaid.sort((a, b) => Number(a.dueAt - b.dueAt));
}

export async function payFromEscrow({ contracts, dustAssets, attempt }: Caller, leaseId: bigint): Promise<void> {
  const { leases } = contracts;
  const { terms, status } = await leases.lease(leaseId);
  let escrowAssets = status.prepaidAssets;
  if (escrowAssets === 0n) return;
  for (const { period, assets } of await unpaidOf(contracts, leaseId)) {
    // However small, a rest that the escrow clears would keep the deposit locked.
    if (escrowAssets < assets && escrowAssets < (await dustAssets(terms.asset))) return;
    const subject = `lease ${leaseId}, period ${period}, from its escrow`;
    const text = `pay period ${period} of lease ${leaseId} from its escrow`;
    const method = leases.getFunction<DueCall["method"]>("payFromEscrow");
    if ((await attempt({ method, args: [leaseId, period], verb: "pay", subject, text })) === FAILED) return;
    escrowAssets -= assets;
  }
}

/** What a lease owes an earlier payee, such as a facility that its lot has left. Leases of 0.1.0 do not tell. */
export async function formerDebtAssets({ leases }: Contracts, leaseId: bigint, payee: string): Promise<bigint> {
  const { terms, status } = await leases.lease(leaseId);
  const lotAssets = await answerOr(leases.owedAssets(terms.lotId, payee), 0n);
  if (lotAssets === 0n) return 0n;
  // The lot's debts may be those of another lease, and the lease's own view has only its newest invoices.
  const earlierAssets = minus(status.owedAssets, await leases.owedAssets(terms.lotId, status.payee));
  return max(min(lotAssets, earlierAssets), sum([...(await answerOr(leases.unpaidAssets(leaseId, payee), []))]));
}

async function isInStandstill({ contracts, nowAt }: Caller, payee: string): Promise<boolean> {
  if (!(await contracts.facilities.isFacility(payee))) return false;
  return nowAt < (await answerOr(contracts.facility(payee).standstillUntilAt(), 0n));
}

/**
 * A default is for good, and can cost the payee a lessee that would have gone on paying. So none is due for a small
 * rest, or on the day of an invoice. Only debts to the `creditors` count; by default those to the present payee.
 */
export async function declareDefault(caller: Caller, leaseId: bigint, creditors?: readonly string[]): Promise<void> {
  const { contracts, nowAt, dustAssets, attempt } = caller;
  const { leases, registry } = contracts;
  const { terms, status } = await leases.lease(leaseId);
  if (status.isInDefault || status.owedAssets <= status.prepaidAssets) return;
  const patienceSec = max(terms.payment.cureSec, DAY_SEC);
  const overdue = (await unpaidOf(contracts, leaseId)).filter(({ dueAt }) => nowAt >= dueAt + patienceSec);
  const shown = overdue.find(({ assets }) => assets > status.prepaidAssets);
  if (shown === undefined || (await isInStandstill(caller, status.payee))) return;
  const { lotId, gpuHourRateAssets, index } = terms;
  const overdueAssets = sum(overdue.map(({ assets }) => assets));
  const debts = [...new Set(creditors ?? [status.payee])].map(async (creditor) => {
    if (creditor === status.payee) return await answerOr(leases.owedAssets(lotId, creditor), overdueAssets);
    const assets = await formerDebtAssets(contracts, leaseId, creditor);
    return assets > 0n && (await isInStandstill(caller, creditor)) ? 0n : assets;
  });
  const owedAssets = min(overdueAssets, sum(await Promise.all(debts)));
  if (owedAssets < (await dustAssets(terms.asset))) return;
  // A lease that is over has no rent to lose, and only a default lets its deposit pay.
  if (status.settledCount < status.endCount) {
    const hasSteps = (await answerOr(leases.stepBitsOf(leaseId), 0n)) !== 0n;
    // A fee has a number after the last period, and takes that period's rent.
    const period = min(shown.period, status.endCount - 1n);
    const baseRentAssets = hasSteps ? await leases.rentAt(leaseId, period) : terms.baseRentAssets;
    const restAssets = minus(overdueAssets, sum(overdue.map((one) => one.lateFeeAssets)) + status.prepaidAssets);
    if (isSmallRest(restAssets, status.depositAssets, { baseRentAssets, gpuHourRateAssets, index })) return;
    // This is the rent of a day on which all GPUs are used, with an index at its floor.
    const dayAssets =
      baseRentAssets > 0n
        ? baseRentAssets / MONTH_DAY_COUNT
        : (gpuHourRateAssets + index.floorAssets) * DAY_HOUR_COUNT * (await registry.lot(lotId)).gpuCount;
    if (owedAssets < dayAssets) return;
  }
  const subject = `lease ${leaseId}, period ${shown.period}`;
  const text = `declare lease ${leaseId} in default, which ends it for good`;
  const method = leases.getFunction<DueCall["method"]>("declareDefault");
  await attempt({ method, args: [leaseId, shown.period], verb: "default", subject, text });
}

export async function refund({ contracts, dustAssets, amount, attempt }: Caller, leaseId: bigint): Promise<void> {
  const { leases } = contracts;
  const { terms, status } = await leases.lease(leaseId);
  if (status.settledCount < status.endCount || status.owedAssets > 0n) return;
  const assets = status.prepaidAssets + status.depositAssets;
  if (assets < (await dustAssets(terms.asset))) return;
  const subject = `deposit of lease ${leaseId}`;
  const text = `free ${amount?.(assets, terms.asset) ?? assets} of deposit and escrow for the lessee of lease ${leaseId}`;
  const method = leases.getFunction<DueCall["method"]>("refund");
  await attempt({ method, args: [leaseId], verb: "refund", subject, text });
}
