import { expect } from "chai";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { ALL, computeStage, hour, type Stage } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// A payer pays only for power that a lot would have used. An operator could once make the like days: they could all lie
// after the announcement, and a commitment of 1 Wh, which costs nothing, ruled a quiet day out.

const FROM = 16 * 24 + 14; // a Wednesday, for two hours
const FIRST = -30 * 24; // the lot's first hour
const [IDLE_WH, BUSY_WH] = [1_000, 8_000];
const PRICE = 5_000n * USD; // a MWh

describe("Finding: a baseline that the operator made", () => {
  let s: Stage;
  beforeEach(async () => {
    s = await computeStage();
    const terms = { siteId: 1, kind: 0, minEvidenceClass: 3, toleranceBps: 2_000, utcOffsetSec: 0 };
    await s.power.connect(s.alice).open({ ...terms, capAssetsPerMWh: PRICE }, "");
    await s.power.connect(s.sponsor).join(1);
    await s.meters.record(LOT_1, hour(FIRST) / 3600, emptyMeter(8n));
  });
  const committed = async (from: number, offeredWh: number) => {
    const event = { programmeId: 1, fromAt: hour(from), untilAt: hour(from + 2), wantedWh: 20_000 };
    await s.power.connect(s.alice).announce({ ...event, assetsPerMWh: PRICE }, "");
    await s.power.connect(s.sponsor).commit(await s.power.eventCount(), LOT_1, offeredWh);
    return s.power.commitmentCount();
  };
  const isAround = (index: number) => [-4, -3, -2, 3, 4].includes(index - FROM);
  const isEventHour = (index: number) => [0, 1].includes((index - FROM + 24 * 100) % 24);
  /** What the lot earns. It is idle in all hours but those named, and in the event too. */
  const earned = async (commitmentId: bigint, isBusy: (index: number) => boolean) => {
    for (const epoch of await s.power.meterEpochs(commitmentId)) {
      const indexes = Array.from({ length: Number(epoch) + 1 - hour(FIRST) / 3600 }, (_, i) => FIRST + i);
      await s.meters.record(LOT_1, epoch, {
        ...emptyMeter(8n),
        availableGpuSec: indexes.length * ALL,
        facilityEnergyWh: indexes.reduce((wh, index) => wh + (isBusy(index) ? BUSY_WH : IDLE_WH), 0),
      });
    }
    await s.reach(hour(FROM + 5));
    const { isFlagged } = await s.power.measure(commitmentId);
    await s.power.settle(commitmentId).catch(() => undefined);
    return { assets: await s.income(), isFlagged };
  };

  it("earns nothing for a lot that was idle until the event was announced", async () => {
    const commitmentId = await committed(FROM, 20_000); // 20 days ahead
    const isBusy = (index: number) =>
      index >= 0 && index < FROM + 5 && (isAround(index) || (index < FROM && isEventHour(index)));
    const { assets, isFlagged } = await earned(commitmentId, isBusy);
    expect(assets, `flagged: ${isFlagged}`).to.equal(0);
  });

  it("is not raised by ruling quiet days out with 1 Wh", async () => {
    // The payer has an event each day. The lot was busy in these hours a month ago, and has been idle since.
    for (let from = FROM - 19 * 24; from < FROM; from += 24) await committed(from, 1).catch(() => undefined);
    const commitmentId = await committed(FROM, 20_000);
    const { assets, isFlagged } = await earned(commitmentId, (index) => index < FROM - 19 * 24 || isAround(index));
    expect(assets, `flagged: ${isFlagged}`).to.equal(0);
  });
});
