import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, UNIT } from "../../contracts/capitalStage.ts";
import { repayInEnforcement } from "./enforcedLoan.ts";

// No debt may be written off while the borrower's collateral has earned enough to pay it. A liquidation once wrote the
// debt off and left the borrower the principal that the class had repaid.

describe("Findings: a debt written off beside the income of its collateral", () => {
  it("after a large repayment of the class, the lenders lose nothing to a borrower whose income covers the debt", async () => {
    const w = await capitalFixture();
    const { markets, senior, alice, erin, networkHelpers } = w;
    await repayInEnforcement(w, [2n], 80_000n * UNIT); // that repays most of the class
    const keep = async () => {
      await w.fixYesterday(200);
      await w.appraise();
    };
    await keep();
    await networkHelpers.time.increase(DAY);
    await keep();

    const earned = await markets.claimableIncome(senior.params, alice);
    const { totalSupplyAssets } = await markets.market(senior.id);
    const { collateralShares } = await markets.position(senior.id, alice);
    // The real keeper would do this, and so could Alice from another wallet.
    await markets
      .connect(erin)
      .liquidate(senior.params, alice, collateralShares, 0, "0x")
      .catch(() => undefined);
    const lost = totalSupplyAssets - (await markets.market(senior.id)).totalSupplyAssets;
    const kept = await markets
      .connect(alice)
      .claimIncome.staticCall(senior.params, alice, alice)
      .catch(() => 0n);
    expect(lost, `lost by the lenders; earned ${earned}, still Alice's ${kept}`).to.be.at.most(0n);
  });
});
