import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { TEMPLATE, accepted, dealWorld } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// Without a declared owner, a breach that repays the seniors early turns later rent into the residual class's principal.
// The lot that would have been sold for that class then goes back to the operator for nothing.

describe("Finding: a breach on paper gave the operator the residual class's hardware", () => {
  it("leaves the operator of the template nothing, and the residual class no less", async () => {
    const w = await dealWorld(TEMPLATE);
    const { facility } = w;
    /** Plays the deal to its end, where an outsider bids the book value. */
    const finish = async () => {
      await w.punctual(23, 36);
      expect(await accepted(facility.release(1)), "the lot is free").to.equal(false);
      await facility.startAuction(1);
      await w.time.increase(30 * DAY);
      await facility.connect(w.carol).buy(1, MaxUint256);
      await facility.close();
      expect(await facility.claimableAssets(w.operator)).to.equal(0n);
      return w.paidTo(1);
    };
    await w.punctual(0, 18);
    const fork = await w.networkHelpers.takeSnapshot();
    await w.punctual(18, 23);
    expect(await finish()).to.be.closeTo(11_932_073, 2);
    await fork.restore();
    await w.abroadOnPaper(18);
    expect(await w.state()).to.equal("EarlyAmortisation");
    expect(await finish()).to.be.closeTo(12_044_756, 2);
  });

  it("gives a borrower, who paid for the lot itself, the spare rent and the lot", async () => {
    const w = await dealWorld({ ...TEMPLATE, ownership: "loan" });
    expect(w.whole(await w.facility.totalDrawnAssets())).to.equal(6_191_251);
    await w.punctual(0, 36);
    await w.facility.release(1);
    await w.facility.close();
    expect([await w.paidTo(0), await w.paidTo(1)]).to.deep.equal([7_495_710, 8_959_471]);
  });
});
