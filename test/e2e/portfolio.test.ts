import { expect } from "chai";
import { Wallet } from "ethers";
import type { Page } from "playwright-core";

import { contractsAt, send } from "../../server/protocol/contracts.ts";
import type { Portfolio } from "../../server/schemas/money.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import { payHeldLoan } from "../worlds/heldLoans.ts";
import { act, numberOf } from "./borrowing.ts";
import { axeFindings, lookAt } from "./looking.ts";
import { tradeHref } from "../../web/parts/tranche/tradeHref.ts";
import { addYen, changeAnswers, YEN } from "./portfolioStates.ts";
import { theStage, type Newcomer, type Stage } from "./stage.ts";
import { clipped, confirmAll, connect, settled } from "./visiting.ts";

// Portfolio with a real loan, and in the states that the demo does not reach.

describe("the portfolio", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  let investor: Newcomer;
  let page: Page;
  let real: Portfolio;

  const open = async () => {
    await page.goto("/portfolio");
    await page.getByText("What do I own?").first().waitFor();
    await settled(page);
    return await page.innerText("main");
  };
  const tasks = () => page.locator(".task h2").allInnerTexts();
  const check = async () => expect([...(await clipped(page)), ...(await axeFindings(page))]).to.deep.equal([]);
  const changeLoan = (fields: Partial<Portfolio["loans"][number]>, wealth = {}) =>
    changeAnswers(page, {
      portfolio: () => ({ loans: [{ ...real.loans[0], ...fields }], wealth: [{ ...real.wealth[0], ...wealth }] }),
    });
  const arrears = () => ({ totalAssets: "5000000000", sinceAt: real.asOfAt, parts: [] });
  const changeFacility = (fields: object) =>
    changeAnswers(page, {
      facilities: ({ items }) => ({
        items: items.map((one) => (one.address === stage.performing ? { ...one, ...fields } : one)),
      }),
    });

  before(async () => {
    stage = await theStage();
    investor = await stage.tryAs("investor");
    ({ page } = investor);
    await page.goto(`/markets/${stage.job.world.deployment.facilities[0]!.markets[0]!.id}`);
    await page.getByRole("textbox", { name: "You pledge" }).fill("10000");
    await page.getByRole("textbox", { name: "You borrow" }).fill("4000");
    await act(page, "Review loan");
    const { world, provider } = stage.job;
    const keeper = contractsAt(world.deployment.addresses, world.cast.lender.connect(provider));
    await payHeldLoan(keeper, world.deployment.facilities[0]!.markets[0]!, investor.account);
    await stage.job.program.follow();
    real = (await (await page.request.get(`/v1/accounts/${investor.account}/portfolio`)).json()) as Portfolio;
  });
  afterEach(async () => {
    await page.unrouteAll({ behavior: "ignoreErrors" });
    expect(investor.complaints.splice(0)).to.deep.equal([]);
  });
  after(() => investor.context.close());

  it("leads with what is owned after debt, and ends its table with the net value", async () => {
    const text = await open();
    const figure = (pattern: RegExp) => numberOf(pattern.exec(text)![1]!);
    const own = figure(/What do I own\?\s+([\d,.]+)\s+after debt/);
    expect(own).to.be.closeTo(Number(real.wealth[0]!.netAssets) / 1e6, 1);
    const parts = figure(/Investments\s+(\S+)/) + figure(/Ready to claim\s+(\S+)/) - figure(/Debt\s+−(\S+)/);
    expect([parts, figure(/Yours after debt[^]+?\n\s*([\d,.]+)\s/)].map((one) => one.toFixed(2))).to.deep.equal(
      Array(2).fill(own.toFixed(2)),
    );
    expect(figure(/with cash\s+(\S+)/) - figure(/Cash in your wallet\s+([\d,.]+)/)).to.be.closeTo(own, 0.001);
    expect(text).to.match(/10,000 shares \(RB1A\), all pledged/);
    expect(await tasks(), "a loan is no task").to.have.length(1);

    await page.getByRole("button", { name: "Show as a table" }).click();
    const payments = page.getByRole("region", { name: "Coming payments" }).locator("tbody tr");
    expect(await payments.count()).to.equal(figure(/Payments left\s+(\d+)/));
    await check();
  });

  it("counts pledged shares on the facility's page too", async () => {
    await page.goto(`/facilities/${stage.performing}`);
    const card = page.locator(".card.spread", { hasText: "shares in your wallet" });
    expect(await card.innerText()).to.contain("10,000.00 pledged");
    const link = page.getByRole("link", { name: "10,000.00 pledged" });
    expect(await link.getAttribute("href")).to.contain(real.loans[0]!.marketId);
  });

  it("names the price of each yield, as the facility's page does", async () => {
    expect(await open()).to.contain("Each yield is at the value beside it");
    await page.goto(`/facilities/${stage.performing}`);
    const tranche = page.getByTestId("tranche-0").filter({ hasText: "Compounded" });
    expect(await tranche.innerText()).to.contain("At ask price");
  });

  it("has a history whose rows add up to the wallet's transfers and to the money to claim", async () => {
    await open();
    await page.getByText("Statements, tax files and history").click();
    const table = page.getByRole("region", { name: "History" });
    await table.getByText("Held money paid out").waitFor();
    const heads = await table.locator("th").allInnerTexts();
    const addUp = async (head: string) => {
      const cells = await table.locator(`tbody td:nth-child(${heads.indexOf(head) + 1})`).allInnerTexts();
      const figures = cells.filter((cell) => /\d/.test(cell));
      return figures.reduce((total, cell) => total + numberOf(cell) * (/[−-]/.test(cell) ? -1 : 1), 0);
    };
    const { provider, world } = stage.job;
    const coin = TestStable__factory.connect(world.deployment.addresses.asset, provider);
    const got = await coin.queryFilter(coin.filters.Transfer(undefined, investor.account));
    const paid = got.filter(({ args }) => BigInt(args.from) !== 0n).map(({ args }) => Number(args.value) / 1e6);
    expect([await addUp("Cash")]).to.deep.equal(paid);
    expect(await addUp("Added to claim")).to.be.closeTo(Number(real.wealth[0]!.claimableAssets) / 1e6, 0.02);
    expect(await page.innerText("main")).to.not.contain("lost wallet");
  });

  it("has the value of a share that the order book has, and lists an open order until it is cancelled", async () => {
    const value = /(\d\.\d{4}) a share/.exec(await open())![1]!;
    await page.goto(tradeHref(stage.performing, 0, { form: "order" }));
    const inBook = page.locator('#orders dt:text-is("Value of a share") + dd');
    expect(numberOf(await inBook.innerText())).to.be.closeTo(Number(value), 0.00011);
    await page.getByRole("textbox", { name: "Shares" }).fill("40");
    await page.getByRole("textbox", { name: "Price per share" }).fill("0.93");
    await act(page, "Place an order");
    await open();
    const order = page.getByRole("region", { name: /^Rackbond One/ }).locator("tbody tr");
    expect(await order.innerText()).to.match(/Buy\s+0\.9300[^]+40\.00/);
    await order.getByRole("button").click();
    await confirmAll(page);
    await page.getByRole("heading", { name: "Open orders" }).waitFor({ state: "detached" });
  });

  it("offers the payments of pledged shares only for their loan, and fits every screen in both languages and schemes", async () => {
    const claimableAssets = String(BigInt(real.wealth[0]!.claimableAssets) + 420_000_000n);
    await changeLoan({ incomeAssets: "420000000" }, { claimableAssets });
    expect(await open()).to.match(/420\.00 of payments waits to repay your loan[^]+payments repay it by \w+ 20\d\d/);
    expect(await page.locator(".task button").allInnerTexts()).to.deep.equal(["Repay with the payments", "Claim all"]);
    await lookAt(page, "portfolio-loan");
  });

  it("calls nothing unknown while an answer is on its way", async () => {
    for (const path of [/\/v1\/markets\?/, /\/v1\/facilities\?/, /\/(calendar|outcomes|value)$/]) {
      const { promise: released, resolve } = Promise.withResolvers<null>();
      await page.route(path, (route) => released.then(() => route.continue()));
      await page.goto("/portfolio");
      await page.getByText("Amounts in tUSD").waitFor();
      await page.waitForTimeout(1000);
      expect(await page.locator("main [aria-busy=true]").count(), String(path)).to.be.above(0);
      expect(await page.innerText("main"), String(path)).to.not.match(/unknown|not known|No payment|not be checked/);
      resolve(null);
      await page.unrouteAll({ behavior: "wait" });
    }
  });

  it("puts a deal in default first, and promises nothing for it", async () => {
    const position = { ...real.positions[0]!, valueAssets: null, exitPriceWad: null, valueState: "None" };
    await changeFacility({ state: "Enforcement", arrears: arrears() });
    await changeAnswers(page, {
      portfolio: () => ({
        positions: [position],
        totals: [{ ...real.totals[0], valueAssets: null }],
        wealth: [{ ...real.wealth[0], classAssets: null, netAssets: null, netValueAssets: null }],
      }),
      value: ({ classes }) => ({ classes: classes.map((one) => ({ ...one, isUsable: false })) }),
    });
    const text = await open();
    expect((await tasks()).slice(0, 2)).to.deep.equal([
      "Rackbond One: Enforcement",
      "Rackbond One · Senior: There is no appraisal",
    ]);
    expect(text).to.match(/behind by 5,000\.00[^]+own\?\s+not known[^]+earned\?\s+not known[^]+next\?\s+not known/);
    expect(text).to.match(/with cash\s+not known[^]+There is no schedule/);
    await lookAt(page, "portfolio-default");
  });

  it("does not doubt payments of a facility in arrears that has none scheduled", async () => {
    await changeFacility({ state: "EarlyAmortisation", arrears: arrears() });
    await page.route("**/calendar", (route) => route.fulfill({ json: { items: [], next: null } }));
    expect(await open())
      .to.contain("There is no schedule")
      .and.not.contain("may not come");
  });

  it("keeps yen apart from dollars", async () => {
    const inDollars = (await open().then(() => page.getByTestId("in-tUSD").locator(".answers").innerText())).split(
      "\n",
    );
    await addYen(page, stage.performing);
    await open();
    const [dollars, yen] = [page.getByTestId("in-tUSD"), page.getByTestId(`in-${YEN}`)];
    const ownOf = (lines: string[]) => numberOf(lines[1]!);
    expect(ownOf((await dollars.locator(".answers").innerText()).split("\n"))).to.be.closeTo(ownOf(inDollars), 1);
    expect(await dollars.innerText()).to.not.contain("¥");
    expect(await yen.innerText())
      .to.match(/What do I own\?\s+¥1,5\d\d,\d{3}\s[^]+What comes next\?\s+¥31,\d{3}\s/)
      .and.not.contain("Your loan");
    expect((await tasks())[0]).to.match(/^[\d.]+ tUSD and ¥3\d,\d{3} are ready to claim$/);
    await lookAt(page, "portfolio-yen");
  });

  it("shows only the cash and the way to the facilities to an account without holdings", async () => {
    const { provider, world } = stage.job;
    const wallet = Wallet.createRandom();
    const coin = TestStable__factory.connect(world.deployment.addresses.asset, world.cast.lender.connect(provider));
    await send(coin.mint(wallet.address, 250_000_000n));
    const visitor = await stage.visit("/portfolio", { wallet: new Wallet(wallet.privateKey) });
    await connect(visitor);
    await visitor.page.getByText("250.00").waitFor();
    await visitor.page.getByText("You have no shares").waitFor();
    expect(await visitor.page.innerText("main")).to.not.match(/What do I own|Statements/);
    await lookAt(visitor.page, "portfolio-empty");
    await visitor.context.close();
  });
});
