import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";
import type { Page } from "playwright-core";

import { marketsIn } from "../../server/actions/lending/markets.ts";
import type { Program } from "../../server/local.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import { payHeldLoan } from "../worlds/heldLoans.ts";
import { advanceTo, FIRST_PAYMENT_AT, HOUR_SEC, runHour, startRunning, startWorld } from "../worlds/withProgram.ts";
import type { RunningWorld } from "../worlds/withProgram.ts";
import { act, figureOf, numberOf } from "./borrowing.ts";
import { lookAt } from "./looking.ts";
import { launchBrowser } from "./stage.ts";
import { connect, settled } from "./visiting.ts";
import { injectWallet } from "./wallet.ts";

// A facility misses its first interest while a loan is open. The visitor has a quarter of the market's deposits.

describe("a depositor in a wind-up", function () {
  this.timeout(900_000);
  this.bail(true);
  let world: RunningWorld;
  let program: Program;
  let page: Page;
  let depositor: Wallet;
  let borrower: Wallet;
  let [depositAssets, loanAssets] = [0n, 0n];

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const market = () => marketsIn(world.deployment)[0]!;
  const facility = () => as(world.cast.keeper).facility(world.deployment.facilities[0]!.address);
  const readCash = () => as(depositor).classToken(market().params.loanToken).balanceOf(depositor);
  const readFigure = async (label: string) => numberOf(await figureOf(page, label));

  async function fund(wallet: Wallet, assets: bigint): Promise<void> {
    const coin = TestStable__factory.connect(market().params.loanToken, wallet.connect(world.provider));
    await send(coin.mint(wallet, assets));
    await send(coin.approve(world.deployment.addresses.markets, assets));
  }

  async function show(path: string, text: string): Promise<string> {
    await program.follow();
    await page.goto(path);
    await page.getByRole("main").getByText(text).first().waitFor();
    await settled(page);
    return await page.innerText("main");
  }

  before(async () => {
    process.env["RACKBOND_REQUESTS_PER_MINUTE"] = "1000000";
    world = await startWorld({ covenants: { interestCureSec: HOUR_SEC } });
    program = await startRunning(world, join(world.folder, "program"));
    [borrower, depositor] = [world.cast.investors[0]!, world.cast.saver];
    await runHour(world, program);
    const { id, params } = market();
    const { markets, classToken, valuation } = as(borrower);
    await send(valuation.appraise(facility(), [1, 2]));
    depositAssets = (await markets.market(id)).totalSupplyAssets / 3n;
    await fund(depositor, depositAssets);
    await send(as(depositor).markets.supply(params, depositAssets, 0n, depositor, "0x"));
    const shares = await classToken(params.collateralToken).balanceOf(borrower);
    loanAssets = shares / 5n < depositAssets ? shares / 5n : depositAssets;
    await send(classToken(params.collateralToken).approve(markets, shares));
    await send(markets.supplyCollateral(params, shares, borrower, "0x"));
    await send(markets.borrow(params, loanAssets, 0n, borrower, borrower));
    await payHeldLoan(as(borrower), params, borrower.address);
    await advanceTo(world.provider, FIRST_PAYMENT_AT + 1);
    await send(facility().distribute());
    await program.follow();
    const options = { baseURL: program.apiUrl, locale: "en-US", reducedMotion: "reduce" } as const;
    const context = await (await launchBrowser()).newContext(options);
    context.setDefaultTimeout(120_000);
    const wallet = await injectWallet(context, depositor, world.rpcUrl, {});
    page = await context.newPage();
    await page.goto("/portfolio");
    await connect({ context, page, wallet, complaints: [] });
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("is told of the missed interest before the wind-up, and is offered no deposit", async () => {
    const text = await show(`/markets/${market().id}?tab=lend`, "You can take now");
    expect(text).to.match(/The facility is in arrears[^]+whoever withdraws first[^]+New deposits are not offered/);
  });

  it("collects its part of the cash, although the market has enough for all of its deposit", async () => {
    await advanceTo(world.provider, FIRST_PAYMENT_AT + 3 * HOUR_SEC);
    await send(facility().declareInterestDefault(0));
    const text = await show(`/markets/${market().id}`, "Collected so far");
    expect(text)
      .to.contain("The market is in its wind-up")
      .and.not.match(/You earn|You lend|You borrow/);
    const partAssets = depositAssets - loanAssets / 4n;
    expect(await readFigure("You can collect now")).to.be.closeTo(Number(partAssets) / 1e6, 0.02);
    await lookAt(page, "wind-up");
    const before = await readCash();
    await act(page, "Collect");
    expect((await readCash()) - before).to.be.closeTo(partAssets, 10_000n);
  });

  it("collects its part of a later repayment from the portfolio", async () => {
    await fund(borrower, loanAssets / 2n);
    await send(as(borrower).markets.repay(market().params, loanAssets / 2n, 0n, borrower, "0x"));
    const text = await show("/portfolio", "The market is in its wind-up");
    const [collected, ready] = /You have collected (\S+), and can collect (\S+) now/.exec(text)!.slice(1).map(numberOf);
    expect(collected).to.be.closeTo(Number(depositAssets - loanAssets / 4n) / 1e6, 0.02);
    expect(ready).to.be.closeTo(Number(loanAssets / 8n) / 1e6, 0.02);
    await lookAt(page, "portfolio-wind-up");
    await act(page, "Collect");
    await show(`/markets/${market().id}`, "Collected so far");
    expect(await readFigure("Collected so far")).to.be.closeTo(collected! + ready!, 0.02);
    expect(await page.getByRole("button", { name: "Collect", exact: true }).isEnabled()).to.equal(false);
  });
});
