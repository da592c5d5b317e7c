import { zeroPadValue, type Log } from "ethers";

import { creationOf } from "../../model/deal/creation.ts";
import { raiseEndOf } from "../../model/deal/raiseEnd.ts";
import { facilityTermsOf } from "../../model/dealTerms.ts";
import { CREATION_TOPICS, rebuildCreation } from "../../protocol/financing/creationCall.ts";
import type { Listing } from "../../protocol/financing/listing.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { hintedLogs } from "../../protocol/searches.ts";
import type { ActionContext } from "../action.ts";
import type { Dossier } from "./dossier.ts";

/** The call to the factory that an application asks for. */
export function encodeCreation({ deployment }: ActionContext, dossier: Dossier, listings: readonly Listing[]): string {
  const { deal, sponsor, asset, payees } = dossier;
  return creationOf({
    addresses: deployment.addresses,
    deal,
    sponsor,
    borrower: dossier.operator,
    asset,
    assetDecimalCount: dossier.unit.decimalCount,
    terms: facilityTermsOf(deal, payees),
    raiseUntilAt: raiseEndOf(deal),
    facilityNumber: Number(dossier.applicationId),
    listings,
  });
}

/** Whether a facility has exactly the terms of its application. A portal can have shown the issuer another file. */
export async function isCreatedAsFiled(context: ActionContext, dossier: Dossier, facility: string): Promise<boolean> {
  const { facilities } = context.contracts;
  const filter = { address: facilities.target as string, topics: [CREATION_TOPICS, [zeroPadValue(facility, 32)]] };
  const findCreated = (logs: readonly Log[]) => logs.find(({ topics }) => topics[0] === CREATION_TOPICS[0]);
  // One transaction emits them all, so the block of the creation has the others.
  const logs = await hintedLogs(context, filter, (found) => Promise.resolve(findCreated(found) !== undefined));
  const created = findCreated(logs);
  if (created === undefined) throw new MissingHistory("it does not give the event that created the facility");
  // The sponsor can change the rules for letting later, which emits their event again.
  const { call, listings } = rebuildCreation(logs.filter((log) => log.transactionHash === created.transactionHash));
  const filed = dossier.lotIds
    .map(BigInt)
    .map((lotId) => listings.find((one) => one.lotId === lotId) ?? { lotId, leaseId: 0n });
  return call === encodeCreation(context, dossier, filed);
}
