import { toUtf8String } from "ethers";

import { Failure } from "../../base/failure.ts";
import { ceilDiv } from "../../model/schedule.ts";
import { max } from "../../model/waterfall.ts";
import { claimsOf, hoursOf, seriesName, type SeriesTerms } from "../../protocol/compute/book.ts";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { MAINTENANCE_REASONS } from "../../protocol/leasing/maintenance.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { BPS, DAY_SEC, HOUR_SEC, formatAssets } from "../../protocol/units.ts";
import { callOf } from "./calls.ts";
import { headOf, seriesNamed, type AccountContext } from "./context.ts";
import { assetsIn, priceIn, spanOf, type SpanOptions, type When } from "./input.ts";
import type { Plan } from "./running.ts";

// The verbs with which the operator of a lot sells its hours.

export interface OfferOptions {
  readonly lot: bigint;
  readonly from: When;
  readonly days: bigint;
  readonly gpus?: bigint;
  readonly firstDevice: bigint;
  readonly evidence?: bigint;
  readonly interconnect: bigint;
  readonly price: string;
  readonly floor?: string;
  readonly cap?: string;
  readonly powerPrice?: bigint[];
  readonly target: bigint;
  readonly step: bigint;
  readonly availability: bigint;
  readonly flexibility: bigint;
  readonly refundCap: bigint;
  readonly penalty: bigint;
  readonly notice: bigint;
  readonly maintenanceWindows: bigint;
  readonly maintenanceLength: bigint;
  readonly auctionGpus?: bigint;
  readonly auctionCloses?: When;
  readonly bond?: string;
}

interface SeriesOptions {
  readonly series: string;
}

export async function offer(context: AccountContext, options: OfferOptions): Promise<Plan> {
  const terms = await termsOf(context, options);
  const { fromAt, untilAt, gpuCount, service, pricing, forward } = terms;
  const minAssets =
    options.floor === undefined ? ceilDiv(pricing.startAssets, 2n) : priceIn("--floor", options.floor, context.asset);
  const floor = { minAssets, centsPerMWh: options.powerPrice ?? Array<bigint>(24).fill(0n) };
  // An open auction counts at the cap. By default the bond also covers all other hours at the start price.
  const bondFor = (hourAssets: bigint) =>
    ceilDiv(hourAssets * ((untilAt - fromAt) / HOUR_SEC) * (service.refundCapBps - BPS + service.penaltyBps), BPS);
  const auctionAssets = forward.gpuCount * pricing.capAssets;
  const bondAssets =
    options.bond === undefined
      ? bondFor(auctionAssets + max(gpuCount - forward.gpuCount, 0n) * pricing.startAssets)
      : assetsIn("--bond", options.bond, context.asset);
  // The market checks this after it has taken the bond, so a trial without an allowance would not find it.
  const neededAssets = bondFor(auctionAssets);
  if (bondAssets < neededAssets) throw new Refusal("Compute_BondShort", { bondAssets, neededAssets });
  const seriesId = await context.market.seriesIdOf(terms);
  return {
    preview: {
      lotId: terms.lotId,
      model: context.models.get(terms.modelId),
      country: toUtf8String(terms.country),
      evidenceClass: terms.minEvidenceClass,
      interconnect: INTERCONNECTS[Number(terms.interconnect)],
      firstDevice: terms.firstDeviceIndex,
      gpuCount,
      fromAt,
      untilAt,
      startPriceAssets: pricing.startAssets,
      floorAssets: minAssets,
      capAssets: pricing.capAssets,
      targetBps: pricing.targetBps,
      stepBps: pricing.stepBps,
      ...service,
      auctionGpuCount: forward.gpuCount,
      auctionClosesAt: forward.gpuCount === 0n ? null : forward.closesAt,
      bondAssets,
    },
    calls: [await callOf(context.market.issue.populateTransaction(terms, floor, bondAssets))],
    paying: { assets: bondAssets },
    resultOf: () => ({ series: seriesName(seriesId), seriesId }),
  };
}

async function termsOf(context: AccountContext, options: OfferOptions): Promise<SeriesTerms> {
  const { lot: lotId, firstDevice: firstDeviceIndex, auctionGpus = 0n } = options;
  const { registry } = context.contracts;
  const fromAt = options.from(context.nowAt);
  if (fromAt % DAY_SEC !== 0n)
    throw new Failure(
      "Config_NoDay",
      "a series begins at midnight UTC; give --from a day, such as today or 2027-01-04",
    );
  if (auctionGpus === 0n && options.auctionCloses !== undefined)
    throw new Failure("Config_NoAuction", "--auction-closes needs --auction-gpus");
  const lot = await registry.lot(lotId);
  const startAssets = priceIn("--price", options.price, context.asset);
  return {
    lotId,
    seller: context.account,
    firstDeviceIndex,
    gpuCount: options.gpus ?? BigInt(Math.min(Number(max(lot.gpuCount - firstDeviceIndex, 0n)), 0xffff)),
    fromAt,
    untilAt: fromAt + options.days * DAY_SEC,
    country: await registry.country(lotId),
    minEvidenceClass: options.evidence ?? max(await registry.evidenceClass(lotId), 1n),
    interconnect: options.interconnect,
    modelId: lot.modelId,
    asset: context.deployment.addresses.asset,
    service: {
      availabilityBps: options.availability,
      flexibilityBps: options.flexibility,
      refundCapBps: options.refundCap,
      penaltyBps: options.penalty,
      noticeSec: options.notice,
      maintenanceCount: options.maintenanceWindows,
      maintenanceSec: options.maintenanceLength,
    },
    pricing: {
      startAssets,
      capAssets: priceIn(
        "--cap",
        options.cap ?? formatAssets(2n * startAssets, context.asset.decimalCount),
        context.asset,
      ),
      targetBps: options.target,
      stepBps: options.step,
    },
    forward: {
      gpuCount: auctionGpus,
      closesAt: auctionGpus === 0n ? 0n : (options.auctionCloses?.(context.nowAt) ?? fromAt - DAY_SEC),
    },
  };
}

export async function floor(
  context: AccountContext,
  options: SeriesOptions & { readonly price?: string; readonly powerPrice?: bigint[] },
): Promise<Plan> {
  if (options.price === undefined && options.powerPrice === undefined)
    throw new Failure("Config_NoFloor", "say what to change with --price, --power-price or both");
  const series = seriesNamed(context, options.series);
  const minAssets =
    options.price === undefined ? series.floor.minAssets : priceIn("--price", options.price, context.asset);
  const centsPerMWh = options.powerPrice ?? [...series.floor.centsPerMWh];
  const powerPrices = centsPerMWh.map((cents) => formatAssets(cents, 2));
  return {
    preview: {
      ...headOf(context, series),
      oldFloorAssets: series.floor.minAssets,
      floorAssets: minAssets,
      powerPrices,
    },
    calls: [await callOf(context.market.setFloor.populateTransaction(series.seriesId, { minAssets, centsPerMWh }))],
  };
}

export async function bond(
  context: AccountContext,
  options: SeriesOptions & { readonly add?: string; readonly withdraw?: string },
): Promise<Plan> {
  const { add, withdraw } = options;
  if ((add === undefined) === (withdraw === undefined))
    throw new Failure("Config_NoAmount", "say what to do with either --add or --withdraw");
  const series = seriesNamed(context, options.series);
  const { seriesId } = series;
  const { funds, lockedAssets } = await context.market.statusOf(seriesId);
  const head = { ...headOf(context, series), lockedAssets };
  if (add !== undefined) {
    const paidAssets = assetsIn("--add", add, context.asset);
    return {
      preview: { ...head, paidAssets, bondAssets: funds.bondAssets + paidAssets },
      calls: [await callOf(context.market.postBond.populateTransaction(seriesId, paidAssets))],
      paying: { assets: paidAssets },
    };
  }
  const freeAssets = max(funds.bondAssets - lockedAssets, 0n);
  const gotAssets = withdraw === "all" ? freeAssets : assetsIn("--withdraw", withdraw!, context.asset);
  if (gotAssets === 0n || gotAssets > freeAssets) {
    const free = `${formatAssets(freeAssets, context.asset.decimalCount)} ${context.asset.symbol}`;
    throw new Failure(
      "Compute_BondShort",
      `${free} of the bond are free; the rest stays until its hours are settled and refunded`,
    );
  }
  return {
    preview: { ...head, gotAssets, bondAssets: funds.bondAssets - gotAssets },
    calls: [await callOf(context.market.withdrawBond.populateTransaction(seriesId, gotAssets, context.account))],
  };
}

export async function maintenance(
  context: AccountContext,
  options: SeriesOptions & SpanOptions & { readonly reason: bigint },
): Promise<Plan> {
  const series = seriesNamed(context, options.series);
  const { fromAt, untilAt } = spanOf(options, context.nowAt);
  const reason = MAINTENANCE_REASONS[Number(options.reason)];
  const leftWindowCount = series.terms.service.maintenanceCount - BigInt(series.maintenance.length) - 1n;
  return {
    preview: { ...headOf(context, series), fromAt, untilAt, reason, leftWindowCount },
    calls: [
      await callOf(context.market.announce.populateTransaction(series.seriesId, fromAt, untilAt, options.reason)),
    ],
  };
}

export async function reclaim(
  context: AccountContext,
  options: SeriesOptions & { readonly from: When },
): Promise<Plan> {
  const series = seriesNamed(context, options.series);
  const endAt = options.from(context.nowAt);
  let [soldGpuHourCount, refundAssets] = [0n, 0n];
  for (const { rightId, gpuCount } of claimsOf(series)) {
    const { fromAt, untilAt, priceAssets } = hoursOf(series, rightId);
    const lastAt = untilAt < series.endAt ? untilAt : series.endAt;
    const units = (gpuCount * max(lastAt - max(fromAt, endAt), 0n)) / HOUR_SEC;
    soldGpuHourCount += units;
    refundAssets += units * priceAssets;
  }
  // The bond pays what last week's index is above the price, up to the cap.
  const mostFromBondAssets = (refundAssets * (series.terms.service.refundCapBps - BPS)) / BPS;
  return {
    preview: { ...headOf(context, series), endAt, soldGpuHourCount, refundAssets, mostFromBondAssets },
    calls: [await callOf(context.market.reclaim.populateTransaction(series.seriesId, endAt))],
  };
}
