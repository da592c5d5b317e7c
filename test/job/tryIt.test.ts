import { existsSync, readFileSync } from "node:fs";

import { expect } from "chai";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { amountText } from "../../web/format.ts";
import { borrow, figureOf, leaseNewLot, numberOf } from "../e2e/borrowing.ts";
import { CHROMIUM, startStage, type Newcomer, type Stage } from "../e2e/stage.ts";
import { confirm, confirmAll } from "../e2e/visiting.ts";
import { needs } from "../needs.ts";

// One short story for each role, in a browser that has no wallet, on a world without a history. Each follows the links
// of its steps. `npm run e2e` has the long ones.

const SHOWN_MS = scaledMs(120_000);
const UNITS = 1_000_000n;

describe('a newcomer who presses "Try it"', function () {
  this.timeout(900_000);
  let stage: Stage;
  let visitor: Newcomer;
  let page: Page;

  before(async function () {
    needs(this, existsSync(CHROMIUM), "install Debian's chromium");
    stage = await startStage(false);
    await stage.passHours(1);
  });
  afterEach(async () => {
    await visitor.context.close();
    expect(visitor.complaints).to.deep.equal([]);
  });

  const tryAs = async (...asked: Parameters<Stage["tryAs"]>) => {
    visitor = await stage.tryAs(...asked);
    ({ page } = visitor);
    page.setDefaultTimeout(SHOWN_MS);
  };
  const step = async (name: string) => {
    await page.goto("/start");
    await page.getByTestId("steps").getByRole("link", { name }).click();
  };
  const press = (name: string) => page.getByRole("main").getByRole("button", { name, exact: true }).click();
  const act = async (name: string) => {
    await press(name);
    await confirmAll(page);
  };
  const contracts = () => stage.job.program.contracts;
  const balance = () => contracts().classToken(stage.job.world.deployment.addresses.asset).balanceOf(visitor.account);

  it("as investor reads a prospectus and subscribes", async () => {
    await tryAs("investor");
    await step("Subscribe to a facility that raises");
    await page.getByText("Prospectus, sponsor and addresses").click();
    await page.getByTestId("prospectus").getByText("GPUs lose value quickly").waitFor();
    await page.getByTitle(await contracts().facilities.classTokenImplementation()).waitFor();
    await page.getByRole("textbox", { name: "You subscribe" }).fill("10000");
    await act("Review subscription");
    const senior = contracts().classToken(await contracts().facility(stage.raising).classToken(0));
    expect(await senior.balanceOf(visitor.account)).to.equal(10_000n * UNITS);
    expect(await balance()).to.equal(990_000n * UNITS);
  });

  it("as operator registers a lot, leases it, and has it financed", async () => {
    await tryAs("operator");
    const lotId = await leaseNewLot(stage, visitor, "8400");
    await stage.passHours(1);
    await page.getByText("The lot has never reported").waitFor({ state: "detached" });
    const before = await balance();
    const promised = await figureOf(page, "Cash after deposit");
    await borrow(stage, page);
    expect(
      await contracts()
        .facility(await contracts().registry.lienHolder(lotId))
        .borrower(),
    ).to.equal(visitor.account);
    expect(Number((await balance()) - before) / 1e6).to.equal(numberOf(promised));
    const { closed } = await stage.job.passHour();
    expect(closed.report.devicesReportingCount).to.equal(80n);
  });

  it("as buyer rents a host, sees how to connect and what it did, extends it, and stops with a complaint", async () => {
    await tryAs("buyer", { timeZone: "Asia/Tokyo" });
    await step("Rent a host");
    const find = page.getByTestId("find");
    await find.getByRole("row").filter({ hasText: "SSH bastion" }).getByText("100.00% / 100.00%").waitFor();
    expect(await find.getByLabel("Start").locator("option").first().innerText()).to.match(/:00 GMT\+9 \(.*:00 UTC\)$/);
    await press("Use a sample key, without a login");
    await press("Rent these hosts");
    await confirm(page);
    await page.getByTestId("next-step").getByText("Open your rental").waitFor();
    const { isSimulated } = (await stage.job.demo!.state()).bastion;
    await page.getByText(isSimulated ? "The connection is simulated" : "The demo runs a real bastion").waitFor();
    await page.getByText("rackbond compute ssh --allocation 1").waitFor();

    await stage.passHours(2);
    await page.getByRole("region", { name: "Measured hours" }).getByText("100.00%").waitFor();
    await act("Extend this allocation");
    await page.getByText("The extensions are stopped too").waitFor();
    const market = contracts().compute!;
    const [{ refundAssets, feeAssets }, before] = [await market.stopOf(1), await balance()];
    expect(await page.getByTestId("stop").innerText()).to.contain(`${amountText(refundAssets, 6, "en")} tUSD`);
    await page.getByLabel("Complain").check();
    await act("Stop this allocation");
    await page.getByText("It was a complaint, so the fee was burned.").waitFor();
    expect((await balance()) - before).to.equal(refundAssets);
    await page.goto("/compute");
    const series = page.getByRole("region", { name: "Series" });
    await series.getByText(`${amountText(feeAssets, 6, "en")} tUSD burned`).waitFor();
  });

  it("as auditor attests the lot that waits, and saves working papers", async () => {
    await tryAs("auditor");
    const inventory = await stage.download(visitor, /inventory/);
    await step("Attest the lot");
    await page.locator("input[type=file]").setInputFiles(inventory);
    await act("Preview and attest");
    const { auditor } = await contracts().registry.attestations(await stage.waitingLot(), 1);
    expect(auditor).to.equal(visitor.account);

    await step("Save your working papers");
    const download = page.waitForEvent("download");
    await press("Save working papers");
    expect(readFileSync(await (await download).path()).includes(".csv")).to.equal(true);
  });
});
