import type { Watched } from "../server/actions/due/call.ts";
import { keepFacility, type FacilityChoice } from "../server/actions/due/duties.ts";
import { nextPaymentOf } from "../server/actions/due/nextPayment.ts";
import { FACILITY_STATES, TRIGGERS } from "../server/protocol/deal.ts";
import { DAY_SEC } from "../server/protocol/seconds.ts";
import { calendarOf } from "../server/model/dealTerms.ts";
import { startOf } from "../server/model/risk/start.ts";
import { playAgent } from "./agent.ts";
import { biddersOf } from "./bidders.ts";
import type { Standing } from "./books.ts";
import { callerOf } from "./caller.ts";
import { FINAL_DAYS, type Reporter } from "./reporter.ts";
import { conductOf, type Scenario } from "./scenario.ts";
import type { Stage } from "./stage.ts";
import type { Tenants } from "./tenants.ts";

/** The time over which the working share of a lot is measured. */
const OBSERVED_SEC = 28 * DAY_SEC;

/**
 * Runs the keeper's list of duties for a facility. Trying all of it after every batch of reports would be slow, so the
 * whole list runs once a month, and between those runs only the duties that the deal's condition can make due.
 */
export function wardensOf(
  stage: Stage,
  scenario: Scenario,
  reporter: Reporter,
  tenants: Tenants,
  onClosed?: () => Promise<void>,
) {
  const { deal, chain, lotIds: lots, facility: address, terms } = stage;
  const { startAt } = calendarOf(deal);
  const caller = callerOf(stage, reporter);
  const { valuation } = caller.contracts;
  const facility = caller.contracts.facility(address);
  const bidders = biddersOf(stage, scenario);
  let standing: Standing | undefined;
  let watchedMonth = -1;
  const start = startOf(deal);
  const datesAt = start.moments.flatMap(({ kind, at }) => (kind === "date" ? at : []));
  const curesAt = start.moments.flatMap(({ kind, at }) => (kind === "cure" ? at : []));
  /** When the last date's missed payment is declared. Bids fall each day, so this is the credit report's time. */
  let cureAt: number | undefined;

  const stateOf = async () => FACILITY_STATES[Number(await facility.state())]!;
  const isLow = (lotId: bigint) =>
    conductOf(deal, scenario, lots.indexOf(lotId), watchedMonth).reportingBps < terms.covenants.minCoverageBps;
  const pledged = async () => {
    const flags = await Promise.all(lots.map((lotId) => facility.isPledged(lotId)));
    return lots.filter((_, index) => flags[index]);
  };
  const reports: Watched["reports"] = {
    finalDayAt() {
      const dayAt = (Math.floor(chain.nowAt() / DAY_SEC) - FINAL_DAYS) * DAY_SEC;
      return Promise.resolve(dayAt > startAt ? BigInt(dayAt) : undefined);
    },
    mayBeLow: (lotId) => Promise.resolve(isLow(lotId)),
  };
  const keep = async (isChosen: FacilityChoice) => {
    await keepFacility(caller, { address, isOlder: false, lotIds: pledged, reports }, isChosen);
    if ((await stateOf()) === "Closed") await onClosed?.();
  };
  /** Releases lots and closes the facility, if that is possible. */
  const finish = () => keep(({ name }) => name === "release" || name === "close");

  /** Lots are appraised on payment dates. The end of a cure period needs a fresh value too. */
  const appraiseIfUncured = async () => {
    const breachedAt = await facility.breachedAt(TRIGGERS.indexOf("Ltv"), 0);
    if (breachedAt > 0n && caller.nowAt > breachedAt + terms.covenants.covenantCureSec)
      await chain.send(async () => await valuation.appraise(address, await pledged()));
  };

  const startAuctions = () => keep(({ name }) => name === "auctions");
  const agent = playAgent(stage, scenario, start, { tenants, appraise: appraiseIfUncured, onEnforced: startAuctions });

  const declareBefore = async (untilAt: number) => {
    if (cureAt === undefined || cureAt >= untilAt || (await stateOf()) === "Enforcement") return;
    if (cureAt > chain.nowAt()) await chain.mineAt(cureAt);
    cureAt = undefined;
    await keep(({ name }) => name === "defaults");
    if ((await stateOf()) !== "Enforcement") return;
    await startAuctions();
    bidders.bid(watchedMonth);
  };

  return {
    finish,
    /** Buys the lots whose auctions fall to their bids before `untilAt`. */
    async bid(untilAt: number): Promise<void> {
      await declareBefore(untilAt);
      await bidders.buy(untilAt);
    },
    /** Runs between payment dates, after reports. Lots are bought before `untilAt`, when the next reports come. */
    async watch(month: number, untilAt: number): Promise<void> {
      const isNewMonth = month !== watchedMonth;
      watchedMonth = month;
      const isTrapped = (await stateOf()) === "CashTrap";
      if (isTrapped) await appraiseIfUncured();
      const isTested = isTrapped || lots.some(isLow);
      const isShort = standing?.isShort === true && cureAt === undefined;
      await keep(
        ({ name, kind }) => isNewMonth || (isTested && kind === "covenant") || (isShort && name === "defaults"),
      );
      await declareBefore(untilAt);
      await agent.watch(month);
      const isWindingUp = standing?.seniorAssets === 0n || (await stateOf()) === "Enforcement";
      if (!isWindingUp && !agent.hasIdleLot()) return;
      if (isWindingUp && !isNewMonth) await keep(({ kind }) => kind === "windUp");
      bidders.bid(month);
      await bidders.buy(untilAt);
      await finish();
    },
    /** Runs once a month is invoiced: hands over the lots that lessees bought, and shows how the others worked. */
    async afterMonth(endAt: number): Promise<void> {
      await keep(({ name }) => name === "purchases");
      for (const lotId of await pledged()) {
        for (const dayAt of [endAt - OBSERVED_SEC, endAt]) await reporter.record(dayAt);
        await chain.send(() => valuation.observe(lotId, endAt));
      }
    },
    /** Runs once a payment date has come. Returns whether it can be paid, and then books the facility's money. */
    async preparePayment(): Promise<boolean> {
      const next = await nextPaymentOf(caller.contracts, address, caller.nowAt);
      if (next === undefined || next.awaited !== undefined) return false;
      await keep(({ kind }) => kind === "money");
      return true;
    },
    /** Runs after a payment date, while its appraisal is fresh. */
    async afterPayment(left: Standing): Promise<void> {
      standing = left;
      cureAt = curesAt.shift();
      if (!left.isShort) cureAt = undefined;
      await keep(({ name }) => name === "ltv");
      await agent.noteGround(datesAt.shift() ?? chain.nowAt());
    },
  };
}
