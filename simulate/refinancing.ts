import { FACILITY_STATES } from "../server/protocol/deal.ts";
import { DAY_SEC } from "../server/protocol/seconds.ts";
import { BPS, formatAssets } from "../server/protocol/units.ts";
import { amountOf, costOf, type Deal } from "../server/model/dealFile.ts";
import { withSign } from "./prices.ts";
import type { Tenants } from "./tenants.ts";
import { exchangeBps, monthAt, type Scenario } from "./scenario.ts";
import { createFacility, fund, type Stage } from "./stage.ts";
import { calendarOf, facilityTermsOf } from "../server/model/dealTerms.ts";

/** The senior class's part of what the new facility raises. In a loan it raises all but one token. */
const SENIOR_BPS = 8_500n;
/**
 * The new facility raises and draws a little more than the present price (one part in so many), since the price grows
 * every second.
 */
const MARGIN_PARTS = 100_000n;

/**
 * Redeems the facility with money from a new one of the same sponsor, once the scenario wants it and the terms allow
 * it. Returns whether it did.
 */
export async function refinance(stage: Stage, scenario: Scenario, tenants: Tenants, month: number): Promise<boolean> {
  const { deal, chain, parties, as, story, terms } = stage;
  const wanted = scenario.refinance;
  if (wanted === undefined || month + 1 < monthAt(deal, wanted.at)) return false;
  const decline = (reason: string) => {
    story.push(`no refinancing: ${reason}`);
    return false;
  };
  if (terms.callableAt === 0n || BigInt(chain.nowAt()) <= terms.callableAt)
    return decline("the classes cannot be called");
  const old = as(parties.keeper).facility(stage.facility);
  if ((await old.lotCount()) < deal.lots.length) return decline("a lot has left the facility");
  if (FACILITY_STATES[Number(await old.state())] === "Enforcement") return decline("the facility is in enforcement");
  if ((await old.nextPaymentAt()) <= chain.nowAt()) return decline("a payment date is due");
  const price = await old.redemptionAssets();
  // The amounts of a deal have six decimals, whatever its token.
  const unit = amountOf(deal, "0.000001");
  const raised = ((price + price / MARGIN_PARTS) / unit + 1n) * unit;
  if (raised * BPS > costOf(deal) * BigInt(exchangeBps(deal, scenario, month + 1)))
    return decline(`the price of ${withSign(deal, price)} is more than can be drawn on the lots`);
  // A facility draws on no listed lease that has an open invoice.
  await tenants.payEarly();
  const next = nextDeal(stage, month, raised / unit, wanted.couponBps);
  const nextTerms = facilityTermsOf(
    next,
    parties.payees.map(({ address }) => address),
  );
  const { facility } = await createFacility({ ...stage, deal: next }, nextTerms, chain.nowAt() + DAY_SEC);
  for (const [index, holder] of parties.newHolders.entries()) {
    const assets = nextTerms.classes[index]!.targetAssets;
    await fund(stage, holder, facility, assets);
    await chain.send(() => as(holder).facility(facility).subscribe(index, assets));
  }
  const sponsor = as(parties.sponsor).facility(facility);
  await chain.send(() => sponsor.startFunding());
  await chain.send(() => as(parties.operator).facility(stage.facility).allowSuccessor(facility));
  await chain.send(() => sponsor.refinance(stage.facility, drawsOf(stage, raised)));
  await chain.send(() => sponsor.startPerforming());
  story.push(`a new facility at ${wanted.couponBps / 100} % raises ${withSign(deal, raised)} and redeems this one`);
  return true;
}

/** The rest of the deal as the new facility takes it over: one level-pay class over the remaining months. */
function nextDeal({ deal, chain }: Stage, month: number, raisedE6: bigint, couponBps: number): Deal {
  const { monthCount } = calendarOf(deal);
  const senior = deal.ownership === "loan" ? raisedE6 - 10n ** 6n : (raisedE6 * SENIOR_BPS) / BPS;
  const { callPremiumBps } = deal.classes[0]!;
  const fixed = { name: "A", principal: "LevelPay", dayCount: "30/360", callPremiumBps } as const;
  const {
    callableMonth: _call,
    callPricesBps: _prices,
    anticipatedRepaymentMonth: _date,
    paymentDates: _table,
    ...rest
  } = deal;
  return {
    ...rest,
    name: `${deal.name}-refinanced`,
    startOn: new Date(chain.nowAt() * 1000).toISOString().slice(0, 10),
    classes: [{ ...fixed, couponBps, months: Math.max(1, monthCount - month - 1), target: formatAssets(senior, 6) }],
    residual: { target: formatAssets(raisedE6 - senior, 6) },
    advanceBps: 10_000,
    reserve: { target: deal.reserve.target, initial: "0" },
  };
}

/** Divides the total among the lots, in proportion to their cost. */
function drawsOf({ deal, lotIds }: Stage, total: bigint): { lotId: bigint; assets: bigint }[] {
  let left = total;
  return deal.lots.map((lot, index) => {
    const assets = index === lotIds.length - 1 ? left : (total * amountOf(deal, lot.cost)) / costOf(deal);
    left -= assets;
    return { lotId: lotIds[index]!, assets };
  });
}
