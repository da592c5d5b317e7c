import { setTimeout as sleep } from "node:timers/promises";

import type {
  BlockTag,
  Provider,
  TransactionLike,
  TransactionReceipt,
  TransactionRequest,
  TransactionResponse,
} from "ethers";

import { Failure } from "../base/failure.ts";
import { SETTINGS } from "../base/settings.ts";
import { priceCapOf, type FeeRules } from "../chain/fees.ts";
import { GasSigner } from "../keys/gasSigner.ts";
import type { KeySigner } from "../keys/key.ts";
import { isLocalChain } from "../protocol/localChain.ts";
import { nodeErrorOf } from "../protocol/nodeError.ts";
import { isRecent, readAfter, type LastSent, type LastSentRecord } from "./lastSent.ts";

/** A command that shares the key gets the time to raise its own fees this often. */
const BUMP_COUNT = 3;
const POLL_MS = 2_000;
const LATE_POLL_MS = 500;

/**
 * The signer of a program that stores no transactions, and reads from the chain what is still to do. If the key has a
 * transaction that no block takes, the next one replaces it. Behind it, a copy of the call would queue up in each turn.
 */
export class ReplacingSigner extends GasSigner {
  readonly #rules: FeeRules;
  /** The nonce that was last sent or found in the pool. */
  #pooled = { nonce: -1, sinceMs: 0 };
  /** The newest block at the last replacement. Higher fees do not help while the node or the chain stands still. */
  #outbidBlock = -1;
  /** The last transaction that a node took, unless the chain is local. */
  #sent: LastSent | undefined;
  readonly #record: LastSentRecord | undefined;

  /** A command gives the `record` of the account's last transaction. A service remembers its own. */
  constructor(key: KeySigner, provider: Provider, rules: FeeRules, record?: LastSentRecord) {
    super(key, provider, rules.maxFeePerGasWei, rules.maxFeeWei);
    this.#rules = rules;
    this.#record = record;
  }

  /** Waits for a while until the node counts the last transaction. A higher nonce would leave a gap if that was dropped. */
  override async getNonce(blockTag?: BlockTag): Promise<number> {
    const last = blockTag === "pending" ? (this.#sent ?? this.#record?.read()) : undefined;
    for (;;) {
      const nonce = await super.getNonce(blockTag);
      if (last === undefined || nonce > last.nonce || !isRecent(last)) return nonce;
      await sleep(LATE_POLL_MS);
    }
  }

  /** Lets this command and the next see the last transaction. A service repeats a refused call in a later turn instead. */
  noteMined({ blockNumber, hash }: TransactionReceipt): void {
    const sent = { nonce: this.#pooled.nonce, blockNumber, atMs: Date.now() };
    readAfter(this.provider!, sent, hash);
    this.#record?.keep(sent);
  }

  override async sendTransaction(request: TransactionRequest): Promise<TransactionResponse> {
    const nonce = await this.#stuckNonce();
    const sent =
      nonce === undefined
        ? await super.sendTransaction(request)
        : await this.#outbid(await this.populateTransaction({ ...request, nonce }));
    this.#pooled = { nonce: sent.nonce, sinceMs: Date.now() };
    if (!isLocalChain(Number(sent.chainId))) this.#sent = { nonce: sent.nonce, atMs: Date.now() };
    return sent;
  }

  /** Waits for the key's first transaction in the pool, and returns its nonce if it is not mined in time. */
  async #stuckNonce(): Promise<number | undefined> {
    const nonce = await this.getNonce("latest");
    const isPooled = async () => (await this.getNonce("pending")) > nonce && (await this.getNonce("latest")) <= nonce;
    const waitMs = BUMP_COUNT * this.#rules.bumpAfterMs;
    while (await isPooled()) {
      if (this.#pooled.nonce !== nonce) {
        this.#pooled = { nonce, sinceMs: Date.now() };
        process.stderr.write(
          `${this.address} has a pending transaction (nonce ${nonce}). It will be replaced unless a block takes it within ${waitMs / 1_000} s.\n`,
        );
      }
      const leftMs = this.#pooled.sinceMs + waitMs - Date.now();
      if (leftMs <= 0) return nonce;
      await sleep(Math.min(leftMs, POLL_MS));
    }
    return undefined;
  }

  /** No standard request tells the fees of the transaction in the pool, so the offer grows until the node takes it. */
  async #outbid(offer: TransactionLike): Promise<TransactionResponse> {
    const head = await this.provider!.getBlockNumber();
    if (head === this.#outbidBlock)
      throw new Failure(
        "Send_Stuck",
        `a transaction of ${this.address} is not mined, because the chain stays at block ${head}; check the node`,
      );
    const capWei = priceCapOf(this.#rules, BigInt(offer.gasLimit!));
    const names = offer.type === 2 ? (["maxFeePerGas", "maxPriorityFeePerGas"] as const) : (["gasPrice"] as const);
    for (;;) {
      try {
        const sent = await this.provider!.broadcastTransaction(await this.signTransaction(offer));
        this.#outbidBlock = head;
        return sent;
      } catch (error) {
        const kind = nodeErrorOf(error)?.kind;
        if (kind !== "underpriced" && kind !== "known") throw error;
      }
      if (names.every((name) => BigInt(offer[name]!) >= capWei))
        throw new Failure(
          "Send_Stuck",
          `the transaction with nonce ${offer.nonce!} of ${this.address} is not mined, and cannot be replaced within the fee caps; wait for lower fees, or raise ${SETTINGS.maxFeeGwei.env} or ${SETTINGS.maxTxFeeGwei.env}`,
        );
      const moreWei = BigInt(offer[names[0]]!) / 4n + 1n;
      for (const name of names) {
        const feeWei = BigInt(offer[name]!) + moreWei;
        offer[name] = feeWei < capWei ? feeWei : capWei;
      }
    }
  }
}
