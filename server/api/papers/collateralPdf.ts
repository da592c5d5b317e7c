import { exactText } from "../../audit/exactAmounts.ts";
import { pdfFile } from "../../base/pdfFile.ts";
import { utcText } from "../../protocol/calendar.ts";
import { dayText, type PaperCell, type PaperRow, type PaperTable } from "../../readmodel/audit/paperTable.ts";
import type { CollateralReport } from "../../readmodel/collateral/report.ts";
import { WARNINGS } from "../../readmodel/collateral/summary.ts";
import { FIGURES, LOST_TIME, NOT_CERTIFIED } from "../../readmodel/collateral/tables.ts";
import type { BookletChart, BookletTable } from "../../wording/papers/booklet.ts";
import { unprintableNote } from "../../wording/papers/bookletPdf.ts";
import { FOREIGN } from "../../wording/papers/letters.ts";

/** The workbook has the rest of a longer table. */
const MOST_ROW_COUNT = 100;
/** The sample's columns that fit an upright page, with their widths. */
const SAMPLE_WIDTHS = {
  Draw: 0.9,
  "Hour (UTC)": 2.4,
  Lot: 0.7,
  GPU: 6.4,
  "Available (s)": 1.6,
  "Energy (Wh)": 1.2,
  Result: 2,
  Host: 2,
};
/** A loan's table of values is too wide for a page, so these columns form a table of their own. */
const HOST_WIDTHS = { Host: 4, Site: 2.4, Commissioned: 1.9, Model: 3.4, Serial: 2.2, GPUs: 0.9 };
/** The items of a loan's summary that leave the first page to its amounts. */
const DETAILS = /^(Reference|Period|Value|Debt|Excess|Deficiency|Renamed |Checks|Last |Previous )/;

const RELIANCE = 'One party keeps this record. See "What this report proves, and what it does not".';
const SIGNATURE: BookletTable = {
  title: "Certification",
  lead: "The undersigned officer certifies for the borrower that this certificate is true and complete as of its date. Where the loan agreement defines eligibility or value otherwise, the agreement governs.",
  widths: [2, 2, 1],
  rows: [["\n\nName and title", "\n\nSignature", "\n\nDate"]],
};

/** The collateral report as a PDF whose first page stands alone. */
export async function collateralPdf(report: CollateralReport): Promise<Buffer> {
  const { name, fromDay, toDay, asOfAt, isFinal, exceptionCount, figures, assetDecimalCount } = report;
  const table = (wanted: string) => report.tables.find((one) => one.name === wanted)!;
  const print = (one: PaperTable) => printed(one, assetDecimalCount);
  const shown = (wanted: string) => print(table(wanted));
  const filled = (...names: string[]) => names.filter((one) => table(one).rows.length > 0).map(shown);
  const isLoan = report.tables.some((one) => one.name === "change");
  const resized = (wanted: string, widths: Record<string, number | undefined>, keepsRest = false) => {
    const columns = table(wanted).columns.map(({ title, width }) => ({
      title,
      width: keepsRest && !(title in widths) ? width : widths[title],
    }));
    return { ...table(wanted), columns };
  };
  const summary = shown("summary");
  const {
    top = [],
    first = [],
    details = [],
  } = Object.groupBy(summary.rows, ([item]) => {
    if (WARNINGS.includes(item)) return "top";
    return isLoan && DETAILS.test(item!) ? "details" : "first";
  });
  const warnings = [
    ...top.map((row) => row.join(": ")),
    ...(isFinal ? [] : ["Provisional: not all hours of the period are reported and final yet."]),
    ...(exceptionCount === 0 ? [] : [`Exceptions: ${exceptionCount}. See the checks below.`]),
  ];
  const marks = [...top.map(([item]) => item!.toLowerCase()), ...(isFinal ? [] : ["provisional"])];
  const signature = marks.includes("draft") || figures.amounts === null ? [] : [SIGNATURE];
  const parties = { title: "Loan and fleet", lead: RELIANCE, widths: summary.widths, rows: first };
  const opening = isLoan
    ? [
        [headlineOf(report, shown("certificate")), ...filled("change"), shown("certificate"), parties, ...signature],
        [
          ...filled("ineligible", "movements", "replacements", "renamings"),
          { ...summary, rows: details },
          shown("limits"),
        ],
        [
          print({
            ...resized("values", HOST_WIDTHS),
            title: "Pledged hosts",
            lead: "As declared.",
            rows: table("values").rows.slice(0, -1),
          }),
          print(resized("values", { Host: 4, Site: undefined, Commissioned: undefined }, true)),
          ...["hosts", "gpus"].map(shown),
        ],
      ]
    : [
        [{ ...summary, rows: first }, shown("certificate"), shown("limits"), ...signature],
        ["lots", "values", "replacements", "gpus"].map(shown),
      ];
  // The font for other scripts is wider.
  const size = JSON.stringify(["summary", "lots"].map(shown)).search(FOREIGN) < 0 ? 8 : 7;
  return await pdfFile(
    {
      kind: isLoan ? "Borrowing-base certificate and collateral report" : "Collateral report",
      title: `${name}, ${fromDay} to ${toDay}`,
      notes: [
        { text: `As of ${utcText(asOfAt)}. Amounts in ${isLoan ? figures.currency : "US dollars"}.` },
        ...warnings.map((text) => ({ text, isWarning: true })),
      ],
      foot: [`Collateral report, ${fromDay} to ${toDay}`, ...marks.filter((mark) => mark !== "warning")].join(", "),
      datedOn: dayText(asOfAt),
      parts: [
        ...opening,
        [{ ...shown("use"), charts: chartsOf(table("days"), isLoan) }, shown("coverage")],
        report.tables.filter((one) => one.name.startsWith("plan")).map(print),
        [print(resized("sample", SAMPLE_WIDTHS)), shown("population")],
      ].filter((part) => part.length > 0),
    },
    { ...(isLoan ? { spacing: 1 } : { size, spacing: 2 }), unprintable: unprintableNote("the workbook") },
  );
}

/** The certificate's last three lines, in large print. */
function headlineOf({ figures: { amounts, currency } }: CollateralReport, { rows }: BookletTable): BookletTable {
  const isDeficient = amounts?.excessCents?.startsWith("-") === true;
  const texts = rows.slice(-3).map(([, , , amount]) => amount!.replace(/[()]/g, "").replace(/\d$/, `$& ${currency}`));
  const absent = ["no advance rate", "not declared", "not known"];
  return {
    title: "",
    size: 13,
    isWarning: isDeficient,
    widths: [1, 1, 1],
    heads: [
      "Borrowing base",
      "Debt outstanding",
      isDeficient ? "Deficiency" : amounts?.excessCents ? "Excess" : "Excess or deficiency",
    ],
    rows: [],
    total: texts.map((text, place) => text || absent[place]!),
  };
}

function printed({ name, title, lead, columns, rows: all }: PaperTable, digitCount: number): BookletTable {
  // A host's name stands first, in the place of the ids of its lot and node.
  const hasHost = columns.some((column) => column.title === "Host");
  const isName = ({ head }: { head: string }) => Number(head === "Host" || head === "Site");
  const shown = columns
    .flatMap(({ title: head, width }, place) => (width === undefined ? [] : [{ head, width, place }]))
    .filter(({ head }) => !hasHost || (head !== "Lot" && head !== "Node"))
    .sort((a, b) => isName(b) - isName(a));
  const textsOf = ({ cells, isTotal }: PaperRow) =>
    shown.map(({ place }, at) => textOf(cells[isTotal === true && at === 0 ? 0 : place], digitCount));
  const rows = all.filter(({ isTotal }, place) => place < MOST_ROW_COUNT || isTotal);
  const rest = `These are the first ${MOST_ROW_COUNT} rows; the workbook's sheet "${name}" has all ${all.filter(({ isTotal }) => isTotal !== true).length.toLocaleString("en")}.`;
  const isFigure = (cell: PaperCell = null) =>
    cell === "absent" ||
    cell === "sealed" ||
    cell === "unknown" ||
    cell === NOT_CERTIFIED ||
    (typeof cell === "object" && cell !== null && ("assets" in cell || "count" in cell));
  return {
    title,
    ...(lead !== "" && { lead: rows.length < all.length ? `${lead} ${rest}` : lead }),
    widths: shown.map(({ width }) => width),
    isFigure: (column) => columns.length > 2 && rows.some(({ cells }) => isFigure(cells[shown[column]!.place])),
    isSubtotal: (row) => rows[row]?.isTotal === true,
    ...(columns.length > 2 && { heads: shown.map(({ head }) => head) }),
    rows: rows.length === 0 ? [["None"]] : rows.map(textsOf),
  };
}

function textOf(cell: PaperCell = null, digitCount = 0): string {
  if (cell === null || typeof cell === "string") return cell ?? "";
  if ("assets" in cell)
    return cell.assets < 0n ? `(${exactText(-cell.assets, digitCount)})` : exactText(cell.assets, digitCount);
  if ("count" in cell)
    return cell.count.toLocaleString("en", { minimumFractionDigits: cell.digitCount as 0 | undefined });
  return "dayAt" in cell ? dayText(cell.dayAt) : utcText(cell.timeAt).replace(" UTC", "");
}

/** A chart for each figure of the days. A loan's availability is shown with the causes of lost time. */
function chartsOf({ columns, rows }: PaperTable, isLoan: boolean): BookletChart[] {
  const labelOf = ({ cells }: PaperRow) => textOf(cells[0]).slice(5);
  const valueIn = ({ cells }: PaperRow, wanted: string) => {
    const cell = cells[columns.findIndex(({ title }) => title === wanted)];
    return typeof cell === "object" && cell !== null && "count" in cell ? Number(cell.count) : undefined;
  };
  const timeBar = (row: PaperRow) => {
    const times = ["Working (GPU-hours)", ...Object.keys(LOST_TIME)].map((title) => valueIn(row, title)!);
    const whole = times.reduce((sum, time) => sum + time);
    const [value, ...stacked] = whole === 0 ? [] : times.map((time) => (100 * time) / whole);
    return { label: labelOf(row), value, stacked };
  };
  return Object.keys(FIGURES).flatMap((title, place): BookletChart[] => {
    if (isLoan && place === 0 && rows.length > 0) {
      const imported = rows.findLast((row) => valueIn(row, "Imported hours") !== 0);
      const heading = `GPU time (%) by day${imported ? `; imported up to ${labelOf(imported)}` : ""}`;
      return [{ title: heading, top: 100, legend: ["working", "down", "broken", "unknown"], bars: rows.map(timeBar) }];
    }
    const bars = rows.map((row) => ({ label: labelOf(row), value: valueIn(row, title) }));
    const values = bars.flatMap(({ value }) => value ?? []);
    if (values.length === 0) return [];
    const most = title.endsWith("(%)") ? 100 : Math.max(1, ...values);
    const unit = 10 ** Math.floor(Math.log10(most));
    const gaps = values.length < bars.length ? "; × marks a day without a figure" : "";
    return [{ title: `${title} by day${gaps}`, top: Math.ceil(most / unit) * unit, bars }];
  });
}
