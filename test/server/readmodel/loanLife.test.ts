import { join } from "node:path";

import { expect } from "chai";
import { MaxUint256, type Wallet } from "ethers";

import type { MarketPlace } from "../../../server/actions/lending/marketNow.ts";
import { marketsIn } from "../../../server/actions/lending/markets.ts";
import type { Program } from "../../../server/local.ts";
import type { Subject } from "../../../server/notify/notice.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { contractsAt, INTERFACES, send, sendAppraisal, trial } from "../../../server/protocol/contracts.ts";
import { filingAt } from "../../../server/protocol/filingAt.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import type { Entry } from "../../../server/readmodel/account/entries.ts";
import type { Deadline } from "../../../server/schemas/deadlines.ts";
import type { Reserve } from "../../../server/schemas/history.ts";
import { fund } from "../../../world/seed.ts";
import { payHeldLoan } from "../../worlds/heldLoans.ts";
import {
  advanceTo,
  FIRST_PAYMENT_AT,
  getJson,
  HOUR_SEC,
  runHour,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

// The books, notices and deadlines of a market, from its first loan to the close of a facility that fails. No keeper runs.

const USD = 10n ** 6n;
const [POSTED_SHARES, DEPOSIT_ASSETS] = [40_000n * USD, 10_000n * USD];

describe("loans and deposits over a market's life", function () {
  this.timeout(600_000);
  this.bail(true);
  let world: RunningWorld;
  let program: Program;
  let market: MarketPlace;
  let address: string;
  let borrower: Wallet;
  let small: Wallet;
  let saver: Wallet;
  let loanAssets: bigint;
  /** By account: its wallet less the cash of its entries, which no step may change. */
  const openings = new Map<string, bigint>();

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const anyone = () => as(world.cast.keeper);
  const facility = () => anyone().facility(address);
  const now = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const pass = async (dayCount: number) => advanceTo(world.provider, (await now()) + dayCount * DAY_SEC);
  const give = (wallet: Wallet, spender: string, assets: bigint) =>
    fund({ ...world, addresses: world.deployment.addresses }, wallet, spender, assets);
  const borrow = (by: Wallet, assets: bigint) => send(as(by).markets.borrow(market.params, assets, 0n, by, by));
  const sweep = (of: Wallet) => send(anyone().markets.repayFromIncome(market.params, of));
  const collect = () => send(as(saver).markets.collect(market.params, saver, saver));
  const passes = async (call: Promise<unknown>) => !((await trial(call)) instanceof Refusal);

  async function donate(assets: bigint) {
    await give(world.cast.keeper, address, assets);
    await send(anyone().classToken(market.params.loanToken).transfer(address, assets));
    await send(facility().sync());
  }
  async function runDates() {
    while (await passes(facility().distribute.staticCall())) await send(facility().distribute());
  }
  async function readYears({ address: account }: Wallet) {
    await program.follow();
    const count = new Date((await now()) * 1000).getUTCFullYear() - 2024;
    return await Promise.all(
      Array.from({ length: count }, (_, n) => program.sources.taxBooks(account, 2025 + n, "fifo")),
    );
  }
  const readEntries = async (wallet: Wallet) => (await readYears(wallet)).flatMap(({ entries }) => entries);
  const readRows = async (wallet: Wallet) => (await readEntries(wallet)).filter(({ product }) => product === "Market");
  const total = (rows: readonly Entry[], field: "assets" | "accruedAssets" | "incomeAssets" | "gainAssets") =>
    sum(rows.map((row) => row[field]));
  async function readPortfolio(wallet: Wallet) {
    await program.follow();
    const { loans, wealth, positions } = await program.sources.portfolio(wallet.address, "fifo");
    return { loan: loans[0]!, wealth: wealth[0]!, position: positions[0]! };
  }
  async function readClosing(wallet: Wallet) {
    const { loans } = await program.sources.closingOf((await readYears(wallet)).at(-1)!.sums);
    return Object.fromEntries(loans.map(({ kind, assets }) => [kind, assets]));
  }
  async function told({ address: account }: Wallet, subject: Subject) {
    await program.follow();
    const watched = {
      api: new URL(program.apiUrl),
      account,
      rpc: world.rpcUrl,
      facilities: [],
      agents: [],
      marginBps: 0,
    };
    const notices = [...(await startWatch(watched, 1)()).bySource.values()].flat();
    expect(notices.filter((one) => one.subject === "Unwatched")).to.deep.equal([]);
    return notices.filter((one) => one.subject === subject && one.page === `markets/${market.id}`);
  }
  const outline = async (wallet: Wallet, subject: Subject) =>
    (await told(wallet, subject)).map(({ id, severity }) => `${severity} ${id.split("/")[2]}`);
  async function readDue(kind: Deadline["kind"]) {
    await program.follow();
    const { items } = await getJson<Page<Deadline>>(program, `/v1/deadlines?kind=${kind}`);
    return items.map(({ severity, isOverdue }) => `${severity} ${isOverdue ? "overdue" : "in time"}`);
  }

  before(async () => {
    world = await startWorld({ isPurchase: true });
    program = await startRunning(world, join(world.folder, "program"));
    [market, address, saver] = [
      marketsIn(world.deployment)[0]!,
      world.deployment.facilities[0]!.address,
      world.cast.saver,
    ];
    [borrower, small] = world.cast.investors as [Wallet, Wallet];
    const { markets } = world.deployment.addresses;
    for (let count = 0; count < 2; count++) await runHour(world, program);
    // From here on no oracle files the hours that the test skips.
    await program.stop();
    program = await startRunning({ ...world, cast: { ...world.cast, oracles: [] } }, join(world.folder, "reader"));
    await sendAppraisal(anyone().valuation, address, [1n, 2n]);
    for (const wallet of [borrower, small, saver]) await give(wallet, markets, DEPOSIT_ASSETS);
    for (const wallet of [borrower, small]) {
      await send(as(wallet).classToken(market.params.collateralToken).approve(markets, MaxUint256));
      await send(as(wallet).markets.supplyCollateral(market.params, POSTED_SHARES, wallet, "0x"));
    }
    const price = await anyone().classPrice(market.params.oracle).price();
    loanAssets = (POSTED_SHARES * price * 45n) / 100n / 10n ** 36n;
    await reconcile();
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  /** The entries follow the wallets and the held money, and the reserves the contract's balance, to the unit. */
  async function reconcile() {
    const { markets, classToken } = anyone();
    for (const wallet of [borrower, small, saver]) {
      const entries = await readEntries(wallet);
      const history = await program.sources.accountHistory(wallet.address, { limit: 1000 }, "fifo");
      const addUp = (field: "assets" | "accruedAssets" | "heldAssets") => sum(history.map((row) => BigInt(row[field])));
      expect(addUp("assets")).to.equal(total(entries, "assets"));
      const opening = (await classToken(market.params.loanToken).balanceOf(wallet)) - addUp("assets");
      expect(opening).to.equal(openings.get(wallet.address) ?? opening);
      openings.set(wallet.address, opening);
      const rows = entries.filter(({ product }) => product === "Market");
      const paid = rows.filter(({ kind }) => kind === "PaidOut");
      const { assets } = await markets.heldLoan(market.id, wallet);
      expect([total(rows, "accruedAssets") - total(paid, "assets"), addUp("heldAssets")]).to.deep.equal([
        assets,
        assets,
      ]);
    }
    const { items } = await getJson<Page<Reserve>>(program, "/v1/reserves");
    const { bookedAssets, balanceAssets } = items.find(({ kind }) => kind === "markets")!;
    expect(bookedAssets).to.equal(balanceAssets);
  }
  afterEach(reconcile);

  it("have held money beside the debt, and not in the wallet", async () => {
    await send(as(saver).markets.supply(market.params, DEPOSIT_ASSETS, 0n, saver, "0x"));
    await program.follow();
    const before = (await readPortfolio(borrower)).wealth;
    await borrow(borrower, loanAssets);
    const { wealth } = await readPortfolio(borrower);
    expect(wealth).to.include({ heldAssets: String(loanAssets), cashAssets: before.cashAssets });
    expect(Number(wealth.netValueAssets)).to.be.closeTo(Number(before.netValueAssets), Number(USD));
    expect(Number(wealth.marketInterestAssets)).to.be.closeTo(0, 1);
    expect(await readClosing(borrower)).to.include({ Held: loanAssets });
    expect(await readDue("LoanHeld")).to.deep.equal(["null in time"]);
    expect([...(await told(borrower, "LoanChanged")), ...(await told(borrower, "LoanAtRisk"))]).to.deep.equal([]);
  });

  it("reach the wallet when they are paid out, which only their borrower is told", async () => {
    await payHeldLoan(anyone(), market.params, borrower.address);
    expect((await readRows(borrower)).map(({ kind, assets }) => [kind, assets])).to.deep.equal([
      ["Held", 0n],
      ["PaidOut", loanAssets],
    ]);
    expect(await outline(borrower, "LoanChanged")).to.deep.equal(["notice PaidOut"]);
    expect([...(await told(small, "LoanChanged")), ...(await readDue("LoanHeld"))]).to.deep.equal([]);
  });

  it("do not take a repayment in cash for one by income", async () => {
    await borrow(small, 10n * USD);
    await payHeldLoan(anyone(), market.params, small.address);
    await send(as(small).markets.repayAndWithdraw(market.params, POSTED_SHARES / 2n, small, small));
    await send(as(small).markets.repay(market.params, 0n, MaxUint256, small, "0x"));
    await sweep(small);
    expect((await readRows(small)).map(({ kind }) => kind)).to.deep.equal(["Held", "PaidOut", "Repaid", "Repaid"]);
    expect(await outline(small, "LoanChanged")).to.deep.equal(["notice PaidOut"]);
    await borrow(small, 10n * USD);
    await payHeldLoan(anyone(), market.params, small.address);
    await pass(1 / 24);
    await borrow(borrower, 100n * USD);
  });

  it("show income that nobody sweeps as overdue, and tell a borrower whose income has repaid its loan", async () => {
    await donate((await facility().outstandingAssets(0)) / 20n);
    await advanceTo(world.provider, FIRST_PAYMENT_AT + HOUR_SEC);
    await send(facility().distribute());
    expect(await readDue("IncomeUnswept")).to.deep.equal(["null in time"]);
    await pass(2 / 24);
    await sweep(small);
    expect(await readDue("IncomeUnswept")).to.deep.equal(["warning overdue"]);
    await sweep(borrower);
    expect(await readDue("IncomeUnswept")).to.deep.equal([]);
    expect(await outline(small, "LoanChanged")).to.include("notice Repaid");
    expect(await outline(borrower, "LoanChanged")).to.not.include("notice Repaid");
  });

  it("warn of held money that is overdue, and book the interest of money that was taken back", async () => {
    await pass(3);
    expect(await readDue("LoanHeld")).to.deep.equal(["warning overdue"]);
    expect((await told(borrower, "LoanAtRisk"))[0]!.text).to.match(/^The 100 tUSD .* nobody has shown that the GPUs/);
    await pass(3);
    expect(await outline(borrower, "LoanAtRisk")).to.deep.equal(["critical held"]);
    await pass(1);
    await send(anyone().markets.settleLoan(market.params, borrower));
    const row = (await readRows(borrower)).at(-1)!;
    expect(row).to.include({ kind: "TakenBack", assets: 0n, accruedAssets: -100n * USD });
    expect(row.incomeAssets).to.be.below(0n);
    expect(await outline(borrower, "LoanChanged")).to.deep.equal(["notice TakenBack"]);
    expect([...(await told(borrower, "LoanAtRisk")), ...(await readDue("LoanHeld"))]).to.deep.equal([]);
  });

  it("tell a depositor, and nobody else, of a pause and of a lessee's default at once", async () => {
    const { markets, leases } = as(world.cast.admin);
    expect(await told(saver, "DepositAtRisk")).to.deep.equal([]);
    await send(markets.pauseBorrowing(market.params));
    expect(await outline(saver, "DepositAtRisk")).to.deep.equal(["warning paused"]);
    await send(markets.resumeBorrowing(market.params));
    await pass(80);
    const { telemetry } = anyone();
    const epoch = await telemetry.lastEpoch();
    await send(telemetry.record(epoch, filingCall(await filingAt(telemetry, epoch)), [0, 1]));
    for (const period of [0, 1]) await send(leases.settle(1, period));
    await pass(60);
    await send(leases.declareDefault(1, 1));
    expect(await outline(saver, "DepositAtRisk")).to.deep.equal(["critical default"]);
    expect(await told(borrower, "DepositAtRisk")).to.deep.equal([]);
  });

  it("tell it of a breach and of the wind-up, and count collected money as no interest", async () => {
    await runDates();
    expect(await outline(saver, "DepositAtRisk")).to.include("critical breach");
    while (!(await passes(facility().declareInterestDefault.staticCall(0)))) await pass(20).then(runDates);
    await send(facility().declareInterestDefault(0));
    expect(await outline(saver, "DepositAtRisk")).to.include("critical wind-up");
    expect(await told(saver, "ClaimReady")).to.have.length(1);
    const { cashAssets } = (await readPortfolio(saver)).loan;
    await collect();
    expect((await readRows(saver)).at(-1)).to.include({
      kind: "Collected",
      assets: BigInt(cashAssets),
      incomeAssets: 0n,
    });
    expect(await told(saver, "ClaimReady")).to.deep.equal([]);
    expect(await readClosing(saver)).to.deep.equal({ WindingUp: DEPOSIT_ASSETS - BigInt(cashAssets) });
  });

  it("are written off at the close, as far as the waiting income does not repay them", async () => {
    const { admin, equity } = world.cast;
    await give(equity, address, world.costAssets);
    for (const lotId of [1n, 2n]) {
      await runDates();
      await trial(send(facility().startAuction(lotId)));
      while ((await facility().auctionPriceAssets(lotId)) > world.costAssets / 40n) {
        const floorAssets = (await facility().auctionPriceAssets(lotId)) / 2n + 1n;
        const data = INTERFACES.facility.encodeFunctionData("offerLot", [lotId, floorAssets]);
        await send(as(admin).authority.schedule(address, data, 0));
        await pass(7).then(runDates);
        await send(as(admin).facility(address).offerLot(lotId, floorAssets));
        await pass(22);
      }
      await send(as(equity).facility(address).buy(lotId, MaxUint256));
    }
    await pass(366).then(runDates);
    expect((await readRows(saver)).map(({ kind }) => kind)).to.not.include("WrittenOff");
    await send(facility().close());
    expect(await anyone().markets.claimableIncome(market.params, borrower)).to.be.above(100n * USD);
    const unswept = total(await readRows(saver), "gainAssets");
    await sweep(borrower);
    await collect();

    const rows = await readRows(saver);
    expect(total(rows, "assets")).to.be.below(0n);
    expect([total(rows, "gainAssets"), total(rows, "incomeAssets")]).to.deep.equal([total(rows, "assets"), 0n]);
    expect(Number(unswept)).to.be.closeTo(Number(total(rows, "assets")), 2);
    expect((await readYears(saver)).at(-1)!.sums.totals[0]).to.include({
      lendingLossAssets: String(-total(rows, "assets")),
      lendingInterestAssets: "0",
    });
    expect((await readPortfolio(saver)).wealth).to.include({
      lentAssets: "0",
      marketInterestAssets: String(total(rows, "assets")),
    });
    expect(await readClosing(saver)).to.deep.equal({});
  });

  it("leave the borrower what its shares did not repay, and no debt that counts", async () => {
    const rows = await readRows(borrower);
    expect(rows.at(-1)!.kind).to.equal("Unpaid");
    expect(total(rows, "gainAssets") + total(rows, "incomeAssets")).to.equal(total(rows, "assets"));
    const { loan, wealth } = await readPortfolio(borrower);
    expect(BigInt(loan.borrowAssets)).to.be.above(1_000n * USD);
    expect(wealth).to.include({ debtAssets: "0" });
    expect(await readClosing(borrower)).to.deep.equal({});
  });

  it("make up for the write-off with late money before they have interest, and leave its year as it was", async () => {
    const before = await Promise.all([saver, borrower].map(readYears));
    await pass(366);
    await donate(world.seniorAssets);
    await runDates();
    await sweep(borrower);
    await collect();
    for (const [place, wallet] of [saver, borrower].entries()) {
      const years = await readYears(wallet);
      expect(years.slice(0, -1).map(({ sums }) => sums)).to.deep.equal(before[place]!.map(({ sums }) => sums));
      const rows = await readRows(wallet);
      expect([total(rows, "gainAssets"), total(rows, "incomeAssets")]).to.deep.equal([0n, total(rows, "assets")]);
    }
    expect(total(await readRows(saver), "incomeAssets")).to.be.above(0n);
  });
});
