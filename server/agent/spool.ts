import { createReadStream, existsSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { newAccumulator, type Accumulator } from "../protocol/telemetry/accumulator.ts";
import { bytes32 } from "../protocol/bytes.ts";
import { parseReading, type SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { replaceFileSync, syncFolderSync, writeDurably } from "../base/disk.ts";
import { newNodeState, type NodeState, type Remembered } from "./node.ts";

/** The changes that closing an epoch makes. They are stored all together or not at all. */
export interface Commit {
  /** The nodes whose state changed, by nodeId. */
  readonly states: ReadonlyMap<bigint, NodeState>;
  readonly readings: readonly SignedReadingJson[];
  /** The journal's files that are no longer needed. */
  readonly dropped: readonly string[];
  /**
   * The journal's files of which only some nodes' records are in readings, with the nodes whose records are still needed.
   */
  readonly kept?: KeptFiles;
}

/** Nodes by the name of a file of the journal. */
export type KeptFiles = ReadonlyMap<string, readonly bigint[]>;

/**
 * The signed readings that are not delivered yet, and each node's state after its newest reading. Each close of an
 * epoch has its own file of readings. A reading is signed once, and is on the disk before anybody sees it.
 */
export interface Spool {
  stateOf(nodeId: bigint): NodeState;
  commit(commit: Commit): Promise<void>;
  /** The journal's files that are no longer needed after the newest commit. */
  readonly dropped: readonly string[];
  /** The journal's files that are needed for some nodes only. */
  readonly kept: KeptFiles;
  /** The index of the newest close. */
  readonly closeIndex: number;
  /** The closes whose readings are stored here, oldest first. */
  closes(): number[];
  /** The readings of a close. */
  read(closeIndex: number): AsyncIterableIterator<SignedReadingJson>;
  /** How many readings of a close are stored here. */
  count(closeIndex: number): Promise<number>;
  /** Deletes the readings of a close, once every oracle has them. */
  remove(closeIndex: number): void;
}

interface SpoolState {
  readonly closeIndex: number;
  readonly dropped: readonly string[];
  readonly kept: KeptFiles;
  readonly nodes: ReadonlyMap<bigint, NodeState>;
}

const NEWLINE = 10;
const READINGS = /^readings-([0-9]{8,15})\.ndjson$/;

export function openSpool(folder: string): Spool {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const stateFile = join(folder, "state.json");
  let state = readState(stateFile);
  const fileOf = (closeIndex: number) => join(folder, `readings-${String(closeIndex).padStart(8, "0")}.ndjson`);

  // Renaming the state's file is the commit. Readings that were written for this state are kept, those of a close that
  // was not committed are deleted.
  const fresh = `${fileOf(state.closeIndex)}.new`;
  if (existsSync(fresh)) renameSync(fresh, fileOf(state.closeIndex));
  for (const name of readdirSync(folder)) if (name.endsWith(".new")) rmSync(join(folder, name));

  return {
    stateOf: (nodeId) => state.nodes.get(nodeId) ?? newNodeState(),

    async commit({ states, readings, dropped, kept = new Map() }) {
      const next = { closeIndex: state.closeIndex + 1, dropped, kept, nodes: new Map([...state.nodes, ...states]) };
      const file = fileOf(next.closeIndex);
      rmSync(`${file}.new`, { force: true }); // left by a commit that failed
      if (readings.length > 0) await writeDurably(`${file}.new`, linesOf(readings));
      replaceFileSync(stateFile, stateText(next));
      state = next;
      if (readings.length === 0) return;
      renameSync(`${file}.new`, file);
      syncFolderSync(folder);
    },

    get closeIndex() {
      return state.closeIndex;
    },

    get dropped() {
      return state.dropped;
    },

    get kept() {
      return state.kept;
    },

    closes: () =>
      readdirSync(folder)
        .flatMap((name) => READINGS.exec(name)?.[1] ?? [])
        .map(Number)
        .sort((a, b) => a - b),

    async *read(closeIndex) {
      const file = fileOf(closeIndex);
      const lines = createInterface({ input: createReadStream(file, "utf8"), crlfDelay: Infinity });
      try {
        for await (const line of lines) yield parseLine(line, file);
      } finally {
        lines.close();
      }
    },

    async count(closeIndex) {
      let count = 0;
      try {
        for await (const chunk of createReadStream(fileOf(closeIndex))) {
          for (const byte of chunk as Buffer) if (byte === NEWLINE) count++;
        }
      } catch (error) {
        if (codeOf(error) !== "ENOENT") throw error; // deleted meanwhile
      }
      return count;
    },

    remove(closeIndex) {
      rmSync(fileOf(closeIndex), { force: true });
      syncFolderSync(folder);
    },
  };
}

function* linesOf(readings: readonly SignedReadingJson[]): Generator<string> {
  for (const signed of readings) yield `${JSON.stringify(signed)}\n`;
}

function parseLine(line: string, file: string): SignedReadingJson {
  try {
    const signed = JSON.parse(line) as SignedReadingJson;
    parseReading(signed.reading);
    return signed;
  } catch (error) {
    throw damaged(file, error);
  }
}

function damaged(file: string, error: unknown): Failure {
  const message = `cannot read the agent's file ${file}: ${messageOf(error)}; check the disk and the file's permissions`;
  return new Failure("Spool_Damaged", message, { cause: error });
}

// JSON has no bigint. Counters are written as decimal strings that end with n, and become bigint again when they are
// read.
function stateText({ closeIndex, dropped, kept, nodes }: SpoolState): string {
  const mark = (_: string, value: unknown) =>
    typeof value === "bigint" ? `${value}n` : value instanceof Map ? [...(value as Map<unknown, unknown>)] : value;
  return `${JSON.stringify({ version: 1, closeIndex, dropped, kept, nodes }, mark)}\n`;
}

function readState(file: string): SpoolState {
  if (!existsSync(file)) return { closeIndex: 0, dropped: [], kept: new Map(), nodes: new Map() };
  try {
    return parseState(readFileSync(file, "utf8"));
  } catch (error) {
    throw damaged(file, error);
  }
}

function parseState(text: string): SpoolState {
  const unmark = (_: string, value: unknown) =>
    typeof value === "string" && /^-?[0-9]+n$/.test(value) ? BigInt(value.slice(0, -1)) : value;
  const parsed: unknown = JSON.parse(text, unmark);
  const { version, closeIndex, dropped, kept = [], nodes } = fieldsOf(parsed, "the state");
  if (version !== 1) throw new Error(`unknown version ${String(version)}`);
  if (!Number.isSafeInteger(closeIndex)) throw new Error("closeIndex is not an integer");
  const isNames = Array.isArray(dropped) && dropped.every((name) => typeof name === "string");
  if (!isNames) throw new Error("dropped is not a list of names");
  return {
    closeIndex: closeIndex as number,
    dropped,
    // States that were written before there were such files do not have this field.
    kept: mapOf(kept, "kept", String, (ids) => {
      if (!Array.isArray(ids)) throw new Error("a kept file has no list of nodes");
      return ids.map((id) => integer(id, "nodeId"));
    }),
    nodes: mapOf(nodes, "nodes", (id) => integer(id, "nodeId"), node),
  };
}

function node(value: unknown): NodeState {
  const { accumulators, wall, sequenceIndex, epoch, readingHash, lateCounts, remembered } = fieldsOf(value, "a node");
  return {
    accumulators: mapOf(accumulators, "accumulators", text, (one) => accumulator(one, "an accumulator")),
    wall: accumulator(wall, "wall"),
    sequenceIndex: integer(sequenceIndex, "sequenceIndex"),
    epoch: integer(epoch, "epoch"),
    readingHash: bytes32(String(readingHash), "readingHash"),
    lateCounts: mapOf(lateCounts, "lateCounts", text, (count) => {
      if (!Number.isSafeInteger(count)) throw new Error("a late count is not an integer");
      return count as number;
    }),
    ...(remembered !== undefined && { remembered: rememberedOf(remembered) }),
  };
}

function rememberedOf(value: unknown): Remembered {
  const { targets, faults } = fieldsOf(value, "remembered");
  if (!Array.isArray(targets)) throw new Error("targets is not a list");
  return { targets: targets.map(text), faults: fieldsOf(faults, "faults") as Remembered["faults"] };
}

function mapOf<K, V>(
  value: unknown,
  name: string,
  keyOf: (key: unknown) => K,
  valueOf: (value: unknown) => V,
): Map<K, V> {
  if (!Array.isArray(value)) throw new Error(`${name} is not a list`);
  return new Map(
    value.map((entry: unknown) => {
      if (!Array.isArray(entry) || entry.length !== 2) throw new Error(`${name} has an entry that is not a pair`);
      return [keyOf(entry[0]), valueOf(entry[1])];
    }),
  );
}

function accumulator(value: unknown, name: string): Accumulator {
  const fields = fieldsOf(value, name);
  for (const [field, fresh] of Object.entries(newAccumulator())) {
    const type = fresh === null ? "bigint" : typeof fresh;
    const isNone = fresh === null && fields[field] === null;
    if (!isNone && typeof fields[field] !== type) throw new Error(`${name} has no valid ${field}`);
  }
  return fields as unknown as Accumulator;
}

function fieldsOf(value: unknown, name: string): Record<string, unknown> {
  if (typeof value !== "object" || value === null) throw new Error(`${name} is not an object`);
  return value as Record<string, unknown>;
}

function text(value: unknown): string {
  if (typeof value !== "string") throw new Error("a name is not text");
  return value;
}

function integer(value: unknown, name: string): bigint {
  if (typeof value !== "bigint") throw new Error(`${name} is not an integer`);
  return value;
}
