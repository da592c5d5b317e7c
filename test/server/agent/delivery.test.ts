import { expect } from "chai";

import { post, type Verdict } from "../../../server/agent/delivery.ts";
import { buildApp } from "../../../server/api/app.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import type { Ingest } from "../../../server/ingest/ingest.ts";
import type { Api } from "../../../server/api/http.ts";
import type { SignedReadingJson } from "../../../server/protocol/telemetry/reading.ts";
import { EPOCH, forged, startIngestBench, type IngestBench } from "../ingest/bench.ts";
import { sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";

describe("agent's delivery to an oracle's own routes", () => {
  let bench: IngestBench;
  let app: Api;
  let url: URL;

  before(async () => {
    bench = await startIngestBench();
    const readings: Ingest = bench.start();
    app = await buildApp({ config: testConfig(), sources: sampleSources({ readings }) });
    url = new URL(`${await app.listen({ host: "127.0.0.1", port: 0 })}/`);
  });
  after(async () => {
    await app.close();
    await bench.stop();
  });

  const deliver = async (...lines: string[]) => {
    const readings = lines.map((line) => JSON.parse(line) as SignedReadingJson);
    const options = { timeoutMs: scaledMs(30_000), isPrivateAllowed: true, isBatch: true, nowMs: Date.now() };
    const answer = await post(url, readings, options);
    expect(answer.kind).to.equal("judged");
    expect(answer.skewSec).to.be.within(-2, 2 + (Date.now() - options.nowMs) / 1000);
    return answer.kind === "judged" ? answer.verdicts.map(nameOf) : [];
  };
  const nameOf = (verdict: Verdict) => (verdict.kind === "rejected" ? verdict.code : verdict.kind);

  it("distinguishes accepted readings, permanently refused ones, and those to send again", async () => {
    const other = bench.line(0, EPOCH, undefined, { itEnergyStartMJ: "0", itEnergyEndMJ: "3800000000" });
    expect(await deliver(bench.line(0), bench.line(0), forged(bench, 1))).to.deep.equal([
      "taken",
      "taken",
      "Reading_BadSignature",
    ]);
    expect(await deliver(other, bench.line(2, EPOCH + 9n), bench.line(3))).to.deep.equal([
      "Reading_Equivocation",
      "later",
      "taken",
    ]);
  });
});
