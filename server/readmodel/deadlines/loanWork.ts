import { DUST_PARTS } from "../../actions/due/call.ts";
import { inTurn, type View } from "../../chain/events.ts";
import { owedAssets } from "../../model/market.ts";
import { min, sum } from "../../protocol/bigints.ts";
import { trial, type Contracts } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { classesOf } from "../facility/deals.ts";
import { marketBookOf, marketIds, type MarketBook } from "../markets/books.ts";
import { findUnswept } from "../markets/unswept.ts";
import { ALL } from "../pages.ts";
import type { Tokens } from "../tokens.ts";

// What anyone can do for the loans of a market, and has not done. The list of deadlines is public, so it names no borrower.

/** An amount of several loans, and since when the oldest has waited. */
export interface Waiting {
  readonly assets: bigint;
  readonly sinceAt: number;
}

export interface LoanWork {
  readonly id: string;
  readonly facility: string;
  readonly asset: string;
  /** Held money that can be paid out or taken back, or that only waits for somebody to show life. */
  readonly held: Waiting | undefined;
  /** Income of posted shares that can repay debt. */
  readonly unswept: Waiting | undefined;
}

/** Also of facilities that have closed, whose last payments still repay loans. */
export async function readLoanWork(view: View, contracts: Contracts, tokens: Tokens): Promise<LoanWork[]> {
  const classes = await classesOf(view.db);
  const found = await inTurn(await marketIds(view.db, { limit: ALL }), async (id): Promise<LoanWork[]> => {
    const book = (await marketBookOf(view.db, id, false))!;
    const { facility, asset } = classes.get(book.params.collateralToken) ?? {};
    if (facility === undefined || asset === undefined) return [];
    const [held, unswept] = [await findHeld(contracts, book), await findIncome(view, contracts, book)];
    const dustAssets = 10n ** BigInt((await tokens.factsOf(asset, view.head)).decimalCount) / DUST_PARTS;
    return [{ id, facility, asset, held: addUp(held, dustAssets), unswept: addUp(unswept, dustAssets) }];
  });
  return found.flat();
}

async function findHeld({ markets }: Contracts, { params, positions }: MarketBook): Promise<Waiting[]> {
  const held = [...positions.values()].filter(({ heldAssets }) => heldAssets > 0n);
  const answers = await Promise.all(held.map(({ account }) => trial(markets.settleLoan.staticCall(params, account))));
  return held
    .filter((_, place) => !(answers[place] instanceof Refusal) || answers[place].code === "Market_NotShownAlive")
    .map(({ heldAssets, borrowedAt }) => ({ assets: heldAssets, sinceAt: Number(borrowedAt) }));
}

async function findIncome(view: View, { markets }: Contracts, book: MarketBook): Promise<Waiting[]> {
  const { id, params, positions, totals } = book;
  if (totals.totalBorrowShares === 0n) return [];
  const unswept = await findUnswept(view, id, params.collateralToken);
  const owing = [...positions.values()].filter(
    ({ account, borrowShares }) => borrowShares > 0n && unswept.has(account),
  );
  const waiting = await Promise.all(
    owing.map(async ({ account, borrowShares, borrowedAt }) => ({
      assets: min(await markets.claimableIncome(params, account), owedAssets(totals, borrowShares)),
      // Income from before the loan had nothing to repay.
      sinceAt: Math.max(Number(unswept.get(account)!.sinceAt), Number(borrowedAt)),
    })),
  );
  return waiting;
}

/** The keeper pays no gas for dust, so that is never overdue. */
function addUp(all: readonly Waiting[], dustAssets: bigint): Waiting | undefined {
  const parts = all.filter(({ assets }) => assets > 0n && assets >= dustAssets);
  if (parts.length === 0) return undefined;
  return { assets: sum(parts.map(({ assets }) => assets)), sinceAt: Math.min(...parts.map(({ sinceAt }) => sinceAt)) };
}
