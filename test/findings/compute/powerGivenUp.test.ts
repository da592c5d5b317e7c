import { expect } from "chai";
import { ZeroHash } from "ethers";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { ALL, computeStage, hour, type Stage } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { DAY, US, USD } from "../../contracts/facilityWorld.ts";

// Power that a pledged lot gave up is paid to its facility, whatever happens afterwards. A move on paper after the event
// once gave the payer all its money back. And an hour that the oracles skipped counted as three times the design power,
// which also wiped out the hours that they did report.

const FROM = 16 * 24 + 14;

describe("Finding: power that was given up", () => {
  let s: Stage;
  beforeEach(async () => {
    s = await computeStage();
    await s.perform();
    const terms = { siteId: 1, kind: 0, minEvidenceClass: 2, toleranceBps: 2_000, utcOffsetSec: 0 };
    await s.power.connect(s.alice).open({ ...terms, capAssetsPerMWh: 5_000n * USD }, "");
    await s.power.connect(s.sponsor).join(1);
    await s.reach(hour(FROM - 10));
    const event = { programmeId: 1, fromAt: hour(FROM), untilAt: hour(FROM + 3), wantedWh: 30_000 };
    await s.power.connect(s.alice).announce({ ...event, assetsPerMWh: 5_000n * USD }, "");
    await s.power.connect(s.sponsor).commit(1, LOT_1, 30_000);
    await s.meters.record(LOT_1, hour(0) / 3600, emptyMeter(8n));
  });
  /** The lot draws 8 kW, and 1 kW in the event. A skipped hour counts nothing. */
  const meter = async (skippedIndex?: number) => {
    if (skippedIndex !== undefined) await s.meters.skip(hour(skippedIndex) / 3600);
    for (const epoch of await s.power.meterEpochs(1)) {
      const indexes = [...Array(Number(epoch) + 1 - hour(0) / 3600).keys()].filter((index) => index !== skippedIndex);
      await s.meters.record(LOT_1, epoch, {
        ...emptyMeter(8n),
        availableGpuSec: indexes.length * ALL,
        facilityEnergyWh: indexes.reduce((wh, index) => wh + (index >= FROM && index < FROM + 3 ? 1_000 : 8_000), 0),
      });
    }
    await s.reach(hour(FROM + 6));
  };
  const income = () => s.leases.collectableAssets(s.facility, s.asset);

  it("is paid although the operator moves the lot after the event", async () => {
    await meter();
    const dueAssets = await s.power.settle.staticCall(1);
    expect(dueAssets).to.equal(105n * USD);
    const own = s.registry.connect(s.sponsor);
    await own.registerSite(US, ZeroHash);
    await own.moveLot(LOT_1, 2).catch(() => undefined); // may be refused
    await s.power.settle(1).catch(() => undefined);
    await s.reach(hour(FROM + 3) + 60 * DAY);
    const backAssets = await s.gainOf(s.alice, () => s.power.connect(s.alice).reclaim(1, s.alice));
    expect(await income(), `the facility's income; the payer took back ${backAssets} of 150`).to.equal(dueAssets);
  });

  it("is paid for the hours that the oracles reported, if they skipped another", async () => {
    await meter(FROM + 1);
    await s.power.settle(1);
    expect(await income(), "two hours of 7 kW were metered").to.be.at.least(70n * USD);
  });
});
