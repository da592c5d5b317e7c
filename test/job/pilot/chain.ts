import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { parseEther, toQuantity } from "ethers";

import { askChain } from "../../../scripts/chaos/pace.ts";
import { STEADY_COUNT } from "../../../scripts/rehearse/network.ts";
import type { Closing } from "../../../server/base/closing.ts";
import { openQueue } from "../../../server/base/queue.ts";
import { startChain } from "../../../world/chain.ts";

// A chain that looks like Base Sepolia, with a block every two seconds of real time, and the clock of all its parties.

export const CHAIN_ID = 84_532;
const BLOCK_SEC = 2;
/** The node answers nobody else while it mines. */
const MINED_AT_ONCE = 50;

export type PilotChain = Awaited<ReturnType<typeof startPilotChain>>;

export async function startPilotChain(folder: string, startAt: number, closing: Closing) {
  const clockFile = join(folder, "clock");
  let [headAt, aheadMs] = [startAt - STEADY_COUNT * BLOCK_SEC, 0];
  const options = { genesisAt: headAt, chainId: CHAIN_ID, folder, port: 0, isKept: false, isStrict: true };
  const chain = await startChain({ ...options, engine: "anvil" });
  closing.add(() => chain.stop());
  const ask = (method: string, ...params: unknown[]) => askChain(chain.url, method, params);
  await ask("evm_setAutomine", false);
  await ask("anvil_setBlockTimestampInterval", BLOCK_SEC);

  const queue = openQueue();
  const nowAt = () => Math.floor((Date.now() + aheadMs) / 1000);
  /** Mines up to a time. Programs learn the interval from the newest blocks, so those are always two seconds apart. */
  const mineUpTo = async (at: number) => {
    if (at - headAt > (STEADY_COUNT + 1) * BLOCK_SEC) await ask("evm_mine", (headAt = at - STEADY_COUNT * BLOCK_SEC));
    while (headAt + BLOCK_SEC <= at) {
      const count = Math.min(Math.floor((at - headAt) / BLOCK_SEC), MINED_AT_ONCE);
      await ask("anvil_mine", toQuantity(count));
      headAt += count * BLOCK_SEC;
    }
  };
  const moveClock = (at: number) =>
    queue.run(async () => {
      if (aheadMs !== 0 && at <= nowAt()) return;
      await mineUpTo(at);
      aheadMs = at * 1000 - Date.now();
      writeFileSync(`${clockFile}.new`, String(aheadMs));
      renameSync(`${clockFile}.new`, clockFile);
    });
  await moveClock(startAt);

  const stop = new AbortController();
  const mining = (async () => {
    while (!stop.signal.aborted) await Promise.all([queue.run(() => mineUpTo(nowAt())), sleep(200)]);
  })();
  closing.add(() => {
    stop.abort();
    return mining;
  });

  return {
    url: chain.url,
    clockFile,
    nowAt,
    moveClock,
    ask,
    setBalance: (address: string, ether: string) => ask("anvil_setBalance", address, toQuantity(parseEther(ether))),
  };
}
