import { expect } from "chai";
import { deployWorld, ethers, idOf, networkHelpers, PAR, payIncome, usd, WAD, YEAR_SEC } from "../marketsWorld.ts";
import { down, up } from "../remainder.ts";

const MILLION = 10n ** 6n;
// Totals of the odd market, with the virtual asset and shares.
const [SUPPLIED, SUPPLY_SHARES] = [2178n, 1010n * MILLION];
const [BORROWED, BORROW_SHARES] = [1870n, 702n * MILLION];

/** A market in which 1009 were lent and 401 + 300 borrowed, a year ago at 100 %. Now a second's interest is nothing. */
async function deployOdd() {
  const world = await deployWorld();
  const { markets, lender, borrower, stranger } = world;
  const irm = await ethers.deployContract("KinkedRate", [WAD, WAD, WAD, WAD / 2n]);
  await markets.enableIrm(irm);
  const params = { ...world.params, irm: await irm.getAddress() };
  const id = idOf(params);
  await markets.createMarket(params);
  await markets.connect(lender).supply(params, 1009, 0, lender, "0x");
  for (const [account, assets] of [
    [borrower, 401n],
    [stranger, 300n],
  ] as const) {
    await markets.connect(account).supplyCollateral(params, 10_009, account, "0x");
    await markets.connect(account).borrow(params, assets, 0, account, account);
  }
  await networkHelpers.time.setNextBlockTimestamp((await markets.market(id)).lastUpdateAt + YEAR_SEC);
  await markets.accrueInterest(params); // 701 · (1 + 1/2 + 1/6) = 1168.3
  const { totalSupplyAssets, totalSupplyShares, totalBorrowAssets, totalBorrowShares } = await markets.market(id);
  expect([totalSupplyAssets + 1n, totalSupplyShares + MILLION]).to.deep.equal([SUPPLIED, SUPPLY_SHARES]);
  expect([totalBorrowAssets + 1n, totalBorrowShares + MILLION]).to.deep.equal([BORROWED, BORROW_SHARES]);
  return { ...world, params, id };
}

type Odd = Awaited<ReturnType<typeof deployOdd>>;

describe("Markets: every amount is rounded against the caller", () => {
  const shares = 7_777_777n;
  const verbs: Record<string, [(odd: Odd) => Promise<unknown>, bigint, bigint]> = {
    "a supply of 13 gives shares, rounded down": [
      ({ markets, params, lender }) => markets.connect(lender).supply.staticCall(params, 13, 0, lender, "0x"),
      13n,
      down(13n * SUPPLY_SHARES, SUPPLIED),
    ],
    "shares of the supply cost assets, rounded up": [
      ({ markets, params, lender }) => markets.connect(lender).supply.staticCall(params, 0, shares, lender, "0x"),
      up(shares * SUPPLIED, SUPPLY_SHARES),
      shares,
    ],
    "a withdrawal of 13 takes shares, rounded up": [
      ({ markets, params, lender }) => markets.connect(lender).withdraw.staticCall(params, 13, 0, lender, lender),
      13n,
      up(13n * SUPPLY_SHARES, SUPPLIED),
    ],
    "shares of the supply bring assets, rounded down": [
      ({ markets, params, lender }) => markets.connect(lender).withdraw.staticCall(params, 0, shares, lender, lender),
      down(shares * SUPPLIED, SUPPLY_SHARES),
      shares,
    ],
    "a loan of 13 adds shares of debt, rounded up": [
      ({ markets, params, borrower: own }) => markets.connect(own).borrow.staticCall(params, 13, 0, own, own),
      13n,
      up(13n * BORROW_SHARES, BORROWED),
    ],
    "new shares of debt bring assets, rounded down": [
      ({ markets, params, borrower: own }) => markets.connect(own).borrow.staticCall(params, 0, shares, own, own),
      down(shares * BORROWED, BORROW_SHARES),
      shares,
    ],
    "a repayment of 13 takes off shares of debt, rounded down": [
      ({ markets, params, borrower: own }) => markets.connect(own).repay.staticCall(params, 13, 0, own, "0x"),
      13n,
      down(13n * BORROW_SHARES, BORROWED),
    ],
    "a repayment of a single unit does so too": [
      ({ markets, params, borrower: own }) => markets.connect(own).repay.staticCall(params, 1, 0, own, "0x"),
      1n,
      down(BORROW_SHARES, BORROWED),
    ],
    "shares of debt cost assets to repay, rounded up": [
      ({ markets, params, borrower: own }) => markets.connect(own).repay.staticCall(params, 0, shares, own, "0x"),
      up(shares * BORROWED, BORROW_SHARES),
      shares,
    ],
  };
  for (const [title, [call, assets, expectedShares]] of Object.entries(verbs)) {
    it(title, async () => {
      expect(await call(await networkHelpers.loadFixture(deployOdd))).to.deep.equal([assets, expectedShares]);
    });
  }

  it("debt is rounded up; the worth of collateral and what may be owed on it are rounded down", async () => {
    const { markets, params, id, borrower, oracle } = await networkHelpers.loadFixture(deployOdd);
    await oracle.set(PAR / 7n, true);
    const addedShares = up(BORROW_SHARES, BORROWED);
    const owed = up((401n * MILLION + addedShares) * (BORROWED + 1n), BORROW_SHARES + addedShares);
    await expect(markets.connect(borrower).borrow(params, 1, 0, borrower, borrower))
      .to.be.revertedWithCustomError(markets, "Market_Unhealthy")
      .withArgs(id, borrower.address, owed, down(down(10_009n, 7n), 2n));
  });

  it("shares that leave take their part of the debt's shares, and those their assets, rounded up", async () => {
    const { markets, params, id, borrower } = await networkHelpers.loadFixture(deployOdd);
    const debtShares = up(401n * MILLION * 1000n, 10_009n);
    await expect(markets.connect(borrower).repayAndWithdraw(params, 1000, borrower, borrower))
      .to.emit(markets, "Repay")
      .withArgs(id, borrower, borrower, up(debtShares * BORROWED, BORROW_SHARES), debtShares);
  });

  it("held money that is taken back repays shares, rounded down, and leaves the interest owed", async () => {
    const { markets, params, id, admin, borrower } = await networkHelpers.loadFixture(deployOdd);
    await expect(markets.settleLoan(params, borrower))
      .to.emit(markets, "Repay")
      .withArgs(id, admin, borrower, 401, down(401n * BORROW_SHARES, BORROWED));
  });

  it("income that is exactly the debt, rounded up, repays its shares and no more", async () => {
    const odd = await networkHelpers.loadFixture(deployOdd);
    const { markets, params, id, admin, borrower } = odd;
    await payIncome(odd, usd(1000));
    await expect(markets.repayFromIncome(params, borrower))
      .to.emit(markets, "Repay")
      .withArgs(id, admin, borrower, up(401n * MILLION * BORROWED, BORROW_SHARES), 401n * MILLION);
  });

  it("income of collateral is rounded down per share, and again for a position", async () => {
    const { markets, params, borrower, admin, loan, share } = await networkHelpers.loadFixture(deployWorld);
    await markets.connect(borrower).supplyCollateral(params, 7, borrower, "0x");
    // 1.43 for each of 4,000,000,000,000 shares: 10 for the seven, and 9.99… once it was divided by them.
    await loan.mint(admin, 5_720_000_000_000n);
    await loan.approve(share, ethers.MaxUint256);
    await share.pay(5_720_000_000_000n);
    expect(await share.claimableAssets(markets)).to.equal(10n);
    expect(await markets.claimableIncome(params, borrower)).to.equal(9n);
    await expect(markets.connect(borrower).claimIncome(params, borrower, borrower)).to.changeTokenBalance(
      ethers,
      loan,
      borrower,
      9n,
    );
  });

  it("interest, each term of its growth, the fee and the shares for it are rounded down", async () => {
    const { admin, markets, params, lender, borrower, loan, share } = await networkHelpers.loadFixture(deployWorld);
    const rate = 7_000_000_007n;
    const perYear = rate * YEAR_SEC;
    const irm = await ethers.deployContract("KinkedRate", [perYear, perYear, perYear, WAD / 2n]);
    await markets.enableIrm(irm);
    const market = { ...params, irm: await irm.getAddress() };
    const id = idOf(market);
    await markets.createMarket(market);
    await markets.setFeeRecipient(admin);
    await markets.setFee(market, 1007);
    const [supplied, borrowed] = [3n * WAD, WAD + 7n];
    await loan.mint(lender, supplied);
    await share.mint(borrower, supplied);
    await markets.connect(lender).supply(market, supplied, 0, lender, "0x");
    await markets.connect(borrower).supplyCollateral(market, supplied, borrower, "0x");
    await markets.connect(borrower).borrow(market, borrowed, 0, borrower, borrower);

    const first = rate * 1_000_003n;
    const second = down(first * first, 2n * WAD);
    const third = down(second * first, 3n * WAD);
    const interest = down(borrowed * (first + second + third), WAD);
    const fee = down(interest * 1007n, 10_000n);
    const feeShares = down(fee * (supplied + 1n) * MILLION, supplied + interest - fee + 1n);
    await networkHelpers.time.setNextBlockTimestamp((await markets.market(id)).lastUpdateAt + 1_000_003n);
    await expect(markets.accrueInterest(market))
      .to.emit(markets, "AccrueInterest")
      .withArgs(id, rate, interest, feeShares);
  });
});
