import { expect } from "chai";
import { id } from "ethers";

import type { Match } from "../../../server/protocol/api/compute/match.ts";
import type { Series } from "../../../server/protocol/api/compute/series.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { FREE, MODEL, PLEDGED, USD, hour } from "../../worlds/market.ts";
import { startMetered, type Metered } from "./metered.ts";

const MATCH = `/v1/compute/match?model=${encodeURIComponent(MODEL.name)}&hourCount=1`;

describe("an offer of GPU-hours in the API", function () {
  this.timeout(300_000);
  let s: Metered;
  before(async () => (s = await startMetered()));
  afterEach(() => s.reset());
  after(() => s.stop());

  const seriesAt = (seriesId: bigint) => s.api.get<Series>(`/v1/compute/series/${seriesId}`);
  const matched = (query: string) => s.api.get<Match>(`${MATCH}&${query}`);
  const lotsOf = async (query: string) => (await matched(query)).purchases.map(({ lotId }) => BigInt(lotId));
  const cheap = () => ({ lotId: FREE, pricing: { ...s.terms.pricing, startAssets: USD } });

  it("leaves the cheapest lot out while it sends no readings, unless the buyer asks for it", async () => {
    await s.issue();
    const seriesId = await s.issue(cheap());
    await s.report(2, (lotId) => (lotId === FREE ? undefined : 3600));
    const never = { hourCount: 2, availabilityBps: 0 };
    expect((await seriesAt(seriesId)).lotRecord).to.deep.include({ isSilent: true, week: never, fourWeeks: never });
    expect(await matched("gpuCount=9")).to.include({ isMatched: false, seriesCount: 1, silentSeriesCount: 1 });
    expect([await lotsOf("gpuCount=1"), await lotsOf("gpuCount=1&allowsSilent=true")]).to.deep.equal([
      [PLEDGED],
      [FREE],
    ]);

    await s.report(4);
    const [purchase] = (await matched("gpuCount=1")).purchases;
    expect([purchase!.lotId, purchase!.lotRecord.week.availabilityBps]).to.deep.equal([String(FREE), 5_000]);
    expect(await lotsOf("gpuCount=1&minAvailabilityBps=5000")).to.deep.equal([FREE]);
    expect(await lotsOf("gpuCount=1&minAvailabilityBps=5001")).to.deep.equal([PLEDGED]);
  });

  it("measures 7 and 28 days apart, without skipped hours and those before a lot was attested", async () => {
    const seriesId = await s.issue(cheap());
    await s.report(10, (lotId, deviceIndex) => (lotId === FREE && deviceIndex < 4 ? 0 : 3600), false);
    await s.skip();
    await s.report(170, () => 3600, false);
    await s.reach(hour(170) + 60);
    const { operator, auditor } = s.cast;
    await send(s.as(operator).registry.registerLot(1, id(MODEL.name), 8, USD, hour(0), id("late")));
    await send(s.as(auditor).registry.attest(4, 3, hour(24 * 365), id("inventory")));
    s.lotIds.push(4n);
    const lateId = await s.issue({ lotId: 4n, fromAt: hour(168), untilAt: hour(192) });
    await s.report(173, () => 3600, false);

    // Half of the GPUs were down for 10 hours, of which the week has 5.
    expect((await seriesAt(seriesId)).lotRecord).to.deep.include({
      isSilent: false,
      week: { hourCount: 167, availabilityBps: Math.floor((10_000 * 164.5) / 167) },
      fourWeeks: { hourCount: 172, availabilityBps: Math.floor((10_000 * 167) / 172) },
    });
    expect((await seriesAt(lateId)).lotRecord.fourWeeks).to.deep.equal({ hourCount: 3, availabilityBps: 10_000 });
  });
});
