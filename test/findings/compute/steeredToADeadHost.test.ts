import { expect } from "chai";
import {
  hour,
  LOT_ID,
  reportedStage,
  type Conduct,
  type ReportedStage,
} from "../../contracts/compute/reportedStage.ts";
import { computeStage, hour as stageHour } from "../../contracts/compute/stage.ts";

// A holder could have its right named to a dead, unsold host and prove every hour, and so leave a forward sale without
// the fee. The series has hosts at the devices 8, 16 and 24. The second is dead, and Bob has won one in the auction.

const secondDead: Conduct = (index, lotId) => (lotId === LOT_ID && index >= 16 && index < 24 ? undefined : 3600);
const neighbours = (index: number, lotId: bigint) => lotId === LOT_ID && (index === 15 || index === 24);

/** The devices of each allocation. */
async function devicesIn({ market }: Pick<ReportedStage, "market">) {
  const named = await market.queryFilter(market.filters.DevicesAssigned());
  return named.map(({ args }) => Array.from(args.deviceIndexes, Number));
}
const hostsIn = async (s: ReportedStage) => (await devicesIn(s)).map((devices) => devices.filter((i) => i % 8 === 0));
const mark = (s: ReportedStage, firstIndex: number, isOutOfService = true) =>
  s.market.connect(s.operator).markDevices(s.seriesId, firstIndex, 8, isOutOfService);

describe("Finding: a buyer steers its right to a dead host", () => {
  for (const isPaused of [true, false])
    for (const isMarked of [true, false]) {
      const how = isPaused ? "by a split in a paused series" : "with one spot hour";
      it(`${isMarked ? "misses a marked host" : "reaches a host without a mark"} ${how}`, async () => {
        const s = await reportedStage();
        const bob = s.market.connect(s.bob);
        if (isMarked) await mark(s, 16);
        let rightId = s.seriesId;
        if (isPaused) {
          await s.market.connect(s.operator).pause(s.seriesId);
          const [earlyId, lateId] = await bob.split.staticCall(rightId, 8, hour(1));
          await bob.split(rightId, 8, hour(1));
          await bob.allocate(earlyId, 8, "");
          rightId = lateId;
          await s.report(secondDead); // In hour 0 the first host is in use, so an idle one is preferred.
        } else await bob.allocate(await s.buy(s.bob, 0, 1, 8), 8, "");
        await bob.allocate(rightId, 8, "");
        expect(await hostsIn(s)).to.deep.equal([[8], [isMarked ? 24 : 16]]);
        while (s.now.filed.length < 26) await s.report(secondDead);
        const proven = bob.prove(2, ...s.proof(1, neighbours));
        if (isMarked) await expect(proven).to.be.revertedWithCustomError(s.market, "Compute_NothingProven");
        else await expect(proven).to.emit(s.market, "HourProven");
      });
    }

  it("names a host that is in use until the start before a marked one, and that when no other is free", async () => {
    const s = await reportedStage();
    const alice = s.market.connect(s.alice);
    const [earlyId, lateId] = [await s.buy(s.alice, 0, 1, 16), await s.buy(s.alice, 1, 2, 16)];
    await mark(s, 8);
    await alice.allocate(earlyId, 16, "");
    await s.report();
    await s.market.connect(s.bob).allocate(s.seriesId, 8, "");
    await alice.allocate(lateId, 16, "");
    expect(await hostsIn(s)).to.deep.equal([[16, 24], [16], [8, 24]]);
  });

  it("extends no allocation on a marked host, until the mark is off", async () => {
    const s = await reportedStage();
    const alice = s.market.connect(s.alice);
    await alice.allocate(await s.buy(s.alice, 0, 1, 8), 8, "");
    const rightId = await s.buy(s.alice, 1, 9, 8);
    await expect(mark(s, 8)).to.emit(s.market, "DevicesMarked").withArgs(s.seriesId, 8, 8, true);
    await expect(alice.extend(1, rightId, "")).to.be.revertedWithCustomError(s.market, "Compute_OutOfService");
    await mark(s, 8, false);
    await alice.extend(1, rightId, "");
    expect(await hostsIn(s)).to.deep.equal([[8], [8]]);
  });

  it("lets only the lot's operator mark, and only whole hosts of the series", async () => {
    const s = await reportedStage();
    const refuses = (sent: Promise<unknown>, reason: string) =>
      expect(sent).to.be.revertedWithCustomError(s.market, `Compute_${reason}`);
    await refuses(s.market.connect(s.bob).markDevices(s.seriesId, 8, 8, true), "NotAllowed");
    await refuses(s.market.connect(s.operator).markDevices(s.seriesId, 8, 4, true), "PartOfHost");
    for (const firstIndex of [0, 12, 32]) await refuses(mark(s, firstIndex), "OtherDevices").withArgs(8, 31, 8);
    await mark(s, 24);
  });

  it("names marked GPUs last in a series without hosts", async () => {
    const s = await computeStage();
    const seriesId = await s.issue();
    const rightId = await s.buy(s.alice, seriesId, 0, 1, 7);
    await s.seller.markDevices(seriesId, 1, 2, true);
    await s.reach(stageHour(-1));
    for (const gpuCount of [3, 4]) await s.market.connect(s.alice).allocate(rightId, gpuCount, "");
    expect(await devicesIn(s)).to.deep.equal([
      [0, 3, 4],
      [2, 5, 6, 7],
    ]);
  });
});
