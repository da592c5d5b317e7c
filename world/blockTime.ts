import type { Block, JsonRpcProvider } from "ethers";

/** The time of the newest block. */
export async function headAt(provider: JsonRpcProvider): Promise<number> {
  return ((await provider.getBlock("latest")) as Block).timestamp;
}

/** Moves the chain's clock: mines a block at this time, unless the newest block is already there. */
export async function advanceTo(provider: JsonRpcProvider, at: number): Promise<void> {
  if (at <= (await headAt(provider))) return;
  try {
    await provider.send("evm_setNextBlockTimestamp", [at]);
  } catch (error) {
    if (at <= (await headAt(provider))) return; // somebody's transaction has made the block
    throw error;
  }
  await provider.send("evm_mine", []);
}

/** Mines signed transactions together in the next block. `sign` is told that block's time. */
export async function inOneBlock(provider: JsonRpcProvider, sign: (at: number) => Promise<string[]>): Promise<void> {
  await provider.send("evm_setAutomine", [false]);
  try {
    const at = (await headAt(provider)) + 1;
    await Promise.all((await sign(at)).map((signed) => provider.send("eth_sendRawTransaction", [signed])));
    await provider.send("evm_setNextBlockTimestamp", [at]);
    await provider.send("evm_mine", []);
  } finally {
    await provider.send("evm_setAutomine", [true]);
  }
}
