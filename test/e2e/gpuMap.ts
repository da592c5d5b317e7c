import { expect } from "chai";
import type { Page } from "playwright-core";
import { scaledMs } from "../../server/base/timeLimit.ts";
import type { LastHour } from "../../server/schemas/lastHour.ts";
import { enlarge } from "./largeFleet.ts";
import { settled } from "./visiting.ts";

// The parts of the auditor's story that concern the map of GPUs.

const SHOWN = { timeout: scaledMs(60_000) };
const shown = (page: Page, text: string) => page.getByText(text).first().waitFor(SHOWN);
const cells = (page: Page, kind: string) => page.locator(`#gpus a[data-kind=${kind}]`);

/** Proves a GPU by keyboard, and then an absent one. The facility's first lot is lot 1, and some lot is not attested. */
export async function proveFromMap(page: Page, facility: string): Promise<void> {
  await page.goto(`/facilities/${facility}`);
  await page.locator("a.gpu-cell[href*='lot=1&'][href*=device]").first().waitFor(SHOWN);
  // This fails if the cells have more than one tab stop.
  await page.locator("#gpus .gpu-cell[tabindex='0']").focus();
  for (const key of ["Home", "ArrowDown", "ArrowRight", "ArrowUp"]) await page.keyboard.press(key);
  expect(await page.locator(".gpu-reading h3").innerText()).to.equal("GPU 1");
  await page.keyboard.press("Enter");
  await shown(page, "GPU 1 of lot 1,");
  await page.locator("[data-tone=good]").waitFor(SHOWN);
  await settled(page);
  // A lot of which no report is due is no failure, and the form has the only button for a proof.
  await page.locator("#gpus [tabindex][data-kind=early]").first().waitFor(SHOWN);
  expect(await cells(page, "early").count(), "links to a proof").to.equal(0);
  expect(
    await page
      .locator("#gpus")
      .getByRole("link", { name: /^Prove/ })
      .count(),
  ).to.equal(0);
  // The same lots are failures if the server says that their readings were due.
  await page.route(/\/v1\/last-hour/, async (route) => {
    const hour = (await (await route.fetch()).json()) as LastHour;
    await route.fulfill({ json: { ...hour, lots: hour.lots.map((lot) => ({ ...lot, newGpuCount: undefined })) } });
  });
  await page.reload();
  await cells(page, "absent").first().waitFor(SHOWN);
  // The demo may have grown beyond a cell for each GPU.
  if ((await page.locator(".gpu-tiles").count()) > 0) await cells(page, "absent").first().click();
  await cells(page, "absent").first().click();
  await shown(page, "Proven: the report has no reading of it");
  // The server answers for a GPU that reported with the proof of another place.
  await page.route("**/0/absence", (route) => route.continue({ url: route.request().url().replace("/0/", "/999/") }));
  await page.goto(`/audit?lot=1&epoch=${new URL(page.url()).searchParams.get("epoch")!}&absent=0`);
  await shown(page, "Not proven");
  await page.unrouteAll({ behavior: "ignoreErrors" });
}

/** Shows a facility's map while the oracles are late and the readings cannot be loaded. */
export async function checkLateMap(page: Page, facility: string): Promise<void> {
  await page.route("**/lots/*/proof", (route) => route.abort());
  await page.route(/\/v1\/last-hour/, async (route) => {
    const hour = (await (await route.fetch()).json()) as LastHour;
    await route.fulfill({ json: { ...hour, chainTimeAt: String(Number(hour.chainTimeAt) + 3 * 3600) } });
  });
  await page.goto(`/facilities/${facility}`);
  await shown(page, "Some readings could not be loaded");
  expect(await page.locator("#gpus").innerText())
    .to.contain("Last report")
    .and.not.contain("last hour");
  expect(await page.locator("a.gpu-cell:not([data-kind=unread])").count()).to.equal(0);
  await page.unrouteAll({ behavior: "ignoreErrors" });
}

/** The bytes of all answers that each page with a map loads, if 100,000 GPUs are in `lotCount` lots. */
export async function weighPages(page: Page, facility: string, lotCount: number): Promise<Map<string, number>> {
  const weights = await enlarge(page, lotCount);
  const sums = new Map<string, number>();
  for (const path of ["/", `/facilities/${facility}`, "/operator", "/audit"]) {
    weights.clear();
    await page.goto(path);
    await page
      .locator(path === "/" ? ".gpu-trend" : ".gpu-tiles")
      .waitFor(SHOWN)
      .catch(async () => expect.fail(`${path} has no map:\n${await page.innerText("main")}`));
    if (path === "/audit") {
      await page.getByRole("button", { name: "Prove it" }).click();
      await page.locator("[data-tone=good]").waitFor(SHOWN);
    }
    // Some blocks load only when they come into view, and lists load page by page.
    for (let count = 0; count !== weights.size;) {
      count = weights.size;
      await page.mouse.wheel(0, 900);
      await page.waitForTimeout(scaledMs(1000));
      await settled(page);
    }
    sums.set(
      path,
      [...weights.values()].reduce((sum, bytes) => sum + bytes),
    );
  }
  await page.unrouteAll({ behavior: "ignoreErrors" });
  return sums;
}
