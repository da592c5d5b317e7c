import { setTimeout as sleep } from "node:timers/promises";

import { Failure } from "../base/failure.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { isSameLeaf } from "../protocol/hardware/keptRoot.ts";
import { identityAnchor } from "../protocol/telemetry/identity.ts";
import {
  identityLines,
  identityRootOf,
  parseIdentities,
  type NamedDevice,
} from "../protocol/telemetry/identityTree.ts";
import type { Lot } from "../protocol/telemetry/lot.ts";
import { MAX_LOT_COUNT, lotList } from "../protocol/telemetry/lotList.ts";
import { factorsOf, type Methodology } from "../protocol/telemetry/methodology.ts";
import { Refusal } from "../protocol/refusal.ts";
import { openQueue } from "../base/queue.ts";
import type { Db } from "../store/db.ts";
import type { Files } from "../store/files.ts";
import {
  apply,
  attestedAt,
  isCounted,
  isKept,
  isWanted,
  FACT_NAMES,
  type Facts,
  type Node,
  type RegistryEvent,
  type Standing,
} from "./registryFacts.ts";

// The registry as it was at a given time, from the stored events. The devices of a lot come from published files.

/** A device of a lot's identity tree. Its index is its position in the list. */
export interface DirectoryDevice {
  readonly deviceId: Hex;
  readonly name: string;
  /**
   * The node that signs for this device: the first one with the leaf's key at any site of the lot's operator. 0 if
   * there is none.
   */
  readonly nodeId: bigint;
}

/** A lot with the devices of its identity tree. The list is empty if nobody published them. */
export interface DirectoryLot extends Standing {
  readonly lot: Lot;
  readonly siteId: bigint;
  readonly identityRoot: Hex;
  /** The first end of an epoch at which the lot was attested. It is in reports from then on. */
  readonly attestedAt: bigint | undefined;
  readonly retiredAt: bigint | undefined;
  /** The time of the newest swap. */
  readonly swappedAt?: bigint;
  readonly devices: readonly DirectoryDevice[];
  /** After a swap: by index, whether the device was in the root that was attested last. */
  readonly hasStayed?: readonly boolean[] | undefined;
}

/** Who may report what. `nodes` has only nodes that have devices and are not revoked. */
export interface Directory {
  readonly lots: ReadonlyMap<bigint, DirectoryLot>;
  readonly nodes: ReadonlyMap<bigint, Node>;
}

export interface DirectoryOptions {
  readonly db: Db;
  readonly files: Files;
  readonly identities: Deployment["identities"];
  readonly methodology: Methodology;
  /** Changes whenever the stored events change. */
  readonly version: () => number;
  /** Asks one peer for published identities; undefined if it does not have them. */
  readonly fetchIdentities?: (identityRoot: Hex, peerIndex: number) => Promise<AsyncIterable<string> | undefined>;
  readonly peerCount?: () => number;
}

/** Returns the registry as it was at a time, after all blocks up to and including that time. */
export interface Registry {
  at(timeAt: bigint): Promise<Directory>;
  /** Asks the peers now, before any other, for the identities that these lots of a directory lack. */
  hasten?(directory: Directory, lotIds: readonly bigint[]): void;
}

/** A leaf of an identity tree. The events say which node has the key. */
interface IdentifiedBoard {
  readonly deviceId: Hex;
  readonly name: string;
  readonly keyHash: Hex;
}

type Boards = readonly IdentifiedBoard[];

/** A root as one lot has it. An operator can swap in any root, so it is read only up to the lot's attested size. */
interface Wanted {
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

interface Built {
  readonly directory: Directory;
  readonly wanted: readonly Wanted[];
  /** Whether the published identities of all lots that need them were found. */
  readonly isWhole: boolean;
  readonly builtMs: number;
  readonly tookMs: number;
}

/** Identities that no peer had are asked for again after this time. */
const RETRY_MILLI_SEC = 30_000;
/** How long building a directory waits for peers. After that, their answers are used for the next one. */
const FETCH_MILLI_SEC = 2_000;
/** A peer that brought nothing rests as long as it took, up to this time. */
const REST_MILLI_SEC = 1_000;
const KEPT_COUNT = 4;
const LAST_AT = (1n << 63n) - 1n;

export function openRegistry(options: DirectoryOptions): Registry {
  const { db, files, methodology } = options;
  const known = new Map<string, Boards>();
  const fetches = new Map<string, { readonly sinceMs: number; readonly done: Promise<unknown> }>();
  const lines: Line[] = [];
  let newestNodes: Facts["nodes"] = new Map();
  let allNodes: Promise<Facts["nodes"]> | undefined; // read at most once for each directory or proposal
  const directories = new Map<string, Built>();
  let foundMs = 0; // when identities were last found in the background
  let answers = { version: -1, marks: new Map<bigint, string>() };

  const eventsUntil = async (timeAt: bigint): Promise<RegistryEvent[]> => {
    const { rows } = await db.query<RegistryEvent>(
      `select b.time, e.name, e.args from events e join blocks b on b.number = e.block
       where e.contract = 'registry' and e.name = any ($1::text[]) and b.time <= $2 order by e.block, e.log_index`,
      [FACT_NAMES, timeAt],
    );
    return rows;
  };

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
      return learn(
        wanted,
        named,
        isKnown ? nodes : await (allNodes ??= eventsUntil(LAST_AT).then((all) => factsOf(all).nodes)),
      );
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
  const learnAll = async ({ nodes }: Facts, all: readonly Wanted[]): Promise<void> => {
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

  const build = async (events: readonly RegistryEvent[]): Promise<Built> => {
    const builtMs = performance.now();
    const facts = factsOf(events);
    const newestAt = events.at(-1)?.time ?? 0n;
    const wanted = [...facts.lots].flatMap(([lotId, lot]) => [
      ...(isWanted(lot, newestAt) ? [{ lotId, root: lot.identityRoot, gpuCount: lot.gpuCount }] : []),
      ...(isKept(lot, newestAt) ? [{ lotId, root: lot.kept!.identityRoot, gpuCount: lot.gpuCount }] : []),
    ]);
    await learnAll(facts, wanted);
    const lots = new Map<bigint, DirectoryLot>();
    for (const [lotId, { gpuCount, tdpW, ...lot }] of facts.lots) {
      const operator = facts.sites.get(lot.siteId);
      const boardsOf = (root: Hex) => known.get(nameOf({ root, gpuCount }));
      const former = lot.kept && boardsOf(lot.kept.identityRoot);
      // Without all its identities a lot has no devices. So no reading is stored that a later file would make valid.
      const isCheckable = isKept(lot, newestAt) ? former !== undefined : isWanted(lot, newestAt);
      const boards = isCheckable ? (boardsOf(lot.identityRoot) ?? []) : [];
      lots.set(lotId, {
        lot: { lotId, gpuCount, tdpW, site: factorsOf(methodology, lot.siteId) },
        ...lot,
        attestedAt: attestedAt(lot.attestations),
        hasStayed: former && boards.map((board, index) => isSameLeaf(board, former[index])),
        devices: boards.map(({ deviceId, name, keyHash }) => {
          return { deviceId, name, nodeId: facts.firstNodes.get(`${operator} ${keyHash}`) ?? 0n };
        }),
      });
    }
    const nodes = new Map<bigint, Node>();
    for (const { devices } of lots.values()) {
      for (const { nodeId } of devices) {
        const node = nodes.has(nodeId) ? undefined : facts.nodes.get(nodeId);
        if (node?.isRevoked === false) nodes.set(nodeId, node);
      }
    }
    const isWhole = wanted.every((one) => known.has(nameOf(one)));
    return { directory: { lots, nodes }, wanted, isWhole, builtMs, tookMs: performance.now() - builtMs };
  };

  /** A text that differs between two states of the events, also if a re-org replaced some of them. */
  const markAt = async (timeAt: bigint): Promise<string> => {
    const { rows } = await db.query<{ mark: string }>(
      `select count(*) || '/' || coalesce((select encode(b.hash, 'hex') from blocks b where b.number = max(e.block)), '')
         as mark from events e join blocks b on b.number = e.block
       where e.contract = 'registry' and e.name = any ($1::text[]) and b.time <= $2`,
      [FACT_NAMES, timeAt],
    );
    return rows[0]?.mark ?? "";
  };

  const read = async (timeAt: bigint): Promise<Directory> => {
    const version = options.version();
    if (answers.version !== version) answers = { version, marks: new Map() };
    const mark = answers.marks.get(timeAt) ?? (await markAt(timeAt));
    if (options.version() === version && answers.marks.size < 1000) answers.marks.set(timeAt, mark);
    const kept = directories.get(mark);
    if (kept !== undefined && isFresh(kept)) return kept.directory;
    const built = await build(await eventsUntil(timeAt));
    directories.delete(mark);
    directories.set(mark, built);
    for (const oldest of directories.keys()) if (directories.size > KEPT_COUNT) directories.delete(oldest);
    const needed = new Set([...directories.values()].flatMap(({ wanted }) => wanted.map(nameOf)));
    for (const held of [known, fetches, ...lines.map(({ roots }) => roots)])
      for (const name of held.keys()) if (!needed.has(name)) held.delete(name);
    return built.directory;
  };

  /**
   * Whether building a directory again would add nothing: its identities are complete, or were looked for a moment ago.
   * A directory also serves as long as it took to build, so that identities which come one by one keep nobody waiting.
   */
  const isFresh = ({ isWhole, builtMs, tookMs }: Built): boolean =>
    isWhole || performance.now() - builtMs < Math.max(2 * tookMs, builtMs > foundMs ? RETRY_MILLI_SEC : 0);

  const queue = openQueue();
  return {
    at: (timeAt) => queue.run(() => read(timeAt)),
    hasten({ lots }, lotIds) {
      allNodes = undefined;
      const first = lotIds
        .flatMap((lotId) => {
          const { identityRoot, kept, lot } = lots.get(lotId)!;
          return [identityRoot, kept?.identityRoot ?? identityRoot].map((root) => ({ ...lot, root }));
        })
        .map((wanted) => [nameOf(wanted), wanted] as const)
        .filter(([name]) => !known.has(name));
      if (first.length > 0) void askAll((roots) => new Map([...first, ...roots]));
    },
  };
}

function factsOf(events: readonly RegistryEvent[]): Facts {
  const facts: Facts = { sites: new Map(), nodes: new Map(), firstNodes: new Map(), lots: new Map() };
  for (const event of events) apply(facts, event);
  return facts;
}

function deviceOf({ name, nodeId }: { name: string; nodeId: string }): NamedDevice {
  return { name, nodeId: BigInt(nodeId) };
}

/** The identity root of devices with the keys of their nodes. */
function rootOf(boards: Boards): Hex {
  return identityRootOf(boards.map(({ deviceId, keyHash }) => ({ anchor: deviceId, nodeKeyHash: keyHash })));
}

/** Whether a lot's readings can count at a time, but cannot be checked, because identities are missing. */
export function lacksIdentities(lot: DirectoryLot | undefined, at: bigint): boolean {
  return lot?.devices.length === 0 && (isKept(lot, at) || isCounted(lot, at));
}

/** The lots in the report of an epoch. */
export function reportedLots({ lots }: Directory, periodEndAt: bigint): Lot[] {
  const candidates = [...lots.values()].map(({ lot, attestedAt: at, retiredAt }) => {
    return { lotId: lot.lotId, attestedAt: at, retiredAt, lot };
  });
  return lotList(candidates, periodEndAt).map(({ lot }) => lot);
}

/**
 * Whether a lot that is attested at the end of an epoch is in its report. A report has room for MAX_LOT_COUNT lots,
 * those that were attested first.
 */
export function isNamed(directory: Directory, lotId: bigint, periodEndAt: bigint): boolean {
  if (directory.lots.size <= MAX_LOT_COUNT) return true;
  const known = named.get(directory);
  if (known?.periodEndAt === periodEndAt) return known.lotIds.has(lotId);
  const lotIds = new Set(reportedLots(directory, periodEndAt).map((lot) => lot.lotId));
  named.set(directory, { periodEndAt, lotIds });
  return lotIds.has(lotId);
}

const named = new WeakMap<Directory, { readonly periodEndAt: bigint; readonly lotIds: ReadonlySet<bigint> }>();

/** The lot that a node reports for, and the index of each of its boards by name. */
export function placeOf({ lots }: Directory, nodeId: bigint): { lotId: bigint; deviceIndex: Map<string, number> } {
  for (const [lotId, { devices, isRetired }] of lots) {
    if (isRetired) continue;
    const own = devices.flatMap(({ name, nodeId: id }, index) => (id === nodeId ? [[name, index] as const] : []));
    if (own.length > 0) return { lotId, deviceIndex: new Map(own) };
  }
  throw new Refusal("Directory_UnknownNode", { nodeId });
}
