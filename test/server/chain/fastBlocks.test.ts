import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { ZeroHash, encodeBytes32String, type JsonRpcProvider } from "ethers";

import { RANGE_REFUSALS } from "../../../scripts/rehearse/limits.ts";
import { contractsAfter } from "../../../server/chain/contractsAt.ts";
import { headBlock } from "../../../server/chain/events.ts";
import { startFollower, type Follower } from "../../../server/chain/follow.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import type { Store } from "../../../server/store/store.ts";
import { isRange, startService, type RpcService } from "../rpcService.ts";
import { eventLog, simulatedChain, type SimulatedChain } from "../simulatedChain.ts";
import { openStoreIn } from "../../worlds/database.ts";

// Base makes five blocks a second since November 2026, and Arbitrum four.

const addresses = Object.fromEntries(
  SYSTEM_CONTRACTS.map((name, place) => [name, `0x${(place + 1).toString(16).padStart(2, "0").repeat(20)}`]),
) as Deployment["addresses"];
/** What docs/guide/running/networks.md asks of a node, and promises for a day on a fast chain. */
const [STATE_COUNT, DAY_REQUEST_COUNT] = [128, 22_900];
/** Reth's `--full` keeps the receipts of so many blocks. For older ones, eth_getLogs returns nothing and no error. */
const RECEIPT_COUNT = 10_064;

describe("a chain with several blocks a second", () => {
  let folder: string;
  let store: Store;
  let chain: SimulatedChain;
  let service: RpcService;
  let provider: JsonRpcProvider;
  let follower: Follower;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-fast-"));
    store = await openStoreIn(folder);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  afterEach(() => {
    provider.destroy();
    service.close();
  });

  const begin = async (blockSec: number) => {
    await store.db.query("delete from blocks");
    chain = simulatedChain({ blockSec });
    chain.mineEmpty(1_100);
    service = await startService(chain);
    provider = await connectChain(service.url, chain.chainId, { startBlock: 1_100 });
    const deployment = { chainId: chain.chainId, startBlock: 1_100, addresses } as Deployment;
    follower = startFollower({ store, provider, deployment });
    await follower.catchUp();
  };
  const pass = async (blockSec: number, everySec: number, turnCount: number) => {
    for (let count = 0; count < turnCount; count++) {
      chain.mineEmpty(Math.round(everySec / blockSec));
      await follower.turn(1_000 * everySec);
    }
  };

  for (const [blockSec, everySec, turnCount] of [
    [2, 30, 5],
    [0.25, 30, 5],
    [0.2, 30, 5],
    [0.2, 1, 60],
  ] as const)
    it(`the API's calls need only ${STATE_COUNT} states: blocks of ${blockSec} s, a look every ${everySec} s`, async () => {
      await begin(blockSec);
      await pass(blockSec, everySec, turnCount);
      const head = (await headBlock(store.db))!;
      const lagCount = chain.blocks.length - 1 - Number(head.number);
      service.rules.answer = ({ method, params }) => {
        if (method !== "eth_call") return undefined;
        const isKept = chain.blocks.slice(-STATE_COUNT).some(({ hash }) => JSON.stringify(params).includes(hash));
        return isKept
          ? { result: ZeroHash }
          : { error: { code: -32_000, message: "historical state is not available" } };
      };
      const answer = await contractsAfter(provider, addresses, head).telemetry.lastEpoch().catch(String);
      expect(answer, `${lagCount} blocks behind`).to.equal(0n);
    });

  // A day has 43,200 ranges of ten blocks. Each is read twice, together with a header.
  for (const [name, refuseRange, mostCount] of [
    ["ranges of 10,000", RANGE_REFUSALS.Infura, DAY_REQUEST_COUNT],
    ["ranges of ten", RANGE_REFUSALS["Alchemy, free"], 4.5 * 43_200],
  ] as const)
    it(`a day takes the documented requests: blocks of 0.2 s, ${name}`, async () => {
      await begin(0.2);
      service.rules.refuseRange = refuseRange;
      await pass(0.2, 30, 26);
      service.calls.length = 0;
      await pass(0.2, 30, 20);
      const ofDay = (count: number) => (count * 86_400) / 600;
      const searches = `${ofDay(service.countOf("eth_getLogs"))} searches`;
      expect(ofDay(service.calls.length), searches).to.be.at.most(mostCount);
    });

  it("a service that was off for 40 minutes notices that the node has dropped their events", async () => {
    await begin(0.2);
    service.rules.answer = (call) => {
      if (!isRange(call)) return undefined;
      const { fromBlock, toBlock } = call.params[0] as Record<string, string>;
      const from = Math.max(Number(fromBlock), chain.blocks.length - RECEIPT_COUNT);
      return { result: chain.blocks.slice(from, Number(toBlock) + 1).flatMap(({ logs }) => logs) };
    };
    const site = [1, addresses.registry, "0x5553", encodeBytes32String("site")];
    chain.mine([eventLog(addresses.registry, "registry", "SiteRegistered", site)]);
    chain.mineEmpty(40 * 60 * 5);
    await pass(0.2, 30, 25).catch(() => undefined);
    const { rows } = await store.db.query("select 1 from events");
    expect({ isCurrent: follower.isCurrent(), count: rows.length }).to.not.deep.equal({ isCurrent: true, count: 0 });
  });
});
