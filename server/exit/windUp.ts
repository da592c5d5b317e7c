import { LEASE_FATES, saleOf } from "../actions/operator/sales.ts";
import { Failure } from "../base/failure.ts";
import { answerOrRefusal } from "../protocol/contracts.ts";
import { PAYING_STATES } from "../protocol/deal.ts";
import { hasStake, postedTokens } from "./classes.ts";
import { invoice, unpaidOf } from "./leases.ts";
import { facilitiesOf, leasesOf, lotsOf, stateOf, type Choice, type FacilityPlace } from "./places.ts";
import { attempt, attemptIfDue, attemptPaying, type Exit } from "./steps.ts";
import { catchUp } from "./upkeep.ts";
import { inEachVault, waitingShares } from "./vault.ts";

/** Ends the account's facilities as far as their rules allow: shows defaults, puts lots up for sale, and closes. */
export async function windUp(exit: Exit, choice: Choice): Promise<void> {
  const indirect = await postedTokens(exit, choice);
  for (const own of await inEachVault(exit)) {
    const { vault } = own.contracts;
    if ((await vault.balanceOf(exit.account)) + (await waitingShares(own)) > 0n)
      indirect.push(...(await vault.classTokens()));
  }
  for (const place of await facilitiesOf(exit, choice)) {
    const { address } = place;
    if (choice.facility === undefined && !(await hasStake(exit, place, indirect))) continue;
    await catchUp(exit, address);
    if (!PAYING_STATES.includes(await stateOf(exit, address))) continue;
    await declareDefaults(exit, place);
    for (const lotId of await lotsOf(exit, address)) await letGo(exit, address, lotId);
    const facility = exit.contracts.facility(address);
    if ((await facility.lotCount()) > 0n) exit.note(`${address} stays open while lots are pledged to it`);
    else
      await attempt(
        exit,
        `close ${address} for good; what it cannot repay is lost`,
        facility.close.populateTransaction(),
      );
  }
}

/** Buys a lot in its auction, for at most its present price. */
export async function buyLot(exit: Exit, lotId: bigint, keepsLease = false): Promise<void> {
  const { registry, facilities } = exit.contracts;
  const address = await registry.lienHolder(lotId);
  const facility = exit.contracts.facility(address);
  const units = (await facilities.isFacility(address)) && (await answerOrRefusal(facility.auctionPriceAssets(lotId)));
  if (typeof units !== "bigint")
    throw new Failure("Exit_NoAuction", `lot ${lotId} is not for sale; wind-up starts the auctions that are due`);
  const token = await facility.asset();
  const { call, fate } = await saleOf(exit, address, { lotId, maxAssets: units, keepsLease });
  const lease = fate === "None" ? "" : `; its lease ${LEASE_FATES[fate].en}`;
  const text = `buy lot ${lotId} for at most ${exit.amount(units, token)}${lease}`;
  await attemptPaying(exit, text, Promise.resolve(call), { token, units });
}

async function declareDefaults(exit: Exit, { address, classTokens }: FacilityPlace): Promise<void> {
  const { leases } = exit.contracts;
  const facility = exit.contracts.facility(address);
  for (const leaseId of await leasesOf(exit, address, {})) {
    const lotId = await leases.lotOf(leaseId);
    if ((await leases.leaseOf(lotId)) !== leaseId) await invoice(exit, leaseId); // the live one is invoiced already
    const [oldest] = await unpaidOf(exit, leaseId);
    if (oldest !== undefined) {
      const text = `declare lease ${leaseId} in default, which ends it for good`;
      await attemptIfDue(exit, text, leases.declareDefault.populateTransaction(leaseId, oldest.period));
    }
    await attemptIfDue(exit, `declare lot ${lotId} vacant`, facility.declareVacant.populateTransaction(lotId, leaseId));
  }
  for (const classIndex of classTokens.slice(0, -1).keys()) {
    const text = `start the enforcement of ${address} for good, because class ${classIndex} missed its`;
    await attemptIfDue(exit, `${text} interest`, facility.declareInterestDefault.populateTransaction(classIndex));
    await attemptIfDue(exit, `${text} maturity`, facility.declareMaturityDefault.populateTransaction(classIndex));
  }
  await attemptIfDue(
    exit,
    `start the enforcement of ${address} for good, because its lots are idle and the residual class is not repaid`,
    facility.declareMaturityDefault.populateTransaction(classTokens.length - 1),
  );
}

/** Takes the way out of the facility that is open to a lot, if there is one. */
async function letGo(exit: Exit, address: string, lotId: bigint): Promise<void> {
  const facility = exit.contracts.facility(address);
  const priceOf = () => answerOrRefusal(facility.auctionPriceAssets(lotId));
  await attemptIfDue(exit, `hand lot ${lotId} to its buyer`, facility.completePurchase.populateTransaction(lotId));
  await attemptIfDue(exit, `release lot ${lotId}`, facility.release.populateTransaction(lotId));
  const again = typeof (await priceOf()) === "bigint" ? " again, so that its price falls further" : "";
  await attemptIfDue(
    exit,
    `start the auction of lot ${lotId}${again}`,
    facility.startAuction.populateTransaction(lotId),
  );
  const assets = await priceOf();
  if (typeof assets === "bigint") exit.note(`Lot ${lotId} waits for a buyer, now at ${exit.amount(assets, address)}`);
}
