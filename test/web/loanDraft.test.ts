import { expect } from "chai";

import { NO_POSITION, PRICE_SCALE } from "../../server/model/market.ts";
import { WAD } from "../../server/protocol/units.ts";
import { loanDraftOf, type Side } from "../../web/pages/markets/loanDraft.ts";

describe("the form of a loan against shares", () => {
  const COIN = 1_000_000n;
  const [PLEDGED, DEBT] = [10_000n * COIN, 3_000n * COIN];
  const typed = (count: number, isMost = false) => ({ units: BigInt(count * 1e6) || undefined, isMost });
  const draft = (side: Side, shares: number, cash: ReturnType<typeof typed>, other = {}, isOlder = false) => {
    const position = side === "repay" ? { borrowShares: DEBT * COIN, collateralShares: PLEDGED } : {};
    const lent = { totalSupplyAssets: 12_000n * COIN, totalSupplyShares: 12_000n * COIN * COIN };
    const open = { nowAt: 100n, aliveAt: 0n, isBorrowingPaused: false, isWindingUp: false, isOlder };
    const wallet = { cashAssets: 5_000n * COIN, walletShares: 20_000n * COIN, incomeAssets: 0n };
    const drafting = {
      totals: { ...lent, totalBorrowAssets: DEBT, totalBorrowShares: DEBT * COIN },
      state: { ...open, price: PRICE_SCALE, lltvWad: WAD / 2n },
      decimalCount: 6,
      own: { position: { ...NO_POSITION, ...position }, ...wallet, ...other },
    };
    return loanDraftOf(drafting, side, typed(shares), cash);
  };

  it("lends half of the shares that are pledged with the loan, and holds the money", () => {
    const { after, cash, moves, isPossible } = draft("borrow", 10_000, typed(3_900));
    expect(after).to.include({ owedAssets: 3_900n * COIN, heldAssets: 3_900n * COIN, collateralShares: PLEDGED });
    expect(cash, "the button leaves a thousandth").to.deep.equal({ most: 5_000n * COIN, all: 4_995n * COIN });
    expect([moves.map(({ verb }) => verb), isPossible]).to.deep.equal([["supplyCollateral", "borrow"], true]);
    expect(draft("borrow", 10_000, typed(5_001)).isPossible).to.equal(false);
  });

  it("lends no more than the market's cash", () => {
    expect(draft("borrow", 20_000, typed(0)).cash).to.deep.equal({ most: 9_000n * COIN, all: 9_000n * COIN });
  });

  it("frees all shares with the whole debt, but not with a wallet that falls short of it", () => {
    const whole = draft("repay", 10_000, typed(3_000));
    expect([whole.moves.map(({ asked }) => asked), whole.isPossible]).to.deep.equal([["all", PLEDGED], true]);
    const short = draft("repay", 10_000, typed(2_999, true), { cashAssets: 2_999n * COIN });
    expect([short.moves[0]!.asked, short.isPossible]).to.deep.equal([2_999n * COIN, false]);
  });

  it("gives a part of the shares for the same part of the debt, as far as the wallet can pay", () => {
    const quarter = draft("repay", 2_500, typed(0));
    expect([quarter.partAssets, quarter.after.owedAssets]).to.deep.equal([750n * COIN, 2_250n * COIN]);
    expect(draft("repay", 2_500, typed(1_000)).partAssets, "after a repayment").to.equal(500n * COIN);
    expect(draft("repay", 0, typed(0), { cashAssets: 300n * COIN }).shares.most).to.equal(1_000n * COIN);
  });

  it("puts waiting income into the debt before it finds that part", () => {
    const { partAssets, after } = draft("repay", 2_500, typed(0), { incomeAssets: 200n * COIN });
    expect([partAssets, after.incomeAssets]).to.deep.equal([700n * COIN, 0n]);
  });

  it("has no button that takes an older loan to its liquidation", () => {
    const { shares, partAssets } = draft("repay", 1_000, typed(0), {}, true);
    expect([shares, partAssets]).to.deep.equal([{ most: 4_000n * COIN, all: 0n }, 0n]);
    expect(draft("repay", 0, typed(3_000), {}, true).shares.all).to.equal(PLEDGED);
  });
});
