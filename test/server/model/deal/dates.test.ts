import { expect } from "chai";

import { periodInterest } from "../../../../server/model/dates.ts";
import { businessDayAt, type HolidayCalendar } from "../../../../server/model/deal/businessDays.ts";
import { dayOf, noonOf } from "../../../../server/model/deal/dates.ts";
import { amountOf, periodCountOf } from "../../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf, paymentAtOf } from "../../../../server/model/dealTerms.ts";
import { leftAfter, scheduleOf } from "../../../../server/model/schedule.ts";
import { DAY_SEC } from "../../../../server/protocol/seconds.ts";
import { dealWith, read, type Changes } from "./files.ts";

const QUARTERLY = { paymentFrequency: "quarterly" };

function closedWeekdays(calendar: HolidayCalendar, year: number): string {
  const days = Array.from({ length: 366 }, (_, index) => noonOf(`${year}-01-01`) + index * DAY_SEC);
  const isOpen = (dayAt: number, by: HolidayCalendar) => businessDayAt(dayAt, by, "following") === dayAt;
  const closed = days.filter((dayAt) => isOpen(dayAt, "weekends") && !isOpen(dayAt, calendar)).map(dayOf);
  return closed.flatMap((day) => (day.startsWith(String(year)) ? day.slice(5) : [])).join(" ");
}

function daysOf(changes: Changes): string {
  const deal = dealWith(changes);
  return Array.from({ length: periodCountOf(deal) }, (_, index) => dayOf(paymentAtOf(deal, index))).join(" ");
}

/** What the model pays the class on each date, in cents, at a rate in basis points. */
function paymentsOf(changes: Changes, rateBps = 800n): number[] {
  const deal = dealWith(changes);
  const terms = facilityTermsOf(deal, []).classes[0]!;
  const schedule = scheduleOf(terms, terms.targetAssets);
  return schedule.leftAssets.map((left, index) => {
    const fromAt = BigInt(index === 0 ? calendarOf(deal).fundedAt : paymentAtOf(deal, index - 1));
    const period = { fromAt, untilAt: BigInt(paymentAtOf(deal, index)), isFirst: index === 0 };
    const before = leftAfter(schedule, index - 1);
    const paid = before - left + periodInterest(before, rateBps * 1000n, terms.dayCount, period);
    return Math.round(Number(paid) / Number(amountOf(deal, "0.01")));
  });
}

describe("holiday calendars", () => {
  // https://www.federalreserve.gov/aboutthefed/k8.htm, "Holidays Observed by the Federal Reserve System 2026-2030".
  it("of the United States close what the Federal Reserve lists for its banks", () => {
    expect(closedWeekdays("US", 2026)).to.equal("01-01 01-19 02-16 05-25 06-19 09-07 10-12 11-11 11-26 12-25");
    expect(closedWeekdays("US", 2027)).to.equal("01-01 01-18 02-15 05-31 07-05 09-06 10-11 11-11 11-25");
  });

  // The Cabinet Office's CSV of national holidays, read in a public copy. The banks' own days around the new year are
  // those of https://www.sbijapan.com/en/holiday-list/.
  it("of Japan close the national holidays, a substitute, a day between two, and the new year", () =>
    expect(closedWeekdays("JP", 2026)).to.equal(
      "01-01 01-02 01-12 02-11 02-23 03-20 04-29 05-04 05-05 05-06 07-20 08-11 09-21 09-22 09-23 10-12 11-03 11-23 12-31",
    ));

  // https://www.ecb.europa.eu/press/pr/date/2000/html/pr001214_4.en.html, with Easter on 31 March.
  it("of TARGET close the ECB's six days", () =>
    expect(closedWeekdays("TARGET", 2024)).to.equal("01-01 03-29 04-01 05-01 12-25 12-26"));

  it("move a day by each convention", () => {
    const conventions = ["following", "modified following", "preceding", "modified preceding", "unadjusted"] as const;
    const moved = (day: string) => conventions.map((one) => dayOf(businessDayAt(noonOf(day), "TARGET", one)).slice(5));
    expect(moved("2024-03-30")).to.deep.equal(["04-02", "03-28", "03-28", "03-28", "03-30"]);
    expect(moved("2024-04-01")).to.deep.equal(["04-02", "04-02", "03-28", "04-02", "04-01"]);
  });
});

describe("day counts of a deal file", () => {
  const interestOf = (dayCount: string, principal: bigint, from: string, until: string) => {
    const terms = facilityTermsOf(dealWith({ paymentFrequency: "half-yearly", senior: { dayCount } }), []).classes[0]!;
    const period = { fromAt: BigInt(noonOf(from)), untilAt: BigInt(noonOf(until)), isFirst: false };
    return Number(periodInterest(principal, 10n ** 7n, terms.dayCount, period));
  };

  // Example 2 of ISDA's "30/360 Day Count Conventions" (2008), as QuantLib's test suite quotes it.
  it("give ISDA's days by the bond basis", () => {
    const days = daysOf({ start: "2006-08-31", termMonths: 36, paymentFrequency: "half-yearly" }).split(" ");
    const counts = days.map((day, index) => interestOf("30/360", 360n, days[index - 1] ?? "2006-08-31", day));
    expect(counts).to.deep.equal([178, 183, 179, 182, 178, 183]);
  });

  // The examples of YEARFRAC in Apple's manual of iWork '09, page 63.
  it("give published fractions of a year", () => {
    const fractionOf = (dayCount: string) =>
      (interestOf(dayCount, 10n ** 12n, "2009-12-15", "2010-06-30") / 1e12).toFixed(9);
    expect(["30/360", "actual/360", "actual/365"].map(fractionOf)).to.deep.equal([
      "0.541666667",
      "0.547222222",
      "0.539726027",
    ]);
  });
});

describe("payment dates of a deal file", () => {
  const cases: [string, Changes, string][] = [
    ["pass Golden Week", { ...QUARTERLY, calendar: "Tokyo" }, "2027-05-06 2027-08-02 2027-11-01 2028-02-01"],
    ["have a short first period", { ...QUARTERLY, termMonths: 7 }, "2027-03-01 2027-06-01 2027-09-01"],
    ["have a long first period", { ...QUARTERLY, termMonths: 7, firstPeriod: "long" }, "2027-06-01 2027-09-01"],
    [
      "keep to month ends",
      { ...QUARTERLY, termMonths: 9, firstPayment: "30 Jun 2027" },
      "2027-06-30 2027-09-30 2027-12-31",
    ],
    ["skip a free month", { termMonths: 3, lease: { freeMonths: 1 } }, "2027-04-01 2027-05-01"],
    ["stay for 11 days to pay", { termMonths: 2, lease: { dueDays: 11 } }, "2027-03-01 2027-04-01"],
    ["wait for 12 days to pay", { termMonths: 2, lease: { dueDays: 12 } }, "2027-03-17 2027-04-17"],
    ["wait for 30 days to pay", { termMonths: 3, lease: { dueDays: 30 } }, "2027-04-07 2027-05-07 2027-06-07"],
    [
      "keep one day of the month",
      { start: "2027-01-25", termMonths: 3, lease: { dueDays: 30 } },
      "2027-04-03 2027-05-03 2027-06-03",
    ],
    [
      "keep the start's day after a 28 February",
      { start: "2027-01-28", termMonths: 2, firstPayment: "2027-02-28" },
      "2027-02-28 2027-03-28",
    ],
    [
      "follow the currency's calendar",
      { ...QUARTERLY, termMonths: 3, currency: "JPY", businessDayConvention: "following" },
      "2027-05-06",
    ],
    [
      "follow the calendar after the file's own",
      { termMonths: 6, paymentDates: ["2027-05-01"], calendar: "JP" },
      "2027-05-06 2027-06-01 2027-07-01 2027-08-02",
    ],
    [
      "never move before their rent",
      { ...QUARTERLY, termMonths: 6, businessDayConvention: "preceding" },
      "2027-05-03 2027-08-03",
    ],
    [
      "are the file's own",
      { termMonths: 5, paymentDates: ["2027-04-03", "2027-07-05"], calendar: "US" },
      "2027-04-05 2027-07-06",
    ],
  ];
  for (const [title, changes, days] of cases) it(title, () => expect(daysOf(changes)).to.equal(days));

  it("keep their frequency and their calendar while a lease outlasts the classes", () =>
    expect(dealWith({ ...QUARTERLY, calendar: "US", senior: { termMonths: 3 } }).paymentDates!.join(" ")).to.equal(
      "2027-05-03 2027-08-02 2027-11-01 2028-02-01",
    ));

  it("give the same deal, whether they are listed or counted", () => {
    const terms = { termMonths: 7, fees: [{ name: "agent", fixed: "1k" }] };
    const counted = dealWith({ ...terms, ...QUARTERLY });
    expect(dealWith({ ...terms, paymentDates: counted.paymentDates })).to.deep.equal(counted);
  });

  it("are a table only if the contracts would count otherwise", () => {
    expect(dealWith({ start: "2027-01-28" })).to.not.have.property("paymentDates");
    expect(dealWith({ start: "2027-01-31", termMonths: 2 }).paymentDates).to.deep.equal(["2027-02-28", "2027-03-31"]);
  });

  it("each get a month's rent, whatever the start and the days to pay", () => {
    for (const start of ["2027-01-01", "2027-01-31"])
      for (const dueDays of [0, 12, 23, 24, 30, 45, 55, 60, 85, 91])
        expect(
          read({ ownership: "purchase", start, termMonths: 26, lease: { dueDays, tripleNet: true } }).notes,
          `${start}, ${dueDays}`,
        ).to.deep.equal([]);
    expect(read({ ownership: "purchase", lease: { months: 10, tripleNet: true } }).notes).to.deep.equal([
      "No rent falls to 2 of the 12 payment dates, first to 2028-01-01.",
    ]);
  });

  it("have a cut-off that leaves out the months that are not due", () => {
    const cutOffOf = (dueDays: number, changes?: Changes) =>
      facilityTermsOf(dealWith({ lease: { dueDays }, ...changes }), []).cutOffDayCount;
    // Rent of the month that ends on the 1st is not due on the 25th, 24 days later.
    expect([cutOffOf(11), cutOffOf(30), cutOffOf(30, { firstPayment: "2027-04-25" })]).to.deep.equal([
      undefined,
      20,
      25,
    ]);
  });
});

describe("level payments as a table", () => {
  it("are the annuity of a quarterly class, also with a balloon", () => {
    const annuity = (balloon: number) => Math.round((100 * (600_000 - balloon / 1.02 ** 4) * 0.02) / (1 - 1.02 ** -4));
    expect(paymentsOf(QUARTERLY)).to.deep.equal(Array(4).fill(annuity(0)));
    const level = annuity(200_000);
    expect(paymentsOf({ ...QUARTERLY, senior: { balloon: "200k" } })).to.deep.equal([
      level,
      level,
      level,
      level + 20_000_000,
    ]);
  });

  it("are equal on business days, by every day count, after a long first period and at a capped index", () => {
    const floating = { coupon: "3%", floating: { index: "SOFR", assumed: "6%", cap: "5%" } };
    for (const senior of [{ dayCount: "30/360" }, { dayCount: "act/360" }, { dayCount: "act/365" }, floating])
      for (const dates of [QUARTERLY, { lease: { dueDays: 30 } }]) {
        const payments = paymentsOf({ ...dates, currency: "JPY", calendar: "JP", termMonths: 48, senior });
        expect(Math.max(...payments) - Math.min(...payments), JSON.stringify([senior, dates])).to.be.at.most(1);
      }
  });

  it("are a third on a first date with one month's rent", () => {
    const [first, second] = paymentsOf({ ...QUARTERLY, termMonths: 7 });
    expect(first).to.be.closeTo(second! / 3, 1);
  });
});
