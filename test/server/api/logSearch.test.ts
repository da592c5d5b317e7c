import { expect } from "chai";
import { BrowserProvider, getAddress, id, toBeHex, toQuantity, type Interface, type ParamType } from "ethers";

import { RANGE_REFUSALS } from "../../../scripts/rehearse/limits.ts";
import { modelNames } from "../../../server/actions/operator/events.ts";
import { startFollower } from "../../../server/chain/follow.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import { rebuild } from "../../../server/chain/rebuild.ts";
import type { SwitchingProvider } from "../../../server/chain/rpc.ts";
import { contractsAt, INTERFACES, type CurrentContract } from "../../../server/protocol/contracts.ts";
import type { Addresses, Deployment } from "../../../server/protocol/deployment.ts";
import { EXECUTION_SUCCESS } from "../../../server/protocol/safe.ts";
import { deployedContracts } from "../../../server/protocol/systemContracts.ts";
import type { Problem } from "../../../server/schemas/api.ts";
import { relayedRead, type Relay } from "../../../web/wallet/relayedRead.ts";
import { startMarket } from "../../worlds/market.ts";
import { serveChain, type Served } from "../compute/served.ts";
import { startService, type RpcService } from "../rpcService.ts";
import { eventLog, simulatedChain, type SimulatedChain, type SimulatedLog } from "../simulatedChain.ts";
import { sampleSources } from "./sample.ts";

const WHOLE = { fromBlock: "0x0", toBlock: "latest" };
const addressOf = (name: string) => getAddress(id(name).slice(0, 42));

function valueOf(param: ParamType, seed: number): unknown {
  if (param.isTuple()) return param.components.map((part) => valueOf(part, seed));
  if (param.isArray())
    return Array.from({ length: Math.abs(param.arrayLength) }, () => valueOf(param.arrayChildren, seed));
  if (param.type === "address") return addressOf(`${param.name} ${seed}`);
  if (param.type === "string") return "a\0b";
  if (param.type === "bool") return seed === 1;
  return param.type.startsWith("bytes") ? toBeHex(0xa0 + seed, Number(param.type.slice(5)) || 3) : seed;
}

/** A log of each event that a contract has, with arguments that depend on the seed. */
function everyLog(address: string, contract: CurrentContract, seed: number): SimulatedLog[] {
  const logs: SimulatedLog[] = [];
  (INTERFACES[contract] as Pick<Interface, "forEachEvent">).forEachEvent(({ name, inputs }) => {
    const values = inputs.map((input) => valueOf(input, seed));
    logs.push(eventLog(address.toLowerCase(), contract, name, values));
  });
  return logs;
}

describe("a visitor's search for events", function () {
  this.timeout(600_000);
  let api: Served;
  let refusedCount = 0;
  const relay: Relay = async (payload) => {
    const answer = await api.app.inject({ method: "POST", url: "/v1/chain/reads", payload });
    if (answer.statusCode === 200) return answer.json();
    refusedCount++;
    throw Object.assign(new Error(answer.body), answer.json<Problem>());
  };
  const search = async (filter: object) =>
    (await relayedRead(relay, "eth_getLogs", [{ ...WHOLE, ...filter }])) as Record<string, unknown>[];

  it("gives every field that a real node gives", async () => {
    const s = await startMarket();
    api = await serveChain(s.provider, s.deployment);
    try {
      await api.get("/v1/gate");
      for (const [name, address] of deployedContracts(s.deployment.addresses))
        expect(await search({ address }), name).to.deep.equal(
          await s.provider.send("eth_getLogs", [{ address, ...WHOLE }]),
        );
    } finally {
      await api.stop();
      await s.stop();
    }
  });

  describe("on a public chain", () => {
    const sample = sampleSources().deployment() as Deployment;
    const addresses = Object.fromEntries(
      Object.keys(sample.addresses).map((name) => [name, addressOf(name)]),
    ) as Addresses;
    const address = addresses.registry.toLowerCase();
    const deployment = { ...sample, addresses, chainId: 4_711 };
    let chain: SimulatedChain;
    let service: RpcService;
    let provider: SwitchingProvider;

    beforeEach(async () => {
      chain = simulatedChain();
      service = await startService(chain);
      provider = await connectChain(service.url, chain.chainId);
      api = await serveChain(provider, deployment);
      refusedCount = 0;
    });
    afterEach(async () => {
      await api.stop();
      provider.destroy();
      service.close();
    });

    const follow = async () => {
      await startFollower({ store: api.store, provider, deployment }).catchUp();
      service.forget();
    };
    const found = async (filter: object = { address }) =>
      (await search(filter)).map(({ blockTimestamp: _, ...log }) => log);
    const mined = () => chain.blocks.flatMap(({ logs }) => logs);
    const mine = (seed = 1) => chain.mine(everyLog(address, "registry", seed));

    it("finds each event of each contract by its topics, without searching the node", async () => {
      const contracts = [...deployedContracts(addresses), ["facility", addressOf("facility 1")] as const];
      for (const seed of [1, 2])
        chain.mine(contracts.flatMap(([name, at]) => everyLog(at, name as CurrentContract, seed)));
      for (const log of mined()) Object.assign(log, { transactionIndex: log["logIndex"] });
      await follow();
      for (const { address: at, topics } of chain.blocks[1]!.logs) {
        const same = mined().filter((log) => log.address === at && log.topics.join() === topics.join());
        expect(await found({ address: at, topics })).to.deep.equal(same);
      }
      expect(service.countOf("eth_getLogs")).to.equal(0);
    });

    it("takes lists of topics, wildcards and capitals", async () => {
      for (const seed of [1, 2, 3]) mine(seed);
      await follow();
      const wanted = [toBeHex(1, 32), toBeHex(0xa3, 32)];
      const given = wanted.map((topic) => topic.replace("a", "A"));
      expect(await found({ address, topics: [[], given] })).to.deep.equal(
        mined().filter(({ topics }) => wanted.includes(topics[1]!)),
      );
      expect(await found({ address, topics: [null, null, null] })).to.deep.equal(
        mined().filter(({ topics }) => topics.length > 2),
      );
      expect(await found({ address, topics: [id("no event")] })).to.deep.equal([]);
    });

    it("adds the blocks that are not stored yet, up to the chain's head", async () => {
      mine();
      expect(await found()).to.deep.equal(mined());
      await follow();
      mine(2);
      chain.mineEmpty(50);
      mine(3);
      expect(await found({ address, toBlock: `0x${"f".repeat(16)}` })).to.deep.equal(mined());
      expect(service.calls.length).to.be.at.most(10);
    });

    it("leaves out stored blocks that a re-org has replaced", async () => {
      mine();
      chain.mineEmpty(30);
      const { number } = mine(2);
      await follow();
      chain.drop(1);
      mine(3);
      for (const toBlock of ["latest", toQuantity(number)])
        expect(await found({ address, toBlock })).to.deep.equal(mined());
    });

    it("serves the events of an earlier version, which a rebuild completes", async () => {
      mine();
      await follow();
      await api.store.db.query("update events set tx_index = null, log_data = null");
      expect(await found()).to.have.length(mined().length);
      // With a newer stored block, the rebuild keeps the stored events.
      await api.store.db.query("insert into blocks select 2, hash, time from blocks where number = 1");
      await rebuild({ store: api.store, provider, deployment });
      await api.store.db.query("delete from blocks where number = 2");
      expect(await found()).to.deep.equal(mined());
    });

    it("comes in parts if it finds too many events", async () => {
      for (const seed of [1, 2, 3]) mine(seed);
      await follow();
      await api.store.db.query(
        `insert into events select block, n, tx_hash, address, contract, name, args
         from events, generate_series(1000, 4399) n where name = 'NodeRevoked'`,
      );
      expect([(await found()).length, refusedCount]).to.deep.equal([mined().length + 10_200, 1]);
    });

    it("comes in parts if the node searches a Safe only ten blocks at a time", async () => {
      const executed = { address: addressOf("safe").toLowerCase(), topics: [EXECUTION_SUCCESS] };
      for (let count = 0; count < 300; count++) chain.mine([{ ...executed, data: "0x" }]);
      service.rules.refuseRange = RANGE_REFUSALS["Alchemy, free"];
      expect([await found(executed), refusedCount]).to.deep.equal([mined(), 1]);
    });

    it("lets an action read three years of blocks with a few node requests", async () => {
      const { header } = mine();
      await follow();
      const number = toQuantity(47_304_000);
      await api.store.db.query("insert into blocks select $1, hash, time from blocks where number = 1", [
        BigInt(number),
      ]);
      service.rules.answer = ({ method }) => ({
        result: method === "eth_blockNumber" ? number : { ...header, number },
      });
      let readCount = 0;
      const request = ({ method, params }: { method: string; params?: unknown }) => {
        expect(++readCount).to.be.below(30);
        return method === "eth_chainId" ? Promise.resolve(chain.chainId) : relayedRead(relay, method, params);
      };
      const portal = new BrowserProvider({ request }, chain.chainId, { staticNetwork: true });
      const names = await modelNames({ provider: portal, deployment, contracts: contractsAt(addresses, portal) });
      expect([names, service.calls.length]).to.deep.equal([["a\0b"], 2]);
    });
  });
});
