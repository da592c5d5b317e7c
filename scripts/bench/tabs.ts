import { cpSync, existsSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium, type Browser, type Page } from "playwright-core";

import { openClosing, type Closing } from "../../server/base/closing.ts";
import { until } from "../../server/base/until.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import type { Job } from "../../world/job.ts";
import { launch } from "../../world/launch.ts";
import { signIn } from "../compat/answers.ts";
import { buildOf } from "../compat/older.ts";
import { ROOT } from "../packages/files.ts";
import { startProvider, type Provider } from "../rehearse/provider.ts";
import { databaseOf, inSystem } from "./api.ts";
import type { BenchOptions } from "./command.ts";
import { type Row, rowOf } from "./rows.ts";
import { roundsOf, timeOf, type Visit } from "./visits.ts";

// Measures the portal in Chromium: how soon three pages have their figures, and what five idle pages cost the node. A
// build's `rackbond api` serves them from the system's database, and reaches its chain through a provider with
// Multicall3. Another version is measured in the same way. Their visits take turns, because a machine's speed varies.

/** The shortest polling interval that the guide advises. Each look finds a new block without events. */
const POLL_SEC = 5;
/** Idle tabs ask once in so long a turn of the clock, and a tab is idle after as long without input. */
const TURN_MS = 120_000;
/** By then the timers that a tab had set while it was in use have fired. */
const SETTLE_MS = 35_000;
const DAY_MS = 86_400_000;
const VISIT_COUNT = 3;
const MAX_DAY_CALLS = 25_000;
/** For the first page; the others must be no slower than in the other version. */
const SHARE_OF_OLDER = 0.6;
const MAX_VISIT_MS = 3_000;

type Log = (line: string) => void;
type Figure = Pick<Row, "name" | "unit" | "value" | "target"> & { readonly share?: number };

interface Served {
  readonly build: string;
  readonly job: Job;
  readonly node: Provider;
  /** Opens a tab of a new browser, by default without an account. */
  newTab(hasAccount?: boolean): Promise<Page>;
  /** Makes a block, and waits until the API has it. */
  newBlock(): Promise<void>;
}

export async function tabsRows(
  log: Log,
  data: string | undefined,
  { beside }: Pick<BenchOptions, "beside">,
): Promise<Row[]> {
  const other = beside && (existsSync(join(beside, "web/dist")) ? resolve(beside) : buildOf(beside));
  return await inSystem(data, async (job, folder) => {
    const closing = openClosing();
    const measure = async () => {
      const builds = [await serve(ROOT, job, folder, closing)];
      if (other !== undefined) builds.push(await serve(other, job, folder, closing));
      const figures = await visitFigures(builds, log);
      for (const [place, served] of builds.entries()) figures[place]!.push(await idleFigure(served, log));
      return figures;
    };
    const [own = [], others = []] = await measure().finally(() => closing.close());
    return own.map(({ share, ...figure }, place) => {
      const value = others[place]?.value;
      if (value === undefined) return rowOf(figure);
      const target = share === undefined ? figure.target : Math.round(share * value);
      return rowOf({ ...figure, peer: { name: beside!, value }, target });
    });
  });
}

async function serve(build: string, job: Job, folder: string, closing: Closing): Promise<Served> {
  const node = await startProvider({ url: job.chainUrl });
  closing.add(() => node.close());
  // The system holds the lock on its own folder.
  const data = join(folder, `tabs-${basename(build)}`);
  cpSync(join(folder, "files"), join(data, "files"), { recursive: true });
  const variables = {
    RACKBOND_DEPLOYMENT: job.deploymentFile,
    RACKBOND_RPC_URL: node.url,
    RACKBOND_DATA: data,
    DATABASE_URL: databaseOf(folder).url,
    RACKBOND_POLL_SEC: String(POLL_SEC),
    RACKBOND_REQUESTS_PER_MINUTE: "1000000",
  };
  const api = launch([process.execPath, "packages/rackbond/program.ts", "api"], { folder: build, variables });
  closing.add(() => api.stop());
  const url = await api.ready();
  const browser: Browser = await chromium.launch({
    executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium",
    args: ["--no-sandbox", "--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
  });
  closing.add(() => browser.close());
  const investor = job.world.cast.investors[0]!;
  const [name = "", value = ""] = (await signIn(url, investor)).split("=");
  return {
    build,
    job,
    node,
    async newTab(hasAccount = false) {
      const page = await browser.newPage({
        baseURL: url,
        locale: "en-US",
        reducedMotion: "reduce",
        viewport: { width: 1440, height: 900 },
      });
      if (hasAccount) {
        await page.context().addCookies([{ name, value, url }]);
        await page.addInitScript(`localStorage.setItem("rackbond.wallet", "${investor.address}")`);
      }
      return page;
    },
    async newBlock() {
      await job.provider.send("evm_mine", []);
      const newest = String(Number(await job.provider.send("eth_blockNumber", [])));
      const isRead = async () => (await timedFetch(`${url}/v1/models`)).headers.get("x-block-number") === newest;
      await until(isRead, "the newest block in the API");
    },
  };
}

/** Each visit follows a new block, so that the API has kept no answer. The first one warms the server up. */
async function visitFigures(builds: readonly Served[], log: Log): Promise<Figure[][]> {
  const visits: Visit[] = [
    { name: "the first page", path: "/", part: ".home-offers" },
    { name: "a facility", path: facilityPathOf(builds[0]!), part: "main" },
    { name: "the portfolio", path: "/portfolio", part: "main" },
  ];
  const figures = builds.map((): Figure[] => []);
  for (const visit of visits) {
    const inEach = async <T>(measure: (page: Page, visit: Visit) => Promise<T>) => {
      const results: T[] = [];
      for (const served of builds) {
        await served.newBlock();
        const page = await served.newTab(visit.path === "/portfolio");
        results.push(await measure(page, visit).finally(() => page.close()));
      }
      return results;
    };
    const asked = await inEach(roundsOf);
    const turns: number[][] = [];
    while (turns.length < VISIT_COUNT) turns.push(await inEach(timeOf));
    for (const [place, { rounds, repeated }] of asked.entries()) {
      const times = turns.map((turn) => turn[place]!);
      log(`${visit.name} of ${builds[place]!.build}: ${times.join(", ")} ms`);
      for (const [index, round] of rounds.entries()) log(`  round ${index + 1}: ${shortened(round)}`);
      if (repeated.length > 0) log(`  again: ${shortened(repeated)}`);
      const [name, isFirst] = [`tabs, ${visit.name}`, visit.path === "/"];
      const medianMs = times.sort((one, other) => one - other)[(VISIT_COUNT - 1) / 2]!;
      figures[place]!.push(
        {
          name: `${name} has its figures after`,
          unit: "ms",
          value: medianMs,
          target: MAX_VISIT_MS,
          share: isFirst ? SHARE_OF_OLDER : 1,
        },
        { name: `${name} asks in`, unit: "rounds", value: rounds.length, target: isFirst ? 2 : 3 },
        { name: `${name} asks twice`, unit: "requests", value: repeated.length, target: 0 },
      );
    }
  }
  return figures;
}

/** Counts one turn of the clock, beginning in its middle, and extrapolates a day. */
async function idleFigure(served: Served, log: Log): Promise<Figure> {
  const { job, node } = served;
  const [facility, market] = [facilityPathOf(served), job.world.deployment.facilities[0]!.markets[0]!];
  const paths = ["/", facility, "/markets", `/markets/${market.id}`, `${facility}?tranche=0#orders`];
  const pages: Page[] = [];
  let answers: { path: string; block: string }[] = [];
  for (const path of paths) {
    const page = await served.newTab();
    pages.push(page);
    page.on("response", (response) => {
      const block = response.headers()["x-block-number"];
      if (block !== undefined) answers.push({ path, block });
    });
    await page.goto(path);
    await page.locator("main .figure, main td").first().waitFor({ timeout: TURN_MS });
    // The tab's clock jumps by one turn, so that it is idle at once.
    await page.evaluate(`{ const { now } = Date; Date.now = () => now() + ${TURN_MS}; }`);
  }
  const timer = setInterval(() => void job.provider.send("evm_mine", []).catch(() => undefined), 1000 * POLL_SEC);
  try {
    await sleep(SETTLE_MS);
    while (Math.abs((Date.now() % TURN_MS) - TURN_MS / 2) > TURN_MS / 3) await sleep(1000);
    node.calls.length = 0;
    answers = [];
    await sleep(TURN_MS);
  } finally {
    clearInterval(timer);
    await Promise.all(pages.map((page) => page.close()));
  }
  for (const path of paths) {
    const blocks = answers.filter((answer) => answer.path === path).map(({ block }) => block);
    if (blocks.length === 0) throw new Error(`${path} asked nothing in two minutes, so its figures grow old`);
    log(`  ${shortened([path])}: ${blocks.length} answers, of the blocks ${[...new Set(blocks)].join(", ")}`);
  }
  const counts = Map.groupBy(node.calls, ({ method }) => method);
  const ofDay = (method: string) => ((counts.get(method)?.length ?? 0) * DAY_MS) / TURN_MS;
  log(`a day with five idle pages: ${[...counts.keys()].map((method) => `${ofDay(method)} ${method}`).join(", ")}`);
  return { name: "tabs, five idle pages in a day", unit: "eth_calls", value: ofDay("eth_call"), target: MAX_DAY_CALLS };
}

function facilityPathOf({ job }: Served): string {
  return `/facilities/${job.world.deployment.facilities[0]!.address}`;
}

function shortened(paths: readonly string[]): string {
  return paths
    .join(" ")
    .replaceAll("/v1", "")
    .replaceAll(/(0x\w{4})\w+/g, "$1");
}
