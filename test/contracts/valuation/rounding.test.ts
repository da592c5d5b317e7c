import { expect } from "chai";
import { LotValue__factory } from "../../../types/factories/valuation/LotValue.sol/LotValue__factory.ts";
import { down, up } from "../remainder.ts";
import {
  DAY_SEC,
  deployValuation,
  ethers,
  leaseOf,
  MODEL,
  networkHelpers,
  pledge,
  RECEIVABLES,
  type LeaseChanges,
  type Spreads,
  type ValuationWorld,
} from "../valuationWorld.ts";

// Divisions that leave a remainder. Each figure is off by one if its division rounds the other way. Where a part of 1
// is tested, it is a part of 10^18 or 10^27 units, so that all of its digits are in the result.

const WAD = 10n ** 18n;
const RAY = 10n ** 27n;
const NO_DISCOUNT: Spreads = [0, 0, 0, 0, 0, 0, 0, 0];

describe("Valuation: rounding", () => {
  let world: ValuationWorld;
  let todayAt: bigint;

  beforeEach(async () => {
    world = await networkHelpers.loadFixture(deployValuation);
    todayAt = world.startAt - (world.startAt % DAY_SEC);
  });

  const lotValue = async () => LotValue__factory.connect(await world.valuation.lotValue(), world.admin);

  const appraise = async () => {
    await world.valuation.appraise(world.seams, [1]);
    return world.valuation.appraisal(world.seams);
  };

  /** Lets lot 1 to a rated lessee for one month, without a discount: a month's rent is in the value as it is. */
  const letMonth = async (changes: LeaseChanges, clauses: object, costAssets?: bigint) => {
    const { valuation, letting, lessee, startAt } = world;
    await valuation.setDiscount(0, NO_DISCOUNT);
    await valuation.rate(lessee, { asOfAt: startAt, maxAgeSec: 100n * DAY_SEC, lesseeBucket: 0 });
    await pledge(world, 1, 4, 0n, costAssets);
    const { terms, status } = await leaseOf(world, { periodCount: 1, ...changes });
    await letting.setLease(1, { ...terms, ...clauses }, status);
    await world.seams.setListed(1, 1);
  };

  it("rounds the monthly rate up, against the lessee's rent", async () => {
    // 5 % a year: 0.41666… % a month
    expect(await (await lotValue()).monthRateRay(400, 100)).to.equal(4_166_666_666_666_666_666_666_667n);
  });

  it("rounds the part of the cost that hardware is worth down", async () => {
    const hardware = {
      costAssets: WAD,
      commissionedAt: 0,
      residualBps: [7000],
      factorWad: 333_333_333_333_333_333n,
      haircutBps: 0,
    };
    // 0.7 · 0.333333333333333333 = 0.2333333333333333331
    expect(await (await lotValue()).hardwareAssets(hardware, 0)).to.equal(233_333_333_333_333_333n);
  });

  it("rounds every step of a discount down, of rent and of hardware, also after a renewal", async () => {
    const month = { monthAssets: 7, renewedAssets: 7, lastAssets: 7, feeAssets: 0 };
    const counts = { fromIndex: 0, termCount: 2, firmCount: 2, endCount: 2, optionCount: 2, moreCount: 1 };
    const rents = { ...month, ...counts, priceAssets: ethers.MaxUint256 };
    const [kept, bought, prolonged] = await (await lotValue()).waysOf(rents, RAY, RAY, RAY / 100n);
    const one = (RAY * 100n) / 101n; // 1 % a month
    const two = (one * one) / RAY;
    const three = (two * one) / RAY;
    // Each month's 7 is 6.93 one month before, so 6; and 6 is 5.94 a month before that, and 5.88 two months before.
    expect(kept).to.deep.equal([6n + 5n, two]);
    expect(bought).to.deep.equal(kept);
    expect(prolonged).to.deep.equal([6n + 5n + 5n, three]);
  });

  it("rounds the index factor down", async () => {
    const { valuation, index, startAt } = world;
    await index.setRate(MODEL, todayAt - 2n * DAY_SEC, 3n * WAD);
    await index.setRate(MODEL, todayAt - DAY_SEC, 2n * WAD);
    await valuation.setCurve(MODEL, startAt, 90n * DAY_SEC, todayAt - 2n * DAY_SEC, [10_000]);
    await pledge(world, 1, 4, 0n, WAD);
    expect(await valuation.lotAssets(1)).to.deep.equal([666_666_666_666_666_666n, 666_666_666_666_666_666n]);
  });

  it("rounds down the value per cost", async () => {
    await world.valuation.setCurve(MODEL, world.startAt, 90n * DAY_SEC, 0, [7000]);
    await pledge(world, 1, 4, 0n, 3n); // worth 2.1, so 2
    expect((await appraise()).exitPerCostWad).to.equal(666_666_666_666_666_666n);
  });

  it("rounds a month's rent down after the largest credit is taken off", async () => {
    // 1,001 less 15 % is 850.85.
    await letMonth({ baseRentAssets: 1001n }, { sla: [{ availabilityBps: 9900n, creditBps: 1500n }] });
    expect((await appraise()).contractedAssets).to.equal(850n);
  });

  it("rounds hardware down after the haircut of the best evidence, also at the end of a lease", async () => {
    const { valuation, seams, startAt } = world;
    expect(await (await lotValue()).cut(1001, 1000)).to.equal(900n); // of 900.9
    await valuation.setHaircuts([10_000, 5000, 2500, 1000, 1000], RECEIVABLES);
    await valuation.setCurve(MODEL, startAt, 90n * DAY_SEC, 0, [5000]);
    await letMonth({ baseRentAssets: 100n }, {}, 2002n);
    await appraise();
    const [, evidencedAssets] = (await valuation.getFunction("valueOf")(seams)) as bigint[];
    expect(evidencedAssets).to.equal(100n + 900n);
  });

  it("rounds the interest until a lease starts up, and what it leaves of the value down", async () => {
    const [startAt, costAssets] = [todayAt + 3n * DAY_SEC, 10n * RAY];
    await world.valuation.setCurve(MODEL, world.startAt, 90n * DAY_SEC, 0, [10_000]);
    await letMonth({ startAt, baseRentAssets: 0n }, {}, costAssets);
    await world.valuation.setDiscount(1200, NO_DISCOUNT); // 1 % a month
    await networkHelpers.time.setNextBlockTimestamp(startAt - DAY_SEC);
    const leadRay = down(RAY * RAY, RAY + up((RAY / 100n) * 12n, 365n));
    const backAssets = (costAssets / RAY) * down(RAY * 100n, 101n);
    expect((await appraise()).exitAssets).to.equal(down(backAssets * leadRay, RAY));
  });

  it("counts the rent of the whole term if an early purchase is worth the same to the unit", async () => {
    await world.valuation.setCurve(MODEL, world.startAt, 90n * DAY_SEC, 0, [5000]);
    // Three rents and hardware of 1,000 are as much as one rent and the price. Leaving and renewing bring more.
    const dearer = { terminationFeeAssets: 900n, renewalPeriodCount: 1n, renewalRentBps: 10_000n };
    const exit = { ...dearer, minPeriodCount: 1n, purchaseAssets: 1200n };
    await letMonth({ periodCount: 3, baseRentAssets: 100n, exit }, {}, 2000n);
    const { exitAssets, contractedAssets } = await appraise();
    expect([exitAssets, contractedAssets]).to.deep.equal([1300n, 300n]);
  });

  it("names the rent of the first of two ways that are worth the same after the haircut", async () => {
    const way = (rentAssets: number, hardwareAssets: number) => ({ rentAssets, hardwareAssets });
    const { leasedAssets } = await lotValue();
    expect(await leasedAssets([way(300, 1000), way(100, 1250), way(400, 1000)], 2000)).to.deep.equal([1100n, 300n]);
  });

  it("counts no rent from the very second in which a rating is removed", async () => {
    await letMonth({}, {});
    const asOfAt = BigInt(await networkHelpers.time.latest()) + 100n;
    await ethers.provider.send("evm_setAutomine", [false]);
    try {
      await networkHelpers.time.setNextBlockTimestamp(asOfAt);
      await world.valuation.rate(world.lessee, { asOfAt, maxAgeSec: 0, lesseeBucket: 0 });
    } finally {
      await ethers.provider.send("evm_setAutomine", [true]);
    }
    expect((await appraise()).contractedAssets).to.equal(0n);
    expect(await networkHelpers.time.latest()).to.equal(asOfAt);
  });
});
