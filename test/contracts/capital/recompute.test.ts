import { expect } from "chai";
import type { Interface, LogDescription } from "ethers";
import { CREDIT_VERBS } from "../capitalCredit.ts";
import { at } from "../facilityWorld.ts";
import { eventsOf, Fold } from "../capitalFold.ts";
import { openExchange, type CapitalExchange } from "../capitalExchange.ts";
import { DEAL_VERBS, History } from "../capitalHistory.ts";
import { MarketFold } from "../capitalLedger.ts";
import { openMarkets, type CapitalMarkets } from "../capitalPlaces.ts";
import { capitalStage, COMMISSIONED_AT, COSTS, PARTS, UNIT, type CapitalStage } from "../capitalStage.ts";
import { HAIRCUT_BPS, MAX_AGE_SEC } from "../capitalValues.ts";
import { costOf, IncomeFold } from "../capitalShares.ts";
import { tradeVerbs } from "../capitalTrade.ts";
import { Values } from "../capitalWorth.ts";

// Recomputes from events every value that the contracts give for a facility, a class, a loan or a fill.

/** Feeds the chain's events to the independent books. */
async function follower(stage: CapitalStage, { markets, places }: CapitalMarkets, trade: CapitalExchange) {
  const { ethers, leases, deals, asset, valuation, index, meters } = stage;
  const fold = new Fold(
    await Promise.all(
      deals.map(async ({ facility, tokens }) => ({
        address: await facility.getAddress(),
        firstPaymentAt: BigInt(at("2027-01-31")),
        fee: { cap: 5_000n * UNIT, fixed: 500n * UNIT, bps: 100n },
        couponsBps: await Promise.all(tokens.map(async (_, i) => (await facility.classAt(i)).terms.couponBps)),
      })),
    ),
  );
  const limits = { maxAge: BigInt(MAX_AGE_SEC) };
  const lot = { commissionedAt: BigInt(COMMISSIONED_AT), haircutBps: HAIRCUT_BPS };
  const values = new Values(limits, new Map(COSTS.map((cost, i) => [BigInt(i + 1), { ...lot, cost }])));
  const loans = new Map(places.map(({ id }) => [id, new MarketFold()]));
  const { exchange, orders } = trade;
  const interfaces = new Map<string, Interface>();
  const tokens = deals.flatMap((deal) => deal.tokens);
  for (const one of [leases, valuation, index, markets, exchange, ...tokens]) {
    interfaces.set(await one.getAddress(), one.interface);
  }
  for (const { facility } of deals) interfaces.set(await facility.getAddress(), facility.interface);
  const [leasesAt, marketsAt] = [await leases.getAddress(), await markets.getAddress()];
  const exchangeAt = await exchange.getAddress();
  const incomes = new Map<string, IncomeFold>();
  const tokenAts = new Map(await Promise.all(tokens.map(async (token) => [token, await token.getAddress()] as const)));
  for (const address of tokenAts.values()) incomes.set(address, new IncomeFold(stage.bob.address));
  const assetAt = await asset.getAddress();

  const read = async (address: string, event: LogDescription, nowAt: bigint): Promise<void> => {
    const facility = fold.facility(address);
    if (facility !== undefined) fold.readFacility(facility, event);
    else if (address === leasesAt) fold.readLease(event);
    else if (address === marketsAt) readLoan(event, nowAt);
    else if (address === exchangeAt) readTrade(event, nowAt);
    else if (incomes.has(address)) incomes.get(address)!.read(event);
    else if (event.name === "Appraised") {
      const { facility: which } = event.args as unknown as { facility: string };
      values.appraise(fold, fold.facility(which)!, assetAt, nowAt, await meters.reportedUntilAt());
    } else values.read(event);
  };
  const readLoan = (event: LogDescription, nowAt: bigint): void => {
    const loan = loans.get(String(event.args[0]));
    if (loan === undefined) return;
    if (event.name === "CreateMarket") loan.accruedAt = nowAt;
    else loan.read(event, nowAt);
  };
  let filled: string[] = [];
  let feeBps = 0n;
  /** When two orders are matched, the sell order sets the price. */
  const readTrade = ({ name, args }: LogDescription, nowAt: bigint): void => {
    const fields = args as unknown as Record<string, bigint>;
    if (name === "FeeSet") feeBps = fields["feeBps"]!;
    else if (name === "Filled") filled.push(String(fields["orderHash"]));
    else if (name === "Traded") {
      const signed = filled.map((hash) => orders.get(hash)!);
      const order = signed.find(({ isSell }) => isSell) ?? signed[0]!;
      filled = [];
      const deal = deals.findIndex(({ tokens: own }) => own.some((token) => tokenAts.get(token) === order.shareToken));
      const classIndex = deals[deal]!.tokens.findIndex((token) => tokenAts.get(token) === order.shareToken);
      const folded = fold.facilities[deal]!;
      const isLast = classIndex === deals[deal]!.tokens.length - 1;
      const isFlat = isLast || folded.state > 5n || folded.classes[classIndex]!.missed;
      const accrued = isFlat
        ? 0n
        : (fold.accrued(folded, classIndex, nowAt) * order.shares) / PARTS[deal]![classIndex]!;
      const cost = costOf(order, fields["shares"]!, accrued, feeBps);
      expect([cost.price, cost.accrued, cost.fee], "a trade").to.deep.equal([
        fields["priceAssets"],
        fields["accruedAssets"],
        fields["feeAssets"],
      ]);
    }
  };
  let fromBlock = 0;
  const follow = async () => {
    const toBlock = await ethers.provider.getBlockNumber();
    const logs = await ethers.provider.getLogs({ fromBlock, toBlock });
    fromBlock = toBlock + 1;
    const times = new Map<number, bigint>();
    for (const { address, event, log } of eventsOf(logs, interfaces)) {
      const block = log.blockNumber;
      if (!times.has(block)) times.set(block, BigInt((await ethers.provider.getBlock(block))!.timestamp));
      await read(address, event, times.get(block)!);
    }
  };
  return { fold, values, loans, incomes, follow, asset: assetAt };
}

type Follower = Awaited<ReturnType<typeof follower>>;

async function compareFacilities(stage: CapitalStage, { fold, values, asset }: Follower, after: string) {
  const nowAt = BigInt(await stage.networkHelpers.time.latest());
  for (const { facility, tokens } of stage.deals) {
    const address = await facility.getAddress();
    const folded = fold.facility(address)!;
    expect(fold.cash(folded), `cash ${after}`).to.equal(await facility.cashAssets());
    expect(fold.ages(address, nowAt), `ages ${after}`).to.deep.equal([...(await stage.leases.ageing(address, asset))]);
    const worth = values.facility(fold, folded);
    const shown = await stage.valuation.facilityValue(address);
    expect([worth.exit, worth.entry, worth.computedAt], `exit, entry and age ${after}`).to.deep.equal([
      shown.exitAssets,
      shown.entryAssets,
      shown.computedAt,
    ]);
    const [exits, entries] = values.classes(fold, folded, nowAt);
    for (const [classIndex] of tokens.entries()) {
      const value = await stage.valuation.classValue(address, classIndex);
      expect([exits[classIndex], entries[classIndex]], `class ${classIndex} ${after}`).to.deep.equal([
        value.exitAssets,
        value.entryAssets,
      ]);
      expect(value.exitAssets, `exit above entry ${after}`).to.be.at.most(value.entryAssets);
    }
  }
}

async function compareLoans(h: History, { loans }: Follower, after: string) {
  const { markets, places } = h.credit;
  for (const { id } of places) {
    const loan = loans.get(id)!;
    const total = await markets.market(id);
    expect([loan.supplied, loan.supplyShares, loan.lent, loan.debtShares], `market ${after}`).to.deep.equal([
      total.totalSupplyAssets,
      total.totalSupplyShares,
      total.totalBorrowAssets,
      total.totalBorrowShares,
    ]);
    for (const [who, { supply, debt, collateral, held, collected }] of loan.loans) {
      const position = await markets.position(id, who).catch(() => undefined);
      if (position === undefined) continue;
      expect([supply, debt, collateral], `position ${after}`).to.deep.equal([...position]);
      const money = [(await markets.heldLoan(id, who)).assets, await markets.collectedAssets(id, who)];
      expect([held, collected], `held and collected ${after}`).to.deep.equal(money);
    }
  }
}

async function compareIncome({ deals, bob }: CapitalStage, { incomes }: Follower, after: string) {
  for (const token of deals.flatMap(({ tokens }) => tokens)) {
    const folded = incomes.get(await token.getAddress())!;
    expect(folded.claimable(), `income ${after}`).to.equal(await token.claimableAssets(bob));
  }
}

describe("Capital, recomputed from events", () => {
  it("facilities, classes, loans, a holder's income and every trade, over a history", async function () {
    this.timeout(600_000);
    const seed = Number(process.env["CAPITAL_SEED"] ?? 5);
    const stepCount = Number(process.env["CAPITAL_STEPS"] ?? 300);
    const stage = await capitalStage();
    const credit = await openMarkets(stage);
    const trade = await openExchange(stage);
    const history = new History(stage, credit, seed, [...DEAL_VERBS, ...CREDIT_VERBS, ...tradeVerbs(trade)]);
    const following = await follower(stage, credit, trade);
    // Some verbs are rare, so a history that lacks them goes on.
    for (let i = 0; i < stepCount * (history.done.size > 25 ? 1 : 3); ++i) {
      const { verb } = await history.step();
      await following.follow();
      await compareFacilities(stage, following, `after ${i} ${verb.name}`);
      await compareIncome(stage, following, `after ${i} ${verb.name}`);
      if (i % 10 === 0) await compareLoans(history, following, `after ${i} ${verb.name}`);
    }
    expect(history.done.size, "verbs that were done").to.be.above(25);
    expect([...history.done.keys()]).to.include.members(["borrow", "settleLoan"]);
  });
});
