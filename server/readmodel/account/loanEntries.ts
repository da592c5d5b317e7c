import { acquire, dispose, openBasis, type Basis } from "../../model/basis.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { eventSql, type EventArgs, type NamedEvent } from "../../chain/eventFields.ts";
import { inTurn, type View } from "../../chain/events.ts";
import { answerOrNull } from "../markets/markets.ts";
import type { Tokens } from "../tokens.ts";
import { NO_FIGURES, type Entry } from "./entries.ts";
import { readLedgerEvents } from "./ledgerEvents.ts";

// What an account lent and borrowed. Interest counts when money moves: it is what a withdrawal or a repayment has more
// than the average cost of its shares.

const NAMES = ["Supply", "Withdraw", "Borrow", "Repay"] as const;

type LoanEvent = NamedEvent<"markets", (typeof NAMES)[number] | "Liquidate"> & {
  readonly block: bigint;
  readonly logIndex: number;
  readonly at: bigint;
  readonly transactionHash: Hex;
  readonly params: EventArgs<"markets", "CreateMarket">["params"];
  /** The event only passes a lost wallet's debt to its successor, so no money moves. */
  readonly isRecovery: boolean;
};

/** What an account lent to one market and what it owes there, each at its cost. */
interface Loans {
  readonly lent: Basis;
  readonly owed: Basis;
}

type Figures = Pick<Entry, "kind" | "assets"> & Partial<Pick<Entry, "incomeAssets" | "gainAssets">>;

/** The entries of an account in all lending markets. A market whose loan token does not answer is left out. */
export async function loanEntriesOf(
  { db, head }: View,
  tokens: Tokens,
  account: string,
  asset: string,
): Promise<Entry[]> {
  const moved = eventSql("markets", NAMES, "e");
  const liquidated = eventSql("markets", "Liquidate", "e");
  const created = eventSql("markets", "CreateMarket", "m");
  const recovered = eventSql("markets", "Recover", "r");
  const isOwn = `(${moved.is} and ${moved.text("onBehalf")} = $1 or ${liquidated.is} and ${liquidated.text("borrower")} = $1)
    and e.block <= $2`;
  const rows = await readLedgerEvents<LoanEvent>(
    db,
    `select e.block, e.log_index "logIndex", b.time at, e.tx_hash "transactionHash", e.contract, e.name, e.args,
       ${created.json("params")} params,
       -- A recovery emits Repay, Borrow and Recover, one after the other.
       exists (select from events r where ${recovered.is} and r.block = e.block and r.tx_hash = e.tx_hash
         and r.log_index = e.log_index + case e.name when 'Repay' then 2 when 'Borrow' then 1 end) "isRecovery"
     from events e join blocks b on b.number = e.block
       join events m on ${created.is} and ${created.text("id")} = ${moved.text("id")}
          -- Anyone can open a market for a token that only calls itself USDC, and lend it in another's name.
     where ${isOwn} and (${created.text("params.loanToken")} = $3 or ${moved.text("id")} in (
       select ${moved.text("id")} from events e
       where ${isOwn} and (e.name in ('Borrow', 'Withdraw') or ${moved.text("caller")} = $1)))
     order by e.block, e.log_index`,
    [account, head.number, asset],
  );
  const markets = await inTurn([...Map.groupBy(rows, ({ args }) => args.id).values()], async (events) => {
    const { loanToken, collateralToken } = events[0]!.params;

    const coin = await answerOrNull(tokens.factsOf(loanToken, head));
    if (coin === null) return [];
    const token = (await answerOrNull(tokens.factsOf(collateralToken, head))) ?? { symbol: "", decimalCount: 0 };
    const loans = { lent: openBasis("average"), owed: openBasis("average") };
    return events.map((event): Entry => ({
      ...NO_FIGURES,
      ...figuresOf(loans, event),
      ...(event.isRecovery && { assets: 0n }),
      key: `${event.block}-${event.logIndex}-${event.name === "Liquidate" ? 2 : 0}`, // after the collateral's flows
      at: event.at,
      transactionHash: event.transactionHash,
      product: "Market",
      shareToken: null,
      asset: loanToken,
      coin,
      token,
    }));
  });
  return markets.flat();
}

function figuresOf({ lent, owed }: Loans, { name, args }: LoanEvent): Figures {
  if (name === "Liquidate") {
    const assets = BigInt(args.repaidAssets);
    const incomeAssets = dispose(owed, BigInt(args.repaidShares)) - assets;
    // Debt that the collateral did not cover is written off.
    return { kind: "Liquidated", assets: -assets, incomeAssets, gainAssets: dispose(owed, BigInt(args.badDebtShares)) };
  }
  const [assets, shares] = [BigInt(args.assets), BigInt(args.shares)];
  switch (name) {
    case "Supply":
      acquire(lent, shares, assets);
      return { kind: "Lent", assets: -assets };
    case "Withdraw":
      return { kind: "Withdrawn", assets, incomeAssets: assets - dispose(lent, shares) };
    case "Borrow":
      acquire(owed, shares, assets);
      return { kind: "Borrowed", assets };
    case "Repay":
      return { kind: "Repaid", assets: -assets, incomeAssets: dispose(owed, shares) - assets };
  }
}
