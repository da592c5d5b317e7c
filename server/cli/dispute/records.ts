import { disputeOf, type Place } from "../../actions/disputes.ts";
import { idsUpTo, readInPages } from "../../protocol/pages.ts";

/** The oldest first. */
export async function allDisputes(place: Place) {
  const ids = idsUpTo(await place.contracts.disputes.disputeCount());
  return await readInPages(ids, (disputeId) => disputeOf(place, disputeId));
}
