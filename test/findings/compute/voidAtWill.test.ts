import { expect } from "chai";
import { ZeroHash } from "ethers";
import { AUCTIONED, computeStage, hour, PRICE, PRICING, SERVICE } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";

// A seller gets sold hours back only after the notice of their series. Once it could move the lot abroad on paper, void
// its own series, move the lot home and sell the same hours again, all within a minute.

describe("Finding: a seller that voids its own series", () => {
  it("cannot sell the hours again inside their notice", async () => {
    const s = await computeStage();
    await s.perform();
    await s.fix(-5, PRICE);
    const seriesId = await s.issue({ ...AUCTIONED, service: { ...SERVICE, noticeSec: 30 * DAY } });
    await s.valuation.rate(s.alice, { asOfAt: hour(-96), maxAgeSec: 30 * DAY, lesseeBucket: 1 });
    await s.market.connect(s.alice).bid(seriesId, 6, PRICE);
    await s.reach(hour(-24));
    await s.market.clear(seriesId);
    await s.reach(hour(-1));
    await s.market.connect(s.alice).allocate(seriesId, 6, "ssh-ed25519 AAAA");
    await s.reach(hour(3));
    await expect(s.seller.reclaim(seriesId, hour(4))).to.be.revert(s.ethers);

    // Her job runs, and the market now pays 5.
    const own = s.registry.connect(s.sponsor);
    await own.registerSite("0x4e4f", ZeroHash);
    await own.moveLot(LOT_1, 2);
    await s.seller.declareVoid(seriesId);
    await own.moveLot(LOT_1, 1);
    await s.refuses(s.issue({ fromAt: hour(24), pricing: { ...PRICING, startAssets: 5n * USD } }), "LotBarred");
  });

  it("cannot cancel an auction whose bids it has seen", async () => {
    const s = await computeStage();
    const seriesId = await s.issue(AUCTIONED);
    await s.market.connect(s.alice).bid(seriesId, 6, PRICE);
    await s.time.setNextBlockTimestamp(hour(-24));
    await s.refuses(s.seller.reclaim(seriesId, hour(47)), "AuctionOpen");
    await s.seller.pause(seriesId);
    await s.registry.connect(s.sponsor).retireLot(LOT_1);
    await s.refuses(s.seller.declareVoid(seriesId), "AuctionOpen");
    await expect(s.market.clear(seriesId)).to.emit(s.market, "AuctionCleared").withArgs(seriesId, 6, PRICE);
  });
});
