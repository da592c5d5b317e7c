import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium, type Browser, type BrowserContext, type Page } from "playwright-core";
import type { Wallet } from "ethers";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { gpuModel } from "../../world/catalogue.ts";
import { generateHost, type Exporter } from "../../world/exporter.ts";
import { nodeKeyOf } from "../../world/cast.ts";
import { startJob, type Job } from "../../world/job.ts";
import { startAgentHost, type AgentHost } from "../../server/agent/host.ts";
import { signReading } from "../../server/attestation/nodekey.ts";
import type { DemoRole } from "../../server/schemas/demo.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import type { Habits, TestWallet } from "../web/testWallet.ts";
import { copyMonth, optionsIn } from "../worlds/month.ts";
import { injectWallet } from "./wallet.ts";

// The running system with its demo, a month behind it, and a real browser in front. One for each file.

export const SEED = "1";
export const CHROMIUM = process.env["CHROMIUM"] ?? "/usr/bin/chromium";
/** Chromium resolves no name, so its own services cannot reach anything either. */
const ONLY_LOOPBACK = "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost";
const HOUR_SEC = 3600;
const SHOWN_MS = scaledMs(120_000);
const CHALLENGE_HOURS = 25;
const HOST_GPUS = 8;
/** Generated hosts of the main job end before this index. */
const FIRST_NEW_HOST = 100;

/** Somebody at a screen. */
export interface Visitor {
  readonly context: BrowserContext;
  readonly page: Page;
  /** Undefined for who only reads. */
  readonly wallet: TestWallet | undefined;
  /** What the page complained about: errors thrown, and requests that failed. */
  readonly complaints: string[];
}

/** Somebody who came without a wallet, and got the demo's. */
export interface Newcomer extends Visitor {
  readonly account: string;
}

/** A host that the main job knows nothing of, before and after it is registered. */
export interface NewHost {
  readonly exporter: Exporter;
  /** Rows of the operator's list, without the header: uuid,hostname,node_point. */
  readonly rows: string[];
}

export interface Stage {
  readonly job: Job;
  readonly url: string;
  /** The main job's data folder. */
  readonly folder: string;
  /** Takes subscriptions. */
  readonly raising: string;
  /** The one that has paid. */
  readonly performing: string;
  /** Takes lots: its sponsor draws on those that are offered to it. */
  readonly funding: string;
  /** The simulated lessee that signs drafts. */
  readonly lessee: string;
  /** The lot that waits for a visiting auditor. */
  waitingLot(): Promise<string>;
  /** Lets the simulated auditor, lessees and sponsor do what is open. */
  answer(): Promise<void>;
  /** A fresh browser without a wallet chooses a role, and goes back from its first page to the page with its steps. */
  tryAs(role: DemoRole, options?: Omit<VisitOptions, "wallet">): Promise<Newcomer>;
  /** Downloads a file from the visitor's steps, and returns its path. */
  download(visitor: Visitor, link: RegExp): Promise<string>;
  newHost(place: number): NewHost;
  /** Runs a registered host's agent from now on. */
  plugIn(host: NewHost): Promise<void>;
  passHours(count: number): Promise<void>;
  /** Until what is reported now is final. */
  passChallenge(): Promise<void>;
  visit(path: string, options?: VisitOptions): Promise<Visitor>;
}

export interface VisitOptions {
  readonly wallet?: Wallet;
  /** The only chain that the wallet knows at first, if that is not the local one. */
  readonly walletChainId?: number;
  readonly habits?: Habits;
  readonly width?: number;
  readonly height?: number;
  readonly scheme?: "light" | "dark";
  readonly locale?: "en-US" | "ja-JP" | "de-DE";
  readonly timeZone?: string;
}

let started: Promise<Stage> | undefined;
const closing: (() => Promise<void> | void)[] = [];

/** The stage, started by who asks first. */
export function theStage(): Promise<Stage> {
  started ??= startStage(true);
  return started;
}

// The run takes long, and Mocha gives the reasons of failures only at its end.
afterEach(function () {
  const error = this.currentTest?.err;
  if (error !== undefined)
    process.stderr.write(`${error.stack}\n${"actual" in error ? `actual: ${String(error.actual)}\n` : ""}`);
});

after(async function () {
  for (const close of closing.splice(0).reverse()) await close();
});

/** Starts a stage, which is closed after the last test. Without a month it is ready in seconds. */
export async function startStage(hasMonth: boolean): Promise<Stage> {
  process.env["RACKBOND_REQUESTS_PER_MINUTE"] = "1000000"; // a hundred visitors from one address
  const folder = mkdtempSync(join(tmpdir(), "rackbond-e2e-"));
  closing.push(() => rmSync(folder, { recursive: true, force: true }));
  // A folder that `npm start -- --data` made saves the month; what is there is not touched.
  const given = process.env["E2E_DATA"];
  if (hasMonth) await copyMonth(folder, given);
  const job = await startJob(optionsIn(folder), () => undefined);
  closing.push(() => job.stop());
  const { demo } = job;
  if (demo === undefined) throw new Error(`${given} has no demo; make it with npm start -- --once --months 1 --demo`);
  job.stopHolders(); // from here on they act in their browsers
  await demo.answer();

  const { performing, raising, funding, lessee } = await demo.state();
  const browser = await launchBrowser();

  const agents: { exporter: Exporter; agent: AgentHost }[] = [];
  const handIn = async (epoch: bigint) => {
    for (const { exporter, agent } of agents) {
      for (const half of [1, 2]) {
        const at = Number(epoch) * HOUR_SEC + (half * HOUR_SEC) / 2;
        const text = exporter.scrape(at);
        if (text !== undefined)
          await agent.take(exporter.hostname, BigInt(at) * 1000n, text, exporter.wallEnergyMJ?.(at));
      }
      await deliver(job, await agent.closeEpoch(epoch));
    }
  };
  const passHours = async (count: number) => {
    for (let hour = 0; hour < count; hour++) await job.passHour(handIn);
    await job.program.follow();
  };

  return {
    job,
    url: job.program.apiUrl,
    folder,
    raising,
    performing,
    funding,
    lessee,
    waitingLot: async () => (await demo.state()).waitingLotId!,
    answer: () => demo.answer(),
    tryAs: async (role, options = {}) => await tryAs(await visit(browser, job, "/start", options), role),
    async download({ page }, link) {
      if (!page.url().endsWith("/start")) await page.goto("/start");
      const downloading = page.waitForEvent("download", { timeout: SHOWN_MS });
      await page.getByTestId("steps").getByRole("link", { name: link }).click({ timeout: SHOWN_MS });
      const download = await downloading;
      const file = join(mkdtempSync(join(folder, "download-")), download.suggestedFilename());
      await download.saveAs(file);
      return file;
    },
    newHost,
    async plugIn(host) {
      const agent = await agentOf(job, host, join(folder, `agent-${host.exporter.hostname}`));
      closing.push(() => agent.close());
      agents.push({ exporter: host.exporter, agent });
      const startAt = Number(job.program.nextEpoch()) * HOUR_SEC;
      const text = host.exporter.scrape(startAt);
      if (text !== undefined) await agent.take(host.exporter.hostname, BigInt(startAt) * 1000n, text);
    },
    passHours,
    passChallenge: () => passHours(CHALLENGE_HOURS),
    visit: (path, options = {}) => visit(browser, job, path, options),
  };
}

/** Starts a browser, which is closed after the last test. */
export async function launchBrowser(): Promise<Browser> {
  const browser = await chromium.launch({
    timeout: scaledMs(180_000),
    executablePath: CHROMIUM,
    args: ["--no-sandbox", "--disable-dev-shm-usage", "--force-color-profile=srgb", ONLY_LOOPBACK],
  });
  closing.push(() => browser.close());
  return browser;
}

function newHost(place: number): NewHost {
  const model = gpuModel("H100");
  const exporter = generateHost({
    seed: SEED,
    hostIndex: FIRST_NEW_HOST + place,
    gpuCount: HOST_GPUS,
    startAt: Date.UTC(2026, 0, 1) / 1000,
    modelName: model.name,
    tdpW: model.tdpW,
  });
  const { x, y } = nodeKeyOf(SEED, exporter.hostname);
  const rows = exporter.gpus.map(
    ({ uuid }, index) => `${uuid},${exporter.hostname},${index === 0 ? `${x}${y.slice(2)}` : ""}`,
  );
  return { exporter, rows };
}

/** The agent of a host, with its places as the registry has them. */
async function agentOf(job: Job, { exporter }: NewHost, folder: string): Promise<AgentHost> {
  const { deployment } = job.world;
  const { registry } = job.program.contracts;
  const { key, x, y } = nodeKeyOf(SEED, exporter.hostname);
  const points = await registry.queryFilter(registry.filters.NodeRegistered());
  const nodeId = points.find(({ args }) => args.publicX === x && args.publicY === y)?.args.nodeId;
  if (nodeId === undefined) throw new Error(`${exporter.hostname}: its node key is not registered`);
  const lots = await registry.queryFilter(registry.filters.LotRegistered());
  const lotId = lots.at(-1)!.args.lotId;
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  return startAgentHost({
    folder,
    domain,
    nodes: [
      {
        hostname: exporter.hostname,
        nodeId,
        lotId,
        allocation: "pod",
        maxGapSec: 2 * HOUR_SEC,
        deviceIndex: new Map(exporter.gpus.map(({ uuid }, index) => [uuid, index])),
        sign: (hash) => Promise.resolve(signReading(key, hash)),
      },
    ],
  });
}

/** Hands readings to the API, as an agent elsewhere does. */
async function deliver(job: Job, readings: Awaited<ReturnType<AgentHost["closeEpoch"]>>): Promise<void> {
  if (readings.length === 0) return;
  const response = await fetch(`${job.program.apiUrl}/v1/readings/batch`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(readings),
  });
  const answer = (await response.json()) as { results?: { outcome: string; detail?: string }[] };
  const refused = answer.results?.find(({ outcome }) => outcome === "refused");
  if (!response.ok || refused !== undefined)
    throw new Error(`readings were refused: ${JSON.stringify(refused ?? answer)}`);
}

export async function tryAs(visitor: Visitor, role: DemoRole): Promise<Newcomer> {
  const { page } = visitor;
  if (!page.url().endsWith("/start")) await page.goto("/start");
  await page.getByTestId(`try-${role}`).click({ timeout: SHOWN_MS });
  await page.waitForURL(({ pathname }) => pathname !== "/start", { timeout: SHOWN_MS });
  await page.goBack();
  const account = await page.getByTestId("steps").getAttribute("data-account", { timeout: SHOWN_MS });
  return { ...visitor, account: account! };
}

async function visit(browser: Browser, job: Job, path: string, options: VisitOptions): Promise<Visitor> {
  const { width = 1440, height = 900, scheme = "light", locale = "en-US" } = options;
  const context = await browser.newContext({
    viewport: { width, height },
    colorScheme: scheme,
    locale,
    timezoneId: options.timeZone ?? "UTC",
    reducedMotion: "reduce",
    baseURL: job.program.apiUrl,
    acceptDownloads: true,
  });
  context.setDefaultTimeout(SHOWN_MS);
  const habits = { ...options.habits, otherChainId: options.walletChainId };
  const wallet = options.wallet && (await injectWallet(context, options.wallet, job.chainUrl, habits));
  const page = await context.newPage();
  const complaints: string[] = [];
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("requestfailed", (request) => {
    const why = request.failure()?.errorText ?? "";
    if (why !== "net::ERR_ABORTED") complaints.push(`${request.url()}: ${why}`);
  });
  page.on("request", (request) => {
    if (!request.url().startsWith(job.program.apiUrl) && !/^(?:data|blob):/.test(request.url()))
      complaints.push(`asked elsewhere: ${request.url()}`);
  });
  page.on("response", (response) => {
    if (response.status() >= 500) complaints.push(`${response.url()}: ${response.status()}`);
  });
  await page.goto(path);
  return { context, page, wallet, complaints };
}
