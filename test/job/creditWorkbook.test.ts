import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import type { CreditReport } from "../../server/model/risk/reportData.ts";
import { changeInputs, convert, expectCalculated, expectRecalculated } from "../creditWorkbooks.ts";
import { needs } from "../needs.ts";
import { edited, scaleDebts, scalePrices, type LoanFile } from "../randomLoans.ts";
import { ASSUMED_LOAN, FIRM_LOAN, HOURLY_LOAN, LOT } from "../smallLoans.ts";
import { runHere } from "../worlds/commands.ts";

const DEALS = {
  hourly: { ...HOURLY_LOAN, title: "=1/0" },
  assumed: ASSUMED_LOAN,
  running: { ...ASSUMED_LOAN, asOf: "2027-05-10" },
  undrawn: { ...FIRM_LOAN, advance: "50%", paymentFrequency: "quarterly" },
  ruined: {
    ...FIRM_LOAN,
    lots: [{ ...LOT, residual: ["100%", "10%"], lease: { rent: "20,000" } }],
    classes: [
      { principal: "2m", coupon: "9%" },
      { principal: "500,000", coupon: "12%" },
    ],
    reserveMonths: 0,
  },
};

/** The shapes of loan that the last sheet must compute. */
const firm = { lessee: "L", grade: 4, rentPerGpuHour: 3 };
const hourly = { lessee: "L", grade: 4, gpuHourRate: 4 };
const senior = { principal: 5_000_000, coupon: "10%", amortisation: "level", dayCount: "30/360" };
const lotOf = (lease: LoanFile["lots"][number]["lease"]) => ({ ...LOT, gpus: 256, cost: 10_000_000, lease });
const PLAIN: LoanFile = {
  name: "plain",
  ownership: "loan",
  start: "2027-03-15",
  termMonths: 24,
  lots: [lotOf(firm)],
  operatingCosts: {
    powerPerKWh: 0.08,
    colocationPerKWMonth: 140,
    staffPerGpuMonth: 30,
    sparesAYear: 0,
    insuranceAYear: 0,
  },
  operation: { allocated: "80%" },
  classes: [senior],
  policy: {},
};
const SHAPES: Record<string, Partial<LoanFile>> = {
  plain: {},
  cheap: { lots: [lotOf({ ...firm, rentPerGpuHour: 1.2 })], policy: { targetAdvance: "55%", targetCover: "1.2x" } },
  balloon: { paymentFrequency: "quarterly", classes: [{ ...senior, balloon: 1_500_000, dayCount: "actual/365" }] },
  hourly: {
    lots: [lotOf(hourly)],
    fees: [{ name: "Servicer", fixed: 2_000, collections: "1%" }],
    classes: [
      { ...senior, amortisation: "linear", principal: 4_000_000, balloon: 400_000, dayCount: "actual/360" },
      { ...senior, amortisation: "bullet", principal: 1_000_000 },
    ],
  },
  swept: {
    lots: [lotOf({ ...firm, stepDownPerYear: "15%", prepayment: { amount: 800_000 }, dueDays: 30 }), lotOf(hourly)],
    classes: [{ ...senior, amortisation: "sequential" }],
  },
  gap: { termMonths: 36, lots: [lotOf({ ...firm, months: 24, reletting: { gpuHourRate: 3.5, emptyMonths: 4 } })] },
  running: { asOf: "2027-11-20", classes: [{ ...senior, balance: 3_000_000 }] },
};

describe("the workbook of a credit report", () => {
  let folder: string;
  before(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-workbook-"))));
  after(() => rmSync(folder, { recursive: true }));

  it("is recalculated by LibreOffice to the PDF's figures, also for a total loss and negative yields", async function () {
    const isHere = ["soffice", "pdftotext"].every((tool) => spawnSync(tool, ["--version"]).error === undefined);
    needs(this, isHere, "install Debian's libreoffice-calc and poppler-utils");
    for (const [name, deal] of Object.entries(DEALS)) {
      writeFileSync(join(folder, `${name}.json`), JSON.stringify(deal));
      const files = [`${name}.json`, "--pdf", `${name}.pdf`, "--xlsx", `${name}.xlsx`];
      const { code, said } = await runHere(folder, {}, ["deal", "report", "--paths", "1", ...files]);
      expect(code, said).to.equal(0);
    }
    const text = expectRecalculated(folder, Object.keys(DEALS)).join("\n");
    expect(text).to.contain("Tranche B: loss,100.00%").and.contain("Tranche B: yield,-100.00%");
    expect(text).to.match(/Tranche A: yield,-\d\d\.\d\d%/);
  }).timeout(300_000);

  it("has a sheet that LibreOffice computes, from changed inputs, to the report on the changed file", async function () {
    needs(this, spawnSync("soffice", ["--version"]).error === undefined, "install Debian's libreoffice-calc");
    const reportOn = async (file: LoanFile, ...flags: string[]) => {
      writeFileSync(join(folder, "shape.json"), JSON.stringify(file));
      const { code, said, out } = await runHere(folder, {}, [
        "deal",
        "report",
        "shape.json",
        "--paths",
        "1",
        "--json",
        ...flags,
      ]);
      expect(code, said).to.equal(0);
      return JSON.parse(out) as CreditReport;
    };
    const reports = new Map<string, CreditReport>();
    for (const [name, shape] of Object.entries(SHAPES)) {
      const file = { ...PLAIN, ...shape };
      await reportOn(file, "--xlsx", "shape.xlsx");
      changeInputs(join(folder, "shape.xlsx"), join(folder, `${name}-changed.xlsx`), [
        [/^Price of a GPU-hour/, 0.85],
        [/^Use$/, file.lots.some(({ lease }) => lease.gpuHourRate ?? lease.reletting) ? 0.9 : 1],
        [/^Bills of a month$/, 1.5],
        [/: (debt|balloon)$/, 1.2],
        [/: coupon$/, 1.25],
      ]);
      const changed = edited(file, (copy) => {
        scalePrices(copy, 0.85);
        copy["operation"] = { allocated: "72%" };
        for (const key of Object.keys(copy.operatingCosts)) copy.operatingCosts[key]! *= 1.5;
        scaleDebts(copy, 1.2);
        for (const one of copy.classes)
          Object.assign(one, { coupon: "12.5%", balance: one.balance && 1.2 * one.balance });
      });
      reports.set(`${name}-changed.xlsx`, await reportOn(changed));
    }
    convert(folder, "xlsx", [...reports.keys()]);
    for (const [name, report] of reports) expectCalculated(join(folder, "computed", name), report, name);
  }).timeout(300_000);
});
