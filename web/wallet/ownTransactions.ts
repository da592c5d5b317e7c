import type { Provider, TransactionResponse } from "ethers";
import { readBlock } from "../../server/protocol/blocks.ts";

// Finds an account's transactions without their hashes. A prompt can stay open for many thousands of blocks, and its
// answer can come as late, so the account's nonce shows which blocks to read.

/** The blocks after `afterBlock` up to `toBlock`, and the least nonce that is of interest. */
interface Searched {
  readonly afterBlock: number;
  readonly toBlock: number;
  readonly nonce: number;
  /** The blocks in which an interrupted search found nothing. The next attempt does not read them again. */
  readonly passed: Set<number>;
}

/**
 * The transactions that an account has sent in some blocks, the oldest first. A node with old states needs about twenty
 * requests for each. Any other is asked for every block back to the oldest of them.
 */
export async function findOwnTransactions(
  provider: Provider,
  account: string,
  { afterBlock, toBlock, nonce, passed }: Searched,
): Promise<TransactionResponse[]> {
  const ownIn = async (number: number) => {
    const block = await readBlock({ getBlock: (tag) => provider.getBlock(tag, true) }, number);
    return block.prefetchedTransactions.filter(({ from }) => from.toLowerCase() === account.toLowerCase());
  };
  /** The first block up to `high` that is known to end with this count of the account's transactions. */
  const bisect = async (count: number, high: number) => {
    for (let low = afterBlock; high - low > 1;) {
      const middle = Math.floor((low + high) / 2);
      if ((await provider.getTransactionCount(account, middle).catch(() => undefined)) === count) high = middle;
      else low = middle;
    }
    return high;
  };

  const found: TransactionResponse[] = [];
  let count = await provider.getTransactionCount(account, toBlock);
  for (let [number, canSkip] = [toBlock, true]; number > afterBlock && count > nonce;) {
    const likely: number = canSkip ? await bisect(count, number) : number;
    const own = passed.has(likely) ? [] : await ownIn(likely);
    if (own.length === 0) passed.add(likely);
    // A node without old states refuses the bisection, or answers it wrongly. So only the block itself is believed.
    if (canSkip && own.length === 0) canSkip = false;
    else number = likely - 1;
    found.unshift(...own);
    count = own[0]?.nonce ?? count;
  }
  passed.clear();
  return found.filter((one) => one.nonce >= nonce);
}
