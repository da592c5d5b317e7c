import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import { startJob, type Job } from "../../world/job.ts";
import { until } from "../../world/until.ts";
import { watchLot } from "../worlds/feedDays.ts";
import { optionsIn } from "../worlds/month.ts";

const START_AT = Date.UTC(2026, 0, 1) / 1000;

describe("the demo's telemetry feed", function () {
  this.timeout(1_200_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-feed-"));
  let job: Job;
  before(async () => {
    job = await startJob(optionsIn(folder), () => undefined);
  });
  after(async () => {
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("gives a covenant the API's figures on every day, with an outage and a skipped hour", async () => {
    const { program, provider, world, fleet } = job;
    const { lotFeed, telemetry } = program.contracts;
    const lender = world.cast.saver.connect(provider);
    // The second lot is sealed.
    const watched = [await watchLot(lotFeed!, 1n, lender), await watchLot(lotFeed!, 2n, lender)];
    const [darkAt, litAt] = [START_AT + DAY_SEC + 6 * HOUR_SEC, START_AT + DAY_SEC + 12 * HOUR_SEC];
    for (const host of fleet[0]!.hosts) {
      const scrape = host.scrape.bind(host);
      Object.assign(host, { scrape: (at: number) => (darkAt < at && at < litAt ? undefined : scrape(at)) });
    }
    const days: string[][] = [];
    for (let day = 1; day <= 4; day++) {
      const endAt = START_AT + day * DAY_SEC;
      if (day === 3) {
        // The oracles skip an hour that is too old for a report.
        const epoch = (await job.passHour()).epoch + 1n;
        await job.tick(Number((epoch + 1n) * BigInt(HOUR_SEC) + (await telemetry.maxDelaySec())) + 60);
        await until(async () => (await program.openEpoch()) === epoch + 1n, "the hour is skipped");
        expect(await telemetry.skipped(epoch)).to.equal(true);
      }
      while (Number(program.nextEpoch()) * HOUR_SEC < endAt) await job.passInBulk(endAt);
      if (day === 1) continue;
      const dayAt = endAt - DAY_SEC;
      await program.follow();
      days.push(await Promise.all(watched.map((check) => check(program.apiUrl, dayAt))));
    }
    console.log(days);
    const [ordinary, outage, skipped] = days.map(([open]) => open);
    expect(ordinary).to.match(/^24 h, .* met$/);
    expect(outage).to.match(/^24 h, 7\d{3} bps, breached$/);
    expect(skipped).to.match(/^23 h/);
  });
});
