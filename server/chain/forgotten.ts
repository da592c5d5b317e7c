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
 * not find by their hashes. Undefined if another transaction used the nonce.
 */
export async function forgottenReceipt(
  provider: JsonRpcProvider,
  versions: readonly Transaction[],
  startBlock: number,
): Promise<TransactionReceipt | undefined> {
  const { from, nonce } = versions[0]!;
  for (let number = startBlock + 1; ; number++) {
    const block = (await provider.send("eth_getBlockByNumber", [toQuantity(number), true])) as FullBlock | null;
    if (block === null)
      throw new MissingHistory(`it does not show which transaction of ${from!} has the nonce ${nonce}`);
    const { transactions } = block;
    const used = transactions.find(
      (one) => one.from.toLowerCase() === from!.toLowerCase() && Number(one.nonce) >= nonce,
    );
    if (used !== undefined)
      return versions.some(({ hash }) => hash === used.hash) ? await receiptIn(provider, number, used.hash) : undefined;
    // A node that finds a hash of this block finds all later ones.
    const [first] = transactions;
    if (first !== undefined && (await provider.send("eth_getTransactionReceipt", [first.hash])) !== null)
      return undefined;
  }
}

async function receiptIn(provider: JsonRpcProvider, blockNumber: number, hash: string): Promise<TransactionReceipt> {
  const receipts = (await provider.send("eth_getBlockReceipts", [toQuantity(blockNumber)])) as
    (TransactionReceiptParams & { transactionHash: string })[] | null;
  const receipt = receipts?.find(({ transactionHash }) => transactionHash === hash);
  if (receipt === undefined) throw new MissingHistory(`it lacks the receipts of block ${blockNumber}`);
  return provider._wrapTransactionReceipt(receipt, await provider.getNetwork());
}
