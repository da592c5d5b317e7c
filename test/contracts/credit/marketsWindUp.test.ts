import { expect } from "chai";
import {
  deployHeld,
  deployIndebted,
  ethers,
  HOLD_SEC,
  networkHelpers,
  pass,
  payIncome,
  payOut,
  usd,
  YEAR_SEC,
} from "../marketsWorld.ts";
import { down } from "../remainder.ts";

const MILLION = 10n ** 6n;

/** The lender has deposited 10,000 and the holder 5,000; the borrower's 400 are held. There is no interest. */
async function deployShared() {
  const world = await deployHeld();
  await world.markets.connect(world.holder).supply(world.params, usd(5000), 0, world.holder, "0x");
  return world;
}

/** The part of a deposit in the market's cash, with the virtual asset and shares. */
const computePart = (deposit: number, cash: number) =>
  down(usd(deposit) * MILLION * (usd(cash) + 1n), (usd(15_000) + 1n) * MILLION);

describe("Markets: the wind-up", () => {
  let w: Awaited<ReturnType<typeof deployShared>>;
  beforeEach(async () => {
    w = await networkHelpers.loadFixture(deployShared);
  });

  const collect = (account = w.lender) => w.markets.connect(account).collect(w.params, account, account);
  const supply = () => w.markets.connect(w.lender).supply(w.params, 1, 0, w.lender, "0x");
  const withdraw = () => w.markets.connect(w.lender).withdraw(w.params, 1, 0, w.lender, w.lender);
  const repayShares = (shares: bigint) => w.markets.connect(w.stranger).repay(w.params, 0, shares, w.borrower, "0x");
  const expectRefused = (call: Promise<unknown>, error: string) =>
    expect(call).to.be.revertedWithCustomError(w.markets, error).withArgs(w.id);
  const expectWindingUp = async (isWindingUp: boolean) => {
    expect(await w.markets.isWindingUp(w.params)).to.equal(isWindingUp);
    if (isWindingUp) for (const call of [supply, withdraw]) await expectRefused(call(), "Market_WindingUp");
    else {
      for (const call of [supply, withdraw]) await call();
      await expectRefused(collect(), "Market_NotWindingUp");
    }
  };

  it("begins when the facility is ending, and ends with the last share of debt if nobody has collected", async () => {
    await expectWindingUp(false);
    await w.oracle.setEnding(true);
    await expectWindingUp(true);
    await repayShares(usd(400_000_000) - 1n);
    await expectWindingUp(true);
    await repayShares(1n);
    await expectWindingUp(false);
  });

  it("is permanent from the first collect on, also from that of an account without a deposit", async () => {
    await w.oracle.setEnding(true);
    await expect(collect(w.stranger))
      .to.emit(w.markets, "Collect")
      .withArgs(w.id, w.stranger, w.stranger, w.stranger, 0);
    await collect();
    await w.oracle.setEnding(false);
    await repayShares(ethers.MaxUint256);
    await expectWindingUp(true);
    await collect();
    expect(await w.markets.collectedAssets(w.id, w.lender)).to.equal(usd(10_000));
  });

  it("is independent of the guardian's pause", async () => {
    await w.markets.pauseBorrowing(w.params);
    await expectWindingUp(false);
    await w.oracle.setEnding(true);
    await collect();
    expect(await w.markets.isBorrowingPaused(w.id)).to.equal(true);
    await w.markets.resumeBorrowing(w.params);
    await w.oracle.setEnding(false);
    await expectWindingUp(true);
    expect(await w.markets.isBorrowingPaused(w.id)).to.equal(false);
  });

  it("lends and pays out nothing after a collect, whatever the price; the held money is then collected", async () => {
    await w.oracle.setEnding(true);
    await collect();
    const borrow = w.markets.connect(w.borrower).borrow(w.params, 1, 0, w.borrower, w.borrower);
    await expectRefused(borrow, "Market_WindingUp");
    await expectRefused(payOut(w, w.borrower), "Market_WindingUp");
    await pass(HOLD_SEC);
    await w.markets.settleLoan(w.params, w.borrower);
    for (const account of [w.lender, w.holder]) await collect(account);
    expect(await w.loan.balanceOf(w.markets)).to.equal(0n);
  });

  it("pays held money that no debt needs", async () => {
    await w.oracle.setEnding(true);
    await collect();
    await repayShares(ethers.MaxUint256);
    await expect(w.markets.settleLoan(w.params, w.borrower)).to.changeTokenBalance(
      ethers,
      w.loan,
      w.borrower,
      usd(400),
    );
  });

  describe("collect", () => {
    beforeEach(async () => {
      await payOut(w, w.borrower);
      await w.oracle.setEnding(true);
      await w.oracle.set(0, false);
    });

    it("pays the owner's part of the idle cash, rounded down, once, and changes no total or share", async () => {
      const { markets, params, id, lender, keeper, stranger } = w;
      const readBooks = async () => [(await markets.market(id)).slice(0, 4), await markets.position(id, lender)];
      const [before, assets] = [await readBooks(), computePart(10_000, 14_600)];
      const { collect: collectFor } = markets.connect(keeper);
      await expect(collectFor(params, lender, stranger))
        .to.be.revertedWithCustomError(markets, "Market_NotAuthorized")
        .withArgs(lender, keeper);
      await markets.connect(lender).setAuthorization(keeper, true);
      expect(await collectFor.staticCall(params, lender, stranger)).to.equal(assets);
      const sent = await collectFor(params, lender, stranger);
      await expect(sent).to.emit(markets, "Collect").withArgs(id, keeper, lender, stranger, assets);
      await expect(sent).to.changeTokenBalance(ethers, w.loan, stranger, assets);
      await expect(collect()).to.changeTokenBalance(ethers, w.loan, lender, 0);
      expect([await markets.collectedAssets(id, lender), await readBooks()]).to.deep.equal([assets, before]);
    });

    for (const order of ["LlH", "Hhl", "hL", "lHL"]) {
      it(`gives the same amounts in the order ${order} (lender and holder; a capital follows a sweep)`, async () => {
        const had = [await w.loan.balanceOf(w.lender), await w.loan.balanceOf(w.holder)] as const;
        let cash = 14_600;
        for (const letter of `${order}Lh`) {
          if (letter < "a") {
            await payIncome(w, usd(33));
            await w.markets.repayFromIncome(w.params, w.borrower);
            cash += 33;
          }
          await collect(letter.toLowerCase() === "l" ? w.lender : w.holder);
        }
        expect(await w.loan.balanceOf(w.lender)).to.equal(had[0] + computePart(10_000, cash));
        expect(await w.loan.balanceOf(w.holder)).to.equal(had[1] + computePart(5000, cash));
      });
    }
  });
});

describe("Markets: fees in a wind-up", () => {
  it("end with the first collect, while interest goes on", async () => {
    const { markets, params, id, oracle, lender, keeper } = await networkHelpers.loadFixture(deployIndebted);
    await markets.setFeeRecipient(keeper);
    await markets.setFee(params, 2500);
    await oracle.setEnding(true);
    await pass(YEAR_SEC);
    await markets.connect(lender).collect(params, lender, lender);
    const before = await markets.market(id);
    await pass(YEAR_SEC);
    await markets.connect(keeper).collect(params, keeper, keeper);
    const after = await markets.market(id);
    expect(after.totalBorrowAssets).to.be.above(before.totalBorrowAssets);
    expect(after.totalSupplyShares).to.equal(before.totalSupplyShares);
    expect(await markets.collectedAssets(id, keeper)).to.be.above(0n);
  });
});
