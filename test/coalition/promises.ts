import { CLOSED } from "../contracts/facilityWorld.ts";
import { HOUR } from "../contracts/capitalStage.ts";
import { areInvoicesBehind } from "./agent/waiting.ts";
import { placeOf } from "./chain/contracts.ts";
import { hold } from "./compute/rules.ts";
import { DUST, type Game } from "./game.ts";
import { partOf } from "./hardware.ts";
import { refused } from "./refusal.ts";
import { DAY } from "./stage.ts";
import { rentsOf, SLA } from "./terms.ts";
import { money } from "./violation.ts";
import { least, most, sum, type Letting } from "./worth.ts";

// What was promised, beside "nobody's worth falls". Breaking one of these promises costs nothing in the books on that
// day, but takes away a claim or its security.

/** The most that a lease may invoice at once and still be counted exactly. */
const MOST_INVOICED = 2n ** 100n;
/** A lease that was not listed ends this soon after its lot is sold. */
const NOTICE_SEC = 30 * DAY + HOUR;

/** The index of the facility that a lease pays, or -1. The books must be up to date. */
export function dealOf({ books }: Game, { cells }: Letting): number {
  return books.cells.deals.findIndex(({ address }) => address === cells.payee());
}

/** Whether the facility that a lease pays has listed it. The books must be up to date. */
export function isListed(game: Game, letting: Letting): boolean {
  const listed = game.stage.deals[dealOf(game, letting)]?.listed ?? [];
  return listed.some(({ leaseId }) => leaseId === letting.leaseId);
}

/** The money that a facility has and that waits for it. */
async function moneyOf({ stage }: Game, deal: number): Promise<bigint> {
  const { facility } = stage.deals[deal]!;
  return (await facility.cashAssets()) + (await stage.leases.collectableAssets(facility, stage.asset));
}

/** Runs `act`, and records the money that it brings to each facility as capital or as the group's own rent. */
export async function bring<T>(game: Game, kind: "capitalAssets" | "ownRentAssets", act: () => Promise<T>): Promise<T> {
  const before = [await moneyOf(game, 0), await moneyOf(game, 1)];
  const answer = await act();
  for (const [deal, record] of game.books.record.facilities.entries())
    record[kind] += most((await moneyOf(game, deal)) - before[deal]!, 0n);
  return answer;
}

/** What each class of a facility was paid and has not claimed. */
export async function unclaimedOf({ stage }: Game, deal: number): Promise<bigint[]> {
  const { facility, tokens } = stage.deals[deal]!;
  const assets = [];
  for (const token of tokens) assets.push(await facility.unclaimedAssets(token));
  return assets;
}

/**
 * Returns the check to run after a payment date. While a senior class is owed anything, the residual class gets only
 * rent, and only the rent of that date. After that, a loan pays it no income out of sold lots.
 */
export async function watchDate(game: Game, deal: number): Promise<() => Promise<void>> {
  const { leases, asset } = game.stage;
  const { facility, tokens } = game.stage.deals[deal]!;
  const record = game.books.record.facilities[deal]!;
  const dateAt = await facility.nextPaymentAt();
  const [moneyBefore, unclaimed] = [await moneyOf(game, deal), (await unclaimedOf(game, deal)).at(-1)!];
  const operatorAssets = () => facility.claimableAssets(game.person("operator"));
  const [principalAssets, hadAssets] = [await facility.outstandingAssets(tokens.length - 1), await operatorAssets()];
  const takings = await leases.takingsAfter(facility, asset, dateAt);
  return async () => {
    await game.read();
    const residualAssets = (await unclaimedOf(game, deal)).at(-1)! - unclaimed;
    const spentAssets = most(takings[0] + takings[1] - (await facility.cashAssets()), 0n);
    hold(
      spentAssets <= record.spentAssets || residualAssets === 0n,
      "a late payment date paid the residual class what belongs to a later one",
    );
    record.spentAssets = spentAssets;

    const leftAssets = await moneyOf(game, deal);
    const takenAssets = residualAssets - most(moneyBefore - record.capitalAssets, 0n);
    const owedAssets = sum(game.books.cells.deals[deal]!.owed.map((cell) => cell()));
    hold(
      owedAssets === 0n || takenAssets <= DUST,
      `the residual class got ${money(takenAssets)} that was no rent, while the seniors are owed ${money(owedAssets)}`,
    );
    record.soldAssets -= (await operatorAssets()) - hadAssets;
    hold(
      owedAssets > 0n || residualAssets <= principalAssets || record.soldAssets <= DUST,
      `the residual class got income, while the operator's lots have paid ${money(record.soldAssets)} of the debt`,
    );
    // The record is a lower bound, so whatever was paid counts as paid from capital first.
    record.capitalAssets = most(record.capitalAssets - (moneyBefore - leftAssets - residualAssets), 0n);
    record.capitalAssets = least(record.capitalAssets, leftAssets);
    record.schedule.push({ dateAt: Number(dateAt), assets: (await facility.classAt(0)).scheduledAssets });
  };
}

/** A facility starts to perform with the reserve that its subscribers were promised. */
export async function checkReserve({ stage }: Game, deal: number): Promise<void> {
  const { facility, reserveAssets } = stage.deals[deal]!;
  const shortAssets = reserveAssets - (await facility.reserveAssets());
  hold(shortAssets <= 0n, `the sponsor drew ${money(shortAssets)} of the agreed reserve`);
}

/**
 * Returns the check to run after a lease's default: it costs the lessee the rent of the firm months that it cuts off,
 * and the fee of the others. The books must be up to date.
 */
export function watchDefault(game: Game, letting: Letting): () => Promise<void> {
  const { terms, cells } = letting;
  const debtOf = () => cells.owed() - cells.prepaid() - cells.deposit();
  const [endCount, debtAssets] = [cells.endCount(), debtOf()];
  const { exit } = terms;
  return async () => {
    await game.read();
    const firmCount = most(least(exit.minPeriodCount, endCount) - cells.endCount(), 0n);
    const rents = rentsOf(letting, cells.endCount(), endCount);
    const promised = sum(rents.map((assets, i) => (i < firmCount ? assets : least(assets, exit.terminationFeeAssets))));
    const shortAssets = least(promised, MOST_INVOICED) - (debtOf() - debtAssets);
    hold(shortAssets <= DUST, `a lessee's default freed it of ${money(shortAssets)} that it had promised`);
  };
}

/** The tenant owes the whole rent of a month in which its GPUs ran, and gets its credit for one in which they did not. */
export function checkInvoice(
  game: Game,
  letting: Letting,
  index: bigint,
  period: readonly bigint[],
  assets: bigint,
): void {
  const { lotId, terms } = letting;
  const rentAssets = sum(rentsOf(letting, index, index + 1n));
  const availability = game.books.hardware.availability(lotId, Number(period[0]), Number(period[1]));
  const shortAssets = rentAssets - assets;
  hold(shortAssets >= 0n, "the tenant was invoiced more than its rent");
  hold(availability < 1 || shortAssets === 0n, `the tenant was credited ${money(shortAssets)} for GPUs that ran`);
  // Curtailed hours are no downtime, and a month has few of them.
  const isDue = terms.sla.length > 0 && availability < 0.5;
  const creditAssets = partOf(rentAssets, SLA.creditBps / 10_000);
  hold(!isDue || shortAssets >= creditAssets, "the tenant got no credit for GPUs that were down");
}

/**
 * Returns the check to run after a lot is sold. A listed lease stays. Any other must not keep the lot from a buyer who
 * wants it empty, and its rent stays with the facility if its invoices are behind. The books must be up to date.
 */
export async function watchSale(
  game: Game,
  deal: number,
  lotId: number,
  isKept: boolean,
): Promise<() => Promise<void>> {
  const letting = game.books.lettingOf(lotId);
  if (letting === undefined) return () => Promise.resolve();
  const [untilAt, isStaying] = [letting.cells.untilAt(), isKept || isListed(game, letting)];
  const isUnlisted = game.books.isForced(deal) && dealOf(game, letting) === deal && !isListed(game, letting);
  const isBehind = isUnlisted && (await areInvoicesBehind(game.stage, letting.leaseId));
  return async () => {
    await game.read();
    if (isBehind) {
      hold(dealOf(game, letting) === deal, "the buyer of a lot got rent that had waited for its invoice");
      game.note("sale with invoices behind");
    }
    const boundSec = Number(letting.cells.untilAt()) - game.stage.clock.now();
    if (isStaying) {
      hold(letting.cells.untilAt() === untilAt, "a sale ended a lease that was to stay");
      return;
    }
    const rent = money(letting.terms.baseRentAssets);
    hold(
      boundSec <= NOTICE_SEC,
      `a lease that nobody listed keeps a lot from its buyer for ${Math.floor(boundSec / DAY)} days, at ${rent} a month`,
    );
  };
}

/** Every unit that reaches a closed facility is passed on. */
export async function checkClosed({ stage }: Game, deal: number): Promise<void> {
  const { facility } = stage.deals[deal]!;
  if ((await facility.state()) !== CLOSED) return;
  await facility.collect().catch(refused);
  await facility.sync().catch(refused);
  const waitingAssets = await stage.leases.collectableAssets(facility, stage.asset);
  const unbookedAssets = (await stage.asset.balanceOf(placeOf(facility))) - (await facility.ledgerAssets());
  const assets = waitingAssets + unbookedAssets + (await facility.cashAssets());
  hold(assets === 0n, `${money(assets)} of a closed facility belong to nobody`);
}

/**
 * How far the most senior class is behind what its schedule allowed more than 180 days ago, beyond what the facility's
 * money would pay. The seniors must be able to enforce if this is above 0.
 */
export async function arrearsOf(game: Game, deal: number): Promise<bigint> {
  const { schedule } = game.books.record.facilities[deal]!;
  const then = schedule.findLast(({ dateAt }) => dateAt < game.stage.clock.now() - 210 * DAY);
  if (then === undefined) return 0n;
  return (await game.stage.deals[deal]!.facility.outstandingAssets(0)) - then.assets - (await moneyOf(game, deal));
}
