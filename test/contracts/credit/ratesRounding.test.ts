import { expect } from "chai";
import { ethers, idOf, networkHelpers, WAD, YEAR_SEC } from "../marketsWorld.ts";
import { down } from "../remainder.ts";

const RAY = 10n ** 27n;
const zero = ethers.ZeroAddress;
const params = { loanToken: zero, collateralToken: zero, oracle: zero, irm: zero, lltv: 0n };
const totals = (borrowed: bigint, supplied: bigint, lastUpdateAt = 0n) => ({
  totalSupplyAssets: supplied,
  totalSupplyShares: 0n,
  totalBorrowAssets: borrowed,
  totalBorrowShares: 0n,
  lastUpdateAt,
  feeWad: 0n,
});

describe("Rate models: every division is rounded towards zero", () => {
  it("KinkedRate: rates per second, utilization and both lines, up to the cap of 10,000 % a year", async () => {
    const perYear = [WAD / 10n, 10n * WAD, 100n * WAD] as const;
    const irm = await ethers.deployContract("KinkedRate", [...perYear, 3n]);
    const [base, kink, most] = perYear.map((rate) => down(rate, YEAR_SEC)) as [bigint, bigint, bigint];
    expect(await irm.baseRatePerSecondWad()).to.equal(base);
    expect(await irm.kinkRatePerSecondWad()).to.equal(kink);
    expect(await irm.maxRatePerSecondWad()).to.equal(most);

    // The kink is at 3e-18, so one unit of utilization is a third of the first line.
    const supplied = (7n * WAD) / 10n;
    const low = down(WAD, supplied);
    expect(await irm.borrowRate(params, totals(1n, supplied))).to.equal(base + down((kink - base) * low, 3n));
    const high = down(2n * WAD, 7n);
    const steep = down((most - kink) * (high - 3n), WAD - 3n);
    expect(await irm.borrowRate(params, totals(2n, 7n))).to.equal(kink + steep);
  });

  it("AdaptiveRate: the exponential, and each of its terms", async () => {
    const mock = await ethers.deployContract("MockExponential");
    // 1 ± 1e-9 + 5e-19, and the next term is below 1e-27.
    const near = [RAY + 10n ** 18n + 5n * 10n ** 8n, RAY - 10n ** 18n + 5n * 10n ** 8n];
    expect(await mock.exponentials([10n ** 9n, -(10n ** 9n)])).to.deep.equal(near);
  });

  it("AdaptiveRate: the error, the rate at target, its mean, and the rate on the curve", async () => {
    const [caller] = await ethers.getSigners();
    const model = await ethers.deployContract("AdaptiveRate", [caller!.address]);
    const start = down(4n * 10n ** 25n, YEAR_SEC);
    // A third, and a little more: here each rounding shows in the rate per second.
    const [used, elapsedSec] = [333_333_342_101_009_932n, 3607n];
    const target = (9n * WAD) / 10n;
    const error = down((used - target) * WAD, target);
    const half = down(error * 50n * elapsedSec, 2n * YEAR_SEC) * 10n ** 9n;
    let [growth, term] = [RAY, RAY];
    for (let i = 1n; term !== 0n; i++) {
      term = (term * half) / (RAY * i);
      growth += term;
    }
    const middle = down(start * growth, RAY);
    const end = down(middle * growth, RAY);
    const mean = down(start + 2n * middle + end, 4n);
    const rate = down(mean * (WAD + down(3n * error, 4n)), WAD);

    const nowAt = BigInt(await networkHelpers.time.latest()) + 10_000n;
    await networkHelpers.time.setNextBlockTimestamp(nowAt);
    await expect(model.borrowRate(params, totals(used, WAD, nowAt - elapsedSec)))
      .to.emit(model, "MoveRate")
      .withArgs(idOf(params), down(rate, 10n ** 9n), end);
  });
});
