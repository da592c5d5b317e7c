import { isFundingOver } from "../chain/fundingEnd.ts";
import { isOlder } from "../older/marks.ts";
import { answerOr } from "../protocol/contracts.ts";
import { PAYING_STATES } from "../protocol/deal.ts";
import { DAY_SEC } from "../protocol/units.ts";
import { invoice } from "./leases.ts";
import { lotsOf, stateOf } from "./places.ts";
import { dateText } from "./reasons.ts";
import { attempt, attemptIfDue, timeOf, type Exit } from "./steps.ts";

// The keeper's work, for one facility only: a holder pays the gas.

/** How long a payment date waits for rent (docs/rules/deal.md §4). */
const RENT_WAIT_SEC = 15n * DAY_SEC;

/** Brings a facility up to date: ends a raise or a funding that is over, invoices rent, and runs the payment dates. */
export async function catchUp(exit: Exit, address: string): Promise<void> {
  const { leases } = exit.contracts;
  const facility = exit.contracts.facility(address);
  const nowAt = await timeOf(exit);
  if (["Raising", "Funding"].includes(await stateOf(exit, address))) {
    await attemptIfDue(exit, `declare the raise of ${address} failed`, facility.declareFailed.populateTransaction());
    if (await isFundingOver(facility, nowAt))
      await attemptIfDue(exit, `end the funding of ${address}`, facility.startPerforming.populateTransaction());
  }
  await bookMoney(exit, address);
  if (!PAYING_STATES.includes(await stateOf(exit, address))) return;
  let isInvoiced = true;
  for (const lotId of await lotsOf(exit, address)) {
    const leaseId = await leases.leaseOf(lotId);
    if (leaseId !== 0n && !(await invoice(exit, leaseId))) isInvoiced = false;
  }
  // The facilities of an older deployment do not wait for rent by themselves.
  const runsAtOnce = (await answerOr(facility.awaitedUntilAt(), undefined)) === undefined;
  const asset = await facility.asset();
  const rentAssets = await leases.collectableAssets(address, asset);
  if (runsAtOnce && rentAssets > 0n)
    await attempt(
      exit,
      `collect ${exit.amount(rentAssets, asset)} for ${address}`,
      facility.collect.populateTransaction(),
    );
  const waitSec = runsAtOnce && !isInvoiced ? RENT_WAIT_SEC : 0n;
  for (let dueAt = await facility.nextPaymentAt(); dueAt + waitSec <= nowAt; dueAt = await facility.nextPaymentAt()) {
    const text = `run the payment date ${dateText(dueAt)} of ${address} with the rent paid so far`;
    if (!(await attempt(exit, text, facility.distribute.populateTransaction()))) return;
  }
}

/** Books what was sent to a facility directly. A closed one also collects, as no payment date will do that any more. */
async function bookMoney(exit: Exit, address: string): Promise<void> {
  const facility = exit.contracts.facility(address);
  if (await isOlder("facility", facility)) return;
  await attemptIfDue(exit, `book the money that was sent to ${address}`, facility.sync.populateTransaction());
  if ((await stateOf(exit, address)) !== "Closed") return;
  const asset = await facility.asset();
  const assets = await exit.contracts.leases.collectableAssets(address, asset);
  if (assets > 0n)
    await attempt(exit, `collect ${exit.amount(assets, asset)} for ${address}`, facility.collect.populateTransaction());
}

/** Appraises a facility whose value is void or stale, unless the reports are too old for that to help. */
export async function appraise(exit: Exit, address: string): Promise<void> {
  const { valuation, telemetry } = exit.contracts;
  const nowAt = await timeOf(exit);
  const { computedAt, maxAgeSec } = await valuation.facilityValue(address);
  if (nowAt < computedAt + maxAgeSec) return;
  const lotIds = await lotsOf(exit, address);
  const reportedAt = await telemetry.reportedUntilAt();
  if (lotIds.length > 0 && nowAt >= reportedAt + maxAgeSec)
    exit.note(`Cannot appraise ${address}: the oracles have reported nothing since ${dateText(reportedAt)}`);
  else await attempt(exit, `appraise ${address}`, valuation.appraise.populateTransaction(address, lotIds));
}
