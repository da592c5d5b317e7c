import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { mock } from "node:test";

import { expect } from "chai";

import { startIngestBench, takeLines, type IngestBench } from "./bench.ts";

describe("the keys of nodes", () => {
  let bench: IngestBench;

  before(async () => {
    bench = await startIngestBench();
  });
  after(async () => {
    mock.restoreAll();
    syncBuiltinESMExports();
    await bench.stop();
  });

  it("are kept after a batch, and not after a single reading", async () => {
    const [ingest, lines] = [bench.start(), [bench.line(0), bench.line(1)]];
    const making = mock.method(crypto, "createPublicKey").mock;
    syncBuiltinESMExports();
    const madeCounts: number[] = [];
    for (const count of [1, 1, 2, 2, 1]) {
      making.resetCalls();
      await takeLines(ingest, lines.slice(0, count));
      madeCounts.push(making.callCount());
    }
    expect(madeCounts).to.deep.equal([0, 0, 2, 0, 0]);
  });
});
