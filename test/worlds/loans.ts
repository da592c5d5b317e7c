import { ZeroAddress, type AddressLike } from "ethers";

import type { Contracts } from "../../server/protocol/contracts.ts";
import { listedTerms } from "../../server/protocol/financing/listing.ts";
import type { SettingsStruct } from "../../types/facility/Facilities.ts";
import { openFacility, PLAIN_DEBT } from "../../world/facility.ts";

/** Has the administrator create a loan without listed lots, bonds or rules for leases, and give it its roles. */
export function createLoan(admin: Contracts, settings: SettingsStruct, borrower: AddressLike) {
  const terms = listedTerms(ZeroAddress, []);
  return openFacility(admin, admin.facilities.createWithOwnership(settings, terms, PLAIN_DEBT, false, borrower));
}
