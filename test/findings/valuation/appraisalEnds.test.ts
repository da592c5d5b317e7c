import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY } from "../../contracts/capitalStage.ts";

// No lease between an operator and an unrated lessee may prevent an appraisal. A termination fee of 2^128 - 1 once did
// so for good, which left its shares without a value.

describe("Findings: a fee that no appraisal can count", () => {
  it("the facility is still appraised, and its senior class has a price, after it was invoiced", async () => {
    const w = await capitalFixture();
    const { valuation, leases, mallory, deal1, networkHelpers } = w;
    const now = await networkHelpers.time.latest();
    const exit = { minPeriodCount: 0n, noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n, purchaseAssets: 0n };
    const opened = w.openLease(2n, mallory, {
      startAt: now - (now % DAY),
      periodCount: 3,
      baseRentAssets: 1n,
      exit: { ...exit, terminationFeeAssets: 2n ** 128n - 1n },
    });
    // The contracts may also refuse the lease, which is just as safe.
    await opened.then((leaseId) => leases.connect(mallory).terminate(leaseId)).catch(() => undefined);

    await networkHelpers.time.increase(DAY);
    await w.fixYesterday(200);
    await w.report();
    await valuation.appraise(deal1.facility, [1n, 2n]);
    await valuation.appraise(w.deal2.facility, [3n]);
    expect(await valuation.classPriceWad(deal1.facility, A)).to.be.above(98n * 10n ** 16n);
  });
});
