import type { Page } from "playwright-core";

import { press } from "./borrowing.ts";
import { CONFIRM } from "./visiting.ts";

/** Runs in the page. Each answer of the API or the node takes 100 ms, from the next click until Confirm is enabled. */
const MEASURE = `void (window.measured = new Promise((resolve) => addEventListener("click", () => {
  const [near, startedMs] = [fetch, performance.now()];
  let requestCount = 0;
  window.fetch = async (...asked) => {
    requestCount++;
    return (await Promise.all([near(...asked), new Promise((end) => setTimeout(end, 100))]))[0];
  };
  const timer = setInterval(() => {
    const buttons = [...document.querySelectorAll("[role=dialog] button:enabled")];
    if (!buttons.some((button) => /^Confirm|^Start with|again$/.test(button.textContent))) return;
    clearInterval(timer);
    window.fetch = near;
    resolve({ requestCount, ms: Math.round(performance.now() - startedMs) });
  }, 20);
}, { capture: true, once: true })))`;

/** Opens a dialog as if the node were remote, and cancels it. Counts all requests of the page meanwhile. */
export async function openFromAfar(page: Page, button: string): Promise<{ requestCount: number; ms: number }> {
  await page.evaluate(MEASURE);
  await press(page, button);
  const measured = await page.evaluate<{ requestCount: number; ms: number }>("window.measured");
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: CONFIRM, disabled: false }).waitFor();
  await dialog.getByRole("button", { name: "Not now" }).click();
  return measured;
}
