import { YEAR_SEC } from "../../protocol/seconds.ts";
import { amountOf } from "../dealFile.ts";
import { collateralOf } from "./collateral.ts";
import type { Course } from "./course.ts";
import { dayText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { lossOf } from "./measures.ts";
import { runPath } from "./path.ts";
import type { Sale, WorstDefault } from "./reportData.ts";
import type { Run } from "./run.ts";
import type { Start } from "./start.ts";

/**
 * Lets all lessees stop paying, in each month in turn. By the contracts' rules, bills that empty the reserve bring the
 * sale forward, and that can lower the loss. So each month is then also tried with an operator that pays them itself.
 */
export function defaultsOf(
  start: Start,
  course: Course,
): { debt: WorstDefault & { sale: Sale | null }; classes: WorstDefault[]; debtLosses: number[] } {
  const { deal, firstMonth, leases, lessees, stakes } = start;
  const length = Math.max(1, ...leases.map(({ untilMonth }) => untilMonth - firstMonth));
  const starts = deal.policy?.saleMonths === undefined ? [start, { ...start, paysBills: false }] : [start];
  const paths = Array.from({ length }, (_, month) =>
    starts.map((one) => runPath(one, { ...course, stopMonths: lessees.map(() => firstMonth + month) })),
  );
  const worstOf = (lossOn: (path: Run) => number) => {
    const losses = paths.map((both) => Math.max(...both.map(lossOn)));
    const loss = Math.max(...losses);
    const monthAt = (place: number) => (loss > 0 ? firstMonth + place + 1 : null);
    return { loss, month: monthAt(losses.indexOf(loss)), untilMonth: monthAt(losses.findLastIndex((one) => one > 0)) };
  };
  const { debt } = collateralOf(start);
  const unit = Number(amountOf(deal, "1"));
  const debtLossOn = (path: Run) =>
    totalOf(stakes.slice(0, -1).map((stake, index) => stake * lossOf(path, index))) / unit / debt || 0;
  const worst = worstOf(debtLossOn);
  const worstPath = paths.flat().find((path) => debtLossOn(path) === worst.loss)!;
  return {
    debt: { ...worst, sale: saleOf(worstPath, unit) },
    classes: stakes.map((_, index) => worstOf((path) => lossOf(path, index))),
    debtLosses: paths.map((both) => Math.max(...both.map(debtLossOn))),
  };
}

/** Null if no lot is sold. Without any loss, the path is that of a default in the first month. */
function saleOf({ start, course, happenings }: Run, unit: number): Sale | null {
  const sales = happenings.filter(({ kind }) => kind === "sold");
  if (sales.length === 0) return null;
  const at = Math.max(...sales.map((sale) => sale.at));
  const stopMonth = course.stopMonths[0]!;
  const wholeMonths = start.endsAt.indexOf(at) - stopMonth;
  const months = wholeMonths >= 0 ? wholeMonths : Math.round((120 * (at - start.endsAt[stopMonth]!)) / YEAR_SEC) / 10;
  return { on: dayText(at), months, amount: totalOf(sales.map(({ amount }) => amount)) / unit };
}
