import { setTimeout as sleep } from "node:timers/promises";

import { Transaction, type JsonRpcProvider, type TransactionLike, type TransactionReceipt } from "ethers";

import { messageOf } from "../base/failure.ts";
import { isOutage } from "../base/outage.ts";
import { SETTINGS } from "../base/settings.ts";
import type { Hex } from "../protocol/bytes.ts";
import { nodeErrorOf } from "../protocol/nodeError.ts";
import { Refusal } from "../protocol/refusal.ts";
import { gasLimitOf } from "../protocol/gasLimit.ts";
import { inclusionOf, isNonceMined } from "../protocol/mined.ts";
import { openQueue } from "../base/queue.ts";
import { finalNumber, type Finality } from "./finality.ts";
import { isStateMissing } from "./rpcError.ts";
import type { Lock } from "../store/db.ts";
import * as outbox from "../store/outbox.ts";
import type { OutboxRow, OutboxVersion } from "../store/outbox.ts";
import type { Store } from "../store/store.ts";
import { eip1559, firstFees, priceCapOf, suggestedFees, type FeeRules } from "./fees.ts";
import { gasOf, isCallRefused, isCancellation, nextVersion, offerVersions, type Signing } from "./versions.ts";

// Sends transactions from a durable outbox. A signed transaction is stored before it is sent. A nonce belongs to one
// call for as long as any version of its transaction could be mined. Every step can be repeated. So a crash, a re-org
// or a second process at any point still leads to one effect.

/** A call that must take effect on-chain once. Its key identifies it. */
export interface Outgoing {
  readonly kind: string;
  readonly key: string;
  readonly to: string;
  readonly data: string;
}

/** The key that pays gas: ethers' Wallet, or the signer of keys/gasSigner.ts. */
export interface Sender {
  readonly address: string;
  signTransaction(transaction: TransactionLike): Promise<string>;
}

export interface TransmitOptions extends FeeRules, Finality, Pick<Signing, "maxDataBytes"> {
  /** How often a transaction that is not mined is sent again unchanged, because nodes' pools forget transactions. */
  readonly resendMs: number;
  /** How long `transmit` waits until the transaction is in a block. */
  readonly waitMs: number;
  /** The time between two blocks. Nodes are not asked much more often whether a transaction is mined. */
  readonly blockMs: number;
  /**
   * While no call is open, nodes are asked only after this time whether the blocks of finished ones are still on the
   * chain.
   */
  readonly idleMs: number;
  /** Whether a call's effect is on-chain as of a block, whichever transaction caused it. */
  readonly isEffective: (outgoing: Outgoing, blockNumber: number) => Promise<boolean>;
  readonly log: (line: string) => void;
}

export interface Transmitter {
  /**
   * Queues a call under its key and sends all open calls. Returns the receipt once the call is in a block, or throws
   * `Outbox_DoneElsewhere` if another transaction had the same effect. A key that is known is not queued a second time,
   * unless its call was never sent or its effect is gone.
   */
  transmit(outgoing: Outgoing): Promise<TransactionReceipt>;
  /** Sends what an earlier run queued, or sent and did not see mined, and waits until it is in blocks. */
  resume(): Promise<void>;
  /** Handles every open call once; false if another process leads. */
  pass(): Promise<boolean>;
  /** Handles open calls at this interval, and keeps the lead, until `stop`. */
  start(everyMs: number): void;
  stop(): Promise<void>;
}

const DEFAULTS: Omit<TransmitOptions, keyof FeeRules> = {
  confirmationCount: 1,
  resendMs: 2_000,
  waitMs: 60_000,
  blockMs: 0,
  idleMs: 0,
  isEffective: () => Promise.resolve(false),
  log: () => undefined,
};
const FIRST_POLL_MS = 5;
const LAST_POLL_MS = 1_000;
const GAP = "gap";
/** While all calls are in blocks that are not final yet, nodes are asked at most this often. */
const MINED_MS = 60_000;

/**
 * Sends with one key. If several processes use that key on one database, one leads and the others wait for the lead.
 */
export function startTransmitter(
  store: Store,
  wallet: Sender,
  provider: JsonRpcProvider,
  given: FeeRules & Partial<TransmitOptions>,
): Transmitter {
  const options = { ...DEFAULTS, ...given };
  const { db } = store;
  const sender = wallet.address.toLowerCase() as Hex;
  const signing: Signing = { ...options, provider, from: sender, marginPercent: 20n };
  const refusals = new Map<string, Refusal>();
  const sentAtMs = new Map<Hex, number>();
  const tooCheap = new Set<Hex>();
  /** Newest versions that no other could follow when that was last tried. */
  const lastOfCall = new Set<Hex>();
  let lock: Lock | undefined;
  let loop: Promise<void> | undefined;
  let isStopping = false;

  const leads = async (): Promise<boolean> => {
    if (lock !== undefined && (await lock.isHeld())) return true;
    await lock?.release();
    lock = await store.tryLock(`rackbond sender ${sender}`);
    return lock !== undefined;
  };

  const signAndStore = async (item: OutboxRow, transaction: TransactionLike): Promise<OutboxVersion> => {
    const rawTx = (await wallet.signTransaction(transaction)) as Hex;
    const txHash = Transaction.from(rawTx).hash as Hex;
    const nonce = BigInt(transaction.nonce ?? 0);
    await outbox.markSent(db, item.id, { nonce, rawTx, txHash });
    return { itemId: item.id, txHash, nonce, rawTx, ageMs: 0 };
  };

  const send = async ({ rawTx, txHash }: Pick<OutboxVersion, "rawTx" | "txHash">): Promise<void> => {
    sentAtMs.set(txHash, Date.now());
    try {
      await provider.send("eth_sendRawTransaction", [rawTx]);
    } catch (error) {
      const kind = nodeErrorOf(error)?.kind;
      if (kind === "underpriced") tooCheap.add(txHash);
      // The receipts show whether this transaction has used the nonce.
      else if (kind !== "known" && kind !== "nonceUsed") throw error;
    }
  };

  const quoteOf = async (call: { to: string; data: string }) => {
    const gas = await gasOf(signing, call);
    const { fees, baseFeeWei, room } = await suggestedFees(provider);
    const gasLimit = gasLimitOf(gas, signing.marginPercent, room);
    return { gasLimit, baseFeeWei, fees: firstFees(fees, baseFeeWei, priceCapOf(options, gasLimit)) };
  };

  /**
   * Signs a queued call under the next nonce and sends it, unless the chain refuses it or the fees are above the cap.
   * Returns whether the next call can be sent meanwhile.
   */
  const begin = async (item: OutboxRow, nonce: bigint): Promise<boolean> => {
    const { to, data } = item.request as { to: string; data: string };
    const quote = await quoteOf({ to, data }).catch((error: unknown) => {
      if (!isCallRefused(error)) throw error;
      if (error instanceof Refusal) return error;
      return new Refusal("Outbox_Refused", { key: item.key, reason: nodeErrorOf(error)?.reason ?? "no reason" });
    });
    if (quote instanceof Refusal) {
      await end(item, quote);
      return true;
    }
    seenSince.delete(item.key); // a re-org may have taken another transaction's effect back
    const { gasLimit, fees, baseFeeWei } = quote;
    if (fees === undefined) {
      const isPriceAllowed = baseFeeWei <= options.maxFeePerGasWei;
      const cause = `the base fee of ${baseFeeWei} wei is above the cap`;
      const { env } = isPriceAllowed ? SETTINGS.maxTxFeeGwei : SETTINGS.maxFeeGwei;
      if (item.error?.endsWith("above the cap") !== true) options.log(`${item.key} waits: ${cause} that ${env} sets`);
      await outbox.noteError(db, item.id, cause);
      return isPriceAllowed; // a call with less gas may be within the cap on the whole fee
    }
    const { chainId } = await provider.getNetwork();
    const call = { type: 2, chainId, nonce: Number(nonce), to, data, gasLimit };
    await send(await signAndStore(item, { ...call, ...eip1559(fees) }));
    return true;
  };

  /** The newest block that counts as final. */
  const settledNumberOf = (headNumber: number) => finalNumber(provider, headNumber, options);

  /** For each condition, the block at which this process first saw it hold. */
  const seenSince = new Map<string, number>();

  /**
   * Whether a condition that holds now already held in the newest final block. A full node lacks that block's state if
   * it is old; the block at which this process first saw the condition is used then.
   */
  const wasSettled = async (what: string, headNumber: number, was: (block: number) => Promise<boolean>) => {
    const settledNumber = await settledNumberOf(headNumber);
    const since = seenSince.get(what) ?? headNumber;
    seenSince.set(what, since);
    try {
      return await was(settledNumber);
    } catch (error) {
      if (!isStateMissing(error)) throw error;
      return since <= settledNumber;
    }
  };

  /**
   * Whether someone else's transaction already did this: `settled` (final), `shown` (in a block that may still be
   * replaced) or `none`.
   */
  const effectOf = async (item: OutboxRow): Promise<"settled" | "shown" | "none"> => {
    const outgoing = outgoingOf(item);
    const headNumber = await provider.getBlockNumber();
    if (!(await options.isEffective(outgoing, headNumber))) {
      seenSince.delete(item.key);
      return "none";
    }
    const was = (block: number) => options.isEffective(outgoing, block);
    if (!(await wasSettled(item.key, headNumber, was))) return "shown";
    seenSince.delete(item.key);
    return "settled";
  };

  /**
   * Ends a call whose own transaction will have no effect. It is done if another transaction's effect is final, and
   * stays open while that effect is not final yet. If there is none, `otherwise` runs.
   */
  const endElsewhere = async (item: OutboxRow, otherwise: () => Promise<void>): Promise<void> => {
    const effect = await effectOf(item);
    if (effect === "settled") await outbox.markDone(db, item.id, null);
    else if (effect === "shown") await outbox.noteError(db, item.id, "another's has its effect, not deep yet");
    else await otherwise();
  };

  const end = (item: OutboxRow, refusal: Refusal, txHash?: Hex): Promise<void> =>
    endElsewhere(item, async () => {
      refusals.set(item.key, refusal);
      await outbox.markFailed(db, item.id, refusal.message, txHash);
    });

  const hasWaitingCalls = async (item: OutboxRow): Promise<boolean> =>
    (await outbox.queuedItems(db, sender, 1)).length > 0 || (await outbox.sentItems(db, sender)).at(-1)?.id !== item.id;

  /** Sends a call again. It gets a new version if it is not mined in time, or if the node rejects all that it has. */
  const push = async (item: OutboxRow, versions: readonly OutboxVersion[]): Promise<void> => {
    const { txHash, ageMs } = versions[0]!;
    const isLate = ageMs >= options.bumpAfterMs || tooCheap.has(txHash);
    const isDue = Date.now() - (sentAtMs.get(txHash) ?? 0) >= options.resendMs;
    if (!isDue && (!isLate || lastOfCall.has(txHash))) return;
    const reception = await offerVersions(
      versions.map(({ rawTx }) => Transaction.from(rawTx)),
      ({ serialized, hash }) => send({ rawTx: serialized as Hex, txHash: hash as Hex }),
    );
    if (reception.accepted !== undefined && !isLate) return;
    const [rejected] = reception.rejected;
    // A call that is in nobody's way is kept: its caller would ask again, and pay for one cancellation after another.
    const next = await nextVersion(signing, reception, isLate && (await hasWaitingCalls(item)));
    if (next === undefined) {
      lastOfCall.add(txHash);
      if (rejected !== undefined) throw rejected.error;
      await outbox.noteError(db, item.id, "its fees can be raised no further under the cap");
      return;
    }
    const version = await signAndStore(item, next);
    const cause = rejected === undefined ? `not mined for ${Math.round(ageMs)} ms` : `rejected (${rejected.reason})`;
    const change = rejected === undefined ? "higher fees" : "today's gas and fees";
    const remedy = isCancellation(next, outgoingOf(item)) ? "cancelled" : `sent again with ${change}`;
    options.log(`${item.key}: ${cause}, ${remedy}`);
    await send(version);
  };

  const endCancelled = async ({ id, key }: OutboxRow): Promise<void> => {
    const refusal = new Refusal("Outbox_Cancelled", { key });
    refusals.set(key, refusal);
    await outbox.markCancelled(db, id, refusal.message);
  };

  /** While anvil mines a block, it counts the nonce before it has a receipt. Only its pool then shows whose it is. */
  const isBeingMined = async (hashes: readonly string[]): Promise<boolean> =>
    options.blockMs === 0 && (await Promise.all(hashes.map((hash) => provider.getTransaction(hash)))).some(Boolean);

  /** Handles a call that was sent. It is `early` if the node counts its nonce, but no sealed block has used that. */
  const follow = async (item: OutboxRow, headNumber: number, nextNonce: bigint): Promise<"early" | undefined> => {
    const versions = await outbox.versionsOf(db, item.id);
    const cancels = ({ rawTx }: OutboxVersion) => isCancellation(Transaction.from(rawTx), outgoingOf(item));
    // A cancellation does not have the call's effect, so it counts as another transaction.
    const hashes = versions.filter((version) => !cancels(version)).map(({ txHash }) => txHash);
    const nonce = item.nonce as bigint;
    const current = versions.filter((version) => version.nonce === nonce);
    let { receipt, isAnnounced } = await inclusionOf(provider, ...hashes);
    if (nonce >= nextNonce) seenSince.delete(`nonce ${nonce}`);
    if (receipt === undefined && nonce < nextNonce) {
      if (isAnnounced || !(await isNonceMined(provider, sender, nonce, headNumber))) return "early";
      if (await isBeingMined(hashes)) return "early";
      // Another transaction used the nonce, permanently once its block is final. The receipts are asked for after the
      // nonce, so that a version that was mined in between is seen.
      const isTaken = await wasSettled(`nonce ${nonce}`, headNumber, (block) =>
        isNonceMined(provider, sender, nonce, block),
      );
      ({ receipt, isAnnounced } = await inclusionOf(provider, ...hashes));
      if (isAnnounced) return "early";
      if (receipt === undefined && isTaken) {
        if (item.kind === GAP) await outbox.markDone(db, item.id, null);
        else if (current.some(cancels)) await endElsewhere(item, () => endCancelled(item));
        else await endElsewhere(item, () => outbox.requeueLost(db, item.id));
        return;
      }
    }
    if (receipt === undefined) {
      if (item.status === "mined") {
        await outbox.reopen(db, item.id);
        for (const { txHash } of versions) sentAtMs.delete(txHash);
      }
      if (nonce === nextNonce && current.length > 0) await push(item, current);
      return;
    }
    const txHash = receipt.hash as Hex;
    // The block may be newer than the head that this round began with.
    const isDeep = receipt.blockNumber <= (await settledNumberOf(Math.max(headNumber, receipt.blockNumber)));
    if (receipt.status === 0) {
      if (isDeep) await end(item, new Refusal("Outbox_Reverted", { key: item.key, txHash }), txHash);
    } else if (isDeep) await outbox.markDone(db, item.id, txHash);
    else if (item.status !== "mined" || item.txHash !== txHash) await outbox.markMined(db, item.id, txHash);
  };

  /**
   * Fills nonces that none of our calls has, because later transactions wait for them: each gets an empty transfer to
   * ourselves.
   */
  const fillGaps = async (open: readonly OutboxRow[], nextNonce: bigint): Promise<void> => {
    const taken = new Set(open.map(({ nonce }) => nonce));
    const last = open.at(-1)?.nonce ?? nextNonce;
    const empty = { to: wallet.address, data: "0x" };
    for (let nonce = nextNonce; nonce < last; nonce++) {
      if (taken.has(nonce)) continue;
      const key = `${GAP}/${sender}/${nonce}`;
      options.log(`the nonce ${nonce} is nobody's and later ones wait for it: an empty transaction takes it`);
      await outbox.enqueue(db, { kind: GAP, key, sender, request: empty });
      const item = await outbox.itemByKey(db, key);
      if (item?.status === "queued") await begin(item, nonce);
    }
  };

  let checkedMs = 0;
  /** Whether nothing can have changed since the last round, so that no node needs to be asked. */
  const isQuiet = async (): Promise<boolean> => {
    const queued = await outbox.queuedItems(db, sender, seenSince.size + 1);
    const open = [...queued, ...(await outbox.sentItems(db, sender))];
    // A call whose effect another transaction had only waits for finality, as a mined one does.
    if (open.some(({ status, key }) => status !== "mined" && !seenSince.has(key))) return false;
    const minedMs = options.blockMs === 0 ? 0 : Math.max(5 * options.blockMs, MINED_MS);
    return Date.now() - checkedMs < (open.length === 0 ? options.idleMs : minedMs);
  };

  const round = async (): Promise<boolean> => {
    if (!(await leads())) return false;
    if (await isQuiet()) return true;
    const failures: Error[] = [];
    /** Notes the error of a call. The others get their turn, and the error is thrown at the end. */
    const attempt = async <T>(item: OutboxRow, work: () => Promise<T>): Promise<T | undefined> => {
      try {
        return await work();
      } catch (error) {
        await outbox.noteError(db, item.id, messageOf(error)).catch(() => undefined);
        failures.push(error instanceof Error ? error : new Error(String(error)));
        return undefined;
      }
    };
    const waiting = new Set<bigint>(); // queued calls whose effect another transaction had, not final yet
    for (;;) {
      const headNumber = await provider.getBlockNumber();
      const nextNonce = BigInt(await provider.getTransactionCount(sender, "latest"));
      for (const txHash of await outbox.reopenFrom(db, sender, nextNonce)) sentAtMs.delete(txHash);
      let isEarly = false;
      for (const item of await outbox.sentItems(db, sender))
        if ((await attempt(item, () => follow(item, headNumber, nextNonce))) === "early") isEarly = true;
      const open = await outbox.sentItems(db, sender);
      await fillGaps(open, nextNonce);
      // Only one call is sent at a time, because the next one is estimated on the state after it.
      const isSending = isEarly || open.some(({ status, nonce }) => status === "sent" && (nonce ?? 0n) >= nextNonce);
      const queued = isSending ? [] : await outbox.queuedItems(db, sender, waiting.size + 1);
      const item = queued.find(({ id }) => !waiting.has(id));
      let canGoOn = false;
      if (item !== undefined) {
        const highest = open.at(-1)?.nonce ?? -1n;
        const nonce = highest >= nextNonce ? highest + 1n : nextNonce;
        canGoOn = (await attempt(item, () => begin(item, nonce))) === true;
        if ((await outbox.itemByKey(db, item.key))?.status === "queued") waiting.add(item.id);
      }
      if (canGoOn) continue;
      const [failure] = failures;
      if (failure !== undefined) throw failure;
      checkedMs = Date.now();
      return true;
    }
  };

  const queue = openQueue();
  const pass = (): Promise<boolean> => queue.run(round);

  /**
   * Repeats rounds until `isOver` returns a result. After `waitMs` it throws the last round's error, or else `waited`.
   * A rejection is thrown at once, and its call stays open.
   */
  const until = async <T>(isOver: () => Promise<T | undefined>, waited: () => Refusal): Promise<T> => {
    const startedMs = Date.now();
    try {
      const lastPollMs = Math.max(LAST_POLL_MS, options.blockMs / 2);
      for (let pollMs = Math.max(FIRST_POLL_MS, options.blockMs / 4); ; pollMs = Math.min(2 * pollMs, lastPollMs)) {
        const problem = await pass().then(
          () => undefined,
          (error: unknown) => (error instanceof Error ? error : new Error(String(error))),
        );
        const result = await isOver();
        if (result !== undefined) return result;
        const isRejected = nodeErrorOf(problem)?.kind === "rejected";
        if (isRejected || Date.now() - startedMs >= options.waitMs || isStopping) throw problem ?? waited();
        await sleep(pollMs);
      }
    } finally {
      if (loop === undefined) await letGo();
    }
  };

  /**
   * Queues a known call again if it was refused before it was sent, since it may be valid now; or if another
   * transaction had its effect and a re-org removed that.
   */
  const askAgain = async (key: string): Promise<void> => {
    if (await outbox.requeueUnsent(db, key)) return;
    const item = await outbox.itemByKey(db, key);
    const isElsewhere = item?.status === "done" && item.txHash === null;
    if (isElsewhere && (await effectOf(item)) === "none") await outbox.requeueUndone(db, key);
  };

  /** Gives the lead up between two rounds. A round that ran meanwhile could take a lock that would be forgotten here. */
  const letGo = () =>
    queue.run(async () => {
      await lock?.release();
      lock = undefined;
    });

  return {
    pass,
    async transmit({ kind, key, to, data }) {
      const isNew = await outbox.enqueue(db, { kind, key, sender, request: { to, data } });
      if (!isNew) await askAgain(key);
      const outcome = async () => {
        const item = await outbox.itemByKey(db, key);
        if (item?.status === "failed")
          throw refusals.get(key) ?? new Refusal("Outbox_Failed", { key, error: item.error ?? "never sent" });
        if (item?.status !== "mined" && item?.status !== "done") return undefined;
        if (item.txHash === null) throw new Refusal("Outbox_DoneElsewhere", { key });
        const found = await inclusionOf(provider, item.txHash).catch((error: unknown) => {
          if (!isOutage(error)) throw error;
          return undefined;
        });
        if (found?.isAnnounced === false && found.receipt === undefined) await outbox.reopen(db, item.id);
        return found?.receipt;
      };
      return await until(outcome, () => new Refusal("Outbox_NotMined", { key, waitedMs: options.waitMs }));
    },
    async resume() {
      const isOver = async () => {
        const open = [...(await outbox.queuedItems(db, sender, 1)), ...(await outbox.sentItems(db, sender))];
        return lock === undefined || open.every(({ status }) => status === "mined") ? true : undefined;
      };
      await until(isOver, () => new Refusal("Outbox_NotMined", { key: "all that is open", waitedMs: options.waitMs }));
    },
    start(everyMs) {
      loop ??= (async () => {
        while (!isStopping) {
          await pass().catch((error: unknown) => options.log(`the outbox: ${messageOf(error)}`));
          await sleep(everyMs);
        }
      })();
    },
    async stop() {
      isStopping = true;
      await loop;
      await letGo();
    },
  };
}

function outgoingOf({ kind, key, request }: OutboxRow): Outgoing {
  const { to, data } = request as { to: string; data: string };
  return { kind, key, to, data };
}
