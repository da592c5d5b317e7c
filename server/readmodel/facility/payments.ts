import type { CalendarDate, ClassDate, Payment } from "../../schemas/facilities.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { SCHEDULED_STATES, STEP_KINDS } from "../../protocol/deal.ts";
import { dateAt } from "../../model/dates.ts";
import { expectedDates, isScheduled, type ExpectedDate, type Standing } from "../../model/outlook.ts";
import { leftAfter, scheduleOf } from "../../model/schedule.ts";
import { ALL, type PageBefore } from "../pages.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { arrearsHistory, arrearsOfStep, type ArrearsChange } from "./arrears.ts";
import { booksOf, marginOf, scaleOf, type Books } from "./books.ts";
import { createdAt, datesOf, modelClassesOf, type Created } from "./deals.ts";
import { ratesSince } from "./floating.ts";
import { principalOf, repaidOf } from "./income.ts";

// The payment dates of a facility: past ones from events, future ones from the schedules of its classes.

/** A payment date that was run, with its events. */
interface RunDate {
  made: EventArgs<"facility", "PaymentMade">;
  paidAt: bigint;
  transactionHash: Hex;
  /** Null for the final payment, when a facility closes: it is not on a payment date and covers no debt service. */
  cover: EventArgs<"facility", "CoverTested"> | null;
  steps: EventArgs<"facility", "StepPaid">[];
  /** What the principal account paid, and the prepayments in that. */
  principalAssets: bigint;
  prepaidAssets: bigint;
  recourseAssets: bigint;
  accrued: (EventArgs<"classToken", "Accrued"> & { token: string })[];
  block: bigint;
}

/** The payment dates that were run, the newest first. */
async function datesRun(
  { db, head }: View,
  { address, tokens }: Created,
  { limit, before }: PageBefore<bigint>,
): Promise<RunDate[]> {
  const made = eventSql("facility", "PaymentMade", "p");
  const covered = eventSql("facility", "CoverTested", "c");
  const step = eventSql("facility", "StepPaid", "s");
  const accrued = eventSql("classToken", "Accrued", "a");
  const used = eventSql("facility", "PrincipalUsed", "u");
  const prepaid = eventSql("facility", "ClassPrepaid", "r");
  const repaid = eventSql("facility", "OperatorPaid", "o");
  const paymentIndex = made.text("paymentIndex");
  const { rows } = await db.query<RunDate>(
    `select p.args made, p.block, b.time "paidAt", p.tx_hash "transactionHash",
       (select c.args from events c where c.address = p.address and ${covered.is}
          and ${covered.text("paymentIndex")} = ${paymentIndex}) cover,
       (select json_agg(s.args order by s.log_index) from events s where s.address = p.address
          and ${step.is} and ${step.text("paymentIndex")} = ${paymentIndex}) steps,
       (select coalesce(sum(${used.text("priceAssets")}::numeric + ${used.text("foundAssets")}::numeric), 0) from events u
          where u.address = p.address and ${used.is} and ${used.text("paymentIndex")} = ${paymentIndex}) "principalAssets",
       (select coalesce(sum(${prepaid.text("assets")}::numeric), 0) from events r
          where r.address = p.address and ${prepaid.is} and ${prepaid.text("paymentIndex")} = ${paymentIndex}) "prepaidAssets",
       (select coalesce(sum(${repaid.text("assets")}::numeric), 0) from events o
          where o.block = p.block and o.address = p.address and ${repaid.is} and o.log_index < p.log_index
            and o.log_index > (select max(s.log_index) from events s
              where s.block = p.block and ${step.is} and s.log_index < p.log_index)) "recourseAssets",
       (select coalesce(json_agg(a.args || jsonb_build_object('token', a.address)), '[]') from events a
          where a.block = p.block and a.tx_hash = p.tx_hash and ${accrued.is} and a.address = any($2)) accrued
     from events p join blocks b on b.number = p.block
     where p.address = $1 and ${made.is} and p.block <= $3 and ($4::int8 is null or ${paymentIndex}::int8 < $4)
     order by ${paymentIndex}::int8 desc limit $5`,
    [address, tokens, head.number, before ?? null, limit],
  );
  return rows;
}

/** Payment dates by index, the newest first; undefined for an address that is no facility. */
export async function paymentsBefore(
  view: View,
  address: string,
  page: PageBefore<bigint>,
): Promise<Payment[] | undefined> {
  const created = await createdAt(view, address);
  if (created === undefined) return undefined;
  const dates = await datesRun(view, created, page);
  return dates.map(({ made, transactionHash, cover, steps, principalAssets, prepaidAssets, recourseAssets }) => ({
    paymentIndex: made.paymentIndex,
    dueAt: made.dueAt,
    steps: steps.map(({ step, stepIndex, dueAssets, paidAssets }) => ({
      stepIndex: Number(stepIndex),
      dueAssets,
      paidAssets,
      subjectIndex: Number(step.subjectIndex),
      kind: STEP_KINDS[Number(step.kind)] ?? "Fee",
    })),
    collectionsAssets: made.collectionsAssets,
    principalAssets: String(principalAssets),
    prepaidAssets: String(prepaidAssets),
    recourseAssets: String(recourseAssets),
    reserveAssets: made.reserveAssets,
    trappedAssets: made.trappedAssets,
    netAssets: cover?.netAssets ?? "0",
    serviceAssets: cover?.serviceAssets ?? "0",
    transactionHash,
  }));
}

/** The state of each class before the next payment date. While money is being raised, the full target is assumed. */
export async function standingsOf(view: View, created: Created, books: Books): Promise<Standing[]> {
  const { address, tokens, settings } = created;
  const raised = await principalOf(view, address);
  const repaid = await repaidOf(view, tokens);
  const periodStartAt = books.state === "Raising" ? BigInt(settings.raiseUntilAt) : books.periodStartAt;
  const rates = await ratesSince(view, created, periodStartAt);
  return modelClassesOf(created).map((terms, classIndex) => {
    const issued = books.state === "Raising" ? terms.targetAssets : (raised.get(classIndex) ?? 0n);
    return {
      ...datesOf(created),
      terms,
      schedule: scheduleOf(terms, issued - (books.returned.get(classIndex) ?? 0n), scaleOf(books, classIndex)),
      outstandingAssets: issued - (repaid.get(tokens[classIndex] ?? "") ?? 0n),
      interestDueAssets: books.interestDue.get(classIndex) ?? 0n,
      nextIndex: books.paymentCount,
      periodStartAt,
      rates,
      marginBpsOf: (index) => marginOf(books, settings, index),
    };
  });
}

/** All payment dates, the first one first; undefined for an address that is no facility. */
export async function calendarOf(view: View, address: string): Promise<CalendarDate[] | undefined> {
  const created = await createdAt(view, address);
  if (created === undefined) return undefined;
  const books = await booksOf(view, address);
  const standings = await standingsOf(view, created, books);
  const run = await datesRun(view, created, { limit: ALL });
  const falls = await principalFallsOf(view, created.tokens);
  const arrears = await arrearsHistory(view, created);
  const paid = run.toReversed().map((date) => datePaid(date, created.tokens, books, standings, falls, arrears));
  return [...paid, ...datesToCome(view, books, standings)];
}

/** Principal of a class that was repaid or written off in a block. */
interface Fall {
  token: string;
  block: bigint;
  repaidAssets: bigint;
  lostAssets: bigint;
}

async function principalFallsOf({ db, head }: View, tokens: readonly string[]): Promise<Fall[]> {
  const accrued = eventSql("classToken", "Accrued", "e");
  const lost = eventSql("classToken", "LossAccrued", "e");
  const { rows } = await db.query<Fall>(
    `select e.address token, e.block, coalesce(${accrued.text("principalAssets")}::numeric, 0) "repaidAssets",
       coalesce(${lost.text("lossAssets")}::numeric, 0) "lostAssets"
     from events e where e.address = any($1) and (${accrued.is} or ${lost.is}) and e.block <= $2`,
    [tokens, head.number],
  );
  return rows;
}

function datePaid(
  { made, block, paidAt, transactionHash, steps, accrued }: RunDate,
  tokens: readonly string[],
  books: Books,
  standings: readonly Standing[],
  falls: readonly Fall[],
  arrears: readonly ArrearsChange[],
): CalendarDate {
  return {
    paymentIndex: made.paymentIndex,
    dueAt: made.dueAt,
    state: "Paid",
    paidAt: String(paidAt),
    transactionHash,
    classes: tokens.map((token, classIndex) => {
      const sum = (field: "interestAssets" | "principalAssets") =>
        accrued.filter((each) => each.token === token).reduce((total, each) => total + BigInt(each[field]), 0n);
      const due = (kinds: string[]) =>
        steps
          .filter(({ step }) => kinds.includes(step.kind) && Number(step.subjectIndex) === classIndex)
          .reduce((total, each) => total + BigInt(each.dueAssets), 0n);
      const missed = (kind: "Interest" | "Principal") =>
        arrearsOfStep(arrears, Number(made.paymentIndex), { kind, subjectIndex: classIndex })?.assets ?? "0";
      const { terms, schedule, outstandingAssets } = standings[classIndex]!;
      // The standing is that of today, before write-offs.
      const outstandingThen = falls
        .filter((fall) => fall.token === token)
        .reduce(
          (left, fall) => (fall.block > block ? left + fall.repaidAssets : left - fall.lostAssets),
          outstandingAssets,
        );
      const scheduleThen = { ...schedule, scaleRay: scaleOf(books, classIndex, Number(made.paymentIndex)) };
      const isSenior = terms.kind === "Senior";
      return {
        classIndex,
        interestDueAssets: isSenior ? String(due([INTEREST])) : null,
        interestPaidAssets: String(sum("interestAssets")),
        principalDueAssets: isSenior ? String(due([PRINCIPAL, TURBO])) : null,
        principalPaidAssets: String(sum("principalAssets")),
        leftAssets: isScheduled(terms) ? String(leftAfter(scheduleThen, Number(made.paymentIndex))) : null,
        interestMissedAssets: missed("Interest"),
        principalMissedAssets: missed("Principal"),
        outstandingAssets: String(outstandingThen),
      };
    }),
  };
}

// Kinds of steps by their index in `STEP_KINDS` (protocol/deal.ts), as events have them.
const [INTEREST, PRINCIPAL, TURBO] = ["1", "3", "4"] as const;

function datesToCome({ head }: View, books: Books, standings: readonly Standing[]): CalendarDate[] {
  if (books.state === "Closed" || books.state === "Refunding") return [];
  const isByPlan = SCHEDULED_STATES.includes(books.state);
  const expected = standings.map((standing) =>
    isByPlan && isScheduled(standing.terms) ? new Map(expectedDates(standing).map((date) => [date.index, date])) : null,
  );
  const counts = expected.flatMap((dates) => (dates === null ? [] : [...dates.keys()]));
  const last = Math.max(books.paymentCount, ...counts);
  return Array.from({ length: last - books.paymentCount + 1 }, (_, place) => {
    const index = books.paymentCount + place;
    const dueAt = dateAt(standings[0]!, index);
    return {
      paymentIndex: String(index),
      dueAt: String(dueAt),
      paidAt: null,
      transactionHash: null,
      state: dueAt <= head.time ? "Due" : "Scheduled",
      classes: expected.map((dates, classIndex) => dateToCome(classIndex, dates, index)),
    };
  });
}

function dateToCome(classIndex: number, dates: ReadonlyMap<number, ExpectedDate> | null, index: number): ClassDate {
  const date = dates?.get(index);
  const none = dates === null ? null : "0"; // the class is repaid before this date
  const leftAssets = date === undefined ? none : String(date.leftAssets);
  return {
    classIndex,
    interestDueAssets: date === undefined ? none : String(date.interestAssets),
    interestPaidAssets: "0",
    principalDueAssets: date === undefined ? none : String(date.principalAssets),
    principalPaidAssets: "0",
    leftAssets,
    interestMissedAssets: "0",
    principalMissedAssets: "0",
    outstandingAssets: leftAssets,
  };
}
