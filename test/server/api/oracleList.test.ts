import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import { buildApp } from "../../../server/api/app.ts";
import { loadConfig } from "../../../server/base/config.ts";
import type { OracleList } from "../../../server/schemas/oracles.ts";
import { cardOf } from "../cli/cards/signed.ts";
import { sampleSources } from "./sample.ts";

describe("GET /v1/oracles", () => {
  it("follows the file, serves only signed fields, and says if there is no list", async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-oracle-list-"));
    const config = loadConfig({}, { logLevel: "silent", deploymentFile: join(folder, "deployment.json") });
    const sources = sampleSources();
    const app = await buildApp({ config, sources, isOracle: true });
    const answerTo = async (text?: string) => {
      if (text !== undefined) writeFileSync(join(folder, "oracles.json"), text);
      return (await app.inject("/v1/oracles")).json<OracleList>();
    };
    try {
      expect(await answerTo()).to.deep.equal({
        cards: null,
        reason: "this server has no oracles.json beside its deployment file",
      });
      const card = await cardOf(new Wallet(id("a")), "a", { chainId: sources.chainId() });
      const cards = [
        { ...card, logo: "unsigned" },
        { ...card, url: "https://thief.example", issuedAt: card.issuedAt + 1 },
      ];
      expect(await answerTo(JSON.stringify({ cards, note: "new" }))).to.deep.equal({ cards: [card], reason: null });
      expect(await answerTo("{")).to.deep.equal({ cards: null, reason: "this server cannot read its oracles.json" });
    } finally {
      await app.close();
      rmSync(folder, { recursive: true });
    }
  });
});
