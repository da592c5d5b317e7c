import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { ZeroAddress } from "ethers";

import { buildApp } from "../../../server/api/app.ts";
import { openDocumentTurns } from "../../../server/api/papers/documentTurns.ts";
import { runHere } from "../../worlds/commands.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";

describe("the queue of documents", function () {
  this.timeout(120_000);

  it("serves a second client next, however much the first has asked for", async () => {
    const inTurn = openDocumentTurns();
    const served: string[] = [];
    const ask = (client: string) => inTurn(client, () => Promise.resolve(served.push(client)));
    await Promise.allSettled([...Array.from({ length: 40 }, () => ask("a")), ask("b")]);
    expect(served.join("")).to.equal("abaaaaaaa");
  });

  it("lets `lessee invoices --out` wait while it is full", async () => {
    const sample = sampleSources();
    const refused = Promise.withResolvers<undefined>();
    const sources = sampleSources({
      async numberedInvoices(page, filter) {
        if (filter.lessee === undefined) await refused.promise;
        return await sample.numberedInvoices(page, filter);
      },
    });
    const write = (line: string) => line.includes("Document_Busy") && refused.resolve(undefined);
    const app = await buildApp({ config: testConfig({ logLevel: "info" }), sources, logTo: { write } });
    const folder = mkdtempSync(join(tmpdir(), "rackbond-invoices-"));
    try {
      const others = Promise.all(Array.from({ length: 8 }, (_, at) => app.inject(`/v1/invoices.csv?lease=${at + 1}`)));
      const url = await app.listen({ host: "127.0.0.1", port: 0 });
      const lessee = ZeroAddress.replace(/0$/, "1");
      const run = await runHere(folder, {}, ["lessee", "invoices", "--api", url, "--lessee", lessee, "--out", folder]);
      expect(run.code, run.said).to.equal(0);
      await others;
      expect(readdirSync(folder).join()).to.include(".pdf").and.include("invoices.csv");
    } finally {
      await app.close();
      rmSync(folder, { recursive: true });
    }
  });
});
