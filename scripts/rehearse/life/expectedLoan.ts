import { RATE_CURVE_WAD } from "../../../server/deploy/parameters.ts";
import * as market from "../../../server/model/market.ts";
import { claim, transfer, type ShareBook } from "../../../server/model/shares.ts";
import { min } from "../../../server/protocol/bigints.ts";
import { RAY, WAD, YEAR_SEC } from "../../../server/protocol/units.ts";
import type { Happening } from "./happening.ts";

// The lending market in the independent model, with one lender and one borrower. The chain supplies the times, the
// amounts that the parties chose, and the number of shares that a liquidation sold. Interest, income and all repayments
// are the model's.

const NO_POSITION = { supplyShares: 0n, borrowShares: 0n, collateralShares: 0n };
/** Health is left to the contract, so every loan passes. */
const ANY_PRICE = { price: market.PRICE_SCALE * WAD, lltvWad: WAD };

/** Gives the moves for a market's events. They book on the shares of tranche A, and on what each account has gained. */
export function openLoan(shares: ShareBook, netAssets: Record<"investor" | "lender" | "keeper" | "market", bigint>) {
  let totals = { totalSupplyAssets: 0n, totalSupplyShares: 0n, totalBorrowAssets: 0n, totalBorrowShares: 0n };
  const positions: Record<"investor" | "lender", market.MarketPosition> = {
    investor: NO_POSITION,
    lender: NO_POSITION,
  };
  let [accruedAt, incomeAssets, claimedAssets] = [0n, 0n, 0n];

  const apply = (party: keyof typeof positions, verb: market.MarketVerb, amount: market.MarketAmount) => {
    const effect = market.effectOf(verb, amount, totals, positions[party], ANY_PRICE);
    [totals, positions[party]] = [effect.totals, effect.position];
    return effect.movedAssets;
  };
  const pay = (from: keyof typeof netAssets, to: keyof typeof netAssets, assets: bigint) => {
    netAssets[from] -= assets;
    netAssets[to] += assets;
  };
  /** The market rounds income down for each share, and again for each holder. */
  const bookIncome = () => {
    const [assets, posted] = [claim(shares, "market"), positions.investor.collateralShares];
    netAssets.market += assets;
    claimedAssets += assets;
    if (posted > 0n) incomeAssets += (((assets * RAY) / posted) * posted) / RAY;
  };
  const release = (to: "investor" | "keeper", count: bigint) => {
    bookIncome();
    apply("investor", "withdrawCollateral", { shares: count });
    transfer(shares, "market", to, count);
  };
  const wholeDebt = () => ({ shares: positions.investor.borrowShares });

  const moves = {
    CreateMarket: ({ at }) => (accruedAt = at),
    AccrueInterest({ at }) {
      totals = market.accrued(totals, rateWad(market.utilizationWad(totals)), at - accruedAt, 0n);
      accruedAt = at;
    },
    Supply: ({ args }) => pay("lender", "market", apply("lender", "supply", { assets: args["assets"]! })),
    Withdraw: () => pay("market", "lender", apply("lender", "withdraw", { shares: positions.lender.supplyShares })),
    SupplyCollateral({ args }) {
      bookIncome();
      apply("investor", "supplyCollateral", { shares: args["collateralShares"]! });
      transfer(shares, "investor", "market", args["collateralShares"]!);
    },
    WithdrawCollateral: () => release("investor", positions.investor.collateralShares),
    Borrow: ({ args }) => pay("market", "investor", apply("investor", "borrow", { assets: args["assets"]! })),
    TakeIncome() {
      bookIncome();
      const debtAssets = market.owedAssets(totals, positions.investor.borrowShares);
      const assets = debtAssets === 0n ? incomeAssets : min(incomeAssets, debtAssets);
      if (debtAssets === 0n) pay("market", "investor", assets);
      else apply("investor", "repay", assets < debtAssets ? { assets } : wholeDebt());
      incomeAssets -= assets;
    },
    Liquidate({ args }) {
      pay("keeper", "market", apply("investor", "repay", wholeDebt()));
      release("keeper", args["seizedCollateralShares"]!);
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
