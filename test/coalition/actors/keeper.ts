import { id } from "ethers";
import { HOUR } from "../../contracts/capitalStage.ts";
import { ENFORCEMENT, FUNDING, PERFORMING } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { appraise, pledgedLots } from "../appraising.ts";
import { keepCompute } from "../compute/keeper.ts";
import { FIRST_PAYMENT_AT } from "../deals.ts";
import { demand } from "../demand.ts";
import type { Game } from "../game.ts";
import { ALL_LOTS } from "../lots.ts";
import { bring, checkInvoice, unclaimedOf, watchDate } from "../promises.ts";
import { refused } from "../refusal.ts";
import { DAY, RATED } from "../stage.ts";
import { allowFees, allowJuniorPayments, allowLateness } from "../trusted.ts";
import { sum, type Letting } from "../worth.ts";
import { bidForLots } from "./bidder.ts";
import { keepLoans } from "./loans.ts";
import { startPerforming } from "./sponsor.ts";
import { elapse } from "./watching.ts";

// The honest routine of each day: the index, boards and meters, the tenant's rent, payment dates and loans.

/** The risk officer renews the curve and the ratings this often, because they expire after 300 days. */
const INPUTS_SEC = 180 * DAY;
/** The auditor comes this long after the first swap to a lot whose boards are replaced every day. */
const VISIT_SEC = 7 * DAY;
/** The keeper shows a lot's meters if they move its working share by this much. */
const LEAST_CHANGE = 0.01;

/** Advances to the next day and does all that is due, in the same order as the real keeper. */
export async function keepDay(game: Game): Promise<void> {
  const { stage } = game;
  await elapse(game, stage.today() + DAY + HOUR - stage.clock.now());
  if (stage.clock.now() > game.inputsAt + INPUTS_SEC) {
    game.inputsAt = stage.clock.now();
    await stage.setCurve();
    for (const who of RATED) await stage.rate(game.person(who).address);
  }
  await fixIndex(game);
  await stage.report();
  await keepHardware(game);
  await catchUp(game);
  for (const lotId of ALL_LOTS) await settle(game, lotId);
  await keepCompute(game);
  for (const [deal, { facility }] of stage.deals.entries()) {
    if (stage.clock.now() >= FIRST_PAYMENT_AT && (await facility.state()) === FUNDING)
      await demand("start a facility", () => startPerforming(game, deal), ["Facility_PoolIncomplete"]);
    await distribute(game, deal);
  }
  await appraise(stage).catch(refused);
  await bidForLots(game);
  await keepLoans(game);
}

/** Sends the publishers' quotes for yesterday, which anyone may do. The feed answers, and its price is fixed. */
export async function fixIndex({ stage, books, cents }: Game): Promise<void> {
  await stage.rates?.feed.set(books.hardware.euroCents);
  await stage.rates?.currencies.fix(stage.asset).catch(refused);
  if ((await stage.index.rateWad(id(MODEL), stage.today() - DAY)) > 0n) return;
  if ((await stage.fixYesterday(cents).catch(refused)) !== undefined) books.hardware.cents = cents;
}

async function keepHardware({ books: { hardware }, stage }: Game): Promise<void> {
  for (const lotId of hardware.churned) {
    if (hardware.isSwappedFor(lotId, VISIT_SEC)) await hardware.attest(lotId).catch(refused);
    await hardware.swap(lotId).catch(refused);
  }
  for (const deal of stage.deals.keys())
    for (const lotId of await pledgedLots(stage, deal)) await hardware.observe(lotId, stage.today(), LEAST_CHANGE);
}

/** Settles the finished periods of a lot's lease, and returns their number. The tenant usually pays at once. */
export async function settle(game: Game, lotId: number): Promise<number> {
  const { leases, clock } = game.stage;
  const letting = game.books.lettingOf(lotId);
  if (letting === undefined) return 0;
  const { leaseId, lessee } = letting;
  for (let count = 0; ; ++count) {
    const { settledCount, endCount, endAt, payee } = (await leases.lease(leaseId)).status;
    if (settledCount === endCount) return count;
    const period = await leases.periodAt(leaseId, settledCount);
    if (period.untilAt > clock.now()) return count;
    await game.stage.report();
    for (const timeAt of period) await game.books.hardware.meter(lotId, Number(timeAt));
    const act = () => leases.settle(leaseId, settledCount);
    const settling = lessee === "tenant" ? act() : bring(game, "ownRentAssets", act);
    if ((await settling.catch(refused)) === undefined) return count;
    if (lessee !== "tenant") continue;
    const { assets, dueAt } = await leases.receivable(leaseId, settledCount);
    const invoice = { leaseId, periodIndex: settledCount, payee: BigInt(payee), assets, dueAt: Number(dueAt) };
    if (assets > 0n) game.books.record.unpaid.push(invoice);
    await catchUp(game);
    if (endAt !== period.untilAt) checkInvoice(game, letting, settledCount, period, assets);
  }
}

/** The tenant pays its open invoices, unless it has fallen behind. */
async function catchUp(game: Game): Promise<void> {
  const { tenantPaysAt, unpaid } = game.books.record;
  if (game.stage.clock.now() < tenantPaysAt) return;
  for (const invoice of unpaid.splice(0)) await payAsTenant(game, invoice, invoice.periodIndex);
}

/** The tenant pays an invoice. */
export async function payAsTenant(
  game: Game,
  { leaseId }: Pick<Letting, "leaseId">,
  periodIndex: bigint,
): Promise<void> {
  const leases = game.stage.leases.connect(game.person("tenant"));
  const [assets] = await leases.receivable(leaseId, periodIndex);
  if (assets > 0n) await leases.pay(leaseId, periodIndex, assets);
}

/** Whether a facility has a payment date that has come. */
export async function isDateDue({ stage }: Game, deal: number): Promise<boolean> {
  const { facility } = stage.deals[deal]!;
  const state = await facility.state();
  return state >= PERFORMING && state <= ENFORCEMENT && (await facility.nextPaymentAt()) <= stage.clock.now();
}

/** Runs the payment dates that have come, and returns their number. A date may have to wait. */
export async function distribute(game: Game, deal: number): Promise<number> {
  const { facility } = game.stage.deals[deal]!;
  const juniorAssets = async () => sum((await unclaimedOf(game, deal)).slice(1));
  let count = 0;
  for (; await isDateDue(game, deal); ++count) {
    const isAwaited = (await facility.awaitedUntilAt()) > game.stage.clock.now();
    if (isAwaited && (await facility.distribute.staticCall().catch(refused)) === undefined) break;
    const check = await watchDate(game, deal);
    const run = game.compare(async () => {
      allowFees(game);
      allowLateness(game, game.stage.clock.now() - Number(await facility.nextPaymentAt()));
      const before = await juniorAssets();
      await facility.distribute();
      allowJuniorPayments(game, (await juniorAssets()) - before);
      game.books.record.facilities[deal]!.ownRentAssets = 0n;
      return true;
    });
    if ((await run.catch(refused)) !== true) break;
    await check();
  }
  return count;
}
