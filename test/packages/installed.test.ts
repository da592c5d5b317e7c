import { globSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { VERSION } from "../../server/base/version.ts";
import { textAt, useInstallation } from "./installation.ts";

describe("the installed package rackbond", function () {
  this.timeout(900_000);
  const { rackbond, modules } = useInstallation();

  it("has its version, passes exit codes on, and brings no tool of the build", async () => {
    expect(await rackbond("--version").output()).to.equal(`${VERSION}\n`);
    expect(await rackbond("--help").output()).to.contain("\nFor investors:\n  invest ");
    expect(await rackbond("audit").output().catch(String)).to.contain("ended with 2");
    expect(globSync("{solc,vite,react,typescript,mocha}", { cwd: modules() })).to.deep.equal([]);
  });

  it("runs the main job, whose hours pass the audit, and stops in order", async () => {
    const job = rackbond("start --data world --factor 1800 --port 0 --rpc-port 0");
    const [rpc, api] = [await job.ready(/chain \d+ at (\S+)\s/), await job.ready(/portal (\S+)\s/)];
    while (!(await textAt(`${api}/v1/epochs`)).includes("reportHash")) await sleep(500);
    const audit = await rackbond(
      `audit --deployment world/world.json --rpc ${rpc} --files ${api} --allow-private --json`,
    ).output();
    expect(JSON.parse(audit)).to.deep.include({ differences: [] }).and.property("reportCount").is.above(0);
    await job.stop("SIGINT");
    expect(await job.output()).to.contain('"cash"');
  });
});
