import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { expect } from "chai";

describe("npm run rehearse", function () {
  this.timeout(1_200_000);

  it("deploys to an L2 and reports its hours through providers that refuse requests", async () => {
    const args = ["scripts/rehearse.ts", "--chain", "l2", "--hours", "14", "--no-count", "--json"];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    const { refused } = JSON.parse(stdout) as { refused: Record<string, { range: number }> };
    expect(refused).to.have.keys("oracle0", "oracle1", "oracle2", "oracle3", "keeper", "api");
    expect(refused["api"]!.range).to.be.above(0);
  });
});
