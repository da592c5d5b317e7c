import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, enforcementWorld, signTerms } from "../enforcementWorld.ts";
import { at, DAY } from "../facilityWorld.ts";
import { BASE, ENDS, LOT_ID, networkHelpers, settled, whole } from "../leasesStage.ts";

// Days, weeks and worst-case rents whose division has a remainder.

const { time } = networkHelpers;
const HOUR = 3600;
const WEEK = 7 * DAY;
const END_AT = ENDS[1]; // of the first period, a midnight

describe("Leases: rounding", () => {
  describe("of days", () => {
    /** The first period's rent, paid at a time. */
    const paidAt = async (timeAt: number, dueSec = 10 * DAY) => {
      const world = await settled(1, { payment: { ...NO_CLAUSES.payment, dueSec: BigInt(dueSec) } });
      await time.setNextBlockTimestamp(timeAt);
      await world.leases.connect(world.lessee).pay(1, 0, BASE);
      return async (dayAt: number) => (await world.leases.takingsAfter(world.payee, world.coin, dayAt)).rentAssets;
    };

    for (const [what, timeAt, dayAt] of [
      ["on time belongs to the midnight at which its period ended", END_AT + 5 * DAY + 13 * HOUR, END_AT],
      ["late belongs to the day on which it was paid", END_AT + 12 * DAY + 13 * HOUR, END_AT + 12 * DAY],
    ] as const) {
      it(`rent that is paid ${what}`, async () => {
        const takingsAfter = await paidAt(timeAt);
        // Ask for the takings after the previous day, and after that day.
        for (const [afterAt, assets] of [
          [dayAt - 1, BASE],
          [dayAt, 0n],
        ] as const) {
          expect(await takingsAfter(afterAt), String(afterAt - dayAt)).to.equal(assets);
        }
      });
    }

    it("late rent belongs to the day of its payment, unless its lease gives more than 11 days to pay", async () => {
      for (const [dueSec, assets] of [
        [11 * DAY + 1, 0n],
        [11 * DAY, BASE],
      ] as const) {
        const takingsAfter = await paidAt(END_AT + 40 * DAY, dueSec);
        expect(await takingsAfter(END_AT)).to.equal(assets);
      }
    });

    it("a payment date waits for the periods that had ended when its day began, whatever its hour", async () => {
      const { leases, payee } = await settled(1);
      const untilAt = (dayAt: number) => leases.awaitedUntilAt(LOT_ID, payee, dayAt);
      expect(await untilAt(ENDS[0] - 1)).to.equal(0n);
      expect(await untilAt(END_AT - 1)).to.equal(0n);
      const { dueAt } = await leases.receivable(1, 0);
      expect(await untilAt(END_AT)).to.equal(dueAt + 1n);
      expect(await untilAt(END_AT + DAY - 1)).to.equal(dueAt + 1n);
      // Rent is not overdue in the second in which it is due.
      await time.increaseTo(dueAt);
      expect(await untilAt(END_AT)).to.equal(dueAt + 1n);
      await time.increaseTo(dueAt + 1n);
      expect(await untilAt(END_AT)).to.equal(0n);
    });

    it("only the payee's payment dates wait for an early end, from the first midnight that is not before it", async () => {
      const midnightAt = ENDS[0] + 10 * DAY;
      for (const endAt of [midnightAt - HOUR, midnightAt]) {
        const { leases, lessee, payee, stranger } = await settled(0);
        await time.setNextBlockTimestamp(endAt - 1);
        await leases.connect(lessee).terminate(1);
        await time.increaseTo(midnightAt);
        expect(await leases.awaitedUntilAt(LOT_ID, payee, midnightAt - 1)).to.equal(0n);
        expect(await leases.awaitedUntilAt(LOT_ID, payee, midnightAt)).to.equal(endAt + 15 * DAY);
        expect(await leases.awaitedUntilAt(LOT_ID, stranger, midnightAt)).to.equal(0n);
      }
    });

    it("the days that are added up are the last two thousand, with all of today", async () => {
      const takingsAfter = await paidAt(END_AT + 5 * DAY);
      await time.increaseTo(END_AT + 2000 * DAY - 1);
      expect(await takingsAfter(0)).to.equal(BASE);
      await time.increaseTo(END_AT + 2000 * DAY);
      expect(await takingsAfter(0)).to.equal(0n);
    });
  });

  it("the age of a lease's debt is counted in calendar weeks, from that of the due time", async () => {
    const { leases, payee } = await settled(1);
    const { dueAt } = await leases.receivable(1, 0);
    expect(Number(dueAt) % WEEK).to.be.above(0);
    const weekAt = Number(dueAt) - (Number(dueAt) % WEEK);
    for (const [weekCount, ageIndex] of [
      [1, 1],
      [5, 2],
      [9, 3],
      [14, 4],
    ] as const) {
      for (const [timeAt, expected] of [
        [weekAt + weekCount * WEEK - 1, ageIndex - 1],
        [weekAt + weekCount * WEEK, ageIndex],
      ] as const) {
        await time.increaseTo(timeAt);
        expect((await leases.unpaidAssets(1, payee)).indexOf(BASE), String(weekCount)).to.equal(expected);
      }
    }
  });

  it("a lease's debt by age is that of its three newest invoices", async () => {
    const { leases, lessee, payee, record } = await settled(3, { periodCount: 6 });
    const endAt = at("2030-05-31");
    await record(endAt, whole(endAt));
    await time.increaseTo(endAt);
    await leases.settle(1, 3);
    for (const [periodIndex, leftAssets] of [1n, 20n, 300n, 4000n].entries()) {
      await leases.connect(lessee).pay(1, periodIndex, BASE - leftAssets);
    }
    // The first three were due on 10 May.
    expect(await leases.unpaidAssets(1, payee)).to.deep.equal([4000n, 320n, 0n, 0n, 0n]);
  });

  it("a year's rent, as a facility's rules see it, is rounded down after renewal and credits", async () => {
    const w = await enforcementWorld();
    const now = await w.networkHelpers.time.latest();
    const rules = { minRentBps: 2_000, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
    const facility = await w.subscribed(await w.createdWith({ letting: rules }, { raiseUntilAt: now + DAY }));
    const address = await facility.getAddress();
    await facility.startFunding();
    await w.registry.connect(w.sponsor).offerLien(LOT_1, address);
    await facility.connect(w.sponsor).draw(LOT_1, w.unit);

    const renewal = { ...NO_CLAUSES.exit, renewalPeriodCount: 1n, renewalRentBps: 9_001n };
    const sla = [{ availabilityBps: 10_000, creditBps: 1_303 }];
    for (const [exit, steps, yearAssets] of [
      [renewal, [], 10_801_232n], // 90.01 % of 12,000,036 are 10,801,232.4
      [NO_CLAUSES.exit, sla, 10_436_431n], // 86.97 % are 10,436,431.3
      [NO_CLAUSES.exit, [{ availabilityBps: 10_000, creditBps: 10_000 }], 0n],
    ] as const) {
      const changed = { payee: address, baseRentAssets: 1_000_003n, exit, sla: [...steps] };
      const { terms, signature } = await signTerms(w, w.mallory, changed);
      await expect(w.leases.connect(w.sponsor).open(terms, signature))
        .to.be.revertedWithCustomError(facility, "Facility_RentTooLow")
        .withArgs(LOT_1, yearAssets, 150_000n * w.unit);
    }
  });
});
