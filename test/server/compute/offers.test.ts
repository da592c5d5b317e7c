import { expect } from "chai";
import { id, ZeroAddress } from "ethers";

import type { Match } from "../../../server/schemas/compute/match.ts";
import type { Series, SeriesHour } from "../../../server/schemas/compute/series.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";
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

  it("sells a hosted series in whole hosts, to the buyers on its list, and not while it is paused", async () => {
    await s.issue();
    const seriesId = await s.issueHosted(cheap(), [s.alice.address]);
    const asAlice = `buyer=${s.alice.address}&fromAt=${hour(0)}`;
    expect((await seriesAt(seriesId)).hosting).to.deep.equal({
      hostGpuCount: 4,
      bastion: { endpoint: "rackbond-jump@bastion.example.com:22", hostKey: SSH_KEY },
      machine: { cpu: null, memory: null, disk: null, driver: null, cuda: null },
      daemon: ZeroAddress,
      isPaused: false,
      hasBuyerList: true,
    });
    const found = await matched(`gpuCount=6&${asAlice}`);
    const parts = found.purchases.map(({ gpuCount, hasBastion }) => [gpuCount, hasBastion]);
    expect([parts.sort(), found.hostGpuCounts]).to.deep.equal([
      [
        [2, false],
        [4, true],
      ],
      [4],
    ]);
    await s.marketOf(s.alice).buy.staticCall(found.purchases);
    expect(await lotsOf(`gpuCount=6&isHosted=true&${asAlice}`)).to.deep.equal([]);
    for (const buyer of ["", `&buyer=${s.bob.address}`])
      expect(await lotsOf(`gpuCount=4&fromAt=${hour(0)}${buyer}`)).to.deep.equal([PLEDGED]);

    const seller = s.marketOf(s.cast.operator);
    await send(seller.pause(seriesId));
    expect([(await seriesAt(seriesId)).hosting!.isPaused, await lotsOf(`gpuCount=4&${asAlice}`)]).to.deep.equal([
      true,
      [PLEDGED],
    ]);
    await send(seller.resume(seriesId));
    expect(await lotsOf(`gpuCount=4&isHosted=true&${asAlice}`)).to.deep.equal([FREE]);
    await send(seller.setBastion(seriesId, { endpoint: "-oProxyCommand=id", hostKey: SSH_KEY, daemon: ZeroAddress }));
    expect((await seriesAt(seriesId)).hosting).to.include({ bastion: null, isPaused: false });
    expect(await lotsOf(`gpuCount=4&isHosted=true&${asAlice}`)).to.deep.equal([]);
  });

  it("leaves out the devices that are out of service", async () => {
    const seriesId = await s.issue();
    const seller = s.marketOf(s.cast.operator);
    await send(seller.markDevices(seriesId, 0, 3, true));
    await send(seller.markDevices(seriesId, 1, 3, true));
    await send(seller.markDevices(seriesId, 3, 5, false));
    expect((await seriesAt(seriesId)).spot).to.include({ freeGpuCount: 5 });
    expect(await matched(`gpuCount=6&fromAt=${hour(0)}`)).to.include({ isMatched: false, mostGpuCount: 5 });
    const { items } = await s.api.get<{ items: SeriesHour[] }>(`/v1/compute/series/${seriesId}/hours`);
    expect(items[0]).to.include({ soldGpuCount: 0, freeGpuCount: 5 });
  });

  it("leaves out the hours that a lot has committed to power", async () => {
    const seriesId = await s.issue({ lotId: FREE, service: { ...s.terms.service, flexibilityBps: 0 } });
    const [payer, own] = [s.as(s.alice).power!, s.as(s.cast.operator).power!];
    const terms = { kind: 0, siteId: 1, minEvidenceClass: 2, toleranceBps: 0, utcOffsetSec: 0, capAssetsPerMWh: USD };
    await send(payer.open(terms, "Peak relief"));
    await send(own.join(1));
    await send(s.coinOf(s.alice).approve(payer, USD));
    await send(
      payer.announce({ programmeId: 1, fromAt: hour(0), untilAt: hour(2), wantedWh: 1_000, assetsPerMWh: USD }, "Peak"),
    );
    await send(own.commit(1, FREE, 1_000));
    expect((await seriesAt(seriesId)).spot).to.include({ hourAt: String(hour(2)), freeGpuCount: 8 });
    const url = `/v1/compute/match?model=${encodeURIComponent(MODEL.name)}&gpuCount=1&hourCount=2&fromAt=`;
    expect(await s.api.get(`${url}${hour(1)}`)).to.include({ isMatched: false, seriesCount: 1, mostGpuCount: 0 });
    expect(await s.api.get(`${url}${hour(2)}`)).to.include({ isMatched: true });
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
