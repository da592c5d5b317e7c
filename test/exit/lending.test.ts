import { expect } from "chai";
import type { Wallet } from "ethers";

import { openClosing } from "../../server/base/closing.ts";
import { send } from "../../server/protocol/contracts.ts";
import { fixDay } from "../../world/quotes.ts";
import { at, DAY, USD } from "../contracts/facilityWorld.ts";
import { runHere } from "../worlds/commands.ts";
import { payHeldLoan } from "../worlds/heldLoans.ts";
import { desertedChain, PAYMENT_AT } from "./deserted.ts";

// No keeper runs. The borrower has posted 1,000 shares, owes 100, and has that money. One lender has all deposits.

const HOUR = 3600;
const CENT = USD / 100n;

describe("a lending market without a keeper", function () {
  this.timeout(600_000);
  const closing = openClosing();
  let w: Awaited<ReturnType<typeof desertedChain>>;
  let borrower: Wallet;
  let lender: Wallet;
  before(async () => {
    w = await desertedChain(closing);
    [borrower, lender] = [w.borrower, w.cast.lender];
  });
  beforeEach(() => w.reset());
  after(() => closing.close());

  async function run(by: Wallet, line: string, expectedCode = 0) {
    const place = { HOME: w.folder, RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: w.rpcUrl };
    const { code, out, said } = await runHere(
      w.folder,
      { ...place, RACKBOND_GAS_KEY: `plain:${by.privateKey}` },
      line.split(" "),
    );
    expect(code, out + said).to.equal(expectedCode);
    return line.endsWith("--json") ? out : out + said;
  }
  const preview = async (by: Wallet, line: string) =>
    (JSON.parse(await run(by, `${line} --json`)) as { preview: Record<string, string> }).preview;
  const readHeld = async () => (await w.contracts.markets.heldLoan(w.marketId, borrower)).assets;
  const readPosition = async (wallet: Wallet) => [...(await w.contracts.markets.position(w.marketId, wallet))];
  const readDebt = async () => {
    await send(w.contracts.markets.accrueInterest(w.params));
    return (await w.contracts.markets.market(w.marketId)).totalBorrowAssets;
  };
  const readTime = async () => (await w.provider.getBlock("latest"))!.timestamp;
  const prepay = async () => {
    const metered = w.cast.lessees[1]!;
    await w.give(metered, 5_000n * USD, w.deployment.addresses.leases);
    await send(w.as(metered).leases.prepay(2, 5_000n * USD));
  };

  it("a borrower shows life and gets its money at the time of its preview, and no sooner", async () => {
    await prepay();
    await run(w.holder, "exit claim --yes");
    const hadAssets = await w.cashOf(borrower);
    const stale = await w.contracts
      .classPrice(w.params.oracle)
      .price()
      .catch(() => "stale");
    expect(stale, "the payment date has voided the appraisal").to.equal("stale");
    const payOutAt = Number((await preview(borrower, "invest borrow --amount 300"))["payOutAt"]);
    expect([await readHeld(), await w.cashOf(borrower)]).to.deep.equal([300n * USD, hadAssets]);
    expect(await run(borrower, "invest positions")).to.match(/300\.00 tUSD[^]*Held money of RB1A/);

    await w.reach(payOutAt - DAY);
    await w.reportUntil(payOutAt - DAY);
    const finalAt = (await readTime()) + DAY;
    expect(finalAt - payOutAt, "a report is filed after its hour").to.be.below(120);
    await fixDay(w.contracts.computeIndex, w.cast.publishers, w.fleet, at("2026-02-01"));
    await w.reach(payOutAt - 600);
    expect(await run(borrower, "exit claim --yes", 1)).to.include("its money is held until final reports");
    expect(await readHeld()).to.equal(300n * USD);
    await w.reach(finalAt);
    const before = await w.cashOf(borrower);
    expect(await run(borrower, `exit claim --yes --market ${w.marketId}`)).to.include("show that the GPUs");
    expect([await readHeld(), (await w.cashOf(borrower)) - before]).to.deep.equal([0n, 300n * USD]);
  });

  it("without oracles its money repays the debt after seven days, and it leaves for the interest", async () => {
    await run(borrower, "invest borrow --amount 300");
    expect(await run(borrower, "invest repay --amount all", 1)).to.include("Invest_MoneyHeld");
    await w.reach(PAYMENT_AT + 7 * DAY + HOUR);
    await w.give(borrower, USD);
    expect(await run(borrower, "exit close --yes", 1))
      .to.include("not paid out in seven days")
      .and.include("--accept-unbacked-loan");
    await run(borrower, "exit close --yes --accept-unbacked-loan");
    expect([await readHeld(), ...(await readPosition(borrower))]).to.deep.equal([0n, 0n, 0n, 0n]);
    // At 4 % a year, 400 cost about 0.32 in these days.
    expect(await w.cashOf(borrower)).to.be.within(60n * CENT, 75n * CENT);
  });

  it("a borrower pays the previewed part for some shares, and gets its held money with the last repayment", async () => {
    await run(borrower, "invest borrow --amount 300");
    await w.give(borrower, 301n * USD);
    const hadAssets = await w.cashOf(borrower);
    const paidAssets = BigInt((await preview(borrower, "invest withdraw-collateral --shares 250"))["movedAssets"]!);
    expect(paidAssets).to.be.closeTo(100n * USD, CENT);
    expect(hadAssets - (await w.cashOf(borrower))).to.be.closeTo(paidAssets, 10n);
    const allowed = await w.contracts.classToken(w.params.loanToken).allowance(borrower, w.contracts.markets);
    expect(allowed).to.be.at.most(paidAssets / 999n);
    await run(borrower, "invest repay --amount all");
    expect([await readHeld(), ...(await readPosition(borrower))]).to.deep.equal([0n, 0n, 0n, 750n * USD]);
    expect(await w.cashOf(borrower), "it has lost the first loan and interest").to.be.closeTo(301n * USD, 2n * CENT);
  });

  it("a borrower leaves after a payment date, which has voided the value of its shares", async () => {
    await prepay();
    await run(w.holder, "exit claim --yes");
    await w.give(borrower, 10n * USD);
    expect(await run(borrower, "exit close --yes")).to.include("Step: appraise ");
    expect(await readPosition(borrower)).to.deep.equal([0n, 0n, 0n]);
  });

  it("a borrower that lacks the money keeps what it has", async () => {
    const hadAssets = await w.cashOf(borrower);
    expect(await run(borrower, "exit close --yes", 1)).to.include("invest withdraw-collateral");
    expect(await w.cashOf(borrower)).to.equal(hadAssets);
  });

  it("a depositor runs the payment date, and repays another's loan with its income", async () => {
    await prepay();
    const owedAssets = await readDebt();
    expect(await run(lender, "exit claim --yes")).to.include(`of the loan of ${borrower.address}`);
    expect(await readDebt()).to.be.below(owedAssets - USD);
    expect(await w.contracts.markets.claimableIncome(w.params, borrower)).to.equal(0n);
    await w.give(w.holder, 10n * USD);
    expect(await run(w.holder, "invest lend --amount 10"), "a deposit appraises first").to.include("Appraise the lots");
  });

  it("after a payoff, a depositor sweeps and withdraws all, and starts no lasting wind-up", async () => {
    await prepay();
    await w.give(w.cast.sponsor, 2n * w.costAssets);
    await run(w.holder, "exit claim --yes");
    await run(w.cast.sponsor, `workout pay-off --operator ${w.cast.operator.address}`);
    expect(await w.contracts.markets.isWindingUp(w.params)).to.equal(true);
    await run(lender, "invest withdraw --amount all");
    expect(await w.contracts.markets.isWindingUp(w.params)).to.equal(false);
    expect(await w.cashOf(lender)).to.be.above(w.seniorAssets);
  });

  it("in a wind-up, two depositors collect alike, by either command", async () => {
    await w.give(w.holder, w.seniorAssets);
    await run(w.holder, `invest lend --amount ${w.seniorAssets / USD}`);
    await run(borrower, "invest borrow --amount 350");
    await payHeldLoan(w.contracts, w.params, borrower.address);
    const windUpAt = async (day: string) => {
      await w.reach(at(day));
      return await run(lender, "exit wind-up --yes", 1);
    };
    await windUpAt("2026-03-10");
    expect(await windUpAt("2026-04-25")).to.include("in default");
    expect(await run(lender, "invest lend --amount 1", 1)).to.include("Invest_MarketInTrouble");
    for (const day of ["2026-06-10", "2026-08-10"]) await windUpAt(day);
    expect(await w.contracts.markets.isWindingUp(w.params)).to.equal(true);
    expect(await run(lender, "exit claim --yes")).to.include("Step: collect ");
    expect(await run(lender, "exit close --yes", 1)).to.include("In the wind-up");
    const hadAssets = await w.cashOf(w.holder);
    const { verb, movedAssets } = await preview(w.holder, "invest withdraw --amount all");
    expect([verb, (await w.cashOf(w.holder)) - hadAssets]).to.deep.equal(["collect", BigInt(movedAssets!)]);
    expect(await w.cashOf(lender)).to.be.closeTo(BigInt(movedAssets!), USD);
    expect(await run(lender, "invest positions")).to.include("in its wind-up");
    expect(await run(lender, "invest withdraw --amount all", 1)).to.include("Invest_NotCollectable");

    // The shares' value is not known, so their borrower adds nothing unless it says so.
    await w.give(borrower, 1_000n * USD);
    const walletAssets = await w.cashOf(borrower);
    expect(await run(borrower, "exit close --yes", 1)).to.include("--accept-unbacked-loan");
    for (const line of ["repay --amount 1", "withdraw-collateral --shares 1"])
      expect(await run(borrower, `invest ${line}`, 1)).to.include("it is not known whether they");
    expect(await w.cashOf(borrower)).to.equal(walletAssets);
    await run(borrower, "exit repay --yes --accept-unbacked-loan");
    expect(await readDebt()).to.equal(0n);
  });
});
