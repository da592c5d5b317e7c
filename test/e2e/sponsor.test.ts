import { execFileSync } from "node:child_process";
import { buffer, text } from "node:stream/consumers";

import { expect } from "chai";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { dealTemplate } from "../../server/model/deal/template.ts";
import { FACILITY_STATES } from "../../server/protocol/deal.ts";
import { lookAt } from "./looking.ts";
import { startStage, theStage, type Stage } from "./stage.ts";
import { clipped, confirm, confirmAll, connect, unfold } from "./visiting.ts";

// A sponsor who came without a wallet raises a facility. The story adds lots and a facility, so it has its own stage.

const SHOWN_MS = scaledMs(60_000);
const FOLLOW_MS = 1_000;
const USD = 1_000_000n;

describe("a sponsor", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  let following: NodeJS.Timeout;
  before(async () => {
    stage = await startStage(false);
    following = setInterval(() => void stage.job.program.follow(), FOLLOW_MS);
  });
  after(() => clearInterval(following));

  const press = (page: Page, name: string | RegExp) =>
    page.getByRole("main").getByRole("button", { name, exact: true }).click();

  const pdfText = (input: Buffer) => execFileSync("pdftotext", ["-", "-"], { input, encoding: "utf8" });
  async function savedPdf(page: Page): Promise<string> {
    const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Credit report as PDF")]);
    return pdfText(await buffer(await download.createReadStream()));
  }

  it("follows a facility that had no application, and saves its reports", async () => {
    const running = await theStage();
    const visitor = await running.visit("/sponsor", { wallet: running.job.world.cast.sponsor });
    const { page } = visitor;
    page.setDefaultTimeout(SHOWN_MS);
    await connect(visitor);
    await page.getByRole("main").getByRole("link", { name: "Rackbond One" }).click();
    await page.getByTestId("forecast").getByText("Interest: Senior").waitFor();
    expect(await page.getByTestId("rent").innerText()).not.to.match(/\s0\.00/);
    await page.getByText("Loan balance").waitFor();
    await page.getByTestId("covenants").getByText("DSCR on the next date: cash trap").waitFor();
    await unfold(page, "Deadlines of all parties");
    await page.getByRole("columnheader", { name: "Act by" }).first().waitFor();
    await lookAt(page, "sponsor-running");

    const monthly = await page
      .getByRole("link", { name: /^\d{4}-\d\d PDF$/ })
      .last()
      .getAttribute("href");
    expect(pdfText(await (await page.request.get(monthly!)).body())).to.contain("Rackbond One");
    const load = (deal: object) =>
      page
        .locator('input[accept=".json"]')
        .setInputFiles({ name: "deal.json", mimeType: "application/json", buffer: Buffer.from(JSON.stringify(deal)) });
    await load({ start: "soon" });
    await page.getByRole("alert").getByText("soon").first().waitFor();
    await load({ ...dealTemplate("2026-01-01"), title: "石狩ファンド€" });
    await press(page, "Simulate");
    expect(await savedPdf(page)).to.contain("石狩ファンド€");
    await visitor.context.close();
    expect(visitor.complaints).to.deep.equal([]);
  });

  it("goes from Try it to a facility that investors have subscribed to, and that has drawn", async () => {
    const { contracts } = stage.job.program;
    const { cast, deployment } = stage.job.world;
    const { page, account, complaints, context } = await stage.tryAs("sponsor");
    page.setDefaultTimeout(SHOWN_MS);
    await page.getByRole("link", { name: "Describe a deal" }).click();

    const faulty = Buffer.from('\ufeff{"name": "Not A Name", "start": "soon"}', "utf16le");
    await page
      .locator('input[accept=".json"]')
      .setInputFiles({ name: "deal.json", mimeType: "application/json", buffer: faulty });
    expect(await page.getByTestId("faults").innerText())
      .to.contain("Not A Name")
      .and.contain("soon");
    expect(await page.getByRole("button", { name: "Submit the deal" }).isDisabled()).to.equal(true);
    await press(page, /^Drop the file/);

    const field = (label: string) => page.getByLabel(label, { exact: true });
    await field("Currency").selectOption("JPY");
    expect(await field("Cost of all GPUs").inputValue()).to.equal("1,500,000,000");
    await lookAt(page, "sponsor-yen");
    await field("Currency").selectOption("USD");

    const typed = {
      "Name of the deal": "<b>Sixteen</b> H200",
      "Number of GPUs": "16",
      "Cost of all GPUs": "600,000",
      "Senior debt": "360,000",
      Coupon: "8.75%",
    };
    for (const [label, value] of Object.entries(typed)) await field(label).fill(value);
    await press(page, "Simulate");
    await page.getByTestId("report").getByRole("cell", { name: "360,000 tUSD" }).waitFor();
    await lookAt(page, "sponsor-deal");
    const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Credit report as HTML")]);
    expect(await text(await download.createReadStream()))
      .to.contain("Sixteen")
      .and.not.contain("<b>Sixteen");

    const contract = { name: "lease.pdf", mimeType: "application/pdf", buffer: Buffer.from("The lease.") };
    await page.locator("input[name=contract]").setInputFiles(contract);
    await press(page, "Submit the deal");
    await confirm(page);
    await page.getByRole("heading", { name: "<b>Sixteen</b> H200" }).waitFor();
    await page.getByTestId("next-step").getByText("Follow your deal").waitFor();
    await page.getByText("1 step done").waitFor();
    await stage.answer();
    await unfold(page.getByTestId("issuer-open"), "What is to be signed");
    await page.getByTestId("issuer-open").getByText("It pays 8.75% a year").waitFor();
    expect(await page.getByRole("button", { name: "Approve" }).count()).to.equal(0);

    const issuer = await stage.visit("/sponsor", { wallet: cast.offices.ISSUER });
    await connect(issuer);
    await issuer.page.getByRole("link", { name: /Sixteen/ }).click();
    await press(issuer.page, "Approve");
    await issuer.page.getByRole("dialog").getByText(`Its sponsor ${account} draws`).waitFor();
    expect(await clipped(issuer.page)).to.deep.equal([]);
    await confirmAll(issuer.page);
    await issuer.context.close();
    await page.getByText(`${cast.offices.ISSUER.address} has proposed this`).waitFor();
    await lookAt(page, "sponsor-proposed");

    await stage.answer();
    await page.reload(); // closes the folds that were opened to look at the page
    await page.getByTestId("prospectus-open").waitFor();
    expect(await page.locator("main [aria-current=step]").getAttribute("data-testid")).to.equal("prospectus-open");
    expect(await page.locator("main").innerText()).not.to.match(/rackbond \w|must run the agent/);
    await press(page, "Publish the prospectus");
    await confirmAll(page);
    await page.getByTestId("raise-open").getByText("Tranche A: 0.00 tUSD of 360,000.00").waitFor();
    await stage.answer();
    const coin = contracts.classToken(deployment.addresses.asset);
    const heldAssets = await coin.balanceOf(cast.operator.address);
    for (const name of ["End the raise", /^Draw on lot \d+ and pay/, "Close the availability period"]) {
      await press(page, name);
      await confirmAll(page);
    }
    await page.getByTestId("drawn").waitFor();
    const rent = page.getByTestId("forecast").getByRole("row", { name: /Rent not yet invoiced/ });
    expect(await rent.innerText()).to.contain("28,032.00"); // 16 GPUs for 730 hours at 2.40
    await page.getByTestId("covenants").getByText("The date's rent can fall by").first().waitFor();
    await lookAt(page, "sponsor-drawn");
    await press(page, "Simulate");
    expect(await savedPdf(page))
      .to.contain("<b>Sixteen</b> H200")
      .and.contain("$360,000");
    await page.setViewportSize({ width: 360, height: 740 });

    await page.getByRole("link", { name: "Open the facility" }).click();
    await page.getByText("finances 16 leased GPUs").waitFor({ state: "attached" });
    await page.getByTestId("documents").locator("input[type=file]").setInputFiles(contract);
    await page.getByText('This file is "Contract of lease').waitFor();
    const facility = contracts.facility(page.url().split("/").at(-1)!);
    await page.getByRole("tab", { name: "Collateral" }).click();
    await page.getByRole("button", { name: /^Details of lot/ }).click();
    await page.getByTestId("terms").locator("input[type=file]").setInputFiles(contract);
    await page.getByText("This file is the legal contract that the lease names").waitFor({ state: "attached" });
    expect([await facility.sponsor(), FACILITY_STATES[Number(await facility.state())]]).to.deep.equal([
      account,
      "Performing",
    ]);
    expect(await contracts.classToken(await facility.classToken(0)).balanceOf(cast.lender.address)).to.equal(
      360_000n * USD,
    );
    expect((await coin.balanceOf(cast.operator.address)) - heldAssets).to.equal(600_000n * USD);
    await context.close();
    expect([...complaints, ...issuer.complaints]).to.deep.equal([]);
  });
});
