import { expect } from "chai";
import { LOT_1 } from "../enforcementWorld.ts";
import { DAY, USD } from "../facilityWorld.ts";
import {
  ALL,
  AUCTIONED,
  BOND,
  computeStage,
  during,
  upTo,
  hour,
  partOf,
  PRICE,
  SERVICE,
  type Outages,
  type Stage,
} from "./stage.ts";

describe("ComputeMarket: delivery", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));
  const refundOf = async (rightId: bigint) => [...(await s.market.refundOf(rightId, 1))];
  /** Alice has one GPU for the first ten hours, from the spot sale. */
  const spot = async () => {
    const seriesId = await s.issue();
    return { seriesId, rightId: await s.buy(s.alice, seriesId, 0, 10, 1) };
  };
  /** Alice has won all GPUs. The right is that to their first ten hours. */
  const sold = async (service = {}) => {
    const seriesId = await s.auction(s.alice, 8, { service: { ...SERVICE, ...service } });
    await s.market.connect(s.alice).split(seriesId, 8, hour(10));
    return { seriesId, rightId: partOf(seriesId, 0, 10) };
  };
  const refundAfter = async (outages: Outages, service = {}) => {
    const { seriesId, rightId } = await sold(service);
    await s.record(upTo(24), outages);
    await s.market.settle(seriesId, 1);
    return refundOf(rightId);
  };

  it("pays for a whole day, used or not, from its two midnight meters, and needs no meter without sales", async () => {
    const { seriesId, rightId } = await spot();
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
    await s.recordOnly([0, 10, 24], outages);
    await expect(s.market.settle(seriesId, 1))
      .to.be.revertedWithCustomError(s.meters, "Telemetry_NotRecorded")
      .withArgs(LOT_1, hour(8) / 3600);
    await s.record(upTo(24), outages);
    await s.market.settle(seriesId, 1);
    expect(await refundOf(partOf(rightId, 0, 9))).to.deep.equal([0n, 0n, 0n]);
    expect(await refundOf(partOf(rightId, 9, 10))).to.deep.equal([PRICE, 0n, PRICE / 10n]);
    expect(await s.income()).to.equal(22n * 8n * PRICE - 1n);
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
    await s.record(upTo(24), { 3: { down: ALL } });
    await s.refuses(s.market.settle(seriesId, 1), "IndexNotFixed").withArgs(hour(0), hour(96));
    await s.time.setNextBlockTimestamp(hour(96));
    await s.market.settle(seriesId, 1);
    expect((await refundOf(rightId))[1]).to.equal(500_000n);
  });

  it("takes no penalty at the availability floor", async () => {
    expect(await refundAfter({ 3: { down: 6_912 } })).to.deep.equal([480_000n, 0n, 0n]);
  });

  it("takes the penalty one second below the floor", async () => {
    expect(await refundAfter({ 3: { down: 6_913 } })).to.deep.equal([480_069n, 0n, 48_006n]);
  });

  it("excuses curtailment up to the day's flexibility, and no more", async () => {
    const { seriesId, rightId } = await sold({ flexibilityBps: 1_000 });
    await s.market.connect(s.alice).split(rightId, 1, hour(3));
    await s.record(upTo(24), Object.fromEntries([0, 1, 2, 3].map((index) => [index, { curtailed: ALL }])));
    await s.market.settle(seriesId, 1);
    expect(await refundOf(rightId)).to.deep.equal([4n * PRICE, 0n, 320_000n]); // 2.4 of the 4 hours are excused
  });

  it("rounds the day's flexibility down", async () => {
    const { seriesId } = await sold({ flexibilityBps: 1 });
    await s.record(upTo(24), { 3: { curtailed: 100 } });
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
    await s.record(upTo(24), { 5: { down: ALL }, 6: { down: ALL } });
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
    await s.market.connect(s.bob).bid(seriesId, 6, PRICE + 1n);
    await s.reach(hour(-24));
    await s.market.clear(seriesId);
    const rightId = await s.buy(s.alice, seriesId, 0, 24, 2);
    await s.fix(0, 9n * USD);
    await s.record(upTo(48), during(0, 24, { down: ALL / 3 }));
    const [missed] = await s.eventsOf(s.market.settle(seriesId, 2), "HoursMissed");
    // 128 of the auction's 144 GPU-hours were available, and none was left for the spot right.
    expect([...(missed!["shortfall"] as bigint[])]).to.deep.equal([
      0n,
      24n,
      0n,
      111_111_111_111_111_112n,
      9n * USD,
      true,
    ]);
    expect(await s.income()).to.equal(256_000_127n + 288_000_144n);
    expect([...(await s.market.refundOf(seriesId, 6))]).to.deep.equal([32_000_016n, 16_000_000n, 3_200_001n]);
    await s.market.refundRight(s.bob, seriesId);
    expect([...(await s.market.refundOf(rightId, 2))]).to.deep.equal([96_000_001n, 0n, 0n]);
  });

  it("keeps the bond until the refund is paid, and pays it once", async () => {
    const { seriesId, rightId } = await sold();
    await s.market.connect(s.alice).allocate(rightId, 8, "");
    await s.record(upTo(24), { 3: { down: ALL } });
    await s.market.settle(seriesId, 1);
    expect((await s.market.statusOf(seriesId)).lockedAssets).to.equal(240n * USD); // 60 % of the next day and the outage
    await s.refuses(s.market.refundRight(s.alice, rightId), "NothingHeld");
    expect(await s.gainOf(s.alice, () => s.market.refundAllocation(1))).to.equal(8n * 2_200_000n);
    for (const allocationId of [1, 2]) await s.refuses(s.market.refundAllocation(allocationId), "AllocationNotOpen");
    expect((await s.market.statusOf(seriesId)).lockedAssets).to.equal(230_400_000n);
  });

  it("leaves the rights that a contract holds to it, for 90 days", async () => {
    const { seriesId, rightId } = await spot();
    await s.seller.reclaim(seriesId, hour(0));
    await s.networkHelpers.setCode(s.alice.address, "0x00");
    await s.refuses(s.market.refundRight(s.alice, rightId), "TooEarly").withArgs(hour(48) + 90 * DAY);
    await s.time.setNextBlockTimestamp(hour(48) + 90 * DAY);
    expect(await s.gainOf(s.alice, () => s.market.refundRight(s.alice, rightId))).to.equal(20n * USD);
  });

  describe("of a lot that is sold in part", () => {
    /** Alice has four of the eight GPUs for the first two hours. */
    const refundIf = async (outages: Outages) => {
      const seriesId = await s.issue();
      const rightId = await s.buy(s.alice, seriesId, 0, 2, 4);
      await s.fix(0, 3n * USD);
      await s.record([0, 1, 2, 24], outages);
      await s.market.settle(seriesId, 1);
      return [...(await s.market.refundOf(rightId, 4))];
    };

    it("refunds nothing while the unsold GPUs are off", async () => {
      expect(await refundIf({ 0: { down: ALL / 2 }, 1: { down: ALL / 2 } })).to.deep.equal([0n, 0n, 0n]);
      expect(await s.income()).to.equal(8n * PRICE);
    });

    it("refunds what the available time is below the sold time, at the price alone", async () => {
      expect(await refundIf({ 0: { down: ALL }, 1: { down: ALL / 2 + 3600 } })).to.deep.equal([5n * PRICE, 0n, 0n]);
    });

    it("refunds a skipped hour, however much was available in the others", async () => {
      await s.meters.skip(hour(0) / 3600);
      expect(await refundIf({ 0: { down: ALL } })).to.deep.equal([4n * PRICE, 0n, 0n]);
    });

    it("measures the availability floor and the flexibility against the sold time", async () => {
      const seriesId = await s.auction(s.alice, 1, { service: { ...SERVICE, flexibilityBps: 1_000 } });
      // Of the 86,400 sold seconds, 8,640 may be curtailed and 864 may be missing without a penalty.
      await s.record(upTo(24), { ...during(0, 2, { curtailed: ALL }), 2: { curtailed: ALL - 3 * 3600 + 8_640 + 865 } });
      const [event] = await s.eventsOf(s.market.settle(seriesId, 1), "HoursMissed");
      expect([...(event!["missed"] as bigint[])]).to.deep.equal([0n, 0n, 8_640n, 865n]);
      expect((await refundOf(seriesId))[2]).to.equal(48_055n);
    });
  });
});
