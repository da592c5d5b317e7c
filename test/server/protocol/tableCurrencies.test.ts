import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { readPrices } from "../../../server/model/power/prices.ts";
import type { Host } from "../../../server/monitor/folder.ts";
import { entriesIn } from "../../../server/monitor/hostList.ts";
import { readRents } from "../../../simulate/spot/rents.ts";

const bytesOf = (...rows: string[]) => Buffer.from(rows.join("\n"));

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

  it("is that of a table of power prices, which must have only one", () => {
    const notesOf = (...rows: string[]) => {
      const notes: string[] = [];
      readPrices(bytesOf(...rows), 8, (text) => notes.push(text));
      return notes;
    };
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
