import { mkdirSync, readFileSync, rmdirSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { needs } from "../../needs.ts";
import { H100, reportOf, startMonitorWorld, uuidOf, type MonitorWorld } from "../../worlds/monitor.ts";
import { hasMetricsServer } from "../../worlds/prometheus.ts";

// Hours that a monitor records long after they ended. Each test goes on from the one before.

/** February begins with hour 0. */
const at = (hour: number) => Date.UTC(2026, 1, 1) / 1000 + hour * HOUR_SEC;
const gpusOf = (...indexes: number[]) =>
  indexes.map((index) => ({ index, hostname: `host-${index % 10}`, model: H100 }));
const TERMS = ["--cost-per-gpu", "30000", "--commissioned", "2025-02-01"];

describe("a monitor with a backlog", function () {
  this.timeout(1_800_000);
  let world: MonitorWorld;
  let monitor: Awaited<ReturnType<MonitorWorld["start"]>>;
  const logged = (line: RegExp) => monitor.ready(line, 600_000);
  const availabilityIn = (report: string) => Number(/Availability: ([\d.]+)/.exec(report)![1]);
  const passTo = async (hour: number, ...indexes: number[]) => {
    await world.scrape(gpusOf(...indexes), at(hour) + 300);
    world.setClock(at(hour) + 300);
  };

  before(async function () {
    needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
    world = await startMonitorWorld(at(-96), 120);
  });
  after(() => (world as MonitorWorld | undefined)?.stop());

  it("imports the stored days across a kill, and at once saves the month that has ended", async () => {
    // For 14 hours, every scrape of the first host fails. The second host comes later.
    await world.scrape(gpusOf(0), at(-90));
    const samples = Array.from({ length: 14 * 60 }, (_, minute): [number, number] => [
      0,
      (at(-90) + 60 * minute) * 1000,
    ]);
    await world.prometheus.writeSeries([{ labels: { Hostname: "host-0", __name__: "up" }, samples }]);
    await world.scrape([], at(-76));
    await world.scrape(gpusOf(0), at(-44));
    await passTo(30, 0, 1);
    const init = await world
      .run("init", "fleet", "--prometheus", world.prometheus.url, "--port", "0", ...TERMS)
      .output();
    expect(init).to.match(/Availability that would be signed.*100\.00 %/);
    monitor = await world.start("fleet");
    await logged(/imported (\d+) of 126 hours; about \d+ minutes? to go/);
    await monitor.stop("SIGKILL");
    monitor = await world.start("fleet");
    const command = await logged(/for its report, run: .*rackbond monitor (.+)\n/);
    await logged(/saved the collateral report in (.+)/);
    const january = readFileSync(join(world.folder, "fleet/reports/2026-01/summary.txt"), "utf8");
    // January has 96 + 44 GPU-hours, and February adds 60.
    expect(availabilityIn(january)).to.be.within(89.98, 90.02);
    expect(january).to.contain("eligible collateral 48,000.00").and.to.contain("imported");
    expect(availabilityIn(await world.run(...command.split(" ")).output())).to.be.within(92.98, 93.02);
  });

  it("is not ready while it cannot write, and says why", async () => {
    expect((await fetch(`${monitor.url}/ready`)).status).to.equal(200);
    const { closeIndex } = JSON.parse(readFileSync(join(world.folder, "fleet/spool/state.json"), "utf8")) as {
      closeIndex: number;
    };
    const obstacle = join(world.folder, `fleet/spool/readings-${String(closeIndex + 1).padStart(8, "0")}.ndjson.new`);
    mkdirSync(obstacle);
    await passTo(32, 0, 1);
    await logged(/the hour stays open: (.+)/);
    const answer = await fetch(`${monitor.url}/ready`);
    expect(answer.status).to.equal(503);
    expect(await answer.text()).to.match(/since 2026-02-02 06:00 UTC.*EISDIR/);
    rmdirSync(obstacle);
    await passTo(33, 0, 1);
    expect(await reportOf(monitor, at(32))).to.equal("2 of 2 GPUs");
    expect((await fetch(`${monitor.url}/ready`)).status).to.equal(200);
  });

  it("loses no hour and adds no downtime when the fleet changes while it is off for a week", async () => {
    await monitor.stop();
    await world.scrape(gpusOf(0, 1), at(130));
    await passTo(130, 0, 11);
    await world.run("replace", "fleet", "--old", uuidOf(1), "--new", uuidOf(11)).output();
    await world.scrape(gpusOf(0, 11), at(210));
    await passTo(210, 0, 11, 2);
    await world.run("init", "fleet", ...TERMS).output();
    monitor = await world.start("fleet");
    for (let hour = 33; hour < 210; hour++) expect(await reportOf(monitor, at(hour))).to.equal("2 of 2 GPUs");
    await passTo(211, 0, 11, 2);
    expect(await reportOf(monitor, at(210))).to.equal("3 of 3 GPUs");
    const report = await world.run("report", "fleet", "--out", "february").output();
    expect(availabilityIn(report)).to.equal(100);
    expect(report).to.contain("211 observed, 0 unobserved");
  });

  it("passes over hours that Prometheus no longer has, and leaves a record that passes its audit", async () => {
    await world.scrape([], at(300));
    await passTo(301, 0, 11, 2);
    expect(await reportOf(monitor, at(299))).to.equal("unobserved");
    expect(await reportOf(monitor, at(300))).to.equal("3 of 3 GPUs");
    expect(await world.run("audit", "fleet").output()).to.contain("No differences");
  });
});
