import { marketsIn } from "../../../server/actions/lending/markets.ts";
import { assetsOf, decimalOf } from "../../../server/model/dealFigures.ts";
import { measureLoan } from "../../../server/model/market.ts";
import { answerOrRefusal } from "../../../server/protocol/contracts.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { BPS } from "../../../server/protocol/units.ts";
import { dollarText } from "./books.ts";
import { admit } from "./opening.ts";
import { DEAL, LENDING, SLUMP_BPS } from "./plot.ts";
import { argv, type Stage } from "./stage.ts";

// The investor's loan against a part of its shares. Proposals are executed on notices, and the keeper does the rest.

export const DEPOSITORS = ["lender", "saver"] as const;
const ROUND_ASSETS = assetsOf("1000");

export const marketOf = (stage: Stage) => marketsIn(stage.deployment())[0]!;

/** The investor's position with its debt, and the lending price of its shares if there is one. */
export async function loanOf(stage: Stage) {
  const { markets, classPrice } = stage.contracts;
  const [{ id, params }, investor] = [marketOf(stage), stage.addressOf("investor")];
  const [{ borrowShares, collateralShares }, held] = [
    await markets.position(id, investor),
    await markets.heldLoan(id, investor),
  ];
  const price = await answerOrRefusal(classPrice(params.oracle).price());
  const limit = { price: typeof price === "bigint" ? price : null, lltvWad: params.lltv };
  const position = { borrowShares, collateralShares };
  return { ...position, heldAssets: held.assets, ...measureLoan(await markets.market(id), position, limit) };
}

/** A depositor takes all that it can now: by a withdrawal, or in a wind-up by collecting. */
export async function takeDeposit(stage: Stage, depositor: (typeof DEPOSITORS)[number]): Promise<void> {
  const { markets, classToken } = stage.contracts;
  const { params } = marketOf(stage);
  const readCash = () => classToken(params.loanToken).balanceOf(stage.addressOf(depositor));
  const [beforeAssets, verb] = [await readCash(), (await markets.isWindingUp(params)) ? "collects" : "withdraws"];
  await stage.act(depositor, argv`invest withdraw --amount all`);
  await stage.tell(depositor, `${verb} $${dollarText((await readCash()) - beforeAssets)}`);
}

export const LENDING_INCIDENTS = {
  async openLending({ act, tell }: Stage) {
    await act("staff", argv`govern propose markets.createMarket facility1.market0`);
    await tell("staff", "propose the market for tranche A");
  },

  async resumeLending(stage: Stage) {
    const { id } = marketOf(stage);
    if (!(await stage.contracts.markets.isBorrowingPaused(id))) return;
    await stage.act("staff", argv`govern propose markets.resumeBorrowing ${id}`);
    await stage.tell("staff", "propose to resume borrowing, because the rent is paid");
  },

  /** Takes the debt up to the plot's part of the shares' lending price. */
  async loan(stage: Stage) {
    const { plot, act, run, tell } = stage;
    if ((await loanOf(stage)).collateralShares === 0n) {
      for (const depositor of DEPOSITORS) {
        const amount = LENDING.deposits[depositor];
        await act(depositor, argv`invest supply --amount ${amount}`);
        await tell(depositor, `supplies $${dollarText(assetsOf(amount))} to the market of tranche A`);
      }
      await act("investor", argv`invest supply-collateral --shares ${LENDING.posted}`);
    }
    // A keeper runs all the time, so the value is fresh when the Safe executes the loan.
    await run(argv`keeper --once`, "keeper");
    const { collateralAssets, owedAssets } = await loanOf(stage);
    if (collateralAssets === null) throw new Error("tranche A has no price to borrow at");
    const { markets } = stage.contracts;
    const loanBps = plot.loansBps[(await markets.queryFilter(markets.filters.Borrow(), 0)).length]!;
    const assets = (((collateralAssets * BigInt(loanBps)) / BPS - owedAssets) / ROUND_ASSETS) * ROUND_ASSETS;
    await act("investor", argv`invest borrow --amount ${decimalOf(assets)}`);
    await tell(
      "investor",
      `borrows $${dollarText(assets)} against shares that are valued at $${dollarText(collateralAssets)}`,
    );
    // The first whole hour after the loan is reported at its end, as oracles do.
    await stage.pass(2 * HOUR_SEC);
  },

  async bidder(stage: Stage) {
    await admit(stage, "buyer");
    await stage.tell("buyer", "gets a credential, so that it can bid for the lot");
  },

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
    if ((await stage.contracts.markets.claimableIncome(marketOf(stage).params, stage.addressOf("investor"))) > 0n)
      await stage.act("investor", argv`invest claim-income`);
    for (const depositor of DEPOSITORS) await takeDeposit(stage, depositor);
  },
};
