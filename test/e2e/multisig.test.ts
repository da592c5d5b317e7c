import { readFileSync } from "node:fs";
import { expect } from "chai";
import { id, Wallet } from "ethers";
import type { Locator, Page } from "playwright-core";

import type { Call } from "../../server/actions/action.ts";
import { order } from "../../server/actions/trading/orders.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { send } from "../../server/protocol/contracts.ts";
import type { SigningRequest } from "../../server/protocol/safe.ts";
import { deploySafes, type Safe } from "../../world/safe.ts";
import { lookAt } from "./looking.ts";
import { theStage, type Stage, type Visitor } from "./stage.ts";
import { confirmAll, connect, settled } from "./visiting.ts";

// An investor whose money is in a real 2-of-3 Safe, at a browser without a wallet. The owners get only the files.

const SHOWN_MS = scaledMs(60_000);
const UNIT = 1_000_000n;

describe("story of an investor with a Safe", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  let safe: Safe;
  let relayer: Wallet;
  let visitor: Visitor;
  let page: Page;

  before(async () => {
    stage = await theStage();
    relayer = new Wallet(id("the relayer of a Safe"), stage.job.provider);
    await stage.job.demo!.admit(relayer.address, "buyer");
    safe = await (await deploySafes(relayer)).create();
    visitor = await stage.visit("/");
    ({ page } = visitor);
    page.setDefaultTimeout(SHOWN_MS);
  });
  afterEach(() => expect(visitor.complaints.splice(0)).to.deep.equal([]));
  after(() => visitor.context.close());

  const contracts = () => stage.job.program.contracts;
  const coin = () => contracts().classToken(stage.job.world.deployment.addresses.asset);
  const seniorOf = async (facility: string) =>
    contracts().classToken(await contracts().facility(facility).classToken(0));
  const fund = async (units: bigint) => await send(coin().connect(relayer).transfer(safe.address, units));
  const button = (on: Locator | Page, name: string | RegExp) => on.getByRole("button", { name, exact: true });
  const main = () => page.getByRole("main");
  const dialog = () => page.getByRole("dialog");
  const newest = () => page.getByTestId("saved").first();
  const stateIs = (state: string) => newest().getByRole("status").getByText(state).waitFor();
  const jsonIn = (file: string): unknown => JSON.parse(readFileSync(file, "utf8"));

  const download = async (on: Locator, name: string): Promise<string> => {
    const [file] = await Promise.all([page.waitForEvent("download"), button(on, name).click()]);
    return await file.path();
  };
  const message = async (on: Locator) => jsonIn(await download(on, "Message to sign")) as SigningRequest;
  const saveBatch = async (): Promise<string> => {
    await button(dialog(), "Save for signing").click();
    return await download(dialog(), "Batch for a Safe");
  };
  const check = async () => {
    await stage.job.program.follow();
    await page.goto("/multisig");
    await button(newest(), "Check the outcome").click();
  };
  const subscribe = async () => {
    await page.goto(`/facilities/${stage.raising}`);
    await page.getByRole("textbox", { name: "You subscribe", exact: true }).fill("10,000 tUSD");
    await button(main(), "Review subscription").click();
  };

  it("names its Safe, which shows nothing private", async () => {
    await page.getByTestId("connect").click();
    await page.getByRole("menuitem", { name: "Safe or custodian" }).click();
    const name = async (text: string) => {
      await page.getByLabel("Address of the Safe").fill(text);
      await button(page, "Use this account").click();
    };
    await name(`eth:${safe.address}`);
    await page.getByText('The prefix "eth:" names a chain').waitFor();
    await name(`eip155:31337:${safe.address}`);
    await page.getByText("This account is a contract").waitFor();
    await page.goto("/portfolio");
    await button(main(), "Sign in").first().waitFor();
    expect((await page.request.get(`/v1/accounts/${safe.address}/portfolio`)).status()).to.equal(401);
  });

  it("signs in with two owners' signatures of a message that has survived a reload", async () => {
    await button(main(), "Sign in").first().click();
    const asked = await message(newest());
    await page.reload();
    await button(main(), "Sign in").click();
    expect(await message(newest())).to.deep.equal(asked);
    const paste = async (ownerCount: number) => {
      const signatures = safe.owners.slice(-ownerCount).map((one) => one.signingKey.sign(asked.safeHash).serialized);
      await newest().getByLabel("Signature").fill(signatures.join("\n"));
      await button(newest(), "Use this signature").click();
    };
    await paste(1);
    await newest().getByText("does not accept this signature").waitFor();
    await paste(2);
    await page.getByText("Signed in until").waitFor();
  });

  it("asks for a credential, and presents it by a batch", async () => {
    await page.goto("/start");
    await page.getByLabel("Your name, and how to reach you").fill("treasury@example.org");
    await page.getByLabel("Country of residence").selectOption("Japan");
    await button(page, "Ask for a credential").click();
    await page.getByText("has had your request since").waitFor();
    const provider = await stage.visit("/start", { wallet: stage.job.world.cast.kycProvider });
    await connect(provider);
    const request = provider.page.getByTestId("request").filter({ hasText: "treasury@example.org" });
    await button(request, "Sign the credential").click({ timeout: SHOWN_MS });
    await confirmAll(provider.page);
    await provider.context.close();

    await page.reload();
    await button(page, "Present the credential").click();
    await safe.executeFile(await saveBatch());
    await check();
    await stateIs("Done");
    expect(await (await seniorOf(stage.raising)).canReceive(safe.address)).to.equal(true);
  });

  it("is warned before it saves a subscription twice, and learns that it failed inside the Safe", async () => {
    await fund(10_000n * UNIT);
    await subscribe();
    const batch = await saveBatch();
    const file = await download(dialog(), "Calls for a custodian");
    const { calls, description } = jsonIn(file) as { calls: Call[]; description: string };
    expect(description)
      .to.contain("10,000.00")
      .and.match(/Checked at block \d+/);
    expect(calls.map(({ to }) => to)).to.deep.equal([coin().target, stage.raising]);
    await check();
    await newest().getByText("No execution was found yet").waitFor();
    await subscribe();
    await dialog().getByText("you may pay twice").waitFor();
    expect(await button(dialog(), "Save for signing").isDisabled()).to.equal(true);

    // Some of the money is spent before the owners execute.
    await safe.execute([await coin().transfer.populateTransaction(relayer.address, UNIT)]);
    expect((await safe.executeFile(batch, { safeTxGas: 1_000_000 })).status).to.equal(1);
    await check();
    await stateIs("Failed");
    expect(await (await seniorOf(stage.raising)).balanceOf(safe.address)).to.equal(0n);
  });

  it("subscribes with approval and payment in one batch", async () => {
    await fund(UNIT);
    await subscribe();
    await safe.executeFile(await saveBatch());
    await check();
    await stateIs("Done");
    expect(await (await seniorOf(stage.raising)).balanceOf(safe.address)).to.equal(10_000n * UNIT);
    expect(await coin().balanceOf(safe.address)).to.equal(0n);
    await page.getByRole("navigation", { name: "Roles" }).getByRole("link", { name: "Investor" }).waitFor();
  });

  it("claims income", async () => {
    await stage.job.demo!.admit(safe.address, "investor");
    const senior = await seniorOf(stage.performing);
    const [claimable, before] = [await senior.claimableAssets(safe.address), await coin().balanceOf(safe.address)];
    expect(claimable).to.be.above(0n);
    await page.goto("/portfolio");
    await button(main(), "Claim all").click();
    await safe.executeFile(await saveBatch());
    await check();
    await stateIs("Done");
    expect((await coin().balanceOf(safe.address)) - before).to.equal(claimable);
  });

  it("publishes the order that it saved, once the owners have signed it on chain", async () => {
    await page.goto("/actions?action=invest+order");
    const field = (name: keyof typeof order.fields) =>
      main().getByLabel(order.fields[name].label.en, { exact: true }).first();
    await field("side").click();
    await page.getByRole("option", { name: "sell" }).click();
    await field("class").fill("RB1A");
    await field("shares").fill("1,500 RB1A");
    await field("pricePerShare").fill("1");
    await button(main(), "Preview").click();
    const batch = await saveBatch();
    const { digest } = await message(dialog());
    await page.goto("/multisig");
    await lookAt(page, "multisig");
    await safe.executeFile(batch);
    await check();
    await button(newest(), "It was signed on chain").click();
    await newest().getByText("has not signed this message on chain").waitFor();
    await safe.signOnChain(digest);
    await stage.job.program.follow();
    await button(newest(), "It was signed on chain").click();
    await stateIs("Done");
    expect(await (await page.request.get(`/v1/orders?maker=${safe.address}`)).text()).to.contain(digest);
  });

  it("leaves its session and its list behind when it names another account", async () => {
    await button(main(), "Disconnect").click();
    await page.getByLabel("Address of the Safe").fill(relayer.address);
    await button(page, "Use this account").click();
    await page.getByText("treated as a custodian's key").waitFor();
    await page.getByText("Nothing is saved yet").waitFor();
    expect(await (await page.request.get("/v1/session")).json()).to.deep.equal({ viewer: null });
  });

  it("also registers a lot as an operator, and can read the chain for the pages of other roles", async () => {
    await visitor.context.close();
    visitor = await stage.visit("/multisig");
    ({ page } = visitor);
    page.setDefaultTimeout(SHOWN_MS);
    page.on("response", (response) => {
      if (response.url().endsWith("/chain/reads") && !response.ok())
        visitor.complaints.push(response.request().postData()!);
    });
    await page.getByLabel("Address of the Safe").fill(safe.address);
    await button(page, "Use this account").click();
    await page.getByText("This account is a contract").waitFor();
    const choose = async (name: string, option: string) => {
      await page.getByRole("combobox", { name }).click();
      await page.getByRole("option", { name: option }).first().click();
    };
    await page.goto("/operator/register");
    await page.getByRole("combobox", { name: "Country" }).fill("united sta");
    await page.getByRole("option", { name: "United States (US)" }).click();
    await page.getByLabel("Grid zone").fill("ERCOT");
    await button(page, "Register site").click();
    await safe.executeFile(await saveBatch());
    await stage.job.program.follow();

    const buffer = Buffer.from(["uuid,hostname,node_point", ...stage.newHost(49).rows].join("\n"));
    const register = async () => {
      await page.goto("/operator/register");
      await choose("Site", "ERCOT");
      await choose("GPU model", "H100");
      await page.getByLabel("Acquisition cost of the lot").fill("240000");
      await page.getByLabel("In service since").fill("2025-12-01");
      await page.locator("input[type=file]").first().setInputFiles({ name: "gpus.csv", mimeType: "text/csv", buffer });
      await button(page, "Register lot").click();
    };
    await register();
    await safe.executeFile(await saveBatch());
    await check();
    await button(newest(), "Mark as done").waitFor();
    await register();
    await button(dialog(), "Save for signing").click();
    const lotId = (await page.getByTestId("enrolled").getAttribute("data-lot"))!;
    const { identityRoot } = await contracts().registry.lot(lotId);
    expect((await page.request.get(`/v1/files/identities/${identityRoot}`)).status()).to.equal(200);

    for (const path of [`/operator/financing?lot=${lotId}`, "/staff", "/markets", "/actions?action=compute+rent"]) {
      await page.goto(path);
      await settled(page);
    }
  });
});
