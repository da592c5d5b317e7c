import { expect } from "chai";
import { id, Wallet } from "ethers";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { checkFirstPageStates } from "./firstPage.ts";
import { axeFindings } from "./looking.ts";
import { theStage, type Stage, type Visitor } from "./stage.ts";
import { confirm, confirmAll, connect, settled } from "./visiting.ts";

// The way in, and the frame around all pages: the demo wallet, one's own wallet, credentials, the keyboard.

const SHOWN_MS = scaledMs(60_000);
const PHONE = { width: 360, height: 640 };

describe("the way in", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  const visitors: Visitor[] = [];
  before(async () => (stage = await theStage()));
  afterEach(async () => {
    const closed = visitors.splice(0);
    for (const { context } of closed) await context.close();
    expect(closed.flatMap(({ complaints }) => complaints)).to.deep.equal([]);
  });

  const kept = <V extends Visitor>(visitor: V): V => {
    visitor.page.setDefaultTimeout(SHOWN_MS);
    visitors.push(visitor);
    return visitor;
  };
  const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true });
  const focused = (page: Page, selector: string) => page.locator(`${selector}:focus`).waitFor({ state: "attached" });
  const nextStep = (page: Page, text: string) => page.getByTestId("next-step").getByText(text).waitFor();
  const roleLinks = (page: Page) => page.getByRole("navigation", { name: "Roles", exact: true }).getByRole("link");
  const coin = () => stage.job.program.contracts.classToken(stage.job.world.deployment.addresses.asset);

  it("leads from the first page to a purchase in four clicks, and from an offer's row in five", async () => {
    for (const isByRow of [false, true]) {
      const { page } = kept(await stage.visit("/"));
      if (isByRow) await page.getByRole("link", { name: "Buy · Rackbond One · Senior" }).click();
      await page.getByTestId(isByRow ? "become-investor" : "way-in").click();
      await page.getByRole("textbox", { name: "You invest" }).click();
      await page.getByRole("textbox", { name: "You invest" }).fill("100");
      await button(page, "Review purchase").click();
      await confirm(page);
      await page
        .getByRole("dialog")
        .getByText(/^You invested (99|100)\.\d\d/)
        .waitFor();
    }
  });

  it("shows fifty facilities, one in trouble, unknown figures and an empty platform", async () => {
    const { page } = kept(await stage.visit("/health", PHONE));
    await checkFirstPageStates(page, stage.performing, async (state) => {
      expect(await axeFindings(page), state).to.deep.equal([]);
    });
  });

  it("gives an investor a claim that waits, and keeps the demo wallet over a reload", async () => {
    const { page, account } = kept(await stage.tryAs("investor"));
    await page.getByRole("link", { name: "Claim your income" }).click();
    await page.reload();
    await page.getByRole("complementary").getByText("Investor, with test money").waitFor();
    await nextStep(page, "Claim your payments");
    const before = await coin().balanceOf(account);
    await button(page, "Claim all").click();
    await page.getByRole("dialog").getByText("The demo wallet signs as soon as").waitFor();
    await confirmAll(page);
    // The first date pays 9.5 % on 10,000 for 33 days of 360.
    expect((await coin().balanceOf(account)) - before).to.be.at.least(87_083_333n);
    await nextStep(page, "Follow your holdings");
  });

  it("shows a visitor three roles, and offers each one's demo wallet on its pages", async () => {
    const { page } = kept(await stage.visit("/"));
    const menu = page.getByTestId("menu");
    await settled(page);
    expect(await roleLinks(page).allInnerTexts()).to.deep.equal(["Investor", "Operator", "Auditor"]);
    for (const role of ["Operator", "Auditor"]) {
      await roleLinks(page).getByText(role).click();
      await menu.getByRole("button", { name: `Try it as ${role}` }).click();
      await page.getByRole("complementary").getByText(`${role}, with test money`).waitFor();
    }
    await menu.getByRole("link", { name: "Find a GPU" }).click();
    await page.reload();
    await menu.locator("[aria-current=page]").getByText("Find a GPU").waitFor();
  });

  it("adds to the menu the role that an account has, and never offers to replace its wallet", async () => {
    const { saver, operator, auditor, sponsor } = stage.job.world.cast;
    for (const wallet of [saver, operator, auditor, sponsor]) {
      const visitor = kept(await stage.visit("/audit/reserves", { wallet }));
      const { page } = visitor;
      await connect(visitor);
      await page.getByTestId("next-step").waitFor();
      await settled(page);
      expect((await roleLinks(page).allInnerTexts()).slice(3)).to.deep.equal(wallet === sponsor ? ["Sponsor"] : []);
      expect(await page.getByTestId("become-auditor").count()).to.equal(0);
    }
  });

  it("loads the demo wallet's code only when it is tried", async () => {
    const { page } = kept(await stage.visit("/health"));
    const loaded: string[] = [];
    page.on("request", (request) => loaded.push(request.url()));
    const isLoaded = () => loaded.some((url) => url.includes("/demoWallet-"));
    await page.goto("/start");
    await settled(page);
    expect(isLoaded()).to.equal(false);
    await page.getByTestId("try-operator").click();
    await page.waitForURL("/operator/register");
    expect(isLoaded()).to.equal(true);
  });

  it("takes one role after another without a refused request", async () => {
    const { page, complaints } = kept(await stage.visit("/start"));
    page.on("response", (response) => response.status() >= 400 && complaints.push(response.url()));
    for (const [role, path] of Object.entries({ buyer: "/compute", sponsor: "/sponsor" })) {
      await page.getByTestId(`try-${role}`).click();
      await page.waitForURL(path);
      await page.getByRole("complementary").getByText(`${role}, with test money`).waitFor();
      await settled(page);
      await page.getByRole("link", { name: "What to do" }).click();
    }
  });

  it("leads from a payout to an hour in which a GPU worked, and names that payout", async () => {
    const { page } = kept(await stage.visit("/"));
    await settled(page);
    await page.getByRole("link", { name: "See the last payout" }).click();
    await page.getByRole("link", { name: "Verify a signed GPU-hour" }).click();
    await page.getByText("Proven", { exact: true }).waitFor();
    await page.getByText(/that lot 1 earned for the payout of Rackbond One/).waitFor();
    expect(
      (await page.locator("main dd:not(#gpus *)").allInnerTexts()).filter((text) => parseFloat(text) === 0),
    ).to.deep.equal([]);
  });

  it("offers this chain to one's own wallet before it signs in, and fills it up", async () => {
    const wallet = new Wallet(id("a wallet on the main chain"));
    const visitor = kept(await stage.visit("/start", { wallet, walletChainId: 1 }));
    const { page } = visitor;
    await connect(visitor);
    await button(page, "Operate with my wallet").click();
    await page.waitForURL("/operator/register");
    expect(await page.getByTestId("wrong-chain").count()).to.equal(0);
    expect(visitor.wallet!.requests).to.deep.equal(["personal_sign"]);
    expect(visitor.wallet!.offered).to.deep.equal([stage.job.chainUrl]);
    expect(await coin().balanceOf(wallet.address)).to.equal(1_000_000_000_000n);
    await page.reload();
    await nextStep(page, "Register your hardware");
  });

  it("takes a holder's request, which the provider declines, then signs, and the holder presents", async () => {
    const wallet = new Wallet(id("a holder without a credential"));
    await stage.job.provider.send("hardhat_setBalance", [wallet.address, "0xde0b6b3a7640000"]);
    const holder = kept(await stage.visit("/start", { wallet }));
    const provider = kept(await stage.visit("/start", { wallet: stage.job.world.cast.kycProvider }));
    const ask = async (contact: string) => {
      await holder.page.getByLabel("Your name, and how to reach you").fill(contact);
      await holder.page.getByLabel("Country of residence").selectOption("Japan");
      await button(holder.page, "Ask for a credential").click();
      await holder.page.getByText("has had your request since").waitFor();
      await provider.page.reload();
      await provider.page.getByTestId("request").getByText(contact).waitFor();
    };
    for (const visitor of [holder, provider]) await connect(visitor);
    await ask("<b>nobody</b>");
    await provider.page.getByLabel("Reason, if you decline").fill("We cannot reach you.");
    await button(provider.page, "Decline").click();
    await provider.page.getByText("No request waits").waitFor();
    await holder.page.reload();
    await holder.page.getByText("declined your request: We cannot reach you.").waitFor();

    await ask("holder@example.org");
    await button(provider.page, "Sign the credential").click();
    await confirmAll(provider.page);
    await provider.page.getByText("No request waits").waitFor();
    await holder.page.reload();
    await button(holder.page, "Present the credential").click();
    await confirmAll(holder.page);
    await holder.page.getByText("You may hold shares. Your credential is valid until").waitFor();
    expect((await stage.job.program.contracts.gate.holderOf(wallet.address)).country).to.equal("0x4a50");
  });

  it("signs the demo wallet in again when its session has ended, and tells of a refill", async () => {
    const { page, context } = kept(await stage.tryAs("investor"));
    await context.clearCookies();
    await page.goto("/portfolio");
    await button(page, "Claim all").waitFor();

    await page.goto(`/facilities/${stage.performing}`);
    await page.getByRole("textbox", { name: "You invest" }).fill("100");
    await context.clearCookies();
    await button(page, "Review purchase").click();
    await confirmAll(page);
    await page.getByTestId("wallet").click();
    await page.getByRole("menuitem", { name: "Sign out" }).waitFor();
    await page.getByRole("menuitem", { name: "Disconnect" }).click();
    await page.getByTestId("become-investor").last().click();
    await page.getByText(/^The demo has added (99|100)\.\d\d\stUSD to your test money/).waitFor();
  });

  it("asks one's own wallet to sign in again, and then sends what was typed", async () => {
    const visitor = kept(await stage.visit("/start", { wallet: new Wallet(id("a holder whose session ends")) }));
    const { page, context } = visitor;
    await connect(visitor);
    await page.getByLabel("Your name, and how to reach you").fill("late@example.org");
    await page.getByLabel("Country of residence").selectOption("Japan");
    await context.clearCookies();
    await button(page, "Ask for a credential").dispatchEvent("click");
    await page.getByRole("dialog").getByRole("button", { name: "Sign in" }).click();
    await page.getByText("has had your request since").waitFor();
    expect(visitor.wallet!.requests).to.deep.equal(["personal_sign", "personal_sign"]);
  });

  it("lets a sponsor who is not signed in submit a deal, and says what is missing if it declines", async () => {
    const wallet = new Wallet(id("a sponsor who signs out"));
    await stage.job.demo!.admit(wallet.address, "sponsor");
    const visitor = kept(await stage.visit("/sponsor", { wallet }));
    const { page } = visitor;
    await connect(visitor);
    await page.getByTestId("wallet").click();
    await page.getByRole("menuitem", { name: "Sign out" }).click();
    await page.getByRole("button", { name: /^Submit/ }).click();
    await confirm(page);
    await page.getByRole("dialog", { name: "Sign in" }).getByRole("button", { name: "Not now" }).click();
    await page.getByRole("dialog").getByText("You are not signed in.").waitFor();
    expect(await page.getByRole("dialog").innerText()).not.to.contain("/v1/session");
  });

  it("tells a visitor that a platform admits no retail investors", async () => {
    const visitor = kept(await stage.visit("/health", { wallet: new Wallet(id("a retail investor")) }));
    const { page } = visitor;
    const json = { providers: [stage.job.world.cast.kycProvider.address], minCategory: "Professional" };
    await page.route("**/v1/gate", (route) => route.fulfill({ json }));
    await page.goto("/start");
    await connect(visitor);
    await page.getByText("retail investors cannot. If you qualify").waitFor();
    expect(await page.getByLabel("Category").textContent()).to.equal("ProfessionalInstitutional");
  });

  it("lets a sponsor publish a prospectus, and tells it what is wrong with a file", async () => {
    const visitor = kept(await stage.visit(`/facilities/${stage.funding}`, { wallet: stage.job.world.cast.sponsor }));
    const { page } = visitor;
    const publish = async (amount: string) => {
      const gpus = [{ model: "H100", gpuCount: 8, country: "FI" }];
      const risks = [{ title: "Rents", text: "They may fall." }];
      const file = { summary: "Lots of visitors.", gpus, risks, uses: [{ purpose: "Advances", amount }], dates: [] };
      const buffer = Buffer.from(JSON.stringify(file));
      await page
        .locator('input[accept=".json"]')
        .setInputFiles({ name: `${amount}.json`, mimeType: "text/plain", buffer });
      await button(page, "Sign and publish").click();
    };
    await connect(visitor);
    await publish("9000000");
    await page.getByRole("dialog").getByText("add up to the target").waitFor();
    await button(page, "Not now").click();
    await publish("10000000");
    await confirmAll(page);
    await page.getByTestId("prospectus").getByText("H100 · Finland").waitFor();
    const documents = page.getByTestId("documents");
    await documents.getByText("none").waitFor();

    const deed = (text: string) => ({ name: "<b>deed.pdf", mimeType: "application/pdf", buffer: Buffer.from(text) });
    await page.locator("input[type=file][multiple]").setInputFiles(deed("signed"));
    await publish("10000000.00");
    await confirmAll(page);
    await documents.getByTitle(id("signed")).waitFor();
    for (const [text, said] of [
      ["changed", "does not list this file"],
      ["", "is empty"],
      ["signed", 'This file is "<b>deed.pdf"'],
    ] as const) {
      await documents.locator("input[type=file]").setInputFiles(deed(text));
      await documents.getByText(said).waitFor();
    }
  });

  it("moves the focus to what opens and back, on a phone", async () => {
    const { page } = kept(await stage.tryAs("investor", PHONE));
    await focused(page, "main");
    const navigation = page.getByRole("navigation");
    expect(await navigation.isVisible()).to.equal(false);
    await button(page, "Open or close the navigation").press("Enter");
    await focused(page, "nav a[aria-current=page]");
    await navigation.getByRole("link").nth(-2).scrollIntoViewIfNeeded();
    expect((await navigation.getByRole("link").nth(-2).boundingBox())!.y).to.be.below(PHONE.height);
    await page.keyboard.press("Escape");
    await focused(page, "button[aria-expanded=false]");

    await page.getByRole("link", { name: "Subscribe to a facility that raises" }).press("Enter");
    await focused(page, "main");
    await page.getByRole("textbox", { name: "You subscribe" }).fill("1");
    await page.getByRole("button", { name: "Review subscription", disabled: false }).press("Enter");
    await focused(page, "[role=dialog] *");
    await page.keyboard.press("Escape");
    await focused(page, 'button:has-text("Review subscription")');
    expect(await page.evaluate("document.documentElement.scrollWidth")).to.be.at.most(PHONE.width);
  });
});
