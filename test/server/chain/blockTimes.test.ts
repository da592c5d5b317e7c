import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { RANGE_REFUSALS, type RefuseRange } from "../../../scripts/rehearse/limits.ts";
import { headBlock } from "../../../server/chain/events.ts";
import { startFollower, type Follower } from "../../../server/chain/follow.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { startService, type RpcService } from "../rpcService.ts";
import { simulatedChain, type SimulatedChain } from "../simulatedChain.ts";

// Measures the table of block times in docs/guide/running/networks.md. The blocks are full of others' events.

const addresses = Object.fromEntries(
  SYSTEM_CONTRACTS.map((name, place) => [name, `0x${(place + 1).toString(16).padStart(2, "0").repeat(20)}`]),
) as Deployment["addresses"];
const START_BLOCK = 1_100;
const [WIDE, NARROW] = [RANGE_REFUSALS.Infura, RANGE_REFUSALS["Alchemy, free"]];
/** Blocks are read a second time after ten minutes, so a span of that length has all kinds of requests. */
const [WARM_SEC, COUNTED_SEC] = [780, 600];
const guide = readFileSync("docs/guide/running/networks.md", "utf8");

/** The numbers in each row of the guide's table that has this heading for its second column. */
function rowsOf(heading: string): number[][] {
  const table = guide.split("\n\n").find((text) => text.split("|")[2]?.trim() === heading)!;
  const numbersIn = (row: string) => row.match(/\d[\d,.]*/g)!.map((text) => Number(text.replaceAll(",", "")));
  return table.split("\n").slice(2).map(numbersIn);
}

describe("the guide's figures for each block time", () => {
  let folder: string;
  let store: Store;
  before(async () => (store = await openStoreIn((folder = mkdtempSync(join(tmpdir(), "rackbond-times-"))))));
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const following = async <T>(
    blockSec: number,
    refuseRange: RefuseRange,
    work: (chain: SimulatedChain, service: RpcService, follower: Follower) => Promise<T>,
  ): Promise<T> => {
    await store.db.query("delete from blocks");
    const chain = simulatedChain({ blockSec, isCrowded: true });
    chain.mineEmpty(START_BLOCK);
    const service = await startService(chain);
    service.rules.refuseRange = refuseRange;
    const provider = await connectChain(service.url, chain.chainId, { startBlock: START_BLOCK });
    const deployment = { chainId: chain.chainId, startBlock: START_BLOCK, addresses } as Deployment;
    try {
      // This chain has no contracts to compare the events with.
      return await work(chain, service, startFollower({ store, provider, deployment, isOwnChain: true }));
    } finally {
      provider.destroy();
      service.close();
    }
  };

  const dayOf = (blockSec: number, everySec: number, refuseRange: RefuseRange) =>
    following(blockSec, refuseRange, async (chain, service, follower) => {
      await follower.catchUp();
      let stateCount = 0;
      const pass = async (seconds: number) => {
        for (let passedSec = 0; passedSec < seconds; passedSec += everySec) {
          chain.mineEmpty(Math.round(everySec / blockSec));
          stateCount = Math.max(stateCount, chain.blocks.length - Number((await headBlock(store.db))!.number));
          await follower.turn(1_000 * everySec);
        }
      };
      // A follower that reads every block by its hash does the same in each turn.
      const [warmSec, countedSec] = everySec < 30 ? [everySec, 60] : [WARM_SEC, COUNTED_SEC];
      await pass(warmSec);
      service.calls.length = 0;
      await pass(countedSec);
      const spanCount = 86_400 / countedSec;
      return { stateCount, requestCount: spanCount * service.calls.length, credits: spanCount * service.credits() };
    });

  const expectNear = (measured: readonly number[], documented: readonly number[]) => {
    const isNear = measured.every((one, place) => Math.abs(one - documented[place]!) <= one / 10);
    expect(isNear, `measured ${measured.join(" | ")}`).to.equal(true);
  };

  for (const [blockSec, everySec, ...documented] of rowsOf("looks every") as [number, number, ...number[]][])
    it(`a day with blocks of ${blockSec} s and a look every ${everySec} s`, async () => {
      const [wide, narrow] = [await dayOf(blockSec, everySec, WIDE), await dayOf(blockSec, everySec, NARROW)];
      expectNear([wide.stateCount, wide.requestCount, wide.credits / 1e6, narrow.requestCount], documented);
    });

  it("a first start for each year of history", async () => {
    const startOf = (refuseRange: RefuseRange, blockCount: number) =>
      following(0.2, refuseRange, async (chain, service, follower) => {
        chain.mineEmpty(blockCount);
        await follower.catchUp();
        return service.calls.length;
      });
    // The difference of two histories leaves out what every start asks.
    const perBlock = async (refuseRange: RefuseRange, count: number) =>
      ((await startOf(refuseRange, 3 * count)) - (await startOf(refuseRange, count))) / (2 * count);
    const [wide, narrow] = [await perBlock(WIDE, 80_000), await perBlock(NARROW, 2_000)];
    for (const [blockSec, wideCount, , narrowCount] of rowsOf("requests, ranges of 10,000")) {
      const blockCount = (365 * 86_400) / blockSec!;
      // The follower sizes its wide ranges by the time that they take, so their number depends on the machine.
      expect(wide * blockCount).to.be.within(wideCount! / 2, 1.5 * wideCount!);
      expectNear([narrow * blockCount], [narrowCount!]);
    }
  });
});
