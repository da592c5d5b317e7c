import { expect } from "chai";
import { createWorld, DAY, trapOn } from "../contracts/facility-world.ts";

// A month's rent counts in a facility's value until the payment date pays it out. Curing a loan-to-value breach a
// minute before the date once let the date pay the residual class, though the breach was back a minute later. The trap
// never kept anything.

describe("Finding: the rent that a date was about to pay out cured the breach that was to trap it", () => {
  it("cures no breach that is there again once the date is run", async () => {
    const w = await createWorld({ change: trapOn({ maxLtvBps: 9_000 }) });
    const { facility, residual, unit } = w;
    await w.perform();
    /** Appraises as the real valuation would: the lots plus the current cash. */
    const appraise = async () => w.appraise(690_000n * unit + (await facility.cashAssets()));
    await appraise();
    await facility.declareLtv();
    await w.toDate(0);
    await w.payRent(120_000n * unit);
    await appraise();
    await facility.cureLtv().catch(() => undefined);
    await facility.distribute();
    await appraise();
    await facility.declareLtv().catch(() => undefined);
    expect(await facility.breachCount(), "breached before the date and after it").to.equal(1n);
    expect(await facility.unclaimedAssets(residual)).to.equal(0n);
  });

  it("asks for the cure too where a late date was paid from the price of a lot", async () => {
    const w = await createWorld({ change: trapOn({ maxLtvBps: 9_000 }) });
    await w.perform();
    await w.appraise(600_000n * w.unit);
    await w.facility.declareLtv();
    await w.toDate(0);
    await w.networkHelpers.time.increase(2 * DAY);
    await w.rent.connect(w.mallory).payPrice(w.asset, w.target, 100_000n * w.unit);
    await w.facility.distribute();
    expect(await w.facility.collectionsAssets()).to.be.below(100_000n * w.unit);
    await w.appraise(2_000_000n * w.unit);
    await w.facility.cureLtv();
    expect(await w.facility.breachCount()).to.equal(0n);
  });
});
