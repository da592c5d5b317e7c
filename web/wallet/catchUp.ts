import type { Eip1193Provider } from "./eip1193.ts";

// A wallet answers from the newest block that it has noticed. MetaMask looks for a new one every 20 seconds, so the page
// can show a lease or a balance that the wallet does not have yet.

const PATIENT = { pollMs: 500, patienceMs: 45_000 };
/** So many of the newest blocks are looked at for a transaction. */
const LOOK_COUNT = 8;
/** So many empty blocks after the wallet's are passed over. A chain with faster blocks has a transaction in each. */
const AHEAD_COUNT = 24;

/** Waits until a wallet has a block. Returns the block that it then has, or undefined if it does not get there in time. */
export async function catchUp(wallet: Eip1193Provider, blockNumber: number, { pollMs, patienceMs } = PATIENT) {
  const known = await headOf(wallet);
  if (known >= blockNumber) return known;
  // If that fails, the wallet still notices the block in its own time.
  const count = Math.min(blockNumber - known, LOOK_COUNT);
  await showBlock(
    wallet,
    Array.from({ length: count }, (_, back) => blockNumber - back),
  ).catch(() => undefined);
  for (const untilMs = Date.now() + patienceMs; ; await new Promise((resolve) => setTimeout(resolve, pollMs))) {
    const head = await headOf(wallet);
    if (head >= blockNumber) return head;
    if (Date.now() >= untilMs) return undefined;
  }
}

/** Like `catchUp`, and then on to the newest block of the wallet's node, which the page may not know yet either. */
export async function catchUpWithNode(wallet: Eip1193Provider, blockNumber: number, pace = PATIENT) {
  const known = await catchUp(wallet, blockNumber, pace);
  if (known === undefined) return undefined;
  // Some nodes answer with an error for a block that they lack.
  const ahead = Array.from({ length: AHEAD_COUNT }, (_, place) => known + 1 + place);
  const shown = await showBlock(wallet, ahead).catch(() => undefined);
  return shown === undefined ? known : await catchUp(wallet, shown, pace);
}

/**
 * MetaMask looks for the newest block at once when it passes on a receipt from a block that it does not know. This asks
 * for one from the first of these blocks that has a transaction, and returns that block. It stops at a missing one.
 */
async function showBlock(wallet: Eip1193Provider, numbers: readonly number[]): Promise<number | undefined> {
  for (const number of numbers) {
    const block = await blockOf(wallet, `0x${number.toString(16)}`);
    if (block === null) break;
    if (block.transactions.length === 0) continue;
    await wallet.request({ method: "eth_getTransactionReceipt", params: [block.transactions[0]] });
    return number;
  }
  return undefined;
}

/** MetaMask passes `eth_blockNumber` on to its node, so that number can be ahead of the block at which it answers calls. */
async function headOf(wallet: Eip1193Provider): Promise<number> {
  return Number((await blockOf(wallet, "latest"))?.number ?? 0);
}

async function blockOf(wallet: Eip1193Provider, tag: string) {
  const block = await wallet.request({ method: "eth_getBlockByNumber", params: [tag, false] });
  return block as { number: string; transactions: string[] } | null;
}
