import { readMarketPrices, type MarketPrices } from "../../actions/lending/marketPrices.ts";
import { isError } from "ethers";

import {
  findDepositClaim,
  findDepositWorth,
  findMarketCash,
  findUnbackedDebt,
  isEarning,
} from "../../model/depositWorth.ts";
import type { Loan } from "../../model/loanCourse.ts";
import {
  accrued,
  findDepositCash,
  findHoldState,
  HOLD_SEC,
  measureLoan,
  owedAssets,
  PRICE_SCALE,
  utilizationWad,
  yearlyWad,
  type MarketState,
  type MarketTotals,
} from "../../model/market.ts";
import type { Liquidation, Market, MarketPoint, Position } from "../../schemas/markets.ts";
import { minus, sum } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { BPS, RAY, WAD, YEAR_SEC } from "../../protocol/units.ts";
import type { PageAfter, PageBefore } from "../pages.ts";
import { contractTotals, findIncome, type MarketBook, type PositionBook } from "./books.ts";
import type { ClassRow } from "../facility/deals.ts";

// Markets and positions: books from events, with the interest rate and the price that the contracts have at the block.

const RAY_PER_WAD = 10n ** 9n;
const WAD_PER_BPS = WAD / BPS;

/** A market at a block. */
export interface MarketNow extends MarketPrices {
  readonly contracts: Contracts;
  readonly book: MarketBook;
  /** Includes interest up to `nowAt`. */
  readonly totals: MarketTotals;
  readonly ratePerSecondWad: bigint;
  readonly rateAtTargetRay: bigint | null;
  readonly state: MarketState;
  /** The income for each posted share, with what the next call will book. */
  readonly perShareRay: bigint;
  /** The positions with debt. */
  readonly loans: readonly Loan[];
  /** Null if it is not known. */
  readonly unbackedAssets: bigint | null;
  readonly collectedAssets: bigint;
}

const textOf = (value: bigint | null) => (value === null ? null : String(value));

/** A contract's answer, or null if the call reverts or its answer cannot be decoded. */
export async function answerOrNull<T>(asked: Promise<T>): Promise<T | null> {
  try {
    return await asked;
  } catch (error) {
    if (isError(error, "CALL_EXCEPTION") || isError(error, "BAD_DATA")) return null;
    throw error;
  }
}

/** Adds to a market's books what only the contracts know: the interest rate and the price of the collateral. */
export async function marketNow(contracts: Contracts, book: MarketBook, nowAt: bigint): Promise<MarketNow> {
  const { params } = book;
  const markets = await contracts.markets.getAddress();
  const model = contracts.rateModel(params.irm);
  const adaptive = contracts.released?.rateModel(params.irm);
  const asked = { ...params, lltv: params.lltv };
  const [rate, rateAtTargetRay, prices, aliveAt, isWindingUp, perShareRay] = await Promise.all([
    answerOrNull(model.borrowRate.staticCall(asked, contractTotals(book), { from: markets })),
    adaptive === undefined ? null : answerOrNull(adaptive.rateAtTargetPerSecondRay(book.id)),
    readMarketPrices(contracts, params),
    // One market whose source lacks these views must not take the others' answers with it.
    book.isOlder ? 0n : answerOr(contracts.classPrice(params.oracle).aliveAt(), 0n),
    !book.isOlder && answerOr(contracts.markets.isWindingUp(params), book.hasCollected),
    book.isOlder ? 0n : readPerShareRay(contracts, markets, params.collateralToken),
  ]);
  const ratePerSecondWad = rate ?? book.accruals.at(-1)?.ratePerSecondWad ?? 0n;
  const elapsedSec = nowAt - book.lastUpdateAt;
  const totals = accrued(book.totals, ratePerSecondWad, elapsedSec, book.feeBps, book.hasCollected);
  const { isBorrowingPaused, isOlder } = book;
  const loans = listLoans(book, totals, perShareRay);
  return {
    ...prices,
    contracts,
    book,
    totals,
    ratePerSecondWad,
    rateAtTargetRay,
    state: { price: prices.price, lltvWad: params.lltv, nowAt, aliveAt, isBorrowingPaused, isWindingUp, isOlder },
    perShareRay,
    loans,
    unbackedAssets: findUnbackedDebt(loans, prices.sharePrice),
    collectedAssets: sum([...book.positions.values()].map(({ collectedAssets }) => collectedAssets)),
  };
}

async function readPerShareRay(contracts: Contracts, markets: string, token: string): Promise<bigint> {
  const [{ perShareRay, postedShares, unclaimedAssets }, claimableAssets] = await Promise.all([
    contracts.markets.incomeBook(token),
    contracts.classToken(token).claimableAssets(markets),
  ]);
  return postedShares === 0n
    ? perShareRay
    : perShareRay + (minus(claimableAssets, unclaimedAssets) * RAY) / postedShares;
}

/** The positions with debt. In an older market their income does not count, because a borrower can take it out first. */
export function listLoans(book: MarketBook, totals: MarketTotals, perShareRay = book.perShareRay): Loan[] {
  return [...book.positions.values()]
    .filter(({ borrowShares }) => borrowShares > 0n)
    .map((position) => describeLoan(position, totals, perShareRay));
}

export function describeLoan(position: PositionBook, totals: MarketTotals, perShareRay: bigint): Loan {
  const { borrowShares, collateralShares, heldAssets, borrowedAt } = position;
  const incomeAssets = findIncome(position, perShareRay);
  return { owedAssets: owedAssets(totals, borrowShares), collateralShares, incomeAssets, heldAssets, borrowedAt };
}

export function shownMarket(
  now: MarketNow,
  paysIncome: boolean,
  classOf: ClassRow | undefined,
  isInDeployment: boolean,
): Market {
  const { book, totals, ratePerSecondWad, rateAtTargetRay, state, unbackedAssets } = now;
  const { params } = book;
  const usedWad = utilizationWad(totals);
  const lentWad = (((ratePerSecondWad * usedWad) / WAD) * (BPS - book.feeBps)) / BPS;
  const positions = [...book.positions.values()];
  const cashAssets = findMarketCash(totals, now.collectedAssets);
  const backedAssets = unbackedAssets === null ? null : minus(totals.totalBorrowAssets, unbackedAssets);
  return {
    id: book.id,
    params: { ...params, lltv: String(params.lltv) },
    facility: classOf?.facility ?? null,
    classIndex: classOf?.classIndex ?? null,
    symbol: classOf?.symbol ?? "",
    createdAt: String(book.createdAt),
    totalSupplyAssets: String(totals.totalSupplyAssets),
    totalSupplyShares: String(totals.totalSupplyShares),
    totalBorrowAssets: String(totals.totalBorrowAssets),
    totalBorrowShares: String(totals.totalBorrowShares),
    totalCollateralShares: String(book.collateralShares),
    cashAssets: String(cashAssets),
    heldAssets: String(sum(positions.map(({ heldAssets }) => heldAssets))),
    collectedAssets: String(now.collectedAssets),
    backedAssets: textOf(backedAssets),
    worthAssets: backedAssets === null ? null : String(cashAssets + backedAssets),
    lastUpdateAt: String(book.lastUpdateAt),
    utilizationBps: Number(usedWad / WAD_PER_BPS),
    borrowRateBps: yearlyBps(ratePerSecondWad),
    supplyRateBps: isEarning(totals, unbackedAssets, state.isWindingUp) ? yearlyBps(lentWad) : null,
    rateAtTargetBps: rateAtTargetRay === null ? null : Number((rateAtTargetRay * YEAR_SEC) / RAY_PER_WAD / WAD_PER_BPS),
    feeBps: Number(book.feeBps),
    isBorrowingPaused: book.isBorrowingPaused,
    isWindingUp: state.isWindingUp,
    isOlder: book.isOlder,
    aliveAt: state.aliveAt === 0n ? null : String(state.aliveAt),
    paysIncome,
    priceScaled: textOf(now.price),
    sharePriceScaled: textOf(now.sharePrice),
    ...(now.blocklistedAccount !== undefined && { blocklistedAccount: now.blocklistedAccount }),
    supplierCount: positions.filter(({ supplyShares }) => supplyShares > 0n).length,
    borrowerCount: positions.filter(({ borrowShares }) => borrowShares > 0n).length,
    badDebtAssets: String(book.badDebtAssets),
    isInDeployment,
  };
}

export function yearlyBps(ratePerSecondWad: bigint): number {
  return Number(yearlyWad(ratePerSecondWad) / WAD_PER_BPS);
}

export async function shownPosition(now: MarketNow, position: PositionBook): Promise<Position> {
  const { book, totals, state, sharePrice } = now;
  const { collateralShares, heldAssets, borrowedAt } = position;
  const limit = measureLoan(totals, position, state);
  const holdState = findHoldState(totals, position, state);
  return {
    marketId: book.id,
    positionIndex: position.positionIndex,
    account: position.account,
    supplyShares: String(position.supplyShares),
    supplyAssets: textOf(findDepositWorth(totals, position, now.unbackedAssets)),
    claimAssets: String(findDepositClaim(totals, position)),
    cashAssets: String(findDepositCash(totals, position, state)),
    collectedAssets: String(position.collectedAssets),
    borrowShares: String(position.borrowShares),
    borrowAssets: String(limit.owedAssets),
    collateralShares: String(collateralShares),
    collateralAssets: sharePrice === null ? null : String((collateralShares * sharePrice) / PRICE_SCALE),
    maxBorrowAssets: textOf(limit.maxAssets),
    incomeAssets: String(await readIncome(now, position)),
    held: holdState && {
      assets: String(heldAssets),
      borrowedAt: String(borrowedAt),
      untilAt: String(borrowedAt + HOLD_SEC),
      isShownAlive: state.aliveAt >= borrowedAt,
      state: holdState,
    },
  };
}

async function readIncome({ contracts, book, perShareRay }: MarketNow, position: PositionBook): Promise<bigint> {
  if (!book.isOlder) return findIncome(position, perShareRay);
  if (position.collateralShares + position.borrowShares === 0n) return 0n;
  return (await answerOrNull(contracts.markets.claimableIncome(book.params, position.account))) ?? 0n;
}

/** Whether a position holds anything. Held money and income stay in a market after the debt and the shares have left it. */
export function isOpen(position: PositionBook): boolean {
  const { supplyShares, borrowShares, collateralShares, heldAssets, creditedAssets } = position;
  return [supplyShares, borrowShares, collateralShares, heldAssets, creditedAssets].some((amount) => amount > 0n);
}

/** Positions that hold anything, in the order in which they were opened. */
export function openPositions(book: MarketBook, { limit, after }: PageAfter<bigint>): PositionBook[] {
  return [...book.positions.values()]
    .slice(after === undefined ? 0 : Number(after) + 1)
    .filter(isOpen)
    .slice(0, limit);
}

/** The accruals of a market, the newest first, by eventId. */
export function pointsOf(book: MarketBook, page: PageBefore<bigint>): MarketPoint[] {
  return newest(book.accruals, page).map((accrual) => ({
    eventId: String(accrual.eventId),
    accruedAt: String(accrual.at),
    borrowRateBps: yearlyBps(accrual.ratePerSecondWad),
    interestAssets: String(accrual.interestAssets),
    totalSupplyAssets: String(accrual.totalSupplyAssets),
    totalBorrowAssets: String(accrual.totalBorrowAssets),
    utilizationBps: Number(utilizationWad(accrual) / WAD_PER_BPS),
  }));
}

/** The liquidations of a market, the newest first, by eventId. */
export function liquidationsOf(book: MarketBook, page: PageBefore<bigint>): Liquidation[] {
  return newest(book.liquidations, page).map(({ eventId, at, ...done }) => ({
    ...done,
    eventId: String(eventId),
    marketId: book.id,
    liquidatedAt: String(at),
  }));
}

function newest<T extends { readonly eventId: bigint }>(
  items: readonly T[],
  { limit, before }: PageBefore<bigint>,
): T[] {
  return items
    .filter(({ eventId }) => before === undefined || eventId < before)
    .toReversed()
    .slice(0, limit);
}
