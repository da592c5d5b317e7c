import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { readProgrammes } from "../../../server/actions/power/book.ts";
import { followWindows } from "../../../server/agent/commitments.ts";
import { writeWindows } from "../../../server/cli/power/windows.ts";
import { bookOf, computeStage, during, hour, PRICE, SERVICE } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";
import { AT, bench, EPOCH, scrapeOf } from "../../server/agent/bench.ts";

// A sold GPU is paid for whether or not it was used. An agent once reported the idle time of every board of a
// committed lot as curtailed, and the market took that for time that was not delivered.

/** What an agent with its default allocation reports in a committed hour. A buyer who comes by SSH has no pod. */
function curtailedSecOf(smActive: number, isCommitted: boolean): number {
  const { agent, read } = bench({ maxGapSec: 300, isCommitted: () => isCommitted });
  for (let sec = 0; sec <= 3600; sec += 300)
    agent.observe(scrapeOf({ pod: "", smActive, energyMJ: BigInt(sec * 100_000) }), AT + sec);
  return Number(read(EPOCH).reading.devices[0]!.curtailedSec);
}

describe("Finding: firm hours on a lot whose unsold GPUs are committed", () => {
  let folder: string;
  before(() => void (folder = mkdtempSync(join(tmpdir(), "windows-"))));
  after(() => rmSync(folder, { recursive: true }));

  for (const smActive of [0, 0.5])
    it(`are paid for when all GPUs are up, and their buyer's SM activity is ${smActive}`, async () => {
      const s = await computeStage();
      await s.fix(0, 3n * USD);
      const seriesId = await s.auction(s.mallory, 6, { gpuCount: 6, untilAt: hour(24) });
      await s.issue({ firstDeviceIndex: 6, gpuCount: 1 });
      const flexibleId = await s.issue({
        firstDeviceIndex: 7,
        gpuCount: 1,
        service: { ...SERVICE, flexibilityBps: 5_000 },
      });
      await s.buy(s.bob, flexibleId, 0, 24, 1);
      const terms = { siteId: 1, kind: 0, minEvidenceClass: 2, toleranceBps: 2_000, utcOffsetSec: 0 };
      await s.power.connect(s.carol).open({ ...terms, capAssetsPerMWh: 1_000n * USD }, "");
      await s.power.connect(s.sponsor).join(1);
      const event = { programmeId: 1, fromAt: hour(12), untilAt: hour(18), wantedWh: 12_000 };
      await s.power.connect(s.carol).announce({ ...event, assetsPerMWh: 1_000n * USD }, "");
      await s.power.connect(s.sponsor).commit(1, LOT_1, 12_000); // it can earn 12
      const file = join(folder, "windows.json");
      const deployment = { startBlock: 0, addresses: { power: s.power.target } };
      const programmes = await readProgrammes({ provider: s.ethers.provider, deployment, contracts: s } as never);
      writeWindows(programmes, [...(await bookOf(s)).series.values()], file, [LOT_1]);
      const follow = followWindows(file, () => undefined);
      const committed = [...Array(8).keys()].map((device) => follow(LOT_1, BigInt(hour(12) / 3600), device));
      expect(committed.slice(6), "an unsold and a flexible GPU").to.deep.equal([true, true]);
      const curtailed = committed.reduce((sec, isCommitted) => sec + curtailedSecOf(smActive, isCommitted), 0);
      await s.record([0, 24], during(12, 18, { curtailed }));
      await s.market.settle(seriesId, 1);
      const gainAssets = await s.gainOf(s.mallory, () => s.market.refundRight(s.mallory, seriesId));
      expect(gainAssets, `the refund for hours that cost ${36n * PRICE}`).to.equal(0);
    });
});
