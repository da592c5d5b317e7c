import { expect } from "chai";
import {
  deployHeld,
  ethers,
  HOLD_SEC,
  networkHelpers,
  PAR,
  pass,
  payIncome,
  payOut,
  usd,
  WAD,
} from "../marketsWorld.ts";

const { time } = networkHelpers;

describe("Markets: held money", () => {
  let w: Awaited<ReturnType<typeof deployHeld>>;
  beforeEach(async () => {
    w = await networkHelpers.loadFixture(deployHeld);
  });

  const borrow = (assets: bigint, receiver = w.borrower) =>
    w.markets.connect(w.borrower).borrow(w.params, assets, 0, w.borrower, receiver);
  const repay = (assets: bigint) => w.markets.connect(w.holder).repay(w.params, assets, 0, w.borrower, "0x");
  const settle = () => w.markets.connect(w.keeper).settleLoan(w.params, w.borrower);
  const readHeld = async () => (await w.markets.heldLoan(w.id, w.borrower)).assets;
  const readDebt = async () => (await w.markets.market(w.id)).totalBorrowAssets;
  const expectRefused = (call: Promise<unknown>, error: string, ...facts: unknown[]) =>
    expect(call)
      .to.be.revertedWithCustomError(w.markets, error)
      .withArgs(w.id, ...facts);
  const expectPaid = async (assets: bigint) => {
    const sent = await settle();
    await expect(sent).to.emit(w.markets, "PayOut").withArgs(w.id, w.borrower, assets);
    await expect(sent).to.changeTokenBalances(ethers, w.loan, [w.markets, w.borrower], [-assets, assets]);
    await expectRefused(settle(), "Market_NothingHeld", w.borrower);
  };

  describe("borrow", () => {
    it("makes a debt and moves no money; all that is held then waits from the newest loan", async () => {
      expect(await w.markets.heldLoan(w.id, w.borrower)).to.deep.equal([usd(400), w.borrowedAt]);
      await time.setNextBlockTimestamp(w.borrowedAt + 100n);
      await expect(borrow(1n)).to.changeTokenBalances(ethers, w.loan, [w.markets, w.borrower], [0, 0]);
      expect(await w.markets.heldLoan(w.id, w.borrower)).to.deep.equal([usd(400) + 1n, w.borrowedAt + 100n]);
      expect(await readDebt()).to.equal(usd(400) + 1n);
    });

    it("goes to half of the shares' price with the earlier debt, and not one unit further", async () => {
      await expectRefused(borrow(usd(100) + 1n), "Market_Unhealthy", w.borrower, usd(500) + 1n, usd(500));
      await borrow(usd(100));
    });

    it("keeps to a market's own limit if that is lower", async () => {
      const market = { ...w.params, lltv: w.params.lltv / 2n };
      const own = w.markets.connect(w.borrower);
      await w.markets.enableLltv(market.lltv);
      await w.markets.createMarket(market);
      await own.supply(market, 1000, 0, w.borrower, "0x");
      await own.supplyCollateral(market, 1000, w.borrower, "0x");
      await own.borrow(market, 250, 0, w.borrower, w.borrower);
      await expect(own.borrow(market, 1, 0, w.borrower, w.borrower)).to.be.revertedWithCustomError(
        own,
        "Market_Unhealthy",
      );
    });

    it("has no other receiver than the owner", async () => {
      await expectRefused(borrow(1n, w.stranger), "Market_MayNotSend", w.borrower);
    });

    it("refuses debt shares that bring no money", async () => {
      await expect(
        w.markets.connect(w.borrower).borrow(w.params, 0, 999_999, w.borrower, w.borrower),
      ).to.be.revertedWithCustomError(w.markets, "Market_ZeroAmount");
    });

    it("takes the money out of what depositors can withdraw", async () => {
      const withdraw = (assets: bigint) =>
        w.markets.connect(w.lender).withdraw(w.params, assets, 0, w.lender, w.lender);
      await expectRefused(withdraw(usd(9600) + 1n), "Market_NotEnoughLiquidity", usd(400) - 1n, usd(400));
      await withdraw(usd(9600));
      await w.oracle.setAlive(w.borrowedAt);
      await expectPaid(usd(400));
    });
  });

  describe("settleLoan", () => {
    it("pays the borrower, whoever calls, once life is shown from the second of the loan on", async () => {
      await w.oracle.setAlive(w.borrowedAt - 1n);
      await expectRefused(settle(), "Market_NotShownAlive", w.borrowedAt);
      await w.oracle.setAlive(w.borrowedAt);
      await expectPaid(usd(400));
      expect(await readDebt()).to.equal(usd(400));
    });

    it("needs a new sign of life after a further loan", async () => {
      await w.oracle.setAlive(w.borrowedAt);
      await borrow(1n);
      await expectRefused(settle(), "Market_NotShownAlive", await time.latest());
    });

    it("pays a single unit", async () => {
      await payOut(w, w.borrower);
      await borrow(1n);
      await w.oracle.setAlive(await time.latest());
      await expectPaid(1n);
    });

    it("pays while the debt is 60 % of the price, and not one unit above", async () => {
      await borrow(usd(80) + 1n);
      await w.oracle.setAlive(await time.latest());
      await w.oracle.set((PAR * 8n) / 10n, true);
      await expectRefused(settle(), "Market_Unhealthy", w.borrower, usd(480) + 1n, usd(480));
      await repay(1n);
      await expectPaid(usd(480) + 1n);
    });

    it("has that limit to the unit for the amounts of a token with 18 decimals too", async () => {
      await w.loan.mint(w.lender, 10n * WAD);
      await w.share.mint(w.borrower, 20n * WAD);
      await w.markets.connect(w.lender).supply(w.params, 10n * WAD, 0, w.lender, "0x");
      await w.markets.connect(w.borrower).supplyCollateral(w.params, 20n * WAD - usd(1000), w.borrower, "0x");
      await borrow(6n * WAD + 1n - usd(400));
      await w.oracle.set(PAR / 2n, true);
      await expectRefused(payOut(w, w.borrower), "Market_Unhealthy", w.borrower, 6n * WAD + 1n, 6n * WAD);
    });

    it("waits during a pause, and without a price", async () => {
      await w.oracle.setAlive(w.borrowedAt);
      await w.markets.pauseBorrowing(w.params);
      await expectRefused(settle(), "Market_BorrowingPaused");
      await w.markets.resumeBorrowing(w.params);
      await w.oracle.set(PAR, false);
      await expect(settle()).to.be.revertedWithCustomError(w.oracle, "MockPrice_None");
    });

    it("still pays in the last second of the seventh day", async () => {
      await w.oracle.setAlive(w.borrowedAt);
      await time.setNextBlockTimestamp(w.borrowedAt + HOLD_SEC);
      await expectPaid(usd(400));
    });

    it("repays the debt with the money one second later, although life was shown", async () => {
      await w.oracle.setAlive(w.borrowedAt);
      await time.setNextBlockTimestamp(w.borrowedAt + HOLD_SEC + 1n);
      const sent = await settle();
      await expect(sent).to.emit(w.markets, "TakeBack").withArgs(w.id, w.borrower, usd(400));
      await expect(sent).to.emit(w.markets, "Repay").withArgs(w.id, w.keeper, w.borrower, usd(400), usd(400_000_000));
      await expect(sent).not.to.emit(w.markets, "PayOut");
      await expect(sent).not.to.emit(w.loan, "Transfer");
      expect([await readHeld(), await readDebt()]).to.deep.equal([0n, 0n]);
      expect((await w.markets.position(w.id, w.borrower)).borrowShares).to.equal(0n);
    });

    it("takes back only what is held, and needs no price, lending or sender for that", async () => {
      await payOut(w, w.borrower);
      await borrow(usd(30));
      await w.markets.pauseBorrowing(w.params);
      await w.oracle.set(0, false);
      await w.share.setFrozen(w.borrower, true, 0);
      await pass(HOLD_SEC);
      await expect(settle()).to.emit(w.markets, "TakeBack").withArgs(w.id, w.borrower, usd(30));
      expect([await readHeld(), await readDebt()]).to.deep.equal([0n, usd(400)]);
    });

    it("takes back only what is owed, and then pays the rest", async () => {
      await repay(usd(150));
      await pass(HOLD_SEC);
      await expect(settle()).to.emit(w.markets, "TakeBack").withArgs(w.id, w.borrower, usd(250));
      await expectPaid(usd(150));
    });

    it("pays without debt at any time: without life or a price, and in a pause", async () => {
      await payIncome(w, usd(400));
      await w.markets.repayFromIncome(w.params, w.borrower);
      await w.markets.pauseBorrowing(w.params);
      await w.oracle.set(0, false);
      await expectPaid(usd(400));
    });

    it("treats a single share of debt as debt", async () => {
      await w.markets.connect(w.holder).repay(w.params, 0, usd(400_000_000) - 1n, w.borrower, "0x");
      await expectRefused(settle(), "Market_NotShownAlive", w.borrowedAt);
      await pass(HOLD_SEC);
      await expect(settle()).to.emit(w.markets, "TakeBack").withArgs(w.id, w.borrower, 1);
    });
  });

  for (const [title, isFrozen, frozenShares] of [
    ["that may not send", true, 0],
    ["with one frozen share in its wallet", false, 1],
  ] as const) {
    it(`an owner ${title} gets no loan, no held money even without debt, and no other receiver`, async () => {
      const own = w.markets.connect(w.borrower);
      await w.share.setFrozen(w.borrower, isFrozen, frozenShares);
      await w.oracle.setAlive(w.borrowedAt);
      const calls = [() => borrow(1n), settle, () => own.repayAndWithdraw(w.params, 1, w.borrower, w.stranger)];
      for (const call of calls) await expectRefused(call(), "Market_MayNotSend", w.borrower);
      await repay(usd(400));
      await expectRefused(settle(), "Market_MayNotSend", w.borrower);
      await expectRefused(own.withdrawCollateral(w.params, 1, w.borrower, w.stranger), "Market_MayNotSend", w.borrower);
      await own.withdrawCollateral(w.params, 1, w.borrower, w.borrower);
    });
  }
});
