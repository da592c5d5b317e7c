import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";

// Measures one visit of a page in a browser that has not seen the portal yet.

export interface Visit {
  readonly name: string;
  readonly path: string;
  /** A selector of the part whose figures the visitor waits for. */
  readonly part: string;
}

const LIMIT_MS = 120_000;
const LOOK_MS = 20;
/** A page that has asked nothing for so long has made all requests of a round. */
const QUIET_MS = 1_000;
/** The stream repeats queries a second and a half after its first message. */
const REPEAT_MS = 4_000;
const isAnswer = ({ pathname }: URL) => pathname.startsWith("/v1/") && pathname !== "/v1/stream";

/** Runs in the page. The part has its figures when it shows one, and nothing in it is loading. */
const hasFigures = (part: string) =>
  `(document.querySelector("${part} .figure") !== null && document.querySelector("${part} [aria-busy=true]") === null)`;

/** The time from the start of the navigation until the part has its figures. */
export async function timeOf(page: Page, { path, part }: Visit): Promise<number> {
  await page.addInitScript(`window.shown = new Promise((resolve) =>
    setInterval(() => ${hasFigures(part)} && resolve(performance.now()), ${LOOK_MS}))`);
  await page.goto(path, { waitUntil: "commit" });
  const giveUp = `new Promise((_, fail) => setTimeout(fail, ${LIMIT_MS}, new Error("${path} shows no figures")))`;
  return Math.round(await page.evaluate<number>(`Promise.race([window.shown, ${giveUp}])`));
}

/**
 * The requests to the API until the part has its figures, by rounds, and the requests that were made twice. A round's
 * answers are held back until the page asks no more, so that the count does not depend on their speed.
 */
export async function roundsOf(page: Page, { path, part }: Visit): Promise<{ rounds: string[][]; repeated: string[] }> {
  const asked: string[] = [];
  let held: { path: string; pass: () => void }[] = [];
  let [isHolding, openCount, lastMs] = [true, 0, performance.now()];
  const note = (change: number) => () => ([openCount, lastMs] = [openCount + change, performance.now()]);
  page.on("request", note(1)).on("requestfinished", note(-1)).on("requestfailed", note(-1));
  await page.route(isAnswer, async (route) => {
    const { pathname, search } = new URL(route.request().url());
    if (route.request().method() === "GET") asked.push(pathname + search);
    if (isHolding) await new Promise<void>((pass) => held.push({ path: pathname + search, pass }));
    await route.continue();
  });
  const untilQuiet = async (quietMs: number) => {
    // The stream stays open.
    while (openCount > held.length + 1 || performance.now() - lastMs < quietMs) {
      await sleep(10 * LOOK_MS);
      await page.evaluate("new Promise(requestIdleCallback).then(() => null)");
    }
  };

  await page.goto(path);
  const rounds: string[][] = [];
  for (const untilMs = performance.now() + LIMIT_MS; isHolding;) {
    if (performance.now() > untilMs) throw new Error(`${path} shows no figures`);
    await untilQuiet(QUIET_MS);
    isHolding = !(await page.evaluate<boolean>(hasFigures(part)));
    if (isHolding && held.length > 0) rounds.push(held.map((one) => one.path));
    for (const { pass } of held) pass();
    [held, lastMs] = [[], performance.now()];
  }
  await untilQuiet(REPEAT_MS);
  return { rounds, repeated: asked.filter((one, place) => asked.indexOf(one) < place) };
}
