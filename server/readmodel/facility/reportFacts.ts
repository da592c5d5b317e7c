import { eventSql } from "../../chain/eventFields.ts";
import { inTurn, type BlockRow, type View } from "../../chain/events.ts";
import { boundLease, committedRent, type CommittedRent } from "../../model/committedRent.ts";
import { countedSec, dateAt, fixingBefore, periodRateE7, type Fixing } from "../../model/dates.ts";
import { min, sum } from "../../protocol/bigints.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { DAY_SEC, EPOCH_SEC } from "../../protocol/units.ts";
import type { Facility, LotDetail } from "../../schemas/api.ts";
import type { CalendarDate, Payment } from "../../schemas/facilities.ts";
import type { Invoice, Lease, Receivable } from "../../schemas/leases.ts";
import type { MonthlyReport } from "../../schemas/reports.ts";
import type { FacilityTelemetry } from "../../schemas/values.ts";
import { noteGap } from "../asOf.ts";
import { listedIn } from "../currencies.ts";
import { leasesAfter } from "../lease/leases.ts";
import { ALL } from "../pages.ts";
import { bondsOf } from "../registry/bonds.ts";
import { lotsWith } from "../registry/lots.ts";
import { profilesAfter } from "../registry/profiles.ts";
import { newestEpochs } from "../telemetry/epochs.ts";
import { pastMetersOf } from "../telemetry/pastMeters.ts";
import { telemetryOf } from "../telemetry/telemetry.ts";
import type { TokenFacts, Tokens } from "../tokens.ts";
import { withoutLaterEvents, type InView } from "../views.ts";
import { appraisedBefore, type PastPrices } from "./appraisals.ts";
import { booksFrom, marginOf, type Books } from "./books.ts";
import { createdAt, datesOf, modelClassesOf, type Created, type Settings } from "./deals.ts";
import { ratesSince } from "./floating.ts";
import { sharesOf } from "./holders.ts";
import { monthLedgerOf, type Balances, type CashMoves, type DatedEvent, type DateRun } from "./monthLedger.ts";
import { flowOf } from "./paymentFlow.ts";
import { calendarOf, paymentsBefore } from "./payments.ts";
import { reportOf, type MonthFacts } from "./reports.ts";
import { coverageOf } from "./servicing.ts";
import type { Prices } from "./values.ts";

// What the printed monthly report says beyond the report's JSON. All of it is read as it was at the month's end.

export interface ReportFacts {
  readonly report: MonthlyReport;
  /** The month's end, or the newest block's time while the month is not over. */
  readonly asOfAt: bigint;
  /** When the facility last changed between the states in which it pays; null if it never has. */
  readonly stateSinceAt: bigint | null;
  /** The last payment date of the senior classes' schedules. */
  readonly maturityAt: bigint;
  readonly currency: string | null;
  readonly fees: Settings["fees"];
  /** The names that accounts gave themselves. */
  readonly names: Readonly<Record<string, string>>;
  /** Undefined if the facility was created in the month. */
  readonly start: Position | undefined;
  readonly end: Position;
  readonly accounts: Readonly<Record<"start" | "inflows" | "end", Balances>>;
  readonly moves: Readonly<CashMoves>;
  readonly dates: readonly PaidDate[];
  /** The rent of each date that counts in the debt service cover. */
  readonly coverRents: readonly bigint[];
  readonly nextDates: readonly CalendarDate[];
  readonly invoices: readonly Invoice[];
  readonly overdue: readonly Receivable[];
  /** The leases that pay the facility or owe it, and their lots. */
  readonly leases: readonly Lease[];
  readonly lots: readonly LotDetail[];
  readonly days: readonly FacilityTelemetry[];
  /** The least share of a lot's GPUs that reported in the last week; null without a lot or a report in that week. */
  readonly coverageBps: number | null;
  readonly events: readonly DatedEvent[];
  readonly leaseEnds: readonly { readonly leaseId: string; readonly isDefault: boolean; readonly at: bigint }[];
  readonly sales: readonly Sale[];
  /** Bonds and covers are in the deployment's own token, whatever the facility's is. */
  readonly bonds: TokenFacts & Readonly<Record<"assets" | "requiredAssets" | "coverAssets", bigint>>;
  /** By class. */
  readonly sponsorShares: readonly bigint[];
}

/** A facility at the start or the end of the month. */
export interface Position {
  readonly facility: Facility;
  /** Of its last appraisal. */
  readonly prices: Prices | undefined;
  /** The running leases of its lots. */
  readonly terms: readonly (CommittedRent & { readonly leaseId: string; readonly lotId: string })[];
}

export interface PaidDate extends DateRun {
  readonly payment: Payment;
  readonly rentAssets: bigint;
  /** By senior class; empty for the closing payment. */
  readonly rates: readonly { readonly rateE7: bigint; readonly dayCount: bigint; readonly fixing?: Fixing }[];
}

export interface Sale {
  readonly lotId: string;
  readonly at: bigint;
  readonly priceAssets: bigint;
  /** Undefined if its lessee bought it. */
  readonly auction: { readonly startAssets: string; readonly floorAssets: string } | undefined;
  /** Its share, by cost, of the hardware's value in the last appraisal before it was offered. */
  readonly appraisedAssets: bigint | null;
}

interface Options {
  readonly view: InView;
  readonly tokens: Tokens;
  readonly pastPrices: PastPrices;
  readonly contractsAfter: (block: Pick<BlockRow, "hash">) => Contracts;
  /** The deployment's own token. */
  readonly asset: string;
}

const ALL_ROWS = { limit: ALL };
const NEXT_DATE_COUNT = 3;
const WEEK_SEC = 7n * DAY_SEC;

/** `monthIn` reads the month; the facts are undefined if it finds none. */
export async function reportFactsOf(
  { view, tokens, pastPrices, contractsAfter, asset }: Options,
  monthIn: (now: View) => Promise<MonthFacts | undefined>,
): Promise<ReportFacts | undefined> {
  const found = await view(async (now) => {
    const month = await monthIn(now);
    if (month === undefined) return undefined;
    const { lastEpoch } = await newestEpochs(now);
    const bondToken = await tokens.factsOf(asset, now.head);
    return { month, lastEpoch, head: now.head, bondToken, ...(await storedOf(now, month, asset)) };
  });
  if (found === undefined) return undefined;
  const { month, lastEpoch, head, bondToken, start, end, bonds, ...stored } = found;
  const priced = async ({ facility, terms, appraised }: typeof end): Promise<Position> => {
    const [last] = appraised!.rows;
    const prices = last && (await pastPrices.at(facility.address, appraised!.tokens, last));
    if (last !== undefined && prices === undefined) noteGap();
    return { facility, terms, prices };
  };
  const isReported = stored.days.some(
    ({ toEpoch, availabilityBps }) =>
      availabilityBps !== null && BigInt(toEpoch) * EPOCH_SEC > stored.asOfAt - WEEK_SEC,
  );
  const meters = pastMetersOf(view, lastEpoch && min(lastEpoch, month.month.untilAt / EPOCH_SEC - 1n));
  const reporting = { contracts: contractsAfter(head), facility: end.facility, meters, nowAt: stored.asOfAt };
  const lotIds = isReported ? end.facility.lotIds : [];
  const coverages = await Promise.all(lotIds.map((lotId) => coverageOf(reporting, BigInt(lotId))));
  const bonded = (field: "assets" | "requiredAssets" | "coverAssets") =>
    sum(bonds.map((bond) => BigInt(bond[field] ?? 0)));
  return {
    ...stored,
    report: await reportOf(month, pastPrices),
    start: start && (await priced(start)),
    end: await priced(end),
    coverageBps: coverages.length === 0 ? null : Math.min(...coverages.map(({ coverageBps }) => coverageBps)),
    bonds: {
      ...bondToken,
      assets: bonded("assets"),
      requiredAssets: bonded("requiredAssets"),
      coverAssets: bonded("coverAssets"),
    },
  };
}

async function storedOf(now: View, { month, before, after, startHead, head, ...facts }: MonthFacts, asset: string) {
  const end = { db: now.db, head };
  const past = withoutLaterEvents(end);
  const { address } = after;
  const created = (await createdAt(end, address))!;
  const afterBlock = startHead?.number ?? 0n;
  const { books, events, runs, accounts, moves } = await monthLedgerOf(end, created, afterBlock);
  const ofMonth = events.filter(({ block }) => block > afterBlock);
  const heldIds = [
    ...(before?.lotIds ?? []),
    ...ofMonth.flatMap((one) => (one.name === "Pledged" ? one.args.lotId : [])),
  ];
  const owingIds = new Set([...facts.invoices, ...facts.overdue].map(({ leaseId }) => leaseId));
  const leaseIds = [...owingIds, ...(await leaseIdsOf(past, heldIds))];
  const known = await leasesAfter(past, ALL_ROWS, { leaseIds });
  const leases = known.filter(
    (one) => one.asset === after.asset && (one.payee === address || owingIds.has(one.leaseId)),
  );
  const isOwn = ({ leaseId }: { leaseId: string }) => leases.some((one) => one.leaseId === leaseId);
  const positionAt = async (view: View, facility: Facility) => ({
    facility,
    appraised: await appraisedBefore(view, address, { limit: 1 }),
    terms: (await leasesAfter(withoutLaterEvents(view), ALL_ROWS, { leaseIds, payee: address, state: "Running" }))
      .filter(({ lotId }) => facility.lotIds.includes(lotId))
      .map((one) => ({ leaseId: one.leaseId, lotId: one.lotId, ...committedRent(boundLease(one), view.head.time) })),
  });
  const parties = [...leases.map(({ lessee }) => lessee), ...created.settings.fees.map(({ payee }) => payee)];
  const profiles = await profilesAfter(end, ALL_ROWS, parties);
  const covered = (await paymentsBefore(end, address, { limit: after.cover?.paymentCount ?? 0 }))!;
  const epochs = { fromEpoch: month.fromAt / EPOCH_SEC, toEpoch: month.untilAt / EPOCH_SEC - 1n };
  return {
    asOfAt: head.time,
    maturityAt: dateAt(datesOf(created), Math.max(1, ...after.classes.map((one) => one.termMonthCount)) - 1),
    stateSinceAt: events.findLast(({ name }) => name === "StateChanged")?.at ?? null,
    currency: (await listedIn(end, asset)).find(({ token }) => token === after.asset)?.code ?? null,
    fees: created.settings.fees,
    names: Object.fromEntries(profiles.map(({ account, name }) => [account, name])),
    start: before && (await positionAt({ db: now.db, head: startHead! }, before)),
    end: await positionAt(end, after),
    accounts,
    moves,
    dates: await inTurn(facts.payments, (payment) => paidDateOf(end, created, books, payment, runs)),
    coverRents: covered.map((payment) => rentOf(payment, runs)),
    nextDates: (await calendarOf(end, address))!.filter(({ state }) => state !== "Paid").slice(0, NEXT_DATE_COUNT),
    invoices: facts.invoices.filter(isOwn),
    overdue: facts.overdue.filter(isOwn),
    leases,
    lots: await lotsWith(past, [...heldIds, ...leases.map(({ lotId }) => lotId)]),
    // The month's last hour is reported after the month.
    days: await telemetryOf(now, after.lotIds, { ...epochs, step: "day", limit: 31 }),
    events: ofMonth.filter(({ name }) => name !== "Subscribed" && name !== "Refunded"),
    leaseEnds: (await leaseEndsOf(past, leaseIds, afterBlock)).filter(isOwn),
    sales: await salesOf(end, address, events, afterBlock, known),
    bonds: (await bondsOf(past, address)).filter(({ lotId }) => after.lotIds.includes(lotId!)),
    sponsorShares: await sharesOf(end, created.tokens, after.sponsor),
  };
}

async function leaseIdsOf({ db }: View, lotIds: readonly string[]): Promise<string[]> {
  const opened = eventSql("leases", "Opened", "e");
  const { rows } = await db.query<{ leaseId: string }>(
    `select ${opened.text("leaseId")} "leaseId" from events e where ${opened.is} and ${opened.text("lotId")} = any($1)`,
    [lotIds],
  );
  return rows.map(({ leaseId }) => leaseId);
}

async function leaseEndsOf({ db }: View, leaseIds: readonly string[], afterBlock: bigint) {
  const ended = eventSql("leases", ["Terminated", "Defaulted"], "e");
  const { rows } = await db.query<ReportFacts["leaseEnds"][number]>(
    `select ${ended.text("leaseId")} "leaseId", ${eventSql("leases", "Defaulted", "e").is} "isDefault", b.time at
     from events e join blocks b on b.number = e.block
     where ${ended.is} and ${ended.text("leaseId")} = any($1) and e.block > $2 order by e.block, e.log_index`,
    [leaseIds, afterBlock],
  );
  return rows;
}

function rentOf(payment: Payment, runs: readonly DateRun[]): bigint {
  const { sources } = flowOf(payment, { ...runs[Number(payment.paymentIndex)]!, rents: [] });
  return BigInt(sources.find(({ kind }) => kind === "Other")?.assets ?? 0);
}

async function paidDateOf(view: View, created: Created, books: Books, payment: Payment, runs: readonly DateRun[]) {
  const index = Number(payment.paymentIndex);
  const date = { ...runs[index]!, payment, rentAssets: rentOf(payment, runs) };
  const { fromAt } = date;
  if (fromAt === null) return { ...date, rates: [] };
  const published = await ratesSince(view, created, fromAt);
  const period = { fromAt, untilAt: BigInt(payment.dueAt), isFirst: index === 0 };
  const rates = modelClassesOf(created)
    .slice(0, -1)
    .map((terms) => ({
      rateE7: periodRateE7(terms, marginOf(books, created.settings, index), published, fromAt),
      dayCount: countedSec(terms.dayCount, period) / DAY_SEC,
      ...(terms.floating && { fixing: fixingBefore(published, terms.floating.indexId, fromAt) }),
    }));
  return { ...date, rates };
}

async function salesOf(
  view: View,
  address: string,
  all: readonly DatedEvent[],
  afterBlock: bigint,
  leases: readonly Lease[],
): Promise<Sale[]> {
  const events = all.filter(({ args }) => "lotId" in args);
  const costs = new Map(
    events.flatMap(({ name, args }) => (name === "Pledged" ? [[args.lotId, args.costAssets]] : [])),
  );
  const sold = events.filter((one) => one.name === "LotSold" || one.name === "LotPurchased");
  return await inTurn(
    sold.filter(({ block }) => block > afterBlock),
    async ({ name, args, block, at }) => {
      const { lotId } = args;
      const auctions = events.filter((one) => one.name === "AuctionStarted").filter((one) => one.args.lotId === lotId);
      const [last] = (await appraisedBefore(view, address, { limit: 1, before: auctions[0]?.block ?? block }))!.rows;
      const held = booksFrom(events.filter((one) => one.block <= (last?.number ?? 0n))).lotIds;
      const costAssets = sum([...held].map((id) => BigInt(costs.get(id)!)));
      const isAppraised = held.has(lotId) && costAssets > 0n && last!.appraisal.hardwareAssets !== "0";
      return {
        lotId,
        at,
        priceAssets: BigInt(
          name === "LotSold"
            ? args.priceAssets
            : leases.find(({ leaseId }) => leaseId === args.leaseId)!.exit.purchaseAssets,
        ),
        auction: name === "LotSold" ? auctions.at(-1)?.args : undefined,
        appraisedAssets: isAppraised
          ? (BigInt(last!.appraisal.hardwareAssets) * BigInt(costs.get(lotId)!)) / costAssets
          : null,
      };
    },
  );
}
