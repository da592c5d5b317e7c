import { expect } from "chai";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { BASE, ENDS, ethers, GPU_COUNT, LOT_ID, networkHelpers, stage, type Terms } from "../leasesStage.ts";

// Lease 1 begins on 31 January 2030. Its first period has 672 hours; below 99 % it credits 10 %, below 95 % a quarter.

const { time } = networkHelpers;
const HOUR = 3_600;
const DAY = 86_400;
const COOLING = 4;
/** The start of an hour of the lease. */
const hour = (index: number) => ENDS[0] + index * HOUR;

/** The GPU time that was lost up to an hour's start, in hours of the whole lot. */
interface Lost {
  down?: number;
  curtailed?: number;
}

async function maintained(agreedCount = 48, changed: Partial<Terms> = {}) {
  const world = await stage();
  const { leases, lots, meters, lessee } = world;
  const maintenance = await ethers.deployContract("Maintenance", [leases, lots, meters]);
  await leases.link(ethers.ZeroAddress, ethers.ZeroAddress, maintenance);
  await world.open(changed);
  if (agreedCount > 0) await maintenance.connect(lessee).agree(1, agreedCount);
  const announce = (from: number, until: number, periodIndex = 0) =>
    maintenance.announce(1, periodIndex, hour(from), hour(until), COOLING);
  const refuses = (sent: Promise<unknown>, reason: string, ...facts: unknown[]) =>
    expect(sent)
      .to.be.revertedWithCustomError(maintenance, `Maintenance_${reason}`)
      .withArgs(...facts);
  /** The counters do not begin at zero, so that a difference is not the same as a sum. */
  const meter = async (lostBy: Record<number, Lost>) => {
    for (const [index, { down = 0, curtailed = 0 }] of Object.entries(lostBy))
      await world.record(hour(Number(index)), {
        available: 11 + (Number(index) - down - curtailed) * GPU_COUNT * HOUR,
        curtailed: 7 + curtailed * GPU_COUNT * HOUR,
      });
  };
  const settle = async (untilAt = ENDS[1]) => {
    await time.increaseTo(untilAt);
    await leases.settle(1, 0);
    return (await leases.queryFilter(leases.filters.Invoiced())).at(-1)!.args.statement;
  };
  return { ...world, maintenance, announce, refuses, meter, settle };
}

describe("Leases: announced maintenance", () => {
  describe("agree", () => {
    it("is open only to the lessee", async () => {
      const { maintenance, operator, payee, lessee, leases, lots, meters, refuses } = await maintained(0);
      for (const other of [operator, payee])
        await refuses(maintenance.connect(other).agree(1, 1), "NotLessee", 1, other);
      await expect(maintenance.connect(lessee).agree(1, 1)).to.emit(maintenance, "Agreed").withArgs(1, 1);
      const places = [await maintenance.leases(), await maintenance.registry(), await maintenance.telemetry()];
      expect(places).to.deep.equal([leases.target, lots.target, meters.target]);
    });

    it("lets only the lessee raise the hours of curtailment, up to 744", async () => {
      const { maintenance, operator, lessee, refuses } = await maintained();
      const agree = (hourCount: number) => maintenance.connect(lessee).agreeCurtailment(1, hourCount);
      await refuses(maintenance.connect(operator).agreeCurtailment(1, 1), "NotLessee", 1, operator);
      await expect(agree(10)).to.emit(maintenance, "CurtailmentAgreed").withArgs(1, 10);
      for (const hourCount of [10, 745]) await refuses(agree(hourCount), "BadHours", hourCount, 10, 744);
    });

    it("raises the hours up to 720, and never lowers them", async () => {
      const { maintenance, lessee, refuses } = await maintained(48);
      const byLessee = maintenance.connect(lessee);
      for (const hourCount of [0, 47, 48, 721])
        await refuses(byLessee.agree(1, hourCount), "BadHours", hourCount, 48, 720);
      await byLessee.agree(1, 720);
      expect(await maintenance.agreedHourCount(1)).to.equal(720);
    });
  });

  describe("announce", () => {
    it("is for whoever operates the lot now", async () => {
      const { maintenance, lots, operator, lessee, stranger, announce, refuses } = await maintained();
      const by = (who: typeof lessee) => maintenance.connect(who).announce(1, 0, hour(10), hour(14), COOLING);
      await refuses(by(lessee), "NotOperator", 1, lessee);
      await lots.passLot(LOT_ID, stranger);
      await refuses(announce(10, 14), "NotOperator", 1, operator);
      await expect(by(stranger)).to.emit(maintenance, "Announced").withArgs(1, 0, hour(10), hour(14), COOLING);
      expect(await maintenance.windowsOf(1, 0)).to.deep.equal([[BigInt(hour(10)), BigInt(hour(14))]]);
    });

    it("needs two days of notice, so an outage cannot be called maintenance afterwards", async () => {
      const { announce, refuses } = await maintained();
      await time.setNextBlockTimestamp(hour(100) - 2 * DAY);
      await announce(100, 101);
      await time.setNextBlockTimestamp(hour(101) - 2 * DAY + 1);
      await refuses(announce(101, 102), "BadWindow", hour(101), hour(102), hour(101) + 1, ENDS[1]);
    });

    it("takes whole hours within one period", async () => {
      const { maintenance, announce, refuses } = await maintained();
      for (const [fromAt, untilAt] of [
        [hour(10) + 1, hour(12)],
        [hour(10), hour(12) - 1],
        [hour(10), hour(10)],
        [hour(11), hour(10)],
        [hour(-1), hour(1)],
        [hour(671), hour(673)],
      ] as const)
        await refuses(
          maintenance.announce(1, 0, fromAt, untilAt, COOLING),
          "BadWindow",
          fromAt,
          untilAt,
          ...ENDS.slice(0, 2),
        );
      await refuses(announce(671, 673, 1), "BadWindow", hour(671), hour(673), ENDS[1], ENDS[2]);
      await announce(0, 1);
      await announce(671, 672);
      await announce(672, 673, 1);
    });

    it("takes no window after the lease's end", async () => {
      const { maintenance, refuses } = await maintained();
      const [fromAt, untilAt] = [ENDS[3], ENDS[3] + HOUR];
      await refuses(maintenance.announce(1, 3, fromAt, untilAt, COOLING), "BadWindow", fromAt, untilAt, fromAt, fromAt);
    });

    it("lets windows touch but not overlap, so no hour is excused twice", async () => {
      const { announce, refuses } = await maintained();
      await announce(30, 31);
      await announce(10, 14);
      for (const [from, until] of [
        [9, 11],
        [13, 15],
        [11, 12],
        [9, 15],
      ] as const)
        await refuses(announce(from, until), "Overlap", hour(10), hour(14));
      await refuses(announce(30, 31), "Overlap", hour(30), hour(31));
      await announce(9, 10);
      await announce(14, 15);
    });

    it("takes eight windows a period, so that an invoice always fits a transaction", async () => {
      const { announce, refuses } = await maintained();
      for (let index = 0; index < 8; index++) await announce(index, index + 1);
      await refuses(announce(8, 9), "TooManyWindows", 1, 8);
      await announce(672, 673, 1);
    });

    it("counts the windows of periods 0 to 11 against one year's hours, and those from 12 against the next", async () => {
      const { maintenance, refuses } = await maintained(10, { periodCount: 14 });
      const inPeriod = (periodIndex: number, hourCount: number) => {
        const fromAt = Number(addMonths(BigInt(ENDS[0]), periodIndex));
        return maintenance.announce(1, periodIndex, fromAt, fromAt + hourCount * HOUR, COOLING);
      };
      await inPeriod(0, 3);
      await inPeriod(1, 4);
      await refuses(inPeriod(11, 4), "NotAgreed", 1, 11, 10);
      await inPeriod(11, 3);
      await inPeriod(12, 9);
      await refuses(inPeriod(13, 2), "NotAgreed", 1, 11, 10);
      const counts = [await maintenance.announcedHourCount(1, 0), await maintenance.announcedHourCount(1, 1)];
      expect(counts).to.deep.equal([10n, 9n]);
    });

    it("takes none that the lessee has not agreed to", async () => {
      const { announce, refuses } = await maintained(0);
      await refuses(announce(10, 11), "NotAgreed", 1, 1, 0);
    });
  });

  describe("an invoice", () => {
    it("credits nothing for 48 hours down in two windows", async () => {
      const { announce, meter, settle } = await maintained();
      await announce(100, 140);
      await announce(200, 208);
      await meter({ 0: {}, 100: {}, 140: { down: 40 }, 200: { down: 40 }, 208: { down: 48 }, 672: { down: 48 } });
      const { availabilityBps, curtailedGpuSec, dueAssets } = await settle();
      expect([availabilityBps, curtailedGpuSec, dueAssets]).to.deep.equal([10_000n, 48n * 8n * 3_600n, BASE]);
    });

    it("credits an outage in full that an unused window was meant to hide", async () => {
      const { announce, meter, settle } = await maintained();
      await announce(100, 148);
      await meter({ 0: {}, 100: { down: 24 }, 148: { down: 24 }, 672: { down: 48 } });
      const { availabilityBps, dueAssets } = await settle();
      expect([availabilityBps, dueAssets]).to.deep.equal([9_285n, (BASE * 3n) / 4n]); // 624 of 672 hours
    });

    it("takes curtailed time beyond a day and the agreed hours for downtime", async () => {
      for (const [agreedCount, excusedCount] of [
        [0, 24],
        [100, 124],
        [744, 672],
      ] as const) {
        const { maintenance, lessee, meter, settle } = await maintained(0);
        if (agreedCount > 0) await maintenance.connect(lessee).agreeCurtailment(1, agreedCount);
        await meter({ 0: {}, 672: { curtailed: 672 } });
        const { curtailedGpuSec, dueAssets } = await settle();
        expect(curtailedGpuSec).to.equal(excusedCount * GPU_COUNT * HOUR);
        expect(dueAssets).to.equal(excusedCount === 672 ? BASE : (BASE * 3n) / 4n);
      }
    });

    it("excuses curtailed hours in a window once", async () => {
      const { announce, meter, settle } = await maintained();
      await announce(100, 110);
      await meter({ 0: {}, 100: { curtailed: 1 }, 110: { down: 3, curtailed: 6 }, 672: { down: 13, curtailed: 6 } });
      const { availabilityBps, curtailedGpuSec } = await settle();
      expect([availabilityBps, curtailedGpuSec]).to.deep.equal([9_849n, 9n * 8n * 3_600n]); // 653 of 663 hours
    });

    it("excuses nothing where the meters show more time than the window has", async () => {
      const { announce, meter, settle } = await maintained();
      await announce(100, 110);
      await meter({ 0: {}, 100: { down: 1 }, 110: {}, 672: {} });
      expect((await settle()).curtailedGpuSec).to.equal(0);
    });

    it("waits for the meters at a window's ends, which anyone can record", async () => {
      const { leases, meters, announce, meter } = await maintained();
      await announce(100, 110);
      await meter({ 0: {}, 672: {} });
      await time.increaseTo(ENDS[1]);
      for (const index of [100, 110]) {
        await expect(leases.settle(1, 0))
          .to.be.revertedWithCustomError(meters, "Telemetry_NotRecorded")
          .withArgs(LOT_ID, hour(index) / HOUR - 1);
        await meter({ [index]: {} });
      }
      await expect(leases.settle(1, 0)).to.emit(leases, "Invoiced");
    });

    it("excuses a skipped hour once, inside a window or outside, and none of another period", async () => {
      const { meters, announce, meter, settle } = await maintained();
      await announce(100, 110);
      for (const index of [-1, 0, 99, 100, 109, 671, 672]) await meters.skip(hour(index) / HOUR);
      await meter({ 0: {}, 100: { down: 2 }, 110: { down: 7 }, 672: { down: 8 } });
      const { availabilityBps, curtailedGpuSec } = await settle();
      expect([availabilityBps, curtailedGpuSec]).to.deep.equal([10_000n, 8n * 8n * 3_600n]);
    });

    it("cuts a window at an early end, and asks for no meter after it", async () => {
      const { leases, lessee, announce, meter, settle } = await maintained(48, {
        exit: { ...NO_CLAUSES.exit, noticeSec: BigInt(DAY) },
      });
      await announce(120, 130);
      await announce(100, 110);
      await time.setNextBlockTimestamp(hour(104) - DAY - 1);
      await leases.connect(lessee).terminate(1);
      await meter({ 0: {}, 100: {}, 104: { down: 4 } });
      const { availabilityBps, curtailedGpuSec } = await settle(hour(104));
      expect([availabilityBps, curtailedGpuSec]).to.deep.equal([10_000n, 4n * 8n * 3_600n]);
    });

    it("asks for no meter of a window that begins when the lease ends", async () => {
      const { maintenance, announce } = await maintained();
      await announce(100, 110);
      expect(await maintenance.excusedGpuSec(1, 0, hour(100))).to.equal(0);
    });
  });
});
