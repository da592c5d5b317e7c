import { readFileSync } from "node:fs";
import { expect } from "chai";
import type { Page } from "playwright-core";
import { scaledMs } from "../../server/base/timeLimit.ts";

// A result belongs to its request. Each case begins with a proven hour on the proof page.

const SHOWN = { timeout: scaledMs(20_000) };
const PROOF = /\/devices\/0x\w+\/proof/;

const gpu = (page: Page) => page.locator(".proof-forms input.mono").first();
const hour = (page: Page) => page.getByLabel("Hour (UTC)");
const ask = (page: Page) => page.getByRole("button", { name: "Prove it" }).click();
const shown = (page: Page, text: string) => page.getByText(text).first().waitFor(SHOWN);

/** Proves the hour that the form offers, and returns the GPU's name. */
async function prove(page: Page): Promise<string> {
  await page.goto("/audit");
  await ask(page);
  await page.locator("[data-tone=good]").waitFor(SHOWN);
  return await gpu(page).inputValue();
}

async function expectNoResult(page: Page): Promise<void> {
  expect(await page.locator("[data-tone=good], [data-step]").count(), "parts of a result").to.equal(0);
  expect(await page.getByRole("button", { name: "Save proof file" }).count(), "buttons to save").to.equal(0);
}

async function saveProof(page: Page): Promise<Buffer> {
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save proof file" }).click();
  return readFileSync(await (await download).path());
}

async function choose(page: Page, buffer: Buffer): Promise<void> {
  await page.getByRole("tab", { name: "Proof file" }).click();
  await page.locator("input[type=file]").setInputFiles({ name: "proof.json", mimeType: "application/json", buffer });
}

export const RESULT_CASES: Record<string, (page: Page) => Promise<void>> = {
  async "names its GPU, and goes when the name changes"(page) {
    const name = await prove(page);
    const result = await page.locator("section", { has: page.locator("[data-tone=good]") }).innerText();
    expect(result.toUpperCase()).to.contain(name.toUpperCase()).and.to.contain("GPU 0 OF LOT");
    await gpu(page).fill(name.slice(0, -1));
    await expectNoResult(page);
  },

  async "goes for an hour without a report, which is told in a sentence"(page) {
    await prove(page);
    for (const time of ["1969-07-20T20:00", "2099-01-01T00:00"]) {
      await hour(page).fill(time);
      await expectNoResult(page);
      await ask(page);
      await shown(page, "There is no report for this hour");
    }
  },

  async "goes when the same request fails, or the next file is refused"(page) {
    await prove(page);
    const file = await saveProof(page);
    await page.route(PROOF, (route) => route.abort(), { times: 1 });
    await ask(page);
    await page.locator("form [role=alert]").waitFor(SHOWN);
    await expectNoResult(page);
    await choose(page, file);
    await page.locator("[data-tone=good]").waitFor(SHOWN);
    await choose(page, Buffer.alloc(5 << 20, " "));
    await shown(page, "larger than 4 MiB");
    await expectNoResult(page);
  },

  async "does not come from the late answer to an earlier request"(page) {
    await prove(page);
    const held = Promise.withResolvers<undefined>();
    await page.route(PROOF, (route) => held.promise.then(() => route.continue()), { times: 1 });
    await ask(page);
    await hour(page).fill("2026-01-20T12:00");
    held.resolve(undefined);
    await page.locator("form button[data-loading]").waitFor({ ...SHOWN, state: "detached" });
    await expectNoResult(page);
  },

  async "is never the absence of a lot or GPU that does not exist"(page) {
    const epoch = Date.UTC(2026, 0, 20, 12) / 3_600_000;
    await page.goto(`/audit?lot=999&epoch=${epoch}&absent=0`);
    await page.locator("[data-tone=bad]", { hasText: "There is no lot 999" }).waitFor(SHOWN);
    await page.goto(`/audit?lot=1&epoch=${epoch}&absent=500`);
    await shown(page, "Lot 1 has no GPU 500");
  },

  async "of a search goes when the name changes"(page) {
    await page.goto(`/audit/search?anchor=0x${"11".repeat(32)}`);
    await shown(page, "Registrations");
    await page.getByRole("textbox").first().fill("x");
    await page
      .getByText("Registrations", { exact: true })
      .first()
      .waitFor({ ...SHOWN, state: "detached" });
  },
};
