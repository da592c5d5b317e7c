import { MaxUint256 } from "ethers";
import { FACILITY_STATES } from "../server/protocol/deal.ts";
import { SPREAD_BPS } from "../server/deploy/parameters.ts";
import { DAY_SEC } from "../server/protocol/seconds.ts";
import type { Scenario } from "./scenario.ts";
import { conductOf, monthAt } from "./scenario.ts";
import { assetsOf } from "../server/model/dealFigures.ts";
import { fund, openLease, type Scene, type Stage } from "./stage.ts";
import { calendarOf, later } from "../server/model/dealTerms.ts";
import type { Rates } from "./rates.ts";
import type { Reporter } from "./reporter.ts";

/** A lease on the chain, and what its lessee still owes. */
interface Tenancy {
  leaseIndex: number;
  leaseId: bigint;
  startMonth: number;
  months: number;
  settled: number;
  /** Periods that are invoiced but not paid. */
  unpaid: Set<number>;
  isDefaulted: boolean;
  /** The early end after a default; otherwise `Infinity`. */
  endAt: number;
}

/** Acts for the lessees, and for the keeper that invoices them. */
export interface Tenants {
  /** Half an hour before a month ends: lessees with an option whose lease ends now buy their lot. */
  buy(month: number): Promise<string[]>;
  /** A day after a month: its periods are invoiced and paid. */
  settle(month: number): Promise<string[]>;
  /** Declares defaults whose time to cure is over, and lets empty lots again. */
  watch(month: number): Promise<string[]>;
  /** The amount invoiced for the facility since the last call. */
  takeInvoiced(): bigint;
  /** Whether a lease is live or will still begin. */
  isAnyLive(): boolean;
  leaseIds(): bigint[];
}

const POCKET_ASSETS = 10n ** 20n;

/** Of the longest month. */
const MONTH_HOUR_COUNT = 744;

/** A rating is renewed every year, and valid a little longer. */
const RATING_SEC = 400 * DAY_SEC;

/** Opens the deal's leases on its first day. They pay the operator until the facility draws on their lots. */
export async function openLeases(scene: Scene, rates: Rates | undefined): Promise<void> {
  const { deal, chain, addresses, parties } = scene;
  const { startAt } = calendarOf(deal);
  chain.moveTo(startAt + 1);
  await rateLessees(scene);
  for (const [index, { startMonth, months }] of deal.leases.entries()) {
    await fund(scene, parties.lessees[index]!, addresses.leases, POCKET_ASSETS, MaxUint256);
    const letting = { payee: parties.operator.address, startAt: later(startAt, startMonth), months };
    await openLease(scene, index, { ...letting, rateIndex: rates?.address, rentBps: 10_000, count: 0 });
  }
}

/** Rates each lessee as the deal says. Without a rating its rent would count in no exit value. */
async function rateLessees({ deal, chain, parties, as }: Scene): Promise<void> {
  for (const [index, { bucket }] of deal.leases.entries()) {
    const rating = {
      asOfAt: chain.nowAt(),
      maxAgeSec: RATING_SEC,
      lesseeBucket: Math.min(bucket, SPREAD_BPS.length - 1),
    };
    await chain.send(() => as(parties.admin).valuation.rate(parties.lessees[index]!.address, rating));
  }
}

function tenancyOf(leaseIndex: number, leaseId: bigint, startMonth: number, months: number): Tenancy {
  return {
    leaseIndex,
    leaseId,
    startMonth,
    months,
    settled: 0,
    unpaid: new Set(),
    isDefaulted: false,
    endAt: Infinity,
  };
}

/** The lessees of the leases that `openLeases` opened, which are the first on their chain. */
export function tenantsOf(stage: Stage, scenario: Scenario, reporter: Reporter, rates: Rates | undefined): Tenants {
  const { deal, chain, addresses, parties, as } = stage;
  const { startAt } = calendarOf(deal);
  const tenancies = deal.leases.map(({ startMonth, months }, index) =>
    tenancyOf(index, BigInt(index + 1), startMonth, months),
  );
  let invoiced = 0n;
  const payee = stage.facility;
  const stopMonth = (leaseIndex: number) => {
    const own = scenario.stops.filter(({ lease }) => lease === leaseIndex).map(({ at }) => monthAt(deal, at));
    return Math.min(Infinity, ...own);
  };
  const nameOf = (leaseIndex: number) => deal.leases[leaseIndex]!.lessee;
  const let_ = async (leaseIndex: number, startMonth: number, months: number, rentBps: number) => {
    const count = tenancies.filter((one) => one.leaseIndex === leaseIndex).length;
    const letting = { payee, startAt: later(startAt, startMonth), months, rateIndex: rates?.address, rentBps, count };
    tenancies.push(tenancyOf(leaseIndex, await openLease(stage, leaseIndex, letting), startMonth, months));
  };
  const isOver = (one: Tenancy) => one.settled >= one.months;

  const pay = async (one: Tenancy, period: number) => {
    const lessee = as(parties.lessees[one.leaseIndex]!);
    const { assets, lateFeeAssets } = await lessee.leases.receivable(one.leaseId, period);
    if (assets + lateFeeAssets > 0n) {
      await chain.send(() => lessee.leases.pay(one.leaseId, period, assets + lateFeeAssets));
    }
    one.unpaid.delete(period);
  };

  /** The lessee consents to what the scenario curtails. Otherwise it would be downtime. */
  const agreeToCurtailment = async ({ leaseIndex, leaseId }: Tenancy, month: number) => {
    const { curtailedBps } = conductOf(deal, scenario, deal.leases[leaseIndex]!.lot, month);
    const hourCount = Math.ceil((MONTH_HOUR_COUNT * curtailedBps) / 10_000);
    const maintenance = as(parties.lessees[leaseIndex]!).maintenance!;
    if (hourCount > 0 && hourCount > (await maintenance.curtailedHourCount(leaseId)))
      await chain.send(() => maintenance.agreeCurtailment(leaseId, hourCount));
  };

  return {
    async buy(month) {
      const story: string[] = [];
      for (const one of tenancies) {
        const { purchase } = deal.leases[one.leaseIndex]!;
        const isLast = month === one.startMonth + one.months - 1;
        if (purchase === undefined || !isLast || one.isDefaulted || one.unpaid.size > 0) continue;
        const { lot } = deal.leases[one.leaseIndex]!;
        const lotName = deal.lots[lot]!.name;
        // Only a listed lease's option can be used.
        const facility = as(parties.keeper).facility(payee);
        const leastAssets = await facility.releaseAssets(lot + 1, addresses.asset);
        if (assetsOf(purchase) < leastAssets) {
          story.push(`${nameOf(one.leaseIndex)} cannot buy ${lotName} for $${purchase}: its lease is not listed`);
          continue;
        }
        await chain.send(() => as(parties.lessees[one.leaseIndex]!).leases.purchase(one.leaseId));
        story.push(`${nameOf(one.leaseIndex)} buys ${lotName} for $${purchase}`);
      }
      return story;
    },
    async settle(month) {
      const story: string[] = [];
      const keeper = as(parties.keeper);
      if (month % 12 === 11) await rateLessees(stage);
      for (const one of tenancies) {
        if (isOver(one) || month < one.startMonth + one.settled) continue;
        const period = one.settled;
        await agreeToCurtailment(one, month);
        await reporter.record(later(startAt, month));
        await rates?.fix(month);
        await reporter.record(Math.min(later(startAt, month + 1), one.endAt));
        const receipt = await chain.send(() => keeper.leases.settle(one.leaseId, period));
        one.settled += 1;
        const event = receipt.logs
          .map((log) => keeper.leases.interface.parseLog(log))
          .find((parsed) => parsed?.name === "Invoiced");
        const { statement } = event!.args as unknown as { statement: { dueAssets: bigint; slaCreditAssets: bigint } };
        invoiced += statement.dueAssets;
        if (statement.slaCreditAssets > 0n) story.push(`${nameOf(one.leaseIndex)} gets a credit for downtime`);
        one.unpaid.add(period);
        if (month < stopMonth(one.leaseIndex)) await pay(one, period);
        else if (month === stopMonth(one.leaseIndex)) story.push(`${nameOf(one.leaseIndex)} stops paying`);
      }
      return story;
    },
    async watch(month) {
      const story: string[] = [];
      const keeper = as(parties.keeper);
      for (const one of tenancies) {
        const [first] = one.unpaid;
        if (first === undefined || one.isDefaulted) continue;
        const { dueAt } = await keeper.leases.receivable(one.leaseId, first);
        const ripeAt = Number(dueAt) + deal.leases[one.leaseIndex]!.cureDays * 86_400;
        if (chain.nowAt() < ripeAt) continue;
        await chain.send(() => keeper.leases.declareDefault(one.leaseId, first));
        const { status } = await keeper.leases.lease(one.leaseId);
        one.isDefaulted = true;
        one.months = Number(status.endCount);
        if (status.endAt > 0n) one.endAt = Number(status.endAt);
        story.push(`${nameOf(one.leaseIndex)} is in default, and its lease ends`);
      }
      // No lot is let in enforcement.
      const state = FACILITY_STATES[Number(await keeper.facility(payee).state())];
      for (const { lease, at, rentBps } of state === "Enforcement" ? [] : scenario.relets) {
        const before = tenancies.findLast((one) => one.leaseIndex === lease);
        const isDue = before?.isDefaulted === true && isOver(before) && month + 1 >= monthAt(deal, at);
        const { startMonth, months } = deal.leases[lease] ?? { startMonth: 0, months: 0 };
        const left = startMonth + months - (month + 1);
        if (!isDue || left <= 0 || (await keeper.leases.leaseOf(deal.leases[lease]!.lot + 1)) !== 0n) continue;
        await let_(lease, month + 1, left, rentBps);
        story.push(`${deal.lots[deal.leases[lease]!.lot]!.name} is leased again at ${rentBps / 100} % of the rent`);
      }
      return story;
    },
    takeInvoiced() {
      const taken = invoiced;
      invoiced = 0n;
      return taken;
    },
    isAnyLive: () => tenancies.some((one) => !isOver(one)),
    leaseIds: () => tenancies.map(({ leaseId }) => leaseId),
  };
}
