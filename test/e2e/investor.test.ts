import { readFileSync } from "node:fs";
import { expect } from "chai";
import { id, Wallet } from "ethers";
import type { Locator, Page } from "playwright-core";
import { readSheet } from "read-excel-file/node";

import { scaledMs } from "../../server/base/timeLimit.ts";
import type { OrderRecord } from "../../server/schemas/exchange.ts";
import type { Market } from "../../server/schemas/markets.ts";
import type { EquityOutcomes } from "../../server/schemas/outcomes.ts";
import { tradeHref } from "../../web/parts/tranche/tradeHref.ts";
import { numberOf } from "./borrowing.ts";
import { checkFacilityStates } from "./facilityStates.ts";
import { axeFindings } from "./looking.ts";
import { theStage, type Newcomer, type Stage } from "./stage.ts";
import { CONFIRM, settled, unfold, unfoldAll } from "./visiting.ts";

// A newcomer comes with a fresh browser, no wallet and no key. It reads about a facility, subscribes, claims income,
// borrows and repays, trades, and saves its tax file. Each step goes through the preview,
// and what the chain has afterwards is what the preview said.

const SHOWN_MS = scaledMs(120_000);
const POLL_MS = 500;
const LOSS = /Loss if the largest lessee defaults today\s+−([\d.]+)%/;
const UNIT = 1_000_000n;

describe("investor's story", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  let first: Newcomer;
  let page: Page;

  before(async () => {
    stage = await theStage();
    first = await stage.tryAs("investor");
    ({ page } = first);
    page.setDefaultTimeout(SHOWN_MS);
  });
  afterEach(() => expect(first.complaints.splice(0)).to.deep.equal([]));
  after(() => first.context.close());

  const contracts = () => stage.job.program.contracts;
  const place = () => stage.job.world.deployment.facilities[0]!;
  const senior = () => contracts().classToken(place().classTokens[0]!);
  const cash = () => contracts().classToken(stage.job.world.deployment.addresses.asset).balanceOf(first.account);
  const field = (name: string, on = page) => on.getByRole("textbox", { name, exact: true });

  const type = (name: string, text: string) =>
    field(name)
      .click()
      .then(() => field(name).fill(text));
  const confirmButton = (dialog: Locator) => dialog.getByRole("button", { name: CONFIRM });

  const panel = (on = page) => on.locator("#buy");

  /** Counts the clicks from now until the page is loaded again. The one that closes an ending is left out. */
  const countClicks = async (on: Page) => {
    await on.evaluate(
      `window.clickCount = 0; addEventListener("pointerdown", () => { if (!document.querySelector("[data-testid=done]")) clickCount++; }, true)`,
    );
    return () => on.evaluate<number>("clickCount");
  };

  /** The text of the page, once it has this in it. */
  const shown = async (text: string | RegExp): Promise<string> => {
    await page.getByRole("main").getByText(text).first().waitFor();
    return await page.innerText("main");
  };

  const open = async (button: string | RegExp, on = page) => {
    await on.getByRole("main").getByRole("button", { name: button, exact: true }).click();
    const dialog = on.getByRole("dialog");
    return { dialog, failed: dialog.getByRole("alert").filter({ hasText: "This did not happen" }) };
  };

  /** Clicks what opens the preview, reads it, confirms, and waits for the ending. Returns the texts of both. */
  const act = async (button: string | RegExp, on = page): Promise<string> => {
    const { dialog, failed } = await open(button, on);
    await dialog.getByRole("button", { name: CONFIRM, disabled: false }).or(failed).first().waitFor();
    expect(await failed.allInnerTexts()).to.deep.equal([]);
    const said = await dialog.innerText();
    await dialog.getByRole("button", { name: CONFIRM }).click();
    const end = on.getByTestId("done").or(failed).first();
    for (let waitedMs = 0; waitedMs < SHOWN_MS && !(await end.isVisible()); waitedMs += POLL_MS) {
      await stage.job.program.follow();
      await on.waitForTimeout(POLL_MS);
    }
    expect(await failed.allInnerTexts()).to.deep.equal([]);
    await dialog.locator("[aria-busy=true]").waitFor({ state: "detached" });
    const ending = await dialog.innerText();
    if (String(button).startsWith("Review")) expect(await axeFindings(on)).to.deep.equal([]);
    await dialog.getByRole("button", { name: "Close" }).last().click();
    await stage.job.program.follow();
    return `${said}\n${ending}`;
  };

  it("sees each state of a facility", () => checkFacilityStates(stage));

  it("gets from the first page to a purchase in five clicks, and is told what the chain did", async () => {
    const { page: on, context, complaints } = await stage.visit("/");
    const clickCount = await countClicks(on);
    await on.locator(`a[href="/facilities/${stage.performing}?tranche=0#buy"]`).click();
    await field("You invest", on).click();
    await field("You invest", on).fill("500");
    await panel(on).getByTestId("become-investor").click();
    const said = await act("Review purchase", on);
    expect(await clickCount()).to.be.within(1, 5);
    const { exchange } = contracts();
    const { args } = (await exchange.queryFilter(exchange.filters.Traded())).at(-1)!;
    const cents = (units: bigint) => (Number(units / 10_000n) / 100).toFixed(2);
    const paidAssets = args.priceAssets + args.accruedAssets;
    expect(paidAssets).to.be.closeTo(500n * UNIT, UNIT / 2n);
    expect(said).to.match(
      new RegExp(`You invested ${cents(paidAssets)} tUSD[^]+${cents(args.shares)}[^]+First payment is due`),
    );
    const orders = await on.request.get(`/v1/orders?maker=${args.buyer}&status=all`);
    expect(await orders.json()).to.deep.include({ items: [] });
    expect(complaints).to.deep.equal([]);
    await context.close();
  });

  it("reads how a facility's figures come about, what can go wrong, and who its sponsor says it is", async () => {
    await page.goto(`/facilities/${stage.performing}`);
    await shown("Main risk");
    await unfoldAll(page);
    await shown("(self-declared)");
    await settled(page);
    const text = await shown("This is a local test chain.");
    expect(text).to.match(
      /Collateral value\s+\S+ tUSD\s+GPU lots with their future rent \(.+\), cash \(.+\) and unpaid/,
    );
    expect(text).to.match(/Reserve\s+\S+ tUSD\s+Cash that pays the senior tranche when rent is short/);
    expect(text).to.match(/Debt service coverage\s+\d\.\d\d×\s+Rent after fees \(.+\) divided by/);
    expect(text).to.contain("A loan on the operator's hardware");
    expect(text).to.contain("The limit is 120% because the value is after safety discounts.");
    expect(text).to.match(/What can go wrong[^]+The collateral value can fall by \d+%/);
    expect(text).to.match(/Demo Sponsor\s*\(self-declared\)\s+0x\w{4}…\w{4}/);
    await page.getByRole("tab", { name: "Collateral" }).click();
    await page.getByText("Value of a share, and its history").click();
    await shown("Per share, without accrued interest");
  });

  it("reads on the Collateral tab what stands behind its shares, for how long, and what it can lose", async () => {
    await page.goto(`/facilities/${stage.performing}#/collateral`);
    await page.getByText("Owed on your 10,000 Senior shares").waitFor();
    expect(await page.getByRole("tab").allInnerTexts()).to.deep.equal([
      "Overview",
      "Payments",
      "Collateral",
      "Use and energy",
      "Reports",
    ]);
    expect(await page.getByTestId("answers").innerText()).to.match(
      /one lessee’s future rent[^]+Its lessee cannot leave before then[^]+−[\d.]+%\s+of what Senior is owed/,
    );
    const lots = page.getByRole("region", { name: "The lots" });
    for (const place of [4, 5, 6, 7]) {
      const cells = await lots.locator(`tbody td:nth-child(${place})`).allInnerTexts();
      const [total, ...parts] = cells
        .map((text) => Number(text.split("\n")[0]!.replace("−", "-").replaceAll(",", "")))
        .reverse();
      expect(parts.reduce((sum, part) => sum + part))
        .to.equal(total)
        .and.to.be.above(0);
    }
    await page.getByRole("button", { name: "Show as a table" }).click();
    await page.getByRole("columnheader", { name: "Not repaid by a sale" }).waitFor();
    await page.getByRole("button", { name: "Details of lot 2" }).click();
    await page.getByTestId("lot").getByText("This lease is subordinate").waitFor();
    await settled(page);
    expect(await axeFindings(page)).to.deep.equal([]);
    await page.goto(`/facilities/${stage.performing}#/holders`);
    await page.getByRole("region", { name: "Concentration" }).waitFor();
  });

  it("finds the price, yield and loss of the best ask, and the main risk on a phone's first screen", async () => {
    await page.goto(tradeHref(stage.performing, 0));
    const asks = page.getByRole("region", { name: "Asks" }).getByText(/^\d+\.\d\d%$/);
    await asks.first().waitFor();
    const best = Math.max(...(await asks.allInnerTexts()).map(parseFloat));
    const phone = await stage.visit("/", { width: 390, height: 844 });
    await settled(phone.page);
    const firstYield = (await phone.page.locator(".figure.yield").first().boundingBox())!;
    expect(firstYield.y + firstYield.height, "on the first page").to.be.below(844);
    await phone.page.goto(`/facilities/${stage.performing}`);
    await settled(phone.page);
    const offer = panel(phone.page);
    const risk = (await phone.page.locator("p", { hasText: "Main risk" }).boundingBox())!;
    expect(risk.y + risk.height).to.be.below(844);
    await unfold(offer, "About the price");
    const text = await offer.innerText();
    expect(/is paid\s+([\d.]+)%/.exec(text)![1]).to.equal(best.toFixed(2));
    expect(text).to.match(
      /Compounded, until \w+ 20\d\d[^]+Shares, at 0\.9\d{3}[^]+100\.\d\d% of the 0\.9\d{3} of principal/,
    );
    const { defaultLossAssets } = (await (
      await fetch(`${stage.url}/v1/facilities/${stage.performing}/outcomes`)
    ).json()) as EquityOutcomes;
    const { outstandingAssets } = await contracts().facility(stage.performing).classAt(0);
    const loss = (100 * Number(defaultLossAssets[0])) / Number(outstandingAssets);
    for (const said of [text, await shown("Loss if")]) expect(Number(LOSS.exec(said)![1])).to.be.closeTo(loss, 0.3);
    await phone.page.goto(`/facilities/${stage.raising}`);
    await phone.page.getByRole("radio", { name: /^Equity/ }).click();
    await offer.getByText("nothing is promised").waitFor();
    expect(await offer.innerText())
      .to.match(/is paid\s+\d/)
      .and.match(LOSS);
    await unfold(phone.page, "How it works");
    await settled(phone.page);
    expect(await phone.page.innerText("#assumptions")).to.match(
      /is paid\s+[\d.]+% a year[^]+all default, and GPU prices halve\s+9\d\.\d% loss/,
    );
    await phone.context.close();
  });

  it("is offered a loan's senior class, and not its equity", async () => {
    // Nothing is traded during a raise, and this one ends when an operator comes.
    await stage.job.demo!.admit(new Wallet(id("an operator")).address, "operator");
    await page.goto(`/facilities/${stage.funding}`);
    await shown("A loan on the operator's hardware");
    await shown("Main risk");
    await panel().getByRole("link", { name: "Place an order" }).waitFor();
    await page.goto(`/facilities/${stage.funding}?tranche=1`);
    await panel().getByText("is not traded here").waitFor();
    await page.goto(tradeHref(stage.funding, 1));
    expect(await shown("is not traded here")).to.not.contain("Order book");
  });

  it("is told in words what it lacks, then subscribes to a facility that raises", async () => {
    await page.goto(`/facilities/${stage.raising}`);
    const text = await shown("cannot be withdrawn");
    const [low, high] = /(\d+\.\d)–(\d+\.\d)%/.exec(text)!.slice(1).map(Number);
    await field("You subscribe").fill("1000103.02");
    await shown("The amount is too high. Available: 1,000,000.00");
    expect(await panel().getByRole("button", { name: "Review subscription" }).isDisabled()).to.equal(true);

    await field("You subscribe").fill("10000");
    const said = await act("Review subscription");
    expect(said).to.match(
      /You pay\s+10,000.00\s*tUSD\s+You get\s+10,000.00\s*RB2A[^]+Loss if[^]+You subscribed 10,000.00/,
    );
    expect(Number(/its deadline\s+([\d.]+)%/.exec(said)![1])).to.be.closeTo(low!, 0.07);
    expect(Number(/without the wait\s+([\d.]+)%/.exec(said)![1])).to.be.closeTo(high!, 0.07);
    expect(await field("You subscribe").inputValue(), "the form is empty again").to.equal("");
    const token = await contracts().facility(stage.raising).classToken(0);
    expect(await contracts().classToken(token).balanceOf(first.account)).to.equal(10_000n * UNIT);
  });

  it("claims the income that waits", async () => {
    const [claimable, before] = [await senior().claimableAssets(first.account), await cash()];
    expect(claimable).to.be.above(0n);
    await page.goto("/portfolio");
    await shown("Payments left");
    await settled(page);
    expect(await shown("990,000.00"))
      .to.match(/Cash in your wallet\s+990,000\.00/)
      .and.not.match(/unknown|not known/);
    const clickCount = await countClicks(page);
    await act("Claim all");
    expect(await clickCount()).to.equal(2);
    expect((await cash()) - before).to.equal(claimable);
  });

  it("pledges and borrows in five clicks", async () => {
    await page.goto("/portfolio");
    const clickCount = await countClicks(page);
    await page.getByRole("main").getByRole("link", { name: "Borrow", exact: true }).click();
    await type("You pledge", "2000");
    await type("You borrow", "800");
    const rate = numberOf(
      /variable rate\s+([\d.]+)%/.exec(
        await shown("before this")
          .then(() => settled(page))
          .then(() => page.innerText("main")),
      )![1]!,
    );
    expect(await act("Review loan")).to.match(/Pledge 2,000 shares[^]+You borrowed 800\.00 tUSD against 2,000 shares/);
    expect(await clickCount()).to.equal(5);
    const { id } = place().markets[0]!;
    expect((await contracts().markets.position(id, first.account)).collateralShares).to.equal(2_000n * UNIT);
    const { borrowRateBps } = (await (await page.request.get(`/v1/markets/${id}`)).json()) as Market;
    expect(borrowRateBps / 100).to.be.closeTo(rate, 0.011);
  });

  it("sees a yield and its loss in the portfolio, repays in four clicks, and takes the shares back in four", async () => {
    const position = () => contracts().markets.position(place().markets[0]!.id, first.account);
    await page.goto("/portfolio");
    await shown("is on investments less debt");
    await settled(page);
    expect(await shown("Amounts in tUSD"))
      .to.match(/Debt\s+−800\.\d\d\s[^]+Net value, with cash\s+1,0\d\d,\d{3}\./)
      .and.match(/if all rent is paid[^]+lessee defaults today[^]+Yours after debt[^%]+\d\.\d\d%\s+−\d+\.\d%/);
    for (const [link, name, button, ending] of [
      ["Repay", "You repay", "Review repayment", "You repaid the whole loan."],
      ["Take shares back", "You take back", "Review withdrawal", "You took 2,000 shares back."],
    ] as const) {
      await page.goto("/portfolio");
      const clickCount = await countClicks(page);
      await page.getByRole("main").getByRole("link", { name: link, exact: true }).click();
      await page.getByRole("button", { name: new RegExp(`^${name}: All`) }).click();
      expect(await act(button)).to.contain(ending);
      expect(await clickCount(), link).to.equal(4);
    }
    expect([...(await position())]).to.deep.equal([0n, 0n, 0n]);
  });

  it("is offered nothing in a market that the deployment file lacks", async () => {
    const path = `/markets/${place().markets[0]!.id}`;
    const real = (await (await page.request.get(`/v1${path}`)).json()) as Market;
    await page.route(`**/v1${path}`, (route) => route.fulfill({ json: { ...real, isInDeployment: false } }));
    await page.goto(`${path}?tab=lend`);
    expect(await shown("This is not a market of this platform")).to.contain("you can only repay and withdraw");
    await field("You withdraw").waitFor();
    expect(await page.innerText("main")).to.not.match(/You lend|You earn|Borrow\b/);
    await page.unrouteAll({ behavior: "ignoreErrors" });
  });

  it("buys from the simulated dealer on the facility's page, and sells to it from Portfolio, in three clicks each", async () => {
    const [heldShares, before] = [await senior().balanceOf(first.account), await cash()];
    await page.goto(`/facilities/${stage.performing}`);
    await shown(/^Balance/);
    const buyingCount = await countClicks(page);
    await type("You invest", "100");
    expect(await act("Review purchase")).to.match(LOSS);
    expect(await buyingCount()).to.equal(3);
    const boughtShares = (await senior().balanceOf(first.account)) - heldShares;
    await page.goto("/portfolio");
    const clickCount = await countClicks(page);
    await page.getByRole("main").getByRole("link", { name: "Sell", exact: true }).click();
    await field("You sell").waitFor();
    await page.keyboard.type((Number(boughtShares) / Number(UNIT)).toFixed(6));
    expect(await act("Review sale")).to.match(/You get\s+99\.[^]+You received 99\./);
    expect(await clickCount(), "without the one that closes the ending").to.equal(3);
    expect(await senior().balanceOf(first.account)).to.equal(heldShares);
    expect(before - (await cash()), "the spread").to.be.within(1n, UNIT);
  });

  it("must accept a price far from the value before it can confirm", async () => {
    await page.goto(tradeHref(stage.performing, 0, { side: "sell" }));
    await page.getByRole("button", { name: "Name your own price" }).click();
    await field("Shares").fill("40");
    await field("Price per share").fill("0.099");
    const { dialog } = await open("Place an order");
    await dialog.getByText(/You would get 0\.099\d .* below its value, 0\.9\d+/).waitFor();
    const confirm = dialog.getByRole("button", { name: CONFIRM });
    expect(await confirm.isEnabled()).to.equal(false);
    await dialog.getByRole("checkbox").check();
    expect(await confirm.isEnabled()).to.equal(true);
    await dialog.getByRole("button", { name: "Not now" }).click();
  });

  it("is told of an order of the book that a purchase skips", async () => {
    await page.route(/\/v1\/orders\?.*side=sell/, async (route) => {
      const { items } = (await (await route.fetch()).json()) as { items: OrderRecord[] };
      const order = { ...items[0]!.order, assets: String((BigInt(items[0]!.order.assets) * 99n) / 100n) };
      await route.fulfill({
        json: { items: [{ ...items[0], order, orderHash: id("unsigned") }, ...items], next: null },
      });
    });
    await page.goto(`/facilities/${stage.performing}`);
    await field("You invest").fill("100");
    const { dialog } = await open("Review purchase");
    await dialog.getByText("Skipped 1 order of the book").waitFor();
    expect(await confirmButton(dialog).isEnabled()).to.equal(true);
    await dialog.getByRole("button", { name: "Not now" }).click();
    await page.unrouteAll({ behavior: "ignoreErrors" });
  });

  it("offers shares; another newcomer sees both prices and the yield, and buys them", async () => {
    const path = tradeHref(stage.performing, 0);
    const before = await cash();
    await page.goto(path);
    await panel().getByText("Sell", { exact: true }).click();
    await page.getByRole("button", { name: "Name your own price" }).click();
    await field("Shares").fill("40"); // all are bought, so only the dealer's orders stay
    await field("Price per share").fill("0.98");
    expect(await act("Place an order")).to.match(/You ask for[^]*39\.20/);

    const second = await stage.tryAs("investor");
    try {
      second.page.setDefaultTimeout(SHOWN_MS);
      const heldShares = await senior().balanceOf(second.account);
      await second.page.goto(path);
      await second.page
        .getByRole("region", { name: "Asks" })
        .getByRole("row", { name: /^0\.9800.* 0\.98\d\d.* \d+\.\d\d%/ })
        .waitFor();
      // Half of the money goes to this order, and the rest to the dealer's.
      await field("You invest", second.page).fill("80");
      await panel(second.page)
        .getByText(/^Shares, at 0\.98\d\d on average/)
        .waitFor();
      expect(await act("Review purchase", second.page)).to.match(
        /compounded\s+\d+\.\d\d%[^]+You invested (80\.0\d|79\.99)/,
      );
      expect((await senior().balanceOf(second.account)) - heldShares).to.be.within(80n * UNIT, 82n * UNIT);
    } finally {
      await second.context.close();
    }
    expect((await cash()) - before).to.be.within(39n * UNIT, 40n * UNIT);
  });

  it("cancels an order, and is told that cancelling all reaches every tranche", async () => {
    await page.goto(tradeHref(stage.performing, 0));
    await panel().getByText("Sell", { exact: true }).click();
    await page.getByRole("button", { name: "Name your own price" }).click();
    await field("Shares").fill("2");
    await field("Price per share").fill("1.05");
    await act("Place an order");
    await page.getByRole("button", { name: "Cancel all, in every tranche" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByText("Open orders for RB1A").waitFor();
    await dialog.getByRole("button", { name: "Not now" }).click();
    expect(await act("Cancel")).to.contain("You cancelled your order for 2.00 RB1A.");
  });

  it("has an order behind the dealer's chosen and filled by another newcomer", async () => {
    const before = await cash();
    await page.goto(tradeHref(stage.performing, 0, { side: "sell", form: "order" }));
    await field("Shares").fill("10");
    await field("Price per share").fill("1.03");
    await act("Place an order");
    const second = await stage.tryAs("buyer");
    try {
      await second.page.goto(tradeHref(stage.performing, 0));
      await second.page
        .getByRole("row", { name: /^1\.0300/ })
        .getByRole("link", { name: "Choose" })
        .click();
      await panel(second.page).getByText("You trade only with the order that you chose.").waitFor();
      await panel(second.page).getByRole("button", { name: "You invest: Max" }).click();
      await act("Review purchase", second.page);
    } finally {
      await second.context.close();
    }
    expect((await cash()) - before).to.be.within(10n * UNIT, 11n * UNIT);
  });

  it("sends shares with the plain form that every action has", async () => {
    const receiver = stage.job.world.cast.investors[0]!.address;
    const before = await senior().balanceOf(receiver);
    await page.goto("/actions");
    await page.getByRole("main").getByLabel("Action").first().click();
    await page.getByRole("option", { name: "Transfer shares" }).click();
    await page.getByRole("main").getByLabel("Tranche").first().fill("RB1A");
    await field("Shares").fill("1.5");
    await field("To").fill(receiver);
    expect(await act("Preview")).to.include("A transfer cannot be undone");
    expect((await senior().balanceOf(receiver)) - before).to.equal(1_500_000n);
    expect(await field("Shares").inputValue(), "the form is empty again").to.equal("");
  });

  it("gives itself a name, which stands beside its address", async () => {
    await page.goto("/profile");
    await field("Name").fill("Demo Investor");
    await act("Publish the name");
    expect(await shown("Demo Investor")).to.include(first.account.slice(0, 6));
  });

  it("saves the year for its adviser and for a tax program", async () => {
    await page.goto("/portfolio");
    await unfold(page, "Statements, tax files and history");
    const saved = async (label: string) => {
      const downloading = page.waitForEvent("download");
      await page.getByLabel("File", { exact: true }).selectOption({ label });
      await page.getByRole("button", { name: "Download", exact: true }).click();
      const download = await downloading;
      expect(download.suggestedFilename()).to.match(/^Rackbond tax 20\d\d 0x/);
      return readFileSync(await download.path());
    };
    const [titles, ...rows] = await readSheet(await saved("Excel"));
    const amounts = rows.map((row) => row[titles!.indexOf("Cash")]);
    const sale = rows.find((row) => row[titles!.indexOf("Activity")] === "Sold")!;
    expect(sale[titles!.indexOf("Gain")], "the demo's gift has a cost").to.be.within(-1, 1);
    expect((await saved("Statement (PDF)")).subarray(0, 5).toString()).to.equal("%PDF-");
    expect(amounts).to.include.members([-10_000, 800]);
    expect((await saved("CoinTracking")).toString()).to.include("Trade,10000,RBND3,10000,tUSD");
  });
});
