import { expect } from "chai";
import type { ClassToken } from "../../../types/facility/ClassToken.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { A, DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";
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
    const leverage = await w.ethers.deployContract("Leverage", [w.markets, exchange]);
    const build = { params: w.senior.params, ownAssets: price, ownShares: 0, minPostedShares: 0, maxBorrowedAssets: 0 };
    await expect(
      leverage.connect(carol).leverageBound(build, [{ ...ask, fillShares: SHARES }], [], [], paidRay),
    ).to.be.revertedWithCustomError(leverage, "Shares_PaidSince");
  });

  it("does not charge a bidder for money that has left the shares", async () => {
    const w = await capitalFixture();
    const { markets, alice, bob, dave, erin } = w;
    const { time } = w.networkHelpers;
    const { facility } = w.deal2;
    const place = w.places[2]!;
    await markets.connect(alice).supplyCollateral(place.params, 2n * SHARES, alice, "0x");
    await markets.connect(alice).borrow(place.params, 155_000n * UNIT, 0, alice, alice);
    await time.increaseTo(await facility.nextPaymentAt());
    await facility.distribute();
    await time.increase(6 * DAY);
    await facility.declareInterestDefault(A);
    await facility.startAuction(3);
    const seat = await seatAgent(w, facility, w.servicer);
    for (const floor of [350_000n, 250_000n])
      await seat.call("offerLot", 3, floor * UNIT).then(() => time.increase(30 * DAY));
    while ((await facility.nextPaymentAt()) <= (await time.latest())) await facility.distribute();
    await w.fixYesterday(200);
    await facility.connect(dave).buy(3, 250_000n * UNIT);
    w.lotIds[1]!.length = 0;
    await w.refresh();
    await w.lowerToExit(place, alice.address);
    await time.increase(HOUR);
    const source = await w.oracleOf(place);
    const seen = await source.price(); // all of it is cash in the facility
    const args = [place.params, alice, 2n * SHARES, 0, seen, await paidRayOf(w.deal2.tokens[A]!)] as const;
    expect((await markets.connect(bob).bid.staticCall(...args)).boughtShares).to.equal(2n * SHARES);
    await facility.connect(erin).close(); // the market's lender, or the keeper, gets in first
    await w.appraise();
    await expect(markets.connect(bob).bid(...args)).to.be.revertedWithCustomError(markets, "Shares_PaidSince");
  });
});
