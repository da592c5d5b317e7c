import { isError } from "ethers";

import { settledBlock, type BlockRow, type View } from "../../chain/events.ts";
import { openApart } from "../../base/apart.ts";
import { codeOf } from "../../base/failure.ts";
import { partyName } from "../../model/stepName.ts";
import { min } from "../../protocol/bigints.ts";
import { facilityNameOf } from "../../protocol/deal.ts";
import type { Statement } from "../../schemas/access.ts";
import type { Reserve } from "../../schemas/history.ts";
import { SAMPLE_COUNT, type PapersQuery } from "../../schemas/papers.ts";
import { exactText } from "../../audit/exactAmounts.ts";
import { drawSample, type LotSpan } from "../../audit/sample.ts";
import { utcText } from "../../protocol/calendar.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { demand } from "../../protocol/refusal.ts";
import { DAY_SEC, epochEndAt, epochStartAt } from "../../protocol/units.ts";
import { statementsBefore } from "../access/statements.ts";
import { noteGap } from "../asOf.ts";
import { arrearsHistory, arrearsOf } from "../facility/arrears.ts";
import { createdAt, type Created } from "../facility/deals.ts";
import { reservesAfter, reservesOf } from "../facility/reserves.ts";
import { ALL } from "../pages.ts";
import type { Tokens } from "../tokens.ts";
import type { InView } from "../views.ts";
import type { BooksJobs } from "./booksThread.ts";
import { incomeTable, remittancesTo } from "./incomeTable.ts";
import { invoiceTable } from "./invoiceTable.ts";
import {
  NOT_COMPARED,
  arrearsTable,
  balancesTable,
  classesTable,
  movementsTable,
  paymentsTable,
} from "./moneyTables.ts";
import {
  columnsOf,
  dayStartAt,
  dayText,
  type Checked,
  type PaperPeriod,
  type Papers,
  type PaperTable,
} from "./paperTable.ts";
import { partiesOf, partiesTable, statementsTable } from "./partyTables.ts";
import { paperEventsOf } from "./paperEvents.ts";
import { populationOf, populationTable, sampleTable, type SampleSources } from "./sampleTables.ts";

// The working papers of a facility for a period (docs/reference/formats.md). They have public data only.

const booksThread = openApart<BooksJobs>(new URL("./booksThread.ts", import.meta.url));

const UNCOMPARED = "computed from events, NOT COMPARED with the contract";

export interface PapersOptions {
  readonly view: InView;
  readonly deployment: Pick<Deployment, "addresses" | "chainId">;
  readonly tokens: Tokens;
  readonly contractsAfter: (block: Pick<BlockRow, "hash">) => Contracts;
  readonly sample: SampleSources;
}

/** The working papers of a facility; undefined for an address that is no facility. */
export async function papersOf(
  options: PapersOptions,
  address: string,
  query: PapersQuery,
): Promise<Papers | undefined> {
  const { view, deployment, tokens, sample } = options;
  const facts = await view((now) => factsOf(now, deployment, address, query));
  if (facts === undefined) return undefined;
  const { created, period, head, events, spans, parties } = facts;
  const { settings } = created;
  const { symbol, decimalCount } = await tokens.factsOf(settings.asset, head);
  const named = (account: string) => partyName(account, parties.find((party) => party.account === account)?.name);

  const version = await Promise.all([tokens.isOlder(address, head), tokens.hasWorkout(address, head)]);
  const books = await booksThread.run("books", facts.pages, period, ...version);
  const dates = books.replayed.dates.filter(({ paidAt }) => paidAt >= period.fromAt);
  const attachments = new Map<string, string>();
  const drawing = {
    spans,
    seed: query.seed ?? (await seedOf(sample, spans)),
    count: Number(query.samples ?? SAMPLE_COUNT),
  };
  const terms = { settings, decimalCount, nameOf: named, arrears: facts.arrears };
  const checks = {
    balances: balancesTable(books, await reserveAt(options, facts)),
    payments: paymentsTable(dates, terms),
    sample: await sampleTable(sample, drawing, attachments),
  };
  const draws = [...drawSample(spans, drawing.seed, drawing.count)];
  const invoices = await view((now) => invoiceTable(now, created, dates, draws));
  const isCompared = !checks.balances.table.rows.some(({ cells }) => cells.includes(NOT_COMPARED));
  const [fromDay, toDay] = [dayText(period.fromAt), dayText(period.untilAt - 1n)];
  const name = facilityNameOf(settings.classes.map((each) => each.name));
  const isOver = head.time >= period.untilAt;
  const arrears = arrearsOf(facts.arrears, period.untilAt);
  const arrearsText =
    arrears === null
      ? undefined
      : `IN ARREARS: ${exactText(BigInt(arrears.totalAssets), decimalCount)} ${symbol} at the end of the period, ` +
        `since ${dayText(BigInt(arrears.sinceAt))}`;
  const unpaid = arrearsTable(period, terms);
  const summary = summaryTable({
    Arrears: arrearsText ?? (unpaid.rows.length === 0 ? "none" : "none at the end of the period, but some during it"),
    Facility: `${name}, ${address}`,
    Period: `${fromDay} to ${toDay}, UTC${isOver ? "" : `; not over, so up to ${utcText(head.time)}`}`,
    Amounts: `${symbol}, the token ${settings.asset}, in whole units with every digit`,
    Source: `chain ${deployment.chainId}, block ${head.number} of ${utcText(head.time)}, ${head.hash}`,
    Balances: isCompared ? resultText(checks.balances, "compared with the contract and its tokens") : UNCOMPARED,
    "Payment dates": resultText(checks.payments, `${dates.length} recomputed`),
    "GPU-hours": resultText(checks.sample, `${checks.sample.table.rows.length} sampled`),
    Statements: `${facts.statements.length} recorded`,
  });
  return {
    facility: address,
    name,
    fromDay,
    toDay,
    assetSymbol: symbol,
    assetDecimalCount: decimalCount,
    block: head,
    arrearsText,
    exceptionCount: Object.values(checks).reduce((sum, { exceptionCount }) => sum + exceptionCount, 0),
    ...(!isCompared && { areBalancesUncompared: true }),
    // Programs may read the workbook's sheets by their places, so a new table goes last.
    tables: [
      summary,
      unpaid,
      partiesTable(parties),
      checks.balances.table,
      movementsTable(books),
      classesTable(books),
      incomeTable(events, facts.remittances, period),
      checks.payments.table,
      populationTable(spans),
      checks.sample.table,
      statementsTable(facts.statements, named, attachments),
      invoices,
    ],
    attachments,
  };
}

type Facts = NonNullable<Awaited<ReturnType<typeof factsOf>>>;

/** All that the papers take from the events, at one block. */
async function factsOf(now: View, deployment: PapersOptions["deployment"], address: string, query: PapersQuery) {
  const created = await createdAt(now, address);
  if (created === undefined) return undefined;
  const period = periodOf(query, created, now.head.time);
  const statements = await statementsAbout(now, deployment, address, period);
  return {
    created,
    period,
    statements,
    head: now.head,
    lastBlock: await settledBlock(now.db, min(period.untilAt - 1n, now.head.time)),
    arrears: await arrearsHistory(now, created),
    ...(await paperEventsOf(now, created, period.untilAt)),
    remittances: await remittancesTo(now, address, created.settings.asset),
    spans: await populationOf(now, address, period),
    parties: await partiesOf(now, created, period.untilAt, statements),
    reserve: (await reservesAfter(now, deployment, { limit: ALL }))?.find((one) => one.address === address),
  };
}

function periodOf({ from, to }: PapersQuery, created: Created, nowAt: bigint): PaperPeriod {
  const [firstDay, today] = [dayText(created.createdAt), dayText(nowAt)];
  const [fromDay, toDay] = [from ?? firstDay, to ?? today];
  const [fromAt, toAt] = [dayStartAt(fromDay), dayStartAt(toDay)];
  const remedy = `choose days from ${firstDay}, when the facility was created, to ${today}, the chain's day, the earlier one first`;
  demand(fromAt <= toAt && toDay >= firstDay && fromDay <= today, "Papers_BadPeriod", { fromDay, toDay, remedy });
  return { fromAt, untilAt: toAt + DAY_SEC };
}

/** Statements about the facility or the telemetry whose hours touch the period, the oldest first. */
async function statementsAbout(
  now: View,
  deployment: PapersOptions["deployment"],
  address: string,
  { fromAt, untilAt }: PaperPeriod,
): Promise<Statement[]> {
  const statements: Statement[] = [];
  for (const subject of [address, deployment.addresses.telemetry])
    statements.push(...(await statementsBefore(now, deployment, { limit: ALL }, { subject })));
  return statements
    .filter(
      ({ fromEpoch, toEpoch }) => epochStartAt(BigInt(fromEpoch)) < untilAt && epochEndAt(BigInt(toEpoch)) > fromAt,
    )
    .sort((a, b) => Number(BigInt(a.eventId) - BigInt(b.eventId)));
}

/** The contract's own books at the end of the period; undefined if the node no longer has that state. */
async function reserveAt(
  { contractsAfter, tokens }: PapersOptions,
  { reserve, lastBlock }: Facts,
): Promise<Reserve | undefined> {
  if (reserve === undefined || lastBlock === undefined) return undefined;
  try {
    return (await reservesOf([reserve], lastBlock, { contracts: contractsAfter(lastBlock), tokens }))[0];
  } catch (error) {
    noteGap();
    if (isError(error, "CALL_EXCEPTION") || codeOf(error) === "Chain_NoAnswer") return undefined;
    throw error;
  }
}

/** The hash of the population's last report. It depends on all readings of the period, so no operator knew it before. */
async function seedOf(sample: SampleSources, spans: readonly LotSpan[]): Promise<string> {
  const lastEpoch = spans.reduce((last, { toEpoch }) => (toEpoch > last ? toEpoch : last), 0n);
  return (await sample.epoch(lastEpoch))?.reportHash ?? "none";
}

function resultText({ exceptionCount }: Checked, done: string): string {
  return `${done}; ${exceptionCount === 0 ? "no exceptions" : `EXCEPTIONS: ${exceptionCount}`}`;
}

function summaryTable(items: Readonly<Record<string, string>>): PaperTable {
  return {
    name: "summary",
    title: "Summary",
    lead: "The server that made these papers computed them from the chain's events and the published readings. They are no opinion of an auditor.",
    columns: columnsOf({ Item: 1, Value: 6 }),
    rows: Object.entries(items).map((cells) => ({ cells })),
  };
}
