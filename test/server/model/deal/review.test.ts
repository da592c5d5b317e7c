import { expect } from "chai";

import { dealIn, rulesOf } from "../../../../server/model/deal/application.ts";
import { DEAL_FILE } from "../../../../server/model/deal/fields.ts";
import type { Fields } from "../../../../server/model/deal/form.ts";
import { resolveDeal } from "../../../../server/model/deal/resolve.ts";
import { reviewOf } from "../../../../server/model/deal/review.ts";
import { summaryLines } from "../../../../server/model/deal/summary.ts";
import { calmCourse } from "../../../../server/model/risk/course.ts";
import { runPath } from "../../../../server/model/risk/path.ts";
import { startOf } from "../../../../server/model/risk/start.ts";
import { dealWith, fileWith, randomFiles, type Changes } from "./files.ts";

const QUARTERLY = { paymentFrequency: "quarterly" };
const YEN = { currency: { code: "JPY", perDollar: 150 }, lot: { cost: "150m" }, lease: { rent: "13m" } };

function review(changes: Changes = {}) {
  const result = reviewOf(
    fileWith({
      ownership: "purchase",
      auction: { floorBps: "50%" },
      ...changes,
      lease: { tripleNet: true, ...changes.lease },
    }),
  );
  expect(result.faults).to.deep.equal([]);
  return result;
}

function itNotes(cases: [Changes, RegExp][]): void {
  for (const [changes, words] of cases)
    it(JSON.stringify(changes), () => expect(review(changes).notes.join("\n")).to.match(words));
}

describe("The summary of a deal file", () => {
  /** These move no money. `leases` has the fields of a lot's lease, `paths` is in the credit report, and an accepted risk comes before the summary. */
  const UNSHOWN =
    /^\/(\$schema|about|leases|paths|accepted\w+|callPricesAgreed)\b|\/(levelPayment|lease\/lot|0\/residual)$/;
  const hashes = ["a", "b"].map((digit) => `0x${digit.repeat(64)}`);
  /** Each field gets the first two of these that it takes. */
  const VALUES = [
    [6, 7, 8, 1, 2, 40, 41, "1.3x", "1.2x", "3%", "4%", "500k", "600k", "2m", "3m", true, false, "JP", "US", ...hashes],
    [
      "loan",
      "purchase",
      "EUR",
      "JPY",
      "H100",
      "B200",
      "act/360",
      "act/365",
      "balloon",
      "level",
      "Metered",
      "TakeOrPay",
    ],
    ["quarterly", "monthly", "short", "long", "following", "preceding", "2027-04-05", "2027-04-06", 0],
    [["2027-04-05"], ["2027-04-06"], ["US"], ["JP"], ["100%"], ["90%"], [1, 2, 3], [3, 2, 1], "99%", "98%"],
    ["https://a.example/", "https://b.example/", "stake", "offtake"],
  ].flat(1);
  const BASES: Changes[] = [
    {},
    { ...QUARTERLY, termMonths: 8, currency: { code: "EUR" }, lease: { rent: undefined, rentPerGpuHour: 15 } },
    { termMonths: 24, senior: { floating: { index: "SOFR" } }, reserve: { debt: "1%" }, fees: [{ name: "agent" }] },
    { lease: { rent: undefined } },
    { termMonths: 3, senior: { schedule: [1, 1, 2] } },
    {
      lease: { steps: [{ fromMonth: 6, rentBps: "99%" }], sla: [{ availabilityBps: "99%", creditBps: "1%" }] },
      documents: [{ title: "Deed", hash: hashes[0] }],
      vendorTies: [{ vendor: "Maker", kind: "stake" }],
    },
    { lots: [...fileWith().lots, ...fileWith().lots] },
    { ownership: "purchase", callableMonth: 1 },
    { lease: { exit: { firmMonths: 1 }, renewal: { months: 3, rentBps: "90%" } } },
    { asOf: "2027-06-01", lease: { prepayment: { amount: 1 }, reletting: { gpuHourRate: 2, months: 3 } } },
    { classes: [1, 2].map(() => ({ principal: "300k", coupon: "8%" })) },
  ];
  const NAMES: Record<string, string> = {
    start: "startOn",
    gpus: "gpuCount",
    principal: "target",
    coupon: "couponBps",
  };

  const pathsOf = (fields: Fields, place = ""): string[] =>
    Object.entries(fields).flatMap(([key, { kind }]) =>
      kind.fields ? pathsOf(kind.fields, `${place}/${key}${"items" in kind.schema ? "/0" : ""}`) : `${place}/${key}`,
    );

  function summariesOf(base: Changes, path: string): string[] {
    const text = JSON.stringify(fileWith(base)).replace(/\w+(?=":)/g, (name) => NAMES[name] ?? name);
    const file = JSON.parse(text) as Record<string, unknown>;
    // The first tranche has none before it to rank with.
    const keys = path.replace("0/pariPassu", "1/pariPassu").split("/").slice(1);
    const owner = keys.slice(0, -1).reduce((at, key) => (at[key] ??= {}) as typeof at, file);
    const summaries: string[] = [];
    for (const value of VALUES) {
      owner[keys.at(-1)!] = value;
      const resolved = resolveDeal(file);
      if (resolved.reading.faults.length === 0) summaries.push(summaryLines(resolved).join("\n"));
      if (summaries.length === 2) break;
    }
    return summaries;
  }

  it("changes with every field", () => {
    const paths = pathsOf(DEAL_FILE.fields!).filter((path) => !UNSHOWN.test(path) && !path.startsWith("/draws/"));
    expect(paths.length).to.be.above(100);
    expect(paths.filter((path) => !BASES.some((base) => new Set(summariesOf(base, path)).size === 2))).to.deep.equal(
      [],
    );
  });

  it("names a balloon that went into a table, and no level payment that the table does not pay", () => {
    expect(review({ ...QUARTERLY, senior: { balloon: "200k" } }).summary.join()).to.contain("a balloon of 200,000");
    const { summary, notes } = review({ ...QUARTERLY, senior: { schedule: [20, 20, 20, 40], levelPayment: "5k" } });
    expect(summary.join()).to.contain("principal of 3 × 120,000; 240,000").and.not.contain("level payment");
    expect(notes.join()).to.contain("does not pay 5,000").and.not.contain("is scaled");
  });
});

describe("The check of a deal file", () => {
  it("has no note on an ordinary deal", () => {
    for (const changes of [{}, { ...QUARTERLY, calendar: "US" }, { ...YEN, senior: { principal: "90m" } }])
      expect(review(changes).notes).to.deep.equal([]);
  });

  describe("notes a term that others overrule, in", () => {
    const floater = (assumed: string) => ({ principal: "300k", spread: "3%", floating: { index: "SOFR", assumed } });
    const lot = (bucket: number) => fileWith({ lease: { lessee: "Lab", bucket } }).lots[0];
    itNotes([
      [
        { termMonths: 36, paymentFrequency: "half-yearly", firstPayment: "2027-07-31" },
        /36 months, but matures after 42, on 2030-07-31/,
      ],
      [{ paymentDates: ["2027-05-01", "2027-08-01"] }, /has 2 dates, but the tranches need 8/],
      [{ termMonths: 3, paymentDates: ["2027-05-01", "2027-08-01"] }, /goes on until 2027-08-01/],
      [{ calendar: "US", businessDayConvention: "unadjusted" }, /calendar US has no effect/],
      [{ ...QUARTERLY, firstPeriod: "long" }, /firstPeriod has no effect/],
      [{ senior: { termMonths: 13 } }, /own term of 13 months/],
      [{ anticipatedRepaymentMonth: 13 }, /after the senior tranches mature/],
      [{ termMonths: 2, senior: { schedule: ["250k", "250k"] } }, /adds up to 500,000, and is scaled/],
      [{ senior: { callPremium: "1%" } }, /call premium of tranche A is never paid/],
      [{ senior: { floating: "Term SOFR 3M" } }, /rate for 3 months, but tranche A resets/],
      [{ senior: { floating: { index: "SOFR", floor: "5%" } } }, /assumed 4% counts as 5%/],
      [{ classes: [floater("3%"), floater("4%")] }, /different assumed rates/],
      [{ lease: { stepDownPerYear: "10%" } }, /yearly step .* has no effect/],
      [{ lease: { purchase: 0 } }, /no option/],
      [{ lease: { rent: undefined, gpuHourRate: 15, tripleNet: false, purchase: "500k" } }, /cannot be used/],
      [{ lots: [lot(1), lot(2)] }, /buckets 1 and 2/],
      [{ advance: "60%" }, /400,000 of the raise is not drawn/],
      [{ reserveMonths: 6, reserve: { debt: "1%" } }, /24,000 shrinks to 6,000/],
      [{ reserveMonths: 6, reserve: { debt: "10%" } }, /never holds more than its target of 24,000/],
      [
        { classes: [...fileWith().classes, { name: "Equity", principal: "424k", residual: true }] },
        /name Equity is not used/,
      ],
      [{ fees: [{ name: "agent", cap: "1k" }] }, /pays nothing/],
      [{ fees: [{ name: "agent", collections: "2%", cap: "1k" }] }, /reaches 1,800 a date/],
      [{ minDscr: 0, covenants: { dscrPeriods: 6 } }, /dscrPeriods has no effect/],
      [{ ...QUARTERLY, covenants: { dscrPeriods: 12 } }, /never tested/],
      [{ paths: { rateVolatilityAYear: "1%", exchangeVolatilityAYear: "1%" } }, /no tranche floats.\n.*is in USD/],
    ]);
  });

  describe("notes an implausible term in", () =>
    itNotes([
      [{ currency: "JPY", lease: { rent: "9k" } }, /125,000 JPY a GPU,.*\n.*1.54 JPY a GPU-hour/],
      [{ currency: { code: "EUR", perDollar: 1.1 } }, /not the reverse/],
      [{ currency: "EUR", calendar: "US", senior: { floating: "SOFR" } }, /index of USD[^]*not TARGET/],
      [{ lease: { rent: "5k" } }, /year's rent of Lot 1 is 6%/],
      [{ lease: { deposit: 900, lateFee: "1.5%", purchase: 1 } }, /deposit of 900.*\n.*late fee.*\n.*purchase price/],
      [{ senior: { coupon: undefined, couponBps: 9, balloon: 20 } }, /is 0.09% a year.*\n.*balloon/],
      [{ senior: { principal: 600 } }, /senior debt is 0.06%/],
      [{ lot: { residual: ["60%", "40%"] } }, /begins with year 0/],
      [{ minDscr: "1.35%", reserve: { target: 6 } }, /reserve.target.*\n.*0.0135x/],
      [{ fees: [{ name: "agent", fixed: "60k" }] }, /66.7% of the rent/],
      [{ classes: ["9%", "8%"].map((coupon) => ({ principal: "300k", coupon })) }, /most senior tranche comes first/],
    ]));

  describe("says when and why punctual rent is not enough, in", () =>
    itNotes([
      // The level payment is 52,193.06.
      [{ lease: { rent: "60k" } }, /1.14x on 2027-05-01, below .* 180,000 and the debt service 156,579/],
      [{ lease: { rent: "40k" } }, /of principal due on 2027-03-01[^]*early amortisation begins on 2027-09/],
      [{ termMonths: 24, lease: { rent: "40k", stepDownPerYear: "20%" } }, /on 2028-04-01.*has stepped to 80%/],
      [{ lease: { months: 9 } }, /on 2027-12-01.*has ended/],
      [{ ...QUARTERLY, lease: { freeMonths: 2 } }, /on 2027-08-01.*has free months/],
      [{ covenants: { maxLtv: "50%" } }, /loan-to-value covenant is breached on 2027-02-01/],
      [
        { termMonths: 36, lease: { rent: "30k" }, senior: { amortisation: "bullet" }, covenants: { maxLtv: "90%" } },
        /loan-to-value covenant is breached on 2028-/,
      ],
      [{ covenants: { countries: ["JP"] } }, /countries is breached from 2027-02-01/],
      [{ senior: { amortisation: "bullet" } }, /600,000 of principal due on 2028-02-01[^]*enforcement begins/],
    ]));

  it("names the quarter ends that lose a month of rent, and asks as much less of them", () => {
    const dates = { ...QUARTERLY, calendar: "US", businessDayConvention: "modified following" };
    const { notes, summary } = review({
      ...dates,
      start: "2027-03-31",
      firstPayment: "2027-06-30",
      termMonths: 36,
      lease: { rent: "28k" },
    });
    expect(notes).to.have.length(1);
    expect(notes[0]).to.contain("less than 3 months of rent: 2028-09-29, 2030-03-29.");
    expect(summary.at(-1)).to.contain("no covenant is breached");
  });

  it("has a note on every random file whose base case leaves the performing state", () => {
    const troubled = randomFiles(100, 2)
      .map((one) => reviewOf(one))
      .filter(({ deal }) => {
        const start = deal && startOf(deal);
        return start && runPath(start, calmCourse(start)).happenings.some(({ kind }) => /^[A-Z]/.test(kind));
      });
    expect(troubled.length).to.be.above(5);
    for (const { notes, deal } of troubled) expect(notes.join(), JSON.stringify(deal)).to.contain("paid on time");
  });

  it("refuses a coupon in eighths of a percent, and names the nearest", () =>
    expect(() => dealWith({ senior: { coupon: "9.625%" } })).to.throw(
      "whole basis points; the nearest are 9.62% and 9.63%",
    ));
});

describe("The defaults of a class", () => {
  for (const [currency, floating, dayCount, assumedBps] of [
    ["JPY", "TONA", "actual/365", 100],
    ["JPY", undefined, "actual/365", undefined],
    ["JPY", "SOFR", "actual/360", 400],
    ["EUR", "€STR", "actual/360", 250],
    [{ code: "JPY", baseRate: "0.5%" }, "PRIME", "actual/365", 50],
  ] as const)
    it(`follow ${JSON.stringify(currency)} and ${floating ?? "a fixed coupon"}`, () => {
      const [one] = dealWith({ currency, senior: { floating } }).classes;
      expect([one!.dayCount, one!.floating?.assumedBps]).to.deep.equal([dayCount, assumedBps]);
    });
});

describe("An application that version 0.3.0 stored", () => {
  it("keeps its dates, its defaults and the last of a repeated field", () => {
    const file = fileWith({
      currency: "JPY",
      start: "2027-01-25",
      lease: { dueDays: 30 },
      senior: { floating: "TONA" },
    });
    const text = JSON.stringify(file).replace('"coupon"', '"coupon":"1%","coupon"');
    const { paymentDates, classes } = dealIn(text, rulesOf({}));
    expect(paymentDates!.slice(0, 2)).to.deep.equal(["2027-03-31", "2027-05-01"]);
    expect(classes[0]).to.nested.include({ dayCount: "actual/360", couponBps: 800, "floating.assumedBps": 400 });
    expect(() => dealIn(text, rulesOf({ dealRules: 2 }))).to.throw("Application_BadDeal");
  });
});
