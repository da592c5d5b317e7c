import { expect } from "chai";
import { computeStage, hour, PRICE, PRICING, type Stage } from "../../contracts/compute/stage.ts";

// Hours without a report are free. They once stayed on sale however long the oracles were silent.

describe("Finding: spot sales while the oracles are silent", () => {
  let s: Stage;
  let seriesId: bigint;
  beforeEach(async () => {
    s = await computeStage();
    seriesId = await s.issue({ untilAt: hour(240), pricing: { ...PRICING, stepBps: 10 } });
    await s.meters.setReportedUntil(hour(5));
  });
  const buy = () => s.market.connect(s.alice).buy([s.purchase(seriesId, 100, 110, 1)]);

  for (const [since, reportedAt, sinceAt] of [
    ["the last reported hour", hour(5), hour(5)],
    ["a report from before the window", hour(-30), hour(-30)],
    ["the window's start, in a deployment without a report", 0, hour(0)],
  ] as const)
    it(`go on for exactly three days after ${since}`, async () => {
      await s.meters.setReportedUntil(reportedAt);
      await s.time.setNextBlockTimestamp(sinceAt + 259_200);
      await expect(buy()).to.emit(s.market, "HoursBought");
      await s.time.setNextBlockTimestamp(sinceAt + 259_201);
      await s.refuses(buy(), "Unreported").withArgs(sinceAt);
    });

  it("have no quote and fill no order, until the next report", async () => {
    const order = { seriesId, gpuCount: 1, hourCount: 2, maxPriceAssets: PRICE, expiresAt: hour(99) };
    for (const isAllOrNone of [true, false]) await s.market.connect(s.bob).placeOrder({ ...order, isAllOrNone }, "");
    await s.reach(hour(77) + 1);
    const calls = [
      () => s.market.quote(seriesId, hour(100), hour(101)),
      () => s.market.requireForSale(seriesId),
      () => s.market.fillOrder(1),
      () => s.market.fillOrder(2),
      buy,
    ];
    for (const call of calls) await s.refuses(call(), "Unreported").withArgs(hour(5));
    await s.meters.setReportedUntil(hour(6));
    for (const call of calls) await call();
  });

  it("keep their price once the series is recorded as closed", async () => {
    await s.reach(hour(78));
    await expect(s.market.reprice(seriesId)).to.emit(s.market, "SaleRecorded").withArgs(seriesId, false);
    const { postedAssets } = await s.market.statusOf(seriesId);
    await s.reach(hour(90));
    expect((await s.market.statusOf(seriesId)).postedAssets).to.equal(postedAssets);
  });

  it("leave a buyer its hours, its stop and the money of its order", async () => {
    const alice = s.market.connect(s.alice);
    await s.reach(hour(-1));
    const rightId = await s.buy(s.alice, seriesId, 100, 110, 1);
    const order = { seriesId, gpuCount: 1, hourCount: 2, maxPriceAssets: PRICE, expiresAt: hour(99) };
    await alice.placeOrder({ ...order, isAllOrNone: true }, "");
    await s.reach(hour(78));
    await alice.allocate(rightId, 1, "");
    expect(await s.gainOf(s.alice, () => alice.stop(1, false))).to.equal(9n * PRICE);
    expect(await s.gainOf(s.alice, () => alice.closeOrder(1))).to.equal(2n * PRICE);
  });
});
