import { expect } from "chai";
import { boundLease, committedMonthCount, committedRent } from "../../../server/model/committedRent.ts";
import { committedText } from "../../../server/model/committedWords.ts";
import { cheapExitsOf, classOwedAtExit, earlyExitOf } from "../../../server/model/earlyExit.ts";
import { leaseRents } from "../../../server/model/financing/rents.ts";
import { leaseEndAt, openLease, terminate } from "../../../server/model/lease.ts";
import { dayText } from "../../../server/model/risk/figureWords.ts";
import { min, sum } from "../../../server/protocol/bigints.ts";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { NO_NOTICE_SEC } from "../../../server/protocol/leaseTerms.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/units.ts";
import type { CalendarDate } from "../../../server/schemas/facilities.ts";
import type { Lease } from "../../../server/schemas/leases.ts";
import type { CoursePoint } from "../../../server/schemas/outcomes.ts";
import { at, leaseTerms } from "./stage.ts";

const START_AT = at("2027-01-03");
const monthAt = (count: number) => addMonths(START_AT, count);

/** A lease of the API: 36 months at 12,000, which its lessee can end after 12 with 30 days' notice. */
function lease(exit: Partial<Lease["exit"]> = {}, changes: Partial<Lease> = {}): Lease {
  const renewal = { renewalPeriodCount: 0, renewalRentBps: 0 };
  const usual = { minPeriodCount: 12, noticeSec: 30 * 86_400, terminationFeeAssets: "0", purchaseAssets: "0" };
  return {
    leaseId: "1",
    lotId: "7",
    pricing: "TakeOrPay",
    startAt: String(START_AT),
    periodCount: 36,
    endCount: 36,
    settledCount: 0,
    endAt: null,
    isInDefault: false,
    purchaser: null,
    baseRentAssets: "12000",
    exit: { ...usual, ...renewal, ...exit },
    ...changes,
  } as Lease;
}

const committed = (one: Lease, nowAt = START_AT) => committedRent(boundLease(one), nowAt);

describe("a lease's committed rent", () => {
  it("ends at a free exit, and the rest is hoped for", () => {
    expect(committed(lease())).to.deep.equal({
      endAt: monthAt(36),
      untilAt: monthAt(12),
      rentAssets: 144_000n,
      exit: { at: monthAt(12), feeAssets: 0n, cutAssets: 288_000n, isCheap: true },
      purchase: null,
      committedAssets: 144_000n,
      hopedAssets: 288_000n,
    });
  });

  it("is only the notice once the firm months are over, without the months that are invoiced", () => {
    const { untilAt, committedAssets } = committed(lease({}, { settledCount: 15 }), monthAt(15) - 1n);
    expect([untilAt, committedAssets]).to.deep.equal([monthAt(16), 12_000n]);
  });

  it("is the whole term if all months are firm, or no notice is possible", () => {
    for (const exit of [{ minPeriodCount: 36 }, { minPeriodCount: 48 }, { noticeSec: NO_NOTICE_SEC }])
      expect(committed(lease(exit))).to.include({ untilAt: monthAt(36), exit: null, hopedAssets: 0n });
  });

  it("has no purchase while the lessee is in default, or once it has bought", () => {
    const option = { noticeSec: NO_NOTICE_SEC, purchaseAssets: "50000" };
    expect(committed(lease(option)).purchase).not.to.equal(null);
    for (const status of [{ isInDefault: true }, { purchaser: "lessee" }])
      expect(committed(lease(option, status)).purchase).to.equal(null);
  });

  it("ends at a purchase, which needs no notice, unless a sale of the lot has ended the option", () => {
    const option = { noticeSec: NO_NOTICE_SEC, purchaseAssets: "50000" };
    expect(committed(lease(option))).to.include({ untilAt: monthAt(12), exit: null, committedAssets: 194_000n });
    const sold = lease(option, { endCause: "Sale", endAt: String(monthAt(14)), endCount: 14 });
    expect(committed(sold)).to.include({ untilAt: monthAt(14), purchase: null, committedAssets: 168_000n });
  });

  it("lasts to the end if leaving or buying costs as much as the rent that it cuts off", () => {
    const untilAt = (exit: Partial<Lease["exit"]>) => committed(lease(exit)).untilAt;
    expect(untilAt({ terminationFeeAssets: "11999" })).to.equal(monthAt(12));
    expect(untilAt({ terminationFeeAssets: "12000" })).to.equal(monthAt(36));
    expect(untilAt({ noticeSec: NO_NOTICE_SEC, purchaseAssets: "287999" })).to.equal(monthAt(12));
    expect(untilAt({ noticeSec: NO_NOTICE_SEC, purchaseAssets: "288000" })).to.equal(monthAt(36));
    const lastDays = committed(lease(), monthAt(36) - 40n * DAY_SEC);
    expect(lastDays.untilAt, "a free exit in the last month").to.equal(lastDays.exit!.at);
  });

  it("is counted in whole months for a draft", () => {
    expect(committedMonthCount(lease())).to.equal(12);
    expect(committedMonthCount(lease({ minPeriodCount: 0, noticeSec: 45 * 86_400 }))).to.equal(1);
    expect(committedMonthCount(lease({ terminationFeeAssets: "12000" })), "a begun month costs no fee").to.equal(35);
    expect(committedMonthCount(lease({ terminationFeeAssets: "24000" }))).to.equal(35);
    expect(committedMonthCount(lease({ minPeriodCount: 36 }))).to.equal(36);
    expect(committedMonthCount(lease({ minPeriodCount: 36 }, { pricing: "Metered" }))).to.equal(0);
  });

  it("is nothing for rent by use, even with a fee for leaving", () => {
    const metered = lease({ terminationFeeAssets: "500" }, { pricing: "Metered", baseRentAssets: "0" });
    expect(committed(metered)).to.include({ untilAt: null, committedAssets: 0n, hopedAssets: null });
  });

  it("counts a renewal at its own rent", () => {
    const exit = { minPeriodCount: 48, renewalPeriodCount: 12, renewalRentBps: 5_000 };
    expect(committed(lease(exit, { isRenewed: true, periodCount: 48, endCount: 48 })).committedAssets).to.equal(
      504_000n,
    );
  });

  for (const terminationFeeAssets of [0n, 400_000n, 1_000_000n, 3_000_000n])
    it(`is the least that any hour's notice costs by the lease's ledger, with a fee of ${terminationFeeAssets}`, () => {
      const exit = { ...leaseTerms().exit, minPeriodCount: 1, purchaseAssets: 0n, terminationFeeAssets };
      const terms = leaseTerms({ periodCount: 3, exit, steps: [{ fromPeriodIndex: 2, rentBps: 10_400 }] });
      const letting = { isFixed: true, escrowAssets: 0n, dueSec: 0n };
      const whole = openLease(terms, "payee");
      const costs = [];
      for (let nowAt = terms.startAt; nowAt < leaseEndAt(whole); nowAt += HOUR_SEC) {
        const ledger = openLease(terms, "payee");
        terminate(ledger, nowAt);
        const fees = ledger.receivables.flatMap((one) => one?.leftAssets ?? []);
        costs.push(sum([...fees, ...leaseRents({ ...ledger, ...letting }, nowAt).map(({ assets }) => assets)]));
      }
      expect(committedRent({ ...whole, ...letting }, terms.startAt).committedAssets).to.equal(costs.reduce(min));
    });

  it("is named in the words for a term", () => {
    const text = (one: Lease) => committedText(one, START_AT, { money: String, day: (day) => dayText(BigInt(day)) }).en;
    expect(text(lease())).to.equal(
      "Committed to 2028-01-03, though it runs to 2030-01-03. The lessee may leave on 2028-01-03 without a fee.",
    );
    expect(text(lease({ terminationFeeAssets: "100" }))).to.contain("for a fee of 2400.");
    expect(text(lease({ terminationFeeAssets: "12000" }))).to.equal(
      // A notice that ends an hour into a month of 31 days saves 743 of its 744 hours.
      "Committed to its end, 2030-01-03, except for at most 11984, which a well-timed notice saves. The lessee may leave on 2028-01-03 for a fee of 288000.",
    );
    expect(text(lease({ minPeriodCount: 35, purchaseAssets: "50000", noticeSec: NO_NOTICE_SEC }))).to.equal(
      "Committed to its end, 2030-01-03. The lessee may buy the lot for 50000 from 2029-12-03.",
    );
    expect(text(lease({ minPeriodCount: 36 }))).to.equal("Committed to its end, 2030-01-03.");
    expect(text(lease({}, { pricing: "IndexLinked" }))).to.contain("rent by use is not committed");
  });
});

describe("a facility's early exit", () => {
  /** A loan that repays 1,000 a week after the end of each month. */
  const calendarOf = (monthCount: number, isScheduled = true) =>
    Array.from({ length: monthCount }, (_, index) => ({
      dueAt: String(monthAt(index + 1) + 7n * DAY_SEC),
      classes: [{ outstandingAssets: isScheduled ? String(1_000 * (monthCount - index - 1)) : null }, {}],
    })) as CalendarDate[];
  const exitOf = (leases: Lease[], calendar = calendarOf(36), nowAt = START_AT) =>
    earlyExitOf(cheapExitsOf(leases, nowAt), calendar, 0);

  it("gives the debt that is left after the last committed rent", () => {
    expect(exitOf([lease()])).to.include({ exitAt: String(monthAt(12)), owedAssets: "24000", leaseCount: 1 });
  });

  it("waits for the next date if that rent comes after a date's cut-off", () => {
    const owed = (dayCount: number) => earlyExitOf(cheapExitsOf([lease()], START_AT), calendarOf(36), dayCount)!;
    expect([owed(7).owedAssets, owed(8).owedAssets]).to.deep.equal(["24000", "23000"]);
  });

  it("is none if the debt is repaid by then, or by the fee", () => {
    expect(exitOf([lease()], calendarOf(12))).to.equal(undefined);
    expect(exitOf([lease()], calendarOf(6))).to.equal(undefined);
    expect(exitOf([lease({ terminationFeeAssets: "1000" })])).to.equal(undefined);
    expect(exitOf([lease({ terminationFeeAssets: "999" })])).to.include({ feeAssets: "23976" });
  });

  it("is none if the fee is the whole rent, also in the middle of a month", () => {
    const dear = lease({ terminationFeeAssets: "12000" });
    expect(exitOf([dear], calendarOf(1, false), monthAt(13) + 10n * DAY_SEC)).to.equal(undefined);
  });

  it("does not take a debt without a schedule for repaid", () => {
    expect(exitOf([lease()], calendarOf(1, false))).to.include({ owedAssets: null });
  });

  it("takes the debt of the base scenario, also for a tranche without a schedule", () => {
    const owedIn = (calendar: CalendarDate[], ...classOwedAssets: string[]) => {
      const course = [{ at: String(monthAt(12)), classOwedAssets }] as CoursePoint[];
      return earlyExitOf(cheapExitsOf([lease()], START_AT), calendar, 0, course)?.owedAssets;
    };
    expect(owedIn(calendarOf(36, false), "5000", "700")).to.equal("5700");
    expect(owedIn(calendarOf(36, false), "0", "0"), "repaid by then").to.equal(undefined);
    expect(owedIn(calendarOf(36), "25000"), "behind the schedule").to.equal("25000");
    expect(owedIn(calendarOf(36), "0"), "ahead of the schedule").to.equal("24000");
  });

  it("names the lease that saves most by leaving, and counts the others", () => {
    const small = lease({ minPeriodCount: 6 }, { leaseId: "2", baseRentAssets: "100" });
    expect(exitOf([small, lease(), lease({ minPeriodCount: 36 })])).to.include({ leaseId: "1", leaseCount: 2 });
  });

  it("deducts its fee from what a lease saves", () => {
    const dear = lease({ terminationFeeAssets: "500" }, { leaseId: "2", baseRentAssets: "12400" });
    expect(exitOf([dear, lease()])).to.include({ leaseId: "1", leaseCount: 2 });
  });

  it("takes the scenario's first date from the exit on, or else its last", () => {
    const course = ["10", "20", "30"].map((at) => ({ at, classOwedAssets: [at] }));
    expect([10n, 11n, 31n].flatMap((exitAt) => classOwedAtExit(course, exitAt, 0))).to.deep.equal(["10", "20", "30"]);
  });

  it("adds up the senior tranches, and is unknown if one has no schedule", () => {
    const owedBeside = (outstandingAssets: string | null) => {
      const calendar = calendarOf(36).map((date) => ({ ...date, classes: [{ outstandingAssets }, ...date.classes] }));
      return exitOf([lease()], calendar as CalendarDate[])!.owedAssets;
    };
    expect([owedBeside("5"), owedBeside(null)]).to.deep.equal(["24005", null]);
  });
});
