import type { NetworkHelpers, SnapshotRestorer } from "@nomicfoundation/hardhat-network-helpers/types";

/**
 * Sets a world up once for all tests of a suite. The function returned takes its chain back to that moment, for use
 * before each test.
 */
export function setUpOnce<World extends { networkHelpers: NetworkHelpers }>(
  setUp: () => Promise<World>,
): () => Promise<World> {
  let world: World;
  let start: SnapshotRestorer;
  before(async () => {
    world = await setUp();
    start = await world.networkHelpers.takeSnapshot();
  });
  return async () => {
    await start.restore();
    return world;
  };
}
