import { expect } from "chai";
import { id } from "ethers";
import { computeStage, hour, PRICE, SERVICE } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";

// A void once came seven days after a swap, and took windows that were months away. Their holder left forward sales
// that had halved in value, paid no fee, and got the penalty.

describe("Finding: a replaced board whose auditor comes on the eighth day", () => {
  it("frees no buyer of later months, and earns it no penalty", async () => {
    const s = await computeStage();
    await s.perform();
    const forward = { gpuCount: 8, closesAt: hour(-24) };
    const seriesIds: bigint[] = [];
    for (let month = 1; month <= 10; ++month) {
      const seriesId = await s.issue({ fromAt: hour(744 * month), untilAt: hour(744 * (month + 1)), forward });
      await s.market.connect(s.mallory).bid(seriesId, 8, PRICE);
      seriesIds.push(seriesId);
    }
    await s.reach(forward.closesAt);
    for (const seriesId of seriesIds) await s.market.clear(seriesId);
    await s.fix(3, USD);

    const refused = () => undefined;
    await s.registry.connect(s.sponsor).swapDevices(LOT_1, id("one new board"));
    for (const seriesId of seriesIds) await s.market.connect(s.mallory).reprice(seriesId).catch(refused);
    await s.time.increase(7 * DAY);
    expect(await s.registry.valuedEvidenceClass(LOT_1), "the lot is within its grace").to.equal(3);
    const gainAssets = await s.gainOf(s.mallory, async () => {
      for (const seriesId of seriesIds) {
        await s.market.connect(s.mallory).declareVoid(seriesId).catch(refused);
        await s.market.refundRight(s.mallory, seriesId).catch(refused);
      }
    });
    expect(gainAssets, "paid out on 119,040, 25 days before the first sold hour").to.equal(0);
  });

  for (const [noticeSec, dayCount] of [
    [DAY, 7],
    [30 * DAY, 30],
  ] as const)
    it(`voids nothing after the grace either, until ${dayCount} days before the window`, async () => {
      const s = await computeStage();
      const fromAt = hour(24 * 90);
      const seriesId = await s.auction(s.mallory, 8, {
        fromAt,
        untilAt: fromAt + DAY,
        service: { ...SERVICE, noticeSec },
      });
      await s.market.connect(s.mallory).allocate(seriesId, 8, "");
      await s.registry.connect(s.sponsor).swapDevices(LOT_1, id("one new board"));
      await s.time.increase(15 * DAY);
      expect((await s.market.stopOf(1)).feeAssets, "its buyer may leave, without the penalty").to.equal(0);
      await s.refuses(s.market.declareVoid(seriesId), "TooEarly").withArgs(fromAt - dayCount * DAY);
      await s.reach(fromAt - dayCount * DAY);
      await s.market.declareVoid(seriesId);
    });
});
