import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { max, min, sum } from "../../protocol/bigints.ts";
import { PRICINGS } from "../../protocol/lease.ts";
import { INCOME_CATEGORIES } from "../../protocol/leasing/incomeCategories.ts";
import { emptyMeter } from "../../protocol/telemetry/meter.ts";
import { EPOCH_SEC } from "../../protocol/units.ts";
import type { BasisEvent, BasisInvoice, PaymentBasis } from "../../schemas/paymentBasis.ts";
import { EVENT_ID, placeOf } from "../eventIds.ts";
import { isStanding, newestEpochs } from "../telemetry/epochs.ts";
import { lotMetersUpTo, type LotMeters } from "../telemetry/telemetry.ts";
import { createdAt } from "./deals.ts";
import { dateReceiptsOf, type DateReceipt } from "./lotRents.ts";

// The invoices that paid for a payment date, with the events and meters from which a client recomputes them. They are in
// one answer, because a facility has up to 100 lots.

/** A rent invoice's lot and period. */
export interface InvoicedPeriod {
  readonly eventId: bigint;
  readonly lotId: bigint;
  readonly gpuCount: number;
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

const invoiced = eventSql("leases", "Invoiced", "i");
const opened = eventSql("leases", "Opened", "l");
const registered = eventSql("registry", "LotRegistered", "r");
const LEASE_ID = invoiced.text("leaseId");

/** The invoices `i` at the places $1 and $2, each with its lease `l` and its lot `r`. */
const INVOICES = `unnest($1::int8[], $2::int4[]) p (block, log_index)
  join events i on i.block = p.block and i.log_index = p.log_index
  join events l on ${opened.is} and ${opened.text("leaseId")} = ${LEASE_ID}
  left join events r on ${registered.is} and ${registered.text("lotId")} = ${opened.text("lotId")}`;

const course = eventSql(
  "leases",
  ["RentStepped", "Renewed", "Terminated", "Defaulted", "Purchased", "SubordinateEnded"],
  "e",
);
const ofPeriod = eventSql("leases", ["MetersMissed", "Paid", "PaidFromEscrow"], "e");
const announced = eventSql("maintenance", "Announced", "e");
const agreed = eventSql("maintenance", "CurtailmentAgreed", "e");
const committed = eventSql("power", ["LotCommitted", "LotUncommitted"], "c");
const powerEvent = eventSql("power", "EventAnnounced", "e");
const fixed = eventSql("computeIndex", "Fixed", "e");
const converted = eventSql("currencies", "IndexConverted", "e");
const rateFixed = eventSql("currencies", "RateFixed", "e");

const [FROM_AT, UNTIL_AT] = [`${invoiced.text("fromAt")}::int8`, `${invoiced.text("untilAt")}::int8`];
const IS_EARLIER = "(e.block, e.log_index) < (i.block, i.log_index)";
const IS_LINKED = `${opened.text("terms.pricing")} = '${PRICINGS.indexOf("IndexLinked")}'`;
const OWN = "select e.block, e.log_index from events e where";

/** The places of an invoice, of its payments, and of all that its amount depends on. */
const PLACES = `select i.block, i.log_index union all select l.block, l.log_index union all select r.block, r.log_index
  union all ${OWN} ${course.is} and ${course.text("leaseId")} = ${LEASE_ID} and ${IS_EARLIER}
  union all ${OWN} ${ofPeriod.is} and ${ofPeriod.text("leaseId")} = ${LEASE_ID}
    and ${ofPeriod.text("periodIndex")} = ${invoiced.text("periodIndex")}
  union all ${OWN} ${announced.is} and ${announced.text("leaseId")} = ${LEASE_ID}
    and ${announced.text("periodIndex")} = ${invoiced.text("periodIndex")}
  union all ${OWN} ${agreed.is} and ${agreed.text("leaseId")} = ${LEASE_ID} and ${IS_EARLIER}
  union all select own.* from events c
    join events e on ${powerEvent.is} and ${powerEvent.text("eventId")} = ${committed.text("eventId")}
    cross join lateral (values (c.block, c.log_index), (e.block, e.log_index)) own
    where ${committed.is} and ${committed.text("lotId")} = ${opened.text("lotId")}
      and ${powerEvent.text("terms.fromAt")}::int8 < ${UNTIL_AT} and ${powerEvent.text("terms.untilAt")}::int8 > ${FROM_AT}
  union all ${OWN} ${IS_LINKED} and ${fixed.is} and ${fixed.text("modelId")} = ${registered.text("lot.modelId")}
    and ${fixed.text("dayAt")}::int8 = ${FROM_AT}
  union all ${OWN} ${IS_LINKED} and ${converted.is} and ${converted.text("index")} = ${opened.text("terms.index.source")}
  union all (${OWN} ${IS_LINKED} and ${rateFixed.is} and ${rateFixed.text("token")} = ${opened.text("terms.asset")}
    and ${rateFixed.text("dayAt")}::int8 <= ${FROM_AT} and ${IS_EARLIER} order by e.block desc, e.log_index desc limit 1)`;

/** Undefined if the address is no facility, or if that date was not run. */
export async function paymentBasisAt(
  view: View,
  address: string,
  index: bigint,
  computeIndex: string,
): Promise<PaymentBasis | undefined> {
  const receipts = await receiptsAt(view, address, index);
  if (receipts === undefined) return undefined;
  const events = await eventsBehind(view, receipts);
  const periods = await periodsOf(view, receipts);
  const meters = await metersOf(view, periods, events);
  const unreportedIn = await reportGaps(view, periods);
  const invoices = [...Map.groupBy(receipts, ({ invoiceId }) => invoiceId)].flatMap(([eventId, own]) => {
    if (eventId === null) return [];
    const period = periods.find((one) => one.eventId === eventId);
    return {
      eventId: String(eventId),
      receiptIds: own.map((receipt) => String(receipt.eventId)),
      meters: meters.get(eventId) ?? [],
      unreported: period === undefined ? [] : unreportedIn(period),
    };
  });
  return { invoices, incomes: incomesOf(receipts), computeIndex, events };
}

/** The money that the leases brought for a date; undefined if the address is no facility, or if that date was not run. */
export async function receiptsAt(view: View, address: string, index: bigint): Promise<DateReceipt[] | undefined> {
  const made = eventSql("facility", "PaymentMade", "e");
  const created = await createdAt(view, address);
  const { rowCount } = await view.db.query(
    `select from events e where e.address = $1 and ${made.is} and ${made.text("paymentIndex")} = $2`,
    [address, String(index)],
  );
  return created === undefined || rowCount === 0 ? undefined : await dateReceiptsOf(view, created, index);
}

function invoicePlaces(receipts: readonly DateReceipt[]) {
  const places = [...new Set(receipts.flatMap(({ invoiceId }) => invoiceId ?? []))].map(placeOf);
  return [places.map(({ block }) => String(block)), places.map(({ logIndex }) => logIndex)];
}

/** The periods of the rent invoices that these receipts paid. */
export async function periodsOf({ db }: View, receipts: readonly DateReceipt[]): Promise<InvoicedPeriod[]> {
  const { rows } = await db.query<InvoicedPeriod>(
    `select (select ${EVENT_ID} from (select i.block, i.log_index) e) "eventId", ${opened.text("lotId")}::int8 "lotId",
       coalesce(nullif(${invoiced.text("statement.gpuCount")}, '0'), ${registered.text("lot.gpuCount")})::float8 "gpuCount",
       ${FROM_AT} "fromAt", ${UNTIL_AT} "untilAt"
     from ${INVOICES} where ${invoiced.is} order by 2, 4`,
    invoicePlaces(receipts),
  );
  return rows;
}

async function eventsBehind({ db }: View, receipts: readonly DateReceipt[]): Promise<BasisEvent[]> {
  const { rows } = await db.query<BasisEvent>(
    `select (${EVENT_ID})::text "eventId", b.time::text "blockAt", e.tx_hash "transactionHash", e.contract, e.name, e.args
     from (select distinct own.* from ${INVOICES} cross join lateral (${PLACES}) own) q
       join events e on e.block = q.block and e.log_index = q.log_index join blocks b on b.number = e.block
     where ${EVENT_ID} <= $3 order by e.block, e.log_index`,
    [...invoicePlaces(receipts), receipts.at(-1)?.eventId ?? 0n],
  );
  return rows;
}

function incomesOf(receipts: readonly DateReceipt[]): PaymentBasis["incomes"] {
  const incomes = receipts.filter(({ categoryIndex }) => categoryIndex !== null);
  return [...Map.groupBy(incomes, ({ lotId, categoryIndex }) => `${lotId} ${categoryIndex}`).values()].map((own) => ({
    lotId: own[0]!.lotId,
    category: INCOME_CATEGORIES[own[0]!.categoryIndex! + 1]!,
    assets: String(sum(own.map(({ assets }) => assets))),
  }));
}

/** The times at which an invoice reads its lot's meter. */
function meterTimes({ eventId, fromAt, untilAt }: InvoicedPeriod, events: readonly BasisEvent[]): bigint[] {
  const { leaseId, periodIndex } = events.find((event) => event.eventId === String(eventId))!.args;
  const further = events
    .filter(({ args }) => args["leaseId"] === leaseId && args["periodIndex"] === periodIndex)
    .flatMap(({ name, args }) => {
      if (name === "MetersMissed") return (args as EventArgs<"leases", "MetersMissed">).meteredUntilAt;
      const window = args as EventArgs<"maintenance", "Announced">;
      return name === "Announced" ? [window.fromAt, window.untilAt] : [];
    });
  return [...new Set([fromAt, untilAt, ...further.map((at) => min(BigInt(at), untilAt))])];
}

/** The meters of each invoice. A lot's meter stands still after the last report that names the lot. */
async function metersOf(view: View, periods: readonly InvoicedPeriod[], events: readonly BasisEvent[]) {
  const lotIds = new Set(periods.map(({ lotId }) => lotId));
  const reports = new Map<bigint, LotMeters>();
  const read = async (epochs: readonly bigint[]) => {
    const missing = [...new Set(epochs)].filter((epoch) => !reports.has(epoch));
    for await (const report of lotMetersUpTo(view, missing, lotIds)) reports.set(report.mark, report);
  };
  const times = periods.map((period) => meterTimes(period, events));
  await read(times.flat().map((at) => at / EPOCH_SEC - 1n));
  const meterAt = async ({ lotId, fromAt }: InvoicedPeriod, at: bigint) => {
    const named = reports.get(at / EPOCH_SEC - 1n)!.meters.get(lotId);
    if (named !== undefined || at <= fromAt) return named;
    const earlier = Array.from(
      { length: Number((at - fromAt) / EPOCH_SEC) },
      (_, back) => at / EPOCH_SEC - BigInt(back + 2),
    );
    await read(earlier);
    return earlier.map((epoch) => reports.get(epoch)!.meters.get(lotId)).find((meter) => meter !== undefined);
  };
  const meters = new Map<bigint, BasisInvoice["meters"]>();
  for (const [place, period] of periods.entries()) {
    const own: BasisInvoice["meters"] = [];
    for (const at of times[place]!) {
      const meter = (await meterAt(period, at)) ?? emptyMeter(0n);
      own.push({
        at: String(at),
        gpuCount: String(meter.gpuCount),
        availableGpuSec: String(meter.availableGpuSec),
        allocatedGpuSec: String(meter.allocatedGpuSec),
        curtailedGpuSec: String(meter.curtailedGpuSec),
        itEnergyWh: String(meter.itEnergyWh),
        facilityEnergyWh: String(meter.facilityEnergyWh),
      });
    }
    meters.set(period.eventId, own);
  }
  return meters;
}

/**
 * Returns a function that gives the unreported times of a period: skipped hours, and those that are not filed yet. Hours
 * before the first epoch count as reported once any hour is.
 */
async function reportGaps(view: View, periods: readonly InvoicedPeriod[]) {
  const [skip, report] = [eventSql("telemetry", "Skipped", "e"), eventSql("telemetry", "Submitted", "e")];
  const epoch = `${skip.text("epoch")}::int8`;
  const { rows: skipped } = await view.db.query<{ fromAt: bigint; untilAt: bigint }>(
    `select min(epoch) * ${EPOCH_SEC} "fromAt", (max(epoch) + 1) * ${EPOCH_SEC} "untilAt"
     from (select ${epoch} epoch, ${epoch} - row_number() over (order by ${epoch}) run from events e
       where ${skip.is} and ${epoch} >= $1 and ${isStanding("e")}) skips
     group by run order by 1`,
    [periods.map(({ fromAt }) => fromAt).reduce(min, view.head.time) / EPOCH_SEC],
  );
  const { rows: first } = await view.db.query<{ eventId: bigint }>(
    `select ${EVENT_ID} "eventId" from events e where ${report.is} and ${isStanding("e")}
     order by e.block, e.log_index limit 1`,
  );
  const filedUntilAt = (((await newestEpochs(view)).lastEpoch ?? -1n) + 1n) * EPOCH_SEC;
  return ({ eventId, fromAt, untilAt }: InvoicedPeriod): BasisInvoice["unreported"] => {
    const hadReport = first.some((one) => one.eventId < eventId);
    return (hadReport ? [...skipped, { fromAt: filedUntilAt, untilAt }] : [{ fromAt, untilAt }])
      .map((gap) => [max(gap.fromAt, fromAt), min(gap.untilAt, untilAt)] as const)
      .filter(([from, until]) => from < until)
      .map(([from, until]) => ({ fromAt: String(from), untilAt: String(until) }));
  };
}
