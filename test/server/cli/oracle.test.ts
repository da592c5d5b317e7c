import { writeFileSync } from "node:fs";
import { connect, createServer, type AddressInfo, type Server } from "node:net";
import { pipeline } from "node:stream";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { Wallet } from "ethers";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { SITE_FACTORS } from "../../../world/catalogue.ts";
import { freePort } from "../../../server/base/freePort.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { methodologyText } from "../../../server/protocol/telemetry/methodology.ts";
import type { OracleStatus } from "../../../server/schemas/status.ts";
import { enqueue } from "../../../server/store/outbox.ts";
import { until } from "../../../world/until.ts";
import { serve } from "../agent/places.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { startService } from "../../worlds/commands.ts";
import { databaseOf, openStoreIn } from "../../worlds/database.ts";

describe("rackbond oracle", function () {
  let world: RunningWorld;
  before(async () => {
    world = await startWorld();
    const { itPerGpuEnergyE4: overheadE4, ...factors } = SITE_FACTORS;
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    const methodology = methodologyText({ factors: { overheadE4, ...factors }, exceptions: new Map() });
    writeFileSync(join(world.folder, "methodology.json"), methodology);
  });
  after(() => world.stop());

  async function startOracle(changed: Record<string, string> = {}, name = "oracle") {
    const { cast, folder } = world;
    const variables = {
      DATABASE_URL: await databaseOf(join(folder, "oracle")),
      RACKBOND_DATA: "oracle",
      RACKBOND_PORT: "0",
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_PEERS: "http://127.0.0.1:9",
      RACKBOND_MAX_FEE_GWEI: "3",
      RACKBOND_BUMP_AFTER_SEC: "1",
      RACKBOND_REPORT_KEY: `plain:${cast.oracles[0]!.privateKey}`,
      RACKBOND_GAS_KEY: `plain:${cast.transmitter.privateKey}`,
    };
    return await startService(folder, { ...variables, ...changed }, name);
  }

  it("offers no more for gas than RACKBOND_MAX_FEE_GWEI, and more of it after RACKBOND_BUMP_AFTER_SEC", async () => {
    const { provider, cast, deployment, folder } = world;
    const sender = cast.transmitter.address.toLowerCase() as Hex;
    const to = deployment.addresses.asset;
    const store = await openStoreIn(join(folder, "oracle"));
    const data = TestStable__factory.createInterface().encodeFunctionData("mint", [sender, 1n]);
    await enqueue(store.db, { kind: "test", key: "mint", sender, request: { to, data } });
    await store.close();
    // The chain suggests twice the base fee and a tip: that can be raised once under the cap.
    const { maxPriorityFeePerGas } = await provider.getFeeData();
    const baseFeeWei = (27n * 10n ** 8n - maxPriorityFeePerGas!) / 2n;
    await provider.send("hardhat_setNextBlockBaseFeePerGas", [`0x${baseFeeWei.toString(16)}`]);
    await provider.send("evm_mine", []);
    await provider.send("evm_setAutomine", [false]);
    // The voting process sends before the public one listens, so the offers are watched during the start.
    const starting = startOracle();
    try {
      const offered = new Set<bigint>();
      const look = async () => {
        const block = (await provider.send("eth_getBlockByNumber", ["pending", true])) as {
          transactions: { from: string; maxFeePerGas: string }[];
        };
        for (const { from, maxFeePerGas } of block.transactions) if (from === sender) offered.add(BigInt(maxFeePerGas));
        await sleep(50);
      };
      await until(() => look().then(() => offered.size >= 2), "two offers", { limitMs: 300_000, everyMs: 0 });
      for (let count = 0; count < 50; count++) await look();
      expect([...offered], (await starting).printed.said).to.deep.equal([27n * 10n ** 8n, 297n * 10n ** 7n]);
    } finally {
      const { printed, stop } = await starting;
      expect((await stop()).code, printed.said).to.equal(0);
    }
  });

  it("waits for a database that drops its first connections, and so does its intake", async () => {
    const database = new URL(await databaseOf(join(world.folder, "oracle")));
    const port = Number(database.port);
    // Each program has its own relay, or the running oracle could use up the intake's drops.
    const relays: Server[] = [];
    const droppingUrl = async () => {
      let count = 0;
      const relay = createServer((socket) => {
        if (count++ < 2) socket.destroy();
        else pipeline(socket, connect(port, "127.0.0.1"), socket, () => undefined);
      }).unref();
      relays.push(relay);
      await new Promise<void>((resolve) => relay.listen(0, "127.0.0.1", resolve));
      database.port = String((relay.address() as AddressInfo).port);
      return database.href;
    };
    const { url, printed, stop } = await startOracle({ DATABASE_URL: await droppingUrl() });
    try {
      expect(printed.said).to.include("the oracle waits: the database does not answer");
      expect(await (await fetch(`${url}/metrics`)).text()).to.include('rackbond_peer_failures_total{peer="0"}');
      const intake = await startOracle({ DATABASE_URL: await droppingUrl(), RACKBOND_DATA: "intake" }, "intake");
      await intake.stop();
      expect(intake.printed.said).to.include("the intake waits: the database does not answer");
    } finally {
      await stop();
      for (const relay of relays) relay.close();
    }
  });

  it("replaces a public process that was killed, and leaves none behind when it is killed itself", async () => {
    const { url, printed, stop } = await startOracle({ RACKBOND_LOG: "info" });
    try {
      const line = printed.said.split("\n").find((one) => one.includes(`listening at ${url}"`))!;
      process.kill((JSON.parse(line) as { pid: number }).pid, "SIGKILL");
      await until(() => printed.said.includes("the public process ended (SIGKILL)"), "the line in the log");
      const isReady = () =>
        fetch(`${url}/ready`).then(
          ({ ok }) => ok,
          () => false,
        );
      await until(isReady, "the same port", { limitMs: 300_000 });
      expect(await (await fetch(`${url}/metrics`)).text()).to.match(/^rackbond_voter_resident_memory_bytes [1-9]/m);
    } finally {
      await stop("SIGKILL"); // waits for every process that holds its pipes
    }
    expect(await fetch(`${url}/health`).catch(() => "closed")).to.equal("closed");
  });

  it("signs a token for its public process, which asks the peers for identities", async () => {
    const challenge = `0x${"7".repeat(64)}`;
    let token: unknown;
    const peer = await serve(({ url, headers }, response) => {
      token ??= headers["rackbond-token"];
      response.writeHead(url!.endsWith("challenge") ? 200 : 404).end(JSON.stringify({ challenge }));
    });
    // This key is no signer, so the voting process asks for nothing itself.
    const key = { RACKBOND_REPORT_KEY: `plain:${challenge}`, RACKBOND_DATA: "standby" };
    const ahead = { RACKBOND_CLOCK: "chain", RACKBOND_CLOCK_OFFSET_SEC: "7200" };
    const { url, stop } = await startOracle({ ...key, ...ahead, RACKBOND_PEERS: peer.url });
    try {
      const post = { method: "POST", headers: { "content-type": "application/json" }, body: "[{}]" };
      await until(() => fetch(`${url}/v1/readings/batch`, post).then(() => token), "a token", { everyMs: 500 });
      expect(token).to.contain(`0.${challenge}.0x`);
    } finally {
      await stop();
      await peer.close();
    }
  });

  it("publishes its status without its peers' addresses, and stays ready while it warns of an empty gas key", async () => {
    const gas = Wallet.createRandom();
    const closed = `http://127.0.0.1:${await freePort()}/private`;
    const peers = Array.from({ length: 4 }, () => closed).join();
    const { url, printed, stop } = await startOracle({
      RACKBOND_GAS_KEY: `plain:${gas.privateKey}`,
      RACKBOND_PEERS: peers,
    });
    try {
      const textAt = async (path: string) => await (await fetch(`${url}${path}`)).text();
      const probed = async () => {
        const text = await textAt("/v1/status/oracle");
        return text.match(/"silent"/g)?.length === 3 && text;
      };
      const text = await until(probed, "three silent peers", { everyMs: 200 });
      const status = JSON.parse(text) as OracleStatus;
      expect(status).to.include({
        reportAddress: world.cast.oracles[0]!.address,
        gasAddress: gas.address,
        isSigner: true,
      });
      expect(Number(status.nowAt)).to.be.closeTo(Date.now() / 1000, 60);
      expect(text).to.not.include("127.0.0.1");
      const gauge = `rackbond_gas_hours{address="${gas.address}"} 0`;
      await until(async () => (await textAt("/metrics")).includes(gauge), "the gauge", { everyMs: 200 });
      expect((await textAt("/metrics")).match(/^rackbond_peer_reached\S+ 0$/gm)).to.have.length(3);
      expect(printed.said).to.include(`the gas key is empty. Send ETH to ${gas.address}`);
      expect(await textAt("/ready")).to.include('"status":"ready"');
    } finally {
      await stop();
    }
  });

  it("ends, and says why, if its public port is taken", async () => {
    const said = await startOracle({ RACKBOND_PORT: new URL(world.rpcUrl).port }).catch(String);
    expect(said).to.match(/ended with 1:.*rackbond: port \d+ of 127.0.0.1 is in use/s);
  });

  it("answers about the registry, and has no routes for orders", async () => {
    const { url, stop } = await startOracle();
    try {
      const statusOf = async (method: string, path: string) => (await fetch(`${url}${path}`, { method })).status;
      // An oracle that has just started may not be ready.
      await until(async () => (await statusOf("GET", "/v1/nodes")) !== 503, "a ready oracle", { everyMs: 200 });
      expect(await statusOf("GET", "/v1/nodes")).to.equal(200);
      expect([await statusOf("GET", "/v1/orders"), await statusOf("POST", "/v1/orders")]).to.deep.equal([404, 404]);
    } finally {
      await stop();
    }
  });
});
