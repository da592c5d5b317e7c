import { stringify } from "csv-stringify/sync";

import type { Arrears, ArrearsPart } from "../schemas/facilities.ts";
import type { MonthlyReport } from "../schemas/reports.ts";
import type { Workout } from "../schemas/workout.ts";
import { utcText } from "../protocol/calendar.ts";
import { formatSigned } from "../protocol/units.ts";
import { EFFICIENCY_NAME, efficiencyNote } from "../wording/efficiency.ts";
import { energySections } from "../wording/energyLines.ts";
import { HOLDER_WORDS, workoutEventName } from "../wording/holderNotes.ts";
import { coverText } from "../wording/ratios.ts";
import { timeCell } from "./tables/listTable.ts";
import { openWorkbook, type Cell } from "./tables/workbook.ts";

// A monthly report as lines that people read: in whole tokens, percent and UTC. The CSV and the workbook show them.
// Programs look up their titles and items, so those never change.

/** One figure of a report. */
export interface ReportLine {
  readonly item: string;
  readonly value: string;
  readonly unit: string;
}

export interface ReportSection {
  readonly title: string;
  readonly lines: readonly ReportLine[];
}

/** All figures of a report, section by section. */
export function sectionsOf(report: MonthlyReport): ReportSection[] {
  const { assetSymbol, assetDecimalCount, arrears, cover, cash, invoices, telemetry, value, marginBps = 0 } = report;
  const money = (item: string, assets: string | null): ReportLine => ({
    item,
    unit: assets === null ? "" : assetSymbol,
    value: assets === null ? "none" : formatSigned(assets, assetDecimalCount),
  });
  const percent = (item: string, bps: number | null): ReportLine => ({
    item,
    unit: bps === null ? "" : "%",
    value: bps === null ? "none" : (bps / 100).toFixed(2),
  });
  const plain = (item: string, text: string, unit = ""): ReportLine => ({ item, value: text, unit });
  const owed = (item: string, assets: string, sinceAt: string) => [
    money(item, assets),
    plain(`${item} since`, utcText(sinceAt)),
  ];
  const arrearsSection = ({ totalAssets, sinceAt, parts }: Arrears): ReportSection => ({
    title: "Arrears",
    lines: [
      ...owed("In arrears", totalAssets, sinceAt),
      ...parts.flatMap((part) => owed(partName(part, report), part.assets, part.sinceAt)),
    ],
  });
  const dated = (item: string, at: string | null = null) => (at === null ? [] : [plain(item, utcText(at))]);
  const workoutLines = ({ standstill, lowDscr, unwindableAt, unwoundAt, workoutEvents }: Workout) => [
    ...workoutEvents.flatMap((event) => [
      ...dated(workoutEventName(event, HOLDER_WORDS.en), event.at),
      ...(event.assets === undefined ? [] : [money("Paid to the facility for it", event.assets)]),
    ]),
    ...dated("Standstill until", standstill?.untilAt),
    ...dated("Low DSCR: cure period ends", lowDscr?.cureUntilAt),
    ...dated("Can be unwound from", unwindableAt),
    ...dated("Without collateral since", unwoundAt),
  ];
  const workout = report.workout === undefined ? [] : workoutLines(report.workout);
  return [
    ...(arrears === null ? [] : [arrearsSection(arrears)]),
    ...(workout.length === 0 ? [] : [{ title: "Workout", lines: workout }]),
    {
      title: "Facility",
      lines: [
        plain("State", arrears === null ? report.state : `${report.state}, in arrears`),
        ...(arrears === null ? [plain("In arrears", "none")] : []),
        ...(report.ownership === undefined ? [] : [plain("Kind of deal", report.ownership)]),
        cover === null
          ? plain("Debt service cover", "none")
          : plain("Debt service cover", coverText(cover.ratioBps, "bare"), "×"),
        plain("Payment dates in the cover", String(cover?.paymentCount ?? 0)),
        percent("Loan to value (exit)", report.ltvBps),
        percent("Rent from related parties", report.relatedPartyBps),
        plain("Covenants in breach", breachesText(report)),
        ...(report.energy?.comparison?.isOverFee ? [plain("Operating costs", "above the fee")] : []),
        money("Reserve", report.reserveAssets),
        money("Reserve target", report.reserveTargetAssets),
        money("Trapped", report.trappedAssets),
        money("Net asset value (exit)", value.exitAssets),
        money("Net asset value (entry)", value.entryAssets),
        plain("Valued", value.computedAt === null ? "none" : utcText(value.computedAt), ""),
      ],
    },
    {
      title: "Cash",
      lines: [
        money("At the start", cash.startAssets),
        money("Rent collected", cash.rentAssets),
        money("Raised and sold, less drawn", cash.otherAssets),
        money("Fees paid", negative(cash.feesAssets)),
        money("Paid to the classes", negative(cash.classesAssets)),
        money("At the end", cash.endAssets),
      ],
    },
    ...report.classes.map((each) => ({
      title: `Class ${each.symbol}: ${each.name}`,
      lines: [
        ...(each.couponBps === 0 ? [] : [percent(each.floating ? "Spread" : "Coupon", each.couponBps + marginBps)]),
        ...(each.floating
          ? [
              plain("Index", each.floating.index),
              plain("Rate at the end", (each.floating.rateE7 / 1e5).toFixed(5), "%"),
            ]
          : []),
        money("Outstanding at the start", each.startAssets),
        money("Interest due", each.interestDueAssets),
        money("Interest paid", each.interestPaidAssets),
        money("Principal paid", each.principalPaidAssets),
        money("Written off", each.lossAssets),
        money("Outstanding at the end", each.endAssets),
        plain("Pool factor", ratioText(each.endPoolFactorWad)),
        plain("Price (exit)", each.exitPriceWad === null ? "none" : ratioText(each.exitPriceWad)),
        money("Claimed by holders", each.claimedAssets),
      ],
    })),
    {
      title: "Rent",
      lines: [
        plain("Invoices", String(invoices.invoiceCount)),
        money("Invoiced", invoices.invoicedAssets),
        money("Service credits given", invoices.slaCreditAssets),
        money("Paid of these invoices", invoices.paidAssets),
        money("Overdue at the end", invoices.overdueAssets),
      ],
    },
    ...(telemetry === null ? [] : [meteredSection(telemetry)]),
    ...(report.energy === undefined ? [] : energySections(report.energy, report)),
  ];
}

function partName({ kind, subjectIndex }: ArrearsPart, { classes }: MonthlyReport): string {
  return kind === "Fee" ? `Fee ${subjectIndex + 1}` : `${kind} of ${classes[subjectIndex]?.symbol ?? subjectIndex}`;
}

function meteredSection(telemetry: NonNullable<MonthlyReport["telemetry"]>): ReportSection {
  const percent = (item: string, bps: number) => ({ item, value: (bps / 100).toFixed(2), unit: "%" });
  const hours = (gpuSec: string) => String(BigInt(gpuSec) / 3600n);
  const note = efficiencyNote(telemetry, "en");
  return {
    title: telemetry.isFinal ? "Meters" : "Meters (not all final)",
    lines: [
      { item: "GPUs", value: telemetry.gpuCount, unit: "" },
      { item: "GPU-hours available", value: hours(telemetry.availableGpuSec), unit: "h" },
      percent("Allocated", telemetry.allocationBps),
      percent("SM active", telemetry.smActiveBps),
      { item: "Energy of the site", value: (Number(telemetry.facilityEnergyWh) / 1e6).toFixed(3), unit: "MWh" },
      { item: "Average power", value: (Number(telemetry.averagePowerW) / 1e3).toFixed(2), unit: "kW" },
      { item: "PUE", value: (telemetry.pueE4 / 1e4).toFixed(3), unit: "" },
      percent("Carbon-free energy", telemetry.cfeBps),
      { item: "Carbon intensity", value: telemetry.gCO2ePerKWh, unit: "gCO2e/kWh" },
      { item: EFFICIENCY_NAME.en, value: telemetry.activeGpuHoursPerMWh ?? "not known", unit: "" },
      ...(note === undefined ? [] : [{ item: `${EFFICIENCY_NAME.en}: note`, value: note, unit: "" }]),
    ],
  };
}

/** A report as CSV: a line for each figure, with its section. */
export function reportCsv(report: MonthlyReport): string {
  const rows = sectionsOf(report).flatMap(({ title, lines }) =>
    lines.map(({ item, value, unit }) => [report.month, title, item, value, unit]),
  );
  const safe = rows.map((row) => row.map((cell) => (/^[=+@\t\r]|^-\D/.test(cell) ? `'${cell}` : cell)));
  return stringify([["month", "section", "item", "value", "unit"], ...safe], { record_delimiter: "\r\n" });
}

/** A report as an Excel workbook, with the lines of the CSV. Figures are numbers and can be added up. */
export function reportWorkbook(report: MonthlyReport): Buffer {
  const columns = Object.entries({ Month: 12, Section: 36, Item: 32, Value: 26, Unit: 12 });
  const workbook = openWorkbook([{ name: "Report", columns: columns.map(([title, width]) => ({ title, width })) }]);
  for (const { title, lines } of sectionsOf(report))
    for (const { item, value, unit } of lines) workbook.add(0, [report.month, title, item, valueCell(value), unit]);
  return workbook.end();
}

function valueCell(value: string): Cell {
  if (/^-?\d+(\.\d+)?$/.test(value)) return { number: value, format: value.includes(".") ? "#,##0.00####" : "#,##0" };
  return /^\d{4}-\d\d-\d\d \d\d:\d\d UTC$/.test(value) ? timeCell(String(Date.parse(value) / 1000), 1) : value;
}

function breachesText({ breaches }: MonthlyReport): string {
  if (breaches.length === 0) return "none";
  return breaches
    .map(({ trigger, subjectId }) => (subjectId === "0" ? trigger : `${trigger} of lot ${subjectId}`))
    .join(", ");
}

function negative(assets: string): string {
  return assets === "0" ? "0" : `-${assets}`;
}

function ratioText(wad: string): string {
  return (Number(wad) / 1e18).toFixed(6);
}
