import { LRUCache } from "lru-cache";

import type { MarketTotals } from "../../model/market.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { BPS, RAY, WAD } from "../../protocol/units.ts";
import type { Db } from "../../store/db.ts";
import { eventSql, type EventArgs, type EventName } from "../../chain/eventFields.ts";
import { EVENT_ID, placeOf } from "../eventIds.ts";

// The books of a lending market, rebuilt by replaying its events.

export interface MarketParams {
  readonly loanToken: string;
  readonly collateralToken: string;
  readonly oracle: string;
  readonly irm: string;
  readonly lltv: bigint;
}

export interface PositionBook {
  readonly positionIndex: number;
  readonly account: string;
  supplyShares: bigint;
  borrowShares: bigint;
  collateralShares: bigint;
  heldAssets: bigint;
  borrowedAt: bigint;
  collectedAssets: bigint;
  /** The income of its shares when the market's `perShareRay` was this. Neither is kept in an older market. */
  creditedAssets: bigint;
  creditedRay: bigint;
}

/** An accrual, and the totals after it. */
export interface AccrualBook extends MarketTotals {
  readonly eventId: bigint;
  readonly at: bigint;
  readonly ratePerSecondWad: bigint;
  readonly interestAssets: bigint;
}

export interface LiquidationBook {
  readonly eventId: bigint;
  readonly at: bigint;
  readonly transactionHash: Hex;
  readonly liquidator: string;
  readonly borrower: string;
  readonly repaidAssets: string;
  readonly seizedShares: string;
  readonly badDebtAssets: string;
}

export interface MarketBook {
  readonly id: Hex;
  readonly params: MarketParams;
  readonly createdAt: bigint;
  readonly isOlder: boolean;
  /** As of the last accrual. */
  totals: MarketTotals;
  lastUpdateAt: bigint;
  feeBps: bigint;
  isBorrowingPaused: boolean;
  /** The first `Collect` makes a wind-up permanent, and ends the fee. */
  hasCollected: boolean;
  /** The income that was booked for each posted share so far. */
  perShareRay: bigint;
  /** What the borrower had held before the last `Borrow`. */
  heldBefore: Pick<PositionBook, "heldAssets" | "borrowedAt">;
  badDebtAssets: bigint;
  collateralShares: bigint;
  readonly positions: Map<string, PositionBook>;
  readonly accruals: AccrualBook[];
  readonly liquidations: LiquidationBook[];
  feeRecipient: string;
}

interface MarketEvent<Name extends EventName<"markets"> = EventName<"markets">> {
  readonly eventId: bigint;
  readonly at: bigint;
  readonly name: Name;
  readonly transactionHash: Hex;
  readonly args: EventArgs<"markets", Name>;
}

/** The ids of markets, sorted. With `collateralToken`, only markets with that collateral. */
export async function marketIds(
  db: Db,
  page: { readonly limit: number; readonly after?: Hex | undefined },
  collateralToken?: string,
  /** The only token that may be lent against each of these collaterals. */
  loanTokens: Readonly<Record<string, string>> = {},
  onlyIds?: readonly string[],
): Promise<Hex[]> {
  const created = eventSql("markets", "CreateMarket", "e");
  const id = created.text("id");
  const { rows } = await db.query<{ id: Hex }>(
    `select ${id} id from events e where ${created.is}
       and ($1::text is null or ${id} > $1) and ($2::text is null or ${created.text("params.collateralToken")} = $2)
       and ($4::jsonb ->> (${created.text("params.collateralToken")}) = ${created.text("params.loanToken")}) is not false
       and ($5::text[] is null or ${id} = any($5))
     order by ${id} limit $3`,
    [page.after ?? null, collateralToken ?? null, page.limit, JSON.stringify(loanTokens), onlyIds ?? null],
  );
  return rows.map(({ id }) => id);
}

/** Books after the block with this number and hash. Up to it, all markets together have `eventCount` events. */
interface KeptBook {
  readonly book: MarketBook;
  readonly eventCount: number;
  readonly block: bigint;
  readonly hash: Hex | null;
}

// Each payment date adds several events for every loan, so the newest books are kept, and only later events are read.
const keptBooks = new LRUCache<string, KeptBook>({ max: 256 });

/**
 * A market's books, now or after a block; undefined for one that was not created. `isOlder` is that of its system, whose
 * `Borrow` paid at once. Callers share the books, and must not change them.
 */
export async function marketBookOf(
  db: Db,
  id: Hex,
  isOlder: boolean,
  lastBlock?: bigint,
): Promise<MarketBook | undefined> {
  const key = `${id} ${isOlder}`;
  const kept = keptBooks.get(key);
  const isKept = kept !== undefined && kept.block <= (lastBlock ?? kept.block) && (await isStillTrue(db, kept));
  const start = isKept ? kept : await openBook(db, id, isOlder, lastBlock);
  if (start === undefined) return undefined;
  const creation = eventSql("markets", "CreateMarket", "e");
  const recipientSet = eventSql("markets", "SetFeeRecipient", "e");
  const booked = eventSql("markets", "BookIncome", "e");
  // The other events of a market have its `id` too.
  const { rows } = await db.query<MarketEvent & { hash: Hex }>(
    `select ${EVENT_ID} "eventId", b.time at, b.hash, e.name, e.tx_hash "transactionHash", e.args
     from events e join blocks b on b.number = e.block
     where e.contract = 'markets' and e.block > $3 and ($4::int8 is null or e.block <= $4)
       and (${creation.text("id")} = $1 or ${recipientSet.is} or ${booked.is} and ${booked.text("collateralToken")} = $2)
     order by e.block, e.log_index`,
    [id, start.book.params.collateralToken, start.block, lastBlock ?? null],
  );
  const last = rows.at(-1);
  if (last === undefined) return start.book;
  const book = copyBook(start.book);
  for (const event of rows) enter(book, event);
  if (lastBlock !== undefined) return book;
  const { block } = placeOf(last.eventId);
  const eventCount = start.eventCount + (await countEvents(db, start.block, block));
  keptBooks.set(key, { book, eventCount, block, hash: last.hash });
  return book;
}

/** False after a reorganisation, and after the follower has added an event that a node had left out. */
async function isStillTrue(db: Db, { eventCount, block, hash }: KeptBook): Promise<boolean> {
  const { rows } = await db.query<{ hash: Hex }>("select hash from blocks where number = $1", [block]);
  return rows[0]?.hash === hash && (await countEvents(db, -1n, block)) === eventCount;
}

/** It counts the events of all markets, because that needs only an index. */
async function countEvents(db: Db, afterBlock: bigint, lastBlock: bigint): Promise<number> {
  const { rows } = await db.query<{ count: number }>(
    "select count(*)::int4 count from events where contract = 'markets' and block > $1 and block <= $2",
    [afterBlock, lastBlock],
  );
  return rows[0]!.count;
}

function copyBook(book: MarketBook): MarketBook {
  return {
    ...book,
    positions: new Map([...book.positions].map(([account, position]) => [account, { ...position }])),
    accruals: [...book.accruals],
    liquidations: [...book.liquidations],
  };
}

async function openBook(db: Db, id: Hex, isOlder: boolean, lastBlock?: bigint): Promise<KeptBook | undefined> {
  const creation = eventSql("markets", "CreateMarket", "e");
  const { rows } = await db.query<{ at: bigint; params: EventArgs<"markets", "CreateMarket">["params"] }>(
    `select b.time at, ${creation.json("params")} params from events e join blocks b on b.number = e.block
     where ${creation.is} and ${creation.text("id")} = $1 and ($2::int8 is null or e.block <= $2)`,
    [id, lastBlock ?? null],
  );
  if (rows[0] === undefined) return undefined;
  const { at, params } = rows[0];
  const book: MarketBook = {
    id,
    createdAt: at,
    isOlder,
    lastUpdateAt: at,
    feeBps: 0n,
    isBorrowingPaused: false,
    hasCollected: false,
    perShareRay: 0n,
    heldBefore: { heldAssets: 0n, borrowedAt: 0n },
    params: {
      loanToken: params.loanToken,
      collateralToken: params.collateralToken,
      oracle: params.oracle,
      irm: params.irm,
      lltv: BigInt(params.lltv),
    },
    totals: { totalSupplyAssets: 0n, totalSupplyShares: 0n, totalBorrowAssets: 0n, totalBorrowShares: 0n },
    badDebtAssets: 0n,
    collateralShares: 0n,
    positions: new Map(),
    accruals: [],
    liquidations: [],
    feeRecipient: "",
  };
  return { book, eventCount: 0, block: -1n, hash: null };
}

/** The income of a position that waits in the market, once `perShareRay` is booked for each posted share. */
export function findIncome(
  { creditedAssets, creditedRay, collateralShares }: PositionBook,
  perShareRay: bigint,
): bigint {
  return creditedAssets + (collateralShares * (perShareRay - creditedRay)) / RAY;
}

/** The position of an account, with its income up to now, as the contract credits it before shares or income move. */
function credit(book: MarketBook, account: string): PositionBook {
  const position = positionOf(book, account);
  position.creditedAssets = findIncome(position, book.perShareRay);
  position.creditedRay = book.perShareRay;
  return position;
}

function enter<Name extends EventName<"markets">>(book: MarketBook, event: MarketEvent<Name>): void {
  ENTRIES[event.name]?.(book, event);
}

function positionOf({ positions }: MarketBook, account: string): PositionBook {
  const known = positions.get(account);
  if (known !== undefined) return known;
  const position: PositionBook = {
    positionIndex: positions.size,
    account,
    supplyShares: 0n,
    borrowShares: 0n,
    collateralShares: 0n,
    heldAssets: 0n,
    borrowedAt: 0n,
    collectedAssets: 0n,
    creditedAssets: 0n,
    creditedRay: 0n,
  };
  positions.set(account, position);
  return position;
}

function move(book: MarketBook, change: Partial<MarketTotals>): void {
  const add = (name: keyof MarketTotals) => {
    const sum = book.totals[name] + (change[name] ?? 0n);
    return sum > 0n ? sum : 0n; // repaid assets are rounded up, so the last repayment may exceed the total by one
  };
  book.totals = {
    totalSupplyAssets: add("totalSupplyAssets"),
    totalSupplyShares: add("totalSupplyShares"),
    totalBorrowAssets: add("totalBorrowAssets"),
    totalBorrowShares: add("totalBorrowShares"),
  };
}

function supply(sign: bigint) {
  return (book: MarketBook, { args }: MarketEvent<"Supply" | "Withdraw">) => {
    const [assets, shares] = [sign * BigInt(args.assets), sign * BigInt(args.shares)];
    move(book, { totalSupplyAssets: assets, totalSupplyShares: shares });
    positionOf(book, args.onBehalf).supplyShares += shares;
  };
}

function debt(sign: bigint) {
  return (book: MarketBook, { args }: MarketEvent<"Borrow" | "Repay">) => {
    const [assets, shares] = [sign * BigInt(args.assets), sign * BigInt(args.shares)];
    move(book, { totalBorrowAssets: assets, totalBorrowShares: shares });
    positionOf(book, args.onBehalf).borrowShares += shares;
  };
}

function collateral(sign: bigint) {
  return (book: MarketBook, { args }: MarketEvent<"SupplyCollateral" | "WithdrawCollateral">) => {
    const shares = sign * BigInt(args.collateralShares);
    credit(book, args.onBehalf).collateralShares += shares;
    book.collateralShares += shares;
  };
}

const ENTRIES: { [Name in EventName<"markets">]?: (book: MarketBook, event: MarketEvent<Name>) => void } = {
  AccrueInterest(book, { eventId, at, args }) {
    const interestAssets = BigInt(args.interestAssets);
    const feeShares = BigInt(args.feeShares);
    move(book, {
      totalSupplyAssets: interestAssets,
      totalBorrowAssets: interestAssets,
      totalSupplyShares: feeShares,
    });
    if (feeShares > 0n) positionOf(book, book.feeRecipient).supplyShares += feeShares;
    book.lastUpdateAt = at;
    const ratePerSecondWad = BigInt(args.ratePerSecondWad);
    book.accruals.push({ eventId, at, ratePerSecondWad, interestAssets, ...book.totals });
  },
  SetFee: (book, { args }) => (book.feeBps = BigInt(args.feeBps)),
  SetFeeRecipient: (book, { args }) => (book.feeRecipient = args.feeRecipient),
  PauseBorrowing: (book) => (book.isBorrowingPaused = true),
  ResumeBorrowing: (book) => (book.isBorrowingPaused = false),
  Supply: supply(1n),
  Withdraw: supply(-1n),
  Borrow(book, event) {
    debt(1n)(book, event);
    if (book.isOlder) return;
    const position = positionOf(book, event.args.onBehalf);
    book.heldBefore = { heldAssets: position.heldAssets, borrowedAt: position.borrowedAt };
    position.heldAssets += BigInt(event.args.assets);
    position.borrowedAt = event.at;
  },
  PayOut: (book, { args }) => (positionOf(book, args.borrower).heldAssets -= BigInt(args.assets)),
  TakeBack: (book, { args }) => (positionOf(book, args.borrower).heldAssets -= BigInt(args.assets)),
  Collect(book, { args }) {
    book.hasCollected = true;
    positionOf(book, args.onBehalf).collectedAssets += BigInt(args.assets);
  },
  BookIncome(book, { args }) {
    if (!book.isOlder) book.perShareRay = BigInt(args.perShareRay);
  },
  TakeIncome(book, { args }) {
    if (!book.isOlder) credit(book, args.onBehalf).creditedAssets -= BigInt(args.assets);
  },
  Recover(book, { at, args }) {
    if (book.isOlder) return;
    const [lost, next] = [credit(book, args.lost), credit(book, args.successor)];
    // The `Borrow` just before this event only moved the debt.
    next.heldAssets = book.heldBefore.heldAssets + lost.heldAssets;
    next.borrowedAt = lost.heldAssets === 0n ? book.heldBefore.borrowedAt : at;
    next.creditedAssets += lost.creditedAssets;
    [lost.heldAssets, lost.creditedAssets] = [0n, 0n];
  },
  Repay: debt(-1n),
  SupplyCollateral: collateral(1n),
  WithdrawCollateral: collateral(-1n),
  Liquidate(book, { eventId, at, transactionHash, args }) {
    const position = positionOf(book, args.borrower);
    const repaidShares = BigInt(args.repaidShares);
    const badDebtShares = BigInt(args.badDebtShares);
    const badDebtAssets = BigInt(args.badDebtAssets);
    const seizedShares = BigInt(args.seizedCollateralShares);
    move(book, { totalBorrowAssets: -BigInt(args.repaidAssets), totalBorrowShares: -repaidShares });
    move(book, {
      totalBorrowAssets: -badDebtAssets,
      totalBorrowShares: -badDebtShares,
      totalSupplyAssets: -badDebtAssets,
    });
    position.borrowShares -= repaidShares + badDebtShares;
    position.collateralShares -= seizedShares;
    book.collateralShares -= seizedShares;
    book.badDebtAssets += badDebtAssets;
    book.liquidations.push({
      eventId,
      at,
      transactionHash,
      liquidator: args.caller,
      borrower: position.account,
      repaidAssets: args.repaidAssets,
      seizedShares: String(seizedShares),
      badDebtAssets: String(badDebtAssets),
    });
  },
};

/** A market's totals in the form that contracts take. */
export function contractTotals({ totals, lastUpdateAt, feeBps }: MarketBook) {
  return { ...totals, lastUpdateAt, feeWad: (WAD * feeBps) / BPS };
}
