import { expect } from "chai";
import { ZeroHash } from "ethers";
import { ALL, computeStage, floorOf, hour, PRICE, PRICING, type Stage } from "../../contracts/compute/stage.ts";
import { LOT_1, LOT_2 } from "../../contracts/enforcementWorld.ts";
import { at, DAY, USD } from "../../contracts/facilityWorld.ts";

// Ways in which an operator and its friends could once take money from buyers and holders by selling hours.

describe("finding: sold hours", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));

  it("are not resold dearly by a friend who got them for nothing", async () => {
    const seriesId = await s.issue({ pricing: { ...PRICING, startAssets: 2n } }, floorOf(1n));
    const rightId = await s.buy(s.mallory, seriesId, 0, 4, 8);
    await s.refuses(s.market.connect(s.mallory).list(rightId, 8, 3), "PriceAbove").withArgs(3, 2);
    await s.market.connect(s.mallory).list(rightId, 8, 2);
  });

  it("come into a pledge for a month at most", async () => {
    const seriesId = await s.issue({ fromAt: hour(24 * 20), untilAt: hour(24 * 40) });
    await s.refuses(s.perform(), "HoursIssued");
    await s.seller.reclaim(seriesId, hour(24 * 27));
    await s.perform();
  });

  it("come into a refinancing for a month at most", async () => {
    await s.perform();
    const seriesId = await s.issue({ fromAt: at("2027-03-10"), untilAt: at("2027-03-30") });
    await s.deposit(100_000n * USD);
    await s.runDate(s.facility);
    await s.reach(at("2027-02-15"));
    const value = { valueAssets: 0n, hardwareAssets: 0n, computedAt: at("2027-02-15"), maxAgeSec: DAY };
    await s.appraisal.setValue(s.facility, value);
    const next = await s.funded({ raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") });
    await next.startFunding();
    const refinance = () =>
      next.connect(s.sponsor).refinance(s.facility, [
        { lotId: LOT_1, assets: 600_000n * USD },
        { lotId: LOT_2, assets: 400_000n * USD },
      ]);
    await s.refuses(refinance(), "HoursIssued");
    await s.seller.reclaim(seriesId, at("2027-03-18"));
    await refinance();
  });

  it("earn a stranger nothing who buys them in an outage", async () => {
    const seriesId = await s.issue();
    await s.fix(0, 3n * USD);
    const gainAssets = await s.gainOf(s.mallory, async () => {
      const rightId = await s.buy(s.mallory, seriesId, 0, 24, 8, PRICE);
      await s.record([0, 24], { 0: { down: 24 * ALL } });
      await s.market.settle(seriesId, 1);
      await s.market.refundRight(s.mallory, rightId);
    });
    expect(gainAssets).to.equal(0);
  });

  it("do not leave the facility with a lot that is released", async () => {
    await s.perform();
    for (let index = 1; index <= 14; index++) {
      await s.deposit(300_000n * USD);
      await s.distributeAt(index);
    }
    const fromAt = (Math.floor((await s.time.latest()) / DAY) + 1) * DAY;
    const seriesId = await s.issue({ fromAt, untilAt: fromAt + DAY });
    await s.refuses(s.facility.connect(s.sponsor).release(LOT_1), "HoursIssued");
    await s.reach(fromAt + DAY);
    await s.market.settle(seriesId, 1);
    await s.facility.connect(s.sponsor).release(LOT_1);
  });

  it("are void at once when their lot goes abroad", async () => {
    const seriesId = await s.issue();
    await s.buy(s.alice, seriesId, 0, 4, 8);
    await s.registry.connect(s.sponsor).registerSite("0x4e4f", ZeroHash);
    await s.registry.connect(s.sponsor).moveLot(LOT_1, 2);
    await expect(s.market.declareVoid(seriesId)).to.emit(s.market, "SeriesEnded");
  });
});
