import { expect } from "chai";
import { id, MaxUint256, toBeHex, type Result } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, DAY } from "../capitalStage.ts";
import { at } from "../facilityWorld.ts";
import { MODEL } from "../reports.ts";
import { NINE_TENTHS_GPU_SEC, RENT, roundFacility, roundStage, usd, type RoundFacility } from "../roundValues.ts";
import { setUpOnce } from "../setUpOnce.ts";

const fee = (collectionsBps: number, fixedAssets: bigint, capAssets = usd(1_000_000)) => ({
  payee: toBeHex(1, 20),
  collectionsBps,
  fixedAssets,
  capAssets,
});
const figuresOf = (worth: unknown) => (worth as Result).toObject();
const THOUSAND = [fee(0, usd(1_000))];

describe("Valuation: what ranks above the classes, and what they own", () => {
  let w: RoundFacility;
  const renewed = setUpOnce(roundStage);
  const start = async (deal: Parameters<typeof roundFacility>[1]) => {
    w = await roundFacility(await renewed(), deal);
  };
  const exitAssets = async () => (await w.worth()).exitAssets;
  const beforeFixedFees = () => w.lotValue.appraiseBeforeFixedFees(w.facility, w.asset, [w.lotId]);

  describe("the fees' share", () => {
    it("comes off rent and debts on exit, and off no other figure", async () => {
      await start({ fees: [fee(1_500, 0n), fee(500, 0n)] });
      await w.invoice(0);
      expect(figuresOf(await w.worth())).to.include({
        exitAssets: usd(420_000),
        contractedAssets: usd(220_000),
        owedAssets: usd(20_000),
        hardwareAssets: usd(200_000),
        entryAssets: usd(525_000),
        unpaidAssets: RENT,
        evidencedAssets: usd(512_500),
      });
    });

    it("has only the fees whose cap is above their fixed part, which itself counts up to the cap", async () => {
      await start({ fees: [fee(100, 10n, 11n), fee(200, 100n, 100n), fee(400, 1_001n, 1_000n)] });
      expect((await beforeFixedFees()).exitAssets).to.equal(usd(497_000));
      expect(await exitAssets()).to.equal(usd(497_000) - 21n * 1_110n);
    });

    it("takes at most all of the rent", async () => {
      await start({ fees: [fee(6_000, 0n), fee(6_000, 0n)] });
      await w.invoice(0);
      expect([await exitAssets(), (await w.worth()).owedAssets]).to.deep.equal([usd(200_000), 0n]);
    });

    it("is multiplied with the working share in whole bps, rounded down", async () => {
      await start({ fees: [fee(1, 0n)] });
      await w.observe(NINE_TENTHS_GPU_SEC);
      expect((await w.worth()).contractedAssets).to.equal((12n * RENT * 8_999n) / 10_000n);
    });
  });

  describe("fixed fees", () => {
    it("run from the next date to the first that is 270 days away, to the second, if no rent counts", async () => {
      await start({ fees: THOUSAND, lists: "lots" });
      const lastAt = at("2027-09-28") - 270 * DAY;
      await w.time.increaseTo(lastAt);
      expect(await exitAssets()).to.equal(usd(200_000 - 9_000));
      await w.time.increaseTo(lastAt + 1);
      expect(await exitAssets()).to.equal(usd(200_000 - 10_000));
      await w.time.increaseTo(at("2027-01-28"));
      await w.facility.distribute();
      expect(await exitAssets()).to.equal(usd(200_000 - 9_000));
    });

    it("run until 270 days after the lease, and change only the exit figure", async () => {
      await start({ fees: THOUSAND });
      const gross = await beforeFixedFees();
      expect(gross.exitAssets).to.equal(usd(500_000));
      expect(figuresOf(await w.worth())).to.deep.equal({ ...figuresOf(gross), exitAssets: usd(500_000 - 21_000) });
      await w.appraise();
      expect((await w.valuation.facilityValue(w.facility)).exitAssets).to.equal(usd(500_000 - 21_000));
    });

    it("count once for all lots, by the longest lease whose rent counts", async () => {
      await start({ fees: THOUSAND, lettings: [{}, { periodCount: 6 }, { periodCount: 24, relatedParty: true }] });
      expect(await exitAssets()).to.equal(usd(500_000 + 350_000 + 200_000 - 21_000));
    });

    it("count every date of a lease of twenty years", async () => {
      await start({ fees: [fee(0, 1n)], lettings: [{ periodCount: 240, baseRentAssets: usd(1_000) }] });
      expect(await exitAssets()).to.equal(usd(440_000) - 249n);
    });

    it("go by a table of dates", async () => {
      // The 21st date is 269 days after the lease.
      const datesAt = Array.from({ length: 24 }, (_, month) => Date.UTC(2027, month, month === 20 ? 26 : 28) / 1000);
      await start({ fees: THOUSAND, datesAt });
      expect(await exitAssets()).to.equal(usd(500_000 - 22_000));
    });

    it("are paid first by what the leases are worth above the lots' costs", async () => {
      // At 36,000 a month a lot is worth 7,000 more than it cost, and at 40,000 it is 55,000.
      const dear = { baseRentAssets: usd(36_000) };
      await start({ fees: THOUSAND, lettings: [dear, dear] });
      expect(await exitAssets()).to.equal(usd(2 * 632_000 - 21_000));
      await start({ fees: THOUSAND, lettings: [{ baseRentAssets: usd(40_000) }] });
      expect(await exitAssets()).to.equal(usd(625_000));
    });

    it("are not paid by rent in doubt", async () => {
      await start({ fees: THOUSAND, lettings: [{ baseRentAssets: usd(40_000) }] });
      await w.observe(NINE_TENTHS_GPU_SEC - 1);
      expect(await exitAssets()).to.equal(usd(179_980 - 9_000));
    });

    it("are not paid by the rent of a lot that is in a forced sale", async () => {
      await start({ fees: THOUSAND, lettings: [{ baseRentAssets: usd(40_000) }] });
      await w.time.increaseTo(at("2027-01-28"));
      await w.facility.distribute();
      await w.time.increase(6 * DAY);
      await w.facility.declareInterestDefault(A);
      expect(await exitAssets()).to.equal(usd(625_000));
      await w.facility.offerLot(w.lotId, usd(490_000)); // half of the start, which has a year's rent
      await w.time.increase(30 * DAY);
      expect(await exitAssets()).to.equal((await w.facility.forcedPriceAssets(w.lotId)) - usd(20_000));
    });

    for (const [rent, exit] of [
      [999, 191_000],
      [1_000, 191_000],
      [1_001, 191_012],
    ] as const)
      it(`leave a lot at a rent of ${rent} no less than it has without a lease`, async () => {
        await start({ fees: THOUSAND, lettings: [{ baseRentAssets: usd(rent) }] });
        expect(await exitAssets()).to.equal(usd(exit));
      });

    it("do not lift a lot that its lease makes worth less than its hardware", async () => {
      const exit = { ...NO_CLAUSES.exit, minPeriodCount: 12n, purchaseAssets: usd(100_000) };
      await start({ fees: THOUSAND, lettings: [{ baseRentAssets: usd(1_000), exit }] });
      expect(await exitAssets()).to.equal(usd(92_000 - 9_000));
    });

    it("take at most the whole value, however large they are", async () => {
      await start({ fees: [fee(0, MaxUint256, MaxUint256), ...THOUSAND] });
      expect(await exitAssets()).to.equal(0n);
    });
  });

  describe("a purchase", () => {
    it("gives the residual class all that the seniors leave, where another facility gives it its principal", async () => {
      for (const isPurchase of [true, false]) {
        await start({ isPurchase, lettings: [{}, {}] });
        await w.appraise();
        const seniorAssets = await w.facility.claimAssets(A);
        const value = await w.valuation.classValue(w.facility, 1);
        expect(value.exitAssets).to.equal(isPurchase ? usd(1_000_000) - seniorAssets : usd(100_000));
        if (isPurchase) expect(value.entryAssets).to.equal(usd(1_100_000) - seniorAssets);
      }
    });

    it("values a lot at its falling price once the seniors are repaid, outside enforcement too", async () => {
      await start({ isPurchase: true, lettings: [{ periodCount: 1 }, { periodCount: 1 }] });
      const { facility, valuation, time } = w;
      const { lotId, leaseId } = w.lets[1]!;
      await w.invoice(0);
      await w.leases.settle(leaseId, 0);
      await w.asset.mint(facility, usd(625_000));
      await facility.sync();
      while ((await facility.owedAssets(A)) > 0n) {
        await time.increase(31 * DAY);
        await facility.distribute();
      }
      await valuation.setCurve(id(MODEL), await time.latest(), 400 * DAY, 0, [10_000]);
      for (const [exit, entry] of [
        [500_000, 625_000],
        [500_000, 500_000],
        [400_000, 400_000],
      ] as const) {
        await facility.startAuction(lotId);
        await time.increase(30 * DAY);
        const worth = await w.lotValue.appraise(facility, w.asset, [lotId]);
        expect([worth.exitAssets, worth.entryAssets]).to.deep.equal([usd(exit), usd(entry)]);
      }
    });
  });
});
