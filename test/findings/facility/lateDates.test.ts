import { expect } from "chai";
import { createWorld, DAY, PERFORMING, SENIOR_CLASS, trapOn, type Settings } from "../../contracts/facilityWorld.ts";

// A payment date that is run late must pay as it would have on time. The residual class gets nothing that the seniors
// are due on another overdue date, and no month's rent is counted for the date before.

describe("Finding: two payment dates that were run late paid the residual class before the seniors", () => {
  /** 80,000 of rent come on the day before each of two dates; the dates are run on their days, or both on the second. */
  const run = async (isLate: boolean, covenants: Partial<Settings["covenants"]> = {}) => {
    const w = await createWorld({ change: trapOn(covenants) });
    const { facility } = w;
    await w.perform();
    for (const date of [0, 1]) {
      await w.networkHelpers.time.increaseTo((await facility.paymentAt(date)) - BigInt(DAY));
      await w.payRent(80_000n * w.unit);
      await w.toDate(date);
      if (!isLate) await facility.distribute();
    }
    if (isLate) for (let date = 0; date < 2; date++) await facility.distribute();
    const { outstandingAssets, scheduledAssets, interestDueAssets } = await facility.classAt(SENIOR_CLASS);
    return {
      state: await facility.state(),
      behindAssets: outstandingAssets - scheduledAssets,
      interestDueAssets,
      residualAssets: await facility.unclaimedAssets(await w.residual.getAddress()),
    };
  };

  it("pays the seniors and the residual class the same as two dates run on time", async () => {
    const inTime = await run(false);
    expect(inTime.behindAssets).to.equal(0n);
    expect(await run(true)).to.deep.equal(inTime);
  });

  it("does not amortise early for good where two dates in time do not", async () => {
    const covenants = { trapDscrBps: 11_000, amortiseDscrBps: 10_500, dscrPeriodCount: 1, covenantCureSec: 0 };
    expect((await run(false, covenants)).state).to.equal(PERFORMING);
    expect((await run(true, covenants)).state).to.equal(PERFORMING);
  });
});
