import { expect } from "chai";
import { AMORTISING, LOT_1, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { COVERAGE, DAY, LTV } from "../../contracts/facilityWorld.ts";

// The cure time of a breach also runs while nobody can show a cure, and early amortisation cannot be undone.

describe("Finding: early amortisation followed from a breach that was over", () => {
  const CURE_SEC = 30 * DAY;

  it("needs a fresh value that is still too low", async () => {
    const { facility, appraisal, networkHelpers, perform } = await enforcementWorld({
      maxLtvBps: 8_000,
      covenantCureSec: CURE_SEC,
    });
    const appraise = async (valueAssets: bigint) =>
      appraisal.setValue(facility, {
        valueAssets,
        hardwareAssets: 0n,
        computedAt: await networkHelpers.time.latest(),
        maxAgeSec: DAY,
      });
    const declare = () => facility.declareAmortisation(LTV, 0);
    await perform();
    await appraise(1n);
    await facility.declareLtv();
    await networkHelpers.time.increase(CURE_SEC);
    await expect(declare()).to.be.revertedWithCustomError(facility, "Facility_StaleValue");
    await appraise(10n ** 15n);
    await expect(declare()).to.be.revertedWithCustomError(facility, "Facility_CovenantHolds");
    await appraise(1n);
    await declare();
    expect(await facility.state()).to.equal(AMORTISING);
  });

  it("needs a coverage that was still too low a week ago", async () => {
    const { facility, appraisal, networkHelpers, perform } = await enforcementWorld({
      minCoverageBps: 9_000,
      covenantCureSec: CURE_SEC,
    });
    const declare = () => facility.declareAmortisation(COVERAGE, LOT_1);
    await perform();
    const dayAt = Number(await facility.periodStartAt());
    await facility.declareCoverage(LOT_1, dayAt);
    await networkHelpers.time.increase(CURE_SEC);
    await appraisal.setCoverage(LOT_1, dayAt + CURE_SEC - 7 * DAY, 9_000);
    await expect(declare()).to.be.revertedWithCustomError(facility, "Facility_CovenantHolds");
    await appraisal.setCoverage(LOT_1, dayAt + CURE_SEC - 7 * DAY, 8_999);
    await declare();
    expect(await facility.state()).to.equal(AMORTISING);
  });
});
