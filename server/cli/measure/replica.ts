import { once } from "node:events";

import { buildIntakeApp } from "../../api/app.ts";
import { listen } from "../../api/listen.ts";
import { loadConfig } from "../../base/config.ts";
import { openVerifierPool } from "../../ingest/verifierPool.ts";
import { openStore } from "../../store/store.ts";
import { ingestOf, readFleet } from "./madeFleet.ts";

// The server of `rackbond intake`, with a roster from a file instead of a chain. It ends with its parent.

process.on("disconnect", () => process.kill(process.pid));
const [{ folder, databaseUrl, threads }] = (await once(process, "message")) as [
  { folder: string; databaseUrl: string; threads: number },
];
const store = await openStore({ dataDir: folder, databaseUrl });
const ingest = ingestOf(readFleet(folder).roster, store, openVerifierPool(threads));
const config = loadConfig({}, { proxyCount: "1", logLevel: "warn" });
const app = await buildIntakeApp(config, ingest, () => store.db.query("select 1"));
process.send!(await listen(app, "127.0.0.1", 0));
