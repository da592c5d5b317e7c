import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { isAlive } from "../../world/chain.ts";
import { launch, type LaunchOptions } from "../../world/launch.ts";
import { until } from "../../world/until.ts";

const node = (script: string, options?: LaunchOptions) => launch([process.execPath, "-e", script], options);
const STAY = "setTimeout(() => {}, 90_000);";
const announcing = (url: string) => `console.error("rackbond: api at ${url}"); ${STAY}`;
/** A script that launches another, which it knows as `inner`. */
const launching = (script: string, options: LaunchOptions) =>
  `const inner = require("./world/launch.ts").launch([process.execPath, "-e", ${JSON.stringify(script)}], ${JSON.stringify(options)});`;

describe("the launcher", () => {
  let logFile: string;
  beforeEach(() => (logFile = join(mkdtempSync(join(tmpdir(), "rackbond-launch-")), "log")));
  afterEach(() => rmSync(join(logFile, ".."), { recursive: true }));

  it("passes on what describes the machine, and none of the caller's keys, databases or ports", async () => {
    const kept = { HOME: "/h", XDG_STATE_HOME: "/s", RACKBOND_MAX_DELAY_MS: "7", RACKBOND_POSTGRES: "/p" };
    const variables = { ...kept, RACKBOND_GAS_KEY: "k", DATABASE_URL: "d", RACKBOND_PORT: "3000" };
    const script = launching("console.log(JSON.stringify(process.env))", { variables: { RACKBOND_DATA: "own" } });
    const env: unknown = JSON.parse(await node(`${script} inner.output().then(console.log);`, { variables }).output());
    expect(env).to.include({ ...kept, RACKBOND_DATA: "own", RACKBOND_PORT: "0" });
    expect(env).not.to.have.any.keys("RACKBOND_GAS_KEY", "DATABASE_URL");
  });

  it("returns a service's whole URL, also if it is printed in pieces", async () => {
    const pieces = `process.stderr.write("rackbond: api at http://a:1"); setTimeout(() => console.error("23"), 300);`;
    const { ready, stop } = node(pieces + STAY);
    expect(await ready().finally(stop)).to.equal("http://a:123");
  });

  it("appends to a log, and does not take an earlier start in it for this one", async () => {
    for (const url of ["http://first", "http://second"]) {
      const { ready, stop } = node(announcing(url), { logFile });
      expect(await ready().finally(stop)).to.equal(url);
    }
    expect(readFileSync(logFile, "utf8")).to.match(/first\n.*second\n/);
  });

  it("reports the exit code and the output of a service that ends before it is ready", async () => {
    for (const options of [{}, { logFile }]) {
      const { ready } = node("console.error(6 * 7); process.exitCode = 3;", options);
      expect(await ready().catch(String))
        .to.contain("ended with 3:\n")
        .and.contain("42");
    }
  });

  it("reports a program that does not exist", async () => {
    expect(await launch([logFile]).ready().catch(String)).to.contain("ENOENT");
  });

  it("stops a service that does not get ready, and reports its output", async () => {
    const { child, ready } = node(`console.log(String(6 * 7)); ${STAY}`);
    await ready(/42/);
    const refused = () => Promise.reject(new Error("nothing listens"));
    expect(await ready(refused, 100).catch(String)).to.match(
      new RegExp(`timed out after ${scaledMs(100) / 1000} s .*\n42`),
    );
    expect(isAlive(child.pid!)).to.equal(false);
  });

  it("lets a service stop in order, and kills one that ignores SIGTERM", async () => {
    const orderly = node(`process.on("SIGTERM", () => setTimeout(process.exit, 100, 5)); ${announcing("http://a")}`);
    const stubborn = node(`process.on("SIGTERM", () => {}); ${announcing("http://a")}`, { stopMs: 100 });
    await Promise.all([orderly, stubborn].map(({ ready, stop }) => ready().finally(stop)));
    expect([orderly.child.exitCode, stubborn.child.signalCode]).to.deep.equal([5, "SIGKILL"]);
  });

  it("stops the services of a program that crashes", async () => {
    const service = `process.on("SIGTERM", () => { console.log("stopped"); process.exit(); }); ${announcing("http://a")}`;
    const { said } = await node(`${launching(service, { logFile })} inner.ready().then(() => missing);`).ended;
    expect(said).to.contain("ReferenceError");
    await until(() => readFileSync(logFile, "utf8").includes("stopped"), "the service's stop");
  });
});
