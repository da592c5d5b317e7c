import { zeroPadValue, type Log } from "ethers";

import { creationOf } from "../../model/deal/creation.ts";
import { raiseEndOf } from "../../model/deal/raiseEnd.ts";
import type { Deal } from "../../model/dealFile.ts";
import { calendarOf, facilityTermsOf } from "../../model/dealTerms.ts";
import { CREATION_TOPICS, encodeOwnerless, rebuildCreation } from "../../protocol/financing/creationCall.ts";
import type { Listing } from "../../protocol/financing/listing.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { hintedLogs } from "../../protocol/searches.ts";
import type { Application } from "../../schemas/applications.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import type { ActionContext } from "../action.ts";

/** An application with its deal, read from its file, and its token. */
type Filed = Omit<Application, "deal"> & { readonly deal: Deal; readonly unit: Unit };

/** The call to the factory that an application asks for. */
export function encodeCreation(
  { deployment }: ActionContext,
  dossier: Filed,
  listings: readonly Listing[],
  raiseUntilAt = raiseEndOf(dossier.deal),
): string {
  const { deal, sponsor, asset, payees } = dossier;
  return creationOf({
    addresses: deployment.addresses,
    deal,
    sponsor,
    borrower: dossier.operator,
    asset,
    assetDecimalCount: dossier.unit.decimalCount,
    terms: facilityTermsOf(deal, payees),
    raiseUntilAt,
    facilityNumber: Number(dossier.applicationId),
    listings,
  });
}

/** The call that created a facility, and the lots that it listed. */
export async function readCreation(context: ActionContext, facility: string) {
  const { facilities } = context.contracts;
  const filter = { address: facilities.target as string, topics: [CREATION_TOPICS, [zeroPadValue(facility, 32)]] };
  const findCreated = (logs: readonly Log[]) => logs.find(({ topics }) => topics[0] === CREATION_TOPICS[0]);
  // One transaction emits them all, so the block of the creation has the others.
  const logs = await hintedLogs(context, filter, (found) => Promise.resolve(findCreated(found) !== undefined));
  const created = findCreated(logs);
  if (created === undefined) throw new MissingHistory("it does not give the event that created the facility");
  // The sponsor can change the rules for letting later, which emits their event again.
  return rebuildCreation(logs.filter((log) => log.transactionHash === created.transactionHash));
}

/** Whether a facility has exactly the lots and terms of an application. */
export async function isCreatedAsFiled(context: ActionContext, dossier: Filed, facility: string): Promise<boolean> {
  const { call, listings } = await readCreation(context, facility);
  const filed = dossier.lotIds
    .map(BigInt)
    .map((lotId) => listings.find((one) => one.lotId === lotId) ?? { lotId, leaseId: 0n });
  // Up to version 0.6.0, every raise ended on the deal's first day.
  const endsAt = [
    raiseEndOf(dossier.deal),
    ...((dossier.dealRules ?? 0) >= 3 ? [] : [calendarOf(dossier.deal).fundedAt]),
  ];
  const isAsFiled = (asked: string) => call === (dossier.deal.ownership ? asked : encodeOwnerless(asked));
  return endsAt.some((endAt) => isAsFiled(encodeCreation(context, dossier, filed, endAt)));
}
