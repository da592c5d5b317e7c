import type { Page } from "playwright-core";

import { oldWordingIn } from "../web/oldWording.ts";

/** The visible texts of a page, without commands, files' contents, names and the sponsor's signed words. */
const PROSE = `[...document.querySelectorAll("body *")]
  .filter((one) => one.checkVisibility() && !one.closest("code, pre, textarea, [translate=no], [data-testid=prospectus]"))
  .map((one) => [...one.childNodes].map((node) => (node.nodeType === Node.TEXT_NODE ? node.data : "\\n")).join(""))`;

/** The figures on a page that the portal's formatter did not write, and the words that the portal does not use. */
export async function oldWording(page: Page): Promise<string[]> {
  return [...new Set((await page.evaluate<string[]>(PROSE)).flatMap(oldWordingIn))];
}
