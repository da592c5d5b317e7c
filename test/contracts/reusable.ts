import type { HardhatEthers } from "@nomicfoundation/hardhat-ethers/types";
import { hooks } from "hardhat";

// A chain that one test has finished with serves the next test that asks for the same world.

/** No world is reused while faults are planted in the contracts, because a fault must also act on a test's set-up. */
export const IS_MUTATED = process.env["MUTATED"] === "true";

/** How to give back each chain that the running test has taken. There is no map between tests or without Mocha. */
let taken: Map<HardhatEthers, () => void> | undefined;

if ("beforeEach" in globalThis && !IS_MUTATED) {
  beforeEach(() => void (taken = new Map()));
  afterEach(function () {
    // A test that has failed may still be sending transactions.
    if (this.currentTest?.state === "passed") for (const giveBack of taken?.values() ?? []) giveBack();
    taken = undefined;
  });
  hooks.registerHandlers("network", {
    onRequest(context, connection, request, next) {
      if (request.method === "evm_snapshot") taken?.delete(connection.ethers);
      return next(context, connection, request);
    },
  });
}

async function restore({ provider }: HardhatEthers, snapshotId: string): Promise<void> {
  if ((await provider.send("evm_revert", [snapshotId])) !== true) throw new Error("the chain has lost its snapshot");
  // Otherwise the clock would gain up to a second with each test.
  await provider.send("evm_setNextBlockTimestamp", [(await provider.getBlock("latest"))!.timestamp + 1]);
}

/**
 * Returns a function that gives the world of `setUp`, with the state and the clock at which the set-up ended. Each call
 * within one test gets a chain of its own. A world stays with its caller if it is taken outside a test, as in `before`,
 * or if the caller takes a snapshot of it, as a reusable world that is built on it does.
 *
 * Only the chain is restored. Tests must not change the world's objects, and must switch automatic mining on again.
 */
export function reusable<World extends { ethers: HardhatEthers }>(setUp: () => Promise<World>): () => Promise<World> {
  const idle: { world: World; startId: string }[] = [];
  return async () => {
    const ofTest = taken;
    if (ofTest === undefined) return await setUp();
    const used = idle.pop();
    const world = used?.world ?? (await setUp());
    const { ethers } = world;
    if (used !== undefined) await restore(ethers, used.startId);
    const startId = (await ethers.provider.send("evm_snapshot", [])) as string;
    ofTest.set(ethers, () => idle.push({ world, startId }));
    return { ...world };
  };
}
