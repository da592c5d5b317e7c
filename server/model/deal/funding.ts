import { min, sum } from "../../protocol/bigints.ts";
import { BPS } from "../../protocol/units.ts";
import { assetsOf, decimalOf, groupedOf } from "../dealFigures.ts";
import { ceilDiv } from "../schedule.ts";
import type { Written } from "./fields.ts";
import { assumedCouponBps } from "./levelTable.ts";
import type { Reading } from "./reading.ts";
import type { Deal, DealClass } from "./types.ts";

// Sources and uses of a deal file: the classes pay for the lots and the reserve. A loan pays for only a part of the
// lots, because the borrower's equity is the hardware itself. Amounts here have six decimals.

const ONE = assetsOf("1");
const RESERVE_MONTHS = 6;
const SUMMED_FIELDS = ["lots", "cost", "classes", "target", "residual", "initial"];

export function fundingOf(
  file: Written,
  seniors: readonly DealClass[],
  periodMonths: number,
  decimals: number,
  reading: Reading,
): Pick<Deal, "residual" | "reserve" | "fees"> {
  const cost = sum(file.lots.map((lot) => assetsOf(lot.cost)));
  const debt = sum(seniors.map((one) => assetsOf(one.target)));
  const place = file.classes.findIndex(({ residual }) => residual);
  reading.demandOne(`/classes/${place}/residual`, "/residual");
  const path = place < 0 ? "/residual/target" : `/classes/${place}/target`;
  const stated = (file.classes[place] ?? file.residual)?.target;
  const target = file.reserve.target ?? reserveTargetOf(file, seniors, periodMonths, reading);
  const isLoan = file.ownership === "loan";
  const spare = isLoan || stated === undefined ? assetsOf(target) : debt + assetsOf(stated) - cost;
  const initial =
    file.reserve.initial ??
    reading.assume(
      "/reserve/initial",
      decimalOf(spare < 0n ? 0n : min(spare, assetsOf(target))),
      isLoan ? "the target" : "the target, as far as the tranches exceed the cost",
    );
  const reserve = { ...file.reserve, target, initial };
  checkReserve(reserve, reading);

  const gap = cost + assetsOf(initial) - debt;
  const uses = `${groupedOf(cost)} + ${groupedOf(assetsOf(initial))}`;
  const residual =
    stated ??
    (isLoan
      ? reading.assume(path, "1", "one token, which the borrower subscribes")
      : reading.assume(path, decimalOf(gap < ONE ? ONE : gap), "cost + initial reserve − senior tranches"));
  reading.demand(
    !isLoan || debt > assetsOf(initial),
    "/classes/0/target",
    `the loan of ${groupedOf(debt)} leaves nothing to draw after the initial reserve of ${groupedOf(assetsOf(initial))}; lower the reserve`,
    SUMMED_FIELDS,
  );
  if (stated === undefined && gap < ONE) {
    const rule = `the senior tranches raise ${groupedOf(debt)}, which leaves the equity nothing of the cost and the initial reserve, ${uses}; lower them`;
    reading.demand(false, "/classes/0/target", rule, SUMMED_FIELDS);
  } else if (!isLoan && assetsOf(residual) < gap) {
    const rule = `the tranches raise less than the cost of the lots and the initial reserve: ${groupedOf(debt + assetsOf(residual))} against ${uses}; make this ${groupedOf(gap)}, or leave the equity out`;
    reading.demand(false, path, rule, SUMMED_FIELDS);
  } else if (assetsOf(residual) > gap)
    reading.notes.push(
      `The tranches raise ${groupedOf(assetsOf(residual) - gap)} more than the lots and the reserve need. That is paid back at the start.`,
    );
  if (file.reserve.initial === undefined && assetsOf(initial) < assetsOf(target))
    reading.notes.push(
      `The tranches leave ${groupedOf(assetsOf(initial))} for a reserve of ${groupedOf(assetsOf(target))}, so rent has to fill it. To fund it at the start, make ${reading.writtenPath(path)} ${groupedOf(cost + assetsOf(target) - debt)}.`,
    );

  for (const [index, one] of file.classes.entries())
    checkSize(one.target, decimals, `/classes/${index}/target`, reading);
  checkSize(residual, decimals, path, reading);
  const fees = file.fees.map((fee, index) => {
    const most = decimalOf(assetsOf(fee.fixed) + (cost * BigInt(fee.collectionsBps)) / BPS);
    return {
      ...fee,
      cap: fee.cap ?? reading.assume(`/fees/${index}/cap`, most, "the fee on rent as large as the lots' cost"),
    };
  });
  return { residual: { target: residual }, reserve, fees };
}

/** The reserve that `reserveMonths` or `debtBps` asks for, rounded up to a whole amount. */
function reserveTargetOf(file: Written, seniors: readonly DealClass[], periodMonths: number, reading: Reading): string {
  const { reserveMonths = RESERVE_MONTHS, reserve, fees } = file;
  const assume = (assets: bigint, reason: string) =>
    reading.assume("/reserve/target", String(ceilDiv(assets, ONE)), reason);
  const ofDebt = (bpsOf: (one: DealClass) => number) =>
    sum(seniors.map((one) => assetsOf(one.target) * BigInt(bpsOf(one)))) / BPS;
  const { debtBps } = reserve;
  if (file.reserveMonths === undefined && debtBps !== undefined)
    return assume(
      ofDebt(() => debtBps),
      `${debtBps / 100}% of the senior tranches`,
    );
  const yearly =
    ofDebt(assumedCouponBps) + (sum(fees.map(({ fixed }) => assetsOf(fixed))) * 12n) / BigInt(periodMonths);
  return assume((yearly * BigInt(reserveMonths)) / 12n, `${reserveMonths} months of senior interest and fixed fees`);
}

function checkReserve({ target, initial, debtBps, floor }: Deal["reserve"], reading: Reading): void {
  const needs = ["classes", "target", "couponBps", "reserveMonths", "debtBps"];
  const rule = `must not be above the target of ${groupedOf(assetsOf(target))}`;
  reading.demandOne("/reserve/target", "/reserveMonths");
  reading.demand(assetsOf(initial) <= assetsOf(target), "/reserve/initial", rule, needs);
  reading.demand(assetsOf(floor ?? "0") <= assetsOf(target), "/reserve/floor", rule, needs);
  reading.demand(
    floor === undefined || debtBps !== undefined,
    "/reserve/floor",
    "needs debtBps, by which the reserve shrinks",
  );
  reading.demand(
    debtBps === undefined || assetsOf(target) > 0n,
    "/reserve/debtBps",
    "needs a reserve above zero",
    needs,
  );
}

/** The factory's limits on a class: one whole token, and 96 bits of units. */
function checkSize(amount: string, decimals: number, path: string, reading: Reading): void {
  const most = ((2n ** 96n - 1n) / 10n ** BigInt(decimals)) * ONE;
  reading.demand(assetsOf(amount) >= ONE, path, "must be at least 1");
  const rule = `must be at most ${groupedOf(most)}, the most that a tranche can raise of a token with ${decimals} decimals`;
  reading.demand(assetsOf(amount) <= most, path, rule, ["cost", "classes"]);
}
