import { inTurn, settledBlock, type View } from "../../chain/events.ts";
import { accrued, owedAssets, suppliedAssets, type MarketTotals } from "../../model/market.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { marketBookOf, type MarketBook } from "../markets/books.ts";
import { answerOrNull, marketNow } from "../markets/markets.ts";
import type { TokenFacts, Tokens } from "../tokens.ts";
import { facilityLoansOf } from "./facilityLoans.ts";
import { marketsOf } from "./wealth.ts";

// What an account had lent and owed at the end of a year, with the interest until then. It is computed from events,
// because a node keeps past states only for a short time.

/** A deposit in a market, or a debt, which is negative. */
export interface ClosingLoan {
  readonly kind: "Lent" | "Borrowed" | "FacilityLoan";
  /** The symbol of the market's collateral, or the facility's name. */
  readonly name: string;
  /** The market's id, or the facility's address. */
  readonly place: string;
  readonly coin: TokenFacts;
  readonly assets: bigint;
}

interface ClosingOptions {
  readonly account: string;
  /** The first second after the year. If it has not come, the loans are those of now. */
  readonly untilAt: bigint;
  readonly tokens: Tokens;
  readonly contracts: Contracts;
  /** The tokens that count. Anyone can lend a false token in another account's name. */
  readonly assets: ReadonlySet<string>;
}

export async function closingLoansOf(now: View, options: ClosingOptions): Promise<ClosingLoan[]> {
  const { account, untilAt, tokens } = options;
  const isOver = now.head.time >= untilAt;
  const last = isOver ? await settledBlock(now.db, untilAt - 1n) : now.head;
  if (last === undefined) return [];
  const end = { db: now.db, head: isOver ? { ...last, time: untilAt } : last };
  const markets = (await marketsOf(now, account)).filter(({ params }) => options.assets.has(params.loanToken));
  const inMarkets = await inTurn(markets, async (book): Promise<ClosingLoan[]> => {
    const closed = isOver ? await marketBookOf(now.db, book.id, last.number) : book;
    const own = closed?.positions.get(account);
    if (closed === undefined || own === undefined) return [];
    const totals = await totalsAt(end.head.time, closed, book, options.contracts);
    const coin = await tokens.factsOf(book.params.loanToken, now.head);
    const name = (await answerOrNull(tokens.factsOf(book.params.collateralToken, now.head)))?.symbol ?? "";
    return [
      { kind: "Lent", name, place: book.id, coin, assets: suppliedAssets(totals, own.supplyShares) },
      { kind: "Borrowed", name, place: book.id, coin, assets: -owedAssets(totals, own.borrowShares) },
    ];
  });
  const facilityLoans = await facilityLoansOf(end, tokens, account, now.head);
  const onHardware = await inTurn(facilityLoans, async (loan): Promise<ClosingLoan> => ({
    kind: "FacilityLoan",
    name: loan.facilityName,
    place: loan.facility,
    coin: await tokens.factsOf(loan.asset, now.head),
    assets: -BigInt(loan.owedAssets),
  }));
  return [...inMarkets.flat(), ...onHardware].filter(({ assets }) => assets !== 0n);
}

/** A market's totals at a time. Its next accrual records the rate that applied; without one, the rate model has it. */
async function totalsAt(at: bigint, closed: MarketBook, book: MarketBook, contracts: Contracts): Promise<MarketTotals> {
  const next = book.accruals[closed.accruals.length];
  if (next === undefined) return (await marketNow(contracts, closed, at)).totals;
  return accrued(closed.totals, next.ratePerSecondWad, at - closed.lastUpdateAt, closed.feeBps);
}
