import { expect } from "chai";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { deployAuthority } from "../marketsWorld.ts";
import { DAY_SEC, ethers, MAX_AGE_SEC, networkHelpers } from "../valuationWorld.ts";

const { time } = networkHelpers;
const HOUR_SEC = 3600n;
const GPUS = 7n;
const GPU_DAY_SEC = GPUS * DAY_SEC;

async function deployed() {
  const [admin] = await ethers.getSigners();
  const lots = await ethers.deployContract("MockLots");
  const meters = await ethers.deployContract("MockMeters");
  const none = ethers.ZeroAddress;
  const valuation = await ethers.deployContract("Valuation", [
    await deployAuthority(),
    lots,
    meters,
    none,
    none,
    MAX_AGE_SEC,
  ]);
  const kit = { siteId: 1, operator: admin!, gpuCount: GPUS, tdpW: 700, identityRoot: ethers.ZeroHash };
  const lot = { ...kit, modelId: ethers.id("H100"), costAssets: 1, commissionedAt: 1 };
  await lots.setLot(1, lot);
  const dayAt = (BigInt(await time.latest()) / DAY_SEC + 1n) * DAY_SEC;
  await time.increaseTo(dayAt + DAY_SEC + HOUR_SEC);
  return { lots, lot, meters, valuation, dayAt };
}

describe("Valuation: observe", () => {
  let w: Awaited<ReturnType<typeof deployed>>;

  beforeEach(async () => {
    w = await networkHelpers.loadFixture(deployed);
  });

  const epochTo = (timeAt: bigint) => timeAt / HOUR_SEC - 1n;
  const record = (timeAt: bigint, availableGpuSec: bigint, curtailedGpuSec = 0n) =>
    w.meters.record(1, epochTo(timeAt), { ...emptyMeter(GPUS), availableGpuSec, curtailedGpuSec });
  /** Records the meters of the 28 days up to a midnight, for a lot that was reporting before them. */
  const month = async (dayAt: bigint, availableGpuSec: bigint, curtailedGpuSec = 0n) => {
    await record(dayAt - 28n * DAY_SEC, 1000n);
    await record(dayAt, 1000n + availableGpuSec, curtailedGpuSec);
  };
  const shareAt = async (dayAt: bigint) => {
    await w.valuation.observe(1, dayAt);
    return w.valuation.workingShareBps(1);
  };
  const refused = (dayAt: bigint, error: string) =>
    expect(w.valuation.observe(1, dayAt)).to.be.revertedWithCustomError(w.valuation, error);

  describe("the working share", () => {
    it("is whole before the first observation", async () => {
      expect(await w.valuation.workingShareBps(1)).to.equal(10_000n);
    });

    const fullGpuSec = (28n * GPU_DAY_SEC * 95n) / 100n;
    for (const [what, availableGpuSec, shareBps] of [
      ["at most whole", 28n * GPU_DAY_SEC, 10_000n],
      ["whole from 95 % on", fullGpuSec, 10_000n],
      ["rounded down below that", fullGpuSec - 1n, 9_999n],
      ["79 % after a week without power", 21n * GPU_DAY_SEC, 7_894n],
      ["nothing for dead GPUs", 0n, 0n],
    ] as const)
      it(`is ${what}`, async () => {
        await month(w.dayAt, availableGpuSec);
        await expect(w.valuation.observe(1, w.dayAt))
          .to.emit(w.valuation, "Observed")
          .withArgs(1, w.dayAt, availableGpuSec, 28n * GPU_DAY_SEC, shareBps);
        expect(await w.valuation.workingShareBps(1)).to.equal(shareBps);
        expect((await w.valuation.observationOf(1)).dayAt).to.equal(w.dayAt);
      });

    it("counts curtailed time as down", async () => {
      await month(w.dayAt, 21n * GPU_DAY_SEC, 7n * GPU_DAY_SEC);
      expect(await shareAt(w.dayAt)).to.equal(7_894n);
    });

    it("requires nothing in exactly those hours of the 28 days that the oracles skipped", async () => {
      await month(w.dayAt, 0n);
      const [first, last] = [epochTo(w.dayAt - 28n * DAY_SEC) + 1n, epochTo(w.dayAt)];
      for (const epoch of [first - 1n, first, last, last + 1n]) await w.meters.skip(epoch);
      await expect(w.valuation.observe(1, w.dayAt))
        .to.emit(w.valuation, "Observed")
        .withArgs(1, w.dayAt, 0n, 28n * GPU_DAY_SEC - 2n * GPUS * HOUR_SEC, 0n);
    });

    it("counts the time before the first report as available, skipped or not", async () => {
      await w.meters.skip(epochTo(w.dayAt - 7n * DAY_SEC));
      await record(w.dayAt - 7n * DAY_SEC + HOUR_SEC, 0n);
      await record(w.dayAt, 5n);
      await expect(w.valuation.observe(1, w.dayAt))
        .to.emit(w.valuation, "Observed")
        .withArgs(1, w.dayAt, 21n * GPU_DAY_SEC + 5n, 28n * GPU_DAY_SEC, 7_894n);
    });

    for (const [what, ageDays, shareBps] of [
      ["is whole in the week after its commissioning", 6n, 10_000n],
      ["falls from then on", 14n, 7_894n],
      ["is nothing five weeks after it", 35n, 0n],
      ["is nothing if the commissioning is in the future", -5n, 0n],
    ] as const)
      it(`of a lot that never reported ${what}`, async () => {
        await w.lots.setLot(1, { ...w.lot, commissionedAt: w.dayAt - ageDays * DAY_SEC + 1n });
        for (const timeAt of [w.dayAt - 28n * DAY_SEC, w.dayAt])
          await w.meters.record(1, epochTo(timeAt), emptyMeter(0n));
        expect(await shareAt(w.dayAt)).to.equal(shareBps);
      });

    it("stays as it was after 28 days that were all skipped", async () => {
      const seams = await ethers.deployContract("MockSeams", [ethers.ZeroAddress]);
      const none = ethers.ZeroAddress;
      const own = await ethers.deployContract("Valuation", [
        await deployAuthority(),
        w.lots,
        seams,
        none,
        none,
        MAX_AGE_SEC,
      ]);
      await seams.setAvailable(1, epochTo(w.dayAt), 21n * GPU_DAY_SEC);
      await own.observe(1, w.dayAt);
      await seams.setSkipped(epochTo(w.dayAt + DAY_SEC), 28n * 24n);
      await expect(own.observe(1, w.dayAt + DAY_SEC))
        .to.emit(own, "Observed")
        .withArgs(1, w.dayAt + DAY_SEC, 0n, 0n, 7_894n);
    });
  });

  describe("the day", () => {
    it("must be a midnight with recorded meters at both ends, of a known lot", async () => {
      await refused(w.dayAt + HOUR_SEC, "Valuation_NotMidnight");
      await record(w.dayAt - 40n * DAY_SEC, 0n);
      for (const timeAt of [w.dayAt, w.dayAt - 28n * DAY_SEC]) {
        await expect(w.valuation.observe(1, w.dayAt))
          .to.be.revertedWithCustomError(w.meters, "Telemetry_NotRecorded")
          .withArgs(1, epochTo(timeAt));
        await record(timeAt, 0n);
      }
      await expect(w.valuation.observe(9, w.dayAt)).to.be.revertedWithCustomError(w.lots, "Registry_UnknownLot");
    });

    it("must be later than the last one", async () => {
      for (const dayAt of [w.dayAt - DAY_SEC, w.dayAt]) await month(dayAt, 0n);
      await shareAt(w.dayAt);
      for (const dayAt of [w.dayAt - DAY_SEC, w.dayAt])
        await refused(dayAt, "Valuation_DayObserved").withArgs(1, dayAt, w.dayAt);
    });

    it("must have come, and be at most three days ago, to the second", async () => {
      const dayAt = w.dayAt + 2n * DAY_SEC;
      await month(dayAt, 0n);
      for (const [timeAt, isRecent] of [
        [dayAt - 1n, false],
        [dayAt, true],
        [dayAt + 3n * DAY_SEC, true],
        [dayAt + 3n * DAY_SEC + 1n, false],
      ] as const) {
        const snapshot = await networkHelpers.takeSnapshot();
        await time.setNextBlockTimestamp(timeAt);
        if (isRecent) expect(await shareAt(dayAt)).to.equal(0n);
        else await refused(dayAt, "Valuation_DayNotRecent").withArgs(1, dayAt, timeAt);
        await snapshot.restore();
      }
    });
  });

  describe("a share that has moved", () => {
    /** Records the days before, of and after `w.dayAt`, each with so many days of availability. */
    const days = async (...counts: bigint[]) => {
      for (const [i, count] of counts.entries()) await month(w.dayAt + BigInt(i - 1) * DAY_SEC, count * GPU_DAY_SEC);
    };

    it("goes on in the same direction at once", async () => {
      await days(21n, 20n);
      await shareAt(w.dayAt - DAY_SEC);
      expect(await shareAt(w.dayAt)).to.equal(7_518n);
    });

    it("turns around only 24 hours later, either way", async () => {
      await days(20n, 21n, 20n);
      await shareAt(w.dayAt - DAY_SEC);
      for (const [dayAt, shareBps] of [
        [w.dayAt, 7_894n],
        [w.dayAt + DAY_SEC, 7_518n],
      ] as const) {
        const untilAt = BigInt(await time.latest()) + DAY_SEC;
        await time.setNextBlockTimestamp(untilAt - 1n);
        await refused(dayAt, "Valuation_TurnTooSoon").withArgs(1, shareBps, untilAt);
        await time.setNextBlockTimestamp(untilAt);
        expect(await shareAt(dayAt)).to.equal(shareBps);
      }
    });

    it("waits no longer because of a day that changed nothing", async () => {
      await days(20n, 20n, 21n);
      await shareAt(w.dayAt - DAY_SEC);
      await time.increase(DAY_SEC);
      await shareAt(w.dayAt);
      expect(await shareAt(w.dayAt + DAY_SEC)).to.equal(7_894n);
    });
  });
});
