import type { View } from "../../chain/events.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import type { Files } from "../../store/files.ts";
import type { InView } from "../views.ts";
import { dataHashesUpTo, filedHours, type FiledHour } from "./epochs.ts";
import { metersIn, reportsUpTo } from "./telemetry.ts";

// Which nodes report, for a server that receives no readings itself. The published sets name the nodes, also in sealed
// readings. While the newest set is not at hand, the meters on-chain still show the lots with all GPUs or none.

/** How far back a node's newest reading is looked for, in hours. */
export const LOOKED_AT_HOURS = 168n;
/** Earlier sets are read until they have taken this much on disk. Later reports add to what is known. */
const PAST_BYTES = 16 << 20;

export interface Presence {
  /** The epoch of the newest report; null before the first one. */
  readonly epoch: bigint | null;
  /** The newest report's meters, by lot. */
  readonly meters: ReadonlyMap<string, Meter>;
  /** Undefined while the newest report's set cannot be read. */
  readonly heard?: Heard | undefined;
}

interface Heard {
  /** The newest epoch of each node in the sets that were read. */
  readonly lastEpochs: ReadonlyMap<bigint, bigint>;
  /** Whether these were all sets of the last hours. */
  readonly isComplete: boolean;
}

type SetFiles = Pick<Files, "open" | "find" | "stampOf">;
/** A report's hash covers all earlier reports, so what was heard up to it holds as long as the report stands. */
type HeardUpTo = Heard & { readonly reportHash: Hex };

/** Returns the query of the presence. It gives undefined while an oracle stores its readings in this database. */
export function presenceReader(view: InView, files: SetFiles): () => Promise<Presence | undefined> {
  let kept: { key: string; presence: Promise<Presence> } | undefined;
  let before: HeardUpTo | undefined;

  const read = async (epoch: bigint): Promise<Presence> => {
    const { meters, hours } = await view(async (now) => ({
      meters: metersIn((await reportsUpTo(now, [epoch]))[0]!),
      hours: await filedHours(now, epoch - LOOKED_AT_HOURS, epoch),
    }));
    const heard = await heardIn(files, hours.toReversed(), before);
    before = heard ?? before;
    return { epoch, meters, heard };
  };

  return async () => {
    const { newest, isShared } = await view(async (now) => {
      const found = await dataHashesUpTo(now);
      return { newest: found, isShared: await hasReadingsSince(now, found?.epoch ?? 0n) };
    });
    if (isShared) return undefined;
    if (newest === undefined) return { epoch: null, meters: new Map() };
    // A set can reach the folder after its report has reached the chain.
    const key = `${newest.dataHash} ${await files.stampOf("readings", newest.dataHash).catch(() => undefined)}`;
    if (kept?.key !== key) {
      kept = { key, presence: read(newest.epoch) };
      kept.presence.catch(() => (kept = undefined));
    }
    return await kept.presence;
  };
}

/** Whether a node is in the newest report; undefined if that cannot be told. */
export function isPresent({ epoch, meters, heard }: Presence, nodeId: bigint, lotId: bigint): boolean | undefined {
  const meter = meters.get(String(lotId));
  if (meter === undefined) return undefined;
  if (heard !== undefined) return heard.lastEpochs.get(nodeId) === epoch;
  if (meter.reportingCount === 0n) return false;
  return meter.reportingCount === meter.gpuCount ? true : undefined;
}

async function hasReadingsSince({ db }: View, epoch: bigint): Promise<boolean> {
  const sql = "select 1 from readings where oracle_id = (select min(oracle_id) from readings) and epoch >= $1 limit 1";
  return (await db.query(sql, [epoch])).rows.length > 0;
}

/** Reads the sets of some hours, the newest first, until it reaches what was heard before. */
async function heardIn(
  files: SetFiles,
  hours: readonly FiledHour[],
  before?: HeardUpTo,
): Promise<HeardUpTo | undefined> {
  const [newest] = hours;
  if (newest === undefined) return undefined; // a rollback took the report away
  const lastEpochs = new Map<bigint, bigint>();
  const note = (nodeId: bigint, epoch: bigint) => lastEpochs.set(nodeId, lastEpochs.get(nodeId) ?? epoch);
  const heard = (isComplete: boolean) => ({ reportHash: newest.reportHash, lastEpochs, isComplete });
  let pastBytes = 0;
  for (const hour of hours) {
    if (hour.reportHash === before?.reportHash) {
      for (const [nodeId, epoch] of before.lastEpochs) note(nodeId, epoch);
      return heard(before.isComplete);
    }
    if (hour.dataHash === null || !hour.isObserved) continue;
    try {
      if (hour !== newest) pastBytes += (await files.find("readings", hour.dataHash))?.storedByteCount ?? Infinity;
      if (pastBytes > PAST_BYTES) return heard(false);
      for (const nodeId of await nodesIn(files.open("readings", hour.dataHash))) note(nodeId, hour.epoch);
    } catch {
      // The routes of files and proofs say why a set cannot be read.
      return hour === newest ? undefined : heard(false);
    }
  }
  return heard(true);
}

/** Lines have only one form, so they need not be parsed. */
async function nodesIn(lines: AsyncIterable<string>): Promise<bigint[]> {
  const nodeIds: bigint[] = [];
  for await (const line of lines) {
    const [, nodeId] = /^\{"reading":\{"version":\d+,"nodeId":"(\d+)"/.exec(line) ?? [];
    if (nodeId !== undefined) nodeIds.push(BigInt(nodeId));
  }
  return nodeIds;
}
