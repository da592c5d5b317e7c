import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { strFromU8, unzipSync } from "fflate";

import { VERSION } from "../../../server/base/version.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import type { CreditReport } from "../../../server/model/risk/reportData.ts";
import { readWorkbook } from "../../../server/monitor/paperContent.ts";
import { readDeal } from "../../../simulate/deal.ts";
import { expectCalculated } from "../../creditWorkbooks.ts";
import { randomLoan } from "../../randomLoans.ts";
import { ASSUMED_LOAN, FIRM_LOAN, LOT } from "../../smallLoans.ts";
import { needs } from "../../needs.ts";
import { runHere } from "../../worlds/commands.ts";

describe("rackbond deal report", () => {
  let folder: string;
  const run = (...args: string[]) => runHere(folder, {}, ["deal", "report", "--paths", "20", ...args]);
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-report-"));
    writeFileSync(
      join(folder, "yen.json"),
      JSON.stringify({ ...readDeal("h200-japan").content, title: "<script>石狩" }),
    );
  });
  after(() => rmSync(folder, { recursive: true }));

  it("writes a page in the deal's currency, in which the deal's texts stay text", async () => {
    const { code, out } = await run("yen.json", "--html", "yen.html", "--json");
    expect(code).to.equal(0);
    expect(JSON.parse(out)).to.nested.include({ currency: "JPY", "collateral.loanToCost": 0.7, "paths.count": 20 });
    const html = readFileSync(join(folder, "yen.html"), "utf8");
    expect(html).to.contain("&#60;script&#62;石狩").and.contain("Debt ¥1,050,000,000 ÷ cost ¥1,500,000,000");
    expect(html).to.not.match(/<script|https?:|\$|NaN|undefined/);
  });

  it("has the conclusion on the PDF's first page, and the terms on its second", async function () {
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    await run("yen.json", "--pdf", "yen.pdf", "--target-cover", "1,5x");
    const text = execFileSync("pdftotext", ["-raw", join(folder, "yen.pdf"), "-"]).toString();
    const [first, second, third] = text.split("\f").map((page) => page.replace(/\s+/g, " "));
    for (const words of [
      `with Rackbond ${VERSION}`,
      "Largest debt at 1.5x",
      "Binding test: cover",
      "Use for a cover of 1.0 does not matter",
      "Loss in the worst month",
      "Straight-line book value",
      "Tranche B ¥300,000,000 7.5 % 7.71 %",
      "石狩",
    ])
      expect(first).to.contain(words);
    expect(second).to.match(/^Terms .* Sources and uses .*¥750,000,000.* Cash for debt service .* haircut \(20 %\)/);
    expect(third).to.match(/^Scenarios .* stops paying in month 20/);
  });

  it("keeps the conclusion of a deal with every assumption on one page", async function () {
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    writeFileSync(join(folder, "long.json"), JSON.stringify({ ...ASSUMED_LOAN, asOf: "2027-05-10" }));
    await run("long.json", "--pdf", "long.pdf");
    const text = execFileSync("pdftotext", ["-raw", "-l", "1", join(folder, "long.pdf"), "-"]).toString();
    expect(text).to.match(/would lack.*prepays.*All of these together.*Straight-line book value/s);
  });

  it("points out that a class loses in the base case", async () => {
    const deal = readDeal("xai-2026-balloon").content;
    const classes = [{ ...deal.classes[0], balloon: "1060000000.00" }];
    writeFileSync(join(folder, "balloon.json"), JSON.stringify({ ...deal, classes }));
    expect((await run("balloon.json")).out).to.match(
      /Points to note\n {2}Tranche A loses [\d.]+ % although every lessee pays as agreed\.\n/,
    );
  });

  const withTemplate = (changes: object) => {
    writeFileSync(join(folder, "own.json"), JSON.stringify({ ...dealTemplate("2027-02-01"), ...changes }));
    return run("own.json", "--html", "own.html");
  };

  it("has the vendors' ties and the check's warnings in its summary, and names the costs that it leaves out", async () => {
    const { out } = await withTemplate({
      vendorTies: [
        { vendor: "Maker", kind: "investment", amount: "1,030,875" },
        { vendor: "Dealer", kind: "offtake" },
      ],
      covenants: { maxLtv: "80%" },
    });
    expect(out).to.match(
      /Maker invests in this deal: \$1,030,875, equal to 10% .*\n.*Dealer .*not disclosed.*sponsor's/,
    );
    expect(out).to.contain("If the lessees are unrated");
    expect(readFileSync(join(folder, "own.html"), "utf8")).to.match(
      /oracles.*performance deposit, which ties up \$500,000/,
    );
  });

  it("follows the file's policy, as far as no flag overrules it", async () => {
    const policy = { targetCover: "1.2x", targetAdvance: "60%", salePrice: "40%" };
    writeFileSync(join(folder, "policy.json"), JSON.stringify({ ...FIRM_LOAN, policy }));
    const { out } = await run("policy.json", "--json", "--target-advance", "55", "--sale-months", "0");
    expect(JSON.parse(out)).to.nested.include({
      "sizing.targets.cover": 1.2,
      "sizing.largestDebt": 1_640_000,
      "policy.salePrice": 0.4,
      "worstDefault.sale.months": 0,
      "underContractRules.sizing.largestDebt": 1_880_000,
    });
  });

  it("writes a workbook whose covers follow the bills, and whose last sheet has the report's figures", async () => {
    const broken = { ...FIRM_LOAN, start: "2027-03-15", paymentDates: ["2027-04-01", "2027-05-01"] };
    // Beside a late lot, the first lot pays all the time in one deal, and has free months in the other.
    const paused = [0, 3].map((freeMonths) => ({
      ...FIRM_LOAN,
      lots: [{ freeMonths }, { startMonth: 8 }].map((lease) => ({ ...LOT, lease: { rent: "60,000", ...lease } })),
    }));
    const deals = [broken, ...paused, ...[0, 1, 2].map(randomLoan)];
    for (const deal of deals) {
      writeFileSync(join(folder, "sheet.json"), JSON.stringify(deal));
      const { out } = await run("sheet.json", "--json", "--xlsx", "sheet.xlsx");
      expectCalculated(join(folder, "sheet.xlsx"), JSON.parse(out) as CreditReport, deal.name);
    }
    const sheet = strFromU8(unzipSync(readFileSync(join(folder, "sheet.xlsx")))["xl/worksheets/sheet4.xml"]!);
    expect(sheet).to.match(/<c r="D3"[^>]*><f>MAX\(0,[A-Z]+3-[A-Z]+3\)/);
  });

  it("keeps the agreed schedule on the sheet Grid, and gives the months that pay a later sheet", async () => {
    const lots = [{ ...LOT, lease: { rent: "150,000", months: 20 } }];
    writeFileSync(join(folder, "gap.json"), JSON.stringify({ ...FIRM_LOAN, lots }));
    const { sensitivity, gap } = JSON.parse(
      (await run("gap.json", "--json", "--xlsx", "gap.xlsx")).out,
    ) as CreditReport;
    const sheets = readWorkbook(readFileSync(join(folder, "gap.xlsx")));
    const firstCovers = ["Grid", "Grid without the gap"].map((name) => Number(sheets.get(name)?.[1]![2]));
    expect(firstCovers).to.deep.equal([sensitivity, gap!.sensitivity].map(({ rows }) => rows[0]!.covers[0]!.ratio));
    expect([...sheets.keys()].slice(-2)).to.deep.equal(["Grid without the gap", "Calculator"]);
  });

  it("refuses vendors that invest more than the deal raises", async () => {
    const vendorTies = ["stake", "investment", "investment"].map((kind) => ({ vendor: "Maker", kind, amount: "6m" }));
    expect((await withTemplate({ vendorTies })).said)
      .to.contain("/vendorTies/2/amount")
      .and.not.contain("/1/amount");
  });

  it("names what is wrong, and never writes over the deal", async () => {
    writeFileSync(join(folder, "empty.json"), "{}");
    for (const [words, ...args] of [
      ["cannot read none.json", "none.json"],
      ["/lots is missing", "empty.json"],
      ["must be different files", "yen.json", "--pdf", "./yen.json"],
      ["must be different files", "yen.json", "--xlsx", "yen.json"],
      ["like 1.25x", "yen.json", "--target-cover", "135"],
      ["like 65%", "yen.json", "--target-advance", "0.65"],
      ["like 65%", "yen.json", "--target-advance", "0%"],
      ["like 65%", "yen.json", "--sale-price", "120%"],
      ["from 0 to 36", "yen.json", "--sale-months", "2.5"],
      ["cannot write none/a.html", "yen.json", "--html", "none/a.html"],
    ]) {
      const { code, said } = await run(...args);
      expect(code).to.equal(2);
      expect(said).to.contain(words);
    }
  });
});
