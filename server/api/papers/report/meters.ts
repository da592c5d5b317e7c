import { minus } from "../../../protocol/bigints.ts";
import { allocationBasis } from "../../../protocol/telemetry/basis.ts";
import { DAY_SEC, EPOCH_SEC, HOUR_SEC } from "../../../protocol/units.ts";
import type { EnergyMonth } from "../../../schemas/energy.ts";
import type { FacilityTelemetry } from "../../../schemas/values.ts";
import { efficiencyNote } from "../../../wording/efficiency.ts";
import { energySections, pueText } from "../../../wording/energyLines.ts";
import { ACCENT, INK, MARGIN, RULE } from "../../../wording/papers/pdfRows.ts";
import { percentDownText } from "../../../wording/ratios.ts";
import { countText, dayText, type Paper } from "./paper.ts";
import { bad, bold, pale, WIDTH, type Sheet, type Text } from "./sheet.ts";

// How the GPUs ran, day by day, and their energy against the budget.

const LIGHT = "#a9cdd0";
const AXIS = 26;
const CHART_HEIGHT = 163;
const UNKNOWN = "Not known";

const percent = (bps: number) => `${(bps / 100).toFixed(1)}%`;
const downHoursOf = ({ owedGpuSec, availableGpuSec }: FacilityTelemetry) =>
  (minus(BigInt(owedGpuSec), BigInt(availableGpuSec)) + HOUR_SEC - 1n) / HOUR_SEC;

export function writeMeters(sheet: Sheet, paper: Paper): void {
  const { report, amount, firstDay, lastDay } = paper;
  const { telemetry } = report;
  const comparison = report.energy?.comparison;
  const costs =
    comparison &&
    `The operator earned a fee of ${amount(comparison.feeAssets)}, against costs of ${amount(comparison.metered.costAssets)} (power as metered, the rest as budgeted).`;
  if (telemetry === null || telemetry.availabilityBps === null) {
    sheet.heading("How the GPUs ran");
    sheet.note(
      paper.heldLots.length === 0
        ? `None: no lot was pledged on ${lastDay}.`
        : "Not known: no hour of these lots was reported in the month.",
      costs ?? false,
    );
    return;
  }
  const { availabilityBps, allocationBps, smActiveBps, activeGpuHoursPerMWh, facilityEnergyWh, pueE4 } = telemetry;
  const basis = allocationBasis(BigInt(telemetry.allocatedGpuSec), BigInt(telemetry.availableGpuSec));
  const hasEnergy = facilityEnergyWh !== "0";
  const budgetWh = Number(comparison?.budgeted.facilityEnergyWh ?? 0);
  const change = (100 * Number(comparison?.metered.facilityEnergyWh)) / budgetWh - 100;
  sheet.heading(
    "How the GPUs ran",
    `${firstDay} to ${lastDay}, UTC${telemetry.isFinal ? "" : "; not all hours are final"}`,
    CHART_HEIGHT + 90,
  );
  sheet.tiles(
    [
      {
        label: "Uptime",
        figure: percentDownText(availabilityBps),
        note: `${countText(downHoursOf(telemetry))} GPU-hours down`,
      },
      {
        label: basis === "assumed" ? "In use, as declared" : "In use",
        figure: basis === "absent" ? UNKNOWN : percent(allocationBps),
        note: `compute activity ${telemetry.smActiveGpuSec === "0" ? "not known" : percent(smActiveBps)}`,
      },
      {
        label: "Efficiency",
        figure: activeGpuHoursPerMWh === null ? UNKNOWN : countText(activeGpuHoursPerMWh),
        note: "compute hours per MWh",
      },
      {
        label: hasEnergy ? `Energy, PUE ${pueText(pueE4)}` : "Energy",
        figure: hasEnergy ? `${(Number(facilityEnergyWh) / 1e6).toFixed(3)} MWh` : UNKNOWN,
        note: budgetWh === 0 ? "" : `${Math.abs(change).toFixed(1)}% ${change > 0 ? "over" : "under"} budget`,
      },
      {
        label: "Carbon-free",
        figure: hasEnergy ? percent(telemetry.cfeBps) : UNKNOWN,
        note: telemetry.emissionsGCO2e === "0" ? "CO2e not known" : `${telemetry.gCO2ePerKWh} g CO2e per kWh`,
      },
    ],
    5,
  );
  drawDays(sheet, paper);
  const note = efficiencyNote(telemetry, "en");
  sheet.note(
    `“Down” is in GPU-hours, and × is a day without a report.`,
    `The ${countText(telemetry.gpuCount)} GPUs pledged on ${lastDay} were available for ${countText(BigInt(telemetry.availableGpuSec) / HOUR_SEC)} GPU-hours${hasEnergy ? `, and the site drew ${(Number(telemetry.averagePowerW) / 1e3).toFixed(2)} kW on average` : ""}.`,
    note && `The efficiency has gaps (${note}).`,
    costs ?? false,
  );
}

function drawDays(sheet: Sheet, { report, days, asOfAt }: Paper): void {
  const top = sheet.y + 8;
  const [fromAt, untilAt] = [BigInt(report.fromAt), BigInt(report.untilAt)];
  const dayCount = Number((untilAt - fromAt) / DAY_SEC);
  const step = (WIDTH - AXIS) / dayCount;
  const small = (text: Text, x: number, y: number, width: number, align: number) =>
    sheet.write(pale({ text, size: 7 }), x, top + y - 4.5, width, align);
  const gridLine = (label: string, y: number) => {
    sheet.box(AXIS, top + y, WIDTH - AXIS, 0.4, RULE);
    small(label, 0, y, AXIS - 4, 1);
  };
  sheet.write(bold("Use, as a share of available GPU time"), 0, top, WIDTH);
  for (const [label, x, color] of [
    ["In use", 392, LIGHT],
    ["Compute activity", 448, ACCENT],
  ] as const) {
    sheet.box(x, top + 2, 6, 6, color);
    small(label, x + 9, 5, 60, 0);
  }
  for (const [place, label] of ["100%", "50%", "0"].entries()) gridLine(label, 17 + 28 * place);

  sheet.write(bold("Efficiency, in compute hours per MWh"), 0, top + 82, WIDTH);
  const figures = days.flatMap(({ activeGpuHoursPerMWh: figure }) => (figure === null ? [] : Number(figure)));
  const { least, tick } = scaleOf(figures);
  for (const place of [0, 1, 2])
    gridLine(figures.length === 0 ? "" : countText(least + place * tick), 135 - 18 * place);
  small(dayText(fromAt).split(" ")[0], 0, 144.5, AXIS - 4, 1);
  small("Down", 0, 156.5, AXIS - 4, 1);

  let last: [number, number] | undefined;
  for (let place = 0; place < dayCount; place++) {
    const [x, dayAt] = [AXIS + place * step, fromAt + BigInt(place) * DAY_SEC];
    const day = days.find(
      (one) => (BigInt(one.fromEpoch) * EPOCH_SEC) / DAY_SEC === dayAt / DAY_SEC && one.availabilityBps !== null,
    );
    const downHours = day === undefined ? 0n : downHoursOf(day);
    small(String(place + 1), x, 144.5, step, 0.5);
    if (dayAt < asOfAt) sheet.box(x + 0.8, top + 151.5, step - 1.6, 10, downHours > 0n ? "#f6d795" : "#f1f4f5");
    if (downHours > 0n) small({ text: String(downHours), color: INK }, x + 1, 156.5, step - 2, 0.5);
    if (day === undefined && dayAt < asOfAt) for (const y of [68, 156.5]) small("×", x, y, step, 0.5);
    const bars = [[day?.allocationBps ?? 0, LIGHT] as const, [day?.smActiveBps ?? 0, ACCENT] as const];
    for (const [bps, color] of bars.filter(([own]) => own > 0)) {
      const height = (56 * Math.min(bps, 10_000)) / 10_000;
      sheet.box(x + (step - 11) / 2, top + 73 - height, 11, height, color);
    }
    const figure = day?.activeGpuHoursPerMWh;
    const point: typeof last = figure
      ? [MARGIN + x + step / 2, top + 135 - (18 * (Number(figure) - least)) / tick]
      : undefined;
    // A line to itself is a dot, so that a single day shows too.
    if (point)
      sheet.pdf
        .moveTo(...(last ?? point))
        .lineTo(...point)
        .lineWidth(1.2)
        .lineCap("round")
        .stroke(ACCENT);
    last = point;
  }
  sheet.y = top + CHART_HEIGHT;
}

/** The lowest of three round grid lines that enclose the figures, and their distance. */
function scaleOf(figures: readonly number[]): { least: number; tick: number } {
  for (let place = 0; ; place++) {
    const tick = [10, 20, 50][place % 3]! * 10 ** Math.floor(place / 3);
    const least = Math.floor(Math.min(...figures) / tick) * tick;
    if (figures.every((figure) => figure <= least + 2 * tick)) return { least, tick };
  }
}

type Comparison = NonNullable<EnergyMonth["comparison"]>;

/** Rounds the amounts so that the printed ones add up. */
function rounded(comparison: Comparison, coins: Paper["coins"]): Comparison {
  const { budgeted, metered, unmeasuredPowerAssets, colocationAssets, otherAssets } = comparison;
  const after = (opening: string, ...amounts: string[]) => coins.parts(amounts, BigInt(opening)).map(String);
  const [load, pue] = after(budgeted.powerAssets, comparison.loadVarianceAssets, comparison.pueVarianceAssets);
  const [unmeasured, colocation, other] = after(
    metered.powerAssets,
    unmeasuredPowerAssets,
    colocationAssets,
    otherAssets,
  );
  return {
    ...comparison,
    loadVarianceAssets: load!,
    pueVarianceAssets: pue!,
    unmeasuredPowerAssets: unmeasured!,
    colocationAssets: colocation!,
    otherAssets: other!,
    metered: { ...metered, costAssets: String(coins.cut(metered.costAssets)) },
    feeAssets: String(coins.cut(comparison.feeAssets)),
  };
}

/** The lines of the workbook on energy and operating costs, side by side. */
export function writeBudget(sheet: Sheet, { report, amount, coins }: Paper): void {
  if (report.energy === undefined) return;
  const { comparison } = report.energy;
  const sections = energySections({ ...report.energy, comparison: comparison && rounded(comparison, coins) }, report);
  const columns = sections.map(({ lines }) =>
    lines.map((line) => {
      const grouped = line.value.replace(/^\d{4,}(?=\.\d+$|$)/, countText);
      const text = "assets" in line ? amount(line.assets as string) : `${grouped} ${line.unit}`.trim();
      if (line.item === "Alert") return ["Cost is above the fee", comparison?.isOverFee ? bad("yes") : "no"];
      return [line.item, text];
    }),
  );
  const rowCount = Math.max(...columns.map(({ length }) => length));
  sheet.heading("Energy and operating costs", "", 50 + 14 * rowCount);
  sheet.table({
    widths: [150, 100, 175, 90],
    wordColumns: [2],
    padding: 1.4,
    heads: sections.flatMap(({ title }) => [title, ""]),
    rows: Array.from({ length: rowCount }, (_, place) => ({
      cells: columns.flatMap((lines) => lines[place] ?? ["", ""]),
    })),
  });
}
