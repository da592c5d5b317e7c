import type { Cell } from "../../api/tables/workbook.ts";
import type { DrawnDeal } from "../../model/deal/draws.ts";
import type { DrawsCase, DrawsReport } from "../../model/risk/drawsReport.ts";
import { cellAt, formula } from "../../protocol/files/formula.ts";
import { counted } from "../../protocol/plural.ts";
import { day, figure, MONEY, PERCENT, TIMES, writePages } from "./sheetCells.ts";

/** A sheet of draws and one of months, each with the plan and then the late case. */
export function writeDrawsWorkbook({ draws }: DrawnDeal, { planned, late }: DrawsReport, currency: string): Buffer {
  const [drawRows, monthRows]: [Cell[][], Cell[][]] = [[], []];
  const cases = { "As planned": planned, [`${counted(draws.lateMonths, "month")} late`]: late };
  for (const [name, one] of Object.entries(cases)) {
    const [ownDraws, ownMonths] = one
      ? [listDraws(one, drawRows.length), listMonths(one, monthRows.length)]
      : [[["No figures; see deal --check"]], []];
    drawRows.push(...ownDraws.map((row) => [name, ...row]), []);
    monthRows.push(...ownMonths.map((row) => [name, ...row]), []);
  }
  const amounts = (...titles: string[]) => titles.map((title) => `${title} (${currency})`);
  const drawTitles = ["Case", "Draw", "Day", "Months", ...amounts("Drawn", "Largest debt", "Commitment fee")];
  const monthTitles = ["Case", "Month", ...amounts("Cash after bills", "Debt service"), "Cover of all draws together"];
  return writePages([
    {
      name: "Draws",
      titles: [...drawTitles, "Lowest cover", "Worst loss", "Binding test"],
      widths: [16, 32],
      rows: drawRows,
    },
    { name: "Months", titles: [...monthTitles, ...amounts("Loss if all rent stops")], widths: [], rows: monthRows },
  ]);
}

/** `first` is the place of the first row. A case's name will stand before each row. */
function listDraws(one: DrawsCase, first: number): Cell[][] {
  const range = (column: number) =>
    formula`${cellAt(column, first)}:${cellAt(column, first + one.deliveries.length - 1)}`;
  return [
    ...one.deliveries.map((row, index) => [
      row.isDrawn ? `Draw ${index + 1}` : `Draw ${index + 1}: not drawn`,
      day(row.on),
      figure(row.months),
      figure(row.isDrawn ? row.principal : 0),
      figure(row.largestDebt),
      figure(row.commitmentFee),
      figure(row.cover, TIMES),
      figure(row.worstLoss, PERCENT),
      row.binding ?? null,
    ]),
    [
      "All draws",
      null,
      null,
      figure(one.drawn, MONEY, formula`SUM(${range(4)})`),
      figure(one.largestDebt, MONEY, formula`SUM(${range(5)})`),
      figure(one.commitmentFee, MONEY, formula`SUM(${range(6)})`),
      figure(one.lowestCover, TIMES, formula`MIN(${range(7)})`),
    ],
    ["Cover of all draws together", figure(one.pooledCover, TIMES)],
    [
      `Loss in the worst month${one.worstDefault.isAsPlanned ? ", as planned" : ""}`,
      figure(one.drawn > 0 ? one.worstDefault.amount : null),
    ],
    [
      `Loss without an agent${one.worstDefaultWithoutAgent.isAsPlanned ? ", as planned" : ""}`,
      figure(one.drawn > 0 ? one.worstDefaultWithoutAgent.amount : null),
    ],
    ["Yield on drawn money", figure(one.yieldOnDrawn, PERCENT)],
    ["Yield on committed money", figure(one.yieldOnCommitted, PERCENT)],
  ];
}

function listMonths({ months, losses }: DrawsCase, first: number): Cell[][] {
  const all = [...new Set([...months, ...losses].map(({ month }) => month))].sort();
  return all.map((month, place) => {
    const { net, service, cover, testedFrom = month } = months.find((one) => one.month === month) ?? {};
    const from = first + all.findIndex((other) => other >= testedFrom);
    const tested = (column: number) => formula`SUM(${cellAt(column, from)}:${cellAt(column, first + place)})`;
    const loss = losses.find((one) => one.month === month)?.amount;
    return [
      month,
      figure(net),
      figure(service),
      figure(cover, TIMES, formula`${tested(2)}/${tested(3)}`),
      figure(loss),
    ];
  });
}
