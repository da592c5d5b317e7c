import { getAddress, toQuantity, type Interface, type JsonRpcProvider } from "ethers";

import { Failure, codeOf } from "../base/failure.ts";
import { untilGiven } from "../protocol/blocks.ts";
import type { Hex } from "../protocol/bytes.ts";
import { interfacesOf, type ContractName } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { jsonFields } from "../protocol/eventJson.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { deployedContracts } from "../protocol/systemContracts.ts";
import { forEachYielding } from "../protocol/systemEvents.ts";
import { openQueue } from "../base/queue.ts";
import { mostRangeCount, openCompleteness, type Mended } from "./completeness.ts";
import {
  REPLACED_MARK,
  announced,
  blocksDownFrom,
  firstMissing,
  forgetAbove,
  headBlock,
  insertBlocks,
  insertEvents,
  lockBlocks,
  pruneBlocks,
  unstored,
  type BlockRow,
  type EventRow,
} from "./events.ts";
import type { EventArgs } from "./eventFields.ts";
import { MAX_FILTER_COUNT } from "./filterParts.ts";
import {
  blockCountIn,
  mayHaveLogs,
  newCountOf,
  bloomShowsLogs,
  type LogReader,
  type RpcHeader,
  type RpcLog,
} from "./logs.ts";
import { pagesOf } from "../base/pages.ts";
import { SHORT_EVERY_MS, isLocalChain } from "./pace.ts";
import type { Db } from "../store/db.ts";
import { markOf, setMark } from "../store/queries.ts";
import type { Store } from "../store/store.ts";

// Reads the events of our contracts into the store. The node's answers are checked where possible: the chain's id, that
// each block continues the last stored one, that each log belongs to a block with that hash and to one of our
// contracts. The provider reads logs so that none is missed (logs.ts). A block is stored only after its events were read.
// What is stored is then compared with the contracts (completeness.ts).

export interface FollowOptions {
  readonly store: Pick<Store, "db" | "transaction">;
  readonly provider: Pick<JsonRpcProvider, "send"> & { readonly logReaders?: () => readonly ReadsLogs[] };
  readonly deployment: Deployment;
  /** How many blocks are stored at once. By default, as many as can be read in a few seconds. */
  readonly rangeCount?: number;
  /** Whether the chain can become shorter. Otherwise, a node that lacks a stored block is late. */
  readonly canShrink?: boolean;
  /** How many blocks below the head are stored even without events. */
  readonly keptCount?: number;
  /** Whether the chain is run by this program. Such a chain has all its events, so they are not compared. */
  readonly isOwnChain?: boolean | undefined;
  readonly log?: ((line: string) => void) | undefined;
}

type ReadsLogs = Pick<LogReader, "read">;

export interface Follower {
  /**
   * Reads all blocks up to the chain's head. After a re-org, the blocks that are no longer on the chain are deleted
   * first.
   */
  catchUp(): Promise<void>;
  /**
   * Reads new blocks for a caller that comes again after this time. If that is long and many blocks come in it, it leaves
   * the newest for the next turn: together and later, they take far fewer requests.
   */
  turn(everyMs: number): Promise<void>;
  /**
   * Takes a turn up to the newest block for somebody who waits for it, unless events are missing. The timer's turns go on
   * beside it, and only they decide whether the follower is current.
   */
  extraTurn(): Promise<void>;
  /**
   * Takes a turn at this interval, and deletes old blocks that nothing needs. An error goes to `onError`, and the next turn
   * tries again.
   */
  start(everyMs: number, onError: (error: unknown) => void): void;
  /** Adds work that is done after each time that the timer has caught up with the chain. */
  afterEach(work: () => Promise<void>): void;
  /** Catches up and does that work now, for a chain whose time passes faster than the timer can follow. */
  catchUpAndWork(): Promise<void>;
  /** Whether the newest attempt reached the chain's head, and no event is known to be missing. */
  isCurrent(): boolean;
  /** Cause and remedy while events are known to be missing. */
  gap(): string | undefined;
  /** Whether the stored events agreed with the contracts at a block of this time or a later one, and still do. */
  isCompleteAt(timeAt: bigint): boolean;
  /** Looks whether another process has stored blocks, without asking the chain. Each turn does so too. */
  notice(): Promise<void>;
  /** Changes whenever the stored events change. */
  version(): number;
  /** Ends the timer and waits for the work under way. */
  stop(): Promise<void>;
}

const EVENTS_AT_ONCE = 2_000;
const FIRST_RANGE_COUNT = 10_000;
/** The blocks that are read within this time are stored together. */
const RANGE_MS = 5_000;
/** A turn reads up to this many new blocks one by one. If there are more, it leaves the newest for later. */
const FEW_COUNT = 3;
/** The time between blocks varies, so a turn leaves a few more. */
const MARGIN_COUNT = 2;
/** A node that lacks a stored block for longer than this no longer counts as merely lagging. */
const LATE_MS = 60_000;
/** Blocks that were recent when they were read in a range are read again after ten minutes. */
const AGAIN_MINUTES = 10;
const HEADERS_AT_ONCE = 32;
const ATTEMPTS = 5;
/**
 * More blocks than any re-org replaces: 40 minutes of a chain with four blocks a second. After a deeper one, the events
 * since the newest older block that is stored are read again.
 */
export const KEPT_COUNT = 10_000;

/** The contracts whose events are stored, by address. */
export async function followedContracts(db: Db, deployment: Deployment): Promise<ReadonlyMap<string, ContractName>> {
  const { addresses, vaults = [], replacedFaults = [] } = deployment;
  const followed = new Map<string, ContractName>();
  // The settlement token is not followed: most of its transfers have nothing to do with us.
  for (const [name, address] of deployedContracts(addresses)) followed.set(address, name);
  for (const { address } of vaults) followed.set(address, "vault");
  for (const { address } of replacedFaults) followed.set(address, "faults");
  for (const { address, contract } of await announced(db)) followed.set(address, contract);
  return followed;
}

export function startFollower(options: FollowOptions): Follower {
  const { store, provider, deployment } = options;
  const { chainId, vaults = [], replacedFaults = [] } = deployment;
  const canShrink = options.canShrink ?? isLocalChain(chainId);
  let rangeCount = options.rangeCount ?? FIRST_RANGE_COUNT;
  let lateSinceMs: number | undefined;

  const headerAt = async (number: bigint | "latest"): Promise<Header | undefined> => {
    const tag = number === "latest" ? number : toQuantity(number);
    const rpc = (await provider.send("eth_getBlockByNumber", [tag, false])) as RpcHeader | null;
    if (rpc === null) return undefined;
    const header = { number: BigInt(rpc.number), hash: rpc.hash as Hex, time: BigInt(rpc.timestamp), rpc };
    demand(number === "latest" || header.number === number, "Follow_OtherBlock", { number, got: header.number });
    return header;
  };

  /** Stores the block before the deployment, which all branches of the chain have in common. */
  const placeBase = async (): Promise<BlockRow> => {
    const number = BigInt(Math.max(0, deployment.startBlock - 1));
    const base = await headerAt(number);
    if (base === undefined) throw new Refusal("Follow_NoStart", { startBlock: deployment.startBlock });
    await store.transaction(async (tx) => {
      await lockBlocks(tx);
      if ((await headBlock(tx)) === undefined) await insertBlocks(tx, [base]);
    });
    return base;
  };

  let version = 0;
  let knownHash: Hex | undefined;
  /** The newest stored block. Another process on this database may have stored it. */
  const storedHead = async (): Promise<BlockRow | undefined> => {
    const head = await headBlock(store.db);
    if (head?.hash !== knownHash) version += 1;
    knownHash = head?.hash;
    return head;
  };
  /** All stored blocks below this one are needed. */
  let prunedTo = 0n;

  /** Finds the newest stored block that is still on the chain, and deletes the blocks above it. */
  const returnToChain = async (head: BlockRow): Promise<BlockRow> => {
    for (let from = head.number; ;) {
      const kept = await blocksDownFrom(store.db, from, 16);
      for (const block of kept) {
        const header = await headerAt(block.number);
        if (header === undefined && !canShrink) throw lateNode(block.number);
        if (header?.hash !== block.hash) continue;
        if (block.number < head.number) {
          await store.transaction(async (tx) => {
            await lockBlocks(tx);
            await forgetAbove(tx, block.number);
          });
          version += 1;
          if (block.number < prunedTo) prunedTo = block.number;
        }
        return block;
      }
      const last = kept.at(-1);
      if (last === undefined) throw new Refusal("Follow_OtherChain", { chainId, headBlock: head.number });
      from = last.number - 1n;
    }
  };

  const anyNode: ReadsLogs = { read: (filter) => provider.send("eth_getLogs", [filter]) as Promise<RpcLog[]> };

  const logsOf = async (watched: ReadonlyMap<string, ContractName>, place: Place): Promise<Event[]> => {
    const { from, to, hash, node = anyNode } = place;
    const range = hash === undefined ? { fromBlock: toQuantity(from), toBlock: toQuantity(to) } : { blockHash: hash };
    const filter = { address: [...watched.keys()], ...range };
    const events: Event[] = [];
    await forEachYielding(await node.read(filter), (log) => {
      const block = BigInt(log.blockNumber);
      const address = getAddress(log.address);
      const contract = watched.get(address);
      if (contract === undefined || block < from || block > to || log.removed === true) {
        throw new Refusal("Follow_StrayLog", { address, block, txHash: log.transactionHash });
      }
      events.push({ ...decode(interfacesOf(deployment.addresses)[contract], contract, log), block, address, contract });
    });
    return events;
  };

  const watchedNow = () => followedContracts(store.db, deployment);

  /** The events of some blocks, including those of facilities that are created in them. */
  const eventsOf = async (watched: ReadonlyMap<string, ContractName>, place: Place): Promise<Event[]> => {
    const events = await logsOf(watched, place);
    const fresh = new Map<string, ContractName>();
    for (const { contract, name, args } of events) {
      if (contract !== "facilities" || name !== "FacilityCreated") continue;
      const { facility, classTokens } = args as EventArgs<"facilities", "FacilityCreated">;
      fresh.set(facility, "facility");
      for (const token of classTokens) fresh.set(token, "classToken");
    }
    return fresh.size === 0 ? events : events.concat(await logsOf(fresh, place));
  };

  /** Stores blocks after the head with their events, all of it or nothing. */
  const keep = async (head: BlockRow, blocks: readonly BlockRow[], events: readonly Event[]): Promise<void> => {
    await store.transaction(async (tx) => {
      await lockBlocks(tx);
      const current = await headBlock(tx);
      demand(current?.hash === head.hash, "Follow_HeadMoved", { block: head.number, current: current?.number ?? -1n });
      await insertBlocks(tx, blocks);
      for (const page of pagesOf(events, EVENTS_AT_ONCE)) await insertEvents(tx, page);
    });
    knownHash = blocks.at(-1)?.hash;
    version += 1;
  };

  /** Reads the one block that follows the head. Undefined if it is no longer on the chain. */
  const step = async (head: BlockRow, next: Header): Promise<BlockRow | undefined> => {
    const { number, hash } = next;
    const watched = await watchedNow();
    let events: Event[] = [];
    if (mayHaveLogs(next.rpc, { address: [...watched.keys()] })) {
      // Several requests may reach several nodes. A range checks each empty answer.
      if (watched.size > MAX_FILTER_COUNT) return await advance(head, number);
      try {
        events = await eventsOf(watched, { from: number, to: number, hash });
      } catch (error) {
        if (codeOf(error) !== "Chain_NodeLate") throw error;
        return undefined;
      }
      if (events.length === 0 && bloomShowsLogs(next.rpc)) return undefined; // read again as a range, with more checks
    }
    if (events.some(({ blockHash }) => blockHash !== hash)) return undefined;
    await keep(head, [next], events);
    return next;
  };

  const blocksOf = async (events: readonly Event[]): Promise<BlockRow[]> => {
    const headers: (BlockRow | undefined)[] = [];
    for (const page of pagesOf([...new Set(events.map(({ block }) => block))], HEADERS_AT_ONCE))
      headers.push(...(await Promise.all(page.map(headerAt))));
    return headers.filter((header) => header !== undefined);
  };

  /** Reads stored blocks again from every node, and adds the events that are missing. Throws if no node gives them. */
  const mend = async (from: bigint, to: bigint): Promise<Mended> => {
    const [head, watched] = [(await headBlock(store.db))!, await watchedNow()];
    const nodes = provider.logReaders?.() ?? [anyNode];
    const answers = await Promise.allSettled(nodes.map((node) => eventsOf(watched, { from, to, node })));
    if (answers.every(({ status }) => status === "rejected")) throw (answers[0] as PromiseRejectedResult).reason;
    const given = answers.flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
    const read = new Map(given.map((event) => [`${event.block} ${event.logIndex}`, event]));
    const missing = (await unstored(store.db, [...read.values()])).filter(({ block }) => block <= head.number);
    if (missing.length > 0) {
      const blocks = await blocksOf(missing);
      // The head is asked last. If it is still on the chain, these blocks are below it.
      const isStill = areIn(missing, blocks) && (await headerAt(head.number))?.hash === head.hash;
      await store.transaction(async (tx) => {
        await lockBlocks(tx);
        const [kept] = await blocksDownFrom(tx, head.number, 1);
        demand(isStill && kept?.hash === head.hash, "Follow_ChainMoves", { attempts: 1, block: head.number });
        await insertBlocks(tx, blocks);
        for (const page of pagesOf(missing, EVENTS_AT_ONCE)) await insertEvents(tx, await unstored(tx, page));
      });
      version += 1;
    }
    const hasNewContract = missing.some(({ name }) => name === "FacilityCreated");
    return { readCount: read.size, addedCount: missing.length, hasNewContract };
  };
  const { isOwnChain = false, log = () => undefined } = options;
  const completeness = openCompleteness({ store, provider, deployment, mend, log });

  /** Reads the range after the head into the store. Undefined if the chain changed meanwhile. */
  const advance = async (head: BlockRow, to: bigint): Promise<BlockRow | undefined> => {
    const last = await headerAt(to);
    const events = await eventsOf(await watchedNow(), { from: head.number + 1n, to });
    const blocks = [...(await blocksOf(events.filter(({ block }) => block !== to))), ...(last ? [last] : [])];
    // Asked last: a re-org during the reading shows as a changed hash.
    const [lastAgain, headAgain] = await Promise.all([headerAt(to), headerAt(head.number)]);
    const isStill = last !== undefined && lastAgain?.hash === last.hash && headAgain?.hash === head.hash;
    if (!areIn(events, blocks) || !isStill) return undefined;
    await keep(head, blocks, events);
    return last;
  };

  /** Reads up to a block, in ranges that take some seconds each. Undefined if the chain changed meanwhile. */
  const readTo = async (from: BlockRow, end: bigint): Promise<BlockRow | undefined> => {
    let head: BlockRow | undefined = from;
    while (head !== undefined && head.number < end) {
      const startedMs = performance.now();
      const before: BlockRow = head;
      const to = before.number + BigInt(rangeCount);
      head = await advance(before, to < end ? to : end);
      if (options.rangeCount !== undefined || to >= end || head === undefined) continue;
      const pace = RANGE_MS / (performance.now() - startedMs);
      rangeCount = Math.ceil(Math.min(rangeCount * Math.min(Math.max(pace, 0.1), 2), mostRangeCount(before, head)));
    }
    return head;
  };

  /** Young blocks that were read in ranges, and the time from which they are read again. */
  let again: { readonly from: bigint; readonly to: bigint; readonly dueAt: bigint } | undefined;

  /** The newest block that is old enough to be read again. */
  const agedBlock = (target: Header, since: BlockRow): bigint =>
    target.number - BigInt(blockCountIn(60 * AGAIN_MINUTES, blockSecOf(since, target)));

  /** Notes the blocks of a range that have to be read again. The newest ones were read by their hash, which is enough. */
  const noteRange = (before: BlockRow, last: BlockRow, target: Header): void => {
    if (canShrink || target.number <= before.number) return;
    const oldest = agedBlock(target, before);
    const newest = target.number - BigInt(newCountOf(blockSecOf(before, target)));
    const from = before.number < oldest ? oldest : before.number + 1n;
    const to = last.number < newest ? last.number : newest;
    const dueAt = again?.dueAt ?? target.time + BigInt(60 * AGAIN_MINUTES);
    if (from <= to) again = { from: again?.from ?? from, to, dueAt };
  };

  /**
   * Reads blocks a second time. The first answer may have come from a node that was very late. If an event is missing, its
   * block and all later ones are forgotten, and read again.
   */
  const reread = async (target: Header, before: BlockRow): Promise<void> => {
    if (again === undefined || target.time < again.dueAt || target.number <= before.number) return;
    const oldest = agedBlock(target, before);
    const to = again.to < oldest ? again.to : oldest;
    if (to < again.from) return;
    const missing = await firstMissing(store.db, await eventsOf(await watchedNow(), { from: again.from, to }));
    const dueAt = target.time + BigInt(60 * AGAIN_MINUTES);
    again = to < again.to ? { from: to + 1n, to: again.to, dueAt } : undefined;
    if (missing === undefined) return;
    await store.transaction(async (tx) => {
      await lockBlocks(tx);
      await forgetAbove(tx, missing - 1n);
    });
    version += 1;
  };

  /**
   * Whether a node does not know the newest stored block, although it is on the chain. Other nodes behind the same
   * address have it.
   */
  const isLate = async (head: BlockRow, target: Header): Promise<boolean> => {
    if (canShrink || target.number >= head.number) {
      lateSinceMs = undefined;
      return false;
    }
    lateSinceMs ??= Date.now();
    if (Date.now() - lateSinceMs > LATE_MS) throw lateNode(head.number);
    const own = await headerAt(head.number);
    return own === undefined || own.hash === head.hash;
  };

  /** How many of the newest blocks a turn leaves for later, if the chain makes many blocks between two turns. */
  const leftCount = (head: BlockRow, target: Header, everyMs: number): bigint => {
    const blockSec = blockSecOf(head, target);
    const isLong = everyMs > Math.max(SHORT_EVERY_MS, FEW_COUNT * blockSec * 1_000);
    const isMany = target.number - head.number > FEW_COUNT && isLong;
    return isMany && !isLocalChain(chainId) ? BigInt(newCountOf(blockSec) + MARGIN_COUNT) : 0n;
  };

  const unchecked = new Set(vaults);
  /** Forgets the blocks that were read before a vault was in the deployment file. Its constructor emits an event. */
  const returnToNewVaults = async (): Promise<void> => {
    for (const vault of unchecked) {
      await store.transaction(async (tx) => {
        await lockBlocks(tx);
        const { rows } = await tx.query("select 1 from events where address = $1 and name = 'VaultUpdate'", [
          vault.address,
        ]);
        if (rows.length === 0) await forgetAbove(tx, BigInt(vault.startBlock - 1));
      });
      version += 1;
      unchecked.delete(vault);
    }
  };

  const uncheckedFaults = new Set(replacedFaults);
  /** Forgets, once, the blocks that may have been read while the deployment file still named a replaced Faults. */
  const returnToNewFaults = async (): Promise<void> => {
    for (const replaced of uncheckedFaults) {
      await store.transaction(async (tx) => {
        await lockBlocks(tx);
        const mark = REPLACED_MARK + replaced.address;
        if ((await markOf(tx, mark)) !== undefined) return;
        await forgetAbove(tx, BigInt(replaced.untilBlock - 1));
        await setMark(tx, mark, String(replaced.untilBlock));
      });
      version += 1;
      uncheckedFaults.delete(replaced);
    }
  };

  /** `everyMs` is the time between two turns, if this is one. */
  const catchUp = async (everyMs?: number): Promise<void> => {
    const answer = Number(await provider.send("eth_chainId", []));
    demand(answer === chainId, "Chain_WrongId", { chainId: answer, expectedChainId: chainId });
    await returnToNewVaults();
    await returnToNewFaults();
    for (let attempt = 1; ; attempt++) {
      const target = await untilGiven(() => headerAt("latest"));
      const stored = (await storedHead()) ?? (await placeBase());
      if (target.hash === stored.hash || (await isLate(stored, target))) return;
      let head: BlockRow | undefined = stored;
      if (attempt === 1 && target.rpc.parentHash === stored.hash) head = await step(stored, target);
      else {
        if (attempt > 1 || target.number <= stored.number) head = await returnToChain(stored);
        const left = everyMs === undefined ? 0n : leftCount(head, target, everyMs);
        const before: BlockRow = head;
        head = await readTo(head, target.number - left);
        if (head !== undefined) noteRange(before, head, target);
        if (head !== undefined && everyMs !== undefined) await reread(target, before);
      }
      // A periodic turn skips this check, because the next turn will notice any re-org.
      const isStill = everyMs !== undefined || (await headerAt(head?.number ?? 0n))?.hash === head?.hash;
      if (head !== undefined && isStill) return;
      demand(attempt < ATTEMPTS, "Follow_ChainMoves", { attempts: attempt, block: target.number });
    }
  };

  /** If another process stores the same blocks first, this one goes on from there. */
  const catchUpBesideOthers = async (everyMs?: number): Promise<void> => {
    for (;;) {
      try {
        await catchUp(everyMs);
        return;
      } catch (error) {
        if (!(error instanceof Refusal) || error.code !== "Follow_HeadMoved") throw error;
        if (Number(error.facts["current"]) <= Number(error.facts["block"])) throw error;
      }
    }
  };

  /** Deletes some of the old blocks that nothing needs, if there are enough of them. */
  const prune = async (): Promise<void> => {
    const keptCount = options.keptCount ?? KEPT_COUNT;
    const limit = Math.ceil(keptCount / 10);
    const head = await headBlock(store.db);
    const to = (head?.number ?? 0n) - BigInt(keptCount);
    if (to < prunedTo + BigInt(limit)) return;
    prunedTo = await store.transaction(async (tx) => {
      await lockBlocks(tx);
      return await pruneBlocks(tx, prunedTo, to, limit);
    });
  };

  const works = [prune];
  let isCurrent = false;
  const queue = openQueue();
  let waitingCount = 0;
  let timer: NodeJS.Timeout | undefined;
  // One run at a time. A call during a run gets a new run that begins after it, so that it sees everything up to the
  // call.
  const enqueue = (everyMs?: number): Promise<void> => {
    waitingCount += 1;
    return queue.run(async () => {
      try {
        const startedMs = performance.now();
        await catchUpBesideOthers(everyMs);
        // After a long read, a full node has dropped the state of the block at which it ended.
        if (everyMs === undefined && performance.now() - startedMs > RANGE_MS) await catchUpBesideOthers();
        if (!isOwnChain) await completeness.demand(everyMs);
        isCurrent = true;
      } catch (error) {
        isCurrent = false;
        throw error;
      } finally {
        waitingCount -= 1;
      }
    });
  };

  return {
    catchUp: () => enqueue(),
    turn: (everyMs) => enqueue(everyMs),
    extraTurn: () =>
      queue.run(async () => {
        // The comparison with the contracts, and the search for missing events, are left to the timer.
        if (completeness.gap() === undefined) await catchUpBesideOthers(SHORT_EVERY_MS);
      }),
    start(everyMs, onError) {
      timer ??= setInterval(() => {
        if (waitingCount > 0) return;
        enqueue(everyMs).catch(onError);
        for (const work of works) queue.run(() => (isCurrent ? work() : Promise.resolve())).catch(onError);
      }, everyMs).unref();
    },
    async catchUpAndWork() {
      await enqueue();
      for (const work of works) await queue.run(work);
    },
    afterEach: (work) => void works.push(work),
    isCurrent: () => isCurrent && completeness.gap() === undefined,
    gap: completeness.gap,
    isCompleteAt: (timeAt) => isOwnChain || completeness.agreedAt() >= timeAt,
    notice: () => storedHead().then(() => undefined),
    version: () => version,
    async stop() {
      clearInterval(timer);
      await queue.ended();
    },
  };
}

/** An event, and the hash of its block according to the log. */
type Event = EventRow & { blockHash: Hex };

function decode(
  abi: Pick<Interface, "parseLog">,
  contract: ContractName,
  log: RpcLog & { transactionIndex?: string },
): Omit<Event, "block" | "address" | "contract"> {
  const parsed = abi.parseLog(log);
  const txHash = log.transactionHash as Hex;
  if (parsed === null) throw new Refusal("Follow_UnknownEvent", { contract, topic: log.topics[0] ?? "", txHash });
  const { name, args, fragment } = parsed;
  return {
    name,
    txHash,
    blockHash: log.blockHash as Hex,
    logIndex: Number(log.logIndex),
    ...(log.transactionIndex !== undefined && { txIndex: Number(log.transactionIndex) }),
    ...(/\bstring\b/.test(parsed.signature) && { logData: log.data as Hex }),
    // The decoder joins its texts digit by digit. A copy of them takes a tenth of the memory.
    args: structuredClone(jsonFields(fragment.inputs, args)),
  };
}

/** A block, and its header as the node gave it. */
type Header = BlockRow & { readonly rpc: RpcHeader };

/** A range of blocks. If it is one block with a hash, only that block's events are asked for. */
interface Place {
  readonly from: bigint;
  readonly to: bigint;
  readonly hash?: Hex;
  /** The only node that is asked. */
  readonly node?: ReadsLogs;
}

/** Whether each event belongs to one of these blocks, by its hash. */
function areIn(events: readonly Event[], blocks: readonly BlockRow[]): boolean {
  const hashes = new Map(blocks.map(({ number, hash }) => [number, hash]));
  return events.every(({ block, blockHash }) => hashes.get(block) === blockHash);
}

function blockSecOf(from: BlockRow, to: BlockRow): number {
  return Number(to.time - from.time) / Number(to.number - from.number);
}

function lateNode(block: bigint): Failure {
  return new Failure(
    "Follow_NodeLate",
    `the chain node does not have block ${block}, which was read before; it is asked again; if this lasts, use another node`,
  );
}
