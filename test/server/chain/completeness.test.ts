import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

import { expect } from "chai";
import { ZeroHash, id } from "ethers";

import type { RpcCall } from "../../../scripts/rehearse/limits.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { talliesOf } from "../../../server/chain/counters.ts";
import { startFollower, type FollowOptions } from "../../../server/chain/follow.ts";
import type { LogRequest, RpcLog } from "../../../server/chain/logs.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES, contractsAt, send } from "../../../server/protocol/contracts.ts";
import { identityAnchor, nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { openReadModel } from "../../../server/readmodel/readmodel.ts";
import { FIRST_EPOCH, startStage, type Stage } from "../../worlds/withOracles.ts";

const closing = openClosing();

/** A node in front of the chain. It leaves out the logs of one event, or refuses calls. */
async function startNode(chainUrl: string) {
  const node = { url: "", calls: [] as RpcCall[], dropped: "", refusesCall: (_call: RpcCall) => false };
  const answerOf = async (call: RpcCall) => {
    node.calls.push(call);
    if (call.method === "eth_call" && node.refusesCall(call))
      return { id: call.id, error: { code: -32_000, message: "missing trie node" } };
    if (call.method === "eth_getBlockReceipts")
      return { id: call.id, error: { code: -32_601, message: "no such method" } };
    const headers = { "content-type": "application/json" };
    const passed = await fetch(chainUrl, { method: "POST", headers, body: JSON.stringify(call) });
    const answer = (await passed.json()) as { result?: RpcLog[] };
    if (call.method !== "eth_getLogs") return answer;
    return { ...answer, result: answer.result?.filter(({ topics }) => topics[0] !== node.dropped) };
  };
  const server = createServer((request, response) => {
    void json(request)
      .then((given): Promise<unknown> =>
        Array.isArray(given) ? Promise.all(given.map(answerOf)) : answerOf(given as RpcCall),
      )
      .then((answer) => response.end(JSON.stringify(answer)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  closing.add(() => server.close().closeAllConnections());
  node.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return node;
}

const REVOKED = INTERFACES.registry.getEvent("NodeRevoked").topicHash;

describe("the stored events, compared with the contracts", () => {
  let stage: Stage;
  let node: Awaited<ReturnType<typeof startNode>>;

  before(async () => {
    stage = await startStage(undefined, async (url) => (node = await startNode(url)).url);
  });
  after(async () => {
    await stage.stop();
    await closing.close();
  });
  beforeEach(async () => {
    Object.assign(node, { dropped: "", refusesCall: () => false });
    await stage.reset();
    await stage.head();
  });

  const asOperator = () =>
    contractsAt(stage.world.deployment.addresses, stage.world.cast.operator.connect(stage.provider));
  const followerAt = (provider: FollowOptions["provider"]) =>
    startFollower({ store: stage.store, provider, deployment: stage.world.deployment });
  const stored = async () => (await stage.store.db.query("select * from events order by block, log_index")).rows;
  const revoke = async (nodeId: number) => {
    const { registry } = asOperator();
    const [event] = await registry.queryFilter(registry.filters.NodeRegistered(nodeId));
    await send(registry.revokeNode(nodeKeyHash(event!.args.publicX as Hex, event!.args.publicY as Hex)));
  };

  it("agree after each change, and a database that lacks its event is mended", async () => {
    await stage.close(await stage.startOracles());
    await stage.stopOracles();
    // The access manager now allows every call at once.
    await stage.provider.send("anvil_setCode", [stage.world.deployment.addresses.authority, "0x600160005260406000f3"]);
    const { registry, telemetry } = asOperator();
    const boards = [{ anchor: identityAnchor("S-000001"), nodeKeyHash: id("key") as Hex }];
    const addLot = async (lotId: bigint) => {
      const { modelId } = await registry.lot(1);
      await send(registry.registerLot(1, modelId, 1, 1, 1, identityRootOf(boards)));
      await send(registry.attest(lotId, 2, 2n ** 40n, ZeroHash));
    };
    const copies = [identifiedLeaf(3n, boards, 0), identifiedLeaf(4n, boards, 0)] as const;
    const changes: [event: string, change?: () => Promise<unknown>][] = [
      ["Submitted"],
      ["ConfigSet"],
      ["NodeRegistered"],
      ["FacilityCreated"],
      ["LienTaken"],
      ["Transfer"],
      ["NodeRevoked", () => revoke(1)],
      ["SiteRegistered", () => send(registry.registerSite("0x5553", ZeroHash))],
      ["LotRegistered", () => addLot(3n)],
      ["Attested", () => addLot(4n)],
      ["DuplicateProven", () => send(registry.proveDuplicate(...copies, registry.target))],
      ["DevicesSwapped", () => send(registry.swapDevices(4, id("other")))],
      ["Unfrozen", () => send(registry.unfreeze(4))],
      ["LotMoved", async () => send(registry.moveLot(3, await registry.siteCount()))],
      ["NodeRevoked", () => revoke(2)],
      ["AttestationVoided", () => send(registry.revokeAttestation(3, 1))],
      ["LotPassed", () => send(registry.passLot(3, telemetry.target))],
      ["LotRetired", () => send(registry.retireLot(4))],
      ["Halted", () => send(telemetry.halt(FIRST_EPOCH))],
      ["Resolved", () => send(telemetry.resolve(true))],
    ];
    for (const [name, change] of changes) {
      await change?.();
      await followerAt(stage.provider).catchUp();
      const whole = await stored();
      await stage.store.db.query(
        `delete from events where (block, log_index) =
           (select block, log_index from events where name = $1 order by 1 desc, 2 desc limit 1)`,
        [name],
      );
      expect((await stored()).length, name).to.equal(whole.length - 1);
      await followerAt(stage.provider).catchUp();
      expect((await stored()).length, name).to.equal(whole.length);
      expect(await stored(), name).to.deep.equal(whole);
    }
  });

  it("agree after a halt from the highest epoch that the contract takes", async () => {
    await stage.provider.send("anvil_setCode", [stage.world.deployment.addresses.authority, "0x600160005260406000f3"]);
    await send(asOperator().telemetry.halt(2n ** 64n - 1n));
    await send(asOperator().telemetry.resolve(false));
    await followerAt(stage.provider).catchUp();
  });

  it("are tallied in linear time if a stranger adds thousands of sites, nodes and leases", async () => {
    const undone = new Error("undone");
    const tallied = stage.store.transaction(async (db) => {
      const add = (place: number, contract: string, name: string, count: number) =>
        db.query(
          `insert into events (block, log_index, tx_hash, address, contract, name, args)
           select block, $1 * 1000000 + n, tx_hash, address, $2, $3, jsonb_build_object('siteId', n::text,
             'nodeId', n::text, 'leaseId', n::text, 'operator', address)
           from (select * from events limit 1) e, generate_series(100, 100 + $4) n`,
          [place, contract, name, count],
        );
      // The planner's statistics are from before the stranger came.
      await add(1, "markets", "Other", 20_000);
      await db.query("analyze events");
      await add(2, "registry", "SiteRegistered", 5_000);
      await add(3, "registry", "NodeRegistered", 5_000);
      await add(4, "registry", "NodeRevoked", 2_500);
      await add(5, "leases", "Opened", 2_500);
      await add(6, "leases", "Invoiced", 2_500);
      await db.query("set local statement_timeout = '3s'");
      await talliesOf(db, { deployment: stage.world.deployment, page: 0 });
      throw undone;
    });
    expect(await tallied.catch(messageOf)).to.equal(undone.message);
  });

  it("are read from the fallback if the first node leaves one out", async () => {
    node.dropped = REVOKED;
    await revoke(1);
    const provider = await connectChain([node.url, stage.chain.url], stage.chain.chainId);
    closing.add(() => provider.destroy());
    await followerAt(provider).catchUp();
    expect((await stored()).at(-1)).to.include({ name: "NodeRevoked" });
  });

  it("keep a service from being ready and an oracle from signing while no node gives one", async () => {
    const oracles = await stage.startOracles();
    const { follower } = stage.station;
    const sources = openReadModel(stage.station, stage.world.deployment);
    node.dropped = REVOKED;
    await revoke(1);
    await stage.advanceTo((FIRST_EPOCH + 1n) * 3600n);
    node.calls.length = 0;
    for (let count = 0; count < 32; count++)
      expect(await follower.turn(12_000).catch(messageOf)).to.match(/revoked keys of lot 1: 1 .* but 0.*RPC_URL.*Reth/);
    const { startBlock } = stage.world.deployment;
    const searches = node.calls.filter(
      ({ params }) => Number((params[0] as LogRequest | undefined)?.fromBlock) === startBlock,
    );
    expect(searches.length, "the pauses double").to.be.within(2, 12);
    expect(await sources.ready()).to.equal(undefined);
    expect(sources.gap()).to.contain("events are missing");
    expect(await sources.standing()).to.include({ isCurrent: false, hasGap: true });
    await Promise.all(oracles.map((oracle) => oracle.step()));
    expect((await stage.store.db.query("select from ballots")).rowCount).to.equal(0);
    expect(existsSync(`${stage.markFile(0)}.decision`)).to.equal(false);

    node.dropped = "";
    expect((await stage.close(oracles)).report.epoch).to.equal(FIRST_EPOCH);
    expect(await sources.ready()).to.include({ status: "ready" });
  });

  it("count as neither missing nor complete while the node lacks the block's state", async () => {
    const { follower } = stage.station;
    const endAt = (FIRST_EPOCH + 1n) * 3600n;
    node.refusesCall = () => true;
    await stage.advanceTo(endAt);
    await follower.turn(12_000);
    expect([follower.isCurrent(), follower.isCompleteAt(endAt)]).to.deep.equal([true, false]);
    node.refusesCall = () => false;
    await follower.turn(12_000);
    expect(follower.isCompleteAt(endAt)).to.equal(true);
  });

  it("are compared at the block that was read, although the chain has gone on", async () => {
    await stage.advanceTo((FIRST_EPOCH + 1n) * 3600n);
    let revoked: Promise<void> | undefined;
    const provider = {
      async send(method: string, params: unknown[]) {
        if (method === "eth_call") await (revoked ??= revoke(1));
        return (await stage.provider.send(method, params)) as unknown;
      },
    };
    const follower = followerAt(provider);
    await follower.turn(12_000);
    expect(follower.isCompleteAt((FIRST_EPOCH + 1n) * 3600n)).to.equal(true);
  });
});
