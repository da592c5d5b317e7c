import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

import { expect } from "chai";
import type { Page } from "playwright-core";

import { lookAt } from "./looking.ts";
import { theStage, type Newcomer, type Stage } from "./stage.ts";
import { confirm, confirmAll, unfold } from "./visiting.ts";

// A visitor tries the lessee's role, from the offer to a paid invoice. A paying agent pays one for it.

describe("a lessee", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  let lessee: Newcomer;
  let page: Page;
  let leaseId: bigint;
  before(async () => {
    stage = await theStage();
    lessee = await stage.tryAs("lessee");
    ({ page } = lessee);
  });
  afterEach(() => expect(lessee.complaints.splice(0)).to.deep.equal([]));
  after(() => lessee.context.close());

  const leases = () => stage.job.program.contracts.leases;
  const status = async () => (await leases().lease(leaseId)).status;
  const button = (name: string, on = page) => on.getByRole("button", { name, exact: true });
  const nextStep = (text: string) => page.getByTestId("next-step").getByText(text);
  const saved = async (name: string) => {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name }).click()]);
    return await download.path();
  };

  it("sees the hardware and the cost of its offer, and signs it", async () => {
    await nextStep("Read your offer").click();
    const offer = await page.getByTestId("offer").innerText();
    await lookAt(page, "lessee-offer");
    await button("Sign").click();
    await page.getByRole("dialog").getByText("Rent for a month of total outage").waitFor();
    const dialog = await page.getByRole("dialog").innerText();
    await confirmAll(page);
    await stage.answer();
    leaseId = (await leases().queryFilter(leases().filters.Opened(undefined, undefined, lessee.account)))[0]!.args
      .leaseId;
    const total = (12n * (await leases().rentAt(leaseId, 0))) / 10n ** 6n;
    expect(offer).to.match(new RegExp(`^Rent per month\\s+${(total / 12n).toLocaleString("en-US")}.00[^]*Deposit`));
    for (const text of [offer, dialog])
      expect(text)
        .to.include("8 × NVIDIA H100")
        .and.include(`${total.toLocaleString("en-US")}.00`);
    await nextStep("Follow your lease").waitFor();
  });

  it("finds the facility that a rent is assigned to, saves an invoice, and follows its proof", async () => {
    await page.goto("/start");
    await page.getByRole("link", { name: "Look at a month's invoice" }).click();
    await page.getByTestId("assignment").getByRole("link", { name: "Rackbond One" }).waitFor();
    const text = execFileSync("pdftotext", ["-layout", await saved("PDF RB-1-001"), "-"]).toString();
    for (const part of ["Demo Lessee 1", "Rackbond One (the rent is assigned", "not a tax invoice"])
      expect(text).to.include(part);
    expect(readFileSync(await saved("Save as CSV"), "utf8")).to.include("\r\nRB-1-001,Rent,Paid,");
    const [proof, meters] = text.match(/http:\S+/g)!;
    expect((await (await fetch(meters!)).text()).split("\n").length).to.be.above(31 * 24);
    await page.goto(proof);
    await page.getByText("The host signed this hour").waitFor();
  });

  it("prepays and renews", async () => {
    await page.goto("/lessee");
    await button(`Show lease ${leaseId}`).click();
    await page.getByRole("textbox", { name: "Amount" }).fill("1500");
    await button("Preview").click();
    await confirmAll(page);
    await button("Renew").click();
    await confirmAll(page);
    await button("Renew").waitFor({ state: "detached" });
    const { prepaidAssets, periodCount } = await status();
    expect([prepaidAssets, periodCount]).to.deep.equal([1_500_000_000n, 24n]);
  });

  it("gives notice, and is asked to pay the rest of the fee", async () => {
    await button("Give notice").click();
    await confirmAll(page);
    await nextStep("Pay your invoice").click();
    await page
      .getByRole("row", { name: `PDF RB-${leaseId}-002` })
      .getByText("10,000.00")
      .waitFor();
    await lookAt(page, "lessee-invoice");
  });

  it("has the invoice paid by an agent that names the lessee", async () => {
    const agent = await stage.tryAs("buyer");
    await agent.page.goto("/lessee");
    await unfold(agent.page, "Pay for somebody else");
    await agent.page.getByLabel("Invoice or lease number").fill(`RB-${leaseId}-002`);
    await button("Open the lease", agent.page).click();
    const { lessee: paidFor } = (await leases().lease(leaseId)).terms;
    await agent.page.getByLabel("Lessee that you pay for").fill(paidFor);
    await button("Pay", agent.page).click();
    await agent.page.getByRole("row", { name: "Payee of" }).getByText(stage.job.world.cast.operator.address).waitFor();
    await confirm(agent.page);
    await agent.page.getByTestId("done").getByText(`You paid invoice RB-${leaseId}-002.`).waitFor();
    await agent.context.close();
    expect((await status()).owedAssets).to.equal(0n);
    await nextStep("Follow your lease").waitFor();
  });
});
