import { spawnSync } from "node:child_process";

import { expect } from "chai";
import { strFromU8, unzipSync } from "fflate";

import { collateralPdf } from "../../../server/api/papers/collateralPdf.ts";
import { paperCsv, papersWorkbook } from "../../../server/api/papers/spreadsheets.ts";
import { reviewedDeal } from "../../../server/model/deal/review.ts";
import { planOf } from "../../../server/model/risk/plan.ts";
import type { GpuTime } from "../../../server/protocol/telemetry/gpuTime.ts";
import { sampleTable, type SampleSources } from "../../../server/readmodel/audit/sampleTables.ts";
import type { Loan } from "../../../server/readmodel/collateral/figures.ts";
import type { CollateralReport } from "../../../server/readmodel/collateral/report.ts";
import type { CollateralQuery } from "../../../server/schemas/papers.ts";
import type { Schedule } from "../../../server/schemas/schedule.ts";
import { needs } from "../../needs.ts";
import { FIRM_LOAN } from "../../smallLoans.ts";
import { all } from "../archive/hours.ts";
import { HOLDER, at, gpu, host, openToldRecord, word } from "./toldRecord.ts";

// January is quiet, and the last five days of February are bad. Nothing is known of March, and in April all is down.
// A GPU that cost 30,000 is worth 24,000 after January, and loses 500 a month. GPUs 90 and 91 are another lender's.

const JANUARY: Schedule = {
  loanId: "loan-1",
  holder: HOLDER,
  lender: "Example Bank",
  borrower: "=SUM(1)",
  reference: "Facility 26-014",
  currency: "USD",
  advanceRateBps: 6000,
  lifeMonthCount: 60,
  hosts: [
    host("ash", [10, 11, 12, 13]),
    host("birch", [20, 21, 22, 23], { gpuCostCents: "30000000" }),
    host("cedar", [30, 31]),
  ],
  exclusions: [],
};
const REGROUPED_AT = at("02-25") + 60;
const SPARE = { uuid: gpu(24), replaced: [{ uuid: gpu(23), untilAt: REGROUPED_AT }] };
const FEBRUARY: Schedule = {
  ...JANUARY,
  advanceRateBps: 5000,
  debt: { cents: "7000000", day: "2026-02-27" },
  hosts: [
    JANUARY.hosts[0]!,
    host("birch", [], { gpus: [...JANUARY.hosts[1]!.gpus.slice(0, 3), SPARE] }),
    host("cedar", [30, 31], { spans: [{ fromAt: 0, untilAt: REGROUPED_AT }] }),
    host("douglas", [40, 41], { site: "Osaka", commissioned: "2026-02-01", spans: [{ fromAt: REGROUPED_AT }] }),
  ],
  exclusions: [{ uuid: gpu(22), reason: "water damage", fromAt: REGROUPED_AT }],
};
const REMAP = { brokenSec: 3600, isRemapFailed: true };
const FAULTS: Record<number, Partial<GpuTime> | null> = {
  10: REMAP,
  11: { brokenSec: 3600 },
  12: REMAP,
  20: null,
  21: { unknownSec: 3600, isFrozen: true },
  90: null,
};

const rowsOf = (report: CollateralReport, name: string) =>
  paperCsv(
    report.tables.find((table) => table.name === name)!,
    report,
  )
    .split("\r\n")
    .slice(1, -1);
const following = ({ certificateHash, figures }: CollateralReport) =>
  JSON.parse(JSON.stringify({ hash: certificateHash, closing: figures.closing })) as NonNullable<Loan["previous"]>;
const changeOf = ({ figures }: CollateralReport) =>
  Object.fromEntries(
    figures.change.map((line) => [line.kind, [Number(line.eligibleCents) / 100, Number(line.baseCents) / 100]]),
  );

async function firstPageOf(mocha: Mocha.Context, report: CollateralReport): Promise<string> {
  const input = await collateralPdf(report);
  const { stdout, error } = spawnSync("pdftotext", ["-layout", "-l", "1", "-", "-"], { input, encoding: "utf8" });
  needs(mocha, error === undefined, "install poppler-utils");
  return stdout.replace(/\s+/g, " ");
}

describe("the collateral report of a loan", () => {
  let record: Awaited<ReturnType<typeof openToldRecord>>;
  let january: CollateralReport;
  let february: CollateralReport;
  const made = (day: string, loan: Loan, query: CollateralQuery = {}) =>
    record.sources.collateral({ to: `2026-${day}`, samples: "0", ...query }, loan);
  const varied = (terms: Partial<Schedule>, loan: Loan = {}) =>
    made("02-28", { schedule: { ...FEBRUARY, ...terms }, previous: following(january), ...loan });

  before(async function () {
    this.timeout(120_000);
    record = await openToldRecord("01-29");
    await record.regroup([90, 10, 11, 12, 13, 91, 20, 21, 22, 23, 30, 31]);
    record.jumpTo("01-30T23:00Z");
    await record.report(1, (n) => ({ isImported: true, [n < 20 ? "workingSec" : "beforeServiceSec"]: 3600 }));
    await record.report(24);
    record.jumpTo("02-24");
    await record.report(6);
    await record.report(18, (n) => (n === 90 ? {} : null));
    await record.regroup([41, 40, 90, 24, 22, 21, 20, 91, 13, 12, 11, 10]);
    await record.report(2, () => null);
    await record.report(22, (n) => (n < 20 ? FAULTS[n] : undefined));
    await record.report(1, (n) => FAULTS[n]);
    await record.report(70, (n) => (n === 13 ? null : FAULTS[n]));
    // GPU 10 is switched off, and GPU 12 is repaired. GPU 13 last answered just within the 72 hours.
    await record.report(1, (n) => ({ ...FAULTS, 10: null, 12: undefined, 13: null })[n]);
    record.jumpTo("03-29");
    await record.report(72, () => null);
    record.jumpTo("04-28");
    await record.report(74, (n) => (n === 90 ? {} : null));
    // In May, GPU 10 answers once for ten minutes, and GPU 11 is back for the last ten. GPU 12 is scraped too rarely.
    const may: Record<number, { energyMJ: number } | null> = { 10: null, 11: null, 12: { energyMJ: 3_600_000 } };
    record.jumpTo("05-29");
    await record.report(40, (n) => may[n]);
    await record.report(1, (n) => (n === 10 ? { workingSec: 600 } : may[n]));
    await record.report(30, (n) => may[n]);
    await record.report(1, (n) => (n === 11 ? { workingSec: 600 } : may[n]));
    record.jumpTo("06-30T22:00Z");
    await record.report(1);
    await record.report(1, (n) => ({ workingSec: 3600, isEnergyPartial: n === 10 }));
    january = await made("01-31", { schedule: JANUARY });
    february = await varied({});
  });
  after(() => record.stop());

  it("deducts each ineligible GPU with its host, site and cause", () => {
    expect(rowsOf(february, "ineligible")).to.deep.equal([
      `ash,Reno,${gpu(10)},broken: row remapping failed,2026-02-28 22:00:00,23500`,
      `ash,Reno,${gpu(11)},broken: draws no power,2026-02-28 23:00:00,23500`,
      `birch,Reno,${gpu(20)},missing: does not answer,2026-02-25 23:00:00,23500`,
      `birch,Reno,${gpu(21)},unverified: exporter frozen or GPU dead,2026-02-25 23:00:00,23500`,
      `birch,Reno,${gpu(22)},excluded: water damage,2026-02-28 23:00:00,23500`,
      "Total,,,,,117500",
    ]);
    const amounts = rowsOf(february, "certificate").map((row) => Number(row.split(",")[3]));
    expect(amounts).to.deep.equal([300_000, 53_000, 247_000, 23_500, 94_000, 129_500, 64_750, 70_000, -5250]);
    expect(february.exceptionCount).to.equal(0);
  });

  it("counts no dead GPU for a few minutes of life, but one that is back", async () => {
    const { gpus } = (await made("05-31", { schedule: FEBRUARY })).figures.hosts[0]!;
    expect(gpus.slice(0, 2).map(({ state }) => state)).to.deep.equal(["missing", "present"]);
  });

  it("does not call a GPU missing while its energy counter grows, and warns of the deduction", async () => {
    const may = await made("05-31", { schedule: FEBRUARY });
    expect(rowsOf(may, "ineligible").join()).to.include(`${gpu(12)},unverified: scraped too rarely`);
    expect(rowsOf(may, "summary")[0]).to.include("Deducted for lack of data: 1 GPU of ash, book value 22,000.00 USD.");
  });

  it("warns if much of an import lies before the GPUs' first samples", async () => {
    expect(rowsOf(await made("01-30", { schedule: JANUARY }), "summary")[0]).to.include("leave out 60.0 %");
  });

  it("names the model beside each lot's use", () => {
    expect(rowsOf(february, "use")[0]).to.match(/,NVIDIA H100 80GB HBM3$/);
  });

  it("explains the change from the last certificate", () => {
    expect(changeOf(february)).to.deep.equal({
      opening: [6 * 24_000 + 4 * 240_000, 662_400],
      added: [2 * 29_500 + 23_500, 49_500],
      released: [-2 * 24_000 - 240_000, -172_800],
      corrected: [3 * (24_000 - 240_000), -388_800],
      depreciated: [-7 * 500, -2100],
      ineligible: [-5 * 23_500, -70_500],
      terms: [0, -12_950],
      closing: [129_500, 64_750],
    });
    expect(rowsOf(february, "summary")).to.include("Changed terms,advance rate from 60 % to 50 %");
    expect(rowsOf(february, "movements")[0]).to.match(/^birch,corrected,"300,000.00 USD.*"30,000.00 USD.*,3$/);
  });

  it("shows a longer life as a changed term, and compares no amounts of two currencies", async () => {
    const { terms, depreciated } = changeOf(await varied({ lifeMonthCount: 120 }));
    expect([terms![0], depreciated![0]]).to.deep.equal([7 * 13 * 250, -3500]);
    const euros = await varied({ currency: "EUR" });
    expect(euros.figures.change).to.deep.equal([]);
    expect(rowsOf(euros, "summary").join()).to.include("currency from USD to EUR");
  });

  it("goes on from a month that was valued from its lots", async () => {
    const previous = following(await made("01-31", {}, { lot: "1", advanceRate: "50" }));
    const { opening, corrected, depreciated } = changeOf(await varied({}, { previous }));
    expect([opening![0], corrected![0], depreciated![0]]).to.deep.equal([12 * 19_200, 7 * 4800, -3500]);
  });

  it("rounds only the totals, to whole yen, and still adds up", async () => {
    const inYen = ({ hosts }: Schedule) => ({
      currency: "JPY",
      hosts: hosts.map((one) => ({ ...one, gpuCostCents: "450000150" })),
    });
    const previous = following(await made("01-31", { schedule: { ...JANUARY, ...inYen(JANUARY) } }));
    const report = await varied(inYen(FEBRUARY), { previous });
    // 4,500,001.5 × (3 × 47 + 2 × 59) / 60 is 19,425,006.475.
    expect(rowsOf(report, "summary")).to.include(
      'Value,"eligible collateral 19,425,006 JPY, borrowing base 9,712,503 JPY"',
    );
    const lines = rowsOf(report, "change").slice(0, -1);
    const sums = [2, 3].map((place) => lines.reduce((sum, row) => sum + BigInt(row.split(",")[place]!), 0n));
    expect(sums).to.deep.equal([19_425_006n, 9_712_503n]);
  });

  it("tells down, broken and unknown time apart, across a regrouping", () => {
    // Down: 10 × 18 + 72 + 71 + 1. Broken: 93 + 94 + 93. Unknown: 10 × 2 + 72. That leaves 504 of 1,108 known hours.
    expect(rowsOf(february, "hosts").at(-1)).to.equal("Total,,45.48,50,181.44,324,280,92");
    expect(rowsOf(february, "days")[0]).to.equal("2026-02-24,24,0,25,50,21.6,180,0,0,60,0");
    expect(rowsOf(february, "summary")[0]).to.include(
      "leave out 7.7 % of the GPU time. Counted, but not seen in the last hour: 1 GPU of ash, book value 23,500.00 USD.",
    );
    expect(february.figures.hosts[0]!.gpus.map(({ lastHour }) => lastHour).join()).to.equal("down,broken,working,down");
  });

  it("gives the base without the GPUs that are counted but not seen, and what each figure covers", async function () {
    // GPU 13 is worth 23,500. Of 1,200 GPU-hours, 1,108 are known, and all 504 working ones have activity and energy.
    expect(await firstPageOf(this, february))
      .to.include("Without it, the borrowing base is 53,000.00 USD, and the deficiency 17,000.00 USD.")
      .and.include(
        "availability covers 92.3 % (13 GPUs). Of their working time, activity covers 100 % (13 GPUs), energy 100 % (13 GPUs), and the check of row remapping 0 % (0 GPUs)",
      );
  });

  it("says for how much of the time a lot's energy is complete", async () => {
    expect(rowsOf(await made("06-30", { schedule: FEBRUARY }), "use")[0]).to.include("energy is complete for 95 % of");
  });

  it("deducts a silent GPU sooner if the loan has a shorter window, and says so", async () => {
    const report = await varied({ windowHourCount: 24 });
    expect(report.figures.amounts?.baseCents).to.equal("5300000");
    expect(rowsOf(report, "certificate")[3]).to.include("of the last 24 hours");
    expect(rowsOf(report, "summary").join()).to.include("window of eligibility from 72 hours to 24 hours");
  });

  it("names the former name of a host", async () => {
    const formerNames = [{ name: "alder", untilAt: REGROUPED_AT }];
    const report = await varied({ hosts: [{ ...FEBRUARY.hosts[0]!, formerNames }] });
    expect(rowsOf(report, "renamings")).to.deep.equal(["ash,alder,2026-02-25"]);
    expect(rowsOf(report, "summary")).to.include("Renamed hosts,alder is now called ash");
  });

  it("has the renamings after the plan, so that the sheets of 0.6.0 keep their places", async () => {
    const { tables } = await varied({ plan: planOf(reviewedDeal("deal", FIRM_LOAN).content) });
    const names = tables.map(({ name }) => name);
    expect(names[names.indexOf("hosts") + 1]).to.match(/^plan/);
    expect(names.at(-1)).to.equal("renamings");
  });

  it("marks imported hours, and counts no time before a GPU's first sample", () => {
    expect(rowsOf(january, "summary").join()).to.include("the first 1 imported").and.include("100.00 %");
    expect(rowsOf(january, "coverage").join()).to.include('2026-01-31 00:00:00,1,"imported');
  });

  it("certifies nothing before the first hour, and what was seen after it", async () => {
    expect((await made("01-29", { schedule: JANUARY })).figures.amounts).to.equal(null);
    expect((await made("01-30", { schedule: JANUARY })).figures.amounts?.eligibleCents).to.equal("9600000");
  });

  it("looks back before a short period", async () => {
    const { figures } = await made("02-28", { schedule: FEBRUARY }, { from: "2026-02-28" });
    expect(figures.counts).to.deep.equal(february.figures.counts);
  });

  it("certifies no amount without evidence, but zero for a fleet that was seen to be down", async function () {
    const march = await made("03-31", { schedule: FEBRUARY, previous: following(february) });
    expect(march.tables[0]!.rows[0]!.cells[0]).to.equal("Not certified");
    expect(rowsOf(march, "summary")).to.include("Value,not certified");
    const april = await made("04-30", { schedule: FEBRUARY, previous: following(march) });
    expect(april.figures.amounts?.baseCents).to.equal("0");
    expect(rowsOf(april, "summary")[0]).to.equal("Warning,The debt was last declared for 2026-02-27.");
    expect(rowsOf(april, "ineligible")[0]).to.equal("ash,Reno,all 4,missing: does not answer,not in this period,90000");
    expect(rowsOf(april, "change")[0]).to.equal("Certified for 2026-02-28,,129500,64750");
    expect(await firstPageOf(this, march))
      .to.include("Not certified:")
      .and.not.match(/ 0\.00|Signature/);
  });

  it("warns of lacking evidence without a schedule too", async function () {
    expect(await firstPageOf(this, await made("03-31", {}, { lot: "2" }))).to.match(
      /Warning: .* 7 of 12 GPUs.*Summary/,
    );
  });

  it("shows and samples no GPU of another lender", async () => {
    const report = await made("02-28", { schedule: FEBRUARY }, { samples: "30" });
    expect(report.tables.flatMap(({ name }) => rowsOf(report, name)).join())
      .to.not.include(gpu(90))
      .and.not.include(gpu(91));
    expect(rowsOf(report, "sample").filter((row) => /,(ash|birch|cedar|douglas)$/.test(row))).to.have.length(30);
    expect(rowsOf(report, "population").at(-1)).to.equal("Total,,,,1180");
  });

  it("attaches no proof of absence that shows another lender's GPU", async () => {
    const sources = {
      boardName: () => Promise.resolve(gpu(10)),
      epoch: () => Promise.resolve({ report: { devicesReportingCount: "1" } }),
      absenceProof: () => Promise.resolve({ above: { leaf: { lotId: "1", epoch: "5", device: { deviceIndex: 2 } } } }),
    } as unknown as SampleSources;
    const attachedCount = async (deviceIndexes: number[]) => {
      const attachments = new Map<string, string>();
      const spans = [{ lotId: 1n, gpuCount: 2n, fromEpoch: 5n, toEpoch: 5n, deviceIndexes }];
      await sampleTable(sources, { spans, seed: "1", count: 1, hostAt: () => "ash" }, attachments);
      return attachments.size;
    };
    expect([await attachedCount([0, 1]), await attachedCount([0, 2])]).to.deep.equal([0, 1]);
  });

  it("closes a loan whose last host was released", async () => {
    const report = await varied({ hosts: [FEBRUARY.hosts[2]!], exclusions: [] });
    expect(changeOf(report)).to.deep.include({ released: [-1_104_000, -662_400], closing: [0, 0] });
    expect(report.exceptionCount).to.equal(0);
    expect((await collateralPdf(await varied({ hosts: [] }))).length).to.be.above(0);
  });

  it("keeps its certificate hash, because lenders have stored it", async () => {
    const schedule = Object.fromEntries(Object.entries(FEBRUARY).reverse()) as Schedule;
    expect((await varied({}, { schedule })).certificateHash).to.equal(february.certificateHash);
    expect(february.certificateHash).to.equal("0x552f1371085e7833dc30322fa8dc459fe32c59fa9cd95a8ee72b935dd4f891db");
  });

  it("has another hash for other names, another predecessor or another status", async () => {
    const reports = [
      february,
      await varied({ lender: "Other Bank" }),
      await varied({ hosts: FEBRUARY.hosts.map((one) => ({ ...one, serial: "7" })) }),
      await varied({}, { previous: { ...following(january), hash: word(1) } }),
      await varied({}, { restatement: { hash: word(1), reason: "a mistyped cost" } }),
      await varied({}, { isDraft: true }),
    ];
    expect(new Set(reports.map(({ certificateHash }) => certificateHash)).size).to.equal(reports.length);
  });

  it("leads page 1 with the base, the debt and the deficiency, and ends it with the signature", async function () {
    const restated = await varied({}, { restatement: { hash: word(1), reason: "a mistyped cost", base: "81000.5" } });
    expect(await firstPageOf(this, restated)).to.match(
      /Facility 26-014.*base was 81,000.50 USD.*mistyped cost.*Deficiency 64,750.00 USD 70,000.00 USD 5,250.00 USD Change since.*Signature/,
    );
    expect(await firstPageOf(this, await varied({}, { isDraft: true })))
      .to.include("Draft:")
      .and.not.include("Signature");
  });

  it("computes the workbook's excess from a debt that is entered, and takes no name for a formula", () => {
    const xml = Object.values(unzipSync(papersWorkbook(january)))
      .map((part) => strFromU8(part))
      .join();
    expect(xml).to.include("<f>IF(COUNT(D8:D9)=2,ROUND(D8-D9,2),&quot;&quot;)</f><v></v>");
    expect(xml).to.include("<f>ROUND(SUM('values'!D2:D4),2)</f><v>1380000</v>").and.include(">=SUM(1)</t>");
  });

  it("reports readings with more available time than the chain has", async () => {
    const name = word(at("02-24") / 3600);
    const lines = await all(record.files.open("readings", name));
    await record.files.put(
      "readings",
      name,
      lines.map((line) => line.replace('"availableSec":3600', '"availableSec":3601')),
    );
    expect((await made("02-24", { schedule: JANUARY })).exceptionCount).to.equal(1);
  });
});
