import { expect } from "chai";
import * as model from "../../../server/model/market.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { randomOf } from "../../../world/random.ts";
import { deployIndebted, networkHelpers, PAR, payIncome, usd, YEAR_SEC } from "../marketsWorld.ts";

// The model of a market that previews are made with, against the contract: random histories to the unit, and the most
// that each verb lets through.

const { time } = networkHelpers;
const FEE_BPS = 1000n;
const DAY_SEC = 86_400;
const VERBS = [...model.MARKET_VERBS, "repayAndWithdraw", "settleLoan", "repayFromIncome", "collect"] as const;
type Verb = (typeof VERBS)[number];

async function stage() {
  const world = await deployIndebted();
  await world.markets.setFeeRecipient(world.admin);
  await world.markets.setFee(world.params, FEE_BPS);
  return world;
}

/** The borrower's calls in a market, and what the model needs to predict them. */
async function follow() {
  const world = await networkHelpers.loadFixture(stage);
  const { markets, params, id, oracle, borrower, irm } = world;
  let hasCollected = false;

  const readTotals = async (): Promise<model.MarketTotals> => {
    const { totalSupplyAssets, totalSupplyShares, totalBorrowAssets, totalBorrowShares } = await markets.market(id);
    return { totalSupplyAssets, totalSupplyShares, totalBorrowAssets, totalBorrowShares };
  };
  const readPosition = async (): Promise<model.MarketPosition> => {
    const { supplyShares, borrowShares, collateralShares } = await markets.position(id, borrower);
    const { assets: heldAssets, borrowedAt } = await markets.heldLoan(id, borrower);
    const collectedAssets = await markets.collectedAssets(id, borrower);
    return { supplyShares, borrowShares, collateralShares, heldAssets, borrowedAt, collectedAssets };
  };
  /** The state that the next block's verb starts from: the chain's totals and rate, plus the model's interest. */
  const readNext = async () => {
    const nowAt = BigInt(await time.latest()) + 1n;
    await time.setNextBlockTimestamp(nowAt);
    const { lastUpdateAt } = await markets.market(id);
    const totals = await readTotals();
    const rate = await irm.borrowRate.staticCall(params, { ...totals, lastUpdateAt, feeWad: 0n });
    const state: model.MarketState = {
      nowAt,
      price: await oracle.price().catch(() => null),
      lltvWad: params.lltv,
      aliveAt: await oracle.aliveAt(),
      isBorrowingPaused: await markets.isBorrowingPaused(id),
      isWindingUp: await markets.isWindingUp(params),
      isOlder: false,
    };
    return {
      totals: model.accrued(totals, rate, nowAt - lastUpdateAt, FEE_BPS, hasCollected),
      position: await readPosition(),
      incomeAssets: await markets.claimableIncome(params, borrower),
      state,
    };
  };
  /** Returns the contract's error, or undefined if the call succeeded. */
  const send = async (verb: Verb, assets: bigint, shares: bigint) => {
    const own = markets.connect(borrower);
    const calls = {
      supply: () => own.supply(params, assets, shares, borrower, "0x"),
      withdraw: () => own.withdraw(params, assets, shares, borrower, borrower),
      supplyCollateral: () => own.supplyCollateral(params, shares, borrower, "0x"),
      withdrawCollateral: () => own.withdrawCollateral(params, shares, borrower, borrower),
      borrow: () => own.borrow(params, assets, shares, borrower, borrower),
      repay: () => own.repay(params, assets, shares, borrower, "0x"),
      repayAndWithdraw: () => own.repayAndWithdraw(params, shares, borrower, borrower),
      settleLoan: () => own.settleLoan(params, borrower),
      repayFromIncome: () => own.repayFromIncome(params, borrower),
      collect: () => own.collect(params, borrower, borrower),
    };
    try {
      await calls[verb]();
      hasCollected ||= verb === "collect";
      return undefined;
    } catch (error) {
      const { data = "" } = error as { data?: string };
      // Without a price the source's own error comes through.
      if (oracle.interface.parseError(data)?.name === "MockPrice_None") return "Market_NoPrice";
      return markets.interface.parseError(data)?.name ?? String(error);
    }
  };
  return { ...world, readTotals, readPosition, readNext, send };
}

type Followed = Awaited<ReturnType<typeof follow>>;
type Next = Awaited<ReturnType<Followed["readNext"]>>;

/** The model's effect of a verb, or the code of its refusal. */
function predict(verb: Verb, amount: model.MarketAmount, { totals, position, state, incomeAssets }: Next) {
  try {
    if (verb === "settleLoan" || verb === "collect") return model[verb](totals, position, state);
    if (verb === "repayFromIncome") return model.repayUpTo(totals, position, incomeAssets);
    if (verb !== "repayAndWithdraw") return model.effectOf(verb, amount, totals, position, state);
    return model.repayAndWithdraw(totals, position, "shares" in amount ? amount.shares : 0n);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return error.code;
  }
}

/** Time, price, life, pause and income. A real source has no price once its facility is ending. */
async function moveWorld(s: Followed, random: () => number, isEnding: boolean): Promise<void> {
  if (random() < 0.1) await time.increase(1 + Math.floor(random() * 12 * DAY_SEC));
  if (random() < 0.2)
    await s.oracle.set((PAR * BigInt(30 + Math.floor(random() * 120))) / 100n, !isEnding && random() < 0.8);
  if (random() < 0.2) await s.oracle.setAlive(await time.latest());
  if (random() < 0.05) await payIncome(s, usd(random() * 100));
  const isPaused = await s.markets.isBorrowingPaused(s.id);
  if (!isEnding && random() < (isPaused ? 0.3 : 0.04))
    await s.markets[isPaused ? "resumeBorrowing" : "pauseBorrowing"](s.params);
}

const SIGNS = { supply: -1n, repay: -1n, repayAndWithdraw: -1n, withdraw: 1n, settleLoan: 1n, collect: 1n };

/** Sends a random verb, compares all that it changes with the model, and returns what happened. */
async function compareStep(s: Followed, random: () => number, label: string): Promise<string> {
  const verb = [...VERBS, "borrow", "settleLoan"][Math.floor(random() * (VERBS.length + 2))] as Verb;
  const isCollateral = verb.endsWith("Collateral") || verb === "repayAndWithdraw";
  const size = random() < 0.05 ? 0n : usd(random() * (random() < 0.2 ? 20_000 : 200)) + 1n;
  const isByShares = isCollateral || random() < 0.4;
  const [assets, shares] = isByShares ? [0n, isCollateral ? size : size * 999_983n] : [size, 0n];
  const had = await s.loan.balanceOf(s.borrower);
  const next = await s.readNext();
  const effect = predict(verb, isByShares ? { shares } : { assets }, next);
  const code = await s.send(verb, assets, shares);
  if (typeof effect === "string") {
    // In a wind-up that nobody has fixed by collecting, the contract refuses a loan for the lack of a price.
    const isUnfixed = effect === "Market_WindingUp" && ["borrow", "settleLoan"].includes(verb);
    if (isUnfixed) expect(code, `${label} ${verb}`).to.match(/^Market_/);
    else expect(code, `${label} ${verb}`).to.equal(effect);
    return effect;
  }
  expect(code, `${label} ${verb}`).to.equal(undefined);
  // Shares that move without debt accrue nothing.
  if (!verb.endsWith("Collateral")) expect(await s.readTotals(), `${label} ${verb}`).to.deep.equal(effect.totals);
  expect(await s.readPosition(), `${label} ${verb}`).to.deep.equal(effect.position);
  const sign = (SIGNS as Partial<Record<Verb, bigint>>)[verb] ?? 0n;
  expect((await s.loan.balanceOf(s.borrower)) - had, `${label} ${verb}`).to.equal(sign * effect.movedAssets);
  return verb === "settleLoan" && effect.movedAssets === 0n ? "take back" : verb;
}

describe("model of a market", () => {
  it("follows the contract to the unit through random histories that end in a wind-up, refusals included", async () => {
    const random = randomOf(20_260_601);
    const met = new Set<string>();
    for (let history = 0; history < 3; history++) {
      const s = await follow();
      // Without another's debt, the borrower could end the wind-up by repaying.
      await s.markets.connect(s.holder).supplyCollateral(s.params, usd(100), s.holder, "0x");
      await s.markets.connect(s.holder).borrow(s.params, usd(10), 0, s.holder, s.holder);
      // Leave about as much to lend as the collateral allows, so that both limits are reached.
      await s.markets.connect(s.lender).withdraw(s.params, usd(9_300), 0, s.lender, s.lender);
      for (let step = 0; step < 160; step++) {
        if (step === 120) {
          await s.oracle.setEnding(true);
          await s.oracle.set(0, false);
        }
        await moveWorld(s, random, step >= 120);
        met.add(await compareStep(s, random, `${history}.${step}`));
      }
    }
    const refusals =
      "Unhealthy NotEnoughShares NotEnoughLiquidity NoPrice InDebt NothingHeld NotShownAlive BorrowingPaused WindingUp NotWindingUp";
    const wanted = [...VERBS, "take back", ...refusals.split(" ").map((name) => `Market_${name}`)];
    expect(wanted.filter((outcome) => !met.has(outcome))).to.deep.equal([]);
  });

  for (const verb of ["withdraw", "borrow"] as const) {
    it(`knows the most that ${verb} lets through: one unit more is refused`, async () => {
      const s = await follow();
      await s.oracle.set((PAR * 987_654_321n) / 1_000_000_000n, true);
      await s.send("supply", usd(1234.567891), 0n);
      await time.increase(YEAR_SEC);
      for (const more of [1n, 0n]) {
        const { totals, position, state } = await s.readNext();
        const refused = verb === "withdraw" ? "Market_NotEnoughShares" : "Market_Unhealthy";
        const code = await s.send(verb, model.mostOf(verb, totals, position, state)! + more, 0n);
        expect(code).to.equal(more === 0n ? undefined : refused);
      }
    });
  }
});
