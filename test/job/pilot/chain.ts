import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { parseEther, parseUnits, toQuantity } from "ethers";

import { diceOf } from "../../../scripts/chaos/dice.ts";
import { askChain } from "../../../scripts/chaos/pace.ts";
import { BLOCKS_PER_SEC, openAgedNode } from "../../../scripts/rehearse/agedNode.ts";
import { RANGE_REFUSALS, type RpcCall } from "../../../scripts/rehearse/limits.ts";
import { SHAPES, STEADY_COUNT } from "../../../scripts/rehearse/network.ts";
import { startProvider, type Plan } from "../../../scripts/rehearse/provider.ts";
import type { Closing } from "../../../server/base/closing.ts";
import { openQueue } from "../../../server/base/queue.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { startChain } from "../../../world/chain.ts";
import { until } from "../../../world/until.ts";

// A chain that looks like Base Sepolia, with five blocks in each second of real time, and the clock of all its parties.
// They reach it through a service that limits ranges, and that has a late node behind its balancer.

export const CHAIN_ID = SHAPES.l2.chainId;
const BLOCK_MS = 1_000 / BLOCKS_PER_SEC;
/** Programs learn the interval of blocks from this last stretch. */
const STEADY_SEC = Math.ceil(STEADY_COUNT / BLOCKS_PER_SEC);
const YEAR_BLOCK_COUNT = 365 * DAY_SEC * BLOCKS_PER_SEC;
/** A third of the requests go to a node that is two seconds behind. */
const LATE = { share: 1 / 3, blockCount: 2 * BLOCKS_PER_SEC };
/** Together they are the price that the guide's amounts of ether assume. */
const [BASE_FEE_WEI, TIP_WEI] = [parseUnits("0.019", "gwei"), parseUnits("0.001", "gwei")];
/** Every service has a turn within this time. */
export const TURN_MS = 45_000;

export type PilotChain = Awaited<ReturnType<typeof startPilotChain>>;

export async function startPilotChain(folder: string, startAt: number, closing: Closing) {
  const clockFile = join(folder, "clock");
  const genesisAt = startAt - STEADY_SEC;
  let [headMs, headNumber, aheadMs] = [1_000 * genesisAt, 0, 0];
  const options = { genesisAt, chainId: CHAIN_ID, folder, port: 0, isKept: false, isStrict: true };
  const chain = await startChain({ ...options, engine: "anvil" });
  closing.add(() => chain.stop());
  const ask = (method: string, ...params: unknown[]) => askChain(chain.url, method, params);
  await ask("evm_setAutomine", false);
  await ask("anvil_setBlockTimestampInterval", 1);
  const aged = openAgedNode(chain.url);

  const queue = openQueue();
  const nowMs = () => Date.now() + aheadMs;
  const nowAt = () => Math.floor(nowMs() / 1_000);
  /** Adds blocks over some time. Only the last one is real, so the others cost nothing. */
  const addBlocks = async (durationMs: number, count = durationMs / BLOCK_MS) => {
    await ask("anvil_setNextBlockBaseFeePerGas", toQuantity(BASE_FEE_WEI));
    await aged.age(Math.floor((headMs + durationMs) / 1_000) - Math.floor(headMs / 1_000), count);
    [headMs, headNumber] = [headMs + durationMs, headNumber + count];
  };
  const mineUpTo = async (atMs: number) => {
    const count = Math.floor((atMs - headMs) / BLOCK_MS);
    if (count > 0) await addBlocks(count * BLOCK_MS);
  };
  const setClock = async (at: number) => {
    await mineUpTo(at * 1_000);
    aheadMs = at * 1_000 - Date.now();
    writeFileSync(`${clockFile}.new`, String(aheadMs));
    renameSync(`${clockFile}.new`, clockFile);
  };
  await setClock(startAt);

  const stop = new AbortController();
  const mining = (async () => {
    while (!stop.signal.aborted) await Promise.all([queue.run(() => mineUpTo(nowMs())), sleep(BLOCK_MS / 2)]);
  })();
  closing.add(() => {
    stop.abort();
    return mining;
  });

  /** While the servers read the year: its last block, and when somebody last searched a range that begins before it. */
  let year: { readonly lastNumber: number; searchedMs: number } | undefined;
  const plan: Plan = {
    isTooMany: () => false,
    refuseRange(from, to) {
      if (year === undefined) return RANGE_REFUSALS["QuickNode, paid"](from, to);
      if (from < year.lastNumber) year.searchedMs = Date.now();
      return undefined;
    },
  };

  return {
    url: chain.url,
    clockFile,
    nowAt,
    moveClock: (at: number) => queue.run(async () => (at > nowAt() ? await setClock(at) : undefined)),
    setBalance: (address: string, ether: string) => ask("anvil_setBalance", address, toQuantity(parseEther(ether))),

    /** Opens an account at the service. Requests with a call that `isExact` picks never reach the late node. */
    async openAccount(name: string, isExact: (call: RpcCall) => boolean = () => false) {
      const dice = diceOf("pilot", name);
      const lateNumber = (calls: readonly RpcCall[]) =>
        dice.chance(LATE.share) && !calls.some(isExact) ? headNumber - LATE.blockCount : undefined;
      const account = await startProvider({ url: chain.url, aged, tipWei: TIP_WEI, lateNumber }, plan);
      closing.add(() => account.close());
      return account;
    },

    /**
     * Adds as many empty blocks as a year has, but within minutes, so that nothing expires. Running servers would have read
     * them in the course of that year, so ranges have no limit until they have caught up.
     */
    async addYearOfBlocks(): Promise<void> {
      const reading = { lastNumber: headNumber + YEAR_BLOCK_COUNT, searchedMs: Date.now() };
      year = reading;
      await queue.run(async () => {
        await addBlocks(BLOCK_MS, YEAR_BLOCK_COUNT);
        await setClock(nowAt() + 2 * STEADY_SEC);
      });
      const limits = { limitMs: 900_000, everyMs: 1_000 };
      await until(() => Date.now() - reading.searchedMs > TURN_MS, "the servers have read the year", limits);
      year = undefined;
    },
  };
}
