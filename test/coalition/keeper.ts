import type { Game } from "./game.ts";
import { appraise } from "./appraising.ts";
import { keepCompute } from "./compute/keeper.ts";
import { liquidate } from "./liquidating.ts";
import { refused } from "./refusal.ts";
import { DAY, HOLDERS, LOTS, RATED, UNIT } from "./stage.ts";
import { Violation } from "./violation.ts";

// The honest routine of each day: telemetry, the index, the tenant's rent, payment dates and liquidations.

const HOUR = 3_600;
/** The price of a flagged loan's collateral falls for this many hours. */
const MOST_HOURS = 18;
/** What a payment date may take from the classes for the servicer. */
export const MOST_FEES = 12_000n * UNIT;
/** The risk officer renews the curve and the ratings this often, because they expire after 300 days. */
const INPUTS_SEC = 180 * DAY;
/** One day's interest of a facility. */
const DAYS_INTEREST = 400n * UNIT;

/** Advances to the next day and does all that is due, in the same order as the real keeper. */
export async function keepDay(game: Game): Promise<void> {
  const { stage } = game;
  const now = stage.clock.now();
  await game.pass(DAY - (now % DAY) + HOUR);
  await keep(game);
  // Collateral that found no buyer gets cheaper every hour, so keep trying.
  for (let hour = 0; hour < MOST_HOURS && (await liquidate(game)).offeredCount > 0; ++hour) await game.pass(HOUR);
}

/** Does all the keeper's work that is due now. */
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

/** Settles the finished periods of a lot's lease, and returns their number. The honest tenant pays at once. */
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
      // Holders may lose a little interest: principal that a late date repays earns none after its due day, and a month
      // counts as 30 days whatever had accrued.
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
 * Returns a check to run after a payment date. Money that arrived after the due time belongs to a later date: it may be
 * spent on the senior classes, but not on a date that also pays the residual class.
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
