import { readFileSync } from "node:fs";
import { AbiCoder, id, keccak256, MaxUint256 } from "ethers";
import { LLTV_WAD, RATE_CURVE_WAD } from "../../../server/deploy/parameters.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { calendarOf, facilityTermsOf, later } from "../../../server/model/dealTerms.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { raising } from "../../contracts/deployedCapital.ts";

// `deployedCapital.ts` with the defaults of 0.4.0: operating costs, the kinked rate, a curve that follows the index,
// and loans. Alice holds class A and borrows, Erin lends, and Dave bids. This file has no test.

const START = "2027-02-01";
export const template = () => dealTemplate(START);
export const loan = () => ({ ...template(), ownership: "loan", reserveMonths: 3, minDscr: "1.15x", callableMonth: 1 });
export function shipped(name: string): object {
  const file = JSON.parse(readFileSync(`simulate/deals/${name}.json`, "utf8")) as object;
  return { ...file, ["startOn" in file ? "startOn" : "start"]: START };
}

/** The facility after some months of punctual rent. */
export async function held(file: object, monthCount: number) {
  const w = await raising(file);
  const { ethers, facility, leases, valuation, markets, registry, asset, deal, time, one, startAt } = w;
  const { sponsor, alice, dave, erin } = w;
  await w.admit(sponsor.address);
  await asset.mint(sponsor, 10n ** 11n * one);
  await asset.connect(sponsor).approve(facility, MaxUint256);
  if (deal.ownership === "loan") {
    const payees = deal.fees.map(() => sponsor.address);
    for (const [i, { kind, targetAssets }] of facilityTermsOf(deal, payees).classes.entries())
      await facility.connect(kind === "Senior" ? alice : sponsor).subscribe(i, targetAssets);
    await time.increaseTo(calendarOf(deal).fundedAt);
    await facility.startFunding();
    await registry.connect(sponsor).offerLien(4, facility);
    const reserveAssets = BigInt(Math.ceil(Number(deal.reserve.initial))) * one;
    await facility.connect(sponsor).draw(4, (await facility.escrowAssets()) - reserveAssets);
    await facility.connect(sponsor).startPerforming();
  } else await w.perform();

  const irm = await ethers.deployContract("KinkedRate", [...RATE_CURVE_WAD]);
  await markets.enableIrm(irm);
  const [token, { oracle }] = [w.tokens[0]!, w.params[0]!];
  const market = {
    loanToken: await asset.getAddress(),
    collateralToken: await token.getAddress(),
    oracle: await oracle.getAddress(),
    irm: await irm.getAddress(),
    lltv: LLTV_WAD,
  };
  await markets.createMarket(market);
  const types = ["address", "address", "address", "address", "uint256"];
  const marketId = keccak256(AbiCoder.defaultAbiCoder().encode(types, Object.values(market)));

  /** What a test changes: the index, whether rent is paid, and the time from which all GPUs are off. */
  const facts = { cents: 200, isPaying: true, offAt: Infinity, renewedAt: 0, fixedAt: 0, monthCount: 0 };
  const curves = new Map(deal.lots.map(({ model, residualBps }) => [model, residualBps]));
  const today = async () => Math.floor((await time.latest()) / DAY) * DAY;
  const appraise = async () => {
    const nowAt = await time.latest();
    if (nowAt > facts.renewedAt + 300 * DAY) {
      facts.renewedAt = nowAt;
      for (const [model, points] of curves)
        await valuation.setCurve(id(model), nowAt, 400 * DAY, startAt - 2 * DAY, points);
      for (const [i, { bucket, unrated }] of deal.leases.entries())
        await valuation.rate(w.lessees[i]!, {
          asOfAt: nowAt,
          maxAgeSec: unrated ? 0 : 400 * DAY,
          lesseeBucket: bucket,
        });
    }
    if (nowAt > facts.fixedAt + 4 * DAY) {
      facts.fixedAt = (await today()) - DAY;
      for (const model of curves.keys()) await w.fix(facts.fixedAt, Array<number>(3).fill(facts.cents), model);
    }
    await w.appraise();
  };
  /** Observes the newest midnight that is Final, which takes a day. */
  const observe = async () => {
    const dayAt = (await today()) - DAY;
    for (const at of [dayAt - 28 * DAY, dayAt]) await w.record(at, facts.offAt);
    for (const lotId of w.lotIds) await accepted(valuation.observe(lotId, dayAt));
  };
  const pay = async (i: number, period: number) => {
    const { leaseId } = w.listings[i]!;
    const { assets, lateFeeAssets } = await leases.receivable(leaseId, period);
    if (assets > 0n) await leases.connect(w.lessees[i]).pay(leaseId, period, assets + (lateFeeAssets * 101n) / 100n);
  };
  /** Goes to a time, invoices the month that has ended, runs the dates that have come, and appraises. */
  const until = async (timeAt: number) => {
    if (timeAt > (await time.latest())) await time.increaseTo(timeAt);
    const endAt = later(startAt, facts.monthCount + 1);
    if (timeAt >= endAt + DAY) {
      await w.record(endAt, facts.offAt);
      for (const [i, { leaseId }] of w.listings.entries())
        if ((await accepted(leases.settle(leaseId, facts.monthCount))) && facts.isPaying)
          await pay(i, facts.monthCount);
      facts.monthCount++;
    }
    while ((await facility.nextPaymentAt()) <= timeAt && (await accepted(facility.distribute())));
    await appraise();
  };
  const wait = async (seconds: number) => until((await time.latest()) + seconds);
  /** Ends on the thirteenth day of a month, when its rent is paid or overdue. */
  const months = async (count: number) => {
    for (let i = 0; i < count; i++) {
      const endAt = later(startAt, facts.monthCount + 1);
      for (const dayCount of [1, 12]) await until(endAt + dayCount * DAY + 2 * HOUR);
    }
  };
  const hasPrice = () => accepted(valuation.exitPriceWad(facility, 0));
  const state = async () => FACILITY_STATES[Number(await facility.state())];
  /** Alice posts a claim of 1,000,000 and tries to borrow whole tokens, of the 1,000,000 that Erin lends. */
  const borrow = async (tokens: bigint) => {
    const shares = (1_000_000n * one * (await token.totalSupply())) / (await facility.claimAssets(0));
    await markets.connect(erin).supply(market, 1_000_000n * one, 0, erin, "0x");
    await markets.connect(alice).supplyCollateral(market, shares, alice, "0x");
    return { shares, isLent: await accepted(markets.connect(alice).borrow(market, tokens * one, 0, alice, alice)) };
  };
  /** Takes the hourly steps of an unhealthy loan, until Dave can buy at the exit price, as the keeper does. */
  const liquidate = async () => {
    for (let hour = 0; hour <= 25; hour++) {
      await accepted(markets.flag(market, alice));
      if ((await markets.flaggedAt(marketId, alice)) === 0n) return;
      const { borrowShares } = await markets.position(marketId, alice);
      if (await accepted(markets.connect(dave).liquidate(market, alice, 0, borrowShares, "0x"))) return;
      await time.increase(HOUR);
    }
  };
  /** The sums of all liquidations. Money is in whole tokens. */
  const liquidated = async () => {
    const events = await markets.queryFilter(markets.filters.Liquidate());
    const sum = (place: number) => events.reduce((all, { args }) => all + BigInt(args[place]!), 0n);
    return { repaid: sum(3) / one, shares: sum(5), badDebt: sum(6) / one };
  };
  /** Makes the last invoices of leases in default. Until then, no stranger's auction falls below book value. */
  const invoiceLast = async () => {
    for (const { leaseId } of w.listings) {
      const { status } = await leases.lease(leaseId);
      await w.record(Number(status.endAt), facts.offAt);
      for (let period = status.settledCount; period < status.endCount; period++) await leases.settle(leaseId, period);
    }
  };
  /**
   * Waits until the facility can be enforced. The agent then lowers the price as fast as it may, until Dave buys the only
   * lot for a percentage of the book value.
   */
  const sell = async (percent: bigint) => {
    while (
      !(await accepted(facility.declareInterestDefault(0))) &&
      !(await accepted(facility.declareMaturityDefault(0)))
    )
      await wait(5 * DAY);
    await facility.startAuction(4);
    const priceAssets = ((await valuation.bookAssets(4)) * percent) / 100n;
    const seat = await seatAgent(w, facility, w.servicer);
    const price = () => facility.auctionPriceAssets(4);
    while ((await price()) > priceAssets) {
      const { dueAt, send } = await seat.schedule("offerLot", 4, (await price()) / 2n + 1n);
      while ((await time.latest()) < dueAt && (await price()) > priceAssets) await wait(DAY / 2);
      if ((await price()) > priceAssets) await send();
      for (let turn = 0; turn < 46 && (await price()) > priceAssets; turn++) await wait(DAY / 2);
    }
    await facility.connect(dave).buy(4, priceAssets);
    await appraise();
  };
  await appraise();
  await months(monthCount);
  const verbs = { today, appraise, observe, pay, until, wait, months, hasPrice, state, borrow, liquidate, liquidated };
  return { ...w, ...verbs, invoiceLast, sell, facts, token, oracle, market, marketId };
}
