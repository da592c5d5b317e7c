import { expect } from "chai";
import { deployWorld, ethers, idOf, networkHelpers, PAR, WAD, YEAR_SEC } from "../marketsWorld.ts";
import { down, up } from "../remainder.ts";

const MILLION = 10n ** 6n;
// What a liquidator gets for a unit at the flag: 1 + 1/5 · (1 / (1 − 0.3 · 0.2) − 1), rounded down.
const INCENTIVE = 1_012_765_957_446_808_510n;
// Totals of the odd market, with the virtual asset and shares.
const [SUPPLIED, SUPPLY_SHARES] = [2178n, 1010n * MILLION];
const [BORROWED, BORROW_SHARES] = [1870n, 702n * MILLION];

/** A market in which 1009 were lent and 401 + 300 borrowed, a year ago at 100 %. Now a second's interest is nothing. */
async function deployOdd() {
  const world = await deployWorld();
  const { markets, lender, borrower, stranger, seams } = world;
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
  /** Sets a price at which `shares` of collateral cost a liquidator `assets` and less than a unit more. */
  const setCost = (assets: bigint, shares: bigint) => seams.setPrice(up(down(assets * PAR, shares) * INCENTIVE, WAD));
  return { ...world, params, id, setCost };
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
    const { markets, params, id, borrower, seams } = await networkHelpers.loadFixture(deployOdd);
    await seams.setPrice(PAR / 3n);
    const owed = up(401n * MILLION * BORROWED, BORROW_SHARES);
    const most = down(4n * down(10_009n, 3n), 5n);
    await expect(markets.flag(params, borrower))
      .to.be.revertedWithCustomError(markets, "Market_Healthy")
      .withArgs(id, borrower.address, owed, most);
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

describe("Markets: a liquidation repays up and seizes down", () => {
  /** Liquidates and compares what is repaid, in assets and shares, seized, and lost, in assets and shares. */
  async function expectLiquidation(odd: Odd, asked: [bigint, bigint], ...amounts: bigint[]) {
    const { markets, params, id, liquidator, borrower } = odd;
    await expect(markets.connect(liquidator).liquidate(params, borrower, ...asked, "0x"))
      .to.emit(markets, "Liquidate")
      .withArgs(id, liquidator.address, borrower.address, ...amounts);
  }
  const sharesFor = (assets: bigint) => up(assets * BORROW_SHARES, BORROWED);
  const assetsFor = (shares: bigint) => up(shares * BORROWED, BORROW_SHARES);
  const seizedFor = (shares: bigint, price: bigint) => down(down(shares * BORROWED, BORROW_SHARES) * PAR, price);
  // 1009 shares of collateral cost 119 and a trace: the price itself is rounded up.
  const price = up(119n * PAR, 1009n);

  it("by collateral, its price, its worth, the debt's shares and their assets are rounded up", async () => {
    const odd = await networkHelpers.loadFixture(deployOdd);
    await odd.setCost(119n, 1009n);
    await expectLiquidation(odd, [1009n, 0n], assetsFor(sharesFor(120n)), sharesFor(120n), 1009n, 0n, 0n);
  });

  it("by debt, its assets and the collateral for them are rounded down", async () => {
    const odd = await networkHelpers.loadFixture(deployOdd);
    await odd.setCost(119n, 1009n);
    const shares = 100_000_007n;
    await expectLiquidation(odd, [0n, shares], assetsFor(shares), shares, seizedFor(shares, price), 0n, 0n);
  });

  it("the same holds if more collateral was asked for than the debt is worth", async () => {
    const odd = await networkHelpers.loadFixture(deployOdd);
    await odd.setCost(119n, 1009n);
    const shares = 401n * MILLION;
    await expectLiquidation(odd, [10_009n, 0n], assetsFor(shares), shares, seizedFor(shares, price), 0n, 0n);
  });

  it("taking all collateral for a part of the debt rounds the cost up, and the loss of the rest too", async () => {
    const odd = await networkHelpers.loadFixture(deployOdd);
    await odd.setCost(494n, 10_009n);
    const shares = sharesFor(495n);
    const lostShares = 401n * MILLION - shares;
    const lost = up(lostShares * (BORROWED - assetsFor(shares)), BORROW_SHARES - shares);
    await expectLiquidation(odd, [0n, 401n * MILLION], assetsFor(shares), shares, 10_009n, lost, lostShares);
  });

  it("debt that buys exactly all collateral is repaid as asked", async () => {
    const odd = await networkHelpers.loadFixture(deployOdd);
    await odd.setCost(4940n, 100_095n); // 494 buy 10,009.5 shares
    const shares = sharesFor(494n) + 1000n;
    const lostShares = 401n * MILLION - shares;
    const lost = up(lostShares * (BORROWED - assetsFor(shares)), BORROW_SHARES - shares);
    await expectLiquidation(odd, [0n, shares], assetsFor(shares), shares, 10_009n, lost, lostShares);
  });

  it("the bonus is rounded down: what is taken off, the full bonus, and the fifth of it at the flag", async () => {
    const { markets, params, borrower } = await networkHelpers.loadFixture(deployWorld);
    const lltv = (77n * WAD) / 100n + 4n;
    const off = down(3n * (WAD - lltv), 10n);
    const bonus = down(down(WAD * WAD, WAD - off) - WAD, 5n);
    expect(await markets.liquidationBonusWad({ ...params, lltv }, borrower)).to.equal(bonus);
  });

  it("the asked price less the bonus is rounded up, and starts at the highest price that a market takes", async () => {
    const { markets, params, lender, borrower } = await networkHelpers.loadFixture(deployWorld);
    const source = await ethers.deployContract("MockEntryPrice");
    const market = { ...params, oracle: await source.getAddress() };
    await markets.createMarket(market);
    await source.set(PAR, PAR);
    await markets.connect(lender).supply(market, 10_000, 0, lender, "0x");
    await markets.connect(borrower).supplyCollateral(market, 10_009, borrower, "0x");
    await markets.connect(borrower).borrow(market, 5000, 0, borrower, borrower);
    for (const [entryPrice, askedPrice] of [
      [PAR, PAR],
      [ethers.MaxUint256, 2n ** 192n],
    ] as const) {
      await source.set(PAR / 2n, entryPrice);
      await expect(markets.liquidate(market, borrower, 1, 0, "0x"))
        .to.be.revertedWithCustomError(markets, "Market_PriceAbove")
        .withArgs(idOf(market), up(askedPrice * WAD, INCENTIVE), PAR / 2n);
    }
  });
});
