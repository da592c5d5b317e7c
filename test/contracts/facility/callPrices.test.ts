import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { seatAgent } from "../agentSeat.ts";
import { A, B, LOT_1, LOT_2, R, enforcementWorld } from "../enforcementWorld.ts";
import { DAY, FIRST_PAYMENT_AT, USD, at, createWorld } from "../facilityWorld.ts";

const PERCENT = 10n ** 16n;
const MOST_ENTRIES = 600;

/**
 * A loan whose equity Carol holds, so that its table binds the sponsor. It is callable from the start, and its lots
 * are appraised at nothing.
 */
async function tabledLoan(scheduledWad: bigint[], raisedPercent = 100n) {
  const w = await enforcementWorld({ minCoverageBps: 9_000 });
  const { registry, sponsor, appraisal, asset } = w;
  const { time } = w.networkHelpers;
  const classes = w.dealSettings.classes.map(({ terms, ...names }, i) => ({
    ...names,
    terms: { ...terms, minimumAssets: USD, scheduledWad: i === R ? scheduledWad : [] },
  }));
  const facility = await w.created({ classes, raiseUntilAt: at("2027-01-02"), callableAt: at("2027-01-03") });
  await asset.connect(sponsor).approve(facility, MaxUint256);
  for (const [i, holder] of [w.alice, w.bob, w.carol].entries()) {
    await asset.connect(holder).approve(facility, MaxUint256);
    await facility.connect(holder).subscribe(i, (classes[i]!.terms.targetAssets * raisedPercent) / 100n);
  }
  await time.increaseTo(at("2027-01-03"));
  await facility.startFunding();
  for (const [lotId, whole] of [
    [LOT_1, 6_000n],
    [LOT_2, 4_000n],
  ] as const) {
    await registry.connect(sponsor).offerLien(lotId, facility);
    await facility.connect(sponsor).draw(lotId, whole * raisedPercent * USD);
  }
  await facility.connect(sponsor).startPerforming();
  const appraise = async (hardwareAssets: bigint) =>
    appraisal.setValue(facility, {
      valueAssets: 0n,
      hardwareAssets,
      computedAt: await time.latest(),
      maxAgeSec: 999 * DAY,
    });
  await appraise(0n);
  /** Runs the next date with so much cash that the senior classes are owed less than any table here asks. */
  const runDate = async () => {
    await asset.mint(facility, 100_000n * USD);
    await facility.sync();
    await w.runDate(facility);
  };
  return { ...w, facility, time, appraise, runDate };
}

describe("Facility: a table of call prices", () => {
  /** The price in whole tokens before each of the first dates. */
  async function pricesOver(dateCount: number, scheduledWad: bigint[]) {
    const w = await tabledLoan(scheduledWad);
    const prices = [];
    for (let date = 0; date < dateCount; date++) {
      prices.push((await w.facility.redemptionAssets()) / USD);
      await w.runDate();
    }
    return prices;
  }

  it("gives each date its entry, and the last one to all later dates", async () => {
    const table = [150n, 130n, 140n].map((percent) => percent * PERCENT);
    expect(await pricesOver(5, table)).to.deep.equal([1_500_000n, 1_300_000n, 1_400_000n, 1_400_000n, 1_400_000n]);
  });

  it("may have one entry", async () => {
    expect(await pricesOver(3, [120n * PERCENT])).to.deep.equal([1_200_000n, 1_200_000n, 1_200_000n]);
  });

  it("may have an entry for each month of the longest term, and no more", async () => {
    const tableOf = (length: number) => Array<bigint>(length).fill(120n * PERCENT);
    const w = await tabledLoan(tableOf(MOST_ENTRIES));
    const classes = w.dealSettings.classes.map((one, i) =>
      i === R ? { ...one, terms: { ...one.terms, scheduledWad: tableOf(MOST_ENTRIES + 1) } } : one,
    );
    await expect(w.created({ classes, raiseUntilAt: at("2027-01-10") })).to.be.revertedWithCustomError(
      w.facilities,
      "Facilities_BadClass",
    );
  });

  it("is rounded up", async () => {
    const w = await tabledLoan([120n * PERCENT + 1n]);
    expect(await w.facility.redemptionAssets()).to.equal(1_200_000n * USD + 1n);
  });

  it("gives way to a higher appraisal, and to higher claims", async () => {
    const w = await tabledLoan([120n * PERCENT]);
    await w.appraise(1_200_000n * USD + 1n);
    expect(await w.facility.redemptionAssets()).to.equal(1_200_000n * USD + 1n);
    const low = await tabledLoan([90n * PERCENT]);
    // The principal of all classes, and premiums of 1 % and 2.5 %.
    expect(await low.facility.redemptionAssets()).to.be.closeTo(1_011_000n * USD, 10n * USD);
  });

  it("asks nothing where there is none, once all classes are repaid and the lots are worthless", async () => {
    const w = await createWorld({ termMonthCount: 1, change: (all) => ({ ...all, callableAt: FIRST_PAYMENT_AT }) });
    await w.perform();
    await w.pay(800_000n * USD);
    await w.repayResidual();
    await w.appraise(0n);
    expect(await w.facility.redemptionAssets()).to.equal(0n);
  });

  it("counts what was drawn after a partial raise", async () => {
    const w = await tabledLoan([120n * PERCENT], 55n);
    expect(await w.facility.redemptionAssets()).to.equal(660_000n * USD);
  });

  it("counts only the lots that are still pledged", async () => {
    const w = await tabledLoan([300n * PERCENT]);
    const dayAt = at("2027-01-05");
    await w.time.increaseTo(dayAt);
    await w.appraisal.setCoverage(LOT_2, dayAt, 0);
    await w.facility.declareCoverage(LOT_2, dayAt);
    await w.asset.connect(w.mallory).approve(w.facility, MaxUint256);
    await (await seatAgent(w, w.facility, w.mallory)).call("releaseLost", LOT_2, MaxUint256);
    await w.appraise(0n);
    expect(await w.facility.redemptionAssets()).to.equal(1_800_000n * USD);
  });

  it("is the price of a payoff, whose surplus goes to the equity", async () => {
    const w = await tabledLoan([120n * PERCENT]);
    const own = w.facility.connect(w.sponsor);
    await expect(own.payOff(1_200_000n * USD - 1n)).to.revert(w.ethers);
    await expect(own.payOff(1_200_000n * USD)).to.changeTokenBalance(w.ethers, w.asset, w.sponsor, -1_200_000n * USD);
    await w.facility.close();
    const paid = await Promise.all([A, B, R].map(async (i) => w.facility.unclaimedAssets(await own.classToken(i))));
    expect(paid[A]! + paid[B]! + paid[R]!).to.equal(1_200_000n * USD);
    expect(paid[R]).to.be.closeTo(389_000n * USD, 10n * USD);
  });

  it("is the price of a refinancing", async () => {
    const w = await tabledLoan([150n * PERCENT], 50n);
    const next = await w.funded({ raiseUntilAt: at("2027-01-10") });
    await next.startFunding();
    const refinance = (assets: bigint) =>
      next.connect(w.sponsor).refinance(w.facility, [
        { lotId: LOT_1, assets: assets - 300_000n * USD },
        { lotId: LOT_2, assets: 300_000n * USD },
      ]);
    await expect(refinance(750_000n * USD - 1n))
      .to.be.revertedWithCustomError(w.facility, "Facility_WrongPrice")
      .withArgs(750_000n * USD - 1n, 750_000n * USD);
    await expect(refinance(750_000n * USD))
      .to.emit(next, "Refinanced")
      .withArgs(w.facility, 750_000n * USD, 0n);
  });

  it("binds the sponsor of a loan until it holds every share of the equity", async () => {
    const w = await tabledLoan([120n * PERCENT]);
    const equity = (await w.ethers.getContractAt("ClassToken", await w.facility.classToken(R))).connect(w.carol);
    await w.admit(w.sponsor.address);
    await equity.transfer(w.sponsor, (await equity.totalSupply()) - 1n);
    expect(await w.facility.redemptionAssets()).to.equal(1_200_000n * USD);
    await equity.transfer(w.sponsor, 1n);
    expect(await w.facility.redemptionAssets()).to.be.closeTo(1_011_000n * USD, 10n * USD);
  });
});
