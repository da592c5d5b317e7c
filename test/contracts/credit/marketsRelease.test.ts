import { expect } from "chai";
import { deployHeld, ethers, networkHelpers, payIncome, payOut, usd } from "../marketsWorld.ts";

const { time } = networkHelpers;

describe("Markets: posted shares", () => {
  let w: Awaited<ReturnType<typeof deployHeld>>;
  let own: typeof w.markets;
  beforeEach(async () => {
    w = await networkHelpers.loadFixture(deployHeld);
    own = w.markets.connect(w.borrower);
  });

  const readPosition = async (account = w.borrower) => [...(await w.markets.position(w.id, account))];
  const expectRefused = (call: Promise<unknown>, error: string, ...facts: unknown[]) =>
    expect(call)
      .to.be.revertedWithCustomError(w.markets, error)
      .withArgs(w.id, ...facts);

  describe("supplyCollateral", () => {
    it("needs a seat for the first share, and none after it", async () => {
      const post = () => w.markets.connect(w.holder).supplyCollateral(w.params, 1, w.holder, "0x");
      await w.share.setFull(true);
      await expectRefused(post(), "Market_MayNotHold", w.holder);
      await w.share.setFull(false);
      await expect(post()).to.changeTokenBalances(ethers, w.share, [w.holder, w.markets], [-1, 1]);
      await w.share.setFull(true);
      await post();
    });

    it("refuses more than a position can hold, and says how much would fit", async () => {
      const room = 2n ** 96n - 1n - usd(1000);
      await w.share.mint(w.borrower, 2n ** 96n);
      const post = (shares: bigint) => own.supplyCollateral(w.params, shares, w.borrower, "0x");
      await expectRefused(post(room + 1n), "Market_TooMuchCollateral", w.borrower, room + 1n, room);
      await post(room);
    });
  });

  it("withdrawCollateral is refused with a single share of debt, and needs no price without", async () => {
    const withdraw = (shares: bigint) => own.withdrawCollateral(w.params, shares, w.borrower, w.stranger);
    await own.repay(w.params, 0, usd(400_000_000) - 1n, w.borrower, "0x");
    await expectRefused(withdraw(1n), "Market_InDebt", w.borrower);
    await expect(own.repay(w.params, 0, 2n ** 200n, w.borrower, "0x"))
      .to.emit(own, "Repay")
      .withArgs(w.id, w.borrower, w.borrower, 1, 1);
    await w.oracle.set(0, false);
    await expectRefused(withdraw(usd(1000) + 1n), "Market_NotEnoughShares", w.borrower, usd(1000) + 1n, usd(1000));
    await expect(withdraw(usd(1000))).to.changeTokenBalance(ethers, w.share, w.stranger, usd(1000));
    expect([await readPosition(), await own.postedShares(w.share)]).to.deep.equal([[0n, 0n, 0n], 0n]);
  });

  describe("repayAndWithdraw", () => {
    it("takes the shares' part of the debt from the caller, without a price", async () => {
      await w.oracle.set(0, false);
      await own.setAuthorization(w.holder, true);
      const { repayAndWithdraw } = w.markets.connect(w.holder);
      const args = [w.params, usd(250), w.borrower, w.stranger] as const;
      expect(await repayAndWithdraw.staticCall(...args)).to.equal(usd(100));
      const sent = await repayAndWithdraw(...args);
      await expect(sent).to.emit(own, "Repay").withArgs(w.id, w.holder, w.borrower, usd(100), usd(100_000_000));
      await expect(sent).to.emit(own, "WithdrawCollateral").withArgs(w.id, w.holder, w.borrower, w.stranger, usd(250));
      await expect(sent).to.changeTokenBalances(ethers, w.loan, [w.holder, w.markets], [-usd(100), usd(100)]);
      await expect(sent).to.changeTokenBalance(ethers, w.share, w.stranger, usd(250));
      expect(await readPosition()).to.deep.equal([0n, usd(300_000_000), usd(750)]);
      expect((await own.market(w.id)).totalBorrowAssets).to.equal(usd(300));
    });

    it("frees the last share only with all debt, and then the income", async () => {
      await payIncome(w, usd(70));
      await expect(own.repayAndWithdraw(w.params, usd(1000), w.borrower, w.borrower)).to.changeTokenBalance(
        ethers,
        w.loan,
        w.borrower,
        -usd(400),
      );
      expect(await readPosition()).to.deep.equal([0n, 0n, 0n]);
      expect(await own.claimIncome.staticCall(w.params, w.borrower, w.borrower)).to.equal(usd(70));
    });
  });

  describe("recover", () => {
    const recover = (by = w.holder) => w.markets.connect(by).recover(w.params, w.borrower);

    it("is for the successor of a lost wallet, and those that it authorized", async () => {
      await expectRefused(recover(), "Market_NotLost", w.borrower);
      await w.share.setSuccessor(w.borrower, w.holder);
      await expect(recover(w.borrower))
        .to.be.revertedWithCustomError(own, "Market_NotAuthorized")
        .withArgs(w.holder, w.borrower);
      await w.markets.connect(w.holder).setAuthorization(w.keeper, true);
      await expect(recover(w.keeper)).to.emit(own, "Recover").withArgs(w.id, w.keeper, w.borrower, w.holder);
    });

    /** The successor has 500 shares posted and 100 held, and every thousand shares have earned 70. */
    const loseToBorrower = async () => {
      await w.markets.connect(w.holder).supplyCollateral(w.params, usd(500), w.holder, "0x");
      await w.markets.connect(w.holder).borrow(w.params, usd(100), 0, w.holder, w.holder);
      const borrowedAt = BigInt(await time.latest());
      await payIncome(w, usd(70));
      await w.share.setSuccessor(w.borrower, w.holder);
      return borrowedAt;
    };

    it("adds shares, debt, income and held money to the successor's, which then all waits anew", async () => {
      await own.supply(w.params, 3, 0, w.borrower, "0x");
      await payIncome(w, usd(20)); // for the lost wallet alone
      await loseToBorrower();
      await recover();
      expect(await own.heldLoan(w.id, w.holder)).to.deep.equal([usd(500), await time.latest()]);
      expect(await readPosition(w.holder)).to.deep.equal([0n, usd(500_000_000), usd(1500)]);
      expect(await own.claimableIncome(w.params, w.holder)).to.equal(usd(20 + 105));
      expect(await readPosition(), "a deposit stays").to.deep.equal([3_000_000n, 0n, 0n]);
      expect((await own.heldLoan(w.id, w.borrower)).assets).to.equal(0n);
      expect(await own.claimableIncome(w.params, w.borrower)).to.equal(0n);
    });

    it("restarts the successor's wait only if it brings held money, be it one unit", async () => {
      await payOut(w, w.borrower);
      const borrowedAt = await loseToBorrower();
      await recover();
      expect(await own.heldLoan(w.id, w.holder)).to.deep.equal([usd(100), borrowedAt]);
      await own.supplyCollateral(w.params, 2, w.borrower, "0x");
      await own.borrow(w.params, 1, 0, w.borrower, w.borrower);
      await recover();
      expect(await own.heldLoan(w.id, w.holder)).to.deep.equal([usd(100) + 1n, await time.latest()]);
    });
  });
});
