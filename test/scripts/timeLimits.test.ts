import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { factorForLoad } from "../../scripts/checks/timeLimits.ts";
import { put } from "../../scripts/packages/files.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { launch } from "../../world/launch.ts";
import { until } from "../../world/until.ts";

const HANGING = `const never = () => new Promise(() => {});
describe("outer", function () {
  this.timeout(10);
  it("has its own limit", never).timeout(11);
  it("sets its limit", function () { this.timeout(12); return never(); });
  describe("inner", () => { it("inherits", never); });
  describe("hook", function () { this.timeout(13); before(never); it("is not reached", () => {}); });
});`;

describe("the factor for time limits", () => {
  const node = (factor: string, ...args: string[]) =>
    launch([process.execPath, ...args], { variables: { SUITE_TIME_FACTOR: factor, SUITE_BUILT: "true" } }).ended;
  const waiting = `require("./world/until.ts").until(() => false, "nothing", { limitMs: 20 })`;

  it("multiplies the limit of each test and hook once", async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-limits-"));
    put(folder, "hanging.mjs", HANGING);
    const { out } = await node("3", "scripts/suite.ts", "mocha", join(folder, "hanging.mjs"));
    rmSync(folder, { recursive: true });
    expect(out.match(/(?<=Timeout of )\d+/g), out).to.have.members(["30", "33", "36", "39"]);
  });

  it("multiplies a wait in a child process", async () => {
    expect((await node("2.5", "-e", waiting)).said).to.contain("timed out after 0.05 s");
  });

  it("must be a number of at least 1", async () => {
    for (const factor of ["0", "slow"])
      expect((await node(factor, "-e", waiting)).said).to.contain(`SUITE_TIME_FACTOR is "${factor}"; it must be`);
  });

  it("follows the load of each core by default, up to ten", () => {
    expect([0, 2, 5, 400].map((load) => factorForLoad(load, 2))).to.deep.equal([1, 1, 3, 10]);
  });

  it("leaves an endless limit endless", () => {
    expect([0, Infinity].map(scaledMs)).to.deep.equal([0, Infinity]);
  });
});

describe("a wait for a condition", () => {
  it("looks again if the process stood still past the limit", async () => {
    let count = 0;
    const stall = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, scaledMs(200) + 10);
    await until(() => ++count > 1 || void stall(), "the second look", { limitMs: 200 });
  });
});
