import { ZeroAddress } from "ethers";

import { acquire, costOf, dispose, openBasis, unknownCostOf, unknownSharesOf } from "../../model/basis.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { eventSql, type NamedEvent } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { VaultPlace } from "../../protocol/currencies.ts";
import type { Tokens } from "../tokens.ts";
import { NO_FIGURES, type Entry } from "./entries.ts";
import type { LedgerOptions } from "./flows.ts";
import { readLedgerEvents } from "./ledgerEvents.ts";

// An account's deposits in an older deployment's vault, and its redemptions. Shares in the queue are the account's until it claims their
// money: that is when they count as sold.

const NAMES = ["Deposit", "Withdraw", "Transfer", "RedeemRequest", "CancelRedeemClaim"] as const;

type VaultEvent = NamedEvent<"vault", (typeof NAMES)[number]> & {
  readonly block: bigint;
  readonly logIndex: number;
  readonly at: bigint;
  readonly transactionHash: Hex;
};

/** Shares that came or went, and the money that was paid for them. */
type Move = Pick<Entry, "kind" | "shares"> & Partial<Pick<Entry, "assets" | "counterparty">>;

export interface VaultLedger {
  readonly place: VaultPlace;
  readonly entries: readonly Entry[];
  /** The cost of the shares that are left. */
  readonly costAssets: bigint;
  readonly unknownCostShares: bigint;
}

/** Replays the vault's events that concern an account. */
export async function vaultLedgerOf(
  { db, head }: View,
  tokens: Tokens,
  { account, method }: LedgerOptions,
  place: VaultPlace,
): Promise<VaultLedger> {
  const parties = [
    eventSql("vault", "Transfer", "e").text("from"),
    eventSql("vault", "Transfer", "e").text("to"),
    eventSql("vault", "RedeemRequest", "e").text("owner"),
    eventSql("vault", "RedeemRequest", "e").text("controller"),
    eventSql("vault", "CancelRedeemClaim", "e").text("receiver"),
  ];
  const movedShares = `coalesce(${eventSql("vault", "Transfer", "e").text("value")}, ${eventSql("vault", "Deposit", "e").text("shares")})`;
  const rows = await readLedgerEvents<VaultEvent>(
    db,

    `select e.block, e.log_index "logIndex", b.time at, e.tx_hash "transactionHash", e.contract, e.name, e.args
     from events e join blocks b on b.number = e.block
     where ${eventSql("vault", NAMES, "e").is} and $1 in (${parties.join(", ")}) and e.block <= $2
       and e.address = $3 and ${movedShares} <> '0' order by e.block, e.log_index`,
    [account, head.number, place.address],
  );
  if (rows.length === 0) return { place, entries: [], costAssets: 0n, unknownCostShares: 0n };
  const coin = await tokens.factsOf(place.asset, head);
  const token = await tokens.factsOf(place.address, head);
  const basis = openBasis(method);
  const entries = rows.flatMap((event): Entry[] => {
    const move = moveOf(event, account, place.address);
    if (move === undefined) return [];
    const { shares, assets = 0n } = move;
    const isReceived = move.kind === "Received";
    const unknownShares = shares < 0n ? unknownSharesOf(basis, -shares) : isReceived ? shares : 0n;
    if (shares > 0n) acquire(basis, shares, -assets, isReceived);
    const basisAssets = shares > 0n ? -assets : dispose(basis, -shares);
    const gainAssets = move.kind === "Sold" ? assets - basisAssets : undefined;
    return [
      {
        ...NO_FIGURES,
        ...move,
        key: `${event.block}-${event.logIndex}-0`,
        at: event.at,
        transactionHash: event.transactionHash,
        product: "Vault",
        shareToken: place.address,
        asset: place.asset,
        coin,
        token,
        quantityUnits: shares,
        basisAssets,
        gainAssets: gainAssets ?? 0n,
        ...unknownCostOf(unknownShares, -shares, assets, gainAssets),
      },
    ];
  });
  return { place, entries, costAssets: costOf(basis), unknownCostShares: unknownSharesOf(basis) };
}

function moveOf({ name, args }: VaultEvent, account: string, vault: string): Move | undefined {
  const passed = (from: string, to: string, shares: string): Move | undefined => {
    if ((from === account) === (to === account)) return undefined;
    return to === account
      ? { kind: "Received", shares: BigInt(shares), counterparty: from }
      : { kind: "Sent", shares: -BigInt(shares), counterparty: to };
  };
  switch (name) {
    case "Deposit":
      if (args.owner !== account) return undefined;
      return { kind: "Bought", shares: BigInt(args.shares), assets: -BigInt(args.assets) };
    case "Withdraw":
      if (args.owner !== account) return undefined;
      return { kind: "Sold", shares: -BigInt(args.shares), assets: BigInt(args.assets) };
    case "RedeemRequest":
      return passed(args.owner, args.controller, args.shares);
    case "CancelRedeemClaim":
      return passed(args.controller, args.receiver, args.shares);
    case "Transfer": {
      const hasOwnEvent = [args.from, args.to].some((party) => party === ZeroAddress || party === vault);
      return hasOwnEvent ? undefined : passed(args.from, args.to, args.value);
    }
  }
}
