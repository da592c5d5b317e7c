import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { toBeHex } from "ethers";

import { mostRangeCount } from "../../../server/chain/completeness.ts";
import { keepingOf } from "../../../server/chain/keeping.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { SwitchingProvider } from "../../../server/chain/rpc.ts";
import { eventsUpTo } from "../../../server/chain/wholeHistory.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { DEPLOYMENT, argumentsOf, at } from "../../worlds/scripted.ts";
import { isRange, startService, type RpcService } from "../rpcService.ts";
import { eventLog, simulatedChain, type SimulatedChain } from "../simulatedChain.ts";

describe("the history that a service without a store starts from", function () {
  this.timeout(60_000);
  const deployment = { ...DEPLOYMENT, chainId: 4_711, startBlock: 1 };
  let chain: SimulatedChain;
  let service: RpcService;
  let folder: string;

  before(async () => {
    chain = simulatedChain({ blockSec: 1 });
    chain.mine([eventLog(at("leases"), "leases", "Opened", argumentsOf(INTERFACES.leases.getEvent("Opened").inputs))]);
    chain.mineEmpty(10_500);
    service = await startService(chain);
  });
  after(() => service.close());
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-kept-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  /** Runs work as a new process would, at a node whose contract counts one lease. */
  async function started<T>(work: (provider: SwitchingProvider) => Promise<T>, { isKept = true, hides = false } = {}) {
    service.forget();
    service.rules.answer = (call) => {
      if (call.method === "eth_call") return { result: toBeHex(1, 32) };
      const { fromBlock, toBlock } = (call.params[0] ?? {}) as Record<string, string>;
      return hides && isRange(call) && fromBlock !== toBlock ? { result: [] } : undefined;
    };
    const keeping = {
      ...keepingOf(service.url, deployment, { say: () => undefined })!,
      folder: isKept ? folder : undefined,
    };
    const provider = await connectChain(service.url, chain.chainId, { startBlock: 1, keeping });
    return await work(provider).finally(() => provider.destroy());
  }
  const leaseCount = async (provider: SwitchingProvider) =>
    (await eventsUpTo(provider, deployment, ["leases"], chain.blocks.length - 1, ["Opened"])).length;
  const firstSearched = () =>
    Math.min(
      ...service.calls.filter(isRange).map(({ params }) => Number((params[0] as { fromBlock: string }).fromBlock)),
    );

  it("is searched again if the kept files lack a lease that the contract counts", async () => {
    expect([await started(leaseCount, { hides: true }), await started(leaseCount)]).to.deep.equal([0, 1]);
  });

  it("is renewed while the service runs, so that its next start searches only the newest blocks", async () => {
    await started(leaseCount);
    chain.mineEmpty(2_000);
    await started((provider) => provider.kept!.renew());
    expect([await started(leaseCount), firstSearched()]).to.deep.equal([1, chain.blocks.length - 10_000]);
  });

  it("is not renewed if nothing is kept", async () => {
    await started((provider) => provider.kept!.renew(), { isKept: false });
    expect(service.countOf("eth_getLogs")).to.equal(0);
  });

  it("reaches the block that was asked for, although a late node names an older one", async () => {
    chain.mine(chain.blocks[1]!.logs);
    const late = (provider: SwitchingProvider) =>
      leaseCount(Object.assign(provider, { getBlockNumber: () => Promise.resolve(chain.blocks.length - 2) }));
    expect(await started(late)).to.equal(2);
  });
});

describe("the blocks that a follower holds in memory", () => {
  const mostAt = (blockSec: number) =>
    mostRangeCount(
      { number: 0n, time: 0n, hash: "0x" },
      { number: 1_000n, time: BigInt(1_000 * blockSec), hash: "0x" },
    );

  it("are those of a month, or at least 100,000", () => {
    expect([0.2, 12, 3_600].map(mostAt)).to.deep.equal([12_960_000, 216_000, 100_000]);
  });
});
