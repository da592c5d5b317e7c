import { expect } from "chai";

import { calmMostOf, roomBpsOf, toneOf } from "../../server/actions/lending/markets.ts";
import { effectOf, healthOf, PRICE_SCALE } from "../../server/model/market.ts";
import { WAD } from "../../server/protocol/units.ts";

describe("the largest amount that a lending market's form fills in", () => {
  const COIN = 1_000_000n;
  const price = { price: PRICE_SCALE, lltvWad: (WAD * 78n) / 100n };
  const lent = { totalSupplyAssets: 50_000n * COIN, totalSupplyShares: 50_000n * COIN * COIN };
  const totals = { ...lent, totalBorrowAssets: 0n, totalBorrowShares: 0n };
  const position = { supplyShares: 0n, borrowShares: 0n, collateralShares: 10_000n * COIN };
  const owing = (assets: bigint) => effectOf("borrow", { assets }, totals, position, price);

  it("borrows 5,994 of a limit of 7,800, which leaves the price 23% of room", () => {
    const assets = calmMostOf("borrow", totals, position, price)!;
    const after = owing(assets);
    const health = healthOf(after.totals, after.position, price);
    expect([assets / COIN, toneOf(health), roomBpsOf(health)]).to.deep.equal([5_994n, undefined, 2310]);
  });

  it("leaves the same room when collateral is taken out, and takes all without a debt", () => {
    const after = owing(3_000n * COIN);
    expect(calmMostOf("withdrawCollateral", after.totals, after.position, price)).to.be.closeTo(4_995n * COIN, 1n);
    expect(calmMostOf("withdrawCollateral", totals, position, price)).to.equal(10_000n * COIN);
  });

  it("is nothing for a position with a warning, but still repays all", () => {
    const after = owing(7_000n * COIN);
    const verbs = ["borrow", "withdrawCollateral", "repay"] as const;
    expect(verbs.map((verb) => calmMostOf(verb, after.totals, after.position, price))).to.deep.equal([
      0n,
      0n,
      7_000n * COIN,
    ]);
  });
});
