import { meteredPartOf, meterTimesOf } from "../chain/periodMeters.ts";
import { recordMeter } from "./meters.ts";
import { leasesOf, type Choice } from "./places.ts";
import { attempt, attemptPaying, timeOf, type Exit, type Holder } from "./steps.ts";

/** Invoices the account's leases, pays what it owes as a lessee, and collects rent and returned deposits. */
export async function settle(exit: Exit, choice: Choice): Promise<void> {
  const { leases } = exit.contracts;
  for (const leaseId of await leasesOf(exit, exit.account, choice)) {
    await invoice(exit, leaseId);
    const { terms } = await leases.lease(leaseId);
    if (terms.lessee === exit.account) await payInvoices(exit, leaseId, terms.asset);
    const { status } = await leases.lease(leaseId);
    const leftAssets = status.prepaidAssets + status.depositAssets;
    if (status.settledCount === status.endCount && leftAssets > 0n) {
      const text = `free ${exit.amount(leftAssets, terms.asset)} of deposit and escrow for the lessee of lease ${leaseId}`;
      await attempt(exit, text, leases.refund.populateTransaction(leaseId));
    }
    await collect(exit, terms.asset);
  }
}

/** Invoices the periods of a lease that have ended, and lets its escrow pay. Returns whether none is left. */
export async function invoice(exit: Exit, leaseId: bigint): Promise<boolean> {
  const { leases } = exit.contracts;
  const { terms, status } = await leases.lease(leaseId);
  for (const { period } of await unpaidOf(exit, leaseId)) {
    if ((await leases.lease(leaseId)).status.prepaidAssets === 0n) break;
    const text = `pay period ${period} of lease ${leaseId} from its escrow`;
    await attempt(exit, text, leases.payFromEscrow.populateTransaction(leaseId, period));
  }
  const nowAt = await timeOf(exit);
  for (let period = status.settledCount; period < status.endCount; period++) {
    const { fromAt, untilAt } = await leases.periodAt(leaseId, period);
    if (untilAt > nowAt) break;
    const metered = await meteredPartOf(exit.contracts, terms, { fromAt, untilAt }, nowAt);
    const timesAt = await meterTimesOf(exit.contracts, { leaseId, periodIndex: period }, metered);
    // The last meter comes first: without it, the others are of no use.
    for (const timeAt of new Set([metered.untilAt, ...timesAt]))
      if (!(await recordMeter(exit, terms.lotId, timeAt))) return false;
    const text = `invoice period ${period} of lease ${leaseId}`;
    if (!(await attempt(exit, text, leases.settle.populateTransaction(leaseId, period)))) return false;
  }
  return true;
}

/** The unpaid invoices of a lease, the oldest first. */
export async function unpaidOf({ contracts: { leases } }: Holder, leaseId: bigint) {
  const { status } = await leases.lease(leaseId);
  const unpaid = [];
  let leftAssets = status.owedAssets;
  // Damages may have the number after all periods.
  for (let period = 0n; leftAssets > 0n && period <= status.periodCount; period++) {
    const { assets, dueAt, lateFeeAssets } = await leases.receivable(leaseId, period);
    if (assets > 0n) unpaid.push({ period, dueAt, assets: assets + lateFeeAssets });
    leftAssets -= assets;
  }
  // A fee is older than the periods before its number.
  return unpaid.sort((a, b) => Number(a.dueAt - b.dueAt));
}

/** Collects what waits for the account in the leases. */
export async function collect(exit: Exit, token: string): Promise<void> {
  const { leases } = exit.contracts;
  const assets = await leases.collectableAssets(exit.account, token);
  if (assets > 0n)
    await attempt(
      exit,
      `collect ${exit.amount(assets, token)} from the leases`,
      leases.collect.populateTransaction(token),
    );
}

async function payInvoices(exit: Exit, leaseId: bigint, token: string): Promise<void> {
  const { leases, classToken } = exit.contracts;
  for (const { period, dueAt, assets } of await unpaidOf(exit, leaseId)) {
    // A late fee grows until the block. What is paid too much goes to the lessee's escrow.
    const units = dueAt > (await timeOf(exit)) ? assets : assets + assets / 10_000n + 1n;
    const text = `pay ${exit.amount(units, token)} for period ${period} of lease ${leaseId}`;
    const heldUnits = await classToken(token).balanceOf(exit.account);
    if (heldUnits < units) exit.note(`Cannot ${text}: the account has only ${exit.amount(heldUnits, token)}`);
    else await attemptPaying(exit, text, leases.pay.populateTransaction(leaseId, period, units), { token, units });
  }
}
