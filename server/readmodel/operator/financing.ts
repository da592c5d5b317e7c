import { ZeroAddress } from "ethers";

import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { FacilityRecord } from "../../model/financing/price.ts";
import { facilityNameOf } from "../../protocol/deal.ts";
import type { Financing } from "../../schemas/operators.ts";
import { countryText, type Hex } from "../../protocol/bytes.ts";
import type { Lender } from "../../model/financing/advance.ts";
import { booksOf } from "../facility/books.ts";
import { CREATED, createdAt, facilityCreated, type Created } from "../facility/deals.ts";
import { listedOf } from "../facility/listing.ts";

// The facilities that could finance a lot, and what happened to its lien, from events.

const MAX_LENDER_COUNT = 20;
const MAX_EVENT_COUNT = 100;

const fundingEnded = eventSql("facility", ["PerformingStarted", "RefundingStarted"], "x");
const offered = eventSql("registry", "LienOffered", "e");
const held = eventSql("registry", ["LienTaken", "LienReleased"], "e");
const drawn = eventSql("facility", "Drawn", "e");

/** The facilities at these addresses, then the newest that have not ended their funding. */
export async function lendersOf({ db }: View, addresses: readonly string[]): Promise<Lender[]> {
  const address = facilityCreated.text("facility");
  const { rows } = await db.query<Created>(
    `${CREATED} and (${address} = any ($1::text[])
       or not exists (select from events x where ${fundingEnded.is} and x.address = ${address}))
     order by ${address} = any ($1::text[]) desc, e.block desc, e.log_index desc limit $2`,
    [addresses, addresses.length + MAX_LENDER_COUNT],
  );
  return rows.map(lenderOf);
}

function lenderOf({ address, settings }: Created): Lender {
  return {
    address,
    name: facilityNameOf(settings.classes.map(({ name }) => name)),
    sponsor: settings.sponsor,
    asset: settings.asset,
    advanceBps: BigInt(settings.advanceBps),
    minEvidenceClass: BigInt(settings.minEvidenceClass),
    initialReserveAssets: BigInt(settings.initialReserveAssets),
    countries: settings.covenants.countries.map(countryText),
  };
}

/** What the price of a pledge needs of a facility's events; undefined for an address that is no facility. */
export async function recordAt(
  view: View,
  address: string,
): Promise<(FacilityRecord & { lender: Lender }) | undefined> {
  const created = await createdAt(view, address);
  if (created === undefined) return undefined;
  const listedIds = (await listedOf(view, created)).map(({ lotId }) => lotId);
  return {
    lender: lenderOf(created),
    settings: created.settings,
    datesAt: created.datesAt?.map(BigInt) ?? [],
    lotIds: [...listedIds, ...(await booksOf(view, address)).lotIds].map(BigInt),
  };
}

interface EventRow {
  name: "LienOffered" | "LienTaken" | "LienReleased" | "Drawn";
  facility: string;
  assets: string | null;
  at: bigint;
  transactionHash: Hex;
}

const KINDS = { LienOffered: "Offered", LienTaken: "Pledged", LienReleased: "Released", Drawn: "Drawn" } as const;

/** Offers, pledges, draws and releases of a lot, the newest first. */
export async function financingEvents({ db }: View, lotId: bigint): Promise<Financing["events"]> {
  const { rows } = await db.query<EventRow>(
    `select e.name, coalesce(${offered.text("to")}, ${held.text("holder")}, e.address) facility,
       ${drawn.text("assets")} assets, b.time at, e.tx_hash "transactionHash"
     from events e join blocks b on b.number = e.block
     where ((${offered.is}) or (${held.is}) or (${drawn.is})) and ${offered.text("lotId")} = $1
     order by e.block desc, e.log_index desc limit $2`,
    [String(lotId), MAX_EVENT_COUNT],
  );
  return rows.map(({ name, facility, assets, at, transactionHash }) => ({
    kind: facility === ZeroAddress ? "OfferWithdrawn" : KINDS[name],
    facility: facility === ZeroAddress ? null : facility,
    assets,
    at: String(at),
    transactionHash,
  }));
}
