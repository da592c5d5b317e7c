import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";
import { chromium, type Browser, type Page } from "playwright-core";

import { marketsIn } from "../../server/actions/lending/markets.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import type { Program } from "../../server/local.ts";
import { PRICE_SCALE } from "../../server/model/market.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import type { Market } from "../../server/schemas/markets.ts";
import {
  advanceTo,
  FIRST_PAYMENT_AT,
  getJson,
  HOUR_SEC,
  runHour,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../worlds/withProgram.ts";
import { connect, settled, unfold } from "./visiting.ts";
import { injectWallet } from "./wallet.ts";

// Tabs that nobody has touched for minutes, on a small chain of their own.

const TURN_MS = 120_000;
/** The portal asks again a second and a half after a block, if it asks at all. */
const SETTLE_MS = 3_000;
const SHARE_COUNT = 1_000;
const USD = 1_000_000n;
/** Haircuts on the hardware. They move the lending price. */
const [MILD_BPS, HARSH_BPS] = [500, 9_000];

describe("an idle tab", function () {
  this.timeout(600_000);
  let world: RunningWorld;
  let program: Program;
  let browser: Browser | undefined;
  let page: Page;
  let borrower: Wallet;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const facility = () => world.deployment.facilities[0]!.address;
  const market = () => marketsIn(world.deployment)[0]!;
  const fill = (name: string, text: string) => page.getByRole("textbox", { name, exact: true }).fill(text);

  async function setHaircut(bps: number): Promise<void> {
    const { valuation } = as(world.cast.admin);
    await send(valuation.setHaircuts([10_000, bps, bps, bps, bps], [1_000, 2_500, 5_000, 8_000, 10_000]));
    await send(valuation.appraise(facility(), [1, 2]));
  }

  async function showEmptyBlock(): Promise<void> {
    await world.provider.send("evm_mine", []);
    const number = Number(await world.provider.send("eth_blockNumber", []));
    await page
      .locator("footer")
      .getByText(`Block ${number.toLocaleString("en-US")}`)
      .waitFor();
    await page.waitForTimeout(SETTLE_MS);
  }

  /** The tab's clock jumps ahead, and stays at the start of a turn, so that only an event can repeat its queries. */
  async function stopClock(): Promise<void> {
    await page.evaluate(`{ const at = (Math.ceil(Date.now() / ${TURN_MS}) + 2) * ${TURN_MS}; Date.now = () => at; }`);
  }

  /** Opens a page with its stream, and lets it make the requests of its first idle turn. */
  async function leaveAlone(path: string): Promise<void> {
    await page.unrouteAll();
    await program.follow();
    await page.goto(path);
    await settled(page);
    await stopClock();
    await showEmptyBlock();
  }

  before(async () => {
    world = await startWorld({ isListed: true });
    program = await startRunning(world, join(world.folder, "program"));
    borrower = world.cast.investors[0]!;
    await runHour(world, program);
    await setHaircut(HARSH_BPS);
    await program.follow();
    browser = await chromium.launch({
      executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium",
      args: ["--no-sandbox", "--disable-dev-shm-usage"],
      timeout: scaledMs(180_000),
    });
    const context = await browser.newContext({
      locale: "en-US",
      baseURL: program.apiUrl,
      viewport: { width: 1440, height: 900 },
    });
    context.setDefaultTimeout(scaledMs(60_000));
    const wallet = await injectWallet(context, borrower, world.rpcUrl);
    page = await context.newPage();
    await page.route("**/v1/stream", (route) => route.abort());
    await page.goto(`/markets/${market().id}`);
    await connect({ context, page, wallet, complaints: [] });
  });
  after(async () => {
    await browser?.close();
    await program.stop();
    await world.stop();
  });

  it("previews a loan at a price that changed meanwhile, although its page has not heard of that", async () => {
    const worthOf = async () => {
      await program.follow();
      const { priceScaled } = await getJson<Market>(program, `/v1/markets/${market().id}`);
      return (SHARE_COUNT * Number(priceScaled)) / Number(PRICE_SCALE);
    };
    const before = await worthOf();
    const loan = Math.floor(0.4 * before);
    await fill("You pledge", String(SHARE_COUNT));
    await fill("You borrow", String(loan));
    const review = page.getByRole("button", { name: "Review loan", exact: true, disabled: false });
    await review.waitFor();
    await stopClock();
    await setHaircut(MILD_BPS);
    const after = await worthOf();
    expect(after / before, "the test changes the price").to.be.above(1.05);

    // A click of the mouse would end the idleness, and so refresh the page.
    await review.dispatchEvent("click");
    await unfold(page.getByRole("dialog"));
    const [, shown] = /Loan to value[^%]+?([\d.]+)%/.exec(await page.getByRole("dialog").innerText())!;
    expect(Number(shown)).to.be.closeTo((100 * loan) / after, 0.11);
  });

  it("asks for nothing after a block without events", async () => {
    const { markets, classToken } = as(borrower);
    const [{ params }, shares] = [market(), BigInt(SHARE_COUNT) * USD];
    await send(classToken(params.collateralToken).approve(markets, shares));
    await send(markets.supplyCollateral(params, shares, borrower, "0x"));
    await send(markets.borrow(params, 100n * USD, 0n, borrower, borrower));
    await setHaircut(HARSH_BPS);
    await leaveAlone(`/markets/${market().id}`);
    const asked: string[] = [];
    page.on("request", (request) => asked.push(request.url()));
    await showEmptyBlock();
    expect(asked).to.deep.equal([]);
  });

  it("shows a pause of loans, for which the stream has no event of its own", async () => {
    await send(as(world.cast.admin).markets.pauseBorrowing(market().params));
    await page.getByText("The guardian has paused new loans").waitFor();
  });

  it("shows a payment", async () => {
    await advanceTo(world.provider, FIRST_PAYMENT_AT + HOUR_SEC);
    await leaveAlone(`/facilities/${facility()}#/payments`);
    const none = page.getByText("There has been no payment date yet");
    await none.waitFor();
    await send(as(world.cast.keeper).facility(facility()).distribute());
    await none.waitFor({ state: "detached" });
  });
});
