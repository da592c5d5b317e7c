import { expect } from "chai";
import type { Page } from "playwright-core";

import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import { headAt } from "../../world/blockTime.ts";
import { figureOf, numberOf, press } from "./borrowing.ts";
import { checkLendingStates } from "./lendingStates.ts";
import { axeFindings, lookAt } from "./looking.ts";
import { theStage, type Newcomer, type Stage } from "./stage.ts";
import { clipped, closeWhenDone, confirm, settled } from "./visiting.ts";

// One visitor lends and borrows. The oracles' reports and the keeper do the rest, as the demo's time passes.

const UNIT = 1_000_000n;
const [DEPOSIT, SHARE_COUNT, LOAN] = [5_000, 8_000, 3_000];

describe("a deposit and a loan, from start to end", function () {
  this.timeout(1_800_000);
  this.bail(true);
  let stage: Stage;
  let visitor: Newcomer;
  let page: Page;
  let start: { cash: bigint; shares: bigint };
  let promisedAt: number;
  let promisedDebt: number;

  const contracts = () => stage.job.program.contracts;
  const market = () => stage.job.world.deployment.facilities[0]!.markets[0]!;
  const readBalance = (token: string) => contracts().classToken(token).balanceOf(visitor.account);
  const readCash = () => readBalance(market().loanToken);
  const readHeld = async () => (await contracts().markets.heldLoan(market().id, visitor.account)).assets;
  const readDebt = async () => numberOf(await figureOf(page, "You owe"));
  const fill = (name: string, text: string) => page.getByRole("textbox", { name, exact: true }).fill(text);

  async function show(text: string | RegExp, path?: string): Promise<string> {
    await stage.job.program.follow();
    if (path !== undefined) await page.goto(path.replace("market", `markets/${market().id}`));
    await page.getByRole("main").getByText(text).first().waitFor();
    await settled(page);
    return await page.innerText("main");
  }

  /** Returns the texts of the preview and of the ending. */
  async function act(button: string): Promise<string> {
    const dialog = page.getByRole("dialog");
    await press(page, button);
    await dialog.getByRole("button", { name: /^(Confirm|Start)/, disabled: false }).waitFor();
    const preview = await dialog.innerText();
    await confirm(page);
    await dialog.getByTestId("done").waitFor();
    await stage.job.program.follow();
    await settled(page);
    const ending = await dialog.innerText();
    expect([...(await clipped(page)), ...(await axeFindings(page))]).to.deep.equal([]);
    await closeWhenDone(page);
    return `${preview}\n${ending}`;
  }

  before(async () => {
    stage = await theStage();
    visitor = await stage.tryAs("investor");
    ({ page } = visitor);
    start = { cash: await readCash(), shares: await readBalance(market().collateralToken) };
  });
  afterEach(() => expect(visitor.complaints.splice(0)).to.deep.equal([]));
  after(() => visitor.context.close());

  it("deposits, and sees the term and both losses", async () => {
    await show("You earn a year", "/market?tab=lend");
    await fill("You lend", String(DEPOSIT));
    expect(await show("When the lent money comes back")).to.match(
      /defaults today\s+−?\d[^]+prices halve\s+−?\d[^]+This is a term investment/,
    );
    expect(await act("Review deposit")).to.match(/You could withdraw now[^]+You lent 5,000/);
    expect(start.cash - (await readCash())).to.equal(BigInt(DEPOSIT) * UNIT);
  });

  it("pledges and borrows, and is told when the money comes and when the loan ends", async () => {
    await show("You hold", "/market");
    await fill("You pledge", String(SHARE_COUNT));
    await fill("You borrow", String(LOAN));
    await show("before this");
    const text = await show("The wait costs");
    await lookAt(page, "loan-form");
    const figure = (pattern: RegExp) => numberOf(pattern.exec(text)![1]!);
    promisedAt = Date.parse(/From (.+ \d\d:\d\d)/.exec(text)![1]!.replace(" at ", " ") + " UTC") / 1000;
    const waitHours = (promisedAt - (await headAt(stage.job.provider))) / HOUR_SEC;
    expect(waitHours).to.be.within(25, 26);
    const growth = 1 + figure(/variable rate\s+([\d.]+)%/) / 100;
    expect(figure(/wait costs about ([\d.]+)/)).to.be.closeTo(LOAN * (growth ** (waitHours / 8760) - 1), 0.011);
    // The payments are level, so all but the last add up with it to the loan and its interest.
    const [count, level, interest, last] = /(\d+) payments of up to (\S+) .* with (\S+) .* The last is (\S+)/
      .exec(text)!
      .slice(1)
      .map(numberOf) as [number, number, number, number];
    expect((count - 1) * level + last).to.be.closeTo(LOAN + interest, count / 100);
    promisedDebt = numberOf(await page.locator(".loan-course tbody tr td:last-child").first().innerText());

    expect(await act("Review loan"))
      .to.match(/Interest until then[^]+You borrowed 3,000\.00 tUSD against 8,000 shares[^]+have repaid the loan/)
      .and.not.contain("in your wallet.");
    expect([await readHeld(), start.cash - (await readCash())]).to.deep.equal([
      BigInt(LOAN) * UNIT,
      BigInt(DEPOSIT) * UNIT,
    ]);
  });

  it("sees the held money on the market's page and in the portfolio", async () => {
    expect(await show("It can be paid out from", "/market")).to.match(/Held money\s+3,000\.00[^]+final meters/);
    await lookAt(page, "loan-held");
    expect(await show("Held money of loans", "/portfolio")).to.match(
      /3,000\.00 of your loan is held[^]+Cash in your wallet\s+995,000\.00/,
    );
    await lookAt(page, "portfolio-held");
    await show("You can take now", "/market?tab=lend");
    await lookAt(page, "deposit");
  });

  it("copes with a pause, a missing price and a lessee's default", () => checkLendingStates(page, market().id));

  it("gets the money once the meters are final, and not before the promised time", async () => {
    await page.goto("about:blank");
    for (let dayCount = 0; dayCount < 4 && (await readHeld()) > 0n; dayCount++) await stage.job.passInBulk(Infinity);
    const { markets } = contracts();
    const [paid] = await markets.queryFilter(markets.filters.PayOut(market().id, visitor.account));
    // While the demo's time races, its keeper has one turn a day.
    expect((await paid!.getBlock()).timestamp - promisedAt).to.be.within(0, 25 * HOUR_SEC);
    expect(start.cash - (await readCash())).to.equal(BigInt(DEPOSIT - LOAN) * UNIT);
    expect(await show("Expected to be repaid in", "/market")).to.not.contain("Held money");
  });

  it("sees a payment date lower the debt, as the form had said", async () => {
    const before = await readDebt();
    await page.goto("about:blank");
    const paymentCount = stage.job.paymentCount();
    while (stage.job.paymentCount() === paymentCount) await stage.job.passInBulk(Infinity);
    await stage.job.passInBulk(Infinity);
    await show("Expected to be repaid in", "/market?tab=repay");
    expect(promisedDebt).to.be.below(before - 100);
    // The rate moves with the other loans. A point more for a month costs 2.50.
    expect(await readDebt()).to.be.closeTo(promisedDebt, 5);
  });

  it("takes a quarter of the shares back for a quarter of the debt", async () => {
    const [debt, before] = [await readDebt(), await readCash()];
    await fill("You take back", String(SHARE_COUNT / 4));
    expect(numberOf(/also repay (\S+)/.exec(await show("With these you also repay"))![1]!)).to.be.closeTo(
      debt / 4,
      0.02,
    );
    await lookAt(page, "loan-repay");
    await act("Review withdrawal");
    expect(Number(before - (await readCash())) / 1e6).to.be.closeTo(debt / 4, 0.02);
  });

  it("repays, and takes everything back", async () => {
    await show("You owe", "/market?tab=repay");
    for (const name of [/^You repay: All/, /^You take back: All/]) await page.getByRole("button", { name }).click();
    expect(await act("Review repayment")).to.contain("You repaid the whole loan and took 6,000 shares back.");
    await show("Money lent", "/portfolio");
    await page.getByRole("main").getByRole("link", { name: "Withdraw" }).click();
    await page.getByRole("button", { name: /^You withdraw: Max/ }).click();
    expect(await act("Review withdrawal")).to.match(/You received [\d,.]+ tUSD\./);
    expect([...(await contracts().markets.position(market().id, visitor.account))]).to.deep.equal([0n, 0n, 0n]);
    expect(await readBalance(market().collateralToken)).to.equal(start.shares);
  });
});
