import { stepOf, type Plan } from "../actions/action.ts";
import { unpaidOf } from "../actions/due/arrears.ts";
import { keepLease } from "../actions/due/duties.ts";
import { duePeriods } from "../actions/due/periods.ts";
import { sentence } from "../actions/figures.ts";
import { approvalSteps } from "../actions/stablecoin/wallet.ts";
import { recordMeter } from "./meters.ts";
import { leasesOf, type Choice } from "./places.ts";
import { attempt, attemptPlan, callerOf, timeOf, type Exit } from "./steps.ts";
import { signingMarginAssets } from "../actions/signingDelay.ts";

/** Invoices the account's leases, pays what it owes as a lessee, and collects rent and returned deposits. */
export async function settle(exit: Exit, choice: Choice): Promise<void> {
  const { leases } = exit.contracts;
  for (const leaseId of await leasesOf(exit, exit.account, choice)) {
    await invoice(exit, leaseId);
    const { terms } = await leases.lease(leaseId);
    if (terms.lessee === exit.account) await payInvoices(exit, leaseId, terms.asset);
    await keepLease(await callerOf(exit), leaseId, ({ name }) => name === "refund" || name === "purchase");
    const { status } = await leases.lease(leaseId);
    if (status.settledCount === status.endCount && status.depositAssets > 0n && status.owedAssets > 0n)
      exit.note(
        `Cannot free the deposit of lease ${leaseId}: its lessee owes ${exit.amount(status.owedAssets, terms.asset, "up")}`,
      );
    await collect(exit, terms.asset);
  }
}

/** Invoices the periods of a lease that have ended, and lets its escrow pay. Returns whether none is left. */
export async function invoice(exit: Exit, leaseId: bigint): Promise<boolean> {
  const { leases } = exit.contracts;
  const caller = await callerOf(exit);
  await keepLease(caller, leaseId, ({ name }) => name === "escrow");
  const lease = await leases.lease(leaseId);
  for await (const { period, lastMeterAt, meterTimesAt } of duePeriods(exit.contracts, leaseId, lease, caller.nowAt)) {
    // The last meter comes first: without it, the others are of no use.
    for (const timeAt of new Set([lastMeterAt, ...meterTimesAt]))
      if (!(await recordMeter(exit, lease.terms.lotId, timeAt))) return false;
    const text = `invoice period ${period} of lease ${leaseId}`;
    if (!(await attempt(exit, text, leases.settle.populateTransaction(leaseId, period)))) return false;
  }
  return true;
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

/** Its heading says what the invoice lacks now, so that a payment by somebody else shows. */
async function planPayment(
  exit: Exit,
  { leaseId, period, token, units }: { leaseId: bigint; period: bigint; token: string; units: bigint },
  text: string,
): Promise<Plan> {
  const { leases } = exit.contracts;
  const payment = await stepOf({ en: text, ja: text }, leases.pay.populateTransaction(leaseId, period, units));
  const { to } = payment;
  const [leftAssets] = await leases.receivable(leaseId, period);
  return {
    steps: [...(await approvalSteps(exit, { token, symbol: "money" }, units, to, { en: to, ja: to })), payment],
    effects: [],
    heading: sentence("The invoice lacks {0}.", "請求書の未払額は{0}です。", exit.amount(leftAssets, token, "exact")),
  };
}

async function payInvoices(exit: Exit, leaseId: bigint, token: string): Promise<void> {
  const { leases, classToken } = exit.contracts;
  for (const { period } of await unpaidOf(exit.contracts, leaseId)) {
    // The question about the invoice before this one may have been open for hours.
    const [leftAssets, dueAt, lateFeeAssets] = await leases.receivable(leaseId, period);
    if (leftAssets === 0n) continue;
    const assets = leftAssets + lateFeeAssets;
    // A late fee grows until the block. What is paid too much goes to the lessee's escrow.
    const isInTime = dueAt > (await timeOf(exit)) + (exit.signingDelaySec ?? 0n);
    const units = isInTime ? assets : assets + assets / 10_000n + signingMarginAssets(exit, assets) + 1n;
    const text = `pay ${exit.amount(units, token, "up")} for period ${period} of lease ${leaseId}`;
    const heldUnits = await classToken(token).balanceOf(exit.account);
    if (heldUnits < units) exit.note(`Cannot ${text}: the account has only ${exit.amount(heldUnits, token)}`);
    else await attemptPlan(exit, text, () => planPayment(exit, { leaseId, period, token, units }, text));
  }
}
