import { expect } from "chai";
import { id } from "ethers";

import type { FacilityValue, LotValue, SeniorFees } from "../../../server/schemas/values.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { computeStage, type Stage } from "../../contracts/compute/stage.ts";
import { LOT_1, LOT_2 } from "../../contracts/enforcementWorld.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { cutOf, workingShareOf } from "../../contracts/valuationModel.ts";
import type { Page } from "../../worlds/withProgram.ts";
import { serve, type Served } from "./served.ts";

describe("the values of lots in the API", function () {
  let s: Stage;
  let api: Served;
  let path: string;
  before(async () => (api = await serve()));
  beforeEach(async () => {
    s = await computeStage();
    await s.perform();
    path = `/v1/facilities/${await s.facility.getAddress()}`;
  });
  after(() => api.stop());

  /** Observes today's midnight of the first lot, which was available on so many of the 28 days before. */
  const observe = async (dayCount: number) => {
    const nowAt = await s.time.latest();
    const dayAt = nowAt - (nowAt % DAY);
    await s.meters.record(LOT_1, (dayAt - 28 * DAY) / 3600 - 1, emptyMeter(8n));
    await s.meters.record(LOT_1, dayAt / 3600 - 1, { ...emptyMeter(8n), availableGpuSec: 8 * dayCount * DAY });
    await s.valuation.observe(LOT_1, dayAt);
    return dayAt;
  };

  it("have the newest observation, and all that is needed to compute the appraisal again", async () => {
    await s.valuation.setCurve(id(MODEL), await s.time.latest(), 400 * DAY, 0, [9_000]);
    await observe(22);
    await s.time.increase(DAY);
    const dayAt = await observe(21);
    await s.valuation.appraise(s.facility, [LOT_1, LOT_2]);
    const lots = await api.list<LotValue>(`${path}/lot-values`);
    expect(lots.map(({ observation }) => observation)).to.deep.equal([
      { dayAt: String(dayAt), availableGpuSec: String(8 * 21 * DAY), requiredGpuSec: String(8 * 28 * DAY) },
      null,
    ]);
    expect(lots.map(({ bookAssets }) => BigInt(bookAssets))).to.deep.equal([675_000n * USD, 450_000n * USD]);
    let sumAssets = 0n;
    for (const { observation, workingShareBps, bookAssets, evidenceHaircutBps, exitAssets } of lots) {
      const shareBps =
        observation === null
          ? 10_000n
          : workingShareOf(BigInt(observation.availableGpuSec), BigInt(observation.requiredGpuSec));
      expect(BigInt(workingShareBps)).to.equal(shareBps);
      expect(BigInt(exitAssets)).to.equal(cutOf((BigInt(bookAssets) * shareBps) / 10_000n, BigInt(evidenceHaircutBps)));
      sumAssets += BigInt(exitAssets);
    }
    sumAssets -= BigInt((await api.get<SeniorFees>(`${path}/senior-fees`)).fixedAssets);
    expect((await api.get<FacilityValue>(`${path}/value`)).parts.lotExitAssets).to.equal(String(sumAssets));
  });

  it("come in pages", async () => {
    const first = await api.get<Page<LotValue>>(`${path}/lot-values?limit=1`);
    const second = await api.get<Page<LotValue>>(`${path}/lot-values?limit=1&after=${first.next}`);
    expect([...first.items, ...second.items].map(({ lotId }) => lotId)).to.deep.equal(["1", "2"]);
    expect(second.next).to.equal(null);
  });

  it("are marked if they are unknown, and so are the classes that depend on them", async () => {
    await s.asset.mint(s.facility, 700_000n * USD); // covers the first class alone
    await s.facility.sync();
    await s.valuation.appraise(s.facility, [LOT_1, LOT_2]);
    expect((await api.list<LotValue>(`${path}/lot-values`)).map(({ isKnown }) => isKnown)).to.deep.equal([
      false,
      false,
    ]);
    const { classes, parts, exitAssets } = await api.get<FacilityValue>(`${path}/value`);
    expect(classes.map(({ isUsable }) => isUsable)).to.deep.equal([true, false, false]);
    expect([parts.collectionsExitAssets, parts.movedAssets]).to.deep.equal([exitAssets, "0"]);
  });
});
