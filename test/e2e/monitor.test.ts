import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { chromium, type Browser, type Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { reportOf, smallFleet, startMonitorWorld, uuidOf, type MonitorWorld } from "../worlds/monitor.ts";
import { lookAt } from "./looking.ts";
import { CHROMIUM } from "./stage.ts";
import { settled } from "./visiting.ts";

// A lender opens the portal of a monitor that starts four hours before the end of January.

const LENDER = "<b>Example</b> Credit";
const at = (hour: number) => Date.UTC(2026, 0, 31, 20 + hour) / 1000;

describe("the portal of a monitor", function () {
  this.timeout(600_000);
  let world: MonitorWorld;
  let monitor: Awaited<ReturnType<MonitorWorld["start"]>>;
  let browser: Browser;
  let page: Page;
  before(async () => {
    world = await startMonitorWorld(at(-1));
    await world.scrape(smallFleet(), at(0) + 600);
    world.setClock(at(0) + 600);
    const hosts = ["--prometheus", world.prometheus.url, "--cost-per-gpu", "30000", "--commissioned", "2025-02-01"];
    const terms = ["--lender", LENDER, "--advance-rate", "50", "--debt", "280000"];
    await world.run("init", "fleet", ...hosts, ...terms, "--port", "0").output();
    monitor = await world.start("fleet");
    browser = await chromium.launch({
      executablePath: CHROMIUM,
      args: ["--no-sandbox", "--disable-dev-shm-usage"],
      timeout: scaledMs(180_000),
    });
    page = await browser.newPage({ baseURL: monitor.url, locale: "en-US", reducedMotion: "reduce" });
    page.setDefaultTimeout(scaledMs(120_000));
    await page.request.get(monitor.link); // leaves the cookie
  });
  after(async () => {
    await browser.close();
    await world.stop();
  });

  /** The text of a page, so many hours after the first began. */
  async function textAt(hour: number, path = "/") {
    await page.clock.setSystemTime(at(hour) * 1000);
    await page.goto(path);
    await page.getByRole("heading", { name: LENDER, exact: true }).waitFor();
    await settled(page);
    return (await page.innerText("body")).replace(/\s+/g, " ");
  }

  it("shows the record's limits at every address, and no amount before the first hour", async () => {
    expect(await textAt(0, "/markets"))
      .to.contain("One party holds all keys")
      .and.contain("The first hour is reported after Jan 31, 2026, 21:00 UTC")
      .and.contain("Borrowing base Not certified")
      .and.not.match(/wallet|invest|demo|oracle|auditor|missing/i);
  });

  it("has no notice about new business on contracts of 0.10.0 or earlier", async () => {
    const json = { id: "older", chainId: 31337, addresses: { vault: `0x${"1".repeat(40)}` } };
    await page.route("**/v1/deployment", (route) => route.fulfill({ json }));
    expect(await textAt(0)).to.not.contain("no new business");
    await page.unroute("**/v1/deployment");
  });

  it("shows the amounts, and first the hosts with a GPU that is down or deducted", async () => {
    await world.scrape(smallFleet(), at(20));
    await world.scrape(smallFleet().slice(0, -1), at(30) + 150);
    world.setClock(at(30) + 150);
    await monitor.ready(/saved the collateral (report)/, 600_000);
    await reportOf(monitor, at(29));
    await world.run("exclude", "fleet", "--gpu", uuidOf(8), "--reason", "returned to its maker").output();
    // 23 GPUs of 30,000 have 1,439 of their 1,800 days left. At the end of January, 24 had 1,440.
    expect(await textAt(30))
      .to.contain("Borrowing base 275,808.33 USD Debt, as last declared 280,000.00 USD")
      .and.contain("(−) −4,191.67 USD")
      .and.contain("Jan 2026 Final 288,000.00 USD 8,000.00 USD")
      .and.contain("Working 23 ↓ Down 1 ! Broken 0 ? Unknown 0 Deducted from the collateral 1")
      .and.match(/infer-1.*train-1.*1 deducted: excluded by hand.*infer-0/)
      .and.not.match(/overdue|PUE|carbon/);
    await lookAt(page, "monitor");
  });

  it("gives a saved month's own file", async () => {
    const [file] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("row", { name: "Jan 2026" }).getByRole("button", { name: "PDF" }).click(),
    ]);
    const saved = readFileSync(join(world.folder, "fleet/reports/2026-01/collateral-report.pdf"));
    expect(readFileSync(await file.path()).equals(saved)).to.equal(true);
  });

  it("calls no GPU down in an unobserved hour, and says when reports are overdue", async () => {
    await world.scrape([], at(32));
    await world.scrape(smallFleet(), at(32) + 300);
    world.setClock(at(32) + 300);
    await reportOf(monitor, at(31));
    expect(await textAt(36))
      .to.contain("Working 0 ↓ Down 0 ! Broken 0 ? Unknown 24")
      .and.contain("Reports are overdue");
  });
});
