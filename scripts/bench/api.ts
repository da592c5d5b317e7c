import { mkdtempSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { execFileSync } from "node:child_process";
import autocannon from "autocannon";

import { SETTINGS } from "../../server/base/settings.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import { startJob, type Job } from "../../world/job.ts";
import { type Row, rowOf } from "./rows.ts";

// Measures the API of a running system at a fixed rate over all its public read routes, while new blocks arrive. Each
// block makes all kept responses stale; a request that would have to wait for a new one gets the response of the block
// before (RACKBOND_STALE_MS). The clients run in a thread of their own, on the same machine.

const REQUESTS_A_SECOND = 500;
const DURATION_SEC = 30;
const CONNECTION_COUNT = 25;
/** Ethereum's block time. */
const BLOCK_EVERY_MS = 12_000;
const STALE_MS = "2000";
/** How many hours are simulated first if no data folder is given. */
const HOURS = 24;

const ATTEMPTS = 40;

type Log = (line: string) => void;

export async function apiRows(log: Log, data: string | undefined): Promise<Row[]> {
  process.env[SETTINGS.staleMs.env] = STALE_MS;
  return await inSystem(data, (job) => measured(job, log));
}

/**
 * Runs a system for `work`, and removes it afterwards. `data`: a folder of `npm start -- --once --months 1 --data
 * FOLDER`; a copy of it is used.
 */
export async function inSystem<T>(
  data: string | undefined,
  work: (job: Job, folder: string) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-bench-"));
  process.env[SETTINGS.requestsPerMinute.env] = "10000000"; // all requests come from one client
  let job: Job | undefined;
  try {
    if (data !== undefined) execFileSync("cp", ["--archive", `${data}/.`, folder]);
    job = await startJob(
      {
        once: true,
        months: 1,
        seed: "1",
        factor: 0,
        data: folder,
        port: 0,
        rpcPort: 0,
        chain: undefined,
        scrapeFiles: [],
        powerFiles: [],
        quantiles: undefined,
        rateCents: new Map(),
      },
      () => undefined,
    );
    for (let hour = 0; data === undefined && hour < HOURS; hour++) await job.passHour();
    await job.program.follow();
    return await work(job, folder);
  } finally {
    await job?.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function measured({ program, provider }: Job, log: Log): Promise<Row[]> {
  const paths = await readPaths(program.apiUrl, log);
  log(
    `${paths.length} read routes, ${REQUESTS_A_SECOND} requests a second for ${DURATION_SEC} s, ${cpus().length} cores`,
  );
  const run = (durationSec: number) =>
    autocannon({
      url: program.apiUrl,
      connections: CONNECTION_COUNT,
      overallRate: REQUESTS_A_SECOND,
      workers: 1,
      duration: durationSec,
      requests: paths.map((path) => ({ path, method: "GET" as const })),
    });
  await run(2); // warms up: no code is compiled yet
  const timer = setInterval(() => void provider.send("evm_mine", []).catch(() => undefined), BLOCK_EVERY_MS);
  try {
    const { latency, requests, non2xx, errors, timeouts } = await run(DURATION_SEC);
    log(`p50 ${latency.p50} ms, p99 ${latency.p99} ms, p99.9 ${latency.p99_9} ms, most ${latency.max} ms`);
    const refused = { name: "api, requests that were not answered", unit: "requests", target: 0 };
    return [
      rowOf({ name: "api, p99 of the read routes at 500 a second", unit: "ms", value: latency.p99, target: 50 }),
      rowOf({
        name: "api, requests answered a second",
        unit: "requests",
        value: requests.average,
        target: REQUESTS_A_SECOND * 0.98,
        isLeast: true,
      }),
      rowOf({ ...refused, value: non2xx + errors + timeouts }),
    ];
  } finally {
    clearInterval(timer);
  }
}

interface Page {
  readonly items: readonly Record<string, unknown>[];
}

/** A session: its cookie, and an account that it may ask about. */
export interface Visitor {
  readonly cookie: string;
  readonly account: string;
}

/**
 * Every read route in the OpenAPI description, with ids that exist; without a visitor only the public ones. Routes that
 * do not answer 200 are left out and logged. `ids` has values for more parameters of paths.
 */
export async function readPaths(
  url: string,
  log: Log,
  visitor?: Visitor,
  ids: Readonly<Record<string, string>> = {},
): Promise<string[]> {
  const headers = { cookie: visitor?.cookie ?? "" };
  const get = async (path: string): Promise<unknown> => {
    let answer = await timedFetch(url + path, { headers });
    for (let attempt = 0; answer.status === 503 && attempt < ATTEMPTS; attempt++) {
      await sleep(500); // the server has only just started
      answer = await timedFetch(url + path, { headers });
    }
    if (!answer.ok) throw new Error(`${path} answers ${answer.status}: ${await answer.text()}`);
    return await answer.json();
  };
  const { paths } = (await get("/openapi.json")) as { paths: Record<string, object> };
  const first = async (path: string, field: string) => String(((await get(path)) as Page).items[0]?.[field]);
  const epoch = await first("/v1/epochs", "epoch");
  const known: Readonly<Record<string, string>> = {
    epoch,
    address: await first("/v1/facilities", "address"),
    lotId: await first("/v1/lots", "lotId"),
    leaseId: await first("/v1/leases", "leaseId"),
    id: await first("/v1/markets", "id"),
    year: hourOf(epoch).slice(0, 4),
    month: hourOf(epoch).slice(0, 7),
    ...ids,
  };
  const query: Readonly<Record<string, string>> = {
    "/v1/lots/{lotId}/meters": `?from=${BigInt(epoch) - 24n}&to=${epoch}`,
    "/v1/facilities/{address}/telemetry": `?from=${BigInt(epoch) - 24n}&to=${epoch}`,
  };
  const found: string[] = [];
  for (const [pattern, methods] of Object.entries(paths)) {
    if (!("get" in methods) || !pattern.startsWith("/v1/") || pattern === "/v1/stream") continue;
    const ofAccount = pattern.replace("/accounts/{address}", `/accounts/${visitor?.account}`);
    const path = ofAccount.replaceAll(/\{(\w+)\}/g, (_, name: string) => known[name] ?? "0") + (query[pattern] ?? "");
    const { status } = await timedFetch(url + path, { headers });
    if (status === 200) found.push(path);
    else log(`${path} is not measured, because it answers with status ${status}`);
  }
  return found;
}

/** The first moment of an epoch, like 2026-01-31T23. */
function hourOf(epoch: string): string {
  return new Date(Number(epoch) * 3_600_000).toISOString().slice(0, 13);
}
