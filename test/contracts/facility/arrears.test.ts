import { expect } from "chai";
import { A, B, LOT_1, LOT_2, R, enforcementWorld } from "../enforcementWorld.ts";
import {
  BALLOON,
  DAY,
  ENFORCEMENT,
  FIRST_PAYMENT_AT,
  FEE,
  INTEREST,
  LOT,
  MATURITY,
  PRINCIPAL,
  RESIDUAL,
  RESIDUAL_CLASS,
  SCHEDULED,
  SENIOR_CLASS,
  USD,
  createWorld,
  trapOn,
  type World,
} from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

const HALF_YEAR = 180 * DAY;
// The first instalment of 700,000 at 12 % in twelve level payments.
const INSTALMENT = 55_194_152_075n;

describe("Facility: a senior class that is behind its schedule", () => {
  /** Six dates pay the fee and the interest, and no principal. */
  const behind = async (principalKind = 0) => {
    const w = await createWorld({
      reserveTargetAssets: 0n,
      change: (settings) => ({
        ...settings,
        classes: settings.classes.map((one, i) => (i > 0 ? one : { ...one, terms: { ...one.terms, principalKind } })),
      }),
    });
    await w.perform();
    for (let date = 0; date < 6; date++) await w.pay(7_500n * USD);
    return w;
  };
  const renewed = setUpOnce(behind);

  it("can enforce 180 days after the date of an instalment, not a second before", async () => {
    const { facility, networkHelpers } = await renewed();
    await networkHelpers.time.setNextBlockTimestamp(FIRST_PAYMENT_AT + HALF_YEAR - 1);
    await expect(facility.declareMaturityDefault(SENIOR_CLASS)).to.be.revertedWithCustomError(
      facility,
      "Facility_NotMatured",
    );
    await networkHelpers.time.setNextBlockTimestamp(FIRST_PAYMENT_AT + HALF_YEAR);
    await expect(facility.declareMaturityDefault(SENIOR_CLASS))
      .to.emit(facility, "DefaultDeclared")
      .withArgs(MATURITY, SENIOR_CLASS);
    expect(await facility.state()).to.equal(ENFORCEMENT);
  });

  it("cannot while the cash covers the instalments that are so old, to the unit", async () => {
    const w = await renewed();
    await w.networkHelpers.time.increaseTo(FIRST_PAYMENT_AT + HALF_YEAR);
    await w.payRent(INSTALMENT - 1n);
    await w.facility.declareMaturityDefault.staticCall(SENIOR_CLASS);
    await w.payRent(1n);
    await expect(w.facility.declareMaturityDefault(SENIOR_CLASS))
      .to.be.revertedWithCustomError(w.facility, "Facility_CashCovers")
      .withArgs(INSTALMENT, INSTALMENT);
  });

  it("cannot if it is a balloon", async () => {
    const { facility, networkHelpers } = await behind(BALLOON);
    await networkHelpers.time.increaseTo(FIRST_PAYMENT_AT + HALF_YEAR);
    await expect(facility.declareMaturityDefault(SENIOR_CLASS)).to.be.revertedWithCustomError(
      facility,
      "Facility_NotMatured",
    );
  });

  it("cannot while a more senior class is owed anything", async () => {
    const w = await enforcementWorld();
    await w.perform();
    await w.distributeAt(0);
    await w.networkHelpers.time.increase(HALF_YEAR);
    await expect(w.facility.declareMaturityDefault(B)).to.be.revertedWithCustomError(w.facility, "Facility_NotMatured");
    await expect(w.facility.declareMaturityDefault(R)).to.be.revertedWithCustomError(w.facility, "Facility_NotSenior");
    await w.facility.declareMaturityDefault(A);
  });
});

describe("Facility: a second class, after early amortisation has repaid the first", () => {
  /** Classes of 400,000 and 300,000 without interest, of which a twentieth is due on each date. */
  const renewed = setUpOnce(async () => {
    const scheduledWad = Array.from({ length: 20 }, (_, date) => (BigInt(19 - date) * 10n ** 18n) / 20n);
    const steps = [
      { kind: FEE, subjectIndex: 0 },
      ...[A, B].flatMap((subjectIndex) => [INTEREST, PRINCIPAL].map((kind) => ({ kind, subjectIndex }))),
      { kind: RESIDUAL, subjectIndex: R },
    ];
    const w = await createWorld({
      borrower: "alice",
      reserveTargetAssets: 0n,
      couponBps: 0,
      termMonthCount: 20,
      change: ({ classes: [senior, residual], ...settings }) => {
        const seniors = [400_000n * USD, 300_000n * USD].map((targetAssets) => ({
          ...senior!,
          terms: {
            ...senior!.terms,
            principalKind: SCHEDULED,
            scheduledWad,
            targetAssets,
            minimumAssets: targetAssets,
          },
        }));
        const lists = { performingSteps: steps, amortisationSteps: steps, enforcementSteps: steps };
        const covenanted = trapOn({ trapDscrBps: 1, amortiseDscrBps: 1, dscrPeriodCount: 1, covenantCureSec: 0 });
        return covenanted({ ...settings, ...lists, classes: [...seniors, residual!] });
      },
    });
    for (const [i, { terms }] of w.settings.classes.entries())
      await w.facility.connect(w.alice).subscribe(i, terms.targetAssets);
    await w.networkHelpers.time.increaseTo(FIRST_PAYMENT_AT - 31 * DAY);
    await w.facility.startFunding();
    await w.offerLot();
    await w.facility.connect(w.sponsor).draw(LOT, 1_000_000n * USD);
    await w.facility.connect(w.sponsor).startPerforming();
    await w.pay(0n);
    await w.pay(401_000n * USD);
    for (let date = 2; date < 17; date++) await w.pay(500n * USD);
    // Both schedules together leave 315,000 after the eleventh date, and 280,000 after the twelfth.
    return { ...w, behindAt: Number(await w.facility.paymentAt(11)) + HALF_YEAR };
  });

  it("can enforce only 180 days after both schedules together fell below its principal", async () => {
    const { facility, networkHelpers, behindAt } = await renewed();
    await networkHelpers.time.setNextBlockTimestamp(behindAt - 1);
    await expect(facility.declareMaturityDefault(B)).to.be.revertedWithCustomError(facility, "Facility_NotMatured");
    await networkHelpers.time.setNextBlockTimestamp(behindAt);
    await expect(facility.declareMaturityDefault(B)).to.emit(facility, "DefaultDeclared").withArgs(MATURITY, B);
  });

  it("has arrears of only what exceeds both schedules", async () => {
    const w = await renewed();
    await w.networkHelpers.time.increaseTo(w.behindAt);
    await w.payRent(20_000n * USD);
    await expect(w.facility.declareMaturityDefault(B))
      .to.be.revertedWithCustomError(w.facility, "Facility_CashCovers")
      .withArgs(20_000n * USD, 20_000n * USD);
  });
});

describe("Facility: a residual class that is unpaid after the seniors", () => {
  let w: World & { repaidAt: number };

  // The lot's book value is 1,250,000, and the class is owed 300,000.
  const renewed = setUpOnce(async () => {
    const world = await createWorld({ termMonthCount: 1 });
    await world.perform();
    await world.pay(707_500n * USD);
    return { ...world, repaidAt: await world.networkHelpers.time.latest() };
  });
  beforeEach(async () => {
    w = await renewed();
  });
  const declare = () => w.facility.declareMaturityDefault(RESIDUAL_CLASS);

  it("can enforce 180 days after they were repaid, not a second before", async () => {
    await w.pay(0n);
    await w.networkHelpers.time.setNextBlockTimestamp(w.repaidAt + HALF_YEAR - 1);
    await expect(declare()).to.be.revertedWithCustomError(w.facility, "Facility_CureRuns");
    await w.networkHelpers.time.setNextBlockTimestamp(w.repaidAt + HALF_YEAR);
    await expect(declare()).to.emit(w.facility, "DefaultDeclared").withArgs(MATURITY, RESIDUAL_CLASS);
  });

  it("cannot while the rent of 180 days is a tenth of the book value, to the unit and the day", async () => {
    await w.networkHelpers.time.increase(10 * DAY);
    await w.payRent(125_000n * USD - 1n);
    await w.networkHelpers.time.increase(HALF_YEAR - DAY);
    await w.facility.declareMaturityDefault.staticCall(RESIDUAL_CLASS);
    await w.payRent(1n);
    await expect(declare())
      .to.be.revertedWithCustomError(w.facility, "Facility_RentSuffices")
      .withArgs(125_000n * USD, 1_250_000n * USD);
    await w.networkHelpers.time.increase(DAY);
    await declare();
  });

  it("cannot while the cash would repay it", async () => {
    await w.networkHelpers.time.increase(HALF_YEAR);
    await w.rent.connect(w.mallory).payPrice(w.asset, w.target, 300_000n * USD);
    await expect(declare()).to.be.revertedWithCustomError(w.facility, "Facility_CashCovers");
  });
});

describe("Facility: an auction in enforcement, while cash covers all classes", () => {
  it("starts from the top again, because nobody could buy meanwhile", async () => {
    const w = await enforcementWorld();
    const { facility, networkHelpers } = w;
    await w.enforce();
    await w.depreciate();
    expect(await facility.forcedPriceAssets(LOT_1)).to.equal(2n ** 256n - 1n);
    await facility.startAuction(LOT_1);
    expect(await facility.forcedPriceAssets(LOT_1)).to.equal(600_000n * USD);
    // All that is owed, and the interest of about a week.
    const owedAssets = (await facility.owedAssets(A)) + (await facility.owedAssets(B)) + 200_000n * USD;
    await w.asset.mint(facility, owedAssets + 2_200n * USD);
    await expect(facility.sync()).to.emit(facility, "OffersVoided");
    await expect(facility.startAuction(LOT_2)).to.be.revertedWithCustomError(facility, "Facility_ClassesCovered");
    await networkHelpers.time.increase(8 * DAY);
    await expect(facility.connect(w.alice).buy(LOT_1, 2n ** 100n)).to.be.revertedWithCustomError(
      facility,
      "Facility_NoAuction",
    );
    await expect(facility.startAuction(LOT_1))
      .to.emit(facility, "AuctionStarted")
      .withArgs(LOT_1, 600_000n * USD, 300_000n * USD);
  });
});
