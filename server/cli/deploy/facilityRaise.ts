import { recordOf } from "../../actions/operator/price.ts";
import { calendarOf } from "../../model/dealTerms.ts";
import type { Deal } from "../../model/dealFile.ts";
import { utcText } from "../../protocol/calendar.ts";
import { DRAW_SEC } from "../../protocol/deal.ts";
import type { Listing } from "../../protocol/financing/listing.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import type { Governance } from "../govern/authority.ts";
import { listingsIn } from "./facilityListing.ts";
import type { StepState } from "./state.ts";

// The end of a new facility's raise, and the rent that its sponsor could keep by drawing late.

interface Raise {
  readonly raiseUntilAt: number;
  readonly firstPaymentAt: number;
  readonly listings: readonly Listing[];
}

export function raiseEndIn(options: StepState["options"]): number {
  return Number(options["raiseUntil"]);
}

/** The raise of a facility that was created in another way. */
async function createdRaiseOf(governance: Governance, address: string): Promise<Raise> {
  const { settings, lotIds } = await recordOf(governance, address);
  const listingOf = async (lotId: bigint) => ({ lotId, leaseId: await governance.contracts.leases.leaseOf(lotId) });
  const listings = await Promise.all(lotIds.map(listingOf));
  return { raiseUntilAt: Number(settings.raiseUntilAt), firstPaymentAt: Number(settings.firstPaymentAt), listings };
}

/** Warns of each listed lease whose next rent can be invoiced while the sponsor may still draw. */
export async function keptRentWarnings(
  governance: Governance,
  deal: Deal,
  { options, created }: { readonly options: StepState["options"]; readonly created: string | undefined },
): Promise<string[]> {
  if (deal.ownership === "loan") return []; // Its equity, which would lose the rent, is the borrower's own.
  const { leases } = governance.contracts;
  const raise: Raise =
    created === undefined
      ? { ...calendarOf(deal), raiseUntilAt: raiseEndIn(options), listings: listingsIn(options["listings"]) }
      : await createdRaiseOf(governance, created);
  const drawUntilAt = Math.min(raise.firstPaymentAt, raise.raiseUntilAt + DRAW_SEC);
  const warnings: string[] = [];
  for (const { lotId, leaseId } of raise.listings.filter((listing) => listing.leaseId !== 0n)) {
    const { status } = await leases.lease(leaseId);
    for (let period = status.settledCount; period < status.endCount; period++) {
      // The report of the period's last hour is Final a day later.
      const invoiceAt = Number((await leases.periodAt(leaseId, period)).untilAt) + DAY_SEC;
      if (invoiceAt > drawUntilAt) break;
      if ((await leases.rentAt(leaseId, period)) === 0n) continue;
      warnings.push(
        `The sponsor can draw on lot ${lotId} until ${utcText(BigInt(drawUntilAt))}, but rent of lease ${leaseId} can be invoiced from ${utcText(BigInt(invoiceAt))}. Rent that is invoiced before the draw does not go to the facility, and the price stays the same. Tell the subscribers, or create the facility from a deal that starts with its leases.`,
      );
      break;
    }
  }
  return warnings;
}
