import { expect } from "chai";
import { id } from "ethers";
import type { Signer } from "../capitalValues.ts";
import { LOT_1, LOT_2 } from "../enforcementWorld.ts";
import { DAY, FIRST_PAYMENT_AT, USD } from "../facilityWorld.ts";
import { deployLeases } from "../leasesStage.ts";
import { MODEL } from "../reports.ts";
import {
  AUCTIONED,
  computeStage,
  during,
  upTo,
  floorOf,
  FORWARD,
  hour,
  PRICE,
  PRICING,
  SPOT,
  type Stage,
} from "./stage.ts";

describe("ComputeMarket: income", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));
  const auctioned = async (buyers: Signer[], priceAssets = PRICE) => {
    const seriesId = await s.issue(
      { ...AUCTIONED, lotId: LOT_1, pricing: { ...PRICING, capAssets: priceAssets } },
      floorOf(USD),
      200n * priceAssets,
    );
    for (const buyer of buyers) await s.market.connect(buyer).bid(seriesId, 2, priceAssets);
    await s.reach(hour(-24));
    await s.market.clear(seriesId);
    return seriesId;
  };

  it("is rent up to twice the index, rounded down", async () => {
    await s.fix(-1, PRICE);
    expect(await s.market.rentLimitAssets(LOT_1, 1, hour(0))).to.equal(1_111n); // a second at 4 an hour
  });

  it("is settled from midnight to midnight, also for a series that was issued during its first day", async () => {
    await s.reach(hour(4));
    const seriesId = await s.issue();
    await s.reach(hour(24));
    await expect(s.market.settle(seriesId, 1))
      .to.emit(s.market, "DaySettled")
      .withArgs(seriesId, hour(0), [0, 0, 0, 0], () => true);
  });

  describe("the way to the payee", () => {
    it("is linked once by the deployer, and closed to everybody else", async () => {
      const fresh = await deployLeases(s.registry, s.meters, s.ethers);
      for (const leases of [s.leases, fresh.connect(s.mallory)])
        await expect(leases.link(s.mallory, s.mallory, s.mallory)).to.be.revertedWithCustomError(
          leases,
          "Lease_NotLinker",
        );
      await expect(fresh.link(s.alice, s.bob, s.carol))
        .to.emit(fresh, "Linked")
        .withArgs(s.alice, s.bob, s.carol);
      await expect(s.leases.connect(s.mallory).remit(LOT_1, s.asset, SPOT, 1, 0)).to.be.revertedWithCustomError(
        s.leases,
        "Lease_NotLinked",
      );
    });

    it("brings hours that were sold before the pledge to the facility, as rent, by category", async () => {
      const seriesId = await auctioned([s.alice]);
      await s.buy(s.bob, seriesId, 0, 5, 1);
      await s.perform();
      await s.record([0, 24]);
      const settled = s.market.settle(seriesId, 1);
      await expect(settled)
        .to.emit(s.leases, "Remitted")
        .withArgs(LOT_1, s.facility, s.asset, SPOT, 10n * USD, hour(24));
      await expect(settled)
        .to.emit(s.leases, "Remitted")
        .withArgs(LOT_1, s.facility, s.asset, FORWARD, 96n * USD, hour(24));
      await expect(s.facility.collect())
        .to.emit(s.facility, "Collected")
        .withArgs(106n * USD, 106n * USD, 106n * USD);
    });

    it("counts as rent only twice last week's index for the delivered time, the auction's first", async () => {
      const seriesId = await auctioned([s.alice], 5n * USD);
      await s.seller.setFloor(seriesId, floorOf(5n * USD));
      await s.buy(s.bob, seriesId, 0, 24, 6);
      await s.perform();
      await s.fix(-5, PRICE);
      await s.fix(0, 9n * USD);
      await s.record(upTo(24), during(0, 9, { down: 8 * 3600 }));
      // 120 GPU-hours are delivered. They earn 600, and 480 of that are rent.
      await expect(s.market.settle(seriesId, 1))
        .to.emit(s.leases, "RentCapped")
        .withArgs(LOT_1, s.facility, SPOT, 120n * USD);
      expect([...(await s.leases.collectableOf(s.facility, s.asset))]).to.deep.equal([480n * USD, 0n]);
      expect((await s.leases.revenueAssets(s.facility, s.asset)).totalAssets).to.equal(480n * USD);
      await s.facility.collect();
      expect(await s.facility.principalAssets()).to.equal(120n * USD);
    });

    it("counts the fee of a stop as no rent, also without an index", async () => {
      await s.perform();
      const seriesId = await s.issue();
      await s.market.connect(s.alice).allocate(await s.buy(s.alice, seriesId, 0, 20, 1), 1, "");
      await s.market.connect(s.alice).stop(1, false);
      await s.reach(hour(24));
      await s.market.settle(seriesId, 1);
      await s.facility.collect();
      expect([await s.facility.periodRentAssets(), await s.facility.principalAssets()]).to.deep.equal([0n, PRICE]);
    });

    it("makes a payment date wait for the days that belong to it, and gives it no others", async () => {
      await s.perform();
      // The date is hour 648. The income of the first day is due then, that of the second a day later.
      const seriesId = await s.issue({ fromAt: hour(528), untilAt: hour(576) });
      await s.reach(hour(500));
      await s.buy(s.alice, seriesId, 551, 554, 1);
      await s.record([528, 552, 576, 700]);
      await expect(s.facility.distribute())
        .to.be.revertedWithCustomError(s.facility, "Facility_RentAwaited")
        .withArgs(LOT_1, FIRST_PAYMENT_AT + 11 * DAY);
      await s.market.settle(seriesId, 1);
      expect(await s.facility.awaitedUntilAt()).to.equal(0);
      await s.market.settle(seriesId, 1);
      await s.facility.distribute();
      expect(await s.facility.periodRentAssets()).to.equal(2n * PRICE);
    });

    it("holds a date for eleven days at most, and not at all without sales", async () => {
      await s.perform();
      const seriesId = await s.issue();
      expect(await s.facility.awaitedUntilAt()).to.equal(0);
      await s.buy(s.mallory, seriesId, 0, 1, 1);
      await s.time.setNextBlockTimestamp(FIRST_PAYMENT_AT + 11 * DAY);
      await expect(s.facility.distribute()).to.emit(s.facility, "PaymentMade");
    });

    it("counts nothing as rent of a facility that was merely made a lot's operator", async () => {
      const seriesId = await auctioned([s.sponsor]);
      await s.registry.connect(s.sponsor).passLot(LOT_1, s.facility);
      await s.record([0, 24]);
      await s.market.settle(seriesId, 1);
      expect((await s.leases.revenueAssets(s.facility, s.asset)).totalAssets).to.equal(0);
    });

    for (const [what, code, isPaid] of [
      ["burns all gas", "0xfe", true],
      ["answers nothing", "0x00", true],
      ["keeps its books in another token", "0x600160005260206000f3", false],
    ] as const)
      it(`is not blocked by a lien holder that ${what}`, async () => {
        const seriesId = await auctioned([s.alice]);
        await s.registry.connect(s.sponsor).offerLien(LOT_1, s.mallory);
        await s.registry.connect(s.mallory).takeLien(LOT_1);
        await s.networkHelpers.setCode(s.mallory.address, code);
        await s.record([0, 24]);
        await s.market.settle(seriesId, 1);
        expect(await s.leases.collectableAssets(isPaid ? s.mallory : s.sponsor, s.asset)).to.equal(96n * USD);
      });
  });

  describe("forward sales of a pledged lot", () => {
    const rate = async (...buyers: Signer[]) => {
      for (const buyer of buyers)
        await s.valuation.rate(buyer, { asOfAt: hour(-96), maxAgeSec: 5 * DAY, lesseeBucket: 1 });
    };
    const appraised = async () => {
      await s.valuation.setCurve(id(MODEL), await s.time.latest(), 400 * DAY, 0, [10_000]);
      const lotValue = await s.ethers.getContractAt("LotValue", await s.valuation.lotValue());
      const { exitAssets, contractedAssets } = await lotValue.appraiseBeforeFixedFees(s.facility, s.asset, [
        LOT_1,
        LOT_2,
      ]);
      return [exitAssets, contractedAssets];
    };
    beforeEach(async () => {
      await s.perform();
      await s.fix(-5, PRICE);
    });

    it("add nothing to its value, although their buyers are rated", async () => {
      await rate(s.alice, s.bob, s.mallory);
      await auctioned([s.alice, s.bob, s.mallory], 3n * USD);
      expect(await appraised()).to.deep.equal([1_000_000n * USD, 0n]);
    });

    it("give nothing to an operator, a residual holder and a fresh wallet that are one person", async () => {
      await rate(s.sponsor, s.carol);
      await auctioned([s.sponsor, s.carol, s.mallory], 5n * USD);
      expect(await appraised()).to.deep.equal([1_000_000n * USD, 0n]);
    });
  });
});
