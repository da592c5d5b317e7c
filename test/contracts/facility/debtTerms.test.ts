import { expect } from "chai";
import { encodeBytes32String, ZeroHash } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, B, enforcementWorld, LOT_1, LOT_2, openLease, R, RENT, settle } from "../enforcementWorld.ts";
import { NO_TERMS, at, BALLOON, DAY, LEVEL_PAY, PRINCIPAL, RESERVE, SCHEDULED, USD } from "../facilityWorld.ts";

const SOFR = encodeBytes32String("SOFR");
const FLOATING = { indexId: SOFR, floorBps: 100, capBps: 800 };
const FIXED = { indexId: ZeroHash, floorBps: 0, capBps: 0 };
const [ACTUAL_365, BOND_BASIS] = [2, 3];
const DATES_AT = ["2027-04-05", "2027-07-06", "2027-10-05", "2028-01-05"].map(at);
const QUARTERS = [75n, 50n, 25n, 0n].map((percent) => percent * 10n ** 16n);

/** Quarterly dates. Class A has 600,000 at 2 % by actual/365, class B 200,000 at 15 % by the bond basis. */
async function stage() {
  const w = await enforcementWorld();
  const { facilities, dealSettings, sponsor } = w;
  const rates = await w.ethers.getContractAt("ReferenceRates", await facilities.referenceRates());
  await rates.publish(SOFR, 431_234);
  await w.networkHelpers.mine();
  const argsOf = (debt: object, senior: object = {}) => {
    const common = { principalKind: BALLOON, termMonthCount: 4, ...senior };
    const changes = [
      { dayCount: ACTUAL_365, couponBps: 200, ...common },
      { dayCount: BOND_BASIS, ...common },
    ];
    const floating = [FLOATING, FIXED];
    const steps = dealSettings.performingSteps;
    const settings = {
      ...dealSettings,
      raiseUntilAt: at("2027-01-10"),
      firstPaymentAt: DATES_AT[0]!,
      reserveTargetAssets: 70_000n * USD,
      initialReserveAssets: 70_000n * USD,
      fees: dealSettings.fees.map((fee) => ({ ...fee, fixedAssets: 0n })),
      classes: dealSettings.classes.map((one, i) => ({ ...one, terms: { ...one.terms, ...changes[i] } })),
      performingSteps: steps.toSpliced(
        steps.findIndex(({ kind }) => kind === PRINCIPAL),
        0,
        { kind: RESERVE, subjectIndex: 0 },
      ),
    };
    const terms = { ...NO_TERMS, datesAt: (common.principalKind as number) === LEVEL_PAY ? [] : DATES_AT };
    return [
      settings,
      terms,
      { floating, reserveBps: 0, reserveFloorAssets: 0n, cutOffDayCount: 0, ...debt },
      false,
      w.carol,
    ] as const;
  };
  const offer = (debt: object, senior?: object) => facilities.createWithOwnership(...argsOf(debt, senior));
  const start = async (debt: object = {}, senior?: object) => {
    const address = await facilities.createWithOwnership.staticCall(...argsOf(debt, senior));
    await offer(debt, senior);
    const facility = await w.subscribed(await w.ethers.getContractAt("Facility", address));
    await w.networkHelpers.time.setNextBlockTimestamp(at("2027-01-05"));
    await facility.startFunding();
    for (const [lotId, assets] of [
      [LOT_1, 600_000n],
      [LOT_2, 330_000n],
    ] as const) {
      await w.registry.connect(sponsor).offerLien(lotId, facility);
      await facility.connect(sponsor).draw(lotId, assets * USD);
    }
    await facility.connect(sponsor).startPerforming();
    /** Runs the next date, and returns the dues of both classes' interest and of the reserve. */
    const run = async () => {
      await w.runDate(facility);
      const [, ...dues] = await facility.queryFilter(facility.filters.StepPaid(), "latest");
      return dues.slice(0, 3).map(({ args }) => args.dueAssets);
    };
    await w.asset.mint(facility, 900_000n * USD);
    await facility.sync();
    return { facility, run };
  };
  return { ...w, rates, offer, start };
}

const interestOfA = (rateE7: bigint, dayCount: bigint) => (600_000n * USD * rateE7 * dayCount) / (365n * 10n ** 7n);

describe("Facility: floating coupons, a shrinking reserve and a cut-off", () => {
  it("fixes the index at each period's start, between floor and cap", async () => {
    const { rates, start } = await stage();
    const { facility, run } = await start();
    await rates.publish(SOFR, -50_000);
    expect([await facility.couponE7(A), await facility.couponE7(B)]).to.deep.equal([631_234n, 1_500_000n]);
    expect(await run()).to.include.ordered.members([9_338_804_383n, 7_500n * USD]);
    await rates.publish(SOFR, 900_000);
    expect(await run()).to.include.ordered.members([interestOfA(300_000n, 92n), 7_583_333_333n]);
    expect((await run())[A]).to.equal(interestOfA(1_000_000n, 91n));
  });

  it("keeps the last rate if none came before a period, however late its date is run", async () => {
    const { rates, start, networkHelpers } = await stage();
    const { run } = await start();
    await networkHelpers.time.setNextBlockTimestamp(DATES_AT[0]!);
    await rates.publish(SOFR, 700_000);
    await networkHelpers.time.increaseTo(at("2027-11-01"));
    await rates.publish(SOFR, 100_000);
    await run();
    expect((await run())[A]).to.equal(interestOfA(631_234n, 92n));
    expect((await run())[A]).to.equal(interestOfA(900_000n, 91n));
  });

  it("lowers the reserve with the debt, from its target to its floor", async () => {
    const { start } = await stage();
    const debt = { floating: [], reserveBps: 1_000, reserveFloorAssets: 45_000n * USD };
    const scheduledWad = QUARTERS.with(0, QUARTERS[0]! + 2_000_000n); // leaves one unit more of class A
    const { run } = await start(debt, { principalKind: SCHEDULED, scheduledWad });
    for (const assets of [70_000n * USD, 60_000n * USD + 1n, 45_000n * USD, 0n])
      expect((await run())[2]).to.equal(assets);
  });

  for (const waitDays of [0, 29, 33])
    it(`gives a date the months before its cut-off, if a lessee with 30 days to pay takes ${waitDays}`, async () => {
      const w = await stage();
      const { facility, run } = await w.start({ cutOffDayCount: 20 });
      const payment = { ...NO_CLAUSES.payment, dueSec: BigInt(30 * DAY) };
      const leaseId = await openLease(w, w.alice, {
        payee: await facility.getAddress(),
        startAt: at("2027-02-01"),
        payment,
      });
      await settle(w, leaseId, 0n);
      await w.networkHelpers.time.increase(waitDays * DAY + 1);
      await w.leases.connect(w.alice).pay(leaseId, 0, RENT);
      await settle(w, leaseId, 1n);
      if (waitDays === 0) await w.leases.connect(w.alice).pay(leaseId, 1, RENT);
      await run();
      const [cover] = await facility.queryFilter(facility.filters.CoverTested());
      expect(cover!.args.netAssets).to.equal(RENT);
    });

  it("counts 180 days of rent before the cut-off in the test for idle lots", async () => {
    const w = await stage();
    const { facility, run } = await w.start({ cutOffDayCount: 20 }, { termMonthCount: 1 });
    await run();
    const payment = { ...NO_CLAUSES.payment, dueSec: BigInt(30 * DAY) };
    const lease = { payee: await facility.getAddress(), startAt: at("2027-05-01"), periodCount: 1, payment };
    const leaseId = await openLease(w, w.alice, lease);
    await settle(w, leaseId, 0n);
    await w.leases.connect(w.alice).pay(leaseId, 0, RENT);
    for (const lotId of [LOT_1, LOT_2]) await w.appraisal.setLotAssets(lotId, RENT, RENT);
    await w.networkHelpers.time.increaseTo(at("2027-06-01") + 199 * DAY);
    await expect(facility.declareMaturityDefault(R)).to.be.revertedWithCustomError(facility, "Facility_RentSuffices");
    await w.networkHelpers.time.increase(DAY);
    await expect(facility.declareMaturityDefault(R)).to.emit(facility, "DefaultDeclared");
  });

  it("takes a floor that equals the cap", async () => {
    const { facilities, offer } = await stage();
    await expect(offer({ floating: [{ ...FLOATING, floorBps: FLOATING.capBps }, FIXED] })).to.emit(
      facilities,
      "FacilityCreated",
    );
  });

  it("refuses terms that it could not keep", async () => {
    const { facilities, offer } = await stage();
    const faults = [
      { indexId: encodeBytes32String("TONA") },
      { indexId: ZeroHash },
      { floorBps: 801 },
      { floorBps: 0, capBps: 0 },
      { capBps: 9_801 },
    ];
    const refused = (debt: object, senior?: object, error = "Facilities_BadFloating") =>
      expect(offer(debt, senior)).to.be.revertedWithCustomError(facilities, error);
    for (const fault of faults) await refused({ floating: [{ ...FLOATING, ...fault }, FIXED] });
    await refused({ floating: [FLOATING] });
    await refused({}, { principalKind: LEVEL_PAY });
    for (const debt of [
      { reserveBps: 10_001 },
      { reserveFloorAssets: 1n },
      { reserveBps: 1, reserveFloorAssets: 70_000n * USD + 1n },
    ])
      await refused(debt, {}, "Facilities_BadShrinking");
    await expect(offer({ floating: [{ ...FLOATING, capBps: 9_800 }, FIXED] })).to.emit(facilities, "DebtTermsSet");
  });

  it("takes rates only from the publisher", async () => {
    const { rates, mallory } = await stage();
    await expect(rates.connect(mallory).publish(SOFR, 1)).to.be.revertedWithCustomError(
      rates,
      "AccessManagedUnauthorized",
    );
    for (const rateE7 of [1e7, -1e7])
      await expect(rates.publish(SOFR, rateE7)).to.be.revertedWithCustomError(rates, "Rates_BadRate");
  });
});
