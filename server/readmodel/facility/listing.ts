import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { FormerLease } from "../../protocol/financing/formerLeases.ts";
import type { FacilityListing } from "../../schemas/listing.ts";
import { leasesAfter } from "../lease/leases.ts";
import { lotsWith } from "../registry/lots.ts";
import type { Tokens } from "../tokens.ts";
import { booksOf } from "./books.ts";
import { createdAt, type Created } from "./deals.ts";

// The lots and leases that a facility listed when it was created, from events.

const listed = eventSql("facilities", "LotListed", "e");
const assigned = eventSql("leases", "Assigned", "e");
const defaulted = eventSql("leases", "Defaulted", "d");
const opened = eventSql("leases", "Opened", "o");
const invoiced = eventSql("leases", "Invoiced", "m");
const paid = eventSql("leases", ["Paid", "PaidFromEscrow"], "m");

/** The listed lots by id, each with its listed lease, or "0". */
export async function listedOf({ db }: View, { address, block }: Created) {
  const { rows } = await db.query<{ lotId: string; leaseId: string }>(
    `select ${listed.text("lotId")} "lotId", ${listed.text("leaseId")} "leaseId" from events e
     where e.block = $1 and ${listed.is} and ${listed.text("facility")} = $2 order by e.log_index`,
    [block, address],
  );
  return rows;
}

/** The leases that were assigned to a facility's address before its creation. */
export async function plantedOf({ db }: View, { address, block, logIndex }: Created): Promise<string[]> {
  const { rows } = await db.query<{ leaseId: string }>(
    `select ${assigned.text("leaseId")} "leaseId" from events e
     where ${assigned.is} and ${assigned.text("to")} = $1 and (e.block, e.log_index) < ($2, $3)
     order by e.block, e.log_index`,
    [address, block, logIndex],
  );
  return rows.map(({ leaseId }) => leaseId);
}

/** The leases from before the listed ones that owe a facility, or could still be invoiced for it up to 0.9.0. */
export async function formerOf({ db, head }: View, { address, block, settings }: Created): Promise<FormerLease[]> {
  const leaseId = defaulted.text("leaseId");
  const { rows } = await db.query<FormerLease>(
    `select ${leaseId} "leaseId", money.owed > 0 "isOwing"
     from events d
     join events o on ${opened.is} and ${opened.text("leaseId")} = ${leaseId}
     join events e on e.block = $1 and ${listed.is} and ${listed.text("lotId")} = ${opened.text("lotId")},
     lateral (select count(*) filter (where ${invoiced.is}) settled, coalesce(sum(case
         when ${invoiced.is} and ${invoiced.text("payee")} = $2 then ${invoiced.text("payment.leftAssets")}::numeric
         when ${paid.is} and ${paid.text("reduction.payee")} = $2 then -${paid.text("reduction.paidAssets")}::numeric
       end), 0) owed
       from events m where m.contract = 'leases' and ${invoiced.text("leaseId")} = ${leaseId} and m.block <= $4) money
     where ${defaulted.is} and d.block <= $1 and ${listed.text("facility")} = $2 and ${opened.text("terms.asset")} = $3
       and ${leaseId}::int8 < ${listed.text("leaseId")}::int8
       and (money.owed > 0 or money.settled < ${defaulted.text("endCount")}::int8)
     order by ${leaseId}::int8`,
    [block, address, settings.asset, head.number],
  );
  return rows;
}

/** What a facility lists, as it is now; undefined for an address that is no facility. */
export async function listingAt(view: View, tokens: Tokens, address: string): Promise<FacilityListing | undefined> {
  const created = await createdAt(view, address);
  if (created === undefined) return undefined;
  if (await tokens.isOlder(address, view.head)) return { lots: [], subordinateLeases: [] };
  const listedLeaseIds = new Map((await listedOf(view, created)).map(({ lotId, leaseId }) => [lotId, leaseId]));
  const { lotIds: pledgedIds, state } = await booksOf(view, address);
  const lots = await lotsWith(view, [...new Set([...listedLeaseIds.keys(), ...pledgedIds])]);
  // A listed lot that is not pledged matters only while it can still be drawn on.
  const isDrawing = state === "Raising" || state === "Funding";
  const subordinateIds = lots.flatMap(({ lotId, leaseId }) =>
    leaseId !== null && leaseId !== listedLeaseIds.get(lotId) && (isDrawing || [...pledgedIds].includes(lotId))
      ? [leaseId]
      : [],
  );
  const leaseIds = [...listedLeaseIds.values(), ...subordinateIds];
  const leases = await leasesAfter(view, { limit: leaseIds.length, after: undefined }, { leaseIds });
  return {
    lots: lots
      .filter(({ lotId }) => listedLeaseIds.has(lotId))
      .map((lot) => ({ lot, lease: leases.find(({ leaseId }) => leaseId === listedLeaseIds.get(lot.lotId)) ?? null })),
    subordinateLeases: leases.filter(({ leaseId }) => subordinateIds.includes(leaseId)),
  };
}
