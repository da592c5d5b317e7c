import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { zstdDecompressSync } from "node:zlib";

import { expect } from "chai";

import { diceOf } from "../../scripts/chaos/dice.ts";
import { readingOf, remember, signed, simulateFleet, type SimLot, type SimNode } from "../../scripts/chaos/fleet.ts";
import { layGround } from "../../scripts/chaos/ground.ts";
import { askChain } from "../../scripts/chaos/pace.ts";
import { openClosing } from "../../server/base/closing.ts";
import { replaceFileSync } from "../../server/base/disk.ts";
import { freePort } from "../../server/base/freePort.ts";
import { audit } from "../../server/cli/audit/command.ts";
import { newSecret } from "../../server/protocol/sealed/keys.ts";
import { sealReading } from "../../server/protocol/sealed/seal.ts";
import { sumsOf } from "../../server/protocol/sealed/sums.ts";
import { identityLines } from "../../server/protocol/telemetry/identityTree.ts";
import { readingDomain, readingHash, type Reading } from "../../server/protocol/telemetry/reading.ts";
import { reportFrom } from "../../server/protocol/telemetry/report.ts";
import { epochEndAt } from "../../server/protocol/units.ts";
import { startJob } from "../../world/job.ts";
import { readOptions } from "../../world/options.ts";
import { until } from "../../world/until.ts";
import { serve } from "../server/agent/places.ts";
import { runHere, startProcess, startService } from "../worlds/commands.ts";

const post = (url: string, body: unknown) =>
  fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) });
const textOf = async (answer: Promise<Response>) => await (await answer).text();

/** The figures of a reading that are long enough to be recognised, in decimal and as packed bytes. */
function plantedIn(reading: Reading): string[] {
  const own = reading.devices.flatMap(({ energyStartMJ, energyEndMJ, smActiveMilliSec, workUnits }) => {
    return [energyStartMJ, energyEndMJ, energyEndMJ - energyStartMJ, smActiveMilliSec, workUnits];
  });
  const figures = [...own, ...Object.values(reading.itEnergy ?? {}), ...Object.values(sumsOf(reading))] as bigint[];
  return figures.filter((one) => one > 1_000_000n).flatMap((one) => [String(one), one.toString(16).padStart(16, "0")]);
}

describe("sealed lots", function () {
  this.timeout(1_800_000);
  let closing: ReturnType<typeof openClosing>;
  let folder: string;
  beforeEach(() => {
    [closing, folder] = [openClosing(), mkdtempSync(join(tmpdir(), "rackbond-sealed-"))];
    closing.add(() => rmSync(folder, { recursive: true, force: true }));
  });
  afterEach(() => closing.close());

  async function startOracles(fleet: readonly SimLot[]) {
    const ground = await layGround(folder, "planted", fleet);
    closing.add(() => ground.close());
    const { chain } = ground;
    const urls = await Promise.all(ground.reportKeys.map(async () => `http://127.0.0.1:${await freePort()}`));
    const start = async (url: string, index: number) => {
      const settings = {
        RACKBOND_LOG: "debug",
        RACKBOND_CLOCK: "chain",
        RACKBOND_DEPLOYMENT: ground.deploymentFile,
        RACKBOND_RPC_URL: chain.url,
        RACKBOND_REPORT_KEY: `plain:${ground.reportKeys[index]!.privateKey}`,
        RACKBOND_GAS_KEY: `plain:${ground.gasKeys[index]!.privateKey}`,
        RACKBOND_PEERS: urls.join(","),
        RACKBOND_DATA: `oracle${index}`,
        RACKBOND_PORT: new URL(url).port,
        RACKBOND_ROUND_MS: "30000",
        DATABASE_URL: ground.postgres.urlOf(index, ground.postgres.port),
      };
      const oracle = await startService(folder, settings, "oracle");
      closing.add(oracle.stop);
      return oracle;
    };
    const oracles = await Promise.all(urls.map(start));
    return { ...ground, urls, oracles };
  }

  it("show no host's figure or key in any file, route, metric, log or event of four oracle processes", async () => {
    const fleet = simulateFleet("planted", 2, 8, 2);
    const { deployment, chain, startEpoch, urls, oracles } = await startOracles(fleet);
    const url = urls[0]!;

    const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
    const [secret, dice] = [newSecret(1n), diceOf("planted", "hours")];
    const [seen, hidden, shown]: [string[], string[], string[]] = [[], [], []];
    const answerTo = async (ask: () => Promise<Response>): Promise<string> => {
      const final = () => ask().then((one) => ![404, 425, 503].includes(one.status) && one);
      const answer = await until(final, "an oracle's answer", { limitMs: 300_000, everyMs: 300 });
      seen.push(await answer.text());
      return seen.at(-1)!;
    };
    expect(JSON.parse(await answerTo(() => fetch(`${url}/v1/sealing`)))).to.deep.equal({
      isAccepted: true,
      reason: null,
    });
    /** Sends a reading to the first oracle alone, so that the others have to ask it for the key. Lot 2 is open. */
    const send = async (node: SimNode, epoch: bigint, change = {}) => {
      const usual = readingOf(node, epoch, dice);
      const marks = () => ({ workUnits: BigInt(dice.between(1e7, 1.6e7)), ...change });
      const whole = { ...usual, devices: usual.devices.map((device) => ({ ...device, ...marks() })) };
      const { json, hash, reading } = signed(domain, node.lotId === 1n ? sealReading(whole, secret) : whole, node.key);
      const key = reading.seal?.key;
      if (key === undefined) shown.push(String(whole.devices[0]!.energyEndMJ), String(whole.devices[0]!.workUnits));
      else hidden.push(...plantedIn(whole), key.slice(2), readingHash(domain, whole).slice(2));
      const answer = await answerTo(() => post(`${url}/v1/readings`, { ...json, key }));
      if (answer.includes("inserted")) remember(node, { reading: whole, hash, json });
      seen.push(await textOf(post(`${url}/peer/v1/readings`, { epoch: String(epoch), hashes: [hash] })));
      return answer;
    };

    const host = fleet[0]!.nodes.find(({ itEnergyMJ }) => itEnergyMJ === undefined)!;
    for (const epoch of [startEpoch, startEpoch + 1n]) {
      await askChain(chain.url, "evm_mine", [Number(epochEndAt(epoch))]);
      expect(await send(host, epoch, { workUnits: 77_712_345n })).to.contain("Reading_WorkImplausible");
      const fallen = { energyStartMJ: 1_234_567n, energyEndMJ: 7_654_321n };
      if (epoch > startEpoch) expect(await send(host, epoch, fallen)).to.contain("Reading_CounterFell");
      for (const node of fleet.flatMap(({ nodes }) => nodes)) expect(await send(node, epoch)).to.contain("inserted");
      await askChain(chain.url, "evm_mine", [Number(epochEndAt(epoch)) + 120]);
      expect(await answerTo(() => fetch(`${url}/v1/epochs/${epoch}`))).to.match(/"devicesReportingCount":"?32\b/);
    }

    const { paths } = (await (await fetch(`${url}/openapi.json`)).json()) as { paths: object };
    const [, hash] = /"dataHash":"(\w+)"/.exec(seen.at(-1)!)!;
    const { deviceId } = host.boards[0]!;
    const parts: Record<string, string | bigint | undefined> = {
      epoch: startEpoch,
      kind: "readings",
      hash,
      deviceId,
      anchor: deviceId,
    };
    for (const path of [...Object.keys(paths), "/peer/v1/inventory/{epoch}"].filter((one) => one !== "/v1/stream")) {
      const answer = await fetch(url + path.replace(/\{(\w+)\}/g, (_, name: string) => String(parts[name] ?? 1)));
      if (/^\/(metrics|v1\/(epochs|files\/.kind|nodes$))(?!.*absence)/.test(path))
        expect(answer.status, path).to.equal(200);
      seen.push(await answer.text());
    }
    for (const file of globSync(join(folder, "oracle*/files/**")).filter((one) => statSync(one).isFile()))
      seen.push(String(file.endsWith(".zst") ? zstdDecompressSync(readFileSync(file)) : readFileSync(file)));
    seen.push(JSON.stringify(await askChain(chain.url, "eth_getLogs", [{ fromBlock: "0x0" }])));
    seen.push(...oracles.map(({ printed }) => JSON.stringify(printed)));

    const all = seen.join("\n");
    const words = new Set(all.split(/[^\w.]+/));
    const isSeen = (text: string) => (text.length < 16 ? words.has(text) : all.includes(text));
    expect(shown.filter(isSeen), "the open lot's figures").to.have.length(32);
    expect(hidden.filter(isSeen)).to.deep.equal([]);
  });

  it("go from an agent process to the oracles, and open in the audit only with a viewing key", async () => {
    const fleet = simulateFleet("guide", 1, 1, 1);
    const { deployment, chain, startEpoch, urls } = await startOracles(fleet);
    const { key, nodeId, boards } = fleet[0]!.nodes[0]!;
    const { name } = boards[0]!;
    const run = async (line: string) => {
      const { code, out, said } = await runHere(folder, {}, line.split(" "));
      expect(code, out + said).to.equal(0);
      return out;
    };
    await run("seal secret --lot 1 --out lot.secret");
    await run("seal share --keys lot.secret --hosts 1 --months all --out seal.keys");
    writeFileSync(join(folder, "node.pem"), key.export({ type: "pkcs8", format: "pem" }), { mode: 0o600 });
    writeFileSync(join(folder, "devices"), `${[...identityLines([{ name, nodeId }])].join("\n")}\n`);

    // The agent reads its time from a file, and each scrape moves it on by a second.
    const endAt = Number(epochEndAt(startEpoch));
    let nowAt = endAt - 6;
    const tick = () => replaceFileSync(join(folder, "now"), String(1000 * nowAt++));
    const clock = 'import fs from "node:fs"; Date.now = () => Number(fs.readFileSync("now", "utf8"));';
    writeFileSync(join(folder, "clock.mjs"), clock);
    tick();
    const exporter = await serve((_, response) => {
      tick();
      response.end(`DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{gpu="0",UUID="${name}"} ${400_000 * nowAt}\n`);
    });
    closing.add(exporter.close);
    await askChain(chain.url, "evm_mine", [endAt]);
    const flags = `agent --seal seal.keys --node-id 1 --lot-id 1 --devices devices --key pem:node.pem --data agent --chain-id ${deployment.chainId} --telemetry ${deployment.addresses.telemetry} --oracle ${urls.join()} --allow-private yes --exporter ${exporter.url} --interval-sec 1 --metrics-port 0`;
    const agent = startProcess(folder, { NODE_OPTIONS: "--import ./clock.mjs" }, flags.split(" "));
    closing.add(agent.stop);
    const found = (pattern: RegExp, read: () => Promise<string>) =>
      until(
        async () => pattern.exec(await read())?.[1],
        () => `${pattern.source}\n${agent.printed.said}`,
        { everyMs: 200 },
      );
    const metricsUrl = await agent.ready(/served at (\S+)\n/);
    await found(/(true)/, async () =>
      String(nowAt > endAt + 4 && !/^\w+unsent_readings\S* [1-9]/m.test(await textOf(fetch(metricsUrl)))),
    );
    await askChain(chain.url, "evm_mine", [endAt + 120]);
    const hash = await found(/"dataHash":"(\w+)"/, () => textOf(fetch(`${urls[0]}/v1/epochs/${startEpoch}`)));
    const published = await textOf(fetch(`${urls[0]}/v1/files/readings/${hash}`));
    expect(published, agent.printed.said).to.contain('"seal"');
    expect(published).to.not.match(/"energyEndMJ":"?[1-9]/);

    const energyMJ = /\b2000000\b/; // five seconds at 400 W
    const auditing = `audit --deployment deployment.json --rpc ${chain.url} --files ${urls[0]} --allow-private`;
    expect(agent.printed.said + (await run(auditing))).to.not.match(energyMJ);
    await run(
      `seal share --keys lot.secret --months 2026-01 --api ${urls[0]} --out auditor.keys --accept-other-tenants`,
    );
    await run(`${auditing} --viewing-key auditor.keys --opened opened.csv`);
    expect(readFileSync(join(folder, "opened.csv"), "utf8")).to.match(energyMJ);
  });

  it("have the meters of open ones in the main job, in bulk and live, and stay sealed after a restart", async () => {
    const start = (name: string, ...flags: string[]) =>
      startJob(
        readOptions(["--once", "--data", join(folder, name), "--port", "0", "--rpc-port", "0", ...flags]),
        () => undefined,
      );
    const run = async (name: string, ...flags: string[]) => {
      const first = await start(name, ...flags);
      await first.passInBulk(Number(epochEndAt(first.program.nextEpoch() + 2n))).finally(() => first.stop());
      const job = await start(name);
      closing.add(() => job.stop());
      await job.passHour();
      const { telemetry } = job.program.contracts;
      const events = await telemetry.queryFilter(telemetry.filters.Submitted());
      return { job, reports: events.map(({ args }) => reportFrom(args.report)) };
    };
    const [open, { job, reports }] = [await run("open"), await run("sealed", "--sealed")];
    expect(reports.map(({ meters }) => meters)).to.deep.equal(open.reports.map(({ meters }) => meters));
    for (const { dataHash } of reports)
      expect(
        (await textOf(fetch(`${job.program.apiUrl}/v1/files/readings/${dataHash}`))).match(/"seal"/g),
      ).to.have.length(8);
    const { differences, reportCount } = await audit({
      deployment: job.world.deployment,
      rpcUrl: job.chainUrl,
      sources: [join(job.folder, "files")],
      isPrivateAllowed: false,
      maxDifferences: 1,
      onProgress: () => undefined,
    });
    expect({ differences, reportCount }).to.deep.equal({ differences: [], reportCount: 4 });
  });
});
