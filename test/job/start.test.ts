import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { JsonRpcProvider } from "ethers";

import { audit } from "../../server/cli/audit/command.ts";
import { parseDeployment } from "../../server/protocol/deployment.ts";
import { LOCAL_CHAIN_ID, startChain, type LocalChain } from "../../world/chain.ts";
import { IS_DEEP } from "../deep.ts";
import { epochsFromStart, reportedEpochs, runJob, type Outcome } from "./mainJob.ts";

// The first days of the main job. test/job/once.test.ts runs a whole month.

describe("npm start", function () {
  this.timeout(1_800_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-test-"));
  let killed: Outcome;
  let stopped: Outcome;
  let chain: LocalChain | undefined;
  let provider: JsonRpcProvider | undefined;

  before(async () => {
    // The world is far behind the wall clock, so its days are written in bulk. With a factor they are live.
    writeFileSync(join(folder, "timeline.json"), JSON.stringify({ startAt: Date.UTC(2026, 0, 1) / 1000 }));
    const args = [...(IS_DEEP ? ["--factor", "0"] : []), "--port", "0", "--rpc-port", "0", "--data", folder];
    killed = await runJob(args, /portal http/);
    stopped = await runJob(args, /reports 120/, "SIGINT");
    chain = await startChain({ genesisAt: 1, port: 0, folder, isKept: true });
    provider = new JsonRpcProvider(chain.url, LOCAL_CHAIN_ID, { staticNetwork: true });
  });

  after(async () => {
    provider?.destroy();
    await chain?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("goes on where it was killed, and ends with 0 and a summary when it is interrupted", () => {
    expect(killed.signal).to.equal("SIGKILL");
    expect(stopped.code, stopped.stderr).to.equal(0);
    expect(stopped.stderr).to.equal("");
    const summary = JSON.parse(stopped.stdout.trim().split("\n").at(-1) ?? "") as { months: number; gpus: number };
    expect(summary).to.include({ months: 0, gpus: 64 });
  });

  it("has each hour on-chain exactly once, and the files from which every report is made again", async () => {
    if (provider === undefined || chain === undefined) throw new Error("the chain did not start");
    const world = JSON.parse(readFileSync(join(folder, "world.json"), "utf8")) as { deployment: unknown };
    const deployment = parseDeployment(world.deployment);
    const epochs = await reportedEpochs(provider, deployment);
    expect(epochs.length).to.be.at.least(120);
    expect(epochs).to.deep.equal(epochsFromStart(epochs.length));
    const result = await audit({
      deployment,
      rpcUrl: chain.url,
      sources: [join(folder, "files")],
      isPrivateAllowed: false,
      maxDifferences: 1,
      onProgress: () => undefined,
    });
    expect(result.differences).to.deep.equal([]);
    expect(result.reportCount).to.equal(epochs.length);
  });
});
