import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { AWAITED_DUE_SEC, WAIT_SEC } from "../../model/financing/rents.ts";
import { DAY_SEC, HOUR_SEC } from "../../protocol/seconds.ts";
import { EVENT_ID } from "../eventIds.ts";
import { IS_OF_PLEDGED_LOT } from "./cash.ts";
import type { Created } from "./deals.ts";

// The rent of a payment date by lot. No event has it, so it follows from the day to which each payment belongs
// (docs/rules/deal.md, "The money of a date").

export interface LotRent {
  readonly lotId: string;
  /** The last hour for which the lot paid. */
  readonly epoch: string;
  readonly assets: bigint;
}

/** A payment for an invoice, or a lot's other income. */
export interface DateReceipt {
  readonly eventId: bigint;
  readonly lotId: string;
  readonly assets: bigint;
  /** The event of the invoice; null for other income. */
  readonly invoiceId: bigint | null;
  /** Of other income: the index of its `Category`. */
  readonly categoryIndex: number | null;
}

const opened = eventSql("leases", "Opened", "l");
const invoiced = eventSql("leases", "Invoiced", "i");
const feeInvoiced = eventSql("leases", "FeeInvoiced", "i");
const paid = eventSql("leases", ["Paid", "PaidFromEscrow"], "p");
const remitted = eventSql("leases", "Remitted", "r");
const capped = eventSql("leases", "RentCapped", "c");
const made = eventSql("facility", "PaymentMade", "m");
const tested = eventSql("facility", "CoverTested", "t");

const UNTIL_AT = `${invoiced.text("untilAt")}::int8`;

/** Each payment to the facility $1 in the token $2 for one kind of invoice, with the day of the time `belongsAt`. */
const paymentsFor = (isInvoice: string, belongsAt: string) => `select part.block, part.log_index,
    ${opened.text("lotId")} lot_id, part.assets, ${UNTIL_AT} until_at, ${belongsAt} / ${DAY_SEC} day_index,
    i.block invoice_block, i.log_index invoice_log_index, null::int4 category
  from events i join events l on ${opened.is} and ${opened.text("leaseId")} = ${invoiced.text("leaseId")}
    cross join lateral (
      select i.block, i.log_index, ${invoiced.text("payment.paidAssets")}::numeric assets
      union all
      select p.block, p.log_index,
        ${paid.text("reduction.paidAssets")}::numeric + ${paid.text("reduction.lateFeeAssets")}::numeric
      from events p where ${paid.is} and ${paid.text("leaseId")} = ${invoiced.text("leaseId")}
        and ${paid.text("periodIndex")} = ${invoiced.text("periodIndex")}) part
    join blocks b on b.number = part.block
  where ${isInvoice} and ${invoiced.text("payee")} = $1 and ${opened.text("terms.asset")} = $2`;

const RENTS = paymentsFor(
  invoiced.is,
  `case when b.time < ${UNTIL_AT} + ${WAIT_SEC} and b.time <= ${invoiced.text("payment.dueAt")}::int8
      or ${opened.text("terms.payment.dueSec")}::int8 > ${AWAITED_DUE_SEC}
    then least(b.time, ${UNTIL_AT} + ${DAY_SEC - 1}) else b.time end`,
);

/** Termination fees and damages belong to the day of their payment. */
export const FEES = paymentsFor(feeInvoiced.is, "b.time");

/** The income of hours and power, as far as it counts as rent. */
export const INCOMES = `select r.block, r.log_index, ${remitted.text("lotId")},
    ${remitted.text("assets")}::numeric - coalesce(${capped.text("assets")}::numeric, 0),
    ${remitted.text("dayAt")}::int8, ${remitted.text("dayAt")}::int8 / ${DAY_SEC},
    null::int8, null::int4, ${remitted.text("category")}::int4
  from events r left join events c on c.block = r.block and c.log_index = r.log_index - 1 and ${capped.is}
  where ${remitted.is} and ${remitted.text("payee")} = $1 and ${remitted.text("asset")} = $2 and ${IS_OF_PLEDGED_LOT}`;

/** The date $3 and the one before it. A closing payment tests no cover, and has no cut-off. */
const DATES = `select m.block, m.log_index, ${made.text("paymentIndex")}::int8 payment_index,
    ${made.text("dueAt")}::int8 / ${DAY_SEC} due_index,
    ${made.text("dueAt")}::int8 / ${DAY_SEC} - case when exists (select from events t where t.address = $1 and ${tested.is}
      and ${tested.text("paymentIndex")} = ${made.text("paymentIndex")}) then $4::int8 else 0 end day_index
  from events m where m.address = $1 and ${made.is} and ${made.text("paymentIndex")}::int8 in ($3, $3::int8 - 1)`;

/** The condition that a row `rent` is money of the date $3, which takes it up to the day in the column `lastDay`. */
const isOfDate = (lastDay: "day_index" | "due_index") => `assets > 0 and $3 = (select min(payment_index) from dates
  where (rent.block, rent.log_index) < (dates.block, dates.log_index) and rent.day_index <= dates.${lastDay})`;

function valuesOf({ address, settings, debtTerms }: Created, paymentIndex: bigint) {
  return [address, settings.asset, paymentIndex, debtTerms?.cutOffDayCount ?? 0];
}

/** The lots that paid for a date, the largest rent first. */
export async function lotRentsOf({ db }: View, created: Created, paymentIndex: bigint): Promise<LotRent[]> {
  const { rows } = await db.query<LotRent>(
    `with dates as materialized (${DATES})
     select lot_id "lotId", sum(assets) assets, ((max(until_at) - 1) / ${HOUR_SEC})::text "epoch"
     from (${RENTS} union all ${INCOMES}) rent where ${isOfDate("day_index")}
     group by 1 order by 2 desc, 1`,
    valuesOf(created, paymentIndex),
  );
  return rows;
}

/** The single payments of that rent, and those of termination fees and damages, the oldest first. */
export async function dateReceiptsOf({ db }: View, created: Created, paymentIndex: bigint): Promise<DateReceipt[]> {
  const { rows } = await db.query<DateReceipt>(
    `with dates as materialized (${DATES})
     select ${EVENT_ID} "eventId", lot_id "lotId", assets, category "categoryIndex",
       (select ${EVENT_ID} from (select invoice_block block, invoice_log_index log_index) e) "invoiceId"
     from (select * from (${RENTS} union all ${INCOMES}) rent where ${isOfDate("day_index")}
       union all select * from (${FEES}) rent where ${isOfDate("due_index")}) e
     order by e.block, e.log_index`,
    valuesOf(created, paymentIndex),
  );
  return rows;
}
