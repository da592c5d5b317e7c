import { MaxUint256, ZeroAddress } from "ethers";
import { DAY } from "../../contracts/capitalStage.ts";
import { ENFORCEMENT, INTEREST, PRINCIPAL, RESIDUAL, TRAP } from "../../contracts/facilityWorld.ts";
import { placeOf } from "../chain/contracts.ts";
import { NO_DEBT_TERMS, NO_RULES } from "../deals.ts";
import { demand } from "../demand.ts";
import { refused } from "../refusal.ts";
import { hold, money } from "../violation.ts";
import { least, sum } from "../worth.ts";
import { accepted, type Life } from "./life.ts";
import { payOff } from "./payoff.ts";

// The borrower of a loan in enforcement redeems its lots, with its own cash or with a new loan.

/** Follows the borrower's plan. That must be possible until the last lot is sold, and must repay all senior classes. */
export async function cover(life: Life): Promise<void> {
  const { facility, funded, lots, pledged, stops, coverPlan } = life;
  const isTime = coverPlan?.when === "at once" || (coverPlan?.when === "after a sale" && pledged.length < lots.length);
  if (!isTime || pledged.length === 0 || stops.size > 0 || (await facility.state()) !== ENFORCEMENT) return;
  if (life.nowAt >= (await facility.nextPaymentAt())) return;
  life.coverPlan = undefined;
  if (coverPlan.by === "a new loan" && (await refinance(life))) life.feats.push("refinancing in enforcement");
  else await demand("pay an enforced loan off", () => payOff(life), ["Facility_LotBought"]);
  if ((await facility.lotCount()) > 0n) return;
  for (const i of funded.deal.classes.keys()) {
    const owedAssets = await facility.claimAssets(i);
    hold(owedAssets === 0n, `a borrower redeemed its lots, and left ${money(owedAssets)} unpaid`);
  }
  for (const { lotId } of pledged)
    hold(!(await accepted(facility.buy(lotId, MaxUint256))), "a lot was sold after its loan was redeemed");
}

/**
 * A new loan redeems the old one, if the lots can carry the price. The borrower holds all its shares and has it unwound
 * at once, so that the life goes on as after a payoff. Returns whether it has redeemed.
 */
async function refinance(life: Life): Promise<boolean> {
  const { stage, facility: old, pledged } = life;
  const { operator } = stage.people;
  const priceAssets = await old.redemptionAssets();
  const costs = [];
  for (const { lotId } of pledged) costs.push((await stage.registry.lot(lotId)).costAssets);
  if (priceAssets < 2n || priceAssets > sum(costs)) return false;
  const facility = (await createLoan(life, priceAssets)).connect(operator);
  await stage.asset.connect(operator).approve(facility, MaxUint256);
  for (const i of [0, 1]) await facility.subscribe(i, priceAssets);
  await facility.startFunding();
  let leftAssets = priceAssets;
  const draws = costs.map((costAssets, i) => {
    const assets = least(leftAssets, costAssets);
    leftAssets -= assets;
    return { lotId: pledged[i]!.lotId, assets };
  });
  if ((await facility.refinance(old, draws).catch(refused)) === undefined) {
    await facility.cancel();
    await facility.refund(operator);
    return false;
  }
  await facility.startPerforming();
  await facility.connect(stage.admin).unwind();
  const token = await stage.ethers.getContractAt("ClassToken", await facility.classToken(0));
  const residual = await stage.ethers.getContractAt("ClassToken", await facility.classToken(1));
  for (const one of [token, residual]) if ((await one.claimableAssets(operator)) > 0n) await one.claimFor(operator);
  return true;
}

/** A loan of two classes without interest, which lists the pledged lots with their intact leases. */
async function createLoan({ stage, pledged, nowAt }: Life, targetAssets: bigint) {
  const { asset, leases, registry, gate, valuation, people } = stage;
  const classOf = (kind: number, symbol: string) => {
    const amounts = { targetAssets, minimumAssets: targetAssets, balloonAssets: 0n, scheduledWad: [] };
    const terms = { principalKind: 0, dayCount: 1, couponBps: 0, termMonthCount: 12 * (1 - kind), callPremiumBps: 0 };
    return { name: symbol, symbol, terms: { kind, ...terms, ...amounts } };
  };
  const stepsOf = (...kinds: number[]) => kinds.map((kind) => ({ kind, subjectIndex: Number(kind === RESIDUAL) }));
  const limits = { trapDscrBps: 0, amortiseDscrBps: 0, dscrPeriodCount: 0, maxLtvBps: 0, minCoverageBps: 0 };
  const settings = {
    asset,
    sponsor: people.operator,
    leases,
    registry,
    gate,
    appraisal: valuation,
    raiseUntilAt: nowAt + DAY,
    firstPaymentAt: nowAt + 30 * DAY,
    anticipatedRepaymentAt: 0,
    callableAt: 0,
    advanceBps: 10_000,
    minEvidenceClass: 1,
    reserveTargetAssets: 0,
    initialReserveAssets: 0,
    classes: [classOf(0, "NA"), classOf(1, "NR")],
    fees: [],
    covenants: { ...limits, covenantCureSec: 30 * DAY, interestCureSec: 5 * DAY, countries: [] },
    ratchet: [],
    auction: { startBps: 10_000, floorBps: 5_000, durationSec: 30 * DAY },
    performingSteps: stepsOf(INTEREST, PRINCIPAL, TRAP, RESIDUAL),
    amortisationSteps: stepsOf(INTEREST, PRINCIPAL, RESIDUAL),
    enforcementSteps: stepsOf(INTEREST, PRINCIPAL, RESIDUAL),
  };
  const listings = [];
  for (const { lotId, listedLeaseId } of pledged)
    listings.push({ lotId, leaseId: (await leases.isIntact(lotId, listedLeaseId)) ? listedLeaseId : 0n });
  const bonds = stage.guarded === undefined ? ZeroAddress : placeOf(stage.guarded.bonds);
  const terms = { letting: NO_RULES, listings, datesAt: [], bonds };
  await stage.facilities.createWithOwnership(settings, terms, NO_DEBT_TERMS, false, people.operator);
  return stage.newestFacility();
}
