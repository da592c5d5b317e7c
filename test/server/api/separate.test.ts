import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { expect } from "chai";
import { SigningKey, Wallet } from "ethers";

import { PROGRAM } from "../../../scripts/rehearse/runHere.ts";
import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { apiAt } from "../../../server/base/apiClient.ts";
import { openForwarding } from "../../../server/cli/api/forwarding.ts";
import { openIdentityIntake } from "../../../server/ingest/identityIntake.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import type { Oracle } from "../../../server/oracle/oracle.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { signCard } from "../../../server/protocol/oracleCards.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import { identityLines } from "../../../server/protocol/telemetry/identityTree.ts";
import type { Reading } from "../../../server/protocol/telemetry/reading.ts";
import { epochEndAt } from "../../../server/protocol/units.ts";
import type { EpochDetail, LotDetail, Summary } from "../../../server/schemas/api.ts";
import type { LastHour } from "../../../server/schemas/lastHour.ts";
import type { NodeRecord } from "../../../server/schemas/registry.ts";
import { openFiles, piecesOf, type Files } from "../../../server/store/files.ts";
import { launch, type Running } from "../../../world/launch.ts";
import { until } from "../../../world/until.ts";
import { databaseOf } from "../../worlds/database.ts";
import { FIRST_EPOCH, readingOf, startStage, wire, type SignedReading, type Stage } from "../../worlds/withOracles.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";

// Nodes 1 and 2 are in lot 1, whose readings are sealed. Node 3 is in lot 2. The tests continue each other.

const SECRET = new Map([["lot 1", keccakText("secret")]]);
const seal = (whole: Reading) => (whole.lotId === 1n ? sealReading(whole, SECRET) : whole);
const PRESENCE = ["lastEpoch", "lastReceivedAt", "isMissing", "isSilent"];

describe("rackbond api with a database of its own", () => {
  let stage: Stage;
  let oracles: Oracle[];
  let server: Running;
  let url: string;
  let roots: Hex[];
  /** The public ports of the four signers and of a stranger. The first one has the folder that the API reads. */
  const ports: { app: Api; files: Files; putCount: number }[] = [];
  const sent: SignedReading[] = [];
  const path = (...names: string[]) => join(stage.folder, "platform", ...names);
  const get = <T>(route: string) => apiAt(url).request<T>("GET", route);
  const nodes = async (query = "") => (await get<{ items: NodeRecord[] }>(`v1/nodes${query}`)).items;
  const states = async () =>
    (await nodes()).map(({ lastEpoch, isMissing, isSilent, unknownFields }) => {
      expect(isSilent).to.equal(isMissing);
      const state = unknownFields!.includes("isMissing") ? "unknown" : isMissing ? "missing" : "healthy";
      const hour = lastEpoch === null ? "never" : BigInt(lastEpoch) - FIRST_EPOCH;
      return `${state}, last ${unknownFields!.includes("lastEpoch") ? "unknown" : hour}`;
    });
  /** The identities of the lot with this root. */
  const listOf = (root: Hex) => {
    const { devices } = stage.world.deployment.identities[roots.indexOf(root)]!;
    return piecesOf(identityLines(devices.map(({ name, nodeId }) => ({ name, nodeId: BigInt(nodeId) }))));
  };
  const put = async (root: string, pieces: AsyncIterable<Buffer>) => {
    const body = await text(pieces);
    const request = { method: "PUT", headers: { "content-type": "application/x-ndjson" }, body };
    const answer = await fetch(`${url}/v1/files/identities/${root}`, request);
    const { outcome, code } = (await answer.json()) as Record<string, string>;
    return `${answer.status} ${outcome ?? code}`;
  };

  /** Reports the next hour with the readings of some hosts. The API's folder does not get the set yet. */
  async function report(hosts: number[], availableSec = 3600n): Promise<void> {
    const epoch = (await stage.head()).lastEpoch + 1n;
    const device = { availableSec, allocatedSec: 0n };
    for (const host of hosts) sent[host] = readingOf(stage, host, epoch, { before: sent[host], device, seal });
    const readings = hosts.map((host) => wire(sent[host]!));
    for (const oracle of oracles) await oracle.ingest(readings, epochEndAt(epoch));
    await stage.close(oracles);
    await until(async () => (await get<Summary>("v1/summary")).lastEpoch === String(epoch), "the report at the API");
  }

  /** Gives the API's folder the sets, and waits until the answers that it keeps for a second have changed. */
  async function publish(expected: string[]): Promise<void> {
    cpSync(join(stage.files.folder, "readings"), path("files", "readings"), { recursive: true, force: false });
    await until(async () => String(await states()) === String(expected), expected.join("; "), { limitMs: 20_000 });
  }

  function watcher() {
    const watched = { api: new URL(url), account: stage.world.cast.operator.address, facilities: [], agents: [] };
    const check = startWatch({ ...watched, rpc: undefined, marginBps: 1_000 }, 1);
    return async () =>
      (await check()).bySource
        .get("api")!
        .map(({ id }) => id)
        .filter((id) => /^(node|unmeasured)\//.test(id));
  }

  before(async () => {
    stage = await startStage();
    oracles = await stage.startOracles();
    mkdirSync(path("data"), { recursive: true });
    const { deployment, cast } = stage.world;
    const cards = [];
    for (const [index, { address, privateKey }] of [...cast.oracles, Wallet.createRandom()].entries()) {
      const files = await openFiles(path(index === 0 ? "files" : `files-${index}`));
      const intake = openIdentityIntake({ db: stage.store.db, files, minFreeBytes: 0 });
      const take: typeof intake.take = (...given) => {
        const putCount = ++ports[index]!.putCount;
        // The third oracle is behind the chain at first, and the fourth stays so.
        return index === 3 || (index === 2 && putCount === 1) ? Promise.resolve(undefined) : intake.take(...given);
      };
      const sources = sampleSources({ identities: { take } });
      const app = await buildApp({ config: testConfig(), sources, isOracle: true });
      ports.push({ app, files, putCount: 0 });
      const at = await app.listen({ host: "127.0.0.1", port: 0 });
      const content = { name: `Firm ${index}`, chainId: deployment.chainId, url: at, peerUrl: at, issuedAt: 1 };
      const signer = memorySigner(new SigningKey(privateKey));
      const keys = { reportAddress: address, gasAddress: cast.transmitter.address };
      cards.push(await signCard({ ...content, ...keys }, (preimage) => signer.sign(preimage)));
    }
    writeFileSync(path("deployment.json"), JSON.stringify(deployment));
    writeFileSync(path("oracles.json"), JSON.stringify({ cards }));
    const variables = {
      RACKBOND_DEPLOYMENT: path("deployment.json"),
      RACKBOND_RPC_URL: stage.chain.url,
      RACKBOND_DATA: path("data"),
      RACKBOND_FILES: path("files"),
      RACKBOND_REQUESTS_PER_MINUTE: "100000",
      RACKBOND_MAX_DELAY_MS: "60000",
      DATABASE_URL: await databaseOf(path("data")),
    };
    server = launch([process.execPath, PROGRAM, "api"], { folder: path(), variables });
    url = await server.ready();
    roots = (await get<{ items: LotDetail[] }>("v1/lots")).items.map(({ identityRoot }) => identityRoot as Hex);
  });
  after(async () => {
    await server.stop();
    for (const { app } of ports) await app.close();
    await stage.stop();
  });

  it("passes on no list that is not a registered lot's", async () => {
    expect(await put(keccakText("no lot"), listOf(roots[0]!))).to.equal("404 Lot_Unknown");
    expect(await put(roots[0]!, listOf(roots[1]!))).to.equal("422 Identities_WrongRoot");
    expect(ports.map(({ putCount }) => putCount)).to.deep.equal([0, 0, 0, 0, 0]);
  });

  it("follows no card into a private network if the portal's own address is public", async () => {
    const said: string[] = [];
    const forwarding = openForwarding({
      db: stage.store.db,
      files: ports[0]!.files,
      config: { host: "0.0.0.0", publicUrl: undefined },
      deploymentFile: path("deployment.json"),
      chainId: stage.world.deployment.chainId,
      log: (line) => said.push(line),
      signal: new AbortController().signal,
    });
    const taking = forwarding.take(roots[0]!, listOf(roots[0]!), "visitor");
    expect(await taking.catch((error: unknown) => error)).to.include({ code: "Files_NotForwarded" });
    expect(said.filter((line) => line.includes("is in a private network"))).to.have.length(4);
    expect(ports.map(({ putCount }) => putCount)).to.deep.equal([0, 0, 0, 0, 0]);
  });

  it("passes a lot's list to the signers once, and is not held up by one that never takes it", async () => {
    const putAll = () => Promise.all(roots.map(async (root) => await put(root, listOf(root))));
    expect(await putAll()).to.deep.equal(["200 kept", "200 kept"]);
    const holders = () => Promise.all(roots.flatMap((root) => ports.map(({ files }) => files.has("identities", root))));
    await until(async () => (await holders()).filter(Boolean).length === 6, "the lists at three oracles");
    expect((await holders()).slice(0, 5)).to.deep.equal([true, true, true, false, false]);
    expect(await putAll()).to.deep.equal(["200 known", "200 known"]);
    expect([0, 1, 2, 4].map((index) => ports[index]!.putCount)).to.deep.equal([2, 2, 3, 0]);
  });

  it("knows nothing of hosts before their first report, and calls them neither missing nor healthy", async () => {
    const all = await nodes();
    expect(all.map(({ unknownFields }) => unknownFields)).to.deep.equal([PRESENCE, PRESENCE, PRESENCE]);
    expect(await nodes("?isUnknown=true")).to.deep.equal(all);
    for (const query of ["isMissing=true", "isMissing=false", "isSilent=true", "isSilent=false"])
      expect(await nodes(`?${query}`), query).to.deep.equal([]);
    expect(await (await fetch(`${url}/metrics/fleet`)).text()).to.include('rackbond_lot_unknown_nodes{lot="1"} 2');
  });

  it("takes from the chain that all hosts of a lot report, or none, while it lacks the published set", async () => {
    await report([0, 1]);
    expect(await states()).to.deep.equal(["healthy, last 0", "healthy, last 0", "missing, last unknown"]);
    await publish(["healthy, last 0", "healthy, last 0", "missing, last never"]);
    expect((await nodes()).map(({ unknownFields }) => unknownFields!.join())).to.deep.equal(
      Array(3).fill("lastReceivedAt"),
    );
  });

  it("names a stopped host of a sealed lot as soon as it has the set, and blames no exporter until then", async () => {
    const notices = watcher();
    await report([0, 2]);
    expect(await states()).to.deep.equal(["unknown, last unknown", "unknown, last unknown", "healthy, last 1"]);
    expect(await notices()).to.deep.equal([]);
    await publish(["healthy, last 1", "missing, last 0", "healthy, last 1"]);
    await until(async () => (await notices()).length > 0, "a notice");
    expect(await notices()).to.deep.equal(["node/2"]);
  });

  it("lets notify tell of hosts that report without measuring", async () => {
    await report([0, 2], 0n);
    await publish(["healthy, last 2", "missing, last 0", "healthy, last 2"]);
    expect(await watcher()()).to.include.members(["unmeasured/1", "unmeasured/2"]);
  });

  it("says that it knows no signatures, no archive, and nothing of sealing", async () => {
    expect(await get<EpochDetail>(`v1/epochs/${FIRST_EPOCH}`)).to.deep.include({ unknownFields: ["signatures"] });
    expect((await get<LastHour>("v1/last-hour")).report).to.deep.include({ unknownFields: ["signerCount"] });
    expect(await get("v1/sealing")).to.include({ isAccepted: false, hasOracle: false });
    const metrics = await (await fetch(`${url}/metrics`)).text();
    expect(metrics).to.match(/^rackbond_epoch_last \d/m);
    expect(metrics).not.to.match(/^rackbond_(archive_|unarchived_)/m);
  });

  it("stops at once, although an oracle has not taken a list", async () => {
    expect((await server.stop()).code).to.equal(0);
  });
});
