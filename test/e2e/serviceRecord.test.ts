import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { Locator, Page } from "playwright-core";
import { readSheet } from "read-excel-file/node";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { until } from "../../server/base/until.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import type { LotRecord, RecordRow, RecordRows } from "../../server/schemas/record.ts";
import type { IdentitySearch } from "../../server/schemas/registry.ts";
import { gpu as nameGpu } from "../server/collateral/toldRecord.ts";
import { openRepairs, tellRepairs } from "../server/record/toldRepairs.ts";
import { runShell } from "../worlds/commands.ts";
import { lookAt } from "./looking.ts";
import { theStage, type Stage, type Visitor } from "./stage.ts";
import { settled } from "./visiting.ts";

// The service records of the demo's open and sealed lots. For the states that the demo does not reach, some fields of
// the API's real answers are changed.

const [OPEN, SEALED] = ["/audit/search?lot=1", "/audit/search?lot=2"];
const SERIAL = "1654923000101";
const HOUR_SEC = 3600;
/** The workbook's columns that the page shows. */
const COLUMNS = [
  "Service: Available (seconds)",
  "Service: Down (seconds)",
  "Service: Longest outage: Hour count",
  "Load: Active (seconds)",
  "Load: Energy (Wh)",
  "Load: Active GPU hours per MWh",
];

describe("a lot's service record", function () {
  this.timeout(600_000);
  let stage: Stage;
  let visitor: Visitor;
  let page: Page;
  let record: LotRecord;
  let gpus: RecordRow[];

  const served = async <T>(path: string) => (await (await fetch(stage.url + path)).json()) as T;
  const rows = (kind: string) => page.locator(`tr[data-row=${kind}]`);
  const rowOf = ({ deviceId }: RecordRow) => page.locator(`tr[data-gpu="${deviceId}"]`);
  const open = async (path: string) => {
    await page.goto(path);
    await settled(page);
  };
  const search = async (text: string) => {
    await page.getByRole("textbox", { name: "Lot or GPU" }).fill(text);
    await page.getByRole("button", { name: "Search", exact: true }).click();
  };
  /** Changes the answers of a route from now on. */
  const change = (path: RegExp, changed: (answer: never) => object) =>
    page.route(path, async (route) => {
      await route.fulfill({ json: changed((await (await fetch(route.request().url())).json()) as never) });
    });
  const changeRecord = (fields: Partial<LotRecord>) =>
    change(/\/record$/, (answer: LotRecord) => ({ ...answer, ...fields }));

  before(async () => {
    stage = await theStage();
    const isWhole = ({ toEpoch, gaps }: LotRecord) => toEpoch !== null && gaps.length === 0;
    const readBoth = () => Promise.all(["1", "2"].map((lotId) => served<LotRecord>(`/v1/lots/${lotId}/record`)));
    await until(async () => (await readBoth()).every(isWhole), "the records", { limitMs: 240_000, everyMs: 500 });
    record = await served("/v1/lots/1/record");
    gpus = (await served<RecordRows>("/v1/lots/1/record/gpus")).items;
    visitor = await stage.visit("/health");
    page = visitor.page;
    page.setDefaultTimeout(scaledMs(60_000));
  });
  afterEach(() => page.unrouteAll({ behavior: "ignoreErrors" }));

  it("shows the route's figures for every GPU, the most downtime first, and the download has the same", async () => {
    await open(OPEN);
    expect(await rows("gpu").count()).to.equal(8);
    await page.getByRole("button", { name: `Show the other ${record.gpuCount - 8} GPUs` }).click();
    await rowOf(gpus[8]!).locator("button:focus").waitFor();
    const shown = await Promise.all((await rows("gpu").all()).map(readFigures));
    expect(shown).to.deep.equal(gpus.map(roundFigures));
    expect(shown[0]![1]).to.be.above(shown.at(-1)![1]!);
    expect(await readFigures(rows("all"))).to.deep.equal(roundFigures(record.total));
    expect(await rows("meter").innerText()).to.match(/on the chain agree\s+Totals prove no single GPU/);

    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: /Excel/ }).click();
    const [titles, ...lines] = await readSheet(readFileSync(await (await download).path()));
    const saved = lines.map((line) => COLUMNS.map((title) => line[titles!.indexOf(title)] ?? 0));
    expect(saved.map(round)).to.deep.equal(shown);
  });

  it("gives a command that saves the table which the page shows", async () => {
    await open(OPEN);
    const command = await page.locator("#recompute pre").innerText();
    const env = { PATH: process.env["PATH"]!, HOME: stage.folder, YOUR_NODE: stage.job.chainUrl };
    const { code, out, said } = await runShell(stage.folder, env, command);
    expect(code, out + said).to.equal(0);
    const table = await (await fetch(`${stage.url}/v1/lots/1/record/gpus?hasMonths=true&format=csv`)).bytes();
    expect(readFileSync(join(stage.folder, "lot-1.csv"), "utf8")).to.equal(Buffer.from(table).toString());
  });

  it("leaves the source of files to the command if the portal lists its oracles", async () => {
    await change(/\/v1\/oracles$/, () => ({ cards: [] }));
    await open(OPEN);
    await page.locator("#recompute pre", { hasText: "--lot 1", hasNotText: "--files" }).waitFor();
  });

  it("sorts by any column, in both directions", async () => {
    await open(OPEN);
    const loads = gpus.map((gpu) => roundFigures(gpu)[3]);
    for (const [order, first] of [
      ["descending", Math.max(...loads)],
      ["ascending", Math.min(...loads)],
    ] as const) {
      await page.getByRole("button", { name: "Sort by Hours under load" }).click();
      await page.locator(`th[aria-sort=${order}]`, { hasText: "under load" }).waitFor();
      await settled(page);
      expect((await readFigures(rows("gpu").first()))[3]).to.equal(first);
    }
  });

  it("opens a GPU's months from its cell, and proves the first hour of an outage", async () => {
    const [worst] = gpus as [RecordRow];
    const { items } = await served<RecordRows>(`/v1/lots/1/record/gpus?hasMonths=true&deviceId=${worst.deviceId}`);
    await open(OPEN);
    await page.getByRole("button", { name: new RegExp(`^GPU ${worst.deviceIndex + 1}: `) }).click();
    await rows("month").first().waitFor();
    const months = await Promise.all((await rows("month").all()).map(readFigures));
    expect(months).to.deep.equal(items.slice(1).map(roundFigures));
    await rowOf(worst).getByRole("link").first().click();
    await page.getByText("Proven: the report has no reading of it").waitFor();
    expect(new URL(page.url()).searchParams.get("epoch")).to.equal(worst.service!.longestOutage!.fromEpoch);
  });

  it("is found by a lot's number, and a GPU's row by its name, which leads on to its pledges", async () => {
    const gpu = gpus.at(-1)!;
    await open("/audit/search");
    await search("2");
    await page.getByRole("heading", { name: "Service record of lot 2" }).waitFor();
    await search(gpu.name.toLowerCase());
    await page.getByText("Registered once").waitFor();
    await rowOf(gpu).locator("button[aria-expanded=true]:focus").waitFor();
    expect(new URL(page.url()).search).to.equal(`?lot=1&anchor=${gpu.deviceId}`);
    await page.getByRole("link", { name: "Registrations and pledges" }).click();
    await page.getByRole("region", { name: "Pledges of these lots" }).getByText("taken").waitFor();

    // The demo publishes no serials. An operator that does has the GPU found as a claim.
    const { places } = await served<IdentitySearch>(`/v1/search/identity/${gpu.deviceId}`);
    const claims = [{ ...places[0]!, sharedAnchor: identityAnchor(SERIAL), saidByLotIds: ["1"] }];
    await change(new RegExp(identityAnchor(SERIAL)), (found: IdentitySearch) => ({ ...found, claims }));
    await search(SERIAL);
    await rowOf(gpu).locator("button[aria-expanded=true]").waitFor();
    await search("GPU-00000000-0000-4000-8000-000000000001");
    await page
      .getByText(/^Not (registered|found under this name)$/)
      .first()
      .waitFor();
  });

  it("shows only service and outages of a sealed lot", async () => {
    await open(SEALED);
    await page
      .getByRole("button", { name: /^Months of/ })
      .first()
      .click();
    await rows("month").first().waitFor();
    for (const kind of ["gpu", "month", "all"])
      for (const row of await rows(kind).all()) {
        const cells = await row.locator("td").allInnerTexts();
        expect(cells[1]).to.match(/^[\d,]+\.\d$/);
        expect(cells.slice(4).join()).to.contain("Sealed").and.not.match(/\d/);
      }
    expect(await page.locator(".answers > div").first().innerText()).to.match(/Sealed[^]+viewing key/);
  });

  it("is linked from the fleet, the Collateral tab and an auction", async () => {
    const follow = async (within: Locator) => {
      await within.getByRole("link", { name: "Service record of lot 1", exact: true }).click();
      await rowOf(gpus[0]!).waitFor();
    };
    await open("/operator");
    await follow(page.locator(".fleet-lots"));
    await open(`/facilities/${stage.performing}#/collateral`);
    await follow(page.locator(".totalled"));
    const [at, assets] = ["1790000000", "5000000000"];
    const auction = { startedAt: at, endsAt: at, priceAssets: assets, startAssets: assets, floorAssets: "0" };
    await change(/\/v1\/facilities\/\w+$/, (facility: object) => ({ ...facility, state: "Enforcement" }));
    await change(/\/auctions$/, () => ({ items: [{ ...auction, lotId: "1", stoppedUntilAt: null }], next: null }));
    await open(`/facilities/${stage.performing}`);
    await follow(page.getByRole("region", { name: "Auctions of the GPUs" }));
  });

  it("says why a lot has no record, or why it cannot be shown", async () => {
    await open(`/audit/search?lot=${await stage.waitingLot()}`);
    expect(await page.innerText("main"))
      .to.contain("This lot has no record yet")
      .and.not.match(/hours|%/);
    await open("/audit/search?lot=999");
    expect(await page.getByRole("alert").innerText()).to.contain("Lot_Unknown");
    await changeRecord({ meter: null, isSameAsMeter: null });
    await open(OPEN);
    expect(await rows("meter").innerText())
      .to.contain("Not compared with the chain")
      .and.not.contain("agree");
  });

  it("warns of other totals and unknown months, and keeps a replaced GPU, without a violation of WCAG", async () => {
    const [put, taken] = gpus as [RecordRow, RecordRow];
    const fromEpoch = record.fromEpoch!;
    const month = new Date(Number(fromEpoch) * HOUR_SEC * 1000).toISOString().slice(0, 7);
    const at = String((Number(fromEpoch) + 240) * HOUR_SEC);
    const gaps = [{ month, fromEpoch, toEpoch: String(Number(fromEpoch) + 47), isPending: false }];
    await changeRecord({ isSameAsMeter: false, gaps, replacedCount: 1 });
    const changed = (row: RecordRow): RecordRow => {
      if (row.month === month) return { ...row, unknownHourCount: 48, service: null, load: null };
      if (row.deviceId === put.deviceId) return { ...row, isReplacement: true, fromAt: at, unknownHourCount: 48 };
      if (row.deviceId !== taken.deviceId) return row;
      return { ...row, untilAt: at, load: { ...row.load!, activeSec: null, activeGpuHoursPerMWh: null } };
    };
    const earlierLots = [{ deviceId: put.deviceId, lotId: "4", untilAt: at }];
    const otherLots = earlierLots.map((lot) => ({ ...lot, fromEpoch, toEpoch: fromEpoch, service: put.service }));
    await change(/\/record\/gpus/, (answer: RecordRows) => ({
      ...answer,
      items: answer.items.map(changed),
      earlierLots,
      otherLots,
    }));
    await open(`${OPEN}&anchor=${put.deviceId}`);
    expect(await page.innerText("main")).to.match(/do not add up[^]+Some hours are not known[^]+How hard have they/);
    expect(await page.locator(".answers").innerText()).to.match(/Not known\s+2 days\s+GPUs replaced\s+1/);
    expect(await page.innerText("main")).not.to.match(/never down/i);
    expect(await page.innerText(".service-table")).to.match(/do not add up[^]+Registered once[^]+on the chain differ/);
    expect(await rows("month").first().locator("td").nth(1).innerText()).to.match(/^Not known\D+$/);
    expect(await rowOf(put).innerText()).to.match(/Put in on[^]+some hours not known/);
    expect(await rowOf(taken).innerText()).to.match(/^Former GPU[^]+Taken out on[^]+Not measured/);
    const earlier = await rowOf(put).getByRole("link", { name: "Lot 4" }).getAttribute("href");
    expect(earlier).to.equal(`/audit/search?lot=4&anchor=${put.deviceId}`);
    await lookAt(page, "audit-record-states");
    expect(visitor.complaints).to.deep.equal([]);
  });

  it("shows a dead host, waits, a missing list and a GPU's time in another lot, in both languages", async () => {
    const told = await openRepairs("01-30");
    const readTold = async () => {
      await tellRepairs(told);
      // The third GPU is away for two days. It spends 12 hours in another lot, and is down there for ten.
      const own = told.lot();
      await told.swap([[1, 3], [2, 3], 4]);
      await told.attest();
      await told.regroup([3], { isRetired: true });
      for (const lot of [own, told.lot()]) told.goOnWith(lot);
      Object.assign(own, { numbers: [1, 2, 4] });
      await told.report(10, () => null);
      await told.report(2);
      await told.tell("registry", "LotRetired", { lotId: "2" });
      told.goOnWith(own);
      await told.report(36);
      await told.swap([[1, 3], [2, 3], 3]);
      await told.attest();
      Object.assign(own, { numbers: [1, 2, 3] });
      await told.report(48);
      await told.add();
      return [await told.readRecord(), await told.readPage()] as const;
    };
    const [own, { items, ...rest }] = await readTold().finally(() => told.stop());
    expect(own.isSameAsMeter).to.equal(true);
    await page.route(/\/record$/, (route) => route.fulfill({ json: own }));
    await page.route(/\/record\/gpus/, (route) => {
      const deviceId = new URL(route.request().url()).searchParams.get("deviceId");
      const shown = items.filter((row) => (deviceId === null ? row.month === null : row.deviceId === deviceId));
      return route.fulfill({ json: { ...rest, items: shown } });
    });
    await open(OPEN);
    const [moved, lent] = [1, 3].map((n) => items.find(({ name }) => name === nameGpu(n))!) as [RecordRow, RecordRow];
    await rowOf(lent).getByRole("button").click();
    await page.getByText(/It was not in the lot's list from Feb 3, 2026 .+ to Feb 5, 2026/).waitFor();
    expect(await page.innerText("main")).to.match(/For 4 hours of Feb 2026, the server lacks a list/);
    expect(await page.locator(".answers").innerText()).to.match(/Waiting for an auditor\s+4 GPU-hours/);
    expect(await page.getByRole("group", { name: "Host 1" }).innerText()).to.contain("Since moved to host 3: 2 GPUs");
    expect(await rowOf(moved).innerText()).to.match(/5 h in host 1\s+2 h awaiting an auditor/);
    expect(await rowOf(lent).innerText()).to.match(/Away for 48 hours[^]+Lot 2[^]+10 h down there/);
    await lookAt(page, "audit-record-repairs");
    expect(visitor.complaints).to.deep.equal([]);
  });

  it("reads a large lot one page at a time", async () => {
    const asked: (string | null)[] = [];
    await changeRecord({ gpuCount: 10_000, hostCount: 1250 });
    await page.route(/\/record\/gpus/, async (route) => {
      const query = new URL(route.request().url()).searchParams;
      const [after, length] = [Number(query.get("after")), Number(query.get("limit"))];
      asked.push(query.get("after"));
      const items = Array.from({ length }, (_, place) => ({
        ...gpus[0]!,
        deviceId: `0x${String(after + place).padStart(64, "0")}`,
        deviceIndex: after + place,
      }));
      await route.fulfill({ json: { items, next: String(after + length), earlierLots: [] } });
    });
    await open(OPEN);
    await page.getByText("These are the 6 of 1,250 hosts with the most downtime").waitFor();
    await page.getByRole("button", { name: "Show more of the other 9,992 GPUs" }).click();
    await page.getByRole("button", { name: "Next", exact: true }).click();
    await page.getByRole("button", { name: "Months of GPU 99" }).waitFor();
    await page.getByText("Page 2 of 200").waitFor();
    expect(await rows("gpu").count()).to.equal(50);
    expect([...new Set(asked)]).to.deep.equal([null, "50"]);
  });
});

/** The first number in each of a row's six cells of figures. A cell without an outage counts as 0. */
async function readFigures(row: Locator): Promise<number[]> {
  const cells = (await row.locator("td").allInnerTexts()).slice(1, 7);
  return cells.map((text) => (text === "None" ? 0 : Number.parseFloat(text.replaceAll(",", ""))));
}

/** The same six figures, from seconds and Wh. */
function round(figures: readonly unknown[]) {
  const [availableSec, downSec, outageHourCount, activeSec, energyWh, perMWh] = figures.map(Number);
  return [
    Math.floor(availableSec! / 360) / 10,
    Math.ceil(downSec! / 360) / 10,
    outageHourCount!,
    Math.round(activeSec! / HOUR_SEC),
    Math.round(energyWh! / 1000),
    perMWh!,
  ] as const;
}

function roundFigures({ service, load }: LotRecord["total"]) {
  const { availableSec, downSec, longestOutage } = service!;
  const { activeSec, energyWh, activeGpuHoursPerMWh } = load!;
  return round([availableSec, downSec, longestOutage?.hourCount ?? 0, activeSec, energyWh, activeGpuHoursPerMWh]);
}
