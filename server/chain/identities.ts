import { setTimeout as sleep } from "node:timers/promises";

import { Failure } from "../base/failure.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { Refusal } from "../protocol/refusal.ts";
import { identityAnchor } from "../protocol/telemetry/identity.ts";
import {
  identityLines,
  identityRootOf,
  parseIdentities,
  type NamedDevice,
} from "../protocol/telemetry/identityTree.ts";
import type { Files } from "../store/files.ts";
import type { Facts } from "./registryFacts.ts";

// Finds the boards under a lot's identity root: in our files, in the deployment, or at a peer.

export interface IdentitySources {
  readonly files: Files;
  readonly identities: Deployment["identities"];
  /** Asks one peer for published identities; undefined if it does not have them. */
  readonly fetchIdentities?: (identityRoot: Hex, peerIndex: number) => Promise<AsyncIterable<string> | undefined>;
  readonly peerCount?: () => number;
}

/** A leaf of an identity tree. The events say which node has the key. */
interface IdentifiedBoard {
  readonly deviceId: Hex;
  readonly name: string;
  readonly keyHash: Hex;
}

type Boards = readonly IdentifiedBoard[];

/** A root as one lot has it. An operator can swap in any root, so it is read only up to the lot's attested size. */
export interface Wanted {
  readonly lotId: bigint;
  readonly root: Hex;
  readonly gpuCount: bigint;
}

const nameOf = ({ root, gpuCount }: Omit<Wanted, "lotId">) => `${root}/${gpuCount}`;

/** The roots that one peer is still to be asked for, by their names. */
interface Line {
  roots: Map<string, Wanted>;
  asking?: Promise<void> | undefined;
}

/** Identities that no peer had are asked for again after this time. */
const RETRY_MILLI_SEC = 30_000;
/** How long building a directory waits for peers. After that, their answers are used for the next one. */
const FETCH_MILLI_SEC = 2_000;
/** A peer that brought nothing rests as long as it took, up to this time. */
const REST_MILLI_SEC = 1_000;

/** `readAllNodes` gives the nodes of all stored events, also of those after the time that is asked for. */
export function openIdentities(options: IdentitySources, readAllNodes: () => Promise<Facts["nodes"]>) {
  const { files } = options;
  const known = new Map<string, Boards>();
  const fetches = new Map<string, { readonly sinceMs: number; readonly done: Promise<unknown> }>();
  const lines: Line[] = [];
  let newestNodes: Facts["nodes"] = new Map();
  let allNodes: Promise<Facts["nodes"]> | undefined; // read at most once for each directory or proposal
  let foundMs = 0; // when identities were last found in the background

  /** Remembers identities under a root, if they hash to it. Their nodes only serve to find the key of each leaf. */
  const learn = (wanted: Wanted, named: readonly NamedDevice[], nodes: Facts["nodes"]): boolean => {
    const boards = named.flatMap(({ name, nodeId }) => {
      const node = nodes.get(nodeId);
      return node === undefined ? [] : [{ name, deviceId: identityAnchor(name), keyHash: node.keyHash }];
    });
    if (named.length === 0 || boards.length !== named.length || rootOf(boards) !== wanted.root) return false;
    known.set(nameOf(wanted), boards);
    return true;
  };

  const learnFrom = async (
    wanted: Wanted,
    nodes: Facts["nodes"],
    read: () => Promise<NamedDevice[]>,
  ): Promise<boolean> => {
    try {
      const named = await read();
      // A file may name a key by a node of any time. Otherwise it would matter when an oracle first read it.
      const isKnown = named.every(({ nodeId }) => nodes.has(nodeId));
      return learn(wanted, named, isKnown ? nodes : await (allNodes ??= readAllNodes()));
    } catch (error) {
      const isNone = error instanceof Refusal || (error instanceof Failure && error.code === "Files_Corrupt");
      if (!isNone) throw error; // a wrong or damaged file counts as missing
      return false;
    }
  };

  /** Learns identities from another source than our files, then stores them there. That replaces a damaged file. */
  const learnOther = async (
    wanted: Wanted,
    nodes: Facts["nodes"],
    read: () => Promise<NamedDevice[]>,
  ): Promise<boolean> => {
    let found: NamedDevice[] = [];
    if (!(await learnFrom(wanted, nodes, async () => (found = await read())))) return false;
    await files.put("identities", wanted.root, identityLines(found));
    return true;
  };

  /** Asks a peer for one root after the other, so that withheld roots do not multiply what a faulty peer can send. */
  const askInTurn = async (peerIndex: number, line: Line): Promise<void> => {
    while (line.roots.size > 0) {
      const [name, wanted] = line.roots.entries().next().value!;
      const startMs = performance.now();
      const read = async () =>
        await parseIdentities((await options.fetchIdentities?.(wanted.root, peerIndex)) ?? [], Number(wanted.gpuCount));
      // A peer or disk that fails is tried again later.
      if (await learnOther(wanted, newestNodes, read).catch(() => false)) {
        foundMs = performance.now();
        for (const { roots } of lines) roots.delete(name);
      } else await sleep(Math.min(performance.now() - startMs, REST_MILLI_SEC));
      line.roots.delete(name);
    }
    line.asking = undefined;
  };

  /** Changes each peer's line. All are asked, because one that answers wrongly or never must not hide another's file. */
  const askAll = (changed: (roots: Line["roots"]) => Line["roots"]): Promise<unknown> =>
    Promise.all(
      Array.from({ length: options.peerCount?.() ?? 1 }, (_, peerIndex) => {
        const line = (lines[peerIndex] ??= { roots: new Map() });
        line.roots = changed(line.roots);
        return (line.asking ??= askInTurn(peerIndex, line));
      }),
    );

  /** Asks peers for identities, at most once per RETRY_MILLI_SEC and root. */
  const fetch = (wanted: Wanted): Promise<unknown> => {
    const under = fetches.get(nameOf(wanted));
    if (under !== undefined && performance.now() - under.sinceMs < RETRY_MILLI_SEC) return under.done;
    const done = askAll((roots) => roots.set(nameOf(wanted), wanted));
    fetches.set(nameOf(wanted), { sinceMs: performance.now(), done });
    return done;
  };

  /** Loads the identities of the wanted lots: from our files, the deployment, or peers. */
  const learnAll = async (nodes: Facts["nodes"], all: readonly Wanted[]): Promise<void> => {
    const asked: Promise<unknown>[] = [];
    [newestNodes, allNodes] = [nodes, undefined];
    for (const wanted of all) {
      if (known.has(nameOf(wanted))) continue;
      const { lotId, root, gpuCount } = wanted;
      const own = async () =>
        (await files.has("identities", root))
          ? await parseIdentities(files.open("identities", root), Number(gpuCount))
          : [];
      const given = () => {
        const lists = options.identities.filter((one) => one.lotId === String(lotId));
        return Promise.resolve(lists.flatMap(({ devices }) => devices.map(deviceOf)));
      };
      if ((await learnFrom(wanted, nodes, own)) || (await learnOther(wanted, nodes, given))) continue;
      if (options.fetchIdentities !== undefined) asked.push(fetch(wanted));
    }
    if (asked.length === 0) return;
    const waiting = new AbortController();
    const { signal } = waiting;
    const late = sleep(FETCH_MILLI_SEC, undefined, { signal, ref: false }).catch(() => undefined);
    await Promise.race([Promise.all(asked), late]);
    waiting.abort();
  };

  return {
    learnAll,
    boardsOf: (wanted: Omit<Wanted, "lotId">) => known.get(nameOf(wanted)),
    /** How long after a search at this time another one would find nothing new. */
    restMsAfter: (searchedMs: number) => (searchedMs > foundMs ? RETRY_MILLI_SEC : 0),
    /** Asks the peers for these roots now, before any other. */
    hasten(all: readonly Wanted[]): void {
      allNodes = undefined;
      const first = all.map((wanted) => [nameOf(wanted), wanted] as const).filter(([name]) => !known.has(name));
      if (first.length > 0) void askAll((roots) => new Map([...first, ...roots]));
    },
    /** Forgets all other roots, and stops asking for them. */
    keepOnly(all: readonly Wanted[]): void {
      const needed = new Set(all.map(nameOf));
      for (const held of [known, fetches, ...lines.map(({ roots }) => roots)])
        for (const name of held.keys()) if (!needed.has(name)) held.delete(name);
    },
  };
}

function deviceOf({ name, nodeId }: { name: string; nodeId: string }): NamedDevice {
  return { name, nodeId: BigInt(nodeId) };
}

/** The identity root of devices with the keys of their nodes. */
function rootOf(boards: Boards): Hex {
  return identityRootOf(boards.map(({ deviceId, keyHash }) => ({ anchor: deviceId, nodeKeyHash: keyHash })));
}
