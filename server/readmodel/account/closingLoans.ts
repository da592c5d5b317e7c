import { inTurn, settledBlock, type View } from "../../chain/events.ts";
import { costOf } from "../../model/basis.ts";
import { accrued, findDepositCash, owedAssets, suppliedAssets, type MarketTotals } from "../../model/market.ts";
import { max } from "../../protocol/bigints.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { SCHEDULED_STATES } from "../../protocol/deal.ts";
import { booksOf } from "../facility/books.ts";
import { classesOf } from "../facility/deals.ts";
import { marketBookOf, type MarketBook } from "../markets/books.ts";
import { answerOrNull, marketNow } from "../markets/markets.ts";
import type { TokenFacts, Tokens } from "../tokens.ts";
import { facilityLoansOf } from "./facilityLoans.ts";
import type { LoanOwner } from "./loanEvents.ts";
import { readLoanLedgers } from "./loanLedgers.ts";
import { marketsOf } from "./wealth.ts";

// What an account had lent and owed at the end of a year, with the interest until then. It is computed from events,
// because a node keeps past states only for a short time.

/**
 * A deposit in a market, held money, or a debt, which is negative. A deposit in a wind-up counts at its remaining cost,
 * or with the cash that it can collect, because the market's totals have interest that nobody may pay.
 */
export interface ClosingLoan {
  readonly kind: "Lent" | "WindingUp" | "Held" | "Borrowed" | "FacilityLoan";
  /** The symbol of the market's collateral, or the facility's name. */
  readonly name: string;
  /** The market's id, or the facility's address. */
  readonly place: string;
  readonly coin: TokenFacts;
  readonly assets: bigint;
}

interface ClosingOptions extends LoanOwner {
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
  const markets = (await marketsOf(now, options)).filter(({ params }) => options.assets.has(params.loanToken));
  const ledgers = await readLoanLedgers(end, options);
  const inMarkets = await inTurn(markets, async (book): Promise<ClosingLoan[]> => {
    const closed = isOver ? await marketBookOf(now.db, book.id, book.isOlder, last.number) : book;
    const own = closed?.positions.get(account);
    if (closed === undefined || own === undefined) return [];
    const totals = await totalsAt(end.head.time, closed, book, options.contracts);
    const coin = await tokens.factsOf(book.params.loanToken, now.head);
    const name = (await answerOrNull(tokens.factsOf(book.params.collateralToken, now.head)))?.symbol ?? "";
    const row = (kind: ClosingLoan["kind"], assets: bigint) => ({ kind, name, place: book.id, coin, assets });
    const ledger = ledgers.find(({ id }) => id === book.id);
    const costAssets = ledger === undefined ? 0n : costOf(ledger.lent);
    const isWrittenOff = ledger !== undefined && ledger.unpaidAssets > 0n;
    return [
      !book.isOlder && (await isWindingUp(end, closed))
        ? row("WindingUp", max(costAssets, findDepositCash(totals, own, { isWindingUp: true })))
        : row("Lent", suppliedAssets(totals, own.supplyShares)),
      row("Held", own.heldAssets),
      row("Borrowed", -(isWrittenOff ? costOf(ledger.owed) : owedAssets(totals, own.borrowShares))),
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
  return accrued(closed.totals, next.ratePerSecondWad, at - closed.lastUpdateAt, closed.feeBps, closed.hasCollected);
}

/** `Markets.isWindingUp` at a past block. */
async function isWindingUp(view: View, { params, totals, hasCollected }: MarketBook): Promise<boolean> {
  const facility = (await classesOf(view.db)).get(params.collateralToken)?.facility;
  if (hasCollected || totals.totalBorrowShares === 0n || facility === undefined) return hasCollected;
  const { state, lotIds } = await booksOf(view, facility);
  return !SCHEDULED_STATES.includes(state) || lotIds.size === 0;
}
