import { expect } from "chai";

import { PRICE_SCALE } from "../../server/model/market.ts";
import { WAD } from "../../server/protocol/units.ts";
import { loanDraftOf, type Side } from "../../web/pages/markets/loanDraft.ts";

describe("the form of a loan against shares", () => {
  const COIN = 1_000_000n;
  const [PLEDGED, DEBT] = [10_000n * COIN, 3_000n * COIN + 1n];
  const typed = (count: number, isMost = false) => ({ units: BigInt(count * 1e6) || undefined, isMost });
  const draft = (side: Side, shares: number, cash: ReturnType<typeof typed>, other: object = {}) => {
    const owes = side === "repay";
    const position = { supplyShares: 0n, borrowShares: owes ? DEBT * COIN : 0n, collateralShares: owes ? PLEDGED : 0n };
    const lent = { totalSupplyAssets: 12_000n * COIN, totalSupplyShares: 12_000n * COIN * COIN };
    const drafting = {
      totals: { ...lent, totalBorrowAssets: DEBT, totalBorrowShares: DEBT * COIN },
      price: { price: PRICE_SCALE, lltvWad: (WAD * 78n) / 100n },
      decimalCount: 6,
      own: { position, cashAssets: 5_000n * COIN, walletShares: 20_000n * COIN, ...other },
    };
    return loanDraftOf(drafting, side, typed(shares), cash);
  };

  it("judges the loan by the shares that are pledged with it, and by the market's cash", () => {
    const { after, cash, moves, isPossible } = draft("borrow", 10_000, typed(3_900));
    expect(after).to.include({ loanToValueBps: 3_900, liquidationPrice: PRICE_SCALE / 2n });
    expect(cash).to.deep.equal({ most: 7_800n * COIN, all: 5_994n * COIN });
    expect([moves.map(({ verb }) => verb), isPossible]).to.deep.equal([["supplyCollateral", "borrow"], true]);
    expect(draft("borrow", 20_000, typed(9_000))).to.include({ isPossible: false, lackingShares: 0n });
  });

  it("names the shares that a loan above the suggested limit lacks, and refuses one above the market's", () => {
    const { lackingShares, isPossible } = draft("borrow", 10_000, typed(7_000));
    expect([lackingShares, isPossible]).to.deep.equal([1_679n * COIN, true]);
    expect(draft("borrow", 11_679, typed(7_000)).lackingShares).to.equal(0n);
    expect(draft("borrow", 10_000, typed(7_801)).isPossible).to.equal(false);
  });

  it("frees all shares with the whole debt, but not with a wallet that falls short of it", () => {
    const whole = draft("repay", 10_000, typed(3_000));
    expect([whole.moves.map(({ asked }) => asked), whole.isPossible]).to.deep.equal([["all", PLEDGED], true]);
    const short = draft("repay", 10_000, typed(3_000, true), { cashAssets: 3_000n * COIN });
    expect([short.moves[0]!.asked, short.isPossible]).to.deep.equal([3_000n * COIN, false]);
  });
});
