import { expect } from "chai";
import type { Page } from "playwright-core";

import { CONFIRM } from "../visiting.ts";

// Confirms a dialog, and judges all that it shows from then on, however briefly.

export const UNKNOWN = "The outcome is not known yet";

/** What must not be said of a transaction that has reached the chain. */
const DENIAL = /did not happen|Nothing has left your wallet|\bFailed\b/;
/** It is longer than an address or a hash. */
const RAW_DATA = /[0-9a-f]{65}/i;
const REPEATING = /^(Preview again|Continue with|Confirm|Start with|Send step)/;

interface Sight {
  readonly text: string;
  /** Those that can be pressed. */
  readonly buttons: readonly string[];
}

/** Runs in the page. */
const WATCH = `{
  const dialog = document.querySelector("[role=dialog]");
  const sights = (window.sights = []);
  const look = () => {
    const buttons = [...dialog.querySelectorAll("button:enabled")].map((button) => button.innerText);
    sights.push({ text: dialog.innerText, buttons });
  };
  const all = { subtree: true, childList: true, characterData: true, attributeFilter: ["disabled"] };
  dialog.querySelector(".dialog-buttons").addEventListener("click", () => new MutationObserver(look).observe(dialog, all));
}`;

const readSights = (page: Page) => page.evaluate<Sight[]>("window.sights");

/** Waits for the open dialog's preview, and accepts its risks. Returns the button that confirms it. */
export async function readPreview(page: Page) {
  const dialog = page.getByRole("dialog");
  const button = dialog.getByRole("button", { name: CONFIRM });
  await button.or(dialog.getByRole("button", { name: "Preview again" })).waitFor();
  expect(await button.count(), await dialog.innerText()).to.equal(1);
  for (const risk of await dialog.getByRole("checkbox", { name: "I have checked this" }).all()) await risk.check();
  return button;
}

async function confirmWatched(page: Page): Promise<void> {
  const button = await readPreview(page);
  await page.evaluate(WATCH);
  await button.click();
}

/** Confirms an action whose answers get lost. It must reach its ending by itself, without denying or offering a step. */
export async function confirmOnce(page: Page, meanwhile?: () => Promise<void>): Promise<void> {
  await confirmWatched(page);
  await meanwhile?.();
  const dialog = page.getByRole("dialog");
  const wrong = dialog.getByText(DENIAL).or(dialog.getByTestId("changed"));
  await dialog.getByTestId("done").or(wrong).first().waitFor();
  expect(await dialog.getByTestId("done").count(), await dialog.innerText()).to.equal(1);
  for (const { text, buttons } of await readSights(page)) {
    expect(text).not.to.match(DENIAL).and.not.match(RAW_DATA);
    expect(
      buttons.filter((name) => REPEATING.test(name)),
      text,
    ).to.deep.equal([]);
  }
}

/** Confirms a preview that is out of date. Returns the dialog's text, once it has said so. */
export async function confirmStale(page: Page): Promise<string> {
  await confirmWatched(page);
  const dialog = page.getByRole("dialog");
  await dialog
    .getByTestId("changed")
    .or(dialog.getByTestId("done"))
    .or(dialog.getByRole("alert").getByText(DENIAL))
    .first()
    .waitFor();
  const shown = await dialog.innerText();
  expect(await dialog.getByTestId("changed").count(), shown).to.equal(1);
  for (const { text } of await readSights(page)) expect(text).not.to.match(DENIAL).and.not.match(RAW_DATA);
  return shown;
}
