import { MaxUint256 } from "ethers";

import { FACILITY_STATES } from "../server/protocol/deal.ts";
import { DAY_SEC, YEAR_SEC } from "../server/protocol/seconds.ts";
import { BPS } from "../server/protocol/units.ts";
import type { Standing } from "./books.ts";
import { fund, POCKET_ASSETS, type Stage } from "./stage.ts";
import { amountOf } from "../server/model/dealFile.ts";
import type { Reporter } from "./reporter.ts";
import { conductOf, exchangeBps, type Scenario } from "./scenario.ts";
import { calendarOf, later } from "../server/model/dealTerms.ts";

/** The numbers of the triggers in the contract's enumeration. */
const [LTV, COVERAGE] = [1, 2] as const;
/** How many midnights a test of coverage reads, and after how many days the last of them is certainly Final. */
const COVERAGE_DAYS = 7;
const FINAL_DAYS = 4;
/** Early amortisation tests the coverage of so many days ago. */
const RETEST_DAYS = 7;
/** The time over which the working share of a lot is measured. */
const OBSERVED_SEC = 28 * DAY_SEC;

/** Watches a facility and does what anyone may do: declares breaches, cures and defaults, buys lots, and closes it. */
export interface Wardens {
  /** Runs between payment dates, after reports. Lots are bought before `untilAt`, when the next reports come. */
  watch(month: number, untilAt: number): Promise<void>;
  /** Buys the lots whose auctions fall to their bids before `untilAt`. */
  bid(untilAt: number): Promise<void>;
  /** Runs once a month is invoiced: shows how its lots worked, and hands over those that lessees bought. */
  afterMonth(endAt: number): Promise<void>;
  /** Runs after a payment date: tests the loan to value and notes whether a payment was missed. */
  afterPayment(standing: Standing): Promise<void>;
  /** Releases lots and closes the facility, if that is possible. */
  finish(): Promise<void>;
}

export function wardensOf(stage: Stage, scenario: Scenario, reporter: Reporter): Wardens {
  const { deal, chain, lotIds: lots, parties, as, terms } = stage;
  const { startAt } = calendarOf(deal);
  const { leases, valuation } = as(parties.keeper);
  const facility = as(parties.keeper).facility(stage.facility);
  const { covenants } = terms;
  const stateOf = async () => FACILITY_STATES[Number(await facility.state())]!;
  const pledged = async () => {
    const flags = await Promise.all(lots.map((lotId) => facility.isPledged(lotId)));
    return lots.filter((_, index) => flags[index]);
  };
  const durationSec = Number(terms.auction.durationSec);
  let isStrained = false;
  let isFunded = false;
  /** The buyers' bids for the lots. They stand until the next reports. */
  let bids: bigint[] = [];
  const bidOf = (lotId: bigint) => bids[lots.indexOf(lotId)]!;
  const offered = new Set<bigint>();
  const auctions = new Map<bigint, { startedAt: number; startAssets: bigint; floorAssets: bigint }>();
  const openBreaches = new Set<string>();

  const coverage = async (month: number) => {
    const dayAt = Math.floor(chain.nowAt() / DAY_SEC) * DAY_SEC - FINAL_DAYS * DAY_SEC;
    // All seven midnights must be in one month, since the lots run the same way for a whole month.
    if (covenants.minCoverageBps === 0n || dayAt - COVERAGE_DAYS * DAY_SEC < later(startAt, month)) return;
    for (const lotId of lots) {
      const key = `${COVERAGE}/${lotId}`;
      const isLow =
        conductOf(deal, scenario, lots.indexOf(lotId), month).reportingBps < Number(covenants.minCoverageBps);
      if (isLow === openBreaches.has(key) || !(await facility.isPledged(lotId))) continue;
      for (let day = 0; day < COVERAGE_DAYS; day++) await reporter.record(dayAt - day * DAY_SEC);
      if (isLow) {
        await chain.send(() => facility.declareCoverage(lotId, dayAt));
        openBreaches.add(key);
      } else {
        await chain.send(() => facility.cureCoverage(lotId, dayAt));
        openBreaches.delete(key);
      }
    }
  };

  const ripeBreaches = async () => {
    for (const key of openBreaches) {
      const [trigger, subjectId] = key.split("/").map(Number) as [number, number];
      const openedAt = Number(await facility.breachedAt(trigger, subjectId));
      const isRipe = openedAt > 0 && chain.nowAt() > openedAt + Number(covenants.covenantCureSec);
      if (!isRipe) continue;
      const dayAt = (Math.floor(chain.nowAt() / DAY_SEC) - RETEST_DAYS) * DAY_SEC;
      if (trigger === COVERAGE)
        for (let day = 0; day < COVERAGE_DAYS; day++) await reporter.record(dayAt - day * DAY_SEC);
      else {
        const lotIds = await pledged();
        await chain.send(() => valuation.appraise(stage.facility, lotIds));
      }
      if (!(await allows(() => facility.declareAmortisation.staticCall(trigger, subjectId)))) continue;
      await chain.send(() => facility.declareAmortisation(trigger, subjectId));
      openBreaches.clear();
      return;
    }
  };

  // Whether a call would succeed now. The contract knows the conditions: cash that covers the missed interest, rent
  // that is still to come.
  const allows = (attempt: () => Promise<unknown>) =>
    attempt().then(
      () => true,
      () => false,
    );

  /** Declares a default of the most senior class that is still owed something; only that class counts. */
  const defaults = async () => {
    const classes = await Promise.all(terms.classes.map((_, index) => facility.classAt(index)));
    const index = classes.findIndex((one) => one.outstandingAssets + one.interestDueAssets > 0n);
    if (index === -1) return;
    for (const declare of [facility.declareInterestDefault, facility.declareMaturityDefault]) {
      if (!(await allows(() => declare.staticCall(index)))) continue;
      await chain.send(() => declare(index));
      return;
    }
  };

  const buy = async (lotId: bigint) => {
    if (!isFunded) await fund(stage, parties.buyer, stage.facility, POCKET_ASSETS, MaxUint256);
    isFunded = true;
    await chain.send(() => as(parties.buyer).facility(stage.facility).buy(lotId, bidOf(lotId)));
  };

  /** Outside enforcement an offer does not fall, so a lot is sold only to a buyer who bids its book value. */
  const offerLots = async (lotIds: readonly bigint[]) => {
    for (const lotId of lotIds) {
      if (!(await isShort())) return;
      if (!offered.has(lotId)) await chain.send(() => facility.startAuction(lotId));
      offered.add(lotId);
      if ((await facility.auctionPriceAssets(lotId)) <= bidOf(lotId)) await buy(lotId);
    }
  };

  const auctionLots = async (lotIds: readonly bigint[]) => {
    for (const lotId of lotIds) {
      const running = auctions.get(lotId);
      // A lot that is put up again starts at its floor price. So nobody does that while a buyer waits for the price to
      // fall.
      if (running !== undefined && (chain.nowAt() < running.startedAt + durationSec || offerAt(lotId) < Infinity))
        continue;
      if (!(await isShort())) return;
      const { logs } = await chain.send(() => facility.startAuction(lotId));
      const [, startAssets, floorAssets] = facility.interface.parseLog(logs[0]!)!.args.toArray() as bigint[];
      auctions.set(lotId, { startedAt: chain.nowAt(), startAssets: startAssets!, floorAssets: floorAssets! });
    }
  };

  /** Each buyer buys in the second in which the price falls to its bid. The earliest sale comes first. */
  const bid = async (untilAt: number) => {
    if (auctions.size === 0) return;
    const lotIds = (await pledged()).filter((lotId) => auctions.has(lotId));
    const offers = lotIds.map((lotId) => ({ lotId, at: offerAt(lotId) })).sort((one, other) => one.at - other.at);
    for (const { lotId, at } of offers) {
      if (at >= untilAt || !(await isShort())) return;
      chain.moveTo(at);
      await buy(lotId);
    }
  };

  /** When the price of a lot that is up falls to its bid; `Infinity` if the bid is below the floor. */
  const offerAt = (lotId: bigint): number => {
    const { startedAt, startAssets, floorAssets } = auctions.get(lotId)!;
    const bidAssets = bidOf(lotId);
    if (bidAssets < floorAssets) return Infinity;
    const fall = startAssets > bidAssets ? startAssets - bidAssets : 0n;
    return startedAt + 1 + Math.ceil(Number(fall) / (Number(startAssets - floorAssets) / durationSec));
  };

  /** Hands the lots that lessees bought over to them. The price of a listed lease is held until then. */
  const handOver = async () => {
    for (const lotId of await pledged()) {
      const leaseId = await leases.leaseOf(lotId);
      const isBought = leaseId !== 0n && BigInt(await leases.purchaserOf(leaseId)) !== 0n;
      if (isBought && (await leases.unsettledUntilAt(leaseId)) === 0n)
        await chain.send(() => facility.completePurchase(lotId));
    }
  };

  /** Whether no senior class is owed anything since the last payment date. */
  const isWhole = async () => {
    const seniors = await Promise.all(terms.classes.slice(0, -1).map((_, index) => facility.classAt(index)));
    return seniors.every(({ outstandingAssets, interestDueAssets }) => outstandingAssets + interestDueAssets === 0n);
  };

  const residualOwed = () => facility.outstandingAssets(terms.classes.length - 1);

  /** Whether the cash does not cover what the classes are owed. Only then are lots for sale. */
  const isShort = async () => {
    const seniors = terms.classes.slice(0, -1);
    const owed = await Promise.all(seniors.map((_, index) => facility.owedAssets(index)));
    const cashAssets =
      (await facility.cashAssets()) + (await leases.collectableAssets(facility, await facility.asset()));
    return owed.reduce((sum, assets) => sum + assets, await residualOwed()) > cashAssets;
  };

  /** Buyers bid a part of a lot's value at the end of its present year. Hardware is traded in dollars. */
  const bidsIn = (month: number): bigint[] => {
    const year = Math.floor((chain.nowAt() - startAt) / YEAR_SEC) + 1;
    const partE8 = BigInt(scenario.bidBps * exchangeBps(deal, scenario, month));
    return deal.lots.map(
      ({ cost, residualBps }) =>
        (amountOf(deal, cost) * BigInt(residualBps[year] ?? residualBps.at(-1)!) * partE8) / BPS ** 3n,
    );
  };

  return {
    async watch(month, untilAt) {
      const state = await stateOf();
      if (state === "Performing" || state === "CashTrap") {
        await coverage(month);
        await ripeBreaches();
      }
      if (state === "Closed") return;
      bids = bidsIn(month);
      const areWhole = await isWhole();
      if (state !== "Enforcement" && (isStrained || areWhole)) await defaults();
      if ((await stateOf()) === "Enforcement") {
        await auctionLots(await pledged());
        await bid(untilAt);
        await this.finish();
      } else if (areWhole) {
        // The proceeds of the remaining lots belong to the residual class.
        const leaseIds = await Promise.all(lots.map((lotId) => leases.leaseOf(lotId)));
        const free = (await pledged()).filter((lotId) => leaseIds[lots.indexOf(lotId)] === 0n);
        await offerLots(free);
        if (free.length > 0) await this.finish();
      }
    },
    bid,
    async afterMonth(endAt) {
      await handOver();
      for (const lotId of await pledged()) {
        for (const dayAt of [endAt - OBSERVED_SEC, endAt]) await reporter.record(dayAt);
        await chain.send(() => valuation.observe(lotId, endAt));
      }
    },
    async afterPayment({ seniorAssets, valueAssets, isShort: isUnpaid }) {
      isStrained = isUnpaid;
      const state = await stateOf();
      if (covenants.maxLtvBps === 0n || (state !== "Performing" && state !== "CashTrap")) return;
      const isOver = seniorAssets * BPS > covenants.maxLtvBps * valueAssets;
      const key = `${LTV}/0`;
      if (isOver && !openBreaches.has(key)) {
        await chain.send(() => facility.declareLtv());
        openBreaches.add(key);
      } else if (!isOver && openBreaches.delete(key)) {
        await chain.send(() => facility.cureLtv());
      }
    },
    async finish() {
      const state = await stateOf();
      if (state === "Closed") return;
      const areWhole = await isWhole();
      const isRepaid = areWhole && (await residualOwed()) === 0n;
      for (const lotId of isRepaid ? await pledged() : [])
        if ((await leases.leaseOf(lotId)) === 0n) await chain.send(() => facility.release(lotId));
      if ((await facility.lotCount()) > 0n || (!areWhole && state !== "Enforcement")) return;
      await chain.send(() => facility.collect());
      if (!areWhole && Number(await facility.nextPaymentAt()) <= chain.nowAt() + 2) return;
      if (await allows(() => facility.close.staticCall())) await chain.send(() => facility.close());
    },
  };
}
