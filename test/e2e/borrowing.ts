import type { Page } from "playwright-core";

import type { Newcomer, Stage } from "./stage.ts";
import { confirm, confirmAll } from "./visiting.ts";

// A new operator's way through the pages of a fresh demo, from its list of devices to a drawn loan.

function press(page: Page, name: string | RegExp): Promise<void> {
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

/** Registers, bonds and leases the visitor's eight simulated GPUs. Returns the lot's id. */
export async function leaseNewLot(
  stage: Stage,
  visitor: Newcomer,
  { model, cost, rent }: Record<"model" | "cost" | "rent", string>,
): Promise<string> {
  const { page } = visitor;
  const devices = await stage.download(visitor, /device list/);
  const step = async (name: string) => {
    await page.goto("/start");
    await page.getByTestId("steps").getByRole("link", { name }).click();
  };
  const choose = async (name: string, typed: string) => {
    await page.getByRole("combobox", { name, exact: true }).click();
    await page.getByRole("option", { name: typed }).first().click();
  };
  await step("Register a site and a lot");
  await page.getByRole("combobox", { name: "Country" }).fill("united states");
  await page.getByRole("option", { name: "United States (US)" }).click();
  await page.getByLabel("Grid zone").fill("ERCOT");
  await act(page, "Register site");
  await choose("Site", "ERCOT");
  await choose("GPU model", model);
  await page.getByLabel("Acquisition cost of the lot").fill(cost);
  await page.getByLabel("In service since").fill("2025-12-01");
  await page.locator("input[type=file]").first().setInputFiles(devices);
  await page.getByTestId("sound").waitFor();
  await act(page, "Register lot");
  const lotId = (await page.getByTestId("enrolled").getAttribute("data-lot"))!;
  await stage.answer();
  await page.goto("/operator");
  await act(page, "Add what is missing");

  await step("Lease the lot");
  await press(page, "Draft a lease");
  await press(page, "Use the simulated lessee");
  await page.getByTestId("draft").getByLabel("Start").fill("2026-01-03");
  await page.getByTestId("draft").getByLabel("Rent per month").fill(rent);
  await press(page, "Save draft");
  await page.getByText("waiting for the lessee").waitFor();
  await stage.answer();
  await act(page, "Open");
  return lotId;
}

/** Applies for the loan that the page proposes, and goes on until its raise is full. */
export async function raiseLoan(stage: Stage, page: Page): Promise<void> {
  await press(page, "Apply for this loan");
  await confirm(page);
  await page.getByTestId("issuer-open").waitFor();
  await stage.answer();
  for (const name of ["Publish the prospectus", "Subscribe to the equity", /^Pledge lot/]) await act(page, name);
  await stage.answer();
}

export async function drawLoan(page: Page): Promise<void> {
  for (const name of ["End the raise", /^Draw on lot/, "Close the availability period"]) await act(page, name);
  await page.getByTestId("draw-done").waitFor();
}
