import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, R, UNIT } from "../../contracts/capitalStage.ts";

// What an unrated lessee has only signed must not raise an entry value much. Its termination fee once counted in full.

describe("Findings: a fee for show in the entry value", () => {
  it("adds at most a twelfth of the lot's cost to the residual class", async () => {
    const w = await capitalFixture();
    const { valuation, leases, mallory, deal1, networkHelpers } = w;
    const before = await valuation.classValue(deal1.facility, R);

    const now = await networkHelpers.time.latest();
    const exit = { minPeriodCount: 0n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n, purchaseAssets: 0n };
    const opened = w.openLease(2n, mallory, {
      startAt: now - (now % DAY),
      periodCount: 3,
      baseRentAssets: 1n,
      exit: { ...exit, terminationFeeAssets: 1_000_000_000n * UNIT },
    });
    // The contracts may also refuse the lease, which is just as safe.
    await opened.then((leaseId) => leases.connect(mallory).terminate(leaseId)).catch(() => undefined);

    const { costAssets } = await w.registry.lot(2);
    const readGain = async () => (await valuation.classValue(deal1.facility, R)).entryAssets - before.entryAssets;
    expect(await readGain()).to.be.at.most(costAssets / 12n);
    await w.appraise();
    expect(await readGain()).to.be.at.most(costAssets / 12n);
  });
});
