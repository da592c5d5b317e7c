import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";

import { expect } from "chai";

import { runGateway } from "../../../server/agent/gateway.ts";
import { startAgentHost } from "../../../server/agent/host.ts";
import type { NodeSettings } from "../../../server/agent/node.ts";
import { runAgent, type AgentSettings } from "../../../server/agent/run.ts";
import { checkSealing } from "../../../server/agent/sealing.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { keyFileText } from "../../../server/protocol/sealed/keyFile.ts";
import type { ViewingKeys } from "../../../server/protocol/sealed/keys.ts";
import { narrowKeys } from "../../../server/protocol/sealed/narrow.ts";
import { checkSeal, opened } from "../../../server/protocol/sealed/seal.ts";
import { canonicalDeviceName } from "../../../server/protocol/telemetry/identity.ts";
import { packSigned } from "../../../server/protocol/telemetry/packed.ts";
import { parseSent, type SignedReadingJson } from "../../../server/protocol/telemetry/reading.ts";
import { runHere } from "../../worlds/commands.ts";
import { AT, DOMAIN, EPOCH, KEY, NODE, UUIDS, newFolder, scrapeOf } from "../agent/bench.ts";
import { agentSettings, serve, until } from "../agent/places.ts";

const SECRET: ViewingKeys = new Map([["lot 7", `0x${"5e".repeat(32)}` as const]]);
const NODE_KEY = narrowKeys(SECRET, { lotId: 7n, nodeIds: [3n] });
const OPEN = { ...NODE, maxGapSec: 7200 };
const SEALED = { ...OPEN, sealKeys: NODE_KEY };
const [GPU_MJ, WALL_J, ACTIVE_MILLI_SEC] = [1_987_654_321n, 3_141_592n, 2_631_600n];
const ANSWERS = {
  yes: [200, { isAccepted: true, reason: null }],
  no: [200, { isAccepted: false, reason: "Faults is too old" }],
  old: [404, {}],
  down: [503, {}],
} as const;

const closing: (() => Promise<unknown>)[] = [];
/** The whole hours since the test's first epoch began. */
let hour = 0;
const clock = { nowMs: () => 1000 * (AT + 1 + 3600 * hour), tickMs: 2 };
const planted = (at = hour) => scrapeOf({ energyMJ: GPU_MJ * BigInt(at + 1), smActive: 0.731, powerW: "NaN" });
const faultOf = (work: Promise<unknown>) => work.then(() => "none", messageOf);
const textAt = async (url: string) => await (await fetch(url)).text();

async function served(answer: Parameters<typeof serve>[0]): Promise<string> {
  const { url, close } = await serve(answer);
  closing.push(close);
  return url;
}

async function oracleThatSays(says: keyof typeof ANSWERS) {
  const oracle = { says, came: [] as SignedReadingJson[], url: "" };
  oracle.url = await served((request, response) => {
    response.setHeader("date", new Date(clock.nowMs()).toUTCString());
    void buffer(request).then((body) => {
      const lines = body.toString().match(/.+/g) ?? [];
      oracle.came.push(...lines.map((line) => JSON.parse(line) as SignedReadingJson));
      const taken = [200, { results: lines.map(() => ({ status: 202 })) }] as const;
      const [status, json] = request.url === "/v1/sealing" ? ANSWERS[oracle.says] : taken;
      response.writeHead(status).end(JSON.stringify(json));
    });
  });
  return oracle;
}

async function start(folder: string, node: NodeSettings, oracles: { url: string }[], more?: Partial<AgentSettings>) {
  const lines: string[] = [];
  const exporters = [await served((_, response) => response.end(planted()))];
  const own = { node, exporters, oracles: oracles.map(({ url }) => url), log: (line: string) => lines.push(line) };
  const agent = await runAgent({ ...agentSettings(folder), intervalSec: 3600, ...own, ...more }, clock);
  closing.push(() => agent.stop());
  const metrics = () => textAt(`${agent.metricsUrl}/metrics`);
  const scraped = () =>
    until(async () => (await metrics()).includes(`timestamp_seconds ${clock.nowMs() / 1000}`), "a scrape");
  const pass = async (hourCount: number) => {
    await scraped();
    for (let count = 0; count < hourCount; count++) {
      hour++;
      await scraped();
    }
  };
  return { stop: () => agent.stop(), log: () => lines.join("\n"), metrics, pass };
}

/** Leaves a reading of each of these modes in a folder's spool, one for each hour. */
async function spooled(folder: string, ...modes: NodeSettings[]): Promise<void> {
  for (const node of modes) {
    const { hostname, sign } = agentSettings(folder);
    const host = startAgentHost({ folder, domain: DOMAIN, nodes: [{ ...node, hostname, sign }] });
    await host.take(hostname, BigInt(clock.nowMs() + 1000), planted());
    await host.closeEpoch(EPOCH + BigInt(hour++));
    await host.close();
  }
}

/** The planted figures that are in these readings, as JSON or packed, or in the text. */
function figuresIn(sent: readonly SignedReadingJson[], text = ""): bigint[] {
  const all = JSON.stringify(sent) + Buffer.concat(sent.flatMap(packSigned)).toString("hex") + text;
  const counters = sent
    .map((one) => opened(parseSent(one)))
    .flatMap(({ devices, itEnergy }) => [devices[0]!.energyEndMJ, itEnergy?.endMJ ?? WALL_J]);
  return [...counters, GPU_MJ, 2n * GPU_MJ, WALL_J, ACTIVE_MILLI_SEC].filter(
    (figure) => all.includes(String(figure)) || all.includes(figure.toString(16).padStart(8, "0")),
  );
}

function expectHidden(sent: SignedReadingJson, shown: string): void {
  checkSeal(parseSent(sent));
  const { energyStartMJ, energyEndMJ, smActiveMilliSec } = opened(parseSent(sent)).devices[0]!;
  expect([energyEndMJ - energyStartMJ, smActiveMilliSec]).to.deep.equal([GPU_MJ, ACTIVE_MILLI_SEC]);
  expect(figuresIn([sent], shown)).to.deep.equal([]);
  expect(shown).to.not.match(/[0-9a-f]{64}|dropped_samples_total\{/);
  expect(shown).to.match(/_journal_bytes 67108864$/m);
  for (const key of [...SECRET.values(), ...NODE_KEY.values()])
    expect(JSON.stringify(sent)).to.not.contain(key.slice(2));
}

describe("sealing in agent and gateway", () => {
  beforeEach(() => (hour = 0));
  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  it("keeps planted figures out of what an agent sends, logs and serves, and raises no alarm for zeros", async () => {
    const oracle = await oracleThatSays("yes");
    const url = await served((_, response) => response.end(`wall ${hour < 3 ? WALL_J * BigInt(hour + 1) : -WALL_J}\n`));
    const agent = await start(newFolder(), SEALED, [oracle], { wall: { url, metric: "wall" } });
    await agent.pass(2);
    await until(() => oracle.came.length === 2, "a whole hour's reading");
    expect(opened(parseSent(oracle.came[1]!)).itEnergy).to.not.equal(null);
    expect(agent.log()).to.not.contain("wall meter");
    await agent.pass(1);
    expect(agent.log()).to.contain("cannot read the wall meter");
    expectHidden(oracle.came[1]!, `${agent.log()}\n${await agent.metrics()}`);
  });

  it("does the same in a gateway, whose open host shows them", async () => {
    const oracle = await oracleThatSays("yes");
    const { sign, ...settings } = agentSettings(newFolder());
    const lines: string[] = [];
    const nodes = [
      { ...OPEN, sign, hostname: "a", lotHostCount: 8, sealKeys: SECRET },
      { ...OPEN, sign, hostname: "b", lotHostCount: 8, nodeId: 4n, isOpen: true },
    ];
    const labels = { host: ["instance"] };
    const own = { nodes, labels, listen: settings.metrics, token: "word", oracles: [oracle.url] };
    let nowMs = clock.nowMs() + 3_598_000;
    const gateway = await runGateway(
      { ...settings, ...own, log: (line) => lines.push(line) },
      { ...clock, nowMs: () => nowMs },
    );
    closing.push(() => gateway.stop());
    for (const [at, sec] of [0, 3600, 3601].entries())
      for (const { hostname } of nodes)
        await fetch(`${gateway.url}/api/v1/exposition/${hostname}?at=${1000 * (AT + sec)}`, {
          method: "POST",
          headers: { authorization: "Bearer word" },
          body: planted(at),
        });
    nowMs += 1_900_000;
    await until(() => oracle.came.length === 2, "both readings");
    expectHidden(oracle.came[0]!, `${lines.join("\n")}\n${await textAt(`${gateway.url}/metrics`)}`);
    expect(figuresIn(oracle.came.slice(1))).to.include.members([GPU_MJ, ACTIVE_MILLI_SEC]);
    expect(lines[0]).to.contain("1 of 8 hosts sealed here; warning: fewer than 8");
  });

  it("refuses to begin if one oracle says no or is older, and leaves the folder usable", async () => {
    const [folder, yes] = [newFolder(), await oracleThatSays("yes")];
    expect(await faultOf(start(folder, SEALED, [yes, await oracleThatSays("no")]))).to.contain("Faults is too old");
    expect(await faultOf(start(folder, SEALED, [yes, await oracleThatSays("old")]))).to.contain("does not know sealed");
    await start(folder, OPEN, [yes]);
  });

  it("meters while an oracle is away, and sends it sealed readings only after a yes", async () => {
    const [yes, late] = [await oracleThatSays("yes"), await oracleThatSays("down")];
    const agent = await start(newFolder(), SEALED, [yes, late]);
    await agent.pass(2);
    await until(() => yes.came.length > 0 && agent.log().includes("neither yes nor no"), "a try");
    late.says = "old";
    await until(() => agent.log().includes("does not know sealed"), "the reason");
    expect(late.came).to.deep.equal([]);
    late.says = "yes";
    await until(() => late.came.length > 0, "the reading");
    expect(late.came[0]).to.deep.equal(yes.came[0]);
  });

  it("starts again unless all oracles say no, and stops sealing only when it is told to", async () => {
    const [folder, yes, no] = [newFolder(), await oracleThatSays("yes"), await oracleThatSays("no")];
    const first = await start(folder, SEALED, [yes]);
    await first.pass(1);
    await until(() => yes.came.length > 0, "the last hour's reading");
    await first.stop();
    await (await start(folder, SEALED, [yes, no])).stop();
    expect(await faultOf(start(folder, SEALED, [no]))).to.contain("cannot seal");
    expect(await faultOf(start(folder, OPEN, [yes]))).to.contain("were sealed until now");
    const ended = await start(folder, { ...OPEN, isOpen: true }, [yes]);
    expect(ended.log()).to.contain("sealing has ended");
    await ended.stop();
    await start(folder, OPEN, [yes]);
  });

  it("does not publish a past hour that it measured under seal", async () => {
    const folder = newFolder();
    const agent = await start(folder, SEALED, [await oracleThatSays("yes")]);
    await agent.pass(0);
    await agent.stop();
    hour += 5;
    expect(await faultOf(start(folder, { ...OPEN, isOpen: true }, []))).to.include("measured under seal");
  });

  for (const [mode, other] of Object.entries({ sealed: { sealKeys: SECRET }, open: { isOpen: true } }))
    it(`remembers a sealed host that is left out of a run of ${mode} hosts`, async () => {
      const folder = newFolder();
      for (const node of [SEALED, { ...OPEN, nodeId: 4n, ...other }]) await (await start(folder, node, [])).stop();
      hour += 5;
      expect(await faultOf(start(folder, { ...OPEN, isOpen: true }, []))).to.include("measured under seal");
    });

  it("says that open readings are still in the spool", async () => {
    const folder = newFolder();
    await spooled(folder, OPEN, OPEN, SEALED);
    expect((await start(folder, SEALED, [])).log()).to.contain("still sent open (2)");
  });

  it("lets open readings pass a sealed one that an oracle cannot take, once sealing has ended", async () => {
    const [folder, old] = [newFolder(), await oracleThatSays("old")];
    await spooled(folder, OPEN, SEALED, OPEN);
    await start(folder, { ...OPEN, isOpen: true }, [old]);
    await until(() => old.came.length >= 2, "the open readings");
    expect(old.came.map(({ reading }) => reading.sequenceIndex)).to.deep.equal(["0", "2"]);
    expect(readdirSync(join(folder, "sent", "rejected"))).to.have.length(1);
  });

  it("seals hours with the widest counters, also after a gap of centuries", async () => {
    const { folder, hostname, sign } = agentSettings(newFolder());
    const host = startAgentHost({ folder, domain: DOMAIN, nodes: [{ ...SEALED, hostname, sign }] });
    closing.push(() => host.close());
    for (const [hours, energyMJ] of [
      [0n, 1n],
      [1n, 2n ** 62n],
      [2_000_000n, 2n ** 64n - 2n],
    ] as const)
      await host.take(
        hostname,
        (EPOCH + hours) * 3_600_000n + 1n,
        scrapeOf({ energyMJ, powerW: 9999, smActive: 1 }),
        energyMJ,
      );
    const readings = await host.closeEpoch(EPOCH + 2_000_000n);
    expect(readings.length).to.be.greaterThan(1);
    for (const sent of readings) checkSeal(parseSent(sent));
  });

  it("checks keys, oracles and the lot's size, and changes nothing", async () => {
    const [settings, { url }] = [agentSettings(newFolder()), await oracleThatSays("yes")];
    const check = (node: Partial<NodeSettings>, oracle = url) =>
      checkSealing({ ...settings, oracles: [oracle], nodes: [{ ...SEALED, ...node }] }).catch(messageOf);
    expect(await check({ lotHostCount: 8 })).to.match(/^every oracle .* sealed here$/);
    expect(await check({ lotHostCount: 7 })).to.contain("hide little");
    expect(await check({ nodeId: 4n })).to.contain("has no key of lot 7 node 4");
    const sealKeys = narrowKeys(SECRET, { lotId: 7n, nodeIds: [3n], months: ["2025-11"] });
    expect(await check({ sealKeys })).to.contain("would run out");
    expect(await check({}, (await oracleThatSays("down")).url)).to.contain("has not said");
    expect(existsSync(join(settings.folder, "sealed"))).to.equal(false);
  });

  it("takes the file from a flag, a variable or the gateway's settings", async () => {
    const [folder, { url }] = [newFolder(), await oracleThatSays("no")];
    const write = (name: string, text: string | Buffer) => writeFileSync(join(folder, name), text, { mode: 0o600 });
    write("secret", keyFileText(SECRET));
    write("node.pem", KEY.export({ type: "pkcs8", format: "pem" }));
    write("lot", UUIDS.map((uuid, i) => `{"name":"${canonicalDeviceName(uuid)}","nodeId":"${3 + i}"}\n`).join(""));
    const [telemetry, key] = [`0x${"11".repeat(20)}`, "pem:node.pem"];
    const flags = `agent --node-id 3 --lot-id 7 --devices lot --chain-id 1 --telemetry ${telemetry} --key ${key} --oracle ${url} --exporter ${url} --allow-private yes`;
    expect((await runHere(folder, { RACKBOND_AGENT_SEAL: "secret" }, flags.split(" "))).said).to.contain("too old");

    const gateway = async (top: object, second: object, ...args: string[]) => {
      const host = { hostname: "a", nodeId: 3, lotId: 7, key, devices: "lot", allocation: "pod" };
      const hosts = [host, { ...host, hostname: "b", nodeId: 4, lotId: 8, ...second }];
      const listen = { host: "127.0.0.1", port: 0 };
      write(
        "g.json",
        JSON.stringify({ chainId: 1, telemetry, oracles: [url], allowPrivate: true, listen, hosts, ...top }),
      );
      return (await runHere(folder, {}, ["gateway", "--config", "g.json", ...args])).said;
    };
    expect(await gateway({}, {}, "--seal", "secret")).to.match(/no key of lot 8 node 4.*"seal": false/);
    expect(await gateway({ sealFile: "secret" }, { seal: false })).to.contain("too old");
  });
});
