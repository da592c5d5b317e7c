import { expect } from "chai";
import { computeStage, hour, partOf, PRICE, type Stage } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// A lot can be committed to any event in one transaction of 16,777,216 gas, whatever series it has and whatever their
// holders do. Each hour of a mining event once walked each series anew from its first unsettled hour.

describe("Finding: the gas of a commitment to mining", () => {
  let s: Stage;
  beforeEach(async () => {
    s = await computeStage();
    await s.reach(hour(-48));
    const terms = { siteId: 1, kind: 2, minEvidenceClass: 2, toleranceBps: 2_000, utcOffsetSec: 0 };
    await s.power.connect(s.alice).open({ ...terms, capAssetsPerMWh: 100n * USD }, "");
    await s.power.connect(s.sponsor).join(1);
    const event = { programmeId: 1, fromAt: hour(24 * 28), untilAt: hour(24 * 29), wantedWh: 100_000 };
    await s.power.connect(s.alice).announce({ ...event, assetsPerMWh: 100n * USD }, "");
  });
  const MONTH = { untilAt: hour(24 * 31) };
  const commit = () => s.power.connect(s.sponsor).commit(1, LOT_1, 1_000, { gasLimit: 16_777_216 });

  it("fits with four series that have sold nothing", async () => {
    for (let i = 0; i < 4; ++i) await s.issue({ ...MONTH, firstDeviceIndex: 2 * i, gpuCount: 2 });
    await expect(commit()).to.emit(s.power, "LotCommitted");
  });

  it("fits with one series, of which a stranger has split one GPU into hours", async () => {
    const seriesId = await s.issue({ ...MONTH, forward: { gpuCount: 1, closesAt: hour(-24) } });
    const market = s.market.connect(s.mallory);
    await market.bid(seriesId, 1, PRICE);
    await s.reach(hour(-24));
    await market.clear(seriesId);
    for (let index = 1; index < 24 * 29; ++index)
      await market.split(partOf(seriesId, index - 1, 24 * 31), 1, hour(index)).catch(() => undefined);
    await expect(commit()).to.emit(s.power, "LotCommitted");
  });
});
