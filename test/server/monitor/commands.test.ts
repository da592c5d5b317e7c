import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text as bodyOf } from "node:stream/consumers";

import { expect } from "chai";
import { ZeroAddress } from "ethers";

import { declarationsOf, loansAt } from "../../../server/monitor/declarations.ts";
import { mergedFleet } from "../../../server/monitor/fleet.ts";
import { clockAt, fleetOf } from "../../../server/monitor/folder.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import { needs } from "../../needs.ts";
import { runHere } from "../../worlds/commands.ts";
import { H100, smallFleet, startMonitorWorld, type MonitorWorld } from "../../worlds/monitor.ts";
import { hasMetricsServer } from "../../worlds/prometheus.ts";

describe("a monitor's folder", function () {
  this.timeout(120_000);
  let world: MonitorWorld | undefined;
  const path = (name: string) => join(world!.folder, name);
  const text = (name: string) => readFileSync(path(name), "utf8");
  const run = (...args: string[]) => runHere(world!.folder, {}, ["monitor", ...args]);
  const init = (name: string, ...flags: string[]) => run("init", name, "--prometheus", world!.prometheus.url, ...flags);

  before(async function () {
    needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
    world = await startMonitorWorld(clockAt() - 1800);
    const others = [
      { index: 30, hostname: "train-0", model: "NVIDIA DGX Display" },
      { index: 31, hostname: "untried", model: "NVIDIA Z900" },
    ];
    await world.scrape([...smallFleet(), ...others], clockAt() - 120);
  });
  after(() => world?.stop());

  it("lists each host with whole GPUs, shows the unsigned use, and does not start without costs", async () => {
    const { out } = await init("first");
    expect(out)
      .to.contain("unsigned")
      .and.to.match(/16 × NVIDIA H100 80GB HBM3 in 2 hosts: mean power \d{3} W, activity \d\d %/);
    expect(out).to.contain("is a display adapter");
    expect(text("first/hosts.csv")).to.contain(
      `h4,train-1,${H100},8,700,,,yes,,,\r\nh5,untried,NVIDIA Z900,1,,,,yes,,,\r\n`,
    );
    expect(statSync(path("first/secret")).mode & 0o077).to.equal(0);
    expect((await run("start", "first")).said).to.contain("hosts.csv:2: cost_per_gpu is empty");
  });

  it("shows what will be pledged, and keeps the terms of two lenders apart", async () => {
    const filling = ["--cost-per-gpu", "¥4,500,000", "--commissioned", "2025-03-01", "--watts", "400"];
    expect((await init("two", "--cost-per-gpu", "0.5")).said).to.contain("the price of one GPU, such as");
    expect((await init("two", ...filling)).said).to.contain("It names JPY");
    expect((await init("two", ...filling, "--currency", "jpy", "--lender", "Alpha")).out).to.contain(
      "pledges to Alpha (loan-1): 25 GPUs in 5 hosts, at a cost of 112,500,000 JPY",
    );
    for (const name of ["Beta", "BETA "]) await init("two", "--add-lender", name, "--advance-rate", "50");
    expect((await run("debt", "two", "1000")).said).to.contain("--loan: Alpha (loan-1), Beta (loan-2)");
    await run("debt", "two", "$1.5m", "--loan", "beta");
    expect(
      loansAt(declarationsOf(path("two"))).map((one) => [one.currency, one.advanceRate, one.debtCents]),
    ).to.deep.equal([
      ["JPY", undefined, undefined],
      ["USD", "50", "150000000"],
    ]);
  });

  it("opens the settings of a monitor that stored the allocation exported_pod", async () => {
    await init("earlier");
    writeFileSync(path("earlier/monitor.json"), text("earlier/monitor.json").replace('"pod"', '"exported_pod"'));
    expect(text("earlier/monitor.json")).to.contain("exported_pod");
    expect((await init("earlier")).code).to.equal(0);
  });

  it("names a setting that it does not know, without its value", async () => {
    await init("unknown");
    writeFileSync(path("unknown/monitor.json"), text("unknown/monitor.json").replace("{", '{"password":"made-up",'));
    expect((await init("unknown")).said)
      .to.match(/password is not a known field.+passwordFile/)
      .and.not.contain("made-up");
  });

  it("keeps entries, deleted rows, terms and the secret when init finds a new host", async () => {
    await init("grown", "--cost-per-gpu", "$30k", "--commissioned", "1 Mar 2025", "--watts", "400", "--lender", "Bank");
    writeFileSync(path("grown/hosts.csv"), text("grown/hosts.csv").replace(/h2,.*\r\n/, ""));
    const [list, terms] = [text("grown/hosts.csv"), text("grown/record/terms.json") + text("grown/secret")];
    await world!.scrape([{ index: 40, hostname: "z-added", model: H100 }], clockAt());
    expect((await run("init", "grown", "--cost-per-gpu", "25000")).out).to.contain("h2 (infer-1)");
    expect(text("grown/hosts.csv")).to.equal(`${list}h6,z-added,${H100},1,700,25000,,yes,,,\r\n`);
    expect(text("grown/record/terms.json") + text("grown/secret")).to.equal(terms);
  });

  it("gets no row for a renamed host, nor for a GPU that may be a replacement", async () => {
    await init("swapped");
    const host = fleetOf(path("swapped"))[0]!;
    const found = [...host.uuids.slice(1), "SPARE"].map((uuid) => ({ uuid, hostname: "renamed", model: host.model }));
    const swaps: string[] = [];
    const fleet = mergedFleet([host], found, new Map(), (gone, { uuid }) => swaps.push(gone, uuid), new Set([host.id]));
    expect([fleet, swaps]).to.deep.equal([[{ ...host, hostname: "renamed" }], [host.uuids[0], "SPARE"]]);
  });

  it("gets a row for the successor of a whole host, and keeps a host's name if one GPU moves", async () => {
    await init("sold");
    const host = fleetOf(path("sold"))[0]!;
    const merged = (change: (uuid: string, at: number) => object) =>
      mergedFleet(
        [host],
        host.uuids.map((uuid, at) => ({ ...host, uuid, ...change(uuid, at) })),
        new Map(),
        () => undefined,
        new Set(),
      );
    expect(merged((uuid) => ({ uuid: `${uuid}2` }))).to.have.length(2);
    expect(merged((_, at) => (at === 0 ? { hostname: "other" } : {}))).to.deep.equal([host]);
  });

  it("is not made if Prometheus fails or scrapes too rarely, nor over other files", async () => {
    expect((await run("init", "none", "--prometheus", `${world!.prometheus.url}/wrong`)).said).to.contain(
      "path prefix",
    );
    expect((await init("none", "--max-gap-sec", "60")).said).to.contain("above its scrape interval");
    expect(existsSync(path("none"))).to.equal(false);
    mkdirSync(path("taken/data"), { recursive: true });
    expect((await init("taken")).said).to.contain("name a new folder");
  });

  it("is made if Prometheus refuses to list a whole day's GPUs at once, and says what is unknown", async () => {
    const answerTo = async (url: string, body: URLSearchParams) =>
      body.has("step") && body.get("query")!.startsWith("group by")
        ? Response.json({ status: "error", error: "the query hit the max number of chunks limit" }, { status: 422 })
        : await fetch(world!.prometheus.url + url, { method: "POST", body });
    const limited = createServer((request, response) => {
      void bodyOf(request)
        .then((body) => answerTo(request.url!, new URLSearchParams(body)))
        .then(async (answer) => response.writeHead(answer.status).end(await answer.text()));
    });
    await once(limited.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(limited.address() as AddressInfo).port}`;
    const { code, out } = await run("init", "limited", "--prometheus", url).finally(() => limited.close());
    expect(code).to.equal(0);
    expect(out).to.match(/unknown whether the last day had GPUs that are silent now: .*chunks limit/);
    expect(text("limited/hosts.csv")).to.contain("train-1");
  });

  it("has a unit in which its name stays text", async () => {
    await init('a "b" 5%h $HOME\nUser=x');
    expect(text('a "b" 5%h $HOME\nUser=x/rackbond-monitor.service')).to.contain(
      String.raw`/a \"b\" 5%%h $$HOME\nUser=x"`,
    );
  });

  it("is restored only from a whole backup, and never over another folder", async () => {
    await init("kept");
    const addresses = Object.fromEntries(
      ["asset", "rateModel", ...SYSTEM_CONTRACTS].map((name) => [name, ZeroAddress]),
    );
    const deployment = { id: randomUUID(), chainId: 1, startBlock: 0, addresses, facilities: [], indexFeeds: [] };
    writeFileSync(path("kept/record/deployment.json"), JSON.stringify(deployment));
    await run("backup", "kept", "backup");
    await run("restore", "backup", "restored");
    expect(text("restored/secret")).to.equal(text("kept/secret"));
    expect(text("restored/rackbond-monitor.service")).to.contain('/restored"');
    expect((await run("restore", "backup", "kept")).said).to.contain("must be a new folder");
    await run("export", "kept", "copy");
    expect((await run("restore", "copy", "other")).said).to.contain("was not made by rackbond monitor backup");
    writeFileSync(path("backup/fleet.json"), "[]");
    expect((await run("restore", "backup", "other")).said).to.contain("has lost or changed fleet.json");
    expect(existsSync(path("other"))).to.equal(false);
  });
});
