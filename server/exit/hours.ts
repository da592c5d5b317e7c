import { lotsOf } from "../actions/pledged.ts";
import { readBook } from "../protocol/systemEvents.ts";
import { owedOf } from "../model/compute/claims.ts";
import { hoursOf, premiumsOf, rightName, seriesName, type Series } from "../protocol/compute/book.ts";
import { answerOrRefusal, type Contracts } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC, epochEndAt } from "../protocol/units.ts";
import { collect } from "./leases.ts";
import { recordMeter } from "./meters.ts";
import { facilitiesOf, type Choice } from "./places.ts";
import { dateText } from "./reasons.ts";
import { attempt, timeOf, type Exit } from "./steps.ts";

// Takes an account's money out of the compute market. Only events say who holds what there, so this verb reads all
// of them since the deployment.

type Market = NonNullable<Contracts["compute"]>;

/** Settles the account's series, or those of a facility's lots, and takes its refunds, orders, bonds and income. */
export async function leaveMarket(exit: Exit, choice: Choice): Promise<void> {
  const { contracts, provider, deployment, account, amount } = exit;
  const { compute: market } = contracts;
  if (market === undefined) return;
  const [facility] = choice.facility === undefined ? [] : await facilitiesOf(exit, choice);
  const lotIds = facility === undefined ? [] : await lotsOf(exit, facility.address);
  const ownPremiums = (series: Series) =>
    premiumsOf(series).filter(({ seller, buyer }) => seller === account || buyer === account);
  const isOwn = (series: Series) =>
    series.terms.seller === account ||
    series.bids.some(({ buyer }) => buyer === account) ||
    ownPremiums(series).length > 0 ||
    owedOf(series).some(({ holder }) => holder === account);
  for (const series of (await readBook(provider, deployment)).series.values())
    if (facility === undefined ? isOwn(series) : lotIds.includes(series.terms.lotId))
      await catchUp(exit, market, series);
  if (facility !== undefined) return;

  const book = await readBook(provider, deployment);
  for (const series of book.series.values()) {
    const isSeller = series.terms.seller === account;
    await takeRefunds(exit, market, series, isSeller);
    for (const { premiumId, heldAssets, isOver } of ownPremiums(series)) {
      const what = `premium ${premiumId} of ${amount(heldAssets)}`;
      if (isOver) await attempt(exit, `have ${what} paid out`, market.settlePremium.populateTransaction(premiumId));
      else exit.note(`The market holds ${what} until the hours of its resale are settled`);
    }
    if (isSeller) await takeBond(exit, market, series);
  }
  for (const { orderId, buyer, terms, openGpuCount } of book.orders.values()) {
    if (buyer !== account) continue;
    const text = `close order ${orderId}, which returns ${amount(openGpuCount * terms.hourCount * terms.maxPriceAssets)}`;
    await attempt(exit, text, market.closeOrder.populateTransaction(orderId));
  }
  const keptAssets = await market.keptAssets(account);
  if (keptAssets > 0n)
    await attempt(
      exit,
      `collect ${amount(keptAssets)} from the compute market`,
      market.collect.populateTransaction(account),
    );
  await collect(exit, deployment.addresses.asset);
}

/** Ends the auction of a series, and settles its days that have ended. */
async function catchUp(exit: Exit, market: Market, series: Series): Promise<void> {
  const { seriesId, terms, settledUntilAt, endAt } = series;
  const name = `series ${seriesName(seriesId)}`;
  if (series.isAuctionOpen)
    await attempt(exit, `end the auction of ${name}`, market.clear.populateTransaction(seriesId));
  if (settledUntilAt >= endAt) return;
  const nowAt = await timeOf(exit);
  for (
    let dayAt = settledUntilAt - (settledUntilAt % DAY_SEC);
    dayAt < endAt && dayAt + DAY_SEC <= nowAt;
    dayAt += DAY_SEC
  ) {
    const asked = new Set<bigint>();
    for (;;) {
      const refusal = await answerOrRefusal(market.settle.staticCall(seriesId, 1));
      if (!(refusal instanceof Refusal) || refusal.code !== "Telemetry_NotRecorded") break;
      const timeAt = epochEndAt(BigInt(refusal.facts["epoch"]!));
      if (asked.has(timeAt)) break;
      asked.add(timeAt);
      if (!(await recordMeter(exit, terms.lotId, timeAt))) return;
    }
    const text = `settle the day from ${dateText(dayAt)} of ${name}`;
    if (!(await attempt(exit, text, market.settle.populateTransaction(seriesId, 1)))) return;
  }
}

/** A seller has the refunds of all its buyers paid, because they lock its bond. */
async function takeRefunds(exit: Exit, market: Market, series: Series, isSeller: boolean): Promise<void> {
  for (const { holder, rightId, allocationId, refundAssets, isOver } of owedOf(series)) {
    const isOwn = holder === exit.account;
    if (!isOwn && !isSeller) continue;
    const what = allocationId === undefined ? `right ${rightName(rightId)}` : `allocation ${allocationId}`;
    if (isOwn && !isOver)
      exit.note(`The hours of ${what} are not all settled; they end at ${dateText(hoursOf(series, rightId).untilAt)}`);
    if (!isOver || refundAssets === 0n) continue;
    const call =
      allocationId === undefined
        ? market.refundRight.populateTransaction(holder, rightId)
        : market.refundAllocation.populateTransaction(allocationId);
    await attempt(
      exit,
      `have the refund of ${exit.amount(refundAssets)} for ${what} paid to ${isOwn ? "you" : holder}`,
      call,
    );
  }
}

async function takeBond(exit: Exit, market: Market, { seriesId }: Series): Promise<void> {
  const { funds, lockedAssets } = await market.statusOf(seriesId);
  const name = `series ${seriesName(seriesId)}`;
  const freeAssets = funds.bondAssets - lockedAssets;
  if (freeAssets > 0n) {
    const text = `withdraw ${exit.amount(freeAssets)} of the bond of ${name}`;
    await attempt(exit, text, market.withdrawBond.populateTransaction(seriesId, freeAssets, exit.account));
  }
  if (lockedAssets > 0n)
    exit.note(`${exit.amount(lockedAssets)} of the bond of ${name} stay until its hours are settled and refunded`);
}
