import { ZeroAddress, type Interface, type Log } from "ethers";

import type { DebtTermsStructOutput } from "../../../types/facility/Facilities.ts";
import { INTERFACES, releasedInterfaces } from "../contracts.ts";
import type { Listing } from "./listing.ts";

/** The events that together repeat the arguments of a creation. */
export const CREATION_TOPICS = (
  ["FacilityCreated", "LettingRuled", "LotListed", "DatesSet", "BondsRequired", "DebtTermsSet", "OwnershipSet"] as const
).map((name) => INTERFACES.facilities.getEvent(name).topicHash);

/** The call that created a facility, and the lots that it listed, from the factory's events about it. */
export function rebuildCreation(logs: readonly Log[]): { call: string; listings: Listing[] } {
  // The released factory has today's events and function, and those that declared no owner.
  const factory: Interface = releasedInterfaces().facilities;
  const events = logs.map((log) => factory.parseLog(log)!);
  const argumentsOf = (name: string) =>
    events.filter((event) => event.name === name).map(({ args }) => args.toArray().slice(1) as unknown[]);
  const [, settings] = argumentsOf("FacilityCreated").flat();
  const [letting] = argumentsOf("LettingRuled").flat();
  if (letting === undefined) return { call: factory.encodeFunctionData("create", [settings]), listings: [] };
  const listings = argumentsOf("LotListed").map(([lotId, leaseId]) => ({ lotId, leaseId }) as Listing);
  const [datesAt = []] = argumentsOf("DatesSet").flat();
  const [bonds = ZeroAddress] = argumentsOf("BondsRequired").flat();
  const debtTerms = argumentsOf("DebtTermsSet").flat();
  const ownership = argumentsOf("OwnershipSet").flat();
  const name =
    ownership.length > 0 ? "createWithOwnership" : debtTerms.length === 0 ? "createWithTerms" : "createWithDebtTerms";
  const terms = { letting, listings, datesAt, bonds };
  return { call: factory.encodeFunctionData(name, [settings, terms, ...debtTerms, ...ownership]), listings };
}

/** The call by which an older factory got the same terms from a deal that declared no owner. */
export function encodeOwnerless(creation: string): string {
  const factory: Interface = releasedInterfaces().facilities;
  const [settings, terms, debtTerms] = factory.decodeFunctionData("createWithOwnership", creation) as unknown[];
  const { floating, reserveBps, cutOffDayCount } = debtTerms as DebtTermsStructOutput;
  return floating.length > 0 || reserveBps > 0n || cutOffDayCount > 0n
    ? factory.encodeFunctionData("createWithDebtTerms", [settings, terms, debtTerms])
    : factory.encodeFunctionData("createWithTerms", [settings, terms]);
}
