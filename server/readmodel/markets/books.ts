import type { MarketTotals } from "../../model/market.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { BPS, WAD } from "../../protocol/units.ts";
import type { Db } from "../../store/db.ts";
import { eventSql, type EventArgs, type EventName } from "../../chain/eventFields.ts";
import { EVENT_ID } from "../eventIds.ts";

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
  /** 0 if the position is not flagged. */
  flaggedAt: bigint;
  /** The id of its last `Borrow` event; 0 without one. */
  borrowEventId: bigint;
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
  /** As of the last accrual. */
  totals: MarketTotals;
  lastUpdateAt: bigint;
  feeBps: bigint;
  isBorrowingPaused: boolean;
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

/** A market's books, now or after a block; undefined for one that was not created. */
export async function marketBookOf(db: Db, id: Hex, lastBlock?: bigint): Promise<MarketBook | undefined> {
  const creation = eventSql("markets", "CreateMarket", "e");
  const recipientSet = eventSql("markets", "SetFeeRecipient", "e");
  // The other events of a market have its `id` too.
  const { rows } = await db.query<MarketEvent & { params: EventArgs<"markets", "CreateMarket">["params"] | null }>(
    `select ${EVENT_ID} "eventId", b.time at, e.name, e.tx_hash "transactionHash", e.args,
       ${creation.json("params")} params
     from events e join blocks b on b.number = e.block
     where e.contract = 'markets' and (${creation.text("id")} = $1 or ${recipientSet.is})
       and ($2::int8 is null or e.block <= $2)
     order by e.block, e.log_index`,
    [id, lastBlock ?? null],
  );
  const created = rows.find(({ name }) => name === "CreateMarket");
  const params = created?.params;
  if (created === undefined || params === null || params === undefined) return undefined;
  const book: MarketBook = {
    id,
    createdAt: created.at,
    lastUpdateAt: created.at,
    feeBps: 0n,
    isBorrowingPaused: false,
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
  for (const event of rows) enter(book, event);
  return book;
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
    flaggedAt: 0n,
    borrowEventId: 0n,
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
    positionOf(book, args.onBehalf).collateralShares += shares;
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
    positionOf(book, event.args.onBehalf).borrowEventId = event.eventId;
  },
  Repay: debt(-1n),
  SupplyCollateral: collateral(1n),
  WithdrawCollateral: collateral(-1n),
  Flag: (book, { args }) => (positionOf(book, args.borrower).flaggedAt = BigInt(args.flaggedAt)),
  Unflag: (book, { args }) => (positionOf(book, args.borrower).flaggedAt = 0n),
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
