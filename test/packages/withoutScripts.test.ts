import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { PATH, textAt, useInstallation } from "./installation.ts";

describe("the package rackbond under npm 12, which runs none of its install scripts", function () {
  this.timeout(900_000);
  const { rackbond, modules } = useInstallation({ npmVersion: "12.2.3" });

  it("starts its database and serves the portal, without a further step", async () => {
    expect(existsSync(join(modules(), "node/bin/node"))).to.equal(false);
    const job = rackbond("start --data world --factor 1800 --port 0 --rpc-port 0");
    await textAt(`${await job.ready(/portal (\S+)\s/)}/v1/epochs`);
  });

  it("runs under the machine's Node, or says how to get Node 24", () => {
    const { status, stderr } = spawnSync(join(modules(), ".bin/rackbond"), ["--help"], { env: { PATH } });
    if (status !== 0) expect(String(stderr)).to.contain("npm install-scripts approve node");
  });
});
