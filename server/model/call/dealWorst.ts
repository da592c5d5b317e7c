import { ZeroAddress } from "ethers";

import { DAY_SEC } from "../../protocol/units.ts";
import { YEAR_SEC } from "../../protocol/seconds.ts";
import { leaseTermsOf } from "../deal/leases.ts";
import { amountOf, type Deal, type DealLease } from "../dealFile.ts";
import { netOptionAssets } from "../equityOutcomes.ts";
import { leaseRents, type Letting } from "../financing/rents.ts";
import { leaseEndAt } from "../lease.ts";
import { calmCourse } from "../risk/course.ts";
import { dayText, wholeText } from "../risk/figureWords.ts";
import { runPath } from "../risk/path.ts";
import type { YieldToWorst } from "../risk/reportData.ts";
import { units } from "../risk/run.ts";
import { startOf, type Start } from "../risk/start.ts";
import { bookOf, discountRateOf } from "../risk/value.ts";
import { EVIDENCE_HAIRCUT_BPS } from "../risk/valueInputs.ts";
import { cheapestPayoffs, type CallableLot } from "./payoffs.ts";
import { payoffValueOf } from "./payoffValue.ts";
import { worstOf, type Ending, type Worst } from "./worst.ts";
import { worstText } from "./worstWords.ts";

// The yield to worst of a deal file, for those who subscribe to its equity.

const ANY_PLACE = { lotId: 0n, lessee: ZeroAddress, payee: ZeroAddress, asset: ZeroAddress };

/** Undefined unless the deal is a purchase with a call date. */
export function yieldToWorstOf(deal: Deal, start?: Start): YieldToWorst | undefined {
  if (deal.ownership !== "purchase" || deal.callableMonth === undefined) return undefined;
  const worst = dealWorstOf(start ?? startOf(deal));
  const whole = (assets: bigint) => Number(assets / amountOf(deal, "1"));
  const reportOf = ({ rate, backAssets, payoff }: Ending) => ({
    yield: rate,
    amount: whole(backAssets),
    on: payoff === undefined ? null : dayText(BigInt(payoff.payoffAt)),
    state: payoff?.state ?? null,
  });
  return {
    ...reportOf(worst.lowest),
    stake: whole(worst.priceAssets),
    base: reportOf(worst.base),
    least: reportOf(worst.least),
    text: worstText(worst, (assets) => wholeText(whole(assets), deal.currency?.code), deal.callPricesBps !== undefined),
  };
}

export function dealWorstOf(start: Start): Worst {
  const { deal, facility, fundedAt, years } = start;
  const base = runPath(start, calmCourse(start))
    .flows.at(-1)!
    .map((amount, date) => ({
      dueAt: String(fundedAt + Math.round(years[date]! * YEAR_SEC)),
      assets: String(units(amount)),
    }));
  const lots = deal.lots.map((_, index) => lotOf(start, index));
  // Undrawn money comes back on the first day, and so was never at stake.
  const { outstandingAssets } = facility.classes.at(-1)!;
  return worstOf(base.slice(1), cheapestPayoffs(facility, lots, BigInt(fundedAt)), outstandingAssets, fundedAt);
}

function lotOf({ deal, leases, fundedAt }: Start, index: number): CallableLot {
  const [lot, nowAt] = [deal.lots[index]!, BigInt(fundedAt)];
  const bookAt = (timeAt: bigint) => bookOf(deal, lot, Number(timeAt));
  const plan = leases.find(({ lease }) => lease.lot === index);
  const letting = plan && lettingIn(deal, plan.lease);
  const payoffValueAt = payoffValueOf({
    cost: Number(amountOf(deal, lot.cost)),
    bookAt,
    haircutBps: Number(EVIDENCE_HAIRCUT_BPS.at(-1)),
    discountBps: plan === undefined ? 0 : 10_000 * discountRateOf(deal, { ...plan.lease, unrated: true }),
    creditBps: Math.max(0, ...(plan?.lease.sla ?? []).map(({ creditBps }) => creditBps)),
    listed: letting?.isFixed === true ? letting : undefined,
  });
  const hasFirmRent = letting?.isFixed === true;
  const hardware = { lotId: String(index), lessee: plan?.lease.lessee, bookAt, payoffValueAt, hasFirmRent };
  if (plan === undefined || letting === undefined)
    return { ...hardware, rents: [], leasedUntilAt: nowAt, optionAssets: 0n };
  // A metered rent differs from month to month, so only its times come from `leaseRents`.
  const metered = (month: number) =>
    units((plan.rents[plan.lease.startMonth + month]! * deal.operation.allocatedBps) / 10_000);
  const rents = leaseRents(letting, nowAt, 1n);
  return {
    ...hardware,
    rents: letting.isFixed ? rents : rents.map((rent, month) => ({ ...rent, assets: metered(month) })),
    leasedUntilAt: leaseEndAt(letting),
    optionAssets: letting.isFixed ? netOptionAssets(letting, nowAt) : 0n,
  };
}

function lettingIn(deal: Deal, lease: DealLease): Letting {
  const { startAt, periodCount, baseRentAssets, rentSteps, exit } = leaseTermsOf(deal, lease, ANY_PLACE);
  return {
    terms: {
      startAt: BigInt(startAt),
      periodCount,
      baseRentAssets: BigInt(baseRentAssets),
      steps: rentSteps,
      exit: {
        ...exit,
        noticeSec: BigInt(exit.noticeSec),
        terminationFeeAssets: BigInt(exit.terminationFeeAssets),
        purchaseAssets: BigInt(exit.purchaseAssets),
        renewalRentBps: BigInt(exit.renewalRentBps),
      },
    },
    periodCount,
    endAt: undefined,
    isFixed: lease.pricing === "TakeOrPay",
    settledCount: 0,
    escrowAssets: 0n,
    dueSec: BigInt(lease.dueDays) * DAY_SEC,
  };
}
