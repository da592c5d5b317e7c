import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { buildApp } from "../../../server/api/app.ts";
import type { Alert } from "../../../server/schemas/registry.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";

const monitor = { lenders: [{ address: `0x${"1".repeat(40)}`, name: "A lender" }] };
const NOTHING = {
  sinceAt: null,
  deadlineAt: null,
  operator: null,
  nodeId: null,
  disputeId: null,
  epoch: null,
  assets: null,
  level: null,
};
const ALERTS = (["BondShort", "MissingNode"] as const).map((kind): Alert => ({
  ...NOTHING,
  alertId: kind,
  kind,
  severity: "warning",
  lotId: "1",
}));

describe("the API of a monitor", function () {
  this.timeout(120_000);

  it("names the lenders, marks every page, and asks for no performance deposit", async () => {
    const portalDir = mkdtempSync(join(tmpdir(), "rackbond-portal-"));
    writeFileSync(join(portalDir, "index.html"), '<html lang="en"></html>');
    const sources = { ...sampleSources(), alerts: () => Promise.resolve(ALERTS) };
    const app = await buildApp({ config: testConfig({ portalDir }), sources, monitor });
    try {
      expect((await app.inject("/v1/chain")).json()).to.deep.include({ monitor });
      for (const url of ["/", "/trade", "/index.html"])
        expect((await app.inject({ url, headers: { accept: "text/html" } })).body).to.contain("<html data-monitor ");
      expect((await app.inject("/v1/alerts")).json()).to.deep.include({ items: ALERTS.slice(1) });
    } finally {
      await app.close();
      rmSync(portalDir, { recursive: true });
    }
  });
});
