import { expect } from "chai";
import { ZeroHash } from "ethers";
import { computeStage, floorOf, hour, partOf, PRICING, SERVICE, type Stage } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// A void once barred the lot for the whole notice, however little was sold. So a seller could sell one hour for next to
// nothing, void it, and hand over a lot that could not be let for 30 days.

describe("Finding: the bar after a void", () => {
  let s: Stage;
  beforeEach(async () => {
    s = await computeStage();
  });
  const LONG = { service: { ...SERVICE, noticeSec: 30 * DAY } };

  /** The end of the bar after a void at this time. With the usual terms, the notice then ends as hour 20 begins. */
  async function barOf(seriesId: bigint, voidAt = hour(-4)): Promise<number | undefined> {
    const own = s.registry.connect(s.sponsor);
    await own.registerSite("0x4e4f", ZeroHash);
    await own.moveLot(LOT_1, 2);
    await s.time.setNextBlockTimestamp(voidAt);
    const [barred] = await s.eventsOf(s.market.declareVoid(seriesId), "LotBarred");
    await own.moveLot(LOT_1, 1);
    return barred && Number(barred["untilAt"]);
  }

  it("keeps only the sold hour from the lot's next owner", async () => {
    const pricing = { ...PRICING, startAssets: 1n };
    const seriesId = await s.issue({ ...LONG, untilAt: hour(24 * 28), pricing }, floorOf(1n));
    await s.buy(s.mallory, seriesId, 0, 1, 1);
    await barOf(seriesId);
    await s.registry.connect(s.sponsor).passLot(LOT_1, s.bob);
    await s.refuses(s.market.requireLettable(LOT_1, hour(0), hour(720)), "LotBarred").withArgs(LOT_1, hour(1));
    await s.market.requireLettable(LOT_1, hour(1), hour(720));
  });

  /** The first hours of purchases of three hours each. */
  for (const [title, starts, untilAt, lateSec] of [
    ["is not set if nothing is sold", [], undefined, 0],
    ["ends with the last sold hour, after a gap", [2, 9], hour(12), 0],
    ["ends with the last of purchases that overlap", [2, 3], hour(6), 0],
    ["ends with the notice if the sold hours end with it", [17], hour(20), 0],
    ["ends with the notice if the sold hours go on", [19], hour(20), 0],
    ["ends with the notice if hours are sold before and after it", [2, 30], hour(20), 0],
    ["is not set if the sold hours begin as the notice ends", [20], undefined, 0],
    ["is set if they begin a second before that", [20], hour(20) + 1, 1],
    ["is not set if they begin later", [21], undefined, 0],
  ] as const)
    it(title, async () => {
      const seriesId = await s.issue();
      for (const from of starts) await s.buy(s.alice, seriesId, from, from + 3, 1);
      expect(await barOf(seriesId, hour(-4) + lateSec)).to.equal(untilAt);
    });

  it("covers an auction's whole window", async () => {
    expect(await barOf(await s.auction(s.alice, 1, LONG))).to.equal(hour(48));
  });

  it("covers an hour with as many GPUs from the auction as from the spot sale", async () => {
    const seriesId = await s.auction(s.alice, 1, LONG);
    await s.buy(s.bob, seriesId, 47, 48, 1);
    expect(await barOf(seriesId)).to.equal(hour(48));
  });

  for (const [title, untilIndex] of [
    ["leaves out the auctioned hours that a stop has returned", 10],
    ["covers those that were sold again, after a gap", 31],
  ] as const)
    it(title, async () => {
      const [seriesId, alice] = [await s.auction(s.alice, 1, LONG), s.market.connect(s.alice)];
      await alice.split(seriesId, 1, hour(10));
      await alice.allocate(partOf(seriesId, 10, 48), 1, "");
      await alice.stop(1, false);
      if (untilIndex > 10) await s.buy(s.bob, seriesId, untilIndex - 1, untilIndex, 1);
      expect(await barOf(seriesId)).to.equal(hour(untilIndex));
    });

  it("is not shortened by the void of another series", async () => {
    const [firstId, secondId] = [await s.issue({ gpuCount: 4 }), await s.issue({ firstDeviceIndex: 4, gpuCount: 4 })];
    await s.buy(s.alice, firstId, 0, 9, 1);
    await s.buy(s.alice, secondId, 0, 2, 1);
    expect([await barOf(firstId), await barOf(secondId, hour(-3))]).to.deep.equal([hour(9), hour(9)]);
  });
});
