import { execFileSync, spawnSync } from "node:child_process";

import { expect } from "chai";
import { id } from "ethers";

import { papersPdf } from "../../../server/api/papers/papersPdf.ts";
import { paperCsv } from "../../../server/api/papers/spreadsheets.ts";
import type { HistoryEvent } from "../../../server/schemas/history.ts";
import { drawSample } from "../../../server/audit/sample.ts";
import { incomeTable } from "../../../server/readmodel/audit/incomeTable.ts";
import type { PaperCell } from "../../../server/readmodel/audit/paperTable.ts";
import { needs } from "../../needs.ts";
import { ADDRESS, HASH } from "../api/sample.ts";
import { samplePapers } from "../api/sampleAudit.ts";

const papersOf = (...rows: PaperCell[][]) =>
  samplePapers(
    ADDRESS,
    HASH,
    rows.map((cells) => ({ cells })),
  );

describe("the sample of working papers", () => {
  const spans = [
    { lotId: 4n, gpuCount: 8n, fromEpoch: 100n, toEpoch: 109n },
    { lotId: 6n, gpuCount: 2n, fromEpoch: 105n, toEpoch: 109n },
  ];

  it("is drawn as the papers state it", () => {
    const drawn = drawSample(spans, "year-2026", 25);
    expect(new Set(drawn.map(({ position }) => position)).size).to.equal(25);
    const all = spans.flatMap(({ lotId, gpuCount, fromEpoch, toEpoch }) =>
      Array.from({ length: Number((toEpoch - fromEpoch + 1n) * gpuCount) }, (_, n) => ({
        lotId,
        epoch: fromEpoch + BigInt(n) / gpuCount,
        deviceIndex: n % Number(gpuCount),
      })),
    );
    for (const hour of drawn)
      expect(hour).to.deep.include(all[Number(BigInt(id(`year-2026:${hour.drawIndex}`)) % 90n)]);
    expect(drawSample(spans, "another", 25)).not.to.deep.equal(drawn);
  });

  it("is the whole population if that is smaller, also an empty one", () => {
    expect([drawSample(spans, "a", 100).length, drawSample([], "a", 100).length]).to.deep.equal([90, 0]);
  });
});

describe("the income in working papers", () => {
  it("is split by what was remitted before each collection, and counts when it is collected", () => {
    const event = (eventId: number, blockAt: number, name: string, args: object) =>
      ({ eventId: String(eventId), blockAt: String(blockAt), name, args }) as HistoryEvent;
    const events = [
      event(20, 50, "Collected", { assets: "100", rentAssets: "100" }),
      event(40, 150, "Collected", { assets: "1007", rentAssets: "900" }),
      event(45, 160, "SurplusBooked", { assets: "3" }),
    ];
    const remittances = [
      { eventId: 10n, categoryIndex: 4, assets: 60n, isPledged: true }, // collected before the period
      { eventId: 25n, categoryIndex: 0, assets: 200n, isPledged: true },
      { eventId: 30n, categoryIndex: 2, assets: 7n, isPledged: false },
      { eventId: 50n, categoryIndex: 1, assets: 999n, isPledged: true }, // not collected yet
    ];
    expect(
      incomeTable(events, remittances, { fromAt: 100n, untilAt: 200n }).rows.map(({ cells }) => cells),
    ).to.deep.equal([
      ["Rent", { assets: 700n }],
      ["GPU-hours sold spot", { assets: 200n }],
      ["Demand response", { assets: 7n }],
      ["Lots bought by their lessees", { assets: 100n }],
      ["Other money received", { assets: 3n }],
      ["Total", { assets: 1010n }],
    ]);
  });
});

describe("the files of working papers", () => {
  it("are CSV that Excel opens: a byte-order mark, dates, whole units, and text that stays text", () => {
    const papers = papersOf(
      ["株式会社 Müller, GmbH", { assets: -1_234_567_890_001n }, { dayAt: 1_770_076_800n }],
      ["=SUM(A1)", { assets: 5_000_000n }, { timeAt: 1_770_080_400n }],
      ["0654923000101", null, null],
      ["a;=1+1", null, null],
    );
    expect(paperCsv(papers.tables[0]!, papers).split("\r\n")).to.deep.equal([
      "\ufeffText,Amount (USDX),Day",
      '"株式会社 Müller, GmbH",-1234567.890001,2026-02-03',
      "'=SUM(A1),5,2026-02-03 01:00:00",
      '"=""0654923000101""",,',
      `"a;'=1+1",,`,
      "",
    ]);
  });

  it("do not say that there are no exceptions if the balances were not compared", async function () {
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    const printed = (input: Buffer) => execFileSync("pdftotext", ["-raw", "-", "-"], { input }).toString();
    expect(printed(await papersPdf(papersOf()))).to.contain("no exceptions");
    expect(printed(await papersPdf({ ...papersOf(), areBalancesUncompared: true })))
      .to.contain("NOT COMPARED")
      .and.not.contain("no exceptions");
  });

  it("are a PDF that cuts off no word and no digit, and says what it cannot print", async function () {
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    const long = Array.from({ length: 2_500 }, (_, n) => `word${n}`).join(" ");
    const papers = papersOf([long, { assets: 1_000_000n }, null], ["監査 한", { assets: 1_234_567_890_001n }, null]);
    const pdf = await papersPdf(papers);
    const text = execFileSync("pdftotext", ["-raw", "-", "-"], { input: pdf }).toString().replace(/\s+/g, " ");
    expect(text.match(/word\d+/g)).to.deep.equal(long.split(" "));
    for (const part of ["1.000000 ", "1,234,567.890001 ", "監査 ?", "cannot print"]) expect(text).to.contain(part);
    expect((await papersPdf(papers)).equals(pdf)).to.equal(true);
  });
});
