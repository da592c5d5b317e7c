import type { Caller, DueCall } from "../actions/due/call.ts";
import { keepFacility, keepLease } from "../actions/due/duties.ts";
import { LEASE_FATES, planBid } from "../actions/operator/sales.ts";
import { lotsOf } from "../actions/pledged.ts";
import { Failure } from "../base/failure.ts";
import { answerOr, answerOrRefusal } from "../protocol/contracts.ts";
import { PAYING_STATES } from "../protocol/deal.ts";
import { Refusal } from "../protocol/refusal.ts";
import { openOffers } from "./agentOffers.ts";
import { hasStake, postedTokens } from "./classes.ts";
import { invoice } from "./leases.ts";
import { facilitiesOf, leasesOf, stateOf, type Choice } from "./places.ts";
import { dateText } from "./reasons.ts";
import { attemptPlan, callerOf, type Exit } from "./steps.ts";
import { catchUp, watchedOf } from "./upkeep.ts";
import { listVaults, readVaultStake } from "./vaultStake.ts";

/** Ends the account's facilities as far as their rules allow: shows defaults, puts lots up for sale, and closes. */
export async function windUp(exit: Exit, choice: Choice): Promise<void> {
  const indirect = await postedTokens(exit, choice);
  for (const { vault } of listVaults(exit)) {
    const { heldShares, waitingShares, cancelledShares } = await readVaultStake(vault, exit.account);
    if (heldShares + waitingShares + cancelledShares > 0n) indirect.push(...(await vault.classTokens()));
  }
  for (const place of await facilitiesOf(exit, choice)) {
    const { address } = place;
    if (choice.facility === undefined && !(await hasStake(exit, place, indirect))) continue;
    await catchUp(exit, address);
    // Lessees can still owe a closed facility.
    if ([...PAYING_STATES, "Closed"].includes(await stateOf(exit, address))) await windUpFacility(exit, address);
  }
}

const NOT_FOR_SALE = ["Registry_UnknownLot", "Operator_NotForSale", "Facility_NoAuction"];

/** Buys a lot in its auction, for at most its present price. */
export async function buyLot(exit: Exit, lotId: bigint, keepLease = false): Promise<void> {
  // A short balance is left to the step's trial, which notes it as something that has to wait.
  const makeBid = () => planBid({ ...exit, onShortfall: () => undefined }, { lot: lotId, keepLease });
  const bid = await answerOrRefusal(makeBid());
  if (bid instanceof Refusal && NOT_FOR_SALE.includes(bid.code))
    throw new Failure(
      "Exit_NoAuction",
      `lot ${lotId} is not for sale; wind-up starts the auctions that are due; run that first`,
    );
  if (bid instanceof Refusal) throw new Failure(bid.code, String(bid.facts["en"] ?? bid.message));
  const { plan, token, maxAssets, fate } = bid;
  const lease = fate === "None" ? "" : `; its lease ${LEASE_FATES[fate].en}`;
  await attemptPlan(
    exit,
    `buy lot ${lotId} for at most ${exit.amount(maxAssets, token, "up")}${lease}`,
    async () => (await makeBid()).plan,
    plan,
  );
}

async function windUpFacility(exit: Exit, address: string): Promise<void> {
  const { leases, facility } = exit.contracts;
  const caller = await callerOf(exit);
  const untilAt = await answerOr(facility(address).standstillUntilAt(), 0n);
  if (caller.nowAt < untilAt)
    exit.note(`${address} is in a standstill: no default or auction can start before ${dateText(untilAt)}`);
  const leaseIds = new Map<bigint, bigint[]>();
  const leaseIdsOf = (lotId: bigint) => leaseIds.get(lotId) ?? [];
  for (const leaseId of await leasesOf(exit, address, {})) {
    const lotId = await leases.lotOf(leaseId);
    leaseIds.set(lotId, [...leaseIdsOf(lotId), leaseId]);
    if ((await leases.leaseOf(lotId)) !== leaseId) await invoice(exit, leaseId); // the live one is invoiced already
    await offerDefault(exit, caller, leaseId, address);
    await keepLease(caller, leaseId, ({ name }) => name === "purchase");
  }
  const findOfferAt = openOffers(exit, address);
  const watched = { ...(await watchedOf(exit, address)), leaseIdsOf, findOfferAt, offersLetLots: true };
  await keepFacility(caller, watched, ({ kind }) => kind === "windUp");
  const lotIds = await lotsOf(exit, address);
  for (const lotId of lotIds) {
    const assets = await answerOrRefusal(facility(address).auctionPriceAssets(lotId));
    if (typeof assets === "bigint")
      exit.note(`Lot ${lotId} waits for a buyer, now at ${exit.amount(assets, address, "up")}`);
  }
  if (lotIds.length > 0) exit.note(`${address} stays open while lots are pledged to it`);
}

/** Offers a lessee's default if it is due, and otherwise says what the lessee owes. */
async function offerDefault(exit: Exit, caller: Caller, leaseId: bigint, facility: string): Promise<void> {
  const offered: DueCall[] = [];
  const attempt = (call: DueCall) => {
    offered.push(call);
    return caller.attempt(call);
  };
  await keepLease({ ...caller, attempt }, leaseId, ({ name }) => name === "default", [facility]);
  const { terms, status } = await exit.contracts.leases.lease(leaseId);
  if (offered.length === 0 && status.owedAssets > 0n && !status.isInDefault)
    exit.note(
      `The lessee of lease ${leaseId} owes ${exit.amount(status.owedAssets, terms.asset, "up")}, but no default is due yet`,
    );
}
