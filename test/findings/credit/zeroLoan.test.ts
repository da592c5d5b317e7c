import { expect } from "chai";
import { deployWorld, networkHelpers, usd } from "../../contracts/marketsWorld.ts";

// Debt shares could be borrowed for zero assets. Each such loan doubled their total, until no real loan fitted in the
// field.

describe("Findings: a loan of nothing", () => {
  it("debt shares that are worth less than one unit cannot be borrowed", async () => {
    const { markets, params, lender, borrower } = await networkHelpers.loadFixture(deployWorld);
    await markets.connect(lender).supply(params, usd(10_000), 0, lender, "0x");
    await markets.connect(borrower).supplyCollateral(params, usd(1), borrower, "0x");
    await expect(
      markets.connect(borrower).borrow(params, 0, 999_999n, borrower, borrower),
    ).to.be.revertedWithCustomError(markets, "Market_ZeroAmount");
    await markets.connect(borrower).borrow(params, 0, 1_000_000n, borrower, borrower);
  });
});
