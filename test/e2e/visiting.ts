import type { Locator, Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import type { Visitor } from "./stage.ts";

// What every story does on a page.

const SHOWN_MS = scaledMs(60_000);
const LOOK_MS = 50;
const SENT_MS = scaledMs(120_000);
/** The button that begins an action, for one prompt, for several and for none. */
export const CONFIRM = /^(Confirm in the wallet|Start with step 1|Confirm)$/;

/** Connects the visitor's wallet by the page's own button, and signs in. */
export async function connect({ page }: Visitor): Promise<void> {
  await page.getByTestId("connect").click();
  await page.getByTestId("wallet").waitFor({ timeout: SHOWN_MS });
}

/** Waits until nothing on the page is loading. */
export async function settled(page: Page): Promise<void> {
  await page.locator("main h1").first().waitFor({ timeout: SHOWN_MS });
  // By locators: the portal's content policy lets nobody evaluate text.
  const busy = page.locator("[aria-busy=true]");
  for (let waitedMs = 0; (await busy.count()) > 0; waitedMs += LOOK_MS) {
    if (waitedMs > SHOWN_MS) throw new Error(`still loading: ${await busy.first().innerText()}`);
    await page.waitForTimeout(LOOK_MS);
  }
  await page.waitForTimeout(300);
}

/** Opens a page of the menu as a visitor does, at any width and in either language. Returns the number of clicks. */
export async function byMenu(page: Page, href: string): Promise<number> {
  await settled(page);
  const link = (to: string) => page.locator(`:is(header nav, [role=menu]) a[href="${to}"]:visible`).first();
  const [burger, more] = [page.getByTestId("burger"), page.getByTestId("more")];
  let clickCount = 0;
  const click = async (target: Locator) => {
    await target.click({ timeout: SHOWN_MS });
    clickCount++;
  };
  if (["/profile", "/multisig"].includes(href)) await click(page.getByTestId("wallet"));
  else if (await burger.isVisible()) {
    await click(burger);
    const fold = page.locator(`header details:not([open]):has(a[href="${href}"]) > summary`);
    if (await fold.isVisible()) await click(fold);
  } else if (!(await link(href).isVisible())) {
    // A role's pages lie below its first one, except the investor's and the auditor's. Some of them are under More.
    const below = /^\/(audit\/(reserves|access)|operator\/(compute|power))$/.test(href)
      ? href
      : `/${href.split("/")[1]!}`;
    const first = /^\/(portfolio|markets)$/.test(href) ? "/" : below.replace(/^\/audit$/, "/audit/waterfall");
    if (!(await link(first).isVisible())) await click(more);
    if (first !== href) await click(link(first));
  }
  await click(link(href));
  await settled(page);
  return clickCount;
}

/** Opens the fold with this title, if it is closed. */
export async function unfold(within: Page | Locator, title: string | RegExp = "Details"): Promise<void> {
  const summary = within.locator("summary", { hasText: title }).first();
  if ((await summary.locator("..").getAttribute("open")) === null) await summary.click();
}

/** Opens every fold of the page, also those inside others. */
export async function unfoldAll(page: Page): Promise<void> {
  const closed = page.locator("main details.fold:not([open]) > summary");
  while ((await closed.count()) > 0) {
    await page.evaluate("document.querySelectorAll('main details.fold').forEach((fold) => (fold.open = true))");
    await page.waitForTimeout(LOOK_MS);
    await settled(page);
  }
}

/** Runs in the page. Code may scroll sideways, and what is one pixel wide is there for screen readers. */
const CLIPPED = `(async () => {
  for (let frame = 0; frame < 3; frame++) {
    // A segment's mark slides when the window changes its size.
    for (const moving of document.getAnimations()) if (moving instanceof CSSTransition) moving.finish();
    await new Promise(requestAnimationFrame);
  }
  const { clientWidth, scrollWidth } = document.documentElement;
  const isClipped = (element) => {
    if (!element.checkVisibility({ visibilityProperty: true, opacityProperty: true })) return false;
    const { left, right, width } = element.getBoundingClientRect();
    if (width <= 1 || element.closest("pre")) return false;
    const isCut = element.scrollWidth > element.clientWidth + 1;
    if (isCut && element.matches("td, dd, .mantine-Button-label, .mantine-Badge-label")) return true;
    const frames = [{ left: 0, right: clientWidth }];
    for (let outer = element.parentElement; outer; outer = outer.parentElement)
      if (getComputedStyle(outer).overflowX !== "visible") frames.push(outer.getBoundingClientRect());
    if (frames.some((frame) => frame.width <= 1)) return false;
    return frames.some((frame) => left < frame.left - 1 || right > frame.right + 1);
  };
  const parts = "td, dd, h1, h2, p, a, button, input, select, textarea, canvas, svg, .figures, .figure, [class*=-label]";
  const found = [...document.querySelectorAll(":is(header, main, footer, [role=dialog]) :is(" + parts + ")")]
    .filter(isClipped)
    .map((element) => element.localName + ": " + element.textContent.slice(0, 40));
  return [...new Set(found), ...(scrollWidth > clientWidth ? ["the page scrolls sideways"] : [])];
})()`;

/** The figures, texts and controls that reach beyond a side of the window, or that their frame cuts off. */
export function clipped(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(CLIPPED);
}

/** Confirms the open dialog once its preview is there: the wallet signs what the page asks. */
export async function confirm(page: Page): Promise<void> {
  await page.getByRole("dialog").getByRole("button", { name: CONFIRM, disabled: false }).click({ timeout: SHOWN_MS });
}

/** Confirms the open dialog, waits until all of it is in its block, and closes it. */
export async function confirmAll(page: Page): Promise<void> {
  await confirm(page);
  await closeWhenDone(page);
}

/** Confirms a dialog that closes itself when it is done. */
export async function confirmClosing(page: Page): Promise<void> {
  await confirm(page);
  await page.getByRole("dialog").waitFor({ state: "detached", timeout: SENT_MS });
}

/** Waits until all steps of the open dialog are in their blocks, and closes it. */
export async function closeWhenDone(page: Page): Promise<void> {
  const dialog = page.getByRole("dialog");
  await dialog.getByTestId("done").waitFor({ timeout: SENT_MS });
  await dialog.getByRole("button", { name: "Close" }).last().click();
  await dialog.waitFor({ state: "detached", timeout: SHOWN_MS });
}
