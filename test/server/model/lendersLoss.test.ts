import { expect } from "chai";

import { defaultPriceOf, lendersLossOf, lostBpsOf } from "../../../server/model/lendersLoss.ts";
import { PRICE_SCALE } from "../../../server/model/market.ts";
import { WAD } from "../../../server/protocol/units.ts";

const cents = (count: bigint) => (count * PRICE_SCALE) / 100n;

describe("the lenders' loss if the largest lessee defaults", () => {
  const senior = { classIndex: 0, kind: "Senior", owedAssets: "9000", totalShares: "10000" };
  const priceAfter = (price: bigint, defaultLossAssets: string[]) =>
    defaultPriceOf(
      { state: "Performing", classes: [senior] } as never,
      0,
      { outcomes: [], defaultLossAssets, asOfAt: "0" } as never,
      price,
    );

  it("starts from the share's claim, counts no loss twice, and is unknown without the scenario", () => {
    expect(priceAfter(cents(90n), ["2700"])).to.equal(cents(63n));
    expect(priceAfter(cents(70n), ["2700"])).to.equal(cents(63n));
    expect(priceAfter(cents(50n), ["2700"])).to.equal(cents(50n));
    expect(priceAfter(cents(90n), [])).to.equal(null);
  });

  it("is what each loan leaves unpaid after the bonus, whatever the other loans have to spare", () => {
    // At a limit of 50 % the bonus is 15 %, so a share that is worth 0.46 brings 0.40.
    const loans = [4_800n, 1_000n, 0n].map((owed) => ({ borrowShares: owed * 1_000_000n, collateralShares: 10_000n }));
    const totals = {
      totalSupplyAssets: 8_000n,
      totalSupplyShares: 8_000_000_000n,
      totalBorrowAssets: 5_800n,
      totalBorrowShares: 5_800_000_000n,
    };
    const loss = lendersLossOf(totals, loans, { price: cents(100n), defaultPrice: cents(46n), lltvWad: WAD / 2n });
    expect(loss).to.include({ soldPrice: cents(40n), debtPrice: cents(48n), lostAssets: 800n, atLimitBps: 2000 });
  });

  it("is not rounded to nothing", () => {
    expect([lostBpsOf(1n, 1_000_000n), lostBpsOf(0n, 1_000n)]).to.deep.equal([1, 0]);
  });
});
