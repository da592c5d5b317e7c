import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { concat, dataLength, toBeHex } from "ethers";

import { CHAOS_FACTORS, seatPostgres, type Ground } from "../../scripts/chaos/ground.ts";
import { seatOracles, type Oracles } from "../../scripts/chaos/oracles.ts";
import { startProvider } from "../../scripts/rehearse/provider.ts";
import { signReading } from "../../server/attestation/nodekey.ts";
import { MAX_EVIDENCE_CHARS, evidenceHash, evidenceText } from "../../server/audit/nodeEvidence.ts";
import { apiAt } from "../../server/base/apiClient.ts";
import { openClosing } from "../../server/base/closing.ts";
import { ZERO_BYTES32 } from "../../server/protocol/bytes.ts";
import { INTERFACES, contractsAt, send } from "../../server/protocol/contracts.ts";
import { keccakText } from "../../server/protocol/keccak.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { identityLine } from "../../server/protocol/telemetry/identityTree.ts";
import { methodologyText } from "../../server/protocol/telemetry/methodology.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import type { EpochDetail, Ready } from "../../server/schemas/api.ts";
import type { Portfolio } from "../../server/schemas/money.ts";
import type { IdentitySearch } from "../../server/schemas/registry.ts";
import { openFiles } from "../../server/store/files.ts";
import { until } from "../../world/until.ts";
import { askWithoutReading } from "../server/api/stalled.ts";
import { startLimited } from "../server/chain/limitedNode.ts";
import { writeYearOfRecord } from "../server/record/longRecord.ts";
import { openSmallOperator } from "../server/strangers/smallOperator.ts";
import { startProcess, startService, untilReady } from "../worlds/commands.ts";
import { databaseOf, openStoreIn } from "../worlds/database.ts";
import { inOrder } from "../worlds/withOracles.ts";
import { FIRST_PAYMENT_AT, HOUR_SEC, advanceTo, outsideReading, startWorld } from "../worlds/withProgram.ts";
import type { RunningWorld } from "../worlds/withProgram.ts";

// Four oracles, the API and the keeper run as processes, behind a node with Infura's limit on events and Erigon's on a
// call's result. An account without a role makes the five cheapest moves against them, and all are in force together.

const [MAX_EVENT_COUNT, MAX_RESULT_BYTES] = [10_000, 100_000];
const [LEASE_COUNT, LIST_COUNT, GPU_COUNT] = [48, 10, 1 << 18];
const [RECORD_COUNT, RECORD_GPU_COUNT, EVIDENCE_COUNT] = [40, 5_000, 60];
/** The hour that ends with the first payment date. */
const EPOCH = BigInt(FIRST_PAYMENT_AT / HOUR_SEC - 1);
/** The servers trust a proxy, so the stranger's address is only named in a header. */
const STRANGER = "127.0.1.1";
const REPEATER = toBeHex(0xbeef, 20);
const JSON_TYPE = { "content-type": "application/json" };
const POLLING = { limitMs: 300_000, everyMs: 500 };
const SETTINGS = {
  RACKBOND_CLOCK: "chain",
  RACKBOND_INGEST_THREADS: "0",
  RACKBOND_PROXIES: "1",
  // The unread answers outlast the test, and the uploads and the first round outlast a busy machine.
  RACKBOND_REQUEST_TIMEOUT_MS: "600000",
  RACKBOND_ROUND_MS: "60000",
};

const readMiB = async (url: string) =>
  Number(/^\w*process_resident_memory_bytes (\S+)/m.exec(await (await fetch(`${url}/metrics`)).text())![1]) / 2 ** 20;

describe("a running network against which a stranger makes five moves at once", function () {
  this.timeout(1_800_000);
  const closing = openClosing();
  const refused = { eventCount: 0, resultCount: 0 };
  let world: RunningWorld;
  let oracles: Oracles;
  let apiUrl: string;
  let keeperSettings: Record<string, string>;
  after(() => closing.close());

  const startNode = (url: string) =>
    startLimited(url, ({ method }, { result }) => {
      if (method === "eth_getLogs" && Array.isArray(result) && result.length > MAX_EVENT_COUNT) {
        refused.eventCount++;
        return { error: { code: -32_005, message: `query returned more than ${MAX_EVENT_COUNT} results` } };
      }
      const length = method === "eth_call" && typeof result === "string" ? dataLength(result) : 0;
      if (length <= MAX_RESULT_BYTES) return false;
      refused.resultCount++;
      const message = `call returned result on length ${length} exceeding --rpc.returndata.limit ${MAX_RESULT_BYTES}`;
      return { error: { code: -32_000, message } };
    });

  before(async () => {
    world = await startWorld({ startEpoch: EPOCH });
    closing.add(() => world.stop());
    const { folder, deployment, cast } = world;
    const withMulticall = await startProvider({ url: world.rpcUrl });
    closing.add(() => withMulticall.close());
    const node = await startNode(withMulticall.url);
    closing.add(() => node.close());
    const deploymentFile = join(folder, "deployment.json");
    writeFileSync(deploymentFile, JSON.stringify(deployment));
    writeFileSync(join(folder, "methodology.json"), methodologyText({ factors: CHAOS_FACTORS, exceptions: new Map() }));
    const gasKeys = [cast.transmitter, cast.auditor, cast.admin, cast.kycProvider];
    for (const { address } of gasKeys) await world.provider.send("anvil_setBalance", [address, toBeHex(10n ** 21n)]);
    const postgres = await seatPostgres(join(folder, "postgres"), closing);
    const reportKeys = inOrder(cast.oracles);
    const ground = { folder, deploymentFile, chain: node, reportKeys, gasKeys, postgres } as unknown as Ground;
    oracles = await seatOracles({ ground, settings: SETTINGS, tap: () => () => undefined, chooseByte: () => 0 });
    closing.add(() => oracles.close());
    for (const index of oracles.urls.keys()) oracles.start(index);

    // The test holds the recorder's lock, so that the record stays although no report has those hours.
    const store = await openStoreIn(join(folder, "api"));
    closing.add(() => store.close());
    await store.tryLock("service record");
    await writeYearOfRecord(store, 1n, RECORD_GPU_COUNT);
    await oracles.ready();
    const shared = { RACKBOND_DEPLOYMENT: deploymentFile, RACKBOND_RPC_URL: node.url };
    const apiSettings = {
      ...SETTINGS,
      ...shared,
      DATABASE_URL: await databaseOf(join(folder, "api")),
      RACKBOND_DATA: "api",
      RACKBOND_FILES: join(oracles.folders[0]!, "files"),
      NODE_OPTIONS: "--max-old-space-size=1024",
    };
    const api = await startService(folder, apiSettings, "api");
    closing.add(api.stop);
    apiUrl = api.url;
    await untilReady(apiUrl);
    keeperSettings = { ...shared, RACKBOND_GAS_KEY: `plain:${cast.keeper.privateKey}`, RACKBOND_EVENTS: "events" };
  });

  const untilRead = async (url: string) => {
    const number = await world.provider.getBlockNumber();
    const countBlocks = async () => Number(((await (await fetch(`${url}/ready`)).json()) as Ready).blockCount);
    await until(async () => (await countBlocks()) > number, `block ${number} at ${url}`, POLLING);
  };

  /** Four accounts each call a contract that sets a profile 2,501 times. */
  const crowdBlock = async () => {
    const { provider, deployment, cast } = world;
    const [times, profiles] = [toBeHex(MAX_EVENT_COUNT / 4 + 1, 2), deployment.addresses.profiles!];
    const code = concat(["0x365f5f3761", times, "0x5b5f5f365f5f73", profiles, "0x5af150600190038060075700"]);
    await provider.send("anvil_setCode", [REPEATER, code]);
    await provider.send("evm_setBlockGasLimit", [toBeHex(60_000_000)]);
    await provider.send("evm_setAutomine", [false]);
    const data = INTERFACES.profiles.encodeFunctionData("setProfile", ["", ""]);
    for (const sender of [cast.saver, cast.equity, cast.sponsor, cast.operator])
      await sender.connect(provider).sendTransaction({ to: REPEATER, data, gasLimit: 14_000_000 });
    await provider.send("evm_mine", []);
    await provider.send("evm_setAutomine", [true]);
  };

  it("reports the next hour, runs a due payment date, and answers an investor", async () => {
    const { provider, deployment, cast, folder } = world;
    const [oracleUrl] = oracles.urls as [string];
    const keeper = startProcess(folder, keeperSettings, ["keeper", "--every", "2"]);
    closing.add(keeper.stop);
    await keeper.ready();

    const server = { apiUrl: oracleUrl, follow: () => untilRead(oracleUrl) };
    const stranger = await openSmallOperator(world, server, GPU_COUNT);
    const uploadedRoot = await stranger.publish(Array<string>(GPU_COUNT).fill("SERIAL-0"));
    // An upload takes seconds and waits for its index. The test stores the other lists itself, so that no index is ready.
    const files = await openFiles(join(oracles.folders[0]!, "files"));
    for (let list = 1; list < LIST_COUNT; list++) {
      const [root, line] = [
        keccakText(`list ${list}`),
        identityLine({ name: `SERIAL-${list}`, nodeId: stranger.nodeId }),
      ];
      await send(contractsAt(deployment.addresses, stranger.wallet).registry.swapDevices(stranger.lotId, root));
      await files.put("identities", root, Array<string>(GPU_COUNT).fill(line));
    }
    for (let lease = 0; lease < LEASE_COUNT; lease++) await stranger.openLongLease(lease);

    const { nodeId, nodeKey, lotId } = stranger;
    const evidences = ["a".repeat(MAX_EVIDENCE_CHARS - 300)];
    const text = evidenceText({ nodeId, lotId, blockNumber: 1n, blockHash: ZERO_BYTES32, evidences });
    const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
    const body = JSON.stringify({ text, signature: signReading(nodeKey, evidenceHash(domain, text)) });
    const evidencePath = `/v1/nodes/${nodeId}/evidence`;
    expect((await fetch(oracleUrl + evidencePath, { method: "PUT", headers: JSON_TYPE, body })).status).to.equal(200);
    const beforeMiB = await readMiB(oracleUrl);
    const unread = Array.from({ length: EVIDENCE_COUNT }, () => askWithoutReading(oracleUrl, [evidencePath], STRANGER));
    closing.add(() => unread.forEach(({ socket }) => socket.destroy()));
    expect(new Set(await Promise.all(unread.map(({ status }) => status)))).to.deep.equal(new Set([200]));
    expect((await readMiB(oracleUrl)) - beforeMiB, "MiB for the unread evidence").to.be.below(100);

    // The stranger asks for the record again whenever it has got it.
    const leaving = new AbortController();
    closing.add(() => leaving.abort());
    const lineCounts: number[] = [];
    const download = async () => {
      const asked = { headers: { "x-forwarded-for": STRANGER }, signal: leaving.signal };
      for (let count = 0; count < RECORD_COUNT; count++) {
        const answer = await fetch(`${apiUrl}/v1/lots/1/record/gpus?hasMonths=true&format=csv`, asked);
        lineCounts.push((await answer.text()).split("\n").length);
      }
    };
    for (let count = 0; count < RECORD_COUNT; count++) void download().catch(() => undefined);

    await crowdBlock();
    await advanceTo(provider, FIRST_PAYMENT_AT);
    const reading = { method: "POST", headers: JSON_TYPE, body: JSON.stringify(outsideReading(world, EPOCH)) };
    await until(async () => (await fetch(`${oracleUrl}/v1/readings`, reading)).ok, "a stored reading", POLLING);
    await advanceTo(provider, FIRST_PAYMENT_AT + 120);

    const investor = apiAt(apiUrl);
    const ask = <T>(path: string) => investor.request<T>("GET", path);
    const readReport = () => ask<EpochDetail>(`v1/epochs/${EPOCH}`).then(({ report }) => report ?? undefined, ignore);
    const report = await until(readReport, () => `the report: ${readLog()}`, POLLING);
    expect(report.devicesReportingCount).to.equal("2");
    const facility = `v1/facilities/${deployment.facilities[0]!.address}`;
    const hasPaid = async () => (await investor.list(`${facility}/payments`, "before")).length === 1;
    await until(hasPaid, () => `the payment date: ${keeper.transcript()}`, POLLING);

    await investor.signIn(cast.investors[0]!);
    for (const path of ["v1/summary", facility, "v1/deadlines"]) await ask(path);
    const { positions } = await ask<Portfolio>(`v1/accounts/${cast.investors[0]!.address}/portfolio`);
    expect(positions).to.not.deep.equal([]);
    const anchor = identityAnchor(world.fleet[0]!.hosts[0]!.gpus[0]!.uuid);
    for (const url of [apiUrl, oracleUrl]) {
      const { places } = await apiAt(url).request<IdentitySearch>("GET", `v1/search/identity/${anchor}`);
      expect(places.map((place) => place.lotId)).to.deep.equal(["1"]);
    }

    // Each move has had its effect.
    const search = `v1/search/identity/${identityAnchor("SERIAL-0")}`;
    expect((await apiAt(oracleUrl).request<IdentitySearch>("GET", search)).places[0]!.identityRoot).to.equal(
      uploadedRoot,
    );
    expect([refused.eventCount > 0, refused.resultCount > 0]).to.deep.equal([true, true]);
    await until(() => lineCounts.length > 0, "a service record", POLLING);
    expect(Math.min(...lineCounts)).to.be.above(12 * RECORD_GPU_COUNT);
    expect(oracles.endings()).to.deep.equal([]);
  });

  const ignore = () => undefined;
  const readLog = () => readFileSync(join(world.folder, "oracle0.log"), "utf8").slice(-2_000);
});
