import type { Page } from "playwright-core";

import type { Newcomer, Stage } from "./stage.ts";
import { confirm, confirmAll, confirmClosing, settled } from "./visiting.ts";

// A new operator's way through the pages of a fresh demo, from its list of devices to a drawn loan. It only clicks
// and types, so that its clicks can be counted.

export function press(page: Page, name: string | RegExp): Promise<void> {
  return page.getByRole("main").getByRole("button", { name, exact: true }).first().click();
}

export async function act(page: Page, name: string | RegExp): Promise<void> {
  await press(page, name);
  await confirmAll(page);
}

export function figureOf(page: Page, label: string): Promise<string> {
  return page.locator(`main dt:text-is("${label}") + dd`).innerText();
}

export function numberOf(shown: string): number {
  return Number(/[\d,.]+/.exec(shown)![0].replaceAll(",", ""));
}

function follow(page: Page, name: string): Promise<void> {
  return page.getByRole("main").getByRole("link", { name, exact: true }).click();
}

/** Registers and leases the visitor's eight simulated GPUs, and goes to the Financing page. Returns the lot's id. */
export async function leaseNewLot(
  stage: Stage,
  { page }: Newcomer,
  rent: string,
  other?: Record<"model" | "cost", string>,
): Promise<string> {
  if (!page.url().endsWith("/operator/register")) await follow(page, "Register a site and a lot");
  await settled(page);
  await press(page, "Use a simulated host");
  await page.getByTestId("sound").waitFor();
  if (other !== undefined) {
    await page.getByRole("combobox", { name: "GPU model" }).click();
    await page.getByRole("option", { name: other.model }).first().click();
    await page.getByLabel("Acquisition cost of the lot").fill(other.cost);
  }
  await press(page, "Register lot");
  await confirmClosing(page);
  const lotId = (await page.getByTestId("enrolled").getAttribute("data-lot"))!;

  await page.getByText("A simulated host needs no agent").waitFor();
  await page.getByLabel("Environment file").waitFor({ state: "detached" });
  await follow(page, "Lease the lot");
  await page.getByTestId("draft").getByLabel("Rent per month").fill(rent);
  await press(page, "Save draft");
  await page.getByText("waiting for the lessee").waitFor();
  await stage.answer();
  await press(page, "Open");
  await confirmClosing(page);
  await follow(page, "Finance the lot");
  return lotId;
}

/** Applies for the loan that the page proposes, and draws it. Returns the ending's text. */
export async function borrow(stage: Stage, page: Page): Promise<string> {
  for (const name of ["Apply for this loan", "Finish applying"]) {
    await press(page, name);
    await confirmClosing(page);
    await stage.answer();
  }
  await press(page, "Draw the loan");
  await confirm(page);
  const ending = await page.getByTestId("done").innerText();
  await page.keyboard.press("Escape");
  await stage.answer();
  await page.getByTestId("own-loan").waitFor();
  return ending;
}
