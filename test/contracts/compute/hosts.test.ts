import { expect } from "chai";
import { ZeroAddress, type ContractTransactionResponse } from "ethers";
import { LOT_1 } from "../enforcementWorld.ts";
import { USD } from "../facilityWorld.ts";
import { BOND, computeStage, floorOf, hour, PRICE, PRICING, type Stage } from "./stage.ts";

describe("ComputeMarket: hosted series", () => {
  let s: Stage;
  let alice: Stage["market"];
  let daemon: Stage["market"];
  beforeEach(async () => {
    s = await computeStage();
    [alice, daemon] = [s.market.connect(s.alice), s.market.connect(s.carol)];
  });
  const bastion = (more = {}) => ({ endpoint: "jump@host:22", hostKey: "ssh-ed25519 AAAA", daemon: s.carol, ...more });
  /** Two hosts of four GPUs. Carol's account is the daemon's. */
  const hosted = async (hosting = {}, changed = {}) => {
    const terms = { ...s.terms, ...changed };
    const all = { hostGpuCount: 4, hasBuyerList: false, bastion: bastion(), buyers: [], ...hosting };
    await s.seller.issueHosted(terms, floorOf(USD), BOND, all);
    return s.market.seriesIdOf(terms);
  };
  const order = (seriesId: bigint, gpuCount: number) => ({
    seriesId,
    gpuCount,
    hourCount: 1,
    maxPriceAssets: PRICE,
    expiresAt: hour(9),
    isAllOrNone: false,
  });
  const FORWARD = { forward: { gpuCount: 4, closesAt: hour(-24) } };

  it("have whole hosts and a bastion", async () => {
    for (const hostGpuCount of [0, 3])
      await s.refuses(hosted({ hostGpuCount }), "PartOfHost").withArgs(8, hostGpuCount);
    await s.refuses(hosted({}, { forward: { gpuCount: 6, closesAt: hour(-24) } }), "PartOfHost");
    for (const wrong of [
      { endpoint: "" },
      { endpoint: "e".repeat(256) },
      { hostKey: "" },
      { hostKey: "k".repeat(1025) },
    ])
      await s.refuses(hosted({ bastion: bastion(wrong) }), "BadBastion");
    await s.refuses(hosted({ buyers: [s.alice] }), "NoBuyerList");
    const seriesId = await hosted({ bastion: bastion({ endpoint: "e".repeat(255), hostKey: "k".repeat(1024) }) });
    const sale = [s.sponsor.address, s.carol.address, 4n, true, false, false, true, true];
    expect([...(await s.market.saleOf(seriesId))]).to.deep.equal(sale);
    await expect(s.seller.setBastion(seriesId, bastion({ daemon: ZeroAddress })))
      .to.emit(s.market, "BastionSet")
      .withArgs(seriesId, s.sponsor, ["jump@host:22", "ssh-ed25519 AAAA", ZeroAddress]);
    await s.refuses(daemon.pause(seriesId), "NotAllowed");
  });

  it("cannot be made of a series that was issued without hosts", async () => {
    const seriesId = await s.issue();
    expect((await s.market.saleOf(seriesId)).hostGpuCount).to.equal(1);
    await s.refuses(s.seller.setBastion(seriesId, bastion()), "NotHosted");
    await s.refuses(s.seller.setBuyers(seriesId, [s.alice], true), "NoBuyerList");
  });

  it("move in whole hosts on every way", async () => {
    const seriesId = await hosted({}, FORWARD);
    await s.refuses(alice.bid(seriesId, 2, PRICE), "PartOfHost").withArgs(2, 4);
    await s.reach(hour(-24));
    await s.market.clear(seriesId);
    const rightId = await s.buy(s.alice, seriesId, 0, 2, 8);
    await alice.list(rightId, 4, PRICE);
    for (const send of [
      () => s.buy(s.alice, seriesId, 5, 6, 2),
      () => alice.placeOrder(order(seriesId, 2), ""),
      () => alice.split(rightId, 2, hour(1)),
      () => alice.list(rightId, 2, PRICE),
      () => s.market.connect(s.bob).buyListed(1, 2, PRICE),
      () => alice.safeTransferFrom(s.alice, s.bob, rightId, 4, "0x"),
      () => alice.allocate(rightId, 2, ""),
    ])
      await s.refuses(send(), "PartOfHost");
    await alice.safeTransferFrom(s.alice, s.bob, rightId, 8, "0x");
  });

  it("give a buyer an idle host before one that is in use until its start", async () => {
    const seriesId = await hosted({ hostGpuCount: 2 });
    const rent = async (from: number, until: number, gpuCount: number) => {
      const sent: Promise<ContractTransactionResponse> = alice.allocate(
        await s.buy(s.alice, seriesId, from, until, gpuCount),
        gpuCount,
        "",
      );
      const [event] = await s.eventsOf(sent, "DevicesAssigned");
      return Array.from(event!["deviceIndexes"] as bigint[], Number);
    };
    await s.reach(hour(0));
    expect(await rent(1, 2, 4)).to.deep.equal([0, 1, 2, 3]);
    await s.reach(hour(1));
    expect(await rent(2, 3, 2)).to.deep.equal([4, 5]);
    expect(await rent(2, 3, 4)).to.deep.equal([0, 1, 6, 7]);
  });

  it("with a list sell and pass rights only to those on it, and let any holder allocate", async () => {
    const seriesId = await hosted({ hasBuyerList: true, buyers: [s.alice] }, FORWARD);
    const bob = s.market.connect(s.bob);
    await s.refuses(bob.bid(seriesId, 4, PRICE), "BuyerNotListed").withArgs(seriesId, s.bob);
    await s.reach(hour(-24));
    await s.market.clear(seriesId);
    const rightId = await s.buy(s.alice, seriesId, 2, 4, 8);
    await alice.list(rightId, 4, PRICE);
    await alice.placeOrder(order(seriesId, 4), "");
    for (const send of [
      () => s.buy(s.bob, seriesId, 5, 6, 4),
      () => bob.placeOrder(order(seriesId, 4), ""),
      () => bob.buyListed(1, 4, PRICE),
      () => alice.safeTransferFrom(s.alice, s.bob, rightId, 8, "0x"),
    ])
      await s.refuses(send(), "BuyerNotListed").withArgs(seriesId, s.bob);
    await s.refuses(daemon.setBuyers(seriesId, [s.bob], true), "NotAllowed");
    await s.seller.setBuyers(seriesId, [s.bob], true);
    await bob.buyListed(1, 4, PRICE);
    await s.seller.setBuyers(seriesId, [s.alice], false);
    expect([await s.market.mayBuy(seriesId, s.alice), await s.market.mayBuy(seriesId, s.bob)]).to.deep.equal([
      false,
      true,
    ]);
    await s.refuses(s.market.fillOrder(1), "BuyerNotListed");
    await alice.allocate(rightId, 4, "");
  });

  it("let the daemon pause sales and waive fees, and nothing else", async () => {
    const seriesId = await hosted({}, { pricing: { ...PRICING, stepBps: 100 } });
    await alice.allocate(await s.buy(s.alice, seriesId, 20, 30, 4), 4, "");
    await s.refuses(alice.pause(seriesId), "NotAllowed");
    await s.reach(hour(0));
    await expect(daemon.pause(seriesId)).to.emit(s.market, "SalesPaused").withArgs(seriesId, s.carol);
    await expect(daemon.pause(seriesId)).not.to.emit(s.market, "SalesPaused");
    await daemon.waive(1);
    await s.refuses(s.buy(s.alice, seriesId, 5, 6, 4), "Paused");
    for (const send of [
      () => daemon.resume(seriesId),
      () => daemon.setBastion(seriesId, bastion()),
      () => daemon.setFloor(seriesId, floorOf(USD)),
      () => daemon.reclaim(seriesId, hour(40)),
      () => daemon.stop(1, false),
    ])
      await s.refuses(send(), "NotAllowed");
    await s.reach(hour(9));
    await expect(s.seller.resume(seriesId)).to.emit(s.market, "SaleRecorded").withArgs(seriesId, true);
    await expect(s.seller.resume(seriesId)).not.to.emit(s.market, "SalesResumed");
    expect((await s.market.quote(seriesId, hour(10), hour(11))).priceAssets).to.equal(1_980_000n);
  });

  it("send no buyer to the bastion of the lot's former operator, and give its daemon no say", async () => {
    const seriesId = await hosted();
    await s.registry.connect(s.sponsor).passLot(LOT_1, s.bob);
    const bob = s.market.connect(s.bob);
    await s.refuses(daemon.pause(seriesId), "NotAllowed");
    await s.refuses(s.seller.setBastion(seriesId, bastion()), "NotAllowed");
    await bob.setFloor(seriesId, floorOf(USD));
    await s.refuses(s.buy(s.alice, seriesId, 0, 1, 4), "LotPassed");
    await expect(bob.setBastion(seriesId, bastion())).to.emit(s.market, "SaleRecorded").withArgs(seriesId, true);
    await s.buy(s.alice, seriesId, 0, 1, 4);
  });
});
