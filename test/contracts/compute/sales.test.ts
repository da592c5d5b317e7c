import { expect } from "chai";
import { id } from "ethers";
import { LOT_1 } from "../enforcementWorld.ts";
import { DAY, USD } from "../facilityWorld.ts";
import { MODEL } from "../reports.ts";
import {
  ALL,
  AUCTIONED,
  BOND,
  computeStage,
  during,
  upTo,
  floorOf,
  hour,
  partOf,
  PRICE,
  PRICING,
  SERVICE,
  type Stage,
} from "./stage.ts";

describe("ComputeMarket: sales", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));
  const MOVING = { pricing: { ...PRICING, targetBps: 7_500, stepBps: 300 } };
  const posted = async (seriesId: bigint) => (await s.market.statusOf(seriesId)).postedAssets;
  const quoted = async (seriesId: bigint, from: number, until: number) =>
    (await s.market.quote(seriesId, hour(from), hour(until))).priceAssets;

  describe("buy", () => {
    it("takes the price and gives a unit for each GPU-hour", async () => {
      const seriesId = await s.issue();
      expect(await s.gainOf(s.alice, () => s.buy(s.alice, seriesId, 2, 7, 3, PRICE))).to.equal(-30n * USD);
      expect(await s.market.balanceOf(s.alice, partOf(seriesId, 2, 7, PRICE))).to.equal(15);
      expect(await s.supplyOf(seriesId)).to.deep.equal([384, 369, 15, 0, 0, 0]);
      for (const [index, count] of [
        [-1, 0],
        [1.5, 0],
        [2, 3],
        [6, 3],
        [7, 0],
        [48, 0],
      ] as const)
        expect(await s.market.soldGpuCount(LOT_1, hour(index))).to.equal(count);
      await s.buy(s.bob, seriesId, 0, 1, 1);
      expect(await s.market.soldGpuCount(LOT_1, hour(0))).to.equal(1);
      await s.refuses(s.buy(s.alice, seriesId, 2, 7, 1, PRICE - 1n), "PriceAbove");
      await s.refuses(s.buy(s.alice, seriesId, 2, 7, 0), "BadGpuCount");
      await s.seller.reclaim(seriesId, hour(6));
      expect(await s.market.soldGpuCount(LOT_1, hour(6))).to.equal(0);
    });

    it("sells no more GPUs than are free in the fullest hour, all or none", async () => {
      const seriesId = await s.issue();
      await s.buy(s.alice, seriesId, 5, 6, 6);
      const both = [s.purchase(seriesId, 20, 21, 8), s.purchase(seriesId, 0, 10, 3)];
      await s.refuses(s.market.connect(s.bob).buy(both), "SoldOut").withArgs(seriesId, 3, 2);
      await s.buy(s.bob, seriesId, 6, 48, 8);
      await s.buy(s.bob, seriesId, 0, 6, 2);
    });

    it("sells whole hours that have not begun, for a week ahead", async () => {
      const seriesId = await s.issue({ untilAt: hour(240) });
      await s.reach(hour(3));
      for (const [from, until] of [
        [3, 5],
        [4.5, 6],
        [5, 5],
        [4, 173],
      ] as const)
        await s.refuses(s.buy(s.alice, seriesId, from, until, 1), "BadHour");
      await s.buy(s.alice, seriesId, 4, 172, 1);
    });
  });

  it("sells no hour and takes no bid for a time that a power event has, except within a flexibility", async () => {
    const firmId = await s.issue({ gpuCount: 2 });
    const flexibleId = await s.issue({ firstDeviceIndex: 2, gpuCount: 2, service: { ...SERVICE, flexibilityBps: 1 } });
    const wonId = await s.issue({ firstDeviceIndex: 4, gpuCount: 2, forward: { gpuCount: 1, closesAt: hour(-24) } });
    const terms = { siteId: 1, kind: 0, minEvidenceClass: 2, toleranceBps: 2_000, utcOffsetSec: 0 };
    await s.power.connect(s.carol).open({ ...terms, capAssetsPerMWh: USD }, "");
    await s.power.connect(s.sponsor).join(1);
    const event = { programmeId: 1, fromAt: hour(5), untilAt: hour(7), wantedWh: 100, assetsPerMWh: USD };
    await s.power.connect(s.carol).announce(event, "");
    await s.power.connect(s.sponsor).commit(1, LOT_1, 100);
    for (const send of [() => s.buy(s.alice, firmId, 6, 9, 1), () => s.market.connect(s.alice).bid(wonId, 1, PRICE)])
      await expect(send()).to.be.revertedWithCustomError(s.power, "Power_HourTaken");
    await s.buy(s.alice, firmId, 7, 9, 1);
    await s.buy(s.alice, flexibleId, 0, 9, 1);
  });

  describe("the posted price", () => {
    it("rises above the target, rests at it and falls below it, rounded up", async () => {
      const seriesId = await s.issue({ pricing: { ...MOVING.pricing, startAssets: PRICE + 1n } });
      await s.buy(s.alice, seriesId, 0, 1, 8);
      await s.buy(s.alice, seriesId, 1, 2, 6);
      for (const [index, assets] of [2_020_002n, 2_020_002n, 1_959_402n].entries()) {
        await s.reach(hour(index));
        expect(await posted(seriesId)).to.equal(assets);
      }
    });

    it("is the same all through an hour, whatever is bought in it", async () => {
      const seriesId = await s.issue(MOVING);
      await s.reach(hour(0));
      await expect(s.seller.buy([s.purchase(seriesId, 1, 40, 7)]))
        .to.emit(s.market, "Repriced")
        .withArgs(seriesId, hour(0), 1_940_000n);
      await s.time.setNextBlockTimestamp(hour(1) - 1);
      expect(await s.buy(s.alice, seriesId, 1, 2, 1)).to.equal(partOf(seriesId, 1, 2, 1_940_000n));
    });

    it("does not depend on who calls the series, or when", async () => {
      const touched = await s.issue({ ...MOVING, gpuCount: 4 });
      const left = await s.issue({ ...MOVING, gpuCount: 4, firstDeviceIndex: 4 });
      for (const seriesId of [touched, left]) await s.buy(s.alice, seriesId, 2, 7, 4);
      for (let index = 0; index < 10; ++index) {
        await s.reach(hour(index));
        await s.seller.setFloor(touched, floorOf(USD));
      }
      expect(await posted(left))
        .to.equal(await posted(touched))
        .and.be.below(PRICE);
    });

    it("stands while the series is recorded as closed, whatever closed it", async () => {
      const seriesId = await s.issue(MOVING);
      await s.reach(hour(0));
      await s.registry.connect(s.sponsor).passLot(LOT_1, s.bob);
      await expect(s.market.reprice(seriesId)).to.emit(s.market, "SaleRecorded").withArgs(seriesId, false);
      await s.reach(hour(10));
      await expect(s.market.reprice(seriesId)).not.to.emit(s.market, "SaleRecorded");
      expect(await posted(seriesId)).to.equal(1_940_000n);
      await s.market.connect(s.bob).setFloor(seriesId, floorOf(USD));
      await s.reach(hour(11));
      expect(await posted(seriesId)).to.equal(1_881_800n);
    });

    it("moves again after a purchase, and stands until a late auction is cleared", async () => {
      const seriesId = await s.issue({ ...MOVING, ...AUCTIONED });
      await s.reach(hour(5));
      await s.market.clear(seriesId);
      await s.registry.revokeAttestation(LOT_1, 1);
      await s.market.reprice(seriesId);
      await s.registry.renew(LOT_1, 1, 2n ** 40n, id("report"));
      const { isRecordedOpen, isOpen } = await s.market.saleOf(seriesId);
      expect([isRecordedOpen, isOpen]).to.deep.equal([false, true]);
      await s.reach(hour(9));
      expect(await s.buy(s.alice, seriesId, 20, 21, 1)).to.equal(partOf(seriesId, 20, 21, PRICE));
      await s.reach(hour(10));
      expect(await posted(seriesId)).to.equal(1_940_000n);
    });

    it("cannot be stopped by a call with too little gas", async () => {
      await s.perform();
      const seriesId = await s.issue(MOVING);
      await s.refuses(s.market.reprice(seriesId, { gasLimit: 140_000 }), "TooLittleGas");
    });

    for (const [flexibilityBps, stepCount] of [
      [0, 298],
      [100, 300],
    ] as const)
      it(`takes ${stepCount} steps in 300 hours of which a curtailment has two, at a flexibility of ${flexibilityBps}`, async () => {
        const pricing = { ...MOVING.pricing, stepBps: 10 };
        const seriesId = await s.issue({ untilAt: hour(312), pricing, service: { ...SERVICE, flexibilityBps } });
        const terms = { siteId: 1, kind: 0, minEvidenceClass: 2, toleranceBps: 2_000, utcOffsetSec: 0 };
        await s.power.connect(s.carol).open({ ...terms, capAssetsPerMWh: USD }, "");
        await s.power.connect(s.sponsor).join(1);
        const event = { programmeId: 1, fromAt: hour(255), untilAt: hour(257), wantedWh: 100, assetsPerMWh: USD };
        await s.power.connect(s.carol).announce(event, "");
        await s.power.connect(s.sponsor).commit(1, LOT_1, 100);
        await s.reach(hour(299));
        let assets = PRICE;
        for (let i = 0; i < stepCount; ++i) assets -= assets / 1000n;
        expect(await posted(seriesId)).to.equal(assets);
      });

    it("stays between floor and cap, and a lower floor does not reach back", async () => {
      const seriesId = await s.issue({ pricing: { ...MOVING.pricing, capAssets: 2_050_000n } });
      await s.buy(s.alice, seriesId, 0, 5, 8);
      await s.reach(hour(4));
      expect(await posted(seriesId)).to.equal(2_050_000n);
      await s.reach(hour(45));
      await s.seller.setFloor(seriesId, floorOf(1n));
      expect(await posted(seriesId)).to.equal(USD);
    });
  });

  describe("the floor", () => {
    it("is the power of all hours bought, by design power and then by the meter", async () => {
      const seriesId = await s.issue(
        {},
        floorOf(USD, (hourOfDay) => (hourOfDay === 17 ? 500_001 : 2_000)),
      );
      expect(await quoted(seriesId, 16, 17)).to.equal(PRICE);
      // 1,050 Wh × ($20 + $5,000.01) ÷ 2 a MWh
      expect(await quoted(seriesId, 16, 18)).to.equal(2_635_506n);
      await s.refuses(s.buy(s.alice, seriesId, 17, 18, 1), "FloorAboveCap");
      await s.buy(s.alice, seriesId, 0, 24, 1);
      await s.record([0, 24], { 3: { down: 1 } });
      await s.market.settle(seriesId, 1);
      expect(await quoted(seriesId, 40, 42)).to.equal(2_512_516n); // 1,001 Wh
    });

    it("may be as high as the cap", async () => {
      expect(await quoted(await s.issue({}, floorOf(5n * USD)), 0, 1)).to.equal(5n * USD);
    });

    it("takes a day's energy only if the GPUs were available for half of it, and rounds design power down", async () => {
      await s.registry.addModel("odd", 10_001);
      await s.registry.connect(s.sponsor).registerLot(1, id("odd"), 1, USD, 1, id("odd"));
      await s.registry.attest(3, 2, 2n ** 40n, id("report"));
      const energyOf = async (seriesId: bigint) => (await s.market.statusOf(seriesId)).gpuHourWh;
      expect(await energyOf(await s.issue({ lotId: 3n, gpuCount: 1, modelId: id("odd") }))).to.equal(15_001);

      const seriesId = await s.issue();
      await s.buy(s.alice, seriesId, 0, 48, 1);
      await s.record(upTo(48), { ...during(0, 48, { down: ALL / 2 }), 0: { down: ALL / 2 + 1 } });
      for (const energyWh of [1_050, 2_000]) {
        await s.market.settle(seriesId, 1);
        expect(await energyOf(seriesId)).to.equal(energyWh);
      }
    });

    it("keeps an operator from giving a pledged lot's hours to an accomplice", async () => {
      const seriesId = await s.issue({ pricing: { ...PRICING, startAssets: 1n } }, floorOf(1n));
      await s.index.setRate(id(MODEL), hour(-120), 3n * 10n ** 18n + 19n * 10n ** 11n);
      expect(await quoted(seriesId, 0, 1)).to.equal(1n);
      await s.perform();
      expect(await quoted(seriesId, 0, 1)).to.equal(1_500_000n);
    });

    it("must meet the rules for lettings of the facility that holds the lien", async () => {
      const seriesId = await s.issue();
      const rules = { minRentBps: 1_000, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
      const ruled = await s.subscribed(await s.createdWith({ letting: rules }, { raiseUntilAt: hour(0) }));
      await ruled.startFunding();
      await s.registry.connect(s.sponsor).offerLien(LOT_1, ruled);
      await ruled.connect(s.sponsor).draw(LOT_1, USD);
      await expect(s.buy(s.alice, seriesId, 0, 1, 1))
        .to.be.revertedWithCustomError(ruled, "Facility_RentTooLow")
        .withArgs(LOT_1, 70_080n * USD, 75_000n * USD);
      await s.seller.setFloor(seriesId, floorOf(1_100_000n));
      await s.buy(s.alice, seriesId, 0, 1, 1);
    });

    it("sells nothing of a lot in enforcement", async () => {
      await s.enforce();
      await expect(s.issue({ fromAt: hour(2400), untilAt: hour(2424) })).to.be.revertedWithCustomError(
        s.facility,
        "Facility_WrongState",
      );
    });
  });

  describe("standing orders", () => {
    const place = (seriesId: bigint, more = {}, key = "ssh-ed25519 AAAA") =>
      s.market.connect(s.alice).placeOrder(
        {
          seriesId,
          gpuCount: 4,
          hourCount: 2,
          maxPriceAssets: PRICE,
          expiresAt: hour(20),
          isAllOrNone: true,
          ...more,
        },
        key,
      );

    it("wait for their price, pay the posted one, and are allocated once", async () => {
      const seriesId = await s.issue(MOVING);
      expect(await s.gainOf(s.alice, () => place(seriesId, { maxPriceAssets: 1_950_000n }))).to.equal(-15_600_000n);
      await s.refuses(s.market.fillOrder(1), "PriceAbove");
      await s.reach(hour(0));
      const fill = () => expect(s.market.fillOrder(1)).to.emit(s.market, "OrderFilled").withArgs(1, 1, 0, 80_000n);
      expect(await s.gainOf(s.alice, fill)).to.equal(80_000n);
      expect([...(await s.market.allocationOf(1))]).to.deep.equal([
        partOf(seriesId, 1, 3, 1_940_000n),
        s.alice.address,
        4n,
        true,
        false,
      ]);
      await s.refuses(s.market.fillOrder(1), "OrderNotOpen");
    });

    it("take a part only if they allow it, and return the rest once", async () => {
      const seriesId = await s.issue();
      await s.buy(s.bob, seriesId, 0, 2, 7);
      await place(seriesId);
      await place(seriesId, { isAllOrNone: false });
      await s.refuses(s.market.fillOrder(1), "SoldOut");
      await s.market.fillOrder(2);
      await s.refuses(s.market.fillOrder(2), "SoldOut");
      await s.refuses(s.market.closeOrder(2), "NotAllowed");
      expect(await s.gainOf(s.alice, () => s.market.connect(s.alice).closeOrder(2))).to.equal(12n * USD);
      const expiring = await s.networkHelpers.takeSnapshot();
      await s.time.setNextBlockTimestamp(hour(20));
      await s.refuses(s.market.fillOrder(1), "TooLate");
      await expiring.restore();
      await s.time.setNextBlockTimestamp(hour(20));
      expect(await s.gainOf(s.alice, () => s.market.closeOrder(1))).to.equal(16n * USD);
      await s.refuses(s.market.closeOrder(1), "OrderNotOpen");
    });

    it("cannot be filled at a floor that the seller has just raised to their limit", async () => {
      const seriesId = await s.issue();
      await place(seriesId, { maxPriceAssets: 4n * USD });
      await s.seller.setFloor(seriesId, floorOf(4n * USD));
      const setAt = await s.time.latest();
      await s.refuses(s.seller.fillOrder(1), "TooEarly").withArgs(setAt + 3600);
      await s.time.setNextBlockTimestamp(setAt + 3600);
      await s.market.fillOrder(1);
    });

    it("are refused if they could never be filled", async () => {
      const seriesId = await s.issue();
      for (const more of [{ hourCount: 0 }, { hourCount: 169 }, { expiresAt: 1 }, { expiresAt: hour(48) + 1 }])
        await s.refuses(place(seriesId, more), "BadOrder");
      await s.time.setNextBlockTimestamp(hour(-5));
      await s.refuses(place(seriesId, { expiresAt: hour(-5) }), "BadOrder");
      for (const gpuCount of [0, 9]) await s.refuses(place(seriesId, { gpuCount }), "BadGpuCount");
      await s.refuses(place(seriesId, { maxPriceAssets: USD - 1n }), "PriceBelow");
      await s.refuses(place(seriesId, {}, "k".repeat(1025)), "KeyTooLong");
      await place(
        seriesId,
        { gpuCount: 1, hourCount: 168, expiresAt: hour(48), maxPriceAssets: USD },
        "k".repeat(1024),
      );
    });
  });

  describe("the auction", () => {
    it("sells to the highest bids, the earlier first, all at the lowest price that wins", async () => {
      const seriesId = await s.issue(AUCTIONED);
      const bids = [
        [s.bob, 4, 3n],
        [s.sponsor, 6, 2n],
        [s.alice, 3, 5n],
        [s.carol, 1, 3n],
      ] as const;
      for (const [buyer, count, dollars] of bids) await s.market.connect(buyer).bid(seriesId, count, dollars * USD);
      await s.refuses(s.market.clear(seriesId), "TooEarly");
      await s.refuses(s.buy(s.alice, seriesId, 0, 1, 1), "AuctionOpen");
      await s.refuses(s.seller.setFloor(seriesId, floorOf(4n * USD)), "AuctionOpen");
      await s.time.setNextBlockTimestamp(hour(-24));
      await s.refuses(s.market.connect(s.bob).bid(seriesId, 1, PRICE), "AuctionClosed");
      expect(await s.gainOf(s.alice, () => s.market.clear(seriesId))).to.equal(3n * 48n * 2n * USD);
      expect(await Promise.all(bids.map(([buyer]) => s.market.balanceOf(buyer, seriesId)))).to.deep.equal([
        144n,
        0n,
        144n,
        0n,
      ]);
      expect(await s.asset.balanceOf(s.market)).to.equal(BOND + 288n * 3n * USD);
      await s.refuses(s.market.clear(seriesId), "AuctionClosed");
      await s.refuses(s.buy(s.alice, seriesId, 0, 1, 3), "SoldOut");
    });

    it("takes no bid outside floor and cap, and drops those below the floor of a lot that was pledged since", async () => {
      const seriesId = await s.issue(AUCTIONED);
      const { bid } = s.market.connect(s.mallory);
      await s.refuses(bid(seriesId, 1, USD - 1n), "PriceBelow");
      await s.refuses(bid(seriesId, 1, 5n * USD + 1n), "PriceAbove");
      await s.refuses(bid(seriesId, 7, USD), "BadGpuCount");
      await bid(seriesId, 4, USD);
      await bid(seriesId, 1, PRICE);
      await s.fix(-5, 4n * USD);
      await s.perform();
      await s.time.setNextBlockTimestamp(hour(-24));
      await expect(s.market.clear(seriesId)).to.emit(s.market, "AuctionCleared").withArgs(seriesId, 1, PRICE);
    });

    it("returns all bids if the seller takes hours back before the close, or nobody clears in time", async () => {
      const seriesId = await s.issue({ forward: { gpuCount: 6, closesAt: hour(-80) } });
      await s.market.connect(s.alice).bid(seriesId, 1, PRICE);
      const before = await s.networkHelpers.takeSnapshot();
      await s.seller.reclaim(seriesId, hour(47));
      await s.refuses(s.market.connect(s.bob).bid(seriesId, 1, PRICE), "AuctionClosed");
      expect(await s.gainOf(s.alice, () => s.market.clear(seriesId))).to.equal(96n * USD);
      await before.restore();
      await s.registry.connect(s.sponsor).swapDevices(LOT_1, id("other"));
      await s.refuses(s.market.connect(s.bob).bid(seriesId, 1, PRICE), "NotBacked");
      const late = await s.networkHelpers.takeSnapshot();
      await s.time.setNextBlockTimestamp(hour(-80) + 3 * DAY - 1);
      await expect(s.market.clear(seriesId)).to.emit(s.market, "AuctionCleared").withArgs(seriesId, 1, PRICE);
      await late.restore();
      await s.time.setNextBlockTimestamp(hour(-80) + 3 * DAY);
      expect(await s.gainOf(s.alice, () => s.market.clear(seriesId))).to.equal(96n * USD);
    });

    it("cannot be blocked by a full book of a frozen bidder", async () => {
      await s.registry.connect(s.sponsor).registerLot(1, id(MODEL), 65, USD, 1, id("large"));
      await s.registry.attest(3, 2, 2n ** 40n, id("report"));
      const seriesId = await s.issue({ lotId: 3n, gpuCount: 65, forward: { gpuCount: 65, closesAt: hour(-24) } });
      const frozen = s.market.connect(s.mallory);
      await s.refuses(frozen.bid(seriesId, 1, USD), "BadGpuCount").withArgs(1, 2, 65);
      for (let i = 0; i < 64; ++i) await frozen.bid(seriesId, 2, i < 63 ? PRICE : USD);
      await s.asset.setBlacklisted(s.mallory, true);
      await s.refuses(s.market.connect(s.alice).bid(seriesId, 65, USD), "PriceBelow");
      await s.market.connect(s.bob).bid(seriesId, 2, USD + 1n);
      expect(await s.market.keptAssets(s.mallory)).to.equal(96n * USD);
      await s.market.connect(s.alice).bid(seriesId, 65, PRICE + 1n);
      await s.reach(hour(-24));
      await s.market.clear(seriesId);
      expect(await s.market.balanceOf(s.alice, seriesId)).to.equal(65 * 48);
      expect(await s.gainOf(s.bob, () => frozen.collect(s.bob))).to.equal(96n * (63n * PRICE + USD));
      await s.refuses(frozen.collect(s.bob), "NothingHeld");
    });
  });
});
