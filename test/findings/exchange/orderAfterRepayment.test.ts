import { expect } from "chai";
import { ORDER_STATUSES } from "../../../server/schemas/exchange.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, UNIT } from "../../contracts/capitalStage.ts";
import { repayInEnforcement } from "../credit/enforcedLoan.ts";

// Orders once ignored principal, so a seller could take a repayment and then fill a buy order at its old price. A buy
// order is bound to the principal repaid when it was signed, and is refused once more was repaid.

const SHARES = 100_000n * UNIT;

describe("Findings: an order to buy that was signed before its class was repaid", () => {
  it("does not pay the seller a second time", async () => {
    const w = await capitalFixture();
    const { valuation, exchange, deal1, asset, bob, carol } = w;
    const token = deal1.tokens[A]!;
    await asset.connect(carol).approve(exchange, 2n ** 200n);
    await token.connect(bob).approve(exchange, 2n ** 200n);
    const bid = await w.order(carol, token, { shares: SHARES, assets: (SHARES * 99n) / 100n, isSell: false });

    await repayInEnforcement(w, [1n, 2n]);
    expect(await deal1.facility.outstandingAssets(A)).to.equal(0n);

    const had = await asset.balanceOf(carol);
    await expect(exchange.connect(bob).fill(bid.order, bid.signature, SHARES, 0, bob))
      .to.be.revertedWithCustomError(exchange, "ShareExchange_NotFillable")
      .withArgs(await exchange.hashOf(bid.order), ORDER_STATUSES.indexOf("Repaid"));
    const paid = had - (await asset.balanceOf(carol));
    const { entryAssets } = await valuation.classValue(deal1.facility, A);
    expect(paid, `paid for shares of a class that is worth ${entryAssets}`).to.equal(0n);
  });
});
