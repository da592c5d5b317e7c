import { execFileSync } from "node:child_process";
import { cpSync, globSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliDecompressSync, zstdCompressSync, zstdDecompressSync } from "node:zlib";

import { expect } from "chai";
import { strFromU8, strToU8, unzipSync, zipSync } from "fflate";

import { fetchCollateral, writePapers } from "../../../server/base/savedPapers.ts";
import { auditMonths, auditServed } from "../../../server/cli/monitor/audit.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { planOf } from "../../../server/model/risk/plan.ts";
import { exportRecord } from "../../../server/monitor/copies.ts";
import type { Declarations } from "../../../server/monitor/declarations.ts";
import { openLoanSources } from "../../../server/monitor/loanSources.ts";
import { certificateHashOf, fileOf, manifestOf, monthAt, savedMonths } from "../../../server/monitor/months.ts";
import { withRecord } from "../../../server/monitor/reader.ts";
import {
  firstFormatReport,
  mailMonths,
  papersOf,
  restate,
  saveMonth,
  type RecordSources,
} from "../../../server/monitor/reports.ts";
import type { Recipient } from "../../../server/notify/outbox.ts";
import type { PaperCell, PaperColumn } from "../../../server/readmodel/audit/paperTable.ts";
import type { CollateralReport } from "../../../server/readmodel/collateral/report.ts";
import type { MonitorLoans } from "../../../server/schemas/monitor.ts";
import { runHere } from "../../worlds/commands.ts";
import { smallFleet, uuidOf } from "../../worlds/monitor.ts";

// The record is an export of 0.5.0. It has 26 hours of `smallFleet` from 2026-01-31 23:00 on, and a
// saved January: 24 GPUs at 30,000 with 48 of their 60 months left. It must pass the audit of every later version.

const STORED = join(import.meta.dirname, "../../vectors/monitor-0.5.0.tar.br");
const OLD_HASH = "0xde30ef6010904103b1b49cab7f90dc334f38cda72bb56139873189aece7abd8e";
const HOUR_HASH = "0x23636764d1dc4e491b6f5b826ae9b85afaa5642b7f8c1f3a5f7d4eea9d2aeb6d";
const HOLDER = "0x098d53AF196DFdb81a1522ab050EB32cb8E38300";
const FEBRUARY_AT = Date.UTC(2026, 1, 1) / 1000;
const PDF = "collateral-report.pdf";
const WORKBOOK = "collateral-report.xlsx";
const RESTATED = "2026-01-restated-1";

const quiet = () => undefined;
type Change = (report: CollateralReport) => CollateralReport;
const inCells =
  (change: (cell: PaperCell) => PaperCell): Change =>
  (report) => ({
    ...report,
    tables: report.tables.map((table) => ({
      ...table,
      rows: table.rows.map((row) => ({ ...row, formulas: {}, cells: row.cells.map(change) })),
    })),
  });
const replacing = (old: string | RegExp, text: string) =>
  inCells((cell) => (typeof cell === "string" ? cell.replace(old, text) : cell));
const doubled = inCells((cell) =>
  typeof cell === "object" && cell !== null && "assets" in cell ? { ...cell, assets: 2n * cell.assets } : cell,
);
/** What a later version might do: other sentences, titles and widths, another order, a new row and a new column. */
const reworded: Change = (report) => ({
  ...report,
  tables: replacing(
    /no auditor's opinion|as the operator|line 1 less line 2|^Less|of the observed/,
    "in other words",
  )(report).tables.map((table) => ({
    ...table,
    title: `The ${table.title}`,
    columns: [...table.columns, ...(table.name === "use" ? [{ title: "New" }] : [])].map(
      ({ title, width }: PaperColumn) => ({
        title: title.replace("Hours seen", "Seen"),
        width: width && width + 0.2,
      }),
    ),
    rows: table.name === "limits" ? [...table.rows.toReversed(), { cells: ["New", "One more limit."] }] : table.rows,
  })),
});

/** The H100 secure the first loan. The L40S secure a second one in yen, until they are released on 1 February. */
function declarations(gpuCostCents: string): Declarations {
  const dated = { madeAt: 0, fromAt: 0 };
  const hosts = [...Map.groupBy(smallFleet(), ({ hostname }) => hostname)].map(([name, gpus]) => ({
    ...dated,
    id: name,
    name,
    model: gpus[0]!.model,
    commissioned: "2025-02-01",
    watts: 700,
    country: "US",
    uuids: gpus.map(({ index }) => uuidOf(index).toUpperCase()),
    ...(name.startsWith("train")
      ? { loanId: "loan-1", gpuCostCents }
      : { loanId: "loan-2", gpuCostCents: "120000000" }),
  }));
  const released = hosts.slice(2).map(({ loanId: _, ...host }) => ({ ...host, fromAt: FEBRUARY_AT + 7200 }));
  return {
    terms: [
      {
        ...dated,
        loanId: "loan-1",
        holder: HOLDER,
        lender: "First Bank & Co",
        advanceRate: "50",
        debtCents: "20000000",
      },
      {
        ...dated,
        loanId: "loan-2",
        holder: `0x${"2".repeat(40)}`,
        lender: "例示銀行",
        currency: "JPY",
        advanceRate: "60",
      },
    ],
    hosts: [...hosts, ...released],
    exclusions: [],
  };
}

describe("a monitor's saved months", function () {
  this.timeout(600_000);
  let root: string;
  let folder: string;
  let served: { rpcUrl: string; apiUrl: string; sources: RecordSources };
  let serving: Promise<unknown>;
  const finished = Promise.withResolvers<undefined>();
  const computed = new Map<string, Promise<CollateralReport>>();

  const path = (name: string) => join(folder, "reports", name);
  const text = (name: string) => readFileSync(path(name), "utf8");
  const edit = (name: string, old: string | RegExp, replacement: string) => {
    expect(text(name).replace(old, replacement), name).not.to.equal(text(name));
    writeFileSync(path(name), text(name).replace(old, replacement));
  };
  const remove = (name: string) => rmSync(path(name), { recursive: true });
  const month = (name: string) => savedMonths(folder).find((one) => one.name === name)!;
  const hashOf = (name: string) => manifestOf(month(name)).certificateHash;
  const declare = (cents: string) =>
    writeFileSync(join(folder, "record/declarations.json"), JSON.stringify(declarations(cents)));
  /** The record ends on 2 February, so February is taken as Final. Each report is computed once. */
  const sources = (change: Change = (report) => report): RecordSources => ({
    summary: () => served.sources.summary(),
    async collateral(query, loan) {
      const key = JSON.stringify([query, loan?.schedule, loan?.previous, loan?.restatement, loan?.isDraft]);
      if (!computed.has(key)) computed.set(key, served.sources.collateral(query, loan));
      return change({ ...(await computed.get(key)!), isFinal: true });
    },
  });
  const audit = async (hash: string[], change?: Change) => {
    const said: string[] = [];
    const epochByHash = new Map([[HOUR_HASH, BigInt(FEBRUARY_AT / 3600 - 1)]]);
    const faults = await auditMonths(
      { folder, sources: sources(change), epochByHash, say: (line) => said.push(line) },
      { hash },
    );
    return { faults: faults.join("\n"), said: said.join("\n") };
  };
  const keep = () => cpSync(folder, join(root, "kept"), { recursive: true, preserveTimestamps: true });
  /** Whether a file has been written or removed since it was kept. A folder may hold such a file. */
  const mayDiffer = (kept: string, used: string) => {
    const [before, now] = [statSync(kept), statSync(used, { throwIfNoEntry: false })];
    return before.isDirectory() || before.mtime.getTime() !== now?.mtime.getTime();
  };

  before(async () => {
    root = mkdtempSync(join(tmpdir(), "rackbond-saved-"));
    folder = join(root, "copy");
    const input = brotliDecompressSync(readFileSync(STORED));
    execFileSync("tar", ["-xf", "-", "-C", root], { input });
    keep();
    served = await new Promise((resolve, reject) => {
      serving = withRecord(folder, quiet, (given) => {
        resolve(given);
        return finished.promise;
      }).catch(reject);
    });
  });
  afterEach(() => {
    remove("");
    rmSync(join(folder, "mailed.json"), { force: true });
    cpSync(join(root, "kept"), folder, { recursive: true, preserveTimestamps: true, filter: mayDiffer });
  });
  after(async () => {
    finished.resolve(undefined);
    await serving;
    rmSync(root, { recursive: true });
  });

  /** Tests the alterations that a month of any format must show. */
  function noticesAlterationsOf(name: string, reportOf: () => Promise<CollateralReport>, more: Alterations) {
    const forge = (change: Change, only?: string) => async () => {
      const files = await papersOf(change(await reportOf()), hashOf(name));
      await writePapers(path(name), only === undefined ? files : { [only]: files[only]! });
    };
    const addFormula = () => {
      const parts = unzipSync(fileOf(month(name), WORKBOOK));
      const sheet = "xl/worksheets/sheet5.xml";
      parts[sheet] = strToU8(strFromU8(parts[sheet]!).replace(/(<c r="D2"[^>]*>)/, "$1<f>2000000</f>"));
      writeFileSync(path(`${name}/${WORKBOOK}`), zipSync(parts));
    };
    const otherState = replacing(/^present$/, "replaced");
    const alterations: Alterations = {
      "a cost in a table": [() => edit(`${name}/certificate.csv`, /20000/, "90000"), /certificate.csv differs/],
      "another currency in a table": [() => edit(`${name}/values.csv`, /USD/g, "EUR"), /values.csv differs/],
      "a UUID in a table": [() => edit(`${name}/gpus.csv`, "GPU-0", "GPU-9"), /gpus.csv differs/],
      "a deleted column": [() => edit(`${name}/days.csv`, /,[^,]*\r/g, "\r"), /days.csv differs|hash covers/],
      "a deleted row": [() => edit(`${name}/gpus.csv`, /.*GPU-0.*\r\n/, ""), /gpus.csv differs: it lacks/],
      "a PDF with doubled amounts": [forge(doubled, PDF), /pdf differs/],
      "a workbook with doubled amounts": [forge(doubled, WORKBOOK), /xlsx differs/],
      "doubled amounts in all files": [forge(doubled), /certificate.csv differs/],
      "a formula that keeps its stored result": [addFormula, /formula|hash covers/],
      "a file that is no PDF": [() => writeFileSync(path(`${name}/${PDF}`), "paid"), /pdf differs/],
      "an amount in summary.txt": [
        () => edit(`${name}/summary.txt`, /collateral (\d)/, "collateral 1,$1"),
        /summary.txt differs/,
      ],
      "an amount in a reworded sentence": [
        forge(replacing(/eligible collateral \d/, "worth 9")),
        /summary.csv differs/,
      ],
      "deleted proofs": [() => remove(`${name}/proofs`), /missing: proofs/],
      "an altered proof": [() => edit(`${name}/proofs/001.json`, /"3593"/, '"3600"'), /001.json differs/],
      "a deleted table": [() => remove(`${name}/coverage.csv`), /missing: coverage.csv/],
      "a party that is renamed in the papers": [
        forge(replacing(/^First Bank|^(?=0x098d)/, "Other Bank, ")),
        /summary.csv differs|hash covers/,
      ],
      "another state of GPUs": [forge(otherState), /gpus.csv differs/],
      "another state of GPUs in the PDF alone": [forge(otherState, PDF), /pdf differs|hash covers/],
      "a deleted month": [() => remove(name), /rewritten/],
      ...more,
    };
    for (const [title, [alter, sign]] of Object.entries(alterations))
      it(`notices ${title}`, async () => {
        const hash = hashOf(name);
        await alter(forge);
        const { faults, said } = await audit([hash]);
        expect(faults).to.match(sign);
        expect(said).not.to.contain("Unchanged");
      });
  }
  type Alterations = Record<
    string,
    [(forge: (change: Change, only?: string) => () => Promise<void>) => unknown, RegExp]
  >;

  describe("of 0.5.0", () => {
    it("pass the whole audit with the hashes that the lender kept, which says what those do not cover", async () => {
      const said: string[] = [];
      expect(
        await auditServed(folder, served, { hash: [OLD_HASH, HOUR_HASH] }, (line) => said.push(line)),
      ).to.deep.equal([]);
      expect(said.join("\n"))
        .to.contain("Recomputed 26 hours")
        .and.contain("not cover the parties' names")
        .and.contain("covers no cost");
    });

    it("pass if this version has other words and another layout", async () => {
      const { faults, said } = await audit([OLD_HASH], reworded);
      expect(faults).to.equal("");
      expect(said).to.contain("limits.csv has the same figures in other words").and.contain(`${PDF} is not as`);
    });

    it("pass with Japanese names, amounts that need two lines, and days that have a time", async () => {
      const awkward = inCells((cell) => {
        if (cell === null || typeof cell === "string") return cell === HOLDER ? `例示銀行 "A&B", ${HOLDER}` : cell;
        if ("dayAt" in cell) return { dayAt: cell.dayAt + 50_000n };
        return "assets" in cell ? { assets: cell.assets * 1_000_001n } : cell;
      });
      await writePapers(
        path("2026-01"),
        await papersOf(await firstFormatReport(sources(awkward), month("2026-01")), OLD_HASH),
      );
      expect((await audit([OLD_HASH], (report) => reworded(awkward(report)))).faults).to.equal("");
    });

    const published = (kind: string) => globSync(join(folder, "record/files", kind, "*.zst")).sort();
    const rewrite = (file: string, old: RegExp, other: string) =>
      writeFileSync(file, zstdCompressSync(zstdDecompressSync(readFileSync(file)).toString().replace(old, other)));
    const firstHour = () =>
      published("readings").find((file) => zstdDecompressSync(readFileSync(file)).includes('"epoch":"491639"'))!;
    for (const [title, alter] of Object.entries({
      "an altered reading": () => rewrite(firstHour(), /"3593"/, '"3600"'),
      "a deleted hour": () => rmSync(firstHour()),
      "another UUID in a lot's list": () => rewrite(published("identities")[0]!, /GPU-0/, "GPU-9"),
    }))
      it(`notices ${title}`, async () => {
        alter();
        expect((await auditServed(folder, served, { hash: [OLD_HASH] }, quiet)).join()).to.contain("expected");
      });

    it("notices a deleted month without any hash", async () => {
      remove("2026-01");
      expect((await audit([])).faults).to.contain("2026-01 is missing");
    });

    noticesAlterationsOf("2026-01", () => firstFormatReport(sources(), month("2026-01")), {
      "another advance rate": [() => edit("2026-01/terms.json", "{", '{"advanceRate":"90",'), /not give the figures/],
      "a party that is renamed in the terms": [() => edit("2026-01/terms.json", "{", '{"lender":"B",'), /summary.csv/],
      "exchanged counts": [
        (forge) => forge(replacing("24 present, 0 replaced", "24 replaced and 0 present"))(),
        /summary.csv differs/,
      ],
      "a removed caveat": [() => edit("2026-01/limits.csv", /The lien,.*\r\n/, ""), /limits.csv differs: it lacks/],
    });
  });

  describe("with a schedule", () => {
    let restated: CollateralReport;
    const save = (loanId: string, name: string) => saveMonth(folder, sources(), monthAt(folder, loanId, name), quiet);
    const ask = async (query: string) => {
      const { origin, searchParams } = new URL(served.apiUrl);
      return await fetch(`${origin}/v1/${query}`, {
        headers: { authorization: `Bearer ${searchParams.get("token")}` },
      });
    };
    const loans = async () => ((await (await ask("monitor/loans")).json()) as MonitorLoans).loans;

    before(async () => {
      declare("2000000");
      await restate(
        folder,
        sources((report) => (restated = report)),
        month("2026-01"),
        "The invoices say 20,000.",
        quiet,
      );
      await save("loan-2", "2026-01");
      keep();
    });

    it("has no service record, which would count unknown time as downtime", async () => {
      expect([(await ask("lots/1")).status, (await ask("lots/1/record")).status]).to.deep.equal([200, 404]);
    });

    it("restates a month of 0.5.0 beside its original, and gives each lender only its own hosts", async () => {
      // Sixteen GPUs at 20,000 dollars, and eight at 1,200,000 yen, with four fifths of their life left.
      expect(savedMonths(folder).map((one) => [one.name, ...Object.values(manifestOf(one).amounts)])).to.deep.equal([
        ["2026-01", "USD", "576000", null, null, null],
        [RESTATED, "USD", "256000", "128000", "200000", "-72000"],
        ["loan-2/2026-01", "JPY", "7680000", "4608000", null, null],
      ]);
      expect(text(`${RESTATED}/summary.txt`))
        .to.contain("The invoices say")
        .and.contain(hashOf(RESTATED));
      for (const name of manifestOf(month("loan-2/2026-01")).files)
        expect(text(`loan-2/2026-01/${name}`)).not.to.match(/train-|First Bank/);
      const { faults, said } = await audit([OLD_HASH, hashOf(RESTATED), hashOf("loan-2/2026-01")]);
      expect(faults).to.equal("");
      expect(said).to.contain(`It was restated by ${RESTATED}`).and.contain("does not cover later months");
    });

    it("refuses a restatement that changes nothing", async () => {
      expect(await restate(folder, sources(), month(RESTATED), "Again", quiet).catch(String)).to.contain("has changed");
    });

    it("refuses it for a month with a plan that 0.7.0 saved, too", async () => {
      const plan = planOf(parseDeal("deal", dealTemplate("2026-01-01")).content);
      const declared = declarations("2000000");
      const terms = declared.terms.map((one) => ({ ...one, plan }));
      writeFileSync(join(folder, "record/declarations.json"), JSON.stringify({ ...declared, terms }));
      const schedule = JSON.parse(text(`${RESTATED}/schedule.json`)) as object;
      writeFileSync(path(`${RESTATED}/schedule.json`), JSON.stringify({ ...schedule, plan }));
      expect(await restate(folder, sources(), month(RESTATED), "Again", quiet).catch(String)).to.contain("has changed");
    });

    it("explains the change from a month of 0.5.0, which stays auditable after a restatement", async () => {
      remove(RESTATED);
      await save("loan-1", "2026-02");
      // A further day costs 320,000 / 1,800.
      expect(text("2026-02/change.csv")).to.match(/,576000,.*,255822.22,/s);
      await restate(folder, sources(), month("2026-01"), "Late", quiet);
      expect((await audit([hashOf("2026-02")])).faults).to.equal("");
      remove("2026-01");
      expect((await audit([hashOf("2026-02")])).faults).to.contain("2026-02, the certificate builds on 2026-01,");
    });

    it("closes a loan whose last host was released, and then saves no more", async () => {
      await save("loan-2", "2026-02");
      await save("loan-2", "2026-03");
      expect(savedMonths(folder, "loan-2").map((one) => manifestOf(one).amounts.base)).to.deep.equal(["4608000", "0"]);
      expect((await audit([hashOf("loan-2/2026-02")], reworded)).faults).to.equal("");
    });

    it("have the same layout whatever their hash is, so that every month can be saved", async () => {
      const report = { ...restated, name: "例示銀行 abcdef" };
      const hashes = new Set<string>();
      for (const digits of ["08", "17", "ff", "fa", "bb", "ce"]) {
        const shown = `0x${digits.repeat(32)}`;
        hashes.add(certificateHashOf(await papersOf(report, shown), shown, report.certificateHash));
      }
      expect(hashes.size).to.equal(1);
    });

    it("pass with other words and another layout, and beside a file that a person added", async () => {
      writeFileSync(path(`${RESTATED}/signed.pdf`), "a scan");
      const { faults, said } = await audit([hashOf(RESTATED)], reworded);
      expect(faults).to.equal("");
      expect(said).to.contain("no part of the report: signed.pdf");
    });

    noticesAlterationsOf(RESTATED, () => Promise.resolve(restated), {
      "an edited schedule": [() => edit(`${RESTATED}/schedule.json`, '"2000000"', '"4000000"'), /not give the figures/],
      "an edited closing state": [() => edit(`${RESTATED}/month.json`, '"25600000"', '"1"'), /not give the figures/],
      "another reason": [() => edit(`${RESTATED}/month.json`, "invoices", "banks"), /hash covers/],
      "a softened warning": [(forge) => forge(replacing(/deficiency/i, "headroom"))(), /hash covers/],
      "a removed warning": [() => edit(`${RESTATED}/summary.csv`, /Restated,.*\r\n/, ""), /hash covers/],
      "a deleted original": [() => remove("2026-01"), /builds on 2026-01/],
      "a restatement under another number": [
        () => renameSync(path(RESTATED), path("2026-01-restated-2")),
        /another loan or restatement/,
      ],
      "a month that is made again for another lender": [
        async () => {
          remove(RESTATED);
          edit("../record/declarations.json", "First Bank", "Other Bank");
          await restate(folder, sources(), month("2026-01"), "The invoices say 20,000.", quiet);
        },
        /rewritten/,
      ],
      "a claim of the older format": [
        () => {
          remove(`${RESTATED}/month.json`);
          cpSync(path("2026-01/terms.json"), path(`${RESTATED}/terms.json`));
        },
        /not give the figures/,
      ],
      "a newer format": [() => edit(`${RESTATED}/month.json`, '"format": 6', '"format": 7'), /upgrade Rackbond/],
    });

    it("notices amounts that were false when their hash was made", async () => {
      remove(RESTATED);
      await restate(folder, sources(doubled), month("2026-01"), "The invoices say 20,000.", quiet);
      expect((await audit([hashOf(RESTATED)])).faults)
        .to.contain("certificate.csv differs")
        .and.not.contain("hash covers");
    });

    it("notices a deficiency or a warning that was hidden before the hash was made", async () => {
      for (const hide of [replacing(/^Deficiency$/, "Excess"), replacing(/^Restated$/, "Remark")]) {
        remove(RESTATED);
        await restate(folder, sources(hide), month("2026-01"), "The invoices say 20,000.", quiet);
        expect((await audit([hashOf(RESTATED)])).faults).to.contain("summary.csv differs");
      }
    });

    it("notices a month that hides its changes by following no other", async () => {
      renameSync(path("loan-2/2026-01"), path("aside"));
      await save("loan-2", "2026-02");
      renameSync(path("aside"), path("loan-2/2026-01"));
      expect((await audit([hashOf("loan-2/2026-02")])).faults).to.contain("does not follow that of 2026-01");
    });

    it("notices a month that hides its schedule by going back to the older format", async () => {
      cpSync(path("2026-01/terms.json"), path("2026-02/terms.json"));
      for (const name of [RESTATED, "2026-01"]) remove(name);
      await save("loan-1", "2026-01");
      const report = await firstFormatReport(sources(), month("2026-02"));
      await writePapers(path("2026-02"), await papersOf(report, report.certificateHash));
      expect((await audit([report.certificateHash])).faults).to.contain("does not follow that of 2026-01");
    });

    it("notices a restatement that hides what its original certified", async () => {
      const link = { ...manifestOf(month(RESTATED)).restatement!, base: "128000" };
      remove(RESTATED);
      await saveMonth(folder, sources(), monthAt(folder, "loan-1", "2026-01", 1), quiet, link);
      expect((await audit([hashOf(RESTATED)])).faults).to.contain("misquotes");
    });

    it("hashes figures and files as format 6 always has, so that saved months stay valid", () => {
      expect(manifestOf(month(RESTATED)).figuresHash).to.equal(
        "0x340f27c790b05b7db9ac260f7a9d4425c4d95ffaa73ac3d873fc0b1b2c0870a7",
      );
      const files = Object.fromEntries(
        [PDF, WORKBOOK, "summary.csv"].map((name) => [name, fileOf(month("2026-01"), name)]),
      );
      expect(certificateHashOf(files, OLD_HASH, HOUR_HASH)).to.equal(
        "0x86c4f4654ecbedbcc3e5a97cd2b1f06d23a42aefe33c65dee587689dd080239f",
      );
    });

    it("mails each report once, to its own loan's recipients, also after 0.5.0 and after a failure", async () => {
      const sent: string[] = [];
      const recipient = (key: string, isFull = false) => {
        const sendLetter: Recipient["sendLetter"] = ({ subject, text: body }) => {
          if (isFull) return Promise.reject(new Error("full"));
          sent.push(`${key}: ${subject} in ${/USD|JPY/.exec(body)![0]}`);
          return Promise.resolve();
        };
        return { key, name: key, subjects: new Set(["CollateralReport"]), sendLetter } as unknown as Recipient;
      };
      const mail = (loanId: string, ...recipients: Recipient[]) =>
        mailMonths({ folder, say: quiet }, recipients, loanId);
      writeFileSync(join(folder, "mailed.json"), JSON.stringify({ old: "2026-02" }));
      expect(await mail("loan-1", recipient("old", true))).to.have.length(1);
      for (let round = 0; round < 2; round++) {
        await mail("loan-1", recipient("old"), recipient("new"));
        await mail("loan-2", recipient("old"));
      }
      expect(sent).to.deep.equal([
        "old: Collateral report for 2026-01, restated in USD",
        "new: Collateral report for 2026-01, restated in USD",
        "old: Collateral report for 2026-01 in JPY",
      ]);
    });

    it("serves the saved files whatever is declared now, and a restatement at once", async () => {
      const isServed = async (query: string, name: string) =>
        fileOf(month(name), PDF).equals(await (await ask(`collateral.pdf?${query}`)).bytes());
      const january = `holder=${HOLDER.toLowerCase()}&from=2026-01-01&to=2026-01-31`;
      expect((await loans())[0]!.current!.amounts.eligible).to.equal("255822.22");
      declare("1800000");
      expect((await loans())[0]!.current!.amounts.eligible).to.equal("230240");
      expect(await isServed(january, RESTATED)).to.equal(true);
      await restate(folder, sources(), month(RESTATED), "A rebate", quiet);
      expect(await isServed(january, "2026-01-restated-2")).to.equal(true);
      const { months } = (await loans())[0]!;
      expect(months.map(({ amounts }) => amounts.eligible)).to.deep.equal(["230400", "256000", "576000"]);
      expect(await isServed(months[2]!.query, "2026-01")).to.equal(true);
      expect((await ask(`collateral.pdf?${january}&restatement=3`)).status).to.equal(404);
      const { summary } = await fetchCollateral(served.apiUrl, { holder: HOLDER, to: "2026-01-31" });
      expect(summary.get("Certificate hash")).to.equal(months[0]!.certificateHash);
    });

    it("marks a report with other terms, and any recomputation of Final hours, as a draft", async () => {
      const isDraft = async (query: object) =>
        (await fetchCollateral(served.apiUrl, { holder: HOLDER, samples: "0", ...query })).summary.has("Draft");
      for (const query of [{ from: "2026-01-01" }, { from: "2026-01-02" }, { advanceRate: "100" }, { lender: "B" }])
        expect(await isDraft(query), JSON.stringify(query)).to.equal(true);
      expect(await isDraft({ from: "2026-01-15", to: "2026-02-02" })).to.equal(false);
    });

    it("gives one lender's saved month from an export, and never writes into a month's place", async () => {
      const report = (...flags: string[]) =>
        runHere(root, {}, ["monitor", "report", "copy", "--to", "2026-01-31", ...flags]);
      expect((await report("--out", "out")).said).to.contain("--loan");
      expect((await report("--out", "copy/reports/2026-02")).said).to.contain("place of a saved month");
      expect((await report("--out", "out", "--loan", "例示銀行")).out).to.contain(hashOf("loan-2/2026-01"));
    });

    it("exports one loan without the other's terms, hosts and reports, and says what the record still shows", async () => {
      const loans = {
        "First Bank & Co": /infer-|例示銀行|120000000|JPY/,
        例示銀行: /train-|First Bank|"2000000"|20000000"/,
      };
      for (const [place, [lender, foreign]] of Object.entries(loans).entries()) {
        const copy = join(root, `lender-${place}`);
        const said: string[] = [];
        await exportRecord(folder, copy, { loan: lender }, (line) => said.push(line));
        expect(said.join()).to.contain("one monitor's folder for each lender");
        for (const name of globSync(["record/{terms,declarations}.json", "reports/**/*.{csv,json,txt}"], { cwd: copy }))
          expect(
            readFileSync(join(copy, name), "utf8").replaceAll('"120000000"', place ? "" : "$&"),
            name,
          ).not.to.match(foreign);
        execFileSync("sha256sum", ["--check", "--quiet", "SHA256SUMS"], { cwd: copy });
        const hash = [hashOf(place === 0 ? RESTATED : "loan-2/2026-01")];
        expect(await auditServed(copy, { ...served, sources: sources() }, { hash }, quiet)).to.deep.equal([]);
      }
    });

    it("exports several loans only if all are asked for", async () => {
      const run = (...flags: string[]) => runHere(root, {}, ["monitor", "export", folder, "whole", ...flags]);
      const { code, said } = await run();
      expect(said).to.contain("--loan: First Bank & Co");
      expect([code, globSync("whole*", { cwd: root })]).to.deep.equal([1, []]);
      expect((await run("--all-loans")).code).to.equal(0);
      expect(globSync("whole/reports/{,loan-2/}2026-01", { cwd: root })).to.have.length(2);
    });

    it("closes the portal and the chain that it serves for a command", async () => {
      const ask = async (url: string) => (await fetch(`${new URL(url).origin}/v1/summary`)).status;
      expect([await ask(served.apiUrl), await ask(served.rpcUrl)]).to.deep.equal([401, 403]);
    });

    it("computes the fleet page once for each loan, however often it is asked", async () => {
      let count = 0;
      const collateral: RecordSources["collateral"] = (query, loan) => {
        count++;
        return served.sources.collateral(query, loan);
      };
      const polled = openLoanSources(folder, { ...sources(), collateral });
      await Promise.all([polled.loans(), polled.loans()]);
      await polled.loans();
      expect(count).to.equal(2);
    });
  });
});
