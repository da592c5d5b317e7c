import { stringify } from "csv-stringify/sync";

import type { SimulationResult } from "../result.ts";
import { figureOf, stepName } from "./words.ts";

/** The result as CSV for a pivot table: one row for each period and step, amounts in the deal's currency. */
export function csvOf(result: SimulationResult): string {
  const plain = (units: string) => figureOf(units, result.decimals).replaceAll(",", "");
  const rows = result.periods.flatMap((period) => {
    const of = (item: string, due: string, paid: string) => ({
      period: period.index + 1,
      date: period.dueOn,
      state: period.state,
      item,
      due: due === "" ? "" : plain(due),
      paid: plain(paid),
      dscrBps: period.dscrBps ?? "",
      ltvBps: period.ltvBps ?? "",
    });
    return [
      of("rent", "", period.rent),
      of("collections", "", period.collections),
      ...period.steps.map((step) => of(stepName(step), step.due, step.paid)),
      ...period.classes.map(({ name, outstanding }) => of(`outstanding ${name}`, "", outstanding)),
      of("reserve balance", "", period.reserve),
      of("trapped balance", "", period.trapped),
    ];
  });
  return stringify(rows, {
    header: true,
    columns: ["period", "date", "state", "item", "due", "paid", "dscrBps", "ltvBps"],
  });
}
