import { expect } from "chai";
import { join } from "node:path";
import { MaxUint256, type Wallet } from "ethers";

import { marketNow } from "../../../server/actions/lending/marketNow.ts";
import type { Program } from "../../../server/local.ts";
import { effectOf, HOLD_SEC, mostOf } from "../../../server/model/market.ts";
import { contractsAt, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import type { AccountPosition, Market, MarketOutlook } from "../../../server/schemas/markets.ts";
import { fund } from "../../../world/seed.ts";
import { feignLife } from "../../worlds/heldLoans.ts";
import type { Release } from "../../worlds/older.ts";
import {
  advanceTo,
  FIRST_PAYMENT_AT,
  getJson,
  runHour,
  startRunning,
  startWorld,
  statusOf,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";
import { getAs, signedIn } from "../api/signedIn.ts";

// A loan and two deposits as the API shows them, against the contracts. The tests follow one another in time.

const USD = 10n ** 6n;
const [POSTED_SHARES, LOAN_ASSETS] = [10_000n * USD, 4_000n * USD];

const isAccepted = (call: Promise<unknown>) =>
  call.then(
    () => true,
    () => false,
  );

describe("the API's loans and deposits", () => {
  let world: RunningWorld;
  let program: Program;
  let borrower: Wallet;
  let joiner: Wallet;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const place = () => world.deployment.facilities[0]!;
  const params = () => place().markets[0]!;
  const facility = () => as(joiner).facility(place().address);
  const readTime = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const pass = async (sec: number) => await advanceTo(world.provider, (await readTime()) + sec);
  const appraise = () => sendAppraisal(as(joiner).valuation, place().address, [1n, 2n]);
  const borrow = (assets: bigint) => send(as(borrower).markets.borrow(params(), assets, 0n, borrower, borrower));
  const settle = () => send(as(joiner).markets.settleLoan(params(), borrower));
  const readMarket = async <T = Market>(path = "") => {
    await program.follow();
    return await getJson<T>(program, `/v1/markets/${params().id}${path}`);
  };
  const readOwn = async (wallet: Wallet) => {
    await program.follow();
    const path = `/v1/accounts/${wallet.address}/positions`;
    return (await getAs<Page<AccountPosition>>(program, await signedIn(program, wallet), path)).body.items[0]!;
  };

  function inWorld(release?: Release) {
    before(async () => {
      world = await startWorld({ release });
      program = await startRunning(world, join(world.folder, "data"));
      [borrower, joiner] = [world.cast.investors[0]!, world.cast.investors[1]!];
      const { addresses } = world.deployment;
      await runHour(world, program);
      await fund({ provider: world.provider, addresses }, joiner, addresses.markets, 10n ** 12n);
      await appraise();
      await send(as(joiner).markets.supply(params(), 1_000n * USD, 0n, joiner, "0x"));
      await send(as(borrower).classToken(params().collateralToken).approve(addresses.markets, MaxUint256));
      await send(as(borrower).markets.supplyCollateral(params(), POSTED_SHARES, borrower, "0x"));
      await borrow(LOAN_ASSETS);
    });
    after(async () => {
      await program.stop();
      await world.stop();
    });
  }

  describe("in a market of today", () => {
    inWorld();

    it("has held money with its deadline, until life is shown and it is paid out", async () => {
      const { borrowedAt } = await program.contracts.markets.heldLoan(params().id, borrower);
      const held = {
        assets: String(LOAN_ASSETS),
        borrowedAt: String(borrowedAt),
        untilAt: String(borrowedAt + HOLD_SEC),
      };
      expect((await readOwn(borrower)).held).to.deep.equal({ ...held, isShownAlive: false, state: "NotShownAlive" });
      expect(await readMarket()).to.include({ heldAssets: held.assets, aliveAt: null, isWindingUp: false });
      await feignLife(program.contracts, params().oracle);
      expect((await readOwn(borrower)).held).to.deep.equal({ ...held, isShownAlive: true, state: "Payable" });
      await settle();
      expect((await readOwn(borrower)).held).to.equal(null);
      expect((await readMarket()).heldAssets).to.equal("0");
    });

    it("values a backed deposit at its claim, and expects the loan's repayments for the depositors", async () => {
      const [market, { outlook }] = [await readMarket(), await readMarket<MarketOutlook>("/outlook")];
      expect(market).to.include({ worthAssets: market.totalSupplyAssets, backedAssets: market.totalBorrowAssets });
      expect(market.supplyRateBps).to.be.above(0);
      const { course, borrowAssets } = await readOwn(borrower);
      expect(course!.dates).to.have.length.above(1);
      expect(outlook!.repaidAt).to.be.a("string").and.equal(course!.repaidAt);
      expect(BigInt(outlook!.expectedAssets)).to.equal(BigInt(borrowAssets) + BigInt(course!.interestAssets));
      const own = await readOwn(joiner);
      expect(own).to.include({ supplyAssets: own.claimAssets, cashAssets: own.claimAssets, course: null });
      expect(await statusOf(program, `/v1/markets/0x${"0".repeat(64)}/outlook`)).to.equal(404);
    });

    it("has the shares' income as the contract has it, before and after it is booked and swept", async () => {
      const { markets } = as(borrower);
      const expectIncome = async () => {
        const assets = await markets.claimableIncome(params(), borrower);
        expect((await readOwn(borrower)).incomeAssets).to.equal(String(assets));
        return assets;
      };
      await send(
        as(joiner)
          .classToken(world.deployment.addresses.asset)
          .transfer(place().address, 1_777n * USD),
      );
      await send(facility().sync());
      await borrow(USD);
      await advanceTo(world.provider, FIRST_PAYMENT_AT + 3600);
      await send(facility().distribute());
      expect(await expectIncome()).to.be.above(0n);
      await send(markets.supplyCollateral(params(), 7n, borrower, "0x"));
      expect(await expectIncome()).to.be.above(0n);
      await send(markets.repayFromIncome(params(), borrower));
      expect(await expectIncome()).to.equal(0n);
    });

    it("knows no value, yield, course or loss once the appraisal is stale, but still the cash", async () => {
      await pass(8 * DAY_SEC);
      const unknown = { sharePriceScaled: null, backedAssets: null, worthAssets: null, supplyRateBps: null };
      expect(await readMarket()).to.include(unknown);
      expect((await readMarket<MarketOutlook>("/outlook")).outlook).to.equal(null);
      const [loan, deposit] = [await readOwn(borrower), await readOwn(joiner)];
      expect(loan).to.include({ course: null, collateralAssets: null });
      expect(deposit).to.include({ supplyAssets: null, outlook: null, cashAssets: deposit.claimAssets });
      expect(loan.held!.state).to.equal("Expired");
      await settle();
      expect((await readOwn(borrower)).held).to.equal(null);
    });

    it("says in a wind-up what `collect` pays, and what was collected", async () => {
      for (let month = 0; !(await isAccepted(facility().declareInterestDefault.staticCall(0))); month++) {
        expect(month).to.be.below(12);
        // A date waits for rent that is not invoiced yet.
        await pass(50 * DAY_SEC);
        await send(facility().distribute());
      }
      await send(facility().declareInterestDefault(0));
      const { cashAssets, claimAssets } = await readOwn(joiner);
      expect(await readMarket()).to.include({ isWindingUp: true, supplyRateBps: null, collectedAssets: "0" });
      expect(BigInt(cashAssets)).to.be.within(1n, BigInt(claimAssets) - USD);
      await send(as(joiner).markets.collect(params(), joiner, joiner));
      expect(String(await program.contracts.markets.collectedAssets(params().id, joiner))).to.equal(cashAssets);
      expect(await readOwn(joiner)).to.include({ cashAssets: "0", collectedAssets: cashAssets });
    });

    it("values only cash and waiting income after the close, however the debt grows", async () => {
      await sellForLittle();
      await pass(366 * DAY_SEC);
      while (await isAccepted(facility().distribute.staticCall())) await send(facility().distribute());
      await send(facility().close());
      const before = { market: await readMarket(), own: await readOwn(joiner) };
      await pass(365 * DAY_SEC);
      const market = await readMarket();
      expect(BigInt(market.totalSupplyAssets)).to.be.above(BigInt(before.market.totalSupplyAssets));
      expect(BigInt(market.backedAssets!)).to.be.below(BigInt(market.totalBorrowAssets));
      expect(BigInt(market.worthAssets!)).to.be.closeTo(BigInt(before.market.worthAssets!), 1n);
      expect((await readOwn(borrower)).course!.repaidAt).to.equal(null);

      await send(as(joiner).markets.repayFromIncome(params(), borrower));
      await send(as(joiner).markets.collect(params(), joiner, joiner));
      const own = await readOwn(joiner);
      const paidAssets = BigInt(own.collectedAssets) - BigInt(before.own.collectedAssets);
      expect(paidAssets).to.be.closeTo(BigInt(before.own.supplyAssets!), 1n);
      expect([own.supplyAssets, own.outlook!.expectedAssets]).to.deep.equal(["0", "0"]);
      expect(BigInt(own.claimAssets)).to.be.above(0n);
    });

    /** Nobody bids until a tenth of the first price is left. Each auction ends lower than the one before. */
    async function sellForLittle(): Promise<void> {
      await send(as(joiner).classToken(world.deployment.addresses.asset).approve(place().address, MaxUint256));
      const offer = async () => {
        for (const lotId of [1n, 2n]) await send(facility().startAuction(lotId));
        await pass(31 * DAY_SEC);
        return await facility().auctionPriceAssets(1n);
      };
      const firstAssets = await offer();
      for (let turn = 0; (await offer()) > firstAssets / 10n; turn++) expect(turn).to.be.below(40);
      for (const lotId of [1n, 2n]) await send(facility().buy(lotId, MaxUint256));
    }
  });

  describe("in an older market", () => {
    inWorld("0.10.0");

    it("holds no money, values the deposits by the price, and has no outlook", async () => {
      const market = await readMarket();
      expect(market).to.include({ isOlder: true, heldAssets: "0", sharePriceScaled: market.priceScaled });
      expect(market.worthAssets).to.equal(market.totalSupplyAssets);
      expect(await readOwn(borrower)).to.include({ held: null, course: null });
      expect(await readMarket<MarketOutlook>("/outlook")).to.include({ forecast: null, outlook: null });
    });

    it("lets shares leave beside debt as far as the model says, which today's market does not", async () => {
      const market = { id: params().id, params: { ...params(), lltv: BigInt(params().lltv) } };
      const { totals, position, state } = await marketNow(program, market, borrower.address);
      const mostShares = mostOf("withdrawCollateral", totals, position, state)!;
      const mayLeave = (shares: bigint) =>
        isAccepted(as(borrower).markets.withdrawCollateral.staticCall(params(), shares, borrower, borrower));
      // The call may be a second later.
      expect([await mayLeave(mostShares - 100n), await mayLeave(mostShares + 1n)]).to.deep.equal([true, false]);
      const leave = (shares: bigint, isOlder: boolean) => () =>
        effectOf("withdrawCollateral", { shares }, totals, position, { ...state, isOlder });
      expect(leave(mostShares, true)).not.to.throw();
      expect(leave(mostShares + 1n, true)).to.throw("Market_Unhealthy");
      expect(leave(1n, false)).to.throw("Market_InDebt");
    });
  });
});
