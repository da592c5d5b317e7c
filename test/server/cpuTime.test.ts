import { spawn } from "node:child_process";
import { once } from "node:events";

import { expect } from "chai";

import { cpuMicroSec } from "../../server/base/cpuTime.ts";

describe("the processor time of a database", () => {
  it("includes its processes that have ended", async function () {
    if (process.platform !== "linux") this.skip();
    const script = `"$0" -e "while (process.cpuUsage().user < 300000);"; echo ended; read line`;
    const parent = spawn("sh", ["-c", script, process.execPath]);
    try {
      await once(parent.stdout, "data");
      expect(cpuMicroSec(parent.pid) - cpuMicroSec(undefined)).to.be.above(200_000);
    } finally {
      parent.kill();
    }
  });
});
