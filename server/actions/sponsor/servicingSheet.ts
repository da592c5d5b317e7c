import { minus, sum } from "../../protocol/bigints.ts";
import { ltvBpsOf } from "../../protocol/cover.ts";
import { coverLimitText, coverText } from "../../wording/ratios.ts";
import { centOf, roundedParts } from "../../wording/shownAmounts.ts";
import { PAYING_STATES } from "../../protocol/deal.ts";
import { invoiceNumber } from "../../protocol/leasing/invoiceNumber.ts";
import type { Facility } from "../../schemas/api.ts";
import type { DateForecast, Servicing } from "../../schemas/servicing.ts";
import { SERVICING_WORDS } from "../../wording/servicingWords.ts";
import { exactSpan } from "../../wording/termLines.ts";
import { amount, figureText, percent, time, type Language } from "../figures.ts";

// A running facility as its sponsor reads it, for the portal and the command alike.

export interface SheetRow {
  readonly cells: readonly string[];
  /** An account that the first cell is about. */
  readonly account?: string | null;
  readonly isAmiss?: boolean;
  readonly isTotal?: boolean;
}

export interface SheetTable {
  readonly heads: readonly string[];
  /** The columns from this one on have amounts. */
  readonly firstFigure?: number;
  readonly rows: readonly SheetRow[];
}

export interface SheetPart {
  readonly name: "forecast" | "rent" | "covenants";
  readonly title: string;
  readonly lead: string;
  readonly warning?: string | undefined;
  readonly tables: readonly SheetTable[];
}

interface Reader {
  readonly account: string;
  /** It holds every share of the equity. A borrower can have sold some. */
  readonly hasEquity: boolean;
}

interface Sheet {
  readonly facility: Facility;
  readonly servicing: Servicing;
  readonly language: Language;
  readonly reader: Reader | undefined;
  readonly words: (typeof SERVICING_WORDS)[Language];
  readonly money: (assets: bigint | string) => string;
}

const BALANCES = ["reserve", "trapped", "principalAccount"] as const;

const when = (at: string) => figureText(time(BigInt(at)));
const percentText = (bps: number | bigint) => figureText(percent(BigInt(bps)));

/** What goes to `reader` is named as its own. */
export function servicingSheet(
  facility: Facility,
  servicing: Servicing,
  language: Language = "en",
  reader?: Reader,
): SheetPart[] {
  const unit = { symbol: facility.assetSymbol, decimalCount: facility.assetDecimalCount };
  const sheet: Sheet = {
    facility,
    servicing,
    language,
    reader,
    words: SERVICING_WORDS[language],
    money: (assets) => figureText(amount(BigInt(assets), unit, 2)),
  };
  return [forecastPart(sheet), rentPart(sheet), covenantPart(sheet)];
}

/** An amount that comes in or goes out on a date. */
interface Flow {
  readonly label: string;
  readonly assets: bigint;
  readonly account?: string | null;
  readonly unpaidAssets?: bigint;
  readonly isDebt?: boolean;
}

function forecastPart(sheet: Sheet): SheetPart {
  const { facility, words } = sheet;
  const { forecast } = sheet.servicing;
  if (forecast === null)
    return PAYING_STATES.includes(facility.state)
      ? { name: "forecast", title: words.next(when(facility.nextPaymentAt!)), lead: words.older, tables: [] }
      : { name: "forecast", title: words.noForecast, lead: words.notPaying, tables: [] };
  const growth = (name: (typeof BALANCES)[number]) =>
    BigInt(forecast[name].afterAssets) - BigInt(forecast[name].beforeAssets);
  const sources = [
    { label: words.paidRent, assets: BigInt(forecast.paidRentAssets) },
    { label: words.invoicedRent, assets: BigInt(forecast.invoicedRentAssets) },
    { label: words.estimatedRent, assets: BigInt(forecast.estimatedRentAssets) },
    ...BALANCES.map((name) => ({ label: words.from[name], assets: minus(0n, growth(name)) })),
  ];
  const payments = forecast.steps.flatMap((step): Flow[] => {
    const { kind, dueAssets, paidAssets } = step;
    if (kind === "Reserve" || kind === "Trap") return [];
    const unpaidAssets = kind === "Turbo" ? 0n : BigInt(dueAssets) - BigInt(paidAssets);
    return [{ ...receiverOf(sheet, { ...step, kind }), assets: BigInt(paidAssets), unpaidAssets }];
  });
  const kept = BALANCES.map((name) => ({ label: words.to[name], assets: minus(growth(name), 0n) }));
  const isShort = payments.some(({ unpaidAssets }) => unpaidAssets !== 0n);
  const becomes: Partial<Record<DateForecast["state"], string>> = words.becomes;
  return {
    name: "forecast",
    title: words.next(when(forecast.dueAt)),
    lead: words.nextLead,
    warning: forecast.state === facility.state ? undefined : becomes[forecast.state],
    tables: [
      flowTable(sheet, words.inHeads, sources),
      flowTable(sheet, words.outHeads.slice(0, isShort ? 3 : 2), [...payments, ...kept]),
    ],
  };
}

/** Who gets a payment, and for what. */
function receiverOf(
  { facility: { borrower, classes }, words, reader }: Sheet,
  { kind, subjectIndex, payee }: DateForecast["steps"][number] & { kind: keyof Sheet["words"]["steps"] },
): Pick<Flow, "label" | "account" | "isDebt"> {
  const senior = words.senior(classes.length > 2 ? subjectIndex + 1 : null);
  if (kind === "Interest" || kind === "Principal" || kind === "Turbo")
    return { label: words.toLenders(words.steps[kind], senior), isDebt: true };
  const isOwn = payee === null ? reader?.hasEquity : payee.toLowerCase() === reader?.account.toLowerCase();
  if (isOwn !== true) return { label: words.steps[kind], account: payee };
  return { label: words.toYou(words.own[kind === "Fee" && payee === borrower ? "costs" : kind]) };
}

function flowTable({ words, money, facility }: Sheet, heads: readonly string[], flows: readonly Flow[]): SheetTable {
  const shown = flows.filter(({ assets, unpaidAssets = 0n }) => assets + unpaidAssets > 0n);
  // The debt service is rounded by itself, because its sum is also shown as the next payment.
  const [debts, others] = [shown.filter(({ isDebt }) => isDebt), shown.filter(({ isDebt }) => !isDebt)];
  const assetsOf = (some: readonly Flow[]) => some.map(({ assets }) => assets);
  const debtParts = roundedParts(assetsOf(debts), facility.assetDecimalCount);
  const otherParts = roundedParts(assetsOf(others), facility.assetDecimalCount, sum(assetsOf(debts)));
  const rounded = shown.map(({ isDebt }) => (isDebt ? debtParts : otherParts).shift());
  const rows = shown.map(({ label, account = null, unpaidAssets = 0n }, place) => {
    const cells = [label, money(rounded[place]!), unpaidAssets > 0n ? money(unpaidAssets) : ""].slice(0, heads.length);
    return { cells, account, isAmiss: unpaidAssets > 0n };
  });
  const total = [words.total, money(sum(assetsOf(shown))), ""].slice(0, heads.length);
  return { heads, firstFigure: 1, rows: [...rows, { cells: total, isTotal: true }] };
}

function rentPart({ servicing, words, money }: Sheet): SheetPart {
  const { unpaid, uncollectedAssets, collectedAssets } = servicing;
  const leftIn = (state: string) =>
    sum(unpaid.filter((one) => one.state === state).map((one) => BigInt(one.leftAssets)));
  const parts = [
    [words.overdue, leftIn("Overdue")],
    [words.open, leftIn("Open")],
    [words.uncollected, BigInt(uncollectedAssets)],
    [words.collected, BigInt(collectedAssets)],
  ] as const;
  const sums = parts
    .filter(([, assets]) => assets > 0n)
    .map(([label, assets]) => ({ cells: [label, money(assets)], isAmiss: label === words.overdue }));
  const invoices = unpaid.map(({ leaseId, periodIndex, lessee, state, dueAt, leftAssets }) => {
    const due = state === "Overdue" ? words.late(when(dueAt)) : when(dueAt);
    const cells = [invoiceNumber(leaseId, periodIndex), due, money(leftAssets)];
    return { cells, account: lessee, isAmiss: state === "Overdue" };
  });
  const tables = [
    { heads: words.rentHeads, firstFigure: 1, rows: sums },
    { heads: words.invoiceHeads, firstFigure: 2, rows: invoices },
  ];
  return {
    name: "rent",
    title: words.rent,
    lead: sums.length === 0 ? words.noRent : words.rentLead,
    tables: tables.filter(({ rows }) => rows.length > 0),
  };
}

function covenantPart(sheet: Sheet): SheetPart {
  const { facility, words } = sheet;
  const part = { name: "covenants", title: words.covenants } as const;
  if (facility.state !== "Performing" && facility.state !== "CashTrap")
    return { ...part, lead: words.untested, tables: [] };
  const lead = words.covenantsLead(exactSpan(facility.covenants.covenantCureSec, sheet.language));
  const rows = [...dscrRows(sheet), ...ltvRows(sheet), ...lotRows(sheet)];
  return {
    ...part,
    lead: facility.hasWorkout ? lead : `${lead} ${words.noDscrCure}`,
    tables: [{ heads: words.covenantHeads, rows }],
  };
}

/** A covenant's row, whose last cell also tells of a breach that is open on the chain. */
function covenantRow(
  { words, language }: Sheet,
  cells: string[],
  notes: string[],
  isAmiss: boolean,
  sinceAt?: string,
): SheetRow {
  const told = sinceAt === undefined ? notes : [words.breached(when(sinceAt)), ...notes];
  return { cells: [...cells, told.join(language === "ja" ? "" : " ")], isAmiss: isAmiss || sinceAt !== undefined };
}

function breachedAt({ breaches }: Facility, trigger: string, lotId = "0"): string | undefined {
  return breaches.find((one) => one.trigger === trigger && one.subjectId === lotId)?.openedAt;
}

/** The distance from a limit. What is needed is rounded up, so that paying the shown amount is enough. */
function roomText({ words, money, facility }: Sheet, of: "rent" | "value", assets: bigint, leastAssets: bigint) {
  const needed = (exact: bigint) => money(exact + centOf(facility.assetDecimalCount) - 1n);
  return assets >= leastAssets
    ? words[`${of}Room`](money(assets - leastAssets), needed(leastAssets))
    : words[`${of}Lack`](needed(leastAssets - assets), needed(leastAssets));
}

function dscrRows(sheet: Sheet): SheetRow[] {
  const { facility, words } = sheet;
  const { forecast } = sheet.servicing;
  if (!forecast?.dscr) return [];
  const { dscr, paidRentAssets, invoicedRentAssets, estimatedRentAssets } = forecast;
  const rentAssets = sum([paidRentAssets, invoicedRentAssets, estimatedRentAssets].map(BigInt));
  const sinceAt = { trap: breachedAt(facility, "Dscr"), amortise: facility.lowDscr?.sinceAt };
  return (["trap", "amortise"] as const).flatMap((test) => {
    const [limitBps, leastAssets] = [facility.covenants[`${test}DscrBps`], BigInt(dscr[`${test}RentAssets`])];
    if (limitBps === 0) return [];
    const notes = [leastAssets === 0n ? words.anyRent : roomText(sheet, "rent", rentAssets, leastAssets)];
    if (!dscr.isTested) notes.push(words.firstTest(facility.covenants.dscrPeriodCount));
    const cells = [
      words[test],
      `≥ ${coverLimitText(limitBps, sheet.language)}`,
      coverText(dscr.ratioBps, sheet.language),
    ];
    if (sinceAt[test] !== undefined && rentAssets >= leastAssets) notes.unshift(words.cures.Dscr);
    return covenantRow(sheet, cells, notes, rentAssets < leastAssets, sinceAt[test]);
  });
}

function ltvRows(sheet: Sheet): SheetRow[] {
  const { facility, words } = sheet;
  const { ltv } = sheet.servicing;
  if (facility.covenants.maxLtvBps === 0) return [];
  const [cells, sinceAt] = [[words.ltv, `≤ ${percentText(facility.covenants.maxLtvBps)}`], breachedAt(facility, "Ltv")];
  if (ltv === null) return [covenantRow(sheet, [...cells, "—"], [words.noValue], false, sinceAt)];
  const [valueAssets, leastAssets] = [BigInt(ltv.valueAssets), BigInt(ltv.leastValueAssets)];
  const ltvBps = ltvBpsOf(BigInt(ltv.owedAssets), valueAssets);
  const level = ltvBps === null ? "—" : percentText(ltvBps);
  const notes = [roomText(sheet, "value", valueAssets, leastAssets), ...(ltv.isStale ? [words.stale] : [])];
  if (sinceAt !== undefined && valueAssets >= leastAssets && !ltv.isStale) notes.unshift(words.cures.Ltv);
  return [covenantRow(sheet, [...cells, level], notes, valueAssets < leastAssets, sinceAt)];
}

function lotRows(sheet: Sheet): SheetRow[] {
  const { facility, words } = sheet;
  const { minCoverageBps, countries } = facility.covenants;
  const coverage = sheet.servicing.coverage.map(
    ({ lotId, gpuCount, coverageBps, reportingCount, leastReportingCount, isUnreported }) => {
      const cells = [words.coverage(lotId), `≥ ${percentText(minCoverageBps)}`];
      const sinceAt = breachedAt(facility, "Coverage", lotId);
      if (isUnreported === true) return covenantRow(sheet, [...cells, "—"], [words.unreported], true, sinceAt);
      const notes = [words.reporting(reportingCount, gpuCount, leastReportingCount)];
      if (sinceAt !== undefined && coverageBps >= minCoverageBps) notes.unshift(words.cures.Coverage);
      const isAmiss = coverageBps < minCoverageBps || reportingCount < leastReportingCount;
      return covenantRow(sheet, [...cells, percentText(coverageBps)], notes, isAmiss, sinceAt);
    },
  );
  const cells = [words.country, countries.join(", ") || "—", "—"];
  const abroad = facility.breaches
    .filter(({ trigger }) => trigger === "Country")
    .map(({ subjectId, openedAt }) => covenantRow(sheet, cells, [words.abroad(subjectId)], true, openedAt));
  return [...coverage, ...(abroad.length > 0 ? abroad : [covenantRow(sheet, cells, [words.stay], false)])];
}
