import { fullBonusWad } from "../../../server/model/liquidation.ts";
import { PRICE_SCALE } from "../../../server/model/market.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { dollarText } from "./books.ts";
import type { Letter } from "./inbox.ts";
import { loanOf, marketOf } from "./lending.ts";
import type { Stage } from "./stage.ts";

// What must hold around the investor's loan, whether the lessee fails or not.

/** A Safe needs this long to read a notice and sign a repayment. */
const WARNING_SEC = 5 * DAY_SEC;

/** Its checks note in the timeline what the borrower hears and the keeper does, and throw if that is wrong or too late. */
export function watchLoan(stage: Stage) {
  const { plot, contracts, nowAt, tell } = stage;
  const { markets } = contracts;
  const heardAt = new Map<string, number>();
  let [isFlagged, isSold] = [false, false];

  return {
    async hear({ to, notice: { id, subject, severity, text } }: Letter): Promise<void> {
      if (subject !== "LoanAtRisk" && subject !== "LoanLiquidated") return;
      await tell(to, `${severity} ${subject}: ${text.replace(/ Run: .*/, "")}`);
      if (severity === "critical" && plot.failMonth === undefined) throw new Error("a sound borrower was alarmed");
      heardAt.set(id.split("/")[2]!, await nowAt());
    },

    /** Runs after a keeper's turn. Returns whether the keeper has work on the loan in the next hour. */
    async review(): Promise<boolean> {
      const { id, params } = marketOf(stage);
      if (!isFlagged && (await markets.flaggedAt(id, stage.addressOf("investor"))) > 0n) {
        isFlagged = true;
        await tell("keeper", "flags the investor's loan");
        const { isInDefault } = (await contracts.leases.lease(1)).status;
        if (!isInDefault) throw new Error("a loan is flagged although the lease is not in default");
        if ((heardAt.get("rent") ?? Infinity) + WARNING_SEC > (await nowAt()))
          throw new Error("the borrower did not hear in time that its loan could be liquidated");
        if (!(await markets.isBorrowingPaused(id))) throw new Error("borrowing was not paused before the default");
      }
      const hasDebt = (await loanOf(stage)).borrowShares > 0n;
      if (isFlagged && !hasDebt && !isSold) {
        isSold = true;
        const { args } = (await markets.queryFilter(markets.filters.Liquidate(id), 0))[0]!;
        const worthAssets =
          (args.seizedCollateralShares * (await contracts.classPrice(params.oracle).price())) / PRICE_SCALE;
        await tell(
          "keeper",
          `repays $${dollarText(args.repaidAssets)}, and gets ${dollarText(args.seizedCollateralShares)} shares worth $${dollarText(worthAssets)} after haircuts`,
        );
        const mostAssets = args.repaidAssets + (args.repaidAssets * fullBonusWad(params.lltv)) / WAD;
        if (worthAssets < args.repaidAssets || worthAssets > mostAssets)
          throw new Error("the keeper paid more than the shares' value, or got more than the full bonus");
      }
      return hasDebt && (await contracts.leases.lease(1)).status.isInDefault;
    },

    /** The accounts show only cash, so this adds the shares that the two parties are left with. */
    async checkEnd(): Promise<void> {
      if (plot.failMonth === undefined) return;
      if (!isSold) throw new Error("the loan was not liquidated");
      for (const news of ["flag", "liquidation"])
        if (!heardAt.has(news)) throw new Error(`the borrower did not hear of the ${news}`);
      const { collateralToken } = marketOf(stage).params;
      for (const holder of ["investor", "keeper"] as const) {
        const shares = await contracts.classToken(collateralToken).balanceOf(stage.addressOf(holder));
        await tell(holder, `still holds ${dollarText(shares)} shares`);
      }
    },
  };
}
