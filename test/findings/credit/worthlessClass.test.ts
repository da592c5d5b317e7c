import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { R, UNIT } from "../../contracts/capitalStage.ts";

// Bad debt must be shared by all lenders. A worthless class once had no price, so a loan against it was never written
// off. It kept earning interest on paper, the first lenders to leave were paid in full, and the last bore the whole
// loss.

describe("Findings: a loan on a class that is worth nothing", () => {
  it("is written off, so that a lender who leaves then bears its part", async () => {
    const w = await capitalFixture();
    const { markets, residual, valuation, deal1, dave, erin, bob } = w;
    await markets.connect(bob).supply(residual.params, 1_000_000n * UNIT, 0, bob, "0x");
    const lent = await w.indebt();
    for (let cents = 180; cents > 85; cents = Math.round(cents * 0.88)) {
      await w.reprice(cents);
      await w.refresh(25);
    }
    expect((await valuation.classValue(deal1.facility, R)).exitAssets).to.equal(0n);
    await w.lowerToExit(residual, dave.address);
    const { collateralShares } = await markets.position(residual.id, dave);
    await markets
      .connect(erin)
      .liquidate(residual.params, dave, collateralShares, 0, "0x")
      .catch(() => undefined);

    const { supplyShares } = await markets.position(residual.id, bob);
    const got = await markets.connect(bob).withdraw.staticCall(residual.params, 0, supplyShares, bob, bob);
    expect(got[0], `${lent} lent to Dave and lost`).to.be.at.most(1_000_000n * UNIT - lent / 3n);
  });
});
