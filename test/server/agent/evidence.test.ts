import { expect } from "chai";

import { startEvidence, type EvidenceOptions } from "../../../server/agent/evidence.ts";
import { isSignedBy, keyOf, signReading } from "../../../server/attestation/nodekey.ts";
import { evidenceHash, parseNodeEvidence, type SignedEvidence } from "../../../server/audit/nodeEvidence.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { gpuMaker } from "../gpuBench.ts";
import { DOMAIN, KEY, POINT, newFolder } from "./bench.ts";
import { collected, startNvattest, type NvattestOutput } from "./nvattest.ts";
import { serve, until } from "./places.ts";

const BLOCK = { blockNumber: "7", blockHash: `0x${"ab".repeat(32)}`, blockAt: "1790000000" };

describe("an agent that collects evidence", function () {
  const maker = gpuMaker();
  const gpus = [maker.gpu(), maker.gpu()];
  const closing: (() => Promise<unknown>)[] = [];
  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  /** An oracle that is away until it is told to take evidence. */
  const startOracle = async () => {
    const oracle = { isUp: true, taken: [] as SignedEvidence[] };
    const served = await serve((request, response) => {
      const chunks: Buffer[] = [];
      request.on("data", (chunk: Buffer) => chunks.push(chunk));
      request.on("end", () => {
        if (request.method === "GET") response.end(JSON.stringify(BLOCK));
        else if (!oracle.isUp) response.writeHead(503).end("busy");
        else {
          oracle.taken.push(JSON.parse(Buffer.concat(chunks).toString()) as SignedEvidence);
          response.end("{}");
        }
      });
    });
    closing.push(served.close);
    return Object.assign(oracle, { url: served.url });
  };
  const start = async (
    answer: (nonce: string) => NvattestOutput,
    oracle: string,
    changed: Partial<EvidenceOptions> = {},
  ) => {
    const folder = newFolder();
    const { command, close } = await startNvattest(folder, answer);
    closing.push(close);
    const log: string[] = [];
    const options: EvidenceOptions = {
      evidence: { command, everySec: 86_400, rootFingerprint: maker.rootFingerprint },
      node: { nodeId: 3n, lotId: 7n, deviceIndex: new Map(gpus.map((gpu, index) => [gpu.ueid, index])) },
      domain: DOMAIN,
      oracles: [oracle],
      isPrivateAllowed: true,
      sign: (hash) => Promise.resolve(signReading(KEY, hash)),
      folder,
      nowMs: () => Date.now(),
      log: (line) => log.push(line),
      retryMs: 50,
      ...changed,
    };
    const rounds = startEvidence(options);
    closing.push(() => rounds.stop());
    return { log, options, rounds };
  };

  it("signs it, keeps it, and hands it over when the oracle is back, also after a restart, without collecting again", async () => {
    const oracle = await startOracle();
    oracle.isUp = false;
    let count = 0;
    const answer = (nonce: string) => {
      count += 1;
      return collected(gpus, nonce);
    };
    const { log, options, rounds } = await start(answer, oracle.url);
    await until(() => log.length > 0, "a refusal", 30_000);
    expect(log[0]).to.contain("did not take the GPUs' evidence, trying again: status 503, busy");
    await rounds.stop();
    oracle.isUp = true;
    const again = startEvidence(options);
    closing.push(() => again.stop());
    await until(() => oracle.taken.length > 0, "the evidence");
    expect(count).to.equal(1);
    const { text, signature } = oracle.taken[0]!;
    expect(isSignedBy(keyOf(POINT), evidenceHash(DOMAIN, text), signature as Hex)).to.equal(true);
    const { evidences, ...place } = parseNodeEvidence(text);
    expect(place).to.deep.equal({ nodeId: 3n, lotId: 7n, blockNumber: 7n, blockHash: BLOCK.blockHash });
    expect(evidences).to.have.length(2);
  });

  it("says why there is none: no program, a failure of the GPUs, a missing GPU, no oracle", async () => {
    const oracle = await startOracle();
    const good = (nonce: string) => collected(gpus, nonce);
    const failed = () => ({ result_code: 7, result_message: "NvmlError", evidences: null });
    const missing = { command: "/nowhere/nvattest", everySec: 86_400 };
    const cases = [
      [await start(good, oracle.url, { evidence: missing }), "the program /nowhere/nvattest failed"],
      [await start(failed, oracle.url), 'nvattest collected no evidence; its result was [7,"NvmlError"]'],
      [await start((nonce) => collected(gpus.slice(1), nonce), oracle.url), "shows 1 GPUs, and this node has 2 boards"],
      [await start(good, "http://127.0.0.1:9"), "no oracle named a recent block"],
    ] as const;
    for (const [{ log }, expected] of cases) {
      await until(() => log.length > 0, expected, 30_000);
      expect(log.join("\n")).to.contain("cannot collect the GPUs' evidence").and.to.contain(expected);
    }
    expect(oracle.taken).to.deep.equal([]);
  });
});
