import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { chromium, type Browser, type Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import type { Program } from "../../server/local.ts";
import {
  advanceTo,
  HOUR_SEC,
  runHour,
  START_AT,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../worlds/withProgram.ts";
import { lookAt } from "./looking.ts";
import { CHROMIUM } from "./stage.ts";
import { settled } from "./visiting.ts";

// A lender opens the portal of a monitor. One of the two lots has no agent.

const LENDER = "<b>Example</b> Credit";

describe("the portal of a monitor", function () {
  this.timeout(600_000);
  let world: RunningWorld;
  let program: Program;
  let browser: Browser;
  let page: Page;
  before(async () => {
    world = await startWorld();
    const lenders = [{ address: world.deployment.facilities[0]!.address, name: LENDER }];
    program = await startRunning(world, join(world.folder, "monitor"), 0, { lenders });
    browser = await chromium.launch({
      executablePath: CHROMIUM,
      args: ["--no-sandbox", "--disable-dev-shm-usage"],
      timeout: scaledMs(180_000),
    });
    page = await browser.newPage({ baseURL: program.apiUrl, locale: "en-US", reducedMotion: "reduce" });
    page.setDefaultTimeout(scaledMs(120_000));
  });
  after(async () => {
    await browser.close();
    await program.stop();
    await world.stop();
  });

  /** The text of a page, so many hours after the first began. */
  async function textAt(hourCount: number, path = "/") {
    await program.follow();
    await page.clock.setSystemTime((START_AT + hourCount * HOUR_SEC) * 1000);
    await page.goto(path);
    await page.getByTestId("report").getByText(LENDER).waitFor();
    await settled(page);
    return (await page.innerText("body")).replace(/\s+/g, " ");
  }

  it("shows the lots and the record's limits at every address, and offers nothing", async () => {
    expect(await textAt(0, "/trade"))
      .to.contain(`2 × NVIDIA H100 80GB HBM3 ${LENDER}`)
      .and.contain("One party holds all keys")
      .and.contain("First report due")
      .and.not.match(/wallet|invest|demo|oracle|auditor|missing/i);
  });

  it("counts the GPUs that report and those that are missing, and gives the collateral report", async () => {
    for (let hour = 0; hour < 4; hour++) await runHour(world, program);
    expect(await textAt(4))
      .to.contain("Last reported hour Jan 1, 2026, 03:00 UTC Reporting 2 Missing in that hour 2")
      .and.not.match(/overdue|PUE|carbon/);
    await lookAt(page, "monitor");
    const [file] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("button", { name: "PDF" }).click(),
    ]);
    expect(readFileSync(await file.path(), "latin1")).to.match(/^%PDF/);
  });

  it("calls no GPU missing in an unobserved hour, and says when reports are overdue", async () => {
    const endAt = START_AT + 5 * HOUR_SEC;
    await advanceTo(world.provider, endAt);
    await program.closeEpoch(BigInt(endAt));
    expect(await textAt(9))
      .to.contain("No GPU was observed")
      .and.contain("Missing in that hour —")
      .and.contain("Reports are overdue");
  });
});
