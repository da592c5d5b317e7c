import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, R, UNIT } from "../../contracts/capitalStage.ts";
import { RECEIVABLES_BPS } from "../../contracts/capitalValues.ts";

// Rent from uncounted lessees reaches the residual class when it is paid, and was once in no valuation before that.
// Whoever got in at the entry value and out at the exit value two hours later took a part of it, whenever a month's rent
// exceeded the evidence haircut on the hardware.

describe("Findings: rent that no entry value counted", () => {
  for (const when of ["is invoiced", "is paid"] as const) {
    it(`the exit value after a month's rent ${when} is no more than the entry value before`, async () => {
      const w = await capitalFixture();
      const { valuation, deal1, mallory, leases, networkHelpers } = w;
      // The haircut of the best evidence, as deployed.
      await valuation.setHaircuts([10_000, 5_000, 2_000, 500, 500], RECEIVABLES_BPS as never);
      await w.appraise();
      await w.refresh(25);
      const leaseIds = [
        await w.openLease(1n, mallory, { baseRentAssets: 60_000n * UNIT, periodCount: 1 }),
        await w.openLease(2n, mallory, { baseRentAssets: 60_000n * UNIT, periodCount: 1 }),
      ];
      await w.appraise();
      const { untilAt } = await leases.periodAt(leaseIds[0]!, 0);
      const keepAt = async (time: bigint) => {
        await networkHelpers.time.increaseTo(time);
        await w.fixYesterday(200);
        await w.appraise();
      };
      await networkHelpers.time.increase(2 * DAY);
      await keepAt(untilAt - 60n);
      const settle = async () => {
        await networkHelpers.time.increaseTo(untilAt);
        for (const leaseId of leaseIds) await leases.settle(leaseId, 0);
      };
      if (when === "is paid") {
        await settle();
        await w.appraise();
      }
      const { entryAssets } = await valuation.classValue(deal1.facility, R);
      if (when === "is invoiced") await settle();
      for (const leaseId of leaseIds) await leases.connect(mallory).pay(leaseId, 0, 60_000n * UNIT);
      await deal1.facility.collect();
      await w.refresh(2);
      expect((await valuation.classValue(deal1.facility, R)).exitAssets).to.be.at.most(entryAssets);
    });
  }
});
