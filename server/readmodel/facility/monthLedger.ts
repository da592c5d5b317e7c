import { eventSql, type NamedEvent } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { min, minus } from "../../protocol/bigints.ts";
import { BOOKED_EVENTS, booksFrom, type Books } from "./books.ts";
import type { Created } from "./deals.ts";
import { FEES, INCOMES } from "./lotRents.ts";

// What moved a facility's accounts in a month, by replaying its events.

/** `collections` is the rent, without the principal account. */
export type Account = "escrow" | "collections" | "principal" | "reserve" | "trapped";
export type Balances = Readonly<Record<Account, bigint>>;

export type DatedEvent = NamedEvent<"facility"> & { readonly block: bigint; readonly at: bigint };

/** The books as a payment date found them. */
export interface DateRun {
  readonly block: bigint;
  readonly paidAt: bigint;
  readonly state: Books["state"];
  /** The classes whose interest an earlier date had left unpaid. */
  readonly behindIndexes: readonly number[];
  /** The start of its interest period; null for the closing payment, which has none. */
  readonly fromAt: bigint | null;
  /** Without what a shrinking reserve has moved to the principal account. */
  readonly reserveAssets: bigint;
  readonly trappedAssets: bigint;
  readonly refilledAssets: bigint;
}

/** Money that came or left apart from fees and payments to holders. What left is negative. */
export type CashMoves = Record<
  | "rent"
  | "raised"
  | "drawn"
  | "exitFees"
  | "damages"
  | "income"
  | "sales"
  | "lostLots"
  | "surplus"
  | "payOff"
  | "recourse",
  bigint
>;

/** Events that the report tells of, although they change no balance. */
const TOLD_EVENTS = ["AuctionStarted", "LotVacant", "DefaultDeclared", "OperatorPaid"];

export async function monthLedgerOf(view: View, created: Created, afterBlock: bigint) {
  const { rows } = await view.db.query<DatedEvent>(
    `select e.name, e.args, e.block, b.time at from events e join blocks b on b.number = e.block
     where e.address = $1 and e.name = any($2) and e.block <= $3 order by e.block, e.log_index`,
    [created.address, [...BOOKED_EVENTS, ...TOLD_EVENTS], view.head.number],
  );
  const inflows: Record<Account, bigint> = { escrow: 0n, collections: 0n, principal: 0n, reserve: 0n, trapped: 0n };
  let [start, end]: [Balances, Balances] = [{ ...inflows }, { ...inflows }];
  const runs: DateRun[] = [];
  let date = { fromAt: null as bigint | null, freedAssets: 0n, refilledAssets: 0n };
  const books = booksFrom(rows, (after, event) => {
    const { name, args, block, at } = event;
    if (name === "CoverTested") date.fromAt = after.periodStartAt;
    if (name === "ReserveFreed") date.freedAssets = BigInt(args.assets);
    if (name === "DeficiencyChanged") date.refilledAssets = BigInt(args.refilledAssets);
    if (name === "PaymentMade") {
      const { freedAssets, ...facts } = date;
      const kept = { reserveAssets: end.reserve - freedAssets, trappedAssets: end.trapped };
      runs.push({
        ...facts,
        ...kept,
        block,
        paidAt: at,
        state: after.state,
        behindIndexes: [...after.missedAt.keys()],
      });
      date = { fromAt: null, freedAssets: 0n, refilledAssets: 0n };
    }
    const before = end;
    end = balancesOf(after);
    if (block <= afterBlock) return void (start = end);
    // The rent's balance is wrong between the two events of a price, so its inflow is read from its own event.
    if (name === "Collected") inflows.collections += BigInt(args.rentAssets);
    for (const account of ["escrow", "principal", "reserve", "trapped"] as const)
      inflows[account] += minus(end[account], before[account]);
  });
  const ofMonth = rows.filter(({ block }) => block > afterBlock);
  const { priceAssets, ...own } = movesOf(ofMonth);
  const parts = await collectedPartsOf(view, created, afterBlock);
  // The leases count exit fees and damages as prices, like that of a lot which its lessee buys. Older ones count them as rent.
  const feeAssets = parts.exitFees + parts.damages;
  const pricedFeeAssets = min(feeAssets, priceAssets);
  const moves: CashMoves = {
    ...own,
    ...parts,
    rent: inflows.collections - parts.income - (feeAssets - pricedFeeAssets),
    sales: own.sales + priceAssets - pricedFeeAssets,
  };
  return { books, events: rows, runs, accounts: { start, inflows, end }, moves };
}

function balancesOf({ escrow, collections, principal, reserve, trapped }: Books): Balances {
  return { escrow, collections: collections - principal, principal, reserve, trapped };
}

/** `priceAssets` is what was collected from the leases as prices. */
function movesOf(events: readonly DatedEvent[]) {
  const moves = { raised: 0n, drawn: 0n, sales: 0n, lostLots: 0n, surplus: 0n, payOff: 0n, recourse: 0n };
  let priceAssets = 0n;
  for (const [place, { name, args }] of events.entries()) {
    if (name === "Subscribed") moves.raised += BigInt(args.assets);
    if (name === "Refunded") moves.raised -= BigInt(args.assets);
    if (name === "Drawn") moves.drawn -= BigInt(args.assets);
    if (name === "DrawsUndone") moves.drawn += BigInt(args.assets);
    if (name === "LotSold") moves.sales += BigInt(args.priceAssets);
    if (name === "Collected") priceAssets += BigInt(args.assets) - BigInt(args.rentAssets);
    if (name === "PrincipalBooked" && events[place + 1]?.name === "Collected") priceAssets -= BigInt(args.foundAssets);
    if (name === "LossSettled") moves.lostLots += BigInt(args.priceAssets);
    if (name === "SurplusBooked") moves.surplus += BigInt(args.assets);
    if (name === "PaidOff" || name === "Redeemed") moves.payOff += BigInt(args.priceAssets);
    if (name === "OperatorPaid") moves.recourse -= BigInt(args.assets);
  }
  return { ...moves, priceAssets };
}

/** What was collected for other things than the periods of leases. A collection takes all that was paid before it. */
async function collectedPartsOf({ db, head }: View, { address, settings }: Created, afterBlock: bigint) {
  const collected = eventSql("facility", "Collected", "k");
  const defaulted = eventSql("leases", "Defaulted", "d");
  const fee = eventSql("leases", "FeeInvoiced", "f");
  const isCollectedBy = (block: string) => `exists (select from events k where k.address = $1 and ${collected.is}
    and (k.block, k.log_index) > (part.block, part.log_index) and k.block <= ${block})`;
  const { rows } = await db.query<Pick<CashMoves, "exitFees" | "damages" | "income">>(
    `select coalesce(sum(assets) filter (where category is null and not is_damages), 0) "exitFees",
       coalesce(sum(assets) filter (where is_damages), 0) damages,
       coalesce(sum(assets) filter (where category is not null), 0) income
     from (select part.*, exists (select from events f join events d on ${defaulted.is}
           and ${defaulted.text("leaseId")} = ${fee.text("leaseId")} and (d.block, d.log_index) < (f.block, f.log_index)
         where f.block = part.invoice_block and f.log_index = part.invoice_log_index) is_damages
       from (${FEES} union all ${INCOMES}) part where ${isCollectedBy("$4")} and not ${isCollectedBy("$3")}) parts`,
    [address, settings.asset, afterBlock, head.number],
  );
  return rows[0]!;
}
