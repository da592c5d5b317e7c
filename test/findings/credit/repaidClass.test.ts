import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY } from "../../contracts/capitalStage.ts";
import { repayInEnforcement } from "./enforcedLoan.ts";

// Once a class is repaid, lenders must get their money from the repayment of the borrower's collateral, even if the
// borrower never acts. A repaid class once had no price, and without a price only the borrower could use that money.

describe("Findings: a loan on a class that was repaid", () => {
  it("is repaid out of its collateral's income by anyone, and the lenders can leave", async () => {
    const w = await capitalFixture();
    const { markets, senior, valuation, deal1, alice, bob, erin, networkHelpers } = w;
    await repayInEnforcement(w, [1n, 2n]);
    expect(await deal1.facility.outstandingAssets(A)).to.equal(0n);
    for (let day = 0; day < 2; ++day) {
      await networkHelpers.time.increase(DAY);
      await w.fixYesterday(200);
      await w.appraise();
    }
    expect((await valuation.classValue(deal1.facility, A)).exitAssets).to.equal(0n);

    const earned = await markets.claimableIncome(senior.params, alice);
    await markets.connect(bob).repayFromIncome(senior.params, alice);
    const { supplyShares } = await markets.position(senior.id, erin);
    const left = await markets
      .connect(erin)
      .withdraw(senior.params, 0, supplyShares, erin, erin)
      .then(
        () => true,
        () => false,
      );
    const { borrowShares } = await markets.position(senior.id, alice);
    expect([left, borrowShares], `Alice's collateral has earned ${earned}`).to.deep.equal([true, 0n]);
  });
});
