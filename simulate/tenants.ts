import { MaxUint256 } from "ethers";
import { keepLease } from "../server/actions/due/duties.ts";
import { duePeriods } from "../server/actions/due/periods.ts";
import { FACILITY_STATES } from "../server/protocol/deal.ts";
import { SPREAD_BPS } from "../server/deploy/parameters.ts";
import { DAY_SEC } from "../server/protocol/seconds.ts";
import type { Scenario } from "./scenario.ts";
import { conductOf, exchangeBps, monthAt } from "./scenario.ts";
import { amountOf, optionRentOf } from "../server/model/dealFile.ts";
import { isWorthBuying } from "../server/model/risk/value.ts";
import { callerOf, expectedRefusal } from "./caller.ts";
import { openLease } from "./letting.ts";
import { withSign } from "./prices.ts";
import { fund, POCKET_ASSETS, type Scene, type Stage } from "./stage.ts";
import { calendarOf, later } from "../server/model/dealTerms.ts";
import type { Rates } from "./rates.ts";
import { FINAL_DAYS, type Reporter } from "./reporter.ts";

/** A lease on the chain, and what its lessee still owes. */
interface Tenancy {
  leaseIndex: number;
  leaseId: bigint;
  startMonth: number;
  months: number;
  settled: number;
  /** The deal's month from which the lessee pays no rent; `Infinity` if it always does. */
  stopMonth: number;
  /** Periods that are invoiced, and that the lessee will pay on their last day. */
  deferred: Set<number>;
  /** Periods that are invoiced, and that the lessee does not pay. */
  unpaid: Set<number>;
  isDefaulted: boolean;
  /** From when its first unpaid invoice is a default. */
  defaultAt?: number;
}

/** Acts for the lessees, and for the keeper that invoices them. */
export interface Tenants {
  /** A day after a month: its periods are invoiced. */
  settle(month: number): Promise<void>;
  /** Declares defaults whose time to cure is over, and lets empty lots again. */
  watch(month: number): Promise<void>;
  /** Lessees pay now what they would have paid on its last day. */
  payEarly(): Promise<void>;
  /** The amount invoiced for the facility since the last call. */
  takeInvoiced(): bigint;
  /** Whether a lease is live or will still begin. */
  isAnyLive(): boolean;
  /** When a lease ended by default; `Infinity` if it has not, or if a new lessee is coming. */
  findDefaultAt(leaseIndex: number): number;
}

/** A lessee with more days to pay uses them all. Others pay at once, since their rent counts for the same date anyway. */
const PROMPT_DAYS = 11;
/** How long before an invoice is due a lessee pays, and how far from the start or end of its last month it buys. */
const [PAY_BEFORE_SEC, BUY_SEC] = [120, 1800];

/** Of the longest month. */
const MONTH_HOUR_COUNT = 744;

/** A rating is renewed every year, and valid a little longer. */
const RATING_SEC = 400 * DAY_SEC;

/** Opens the deal's leases on its first day. They pay the operator until the facility draws on their lots. */
export async function openLeases(scene: Scene, rates: Rates | undefined): Promise<bigint[]> {
  const { deal, chain, addresses, parties } = scene;
  const { startAt } = calendarOf(deal);
  chain.moveTo(startAt + 1);
  await rateLessees(scene);
  const leaseIds: bigint[] = [];
  for (const index of deal.leases.keys()) {
    await fund(scene, parties.lessees[index]!, addresses.leases, POCKET_ASSETS, MaxUint256);
    leaseIds.push(await openLease(scene, index, { payee: parties.operator.address, rateIndex: rates?.address }));
  }
  return leaseIds;
}

/** Rates each lessee as the deal says. Without a rating its rent would count in no exit value. */
async function rateLessees({ deal, chain, parties, as }: Scene): Promise<void> {
  for (const [index, { bucket, unrated }] of deal.leases.entries()) {
    if (unrated) continue;
    const rating = {
      asOfAt: chain.nowAt(),
      maxAgeSec: RATING_SEC,
      lesseeBucket: Math.min(bucket, SPREAD_BPS.length - 1),
    };
    await chain.send(() => as(parties.admin).valuation.rate(parties.lessees[index]!.address, rating));
  }
}

/** The lessees of the leases that `openLeases` opened. */
export function tenantsOf(
  stage: Stage,
  leaseIds: readonly bigint[],
  scenario: Scenario,
  reporter: Pick<Reporter, "record">,
  rates: Rates | undefined,
): Tenants {
  const { deal, chain, asset, lotIds, parties, as, story, facility: payee } = stage;
  const { startAt } = calendarOf(deal);
  const caller = callerOf(stage, reporter);
  const keeper = caller.contracts;
  const tenancies: Tenancy[] = [];
  const relets = new Set(scenario.relets);
  let invoiced = 0n;
  const nameOf = (leaseIndex: number) => deal.leases[leaseIndex]!.lessee;
  /** A lease that starts in a short month keeps its day, so its periods can end before the deal's months. */
  const periodAt = (one: Tenancy, period: number) => later(later(startAt, one.startMonth), period);
  const isOver = (one: Tenancy) => one.settled >= one.months;

  /** A default ends a lease early. So does the sale of its lot, unless the lease is listed. */
  const readLease = async (one: Tenancy) => {
    const lease = await keeper.leases.lease(one.leaseId);
    one.months = Number(lease.status.endCount);
    return lease;
  };

  const pay = async (one: Tenancy, period: number) => {
    if (!one.deferred.delete(period)) return;
    const { leases } = as(parties.lessees[one.leaseIndex]!);
    const { assets, lateFeeAssets } = await leases.receivable(one.leaseId, period);
    if (assets + lateFeeAssets > 0n) await chain.send(() => leases.pay(one.leaseId, period, assets + lateFeeAssets));
  };

  const payEarly = async (one: Tenancy) => {
    if (one.deferred.size > 0) story.push(`${nameOf(one.leaseIndex)} pays its open invoices early`);
    for (const period of one.deferred) await pay(one, period);
  };

  /** A lessee uses its option if the lot is worth the price. */
  const weighOption = async (one: Tenancy) => {
    const lease = deal.leases[one.leaseIndex]!;
    const { lessee, lot, purchase = "0" } = lease;
    const price = amountOf(deal, purchase);
    if (price === 0n || one.isDefaulted || one.unpaid.size > 0) return;
    const facility = keeper.facility(payee);
    // A sale in enforcement ends the option.
    if (!(await facility.isPledged(lotIds[lot]!))) return;
    const exchange = exchangeBps(deal, scenario, one.startMonth + one.months - 1) / 10_000;
    const offer = `${deal.lots[lot]!.name} for ${withSign(deal, price)}`;
    const rentAssets = optionRentOf(deal, lease);
    if (price + rentAssets < (await facility.releaseAssets(lotIds[lot]!, asset)))
      story.push(`${lessee} cannot buy ${offer}: its lease is not listed`);
    else if (!isWorthBuying(deal, lease, exchange)) story.push(`${lessee} does not buy ${offer}: it is worth less`);
    else {
      await payEarly(one);
      await chain.send(() => as(parties.lessees[one.leaseIndex]!).leases.purchase(one.leaseId));
      story.push(
        `${lessee} buys ${offer}${rentAssets > 0n ? ` and the last rent of ${withSign(deal, rentAssets)}` : ""}`,
      );
    }
  };

  const moveIn = (leaseIndex: number, leaseId: bigint, startMonth: number) => {
    const lease = deal.leases[leaseIndex]!;
    // A stop before a lot is let again was that of its earlier lessee.
    const stops = scenario.stops
      .filter((stop) => stop.lease === leaseIndex)
      .map(({ at }) => Math.max(monthAt(deal, at), lease.startMonth))
      .filter((month) => month >= startMonth);
    const one: Tenancy = {
      leaseIndex,
      leaseId,
      startMonth,
      months: lease.startMonth + lease.months - startMonth,
      settled: 0,
      stopMonth: Math.min(...stops),
      deferred: new Set(),
      unpaid: new Set(),
      isDefaulted: false,
    };
    tenancies.push(one);
    // A price that includes the last rent is paid as that month begins, since the rent runs until the purchase.
    const buyAt =
      optionRentOf(deal, lease) > 0n ? periodAt(one, one.months - 1) + BUY_SEC : periodAt(one, one.months) - BUY_SEC;
    chain.at(buyAt, () => weighOption(one));
  };

  /** The lessee consents to what the scenario curtails. Otherwise it would be downtime. */
  const agreeToCurtailment = async ({ leaseIndex, leaseId }: Tenancy, month: number) => {
    const { curtailedBps } = conductOf(deal, scenario, deal.leases[leaseIndex]!.lot, month);
    const hourCount = Math.ceil((MONTH_HOUR_COUNT * curtailedBps) / 10_000);
    const maintenance = as(parties.lessees[leaseIndex]!).maintenance!;
    if (hourCount > 0 && hourCount > (await maintenance.curtailedHourCount(leaseId)))
      await chain.send(() => maintenance.agreeCurtailment(leaseId, hourCount));
  };

  const invoice = async (one: Tenancy, month: number, meterTimesAt: readonly bigint[]) => {
    const period = one.settled++;
    await agreeToCurtailment(one, month);
    for (const timeAt of meterTimesAt) await reporter.record(Number(timeAt));
    await rates?.fix(month, periodAt(one, period));
    const receipt = await chain.send(() => keeper.leases.settle(one.leaseId, period));
    const event = receipt.logs
      .map((log) => keeper.leases.interface.parseLog(log))
      .find((parsed) => parsed?.name === "Invoiced");
    const { statement } = event!.args as unknown as { statement: { dueAssets: bigint; slaCreditAssets: bigint } };
    invoiced += statement.dueAssets;
    const { lessee, dueDays, cureDays } = deal.leases[one.leaseIndex]!;
    if (statement.slaCreditAssets > 0n) story.push(`${lessee} gets a credit for downtime`);
    if (statement.dueAssets === 0n) return;
    if (month >= one.stopMonth) {
      if (one.unpaid.size === 0) story.push(`${lessee} stops paying`);
      one.defaultAt ??= chain.nowAt() + (dueDays + cureDays) * DAY_SEC;
      one.unpaid.add(period);
      return;
    }
    one.deferred.add(period);
    if (dueDays <= PROMPT_DAYS) await pay(one, period);
    else chain.at(chain.nowAt() + dueDays * DAY_SEC - PAY_BEFORE_SEC, () => pay(one, period));
  };

  for (const [index, { startMonth }] of deal.leases.entries()) moveIn(index, leaseIds[index]!, startMonth);

  return {
    async settle(month) {
      if (month % 12 === 11) await rateLessees(stage);
      const endAt = BigInt(later(startAt, month + 1));
      const due = [];
      for (const one of tenancies.filter((tenancy) => !isOver(tenancy)))
        for await (const period of duePeriods(keeper, one.leaseId, await readLease(one), endAt))
          due.push({ ...period, one });
      // The index is fixed in the order of its days.
      due.sort((one, other) => Number(one.fromAt - other.fromAt));
      for (const { one, meterTimesAt } of due) await invoice(one, month, meterTimesAt);
    },
    async payEarly() {
      for (const one of tenancies) await payEarly(one);
    },
    async watch(month) {
      for (const one of tenancies) {
        if (one.unpaid.size === 0 || one.isDefaulted) continue;
        await keepLease(caller, one.leaseId, () => true, [payee]);
        one.isDefaulted = (await readLease(one)).status.isInDefault;
        if (one.isDefaulted) story.push(`${nameOf(one.leaseIndex)} is in default, and its lease ends`);
      }
      // A default cuts a period short. Its invoice frees the lot for the agent's offer, so it does not wait for the month.
      const finalAt = BigInt(chain.nowAt() - FINAL_DAYS * DAY_SEC);
      for (const one of tenancies.filter((tenancy) => tenancy.isDefaulted && !isOver(tenancy)))
        for await (const { meterTimesAt } of duePeriods(keeper, one.leaseId, await readLease(one), finalAt))
          await invoice(one, month, meterTimesAt);
      // No lot is let in enforcement.
      const state = FACILITY_STATES[Number(await keeper.facility(payee).state())];
      for (const relet of state === "Enforcement" ? [] : relets) {
        const { lease, at, rentBps } = relet;
        const before = tenancies.findLast((one) => one.leaseIndex === lease);
        const isDue = before?.isDefaulted === true && isOver(before) && month + 1 >= monthAt(deal, at);
        const { startMonth, months } = deal.leases[lease] ?? { startMonth: 0, months: 0 };
        const left = startMonth + months - (month + 1);
        if (!isDue || left <= 0 || (await keeper.leases.leaseOf(lotIds[deal.leases[lease]!.lot]!)) !== 0n) continue;
        if (!(await keeper.facility(payee).isPledged(lotIds[deal.leases[lease]!.lot]!))) continue;
        const again = { month: month + 1, rentBps };
        const opening = openLease(stage, lease, { payee, rateIndex: rates?.address, again });
        const { name } = deal.lots[deal.leases[lease]!.lot]!;
        const refusal = await expectedRefusal(opening, ["Facility_RentTooLow"]);
        if (refusal === undefined) {
          moveIn(lease, await opening, again.month);
          story.push(`${name} is leased again at ${rentBps / 100} % of the rent`);
        } else {
          relets.delete(relet);
          story.push(`${name} cannot be leased at ${rentBps / 100} % of the rent: that is below letting.minRent`);
        }
      }
    },
    takeInvoiced() {
      const taken = invoiced;
      invoiced = 0n;
      return taken;
    },
    isAnyLive: () => tenancies.some((one) => !isOver(one)),
    findDefaultAt(leaseIndex) {
      const one = tenancies.findLast((tenancy) => tenancy.leaseIndex === leaseIndex)!;
      return one.isDefaulted && ![...relets].some(({ lease }) => lease === leaseIndex) ? one.defaultAt! : Infinity;
    },
  };
}
