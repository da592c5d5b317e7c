import { id, MaxUint256 } from "ethers";
import type { CapitalFixture } from "./capitalFixture.ts";
import { B, DAY, UNIT } from "./capitalStage.ts";
import { at, createFacility, INTEREST, PRINCIPAL, RESIDUAL, subscribeFor } from "./facilityWorld.ts";
import { MODEL } from "./reports.ts";

/**
 * A loan of 600,000 + 200,000 + 200,000 to the sponsor that lists new lots from 4 on. Bob and Carol share class B, and
 * Dave holds the residual class.
 */
export async function raised(w: CapitalFixture, costs: bigint[], letFirst?: () => Promise<bigint>) {
  const { registry, sponsor, facilities, ethers } = w;
  const listings = costs.map((_, i) => ({ lotId: 4 + i, leaseId: 0n }));
  for (const [i, cost] of costs.entries()) {
    await registry.connect(sponsor).registerLot(1, id(MODEL), 8, cost * UNIT, at("2026-12-30"), id("identity root"));
    await registry.attest(4 + i, 3, 2n ** 40n, id("report"));
  }
  if (letFirst !== undefined) listings[0]!.leaseId = await letFirst();
  const classes = [600_000n, 200_000n, 200_000n].map((part, i) => ({
    name: `C${i}`,
    symbol: `C${i}`,
    terms: {
      kind: i < 2 ? 0 : 1,
      principalKind: 0,
      dayCount: 1,
      couponBps: i < 2 ? 1000 : 0,
      termMonthCount: i < 2 ? 24 : 0,
      callPremiumBps: 0,
      targetAssets: part * UNIT,
      minimumAssets: part * UNIT,
      balloonAssets: 0,
      scheduledWad: [],
    },
  }));
  const steps = [
    [INTEREST, 0],
    [PRINCIPAL, 0],
    [INTEREST, 1],
    [PRINCIPAL, 1],
    [RESIDUAL, 2],
  ].map(([k, s]) => ({ kind: k!, subjectIndex: s! }));
  const settings = {
    asset: w.asset,
    sponsor,
    leases: w.leases,
    registry,
    gate: w.gate,
    appraisal: w.valuation,
    raiseUntilAt: at("2027-01-20"),
    firstPaymentAt: at("2027-02-28"),
    anticipatedRepaymentAt: 0,
    callableAt: at("2027-01-05"),
    advanceBps: 8000,
    minEvidenceClass: 2,
    reserveTargetAssets: 0,
    initialReserveAssets: 0,
    fees: [],
    ratchet: [],
    covenants: {
      trapDscrBps: 0,
      amortiseDscrBps: 0,
      dscrPeriodCount: 0,
      maxLtvBps: 0,
      minCoverageBps: 0,
      covenantCureSec: 30 * DAY,
      interestCureSec: 5 * DAY,
      countries: [],
    },
    auction: { startBps: 9000, floorBps: 5000, durationSec: 30 * DAY },
    classes,
    performingSteps: steps,
    amortisationSteps: steps,
    enforcementSteps: steps,
  };
  const facility = await ethers.getContractAt(
    "Facility",
    await createFacility(facilities, settings, sponsor, { listings }),
  );
  const token = await ethers.getContractAt("ClassToken", await facility.classToken(B));
  for (const [i, who] of [w.alice, w.carol, w.dave].entries()) {
    await w.asset.connect(who).approve(facility, MaxUint256);
    await subscribeFor(w, facility, who, i, [600_000n, 100_000n, 200_000n][i]! * UNIT);
  }
  await w.asset.connect(w.bob).approve(facility, MaxUint256);
  await facility.connect(w.bob).subscribe(B, 100_000n * UNIT);
  await w.valuation.appraise(facility, []);
  const draw = async (lotId: number, assets: bigint) => {
    await registry.connect(sponsor).offerLien(lotId, facility);
    await facility.connect(sponsor).draw(lotId, assets * UNIT);
  };
  return { facility, token, draw };
}
