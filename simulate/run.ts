import { DAY_SEC } from "../server/protocol/seconds.ts";
import { openBooks } from "./books.ts";
import { openChain } from "./chain.ts";
import type { Deal } from "../server/model/dealFile.ts";
import type { Figure, Marked } from "../server/model/dealFigures.ts";
import { openRates } from "./rates.ts";
import { refinance } from "./refinancing.ts";
import { startReporter } from "./reporter.ts";
import type { PeriodResult, SimulationResult } from "./result.ts";
import type { Scenario } from "./scenario.ts";
import { closeDeal, setScene, setStage, type Scene } from "./stage.ts";
import { openLeases, tenantsOf } from "./tenants.ts";
import { calendarOf, later, paymentAtOf, RUN_LAG_SEC } from "../server/model/dealTerms.ts";
import { wardensOf } from "./wardens.ts";

/** Called after each payment date. */
export type Listener = (period: PeriodResult, done: number, of: number) => void;

/**
 * How many months a deal in trouble continues after its last date: enforcement, and a year for rent that never comes.
 */
const AFTER_MONTHS = 24;
/** Nobody bids in the last minute before reports, which have their own second. */
const QUIET_SEC = 60;

/** Runs a deal on a chain of its own, month by month, and checks every payment date. */
export async function simulate(
  deal: Marked<Deal>,
  scenario: Marked<Scenario>,
  listener: Listener,
): Promise<SimulationResult> {
  const startedMs = performance.now();
  const chain = await openChain(calendarOf(deal.content).startAt - DAY_SEC);
  try {
    const scene = await setScene(deal.content, scenario.content, chain);
    const result = await play(scene, scenario.content, [...deal.figures, ...scenario.figures], listener);
    const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
    return { ...result, transactions: chain.sentCount(), seconds };
  } finally {
    await chain.close();
  }
}

/** Plays a deal from its first day until its facility is closed. */
export async function play(
  scene: Scene,
  scenario: Scenario,
  figures: Figure[],
  listener: Listener,
): Promise<Omit<SimulationResult, "transactions" | "seconds">> {
  const { deal, chain } = scene;
  const { startAt, periodCount, monthCount } = calendarOf(deal);
  const rates = await openRates(scene, scenario);
  const leaseIds = await openLeases(scene, rates);
  // Rents that follow the market stand for renegotiated ones. They have no floor, which the rules for leases would refuse.
  const { letting: _letting, ...unruled } = deal;
  const stage = await setStage(rates === undefined ? scene : { ...scene, deal: unruled });
  const lastMonth =
    Math.max(monthCount, ...deal.leases.map(({ startMonth, months }) => startMonth + months)) + AFTER_MONTHS;
  // The last month is settled in the one after it.
  const reporter = await startReporter(stage, scenario, lastMonth + 1);
  try {
    const tenants = tenantsOf(stage, leaseIds, scenario, reporter, rates);
    await closeDeal(stage);
    const books = await openBooks(stage);
    const wardens = wardensOf(stage, scenario, reporter, tenants, () => books.claim());
    let paidCount = 0;
    /** Runs the payment dates that have come, unless they wait for rent. `month` is the last one that is over. */
    const payDates = async (month: number) => {
      while (paymentAtOf(deal, paidCount) <= chain.nowAt()) {
        if (!(await wardens.preparePayment())) return;
        const { period, standing } = await books.payDate(tenants.takeInvoiced());
        await wardens.afterPayment(standing);
        listener(period, ++paidCount, periodCount);
        if ((await refinance(stage, scenario, tenants, month)) || !tenants.isAnyLive()) await wardens.finish();
      }
    };

    for (let month = 0; month < lastMonth && (await books.state()) !== "Closed"; month++) {
      const [fromAt, untilAt] = [later(startAt, month), later(startAt, month + 1)];
      const days = reporter.batchesAt.filter((time) => time > fromAt + DAY_SEC && time < untilAt);
      await wardens.bid(days[0]! - QUIET_SEC);
      for (const [index, at] of days.entries()) {
        await reporter.reportUntil(at);
        await payDates(month - 1);
        await tenants.watch(month);
        await wardens.watch(month, (days[index + 1] ?? untilAt) - QUIET_SEC);
      }
      await reporter.reportUntil(untilAt);
      await wardens.bid(untilAt + DAY_SEC - QUIET_SEC);
      await reporter.reportUntil(untilAt + DAY_SEC);
      chain.moveTo(untilAt + RUN_LAG_SEC);
      await tenants.settle(month);
      await wardens.afterMonth(untilAt);
      await payDates(month);
    }
    return { ...(await books.result(figures, scenario)), reports: reporter.reportCount() };
  } finally {
    await reporter.stop();
  }
}
