import { randomUUID } from "node:crypto";
import { renameSync } from "node:fs";
import { join } from "node:path";

import { Failure, messageOf } from "../base/failure.ts";
import { openQueue } from "../base/queue.ts";
import { JOURNAL_FILE, appendToJournal, hasBlock, readJournal, replay, writeJournal, type Entry } from "./journal.ts";
import { answerTo, askOwn, blockAt, bodyOf, callsIn, post, resultOf, type Answer, type Call } from "./rpc.ts";
import { STATE_FILE, saveState } from "./state.ts";

// Keeps anvil's chain in a folder. No answer shows a change before the disk has it, so a crash cannot leave a database,
// a published file or a signed vote ahead of the chain. For that, changes run one at a time, and anvil mines only when
// it is told to here.

export interface Keeping {
  readonly folder: string;
  /** The digest of the state file that anvil has loaded; undefined for a new chain. */
  readonly digest: string | undefined;
}

export interface KeptChain {
  /** Answers the body of a request. The program's own reads reach the engine by the shortcut. */
  readonly relay: (body: Buffer, isOwn?: boolean) => Promise<Buffer | string>;
  /** Resolves when the disk has every change that the engine has shown so far. */
  recorded(): Promise<unknown>;
  /** Rejects if a change could not be recorded. The chain then answers nothing more. */
  readonly failed: Promise<never>;
  /** Takes no more changes, and brings the state file up to date. */
  close(): Promise<void>;
}

/** The state file is written after so many entries, which a start repeats in seconds. */
const SAVE_EVERY_COUNT = 500;

const READS = /^(?:eth_(?!send)|(?:net|web3|debug|trace|txpool|ots)_)|_(?:metadata|nodeInfo|dumpState)$/;
const SETS_ACCOUNT = /_set(?:Balance|Code|Nonce|StorageAt)$/;
/** These leave nothing to keep but new blocks. After any other call, the whole state is saved. */
const SHOWS_IN_BLOCKS = /^eth_send|_(?:mine|setNextBlock\w+|setTime|increaseTime|setAutomine|snapshot)$/;
/** These need anvil to mine by itself. */
const UNSUPPORTED = /_setIntervalMining$|TransactionSync$/;

/** Repeats the folder's journal on the anvil at `url`, and records from there on. */
export async function keepChain(url: string, keeping: Keeping, say: (line: string) => void): Promise<KeptChain> {
  const { folder, digest } = keeping;
  const journal = join(folder, JOURNAL_FILE);
  const notSaved = (error: unknown) =>
    new Failure(
      "Chain_NotSaved",
      `the chain cannot be saved in ${folder}: ${messageOf(error)}; check the disk's space and permissions`,
    );
  const restored = digest === undefined ? undefined : await restore(url, journal, digest, say);
  try {
    if (digest !== undefined && restored !== undefined) writeJournal(journal, digest, restored);
    else writeJournal(journal, await saveState(url, join(folder, STATE_FILE)), []);
  } catch (error) {
    throw notSaved(error);
  }

  let headNumber = Number(await resultOf(url, "eth_blockNumber"));
  let [entryCount, saveAtCount] = [restored?.length ?? 0, SAVE_EVERY_COUNT];
  let isAutomatic = true;
  /** The signed transactions that wait for a block, by hash. */
  const waiting = new Map<unknown, string>();

  let failure: Failure | undefined;
  let onFailure: (failure: Failure) => void;
  const failed = new Promise<never>((_, reject) => (onFailure = reject));
  failed.catch(() => undefined);
  const fail = (error: unknown): never => {
    onFailure((failure ??= notSaved(error)));
    throw failure;
  };

  const save = async () => {
    const saved = await saveState(url, join(folder, STATE_FILE));
    try {
      writeJournal(journal, saved, []);
    } catch (error) {
      fail(error); // the next start would ignore what is added to the old journal
    }
    [entryCount, saveAtCount] = [0, SAVE_EVERY_COUNT];
  };

  const saveIfDue = async () => {
    if (failure !== undefined || entryCount < saveAtCount) return;
    saveAtCount = entryCount + SAVE_EVERY_COUNT;
    await save().catch((error: unknown) => say(`${notSaved(error).message}. Its journal has every block.`));
  };

  /** The blocks since the last change; undefined if there are too many, or if a transaction has no signature. */
  const newBlocks = async (): Promise<Entry[] | undefined> => {
    const head = await blockAt(url, "latest");
    const first = headNumber + 1;
    headNumber = Number(head.number);
    if (headNumber - first >= SAVE_EVERY_COUNT) return undefined;
    const blocks: Entry[] = [];
    for (let at = first; at <= headNumber; at++) {
      const block = at === headNumber ? head : await blockAt(url, at);
      const transactions = block.transactions.flatMap((txHash) => waiting.get(txHash) ?? []);
      for (const txHash of block.transactions) waiting.delete(txHash);
      if (transactions.length < block.transactions.length) return undefined;
      const { number, hash, timestamp, baseFeePerGas } = block;
      blocks.push({ number, hash, timestamp, baseFeePerGas, transactions });
    }
    return blocks;
  };

  const record = async ({ method, params }: Call) => {
    const entries = await newBlocks();
    const setsAccount = SETS_ACCOUNT.test(method);
    if (setsAccount) entries?.push({ method, params });
    if (entries === undefined || !(setsAccount || SHOWS_IN_BLOCKS.test(method))) await save();
    else if (entries.length > 0) {
      appendToJournal(journal, entries);
      entryCount += entries.length;
    }
  };

  const change = async (call: Call): Promise<Answer> => {
    const { method, params } = call;
    if (UNSUPPORTED.test(method))
      return { error: { code: -32_601, message: `a chain that is kept does not support ${method}` } };
    if (method.endsWith("_getAutomine")) return { result: isAutomatic };
    const isSwitch = method.endsWith("_setAutomine");
    if (isSwitch) isAutomatic = params?.[0] === true;
    const answer: Answer = isSwitch ? { result: null } : await answerTo(url, call);
    if (answer.error !== undefined) return answer;
    if (method === "eth_sendRawTransaction") waiting.set(answer.result, params![0] as string);
    if (isAutomatic && (isSwitch || method.startsWith("eth_send"))) await mineWaiting(url);
    await record(call);
    return answer;
  };

  const queue = openQueue();
  let isClosed = false;
  /** The newest change. It resolves when the disk has it. */
  let recorded: Promise<unknown> = Promise.resolve();
  const changeInTurn = (call: Call): Promise<Answer> => {
    if (isClosed) throw new Error("the chain is stopping");
    const answer = queue.run(() => (failure === undefined ? (recorded = change(call).catch(fail)) : failed));
    void queue.run(saveIfDue);
    return answer;
  };

  const answerAll = async (body: Buffer, isOwn: boolean): Promise<Buffer | string> => {
    const asked = callsIn(body);
    if (asked === undefined)
      return JSON.stringify({ jsonrpc: "2.0", id: null, error: { code: -32_600, message: "Invalid request" } });
    const calls = [asked].flat();
    if (calls.every(({ method }) => READS.test(method)))
      return await (isOwn ? askOwn(url, String(body)) : post(url, body).then(bodyOf));
    const answers: object[] = [];
    for (const call of calls) {
      const answer = await (READS.test(call.method) ? answerTo(url, call) : changeInTurn(call));
      answers.push({ jsonrpc: "2.0", ...answer, id: call.id ?? null });
    }
    return JSON.stringify(Array.isArray(asked) ? answers : answers[0]);
  };

  return {
    failed,
    recorded: () => recorded,
    async relay(body, isOwn = false) {
      const answer = await answerAll(body, isOwn);
      await recorded; // a read may have seen the change that is under way
      return answer;
    },
    async close() {
      isClosed = true;
      await queue.ended();
      if (failure !== undefined) throw failure;
      if (entryCount > 0) await save().catch(fail);
    },
  };
}

/** Repeats the journal, and returns its entries; undefined if they gave other blocks, so that the state must be saved. */
async function restore(
  url: string,
  journal: string,
  digest: string,
  say: (line: string) => void,
): Promise<Entry[] | undefined> {
  try {
    const { digest: continued, entries } = readJournal(journal) ?? { digest, entries: [] };
    const blocks = entries.filter((entry) => "hash" in entry);
    if (continued !== digest) {
      // A kill between the two files of a save leaves a journal that the state file includes.
      if (blocks.length > 0 && (await hasBlock(url, blocks.at(-1)!))) return [];
      const [aside, head] = [`${journal}.${randomUUID()}`, Number(await resultOf(url, "eth_blockNumber"))];
      say(
        `the journal does not continue ${STATE_FILE}, and is moved to ${aside}. The chain opens at block ${head}; if it was longer, stop and restore the whole folder from a backup that was made while it was stopped.`,
      );
      renameSync(journal, aside);
      return [];
    }
    for (const entry of entries) await replay(url, entry);
    for (const block of blocks) {
      if (await hasBlock(url, block)) continue;
      say(
        `the blocks from ${Number(block.number)} on have new hashes after the replay of ${journal}. They have the same transactions, whose results may differ; the chain goes on as after a reorganisation.`,
      );
      return undefined;
    }
    return entries;
  } catch (error) {
    throw new Failure(
      "Chain_Damaged",
      `${journal} cannot be replayed: ${messageOf(error)}; restore the whole folder from a backup, or start with a new folder`,
    );
  }
}

/** Mines blocks for as long as they take transactions out of the pool. */
async function mineWaiting(url: string): Promise<void> {
  for (let countBefore = Infinity; ;) {
    const count = Number(((await resultOf(url, "txpool_status")) as { pending: string }).pending);
    if (count === 0 || count >= countBefore) return;
    await resultOf(url, "evm_mine");
    countBefore = count;
  }
}
