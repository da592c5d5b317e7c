import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { openWire } from "../../../scripts/chaos/wire.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { startPostgres } from "../../../server/store/postgres.ts";
import { openStore } from "../../../server/store/store.ts";
import { until } from "../../../world/until.ts";

// A connection that a router has forgotten is neither answered nor closed. In a chaos run, three of four oracles hung
// on such connections.

describe("finding: half-open connections", () => {
  it("a query to a silent database fails in time, and the next one takes another connection", async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-test-"));
    const server = await startPostgres({ dataDir: folder });
    const wire = await openWire({ port: server.port });
    const { user, password, database } = server;
    const databaseUrl = `postgres://${user}:${password}@127.0.0.1:${wire.port}/${database}`;
    await (await openStore({ dataDir: folder, databaseUrl })).close(); // migrates without the short limit
    const store = await openStore({ dataDir: folder, databaseUrl, statementTimeoutMs: scaledMs(500) });
    try {
      wire.set("silent");
      let failed: unknown;
      store.transaction((tx) => tx.query("select 1")).catch((error: unknown) => (failed = error));
      await until(() => failed, "the query's failure", { limitMs: 10_000 });
      expect(String(failed)).to.contain("timeout");
      wire.set("open");
      await store.ping();
    } finally {
      await store.close();
      await wire.close();
      await server.stop();
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
