import { isError } from "ethers";

import {
  bonusWad,
  fullBonusWad,
  isFlagged,
  isUnhealthy,
  rangeOf,
  saleOf,
  type Flag,
  type SourcePrices,
} from "../../model/liquidation.ts";
import { accrued, healthOf, suppliedAssets, utilizationWad, yearlyWad, type MarketTotals } from "../../model/market.ts";
import { isOlder } from "../../older/marks.ts";
import type { Liquidation, Market, MarketPoint, Position } from "../../schemas/markets.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { collateralPrices, findBlocklisting, flagOf, pricesFor } from "../../protocol/financing/collateralSale.ts";
import { BPS, WAD, YEAR_SEC } from "../../protocol/units.ts";
import { placeOf } from "../eventIds.ts";
import { ALL, type PageAfter, type PageBefore } from "../pages.ts";
import { contractTotals, type MarketBook, type PositionBook } from "./books.ts";
import type { ClassRow } from "../facility/deals.ts";

// Markets and positions: books from events, with the interest rate and the price that the contracts have at the block.

const RAY_PER_WAD = 10n ** 9n;
const WAD_PER_BPS = WAD / BPS;

/** A market at a block. */
export interface MarketNow {
  readonly book: MarketBook;
  /** Includes interest up to `nowAt`. */
  readonly totals: MarketTotals;
  readonly ratePerSecondWad: bigint;
  readonly rateAtTargetRay: bigint | null;
  readonly price: bigint | null;
  /** The account whose blocklisting is the cause of a missing price. */
  readonly blocklistedAccount?: string | undefined;
  readonly nowAt: bigint;
  readonly takesBids: boolean;
  /** The prices by which collateral is sold. They are read once, and only if a position needs them. */
  readonly salePrices: () => Promise<SourcePrices | null>;
}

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
  const [rate, rateAtTargetRay, price, isOlderMarket] = await Promise.all([
    answerOrNull(model.borrowRate.staticCall(asked, contractTotals(book), { from: markets })),
    adaptive === undefined ? null : answerOrNull(adaptive.rateAtTargetPerSecondRay(book.id)),
    answerOrNull(contracts.classPrice(params.oracle).price()),
    isOlder("markets", contracts.markets),
  ]);
  const ratePerSecondWad = rate ?? book.accruals.at(-1)?.ratePerSecondWad ?? 0n;
  const elapsedSec = nowAt - book.lastUpdateAt;
  const totals = accrued(book.totals, ratePerSecondWad, elapsedSec, book.feeBps);
  let prices: Promise<SourcePrices | null> | undefined;
  return {
    book,
    totals,
    ratePerSecondWad,
    rateAtTargetRay,
    price: price === 0n ? null : price,
    blocklistedAccount: price === null ? await findBlocklisting(contracts, params.oracle) : undefined,
    nowAt,
    takesBids: !isOlderMarket,
    salePrices: () => (prices ??= collateralPrices(contracts, params)),
  };
}

export function shownMarket(
  now: MarketNow,
  paysIncome: boolean,
  classOf: ClassRow | undefined,
  isInDeployment: boolean,
): Market {
  const { book, totals, ratePerSecondWad, rateAtTargetRay } = now;
  const { params } = book;
  const usedWad = utilizationWad(totals);
  const lentWad = (((ratePerSecondWad * usedWad) / WAD) * (BPS - book.feeBps)) / BPS;
  const positions = [...book.positions.values()];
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
    lastUpdateAt: String(book.lastUpdateAt),
    utilizationBps: Number(usedWad / WAD_PER_BPS),
    borrowRateBps: yearlyBps(ratePerSecondWad),
    supplyRateBps: yearlyBps(lentWad),
    rateAtTargetBps: rateAtTargetRay === null ? null : Number((rateAtTargetRay * YEAR_SEC) / RAY_PER_WAD / WAD_PER_BPS),
    feeBps: Number(book.feeBps),
    isBorrowingPaused: book.isBorrowingPaused,
    paysIncome,
    priceScaled: now.price === null ? null : String(now.price),
    ...(now.blocklistedAccount !== undefined && { blocklistedAccount: now.blocklistedAccount }),
    fullBonusWad: String(fullBonusWad(params.lltv)),
    supplierCount: positions.filter(({ supplyShares }) => supplyShares > 0n).length,
    borrowerCount: positions.filter(({ borrowShares }) => borrowShares > 0n).length,
    badDebtAssets: String(book.badDebtAssets),
    isInDeployment,
    takesBids: now.takesBids,
  };
}

export function yearlyBps(ratePerSecondWad: bigint): number {
  return Number(yearlyWad(ratePerSecondWad) / WAD_PER_BPS);
}

/** A position with its health and the claimable income of its collateral. */
export async function shownPosition(contracts: Contracts, now: MarketNow, position: PositionBook): Promise<Position> {
  const { book, totals, price, nowAt } = now;
  const { account, flaggedAt, collateralShares } = position;
  const health = healthOf(totals, position, { price, lltvWad: book.params.lltv });
  const incomeAssets =
    collateralShares === 0n && position.borrowShares === 0n
      ? 0n
      : await answerOrNull(contracts.markets.claimableIncome(book.params, account));
  const flag: Flag =
    now.takesBids && flaggedAt > 0n
      ? await flagOf(contracts, book.id, account)
      : { flaggedAt, steppedAt: flaggedAt, storedPrice: null };
  const prices = await pricesIfForSale(now, position);
  const text = (value: bigint | null) => (value === null ? null : String(value));
  return {
    marketId: book.id,
    positionIndex: position.positionIndex,
    account,
    supplyShares: String(position.supplyShares),
    supplyAssets: String(suppliedAssets(totals, position.supplyShares)),
    borrowShares: String(position.borrowShares),
    borrowAssets: String(health.owedAssets),
    collateralShares: String(collateralShares),
    collateralAssets: text(health.collateralAssets),
    maxBorrowAssets: text(health.maxAssets),
    healthWad: text(health.healthWad),
    incomeAssets: String(incomeAssets ?? 0n),
    flaggedAt: isFlagged(flag.flaggedAt, nowAt, flag.steppedAt) ? String(flaggedAt) : null,
    liquidationBonusWad: String(bonusWad(book.params.lltv, flag.flaggedAt, nowAt, flag.steppedAt)),
    ...(prices === null ? {} : { sale: shownSale(now, position, prices, flag) }),
  };
}

/** The prices by which a position's collateral is sold. Null unless it is unhealthy and its market takes bids. */
async function pricesIfForSale(now: MarketNow, position: PositionBook): Promise<SourcePrices | null> {
  const owesTooMuch = (price: bigint) => isUnhealthy(now.totals, position, price, now.book.params.lltv);
  if (!now.takesBids || !owesTooMuch(now.price ?? 0n)) return null;
  return await pricesFor(position.collateralShares, now.salePrices);
}

function shownSale({ book, totals, nowAt }: MarketNow, position: PositionBook, prices: SourcePrices, flag: Flag) {
  const range = rangeOf(prices, totals, position);
  const { askedPrice, paidPrice, leftStepCount, nextStepAt } = saleOf(range, book.params.lltv, flag, nowAt);
  const { block, logIndex } = placeOf(position.borrowEventId);
  return {
    askedScaled: String(askedPrice),
    paidScaled: String(paidPrice),
    leftStepCount,
    nextStepAt: nextStepAt === null ? null : String(nextStepAt),
    borrowBlockNumber: String(block),
    borrowLogIndex: logIndex,
  };
}

/** The positions whose collateral is for sale, in the order in which they were opened. */
export async function positionsForSale(now: MarketNow, page: PageAfter<bigint>): Promise<PositionBook[]> {
  const positions = openPositions(now.book, { ...page, limit: ALL });
  const prices = await Promise.all(positions.map((position) => pricesIfForSale(now, position)));
  return positions.filter((_, index) => prices[index] !== null).slice(0, page.limit);
}

/** Positions that hold anything, in the order in which they were opened. */
export function openPositions(book: MarketBook, { limit, after }: PageAfter<bigint>): PositionBook[] {
  return [...book.positions.values()]
    .filter(({ supplyShares, borrowShares, collateralShares }) => supplyShares + borrowShares + collateralShares > 0n)
    .filter(({ positionIndex }) => after === undefined || BigInt(positionIndex) > after)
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
