import { id } from "ethers";

import type { IndexDay, Price } from "../../schemas/exchange.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { DAY_SEC, WAD } from "../../protocol/units.ts";
import { stateOf } from "../facility/values.ts";
import type { PageBefore } from "../pages.ts";
import type { Db } from "../../store/db.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { BlockRow } from "../../chain/events.ts";
import type { ClassRow } from "../facility/deals.ts";
import { answerOrNull } from "./markets.ts";

// The prices of classes and of compute, and whether they may be acted on.

/** How long after its day a rate is still used in valuations (contracts/valuation/Valuation.sol). */
const INDEX_AGE_SEC = 5n * DAY_SEC;

/** The value of all shares of a class, as `Valuation.classValue` returns it. */
export interface ClassWorth {
  readonly exitAssets: bigint;
  readonly entryAssets: bigint;
  readonly computedAt: bigint;
  readonly maxAgeSec: bigint;
  /** Only older contracts have it. */
  readonly heldUntilAt?: bigint;
}

/** A class's exit price and entry price at a block. */
export async function classPrice(
  contracts: Contracts,
  { facilities }: Pick<Deployment, "facilities">,
  { token, facility, classIndex, symbol }: ClassRow,
  { time }: BlockRow,
): Promise<Price> {
  const [worth, totalShares] = await Promise.all([
    answerOrNull<ClassWorth>(contracts.valuation.classValue(facility, classIndex)),
    contracts.classToken(token).totalSupply(),
  ]);
  const known = worth !== null && worth.computedAt > 0n && totalShares > 0n ? worth : null;
  const perShare = (assets: bigint) => String((assets * WAD) / totalShares);
  const feeds = facilities.find(({ address }) => address === facility)?.prices ?? [];
  return {
    priceId: token,
    kind: "class",
    name: symbol,
    facility,
    classIndex,
    exitWad: known && perShare(known.exitAssets),
    entryWad: known && perShare(known.entryAssets),
    computedAt: known && String(known.computedAt),
    maxAgeSec: Number(worth?.maxAgeSec ?? 0n),
    heldUntilAt: known?.heldUntilAt ? String(known.heldUntilAt) : null,
    state: known === null ? "None" : stateOf(known, time),
    feed: feeds[classIndex] ?? null,
  };
}

interface ModelRow {
  modelId: Hex;
  name: string;
  newest: EventArgs<"computeIndex", "Fixed"> | null;
}

const rateFixed = eventSql("computeIndex", "Fixed", "f");

/** The newest index rate of a GPU model, as in its event. */
export function newestRate(modelId: string): string {
  return `(select f.args from events f where ${rateFixed.is} and ${rateFixed.text("modelId")} = ${modelId}
    order by ${rateFixed.text("dayAt")}::int8 desc limit 1)`;
}

/** The newest index rate of every GPU model, sorted by the model's id. */
export async function indexPrices(
  db: Db,
  { indexFeeds }: Pick<Deployment, "indexFeeds">,
  { time }: BlockRow,
): Promise<Price[]> {
  const added = eventSql("registry", "ModelAdded", "m");
  const { rows } = await db.query<ModelRow>(
    `select ${added.text("modelId")} "modelId", ${added.text("name")} name,
       ${newestRate(added.text("modelId"))} newest
     from events m where ${added.is} order by 1`,
  );
  return rows.map(({ modelId, name, newest }) => {
    const computedAt = newest === null ? 0n : BigInt(newest.dayAt) + DAY_SEC;
    const isStale = computedAt + INDEX_AGE_SEC < time;
    return {
      priceId: modelId,
      kind: "index",
      name,
      facility: null,
      classIndex: null,
      exitWad: newest?.rateWad ?? null,
      entryWad: newest?.rateWad ?? null,
      computedAt: newest === null ? null : String(computedAt),
      maxAgeSec: Number(INDEX_AGE_SEC),
      heldUntilAt: null,
      state: newest === null ? "None" : isStale ? "Stale" : "Usable",
      feed: indexFeeds.find(({ model }) => model === name)?.address ?? null,
    };
  });
}

/**
 * The daily index rates of a GPU model, the newest first; undefined for an unknown model. `model` is a name or
 * an id.
 */
export async function indexDaysBefore(
  db: Db,
  model: string,
  { limit, before }: PageBefore<bigint>,
): Promise<IndexDay[] | undefined> {
  const modelId = /^0x[0-9a-f]{64}$/.test(model) ? model : id(model);
  const added = eventSql("registry", "ModelAdded", "e");
  const fixed = eventSql("computeIndex", "Fixed", "e");
  const { rowCount } = await db.query(
    `select 1 from events e where (${added.is} and ${added.text("modelId")} = $1)
       or (${fixed.is} and ${fixed.text("modelId")} = $1) limit 1`,
    [modelId],
  );
  if (rowCount === 0) return undefined;
  const dayAt = `${fixed.text("dayAt")}::int8`;
  const { rows } = await db.query<{ args: EventArgs<"computeIndex", "Fixed">; at: bigint; transactionHash: Hex }>(
    `select e.args, b.time at, e.tx_hash "transactionHash" from events e join blocks b on b.number = e.block
     where ${fixed.is} and ${fixed.text("modelId")} = $1
       and ($2::int8 is null or ${dayAt} < $2) order by ${dayAt} desc limit $3`,
    [modelId, before ?? null, limit],
  );
  return rows.map(({ args, at, transactionHash }) => ({
    dayAt: args.dayAt,
    rateWad: args.rateWad,
    lowestWad: args.lowestWad,
    highestWad: args.highestWad,
    quoteCount: Number(args.quoteCount),
    fixedAt: String(at),
    transactionHash,
  }));
}
