import { expect } from "chai";
import { LOT_1 } from "../enforcementWorld.ts";
import { USD } from "../facilityWorld.ts";
import { ALL, AUCTIONED, BOND, computeStage, during, upTo, floorOf, hour, partOf, PRICE, type Stage } from "./stage.ts";

/** A struct as an event has it: the list of its fields. */
const listOf = (value: unknown): unknown =>
  typeof value === "object" && value !== null ? Object.values(value).map(listOf) : value;

describe("ComputeMarket: events, from which outsiders recompute its money", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));
  const tells = (sent: Promise<unknown>, name: string, ...args: unknown[]) =>
    expect(sent)
      .to.emit(s.market, name)
      .withArgs(...args);

  it("describe a series, its floor, its bond and its notices", async () => {
    const seriesId = await s.market.seriesIdOf(s.terms);
    const issued = s.seller.issue(s.terms, floorOf(USD), BOND);
    await tells(issued, "SeriesIssued", seriesId, LOT_1, listOf(s.terms), 384);
    await tells(issued, "FloorSet", seriesId, listOf(floorOf(USD)));
    await tells(issued, "BondPosted", seriesId, BOND);
    await tells(s.seller.withdrawBond(seriesId, 5, s.bob), "BondWithdrawn", seriesId, s.bob, 5);
    await tells(
      s.seller.announce(seriesId, hour(2), hour(4), 3),
      "MaintenanceAnnounced",
      seriesId,
      hour(2),
      hour(4),
      3,
    );
    await s.buy(s.alice, seriesId, 38, 44, 2);
    await s.fix(-5, 3n * USD);
    const shortfall = [40, 48, 0, 10n ** 18n, 3n * USD, false];
    await tells(s.seller.reclaim(seriesId, hour(40)), "SeriesEnded", seriesId, hour(40), 8, 8n * PRICE, shortfall);
    await s.registry.revokeAttestation(LOT_1, 1);
    await s.time.setNextBlockTimestamp(hour(-50));
    await tells(s.market.reprice(seriesId), "SaleRecorded", seriesId, false);
    const { endAt, settledUntilAt, gpuHourWh, isAuctionOpen, isBacked } = await s.market.statusOf(seriesId);
    expect({ endAt, settledUntilAt, gpuHourWh, isAuctionOpen, isBacked }).to.deep.equal({
      endAt: BigInt(hour(40)),
      settledUntilAt: BigInt(hour(0)),
      gpuHourWh: 1_050n,
      isAuctionOpen: false,
      isBacked: false,
    });
  });

  it("describe a right from its purchase to its refund", async () => {
    const [alice, bob] = [s.market.connect(s.alice), s.market.connect(s.bob)];
    const seriesId = await s.issue();
    const [rightId, earlyId] = [partOf(seriesId, 2, 12, PRICE), partOf(seriesId, 2, 7, PRICE)];
    const bought = alice.buy([s.purchase(seriesId, 2, 12, 3)]);
    await tells(bought, "HoursBought", seriesId, s.alice, rightId, hour(2), hour(12), 3, PRICE, 0);
    await tells(alice.split(rightId, 2, hour(7)), "RightSplit", rightId, s.alice, 2, hour(7));
    await tells(alice.list(earlyId, 2, USD), "RightListed", 1, seriesId, [earlyId, s.alice.address, 2, USD]);
    await tells(bob.buyListed(1, 1, USD), "RightResold", 1, s.bob, 1, 5n * USD);
    await tells(alice.delist(1), "RightDelisted", 1);
    const allocation = [earlyId, s.bob.address, 1, false, false];
    await tells(bob.allocate(earlyId, 1, "key"), "Allocated", 1, seriesId, allocation, hour(2), hour(7), "key");

    // The lot has 12 GPU-hours for the 15 that are sold in the first five hours.
    await s.record(upTo(24), during(2, 7, { down: ALL - (12 * 3600) / 5 }));
    await tells(s.market.settle(seriesId, 1), "DaySettled", seriesId, hour(0), [30, 27n * PRICE, 0, 3n * PRICE], 1_171);
    const refund = [PRICE, 0, 0];
    await tells(s.market.refundRight(s.alice, earlyId), "RightRefunded", seriesId, s.alice, earlyId, 0, 1, refund);
    await s.asset.setBlacklisted(s.bob, true);
    const refunded = s.market.refundAllocation(1);
    await tells(refunded, "RightRefunded", seriesId, s.bob, earlyId, 1, 1, refund);
    await tells(refunded, "PaymentKept", s.bob, PRICE);
    await tells(bob.collect(s.carol), "PaymentCollected", s.bob, s.carol, PRICE);
  });

  it("describe an order and its end", async () => {
    const alice = s.market.connect(s.alice);
    const seriesId = await s.issue();
    const terms = { seriesId, gpuCount: 4, hourCount: 2, maxPriceAssets: PRICE, expiresAt: hour(9), isAllOrNone: true };
    await tells(alice.placeOrder(terms, "key"), "OrderPlaced", 1, s.alice, listOf(terms), "key");
    await tells(alice.closeOrder(1), "OrderClosed", 1, 8n * PRICE);
  });

  it("describe each bid, what it won and what was returned", async () => {
    const seriesId = await s.issue(AUCTIONED);
    await tells(s.market.connect(s.alice).bid(seriesId, 4, 3n * USD), "BidPlaced", seriesId, s.alice, 4, 3n * USD);
    await s.market.connect(s.bob).bid(seriesId, 3, PRICE);
    await s.reach(hour(-24));
    const cleared = s.market.clear(seriesId);
    await tells(cleared, "BidClosed", seriesId, s.alice, [s.alice.address, 4, 3n * USD], 4, 4n * 48n * USD);
    await tells(cleared, "BidClosed", seriesId, s.bob, [s.bob.address, 3, PRICE], 2, 48n * PRICE);
    const status = await s.market.statusOf(seriesId);
    expect([status.forwardGpuCount, status.forwardAssets, status.isBacked]).to.deep.equal([6n, PRICE, true]);
  });
});
