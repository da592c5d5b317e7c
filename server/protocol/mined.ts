import { ZeroHash, isError, type Provider, type TransactionReceipt } from "ethers";

// The one place that decides whether a transaction is mined. A receipt alone does not show that. A node with
// preconfirmations gives one before its block exists, with no block hash or a provisional one, and the sealed block may
// lack the transaction or give it another outcome. A node can also keep the receipt of a block that a re-org removed.

type Node = Pick<Provider, "getBlock" | "getTransactionReceipt">;

export interface Inclusion {
  /** The receipt, once the chain has a block with its block hash. */
  readonly receipt?: TransactionReceipt;
  /** Whether the node gave a receipt that may still come to count. If so, a used nonce does not mean a replacement. */
  readonly isAnnounced: boolean;
}

/** A preconfirmed block is sealed within two seconds, and a node behind a balancer may learn of it some seconds later. */
const ANNOUNCED_MS = 10_000;
const FIRST_POLL_MS = 50;
const LAST_POLL_MS = 1_000;

/** Whether one of the versions of a transaction is mined. It never waits, so it suits a chain that mines on demand. */
export async function inclusionOf(node: Node, ...hashes: readonly string[]): Promise<Inclusion> {
  let isAnnounced = false;
  for (const hash of hashes) {
    const claim = await claimOf(node, hash);
    if (claim === undefined) continue;
    const { receipt, blockNumber } = claim;
    const block = await sealedBlock(node, blockNumber);
    if (receipt !== undefined && receipt.blockHash === block?.hash) return { receipt, isAnnounced: false };
    isAnnounced ||= block === undefined || block.transactions.includes(hash.toLowerCase());
  }
  return { isAnnounced };
}

/** The receipt of a transaction that should be mined by now. It waits some seconds for a block that is announced. */
export async function minedReceipt(node: Node, hash: string): Promise<TransactionReceipt | undefined> {
  const untilMs = Date.now() + ANNOUNCED_MS;
  for (let pollMs = FIRST_POLL_MS; ; pollMs = Math.min(2 * pollMs, LAST_POLL_MS)) {
    const { receipt, isAnnounced } = await inclusionOf(node, hash);
    if (!isAnnounced || Date.now() >= untilMs) return receipt;
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

/** Whether a sealed block has used a nonce. The count at `latest` may include preconfirmed transactions. */
export async function isNonceMined(
  node: Pick<Provider, "getBlockNumber" | "getTransactionCount">,
  account: string,
  nonce: number | bigint,
  headNumber?: number,
): Promise<boolean> {
  return (await node.getTransactionCount(account, headNumber ?? (await node.getBlockNumber()))) > nonce;
}

/** The block in which the node places a transaction, and the receipt if that is complete. */
async function claimOf(node: Node, hash: string) {
  try {
    const receipt = await node.getTransactionReceipt(hash);
    return receipt === null ? undefined : { receipt, blockNumber: receipt.blockNumber };
  } catch (error) {
    // ethers refuses a receipt if it, or one of its events, names no block.
    if (!isError(error, "BAD_DATA") || !/value\.block(Hash|Number)/.test(error.shortMessage)) throw error;
    const { blockNumber } = error.value as { blockNumber?: string | null };
    return { receipt: undefined, blockNumber: Number(blockNumber ?? Infinity) };
  }
}

/**
 * A block, once `latest` has reached it. Until then the next call would not see the transaction: a wallet keeps its
 * newest block for some seconds, and some nodes show the block that is being built under its number.
 */
async function sealedBlock(node: Node, number: number) {
  const head = await node.getBlock("latest");
  if (head === null || head.number < number) return undefined;
  const block = head.number === number ? head : await node.getBlock(number);
  return block === null || (block.hash ?? ZeroHash) === ZeroHash ? undefined : block;
}
