import { encodeBytes32String } from "ethers";

import {
  ANYONE,
  FacilityPlayer,
  openStage,
  openWorld,
  OPERATOR,
  SPONSOR,
  type Both,
} from "../differential/facilityPlayer.ts";
import { openLease } from "../differential/lettings.ts";
import { collect } from "../differential/money.ts";
import { create, perform, subscribe } from "../differential/raise.ts";
import { Random } from "../differential/random.ts";
import { PAYEES } from "../differential/deal.ts";
import { drawLimit } from "../../server/model/collateral.ts";
import { amountOf, costOf, periodCountOf, rentOf, type Deal, type DealLease } from "../../server/model/dealFile.ts";
import { isWorthBuying } from "../../server/model/risk/value.ts";
import { calendarOf, facilityTermsOf, later } from "../../server/model/dealTerms.ts";
import * as model from "../../server/model/facility.ts";
import { distribute, type PaymentDate } from "../../server/model/payment.ts";

// Plays a deal whose lessees all pay on time, on a facility's real contracts, until it is repaid. The leases are mocks
// that pay what the deal's leases would, and there is no telemetry, because that is what makes a simulation take
// minutes. The model runs beside the contracts, and every balance is compared.

/** The test's chain begins late in 2026: deals begin years later, with the same leap years. */
const LATER_YEARS = 4;
const [HOUR_SEC, BPS] = [3600, 10_000n];
const LOT_ID = "1";

export interface CalmDate extends PaymentDate {
  readonly state: string;
  readonly hasMissedInterest: boolean;
}

/**
 * Opens a chain for playing deals one after another. Each play returns the deal's dates, and what the seniors are owed
 * after them.
 */
export async function openCalmChain(): Promise<(deal: Deal) => Promise<{ dates: CalmDate[]; owedAssets: bigint }>> {
  const world = await openWorld();
  const stage = await openStage(world);
  const player = new FacilityPlayer(stage, new Random(1), world);
  await stage.keep();

  return async (shipped) => {
    const shifted = (day: string) => `${Number(day.slice(0, 4)) + LATER_YEARS}${day.slice(4)}`;
    const paymentDates = shipped.paymentDates?.map(shifted);
    const deal = { ...shipped, startOn: shifted(shipped.startOn), ...(paymentDates && { paymentDates }) };
    await publishIndices(player, deal);
    player.nowAt = (await stage.latestAt()) + 1n;
    const both = await start(player, deal);
    const dates: CalmDate[] = [];
    const owedAssets = () => model.seniorOwedAssets(both.facility, player.nowAt);
    for (let index = 0; index < periodCountOf(deal) && owedAssets() > 0n; index++)
      dates.push(await payDate(player, both, deal, index));
    await stage.restart();
    return { dates, owedAssets: owedAssets() };
  };
}

/** Each index stays at the deal's assumption. */
async function publishIndices(player: FacilityPlayer, { classes }: Deal): Promise<void> {
  const { ethers, facilities } = player.world;
  const rates = await ethers.getContractAt("ReferenceRates", await facilities.referenceRates());
  for (const { index, assumedBps } of classes.flatMap(({ floating }) => floating ?? [])) {
    const [indexId, rateE7] = [encodeBytes32String(index), BigInt(assumedBps * 1_000)];
    await rates.publish(indexId, rateE7);
    model.publishRate(player, indexId, await player.stage.latestAt(), rateE7);
  }
}

/** Raised in full and drawn on the first day, on one lot that stands for all. */
async function start(player: FacilityPlayer, deal: Deal): Promise<Both> {
  const { fundedAt } = calendarOf(deal);
  const terms = { ...facilityTermsOf(deal, PAYEES), listedLotIds: [LOT_ID] };
  openLease(player, LOT_ID, player.stage.actors[OPERATOR]!, 0n);
  await player.step();
  const both = await create(player, terms, BigInt(fundedAt - HOUR_SEC));
  subscribe(player, both, true);
  await player.step();
  player.nowAt = BigInt(fundedAt);
  player.act(ANYONE, both, "startFunding");
  model.startFunding(both.facility, player.nowAt);
  const costAssets = costOf(deal);
  player.queue(SPONSOR, player.world.pledges, "setLot", [LOT_ID, costAssets, 4, both.address]);
  const assets = drawLimit(both.facility, { lotId: LOT_ID, costAssets, bookAssets: costAssets });
  player.act(SPONSOR, both, "draw", [LOT_ID, assets]);
  model.draw(both.facility, LOT_ID, costAssets, assets);
  await perform(player, both);
  return both;
}

/** The rent of a date's months, and what lessees pay for lots at the end of their leases; then the payment date. */
async function payDate(player: FacilityPlayer, both: Both, deal: Deal, index: number): Promise<CalmDate> {
  const { rent, settings } = player.world;
  const { facility } = both;
  const { startAt } = calendarOf(deal);
  const untilAt = model.cutOffAt(facility);
  const fromAt = index === 0 ? 0n : untilAt - model.paymentAt(facility, index) + model.paymentAt(facility, index - 1);
  player.nowAt = untilAt;
  const pay = (verb: "pay" | "payPrice", assets: bigint) => {
    if (assets === 0n) return;
    player.queue(ANYONE, rent, verb, [settings.asset, both.address, assets]);
    both.waiting.push({ assets, kind: verb === "pay" ? "rent" : "price", dayIndex: model.dayOf(player.nowAt) });
  };
  for (const lease of deal.leases) {
    const lastMonth = lease.startMonth + lease.months - 1;
    for (let month = lease.startMonth; month <= lastMonth; month++) {
      const endAt = later(startAt, month + 1);
      if (endAt <= fromAt || endAt > untilAt) continue;
      pay("pay", invoiceOf(deal, lease, month));
      if (month === lastMonth && isWorthBuying(deal, lease)) pay("payPrice", amountOf(deal, lease.purchase!));
    }
  }
  if (untilAt < model.paymentAt(facility, index)) await player.step();
  player.nowAt = model.paymentAt(facility, index);
  collect(player, both);
  player.act(ANYONE, both, "distribute");
  const date = distribute(facility, player.nowAt);
  await player.step();
  return { ...date, state: facility.state, hasMissedInterest: facility.classes.some(({ missedAt }) => missedAt > 0n) };
}

/** As agreed, or by the hours of the month. */
function invoiceOf(deal: Deal, lease: DealLease, month: number): bigint {
  const { lot, gpuHourRate, startMonth } = lease;
  if (gpuHourRate === undefined) return rentOf(deal, lease, month - startMonth);
  const { startAt } = calendarOf(deal);
  const hours = BigInt((later(startAt, month + 1) - later(startAt, month)) / HOUR_SEC);
  const gpuHours = BigInt(deal.lots[lot]!.gpuCount) * hours * BigInt(deal.operation.allocatedBps);
  return (amountOf(deal, gpuHourRate) * gpuHours) / BPS;
}
