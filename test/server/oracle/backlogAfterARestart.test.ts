import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";

import { openIntake } from "../../../server/ingest/intake.ts";
import { FIRST_EPOCH, readingOf, startStage, wire, type SignedReading, type Stage } from "../../worlds/withOracles.ts";

// Four oracles with the waits of a public chain, and the real intake. Every GPU works in every hour.

const HOUR = 3600n;

describe("Finding: oracles that all come back report the backlog before any agent has resent it", function () {
  this.timeout(900_000);
  let stage: Stage;
  let wallAt: bigint;
  before(async () => void (stage = await startStage()));
  after(() => stage.stop());
  beforeEach(() => stage.reset());

  const start = () => stage.startOracles({ clock: { now: () => wallAt }, graceSec: 120n, startWaitSec: 360n });
  function hosts() {
    const { store, station, domain } = stage;
    const intake = openIntake({
      store,
      registry: station.registry,
      oracleIds: [0, 1, 2, 3],
      domain,
      now: () => wallAt,
      window: { maxDelaySec: station.maxDelaySec, skewSec: 120n },
      followedAt: () => station.followedAt(),
      threadCount: 0,
      readingsPerMinute: 100_000,
      nodeBurstCount: 1_000,
      waitingBytes: 2 ** 24,
      log: () => undefined,
    });
    const last: (SignedReading | undefined)[] = [];
    return async (epoch: bigint) => {
      const signed = [0, 1, 2].map((host) =>
        wire((last[host] = readingOf(stage, host, epoch, { before: last[host] }))),
      );
      const taken = await intake.take(Buffer.from(JSON.stringify(signed)), "array", "127.0.0.1");
      expect(taken.map(({ outcome }) => outcome)).to.deep.equal(["inserted", "inserted", "inserted"]);
    };
  }
  async function filed() {
    const { telemetry } = stage.contracts;
    const reports = await telemetry.queryFilter(telemetry.filters.Submitted());
    const counts = reports.map(({ args }) => args.report.devicesReportingCount);
    const skipped = (await telemetry.queryFilter(telemetry.filters.Skipped())).length;
    return { up: counts.filter((n) => n === 3n).length, down: counts.filter((n) => n < 3n).length, skipped };
  }

  it("does not delay an hour that ends after the start", async () => {
    wallAt = (FIRST_EPOCH + 1n) * HOUR - 10n;
    await stage.advanceTo(wallAt);
    const [oracles, send] = [await start(), hosts()];
    for (const oracle of oracles) await oracle.step();
    wallAt += 130n;
    await send(FIRST_EPOCH);
    await stage.advanceTo(wallAt);
    await stage.until(oracles, (head) => head.lastEpoch >= FIRST_EPOCH);
    expect(await filed()).to.deep.equal({ up: 1, down: 0, skipped: 0 });
  });

  it("waits for the agents, which try again every 150 to 300 seconds", async () => {
    wallAt = (FIRST_EPOCH + 6n) * HOUR + 600n;
    await stage.advanceTo(wallAt);
    const [oracles, send] = [await start(), hosts()];
    for (let turn = 0; turn < 6; turn++, wallAt += 50n) await Promise.all([sleep(1_000), stage.head()]);
    for (let hour = 0n; hour < 6n; hour++) await send(FIRST_EPOCH + hour);
    wallAt += 60n;
    await stage.until(oracles, (head) => head.lastEpoch >= FIRST_EPOCH + 5n);
    expect(await filed()).to.deep.equal({ up: 6, down: 0, skipped: 0 });
  });
});
