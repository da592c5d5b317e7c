import { mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Page } from "playwright-core";
import type { AxeResults } from "axe-core";
import { expect } from "chai";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { clipped, settled, unfoldAll } from "./visiting.ts";
import { oldWording } from "./wording.ts";

// Looks at a page as people see it: at desktop and phone width, light and dark.

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
const DESKTOP = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };
const SIZES = [PHONE, { ...PHONE, width: 360 }, { ...DESKTOP, width: 1360 }, DESKTOP];
/** The dark scheme changes only colours, so only these rules of axe can find something new in it. */
const COLOUR_RULES = ["color-contrast", "link-in-text-block"];
const LANGUAGES = { en: "English", ja: "日本語" };
const SHOWN_MS = scaledMs(120_000);
/** Where screenshots are kept; none are without it. */
const SCREENS = process.env["E2E_SCREENS"];
const WORDS = ["undefined", "NaN", "[object", "Invalid Date"];

/** What is wrong with any tab of the page. The page stays in this language. */
export async function faultsIn(language: keyof typeof LANGUAGES, page: Page, pageName: string): Promise<string[]> {
  await page.setViewportSize(DESKTOP);
  await settled(page);
  if ((await page.getAttribute("html", "lang")) !== language)
    await page.getByRole("banner").getByText(LANGUAGES[language]).click();
  await settled(page);
  expect(await page.getAttribute("html", "lang")).to.equal(language);
  if (language === "ja") expect(await page.innerText("main")).to.match(/[\u3040-\u30ff\u4e00-\u9fff]/);
  const name = language === "en" ? pageName : `${pageName}-${language}`;
  const faults = await faultsOf(page, name, language === "en");
  const tabs = await page.getByRole("tab").all();
  for (const [place, tab] of tabs.slice(1).entries()) {
    await tab.click();
    await settled(page);
    faults.push(...(await faultsOf(page, `${name}-tab${place + 2}`, language === "en")));
  }
  await tabs[0]?.click();
  return faults;
}

/** Fails if anything is wrong with the page in either language. The page is in English afterwards. */
export async function lookAt(page: Page, name: string): Promise<void> {
  expect([...(await faultsIn("ja", page, name)), ...(await faultsIn("en", page, name))]).to.deep.equal([]);
}

/** What is wrong with the page when it is unfolded, at every size. */
export async function faultsOf(page: Page, name: string, asksAxe: boolean): Promise<string[]> {
  const faults: string[] = [];
  await unfoldAll(page);
  faults.push(...(await oldWording(page)).map((fault) => `${name}: ${fault}`));
  for (const size of SIZES) {
    await page.setViewportSize(size);
    const found = await clipped(page);
    const text = await page.innerText("body");
    found.push(...WORDS.filter((word) => text.includes(word)));
    // Auditors add up exact amounts. Everybody else reads cents.
    if (!name.startsWith("audit")) found.push(...(text.match(/\d\.\d{5,}\s?tUSD/g) ?? []));
    if (size === PHONE || size === DESKTOP)
      for (const scheme of asksAxe ? (["dark", "light"] as const) : (["light"] as const)) {
        await page.emulateMedia({ colorScheme: scheme });
        await page.locator(`html[data-mantine-color-scheme=${scheme}]`).waitFor({ timeout: SHOWN_MS });
        if (SCREENS !== undefined) await keep(page, `${name}-${size === PHONE ? "phone" : "desktop"}-${scheme}`);
        if (!asksAxe) continue;
        await settled(page);
        found.push(...(await axeFindings(page, scheme === "dark" ? COLOUR_RULES : undefined)));
      }
    faults.push(...found.map((fault) => `${name} at ${size.width} px: ${fault}`));
  }
  return faults;
}

/** Every violation of WCAG 2.2 A and AA, and the serious ones of axe's other rules. */
export async function axeFindings(page: Page, runOnly?: string[], within = "html"): Promise<string[]> {
  if (await page.evaluate<boolean>("window.axe === undefined")) await page.evaluate(AXE);
  // axe leaves the size of targets out unless it is asked.
  const rules = { "target-size": { enabled: runOnly === undefined } };
  const options = JSON.stringify({ resultTypes: ["violations"], runOnly, rules });
  const violations = await page.evaluate<AxeResults["violations"]>(
    `axe.run(${JSON.stringify(within)}, ${options}).then((found) => found.violations)`,
  );
  return violations
    .filter(
      ({ impact, tags }) =>
        tags.some((tag) => /^wcag2\d?aa?$/.test(tag)) || impact === "serious" || impact === "critical",
    )
    .map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(" ")).join(", ")}`);
}

async function keep(page: Page, name: string): Promise<void> {
  mkdirSync(SCREENS as string, { recursive: true });
  const path = join(SCREENS as string, `${name}.png`);
  await page.evaluate("scrollTo(0, 0)");
  await page.screenshot({ path, fullPage: true, animations: "disabled" });
}
