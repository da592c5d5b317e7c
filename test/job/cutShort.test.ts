import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { id } from "ethers";

import type { Program } from "../../server/local.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { startJob, type Job } from "../../world/job.ts";
import { optionsIn } from "../worlds/month.ts";

// A day in bulk is cut short at the two moments at which the chain and the folder disagree. Then the job starts again.

const START_AT = Date.UTC(2026, 0, 1) / 1000;

describe("a day in bulk that is cut short", function () {
  this.timeout(600_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-cut-"));
  const start = () => startJob(optionsIn(folder), () => undefined);
  const cut = new Error("cut short");
  let job: Job;

  /** Passes the second day with a `closeEpochs` that throws, and starts the job again. */
  const cutShort = async (closeEpochs: Program["closeEpochs"]) => {
    Object.assign(job.program, { closeEpochs });
    expect(await job.passInBulk(START_AT + 2 * DAY_SEC).catch((error: unknown) => error)).to.equal(cut);
    await job.stop();
    job = await start();
  };

  before(async () => {
    job = await start();
    await job.passInBulk(START_AT + DAY_SEC);

    const first = { ...job.program };
    await cutShort((lastEpoch) => first.closeEpochs(lastEpoch, () => Promise.reject(cut)));
    const second = { ...job.program };
    await cutShort(async (lastEpoch, file) => {
      await second.closeEpochs(lastEpoch, file);
      throw cut;
    });
  });
  after(async () => {
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("between signing and filing: the same reports are filed, with the readings of the demo's host", async () => {
    const { telemetry } = job.program.contracts;
    const reports = (await telemetry.queryFilter(telemetry.filters.Submitted())).map(({ args }) => args.report);
    expect(reports.map((report) => report.devicesReportingCount)).to.deep.equal(new Array<bigint>(48).fill(72n));
    // Each report that was ever signed has published its reading set.
    expect(readdirSync(join(folder, "files/readings"))).to.have.members(
      reports.map(({ dataHash }) => `${dataHash}.ndjson.zst`),
    );
  });

  it("between filing and the day's close: the next start closes the day", async () => {
    const rateWad = await job.program.contracts.computeIndex.rateWad(id(job.fleet[0]!.model.name), START_AT + DAY_SEC);
    expect(rateWad).to.be.above(0n);
  });
});
