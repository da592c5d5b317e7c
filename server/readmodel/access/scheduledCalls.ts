import { LRUCache } from "lru-cache";

import type { CallProvider } from "../../chain/contractCalls.ts";
import { eventSql } from "../../chain/eventFields.ts";
import { inTurn, type View } from "../../chain/events.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import {
  AGENT_SELECTORS,
  countUsualCalls,
  decodeAgentCall,
  findAgentFunction,
  judgeScheduledCalls,
  mustCancel,
  OPEN_SEC,
  READ_DATA_LENGTH,
  type TriedChain,
} from "../../protocol/scheduledCalls.ts";
import type { ScheduledCall } from "../../schemas/workout.ts";
import { EVENT_ID } from "../eventIds.ts";
import { booksOf } from "../facility/books.ts";
import { CREATED, type Created } from "../facility/deals.ts";

// The security agent's calls that wait or are ready, each with its verdict. No limit of time or number leaves one out.

export interface CallReaders {
  readonly provider: CallProvider;
  readonly contractsAfter: (block: View["head"]) => Contracts;
}

export interface PendingCalls {
  readonly facility: string;
  readonly asset: string;
  readonly sponsor: string;
  readonly lotIds: readonly string[];
  /** An honest agent has no more calls than this. */
  readonly usualCount: number;
  /** Those that are likeliest to take effect come first. */
  readonly calls: readonly ScheduledCall[];
}

interface Row {
  eventId: bigint;
  scheduledAt: bigint;
  operationId: Hex;
  proposer: string;
  to: string;
  data: string;
  readyAt: bigint;
}

export function openTrials({ provider, contractsAfter }: CallReaders, head: View["head"]): TriedChain {
  const ethCall = (params: unknown[]) => provider.send("eth_call", params);
  return { contracts: contractsAfter(head), ethCall, block: { blockHash: head.hash } };
}

/** Returns a function that gives the facilities with pending calls. They are judged once for a block, whoever asks. */
export function openPendingCalls(readers: CallReaders): (view: View) => Promise<readonly PendingCalls[]> {
  const byBlock = new LRUCache<string, PendingCalls[], View>({
    max: 2,
    ignoreFetchAbort: true,
    fetchMethod: (_key, _stale, { context }) => readPendingCalls(context, readers),
  });
  return (view) => byBlock.forceFetch(view.head.hash, { context: view });
}

async function readPendingCalls(view: View, readers: CallReaders): Promise<PendingCalls[]> {
  const { db, head } = view;
  const scheduled = eventSql("authority", "OperationScheduled", "e");
  const ended = eventSql("authority", ["OperationExecuted", "OperationCanceled"], "x");
  const { rows } = await db.query<Row>(
    `select ${EVENT_ID} "eventId", b.time "scheduledAt", ${scheduled.text("operationId")} "operationId",
       ${scheduled.text("caller")} proposer, ${scheduled.text("target")} "to",
       left(${scheduled.text("data")}, ${READ_DATA_LENGTH}) "data", ${scheduled.text("schedule")}::int8 "readyAt"
     from events e join blocks b on b.number = e.block
     where ${scheduled.is} and e.block <= $1 and ${scheduled.text("schedule")}::int8 > $2
       and left(${scheduled.text("data")}, 10) = any($3)
       and (${scheduled.text("operationId")} || ${scheduled.text("nonce")}) in (
         select ${scheduled.text("operationId")} || ${scheduled.text("nonce")} from events e where ${scheduled.is}
         except select ${ended.text("operationId")} || ${ended.text("nonce")} from events x
         where ${ended.is} and x.block <= $1)
     order by e.block, e.log_index`,
    [head.number, head.time - BigInt(OPEN_SEC), AGENT_SELECTORS],
  );
  if (rows.length === 0) return [];
  const chain = openTrials(readers, head);
  const byTarget = Map.groupBy(rows, ({ to }) => to);
  const created = (await db.query<Created>(CREATED)).rows.filter(({ address }) => byTarget.has(address));
  return await inTurn(created, async ({ address, settings: { asset, sponsor } }) => {
    const lotIds = [...(await booksOf(view, address)).lotIds];
    const judged = await judgeScheduledCalls(chain, byTarget.get(address)!, head.time, lotIds.length);
    const calls = judged.map(({ eventId, scheduledAt, operationId, proposer, data, readyAt, verdict }) => {
      const call = decodeAgentCall(data);
      const isOfLot = call !== undefined && call.name !== "accelerate";
      return {
        eventId: String(eventId),
        operationId,
        proposer,
        name: findAgentFunction(data)!,
        lotId: isOfLot ? String(call.lotId) : null,
        assets: isOfLot ? String(call.name === "offerLot" ? call.floorAssets : call.maxAssets) : null,
        scheduledAt: String(scheduledAt),
        readyAt: String(readyAt),
        expiresAt: String(readyAt + BigInt(OPEN_SEC)),
        verdict: verdict.kind,
        refusalCode: verdict.refusal?.code ?? null,
        mustCancel: mustCancel(verdict),
      };
    });
    return { facility: address, asset, sponsor, lotIds, usualCount: countUsualCalls(lotIds.length), calls };
  });
}
