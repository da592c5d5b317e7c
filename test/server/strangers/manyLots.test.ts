import { createECDH } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

import { expect } from "chai";
import { ZeroHash, id, type ContractRunner } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { lotsOf } from "../../../server/actions/pledged.ts";
import { readGasCosts } from "../../../server/chain/gasRunway.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import type { Program } from "../../../server/local.ts";
import { readNotifySettings } from "../../../server/notify/settings.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import { INTERFACES, contractsAt, type Contracts } from "../../../server/protocol/contracts.ts";
import type { Telemetry } from "../../../types/telemetry/Telemetry.ts";
import { IS_DEEP } from "../../deep.ts";
import { runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { openDoubles } from "../notify/doubles.ts";
import { STRANGER, openSender } from "./stranger.ts";

// A stranger registers lots, sites and hosts, and passes the lots to the honest operator. That must cost the keeper and
// `notify` next to nothing. The test counts their requests, because times depend on the machine.

const STRANGER_COUNT = IS_DEEP ? 10_000 : 250;
const BLOCK_COUNT = 50;
/** The keeper asks about each reported lot once more, in each of its two lists of a facility's lots. */
const MORE_CALL_COUNT = 12;

describe(`${STRANGER_COUNT} lots, sites and hosts of a stranger`, function () {
  this.timeout(0);
  let world: RunningWorld;
  let program: Program;
  let doubles: ReturnType<typeof openDoubles>;
  let proxy: Server;
  let [callCount, requestCount] = [0, 0];
  let contracts: Contracts;
  let alone: Awaited<ReturnType<typeof measure>>;
  let crowded: typeof alone;

  const register = async () => {
    const sender = await openSender(world);
    const { registry } = contracts;
    const code = INTERFACES.registry;
    const { modelId } = await registry.lot(1);
    const siteId = await sender.prepare("registry.registerSite", ["0x5553", ZeroHash]);
    const send = (data: string, gas = "0x50000") =>
      sender.demand("eth_sendTransaction", [{ from: STRANGER.address, to: registry.target, data, gas }]);
    await sender.demand("evm_setAutomine", [false]);
    for (let from = 0; from < STRANGER_COUNT; from += BLOCK_COUNT) {
      const places = Array.from({ length: BLOCK_COUNT }, (_, place) => from + place);
      for (const place of places) {
        await send(code.encodeFunctionData("registerSite", ["0x5553", ZeroHash]));
        await send(code.encodeFunctionData("registerLot", [siteId, modelId, 8, 1, 1, id(`lot ${place}`)]));
        await send(code.encodeFunctionData("passLot", [3 + place, world.cast.operator.address]));
      }
      await send(code.encodeFunctionData("registerNodes", [siteId, places.map(pointOf)]), "0x400000");
      await sender.demand("evm_mine", []);
    }
    await sender.demand("evm_setAutomine", [true]);
    sender.close();
    const counts = await Promise.all([registry.lotCount(), registry.siteCount(), registry.nodeCount()]);
    expect(counts.map(Number)).to.deep.equal(Array(3).fill(2 + STRANGER_COUNT));
    expect((await registry.lot(counts[0])).operator).to.equal(world.cast.operator.address);
  };

  const check = async () => {
    const settings = {
      api: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      rpc: world.rpcUrl,
      account: world.cast.operator.address,
      gasKeys: [world.cast.keeper.address],
      recipients: [{ webhook: "https://pager.example.org", secretFile: "secret" }],
    };
    const { bySource } = await startWatch(readNotifySettings(doubles.write("notify.json", settings)).watched, 1)();
    return [...bySource.values()].flat().map(({ id: noticeId }) => noticeId);
  };

  const measure = async () => {
    const { deployment, provider } = world;
    await program.follow();
    const nowAt = BigInt((await provider.getBlock("latest"))!.timestamp);
    const keeper = startKeeper(contracts, deployment, { isDryRun: true, isWarden: true });
    const counted = async <Result>(work: () => Promise<Result>) => {
      [callCount, requestCount] = [0, 0];
      const result = await work();
      return { result, count: callCount + requestCount };
    };
    const turn = () => counted(() => keeper.run(nowAt));
    return { turns: [await turn(), await turn()], check: await counted(check) };
  };

  before(async () => {
    doubles = openDoubles();
    world = await startWorld();
    program = await startRunning(world, join(world.folder, "program"));
    const signer = world.cast.keeper.connect(world.provider);
    const runner: ContractRunner = {
      provider: world.provider,
      call: (transaction) => signer.call(transaction).finally(() => callCount++),
    };
    contracts = contractsAt(world.deployment.addresses, runner);
    proxy = createServer(({ url }, response) => {
      requestCount++;
      void fetch(program.apiUrl + url!).then(async (answer) =>
        response.writeHead(answer.status, { connection: "close" }).end(await answer.text()),
      );
    }).listen(0, "127.0.0.1");
    await once(proxy, "listening");
    await runHour(world, program);
    alone = await measure();
    await register();
    crowded = await measure();
  });
  after(async () => {
    proxy.close();
    doubles.close();
    await program.stop();
    await world.stop();
  });

  it("change neither what the keeper does, nor how much it asks", () => {
    for (const [place, { result, count }] of alone.turns.entries()) {
      expect(crowded.turns[place]!.result).to.deep.equal(result);
      expect(crowded.turns[place]!.count).to.be.at.most(count + (place === 0 ? MORE_CALL_COUNT : 0));
    }
  });

  it("change neither what notify tells, nor how much it asks", () => {
    expect(alone.check.result.filter((noticeId) => noticeId.startsWith("failed/"))).to.deep.equal([]);
    expect(crowded.check).to.deep.equal(alone.check);
  });

  it("do not shorten the estimate of gas, unless the node does not give the last report", async () => {
    const { registry, telemetry } = contracts;
    expect((await readGasCosts(world.provider, registry, telemetry)).lotCount).to.equal(2n);
    const silent = { lastEpoch: () => Promise.reject(new Error("away")) } as unknown as Telemetry;
    expect((await readGasCosts(world.provider, registry, silent)).lotCount).to.equal(BigInt(2 + STRANGER_COUNT));
  });

  it("are not searched for a facility's lot that was registered after them, once it is reported", async () => {
    const { admin, auditor } = world.cast;
    const sender = await openSender(world);
    const siteId = await sender.prepare("registry.registerSite", ["0x5553", ZeroHash], admin.address);
    const lot = [siteId, (await contracts.registry.lot(1)).modelId, 1, 1, 1, id("later lot")];
    const lotId = await sender.prepare("registry.registerLot", lot, admin.address);
    await sender.prepare("registry.attest", [lotId, 1, 2n ** 40n, id("inventory")], auditor.address);
    sender.close();
    let askedCount = 0;
    const facility = () => ({
      lotCount: () => Promise.resolve(2n),
      isPledged: (asked: bigint) => Promise.resolve(asked === 1n || asked === lotId).finally(() => askedCount++),
    });
    const context = { contracts: { ...contracts, facility } } as unknown as ActionContext;
    expect(await lotsOf(context, "")).to.deep.equal([1n, lotId]);
    await runHour(world, program);
    askedCount = 0;
    expect([await lotsOf(context, ""), askedCount]).to.deep.equal([[1n, lotId], 3]);
  });
});

function pointOf(place: number) {
  const key = createECDH("prime256v1");
  key.setPrivateKey(id(`host ${place}`).slice(2), "hex");
  const point = key.getPublicKey("hex");
  return { x: `0x${point.slice(2, 66)}`, y: `0x${point.slice(66)}` };
}
