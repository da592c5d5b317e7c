import { eventSql, type EventArgs, type NamedEvent } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { readLedgerEvents } from "./ledgerEvents.ts";

// The events of an account's deposits and loans in the lending markets.

const ON_BEHALF = ["Supply", "Withdraw", "Collect", "Borrow", "Repay"] as const;
const OF_BORROWER = ["PayOut", "Liquidate"] as const;

/** Where and when something happened on the chain. */
export interface Place {
  readonly block: bigint;
  readonly logIndex: number;
  readonly at: bigint;
  readonly transactionHash: Hex;
}

export type LoanEvent = NamedEvent<"markets", (typeof ON_BEHALF | typeof OF_BORROWER)[number]> &
  Place & {
    readonly params: EventArgs<"markets", "CreateMarket">["params"];
    /** The lost wallet, if the event only passes its debt to its successor. No money moves then. */
    readonly lost: string | null;
    /** The event is a repayment with held money. */
    readonly isTakenBack: boolean;
  };

export interface LoanOwner {
  readonly account: string;
  readonly addresses: Pick<Addresses, "asset" | "vault">;
}

/** In the order of the chain. */
export async function readLoanEvents({ db, head }: View, { account, addresses }: LoanOwner): Promise<LoanEvent[]> {
  const moved = eventSql("markets", ON_BEHALF, "e");
  const settled = eventSql("markets", OF_BORROWER, "e");
  const created = eventSql("markets", "CreateMarket", "m");
  const recovered = eventSql("markets", "Recover", "r");
  const takenBack = eventSql("markets", "TakeBack", "r");
  const isOwn = `(${moved.is} and ${moved.text("onBehalf")} = $1 or ${settled.is} and ${settled.text("borrower")} = $1)
    and e.block <= $2`;
  const follows = "r.block = e.block and r.tx_hash = e.tx_hash and r.log_index = e.log_index +";
  return await readLedgerEvents<LoanEvent>(
    db,
    `select * from (select e.block, e.log_index "logIndex", b.time at, e.tx_hash "transactionHash", e.contract, e.name,
         e.args, ${created.json("params")} params,
         -- A recovery emits Repay, Borrow and Recover, one after the other.
         (select ${recovered.text("lost")} from events r
           where ${recovered.is} and ${follows} case e.name when 'Repay' then 2 when 'Borrow' then 1 end) lost,
         exists (select from events r where ${takenBack.is} and e.name = 'Repay' and ${follows} 1) "isTakenBack"
       from events e join blocks b on b.number = e.block
         join events m on ${created.is} and ${created.text("id")} = ${moved.text("id")}
       -- On an older deployment anyone can open a market for a token that only calls itself USDC, and lend it in
       -- another's name.
       where ${isOwn} and (not $4 or ${created.text("params.loanToken")} = $3 or ${moved.text("id")} in (
         select ${moved.text("id")} from events e
         where ${isOwn} and (e.name in ('Borrow', 'Withdraw') or ${moved.text("caller")} = $1)))) e
     -- Anybody can sweep a position that has no income or no debt.
     where $4 or e.lost is not null or ${moved.text("assets")} <> '0'
     order by e.block, e."logIndex"`,
    [account, head.number, addresses.asset, isOlderSystem(addresses)],
  );
}
