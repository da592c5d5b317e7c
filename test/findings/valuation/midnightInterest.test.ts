import { expect } from "chai";
import { id } from "ethers";
import { EVIDENCE_BPS, MAX_AGE_SEC, RECEIVABLES_BPS } from "../../contracts/capitalValues.ts";
import { A, enforcementWorld, LOT_1, LOT_2 } from "../../contracts/enforcementWorld.ts";
import { at, DAY } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// Interest by 30/360 once accrued in whole days, so whoever bought at the value of a second before midnight took that
// day's interest from the seller.

describe("Findings: interest that accrues at midnight", () => {
  it("a class gains an hour's interest from a second before midnight until an hour after it", async () => {
    const w = await enforcementWorld();
    const { ethers, networkHelpers, registry, meters, leases, facility, unit } = w;
    await w.perform();
    const authority = await w.manager.getAddress();
    const index = await ethers.deployContract("MockIndex");
    const valuation = await ethers.deployContract("Valuation", [
      authority,
      registry,
      meters,
      leases,
      index,
      MAX_AGE_SEC,
    ]);
    await valuation.setHaircuts(EVIDENCE_BPS as never, RECEIVABLES_BPS as never);
    await valuation.setCurve(id(MODEL), await networkHelpers.time.latest(), 400 * DAY, 0, [10_000]);
    const appraise = async (lotIds: bigint[]) => {
      const now = await networkHelpers.time.latest();
      await meters.setReportedUntil(now - (now % 3600));
      await valuation.appraise(facility, lotIds);
    };

    await w.deposit(100_000n * unit);
    await w.distributeAt(0);
    const midnightAt = at("2027-02-15");
    await networkHelpers.time.increaseTo(midnightAt - 60);
    await appraise([LOT_1, LOT_2]);
    await networkHelpers.time.increaseTo(midnightAt - 1);
    const { entryAssets } = await valuation.classValue(facility, A);
    await networkHelpers.time.increase(3600);
    await appraise([LOT_1, LOT_2]);
    // 12 % a year on less than 600,000: 8 an hour, 184 a day.
    expect((await valuation.classValue(facility, A)).exitAssets - entryAssets).to.be.within(unit, 16n * unit);
  });
});
