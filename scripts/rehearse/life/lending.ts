import { marketNow } from "../../../server/actions/lending/marketNow.ts";
import { marketsIn } from "../../../server/actions/lending/markets.ts";
import { assetsOf, decimalOf } from "../../../server/model/dealFigures.ts";
import { healthOf } from "../../../server/model/market.ts";
import { BPS } from "../../../server/protocol/units.ts";
import { dollarText } from "./books.ts";
import { admit } from "./opening.ts";
import { DEAL, LENDING, SLUMP_BPS } from "./plot.ts";
import { argv, type Stage } from "./stage.ts";

// The investor's loan against a part of its shares. Proposals are executed, and income is applied, on notices.

const ROUND_ASSETS = assetsOf("1000");

export const marketOf = (stage: Stage) => marketsIn(stage.deployment())[0]!;

/** The investor's position with its debt, and the value of its collateral if there is a price. */
export async function loanOf(stage: Stage) {
  const { totals, position, price } = await marketNow(stage, marketOf(stage), stage.addressOf("investor"));
  return { ...position, ...healthOf(totals, position, price) };
}

export const LENDING_INCIDENTS = {
  async openLending({ act, tell }: Stage) {
    await act("staff", argv`govern propose gate.listHolder markets true`);
    await tell("staff", "propose to open lending");
  },

  async resumeLending(stage: Stage) {
    const { id } = marketOf(stage);
    if (!(await stage.contracts.markets.isBorrowingPaused(id))) return;
    await stage.act("staff", argv`govern propose markets.resumeBorrowing ${id}`);
    await stage.tell("staff", "propose to resume borrowing, because the rent is paid");
  },

  /** Takes the debt up to the plot's part of the collateral's value. */
  async loan(stage: Stage) {
    const { plot, act, run, tell } = stage;
    if ((await loanOf(stage)).collateralShares === 0n) {
      await act("lender", argv`invest supply --amount ${LENDING.supplied}`);
      await tell("lender", `supplies $${dollarText(assetsOf(LENDING.supplied))} to the market of tranche A`);
      await act("investor", argv`invest supply-collateral --shares ${LENDING.posted}`);
    }
    // A keeper runs all the time, so the value is fresh when the Safe executes the loan.
    await run(argv`keeper --once`, "keeper");
    const { collateralAssets, owedAssets } = await loanOf(stage);
    if (collateralAssets === null) throw new Error("tranche A has no price to borrow at");
    const assets = (((collateralAssets * BigInt(plot.loanBps)) / BPS - owedAssets) / ROUND_ASSETS) * ROUND_ASSETS;
    await act("investor", argv`invest borrow --amount ${decimalOf(assets)}`);
    await tell("investor", `borrows $${dollarText(assets)} against shares worth $${dollarText(collateralAssets)}`);
  },

  async bidder(stage: Stage) {
    await admit(stage, "keeper");
    await stage.act("deployer", argv`invest mint --amount ${LENDING.supplied} --to ${stage.addressOf("keeper")}`);
    await stage.tell("keeper", "gets a credential and cash, so that it can bid");
    await admit(stage, "buyer");
    await stage.tell("buyer", "gets a credential, so that it can bid for the lot");
  },

  /** The stress by which a market is judged before it is created. */
  async slump({ act, tell }: Stage) {
    const { model } = DEAL.lots[0]!;
    const values = SLUMP_BPS.map((bps) => (bps / 100).toFixed(2)).join(" ");
    await act("staff", argv`staff curve --model ${model} --values ${values}`);
    await tell("staff", "propose a value curve that is 47 % lower, because GPU prices have fallen");
  },

  async leave(stage: Stage) {
    const { collateralShares } = await loanOf(stage);
    await stage.act("investor", argv`invest withdraw-collateral --shares all`);
    await stage.tell("investor", `has no debt, and takes back ${dollarText(collateralShares)} shares`);
    await stage.act("lender", argv`invest withdraw --amount all`);
    await stage.tell("lender", "withdraws its deposit with its interest");
  },
};
