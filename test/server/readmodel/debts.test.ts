import { expect } from "chai";
import type { Wallet } from "ethers";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { callsOf, type ActionContext } from "../../../server/actions/action.ts";
import { marketNow, ownSharesOf } from "../../../server/actions/lending/marketNow.ts";
import { marketsIn } from "../../../server/actions/lending/markets.ts";
import { claimAllPlan, repayAllPlan } from "../../../server/actions/shares/claimAll.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { exactText } from "../../../server/audit/exactAmounts.ts";
import type { Program } from "../../../server/local.ts";
import { owedAssets, suppliedAssets } from "../../../server/model/market.ts";
import { contractsAt, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import type { Portfolio } from "../../../server/schemas/money.ts";
import { fund } from "../../../world/seed.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { decimalText } from "../../../server/wording/shownAmounts.ts";
import { needs } from "../../needs.ts";
import { runHere } from "../../worlds/commands.ts";
import { payHeldLoan } from "../../worlds/heldLoans.ts";
import {
  FIRST_PAYMENT_AT,
  HOUR_SEC,
  advanceTo,
  getJson,
  runHour,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

const USD = 10n ** 6n;
const YEAR_END_AT = Date.UTC(2027, 0) / 1000;

describe("an account with a loan and a deposit", function () {
  this.timeout(600_000);
  this.bail(true);
  let world: RunningWorld;
  let program: Program;
  let borrower: Wallet;
  let pledger: Wallet;
  let context: ActionContext;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const market = () => marketsIn(world.deployment)[0]!;
  async function run(line: string, by = borrower) {
    await program.follow();
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_API: program.apiUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    const { code, out, said } = await runHere(world.folder, variables, line.split(" "));
    expect(code, out + said).to.equal(0);
    return { out, all: out + said };
  }
  const portfolioOf = async (wallet: Wallet) =>
    JSON.parse((await run("invest portfolio --json", wallet)).out) as Portfolio;
  async function statement(test: Mocha.Context, year: number) {
    needs(test, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    await run(`invest tax --year ${year} --form pdf --out year.pdf`);
    const input = readFileSync(join(world.folder, "year.pdf"));
    return execFileSync("pdftotext", ["-raw", "-", "-"], { input, encoding: "utf8" });
  }
  async function ownLoan() {
    const { totals, position } = await marketNow(context, market(), borrower.address);
    return { owed: owedAssets(totals, position.borrowShares), lent: suppliedAssets(totals, position.supplyShares) };
  }

  before(async () => {
    world = await startWorld();
    const { provider, deployment, cast } = world;
    const { addresses } = deployment;
    const { address: facility, classTokens } = deployment.facilities[0]!;
    [borrower, pledger] = cast.investors as [Wallet, Wallet];
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(deployment));
    mkdirSync(join(world.folder, "debts"));
    program = await startRunning(world, join(world.folder, "debts"));
    const { contracts } = program;
    const asset = await unitOf({ contracts }, addresses.asset);
    context = { deployment, provider, contracts: as(borrower), account: borrower.address, asset };
    for (let n = 0; n < 2; n++) await runHour(world, program);
    await sendAppraisal(contracts.valuation, facility, [1n, 2n]);
    for (const wallet of [borrower, pledger]) {
      await send(
        as(wallet)
          .classToken(classTokens[0]!)
          .approve(addresses.markets, 1000n * USD),
      );
      await send(as(wallet).markets.supplyCollateral(market().params, 1000n * USD, wallet, "0x"));
    }
    await fund({ provider, addresses }, borrower, addresses.markets, 1000n * USD);
    await send(as(borrower).markets.supply(market().params, 250n * USD, 0n, borrower, "0x"));
    await send(as(borrower).markets.borrow(market().params, 300n * USD, 0n, borrower, borrower));
    await payHeldLoan(as(borrower), market().params, borrower.address);

    const givenAssets = (await contracts.facility(facility).outstandingAssets(0)) / 4n;
    await fund({ provider, addresses }, cast.keeper, facility, givenAssets);
    const coin = TestStable__factory.connect(addresses.asset, cast.keeper.connect(provider));
    await send(coin.transfer(facility, givenAssets));
    await send(contracts.facility(facility).sync());
    await advanceTo(provider, FIRST_PAYMENT_AT + HOUR_SEC);
    await send(contracts.facility(facility).distribute());
    await sendAppraisal(contracts.valuation, facility, [1n, 2n]);
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("finds its pledged shares in the command's row of the tranche, beside their worth", async () => {
    const { positions } = await portfolioOf(pledger);
    const [, shares] = /^ *RB1A +(\S+)/m.exec((await run("invest portfolio", pledger)).out)!;
    expect(shares).to.equal(decimalText(BigInt(positions[0]!.shares) + 1000n * USD, 6, 2));
  });

  it("has one net value in the API, the command and the year's paper, and sees its loan's rate", async function () {
    const { wealth, loans } = await portfolioOf(borrower);
    const { owed, lent } = await ownLoan();
    const cashAssets = await context.contracts.classToken(wealth[0]!.asset).balanceOf(borrower);
    const netAssets = BigInt(wealth[0]!.classAssets!) + BigInt(wealth[0]!.claimableAssets) + lent - owed;
    expect(wealth[0]).to.include({ netAssets: String(netAssets), netValueAssets: String(netAssets + cashAssets) });
    const { borrowRateBps } = await getJson<Market>(program, `/v1/markets/${market().id}`);
    expect(loans[0]!.borrowRateBps).to.equal(borrowRateBps).and.be.above(0);

    const printed = /Net value: ([\d,.]+) tUSD/.exec((await run("invest portfolio")).out)![1]!.replaceAll(",", "");
    expect(Math.abs(Number(printed) - Number(netAssets + cashAssets) / 1e6) <= 0.04, printed).to.equal(true); // each part is cut to cents
    expect(await statement(this, 2026))
      .to.include(`Net value ${exactText(netAssets + cashAssets, 6)}`)
      .and.include(`Lent, before losses RB1A ${market().id} tUSD ${exactText(lent, 6)}`)
      .and.include(`Owed to a market RB1A ${market().id} tUSD ${exactText(-owed, 6)}`);
  });

  it("counts its pledged shares among its own", async () => {
    const { collateralToken } = market().params;
    const walletShares = await context.contracts.classToken(collateralToken).balanceOf(borrower);
    expect(await ownSharesOf(context, collateralToken)).to.equal(walletShares + 1000n * USD);
  });

  it("repays with those payments, and then claims the rest", async () => {
    const portfolio = await portfolioOf(borrower);
    const { borrowAssets, incomeAssets } = portfolio.loans[0]!;
    const plan = await repayAllPlan(context, portfolio.loans);
    expect(plan.effects.map(({ label }) => label.en.endsWith(" (RB1A)"))).to.deep.equal([true, true]);
    const receipts = [];
    for (const { to, data } of callsOf(plan))
      receipts.push(await send(borrower.connect(world.provider).sendTransaction({ to, data })));
    const ending = typeof plan.done === "function" ? await plan.done(receipts) : plan.done;
    expect(ending?.en).to.contain(`repaid ${exactText(BigInt(incomeAssets), 6).replace(/(\.\d\d)\d*/, "$1")}`);
    expect(Number(BigInt(borrowAssets) - (await ownLoan()).owed)).to.be.closeTo(Number(incomeAssets), 100);
    expect(callsOf(await claimAllPlan(context, portfolio))).to.have.length(1);
    expect(await repayAllPlan(context, portfolio.loans).catch(String)).to.include("Invest_NoIncome");
  });

  it("keeps a position that has only unclaimed payments in its lists", async () => {
    const { markets } = as(pledger);
    await send(markets.withdrawCollateral(market().params, 1000n * USD, pledger, pledger));
    const incomeAssets = String(await markets.claimableIncome(market().params, pledger));
    expect(incomeAssets).to.not.equal("0");
    const positions = JSON.parse((await run("invest positions --json", pledger)).out) as { markets: object[] };
    for (const listed of [positions.markets, (await portfolioOf(pledger)).loans])
      expect(listed[0]).to.include({ incomeAssets, collateralShares: "0" });
  });

  it("finds in a past year's paper what it owed and had lent at that year's end, with the interest", async function () {
    const { params } = market();
    const { markets } = as(borrower);
    await advanceTo(world.provider, YEAR_END_AT - 100 * HOUR_SEC);
    await send(markets.accrueInterest(params));
    const earlier = await ownLoan();
    await advanceTo(world.provider, YEAR_END_AT);
    const closing = await ownLoan();
    expect(closing.owed).to.be.above(earlier.owed);
    await advanceTo(world.provider, YEAR_END_AT + HOUR_SEC);
    const { borrowShares } = await markets.position(market().id, borrower);
    await send(markets.repay(params, 0n, borrowShares, borrower, "0x"));

    const text = await statement(this, 2026);
    const printed = (kind: string) =>
      Math.round(Number(new RegExp(`${kind} RB1A \\S+ tUSD (\\S+)`).exec(text)![1]) * 1e6);
    const slack = Math.ceil(Number(closing.owed - earlier.owed) / 50);
    expect(-printed("Owed to a market")).to.be.closeTo(Number(closing.owed), slack);
    expect(printed("Lent, before losses")).to.be.closeTo(Number(closing.lent), slack + 1);
    expect(text).to.not.include("Net value");
    expect(await statement(this, 2027)).to.not.include("Owed to a market");
  });
});
