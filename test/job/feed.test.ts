import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { send } from "../../server/protocol/contracts.ts";
import { filingAt } from "../../server/protocol/filingAt.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import { startJob, type Job } from "../../world/job.ts";
import { Pen } from "../contracts/reports.ts";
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
        // The oracles would skip an hour only after days, so the test signs that with their keys.
        const { epoch, endAt: reportedAt } = await job.passHour();
        const signers = world.cast.oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
        const pen = new Pen(telemetry.connect(lender), signers, undefined as never);
        Object.assign(pen, { epoch: epoch + 1n, prior: await filingAt(telemetry, epoch) });
        await job.tick(reportedAt + HOUR_SEC);
        await send(pen.send(await pen.notice()));
        expect(await program.openEpoch()).to.equal(epoch + 2n);
      }
      while (Number(program.nextEpoch()) * HOUR_SEC < endAt) await job.passInBulk(endAt);
      if (day === 1) continue;
      const dayAt = endAt - DAY_SEC;
      await program.follow();
      days.push(await Promise.all(watched.map((check) => check(program.apiUrl, dayAt))));
    }
    const [whole, skipped] = ["24 h, 10000 bps, met", "23 h, 10000 bps, met"];
    expect(days).to.deep.equal([
      [whole, whole],
      ["24 h, 7500 bps, breached", whole],
      [skipped, skipped],
    ]);
  });
});
