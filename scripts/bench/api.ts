import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { execFileSync } from "node:child_process";

import { openApart } from "../../server/base/apart.ts";
import { SETTINGS } from "../../server/base/settings.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import { startJob, type Job } from "../../world/job.ts";
import { signIn } from "../compat/answers.ts";
import type { Cookies, Load, LoadJobs } from "./loadThread.ts";
import { type Row, rowOf } from "./rows.ts";

// Measures the API of a running system at a fixed rate over all its public read routes and an investor's portfolio, while new blocks arrive. Each
// block makes all kept responses stale; a request that would have to wait for a new one gets the response of the block
// before (RACKBOND_STALE_MS). The routes that answer JSON get the whole rate. Other connections download the papers
// meanwhile, each as often as a JSON route is asked. The clients run in threads of their own, on the same machine.

const REQUESTS_A_SECOND = 500;
const DURATION_SEC = 30;
const CONNECTION_COUNT = 25;
/** Ethereum's block time. */
const BLOCK_EVERY_MS = 12_000;
const STALE_MS = "2000";

const ATTEMPTS = 40;
const SLOWEST_COUNT = 8;
const PAPER = /\.(pdf|zip|xlsx|csv|ics)$/;
const LIMITED =
  "limited on purpose, for each address and minute: 12 newly made files of each form of /v1/facilities/{address}/papers " +
  "and /v1/collateral, and 120 newly made prices of /v1/lots/{lotId}/financing/{address}";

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
    while (job.paymentCount() < 1) await job.passInBulk(Infinity);
    await job.program.follow();
    return await work(job, folder);
  } finally {
    await job?.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The process and the URL of the database of a system that runs in this folder. */
export function databaseOf(folder: string): { pid: number; url: string } {
  const [pid, , , port] = readFileSync(join(folder, "postgres/postmaster.pid"), "utf8").split("\n");
  const password = encodeURIComponent(readFileSync(join(folder, "postgres.password"), "utf8").trim());
  return { pid: Number(pid), url: `postgres://rackbond:${password}@127.0.0.1:${port!}/postgres?sslmode=disable` };
}

async function measured({ program, provider, world }: Job, log: Log): Promise<Row[]> {
  const url = program.apiUrl;
  const investor = world.cast.investors[0]!;
  const portfolio = `/v1/accounts/${investor.address}/portfolio`;
  const cookies = { [portfolio]: await signIn(url, investor) };
  const paths = [...(await readPaths(url, log, undefined, idsIn(world))), portfolio];
  const [papers, routes] = [paths.filter((path) => PAPER.test(path)), paths.filter((path) => !PAPER.test(path))];
  const paperRate = Math.ceil((REQUESTS_A_SECOND * papers.length) / routes.length);
  log(
    `${routes.length} JSON routes at ${REQUESTS_A_SECOND} requests a second and ${papers.length} papers at ${paperRate}, ` +
      `for ${DURATION_SEC} s on ${cpus().length} cores`,
  );
  log(LIMITED);
  const [ask, download] = [clientsOf(url, routes, REQUESTS_A_SECOND, cookies), clientsOf(url, papers, paperRate)];
  const run = (durationSec: number) => Promise.all([ask(durationSec), download(durationSec)]);
  await run(2); // warms up: no code is compiled yet
  const timer = setInterval(() => void provider.send("evm_mine", []).catch(() => undefined), BLOCK_EVERY_MS);
  const [json, files] = await run(DURATION_SEC).finally(() => clearInterval(timer));
  logLoad("JSON routes", json, log);
  logLoad("papers", files, log);

  log("papers without other load, after a new block:");
  for (const path of papers) {
    await provider.send("evm_mine", []);
    await program.follow();
    log(`  first ${await downloadMs(url + path)} ms, repeated ${await downloadMs(url + path)} ms: ${path}`);
  }
  const none = { unit: "requests", target: 0 };
  return [
    rowOf({ name: "api, p99 of the JSON routes at 500 a second", unit: "ms", value: json.latency.p99, target: 50 }),
    rowOf({ name: "api, the same without the portfolio", unit: "ms", value: json.publicP99Ms, target: 50 }),
    rowOf({
      name: "api, the slowest of those requests",
      unit: "ms",
      value: json.latency.max,
      target: Number(STALE_MS),
    }),
    rowOf({
      name: "api, requests answered a second",
      unit: "requests",
      value: json.answeredPerSec,
      target: REQUESTS_A_SECOND * 0.98,
      isLeast: true,
    }),
    rowOf({ ...none, name: "api, requests that were not answered", value: json.unansweredCount }),
    rowOf({ ...none, name: "api, papers that were not delivered", value: files.unansweredCount }),
  ];
}

/** The facility that has paid. The API's first one may still be raising, and so have no payout to ask about. */
export const idsIn = ({ deployment }: Job["world"]) => ({ address: deployment.facilities[0]!.address });

/** Clients that keep their thread from the warm-up on. A new thread would count its own start as the server's latency. */
function clientsOf(
  url: string,
  paths: string[],
  overallRate: number,
  cookies: Cookies = {},
): (duration: number) => Promise<Load> {
  const thread = openApart<LoadJobs>(new URL("./loadThread.ts", import.meta.url));
  return (duration) =>
    thread.run("load", { url, connections: CONNECTION_COUNT, overallRate, duration }, paths, cookies);
}

function logLoad(name: string, { latency, routes, timeoutCount }: Load, log: Log): void {
  log(`${name}: p50 ${latency.p50} ms, p99 ${latency.p99} ms, p99.9 ${latency.p99_9} ms, most ${latency.max} ms`);
  for (const { path, medianMs, mostMs } of routes.toSorted((a, b) => b.mostMs - a.mostMs).slice(0, SLOWEST_COUNT))
    log(`  most ${mostMs} ms, median ${medianMs} ms: ${path}`);
  for (const { path, refusals } of routes)
    for (const [status, count] of refusals) log(`  ${count} refused with status ${status}: ${path}`);
  if (timeoutCount > 0) log(`  ${timeoutCount} timed out`);
}

async function downloadMs(url: string): Promise<number> {
  const startMs = performance.now();
  const answer = await timedFetch(url);
  if (!answer.ok) throw new Error(`${url} answers ${answer.status}: ${await answer.text()}`);
  await answer.arrayBuffer();
  return Math.round(performance.now() - startMs);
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
