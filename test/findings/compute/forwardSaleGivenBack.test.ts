import { expect } from "chai";
import { computeStage, hour, type Stage } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// The operator of a pledged lot could once undo a forward sale for nothing. The index has halved, so the sale is worth
// 5,952 to the facility.

describe("Finding: a prepaid month of a facility in enforcement", () => {
  const FROM = 24 * 40;
  let s: Stage;
  let seriesId: bigint;
  beforeEach(async () => {
    s = await computeStage();
    await s.perform();
    seriesId = await s.auction(s.mallory, 8, { fromAt: hour(FROM), untilAt: hour(FROM + 744) });
    await s.fix(30, USD);
    await s.enforceNow();
  });

  it("is not freed of its fee by the sponsor, until there is a host that may be broken", async () => {
    await s.market.connect(s.mallory).allocate(seriesId, 8, "");
    await s.seller.waive(1);
    expect((await s.market.stopOf(1)).feeAssets).to.equal(5_952n * USD);
    await s.reach(hour(FROM - 1));
    await s.market.assign(1);
    expect((await s.market.stopOf(1)).feeAssets).to.equal(0);
  });

  it("is not handed back by the sponsor for nothing", async () => {
    await s.fix(29, 3n * USD); // the week's mean does not show the fall yet
    await s.seller.reclaim(seriesId, hour(FROM));
    const { escrowAssets } = (await s.market.statusOf(seriesId)).funds;
    const paidAssets = await s.leases.collectableAssets(s.facility, s.asset);
    expect(escrowAssets + paidAssets, "what is left for the facility, of 11,904").to.equal(5_952n * USD);
  });
});
