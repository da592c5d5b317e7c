import { expect } from "chai";
import type { ClassToken } from "../../../types/facility/ClassToken.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, UNIT } from "../../contracts/capitalStage.ts";
import { sellInEnforcement } from "../credit/enforcedLoan.ts";

// Whoever buys shares in its own transaction could limit the price, but not what the class had paid out before it.

const SHARES = 100_000n * UNIT;
const paidRayOf = async (token: ClassToken) =>
  (await token.principalPerShareRay()) + (await token.interestPerShareRay());

describe("Findings: a class that pays between a buyer's look and its transaction", () => {
  it("does not pay the maker of a sell order twice", async () => {
    const w = await capitalFixture();
    const { valuation, exchange, deal1, bob, carol } = w;
    const token = deal1.tokens[A]!;
    await sellInEnforcement(w, [1n, 2n]);
    await w.fixYesterday(200);
    await w.appraise();
    const price = 99_000n * UNIT;
    const ask = await w.order(bob, token, { shares: SHARES, assets: price });
    // Carol sees shares that are worth more than par, and sends her fill with the tightest limit there is.
    expect(await valuation.classPriceWad(deal1.facility, A)).to.be.above(10n ** 18n);
    const paidRay = await paidRayOf(token);
    const args = [ask.order, ask.signature, SHARES, price, carol, paidRay] as const;
    expect(await exchange.connect(carol).fillBound.staticCall(...args)).to.equal(price);
    await deal1.facility.connect(bob).distribute(); // Bob gets in first
    await expect(exchange.connect(carol).fillBound(...args)).to.be.revertedWithCustomError(
      exchange,
      "Shares_PaidSince",
    );
  });
});
