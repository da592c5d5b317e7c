import { expect } from "chai";
import type { Wallet } from "ethers";
import { mkdirSync } from "node:fs";
import { join } from "node:path";

import { callsOf, type Action } from "../../../server/actions/action.ts";
import { planFromTexts } from "../../../server/actions/fields.ts";
import { bidForCollateral, flagLoan, unflagLoan } from "../../../server/actions/lending/liquidation.ts";
import { MARKET_ACTIONS, movesPlan, type Move } from "../../../server/actions/lending/markets.ts";
import { verdictOf } from "../../../server/actions/risks.ts";
import { freeSeat, transfer } from "../../../server/actions/shares/shares.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import type { Program } from "../../../server/local.ts";
import type { Market, Position } from "../../../server/schemas/markets.ts";
import { contractsAt, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { waitText } from "../../../server/protocol/waits.ts";
import { decimalText, shownDebt } from "../../../server/wording/shownAmounts.ts";
import { fund } from "../../../world/seed.ts";
import {
  advanceTo,
  getJson,
  HOUR_SEC,
  runHour,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

const USD = 10n ** 6n;
const PRICE_SCALE = 10n ** 36n;

// One story, in order: an auditor withdraws its word for all lots, so that the senior class is worth far less on exit than
// on entry. A loan then goes through its steps.

describe("forced prices, as the actions, the keeper and the API have them", () => {
  let world: RunningWorld;
  let program: Program;
  let borrower: Wallet;
  let bidder: Wallet;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const place = () => world.deployment.facilities[0]!;
  const market = () => ({ ...place().markets[0]!, lltv: BigInt(place().markets[0]!.lltv) });
  const nowAt = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const appraise = () => sendAppraisal(program.contracts.valuation, place().address, [1n, 2n]);
  const get = async <T>(path: string) => {
    await program.follow();
    return await getJson<T>(program, path);
  };
  const forSale = async () => (await get<Page<Position>>(`/v1/markets/${market().id}/positions?only=forSale`)).items;

  async function planOf(action: Action, { address: account }: Wallet, texts: Record<string, string>) {
    const { deployment, provider } = world;
    const contracts = contractsAt(deployment.addresses, provider);
    const asset = await unitOf({ contracts }, deployment.addresses.asset);
    return await planFromTexts(action, { deployment, provider, contracts, account, asset }, texts);
  }
  async function carryOut(action: Action, wallet: Wallet, texts: Record<string, string>) {
    const plan = await planOf(action, wallet, texts);
    for (const { to, data } of callsOf(plan)) await send(wallet.connect(world.provider).sendTransaction({ to, data }));
    return plan;
  }
  const refusalOf = (action: Action, wallet: Wallet, texts: Record<string, string>) =>
    planOf(action, wallet, texts).then(
      () => "none",
      (error: unknown) => (error instanceof Refusal ? error.code : error),
    );
  /** One turn of the keeper: its verbs in the markets, and what waits. */
  async function keep() {
    const { keeper } = world.cast;
    const turn = startKeeper(as(keeper), world.deployment, { capital: keeper.address });
    const { actions, waiting } = await turn.run(BigInt(await nowAt()));
    const verbs = actions.filter(({ subject }) => subject.includes("in market")).map(({ verb }) => verb);
    return { verbs, waits: waiting.map(waitText).join("\n") };
  }
  const loan = () => ({ market: market().id, borrower: borrower.address });

  before(async () => {
    world = await startWorld();
    const dataDir = join(world.folder, "data");
    mkdirSync(dataDir);
    program = await startRunning(world, dataDir);
    [borrower, bidder] = [world.cast.investors[0]!, world.cast.investors[1]!];
    await runHour(world, program);
    await appraise();
    const { addresses } = world.deployment;
    await fund({ provider: world.provider, addresses }, bidder, addresses.asset, 100_000n * USD);
    const { markets, classToken } = as(borrower);
    await send(classToken(market().collateralToken).approve(addresses.markets, 20_000n * USD));
    await send(markets.supplyCollateral(market(), 10_000n * USD, borrower.address, "0x"));
    await send(markets.borrow(market(), 7_000n * USD, 0n, borrower.address, borrower.address));
  });

  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("offers nothing of a healthy loan", async () => {
    expect(await forSale()).to.deep.equal([]);
    expect(await refusalOf(flagLoan, bidder, loan())).to.equal("Market_Healthy");
    expect(await refusalOf(unflagLoan, bidder, loan())).to.equal("Market_NotFlagged");
  });

  it("tells a borrower and a lender the rate that the market has afterwards", async () => {
    const verb = (name: string) => MARKET_ACTIONS.find((action) => action.name === name)!;
    for (const [name, wallet, rate] of [
      ["borrow", borrower, "borrowRateBps"],
      ["supply", bidder, "supplyRateBps"],
    ] as const) {
      const { effects } = await carryOut(verb(name), wallet, { market: market().id, amount: "100" });
      const shown = await get<Market>(`/v1/markets/${market().id}`);
      expect(effects.find(({ rank }) => rank === "leading")!.after).to.include({ bps: BigInt(shown[rate]) });
    }
    await carryOut(verb("repay"), borrower, { market: market().id, amount: "100" });
  });

  it("plans a pledge with its loan, never pledges twice, and refuses a paused loan before the pledge", async () => {
    const { deployment, provider, cast } = world;
    const contracts = contractsAt(deployment.addresses, provider);
    const asset = await unitOf({ contracts }, deployment.addresses.asset);
    const context = { deployment, provider, contracts, account: borrower.address, asset };
    const plan = (moves: Move[], ...mined: string[]) =>
      movesPlan(context, { id: market().id, params: market() }, moves, new Set(mined));
    const labelsOf = async (...given: Parameters<typeof plan>) =>
      (await plan(...given)).steps.map(({ label }) => label.en);
    const pledge = { verb: "supplyCollateral", asked: 5_000n * USD } as const;
    const moves: Move[] = [pledge, { verb: "borrow", asked: 1_000n * USD }];
    expect(await labelsOf(moves)).to.deep.equal(["Pledge 5,000 shares", "Borrow 1,000.00 tUSD"]);
    expect((await plan(moves)).done!.en).to.equal("You borrowed 1,000.00 tUSD against 5,000 shares.");
    const small: Move[] = [pledge, { verb: "borrow", asked: USD }];
    expect(await labelsOf(small, "Pledge 5,000 shares")).to.deep.equal(["Borrow 1.00 tUSD"]);

    await send(as(cast.admin).markets.pauseBorrowing(market()));
    const refusal = await plan(moves).catch((error: unknown) => error);
    await send(as(cast.admin).markets.resumeBorrowing(market()));
    expect(refusal).to.include({ code: "Market_BorrowingPaused" });
  });

  it("asks for consent to a deposit only while borrowing is paused", async () => {
    const { deployment, provider, cast } = world;
    const contracts = contractsAt(deployment.addresses, provider);
    const asset = await unitOf({ contracts }, deployment.addresses.asset);
    const context = { deployment, provider, contracts, account: borrower.address, asset };
    const plan = () => movesPlan(context, { id: market().id, params: market() }, [{ verb: "supply", asked: USD }]);
    await send(as(cast.admin).markets.pauseBorrowing(market()));
    const paused = await plan();
    await send(as(cast.admin).markets.resumeBorrowing(market()));
    expect([verdictOf(paused).asks, verdictOf(paused).statements[0]?.en.includes("paused")]).to.deep.equal([
      true,
      true,
    ]);
    expect(verdictOf(await plan())).to.deep.include({ asks: false, statements: [] });
  });

  it("flags an unhealthy loan, takes a step each hour, and shows its asked price", async () => {
    const admin = as(world.cast.admin);
    const asOfAt = await nowAt();
    for (const { address } of world.cast.lessees)
      await send(admin.valuation.rate(address, { asOfAt, maxAgeSec: 0, lesseeBucket: 0 }));
    for (const lotId of [1n, 2n]) await send(admin.registry.revokeAttestation(lotId, 1));
    await appraise();
    expect((await keep()).verbs).to.deep.equal(["flag"]);
    expect(await refusalOf(flagLoan, bidder, loan())).to.equal("Market_AlreadyFlagged");
    await advanceTo(world.provider, (await nowAt()) + HOUR_SEC);
    const { verbs, waits } = await keep();
    expect(verbs).to.deep.equal(["step"]);
    expect(waits).to.include("would cost more than it is worth");
    await advanceTo(world.provider, (await nowAt()) + HOUR_SEC);
    expect((await carryOut(flagLoan, bidder, loan())).preview).to.include({ isStep: true });

    const { markets } = program.contracts;
    const { storedScaled, steppedAt } = await markets.lastStep(market().id, borrower.address);
    const [{ sale, account }] = (await forSale()) as [Position];
    expect(account).to.equal(null);
    expect(sale).to.include({ askedScaled: String(storedScaled), nextStepAt: String(steppedAt + 3600n) });
    const block = Number(sale!.borrowBlockNumber);
    const [event] = await markets.queryFilter(markets.filters.Borrow(), block, block);
    expect([event!.index, event!.args.onBehalf]).to.deep.equal([sale!.borrowLogIndex, borrower.address]);
  });

  it("bids within a limit, and pays what its plan said", async () => {
    const bid = { ...loan(), shares: "1000" };
    expect(await refusalOf(bidForCollateral, bidder, { ...bid, limitPrice: "0.8" })).to.equal("Market_PriceAbove");
    const cash = as(bidder).classToken(market().loanToken);
    const hadAssets = await cash.balanceOf(bidder.address);
    const [{ sale }] = (await forSale()) as [Position];
    const { preview, warnings } = await carryOut(bidForCollateral, bidder, { ...bid, limitPrice: "0.95" });
    const { paidAssets, gotShares } = preview as { paidAssets: bigint; gotShares: bigint };
    expect(gotShares).to.equal(1_000n * USD);
    expect(paidAssets).to.be.closeTo((gotShares * BigInt(sale!.paidScaled)) / PRICE_SCALE, USD / 100n);
    expect(hadAssets - (await cash.balanceOf(bidder.address))).to.be.closeTo(paidAssets, USD / 10n);
    expect(warnings![0]!.en).to.include("more than the value after haircuts");
  });

  it("tells a bidder without a seat that its shares stay in the market", async () => {
    const { admin, equity } = world.cast;
    const token = as(equity).classToken(market().collateralToken);
    const rules = { homeCountry: "0x5553", homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    await send(as(admin).gate.ruleClass(token, { ...rules, maxHolderCount: await token.holderCount() }));
    const { addresses } = world.deployment;
    await fund({ provider: world.provider, addresses }, equity, addresses.markets, 10n * USD);
    const bid = { market: market().id, borrower: borrower.address, shares: "1", limitPrice: "0.95" };
    const { warnings } = await carryOut(bidForCollateral, equity, bid);
    expect(warnings!.map(({ en }) => en).join()).to.include("stay in the market");
    expect((await as(equity).markets.position(market().id, equity)).collateralShares).to.equal(USD);
    await send(as(admin).gate.ruleClass(token, { ...rules, maxHolderCount: 0 }));
  });

  it("repays all of a debt that is typed in cents, and takes no more than is owed", async () => {
    const { addresses } = world.deployment;
    await fund({ provider: world.provider, addresses }, borrower, addresses.asset, 100n * USD);
    const repay = MARKET_ACTIONS.find(({ name }) => name === "repay")!;
    const previewOf = async (amount: string) =>
      (await planOf(repay, borrower, { market: market().id, amount })).preview as Record<string, bigint>;
    const debt = (await previewOf("all"))["owedBeforeAssets"]!;
    const whole = await previewOf(decimalText(shownDebt(debt, 6), 6));
    expect(whole).to.include({ owedAfterAssets: 0n, movedAssets: whole["owedBeforeAssets"] });
    expect((await previewOf(decimalText(debt - 1n, 6, 6)))["owedAfterAssets"]).to.equal(0n);
    expect((await previewOf(decimalText(debt - USD / 50n, 6)))["owedAfterAssets"]).to.be.above(0n);
  });

  it("removes the flag of a loan that is healthy again", async () => {
    const { valuation } = as(world.cast.admin);
    await send(valuation.setHaircuts([0, 0, 0, 0, 0], [0, 0, 0, 0, 10_000]));
    await appraise();
    expect((await planOf(unflagLoan, borrower, { market: market().id })).steps).to.have.length(1);
    expect((await keep()).verbs).to.deep.equal(["unflag"]);
    expect(await forSale()).to.deep.equal([]);
  });

  it("frees a kept seat once, and refuses a transfer above the balance", async () => {
    await carryOut(freeSeat, borrower, {});
    expect(await refusalOf(freeSeat, borrower, {})).to.equal("ClassToken_NoSeatKept");
    const tooMany = { shares: "100000000000", to: bidder.address };
    expect(await refusalOf(transfer, borrower, tooMany)).to.equal("Invest_MayNotTransfer");
  });
});
