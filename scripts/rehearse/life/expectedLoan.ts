import { RATE_CURVE_WAD } from "../../../server/deploy/parameters.ts";
import * as market from "../../../server/model/market.ts";
import { claim, transfer, type ShareBook } from "../../../server/model/shares.ts";
import { epochEndAt, RAY, WAD, YEAR_SEC } from "../../../server/protocol/units.ts";
import type { Happening } from "./happening.ts";

// The lending market in the independent model, with two depositors and one borrower. The chain supplies the times, and
// the amounts that the parties chose. Interest, income, sweeps, payouts and what is collected are the model's.

type Party = "investor" | "lender" | "saver" | "keeper";

/** The limit of a loan is left to the contract, so every loan passes. */
const ANY_PRICE = { price: market.PRICE_SCALE * WAD, lltvWad: WAD };

/** Gives the moves for a market's events. They book on the shares of tranche A, and on what each account has gained. */
export function openLoan(shares: ShareBook, netAssets: Record<Party | "market", bigint>) {
  let totals = { totalSupplyAssets: 0n, totalSupplyShares: 0n, totalBorrowAssets: 0n, totalBorrowShares: 0n };
  const none = market.NO_POSITION;
  const positions: Record<Party, market.MarketPosition> = { investor: none, lender: none, saver: none, keeper: none };
  let [accruedAt, aliveAt, incomeAssets, claimedAssets, isWindingUp] = [0n, 0n, 0n, 0n, false];

  const stateAt = (nowAt: bigint) => ({
    ...ANY_PRICE,
    nowAt,
    aliveAt,
    isWindingUp,
    isBorrowingPaused: false,
    isOlder: false,
  });
  const book = (party: Party, effect: market.MarketEffect) => {
    [totals, positions[party]] = [effect.totals, effect.position];
    return effect.movedAssets;
  };
  const apply = ({ party, at }: Happening, verb: market.MarketVerb, amount: market.MarketAmount) =>
    book(party as Party, market.effectOf(verb, amount, totals, positions[party as Party], stateAt(at)));
  const payOut = (party: Party, assets: bigint) => {
    netAssets.market -= assets;
    netAssets[party] += assets;
  };
  /** The market rounds income down for each share, and again for each holder. */
  const bookIncome = () => {
    const [assets, posted] = [claim(shares, "market"), positions.investor.collateralShares];
    netAssets.market += assets;
    claimedAssets += assets;
    if (posted > 0n) incomeAssets += (((assets * RAY) / posted) * posted) / RAY;
  };
  const settle = ({ at }: Happening) =>
    payOut("investor", book("investor", market.settleLoan(totals, positions.investor, stateAt(at))));

  const moves = {
    CreateMarket: ({ at }) => (accruedAt = at),
    AccrueInterest({ at }) {
      totals = market.accrued(totals, rateWad(market.utilizationWad(totals)), at - accruedAt, 0n);
      accruedAt = at;
    },
    Supply: (one) => payOut(one.party as Party, -apply(one, "supply", { assets: one.args["assets"]! })),
    Withdraw(one) {
      const party = one.party as Party;
      payOut(party, apply(one, "withdraw", { shares: positions[party].supplyShares }));
    },
    Collect(one) {
      const party = one.party as Party;
      isWindingUp = true;
      payOut(party, book(party, market.collect(totals, positions[party], stateAt(one.at))));
    },
    SupplyCollateral(one) {
      bookIncome();
      apply(one, "supplyCollateral", { shares: one.args["collateralShares"]! });
      transfer(shares, "investor", "market", one.args["collateralShares"]!);
    },
    WithdrawCollateral(one) {
      bookIncome();
      const count = positions.investor.collateralShares;
      apply(one, "withdrawCollateral", { shares: count });
      transfer(shares, "market", "investor", count);
    },
    Borrow: (one) => apply(one, "borrow", { assets: one.args["assets"]! }),
    ShownAlive: ({ args }) => (aliveAt = epochEndAt(args["fromEpoch"]!)),
    PayOut: settle,
    TakeBack: settle,
    TakeIncome() {
      bookIncome();
      const hasDebt = positions.investor.borrowShares > 0n;
      const assets = hasDebt
        ? book("investor", market.repayUpTo(totals, positions.investor, incomeAssets))
        : incomeAssets;
      if (!hasDebt) payOut("investor", assets);
      incomeAssets -= assets;
    },
  } satisfies Record<string, (happening: Happening) => unknown>;
  return { moves, claimedAssets: () => claimedAssets };
}

/** The rate for a second: a straight line up to the kink, and a steeper one from there. */
function rateWad(usedWad: bigint): bigint {
  const [base, atKink, most] = [
    RATE_CURVE_WAD[0] / YEAR_SEC,
    RATE_CURVE_WAD[1] / YEAR_SEC,
    RATE_CURVE_WAD[2] / YEAR_SEC,
  ];
  const kinkWad = RATE_CURVE_WAD[3];
  if (usedWad <= kinkWad) return base + ((atKink - base) * usedWad) / kinkWad;
  return atKink + ((most - atKink) * (usedWad - kinkWad)) / (WAD - kinkWad);
}
