import { max, sum } from "../../../protocol/bigints.ts";
import { yearDaysOf } from "../../../protocol/calendar.ts";
import { SCHEDULED_STATES } from "../../../protocol/deal.ts";
import { downGpuSecOf } from "../../../protocol/leasing/maintenance.ts";
import { counted } from "../../../protocol/plural.ts";
import { availabilityBpsOf } from "../../../protocol/telemetry/availability.ts";
import { BPS, HOUR_SEC, WAD } from "../../../protocol/units.ts";
import type { Invoice } from "../../../schemas/leases.ts";
import { ACCENT, INK } from "../../../wording/papers/pdfRows.ts";
import { percentDownText, percentExactText, percentUpText } from "../../../wording/ratios.ts";
import { decimalText, roundedParts } from "../../../wording/shownAmounts.ts";
import { isStale, valueOf } from "./covenants.ts";
import { MILLION, SENIOR_STEPS, type Balance, type Waterfall, type WaterfallLine } from "./money.ts";
import { countText, dateText, dayText, millionthsText, rateText, shortened, type Paper } from "./paper.ts";
import { bad, below, bold, GOLD, pale, type Row, type Sheet, type Text } from "./sheet.ts";

// The report's first page: what holders were paid, where the rent went, and the invoices behind it.

const GREY = "#aab3bc";
const BAR = { x: 211, width: 116 };
/** Further invoices share one row. */
const INVOICE_ROW_COUNT = 6;

export function writeTranches(sheet: Sheet, paper: Paper): void {
  const { report, facility, money, firstDay, lastDay, tranche, amount } = paper;
  const hasIssue = money.tranches.some(({ whole }) => whole.issued !== 0n);
  const widths = hasIssue ? [97, 60, 60, 64, 58, 58, 54, 64] : [117, 70, 72, 62, 62, 62, 70];
  const headsOf = (first: string, balance: string, issue: string) => [
    first,
    `${balance}, ${firstDay}`,
    ...(hasIssue ? [issue] : []),
    "Interest or payout",
    "Principal",
    "Total paid",
    "Written off",
    `${balance}, ${lastDay}`,
  ];
  const cellsOf = (of: Balance, text: (units: bigint) => string, isShare = false): Text[] => [
    text(of.start),
    ...(hasIssue ? [isShare ? "" : text(of.issued)] : []),
    text(of.income),
    text(of.principal),
    bold(text(of.income + of.principal)),
    of.loss > 0n ? bad(text(of.loss)) : text(of.loss),
    isShare ? bold(text(of.end)) : text(of.end),
  ];
  const rows = money.tranches.map(({ whole }, classIndex): Row => {
    const { symbol, couponBps, floating } = report.classes[classIndex]!;
    const rate =
      couponBps === 0 && !floating ? "" : `, ${rateText(floating?.rateE7 ?? (couponBps + facility.marginBps) * 1000)}`;
    return {
      cells: [[bold(tranche(classIndex)), pale(` ${shortened(symbol, 20)}${rate}`)], ...cellsOf(whole, amount)],
    };
  });
  const added = (name: keyof Balance) => [name, sum(money.tranches.map(({ whole }) => whole[name]))];
  const total = Object.fromEntries((Object.keys(money.tranches[0]!.whole) as (keyof Balance)[]).map(added)) as Balance;
  sheet.heading("What holders were paid");
  sheet.table({
    widths,
    heads: headsOf("Whole tranche", "Balance", "Subscribed"),
    rows: [...rows, { cells: ["Total", ...cellsOf(total, amount)], isTotal: true }],
  });
  sheet.y += 5;
  sheet.table({
    widths,
    heads: headsOf("One share", "Factor", ""),
    rows: money.tranches.flatMap(({ share }, classIndex) => {
      const count = decimalText(BigInt(facility.classes[classIndex]!.totalShares), report.assetDecimalCount, 0);
      const name = [bold(tranche(classIndex)), pale(` ${count} shares`)];
      return share === null ? [] : { cells: [name, ...cellsOf(share, millionthsText, true)] };
    }),
  });
  sheet.note("Your shares × the factor = your principal still outstanding.", marksText(paper));
}

function marksText(paper: Paper): string {
  const prices = valueOf(paper.end);
  if (prices === undefined) return "No value of the shares is known.";
  const marks = paper.report.classes.map(({ classIndex, exitPriceWad }) => {
    const isKnown = exitPriceWad !== null && prices.classes[classIndex]!.isUnknown !== true;
    const mark = isKnown ? millionthsText((BigInt(exitPriceWad) * MILLION + WAD / 2n) / WAD) : "not known";
    return `${paper.tranche(classIndex)} ${mark}`;
  });
  const when = `${dateText(prices.computedAt)}${isStale(paper) ? ", which is out of date" : ""}`;
  return `After safety discounts, the appraisal of ${when}, valued a share at: ${marks.join(", ")}. Nobody has to trade at these values.`;
}

export function writeWaterfalls(sheet: Sheet, paper: Paper): void {
  const { money, amount, firstDay, lastDay } = paper;
  if (money.waterfalls.length === 0) return;
  sheet.heading("Where the rent went", "Each line is paid in full before the next gets anything.");
  for (const [place, waterfall] of money.waterfalls.entries()) {
    const { payment, fromAt } = waterfall.date;
    const rows = waterfallRows(sheet, paper, waterfall);
    if (place > 0 && !sheet.makeRoom(Math.min(300, 25 + 17 * rows.length))) sheet.y += 5;
    sheet.table({
      widths: [209, 120, 58, 62, 66],
      heads: [dateText(payment.dueAt) + (fromAt === null ? ", closing payment" : ""), "", "Due", "Paid", "Left"],
      rows,
    });
  }
  const accounts = Object.values(money.accounts);
  const [start, end] = [sum(accounts.map((one) => one.start)), sum(accounts.map((one) => one.end))];
  const place = end > 0n && end === money.accounts.reserve.end ? ", all of it in the reserve" : "";
  const [soldCount, addedCount] = [paper.sales.length, paper.events.filter(({ name }) => name === "Pledged").length];
  sheet.note(
    `The facility’s own cash was ${amount(start)} on ${firstDay} and ${start === end ? "" : `${amount(end)} `}on ${lastDay}${place}.`,
    soldCount + addedCount === 0 && "No lot was bought or sold.",
    addedCount > 0 && `It added ${counted(addedCount, "lot")}.`,
    soldCount > 0 && `It sold ${counted(soldCount, "lot")}.`,
  );
}

function waterfallRows(sheet: Sheet, paper: Paper, { date, sources, lines }: Waterfall): Row[] {
  const { amount } = paper;
  const whole = sum(Object.values(sources));
  const bar = (from: bigint, assets: bigint, color: string) => (y: number) => {
    const scaled = (units: bigint) => (BAR.width * Number(units)) / Number(whole);
    if (assets > 0n) sheet.box(BAR.x + scaled(from), y + 1, Math.max(0.8, scaled(assets)), 8, color);
  };
  let left = 0n;
  const rows: Row[] = [];
  for (const [name, assets] of [
    ["Rent collected", sources.rent],
    ["From the principal account", sources.principal],
    ["From the reserve", sources.reserve],
    ["From cash held back", sources.trapped],
  ] as const) {
    if (assets === 0n && rows.length > 0) continue;
    const label = [bold(name), rows.length > 0 && pale(`  ${amount(assets)}`)];
    rows.push({ cells: [label, "", "", "", bold(amount(left + assets))], draw: bar(left, assets, INK) });
    left += assets;
  }
  const shown = lines.filter(
    ({ kind, paid, unpaid }) => paid + unpaid > 0n || !["FeeExcess", "Turbo", "Refill", "Recourse"].includes(kind),
  );
  for (const [place, line] of shown.entries()) {
    const { kind, paid, unpaid } = line;
    const [name, hint] = lineWords(paper, date, line);
    const look = (text: string) => (unpaid > 0n ? bad(text) : text);
    const color = kind === "Residual" ? GOLD : SENIOR_STEPS.includes(kind) ? ACCENT : GREY;
    left -= paid;
    const due = kind === "Residual" ? pale("–") : amount(paid + unpaid);
    const label = [pale(`${place + 1}${place < 9 ? "   " : " "}`), look(name), pale(`  ${hint}`)];
    rows.push({ cells: [label, "", due, look(amount(paid)), amount(left)], draw: bar(left, paid, color) });
  }
  return [...rows, { cells: ["Paid out", "", "", amount(whole)], isTotal: true }];
}

/** A line's name, and a hint at how its amount arose. */
function lineWords(paper: Paper, date: Waterfall["date"], line: WaterfallLine): [name: string, hint: string] {
  const { kind, subjectIndex, paid, unpaid } = line;
  const tranche = paper.tranche(subjectIndex);
  switch (kind) {
    case "Fee":
    case "FeeExcess": {
      const { payee, collectionsBps } = paper.fees[subjectIndex]!;
      const isShare = collectionsBps !== "0";
      const name = isShare && paper.lots.some(({ operator }) => operator === payee) ? "Running costs" : "Fee";
      if (kind === "FeeExcess") return [`${name} above the cap`, paper.party(payee)];
      return [name, paper.party(payee) + (isShare ? `, ${percentExactText(BigInt(collectionsBps))} of rent` : "")];
    }
    case "Interest": {
      const rate = date.rates[subjectIndex];
      const year = yearDaysOf(paper.facility.classes[subjectIndex]!.dayCount);
      const hint = rate ? `${rateText(rate.rateE7)} for ${counted(rate.dayCount, "day")} of ${year}` : "";
      return [`${tranche} interest`, hint + (rate && date.behindIndexes.includes(subjectIndex) ? " + arrears" : "")];
    }
    case "Principal": {
      const isByPlan = date.fromAt !== null && SCHEDULED_STATES.includes(date.state);
      const hint = date.payment.prepaidAssets === "0" ? "by schedule" : "by schedule, and prepaid";
      return [`${tranche} principal`, isByPlan ? hint : "all of it is due"];
    }
    case "Turbo":
      return [`${tranche} principal`, "repaid early"];
    case "Reserve":
      return ["Refill of the reserve", paid + unpaid === 0n ? "already full" : "up to its target"];
    case "Trap":
      return [
        "Cash held back",
        date.state === "CashTrap" ? "a covenant is in breach" : paid > 0n ? "" : "no covenant in breach",
      ];
    case "Refill":
      return ["Refill of the principal account", "for what it lent"];
    case "Recourse":
      return ["Operators", "from the prices of their lots"];
    case "Residual":
      return ["Equity", "what is left"];
  }
}

export function writeInvoices(sheet: Sheet, paper: Paper): void {
  const { amount, coins } = paper;
  const invoices = paper.invoices.toSorted((a, b) => Number(b.leftAssets !== "0") - Number(a.leftAssets !== "0"));
  const periods = invoices.flatMap(({ fromAt, untilAt }) =>
    fromAt === null ? [] : [[+fromAt, +untilAt! - 1] as const],
  );
  const [fromAt, untilAt] = [Math.min(...periods.map(([at]) => at)), Math.max(...periods.map(([, at]) => at))];
  const period = periods.length > 0 && `, for ${dayText(String(fromAt))} to ${dayText(String(untilAt))}`;
  sheet.heading(
    "Invoices against the meters",
    invoices.length > 0 && [counted(invoices.length, "invoice"), period],
    90,
  );
  if (invoices.length === 0) {
    sheet.note("None.", relatedText(paper));
    return;
  }
  const shownCount = invoices.length > INVOICE_ROW_COUNT + 1 ? INVOICE_ROW_COUNT : invoices.length;
  const groups = [...invoices.slice(0, shownCount).map((one) => [one]), invoices.slice(shownCount)].filter(
    (own) => own.length > 0,
  );
  const totalOf = (own: readonly Invoice[], name: `${"slaCredit" | "due" | "paid"}Assets` | "availableGpuSec") =>
    sum(own.map((one) => BigInt(one[name])));
  const [credits, dues, paids] = (["slaCreditAssets", "dueAssets", "paidAssets"] as const).map((name) =>
    coins.parts(groups.map((own) => totalOf(own, name))),
  ) as [bigint[], bigint[], bigint[]];
  const hours = roundedParts(
    groups.map((own) => (totalOf(own, "availableGpuSec") * 100n) / HOUR_SEC),
    2,
    0n,
    0,
  ).map((count) => count / 100n);
  const uptimeOf = (own: readonly Invoice[]) => {
    const bps = availabilityBpsOf({
      availableGpuSec: totalOf(own, "availableGpuSec"),
      owedGpuSec: sum(own.map(owedGpuSec)),
    });
    return bps === null ? "–" : percentDownText(own.length === 1 ? own[0]!.availabilityBps : bps);
  };
  const rows = groups.map((own, place): Row => {
    const isPaid = own.every(({ leftAssets }) => leftAssets === "0");
    const isLate = own.some(({ leftAssets, dueAt }) => leftAssets !== "0" && BigInt(dueAt) < paper.asOfAt);
    const paid = amount(paids[place]!);
    const due = own.length === 1 && !isPaid && below(`due ${dayText(own[0]!.dueAt)}`);
    const [name, promised, rent] = own.length > 1 ? [`${own.length} further invoices`] : invoiceWords(paper, own[0]!);
    const owed = sum(own.map(owedGpuSec));
    const available = owed === 0n ? "–" : [countText(hours[place]!), below(`of ${countText(owed / HOUR_SEC)}`)];
    const figures = [amount(credits[place]!), amount(dues[place]!), [isLate ? bad(paid) : paid, due]];
    return { cells: [name, available, bold(uptimeOf(own)), promised, rent, ...figures] };
  });
  const totals = [credits, dues, paids].map((column) => amount(sum(column)));
  sheet.table({
    widths: [92, 70, 44, 44, 95, 52, 59, 59],
    wordColumns: [4],
    heads: ["Lessee", "GPU-hours available", "Uptime", "Promised", "Rent", "Downtime cut", "Invoiced", "Paid"],
    rows: [
      ...rows,
      {
        cells: [
          "Total",
          sum(invoices.map(owedGpuSec)) === 0n ? "–" : countText(sum(hours)),
          uptimeOf(invoices),
          "",
          "",
          ...totals,
        ],
        isTotal: true,
      },
    ],
  });
  sheet.note(...downtimeTexts(paper));
  const byLessee = Map.groupBy(invoices, ({ leaseId }) => paper.lease(leaseId).lessee);
  const largest = [...byLessee.values()].map((own) => totalOf(own, "dueAssets")).reduce(max);
  const share =
    largest > 0n && (200n * largest + totalOf(invoices, "dueAssets")) / (2n * totalOf(invoices, "dueAssets"));
  sheet.paragraph(
    [
      share !== false && bold(`One lessee was invoiced ${share}% of the rent. `),
      pale(relatedText(paper), " Names are self-declared."),
    ],
    0,
  );
}

/** The GPU time that an invoice's lot had to be available. */
function owedGpuSec(invoice: Invoice): bigint {
  return BigInt(invoice.availableGpuSec) + downGpuSecOf(invoice);
}

/** The cells for an invoice's lessee, its promised uptime and its kind of rent. */
function invoiceWords({ lease, lessee, report, amount }: Paper, invoice: Invoice): Text[] {
  const { lotId, pricing, sla } = lease(invoice.leaseId);
  const name = bold(lessee(invoice.leaseId));
  if (invoice.kind !== "Rent") return [[name, below(`Lot ${lotId}`)], "–", invoice.isDamages ? "Damages" : "Exit fee"];
  const hours = BigInt(invoice.allocatedGpuSec) / HOUR_SEC;
  const rate = decimalText(BigInt(invoice.rateAssets), report.assetDecimalCount);
  const rent =
    pricing === "TakeOrPay"
      ? [
          "Fixed",
          below(`${amount(invoice.baseAssets)} ${invoice.periodSec === invoice.wholeSec ? "a month" : "for a part"}`),
        ]
      : [pricing === "Metered" ? "By use" : "By use, indexed", below(`${countText(hours)} hours × ${rate}`)];
  return [
    [name, below(`Lot ${lotId}, ${counted(invoice.gpuCount, "GPU")}`)],
    sla.length === 0 ? "None" : percentDownText(Math.max(...sla.map((step) => step.availabilityBps))),
    rent,
  ];
}

/** What downtime costs, if all leases agree on that, and the lot that was down the longest. */
function downtimeTexts({ invoices, lease }: Paper): Text[] {
  const rents = invoices.filter(({ kind }) => kind === "Rent");
  const rules = new Set(
    rents.map(({ leaseId }) =>
      lease(leaseId)
        .sla.map(({ availabilityBps, creditBps }, place) => {
          const [limit, cut] = [percentExactText(availabilityBps), percentExactText(creditBps)];
          return place === 0 ? `Uptime under ${limit} cuts the rent by ${cut}` : `under ${limit}, by ${cut}`;
        })
        .join("; "),
    ),
  );
  const [worst] = rents.toSorted((a, b) => Number(downGpuSecOf(b) - downGpuSecOf(a)));
  const [rule] = rules;
  const texts = [
    rules.size === 1 && rule !== "" && `${rule}.`,
    rents.some((one) => owedGpuSec(one) === 0n) && "Uptime is not known where no hour of the period was measured.",
  ];
  if (worst === undefined || downGpuSecOf(worst) === 0n) return texts;
  const { lotId, sla } = lease(worst.leaseId);
  const allowed = (owedGpuSec(worst) * (BPS - BigInt(Math.max(0, ...sla.map((step) => step.availabilityBps))))) / BPS;
  const down = `Lot ${lotId} was down for ${countText((downGpuSecOf(worst) + HOUR_SEC - 1n) / HOUR_SEC)} GPU-hours`;
  return [...texts, `${down}${sla.length === 0 ? "" : `, where ${countText(allowed / HOUR_SEC)} are allowed`}.`];
}

function relatedText({ report: { relatedPartyBps } }: Paper): string {
  return `${relatedPartyBps === 0 ? "No rent" : `${percentUpText(relatedPartyBps)} of all rent`} so far came from a declared related party.`;
}
