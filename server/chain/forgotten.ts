import {
  toQuantity,
  type JsonRpcProvider,
  type Transaction,
  type TransactionReceipt,
  type TransactionReceiptParams,
} from "ethers";

import { MissingHistory } from "../protocol/history.ts";

interface FullBlock {
  readonly transactions: readonly { readonly hash: string; readonly from: string; readonly nonce?: string }[];
}

/**
 * Searches the blocks after `startBlock` for the versions of a transaction whose nonce is used, and which the node does
 * not find by their hashes. Undefined if another transaction used the nonce. A node with old states needs some dozen
 * requests, and any other one request for each block.
 */
export async function forgottenReceipt(
  provider: JsonRpcProvider,
  versions: readonly Transaction[],
  startBlock: number,
): Promise<TransactionReceipt | undefined> {
  const { from, nonce } = versions[0]!;
  const isOwn = (one: FullBlock["transactions"][number]) => one.from.toLowerCase() === from!.toLowerCase();
  const blockAt = async (number: number) =>
    (await provider.send("eth_getBlockByNumber", [toQuantity(number), true])) as FullBlock | null;
  // A node without old states refuses the bisection, or answers it wrongly. So only the block itself is believed.
  const likely = await bisectNonce(provider, from!, nonce, startBlock).catch(() => undefined);
  const shown = likely === undefined ? null : await blockAt(likely);
  const isThere = shown?.transactions.some((one) => isOwn(one) && Number(one.nonce) === nonce) === true;
  for (let number = isThere ? likely! : startBlock + 1; ; number++) {
    const block = await blockAt(number);
    if (block === null)
      throw new MissingHistory(`it does not show which transaction of ${from!} has the nonce ${nonce}`);
    const { transactions } = block;
    const used = transactions.find((one) => isOwn(one) && Number(one.nonce) >= nonce);
    if (used !== undefined)
      return versions.some(({ hash }) => hash === used.hash) ? await receiptIn(provider, number, used.hash) : undefined;
    // A node that finds a hash of this block finds all later ones.
    const [first] = transactions;
    if (first !== undefined && (await provider.send("eth_getTransactionReceipt", [first.hash])) !== null)
      return undefined;
  }
}

/** The first block after `low` at whose end the node counts a nonce as used. */
async function bisectNonce(provider: JsonRpcProvider, from: string, nonce: number, low: number): Promise<number> {
  let high = Number(await provider.send("eth_blockNumber", []));
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (Number(await provider.send("eth_getTransactionCount", [from, toQuantity(middle)])) > nonce) high = middle;
    else low = middle;
  }
  return high;
}

async function receiptIn(provider: JsonRpcProvider, blockNumber: number, hash: string): Promise<TransactionReceipt> {
  const receipts = (await provider.send("eth_getBlockReceipts", [toQuantity(blockNumber)])) as
    (TransactionReceiptParams & { transactionHash: string })[] | null;
  const receipt = receipts?.find(({ transactionHash }) => transactionHash === hash);
  if (receipt === undefined) throw new MissingHistory(`it lacks the receipts of block ${blockNumber}`);
  return provider._wrapTransactionReceipt(receipt, await provider.getNetwork());
}
