import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

import { expect } from "chai";

import { agentCommand } from "../../../server/cli/agent/command.ts";
import { AGENT_SETTINGS, AGENT_UNIT, agentEnvironment } from "../../../server/protocol/agentSettings.ts";
import { canonicalDeviceName } from "../../../server/protocol/telemetry/identity.ts";
import { launch } from "../../../world/launch.ts";
import { UUIDS, newFolder } from "./bench.ts";
import { exporterText, serve, startOracle, until } from "./places.ts";

const closing: (() => Promise<unknown>)[] = [];
const fetchText = async (url: string) => await (await fetch(url)).text();

describe("rackbond agent", () => {
  const command = fileURLToPath(new URL("../../../server/cli/rackbond.ts", import.meta.url));
  const TELEMETRY = `0x${"11".repeat(20)}`;

  async function place() {
    const folder = newFolder();
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
    const pem = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
    writeFileSync(join(folder, "node.pem"), pem, { mode: 0o600 });
    const lines = UUIDS.map((uuid) => JSON.stringify({ name: canonicalDeviceName(uuid), nodeId: "3" }));
    writeFileSync(join(folder, "identities.ndjson"), `${lines.join("\n")}\n`);
    const exporter = await serve((_, response) => response.end(exporterText(Date.now())));
    const oracle = await startOracle(() => "take");
    closing.push(exporter.close, oracle.close);
    const env = {
      RACKBOND_AGENT_EXPORTER: exporter.url,
      RACKBOND_AGENT_ORACLE: oracle.url,
      RACKBOND_AGENT_NODE_ID: "3",
      RACKBOND_AGENT_LOT_ID: "7",
      RACKBOND_AGENT_CHAIN_ID: "31337",
      RACKBOND_AGENT_TELEMETRY: TELEMETRY,
      RACKBOND_AGENT_DEVICES: join(folder, "identities.ndjson"),
      RACKBOND_AGENT_KEY: `pem:${join(folder, "node.pem")}`,
      RACKBOND_AGENT_DATA: join(folder, "data"),
      RACKBOND_AGENT_METRICS_PORT: "0",
      RACKBOND_AGENT_INTERVAL_SEC: "1",
    };
    return { folder, pem, oracle, env, key: createPrivateKey(pem) };
  }

  function start(env: Record<string, string>, ...args: string[]) {
    const agent = launch([process.execPath, command, "agent", ...args], { variables: env });
    closing.push(() => agent.stop("SIGKILL"));
    return agent;
  }

  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  it("runs by its environment, refuses a second one on its folder, ends on SIGTERM, and shows no key", async function () {
    const { env, pem, folder, oracle, key } = await place();
    const { child, transcript, ready, stop } = start(env, "--allow-private", "yes");
    const url = await ready(/served at (\S+)\/metrics/);
    await until(async () => (await fetch(`${url}/healthz`)).status === 200, "a scrape");
    const metrics = await fetchText(`${url}/metrics`);
    expect(metrics).to.match(/scrapes_total\{result="taken"\} [1-9]/);
    const second = start(env, "--allow-private", "yes");
    await second.ended;
    expect([second.child.exitCode, second.transcript()]).to.deep.equal([
      1,
      `rackbond: the agent's folder ${env.RACKBOND_AGENT_DATA} is in use by process ${child.pid}; stop that process, or choose another folder with --data\n`,
    ]);
    // The current hour is not over, so it is not closed. An earlier hour in the journal would be.
    expect(oracle.taken.size).to.equal(0);
    expect((await stop()).code).to.equal(0);
    expect(existsSync(join(folder, "data", "agent.lock"))).to.equal(false);
    const d = key.export({ format: "jwk" }).d!;
    for (const secret of [d, Buffer.from(d, "base64url").toString("hex"), pem.split("\n")[1]!])
      expect(transcript() + metrics).to.not.contain(secret);
  });

  it("refuses a wall meter without a unit at its first start, and not once it has run", async () => {
    const { env } = await place();
    const meter = await serve((_, response) => response.end("pdu_power 850\n"));
    closing.push(meter.close);
    const bare = { ...env, RACKBOND_AGENT_WALL_URL: meter.url, RACKBOND_AGENT_WALL_METRIC: "pdu_power" };
    const first = start(bare, "--allow-private", "yes");
    await until(() => first.child.exitCode !== null || first.transcript().includes("served at"), "the first start");
    await first.stop();
    expect(first.transcript()).to.match(/names no unit.*--wall-unit/);
    expect([first.child.exitCode, existsSync(env.RACKBOND_AGENT_DATA)]).to.deep.equal([2, false]);
    for (const flags of [["--wall-unit", "J"], []]) {
      const { ready, stop, transcript } = start(bare, "--allow-private", "yes", ...flags);
      await ready(/served at (\S+)\/metrics/);
      expect(transcript().includes("counts as joules")).to.equal(flags.length === 0);
      await stop();
    }
  });

  it("refuses wrong settings before it does anything, by their names", async function () {
    const { env } = await place();
    // Without a key the agent cannot start, so it asks no other machine even if it accepts the address.
    const keyless = { RACKBOND_AGENT_KEY: "pem:missing.pem" };
    const wrong: [Record<string, string>, string][] = [
      [{ RACKBOND_AGENT_INTERVAL_SEC: "0" }, "RACKBOND_AGENT_INTERVAL_SEC"],
      [{ ...keyless, RACKBOND_AGENT_EXPORTER: "http://192.0.2.1/metrics" }, "RACKBOND_AGENT_EXPORTER"],
      [{ RACKBOND_AGENT_WALL_URL: "http://127.0.0.1/" }, "RACKBOND_AGENT_WALL_METRIC"],
      [{ RACKBOND_AGENT_EXPORTER_USER: "a" }, "RACKBOND_AGENT_EXPORTER_PASSWORD_FILE"],
      [{ RACKBOND_AGENT_NODE_ID: "gpu-a-01" }, "RACKBOND_AGENT_NODE_ID"],
      [{ ...keyless, RACKBOND_AGENT_EXPORTER: "http://exporter.example:9400/metrics" }, "set --exporter-http yes"],
      [
        { RACKBOND_AGENT_EXPORTER_HTTP: "yes", RACKBOND_AGENT_EXPORTER_TOKEN_FILE: "token" },
        "RACKBOND_AGENT_EXPORTER_HTTP",
      ],
    ];
    const ends = wrong.map(async ([changed, name]) => {
      const { child, transcript, ended } = start({ ...env, ...changed });
      await ended;
      expect([child.exitCode, transcript()], name).to.satisfy(
        ([code, text]: [number, string]) => code === 2 && text.includes(name),
      );
    });
    await Promise.all(ends);
    expect(existsSync(env.RACKBOND_AGENT_DATA)).to.equal(false);
  });

  it("is set up by an environment file that says what differs from the defaults, and nothing ambiguous", () => {
    const must = {
      nodeId: "3",
      lotId: "7",
      chainId: "31337",
      telemetry: TELEMETRY,
      key: "pem:/etc/rackbond/node.pem",
      devices: "/etc/rackbond/identities.ndjson",
      oracle: "https://a.example/,https://b.example/",
    };
    const text = agentEnvironment({
      ...must,
      allocation: "dedicated",
      interval: "15",
      intervalSec: "15",
    } as typeof must);
    expect(text.trimEnd().split("\n")).to.deep.equal([
      "RACKBOND_AGENT_NODE_ID=3",
      "RACKBOND_AGENT_LOT_ID=7",
      "RACKBOND_AGENT_DEVICES=/etc/rackbond/identities.ndjson",
      "RACKBOND_AGENT_CHAIN_ID=31337",
      `RACKBOND_AGENT_TELEMETRY=${TELEMETRY}`,
      "RACKBOND_AGENT_KEY=pem:/etc/rackbond/node.pem",
      "RACKBOND_AGENT_ORACLE=https://a.example/,https://b.example/",
      "RACKBOND_AGENT_ALLOCATION=dedicated",
    ]);
    expect(() => agentEnvironment({ ...must, nodeId: "" })).to.throw("Agent_SettingMissing");
    for (const value of ["a b", "a\nb", 'a"b', "a#b", "$HOME", "a\\b"])
      expect(() => agentEnvironment({ ...must, data: value }), value).to.throw("Agent_SettingNotPlain");
    const shipped = new URL("../../../packages/agent/rackbond-agent.service", import.meta.url);
    expect(readFileSync(shipped, "utf8")).to.equal(AGENT_UNIT);
  });

  it("names every setting in its help, and every metric in the manual", () => {
    const page = readFileSync(new URL("../../../docs/reference/routes.md", import.meta.url), "utf8");
    const help = agentCommand().helpInformation();
    for (const { flag, env } of Object.values(AGENT_SETTINGS)) {
      expect(help).to.contain(flag.split(" ")[0]);
      expect(help).to.contain(env);
    }
    const source = readFileSync(new URL("../../../server/agent/metrics.ts", import.meta.url), "utf8");
    const names = [...source.matchAll(/(?:gauge|counter)\("(\w+)"/g)].map((match) => `rackbond_agent_${match[1]}`);
    expect(names.length).to.be.greaterThan(10);
    for (const name of names) expect(page).to.contain(name);
  });
});
