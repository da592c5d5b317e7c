import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { expect } from "chai";

import type { FastPart } from "../../scripts/rehearse/fastBlocks.ts";

describe("npm run rehearse", function () {
  this.timeout(1_200_000);

  it("deploys to an L2 and reports its hours through providers that refuse requests, also with fast blocks", async () => {
    const args = ["scripts/rehearse.ts", "--chain", "l2", "--hours", "53", "--no-count", "--json"];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    const { refused, fast } = JSON.parse(stdout) as { refused: Record<string, { range: number }>; fast: FastPart };
    expect(fast.reportCount).to.equal(2);
    expect(refused).to.have.keys("oracle0", "oracle1", "oracle2", "oracle3", "keeper", "api");
    expect(refused["api"]!.range).to.be.above(0);
  });
});
