import { min } from "../../protocol/bigints.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { DAY_SEC, HOUR_SEC } from "../../protocol/units.ts";
import type { BlockRow } from "../../chain/events.ts";
import { KEPT_COUNT } from "../../chain/follow.ts";
import { bytes } from "../../store/queries.ts";
import { DOLLAR, withVault, type VaultPlace } from "../../protocol/currencies.ts";
import { MAX_PRICE_COUNT, type PriceGap, type VaultOutlook } from "../../schemas/vaultOutlook.ts";
import type { PastPriceOptions } from "../facility/appraisals.ts";
import { sharePriceWad, holdingsNow } from "./vault.ts";

// The past prices of a share of the vault. Chain nodes keep the states of old blocks for a short time, so one price is
// stored each day.

/** The exit price of a share at a time. */
export interface DatedPrice {
  readonly at: bigint;
  readonly exitWad: bigint;
}

/** A stored price is used for times up to three days after it. */
const NEAR_SEC = 3n * DAY_SEC;

/** The price at a block; undefined if the vault is empty, or if a class in it has no valid value. */
export async function vaultPriceAt(contracts: Contracts, block: BlockRow): Promise<DatedPrice | undefined> {
  const price = await readPriceOrGap(contracts, block);
  return typeof price === "string" ? undefined : price;
}

async function readPriceOrGap(contracts: Contracts, block: BlockRow): Promise<DatedPrice | PriceGap> {
  const [assets, totalShares, holdings] = await Promise.all([
    contracts.vault.totalAssets(),
    contracts.vault.totalSupply(),
    holdingsNow(contracts, new Map(), block),
  ]);
  if (totalShares === 0n) return "Empty";
  const isValued = holdings.every(({ shares, isUsable }) => shares === "0" || isUsable);
  return isValued ? { at: block.time, exitWad: sharePriceWad(assets, totalShares) } : "NoValue";
}

export type VaultPrices = ReturnType<typeof openVaultPrices>;

/** The prices of a vault; by default of the dollar's. */
export function openVaultPrices({ db, view, contractsAfter }: PastPriceOptions, place?: VaultPlace) {
  const vault = place === undefined || place.code === DOLLAR ? null : place.address;
  const contractsOf = (block: BlockRow) => (place ? withVault(contractsAfter(block), place) : contractsAfter(block));
  /** The price at a block. A node that does not answer, or no longer has the block's state, leaves it unknown. */
  const ask = (block: BlockRow) => readPriceOrGap(contractsOf(block), block).catch(() => undefined);
  /** A day keeps its first price, which also replaces the reason why it had none. */
  const store = ({ time }: BlockRow, price: DatedPrice | PriceGap) =>
    db.query(
      `insert into vault_prices as kept values ($1, $2, $3, $4, $5) on conflict (day_index, coalesce(vault, ''))
       do update set price_at = $2, exit_wad = $3, gap = null where kept.exit_wad is null and $5::text is null`,
      [time / DAY_SEC, time, ...(typeof price === "string" ? [null, vault, price] : [price.exitWad, vault, null])],
    );

  let nextAt = 0n;
  /** The block of the newest stored price, while a re-org may still replace it. */
  let unsettled: BlockRow | undefined;
  const forgetReplaced = async (head: BlockRow): Promise<void> => {
    if (unsettled === undefined || unsettled.hash === head.hash) return;
    // Older blocks may have been pruned.
    if (head.number > unsettled.number + BigInt(KEPT_COUNT / 2)) return void (unsettled = undefined);
    if (
      (await db.query("select from blocks where hash = $1 and number = $2", [bytes(unsettled.hash), unsettled.number]))
        .rowCount === 1
    )
      return;
    await db.query("delete from vault_prices where price_at = $1 and vault is not distinct from $2", [
      unsettled.time,
      vault,
    ]);
    [unsettled, nextAt] = [undefined, 0n];
  };

  return {
    /** Stores the first price of each day. While there is none, it stores why, and asks again once an hour. */
    storeNew: async (): Promise<void> => {
      const head = await view((now) => Promise.resolve(now.head));
      await forgetReplaced(head);
      if (head.time < nextAt) return;
      const price = await ask(head);
      if (price !== undefined && (await store(head, price)).rowCount === 1) unsettled = head;
      const tomorrowAt = (head.time / DAY_SEC + 1n) * DAY_SEC;
      nextAt = typeof price === "object" ? tomorrowAt : min(head.time + HOUR_SEC, tomorrowAt);
    },

    /** The last price up to a time: a stored one, or else what a node says about the last block before it. */
    async before(at: bigint): Promise<DatedPrice | undefined> {
      const { rows } = await db.query<DatedPrice>(
        `select price_at at, exit_wad "exitWad" from vault_prices where price_at between $1 and $2
           and vault is not distinct from $3 and exit_wad is not null order by day_index desc limit 1`,
        [at - NEAR_SEC, at, vault],
      );
      if (rows[0] !== undefined) return rows[0];
      const { rows: blocks } = await db.query<BlockRow>(
        `select number, hash, time from blocks where time between $1 and $2 order by number desc limit 1`,
        [at - NEAR_SEC, at],
      );
      const price = blocks[0] && (await ask(blocks[0]));
      if (typeof price !== "object") return undefined;
      await store(blocks[0]!, price);
      return price;
    },

    /** The stored prices up to a time, thinned out to `MAX_PRICE_COUNT`. A span without one has its first reason. */
    listUntil: async (at: bigint): Promise<VaultOutlook["prices"]> => {
      const { rows } = await db.query<{ at: string; exitWad: string | null; gap: PriceGap | null }>(
        `with span as (
           select day_index first_day, ($1::int8 - day_index) / $2 + 1 day_count from vault_prices
           where coalesce(vault, '') = $3 and price_at <= $4 and exit_wad is not null order by day_index limit 1)
         select (case when exit_wad is null then from_day * $5 else price_at end)::text at, exit_wad::text "exitWad", gap
         from span cross join generate_series(first_day, $1, day_count) from_day
         left join lateral (
           select price_at, exit_wad, gap from vault_prices
           where day_index >= from_day and day_index < from_day + day_count and coalesce(vault, '') = $3
             and price_at <= $4
           order by exit_wad is null, day_index limit 1) price on true
         order by from_day`,
        [at / DAY_SEC, MAX_PRICE_COUNT, vault ?? "", at, DAY_SEC],
      );
      return rows.map(({ gap, ...price }) =>
        price.exitWad === null ? { ...price, gap: gap ?? "NotRecorded" } : price,
      );
    },
  };
}
