import { PassThrough } from "node:stream";

import { expect } from "chai";

import { startBar } from "../../server/base/bar.ts";
import { checkConserved, checkLevelPayment, checkSeniorFirst } from "../../simulate/checks.ts";
import { csvOf } from "../../simulate/output/csv.ts";
import { readDeal } from "../../simulate/deal.ts";
import { centsOf } from "../../server/model/dealFigures.ts";
import { htmlOf } from "../../simulate/output/html.ts";
import type { PaidDate } from "../../simulate/ledger.ts";
import { distributionOf, runPaths } from "../../simulate/montecarlo.ts";
import { creditReport } from "../../server/model/risk/report.ts";
import type { Conservation, PeriodResult, SimulationResult } from "../../simulate/result.ts";
import { facilityTermsOf } from "../../server/model/dealTerms.ts";
import { dealText, periodText, summaryText } from "../../simulate/output/text.ts";
import { xirr } from "../../server/model/yields.ts";
import { expectNear } from "../near.ts";

const DAY_SEC = 86_400;
const YEAR_SEC = 365 * DAY_SEC;

function paid(...steps: [kind: string, subjectIndex: number, due: bigint, paid: bigint][]): PaidDate {
  const cashAssets = steps.reduce((sum, step) => sum + step[3], 0n);
  const amounts = {
    rentAssets: 0n,
    reserveBeforeAssets: 0n,
    netAssets: 0n,
    serviceAssets: 0n,
    reserveAssets: 0n,
    trappedAssets: 0n,
    collectionsAssets: cashAssets,
  };
  return {
    paymentIndex: 0,
    dueAt: 0,
    state: "Performing",
    cashAssets,
    ...amounts,
    steps: steps.map(([kind, subjectIndex, due, assets]) => ({
      kind,
      subject: "",
      kindIndex: 0,
      subjectIndex,
      due: String(due),
      paid: String(assets),
    })),
  };
}

const none = () => ({ conserved: 0, seniorFirst: 0, levelPayments: 0 });
const CASH: Conservation = {
  received: "10",
  fees: "1",
  claimable: "2",
  claimed: "3",
  reserve: "1",
  trapped: "1",
  collections: "1",
  escrow: "1",
};

function resultOf(events: string[]): SimulationResult {
  const period: PeriodResult = {
    index: 0,
    dueOn: "2026-02-01",
    state: "CashTrap",
    collections: "5000000",
    rent: "5000000",
    invoiced: "5000000",
    net: "5000000",
    service: "4000000",
    dscrBps: 12_500,
    ltvBps: null,
    value: "0",
    reserve: "0",
    trapped: "0",
    steps: [
      { kind: "Fee", subject: "a, b", due: "1000001", paid: "1000001" },
      { kind: "FeeExcess", subject: '"quoted"', due: "0", paid: "0" },
    ],
    classes: [{ name: "A", interest: "0", principal: "0", outstanding: "7000000", poolFactor: "0.700000" }],
    events,
    cash: CASH,
  };
  return {
    deal: "d",
    title: "<Deal> & Co",
    about: "x",
    scenario: "base",
    scenarioAbout: "y",
    decimals: 6,
    figures: [],
    covenants: { trapDscrBps: 13_500, amortiseDscrBps: 12_500 },
    classes: [
      {
        name: "A",
        kind: "Senior",
        principalKind: "LevelPay",
        couponBps: 950,
        raised: "10000000",
        interest: "0",
        principal: "3000000",
        outstanding: "7000000",
        loss: "0",
        yield: null,
        multiple: 0.3,
      },
    ],
    periods: [period],
    cash: CASH,
    checks: none(),
    state: "CashTrap",
    reports: 1,
    transactions: 2,
    seconds: 3,
  };
}

describe("what a simulation gives", () => {
  it("begins with the deal's title, size and term", () =>
    expect(dealText(readDeal("ddtl").content)).to.equal(
      "CoreWeave DDTL-like · $11,171,000,001.00, of which $11,171,000,000.00 is debt · 2025-01-01 to 2031-01-01 · 72 payment dates",
    ));

  describe("yields", () => {
    it("are the rate at which the flows' present value is zero", () => {
      const flows = [
        { at: 0, assets: -1_000_000n },
        { at: YEAR_SEC, assets: 1_100_000n },
      ];
      expectNear(xirr(flows), 0.1, 1e-9);
      // Two years at 5 % and a half.
      expectNear(xirr([flows[0]!, { at: 2.5 * YEAR_SEC, assets: 1_500_000n }]), 1.5 ** 0.4 - 1, 1e-9);
      // The example of the spreadsheet function's documentation: 37.3362535 %.
      const example = ["2008-01-01", "2008-03-01", "2008-10-30", "2009-02-15", "2009-04-01"];
      const amounts = [-10_000n, 2_750n, 4_250n, 3_250n, 2_750n];
      const dated = example.map((day, index) => ({ at: Date.parse(day) / 1000, assets: amounts[index]! }));
      expectNear(xirr(dated), 0.373362535, 1e-8);
    });

    it("are found for tiny and huge rates, where Newton's method fails", () => {
      const monthly = (assets: bigint, months: number) => [
        { at: 0, assets: -1000n },
        ...Array.from({ length: months }, (_, month) => ({ at: (month + 1) * 30 * DAY_SEC, assets })),
      ];
      expectNear(xirr(monthly(100n, 60)), (1 + 0.0996675) ** (365 / 30) - 1, 0.01);
      expectNear(xirr(monthly(1n, 2)), -0.995, 0.005);
      expect(xirr([{ at: 0, assets: -5n }])).to.equal(null);
      expect(xirr([])).to.equal(null);
    });
  });

  describe("checks", () => {
    it("count cash that adds up, and refuse a unit more or less", () => {
      const checks = none();
      checkConserved(checks, "date 1", CASH);
      expect(checks.conserved).to.equal(1);
      for (const received of ["9", "11"]) {
        expect(() => checkConserved(checks, "date 1", { ...CASH, received })).to.throw(
          `date 1: ${received} units came in and 10 are accounted for`,
        );
      }
    });

    it("let the principal account pay what is due, then prepay the senior class, and the residual class last", () => {
      const step = (kind: string, due: bigint, paid: bigint, prepaidAssets = 0n) => {
        return {
          kind,
          subject: "",
          kindIndex: 0,
          subjectIndex: 0,
          due: String(due),
          paid: String(paid),
          prepaidAssets,
        };
      };
      const rest = { paymentIndex: 0, dueAt: 0, state: "Performing", netAssets: 0n, serviceAssets: 0n } as const;
      const kept = { reserveBeforeAssets: 0n, reserveAssets: 0n, trappedAssets: 0n };
      const money = { rentAssets: 3n, principalAssets: 10n, cashAssets: 13n, collectionsAssets: 13n };
      const check = (principal: bigint, residual: bigint) => () => {
        const steps = [
          step("Interest", 5n, 5n),
          step("Principal", 7n, principal, 6n),
          step("Residual", residual, residual),
        ];
        checkSeniorFirst({ conserved: 0, seniorFirst: 0, levelPayments: 0 }, "date 1", {
          ...rest,
          ...kept,
          ...money,
          steps,
        });
      };
      expect(check(7n, 1n)).not.to.throw();
      expect(check(6n, 2n)).to.throw("date 1: Principal  is due 7");
    });

    it("refuse a junior step that is paid before a senior one is whole, and cash that is kept", () => {
      const checks = none();
      checkSeniorFirst(
        checks,
        "date 1",
        paid(["Interest", 0, 5n, 5n], ["Interest", 1, 5n, 2n], ["Residual", 2, 0n, 0n]),
      );
      expect(checks.seniorFirst).to.equal(1);
      expect(() => checkSeniorFirst(checks, "date 1", paid(["Interest", 0, 5n, 4n], ["Interest", 1, 5n, 3n]))).to.throw(
        "date 1: Interest  is due 5 of 7 left and was paid 4",
      );
      const kept = { ...paid(["Interest", 0, 5n, 5n]), cashAssets: 6n };
      expect(() => checkSeniorFirst(checks, "date 1", kept)).to.throw("1 units were not paid out");
    });

    it("let early amortisation keep the reserve from principal, all of it or what is left, and nothing else", () => {
      const checks = none();
      const date = (state: PaidDate["state"], cashAssets: bigint, reserveAssets: bigint): PaidDate => ({
        ...paid(["Interest", 0, 5n, 5n], ["Principal", 0, 9n, 2n]),
        state,
        cashAssets,
        reserveAssets,
        reserveBeforeAssets: 4n,
      });
      checkSeniorFirst(checks, "date 1", date("EarlyAmortisation", 11n, 4n));
      expect(checks.seniorFirst).to.equal(1);
      expect(() => checkSeniorFirst(checks, "date 1", date("EarlyAmortisation", 10n, 3n))).to.throw(
        "date 1: 3 of the reserve stays, not 4",
      );
      expect(() => checkSeniorFirst(checks, "date 1", date("Enforcement", 11n, 4n))).to.throw(
        "date 1: Principal  is due 9 of 6 left and was paid 2",
      );
    });

    it("refuse a level payment that is a unit off, on schedule only", () => {
      const [terms] = facilityTermsOf(readDeal("xai-2026").content, ["", ""]).classes as [never];
      const [onSchedule, level] = [3_400_000_000_000_000n, 71_406_328_453_033n];
      const interest = (onSchedule * 950n) / 120_000n;
      const after = onSchedule + interest - level;
      const one = { terms, levelPaymentAssets: level, outstandingBefore: onSchedule, outstandingAfter: after };
      const steps = (principal: bigint) =>
        paid(["Interest", 0, interest, interest], ["Principal", 0, principal, principal]);
      const checks = none();
      expect(checkLevelPayment(checks, "d", one, onSchedule, steps(level - interest), 0)).to.equal(after);
      expect(checks.levelPayments).to.equal(1);
      expect(() => checkLevelPayment(checks, "d", one, onSchedule, steps(level - interest - 1n), 0)).to.throw(
        `d: the level payment is ${level}, ${level - 1n} was paid`,
      );
      const behind = { ...one, outstandingBefore: onSchedule + 1n, outstandingAfter: after + 1n };
      checkLevelPayment(checks, "d", behind, onSchedule, steps(1n), 0);
      expect(checks.levelPayments).to.equal(1);
    });
  });

  describe("pages and tables", () => {
    it("are self-contained HTML, with the deal's texts escaped", () => {
      const html = htmlOf("t", resultOf(["a <b> happened"]), undefined);
      expect(html).to.not.match(/<script|https?:|\bsrc=|\bhref=|@import|url\(/);
      expect(html).to.contain("&#60;Deal&#62; &#38; Co").and.contain("a &#60;b&#62; happened");
      expect(html.match(/<svg /g)).to.have.length(6);
      for (const title of [
        "Pool factors",
        "Debt service cover",
        "Priority of payments",
        "Reserve and trapped",
        "Yields",
      ]) {
        expect(html).to.contain(`<figcaption>${title}`);
      }
      expect(html).to.contain('stroke-dasharray="6 4"');
    });

    it("are CSV with a row for each step, in dollars and cents", () => {
      const rows = csvOf(resultOf([])).trim().split("\n");
      expect(rows[0]).to.equal("period,date,state,item,due,paid,dscrBps,ltvBps");
      expect(rows).to.include('1,2026-02-01,CashTrap,"fee a, b",1.00,1.00,12500,');
      expect(rows).to.include('1,2026-02-01,CashTrap,"fee excess ""quoted""",0.00,0.00,12500,');
      expect(rows).to.include("1,2026-02-01,CashTrap,outstanding A,,7.00,12500,");
    });

    it("are text for a terminal, with the class and the cash", () => {
      const text = summaryText(resultOf([]));
      expect(text).to.contain("<Deal> & Co · scenario base · 1 payment dates · CashTrap").and.contain("$7.00");
    });

    it("are in the deal's currency, and show what is behind the loan to value and the loss", () => {
      const yen: SimulationResult = { ...resultOf([]), currency: "JPY", decimals: 18 };
      const units = (whole: bigint) => String(whole * 10n ** 18n);
      const period = Object.assign(yen.periods[0]!, { debt: units(1_290n), value: units(1_000n), ltvBps: 12_900 });
      period.rent = units(5_000n);
      Object.assign(yen.classes[0]!, { raised: units(90n), principal: units(20n), outstanding: "0" });
      expect(periodText(period, yen)).to.contain("LTV 129.00 % (debt ¥1,290.00 ÷ value ¥1,000.00)");
      expect(csvOf(yen)).to.contain(",rent,,5000.00,");
      for (const output of [summaryText(yen), htmlOf("t", yen, undefined)])
        expect(output)
          .to.contain("¥70.00")
          .and.contain("Written off")
          .and.contain("Collateral value")
          .and.not.contain("$");
    });

    it("cut fractions of a cent off", () => {
      expect([centsOf(1_239_999n), centsOf(1_000_000n), centsOf(5n)]).to.deep.equal(["1.23", "1.00", "0.00"]);
    });
  });

  describe("progress", () => {
    const drawn = (isTTY: boolean, draw: (bar: ReturnType<typeof startBar>) => void) => {
      const stream = Object.assign(new PassThrough(), { isTTY, columns: 80 });
      draw(startBar(5, stream));
      return String(stream.read() ?? "");
    };
    it("is a bar in a terminal and plain lines elsewhere", () => {
      const steps = (bar: ReturnType<typeof startBar>) => {
        for (let done = 1; done <= 11; done++) bar.show(done, 11, "now");
        bar.end();
      };
      expect(drawn(false, steps)).to.equal("5 of 11 · now\n10 of 11 · now\n11 of 11 · now\n");
      expect(drawn(true, steps))
        .to.contain("█")
        .and.contain("11 of 11 · now")
        .and.satisfy((text: string) => text.endsWith("\r\u001b[K"));
    });
  });

  describe("random paths", () => {
    const { content: deal } = readDeal("crusoe-2023");

    it("are the same for a seed on any number of threads, and others for another seed", async () => {
      const run = async (seed: string, threads: number) => {
        const {
          seconds: _s,
          pathsPerSecond: _p,
          threads: _t,
          ...rest
        } = await runPaths(deal, { paths: 60, seed, threads }, () => undefined);
        return rest;
      };
      const one = await run("7", 1);
      expect(await run("7", 3)).to.deep.equal(one);
      expect((await run("8", 2)).classes[0]!.coverage).to.not.deep.equal(one.classes[0]!.coverage);
    });

    it("give the expected loss of the committee's report", async () => {
      const { classes } = await runPaths(deal, { paths: 60, seed: "7", threads: 1 }, () => undefined);
      const report = creditReport(deal, { paths: 60, seed: "7" });
      classes.forEach(({ loss }, index) => expectNear(loss.mean, report.classes[index]!.expectedLoss, 1e-12));
    });

    it("are described by quantiles and a histogram that counts each path once", () => {
      const { mean, quantiles, histogram } = distributionOf(Float64Array.from({ length: 1000 }, (_, index) => index));
      expect(mean).to.equal(499.5);
      expect(quantiles).to.deep.equal({ p1: 10, p5: 50, p25: 250, p50: 500, p75: 750, p95: 950, p99: 990 });
      expect(histogram.counts.reduce((sum, count) => sum + count, 0)).to.equal(1000);
      expect(distributionOf(Float64Array.of(1, Infinity, 1)).mean).to.equal(1);
    });
  });
});
