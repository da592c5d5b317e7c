import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String, getAddress, toBeHex, type JsonRpcProvider } from "ethers";

import { startFollower } from "../../../server/chain/follow.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import type { Store } from "../../../server/store/store.ts";
import { failureOf } from "../keys/bench.ts";
import { RANGE_REFUSALS } from "../../../scripts/rehearse/limits.ts";
import { isRange, startService, type RpcService } from "../rpcService.ts";
import { eventLog, simulatedChain, type SimulatedChain } from "../simulatedChain.ts";
import { openStoreIn } from "../../worlds/database.ts";

const START_BLOCK = 10;
const addresses = Object.fromEntries(
  SYSTEM_CONTRACTS.map((name, place) => [name, `0x${(place + 1).toString(16).padStart(2, "0").repeat(20)}`]),
) as Deployment["addresses"];

describe("the follower behind a public service", () => {
  let folder: string;
  let store: Store;
  let chain: SimulatedChain;
  let service: RpcService;
  let provider: JsonRpcProvider;
  let siteCount: number;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-nodes-"));
    store = await openStoreIn(folder);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const begin = async (blockSec: number, isCrowded = false) => {
    await store.db.query("delete from blocks");
    siteCount = 0;
    chain = simulatedChain({ blockSec, isCrowded });
    chain.mineEmpty(START_BLOCK);
    service = await startService(chain);
    provider = await connectChain(service.url, chain.chainId, { startBlock: START_BLOCK });
  };
  afterEach(() => {
    provider.destroy();
    service.close();
  });

  const mineSite = () => {
    siteCount += 1;
    const args = [siteCount, addresses.registry, "0x5553", encodeBytes32String(`site ${siteCount}`)];
    return chain.mine([eventLog(addresses.registry, "registry", "SiteRegistered", args)]);
  };
  const follower = (more: Partial<Deployment> = {}) => {
    const deployment = { chainId: chain.chainId, startBlock: START_BLOCK, addresses, ...more } as Deployment;
    return startFollower({ store, provider, deployment });
  };
  /** The blocks of the events that are stored, and the newest block that is. */
  const stored = async () => {
    const { rows } = await store.db.query<{ block: bigint }>("select block from events order by block, log_index");
    const head = await store.db.query<{ number: bigint }>("select max(number) number from blocks");
    return { blocks: rows.map(({ block }) => Number(block)), head: Number(head.rows[0]!.number) };
  };
  const onChain = () => chain.blocks.flatMap(({ number, logs }) => logs.map(() => number));

  it("follows more contracts than one filter may name, in ranges and block by block", async () => {
    await begin(12);
    const addressOf = (at: number) => getAddress(toBeHex(at, 20));
    const vaults = Array.from({ length: 1_000 }, (_, at) => ({ address: addressOf(at), startBlock: START_BLOCK }));
    const following = follower({ vaults } as Deployment);
    const mineTransfer = () =>
      chain.mine([eventLog(addressOf(999), "classToken", "Transfer", [addressOf(1), addressOf(2), 1])]);
    mineSite();
    mineTransfer();
    chain.mineEmpty(10);
    for (const mine of [mineSite, mineTransfer, mineSite]) {
      mine();
      await following.turn(12_000);
    }
    expect((await stored()).blocks).to.deep.equal(onChain());
    const searches = service.calls.filter(({ method }) => method === "eth_getLogs");
    expect(Math.max(...searches.map(({ params }) => (params[0] as { address: string[] }).address.length))).to.equal(
      1_000,
    );
  });

  for (const isOldClient of [false, true])
    it(`misses no event when a node behind the balancer is late${isOldClient ? " and answers any hash" : ""}`, async () => {
      await begin(12);
      let place = 0;
      service.rules.lateCount = () => (place++ % 3 === 0 ? 2 : 0);
      service.rules.isOldClient = isOldClient;
      const one = follower();
      for (let i = 0; i < 12; i++) {
        const { number } = mineSite();
        if (i % 4 === 0) chain.mine();
        await one.catchUp();
        const { blocks, head } = await stored();
        // Every block that is marked as read has all its events.
        expect(blocks).to.deep.equal(onChain().filter((block) => block <= head));
        expect(head >= number - 2).to.equal(true);
      }
      service.forget();
      await one.catchUp();
      expect((await stored()).blocks).to.deep.equal(onChain());
    });

  it("keeps its events while a node that lacks the newest blocks answers, and says so after a minute", async () => {
    await begin(12);
    for (let i = 0; i < 5; i++) mineSite();
    const one = follower();
    await one.catchUp();
    service.rules.lateCount = () => 3;
    await one.catchUp();
    expect((await stored()).blocks).to.deep.equal(onChain());
    const now = Date.now;
    try {
      Date.now = () => now() + 61_000;
      expect(await failureOf(() => one.catchUp())).to.have.property("code", "Follow_NodeLate");
    } finally {
      Date.now = now;
    }
    expect(one.isCurrent()).to.equal(false);
    expect((await stored()).blocks).to.deep.equal(onChain());
  });

  it("reads a new block again when an old client without it returns no events", async () => {
    await begin(12);
    const one = follower();
    await one.catchUp();
    let answerCount = 0;
    service.rules.isOldClient = true;
    service.rules.lateCount = (_, [call]) =>
      call!.method === "eth_getLogs" && !isRange(call!) && answerCount++ === 0 ? 1 : 0;
    mineSite();
    await one.catchUp();
    expect(answerCount).to.be.greaterThan(1);
    expect((await stored()).blocks).to.deep.equal(onChain());
  });

  it("finds what a very late node kept back, when it reads young ranges a second time", async () => {
    await begin(2);
    const one = follower();
    await one.catchUp();
    const everyMs = 30_000;
    const turn = async () => {
      chain.mineEmpty(15);
      await one.turn(everyMs);
    };
    for (let i = 0; i < 4; i++) await turn();
    // A range is answered by a node that is minutes behind; the header after it comes from another one.
    service.rules.splitsBatches = true;
    service.rules.lateCount = (_, calls) => (calls.some(isRange) ? 200 : 0);
    const { number } = mineSite();
    for (let i = 0; i < 5; i++) await turn();
    const kept = await stored();
    expect(kept.head).to.be.greaterThan(number);
    expect(kept.blocks).to.deep.equal([]);
    service.forget();
    for (let i = 0; i < 45; i++) await turn();
    expect((await stored()).blocks).to.deep.equal([number]);
  });

  it("forgets no block because a node lacks it", async () => {
    await begin(12);
    for (let i = 0; i < 6; i++) mineSite();
    const one = follower();
    await one.catchUp();
    const before = await stored();
    chain.drop(1);
    const { number } = mineSite();
    service.rules.answer = ({ method, params }) =>
      method === "eth_getBlockByNumber" && Number(params[0]) > number - 3 ? { result: null } : undefined;
    expect(await failureOf(() => one.catchUp())).to.have.property("code", "Follow_NodeLate");
    expect(await stored()).to.deep.equal(before);
  });

  it("still follows a re-org, also behind late nodes", async () => {
    await begin(12);
    for (let i = 0; i < 6; i++) mineSite();
    const one = follower();
    await one.catchUp();
    chain.drop(3);
    for (let i = 0; i < 5; i++) mineSite();
    service.rules.lateCount = (place) => (place % 4 === 3 ? 1 : 0);
    await one.catchUp();
    service.forget();
    await one.catchUp();
    const { rows } = await store.db.query<{ hash: string }>("select hash from blocks order by number desc limit 1");
    expect(rows[0]!.hash).to.equal(chain.blocks.at(-1)!.hash);
    expect((await stored()).blocks).to.deep.equal(onChain());
  });

  for (const [name, refuseRange] of Object.entries(RANGE_REFUSALS))
    it(`reads an old deployment in the ranges of a service: ${name}`, async () => {
      await begin(12);
      for (let i = 0; i < 1_500; i++)
        if (i % 200 === 0) mineSite();
        else chain.mine();
      service.rules.refuseRange = refuseRange;
      await follower().catchUp();
      expect((await stored()).blocks).to.deep.equal(onChain());
    });

  /** Extrapolates the cost of a day's turns from a few real ones. */
  const creditsADay = async (blockSec: number, everySec: number): Promise<number> => {
    await begin(blockSec, true);
    const one = follower();
    await one.catchUp();
    const turnCount = 12;
    const errors: unknown[] = [];
    const turn = async (seconds: number) => {
      chain.mineEmpty(Math.round(seconds / blockSec));
      // The clock is real, so the interval is short: only its length in blocks matters.
      await one.turn(everySec * 1_000).catch((error: unknown) => errors.push(error));
    };
    for (let i = 0; i < 3; i++) await turn(everySec);
    service.forget();
    for (let i = 0; i < turnCount; i++) await turn(everySec);
    expect(errors).to.deep.equal([]);
    const { head } = await stored();
    expect(chain.blocks.length - head).to.be.lessThan((60 + 2 * everySec) / blockSec + 5);
    return (service.credits() / turnCount) * (86_400 / everySec);
  };

  it("an idle follower fits a free account: each block of Ethereum, every 30 seconds on a fast chain", async () => {
    expect(await creditsADay(12, 12)).to.be.lessThan(3_000_000);
    provider.destroy();
    service.close();
    expect(await creditsADay(2, 30)).to.be.lessThan(3_000_000);
    provider.destroy();
    service.close();
    expect(await creditsADay(0.25, 60)).to.be.lessThan(1_500_000);
  });
});
