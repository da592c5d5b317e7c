import { expect } from "chai";
import { randomOf } from "../../../world/random.ts";
import { LOT_1 } from "../enforcement-world.ts";
import { DAY, USD } from "../facility-world.ts";
import {
  ALL,
  AUCTIONED,
  BOND,
  computeStage,
  hour,
  partOf,
  PRICE,
  PRICING,
  SERVICE,
  type Outages,
  type Stage,
} from "./stage.ts";

describe("ComputeMarket: delivery", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));
  const refundOf = async (rightId: bigint) => [...(await s.market.refundOf(rightId, 1))];
  /** Alice has one GPU for the first ten hours. */
  const sold = async (service = {}) => {
    const seriesId = await s.issue({ service: { ...SERVICE, ...service } });
    return { seriesId, rightId: await s.buy(s.alice, seriesId, 0, 10, 1) };
  };
  const refundAfter = async (outages: Outages, service = {}) => {
    const { seriesId, rightId } = await sold(service);
    await s.record([0, 10, 24], outages);
    await s.market.settle(seriesId, 1);
    return refundOf(rightId);
  };

  it("pays for a whole day, used or not, from its two midnight meters, and needs no meter without sales", async () => {
    const { seriesId, rightId } = await sold();
    await s.refuses(s.market.settle(seriesId, 1), "TooEarly").withArgs(hour(24));
    await s.record([0, 24]);
    await s.refuses(s.market.refundRight(s.alice, rightId), "NotSettled");
    await s.time.setNextBlockTimestamp(hour(48));
    await s.market.settle(seriesId, 99);
    expect(await s.income()).to.equal(20n * USD);
    expect(await s.gainOf(s.alice, () => s.market.refundRight(s.alice, rightId))).to.equal(0);
    await s.refuses(s.market.settle(seriesId, 1), "AllSettled");
    await s.seller.withdrawBond(seriesId, BOND, s.sponsor);
    expect(await s.asset.balanceOf(s.market)).to.equal(0);
  });

  it("refunds an outage only to the holders of that hour", async () => {
    const { seriesId, rightId } = await sold();
    await s.market.connect(s.alice).split(rightId, 1, hour(9));
    const outages = { 9: { down: ALL }, 15: { down: ALL } };
    await s.record([0, 10, 24], outages);
    await expect(s.market.settle(seriesId, 1))
      .to.be.revertedWithCustomError(s.meters, "Telemetry_NotRecorded")
      .withArgs(LOT_1, hour(8) / 3600);
    await s.record([9], outages);
    await s.market.settle(seriesId, 1);
    expect(await refundOf(partOf(rightId, 0, 9))).to.deep.equal([0n, 0n, 0n]);
    expect(await refundOf(partOf(rightId, 9, 10))).to.deep.equal([PRICE, 0n, PRICE / 10n]);
    expect(await s.income()).to.equal(18n * USD);
  });

  for (const [indexAssets, moreAssets] of [
    [USD, 0n],
    [2_600_000n, 600_000n],
    [10n ** 40n, USD],
  ] as const)
    it(`refunds at the higher of the price and an index of ${indexAssets}, up to the cap`, async () => {
      await s.fix(0, indexAssets);
      expect(await refundAfter({ 3: { down: ALL } })).to.deep.equal([PRICE, moreAssets, PRICE / 10n]);
    });

  it("waits three days for the day's index, then takes the week before", async () => {
    const { seriesId, rightId } = await sold();
    await s.fix(-1, 2_500_000n);
    await s.record([0, 10, 24], { 3: { down: ALL } });
    await s.refuses(s.market.settle(seriesId, 1), "IndexNotFixed").withArgs(hour(0), hour(96));
    await s.time.setNextBlockTimestamp(hour(96));
    await s.market.settle(seriesId, 1);
    expect((await refundOf(rightId))[1]).to.equal(500_000n);
  });

  it("takes no penalty at the availability floor", async () => {
    expect(await refundAfter({ 3: { down: 6_912 } })).to.deep.equal([480_000n, 0n, 0n]);
  });

  it("takes the penalty one second below the floor", async () => {
    expect(await refundAfter({ 3: { down: 6_913 } })).to.deep.equal([480_070n, 0n, 48_006n]);
  });

  it("excuses curtailment up to the day's flexibility, and no more", async () => {
    const { seriesId, rightId } = await sold({ flexibilityBps: 1_000 });
    await s.buy(s.bob, seriesId, 0, 3, 1);
    await s.record([0, 3, 10, 24], Object.fromEntries([0, 1, 2, 3].map((index) => [index, { curtailed: ALL }])));
    await s.market.settle(seriesId, 1);
    expect(await refundOf(rightId)).to.deep.equal([4n * PRICE, 0n, 320_000n]); // 2.4 of the 4 hours are excused
  });

  it("rounds the day's flexibility down", async () => {
    const { seriesId } = await sold({ flexibilityBps: 1 });
    await s.record([0, 10, 24], { 3: { curtailed: 100 } });
    const [event] = await s.eventsOf(s.market.settle(seriesId, 1), "HoursMissed");
    expect([...(event!["missed"] as bigint[])]).to.deep.equal([0n, 0n, 69n, 31n]); // of 69.12 GPU-seconds
  });

  it("excuses announced maintenance, as often and as long as agreed, and no downtime beside it", async () => {
    const { seriesId, rightId } = await sold({ maintenanceSec: 5 * 3600 - 1 });
    await s.reach(hour(-23));
    await s.refuses(s.seller.announce(seriesId, hour(1), hour(2), 0), "NoticeTooShort");
    for (const until of [2, 7]) await s.refuses(s.seller.announce(seriesId, hour(2), hour(until), 0), "BadHour");
    await s.seller.announce(seriesId, hour(2), hour(6), 0);
    await s.refuses(s.seller.announce(seriesId, hour(7), hour(8), 0), "NoMaintenanceLeft");
    await s.record([0, 2, 6, 10, 24], { 5: { down: ALL }, 6: { down: ALL } });
    const missed = await s.eventsOf(s.market.settle(seriesId, 1), "HoursMissed");
    expect(missed.map((event) => Array.from(event["missed"] as bigint[], Number))).to.deep.equal([
      [0, ALL, 0, 0],
      [0, 0, 0, ALL],
    ]);
    expect(await refundOf(rightId)).to.deep.equal([2n * PRICE, 0n, PRICE / 10n]);
  });

  it("charges neither side for an hour that the oracles skipped", async () => {
    await s.fix(-1, 3n * USD);
    await s.meters.skip(hour(3) / 3600);
    expect(await refundAfter({ 3: { down: ALL } })).to.deep.equal([PRICE, 0n, 0n]);
  });

  it("charges neither side for hours after the oracles' last report", async () => {
    await s.meters.setReportedUntil(hour(9));
    expect(await refundAfter({ 8: { down: ALL }, 9: { down: ALL } })).to.deep.equal([2n * PRICE, 0n, PRICE / 10n]);
  });

  it("rounds income down, and gives what is left to the last refund", async () => {
    const seriesId = await s.issue({ ...AUCTIONED, service: { ...SERVICE, availabilityBps: 10_000 } });
    await s.market.connect(s.bob).bid(seriesId, 1, PRICE + 1n);
    await s.reach(hour(-24));
    await s.market.clear(seriesId);
    const rightId = await s.buy(s.alice, seriesId, 0, 24, 1);
    await s.fix(0, 9n * USD);
    await s.record([0, 24, 48], { 0: { down: ALL }, 1: { down: ALL }, 2: { down: 1 } });
    const [missed] = await s.eventsOf(s.market.settle(seriesId, 2), "HoursMissed");
    expect([...(missed!["shortfall"] as bigint[])]).to.deep.equal([
      0n,
      24n,
      0n,
      83_334_780_092_592_593n,
      9n * USD,
      true,
    ]);
    expect(await s.income()).to.equal(43_999_930n + 43_999_952n + 48_000_024n);
    expect(await refundOf(seriesId)).to.deep.equal([4_000_071n, 2_000_034n, 400_007n]);
    await s.market.refundRight(s.bob, seriesId);
    expect(await refundOf(rightId)).to.deep.equal([4_000_071n, 2_000_034n, 400_006n]);
  });

  it("keeps the bond until the refund is paid, and pays it once", async () => {
    const { seriesId, rightId } = await sold();
    await s.market.connect(s.alice).allocate(rightId, 1, "");
    await s.record([0, 10, 24], { 3: { down: ALL } });
    await s.market.settle(seriesId, 1);
    expect((await s.market.statusOf(seriesId)).lockedAssets).to.equal(1_200_000n);
    await s.refuses(s.market.refundRight(s.alice, rightId), "NothingHeld");
    expect(await s.gainOf(s.alice, () => s.market.refundAllocation(1))).to.equal(2_200_000n);
    for (const allocationId of [1, 2]) await s.refuses(s.market.refundAllocation(allocationId), "AllocationNotOpen");
    expect((await s.market.statusOf(seriesId)).lockedAssets).to.equal(0);
  });

  it("leaves the rights that a contract holds to it, for 90 days", async () => {
    const { seriesId, rightId } = await sold();
    await s.seller.reclaim(seriesId, hour(0));
    await s.networkHelpers.setCode(s.alice.address, "0x00");
    await s.refuses(s.market.refundRight(s.alice, rightId), "TooEarly").withArgs(hour(48) + 90 * DAY);
    await s.time.setNextBlockTimestamp(hour(48) + 90 * DAY);
    expect(await s.gainOf(s.alice, () => s.market.refundRight(s.alice, rightId))).to.equal(20n * USD);
  });

  for (const seed of [1, 2, 3])
    it(`charges for what was available and ends empty, in random history ${seed}`, async () => {
      const random = randomOf(seed);
      const below = (count: number) => Math.floor(random() * count);
      const seriesId = await s.issue({
        pricing: { ...PRICING, stepBps: 300 },
        service: { ...SERVICE, flexibilityBps: 100, noticeSec: 3600 },
      });
      const outages: Outages = {};
      for (let i = 0; i < 9; ++i) outages[below(48)] = { down: below(ALL / 2), curtailed: below(ALL / 2) };
      const [endIndex, rightIds] = [30 + below(15), new Set<bigint>()];
      let [dueAssets, allocationCount] = [0, 0];
      for (let now = 0; now < 26; now += 1 + below(3)) {
        await s.reach(hour(now));
        const from = now + 1 + below(8);
        const until = from + 1 + below(14);
        const { priceAssets, freeGpuCount } = await s.market.quote(seriesId, hour(from), hour(until));
        const gpuCount = Math.min(Number(freeGpuCount), 1 + below(3));
        if (gpuCount === 0) continue;
        const rightId = await s.buy(s.alice, seriesId, from, until, gpuCount);
        if (below(2) === 0) rightIds.add(rightId);
        else await s.market.connect(s.alice).allocate(rightId, gpuCount, `key ${++allocationCount}`);
        for (let i = from; i < Math.min(until, endIndex); ++i)
          dueAssets +=
            Number(priceAssets) * gpuCount * (1 - ((outages[i]?.down ?? 0) + (outages[i]?.curtailed ?? 0)) / ALL);
      }
      await s.seller.reclaim(seriesId, hour(endIndex));
      await s.seller.withdrawBond(seriesId, BOND - (await s.market.statusOf(seriesId)).lockedAssets, s.sponsor);
      for (const day of [0, 1]) await s.fix(day, 4n * USD);
      await s.record([...Array(49).keys()], outages);
      await s.market.settle(seriesId, 2);
      for (const rightId of rightIds) await s.market.refundRight(s.alice, rightId);
      for (let i = 1; i <= allocationCount; ++i) await s.market.refundAllocation(i);

      expect(Number(await s.income())).to.be.within(dueAssets - 9, dueAssets);
      const { funds, supply } = await s.market.statusOf(seriesId);
      expect([
        supply.freeUnits,
        supply.heldUnits,
        supply.usedUnits + supply.retiredUnits + supply.lapsedUnits,
      ]).to.deep.equal([0n, 0n, 384n]);
      await s.seller.withdrawBond(seriesId, funds.bondAssets, s.sponsor);
      expect(await s.asset.balanceOf(s.market)).to.equal(0);
    });
});
