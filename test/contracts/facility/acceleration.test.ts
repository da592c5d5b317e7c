import { expect } from "chai";
import {
  A,
  AMORTISING,
  B,
  CASH_TRAP,
  ENFORCING,
  PERFORMING,
  enforcementWorld,
  type EnforcementWorld,
} from "../enforcementWorld.ts";
import { COUNTRY, createWorld, DAY, DSCR, LOT, LTV, trapOn, US, USD } from "../facilityWorld.ts";
import { ownedWorld } from "../ownedWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// The administrator acts for the security agent.

describe("Facility: acceleration for a breach of the LTV limit", () => {
  const CURE_SEC = 30 * DAY;
  const [GOOD, BAD] = [2_000_000n * USD, USD];
  let w: EnforcementWorld;
  const renewed = setUpOnce(() => enforcementWorld({ maxLtvBps: 9_000, minCoverageBps: 9_000 }));
  beforeEach(async () => {
    w = await renewed();
    await w.perform();
  });

  const refuses = (call: Promise<unknown>, name: string) =>
    expect(call).to.be.revertedWithCustomError(w.facility, `Facility_${name}`);
  const appraise = async (valueAssets: bigint, maxAgeSec = 400 * DAY) => {
    const computedAt = await w.networkHelpers.time.latest();
    await w.appraisal.setValue(w.facility, { valueAssets, hardwareAssets: 0, computedAt, maxAgeSec });
  };
  const breach = () => appraise(BAD).then(() => w.facility.declareLtv());
  const amortise = async () => {
    await breach();
    await w.networkHelpers.time.increase(CURE_SEC);
    await w.facility.declareAmortisation(LTV, 0);
  };

  it("is possible in early amortisation alone", async () => {
    await refuses(w.facility.accelerate(), "WrongState").withArgs(PERFORMING);
    await breach();
    await w.networkHelpers.time.increase(CURE_SEC);
    await refuses(w.facility.accelerate(), "WrongState").withArgs(CASH_TRAP);
    await w.facility.declareAmortisation(LTV, 0);
    await expect(w.facility.accelerate()).to.emit(w.facility, "DefaultDeclared").withArgs(LTV, A);
    expect(await w.facility.state()).to.equal(ENFORCING);
    await refuses(w.facility.accelerate(), "WrongState").withArgs(ENFORCING);
  });

  it("needs a breach that is open, and gives a new one its whole cure time", async () => {
    const { facility } = w;
    const { time } = w.networkHelpers;
    await amortise();
    await appraise(GOOD);
    await facility.cureLtv();
    await appraise(BAD);
    await refuses(facility.accelerate(), "NoBreach").withArgs(LTV, 0);
    await facility.declareLtv();
    expect(await facility.state()).to.equal(AMORTISING);
    const curedAt = (await time.latest()) + CURE_SEC;
    await time.setNextBlockTimestamp(curedAt - 1);
    await refuses(facility.accelerate(), "CureRuns").withArgs(LTV, 0, curedAt, curedAt - 1);
    await time.setNextBlockTimestamp(curedAt);
    await facility.accelerate();
  });

  it("needs a fresh value that still shows the breach, and no standstill", async () => {
    await amortise();
    await appraise(GOOD);
    await refuses(w.facility.accelerate(), "CovenantHolds").withArgs(LTV, 0);
    await appraise(BAD, 0);
    await refuses(w.facility.accelerate(), "StaleValue");
    await appraise(BAD);
    await w.facility.standstill(DAY);
    await refuses(w.facility.accelerate(), "Standstill");
  });

  it("is refused while the cash covers the senior classes, to the unit", async () => {
    const { time } = w.networkHelpers;
    await amortise();
    const calledAt = (await time.latest()) + 100;
    const start = await w.networkHelpers.takeSnapshot();
    await time.increaseTo(calledAt);
    const owedAssets = (await w.facility.owedAssets(A)) + (await w.facility.owedAssets(B));
    for (const cashAssets of [owedAssets + 1n, owedAssets, owedAssets - 1n]) {
      await start.restore();
      await w.deposit(cashAssets);
      await time.setNextBlockTimestamp(calledAt);
      if (cashAssets < owedAssets) await w.facility.accelerate();
      else await refuses(w.facility.accelerate(), "CashCovers").withArgs(cashAssets, owedAssets);
    }
  });

  it("names the most senior class that is owed, even if all that was due is paid", async () => {
    await amortise();
    await w.deposit(700_000n * USD);
    await w.runDate(w.facility);
    await appraise(BAD);
    await expect(w.facility.accelerate()).to.emit(w.facility, "DefaultDeclared").withArgs(LTV, B);
  });

  it("leaves the LTV as the only covenant that is tested in early amortisation, and none in enforcement", async () => {
    await amortise();
    await refuses(w.facility.declareCountry(1), "WrongState").withArgs(AMORTISING);
    await refuses(w.facility.declareCoverage(1, 0), "WrongState").withArgs(AMORTISING);
    await w.facility.accelerate();
    await refuses(w.facility.declareLtv(), "WrongState").withArgs(ENFORCING);
  });

  it("is refused in a purchase", async () => {
    const purchase = await ownedWorld("purchase");
    await purchase.refuses(purchase.facility.accelerate(), "NotCovenanted").withArgs(LTV);
  });
});

describe("Facility: acceleration for a low debt service cover", () => {
  /** The first two dates are 28 days apart. */
  const PERIOD_SEC = 28 * DAY;
  const [LOW, ENOUGH] = [10_000n * USD, 100_000n * USD];

  /** A loan that went into early amortisation before its first date, because its lot was abroad. */
  async function amortise(covenantCureSec: number) {
    const covenants = { trapDscrBps: 10_000, amortiseDscrBps: 10_000, dscrPeriodCount: 1, countries: [US] };
    const w = await createWorld({ change: trapOn({ ...covenants, covenantCureSec }) });
    await w.perform();
    await w.pledges.setCountry(LOT, "0x4445");
    await w.facility.declareCountry(LOT);
    await w.networkHelpers.time.increase(covenantCureSec);
    await w.facility.declareAmortisation(COUNTRY, LOT);
    const isRefused = () =>
      expect(w.facility.accelerate()).to.be.revertedWithCustomError(w.facility, "Facility_NoBreach");
    return { ...w, isRefused };
  }

  it("needs the cover to be low on dates that span the cure time, whatever the clock says", async () => {
    const w = await amortise(PERIOD_SEC);
    await w.isRefused();
    await w.pay(LOW);
    await w.toDate(1);
    await w.isRefused();
    await w.pay(LOW);
    expect([await w.facility.state(), await w.facility.breachedAt(DSCR, 0)]).to.deep.equal([AMORTISING, 0n]);
    await expect(w.facility.accelerate()).to.emit(w.facility, "DefaultDeclared").withArgs(DSCR, A);
  });

  it("is refused if the dates span a second less", async () => {
    const w = await amortise(PERIOD_SEC + 1);
    for (let date = 0; date < 2; date++) await w.pay(LOW);
    await w.isRefused();
  });

  it("is refused once the cover is good again, and then counts anew", async () => {
    const w = await amortise(PERIOD_SEC);
    for (const rentAssets of [LOW, LOW, 3n * ENOUGH]) await w.pay(rentAssets);
    await w.isRefused();
    await w.pay(0n);
    await w.isRefused();
    await w.pay(0n);
    await w.facility.accelerate();
  });

  it("ends the tests of the cover", async () => {
    const w = await amortise(PERIOD_SEC);
    for (let date = 0; date < 2; date++) await w.pay(LOW);
    await w.facility.accelerate();
    await w.toDate(2);
    await w.payRent(3n * ENOUGH);
    await expect(w.facility.distribute()).not.to.emit(w.facility, "CoverLow");
  });

  it("counts rent that is not collected yet as cash", async () => {
    const w = await amortise(PERIOD_SEC);
    for (let date = 0; date < 2; date++) await w.pay(LOW);
    await w.rent.connect(w.mallory).pay(w.asset, w.target, 800_000n * USD);
    await expect(w.facility.accelerate()).to.be.revertedWithCustomError(w.facility, "Facility_CashCovers");
  });
});
