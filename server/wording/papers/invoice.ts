import { utcText } from "../../protocol/calendar.ts";
import { downGpuSecOf } from "../../protocol/leasing/maintenance.ts";
import { epochOf, formatAssets, formatSigned, HOUR_SEC } from "../../protocol/units.ts";
import type { NumberedInvoice } from "../../schemas/invoices.ts";
import type { Invoice } from "../../schemas/leases.ts";
import { centOf, coinDigitCount, roundedParts, upToCents } from "../shownAmounts.ts";
import type { Booklet, BookletTable } from "./booklet.ts";
import { INVOICE_WORDS } from "./invoiceWords.ts";

// An invoice as a page and as a row of a table. The row keeps every digit, so that it adds up to what the chain has.

type Words = (typeof INVOICE_WORDS)["en"];

/** Where an invoice is paid and checked. */
export interface InvoicePlace {
  /** The portal's address, without a slash at its end. */
  readonly portalUrl: string;
  readonly chainId: string;
  readonly leases: string;
}

/** Anyone can make any number of small payments. Those beyond this count share one line. */
const MAX_RECEIPT_COUNT = 20;
/** More decimals than these need a wider column. */
const MAX_DIGIT_COUNT = 6;
const LABELLED = [1, 4.4];

/** The page that proves a period's last hour, and any other on request. A fee has no hours. */
export function proofPath(lotId: string, { untilAt }: Pick<Invoice, "untilAt">): string | undefined {
  return untilAt === null ? undefined : `/audit?lot=${lotId}&epoch=${epochOf(BigInt(untilAt)) - 1n}`;
}

export function invoiceBooklet(invoice: NumberedInvoice, place: InvoicePlace, language: "en" | "ja"): Booklet {
  const words = INVOICE_WORDS[language];
  const tables = [
    headTable(invoice, words),
    chargesTable(invoice, words),
    ...(invoice.kind === "Rent" ? [figuresTable(invoice, words)] : []),
    ...(invoice.state === "Paid" ? [] : [payingTable(invoice, place, words)]),
    proofTable(invoice, place, words),
  ];
  return {
    kind: words.kind,
    title: invoice.number,
    foot: `${invoice.number}   ${words.foot}`,
    datedOn: utcText(invoice.invoicedAt).slice(0, 10),
    parts: [tables],
  };
}

function headTable(invoice: NumberedInvoice, words: Words): BookletTable {
  const { fromAt, untilAt, gpuCount, modelName } = invoice;
  const party = (address: string, name: string | null, marked = words.selfDeclared) =>
    name === null ? address : `${marked(name)}\n${address}`;
  const money = (assets: string) => `${moneyText(invoice, assets)} (${invoice.currency ?? words.unlisted})`;
  const hardware = gpuCount === 0 ? modelName : `${gpuCount} × ${modelName}`;
  return {
    title:
      invoice.state === "Paid"
        ? words.paid(money(invoice.dueAssets))
        : words.toPay(money(invoice.leftAssets), utcText(invoice.dueAt)),
    lead: words.noTax,
    widths: LABELLED,
    rows: [
      [words.lessor, party(invoice.lessor, invoice.lessorName)],
      [words.lessee, party(invoice.lessee, invoice.lesseeName)],
      [words.payee, party(invoice.payee, invoice.payeeName, invoice.isPayeeFacility ? words.assigned : undefined)],
      [words.subject, words.lease(invoice.leaseId, invoice.lotId, hardware)],
      ...(fromAt === null || untilAt === null
        ? []
        : [[words.period, words.month(invoice.periodIndex + 1, utcText(fromAt), utcText(untilAt))]]),
      [words.issued, utcText(invoice.invoicedAt)],
      [words.due, utcText(invoice.dueAt)],
    ],
  };
}

type Line = readonly [label: string, assets: bigint];

function chargesOf(invoice: NumberedInvoice, words: Words): Line[] {
  const { periodSec, wholeSec, rateAssets } = invoice;
  if (invoice.kind !== "Rent")
    return [[invoice.isDamages === true ? words.damages : words.fee, BigInt(invoice.dueAssets)]];
  const fixed = periodSec === wholeSec ? words.rent : words.partRent(hoursText(periodSec), hoursText(wholeSec));
  const efficiency: Line[] = [
    [words.bonus, BigInt(invoice.bonusAssets)],
    [words.efficiencyCredit, -BigInt(invoice.excessCreditAssets)],
  ];
  return [
    [
      rateAssets === "0"
        ? fixed
        : words.metered(hoursText(invoice.allocatedGpuSec), exactMoney(invoice, BigInt(rateAssets))),
      BigInt(invoice.baseAssets) + BigInt(invoice.meteredAssets),
    ],
    [words.slaCredit(percentText(invoice.availabilityBps)), -BigInt(invoice.slaCreditAssets)],
    ...efficiency.filter(([, assets]) => assets !== 0n),
  ];
}

function paymentsOf({ receipts, lateFeeAssets }: NumberedInvoice, words: Words): Line[] {
  const lines = receipts.map(({ at, payer, ...paid }): Line => [
    payer === null ? words.paidFromEscrow(utcText(at)) : words.paidBy(utcText(at), payer),
    -BigInt(paid.paidAssets) - BigInt(paid.lateFeeAssets),
  ]);
  const later = lines.splice(MAX_RECEIPT_COUNT);
  if (later.length > 0) lines.push([words.laterPayments(later.length), later.reduce((sum, [, one]) => sum + one, 0n)]);
  return lateFeeAssets === "0" ? lines : [[words.lateFeesPaid, BigInt(lateFeeAssets)], ...lines];
}

/**
 * A total or a balance, rounded up to the currency's smallest coin. A hundredth of an unlisted token can be worth much,
 * so it stays exact.
 */
function shownOwed({ currency, assetDecimalCount }: NumberedInvoice, assets: string): bigint {
  return currency === null ? BigInt(assets) : upToCents(assets, assetDecimalCount, coinDigitCount(currency));
}

/** Rounds lines so that they lead from one balance to the next, as `shownOwed` gives them. */
function shownLines({ currency, assetDecimalCount }: NumberedInvoice, lines: Line[], openingAssets: bigint): Line[] {
  if (currency === null) return lines;
  const amounts = lines.map(([, assets]) => assets);
  const digitCount = coinDigitCount(currency);
  const raisedAssets = openingAssets + centOf(assetDecimalCount, digitCount) - 1n;
  const parts = roundedParts(amounts, assetDecimalCount, raisedAssets, digitCount);
  return lines.map(([label], place) => [label, parts[place]!]);
}

function chargesTable(invoice: NumberedInvoice, words: Words): BookletTable {
  const charges = chargesOf(invoice, words);
  const payments = paymentsOf(invoice, words);
  const dueAssets = BigInt(invoice.dueAssets);
  const lines: Line[] = [
    ...shownLines(invoice, charges, 0n),
    [words.total, shownOwed(invoice, invoice.dueAssets)],
    ...shownLines(invoice, payments, dueAssets),
  ];
  const digitCountIn = (some: Line[]) => Math.max(...some.map(([, assets]) => digitCountOf(invoice, assets)));
  const digitCount = digitCountIn(lines);
  const isRounded = digitCountIn([...charges, ...payments]) > digitCount;
  const row = ([label, assets]: Line) => [label, decimalText(assets, invoice.assetDecimalCount, digitCount)];
  return {
    title: words.charges,
    ...(isRounded && { lead: words.rounded }),
    widths: digitCount > MAX_DIGIT_COUNT ? [3, 2] : [3, 1],
    isFigure: (column) => column === 1,
    isSubtotal: (place) => place === charges.length,
    heads: [words.item, invoice.assetSymbol],
    rows: lines.map(row),
    total: row([words.left, shownOwed(invoice, invoice.leftAssets)]),
  };
}

function figuresTable(invoice: NumberedInvoice, words: Words): BookletTable {
  const { availableGpuSec, curtailedGpuSec, allocatedGpuSec, itEnergyWh, facilityEnergyWh } = invoice;
  const leasedGpuSec = BigInt(invoice.gpuCount) * BigInt(invoice.periodSec);
  const times = [leasedGpuSec, availableGpuSec, curtailedGpuSec, downGpuSecOf(invoice), allocatedGpuSec];
  const energies = [itEnergyWh, facilityEnergyWh].map((wh) => `${decimalText(BigInt(wh), 3, 0)} kWh`);
  return {
    title: words.figures,
    lead: words.figuresLead,
    widths: [4, 4, 4, 4, 4, 5, 5],
    isFigure: () => true,
    heads: words.figureHeads,
    rows: [[...times.map(hoursText), ...energies]],
  };
}

function payingTable(invoice: NumberedInvoice, { portalUrl }: InvoicePlace, words: Words): BookletTable {
  const { defaultAt } = invoice;
  const page = `${portalUrl}/lessee?lease=${invoice.leaseId}`;
  const late = words.lateFee(percentText(invoice.lateFeeBps));
  return {
    title: words.paying,
    lead: words.payingLead,
    widths: LABELLED,
    links: [page],
    rows: [
      [words.portal, page],
      [words.command, `rackbond lessee pay --lease ${invoice.leaseId} --invoice ${invoice.number}`],
      [words.late, defaultAt === null ? late : `${late}\n${words.defaultFrom(utcText(defaultAt))}`],
    ],
  };
}

function proofTable(
  invoice: NumberedInvoice,
  { portalUrl, chainId, leases }: InvoicePlace,
  words: Words,
): BookletTable {
  const { lotId, fromAt, untilAt } = invoice;
  const links: [string, string][] = [];
  if (fromAt !== null && untilAt !== null) {
    // The meters are cumulative, so the period begins with that of the hour before it.
    const range = `from=${epochOf(BigInt(fromAt)) - 1n}&to=${epochOf(BigInt(untilAt)) - 1n}`;
    links.push(
      [words.hourProof, portalUrl + proofPath(lotId, invoice)!],
      [words.meters, `${portalUrl}/v1/lots/${lotId}/meters?${range}&format=csv`],
    );
  }
  return {
    title: words.proof,
    widths: LABELLED,
    links: links.map(([, url]) => url),
    rows: [
      ...links,
      [words.transaction, invoice.transactionHash],
      [words.contract, words.onChain(leases, chainId)],
      [words.token, `${invoice.assetSymbol}, ${invoice.asset}`],
    ],
  };
}

/** A header, and a row for each invoice. Amounts are in whole tokens, credits are negative, and times are UTC. */
export function invoiceRows(invoices: readonly NumberedInvoice[], { portalUrl }: InvoicePlace): string[][] {
  type Cell = (invoice: NumberedInvoice) => string | null;
  const time = (at: string | null) => at && utcText(at).slice(0, 16);
  const money =
    (assetsOf: (invoice: NumberedInvoice) => bigint | string): Cell =>
    (one) =>
      formatSigned(String(assetsOf(one)), one.assetDecimalCount);
  const ofRent =
    (cell: Cell): Cell =>
    (one) =>
      one.kind === "Rent" ? cell(one) : null;
  const hours = (sec: bigint | string) => hoursText(sec).replaceAll(",", "");
  const columns: Record<string, Cell> = {
    Invoice: (one) => one.number,
    Kind: (one) => (one.kind === "Rent" ? "Rent" : one.isDamages === true ? "Damages" : "Termination fee"),
    State: (one) => one.state,
    "Issued (UTC)": (one) => time(one.invoicedAt),
    "Due (UTC)": (one) => time(one.dueAt),
    "Default from (UTC)": (one) => time(one.defaultAt),
    Lessor: (one) => one.lessorName,
    Lessee: (one) => one.lesseeName,
    Payee: (one) => one.payeeName,
    Currency: (one) => one.currency,
    Token: (one) => one.assetSymbol,
    Charge: money((one) => (one.kind === "Rent" ? BigInt(one.baseAssets) + BigInt(one.meteredAssets) : one.dueAssets)),
    "Service credit": money((one) => -BigInt(one.slaCreditAssets)),
    "Efficiency bonus": money((one) => one.bonusAssets),
    "Efficiency credit": money((one) => -BigInt(one.excessCreditAssets)),
    Total: money((one) => one.dueAssets),
    Paid: money((one) => one.paidAssets),
    "Still to pay": money((one) => one.leftAssets),
    "Late fees paid": money((one) => one.lateFeeAssets),
    "Last payment (UTC)": (one) => time(one.receipts.at(-1)?.at ?? null),
    Lease: (one) => one.leaseId,
    Lot: (one) => one.lotId,
    Model: (one) => one.modelName,
    GPUs: ofRent((one) => String(one.gpuCount)),
    "From (UTC)": (one) => time(one.fromAt),
    "Until (UTC)": (one) => time(one.untilAt),
    "Availability (%)": ofRent((one) => formatAssets(BigInt(one.availabilityBps), 2)),
    "Available GPU-hours": ofRent((one) => hours(one.availableGpuSec)),
    "Excused GPU-hours": ofRent((one) => hours(one.curtailedGpuSec)),
    "Down GPU-hours": ofRent((one) => hours(downGpuSecOf(one))),
    "Used GPU-hours": ofRent((one) => hours(one.allocatedGpuSec)),
    "Rate per GPU-hour": ofRent(money((one) => one.rateAssets)),
    "IT energy (kWh)": ofRent((one) => formatAssets(BigInt(one.itEnergyWh), 3)),
    "Site energy (kWh)": ofRent((one) => formatAssets(BigInt(one.facilityEnergyWh), 3)),
    "Lessor address": (one) => one.lessor,
    "Lessee address": (one) => one.lessee,
    "Payee address": (one) => one.payee,
    "Token address": (one) => one.asset,
    Transaction: (one) => one.transactionHash,
    Proof: ofRent((one) => portalUrl + proofPath(one.lotId, one)!),
    PDF: (one) => `${portalUrl}/v1/invoices/${one.number}.pdf`,
    Note: () => "Not a tax invoice",
  };
  return [Object.keys(columns), ...invoices.map((one) => Object.values(columns).map((cell) => cell(one) ?? ""))];
}

/** The decimals that show an amount exactly, and at least those of its currency's coins. */
function digitCountOf({ assetDecimalCount, currency }: NumberedInvoice, assets: bigint): number {
  const [, fraction = ""] = formatSigned(String(assets), assetDecimalCount).split(".");
  return Math.max(fraction.length, coinDigitCount(currency));
}

/** The total or the balance of an invoice, with its token. */
export function moneyText(invoice: NumberedInvoice, assets: string): string {
  return exactMoney(invoice, shownOwed(invoice, assets));
}

function exactMoney(invoice: NumberedInvoice, assets: bigint): string {
  return `${decimalText(assets, invoice.assetDecimalCount, digitCountOf(invoice, assets))} ${invoice.assetSymbol}`;
}

function decimalText(units: bigint, decimalCount: number, digitCount: number): string {
  const [whole = "", fraction = ""] = formatSigned(String(units), decimalCount).split(".");
  const grouped = whole.replace(/\B(?=(\d{3})+$)/g, ",");
  return digitCount === 0 ? grouped : `${grouped}.${fraction.padEnd(digitCount, "0")}`;
}

/** Seconds as hours. Four decimals tell every second from the next. */
function hoursText(sec: bigint | string): string {
  return decimalText((BigInt(sec) * 10_000n + HOUR_SEC / 2n) / HOUR_SEC, 4, 4).replace(/\.?0{1,4}$/, "");
}

function percentText(bps: number): string {
  return `${decimalText(BigInt(bps), 2, 2)} %`;
}
