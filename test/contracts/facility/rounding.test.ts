import { expect } from "chai";
import { id } from "ethers";
import { addFacility } from "../capitalMore.ts";
import { capitalStage, FUNDED_AT, HOUR, UNIT } from "../capitalStage.ts";
import {
  at,
  createFacility,
  createWorld,
  DAY,
  FEE,
  FIRST_PAYMENT_AT,
  INTEREST,
  LOT,
  PRINCIPAL,
  RESIDUAL,
  RESIDUAL_CLASS,
  SCHEDULED,
  SENIOR_CLASS,
  SEQUENTIAL,
  TRAP,
  trapOn,
  US,
  type World,
} from "../facilityWorld.ts";
import { down } from "../remainder.ts";
import { MODEL } from "../reports.ts";
import { setUpOnce } from "../setUpOnce.ts";

// Amounts that do not divide evenly, checked to the unit, so that a wrong rounding direction shows.

const OTHER_LOT = 8n;
const CALLABLE_AT = at("2027-05-01");
// Of 1,000,000: 142,857.142858 goes back, seven tenths of it to the senior class.
const DRAWN = 857_142_857_142n;
const OTHER_DRAWN = 1_000_000n;

describe("Facility: rounding", () => {
  let w: World;

  it("rounds down the working share of a book value, which limits a draw", async () => {
    const stage = await capitalStage();
    const { registry, valuation, meters, sponsor, deal1 } = stage;
    const [lotId, costAssets] = [4n, 625_000n * UNIT + 1n];
    await valuation.setCurve(id(MODEL), FUNDED_AT, 400 * DAY, 0, [10_000]);
    await registry.connect(sponsor).registerLot(1, id(MODEL), 8, costAssets, 1, id("odd"));
    await registry.attest(lotId, 3, 2n ** 40n, id("report"));
    await meters.setFirstEpoch(lotId, 1);
    await meters.setAvailable(lotId, FUNDED_AT / HOUR - 1, 8 * 14 * DAY);
    await valuation.observe(lotId, FUNDED_AT);
    await expect(addFacility(stage, [lotId]))
      .to.be.revertedWithCustomError(deal1.facility, "Facility_OverAdvance")
      .withArgs(lotId, 500_000n * UNIT, down(costAssets * 5_263n, 10_000n)); // 14 ÷ 28 ÷ 0.95
  });

  describe("of a class that is repaid on one date", () => {
    const renewed = setUpOnce(() =>
      createWorld({
        couponBps: 1000,
        termMonthCount: 1,
        collectionsBps: 13,
        change: (settings) => ({
          ...settings,
          callableAt: CALLABLE_AT,
          auction: { ...settings.auction, startBps: 7_700, floorBps: 5_300 },
          classes: settings.classes.map((one, i) =>
            i === SENIOR_CLASS ? { ...one, terms: { ...one.terms, callPremiumBps: 100 } } : one,
          ),
        }),
      }),
    );
    beforeEach(async () => {
      w = await renewed();
      await drawBoth();
    });

    async function drawBoth() {
      await w.fund();
      for (const [lotId, assets] of [
        [LOT, DRAWN - OTHER_DRAWN],
        [OTHER_LOT, OTHER_DRAWN],
      ] as const) {
        await w.offerLot(lotId);
        await w.facility.connect(w.sponsor).draw(lotId, assets);
      }
    }

    it("a lot backs the advance rate of its cost, rounded down", async () => {
      await w.offerLot(9n, 13n); // 80 % are 10.4
      await expect(w.facility.connect(w.sponsor).draw(9n, 11n))
        .to.be.revertedWithCustomError(w.facility, "Facility_OverAdvance")
        .withArgs(9, 11, 10);
      await w.facility.connect(w.sponsor).draw(9n, 10n);
    });

    it("what was not drawn goes back in proportion, rounded down; the last class gets the rest", async () => {
      await w.facility.connect(w.sponsor).startPerforming();
      // 100,000,000,000.6 went back.
      expect(await w.facility.outstandingAssets(SENIOR_CLASS)).to.equal(600_000_000_000n);
      expect(await w.facility.outstandingAssets(RESIDUAL_CLASS)).to.equal(257_142_857_142n);
      // Six sevenths.
      expect(await w.facility.poolFactorWad(SENIOR_CLASS), "pool factor").to.equal(857_142_857_142_857_142n);
    });

    it("a month's rate of the level payment is rounded down, the payment up", async () => {
      await w.facility.connect(w.sponsor).startPerforming();
      // 600,000 and a twelfth of 10 % of it. With the rate rounded up, it would be a little more, and so a unit more.
      expect((await w.facility.classAt(SENIOR_CLASS)).levelPaymentAssets).to.equal(605_000_000_000n);
    });

    it("the call premium that has accrued is rounded up", async () => {
      await w.facility.connect(w.sponsor).startPerforming();
      await w.networkHelpers.time.increaseTo(CALLABLE_AT - 100 * DAY);
      // 265 of 365 days of 6,000: 4,356,164,383.56
      expect(await w.facility.callPremiumAssets(SENIOR_CLASS)).to.equal(4_356_164_384n);
    });

    it("a fee of the rent is rounded down", async () => {
      await w.facility.connect(w.sponsor).startPerforming();
      const paid = await w.pay(1_000_007n); // 13 bps are 1,300.0091
      expect(paid.get(`${FEE}.0`)?.due).to.equal(500_001_300n);
    });

    it("start and floor of an auction are rounded down, but not to nothing", async () => {
      await w.facility.connect(w.sponsor).startPerforming();
      await w.pay(0n);
      await w.networkHelpers.time.increase(5 * DAY + 1);
      await w.facility.declareInterestDefault(SENIOR_CLASS);
      await w.offerLot(LOT, 1_003n);
      await w.appraisal.setLotAssets(LOT, 0n, 772n);
      // 77 % of 1,003 are 772.31, 80 % of 772 are 617.6, and 53 % of 617 are 327.01.
      for (const floor of [772, 617]) {
        await expect(w.facility.startAuction(LOT)).to.emit(w.facility, "AuctionStarted").withArgs(LOT, 772, floor);
        await w.networkHelpers.time.increase(30 * DAY);
      }
      await expect(w.facility.offerLot(LOT, 0))
        .to.be.revertedWithCustomError(w.facility, "Facility_WrongPrice")
        .withArgs(0, 327);
      await w.appraisal.setLotAssets(OTHER_LOT, 0n, 0n);
      await w.offerLot(OTHER_LOT, 1n);
      await expect(w.facility.startAuction(OTHER_LOT)).to.emit(w.facility, "AuctionStarted").withArgs(OTHER_LOT, 1, 1);
    });
  });

  it("the least rent and the least price of an option are rounded up", async () => {
    w = await createWorld();
    const rules = { minRentBps: 2_000, minPurchaseBps: 5_000, maxMonthCount: 0, maxUnpaidSec: 0 };
    const address = await createFacility(w.facilities, w.settings, w.bob, { letting: rules });
    const facility = await w.ethers.getContractAt("Facility", address);
    await w.offerLot(LOT, 13n); // 2.6 and 6.5
    const letting = { lotId: LOT, asset: w.asset, endAt: 0, unpaidSec: 0, yearRentAssets: 3, purchaseAssets: 7 };
    await facility.requireLetting(letting);
    await expect(facility.requireLetting({ ...letting, yearRentAssets: 2 }))
      .to.be.revertedWithCustomError(facility, "Facility_RentTooLow")
      .withArgs(LOT, 2, 3);
    await expect(facility.requireLetting({ ...letting, purchaseAssets: 6 }))
      .to.be.revertedWithCustomError(facility, "Facility_OptionTooLow")
      .withArgs(LOT, 6, 7);
  });

  it("what stays of a sequential class, in proportion to the class above, is rounded up; nothing stays on its last date", async () => {
    const steps = [
      [FEE, 0],
      [INTEREST, 0],
      [INTEREST, 1],
      [PRINCIPAL, 0],
      [PRINCIPAL, 1],
      [RESIDUAL, 2],
    ].map(([kind, subjectIndex]) => ({ kind: kind!, subjectIndex: subjectIndex! }));
    const targets = [400_000_000_000n, 300_000_000_000n, 300_000_000_000n];
    w = await createWorld({
      borrower: "carol",
      reserveTargetAssets: 0n,
      change: (settings) => {
        const [senior, residual] = settings.classes;
        const table = {
          principalKind: SCHEDULED,
          termMonthCount: 3,
          scheduledWad: [333_333_333_333_333_333n, 10n ** 17n, 0n],
        };
        const classes = [
          { ...senior!, terms: { ...senior!.terms, ...table } },
          { ...senior!, terms: { ...senior!.terms, principalKind: SEQUENTIAL, termMonthCount: 2 } },
          residual!,
        ].map((one, i) => ({
          ...one,
          terms: { ...one.terms, targetAssets: targets[i]!, minimumAssets: targets[i]! },
        }));
        const strict = [0, 1, 3, 2, 4, 5].map((place) => steps[place]!);
        return { ...settings, classes, performingSteps: steps, amortisationSteps: steps, enforcementSteps: strict };
      },
    });
    for (const [i, holder] of [w.alice, w.bob, w.carol].entries()) {
      await w.facility.connect(holder).subscribe(i, targets[i]!);
    }
    await w.facility.startFunding();
    await w.offerLot();
    await w.facility.connect(w.sponsor).draw(LOT, 1_000_000n * w.unit);
    await w.facility.connect(w.sponsor).startPerforming();
    const paid = await w.pay(0n);
    // 133,333,333,333 of the first class's 400,000 stays. The same share of the second class is 99,999,999,999.75.
    expect(paid.get(`${PRINCIPAL}.0`)?.due).to.equal(266_666_666_667n);
    expect(paid.get(`${PRINCIPAL}.1`)?.due).to.equal(200_000_000_000n);
    // A tenth of the first class stays beyond the second's term.
    const last = await w.pay(0n);
    expect(last.get(`${PRINCIPAL}.0`)?.due).to.equal(360_000_000_000n);
    expect(last.get(`${PRINCIPAL}.1`)?.due).to.equal(300_000_000_000n);
  });

  describe("of days, where payment dates are at one o'clock in the afternoon", () => {
    const HOUR = 3600;
    const DUE_AT = FIRST_PAYMENT_AT + 13 * HOUR;
    // Of 100,000, less the fee, the reserve and a level payment.
    const LEFT = 89_500_000_000n - 62_194_152_075n;
    const CAME = 100_000_000_000n;

    const renewed = setUpOnce(() =>
      createWorld({
        firstPaymentAt: DUE_AT,
        change: trapOn({ countries: [US] }),
      }),
    );
    beforeEach(async () => {
      w = await renewed();
      await w.perform();
    });

    for (const [what, curedAt, isTrapped] of [
      ["the same day does not trap", DUE_AT + 2 * HOUR, false],
      ["the next morning traps", FIRST_PAYMENT_AT + DAY + 9 * HOUR, true],
    ] as const) {
      it(`a trap that was on at a date and was cured on ${what} its cash`, async () => {
        await w.payRent(100_000n * w.unit);
        await w.pledges.setCountry(LOT, "0x4445");
        await w.facility.declareCountry(LOT);
        await w.pledges.setCountry(LOT, US);
        await w.networkHelpers.time.increaseTo(curedAt);
        await w.facility.cureCountry(LOT);
        const paid = await w.pay(0n);
        expect(paid.get(`${TRAP}.0`)?.paid).to.equal(isTrapped ? LEFT : 0n);
        expect(paid.get(`${RESIDUAL}.1`)?.paid).to.equal(isTrapped ? 0n : LEFT);
      });
    }

    for (const [what, breachedAt, trappedAssets] of [
      ["in the second of a date traps", DUE_AT, LEFT],
      ["a second after a date does not trap", DUE_AT + 1, 0n],
    ] as const) {
      it(`a breach that was shown ${what} its cash, if it is run after the cure`, async () => {
        await w.payRent(100_000n * w.unit);
        await w.pledges.setCountry(LOT, "0x4445");
        await w.networkHelpers.time.setNextBlockTimestamp(breachedAt);
        await w.facility.declareCountry(LOT);
        await w.pledges.setCountry(LOT, US);
        await w.networkHelpers.time.increase(DAY);
        await w.facility.cureCountry(LOT);
        expect((await w.pay(0n)).get(`${TRAP}.0`)?.paid).to.equal(trappedAssets);
      });
    }

    for (const [what, cameAt, keptAssets, setAside] of [
      ["in the afternoon of a date is that date's to use", DUE_AT + 2 * HOUR, LEFT, []],
      ["the next morning is not", FIRST_PAYMENT_AT + DAY + 9 * HOUR, CAME, [[0n, 0n, 0n, CAME, 0n, 0n]]],
    ] as const) {
      it(`money that came ${what}`, async () => {
        await w.networkHelpers.time.increaseTo(cameAt);
        await w.asset.mint(w.target, CAME);
        await w.facility.sync();
        await w.pay(0n);
        // Found money does not fill the reserve.
        const reserveAssets = keptAssets === CAME ? 0n : await w.facility.reserveTargetAssets();
        expect(await w.facility.principalAssets()).to.equal(keptAssets + reserveAssets);
        const events = await w.facility.queryFilter(w.facility.filters.SetAside(), "latest");
        expect(events.map(({ args }) => [...args])).to.deep.equal(setAside);
      });
    }
  });
});
