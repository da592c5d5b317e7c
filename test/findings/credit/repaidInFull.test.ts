import { expect } from "chai";
import { deployIndebted, networkHelpers } from "../../contracts/marketsWorld.ts";

describe("Findings: a repayment in full", () => {
  it("is not blocked by somebody who repays one share of the debt just before it", async () => {
    const { markets, params, id, borrower, stranger } = await networkHelpers.loadFixture(deployIndebted);
    const { borrowShares } = await markets.position(id, borrower);
    await markets.connect(stranger).repay(params, 0, 1, borrower, "0x");
    await markets.connect(borrower).repay(params, 0, borrowShares, borrower, "0x");
    expect((await markets.position(id, borrower)).borrowShares).to.equal(0n);
  });
});
