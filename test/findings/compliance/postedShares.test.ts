import { expect } from "chai";
import { US, USD } from "../../contracts/facilityWorld.ts";
import { createPosted } from "../../contracts/postedWorld.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// Posted shares remain their owner's, under the same rules as in its wallet. A holder who may not transfer them cannot
// do so through a loan, a lost wallet's shares follow the owner to the new wallet, and no freeze or recovery of one
// account costs another anything.

const NO_LIMITS = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };

describe("Findings: shares that are posted in a market", () => {
  let w: Awaited<ReturnType<typeof createPosted>>;
  const renewed = setUpOnce(createPosted);
  beforeEach(async () => {
    w = await renewed();
  });

  describe("of an account that may not send them", () => {
    const causes: Record<string, () => Promise<unknown>> = {
      "it is frozen": () => w.gate.freeze(w.alice.address, true),
      "an amount of its shares is frozen": () => w.token.setFrozenTokens(w.alice.address, 1),
      "it is a lost wallet": () => w.token.recover(w.alice.address, w.carol.address),
      "it is locked up": () => w.gate.ruleClass(w.token, { ...NO_LIMITS, homeLockUpSec: 1e6, maxHolderCount: 0 }),
    };
    for (const [cause, happen] of Object.entries(causes)) {
      it(`are not borrowed against, also not by an accomplice: ${cause}`, async () => {
        const { markets, params, alice, mallory } = w;
        await markets.connect(alice).setAuthorization(mallory, true);
        await happen();
        for (const caller of [alice, mallory]) {
          await expect(markets.connect(caller).borrow(params, 499n * USD, 0, alice, alice))
            .to.be.revertedWithCustomError(markets, "Market_MayNotSend")
            .withArgs(w.id, alice.address);
        }
        await markets.connect(alice).repayFromIncome(params, alice); // without debt: nothing
        expect(await markets.claimableIncome(params, alice)).to.be.above(49n * USD);
      });
    }
  });

  describe("of a lost wallet", () => {
    /** Alice owes 300 when her key is stolen; Carol is her new wallet. */
    beforeEach(async () => {
      await w.markets.connect(w.alice).borrow(w.params, 300n * USD, 0, w.alice, w.alice);
      await w.token.recover(w.alice.address, w.carol.address);
    });

    it("go to its successor with all that they earned and owe, when that one calls, and to nobody else", async () => {
      const { markets, params, id, token, alice, bob, carol, mallory } = w;
      expect(await token.successorOf(alice.address)).to.equal(carol.address);
      for (const caller of [alice, bob, mallory]) {
        await expect(markets.connect(caller).recover(params, alice))
          .to.be.revertedWithCustomError(markets, "Market_NotAuthorized")
          .withArgs(carol.address, caller.address);
      }
      await expect(markets.connect(carol).recover(params, bob))
        .to.be.revertedWithCustomError(markets, "Market_NotLost")
        .withArgs(id, bob.address);
      const before = await markets.position(id, alice);
      const totals = await markets.market(id);
      const income = await markets.claimableIncome(params, alice);
      await expect(markets.connect(carol).recover(params, alice))
        .to.emit(markets, "Recover")
        .withArgs(id, carol.address, alice.address, carol.address);
      expect(await markets.position(id, alice)).to.deep.equal([0n, 0n, 0n]);
      expect(await markets.position(id, carol)).to.deep.equal(before);
      const after = await markets.market(id);
      expect(after.totalBorrowShares).to.equal(totals.totalBorrowShares);
      expect(await markets.claimableIncome(params, alice)).to.equal(0n);
      expect(await markets.claimableIncome(params, carol)).to.equal(income);

      await markets.connect(carol).repay(params, 0, before.borrowShares, carol, "0x");
      await markets.connect(carol).withdrawCollateral(params, 1000n * USD, carol, carol);
      await expect(markets.connect(carol).claimIncome(params, carol, carol)).to.changeTokenBalance(
        w.ethers,
        w.asset,
        carol,
        income,
      );
    });

    it("come on top of what the successor has there, each with its own income", async () => {
      const { markets, params, id, issuer, alice, carol } = w;
      await issuer.mint(carol.address, 500n * USD);
      await markets.connect(carol).supplyCollateral(params, 500n * USD, carol, "0x");
      await markets.connect(carol).borrow(params, 100n * USD, 0, carol, carol);
      await issuer.accrue(30n * USD, 0);
      const incomes = await Promise.all([alice, carol].map((who) => markets.claimableIncome(params, who)));
      const debts = await Promise.all(
        [alice, carol].map(async (who) => (await markets.position(id, who)).borrowShares),
      );
      await markets.connect(carol).recover(params, alice);
      const { borrowShares, collateralShares } = await markets.position(id, carol);
      expect([borrowShares, collateralShares]).to.deep.equal([debts[0]! + debts[1]!, 1500n * USD]);
      expect(await markets.claimableIncome(params, carol)).to.equal(incomes[0]! + incomes[1]!);
    });

    it("are its own again once it is readmitted", async () => {
      const { markets, params, token, alice, carol } = w;
      await token.readmit(alice.address);
      await expect(markets.connect(carol).recover(params, alice)).to.be.revertedWithCustomError(
        markets,
        "Market_NotLost",
      );
      await markets.connect(alice).repayAndWithdraw(params, USD, alice, alice);
    });
  });

  describe("where the class's register is full", () => {
    it("nobody new comes into it by shares that another posted for it, or by a repayment", async () => {
      const { markets, params, gate, token, alice, bob, carol } = w;
      await gate.ruleClass(token, { ...NO_LIMITS, maxHolderCount: 3 }); // Alice, Bob, the market
      await expect(markets.connect(bob).supplyCollateral(params, 1, carol, "0x")).to.be.revertedWithCustomError(
        markets,
        "Market_MayNotHold",
      );
      await markets.connect(bob).supplyCollateral(params, 1, alice, "0x"); // she is in it
      await markets.connect(alice).borrow(params, 400n * USD, 0, alice, alice);
      await expect(markets.connect(alice).repayAndWithdraw(params, USD, alice, carol)).to.be.revertedWithCustomError(
        token,
        "ClassToken_TooManyHolders",
      );
    });

    it("what a lost wallet had posted comes back to its owner too", async () => {
      const { markets, params, gate, token, alice, bob, carol, mallory } = w;
      await token.recover(alice.address, carol.address);
      await w.admit(mallory.address);
      await token.connect(carol).transfer(bob.address, 600n); // all that was in the wallet
      await gate.ruleClass(token, { ...NO_LIMITS, maxHolderCount: 2 }); // Bob, the market
      await markets.connect(carol).recover(params, alice);
      await markets.connect(carol).withdrawCollateral(params, USD, carol, carol);
      expect(await token.balanceOf(carol.address)).to.equal(USD);
    });
  });

  it("are not forced out, frozen or recovered in the market's own name: that would be all borrowers' loss", async () => {
    const { markets, params, token, alice, bob, carol } = w;
    await markets.connect(bob).supplyCollateral(params, 400n, bob, "0x");
    await token.connect(alice).transfer(markets, 100n); // posted by nobody
    const target = await markets.getAddress();
    await expect(token.forcedTransfer(target, carol.address, 101n))
      .to.be.revertedWithCustomError(token, "ClassToken_PostedShares")
      .withArgs(target, 101n, 100n);
    await token.forcedTransfer(target, carol.address, 100n);
    for (const call of [() => token.setFrozenTokens(target, 1n), () => token.recover(target, carol.address)]) {
      await expect(call()).to.be.revertedWithCustomError(token, "ClassToken_ListedHolder").withArgs(target);
    }
    await markets.connect(alice).withdrawCollateral(params, 1000n * w.unit, alice, alice);
    await markets.connect(bob).withdrawCollateral(params, 400n, bob, bob);
  });

  it("are no loan token of any market", async () => {
    const { markets, params, token, asset } = w;
    await expect(markets.createMarket({ ...params, loanToken: token, collateralToken: asset })).to.revert(w.ethers);
    await expect(markets.createMarket({ ...params, loanToken: token })).to.be.revertedWithCustomError(
      markets,
      "Market_IncomeNotLoanToken",
    );
  });
});
