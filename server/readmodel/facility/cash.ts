import type { Facility, Summary } from "../../schemas/api.ts";
import { BPS } from "../../protocol/units.ts";
import type { Db } from "../../store/db.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";

/**
 * Sums up the money that facilities received for their fee payees and holders, and where it is now. `received` counts
 * rent and other income of their lots, booked surplus, the price of sold and lost lots, redemptions, and raised money that was not drawn (it
 * was given back or went into the reserve), less what a failed raise left to its sponsor and what operators got back of
 * their lots' prices. So it equals the sum of the other fields.
 */
export async function cashOf(view: View, facilities: readonly Facility[]): Promise<Summary["cash"]> {
  const total = { received: 0n, fees: 0n, claimable: 0n, claimed: 0n, reserve: 0n, collections: 0n };
  for (const facility of facilities) {
    const { paid, collected } = await rentOf(view.db, facility.address, facility.asset);
    total.received += paid + (await otherReceipts(view.db, facility.address));
    total.fees += BigInt(facility.feesPaidAssets);
    total.reserve += BigInt(facility.reserveAssets);
    total.collections += BigInt(facility.collectionsAssets) + BigInt(facility.trappedAssets);
    total.collections += paid - collected; // paid by lessees, not yet collected by the facility
    for (const { claimableAssets, claimedAssets } of facility.classes) {
      total.claimable += BigInt(claimableAssets);
      total.claimed += BigInt(claimedAssets);
    }
  }
  const { received, fees, claimable, claimed, reserve, collections } = total;
  return {
    received: String(received),
    fees: String(fees),
    claimable: String(claimable),
    claimed: String(claimed),
    reserve: String(reserve),
    collections: String(collections),
  };
}

// Payments under a lease: the row `l` is the lease's opening, and the row `e` is a payment. A field that several kinds
// of payments have is named by one of them.
const opened = eventSql("leases", "Opened", "l");
const invoiced = eventSql("leases", "Invoiced", "e");
const feeInvoiced = eventSql("leases", "FeeInvoiced", "e");
const paid = eventSql("leases", "Paid", "e");
const paidFromEscrow = eventSql("leases", "PaidFromEscrow", "e");
const purchased = eventSql("leases", "Purchased", "e");
const undone = eventSql("leases", "PurchaseUndone", "u");

const IS_RENT_OR_FEE = `(${invoiced.is} or ${feeInvoiced.is} or ${paid.is} or ${paidFromEscrow.is})`;
const IS_OF_LEASE = `${invoiced.text("leaseId")} = ${opened.text("leaseId")}`;
const PAYEE = `coalesce(${invoiced.text("payee")}, ${paid.text("reduction.payee")})`;
const PAID_ASSETS = `case when ${purchased.is} then ${purchased.text("assets")}::numeric
    when ${invoiced.is} or ${feeInvoiced.is} then ${invoiced.text("payment.paidAssets")}::numeric
    else ${paid.text("reduction.lateFeeAssets")}::numeric + ${paid.text("reduction.paidAssets")}::numeric end`;

/** The query for all payments of rent and fees. */
export const RENTS = `select e.block, ${opened.text("lotId")} lot_id, ${PAYEE} payee, ${opened.text("terms.asset")} asset,
    ${PAID_ASSETS} assets
  from events l join events e on ${IS_RENT_OR_FEE} and ${IS_OF_LEASE} where ${opened.is}`;

// What the payee $1 got in the token $2 from the compute market and from power programmes.
const remitted = eventSql("leases", "Remitted", "r");
const REMITTED = `select coalesce(sum(${remitted.text("assets")}::numeric), 0) from events r
  where ${remitted.is} and ${remitted.text("payee")} = $1 and ${remitted.text("asset")} = $2`;

// Such income counts as rent only if the payee held the lot's lien then, and without the part that the event before it
// has capped.
const capped = eventSql("leases", "RentCapped", "c");
const CAPPED = `select coalesce(sum(${capped.text("assets")}::numeric), 0) from events c
  join events r on r.block = c.block and r.log_index = c.log_index + 1
  where ${capped.is} and ${remitted.text("payee")} = $1 and ${remitted.text("asset")} = $2`;
const lien = eventSql("registry", ["LienTaken", "LienReleased"], "n");
const lienTaken = eventSql("registry", "LienTaken", "n");
export const IS_OF_PLEDGED_LOT = `(select ${lienTaken.is} and ${lienTaken.text("holder")} = $1 from events n
  where ${lien.is} and ${lien.text("lotId")} = ${remitted.text("lotId")} and (n.block, n.log_index) < (r.block, r.log_index)
  order by n.block + 0 desc, n.log_index desc limit 1)`;

/**
 * How much the leases booked for a payee in one token (rent, fees, the price of lots, other income), and how much of it
 * the payee collected.
 */
async function rentOf(db: Db, payee: string, asset: string): Promise<{ paid: bigint; collected: bigint }> {
  const collected = eventSql("leases", "Collected", "e");
  const { rows } = await db.query<{ paid: bigint; collected: bigint }>(
    `select
       (select coalesce(sum(${PAID_ASSETS}), 0)
        from events l join events e on (${IS_RENT_OR_FEE} or ${purchased.is} and not exists (
            select from events u where ${undone.is} and ${undone.text("leaseId")} = ${purchased.text("leaseId")})) and ${IS_OF_LEASE}
        where ${opened.is} and ${opened.text("terms.asset")} = $2 and ${PAYEE} = $1) + (${REMITTED}) paid,
       (select coalesce(sum(${collected.text("assets")}::numeric), 0) from events e
        where ${collected.is} and ${collected.text("payee")} = $1 and ${collected.text("asset")} = $2) collected`,
    [payee, asset],
  );
  return rows[0] ?? { paid: 0n, collected: 0n };
}

/** The part of a payee's rent, fees and other income in one token that related parties paid, in basis points, rounded up. */
export async function relatedPartyBps({ db, head }: View, payee: string, asset: string): Promise<number> {
  const marked = eventSql("leases", "MarkedRelated", "m");
  const { rows } = await db.query<{ total: bigint; related: bigint }>(
    `select coalesce(sum(paid.assets), 0) + (${REMITTED} and r.block <= $3 and ${IS_OF_PLEDGED_LOT})
       - (${CAPPED} and r.block <= $3) total,
       coalesce(sum(paid.assets) filter (where paid.is_related), 0) related
     from (select ${PAID_ASSETS} assets,
         ${opened.text("terms.relatedParty")}::boolean or exists (select from events m where ${marked.is}
           and ${marked.text("leaseId")} = ${opened.text("leaseId")} and ${marked.text("payee")} = $1
           and m.block <= $3) is_related
       from events l join events e on ${IS_RENT_OR_FEE} and ${IS_OF_LEASE} and e.block <= $3
       where ${opened.is} and ${opened.text("terms.asset")} = $2 and ${PAYEE} = $1) paid`,
    [payee, asset, head.number],
  );
  const { total = 0n, related = 0n } = rows[0] ?? {};
  return total === 0n ? 0 : Number((related * BPS + total - 1n) / total);
}

/** Money that a facility received other than under a lease. */
async function otherReceipts(db: Db, address: string): Promise<bigint> {
  const booked = eventSql("facility", "SurplusBooked", "e");
  const performing = eventSql("facility", "PerformingStarted", "e");
  const refunding = eventSql("facility", "RefundingStarted", "e");
  const sold = eventSql("facility", "LotSold", "e");
  const repaid = eventSql("facility", "OperatorPaid", "e");
  const redeemed = eventSql("facility", ["Redeemed", "PaidOff", "LossSettled"], "e");
  const { rows } = await db.query<{ assets: bigint }>(
    `select coalesce(sum(case
         when ${booked.is} then ${booked.text("assets")}::numeric
         when ${performing.is}
           then ${performing.text("returnedAssets")}::numeric + ${performing.text("reserveAssets")}::numeric
         when ${refunding.is} then -${refunding.text("surplusAssets")}::numeric
         when ${sold.is} then ${sold.text("priceAssets")}::numeric
         when ${repaid.is} then -${repaid.text("assets")}::numeric
         else ${redeemed.text("priceAssets")}::numeric end), 0) assets
     from events e where e.address = $1
       and (${booked.is} or ${performing.is} or ${refunding.is} or ${sold.is} or ${repaid.is} or ${redeemed.is})`,
    [address],
  );
  return rows[0]?.assets ?? 0n;
}
