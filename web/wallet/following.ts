import type { Provider, TransactionReceipt, TransactionResponse } from "ethers";
import { inclusionOf, isNonceMined } from "../../server/protocol/mined.ts";
import { hasInnerFailure, isContractCode } from "../../server/protocol/safe.ts";
import { FailedAction } from "./chain.ts";
import { findOwnTransactions } from "./ownTransactions.ts";
import { walletFaultOf } from "./walletFault.ts";
import type { Sent } from "./walletSigner.ts";

// Follows a transaction until it has an outcome. A wallet's "speed up" and "cancel" send another transaction with the
// same account and nonce, so the first hash may never get into a block.

/** How often the node is asked, and how long it may fail in a row before the visitor is told. */
const PATIENT = { pollMs: 1000, patienceMs: 60_000 };
/** How long a transaction may stay outside a block. The owners of a contract account get a week to sign. */
export const WAIT_MS = { key: 3_600_000, contract: 604_800_000 };

/**
 * Waits until a transaction, or the same one with other fees, is in a block. Throws if it reverted or failed inside a
 * Safe, if it was cancelled, if another transaction took its nonce, or if the time is over.
 */
export async function untilMined(
  provider: Provider,
  sent: Sent,
  { pollMs, patienceMs } = PATIENT,
  waitMs = WAIT_MS,
): Promise<TransactionReceipt> {
  const { hash } = sent;
  let isContract: boolean | undefined;
  const look = lookFor(provider, sent, async () => (isContract ??= isContractCode(await provider.getCode(sent.from))));
  const sentMs = Date.now();
  let answeredMs = sentMs;
  for (;;) {
    try {
      const receipt = await look();
      answeredMs = Date.now();
      if (receipt?.status === 0) throw new FailedAction("Transaction_Reverted", { hash: receipt.hash });
      if (receipt !== undefined && hasFailedInside(receipt, sent))
        throw new FailedAction("Transaction_FailedInside", { hash: receipt.hash }, "the call failed inside the Safe");
      if (receipt !== undefined) return receipt;
    } catch (error) {
      if (error instanceof FailedAction) throw error;
      // A visitor who looks at another chain in the wallet comes back to this one.
      if (walletFaultOf(error) === "Wallet_OtherChain") answeredMs = Date.now();
      if (hash !== undefined && Date.now() - answeredMs > patienceMs)
        throw new FailedAction("Transaction_Unseen", { hash });
    }
    const waitedMs = Date.now() - sentMs;
    if (hash === undefined && waitedMs > patienceMs) throw new FailedAction("Wallet_Unconfirmed", {});
    if (hash !== undefined && waitedMs > (isContract === true ? waitMs.contract : waitMs.key))
      throw new FailedAction("Transaction_Pending", { hash });
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

/** Owners can execute several transactions in one. Each has its own event, with the hash that the Safe's wallet gave. */
function hasFailedInside({ logs }: TransactionReceipt, { hash, from }: Sent): boolean {
  const own = logs.filter(({ topics, data }) => hash !== undefined && (topics[1] === hash || data.startsWith(hash)));
  return hasInnerFailure({ logs: own.length > 0 ? own : logs }, from);
}

/** A function that returns the receipt once there is one. */
function lookFor(
  provider: Provider,
  sent: Sent,
  isContract: () => Promise<boolean>,
): () => Promise<TransactionReceipt | undefined> {
  /** What the wallet really sent: visitors can change the amount of an approval there. */
  let known: TransactionResponse | undefined;
  let afterBlock = sent.sentBlock ?? 0;
  const passed = new Set<number>();
  return async () => {
    const { receipt } = sent.hash === undefined ? {} : await inclusionOf(provider, sent.hash);
    if (receipt !== undefined) return receipt;
    // A contract wallet has no transaction to show while its owners sign.
    if (await isContract()) return undefined;
    const toBlock = await provider.getBlockNumber();
    const answeredBlock = (sent.answeredBlock ??= toBlock);
    if (sent.hash !== undefined) known ??= (await provider.getTransaction(sent.hash)) ?? undefined;
    // A smart account's transaction belongs to another account, which sends it again by itself.
    if (known !== undefined && known.from !== sent.from) return undefined;

    const asked = known ?? sent;
    if (!(await isNonceMined(provider, sent.from, asked.nonce, toBlock))) return undefined;
    const own = await findOwnTransactions(provider, sent.from, { afterBlock, toBlock, nonce: asked.nonce, passed });
    const found = own.find((other) => isSuccessor(asked, known?.nonce, answeredBlock, other));
    afterBlock = found === undefined ? Math.max(afterBlock, toBlock) : found.blockNumber! - 1;
    if (found === undefined) return undefined;
    const { receipt: outcome } = await inclusionOf(provider, found.hash);
    if (outcome === undefined || isSame(asked, found)) return outcome;
    const facts = { ...(sent.hash !== undefined && { hash: sent.hash }), replacedBy: found.hash };
    throw new FailedAction(isCancelling(found) ? "Transaction_Cancelled" : "Transaction_Replaced", facts);
  };
}

/**
 * Whether a transaction in a block decides what became of `sent`. If the node never showed the nonce of `sent`, only
 * the same call counts, and a cancellation after the wallet's answer: an earlier one was of another transaction.
 */
function isSuccessor(
  sent: Sent,
  nonce: number | undefined,
  answeredBlock: number,
  other: TransactionResponse,
): boolean {
  if (nonce !== undefined) return other.nonce === nonce;
  return isSame(sent, other) || (isCancelling(other) && other.blockNumber! > answeredBlock);
}

function isSame(sent: Sent, { to, data, value }: TransactionResponse): boolean {
  return to === sent.to && data === sent.data && value === sent.value;
}

/** Wallets cancel with an empty transaction of an account to itself. */
function isCancelling({ from, to, data, value }: TransactionResponse): boolean {
  return to === from && data === "0x" && value === 0n;
}
