import { BPS, parseAssets, WAD } from "../protocol/units.ts";
import { RESIDUAL_SYMBOL } from "./deal/classes.ts";
import type { ReadingRules } from "./deal/reading.ts";
import { resolveDeal } from "./deal/resolve.ts";
import type { Deal, DealClass, DealFault, DealLease } from "./deal/types.ts";
import { assetsOf, faultText, type Marked } from "./dealFigures.ts";
import { ceilDiv } from "./schedule.ts";

// Reads a deal file (docs/reference/deal-file.md), and gives the amounts of a deal.

export type { Deal, DealClass, DealFault, DealLease };

/** The deal of a file, with notes on what may not be meant. Throws an error with a line for each fault. */
export function parseDeal(file: string, json: unknown, rules?: ReadingRules): Marked<Deal> & { notes: string[] } {
  const { deal, reading } = resolveDeal(json, rules);
  const lines = reading.faults.map(({ path, value, rule }) => `${file}: ${faultText(path, value, rule)}`);
  if (lines.length > 0) throw new Error(lines.join("\n"));
  return { content: deal, figures: reading.figures, notes: reading.notes };
}

/** All faults of a deal file. */
export function checkDeal(json: unknown): DealFault[] {
  return resolveDeal(json).reading.faults;
}

/** How many payment dates a deal has. */
export function periodCountOf(deal: Deal): number {
  return Math.max(...deal.classes.map(({ months }) => months));
}

/** What all classes raise together, for the draws and the initial reserve. */
export function raisedOf(deal: Deal): bigint {
  return [...deal.classes, deal.residual].reduce((sum, { target }) => sum + amountOf(deal, target), 0n);
}

export function costOf(deal: Deal): bigint {
  return deal.lots.reduce((sum, { cost }) => sum + amountOf(deal, cost), 0n);
}

/** What is drawn on each lot: the raise less the initial reserve, shared by cost, up to the advance rate. */
export function drawsOf(deal: Deal): bigint[] {
  let [leftAssets, leftCost] = [raisedOf(deal) - amountOf(deal, deal.reserve.initial), costOf(deal)];
  return deal.lots.map((lot) => {
    const cost = amountOf(deal, lot.cost);
    const [share, advance] = [(leftAssets * cost) / leftCost, (cost * BigInt(deal.advanceBps)) / BPS];
    leftAssets -= share;
    leftCost -= cost;
    return share < advance ? share : advance;
  });
}

/** An amount of the deal in base units of its token. */
export function amountOf({ currency }: Pick<Deal, "currency">, text: string): bigint {
  return parseAssets(text, currency?.decimals ?? 6);
}

/** A lot's cost as the registry has it: in dollars with six decimals, rounded up. */
export function dollarCostOf({ currency }: Pick<Deal, "currency">, lot: { cost: string }): bigint {
  return ceilDiv(assetsOf(lot.cost) * WAD, parseAssets(currency?.perDollar ?? "1", 18));
}

/** By lot: the months of age that the file states. Ask before the deal's assumptions are removed. */
export function listLotAges({ lots }: Deal): number[] {
  return lots.map(({ ageMonths = 0 }) => ageMonths);
}

/** The take-or-pay rent of a lease's month, counted from 0, in base units of the token. */
export function rentOf(deal: Pick<Deal, "currency">, lease: DealLease, monthIndex: number): bigint {
  const step = lease.steps?.findLast(({ fromMonth }) => fromMonth <= monthIndex);
  return (amountOf(deal, lease.rent ?? "0") * BigInt(step?.rentBps ?? BPS)) / BPS;
}

/** The months that a lessee cannot leave. */
export function countFirmMonths({ exit, months }: DealLease): number {
  return exit?.firmMonths ?? months;
}

/** Whether a lessee can leave before its lease's last month is over. */
export function hasLooseMonths(lease: DealLease): boolean {
  return countFirmMonths(lease) < lease.months;
}

/** The part of a month's rent that no credit can take away. */
export function measureFirmBps({ sla, efficiencyCreditBps = 0 }: DealLease): number {
  return Math.max(0, 10_000 - Math.max(0, ...sla.map(({ creditBps }) => creditBps)) - efficiencyCreditBps);
}

/**
 * The rent that is added to the price of a lease's option: that of the last month, which a purchase cuts off. A lease
 * with an exit has its price as it is written.
 */
export function optionRentOf(deal: Pick<Deal, "currency" | "ownership">, lease: DealLease): bigint {
  const isAdded = deal.ownership !== undefined && lease.exit === undefined && assetsOf(lease.purchase ?? "0") > 0n;
  return isAdded ? rentOf(deal, lease, lease.months - 1) : 0n;
}

/** The symbol of a class token. The facility's number in its factory makes it unique. */
export function symbolOf(deal: Deal, classIndex: number, facilityNumber: number): string {
  return `RB${facilityNumber}-${deal.classes[classIndex]?.name.toUpperCase() ?? RESIDUAL_SYMBOL}`;
}
