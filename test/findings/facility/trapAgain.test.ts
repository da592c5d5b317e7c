import { expect } from "chai";
import { createWorld, DAY, LTV, trapOn } from "../../contracts/facilityWorld.ts";

// Cash is trapped on a payment date's day while the date waits for rent. If that breach was cured, and another was
// opened and cured (say by moving a lot abroad and back), the facility forgot the trap. The residual class was then
// paid what the date should have kept.

describe("Finding: a second breach made a late date forget the first", () => {
  it("traps the cash of a date on whose day a trap was on, whatever was breached and cured since", async () => {
    const w = await createWorld({ change: trapOn({ maxLtvBps: 9_000 }) });
    await w.perform();
    const breach = async () => {
      await w.appraise(700_000n * w.unit);
      await w.facility.declareLtv();
      expect(await w.facility.breachedAt(LTV, 0)).to.be.above(0n);
    };
    const cure = async () => {
      await w.appraise(2_000_000n * w.unit);
      await w.facility.cureLtv();
    };
    await breach();
    await w.networkHelpers.time.increaseTo((await w.facility.paymentAt(0)) - BigInt(DAY));
    await w.payRent(200_000n * w.unit);
    await w.networkHelpers.time.increaseTo((await w.facility.paymentAt(0)) + BigInt(3 * DAY));
    await cure();
    await breach();
    await cure();
    await w.facility.distribute();
    expect(await w.facility.unclaimedAssets(w.residual)).to.equal(0n);
    expect(await w.facility.trappedAssets()).to.be.above(0n);
  });
});
