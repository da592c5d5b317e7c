import { expect } from "chai";
import { A, LOT_1, R, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

describe("Finding: cash that was about to repay the seniors was not set off in a sale", () => {
  it("does not make an operator that paid the seniors' debt in pay it again out of its lot", async () => {
    const w = await enforcementWorld();
    const { registry, sponsor, asset, carol, bob: operator } = w;
    await registry.connect(sponsor).passLot(LOT_1, operator);
    const auction = { ...w.dealSettings.auction, startBps: 10_000 };
    const f = await w.subscribed(await w.createdWith({}, { auction, raiseUntilAt: at("2027-01-10") }));
    await f.startFunding();
    await registry.connect(operator).offerLien(LOT_1, f);
    await f.connect(sponsor).draw(LOT_1, 600_000n * USD);
    await f.connect(sponsor).startPerforming();
    await w.runDate(f);
    await w.networkHelpers.time.increase(6 * DAY);
    await f.declareInterestDefault(A);
    // The operator pays in all that seniors and fees will be owed at the next date.
    const paid = await f.netDebtAssets();
    await asset.mint(operator, paid);
    await asset.connect(operator).transfer(f, paid);
    await f.sync();
    const residual = await f.outstandingAssets(R);
    const before = await f.claimableAssets(operator);
    await f.startAuction(LOT_1);
    const price = await f.auctionPriceAssets(LOT_1);
    await f.connect(carol).buy(LOT_1, price);
    await w.runDate(f);
    const got = await f.unclaimedAssets(await f.classToken(R));
    expect((await f.claimableAssets(operator)) - before).to.be.closeTo(price - residual, 1000n * USD);
    const returned = (await f.classAt(R)).raisedAssets - residual;
    expect(got - returned).to.be.at.most(residual + 1000n * USD);
  });
});
