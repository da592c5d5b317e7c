import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { parse } from "csv-parse/sync";
import { strFromU8, unzipSync } from "fflate";
import readWorkbook, { readSheet } from "read-excel-file/node";

import { decimalText, upToCents } from "../../../server/wording/shownAmounts.ts";
import type { Program } from "../../../server/local.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Arrears, CalendarDate } from "../../../server/schemas/facilities.ts";
import type { PaymentFlow } from "../../../server/schemas/paymentFlow.ts";
import type { MonthlyReport, ReportListItem } from "../../../server/schemas/reports.ts";
import { exactText } from "../../../server/audit/exactAmounts.ts";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { DAY_SEC, formatAssets } from "../../../server/protocol/units.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { needs } from "../../needs.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  FIRST_PAYMENT_AT,
  advanceTo,
  getJson,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

// No rent comes in this world, so its facility falls behind on two dates. A gift brings the notes back on
// schedule on the third, and another repays everything on the fourth.

const FIRST_AT = BigInt(FIRST_PAYMENT_AT);
/** No date waits for rent as long as this. */
const LATE_SEC = 16n * DAY_SEC;

describe("a facility in arrears", () => {
  let world: RunningWorld;
  let program: Program;
  let path: string;
  /** After each date: what the contract says is unpaid, and what the API says of the facility. */
  const dates: { unpaid: Arrears["parts"]; shown: Facility }[] = [];

  const contract = () => program.contracts.facility(world.deployment.facilities[0]!.address);
  const get = <T>(rest: string) => getJson<T>(program, path + rest);
  const fileOf = async (rest: string) => Buffer.from(await (await fetch(program.apiUrl + path + rest)).arrayBuffer());
  const totalOf = (index: number) => dates[index]!.unpaid.reduce((sum, { assets }) => sum + BigInt(assets), 0n);
  const principalOf = (index: number) => dates[index]!.unpaid.find(({ kind }) => kind === "Principal")!.assets;
  const wordsOf = (pdf: Buffer) => execFileSync("pdftotext", ["-raw", "-", "-"], { input: pdf }).toString();
  const hasPoppler = () => spawnSync("pdftotext", ["-v"]).error === undefined;

  const runDate = async (index: number) => {
    const dueAt = addMonths(FIRST_AT, index);
    await advanceTo(world.provider, Number(dueAt + LATE_SEC));
    await send(contract().distribute());
    await program.follow();
    const { interestDueAssets, outstandingAssets, scheduledAssets } = await contract().classAt(0);
    const debts = [
      ...(await contract().fees()).map(({ dueAssets }, feeIndex) => ["Fee", feeIndex, dueAssets] as const),
      ["Interest", 0, interestDueAssets] as const,
      ["Principal", 0, outstandingAssets - scheduledAssets] as const,
    ];
    const unpaid = debts
      .filter(([, , assets]) => assets > 0n)
      .map(([kind, subjectIndex, assets]) => {
        const earlier = dates.at(-1)?.unpaid.find((one) => one.kind === kind && one.subjectIndex === subjectIndex);
        return { kind, subjectIndex, assets: String(assets), sinceAt: earlier?.sinceAt ?? String(dueAt) };
      });
    dates.push({ unpaid, shown: await get<Facility>("") });
  };

  before(async () => {
    world = await startWorld({ covenants: { covenantCureSec: 0, minCoverageBps: 0 } });
    const { address } = world.deployment.facilities[0]!;
    path = `/v1/facilities/${address}`;
    const dataDir = join(world.folder, "arrears");
    mkdirSync(dataDir);
    program = await startRunning(world, dataDir);
    await runDate(0);
    await runDate(1);
    const coin = TestStable__factory.connect(
      world.deployment.addresses.asset,
      world.cast.equity.connect(world.provider),
    );
    const half = (await contract().outstandingAssets(0)) / 2n;
    for (const [index, assets] of [
      [2, half],
      [3, 2n * half],
    ] as const) {
      await send(coin.mint(address, assets));
      await send(contract().sync());
      await runDate(index);
    }
  });

  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("names the gifts as the sources of its dates, and what each step lacked", async () => {
    const flows = await Promise.all([0, 1, 2, 3].map((index) => get<PaymentFlow>(`/payments/${index}/flow`)));
    const sumOf = (parts: { assets: string }[]) => parts.reduce((sum, { assets }) => sum + BigInt(assets), 0n);
    for (const { sources, uses } of flows) expect(sumOf(sources)).to.equal(sumOf(uses));
    const kinds = new Set(flows.flatMap(({ sources }) => sources.map(({ kind }) => kind)));
    expect([...kinds]).to.deep.equal(["PrincipalAccount"]);
    expect(flows[1]!.uses.find(({ kind }) => kind === "Principal")!.unpaidAssets).to.equal(principalOf(1));
    for (const index of [4n, 2n ** 63n - 1n])
      expect((await fetch(`${program.apiUrl}${path}/payments/${index}/flow`)).status).to.equal(404);
  });

  it("shows what its contract has left unpaid, since the first date that missed it, although it is performing", () => {
    expect(BigInt(principalOf(1)) > BigInt(principalOf(0))).to.equal(true);
    for (const index of [0, 1]) {
      const { unpaid, shown } = dates[index]!;
      expect(shown.state).to.equal("Performing");
      expect(shown.arrears).to.deep.equal({
        totalAssets: String(totalOf(index)),
        sinceAt: String(FIRST_AT),
        parts: unpaid,
      });
    }
  });

  it("has none of principal once it is back on its schedule, although early amortisation asks for all principal", async () => {
    const { unpaid, shown } = dates[2]!;
    expect([shown.state, shown.arrears?.parts]).to.deep.equal(["EarlyAmortisation", unpaid]);
    // The fees that were missed are now above their caps, and wait until the notes are repaid.
    expect(unpaid.map(({ kind }) => kind)).to.deep.equal(["Fee", "Fee"]);
    expect(shown.classes[0]!.outstandingAssets).not.to.equal("0");
    const { items } = await get<Page<CalendarDate>>("/calendar");
    const missed = items.slice(0, 3).map(({ classes }) => classes[0]!.principalMissedAssets);
    expect(missed).to.deep.equal([principalOf(0), principalOf(1), "0"]);
  });

  it("has none once everything is made good", () => {
    expect([dates[3]!.shown.arrears, dates[3]!.unpaid]).to.deep.equal([null, []]);
  });

  it("has the arrears of a month's end in the list of reports and in the report, with the cover of its page", async () => {
    const { items } = await get<Page<ReportListItem>>("/reports");
    const expected = [null, ...[2, 1, 0].map((index) => dates[index]!.shown.arrears), null];
    expect(items.map(({ arrears }) => arrears)).to.deep.equal(expected);
    const { arrears, cover, dscrBps } = await get<MonthlyReport>("/reports/2026-01");
    expect([arrears?.totalAssets, cover, dscrBps]).to.deep.equal([String(totalOf(0)), dates[0]!.shown.cover, null]);
    expect(cover).to.include({ paymentCount: 1 });
  });

  it("begins the report's CSV, workbook and PDF with them", async function () {
    const total = formatAssets(totalOf(1), 6);
    const lines = (await fileOf("/reports/2026-02.csv")).toString().split("\r\n");
    expect(lines.slice(1, 3)).to.deep.equal([
      `2026-02,Arrears,In arrears,${total},tUSD`,
      "2026-02,Arrears,In arrears since,2026-01-01 10:00 UTC,",
    ]);
    expect(lines).to.include("2026-02,Facility,Debt service cover,0.00,×");
    const [, first] = await readSheet(await fileOf("/reports/2026-02.xlsx"));
    expect(first).to.deep.equal(["2026-02", "Arrears", "In arrears", Number(total), "tUSD"]);
    needs(this, hasPoppler(), "install Debian's poppler-utils");
    const words = wordsOf(await fileOf("/reports/2026-02.pdf"));
    expect(words.slice(0, words.indexOf("What holders were paid"))).to.include(
      `In arrears: ${decimalText(upToCents(totalOf(1), 6), 6)} tUSD since Jan 1, 2026`,
    );
  });

  it("begins what `rackbond auditor papers` prints with those of its period", async () => {
    const firstLine = async (out: string, ...period: string[]) => {
      const args = ["auditor", "papers", "--api", program.apiUrl, "--out", out, ...period];
      const ran = await runHere(world.folder, {}, args);
      return (ran.out + ran.said).split("\n")[0];
    };
    expect(await firstLine("february", "--to", "2026-02-28")).to.contain(
      `IN ARREARS: ${exactText(totalOf(1), 6)} tUSD`,
    );
    expect(await firstLine("all")).to.equal("Arrears: none at the end of the period, but some during it");
  });

  it("sums the holders' claims of a day in its working papers, which then match the contract", async () => {
    const token = program.contracts.classToken(world.deployment.facilities[0]!.classTokens[0]!);
    const holders = world.cast.investors.map(({ address }) => address);
    for (const holder of holders) if ((await token.claimableAssets(holder)) > 0n) await send(token.claimFor(holder));
    await program.follow();
    const claims = (await token.queryFilter(token.filters.Claimed())).map(({ args }) => args.assets);
    expect(claims.length).to.be.greaterThan(1);
    const tableOf = async (name: string, query = "") =>
      parse(strFromU8(unzipSync(await fileOf(`/papers.zip${query}`))[`${name}.csv`]!), { bom: true });
    const isClaim = (row: string[]) => row[1] === "Claimed by holders";
    expect((await tableOf("movements")).filter(isClaim).map((row) => [row[2], row.at(-1)])).to.deep.equal([
      [
        String(claims.length),
        `-${formatAssets(
          claims.reduce((sum, assets) => sum + assets),
          6,
        )}`,
      ],
    ]);
    expect((await tableOf("movements", "?to=2026-02-28")).filter(isClaim)).to.deep.equal([]);
    expect((await tableOf("summary")).flat()).to.contain("compared with the contract and its tokens; no exceptions");
  });

  it("keeps the sheets of the working papers in their places, with the invoices after them", async () => {
    const sheets = await readWorkbook(Buffer.from(unzipSync(await fileOf("/papers.zip"))["working-papers.xlsx"]!));
    expect(sheets.map(({ sheet }) => sheet).join(" ")).to.equal(
      "summary arrears parties balances movements classes income payments population sample statements invoices",
    );
  });

  it("begins the working papers with them, and does not call an unpaid step paid", async function () {
    const papersOf = async (query: string) => {
      const files = unzipSync(await fileOf(`/papers.zip?${query}`));
      const table = (name: string) => parse(strFromU8(files[`${name}.csv`]!), { bom: true }).slice(1);
      return { table, pdf: Buffer.from(files["working-papers.pdf"]!) };
    };
    const { table, pdf } = await papersOf("to=2026-02-28");
    const sentence = `IN ARREARS: ${exactText(totalOf(1), 6)} tUSD at the end of the period, since 2026-01-01`;
    expect(table("summary")[0]).to.deep.equal(["Arrears", sentence]);
    const isPrincipal = (name = "") => name.startsWith("Principal of");
    const owed = [0, 1].map((index) => formatAssets(BigInt(principalOf(index)), 6));
    const rows = table("arrears").filter((row) => isPrincipal(row[2]));
    expect(rows.map((row) => row.slice(3))).to.deep.equal(owed.map((assets) => [assets, "2026-01-01"]));
    const steps = table("payments").filter((row) => isPrincipal(row[1]));
    expect(steps.map((row) => [row[4], row[5], row[8], row[10]])).to.deep.equal(
      owed.map((assets) => [assets, "0", "matches the chain", "IN ARREARS"]),
    );
    expect(table("payments").find((row) => row[1] === "Liquidity reserve")![10]).to.equal("below its target");

    const march = await papersOf("from=2026-03-01");
    expect(march.table("summary")[0]![1]).to.equal("none at the end of the period, but some during it");
    expect(march.table("arrears").at(-1)![2]).to.equal("No arrears are left");
    expect(march.table("payments").find((row) => isPrincipal(row[1]))![10]).to.equal("not behind schedule");
    needs(this, hasPoppler(), "install Debian's poppler-utils");
    expect(wordsOf(pdf).split("\n")[2]).to.equal(sentence);
  });
});
