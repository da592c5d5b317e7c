import { existsSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import pg from "pg";

import { hasFile, pathIn } from "../../../server/monitor/folder.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { Running } from "../../../world/launch.ts";
import { until } from "../../../world/until.ts";
import { needs } from "../../needs.ts";
import { reportOf, smallFleet, startMonitorWorld, type MonitorWorld } from "../../worlds/monitor.ts";
import { hasMetricsServer } from "../../worlds/prometheus.ts";

const START_AT = Date.UTC(2026, 1, 1) / 1000;

describe("a monitor on a machine that fails it", function () {
  this.timeout(900_000);
  let world: MonitorWorld;
  let folder: string;
  let nowAt: number;
  const inData = (...names: string[]) => join(pathIn(folder, "data"), ...names);
  const init = (flags: string) => world.run("init", "fleet", ...flags.split(" ")).output();
  const passTo = async (at: number) => {
    await world.scrape(smallFleet(), at + 150);
    world.setClock((nowAt = at + 150));
  };
  /** Skips the pauses after two failures, and expects an orderly end at the third. */
  const expectEnd = async (monitor: Running, warning: string) => {
    for (const count of [1, 2]) {
      await until(() => monitor.transcript().split(warning).length > count, monitor.transcript, { limitMs: 120_000 });
      world.setClock((nowAt += 120));
    }
    const { code, said } = await monitor.ended;
    expect(said).to.contain("the database has failed 3 times in a row");
    expect([code, existsSync(inData("postgres", "postmaster.pid"))]).to.deep.equal([1, false]);
  };

  before(async function () {
    needs(this, process.platform === "linux" && hasMetricsServer("prometheus"), "install Debian's prometheus");
    world = await startMonitorWorld(START_AT - HOUR_SEC, 120);
    folder = join(world.folder, "fleet");
    await passTo(START_AT);
    await init(`--prometheus ${world.prometheus.url} --port 0 --cost-per-gpu 30000 --commissioned 2025-02-01`);
  });
  after(() => (world as MonitorWorld | undefined)?.stop());

  it("refuses a taken port before it creates the record", async () => {
    await init(`--port ${new URL(world.prometheus.url).port}`);
    const { code, said } = await world.run("start", "fleet").ended;
    await init("--port 0");
    expect(said).to.match(/is in use.*monitor init/);
    expect([code, hasFile(folder, "deployment")]).to.deep.equal([1, false]);
  });

  it("ends if its database takes no new connection, and reports the hour after a restart", async () => {
    const monitor = await world.start("fleet");
    const memory = inData("postgres", "pg_dynshmem");
    for (const name of readdirSync(memory)) rmSync(join(memory, name));
    world.setClock((nowAt += 200));
    await expectEnd(monitor, "takes no connection");
    await passTo(START_AT + HOUR_SEC);
    const restarted = await world.start("fleet");
    expect(await reportOf(restarted, START_AT)).to.equal("24 of 24 GPUs");
    expect((await restarted.stop("SIGHUP")).code).to.equal(0);
  });

  it("ends if its database fails the hour's queries", async () => {
    const monitor = await world.start("fleet");
    const port = Number(readFileSync(inData("postgres", "postmaster.pid"), "utf8").split("\n")[3]);
    const password = readFileSync(inData("postgres.password"), "utf8");
    const client = new pg.Client({ host: "127.0.0.1", port, password, user: "rackbond", database: "postgres" });
    await client.connect();
    await client.query("alter schema public rename to lost").finally(() => client.end());
    await passTo(START_AT + 2 * HOUR_SEC);
    await expectEnd(monitor, "the hour stays open");
  });
});
