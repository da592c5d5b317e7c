import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { needs } from "../../needs.ts";
import { fileWith } from "../../server/model/deal/files.ts";
import { smallFleet, startMonitorWorld, type MonitorWorld } from "../../worlds/monitor.ts";
import { hasMetricsServer } from "../../worlds/prometheus.ts";

/** February begins with hour 0. */
const at = (hour: number) => Date.UTC(2026, 1, 1) / 1000 + hour * HOUR_SEC;
const TERMS = "--port 0 --cost-per-gpu 30000 --commissioned 2025-02-01 --debt 130000 --as-of 2026-01-31".split(" ");
const DEAL = fileWith({
  start: "2026-01-01",
  termMonths: 24,
  ownership: "loan",
  operatingCosts: {},
  lot: { model: "H100", cost: "240k", ageMonths: 11, lease: { gpuHourRate: "2.50" } },
  senior: { principal: "120k" },
});

describe("a monitor with a deal file", function () {
  this.timeout(900_000);
  let world: MonitorWorld;
  const path = (name: string) => join(world.folder, name);

  before(async function () {
    needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
    world = await startMonitorWorld(at(-24), 120);
  });
  after(() => (world as MonitorWorld | undefined)?.stop());

  it("saves the plan page with the month, and audits it without the file", async () => {
    await world.scrape(smallFleet().slice(0, 8), at(30) + 300);
    world.setClock(at(30) + 300);
    const init = () =>
      world.run("init", "fleet", "--prometheus", world.prometheus.url, ...TERMS, "--deal", "deal.json");
    writeFileSync(path("deal.json"), JSON.stringify({ ...DEAL, termMonths: -1 }));
    expect((await init().ended).said).to.contain("/termMonths");
    expect(existsSync(path("fleet"))).to.equal(false);
    writeFileSync(path("deal.json"), JSON.stringify(DEAL));
    expect(await init().output()).to.contain("The plan is for 8 × NVIDIA H100");
    rmSync(path("deal.json"));
    const monitor = await world.start("fleet");
    await monitor.ready(/saved the collateral report in (.+)/);
    await monitor.stop();

    const saved = (name: string) => path(`fleet/reports/2026-01/${name}`);
    const loss = readFileSync(saved("plan-loss.csv"), "utf8");
    // Six of the eight GPUs have a workload. A sale brings 240,000 × 62.5 % × 65 %, or 97,500.
    expect(readFileSync(saved("plan-cover.csv"), "utf8")).to.match(/Use \(%\),90[.0]*,(75|74\.9)/);
    expect(loss).to.contain("Loss,22500,32500,");
    await world.run("init", "fleet", "--deal", "none").output();
    await world.run("audit", "fleet").output();
    writeFileSync(saved("plan-loss.csv"), loss.replace("32500", "0"));
    const audit = world.run("audit", "fleet");
    expect((await audit.ended).code).to.equal(1);
    expect(audit.transcript()).to.contain("plan-loss.csv differs");
  });
});
