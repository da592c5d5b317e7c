import { expect } from "chai";
import { A, LOT_1, enforcementWorld, type EnforcementWorld } from "../enforcementWorld.ts";
import { at, BALLOON, DAY, USD } from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

const FIRST_AT = at("2027-01-31");
const QUARTERS = ["2027-01-31", "2027-04-30", "2027-08-02", "2027-10-31T15:00:00Z"].map(at);

describe("Facility: a table of payment dates", () => {
  let w: EnforcementWorld;

  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => {
    w = await renewed();
  });

  /** Settings whose senior classes have these terms. By default they allow any dates. */
  const withSeniors = (changed: object = { principalKind: BALLOON, dayCount: 1, termMonthCount: 4 }) => ({
    raiseUntilAt: at("2027-01-10"),
    classes: w.dealSettings.classes.map((one) =>
      one.terms.kind === 0 ? { ...one, terms: { ...one.terms, ...changed } } : one,
    ),
  });
  const create = (datesAt: number[], changed?: object) => w.createdWith({ datesAt }, withSeniors(changed));
  const refuses = (datesAt: number[], changed?: object) =>
    expect(create(datesAt, changed))
      .to.be.revertedWithCustomError(w.facilities, "Facilities_BadDate")
      .withArgs(datesAt.length - 1, datesAt.at(-1));

  it("is published, and monthly dates follow its last", async () => {
    const facility = await w.createdWith({ datesAt: QUARTERS }, withSeniors());
    const [set] = await w.facilities.queryFilter(w.facilities.filters.DatesSet(facility));
    expect(set?.args.datesAt).to.deep.equal(QUARTERS);
    const after = ["2027-11-30T15:00:00Z", "2027-12-31T15:00:00Z"].map(at);
    const datesAt = await Promise.all([0, 1, 2, 3, 4, 5].map((index) => facility.paymentAt(index)));
    expect(datesAt).to.deep.equal([...QUARTERS, ...after]);
  });

  it("decides when a date is due, the interest of its period and the maturity", async () => {
    const facility = await w.subscribed(await w.createdWith({ datesAt: QUARTERS }, withSeniors()));
    await facility.startFunding();
    await w.registry.connect(w.sponsor).offerLien(LOT_1, facility);
    await facility.connect(w.sponsor).draw(LOT_1, 500_000n * USD);
    await facility.connect(w.sponsor).startPerforming();
    await w.asset.mint(facility, 600_000n * USD);
    await facility.sync();
    await w.runDate(facility);
    await w.networkHelpers.time.increaseTo(at("2027-04-29"));
    await expect(facility.distribute()).to.be.revertedWithCustomError(facility, "Facility_PaymentNotDue");
    for (const dayCount of [89n, 94n]) {
      const interestAssets = (300_000n * USD * 12n * dayCount) / 36_000n;
      await expect(w.runDate(facility))
        .to.emit(facility, "StepPaid")
        .withArgs(() => true, 1, [1, A], interestAssets, interestAssets);
    }
    expect(await facility.outstandingAssets(A)).to.equal(300_000n * USD);
    await w.runDate(facility);
    expect(await facility.outstandingAssets(A)).to.equal(0n);
  });

  it("starts with the first payment date, and rises by a day at least and 372 at most", async () => {
    await refuses([FIRST_AT + 1]);
    await refuses([FIRST_AT, FIRST_AT + DAY - 1]);
    await refuses([FIRST_AT, FIRST_AT + 372 * DAY + 1]);
    await create([FIRST_AT, FIRST_AT + DAY, FIRST_AT + 373 * DAY]);
    await create([FIRST_AT, FIRST_AT + 2 * DAY - 1, FIRST_AT + 2 * DAY]); // days of the calendar count
  });

  it("may have a single date", async () => {
    const facility = await w.createdWith({ datesAt: [FIRST_AT] }, withSeniors());
    expect([await facility.paymentAt(0), await facility.paymentAt(1)]).to.deep.equal([FIRST_AT, at("2027-02-28")]);
  });

  it("has at most 600 dates", async () => {
    const datesAt = Array.from({ length: 601 }, (_, index) => FIRST_AT + index * 7 * DAY);
    await refuses(datesAt);
    const facility = await w.createdWith({ datesAt: datesAt.slice(0, 600) }, withSeniors());
    expect(await facility.paymentAt(599)).to.equal(datesAt[599]);
  });

  it("has one date a month, give or take ten days, for level payments and for 30/360", async () => {
    const monthAt = at("2027-02-28");
    for (const changed of [{ dayCount: 1 }, { principalKind: BALLOON }]) {
      for (const sign of [-1, 1]) {
        await refuses([FIRST_AT, monthAt + sign * (10 * DAY + 1)], changed);
        await create([FIRST_AT, monthAt + sign * 10 * DAY], changed);
      }
    }
  });
});
