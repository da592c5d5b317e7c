import { expect } from "chai";
import { playOnce } from "../../coalition/coalition.ts";

// Nobody may get rid of a debt through a price that it caused itself. An operator could once swap the boards of pledged
// lots, which voided their evidence and made the class worthless a day later. A friend then liquidated the loan for
// nothing and kept the shares, which were as good as before.

describe("Finding: an operator swapped boards to free a friend of its debt and let it keep its collateral", () => {
  it("leaves the lenders their loan", async () => {
    const found = await playOnce([
      ["post", "trader", "all"],
      ["borrow", "trader", "all"],
      ["swap boards", 1, "more"],
      ["swap boards", 2, "more"],
      ["appraise"],
      ["wait", "a day"],
      ["wait", "a second"],
      ["appraise"],
      ["liquidate a friend", "operator", "trader", "all"],
    ]);
    expect(found?.message).to.equal(undefined);
  });
});
