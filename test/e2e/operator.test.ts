import { readFileSync } from "node:fs";
import { expect } from "chai";
import { JsonRpcSigner, id, toQuantity } from "ethers";
import type { Locator, Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { amountText } from "../../web/format.ts";
import { fund } from "../../world/seed.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { TERM_WORDS } from "../../server/wording/termLines.ts";
import { theStage, type Newcomer, type Stage } from "./stage.ts";
import { describeTypedForms } from "./typedForms.ts";
import { closeWhenDone, confirm, CONFIRM, confirmAll, confirmClosing, connect, settled, unfold } from "./visiting.ts";

// An operator's afternoon, from a browser without a wallet: a site and a lot from an export, a cost that is corrected, a
// lease with maintenance, telemetry that arrives, a facility that finances the lot, and a board that is replaced.

const SHOWN_MS = scaledMs(120_000);
const SENT_MS = scaledMs(120_000);
const DAY_MS = 86_400_000;
const UNITS = 10n ** 6n;
const CHANGES = "Replace a GPU, correct or retire a lot";
const NEW_BOARD = "GPU-5F2C9A10-77AA-4C1E-9D3B-1B0F6E2D4A01";

describe("an operator", function () {
  this.timeout(1_800_000);
  let stage: Stage;
  let visitor: Newcomer;
  let page: Page;
  /** The simulated host's list without its header: uuid, hostname, node_point. */
  let rows: string[];
  let lotId: string;
  const contracts = () => stage.job.program.contracts;
  const dialog = () => page.getByRole("dialog");
  const button = (name: string, within: Page | Locator = page) => within.getByRole("button", { name, exact: true });
  const step = (title: string) => page.locator(`tr[data-lot="${lotId}"] td[data-title="${title}"]`);
  const balance = () => contracts().classToken(stage.job.world.deployment.addresses.asset).balanceOf(visitor.account);

  before(async () => {
    stage = await theStage();
    visitor = await stage.tryAs("operator");
    page = visitor.page;
    page.setDefaultTimeout(SHOWN_MS);
    rows = readFileSync(await stage.download(visitor, /GPU list/), "utf8")
      .trimEnd()
      .split("\n")
      .slice(1);
  });
  after(async () => {
    await visitor.context.close();
  });

  async function choose(label: string, option: string | RegExp): Promise<void> {
    await page.getByRole("combobox", { name: label, exact: true }).click();
    await page.getByRole("option", { name: option }).click();
  }

  async function open(path: string): Promise<void> {
    await stage.job.program.follow();
    await page.goto(path);
    await settled(page);
  }

  async function drop(name: string, lines: readonly string[]): Promise<void> {
    const buffer = Buffer.from(`${lines.join("\n")}\n`);
    await page.locator("input[type=file]").first().setInputFiles({ name, mimeType: "text/csv", buffer });
  }

  /** The day `dayCount` days after the chain's, as YYYY-MM-DD. */
  async function dayIn(dayCount: number): Promise<string> {
    const { timestamp } = (await stage.job.provider.getBlock("latest"))!;
    return new Date(timestamp * 1000 + dayCount * DAY_MS).toISOString().slice(0, 10);
  }

  it("finds the country of its first site by name", async () => {
    await open("/operator/register");
    await page.getByRole("combobox", { name: "Country" }).fill("united sta");
    await page.getByRole("option", { name: "United States (US)" }).click();
    await page.getByLabel("Grid zone").fill("ERCOT");
    expect(await button("Register site").count()).to.equal(0);
  });

  it("is told that a cost has two meanings, and every wrong row of a CSV", async () => {
    await choose("GPU model", /H100/);
    await page.getByLabel("Acquisition cost of the lot").fill("240.000");
    await page.getByText("This can mean 240 or 240000").waitFor();
    await page.getByLabel("Acquisition cost of the lot").fill("24000");
    await page.getByText("twenty-four thousand tUSD").waitFor();
    await page.getByLabel("In service since").fill("2025-12-01");
    const [first = "", second = ""] = rows;
    await drop("wrong.csv", ["uuid,hostname,node_point", first, first, second.replace("GPU-", "MIG-"), "GPU-1,x"]);
    const faults = page.getByTestId("faults");
    await faults.waitFor();
    expect(await faults.locator("tbody tr td:first-child").allInnerTexts()).to.deep.equal(["3", "4", "5"]);
    expect(await button("Register lot").isDisabled()).to.equal(true);
  });

  it("maps the columns of an export, and registers site, hosts and lot", async () => {
    await drop("export.csv", ["Board,Server,Public key", ...rows]);
    await page.getByLabel("Column with the UUID").selectOption("board");
    await page.getByLabel("Column with the host", { exact: true }).selectOption("server");
    await page.getByLabel("Column with the host's public key").selectOption("public key");
    await page.getByTestId("sound").waitFor();
    await button("Register lot").click();
    await dialog().getByText("24,000.00").waitFor();
    await dialog().getByText("United States · ERCOT").waitFor();
    // Another operator takes the id that the site was to get.
    const { provider, world } = stage.job;
    await send(contracts().registry.connect(world.cast.operator.connect(provider)).registerSite("0x4a50", id("Tokyo")));
    await confirm(page);
    expect(await dialog().getByTestId("changed").innerText()).to.match(/Site \d+ · United States[^]+Site \d+ · /);
    await confirmClosing(page);
    const enrolled = page.getByTestId("enrolled");
    await enrolled.waitFor({ timeout: SENT_MS });
    lotId = (await enrolled.getAttribute("data-lot"))!;
    const { identityRoot } = await contracts().registry.lot(lotId);
    const published = await fetch(`${stage.url}/v1/files/identities/${identityRoot}`);
    expect((await published.text()).trimEnd().split("\n")).to.have.length(8);
  });

  it("corrects the cost before it counts, and posts the bond", async () => {
    await open("/operator");
    await step("Attested").getByText("Auditor's turn").waitFor();
    await unfold(page, CHANGES);
    await page.getByLabel("Right cost of the lot").fill("240,000");
    await button("Correct the lot").click();
    await dialog().getByText("240,000.00").first().waitFor();
    await confirmAll(page);
    const [wrongId, rightId] = [lotId, String(BigInt(lotId) + 1n)];
    await page.getByRole("heading", { name: `Change lot ${rightId}` }).waitFor({ timeout: SENT_MS });
    lotId = rightId;
    const { registry } = contracts();
    const [wrong, right] = [await registry.lot(wrongId), await registry.lot(lotId)];
    expect([await registry.isRetired(wrongId), right.costAssets]).to.deep.equal([true, 240_000n * UNITS]);
    expect(right.identityRoot).to.equal(wrong.identityRoot);
    await open("/operator");
    await unfold(page, "Hosts, sites and deposits");
    await button("Add what is missing").click();
    await confirmAll(page);
  });

  it("finds its host by name, and no other node, and copies the set-up of its agent", async () => {
    await open(`/operator/register?lot=${lotId}#agent`);
    await page.getByRole("combobox", { name: "Node" }).click();
    await page.getByRole("option", { name: `${rows[0]!.split(",")[1]!.toLowerCase()} · node` }).waitFor();
    expect(await page.getByRole("option").count()).to.equal(1);
    await page.getByRole("option").click();
    await page.getByText("The first reading arrives after").waitFor();
    const text = await page.getByLabel("Environment file").innerText();
    expect(text).to.include(`RACKBOND_AGENT_LOT_ID=${lotId}`).and.to.include(`RACKBOND_AGENT_ORACLE=${stage.url}`);
  });

  it("sees what a facility would advance, and that evidence, a report and a lease are missing", async () => {
    await open(`/operator/financing?lot=${lotId}`);
    const loan = page.getByTestId("loan");
    await loan.getByText("A loan needs a lease with a fixed rent").waitFor();
    await loan.getByLabel("Monthly rent in dollars").fill("12000");
    await loan.locator(".loan-figures").waitFor();
    expect(await loan.getByRole("button", { name: "Apply for this loan" }).count(), "an estimate").to.equal(0);
    await unfold(page, "Pledge to another's facility");
    const advance = page.getByTestId(`advance-${stage.funding}`);
    await advance.waitFor();
    expect(await page.getByTestId(`advance-${stage.raising}`).count(), "it lists other lots").to.equal(0);
    await advance.getByText("70.00% of its cost of 240,000.00 tUSD").waitFor();
    await advance.getByText("The lot has evidence class 0, and the facility needs 2").waitFor();
    await stage.answer();
    await advance.getByText("The lot has evidence class 0").waitFor({ state: "detached" });
    expect(await advance.getByTestId("obstacles").innerText()).to.match(/never reported[^]*debt service cover/);
    expect(await advance.innerText()).not.to.contain("The lot meets all conditions");
  });

  it("withdraws a wrong draft; the lessee of the next one sees every term, and the lease is opened", async () => {
    await open("/operator/leases");
    const form = page.getByTestId("draft");
    const draft = async (rent: string) => {
      await form.getByLabel("Start").fill(await dayIn(1));
      expect(await form.locator("input:visible").count()).to.equal(5);
      await button("Save draft").click();
      await form.getByText("Enter an amount").first().waitFor(); // the rent is not said yet
      await form.getByLabel("Rent per month").fill(rent);
      await form.getByText("Rent for a month of total outage").waitFor();
      await button("Save draft").click();
      await page.getByText("waiting for the lessee").waitFor();
    };
    await draft("840");
    await page.getByText("36 (36 committed)").waitFor();
    await button("Withdraw").click();
    await page.getByText("waiting for the lessee").waitFor({ state: "detached" });
    await button("Draft a lease").click();
    await unfold(form, "More terms");
    await form.getByLabel("Time to pay").fill("soon");
    await form.getByText("More terms").click();
    await button("Save draft").click(); // a fault unfolds its field
    await form.getByLabel("Time to pay").fill("10");
    await form.getByText("More terms").click();
    await draft("8400");

    const wallet = stage.job.world.cast.lessees.find(({ address }) => address === stage.lessee)!;
    const lessee = await stage.visit("/operator/leases", { wallet });
    try {
      await connect(lessee);
      await button("Sign", lessee.page).click();
      const shown = lessee.page.getByRole("dialog");
      await shown.getByText("8,400.00").first().waitFor();
      const { lateFee, cure, sla, renewal, purchase, countries, documentHash, salt } = TERM_WORDS.en;
      await unfold(shown);
      expect(await shown.innerText())
        .not.to.contain(renewal)
        .and.not.to.contain(purchase);
      for (const label of [lateFee, cure, sla, countries, documentHash, salt])
        expect(await shown.getByText(label, { exact: true }).count(), label).to.equal(1);
      expect(lessee.complaints).to.deep.equal([]);
    } finally {
      await lessee.context.close();
    }

    await stage.answer();
    await open("/operator/leases");
    await button("Open").click();
    // The terms are not folded away, because only the operator can compare them with its draft.
    await page.getByRole("dialog").getByText("Time to pay", { exact: false }).first().waitFor();
    expect(await page.getByRole("dialog").innerText()).to.contain("could not be compared with your draft");
    await confirmClosing(page);
    const { terms } = await contracts().leases.lease(await contracts().leases.leaseOf(lotId));
    expect([terms.lessee, terms.payee, terms.baseRentAssets]).to.deep.equal([
      stage.lessee,
      visitor.account,
      8_400n * UNITS,
    ]);
  });

  it("announces maintenance within the hours that the lessee agreed to", async () => {
    await stage.answer();
    await open(`/operator/leases?lease=${await contracts().leases.leaseOf(lotId)}`);
    const maintenance = page.getByTestId("maintenance");
    await maintenance.getByLabel("From (UTC)").fill(`${await dayIn(1)}T02:00`);
    await maintenance.getByLabel("Hours", { exact: true }).fill("4");
    await maintenance.getByText("a window needs two days of notice").waitFor();
    await maintenance.getByLabel("From (UTC)").fill(`${await dayIn(5)}T02:00`);
    await maintenance.getByLabel("Reason").selectOption("cooling");
    await button("Announce", maintenance).click();
    await confirmAll(page);
    await maintenance.getByRole("cell", { name: "cooling" }).waitFor();
    await maintenance.getByText("44 are left").waitFor();
  });

  it("sees the first telemetry within the hour, beside that of other lots; a day later it is final", async () => {
    await stage.passHours(2);
    await open("/operator");
    await step("Attested").getByText("Level 2 of 4").waitFor();
    await step("Reporting").getByText("8 of 8").waitFor();
    await step("Financed").getByText("Your turn").waitFor();
    await button(`Lot ${lotId}: show its hours`).click();
    const telemetry = page.getByTestId("telemetry");
    await telemetry.getByText("In the challenge window").waitFor();
    expect(await telemetry.getByTestId("newest-final").innerText()).to.equal("—");
    await page.locator("#gpus").getByText("8 of 8").first().waitFor();
    await unfold(page, "Comparison with other lots of the same model");
    await page.getByTestId("comparison").getByText("this lot", { exact: true }).waitFor();
    expect(await page.getByTestId("comparison").locator("tbody tr").count()).to.be.above(1);
    await stage.passChallenge();
    await open("/operator");
    await unfold(page, "Use and power, hour by hour");
    await page.getByTestId("newest-final").filter({ hasText: "UTC" }).waitFor();
  });

  it("replaces one board with one row, also if the connection is lost between its two steps", async () => {
    const [old = ""] = rows[2]!.split(",");
    await unfold(page, CHANGES);
    await page.getByLabel("Old GPU (UUID or serial)").fill(old);
    await page.getByLabel("UUID of the new GPU").fill(NEW_BOARD);
    await button("Replace the GPU").click();
    await dialog().getByText("GPU 2", { exact: true }).waitFor();
    const isUpload = (url: URL) => url.pathname.startsWith("/v1/files/identities/");
    await page.route(isUpload, (route) =>
      route.request().method() === "PUT" ? route.abort("aborted") : route.continue(),
    );
    await confirm(page);
    await dialog().getByRole("alert").getByText("The outcome is not known yet").waitFor({ timeout: SENT_MS });
    await page.unroute(isUpload);
    await stage.job.program.follow();
    await button("Check again", dialog()).click();
    await closeWhenDone(page);
    const published = await fetch(
      `${stage.url}/v1/files/identities/${(await contracts().registry.lot(lotId)).identityRoot}`,
    );
    const names = (await published.text())
      .trimEnd()
      .split("\n")
      .map((line) => (JSON.parse(line) as { name: string }).name);
    expect(names).to.deep.equal(rows.map((row) => row.split(",")[0]!.toUpperCase()).with(2, NEW_BOARD));
    await stage.answer();
  });

  it("offers the lot, and is paid when the sponsor has drawn", async () => {
    const before = await balance();
    await open(`/operator/financing?lot=${lotId}`);
    const advance = page.getByTestId(`advance-${stage.funding}`);
    await unfold(page, "Pledge to another's facility");
    await advance.getByText("The lot meets all conditions.").waitFor();
    await advance.getByText("What becomes of the rent on each payment date").first().click();
    await advance.getByRole("columnheader", { name: "Back to the operator" }).waitFor();
    await button("Offer the lot", advance).click();
    await dialog().getByText("Effective yearly rate").waitFor();
    await dialog().getByText("168,000.00").first().waitFor();
    await page.getByLabel("I have checked this, and accept it").check(); // the sponsor is another account
    await confirmAll(page);
    await stage.answer();
    await advance.getByText("The lot is financed with 168,000.00 tUSD").waitFor();
    await advance.getByText("The senior tranches are still owed").waitFor();
    expect(await contracts().registry.lienHolder(lotId)).to.equal(stage.funding);
    expect((await balance()) - before).to.equal(168_000n * UNITS);
    expect(visitor.complaints).to.deep.equal([]);
  });
});

describe("the operator of a lot that secures its loan", function () {
  this.timeout(1_800_000);

  it("sees its fee for operating costs, and withdraws it", async () => {
    const stage = await theStage();
    const { cast, deployment } = stage.job.world;
    const { facility, classToken } = stage.job.program.contracts;
    const balance = () => classToken(deployment.addresses.asset).balanceOf(cast.operator);
    const [before, feeAssets] = [await balance(), await facility(stage.performing).claimableAssets(cast.operator)];
    const visitor = await stage.visit("/operator/financing?lot=1", { wallet: cast.operator });
    try {
      await connect(visitor);
      const loan = visitor.page.getByTestId("own-loan");
      await loan
        .getByText(amountText(feeAssets, 6, "en"))
        .first()
        .waitFor();
      await loan.getByRole("button", { name: "Withdraw your money" }).click();
      await confirmAll(visitor.page);
      expect((await balance()) - before).to.equal(feeAssets);
    } finally {
      await visitor.context.close();
    }
  });
});

describe("the sponsor of a facility", function () {
  this.timeout(1_800_000);

  it("finds the lot that is offered, draws on it once in two attempts and pays its operator, who then collects rent", async () => {
    const stage = await theStage();
    const { provider, world } = stage.job;
    const { operator, auditor, sponsor } = world.cast;
    const { addresses } = world.deployment;
    const { registry, leases, bonds, classToken } = contractsAt(addresses, operator.connect(provider));
    const { siteId, modelId, commissionedAt } = await registry.lot(1);
    await send(registry.registerLot(siteId, modelId, 1, 10_000n * UNITS, commissionedAt, id("a board")));
    const lotId = await registry.lotCount();
    const { timestamp } = (await provider.getBlock("latest"))!;
    await send(registry.connect(auditor.connect(provider)).attest(lotId, 2, timestamp + 3600, id("inventory")));
    await send(registry.offerLien(lotId, stage.funding));
    const bondAssets = await bonds.requiredLotAssets(lotId);
    await fund({ provider, addresses }, operator, addresses.bonds, bondAssets);
    await send(bonds.post(await bonds.lotBondId(lotId), bondAssets));

    // Income of the lot before its pledge, as the compute market passes it on.
    const market = new JsonRpcSigner(provider, addresses.compute!);
    await provider.send("hardhat_impersonateAccount", [market.address]);
    await provider.send("hardhat_setBalance", [market.address, toQuantity(10n ** 18n)]);
    const coin = classToken(addresses.asset);
    await fund({ provider, addresses }, operator, addresses.asset, 50n * UNITS);
    await send(coin.transfer(market.address, 50n * UNITS));
    await send(coin.connect(market).approve(addresses.leases, 50n * UNITS));
    await send(leases.connect(market).remit(lotId, addresses.asset, 0, 50n * UNITS, timestamp));
    await stage.job.program.follow();
    const before =
      (await coin.balanceOf(operator.address)) + (await leases.collectableAssets(operator, addresses.asset));

    const drawing = await stage.visit("/operator/financing", { wallet: sponsor });
    const collecting = await stage.visit("/operator/financing", { wallet: operator });
    try {
      const { page } = drawing;
      await connect(drawing);
      await page.getByRole("link", { name: `Lot ${lotId}`, exact: true }).click();
      await page.getByLabel("Amount to draw", { exact: true }).fill("6000");
      expect(await page.getByRole("button", { name: "Draw", exact: true }).isDisabled()).to.equal(true);
      await page.getByRole("radio", { name: "The lot's operator" }).check();
      await page.getByRole("button", { name: "Draw", exact: true }).click();
      await page.getByRole("dialog").getByText("6,000.00").first().waitFor();
      expect(await page.getByRole("button", { name: CONFIRM }).isDisabled()).to.equal(true);
      await page.getByLabel("I have checked this, and accept it").check(); // the lot has no rent
      drawing.wallet!.rejectNext(1); // the withdrawal, after the draw
      await confirm(page);
      await page.getByRole("dialog").getByRole("button", { name: "Continue with step 2" }).click({ timeout: SENT_MS });
      await closeWhenDone(page);
      await page.getByText("The lot is financed with 6,000.00 tUSD").waitFor();

      await connect(collecting);
      const collect = collecting.page.locator("main button", { hasText: "Collect the rent" });
      await collect.click();
      await confirm(collecting.page);
      await collect.waitFor({ state: "detached" }); // its dialog stays
      await closeWhenDone(collecting.page);
      expect(await leases.collectableAssets(operator, addresses.asset)).to.equal(0n);
      expect((await coin.balanceOf(operator.address)) - before).to.equal(6_000n * UNITS);
      expect([...drawing.complaints, ...collecting.complaints]).to.deep.equal([]);
    } finally {
      await drawing.context.close();
      await collecting.context.close();
    }
  });
});

describeTypedForms();
