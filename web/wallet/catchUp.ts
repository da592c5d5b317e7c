import type { Eip1193Provider } from "./eip1193.ts";

// A wallet answers from the newest block that it has noticed. MetaMask looks for a new one every 20 seconds, so the page
// can show a lease or a balance that the wallet does not have yet.

const PATIENT = { pollMs: 500, patienceMs: 45_000 };
/** So many of the newest blocks are looked at for a transaction. */
const LOOK_COUNT = 8;

/** Waits until a wallet has a block. Returns false if it does not get there in time. */
export async function catchUp(wallet: Eip1193Provider, blockNumber: number, { pollMs, patienceMs } = PATIENT) {
  // MetaMask passes `eth_blockNumber` on to its node, so that number can be ahead of the block at which it answers calls.
  const head = async () => Number((await blockOf(wallet, "latest"))?.number ?? 0);
  const known = await head();
  if (known >= blockNumber) return true;
  // If that fails, the wallet still notices the block in its own time.
  await showBlock(wallet, blockNumber, known).catch(() => undefined);
  const untilMs = Date.now() + patienceMs;
  while ((await head()) < blockNumber) {
    if (Date.now() >= untilMs) return false;
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
  return true;
}

/** MetaMask looks for the newest block at once when it passes on a receipt from a block that it does not know. */
async function showBlock(wallet: Eip1193Provider, newest: number, known: number): Promise<void> {
  for (let number = newest; number > Math.max(known, newest - LOOK_COUNT); number--) {
    const hash = (await blockOf(wallet, `0x${number.toString(16)}`))?.transactions[0];
    if (hash === undefined) continue;
    await wallet.request({ method: "eth_getTransactionReceipt", params: [hash] });
    return;
  }
}

async function blockOf(wallet: Eip1193Provider, tag: string) {
  const block = await wallet.request({ method: "eth_getBlockByNumber", params: [tag, false] });
  return block as { number: string; transactions: string[] } | null;
}
