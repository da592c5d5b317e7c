import { expect } from "chai";
import { DAY_SEC, deployFacility, ethers, leaseOf, MODEL, networkHelpers, pledge, usd } from "../valuationWorld.ts";

const { time } = networkHelpers;
const WAD = 10n ** 18n;
const STATES = [
  "Raising",
  "Funding",
  "Performing",
  "CashTrap",
  "EarlyAmortisation",
  "Enforcement",
  "Closed",
  "Refunding",
];

/** The facility of `deployFacility` without lots, and the price source of its first class. */
async function deployBare() {
  const world = await deployFacility();
  const deployPrice = (classIndex: number, facility = world.seams) =>
    ethers.deployContract("ClassPrice", [world.valuation, facility, classIndex, ethers.ZeroAddress]);
  return { ...world, deployPrice, source: await deployPrice(0) };
}

/** Lots 1, 3 and 5 have eight GPUs each, and cost 10, 30 and 60. They stay worth half of that. */
async function deployPledged() {
  const world = await deployBare();
  await world.valuation.setCurve(MODEL, world.startAt, 90n * DAY_SEC, 0, [5000, 5000]);
  for (const [lotId, cost] of [
    [1, 10],
    [3, 30],
    [5, 60],
  ] as const)
    await pledge(world, lotId, 4, 0n, usd(cost));
  await world.seams.setReportedUntil(await time.latest());
  await world.valuation.appraise(world.seams, [1, 3, 5]);
  return world;
}

describe("ClassPrice for loans", () => {
  let w: Awaited<ReturnType<typeof deployPledged>>;
  beforeEach(async () => {
    w = await networkHelpers.loadFixture(deployPledged);
  });

  const expectRefused = (call: Promise<unknown>, error: string, ...facts: unknown[]) =>
    expect(call)
      .to.be.revertedWithCustomError(w.source, error)
      .withArgs(...facts);

  describe("price", () => {
    /** Lets lot 5 to a rated lessee for three years, and returns the exit price. Capital is 350, and hardware 50. */
    const letAt = async (baseRentAssets: bigint) => {
      const { terms, status } = await leaseOf(w, { lotId: 5, baseRentAssets });
      await w.letting.setLease(1, terms, status);
      await w.seams.setListed(5, 1);
      await w.seams.setRent(usd(150));
      await w.valuation.rate(w.lessee, { asOfAt: w.startAt, maxAgeSec: 400n * DAY_SEC, lesseeBucket: 0 });
      await w.valuation.appraise(w.seams, [1, 3, 5]);
      return (await w.valuation.classPriceWad(w.seams, 0)) * WAD;
    };
    /** 400 for 600 shares, rounded down to 18 decimals. */
    const BARE_PRICE = ((WAD * 400n) / 600n) * WAD;

    it("counts hardware and capital, but no rent that is promised or in hand", async () => {
      expect(await letAt(usd(3))).to.be.above(BARE_PRICE);
      expect(await w.source.price()).to.equal(BARE_PRICE);
    });

    it("is the exit price if a cheap lease makes that lower", async () => {
      const exitPrice = await letAt(1n);
      expect(exitPrice).to.be.below(BARE_PRICE);
      expect(await w.source.price()).to.equal(exitPrice);
    });

    it("is never above the class's claim", async () => {
      await w.seams.setLedger(usd(5000), 0);
      expect(await w.source.price()).to.equal((WAD * WAD * 606n) / 600n);
    });

    it("exists only for the first class, and only if another class is below it", async () => {
      for (const classIndex of [1, 2])
        await expectRefused((await w.deployPrice(classIndex)).price(), "ClassPrice_NoLoans", w.seams, classIndex);
      const single = await ethers.deployContract("MockSeams", [w.loan]);
      await single.addClass(w.classes[0]!, usd(606));
      await pledge({ ...w, seams: single }, 1, 4);
      await expectRefused((await w.deployPrice(0, single)).price(), "ClassPrice_NoLoans", single, 0);
    });

    it("needs a value that is not stale", async () => {
      await time.increase(DAY_SEC);
      await expect(w.source.price()).to.be.revertedWithCustomError(w.valuation, "Valuation_Stale");
    });

    it("is made for a token that has no known view of a blocklist", async () => {
      const facility = await ethers.deployContract("MockSeams", [await ethers.deployContract("TestStable")]);
      await facility.addClass(w.classes[0]!, usd(606));
      expect(await (await w.deployPrice(0, facility)).loanAsset()).to.equal(await facility.asset());
    });

    it("ends while the token blocklists the facility, but the feed does not", async () => {
      await w.loan.setBlacklisted(w.seams, true);
      await expectRefused(w.source.price(), "ClassPrice_Blocklisted", w.seams);
      await w.source.latestRoundData();
    });
  });

  for (const [index, state] of STATES.entries()) {
    const [isLending, isEnding] = [state === "Performing", index >= STATES.indexOf("EarlyAmortisation")];
    it(`in ${state}, a facility has ${isLending ? "a" : "no"} price and is ${isEnding ? "" : "not "}ending`, async () => {
      await w.seams.setState(index);
      expect(await w.source.isEnding()).to.equal(isEnding);
      if (isLending) expect(await w.source.price()).to.be.above(0n);
      else await expectRefused(w.source.price(), "ClassPrice_NoLoans", w.seams, 0);
    });
  }

  it("a facility without a lot has no price, is ending, and shows no life; one lot ends all that", async () => {
    const bare = await deployBare();
    await bare.valuation.appraise(bare.seams, []);
    await expectRefused(bare.source.price(), "ClassPrice_NoLoans", bare.seams, 0);
    await expectRefused(bare.source.showAlive([], 1, 2), "ClassPrice_WrongLots");
    expect(await bare.source.isEnding()).to.equal(true);
    await pledge(bare, 1, 4);
    await bare.valuation.appraise(bare.seams, [1]);
    await bare.seams.setAvailable(1, 2, 8 * 3600);
    await bare.source.showAlive([1], 1, 2);
    expect([await bare.source.isEnding(), (await bare.source.price()) > 0n]).to.deep.equal([false, true]);
  });

  describe("showAlive", () => {
    const FROM = 500_000;
    const HOUR_GPU_SEC = 8 * 3600;
    const show = (toEpoch: number, lotIds = [1, 3, 5], fromEpoch = FROM) =>
      w.source.connect(w.stranger).showAlive(lotIds, fromEpoch, toEpoch);
    /** Sets how long the GPUs of each lot were available from `FROM` until an epoch. */
    const setAvailable = async (toEpoch: number, gpuSecs: readonly [number, number, number]) => {
      for (const [i, lotId] of [1, 3, 5].entries()) {
        await w.seams.setAvailable(lotId, FROM, 7_000_000 * lotId);
        await w.seams.setAvailable(lotId, toEpoch, 7_000_000 * lotId + gpuSecs[i]!);
      }
    };
    const setAllUp = (hourCount: number) =>
      setAvailable(FROM + hourCount, [hourCount * HOUR_GPU_SEC, hourCount * HOUR_GPU_SEC, hourCount * HOUR_GPU_SEC]);

    it("dates life at the end of the first epoch, whoever calls", async () => {
      await setAllUp(24);
      expect(await w.source.aliveAt()).to.equal(0n);
      await expect(show(FROM + 24))
        .to.emit(w.source, "ShownAlive")
        .withArgs(FROM, FROM + 24);
      expect(await w.source.aliveAt()).to.equal((FROM + 1) * 3600);
    });

    it("refuses an empty period, and one that starts no later than the last", async () => {
      for (const hourCount of [1, 2]) await setAllUp(hourCount);
      for (const toEpoch of [FROM, FROM - 1])
        await expectRefused(show(toEpoch), "ClassPrice_OldPeriod", FROM, toEpoch, 0);
      await show(FROM + 1);
      for (const fromEpoch of [FROM, FROM - 1]) {
        const again = show(FROM + 2, [1, 3, 5], fromEpoch);
        await expectRefused(again, "ClassPrice_OldPeriod", fromEpoch, FROM + 2, (FROM + 1) * 3600);
      }
      await show(FROM + 2, [1, 3, 5], FROM + 1);
    });

    it("needs every pledged lot once, in ascending order", async () => {
      await setAllUp(1);
      for (const lotIds of [[], [3, 5], [1, 3, 5, 6], [3, 1, 5], [1, 5, 3], [3, 3, 5], [1, 5, 5], [2, 3, 5], [1, 3, 4]])
        await expectRefused(show(FROM + 1, lotIds), "ClassPrice_WrongLots");
    });

    it("accepts exactly 90 % of the GPU time, and not one second less", async () => {
      const gpuSec = 10 * HOUR_GPU_SEC * 0.9;
      await setAvailable(FROM + 10, [gpuSec - 1, gpuSec, gpuSec]);
      // The second is 34.7 units of the first lot's cost, and its working part is rounded down.
      await expectRefused(show(FROM + 10), "ClassPrice_LotsDown", usd(90) - 35n, usd(100));
      await setAvailable(FROM + 10, [gpuSec, gpuSec, gpuSec]);
      await show(FROM + 10);
    });

    it("weighs the lots by cost: the cheapest may be dark, but not a fifth of the dearest", async () => {
      await setAvailable(FROM + 1, [HOUR_GPU_SEC, HOUR_GPU_SEC, HOUR_GPU_SEC * 0.8]);
      await expectRefused(show(FROM + 1), "ClassPrice_LotsDown", usd(88), usd(100));
      await setAvailable(FROM + 1, [0, HOUR_GPU_SEC, HOUR_GPU_SEC]);
      await show(FROM + 1);
    });
  });
});
