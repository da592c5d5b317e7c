import type { Game } from "./game.ts";
import { appraise } from "./appraising.ts";
import { keepCompute } from "./compute/keeper.ts";
import { liquidate } from "./liquidating.ts";
import { refused } from "./refusal.ts";
import { DAY, HOLDERS, LOTS, RATED, UNIT } from "./stage.ts";
import { Violation } from "./violation.ts";

// The honest keeper with whom it works: telemetry, the index, the tenant who pays, and who liquidates.

const HOUR = 3_600;
/** For so long the price of a loan's collateral falls. */
const MOST_HOURS = 18;
/** What a payment date may take from the classes for the servicer. */
export const MOST_FEES = 12_000n * UNIT;
/** The risk officer looks at curve and rating so often: they expire after 300 days. */
const INPUTS_SEC = 180 * DAY;
/** A day's interest of a facility. */
const DAYS_INTEREST = 400n * UNIT;

/** A day's work: what is due is done, in the order in which the project's own keeper does it. */
export async function keepDay(game: Game): Promise<void> {
  const { stage } = game;
  const now = stage.clock.now();
  await game.pass(DAY - (now % DAY) + HOUR);
  await keep(game);
  // What nobody buys yet costs less every hour.
  for (let hour = 0; hour < MOST_HOURS && (await liquidate(game)).offeredCount > 0; ++hour) await game.pass(HOUR);
}

/** All that can be done now. */
export async function keep(game: Game): Promise<void> {
  const { stage } = game;
  if (stage.clock.now() > game.inputsAt + INPUTS_SEC) {
    game.inputsAt = stage.clock.now();
    await stage.setCurve(game.inputsAt);
    for (const who of RATED) await stage.rate(game.person(who).address);
  }
  await stage.fixYesterday(game.cents).catch(refused);
  await stage.report();
  for (const lotId of LOTS) await settle(game, lotId);
  await keepCompute(game);
  for (const deal of stage.deals.keys()) await distribute(game, deal);
  await appraise(stage).catch(refused);
  await liquidate(game);
}

/** Settles what is over of a lot's lease; the tenant pays its invoice at once. */
export async function settle(game: Game, lotId: number): Promise<number> {
  const { leases } = game.stage;
  const leaseId = await leases.leaseOf(lotId);
  if (leaseId === 0n) return 0;
  const isTenants = (await leases.lesseeOf(leaseId)) === game.person("tenant").address;
  let count = 0;
  for (;;) {
    const { settledCount, endCount } = (await leases.lease(leaseId)).status;
    if (settledCount === endCount) return count;
    const { untilAt } = await leases.periodAt(leaseId, settledCount);
    if (untilAt > game.stage.clock.now()) return count;
    if ((await leases.settle(leaseId, settledCount).catch(refused)) === undefined) return count;
    ++count;
    if (!isTenants) continue;
    const [assets] = await leases.receivable(leaseId, settledCount);
    if (assets > 0n) await leases.connect(game.person("tenant")).pay(leaseId, settledCount, assets);
  }
}

/** Runs the payment dates that have come; a date may have to wait. */
export async function distribute(game: Game, deal: number): Promise<number> {
  const { facility } = game.stage.deals[deal]!;
  let count = 0;
  for (;;) {
    const state = Number(await facility.state());
    const lateSec = game.stage.clock.now() - Number(await facility.nextPaymentAt());
    if (state < 2 || state > 5 || lateSec < 0) return count;
    const checkLater = await laterMoney(game, deal);
    const isDone = await game.compare(async () => {
      // What a late date repays bears no interest from its day on; and a month has 30 days, whatever had accrued.
      const interest = DAYS_INTEREST * BigInt(1 + Math.ceil(lateSec / DAY));
      for (const who of HOLDERS) game.mayLose(who, interest + MOST_FEES);
      return facility.distribute().then(() => true, refused);
    });
    if (isDone === true) await checkLater();
    if (isDone !== true) return count;
    ++count;
  }
}

/**
 * What came after a payment date's day stays for its own date where the residual class is paid on this one. Where it is
 * not, some of it may have paid the seniors: that is not there any more.
 */
async function laterMoney({ stage, spentAssets }: Game, deal: number): Promise<() => Promise<void>> {
  const { facility, tokens } = stage.deals[deal]!;
  const residual = tokens.at(-1)!;
  const dueAt = await facility.nextPaymentAt();
  const paid = await facility.unclaimedAssets(residual);
  const takings = await stage.leases.takingsAfter(facility, stage.asset, dueAt);
  const spentBefore = spentAssets.get(deal) ?? 0n;
  return async () => {
    const spent = takings[0] + takings[1] - (await facility.cashAssets());
    if (spent > spentBefore && (await facility.unclaimedAssets(residual)) > paid)
      throw new Violation("a late payment date paid the residual class what belongs to a later one");
    spentAssets.set(deal, spent > 0n ? spent : 0n);
  };
}
