import { collect, owedAssets } from "../../model/market.ts";
import { readInPages } from "../../protocol/pages.ts";
import { trial } from "../../protocol/contracts.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { hintedEvents } from "../../protocol/searches.ts";
import { stepOf, type ActionContext, type CallStep, type Plan } from "../action.ts";
import { amount, change, figureText, sentence } from "../figures.ts";
import { walletEffect, type Holding } from "../stablecoin/wallet.ts";
import { findBorrowers } from "./borrowers.ts";
import { findMarginAssets } from "./marketFigures.ts";
import type { MarketNow, MarketPlace } from "./marketNow.ts";
import { MARKET_TITLES } from "./markets.ts";

// How a depositor leaves a market that winds up. The first `collect` ends `withdraw` for all depositors, for good.

const WORDS = {
  collected: { en: "Collected so far", ja: "回収済みの額" },
  sweep: (borrower: string) =>
    sentence("Repay the loan of {0} with its shares' payments", "{0}の借入をその持分の分配金で返済する", borrower),
  windUp: {
    en: "This market is in its wind-up, so you collect your whole part of its cash. Your deposit stays, and gets its part of each later repayment. Collect again then; the order in which depositors come changes nobody's amount.",
    ja: "この市場は終了手続中のため、現金の持分相当額をすべて回収します。貸出は残り、今後の返済からも持分相当額を受け取れます。その際は再度回収してください。回収の順番によって金額は変わりません。",
  },
};

/** The sweeps that repay all loans and so end the wind-up, and the market after them; undefined if none can. */
export async function planLastSweeps(
  context: ActionContext,
  { id, params }: MarketPlace,
  now: MarketNow,
): Promise<(MarketNow & { readonly steps: CallStep[] }) | undefined> {
  const { markets, classToken } = context.contracts;
  const { totals } = now;
  // A market without debt winds up only because somebody has collected.
  if (totals.totalBorrowShares === 0n || now.position.collectedAssets > 0n) return undefined;
  const [book, unclaimedAssets] = await Promise.all([
    markets.incomeBook(params.collateralToken),
    classToken(params.collateralToken).claimableAssets(context.deployment.addresses.markets),
  ]);
  // This spares most depositors the search of events, which can take long.
  if (book.cashAssets + unclaimedAssets < totals.totalBorrowAssets) return undefined;
  // A collection needs no events and pays no less in the end, so a failed search must not stop it.
  const borrowers = await hintedEvents(context, markets, markets.filters.Collect(id))
    .then((collections) => (collections.length > 0 ? undefined : findBorrowers(context, id)))
    .catch(() => undefined);
  if (borrowers === undefined) return undefined;
  const areRepaid = await readInPages(borrowers, async (borrower) => {
    const [{ borrowShares }, incomeAssets, swept] = await Promise.all([
      markets.position(id, borrower),
      markets.claimableIncome(params, borrower),
      trial(markets.repayFromIncome.staticCall(params, borrower)),
    ]);
    const debtAssets = owedAssets(totals, borrowShares);
    const hasRoom = incomeAssets >= debtAssets + findMarginAssets(context, debtAssets);
    return hasRoom && !(swept instanceof Refusal) && swept.shares === borrowShares;
  });
  if (areRepaid.includes(false)) return undefined;
  const steps = borrowers.map((one) =>
    stepOf(WORDS.sweep(one), markets.repayFromIncome.populateTransaction(params, one)),
  );
  return {
    ...now,
    totals: { ...totals, totalBorrowAssets: 0n, totalBorrowShares: 0n },
    state: { ...now.state, isWindingUp: false },
    steps: await Promise.all(steps),
  };
}

/** Collects all that a deposit can. The contract takes no amount, so `asked` is only the least that the user expects. */
export async function planCollection(
  { contracts, account }: ActionContext,
  { id, params }: MarketPlace,
  { totals, position, state }: MarketNow,
  cash: Holding,
  asked: bigint | "all",
): Promise<Plan> {
  demand(position.supplyShares > 0n && asked !== 0n, "Market_NotOneAmount", { assets: 0n, shares: 0n });
  const { movedAssets, position: after } = collect(totals, position, state);
  const money = figureText(amount(movedAssets, cash));
  demand(movedAssets >= (asked === "all" ? 1n : asked), "Invest_NotCollectable", {
    en: `This market is in its wind-up, and you can collect only ${money} now. Choose at most that, or try again after the next repayment.`,
    ja: `この市場は終了手続中で、現在回収できるのは${money}だけです。これ以下の金額にするか、次の返済の後にお試しください。`,
  });
  const call = contracts.markets.collect.populateTransaction(params, account, account);
  return {
    heading: MARKET_TITLES.collect,
    steps: [await stepOf(MARKET_TITLES.collect, call)],
    effects: [
      walletEffect(cash, movedAssets),
      { label: WORDS.collected, ...change(position.collectedAssets, movedAssets, cash) },
    ],
    warnings: [WORDS.windUp],
    preview: { verb: "collect", market: id, movedAssets, collectedAfterAssets: after.collectedAssets },
  };
}
