import { join } from "node:path";
import { expect } from "chai";
import { id, Wallet } from "ethers";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { send } from "../../server/protocol/contracts.ts";
import type { DemoRole } from "../../server/schemas/demo.ts";
import { borrow, leaseNewLot, press } from "./borrowing.ts";
import { axeFindings } from "./looking.ts";
import { theStage, type Stage, type Visitor, type VisitOptions } from "./stage.ts";
import { clipped, confirm, connect } from "./visiting.ts";
import { oldWording } from "./wording.ts";

// The dialog of an action with a wallet of one's own: what it announces, where it stops, and how it ends.

const SHOWN_MS = scaledMs(60_000);
const SCREENS = process.env["E2E_SCREENS"];

describe("the wallet's prompts", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  let visitor: Visitor & { account: string };
  let page: Page;
  before(async () => (stage = await theStage()));
  afterEach(async () => {
    await visitor.context.close();
    expect(visitor.complaints).to.deep.equal([]);
  });

  const dialog = () => page.getByRole("dialog");
  const says = (text: string | RegExp) => dialog().getByText(text).first().waitFor();
  const click = (name: string) => dialog().getByRole("button", { name, exact: true }).click();
  const coin = () => stage.job.program.contracts.classToken(stage.job.world.deployment.addresses.asset);
  const allowed = () => coin().allowance(visitor.account, stage.job.world.deployment.addresses.exchange);
  const transactions = () => visitor.wallet!.requests.filter((method) => method !== "personal_sign");
  const signedIn = async () =>
    ((await (await page.request.get("/v1/session")).json()) as { viewer: { address: string } | null }).viewer?.address;

  const arrive = async (name: string, role: DemoRole, path: string, options: VisitOptions = {}) => {
    const wallet = new Wallet(id(name));
    await stage.job.demo!.admit(wallet.address, role);
    await stage.job.program.follow();
    visitor = { ...(await stage.visit(path, { wallet, ...options })), account: wallet.address };
    ({ page } = visitor);
    page.setDefaultTimeout(SHOWN_MS);
    await connect(visitor);
  };
  const review = async () => {
    await page.getByRole("textbox", { name: "You invest" }).fill("100");
    await press(page, "Review purchase");
  };
  const buyer = async (name: string, options?: VisitOptions) => {
    await arrive(name, "investor", `/facilities/${stage.performing}`, options);
    await review();
  };
  /** Checks the dialog at both widths, and in both schemes. */
  const look = async (name: string) => {
    for (const [width, colorScheme] of [
      [390, "light"],
      [1440, "light"],
      [1440, "dark"],
    ] as const) {
      await page.setViewportSize({ width, height: 900 });
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-mantine-color-scheme=${colorScheme}]`).waitFor();
      const faults = [...(await clipped(page)), ...(await axeFindings(page, undefined, "[role=dialog]"))];
      if (SCREENS !== undefined)
        await page.screenshot({ path: join(SCREENS, `dialog-${name}-${width}-${colorScheme}.png`) });
      expect(faults, `${name} at ${width} px`).to.deep.equal([]);
    }
    await page.emulateMedia({ colorScheme: "light" });
    expect(await oldWording(page)).to.deep.equal([]);
  };

  it("are announced; after a rejection the dialog says what was sent, and goes on from there", async () => {
    await buyer("a buyer who hesitates");
    await says("Your wallet will ask 2 times.");
    await says(/^Allow the use of 100\.\d\d tUSD$/);
    await look("announced");
    visitor.wallet!.rejectNext(1);
    await click("Start with step 1");
    await says("You stopped at step 2");
    await says("Only the permission was sent.");
    await says("The permission stays until it is used");
    await look("stopped");

    const [release] = await Promise.all([visitor.wallet!.holdNext(), click("Continue with step 2")]);
    await says("Confirm in your wallet");
    await look("running");
    await page.keyboard.press("Escape");
    await page.mouse.click(5, 5);
    await page.evaluate("history.pushState(null, '', '/markets')");
    release();
    await says(/^You invested (99|100)\.\d\d/);
    expect(transactions()).to.have.length(2);
    await click("Show RB1A in your wallet");
    await look("ended");
    expect(visitor.wallet!.watched).to.have.nested.property("[0].symbol", "RB1A");
  });

  it("leave an allowance that can be removed, and stop at another account, whose visitor is signed out", async () => {
    await buyer("a buyer who stops");
    const [release] = await Promise.all([visitor.wallet!.holdNext(), confirm(page)]);
    await visitor.wallet!.select(stage.job.world.cast.saver);
    release();
    await says("Your wallet has switched to another account");
    expect(await signedIn()).to.equal(undefined);
    await visitor.wallet!.select(new Wallet(id("a buyer who stops")));
    visitor.wallet!.rejectNext();
    await click("Continue with step 2");
    await says("You stopped at step 2");
    expect(await allowed()).to.be.above(0n);
    await click("remove it");
    await says("Your wallet will ask once.");
    await confirm(page);
    await says(/^You removed the permission for 100\.\d\d tUSD\.$/);
    expect(await allowed()).to.equal(0n);
  });

  it("are one for a purchase in a wallet with batches, at a block that the wallet had not seen", async () => {
    await buyer("a buyer with batches", { habits: { batches: "offered", blockMs: Infinity } });
    await says("Your wallet will ask once.");
    await look("batch");
    await click("Not now");
    // The page learns of this allowance, and a preview at the wallet's old block would ask for it again.
    const owner = coin().connect(new Wallet(id("a buyer with batches"), stage.job.provider));
    const { blockNumber } = await send(owner.approve(stage.job.world.deployment.addresses.exchange, 2n ** 255n));
    await stage.job.program.follow();
    await page.getByText(`Block ${blockNumber.toLocaleString("en-US")}`).waitFor({ state: "attached" });
    await review();
    await says("Fill the order");
    expect(await dialog().getByText("Allow the use").count()).to.equal(0);
    await click("Not now");
    await send(owner.approve(stage.job.world.deployment.addresses.exchange, 0n));
    await stage.job.program.follow();
    await page.reload();
    await review();
    await confirm(page);
    await says(/^You invested (99|100)\.\d\d/);
    expect(transactions()).to.deep.equal(["wallet_sendCalls"]);
  });

  it("are announced anew if the wallet refuses the upgrade, and Disconnect ends the sign-in", async () => {
    await buyer("a buyer without an upgrade", { habits: { batches: "declined" }, walletChainId: 1 });
    await click("Confirm in the wallet");
    await says("Your wallet will ask 2 times.");
    await click("Start with step 1");
    await says(/^You invested/);
    expect(visitor.wallet!.requests).to.deep.equal(["personal_sign", "eth_sendTransaction", "eth_sendTransaction"]);
    await page.keyboard.press("Escape");
    expect(await signedIn()).to.equal(visitor.account);
    await page.getByTestId("wallet").click();
    await page.getByRole("menuitem", { name: "Disconnect" }).click();
    await page.getByTestId("connect").waitFor();
    expect((await page.request.get(`/v1/accounts/${visitor.account}/portfolio`)).status()).to.equal(401);
  });

  it("come from a wallet app on a phone, also if the browser's language is no language", async () => {
    visitor = { ...(await stage.visit("/health", { width: 390 })), account: "" };
    ({ page } = visitor);
    await page.addInitScript("Object.defineProperty(navigator, 'language', { value: 'C' })");
    await page.goto(`/facilities/${stage.performing}`);
    await page.getByRole("textbox", { name: "You invest" }).fill("1,000");
    await page.getByTestId("connect").click();
    const linkOf = (app: string) => page.getByRole("menuitem", { name: `Open in ${app}` }).getAttribute("href");
    expect(await linkOf("MetaMask")).to.equal(page.url().replace("http://", "https://link.metamask.io/dapp/"));
    expect(new URL((await linkOf("Coinbase Wallet"))!).searchParams.get("cb_url")).to.equal(page.url());
  });

  it("are five for an operator's lease and loan in a wallet with batches", async () => {
    await arrive("an operator with batches", "operator", "/operator/register", { habits: { batches: "offered" } });
    await leaseNewLot(stage, visitor, "8400");
    await page
      .getByTestId("notice")
      .getByText(/^You opened the lease of lot \d+\.$/)
      .waitFor();
    await stage.passHours(1);
    expect(await borrow(stage, page)).to.match(/^You borrowed [\d,.]+ tUSD against lot \d+\./);
    const [batch, single, signature] = ["wallet_sendCalls", "eth_sendTransaction", "eth_signTypedData_v4"];
    // The first is the registration.
    expect(transactions()).to.deep.equal([batch, single, batch, batch, signature, batch]);
  });
});
