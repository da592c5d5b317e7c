import { execFileSync, spawnSync } from "node:child_process";

import { expect } from "chai";

import { reportPdf } from "../../../server/api/papers/report/reportPdf.ts";
import { reportCsv, sectionsOf } from "../../../server/api/reportTable.ts";
import { boundLease, committedRent } from "../../../server/model/committedRent.ts";
import { committedText } from "../../../server/model/committedWords.ts";
import type { ReportFacts } from "../../../server/readmodel/facility/reportFacts.ts";
import type { Lease } from "../../../server/schemas/leases.ts";
import type { MonthlyReport } from "../../../server/schemas/reports.ts";
import { needs } from "../../needs.ts";
import { ADDRESS, facility } from "./sample.ts";
import { telemetry } from "./sampleMoney.ts";
import { sampleReport, sampleReportFacts } from "./sampleReport.ts";

describe("a monthly report", () => {
  it("says its figures in whole tokens, percent and UTC", () => {
    const lines = sectionsOf(sampleReport).flatMap(({ title, lines: own }) =>
      own.map(({ item, value, unit }) => `${title} | ${item} | ${value} ${unit}`.trim()),
    );
    expect(lines).to.include.members([
      "Facility | Debt service cover | 1.42 ×",
      "Facility | In arrears | none",
      "Facility | Covenants in breach | Coverage of lot 2",
      "Facility | Valued | 2026-03-31 20:46 UTC",
      "Cash | Raised and sold, less drawn | -5 USDX",
      "Class RB1A: Rackbond One Senior A | Principal paid | 1368123.456789 USDX",
      "Class RB1A: Rackbond One Senior A | Pool factor | 0.961997",
      "Class RB1R: Rackbond One Residual | Price (exit) | none",
    ]);
  });

  it("gives compute hours per MWh with what they leave out, or says that they are not known", () => {
    expect(reportCsv({ ...sampleReport, telemetry })).to.match(
      /Compute hours per MWh,277,\r\n.*: note,overstated: no energy from 2 GPUs; covers 1 of 2 lots/,
    );
    const unknown = { ...telemetry, activeGpuHoursPerMWh: null };
    expect(reportCsv({ ...sampleReport, telemetry: unknown })).to.contain("Compute hours per MWh,not known,");
  });

  it("gives a cover of a thousand or more as a plain number", () => {
    const cover = { ...sampleReport.cover!, ratioBps: 12_345_600 };
    expect(reportCsv({ ...sampleReport, cover })).to.contain(",Debt service cover,1234.56,×");
  });

  it("counts the ratchet's margin in the coupon, as the portal does", () => {
    const classes = [{ ...sampleReport.classes[0]!, couponBps: 950 }];
    expect(reportCsv({ ...sampleReport, classes, marginBps: 25 })).to.contain(",Coupon,9.75,%");
  });

  it("is a line for each figure as CSV, with nothing that a spreadsheet would run", () => {
    const csv = reportCsv({ ...sampleReport, classes: [{ ...sampleReport.classes[0]!, symbol: "A", name: "=1+1" }] });
    const [head, ...lines] = csv.trimEnd().split("\r\n");
    expect(head).to.equal("month,section,item,value,unit");
    expect(lines.every((line) => line.startsWith("2026-03,"))).to.equal(true);
    expect(lines).to.include("2026-03,Cash,Fees paid,-40000,USDX");
    expect(csv).to.not.match(/(^|,)[=+@]/m);
  });
});

describe("a monthly report on paper", () => {
  before(function () {
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
  });

  const pdfOf = (report: Partial<MonthlyReport>, facts: Partial<ReportFacts> = {}) =>
    reportPdf({ ...sampleReportFacts(facility, { ...sampleReport, ...report }), ...facts }, "http://127.0.0.1");
  const read = (input: Buffer, mode = "-raw") => execFileSync("pdftotext", [mode, "-", "-"], { input }).toString();
  const wordsOf = async (...given: Parameters<typeof pdfOf>) => read(await pdfOf(...given)).replace(/\s+/g, " ");

  it("is the same file whenever it is made, and names its block", async () => {
    expect((await pdfOf({})).equals(await pdfOf({}))).to.equal(true);
    expect(await wordsOf({})).to.include(`up to block 1234, ${sampleReport.blockHash}`);
  });

  for (const name of ["Nordic GPU – €50m", "石狩ファンド"])
    it(`prints the name ${name}`, async () => expect(await wordsOf({ name })).to.contain(name));

  it("says so if its fonts lack a character", async () => {
    expect(await wordsOf({ name: "กองทุน" })).to.contain("this PDF cannot print");
    expect(await wordsOf({})).not.to.contain("this PDF cannot print");
  });

  it("calls nothing good that it does not know", async () => {
    const { end } = sampleReportFacts(facility);
    const covenants = { ...facility.covenants, maxLtvBps: 8_000, minCoverageBps: 9_000 };
    const prices = { exitAssets: 100n, entryAssets: 100n, maxAgeSec: 86_400n, heldUntilAt: 0n };
    const classes = sampleReport.classes.map(() => ({ exitAssets: 1n, entryAssets: 1n, shares: 1n }));
    const valued = (computedAt: string, ltvBps = 7_125) =>
      wordsOf(
        { breaches: [], ltvBps },
        {
          end: {
            ...end,
            facility: { ...end.facility, covenants },
            prices: { ...prices, classes, computedAt: BigInt(computedAt) },
          },
        },
      );
    expect(await valued(sampleReport.untilAt)).to.contain("71.25% at most 80% Value can fall by 10% Met");
    expect(await valued(sampleReport.untilAt, 8_001)).to.contain("80.01% at most 80% None Past its limit");
    expect(await valued(sampleReport.fromAt))
      .to.contain("71.25% at most 80% Not known")
      .and.contain("– at least 90% Not known")
      .and.not.contain("no covenant is in breach");
  });

  it("explains a limit on the loan to value that is above 100%", async () => {
    const { end } = sampleReportFacts(facility);
    const covenants = { ...facility.covenants, maxLtvBps: 12_000 };
    const words = await wordsOf({}, { end: { ...end, facility: { ...end.facility, covenants } } });
    expect(words).to.contain("at most 120% after safety discounts");
  });

  it("names a tranche by its kind and symbol", async () => {
    expect(await wordsOf({}))
      .to.match(/Equity \w+R /)
      .and.not.contain("Residual");
  });

  // The earliest notice ends on the first day of a month, or within one.
  for (const minPeriodCount of [12, 0])
    it(`excepts the same rent as the pages from a lease that is committed to its end, firm for ${minPeriodCount}`, async () => {
      const [nowAt, rent] = [BigInt(sampleReport.untilAt), "744000000"];
      const exit = { minPeriodCount, noticeSec: 10 * 86_400, terminationFeeAssets: rent, purchaseAssets: "0" };
      const lease = {
        leaseId: "1",
        lotId: "1",
        lessee: ADDRESS,
        pricing: "TakeOrPay",
        baseRentAssets: rent,
        startAt: String(nowAt),
        periodCount: 36,
        endCount: 36,
        settledCount: 0,
        endAt: null,
        purchaser: null,
        exit: { ...exit, renewalPeriodCount: 0, renewalRentBps: 0 },
      } as Lease;
      const terms = [{ leaseId: "1", lotId: "1", ...committedRent(boundLease(lease), nowAt) }];
      const end = { ...sampleReportFacts(facility).end, terms };
      const lots = [{ lotId: "1", gpuCount: 8, modelName: "H100", country: "FI" }] as never;
      const words = await wordsOf({}, { end, lots, leases: [lease] });
      // An hour of a month of 31 days costs 1.00, and the fee leaves out the other 743.
      const exception = "except for at most 743.00, which a well-timed notice saves";
      const format = { money: (assets: bigint) => `${assets / 1_000_000n}.00`, day: String };
      expect(committedText(lease, nowAt, format).en).to.contain(exception);
      expect(words)
        .to.contain(`all its remaining rent as a fee, ${exception}`)
        .and.contain("743.00 of fixed rent is only hoped");
    });

  it("rounds the operating costs so that they add up", async () => {
    const [part, counts] = ["1006000", { itEnergyWh: "0", facilityEnergyWh: "0", pueE4: null }];
    const side = { ...counts, powerAssets: part, costAssets: "4024000" };
    const zeros = ["fromAt", "untilAt", "measuredGpuSec", "unmeasuredGpuSec", "mwhPriceAssets", "loadVarianceAssets"];
    zeros.push("pueVarianceAssets", "pueTenthAssets", "rentAssets", "feePaidAssets", "feeBps", "prospectusVersion");
    const comparison = {
      ...Object.fromEntries(zeros.map((name) => [name, "0"])),
      budgeted: side,
      metered: side,
      unmeasuredPowerAssets: part,
      colocationAssets: part,
      otherAssets: part,
      feeAssets: "5001000",
    };
    const words = await wordsOf({ energy: { lots: [], comparison } as never });
    const centsOf = (item: string) => Math.round(100 * Number(new RegExp(`${item} ([\\d.]+)`).exec(words)![1]));
    const parts = ["Power, metered", "power, at budget", "Colocation, at budget", "and insurance"].map(centsOf);
    expect(parts.reduce((one, other) => one + other)).to.equal(402);
    expect(words).to.contain("Cost is above the fee no").and.not.contain("Alert");
    expect(["with metered power", "Fee earned", "less metered cost"].map(centsOf)).to.deep.equal([402, 500, 98]);
  });

  it("prints every part of long arrears", async () => {
    const parts = Array.from({ length: 40 }, (_, subjectIndex) => {
      return { kind: "Fee" as const, subjectIndex, assets: "1000000", sinceAt: sampleReport.fromAt };
    });
    const fees = parts.map(() => ({ payee: ADDRESS, collectionsBps: "0", fixedAssets: "1", capAssets: "1" }));
    const arrears = { totalAssets: "40000000", sinceAt: sampleReport.fromAt, parts };
    expect((await wordsOf({ arrears }, { fees })).match(/ 1\.00 since Mar 1, 2026/g)).to.have.length(40);
  });

  it("repeats a table's head on the next page, and lets no long name or amount overlap another", async () => {
    const name = `${"Long name ".repeat(8)}${"石狩".repeat(200)}`;
    const assets = "9".repeat(24);
    const one = { ...sampleReport.classes[0]!, name, symbol: "W".repeat(40), startAssets: assets, endAssets: assets };
    const classes = Array.from({ length: 24 }, (_, classIndex) => ({ ...one, classIndex }));
    const pdf = await pdfOf({ name, classes });
    expect(read(pdf).match(/Whole tranche/g)).to.have.length.above(1);
    for (const page of read(pdf, "-bbox").split("<page ").slice(1)) {
      const boxes = [...page.matchAll(/xMin="(.+?)" yMin="(.+?)" xMax="(.+?)" yMax="(.+?)">(.*)</g)].map(
        ([, left, top, right, bottom, word]) => ({ word, left: +left!, right: +right!, y: (+top! + +bottom!) / 2 }),
      );
      const overlapping = boxes.filter(
        (box, place) =>
          box.right > 556 ||
          boxes
            .slice(0, place)
            .some(({ left, right, y }) => Math.abs(y - box.y) < 4 && left < box.right - 1 && box.left < right - 1),
      );
      expect([boxes.length > 0, overlapping]).to.deep.equal([true, []]);
    }
  });
});
