import type { Lease, LeaseState } from "../../schemas/leases.ts";
import { countryText } from "../../protocol/bytes.ts";
import { EFFICIENCY_METRICS, PRICINGS } from "../../protocol/lease.ts";
import type { PageAfter } from "../pages.ts";
import { type EventArgs, eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";

// Leases with what was invoiced and paid, computed from events.

export type StoredSteps = EventArgs<"leases", "RentStepped">["steps"] | null;

/** The steps of a lease's rent in SQL. */
export function stepsSql(leaseId: string): string {
  const stepped = eventSql("leases", "RentStepped", "s");
  return `(select ${stepped.json("steps")} from events s where ${stepped.is} and ${stepped.text("leaseId")} = ${leaseId})`;
}

interface LeaseRow {
  leaseId: string;
  terms: EventArgs<"leases", "Opened">["terms"];
  steps: StoredSteps;
  payee: string;
  state: LeaseState;
  periodCount: string | null;
  endCount: string;
  endAt: string | null;
  endedBy: keyof typeof END_CAUSES | null;
  purchaser: string | null;
  isInDefault: boolean;
  isMarkedRelated: boolean;
  areOptionsEnded: boolean;
  settledCount: number;
  invoiced: bigint;
  credit: bigint;
  bonus: bigint;
  excessCredit: bigint;
  paid: bigint;
  lateFee: bigint;
  prepaid: bigint;
  deposit: bigint;
}

// The events of a lease in SQL: `o` opened the lease, and `e` is any later event.
const opened = eventSql("leases", "Opened", "o");
const assigned = eventSql("leases", "Assigned", "e");
const renewed = eventSql("leases", "Renewed", "e");
const purchased = eventSql("leases", "Purchased", "e");
const anyPurchase = eventSql("leases", ["Purchased", "PurchaseUndone"], "e");
const defaulted = eventSql("leases", "Defaulted", "e");
const markedRelated = eventSql("leases", "MarkedRelated", "e");
const optionsEnded = eventSql("leases", "OptionsEnded", "e");
const deposited = eventSql("leases", "Deposited", "e");
const invoiced = eventSql("leases", "Invoiced", "e");
const feeInvoiced = eventSql("leases", "FeeInvoiced", "e");
const anyInvoiced = eventSql("leases", ["Invoiced", "FeeInvoiced"], "e");
const anyPaid = eventSql("leases", ["Paid", "PaidFromEscrow"], "e");
const ENDS = ["Terminated", "Defaulted", "Purchased", "SubordinateEnded"] as const;
const anyEnd = eventSql("leases", ENDS, "e");

const END_CAUSES = {
  Terminated: "Notice",
  Defaulted: "Default",
  Purchased: "Purchase",
  SubordinateEnded: "Sale",
} as const satisfies Record<(typeof ENDS)[number], Lease["endCause"]>;

/** An event, or several, that name their lease. */
interface OfLease {
  readonly is: string;
  text(field: "leaseId"): string;
}

const isOfLease = (event: OfLease) => `${event.is} and ${event.text("leaseId")} = ${opened.text("leaseId")}`;

/** `value` from the newest of these events on the lease that the event `o` opened. */
const newest = (event: OfLease, value: string) =>
  `(select ${value} from events e where ${isOfLease(event)} order by e.block + 0 desc, e.log_index desc limit 1)`;

const has = (event: OfLease) => `exists (select from events e where ${isOfLease(event)})`;

const NEWEST_END_COUNT = newest(
  eventSql("leases", ["Renewed", ...ENDS], "e"),
  `coalesce(${anyEnd.text("endCount")}, ${renewed.text("periodCount")})`,
);

/** The event that set the lease's early end: the first that names the earliest one. */
const ENDED_BY = `(select e.name from events e where ${isOfLease(anyEnd)} and ${anyEnd.text("endAt")} <> '0'
  order by ${anyEnd.text("endAt")}::int8, e.block, e.log_index limit 1)`;

/** How many periods of the lease that `o` opened are invoiced in all. */
export const END_COUNT = `coalesce(${NEWEST_END_COUNT}, ${opened.text("terms.periodCount")})`;

// Each event that changes a lease's escrow contains the new balance, so the newest event is enough. A refund leaves
// nothing.
const PREPAID = newest(
  eventSql("leases", ["Prepaid", "Invoiced", "FeeInvoiced", "Paid", "PaidFromEscrow", "Defaulted", "Refunded"], "e"),
  `coalesce(${anyInvoiced.text("payment.prepaidAssets")}, ${anyPaid.text("reduction.prepaidAssets")},
     ${eventSql("leases", ["Prepaid", "Defaulted"], "e").text("prepaidAssets")})::numeric`,
);
const DEPOSIT = newest(
  eventSql("leases", ["Deposited", "Defaulted", "Refunded"], "e"),
  `case when ${deposited.is} then ${deposited.text("assets")}::numeric end`,
);

const sumOf = (value: string) => `coalesce(sum(${value}::numeric), 0)`;

const DUE = `coalesce(${invoiced.text("statement.dueAssets")}, ${feeInvoiced.text("dueAssets")})`;
const PAID = `coalesce(${anyInvoiced.text("payment.paidAssets")}, ${anyPaid.text("reduction.paidAssets")})`;

/** What was invoiced and paid for the lease that `o` opened. */
const MONEY = `select count(*) filter (where ${invoiced.is})::int4 "settledCount",
    ${sumOf(DUE)} invoiced,
    ${sumOf(invoiced.text("statement.slaCreditAssets"))} credit,
    ${sumOf(invoiced.text("statement.bonusAssets"))} bonus,
    ${sumOf(invoiced.text("statement.excessCreditAssets"))} "excessCredit",
    ${sumOf(PAID)} paid,
    ${sumOf(anyPaid.text("reduction.lateFeeAssets"))} "lateFee"
  from events e where ${isOfLease(eventSql("leases", ["Invoiced", "FeeInvoiced", "Paid", "PaidFromEscrow"], "e"))}`;

/** Every lease. */
const LEASES = `select l.*, case when l.purchaser is not null then 'Bought' when l."isInDefault" then 'Defaulted'
    when l."settledCount" >= l."endCount"::int8 then 'Ended' else 'Running' end state
  from (select ${opened.text("leaseId")} "leaseId", ${opened.json("terms")} terms, ${END_COUNT} "endCount",
    coalesce(${newest(assigned, assigned.text("to"))}, ${opened.text("terms.payee")}) payee,
    ${newest(renewed, renewed.text("periodCount"))} "periodCount",
    ${newest(anyEnd, `nullif(${anyEnd.text("endAt")}, '0')`)} "endAt", ${ENDED_BY} "endedBy",
    ${newest(anyPurchase, `case when ${purchased.is} then ${purchased.text("purchaser")} end`)} purchaser, ${has(defaulted)} "isInDefault",
    ${has(markedRelated)} "isMarkedRelated", ${has(optionsEnded)} "areOptionsEnded",
    coalesce(${PREPAID}, 0) prepaid,
    coalesce(${DEPOSIT}, 0) deposit,
    ${stepsSql(opened.text("leaseId"))} steps,
    money.*
  from events o, lateral (${MONEY}) money
  where ${opened.is}`;

/** Which leases to return. A field that is not given does not restrict them. */
export interface LeaseFilter {
  readonly leaseIds?: readonly string[];
  readonly lotId?: bigint | undefined;
  readonly lessee?: string | undefined;
  readonly payee?: string | undefined;
  readonly state?: LeaseState | undefined;
}

/** Leases by id. */
export async function leasesAfter(
  { db }: View,
  { limit, after }: PageAfter<bigint>,
  { leaseIds, lotId, lessee, payee, state }: LeaseFilter = {},
): Promise<Lease[]> {
  const { rows } = await db.query<LeaseRow>(
    `select * from (${LEASES} and ${opened.text("leaseId")}::int8 > $1
       and ($7::text[] is null or ${opened.text("leaseId")} = any ($7))
       and ($3::text is null or ${opened.text("lotId")} = $3)
       and ($4::text is null or ${opened.text("lessee")} = $4)) l) q
     where ($5::text is null or payee = $5) and ($6::text is null or state = $6)
     order by "leaseId"::int8 limit $2`,
    [
      after ?? -1n,
      limit,
      lotId === undefined ? null : String(lotId),
      lessee ?? null,
      payee ?? null,
      state ?? null,
      leaseIds ?? null,
    ],
  );
  return rows.map(leaseFrom);
}

export async function leaseAt({ db }: View, leaseId: bigint): Promise<Lease | undefined> {
  const { rows } = await db.query<LeaseRow>(`${LEASES} and ${opened.text("leaseId")} = $1) l`, [String(leaseId)]);
  return rows[0] === undefined ? undefined : leaseFrom(rows[0]);
}

function leaseFrom({ leaseId, terms, ...row }: LeaseRow): Lease {
  const { index, efficiency, payment, exit } = terms;
  const rentSteps = row.steps?.map((step) => ({
    fromPeriodIndex: Number(step.fromPeriodIndex),
    rentBps: Number(step.rentBps),
  }));
  return {
    leaseId,
    lotId: terms.lotId,
    lessee: terms.lessee,
    payee: row.payee,
    asset: terms.asset,
    state: row.state,
    pricing: PRICINGS[Number(terms.pricing)] ?? "TakeOrPay",
    startAt: terms.startAt,
    periodCount: Number(row.periodCount ?? terms.periodCount),
    endCount: Number(row.endCount),
    settledCount: row.settledCount,
    endAt: row.endAt,
    ...(row.endedBy === null ? {} : { endCause: END_CAUSES[row.endedBy] }),
    ...(row.periodCount !== null && { isRenewed: true }),
    isInDefault: row.isInDefault,
    purchaser: row.purchaser,
    baseRentAssets: terms.baseRentAssets,
    ...(rentSteps && { rentSteps }),
    gpuHourRateAssets: terms.gpuHourRateAssets,
    index: { ...index, participationBps: Number(index.participationBps) },
    efficiency: {
      metric: EFFICIENCY_METRICS[Number(efficiency.metric)] ?? "None",
      targetUnits: Number(efficiency.targetUnits),
      sharedBps: Number(efficiency.sharedBps),
      maxBps: Number(efficiency.maxBps),
      kWhRateAssets: efficiency.kWhRateAssets,
    },
    payment: {
      dueSec: Number(payment.dueSec),
      lateFeeBps: Number(payment.lateFeeBps),
      cureSec: Number(payment.cureSec),
      prepaidMonthCount: Number(payment.prepaidMonthCount),
      depositAssets: payment.depositAssets,
    },
    exit: {
      minPeriodCount: Number(exit.minPeriodCount),
      noticeSec: Number(exit.noticeSec),
      renewalPeriodCount: row.areOptionsEnded ? 0 : Number(exit.renewalPeriodCount),
      renewalRentBps: Number(exit.renewalRentBps),
      terminationFeeAssets: exit.terminationFeeAssets,
      purchaseAssets: row.areOptionsEnded ? "0" : exit.purchaseAssets,
    },
    tripleNet: terms.tripleNet,
    relatedParty: terms.relatedParty || row.isMarkedRelated,
    lesseeBucket: Number(terms.lesseeBucket),
    countries: terms.countries.map(countryText),
    sla: terms.sla.map((step) => ({
      availabilityBps: Number(step.availabilityBps),
      creditBps: Number(step.creditBps),
    })),
    documentHash: terms.documentHash,
    invoicedAssets: String(row.invoiced),
    slaCreditAssets: String(row.credit),
    bonusAssets: String(row.bonus),
    excessCreditAssets: String(row.excessCredit),
    paidAssets: String(row.paid),
    lateFeeAssets: String(row.lateFee),
    owedAssets: String(row.invoiced - row.paid),
    prepaidAssets: String(row.prepaid),
    depositAssets: String(row.deposit),
  };
}
