import type { Watched } from "../actions/due/call.ts";
import { hasDoubt, isAppraisedInDoubt } from "../actions/due/doubt.ts";
import { keepFacility } from "../actions/due/duties.ts";
import { nextPaymentOf } from "../actions/due/nextPayment.ts";
import { lotsOf } from "../actions/pledged.ts";
import { isOlder } from "../older/marks.ts";
import { PAYING_STATES } from "../protocol/deal.ts";
import { ownershipOf } from "../protocol/financing/ownershipOf.ts";
import { lotValueOf } from "../protocol/lotValue.ts";
import { RENT_WAIT_SEC } from "../model/lease.ts";
import { invoice } from "./leases.ts";
import { leasesOf, stateOf } from "./places.ts";
import { dateText } from "./reasons.ts";
import { attempt, callerOf, timeOf, type Exit } from "./steps.ts";

// The keeper's work, for one facility only: a holder pays the gas.

/** Brings a facility up to date: ends a raise or a funding that is over, invoices rent, and runs the payment dates. */
export async function catchUp(exit: Exit, address: string): Promise<void> {
  const { leases } = exit.contracts;
  const facility = exit.contracts.facility(address);
  const [caller, watched] = [await callerOf(exit), await watchedOf(exit, address)];
  await invoiceLostLots(exit, address);
  // A payment date collects by itself, which saves the holder a transaction. A closed facility has no further date.
  const isClosed = (await stateOf(exit, address)) === "Closed";
  await keepFacility(caller, watched, ({ name, kind }) =>
    name === "collect" ? isClosed : kind === "raise" || kind === "money",
  );
  if (!PAYING_STATES.includes(await stateOf(exit, address))) return;
  let isInvoiced = true;
  for (const lotId of await lotsOf(exit, address)) {
    const leaseId = await leases.leaseOf(lotId);
    if (leaseId !== 0n && !(await invoice(exit, leaseId))) isInvoiced = false;
  }
  for (;;) {
    const next = await nextPaymentOf(exit.contracts, address, caller.nowAt);
    if (next === undefined) return;
    // The facilities of an older deployment neither collect rent nor wait for it by themselves.
    if (!next.waitsForRent) await keepFacility(caller, watched, ({ name }) => name === "collect");
    if (caller.nowAt < next.dueAt + (next.waitsForRent || isInvoiced ? 0n : RENT_WAIT_SEC)) return;
    const text = `run the payment date ${dateText(next.dueAt)} of ${address} with the rent paid so far`;
    if (!(await attempt(exit, text, facility.distribute.populateTransaction()))) return;
  }
}

/** Invoices the leases that go on paying a loan or a purchase after their lots were lost, or were sold with invoices behind. */
async function invoiceLostLots(exit: Exit, address: string): Promise<void> {
  const { leases } = exit.contracts;
  const facility = exit.contracts.facility(address);
  if ((await ownershipOf(facility)).ownership === null) return;
  if ((await facility.lotChangeCount()) === (await facility.lotCount())) return; // no lot has ever left
  for (const leaseId of await leasesOf(exit, address, {})) {
    const { terms, status } = await leases.lease(leaseId);
    if (status.payee === address && !(await facility.isPledged(terms.lotId))) await invoice(exit, leaseId);
  }
}

/** A facility as the list of duties needs it. */
export async function watchedOf(exit: Exit, address: string): Promise<Watched> {
  const facility = exit.contracts.facility(address);
  return { address, isOlder: await isOlder("facility", facility), lotIds: () => lotsOf(exit, address) };
}

/** Appraises a facility whose value is void or stale, or whose doubt has ended, unless the reports are too old. */
export async function appraise(exit: Exit, address: string): Promise<void> {
  const { valuation, telemetry } = exit.contracts;
  const nowAt = await timeOf(exit);
  const { computedAt, maxAgeSec } = await valuation.facilityValue(address);
  if (nowAt < computedAt + maxAgeSec && !(await hasDoubtEnded(exit, address))) return;
  const lotIds = await lotsOf(exit, address);
  const reportedAt = await telemetry.reportedUntilAt();
  if (lotIds.length > 0 && nowAt >= reportedAt + maxAgeSec)
    exit.note(`Cannot appraise ${address}: the oracles have reported nothing since ${dateText(reportedAt)}`);
  else await attempt(exit, `appraise ${address}`, valuation.appraise.populateTransaction(address, lotIds));
}

async function hasDoubtEnded(exit: Exit, address: string): Promise<boolean> {
  const { valuation, facility } = exit.contracts;
  if (!(await isAppraisedInDoubt(exit.contracts, address))) return false;
  const lotValue = await lotValueOf(valuation);
  return !hasDoubt(await lotValue.appraise(address, await facility(address).asset(), await lotsOf(exit, address)));
}
