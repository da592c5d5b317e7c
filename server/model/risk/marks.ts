import type { Deal } from "../dealFile.ts";
import { followsMarket, isForeign } from "./course.ts";

// What a deal's file does not state is marked wherever the papers state it, or it would read as a term of the loan.

/** The mark of a value, which is empty if the file states the value at one of these paths. */
export type Mark = (...paths: string[]) => string;

/** Without the paths that a file states, nothing is marked. */
export function markOf(stated?: ReadonlySet<string>): Mark {
  return (...paths) => (stated === undefined || paths.some((path) => stated.has(path)) ? "" : " (assumed)");
}

/** The places at which a file can state these values. */
export const PLACES = {
  trap: ["/covenants/trapDscrBps", "/minDscrBps"],
  reserve: ["/reserve/target", "/reserveMonths", "/reserve/debtBps"],
  dates: ["/paymentFrequency", "/paymentDates"],
  repayment: (index: number) => [`/classes/${index}/amortisation`, `/classes/${index}/schedule`],
  budget: (lot: number, key: string) => [
    `/lots/${lot}/operatingCosts/${key}`,
    `/operatingCosts/${key}`,
    `/operation/${key}`,
  ],
};

/** The mark of a figure of the lots' budgets, if any of the lots lacks one of these prices. */
export function budgetMark({ lots }: Deal, mark: Mark, ...keys: string[]): string {
  const marks = lots.flatMap((lot, index) =>
    lot.operatingCosts ? keys.map((key) => mark(...PLACES.budget(index, key))) : [],
  );
  return marks.find((one) => one !== "") ?? "";
}

/** The assumed values on which the first page rests. */
export function assumedSubjectsOf(deal: Deal, mark: Mark): string[] {
  const each = (items: readonly unknown[], pathsOf: (index: number) => string[]) =>
    items.map((_, index) => mark(...pathsOf(index))).join("");
  const subjects = {
    "hardware cost": each(deal.lots, (index) => [`/lots/${index}/cost`]),
    "resale curve": each(deal.lots, (index) => [`/lots/${index}/residualBps`]),
    "exchange rate": isForeign(deal) && mark("/currency/perDollar"),
    "operating costs": budgetMark(deal, mark, "powerPerKWh", "colocationPerKWMonth", "staffPerGpuMonth"),
    use: followsMarket(deal) && mark("/operation/allocatedBps"),
    "price trend": followsMarket(deal) && mark("/paths/rentDriftBpsAYear"),
    principal: each(deal.classes, (index) => [`/classes/${index}/target`]),
    "payment dates": mark(...PLACES.dates),
    "day count": each(deal.classes, (index) => [`/classes/${index}/dayCount`]),
    repayment: each(deal.classes, PLACES.repayment),
    reserve: mark(...PLACES.reserve),
    "cash trap": mark(...PLACES.trap),
    "early amortisation": mark("/covenants/amortiseDscrBps"),
    "limit of the loan to value": mark("/covenants/maxLtvBps"),
  };
  return Object.entries(subjects).flatMap(([subject, isAssumed]) => (isAssumed ? subject : []));
}
