import { expect } from "chai";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import type { Authority } from "../../../types/governance/Authority.ts";
import { LOT_1 } from "../enforcementWorld.ts";
import { USD } from "../facilityWorld.ts";
import { ALL, AUCTIONED, computeStage, floorOf, hour, PRICE, PRICING, type Stage } from "./stage.ts";

describe("Permits", () => {
  const { SELLER, AUCTIONEER, PAYER } = PERMITS;
  let s: Stage;
  let manager: Authority;
  const isMissing = (sent: Promise<unknown>) => expect(sent).to.be.revertedWithCustomError(s.power, "Permit_Missing");
  beforeEach(async () => {
    s = await computeStage();
    manager = await s.ethers.getContractAt("Authority", await s.registry.authority());
    for (const one of [SELLER, AUCTIONEER, PAYER])
      await manager.setTargetFunctionRole(one === PAYER ? s.power : s.market, [selectorOf(one)], one.roleId);
    await manager.grantRole(SELLER.roleId, s.sponsor, 0);
  });

  it("leave a seller spot sales at a moving price, with transfers and resales, but no auction or premium", async () => {
    await isMissing(s.issue(AUCTIONED));
    const seriesId = await s.issue({ pricing: { ...PRICING, stepBps: 300 } });
    const alice = s.market.connect(s.alice);
    await s.refuses(alice.bid(seriesId, 1, PRICE), "AuctionClosed");
    const rightId = await s.buy(s.alice, seriesId, 0, 24, 8);
    await s.refuses(alice.list(rightId, 1, PRICE + 1n), "PriceAbove");
    await alice.list(rightId, 1, PRICE);
    await s.market.connect(s.bob).buyListed(1, 1, PRICE);
    await alice.safeTransferFrom(s.alice, s.carol, rightId, 24, "0x");
    await s.record([0, 24]);
    expect((await s.market.quote(seriesId, hour(30), hour(31))).priceAssets).to.be.above(PRICE);
    await s.market.settle(seriesId, 1);
    expect(await s.income()).to.equal(384n * USD);
  });

  it("end a revoked seller's sales, and let all money leave", async () => {
    const seriesId = await s.issue({}, floorOf(USD), 0n);
    const alice = s.market.connect(s.alice);
    const rightId = await s.buy(s.alice, seriesId, 0, 48, 4);
    const order = { seriesId, gpuCount: 1, hourCount: 1, maxPriceAssets: PRICE, expiresAt: hour(9), isAllOrNone: true };
    await alice.placeOrder(order, "");
    await manager.revokeRole(SELLER.roleId, s.sponsor);
    await isMissing(s.buy(s.bob, seriesId, 0, 1, 1));
    await isMissing(s.market.fillOrder(1));
    await isMissing(s.issue({ fromAt: hour(48), untilAt: hour(72) }));
    await alice.closeOrder(1);
    await alice.allocate(rightId, 4, "");
    await s.reach(hour(3));
    await alice.stop(1, false);
    await s.record([0, 24], { 1: { down: ALL } });
    await s.market.settle(seriesId, 1);
    await s.market.refundAllocation(1);
    expect(await s.asset.balanceOf(s.market)).to.equal(0n);
  });

  it("do not pass to the lot's next operator", async () => {
    const seriesId = await s.issue();
    await s.registry.connect(s.sponsor).passLot(LOT_1, s.mallory);
    await s.market.connect(s.mallory).setFloor(seriesId, floorOf(USD));
    await isMissing(s.buy(s.bob, seriesId, 0, 1, 1));
  });

  it("end a revoked payer's events, and leave it its escrow", async () => {
    const payer = s.power.connect(s.alice);
    const terms = { siteId: 1, kind: 0, minEvidenceClass: 1, toleranceBps: 0, utcOffsetSec: 0, capAssetsPerMWh: USD };
    const event = { programmeId: 1, fromAt: hour(0), untilAt: hour(1), wantedWh: 1_000_000, assetsPerMWh: USD };
    await isMissing(payer.open(terms, "peak"));
    await manager.grantRole(PAYER.roleId, s.alice, 0);
    await payer.open(terms, "peak");
    await s.power.connect(s.sponsor).join(1);
    await payer.announce(event, "first");
    await manager.revokeRole(PAYER.roleId, s.alice);
    await isMissing(payer.announce(event, "second"));
    expect(await s.gainOf(s.alice, () => payer.reclaim(1, s.alice))).to.equal(USD);
  });
});
