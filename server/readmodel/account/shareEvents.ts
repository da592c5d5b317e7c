import type { Hex } from "../../protocol/bytes.ts";
import { eventSql, type NamedEvent } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { CREATED, facilityCreated, type Created } from "../facility/deals.ts";
import { readLedgerEvents } from "./ledgerEvents.ts";

// Events that concern an account's shares of one class: those of the class, its facility, the exchange, the markets and
// an older deployment's leverage helper.

interface Place {
  readonly block: bigint;
  readonly logIndex: number;
  readonly at: bigint;
  readonly transactionHash: Hex;
}

/** One event that concerns an account's shares. */
export type ShareEvent = Place &
  (
    | NamedEvent<"classToken", "Accrued" | "LossAccrued" | "Claimed" | "Transfer" | "Recovered">
    | NamedEvent<"exchange", "Traded">
    | NamedEvent<"markets", "SupplyCollateral" | "WithdrawCollateral" | "Liquidate" | "Recover" | "TakeIncome">
    | NamedEvent<"facility", "FacilityClosed">
    | NamedEvent<"leverage", "Leveraged" | "Deleveraged">
  );

/** A share event by its name. */
export type ShareEventOf<Name extends ShareEvent["name"]> = Extract<ShareEvent, { readonly name: Name }>;

/** A class that an account has or had shares of. */
export interface HeldClass {
  readonly deal: Created;
  readonly classIndex: number;
  readonly token: string;
}

/** The classes that an account ever had shares of, as a holder or as collateral. */
export async function heldClasses({ db, head }: View, account: string): Promise<HeldClass[]> {
  const transfer = eventSql("classToken", "Transfer", "e");
  const created = eventSql("markets", "CreateMarket", "m");
  const supplied = eventSql("markets", "SupplyCollateral", "s");
  const { rows } = await db.query<{ token: string }>(
    `select e.address token from events e where ${transfer.is} and ${transfer.text("to")} = $1 and e.block <= $2
     union select ${created.text("params.collateralToken")} from events m join events s on ${supplied.is}
       and ${supplied.text("id")} = ${created.text("id")} and ${supplied.text("onBehalf")} = $1
     where ${created.is} and s.block <= $2`,
    [account, head.number],
  );
  const held = new Set(rows.map(({ token }) => token));
  const { rows: deals } = await db.query<Created>(
    `${CREATED} and e.block <= $1 and ${facilityCreated.json("classTokens")} ?| $2::text[]
     order by lower(${facilityCreated.text("facility")}) collate "C"`,
    [head.number, [...held]],
  );
  return deals.flatMap((deal) =>
    deal.tokens.flatMap((token, classIndex) => (held.has(token) ? [{ deal, classIndex, token }] : [])),
  );
}

/** All events that concern an account's shares of a class, in the order of the chain. */
export async function shareEvents(
  { db, head }: View,
  { account, leverage }: { readonly account: string; readonly leverage: string | undefined },
  { token, deal }: HeldClass,
): Promise<ShareEvent[]> {
  const created = eventSql("markets", "CreateMarket", "e");
  const leveraged = eventSql("leverage", "Leveraged", "e");
  const deleveraged = eventSql("leverage", "Deleveraged", "e");
  const accrued = eventSql("classToken", "Accrued", "e");
  const lossAccrued = eventSql("classToken", "LossAccrued", "e");
  const claimed = eventSql("classToken", "Claimed", "e");
  const transfer = eventSql("classToken", "Transfer", "e");
  const traded = eventSql("exchange", "Traded", "e");
  const supplied = eventSql("markets", "SupplyCollateral", "e");
  const withdrawn = eventSql("markets", "WithdrawCollateral", "e");
  const liquidated = eventSql("markets", "Liquidate", "e");
  const recovered = eventSql("classToken", "Recovered", "e");
  const loanRecovered = eventSql("markets", "Recover", "e");
  const taken = eventSql("markets", "TakeIncome", "e");
  const closed = eventSql("facility", "FacilityClosed", "e");
  const [from, to] = [transfer.text("from"), transfer.text("to")];
  const isTradeOfToken = `${traded.is} and ${traded.text("shareToken")} = $2`;
  // The accounts of all three events of collateral. An event lacks some of them.
  const parties = `(${withdrawn.text("onBehalf")}, ${withdrawn.text("caller")}, ${withdrawn.text("receiver")},
    ${liquidated.text("borrower")})`;
  // Each kind of event is found by an index of its own.
  const found = (condition: string) => `select e.block, e.log_index from events e where ${condition}`;
  // Anybody can send empty transfers. Only that of a recovery counts, because it marks where the lost wallet's ledger ends.
  const isMove = `e.address = $2 and ${transfer.is} and (${transfer.text("value")} <> '0'
    or e.tx_hash in (select e.tx_hash from events e where e.address = $2 and ${recovered.is}))`;
  return await readLedgerEvents<ShareEvent>(
    db,

    `with market as (select ${created.text("id")} id from events e where ${created.is}
         and ${created.text("params.collateralToken")} = $2),
       -- Transactions that the leverage helper made for the account: there it holds the account's shares.
       helped as (select distinct e.block, e.tx_hash from events e where (${leveraged.is} or ${deleveraged.is})
         and ${leveraged.text("account")} = $1 and ${leveraged.text("id")} in (select id from market)),
       places as (
         ${found(`e.address = $2 and (${accrued.is} or ${lossAccrued.is})`)}
         union ${found(`e.address = $2 and ${claimed.is} and ${claimed.text("holder")} = $1`)}
         union ${found(`${isMove} and ${from} = $1`)}
         union ${found(`${isMove} and ${to} = $1`)}
         union ${found(`e.address = $2 and ${recovered.is} and $1 in (${recovered.text("lost")}, ${recovered.text("to")})`)}
         union ${found(`${loanRecovered.is} and ${loanRecovered.text("id")} in (select id from market)
           and $1 in (${loanRecovered.text("lost")}, ${loanRecovered.text("successor")})`)}
         -- Anybody can sweep a position that has no income.
         union ${found(`${taken.is} and ${taken.text("id")} in (select id from market) and ${taken.text("onBehalf")} = $1
           and ${taken.text("assets")} <> '0'`)}
         union ${found(`e.address = $5 and ${closed.is}`)}
         union ${found(`${isTradeOfToken} and ${traded.text("seller")} = $1`)}
         union ${found(`${isTradeOfToken} and ${traded.text("buyer")} = $1`)}
         union ${found(`(${supplied.is} or ${withdrawn.is} or ${liquidated.is})
           and ${withdrawn.text("id")} in (select id from market) and $1 in ${parties}`)}
         union select e.block, e.log_index from helped h join events e on e.block = h.block and e.tx_hash = h.tx_hash
           where e.contract = 'leverage' or e.address = $2 and ${transfer.is} and $4 in (${from}, ${to})
             or ${isTradeOfToken} and $4 in (${traded.text("seller")}, ${traded.text("buyer")}))
     select e.block, e.log_index "logIndex", b.time at, e.tx_hash "transactionHash", e.contract, e.name, e.args
     from places p join events e on e.block = p.block and e.log_index = p.log_index
       join blocks b on b.number = e.block
     where e.block <= $3 order by e.block, e.log_index`,
    [account, token, head.number, leverage ?? null, deal.address],
  );
}
