import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { readPrices } from "../../../server/model/power/prices.ts";
import type { Host } from "../../../server/monitor/folder.ts";
import { entriesIn } from "../../../server/monitor/hostList.ts";
import { readRents } from "../../../simulate/spot/rents.ts";

const bytesOf = (...rows: string[]) => Buffer.from(rows.join("\n"));

function notesOf(...rows: string[]): string[] {
  const notes: string[] = [];
  readPrices(bytesOf(...rows), 8, (text) => notes.push(text));
  return notes;
}

describe("a currency that stands apart from its amounts", () => {
  it("must be that of each host's loan", () => {
    const fleet = [
      { id: "h1", hostname: "a", model: "NVIDIA L40S", uuids: ["GPU-1"], seenWatts: 100 } as unknown as Host,
    ];
    const costIn = (currency: string, heading: string, cell: string) => {
      const bytes = bytesOf(
        heading,
        "id,watts,cost_per_gpu,commissioned,pledged,Währung",
        `h1,350,9000,2025-03-01,yes,${cell}`,
      );
      const terms = [{ madeAt: 0, fromAt: 0, loanId: "loan-1", currency }];
      return entriesIn(bytes, fleet, { terms, hosts: [], exclusions: [] }).entries[0]!.gpuCostCents;
    };
    expect([costIn("USD", "Costs in dollars", "$"), costIn("HUF", "", "Ft")]).to.deep.equal(["900000", "900000"]);
    expect(() => costIn("USD", "", "HUF")).to.throw('the column Währung has "HUF"');
    expect(() => costIn("JPY", "Costs in USD", "")).to.throw('names the currency "USD"');
  });

  describe("in a list of hosts with two loans", () => {
    const fleet = ["h1", "h2"].map((id) => ({
      id,
      hostname: id,
      model: "NVIDIA L40S",
      uuids: [`GPU-${id}`],
      seenWatts: 100,
    }));
    const terms = [
      { madeAt: 0, fromAt: 0, loanId: "loan-1", lender: "Alpha", currency: "USD" },
      { madeAt: 0, fromAt: 0, loanId: "loan-2", lender: "Beta", currency: "JPY" },
    ];
    const countOf = (heading: string, title: string, ...ends: string[]) => {
      const rows = ends.map((end, at) => `h${at + 1},350,9000,2025-03-01,${end}`);
      const bytes = bytesOf(heading, `id,watts,cost_per_gpu,commissioned,pledged,lender,${title}`, ...rows);
      return entriesIn(bytes, fleet, { terms, hosts: [], exclusions: [] }).entries.length;
    };

    it("is not a maker, a place or a person", () => {
      const cells = { notes: "AMD", OEM: "AMD", platform: "AMD", colo: "MAD", cluster: "MAD", admin: "Bob" };
      for (const [title, cell] of Object.entries(cells))
        expect(countOf("", title, `yes,Alpha,${cell}`, `yes,Alpha,${cell}`), title).to.equal(2);
    });

    it("may be either loan's in a heading that names both, and in a row that is not pledged", () => {
      const both = ["yes,Alpha,", "yes,Beta,"];
      expect(countOf("Costs in USD or JPY by lender", "notes", ...both)).to.equal(2);
      expect(() => countOf("Costs in USD", "notes", ...both)).to.throw('names the currency "USD"');
      expect(() => countOf("Costs in USD or JPY or EUR", "notes", ...both)).to.throw('names the currency "EUR"');
      expect(countOf("", "currency", "yes,Alpha,USD", "no,,JPY")).to.equal(2);
      expect(() => countOf("", "currency", "yes,Alpha,JPY", "no,,JPY")).to.throw('has "JPY"');
    });
  });

  it("may have a unit or a dollar sign beside it in a table of power prices", () => {
    const row = "2026-08-17 06:00,1,2";
    const countedAs = (...rows: string[]) => /count as ([^,]+)/.exec(notesOf(...rows).join())?.[1];
    expect(countedAs("Prices in CAD, $/MWh", "hour,power,mining", row)).to.equal("CAD");
    expect(countedAs("Prices in CAD", "hour,power ($/MWh),mining", row)).to.equal("CAD");
    expect(countedAs("hour,power (EUR/MWh),mining,Currency", `${row},EUR/MWh`)).to.equal("EUR");
    expect(countedAs("Currency: USD/MWh", "hour,power,mining", row)).to.equal(undefined);
    expect(countedAs("hour,power,mining,Node,Hub", `${row},MAD,ALL`)).to.equal(undefined);
    expect(() => notesOf("Prices in CAD", "hour,power (US$/MWh),mining", row)).to.throw("are in CAD, USD");
  });

  it("leaves a column of figures among those that are not used", () => {
    expect(notesOf("hour,power,mining,Price in local currency", "2026-08-17 06:00,1,2,150")).to.deep.equal([
      "these columns are not used: Price in local currency",
    ]);
  });

  it("is that of a table of power prices, which must have only one", () => {
    expect(notesOf("hour,power,mining,Currency", "2026-08-17 06:00,1,2 €,Euro")).to.deep.equal([
      "all prices count as EUR, and so do the results and --switch-cost",
    ]);
    expect(notesOf("Prices in US$", "hour,power,mining", "2026-08-17 06:00,1,2")).to.deep.equal([]);
    expect(() => notesOf("hour,power,compute,Unit", "2026-08-17 06:00,1,$2,HUF")).to.throw("are in HUF, USD");
  });

  it("must be the dollar in a simulation's rents", () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-rents-"));
    try {
      writeFileSync(join(folder, "a.csv"), "date,gpu,median,ccy\n2026-08-17,h100-sxm,3,EUR");
      expect(() => readRents(join(folder, "a.csv"))).to.throw('a.csv:2: the column ccy has "EUR"');
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
