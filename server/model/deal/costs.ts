import { max, min, minus, sum } from "../../protocol/bigints.ts";
import { BPS } from "../../protocol/units.ts";
import { assetsOf, decimalOf, groupedOf } from "../dealFigures.ts";
import { ceilDiv } from "../schedule.ts";
import {
  budgetedOf,
  COST_PRICES,
  costFeeIndexOf,
  OPERATING_FEE,
  operatingFeeIndexOf,
  plannedMonthsOf,
} from "./budget.ts";
import { costDefaultsOf } from "./costDefaults.ts";
import type { Timetable } from "./dates.ts";
import { MAX_FEE_COUNT, type Written } from "./fields.ts";
import type { Reading } from "./reading.ts";
import type { Deal, DealLot, OperatingCosts } from "./types.ts";

// Who pays for running the GPUs of a deal file. A triple-net lessee does. Otherwise the operator does, and gets its
// budget as a senior fee. That fee is a share of rent, because a fixed one would also pay for default and delay.

const ONE = assetsOf("1");
/** Trustees and servicers take far less of the rent than this. */
const LARGE_FEE_BPS = 1_000;

/** The lots with their budgets, and the fees with the one that pays them. A file may write that fee itself. */
export function costsOf(
  file: Written,
  deal: Deal,
  timetable: Timetable,
  reading: Reading,
): Pick<Deal, "lots" | "fees"> {
  const lots = deal.lots.map((_, index) => withBudget(file, deal, index, reading));
  const hasBudget = lots.some((lot) => lot.operatingCosts);
  if (file.operatingCosts && !hasBudget)
    reading.notes.push("operatingCosts is not used, because every lease is triple-net. Leave it out.");
  const fees = [...deal.fees];
  if (hasBudget && operatingFeeIndexOf({ lots, fees }) < 0) {
    const rule = `can have at most ${MAX_FEE_COUNT - 1} entries beside operatingCosts, which becomes a fee too; merge two of them`;
    reading.demand(fees.length < MAX_FEE_COUNT, "/fees", rule);
    fees.push(operatingFeeOf({ ...deal, lots }, timetable, reading));
  }
  const costed = { ...deal, lots, fees };
  reading.notes.push(
    ...payerNotesOf(costed),
    ...priceNotesOf(costed),
    ...feeNotesOf(costed, timetable),
    ...otherFeeNotesOf(costed),
  );
  return { lots, fees };
}

function withBudget(file: Written, deal: Deal, index: number, reading: Reading): DealLot {
  const [lot, own] = [deal.lots[index]!, file.lots[index]!.operatingCosts];
  const path = `/lots/${index}/operatingCosts`;
  const lease = deal.leases.find((one) => one.lot === index);
  if (lease === undefined || lease.tripleNet) {
    if (own) reading.notes.push(`${path} is not used, because the lot has ${lease ? "a triple-net" : "no"} lease.`);
    return lot;
  }
  if (!own && !file.operatingCosts) return lot;
  const written: Record<string, unknown> = { ...file.operatingCosts, ...own };
  const entries = Object.entries(costDefaultsOf(lot.country, deal)).map(([key, [value, source]]) => [
    key,
    written[key] ?? reading.assume(`${path}/${key}`, value, source),
  ]);
  return { ...lot, operatingCosts: Object.fromEntries(entries) as OperatingCosts };
}

/**
 * The share of all rent that pays the budget and its contingency over the leases' terms. The cap leaves room for one
 * late month, and keeps the share of a windfall behind the senior classes.
 */
function operatingFeeOf(deal: Deal, { monthsOf }: Timetable, reading: Reading): Deal["fees"][number] {
  const months = plannedMonthsOf(deal);
  const rents = months.map(({ rentAssets }) => rentAssets);
  const neededAssets = budgetedOf(months, "totalAssets") + budgetedOf(months, "contingencyAssets");
  const freeBps = minus(BPS, sum(deal.fees.map(({ collectionsBps }) => BigInt(collectionsBps))));
  const shareBps = min(freeBps, ceilDiv(neededAssets * BPS, max(1n, sum(rents))));
  const monthCount = 1 + Math.max(...months.map((_, index) => monthsOf(index, months.length)));
  const capAssets = ceilDiv(rents.reduce(max) * BigInt(monthCount) * shareBps, BPS * ONE) * ONE;
  const path = `/fees/${deal.fees.length}`;
  return {
    name: OPERATING_FEE,
    fixed: "0",
    collectionsBps: reading.assume(
      `${path}/collectionsBps`,
      Number(shareBps),
      "the budget and its contingency ÷ all rent",
    ),
    cap: reading.assume(`${path}/cap`, decimalOf(capAssets), `the fee on ${monthCount} months of the highest rent`),
  };
}

function payerNotesOf({ lots, leases, fees }: Deal): string[] {
  const namesOf = (some: DealLot[]) => some.map(({ name }) => name).join(", ");
  const leaseOf = (index: number) => leases.find(({ lot }) => lot === index);
  const unpaid = lots.filter((lot, index) => !lot.operatingCosts && leaseOf(index)?.tripleNet === false);
  const idle = lots.filter((_, index) => leaseOf(index) === undefined);
  const hasBudget = lots.some((lot) => lot.operatingCosts);
  return [
    unpaid.length > 0 &&
      (hasBudget || costFeeIndexOf({ fees }) < 0) &&
      `The deal does not say who pays for the power and space of ${namesOf(unpaid)}, so its cover and yields leave these costs out. Add "operatingCosts": {} for a budget, or set the lease's tripleNet if the lessee pays.`,
    hasBudget && idle.length > 0 && `The budget has nothing for ${namesOf(idle)}, because it covers only leased lots.`,
    hasBudget &&
      leases.some(({ tripleNet }) => tripleNet) &&
      "The fee for operating costs is a share of all rent, triple-net rent too. It falls short if a triple-net lessee stops paying.",
  ].filter((note) => note !== false);
}

/** Says in which months the fee is below the budget although all rent is paid, or that it is over a tenth too high. */
function feeNotesOf(deal: Deal, { periodMonths }: Timetable): string[] {
  const fee = deal.fees[operatingFeeIndexOf(deal)];
  if (fee === undefined) return [];
  const money = (assets: bigint) => `${groupedOf(ceilDiv(assets, ONE) * ONE)} ${deal.currency?.code ?? "USD"}`;
  const months = plannedMonthsOf(deal);
  const [costAssets, rentAssets] = [budgetedOf(months, "totalAssets"), sum(months.map((one) => one.rentAssets))];
  if (costAssets >= rentAssets)
    return [
      `The operating costs of ${money(costAssets)} take all the rent of ${money(rentAssets)}, so nothing is left for the tranches. Check the rent and the prices in operatingCosts.`,
    ];
  const monthly = (amount: string) => assetsOf(amount) / BigInt(periodMonths);
  const gaps = months.map((month) => {
    const feeAssets = monthly(fee.fixed) + (month.rentAssets * BigInt(fee.collectionsBps)) / BPS;
    return budgetedOf([month], "totalAssets") - min(feeAssets, monthly(fee.cap));
  });
  const intendedAssets = costAssets + budgetedOf(months, "contingencyAssets");
  const remedy = "Change this fee, or leave it out of fees so that it follows the budget.";
  if ((costAssets - sum(gaps)) * 10n > intendedAssets * 11n)
    return [`The fee for operating costs pays ${money(-sum(gaps))} more than these costs over the term. ${remedy}`];
  const short = gaps.flatMap((gap, month) => (gap > 0n ? month + 1 : []));
  if (short.length === 0) return [];
  const outcome =
    sum(gaps) > 0n
      ? `Over the term the operator lacks ${money(sum(gaps))}. ${remedy}`
      : "Months with more rent make up for it, but the operator must have that cash at hand.";
  return [
    `The fee for operating costs is short of the budget in ${monthsText(short)}, by ${money(sum(gaps.filter((gap) => gap > 0n)))} in all. ${outcome}`,
  ];
}

/** Names other fees that are so large that they may pay the same costs again. */
function otherFeeNotesOf(deal: Deal): string[] {
  const index = operatingFeeIndexOf(deal);
  return deal.fees
    .filter(({ collectionsBps }, place) => index >= 0 && place !== index && collectionsBps >= LARGE_FEE_BPS)
    .map(
      ({ name, collectionsBps }) =>
        `The fee of ${name} takes ${collectionsBps / 100}% of the rent beside the fee for operating costs. If both pay for running the lots, keep only one fee, named "${OPERATING_FEE}".`,
    );
}

/** Rising months as ranges: "months 1 and 37 to 48". */
function monthsText(months: readonly number[]): string {
  const lasts = months.filter((month) => !months.includes(month + 1));
  const ranges = months
    .filter((month) => !months.includes(month - 1))
    .map((first, index) => (first === lasts[index] ? first : `${first} to ${lasts[index]!}`));
  return `${months.length === 1 ? "month" : "months"} ${ranges.join(" and ")}`;
}

/** Names prices that are ten times above or below their default, as one in cents or in another currency is. */
function priceNotesOf(deal: Deal): string[] {
  return deal.lots.flatMap(({ name, country, operatingCosts }) =>
    COST_PRICES.flatMap((key) => {
      const [price, usual] = [assetsOf(operatingCosts?.[key] ?? "0"), assetsOf(costDefaultsOf(country, deal)[key][0])];
      if (price === 0n || (price * 10n >= usual && price <= usual * 10n)) return [];
      return `The ${key} of ${name} is ${groupedOf(price)} ${deal.currency?.code ?? "USD"}, where about ${groupedOf(usual)} is usual. Check its unit.`;
    }),
  );
}
