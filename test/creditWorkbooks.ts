import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { expect } from "chai";
import { parse } from "csv-parse/sync";
import { strFromU8, strToU8, unzipSync, zipSync } from "fflate";

import { shownSensitivityOf, type CreditReport } from "../server/model/risk/reportData.ts";
import { expectNear } from "./near.ts";

/** The results of a workbook's formulas, by sheet and cell. */
function resultsOf(file: string): Map<string, number> {
  const results = new Map<string, number>();
  for (const [path, bytes] of Object.entries(unzipSync(readFileSync(file))))
    for (const [, cell, value] of strFromU8(bytes).matchAll(/<c r="(\w+)"[^>]*><f[^<]*<\/f><v>([^<]*)/g))
      results.set(`${path} ${cell!}`, Number(value));
  return results;
}

/** The parts of a workbook, and the rows of its last sheet by their titles. */
function calculatorOf(file: string) {
  const parts = unzipSync(readFileSync(file));
  const texts = [...strFromU8(parts["xl/sharedStrings.xml"]!).matchAll(/<si><t[^>]*>([^<]*)/g)].map(
    ([, text]) => text!,
  );
  const path = `xl/worksheets/sheet${Object.keys(parts).filter((name) => /worksheets\/sheet\d+\.xml$/.test(name)).length}.xml`;
  const xml = strFromU8(parts[path]!);
  const rows = new Map(
    [...xml.matchAll(/<c r="A(\d+)"[^>]*><v>(\d+)/g)].map(([, row, text]) => [texts[Number(text)]!, row!]),
  );
  const cell = (title: string) => new RegExp(`(<c r="B${rows.get(title)!}"[^>]*>(?:<f[^<]*</f>)?<v>)([^<]*)`);
  return { parts, path, xml, rows, cell };
}

/** Writes a copy of a workbook whose inputs with these titles are so many times as large, without any stored result. */
export function changeInputs(file: string, copy: string, factors: readonly [title: RegExp, factor: number][]): void {
  const { parts, path, xml, rows, cell } = calculatorOf(file);
  let changed = xml;
  for (const [pattern, factor] of factors)
    for (const title of [...rows.keys()].filter((one) => pattern.test(one)))
      changed = changed.replace(
        cell(title),
        (_, start: string, value: string) => start + String(Number(value) * factor),
      );
  parts[path] = strToU8(changed.replace(/<\/f><v>[^<]*<\/v>/g, "</f>"));
  writeFileSync(copy, zipSync(parts));
}

/** The results that a workbook's last sheet has stored must be those of this report. */
export function expectCalculated(file: string, report: CreditReport, name: string): void {
  const { xml, rows, cell } = calculatorOf(file);
  const resultOf = (title: string) => (rows.has(title) ? Number(cell(title).exec(xml)![2]) : undefined);
  const { breakEvenPrice, isOnPayingMonths } = shownSensitivityOf(report);
  const { sizing, gap, sensitivity } = report;
  const paying = ", on the months that pay";
  expectNear(resultOf("Lowest cover after bills"), sensitivity.cover!.ratio, 1e-6, name);
  const price = resultOf(`Price for a cover of 1.0${isOnPayingMonths ? paying : ""}`);
  if (breakEvenPrice !== null) expectNear(price, breakEvenPrice, 1e-9, name);
  if (gap) expectNear(resultOf(`Lowest cover after bills${paying}`), gap.sensitivity.cover!.ratio, 1e-6, name);
  const sizes = [
    ["Largest debt by cover", "cover", sizing],
    ["Largest debt by advance", "advance", sizing],
    [`Largest debt by cover${paying}`, "cover", gap?.sizing],
  ] as const;
  for (const [title, test, { limits = [] } = {}] of sizes) {
    // A report leaves out a test that allows all that is left to finance.
    const limit = limits.find((one) => one.test === test);
    if (limit) expect(resultOf(title), `${name}: ${title}`).to.equal(limit.debt);
    else if (limits.length > 0) expect(resultOf(title), `${name}: ${title}`).to.be.at.least(limits.at(-1)!.debt);
  }
}

/** Has LibreOffice convert files into the folder `computed`. */
export function convert(folder: string, format: string, files: readonly string[]): void {
  const profile = `-env:UserInstallation=${pathToFileURL(join(folder, "profile")).href}`;
  execFileSync("soffice", ["--convert-to", format, profile, "--headless", "--outdir", "computed", ...files], {
    cwd: folder,
    stdio: "pipe",
  });
}

/**
 * Has LibreOffice compute each NAME.xlsx without its stored results. Every formula must give its stored result again,
 * and the summary must equal the scenarios of NAME.pdf. Returns the rows of the summaries.
 */
export function expectRecalculated(folder: string, names: readonly string[]): string[][] {
  for (const name of names) {
    const parts = unzipSync(readFileSync(join(folder, `${name}.xlsx`)));
    for (const [path, bytes] of Object.entries(parts))
      parts[path] = strToU8(strFromU8(bytes).replace(/<\/f><v>[^<]*<\/v>/g, "</f>"));
    writeFileSync(join(folder, `${name}-bare.xlsx`), zipSync(parts));
  }
  const bare = names.map((name) => `${name}-bare.xlsx`);
  for (const format of ["xlsx", "csv:Text - txt - csv (StarCalc):44,34,76,1,,1033,false,true,true"])
    convert(folder, format, bare);
  return names.flatMap((name) => {
    const stored = resultsOf(join(folder, `${name}.xlsx`));
    const computed = resultsOf(join(folder, "computed", `${name}-bare.xlsx`));
    expect(stored.size).to.be.above(100);
    for (const [cell, value] of stored) {
      // The summary has ratios. Elsewhere, balances of billions end within a cent of zero.
      const tolerance = cell.includes("sheet1.") ? 1e-6 * Math.max(1, value) : 1e-3;
      expect(computed.get(cell), `${name} ${cell}`).to.be.within(value - tolerance, value + tolerance);
    }
    const plain = (text: string) =>
      text
        .replace(/\s/g, "")
        .replace(/none|<0\.01%/g, "0.00%")
        .replace(/-(?=0\.00)/g, "");
    const pdf = plain(execFileSync("pdftotext", ["-raw", join(folder, `${name}.pdf`), "-"]).toString());
    const summary = parse(readFileSync(join(folder, "computed", `${name}-bare.csv`)));
    const rows = summary.filter(([title]) => /(cover|bills|loss|yield)$/.test(title!));
    expect(rows.length).to.be.at.least(4);
    for (const row of rows)
      expect(pdf.includes(plain(row.map((cell) => cell || "–").join(""))), `${name}: ${row.join(" ")}`).to.equal(true);
    return rows;
  });
}
