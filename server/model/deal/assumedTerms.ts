import { max, sum } from "../../protocol/bigints.ts";
import { assetsOf, groupedOf } from "../dealFigures.ts";
import { plannedMonthsOf } from "./budget.ts";
import { dayOf, noonOf, paymentAtOf } from "./dates.ts";
import type { Written } from "./fields.ts";
import type { Reading } from "./reading.ts";
import type { Deal, DealLease } from "./types.ts";

// Defaults and checks of the terms that only the credit report follows.

/** A lease's prepayment and reletting. `months` is its own term, and `leftMonths` what it leaves of the deal's. */
export function assumedLeaseTermsOf(
  { paths }: Written,
  { prepayment, reletting, tripleNet }: Written["leases"][number],
  { months, leftMonths, path }: { months: number; leftMonths: number; path: string },
  reading: Reading,
): Pick<DealLease, "prepayment" | "reletting"> {
  const terms: Pick<DealLease, "prepayment" | "reletting"> = {};
  const demand = (isSound: boolean, key: string, rule: string) =>
    reading.demand(isSound, `${path}/${key}`, rule, ["months", "termMonths", "fromMonth", "emptyMonths"]);
  if (prepayment !== undefined) {
    const most = months - prepayment.fromMonth;
    terms.prepayment = { months: most, ...prepayment };
    demand(most > 0, "prepayment/fromMonth", `must be below the lease's ${months} months`);
    demand(terms.prepayment.months <= most, "prepayment/months", `must be at most ${most}, the rest of the lease`);
  }
  if (reletting !== undefined) {
    const { emptyMonths = reading.assume(`${path}/reletting/emptyMonths`, paths.reletMonths) } = reletting;
    terms.reletting = { emptyMonths, months: leftMonths - emptyMonths, ...reletting };
    const rule = "is required, because the lease and the empty months leave nothing of the deal's term";
    demand(terms.reletting.months > 0, "reletting/months", rule);
    demand(!tripleNet, "reletting", "cannot follow a triple-net lease, whose lot has no budget; leave one of them out");
  }
  return terms;
}

/** The number of payment dates up to and including the as-of date. */
export function pastDateCountOf(deal: Deal): number {
  let count = 0;
  while (paymentAtOf(deal, count) <= noonOf(deal.asOf ?? deal.startOn)) count++;
  return count;
}

/** Checks a deal that has no other fault. */
export function checkAssumedTerms(file: Written, deal: Deal, reading: Reading): void {
  checkPrepayments(file, deal, reading);
  checkBalances(deal, reading);
  for (const [index, { pariPassu, principal }] of deal.classes.entries()) {
    if (pariPassu !== true) continue;
    const path = `/classes/${index}/pariPassu`;
    const above = deal.classes[index - 1];
    reading.demand(above !== undefined, path, "ranks a tranche with the one before it; write it on the second only");
    const isAlike = (principal === "Sequential") === (above?.principal === "Sequential");
    reading.demand(isAlike, path, "needs both tranches to be sequential, or neither");
  }
  if (deal.ownership !== "loan" && deal.lots.some(({ ageMonths = 0 }) => ageMonths > 0))
    reading.notes.push(
      "With ageMonths, a lot's cost is its price when it was new, and the investors pay all of it. If they buy it used, write their price as cost and its coming values as residual, and leave ageMonths out.",
    );
}

function checkPrepayments(file: Written, deal: Deal, reading: Reading): void {
  const inLotCount = deal.leases.length - file.leases.length;
  const usedAssets = sum(deal.lots.map(({ cost }) => assetsOf(cost))) + assetsOf(deal.reserve.initial);
  let ownAssets = usedAssets - sum(deal.classes.map(({ target }) => assetsOf(target)));
  for (const [index, lease] of deal.leases.entries()) {
    if (lease.prepayment === undefined) continue;
    const { amount, fromMonth, months } = lease.prepayment;
    const place = index < inLotCount ? `/lots/${lease.lot}/lease` : `/leases/${index - inLotCount}`;
    const planned = plannedMonthsOf({ ...deal, leases: [lease] }).slice(lease.startMonth + fromMonth);
    const rentAssets = sum(planned.slice(0, months).map((month) => month.rentAssets));
    reading.demand(
      assetsOf(amount) <= rentAssets,
      `${place}/prepayment/amount`,
      `must be at most ${groupedOf(rentAssets)}, the rent against which it is credited; credit it over more months`,
    );
    reading.demand(
      assetsOf(amount) <= ownAssets,
      `${place}/prepayment/amount`,
      `brings the debt and the prepayments above the cost and the initial reserve, ${groupedOf(usedAssets)}; borrow less`,
    );
    ownAssets -= assetsOf(amount);
  }
}

function checkBalances(deal: Deal, reading: Reading): void {
  const { asOf, startOn, classes, reserve } = deal;
  const costAssets = sum(deal.lots.map(({ cost }) => assetsOf(cost)));
  for (const [index, { balance, target }] of [...classes, reserve].entries()) {
    if (balance === undefined) continue;
    const path = index < classes.length ? `/classes/${index}/balance` : "/reserve/balance";
    reading.demand(asOf !== undefined, path, "needs the deal's asOf, the day of this balance");
    // Arrears can take a tranche above its principal, and so can the largest debt that the report gives.
    const mostAssets = max(assetsOf(target), index < classes.length ? costAssets : 0n);
    reading.demand(assetsOf(balance) <= mostAssets, path, `must be at most ${groupedOf(mostAssets)}`);
  }
  if (asOf === undefined) return;
  reading.demand(asOf >= startOn, "/asOf", `must not be before the start, ${startOn}`);
  for (const [index, { name, months, schedule, principal, balance }] of classes.entries()) {
    const lastOn = dayOf(paymentAtOf(deal, schedule?.findLastIndex((part) => assetsOf(part) > 0n) ?? months - 1));
    const rule = `must be before ${lastOn}, when tranche ${name} matures; leave a repaid tranche out`;
    reading.demand(asOf < lastOn, "/asOf", rule);
    reading.demand(
      principal !== "Sequential" || balance !== undefined,
      `/classes/${index}/balance`,
      "is required beside asOf, because a sequential tranche has no schedule",
    );
  }
}
