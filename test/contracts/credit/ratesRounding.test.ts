import { expect } from "chai";
import { ethers, WAD, YEAR_SEC } from "../marketsWorld.ts";
import { down } from "../remainder.ts";

const zero = ethers.ZeroAddress;
const params = { loanToken: zero, collateralToken: zero, oracle: zero, irm: zero, lltv: 0n };
const totals = (borrowed: bigint, supplied: bigint) => ({
  totalSupplyAssets: supplied,
  totalSupplyShares: 0n,
  totalBorrowAssets: borrowed,
  totalBorrowShares: 0n,
  lastUpdateAt: 0n,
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
});
