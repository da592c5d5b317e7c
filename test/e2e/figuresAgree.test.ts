import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";
import type { Page } from "playwright-core";

import { apiAt, type ApiClient } from "../../server/base/apiClient.ts";
import { startWatch } from "../../server/notify/watch.ts";
import type { Contracts } from "../../server/protocol/contracts.ts";
import { filingAt } from "../../server/protocol/filingAt.ts";
import { emptyMeter, unpackMeter } from "../../server/protocol/telemetry/meter.ts";
import type { Facility } from "../../server/schemas/api.ts";
import type { MarketOutlook } from "../../server/schemas/markets.ts";
import type { Portfolio } from "../../server/schemas/money.ts";
import type { EquityOutcomes } from "../../server/schemas/outcomes.ts";
import type { MonthlyReport } from "../../server/schemas/reports.ts";
import type { FacilityTelemetry, FacilityValue } from "../../server/schemas/values.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import type { Answers } from "../../web/api/answers.ts";
import { needs } from "../needs.ts";
import { runHere } from "../worlds/commands.ts";
import { passEventfulDay } from "./eventfulDay.ts";
import { theStage, type Stage } from "./stage.ts";
import { connect, settled } from "./visiting.ts";

// Each figure of the glossary is read wherever it appears, and compared with a value that the test computes from the
// chain without the product's functions.

const TOKEN = 1e6;
const DEPOSIT = 5_000;

/** The number that a pattern's group finds in a text. */
function numberIn(text: string, pattern: RegExp): number {
  const found = pattern.exec(text)?.[1];
  if (found === undefined) throw new Error(`${pattern.source} is not in:\n${text}`);
  return Number(found.replaceAll(",", ""));
}

function agree(expected: number, places: Record<string, number | string | null | undefined>): void {
  const figures = Object.entries(places).map(([place, figure]) => [place, Number(figure ?? NaN)]);
  expect(Object.fromEntries(figures)).to.deep.equal(Object.fromEntries(figures.map(([place]) => [place, expected])));
}

const textOfPdf = (input: Buffer) => String(execFileSync("pdftotext", ["-raw", "-", "-"], { input }));

describe("a deal with skipped hours, curtailment, a new lot, a loan and a deposit", function () {
  this.timeout(600_000);
  let stage: Stage;
  let day: Awaited<ReturnType<typeof passEventfulDay>>;
  let contracts: Contracts;
  let holder: Wallet;
  let api: ApiClient;
  let page: Page;
  /** The portal's path of the deal, and of the market for its senior shares. */
  let paths: Record<"deal" | "market", string>;
  let month: { name: string; report: MonthlyReport; pdf: string };

  const get = <T>(path: string) => api.request<T>("GET", `v1${path}`);
  const run = async (by: Wallet, line: string) => {
    const { deploymentFile, chainUrl, program } = stage.job;
    const variables = {
      RACKBOND_DEPLOYMENT: deploymentFile,
      RACKBOND_RPC_URL: chainUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    const { code, out, said } = await runHere(stage.folder, variables, [...line.split(" "), "--api", stage.url]);
    expect(code, out + said).to.equal(0);
    await program.follow();
    return out + said;
  };
  /** The text of a page, once it has a pattern. */
  const shown = async (path: string | undefined, awaited: RegExp) => {
    if (path !== undefined) await page.goto(path);
    await page.locator("main", { hasText: awaited }).waitFor();
    await settled(page);
    return await page.innerText("main");
  };

  /** The uptime in percent and the efficiency of some lots, from an epoch up to the last one. */
  async function metered(lotIds: readonly bigint[], fromEpoch: bigint, toEpoch = day.lastEpoch) {
    const { telemetry } = contracts;
    const filings = [await filingAt(telemetry, fromEpoch - 1n), await filingAt(telemetry, toEpoch)];
    let [owedSec, upSec, activeSec, siteWh] = [0, 0, 0, 0];
    for (const lotId of lotIds) {
      const [start, end] = filings.map(({ meters }) => {
        const words = meters.find((one) => one.lotId === lotId);
        return words === undefined ? emptyMeter(0n) : unpackMeter(words);
      });
      const grown = (name: keyof ReturnType<typeof emptyMeter>) => Number(end![name] - start![name]);
      const firstEpoch = await telemetry.firstEpoch(lotId);
      for (let epoch = fromEpoch; epoch <= toEpoch; epoch++)
        if (epoch >= firstEpoch && !day.skippedEpochs.includes(epoch)) owedSec += 3600 * Number(end!.gpuCount);
      owedSec -= grown("curtailedGpuSec");
      upSec += grown("availableGpuSec");
      activeSec += grown("smActiveGpuSec");
      siteWh += grown("facilityEnergyWh");
    }
    return {
      uptime: Math.floor((10_000 * upSec) / owedSec) / 100,
      efficiency: Math.floor((1e6 * activeSec) / (3600 * siteWh)),
    };
  }
  /** The first epoch of today and the days before it. */
  const daysBack = (count: bigint) => (day.lastEpoch / 24n + 1n - count) * 24n;
  const telemetryOf = async (facility: string, from: bigint, to: bigint) => {
    const path = `/facilities/${facility}/telemetry?step=range&from=${from}&to=${to}`;
    return (await get<{ items: FacilityTelemetry[] }>(path)).items[0]!;
  };

  before(async function () {
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    stage = await theStage();
    day = await passEventfulDay(stage);
    const { program, world } = stage.job;
    ({ contracts } = program);
    holder = world.cast.investors[0]!;
    await run(holder, `invest supply --class RB1A --amount ${DEPOSIT}`);
    await run(holder, "invest borrow --class RB1A --amount 1000");
    api = apiAt(stage.url);
    await api.signIn(holder);
    paths = {
      deal: `/facilities/${stage.performing}`,
      market: `/markets/${world.deployment.facilities[0]!.markets[0]!.id}`,
    };
    const name = new Date(Number(day.lastEpoch) * 3_600_000).toISOString().slice(0, 7);
    const pdf = await fetch(`${stage.url}/v1${paths.deal}/reports/${name}.pdf`);
    const report = await get<MonthlyReport>(`${paths.deal}/reports/${name}`);
    month = { name, report, pdf: textOfPdf(Buffer.from(await pdf.arrayBuffer())) };
    const visitor = await stage.visit("/portfolio", { wallet: holder });
    await connect(visitor);
    ({ page } = visitor);
  });

  it("has the feed's availability and efficiency on that day", async () => {
    const dayEnd = day.dayEpoch + 23n;
    // Lot 2 lost half of one of 22 hours. In each hour a GPU computes for half an hour, and its site draws 840 Wh.
    for (const [lotId, uptime] of [
      [1n, 100],
      [2n, 97.72],
      [day.newLotId, 100],
    ] as const) {
      const fed = await contracts.lotFeed!.latest(lotId);
      const path = `/lots/${lotId}/meters?step=day&from=${day.dayEpoch}&to=${dayEnd}`;
      const { figures } = (await get<Answers["/v1/lots/:lotId/meters"]>(path)).items[0]!;
      const own = await metered([lotId], day.dayEpoch, dayEnd);
      agree(uptime, { feed: Number(fed.availabilityBps) / 100, API: figures.availabilityBps! / 100, test: own.uptime });
      agree(595, { feed: Number(fed.activeGpuHoursPerMWh), API: figures.activeGpuHoursPerMWh, test: own.efficiency });
    }
    const pledged = await telemetryOf(stage.funding, day.dayEpoch, dayEnd);
    const tab = await shown(`/facilities/${stage.funding}#/use`, /Uptime/);
    agree(100, { API: pledged.availabilityBps! / 100, page: numberIn(tab, /Uptime\s+([\d.]+)%/) });
  });

  it("has one availability and one efficiency for the deal in each period", async () => {
    const [uptime, efficiency] = [/Uptime\s+([\d.]+)%/, /Compute hours per MWh\s+([\d,]+)/];
    const week = await metered([1n, 2n], daysBack(7n));
    const weekTab = await shown(`${paths.deal}#/use`, /Rackbond One[^]+Uptime/);
    agree(week.uptime, { tab: numberIn(weekTab, uptime) });
    agree(week.efficiency, { tab: numberIn(weekTab, efficiency) });

    const days = await metered([1n, 2n], daysBack(30n));
    const answer = await telemetryOf(stage.performing, daysBack(30n), day.lastEpoch);
    await page.getByText("30 days", { exact: true }).click();
    await page.getByText(`${week.efficiency}`, { exact: true }).first().waitFor({ state: "detached" });
    const tab = await shown(undefined, /Uptime/);
    const lending = await shown(paths.market, /Uptime, 30 days\s*\d/);
    agree(days.uptime, {
      API: answer.availabilityBps! / 100,
      tab: numberIn(tab, uptime),
      lending: numberIn(lending, /Uptime, 30 days\s+([\d.]+)%/),
    });
    agree(days.efficiency, { API: answer.activeGpuHoursPerMWh, tab: numberIn(tab, efficiency) });

    const reported = await metered([1n, 2n], BigInt(Date.parse(month.name) / 3_600_000));
    const meters = month.pdf.slice(month.pdf.indexOf("How the GPUs ran"));
    const { availabilityBps, activeGpuHoursPerMWh } = month.report.telemetry!;
    agree(reported.uptime, { API: availabilityBps! / 100, paper: numberIn(meters, uptime) });
    agree(reported.efficiency, { API: activeGpuHoursPerMWh, paper: numberIn(meters, /Efficiency\s+([\d,]+)/) });
  });

  it("has one availability and one efficiency for each lot, on the fleet's page and in the comparison", async () => {
    const { operator } = stage.job.world.cast;
    const { items } = await get<Answers["/v1/fleet/lots"]>("/fleet/lots");
    const compared = await run(operator, "operator compare --lot 1 --days 7");
    await page.goto("/operator");
    await page.getByText("All operators").click();
    for (const lotId of [1n, 2n, day.newLotId]) {
      const days = await metered([lotId], daysBack(30n));
      const lot = items.find((one) => one.lotId === String(lotId))!;
      const row = await page.locator(`tr[data-lot="${lotId}"]`).first().innerText();
      agree(days.uptime, { API: lot.availabilityBps! / 100, page: numberIn(row, /([\d.]+)%\s+\d+/) });
      agree(days.efficiency, { API: lot.activeGpuHoursPerMWh, page: numberIn(row, /[\d.]+%\s+(\d+)/) });

      const week = await metered([lotId], day.lastEpoch + 1n - 7n * 24n);
      const line = compared.split("\n").find((one) => one.trim().startsWith(`${lotId} `))!;
      agree(week.uptime, { command: numberIn(line, /([\d.]+)% measured/) });
      agree(week.efficiency, { command: numberIn(line, /assumed +(\d+)/) });
    }
  });

  it("has one debt service cover, rounded down, and one loan to value, rounded up", async () => {
    const { sponsor } = stage.job.world.cast;
    const deal = contracts.facility(stage.performing);
    const { netAssets, serviceAssets } = await deal.coverAt(0);
    const { exitAssets } = await contracts.valuation.facilityValue(stage.performing);
    const listed = (await run(holder, "invest facilities")).split("Rackbond One")[1]!;
    const status = await run(sponsor, `sponsor status --facility ${stage.performing}`);
    const watched = { api: new URL(stage.url), facilities: [stage.performing], agents: [], marginBps: 10_000 };
    const { bySource } = await startWatch({ ...watched, account: undefined, rpc: undefined }, 1)();
    const notices = bySource
      .get("api")!
      .map(({ text }) => text)
      .join("\n");
    const head = await shown(paths.deal, /Senior loan to value\s*\d/);
    const lending = await shown(paths.market, /senior payment\s*\d/);
    const cut = (bps: number) => Math.floor(bps / 100) / 100;

    agree(Number((100n * netAssets) / serviceAssets) / 100, {
      API: cut((await get<Facility>(paths.deal)).cover!.ratioBps),
      report: cut(month.report.cover!.ratioBps),
      page: numberIn(head, /Debt service coverage\s+([\d.]+)×/),
      lending: numberIn(lending, /senior payment\s+([\d.]+)×/),
      command: numberIn(listed, /debt service cover: ([\d.]+) times/),
      paper: numberIn(month.pdf, /÷\s+Senior\s+payment[^×]+?(\d+\.\d\d)×/),
    });
    agree(Math.ceil((10_000 * Number(await deal.owedAssets(0))) / Number(exitAssets)) / 100, {
      API: (await get<FacilityValue>(`${paths.deal}/value`)).ltvBps! / 100,
      report: month.report.ltvBps! / 100,
      page: numberIn(head, /Senior loan to value\s+([\d.]+)%/),
      command: numberIn(listed, /loan to value: ([\d.]+) %/),
      sponsor: numberIn(status, /Loan to value +≤ [\d.]+ % +([\d.]+) %/),
      notice: numberIn(notices, /loan to value of Rackbond One \S+ is ([\d.]+) %/),
      paper: numberIn(month.pdf, /÷\s+collateral\s+of[^%]+?(\d+\.\d\d)%/),
    });
  });

  it("has one loss in each scenario", async () => {
    // No contract runs a scenario, so the unpaid amounts are the API's. The debt is the chain's.
    const { stops } = await get<EquityOutcomes>(`${paths.deal}/outcomes`);
    const owedAssets = Number(await contracts.facility(stage.performing).owedAssets(0));
    const lossIn = (scenario: string) => {
      const unpaidAssets = Number(stops!.find((one) => one.scenario === scenario)!.classLossAssets[0]);
      return Math.round((1000 * unpaidAssets) / owedAssets) / 10;
    };
    const largest = /Loss if the largest lessee defaults today\s+−([\d.]+)%/;
    const overview = await shown(paths.deal, /Loss if all default, and GPU prices halve\s*−/);
    const collateral = await shown(`${paths.deal}#/collateral`, /What do I lose if it stops\?\s*−/);
    const lending = await shown(paths.market, /defaults today\s*−/);
    await page.goto("/portfolio");
    const position = page.locator("tr", { hasText: /Rackbond One[^]+−[\d.]+%/ }).first();
    agree(lossIn("Default"), {
      overview: numberIn(overview, largest),
      collateral: numberIn(collateral, /What do I lose if it stops\?\s+−([\d.]+)%/),
      lending: numberIn(lending, largest),
      portfolio: numberIn(await position.innerText(), /−([\d.]+)%/),
    });
    const atPar = numberIn(await position.innerText(), /−[\d.]+%\s+−([\d,]+)/);
    await page.route(/\/v1\/.*portfolio(\?|$)/, async (route) => {
      const real = (await (await route.fetch()).json()) as { positions: { valueAssets: string }[] };
      const positions = real.positions.map((one) => ({ ...one, valueAssets: String(BigInt(one.valueAssets) / 2n) }));
      await route.fulfill({ json: { ...real, positions } });
    });
    await shown("/portfolio", /at stake/);
    const belowPar = numberIn(await position.innerText(), /−[\d.]+%\s+−([\d,]+)/);
    await page.unrouteAll({ behavior: "ignoreErrors" });
    for (const lost of [atPar, belowPar]) expect(lost).to.be.closeTo(numberIn(collateral, /You lose\s+([\d,]+)/), 1);
    agree(lossIn("Downturn"), {
      overview: numberIn(overview, /Loss if all default, and GPU prices halve\s+−([\d.]+)%/),
      collateral: numberIn(collateral, /It is −([\d.]+)% if all default/),
    });
  });

  it("has one loss of a deposit", async () => {
    const supplying = await run(holder, "invest supply --class RB1A --amount 1 --dry-run");
    const lending = await shown(`${paths.market}?tab=lend`, /prices halve\s*−?\d/);
    const { outlook } = await get<MarketOutlook>(`${paths.market}/outlook`);
    agree(Math.round(outlook!.losses.Downturn.atLimitBps! / 10) / 10, {
      page: numberIn(lending, /prices halve[^;]+; −?([\d.]+)%/),
      command: Math.round(10 * numberIn(supplying, /prices halve.+\n.+at the limit\D+([\d.]+)/)) / 10,
    });
  });

  it("has one net value, with the loan and the deposit", async () => {
    const { provider, world } = stage.job;
    const [place] = world.deployment.facilities;
    const { id } = place!.markets[0]!;
    const [market, held] = [await contracts.markets.market(id), await contracts.markets.position(id, holder)];
    const shares = (await contracts.classToken(place!.classTokens[0]!).balanceOf(holder)) + held.collateralShares;
    const worthAssets = (shares * (await contracts.valuation.classPriceWad(place!.address, 0))) / 10n ** 18n;
    const { assets: heldAssets } = await contracts.markets.heldLoan(id, holder);
    const cashAssets = await TestStable__factory.connect(world.deployment.addresses.asset, provider).balanceOf(holder);
    const debtAssets = (held.borrowShares * market.totalBorrowAssets) / market.totalBorrowShares;
    const expected = Number(worthAssets + heldAssets + cashAssets - debtAssets) / TOKEN + DEPOSIT;

    const year = month.name.slice(0, 4);
    await run(holder, `invest tax --year ${year} --form pdf --out year.pdf`);
    const { wealth } = await get<Portfolio>(`/accounts/${holder.address}/portfolio`);
    const exact = Number(wealth[0]!.netValueAssets) / TOKEN;
    agree(exact, {
      paper: numberIn(textOfPdf(readFileSync(join(stage.folder, "year.pdf"))), /^Net value ([\d,.]+)$/m),
    });
    expect(exact).to.be.closeTo(expected, 0.01);
    // A page and a command add up five parts that are each cut to cents.
    const cents = numberIn(await run(holder, "invest portfolio"), /Net value: ([\d,.]+\d)/);
    agree(cents, {
      page: numberIn(await shown("/portfolio", /Net value, with cash\s*\d/), /Net value, with cash\s+([\d,.]+)/),
    });
    expect(cents).to.be.closeTo(exact, 0.05);
  });
});
