import { ZeroAddress } from "ethers";

import { max, min, minus, sum } from "../../protocol/bigints.ts";
import type { Advance } from "../../schemas/operators.ts";
import type { LotPrice, Price, PriceGap } from "../../schemas/price.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { convertedAssets, rateRayOf } from "../../protocol/currencies.ts";
import { limitOf } from "./advance.ts";
import { PRICINGS } from "../../protocol/lease.ts";
import { stepsIn } from "../../protocol/leasing/rentSteps.ts";
import { E7_A_BPS } from "../dates.ts";
import * as model from "../facility.ts";
import { leaseEndAt } from "../lease.ts";
import { ceilDiv } from "../schedule.ts";
import { termsOf, withDebtTerms, type SettingsJson } from "../settings.ts";
import { forecast, type LockedDeposit } from "./forecast.ts";
import { leaseRents, reletRents, type Letting } from "./rents.ts";

// The price of pledging a lot: puts a facility and its leases into the model as the chain has them, and draws on the lot.

/** What only the events of a facility tell. */
export interface FacilityRecord {
  readonly settings: SettingsJson & { readonly raiseUntilAt: string; readonly advanceBps: string };
  readonly datesAt: readonly bigint[];
  /** The lots that it lists or has drawn on. */
  readonly lotIds: readonly bigint[];
}

export interface PriceQuestion {
  readonly lotId: bigint;
  readonly drawAssets?: bigint | undefined;
  /** The rent of each month for which no lease fixes one. */
  readonly rentAssets?: bigint | undefined;
}

/** A facility at the chain's time `nowAt`, and what it would advance on the lot. */
interface Offer extends FacilityRecord {
  readonly advance: Advance;
  readonly isOlder: boolean;
  readonly nowAt: bigint;
}

/** Obstacles that do not pass while the lot and its lease stay as they are. Beside the others a price is shown. */
const LASTING: readonly Advance["obstacles"][number]["code"][] = [
  "Retired",
  "OtherLien",
  "FundingOver",
  "Full",
  "Bought",
  "RentInOther",
  "NotListed",
  "ListedLeaseEnded",
];

const NO_DEBT_TERMS = { floating: [], reserveBps: 0n, reserveFloorAssets: 0n, cutOffDayCount: 0n };

export async function lotPriceOf(contracts: Contracts, offer: Offer, question: PriceQuestion): Promise<LotPrice> {
  const subject = { lotId: String(question.lotId), facility: offer.advance.facility, asset: offer.advance.asset };
  const found = await priceOf(contracts, offer, question);
  return typeof found === "string" ? { ...subject, gap: found, price: null } : { ...subject, gap: null, price: found };
}

async function priceOf(contracts: Contracts, offer: Offer, question: PriceQuestion): Promise<Price | PriceGap> {
  const { advance, settings, nowAt } = offer;
  const { lotId, rentAssets } = question;
  const isRaising = advance.state === "Raising";
  if (offer.isOlder) return "OlderContracts";
  if (advance.stage === "Pledged") return "Pledged";
  if (advance.ownership === "purchase") return "Purchase";
  const isTooLate = isRaising && nowAt >= BigInt(settings.firstPaymentAt);
  if (isTooLate || advance.obstacles.some(({ code }) => LASTING.includes(code))) return "CannotDraw";
  const lease = await lettingOf(contracts, lotId, advance.asset);
  if (lease?.isFixed !== true && rentAssets === undefined) return "NoFixedRent";

  const otherIds = [...new Set(offer.lotIds)].filter((one) => one !== lotId);
  const facility = await fundedFacility(contracts, offer);
  const gap = await drawAll(contracts, facility, advance, otherIds, question);
  if (gap !== undefined) return gap;
  model.startPerforming(facility, nowAt);

  const onChain = contracts.facility(advance.facility);
  const [others, { operator }, residualToken, collectedAssets, principalAssets, waiting] = await Promise.all([
    Promise.all(otherIds.map((one) => lettingOf(contracts, one, advance.asset))),
    contracts.registry.lot(lotId),
    onChain.classToken(facility.classes.length - 1),
    onChain.collectionsAssets(),
    onChain.principalAssets(),
    contracts.leases.collectableOf(advance.facility, advance.asset),
  ]);
  const letUntilAt = lease === undefined ? nowAt : max(nowAt, leaseEndAt(lease));
  const pledge = {
    lotId: String(lotId),
    operator,
    nowAt,
    letUntilAt,
    leaseRents: lease === undefined ? [] : leaseRents(lease, nowAt, rentAssets),
    reletRents: rentAssets === undefined ? [] : reletRents(letUntilAt, rentAssets),
    otherRents: [
      { belongsAt: nowAt, paidAt: nowAt, assets: collectedAssets - principalAssets + waiting.rentAssets },
      ...others.flatMap((one) => (one === undefined ? [] : leaseRents(one, nowAt))),
    ],
    // Only the borrower can fill the residual class of a loan.
    heldShares:
      isRaising && advance.borrower === operator
        ? facility.terms.classes.at(-1)!.targetAssets
        : await contracts.classToken(residualToken).balanceOf(operator),
    deposit: await lockedDepositOf(contracts, lotId, rateRayOf(contracts, advance.asset)),
  };
  const expected = forecast(facility, pledge);
  const coupons = facility.terms.classes.slice(0, -1).map((terms, index) => ({
    name: settings.classes[index]!.name,
    couponBps: Number(ceilDiv(model.couponE7(facility, terms, 1), E7_A_BPS)),
    isFloating: terms.floating !== undefined,
  }));
  return {
    drawnAt: String(nowAt),
    ...asTexts(expected.amounts),
    ...outcomeOf(expected),
    atCap: facility.rates.size === 0 ? null : outcomeOf(forecast(atCaps(facility, nowAt), pledge)),
    coupons,
    isRaising,
    lotCount: otherIds.length + 1,
    rentlessLotCount: others.filter((one) => one?.isFixed !== true).length,
    assumedRentAssets: rentAssets?.toString() ?? null,
    totals: asTexts(expected.totals),
    dates: expected.dates.map(asTexts),
    depositAssets: String(pledge.deposit.assets),
  };
}

/** The deposit is held in dollars, so `rate` converts it to the facility's token. */
export async function lockedDepositOf(
  { bonds }: Contracts,
  lotId: bigint,
  rate: Promise<bigint>,
): Promise<LockedDeposit> {
  const [assets, noticeSec, rateRay] = await Promise.all([bonds.requiredLotAssets(lotId), bonds.unbondingSec(), rate]);
  return { assets: convertedAssets(assets, rateRay), noticeSec };
}

/** The facility at the start of its funding. One that still raises reaches its targets now. */
export async function fundedFacility(
  contracts: Contracts,
  {
    advance,
    settings,
    datesAt,
    nowAt,
  }: Pick<FacilityRecord, "datesAt"> & {
    settings: SettingsJson;
    advance: Pick<Advance, "facility" | "state">;
    nowAt: bigint;
  },
) {
  const onChain = contracts.facility(advance.facility);
  const isRaising = advance.state === "Raising";
  const debt = await answerOr(onChain.debtTerms(), NO_DEBT_TERMS);
  const { reserveBps, reserveFloorAssets, cutOffDayCount } = debt;
  const terms = withDebtTerms(termsOf(settings), {
    floating: [...debt.floating].map(({ indexId, floorBps, capBps }) => ({
      indexId,
      ...asTexts({ floorBps, capBps }),
    })),
    ...asTexts({ reserveBps, reserveFloorAssets, cutOffDayCount }),
  });
  const facility = model.openFacility({ ...terms, datesAt });
  model.startFunding(facility, isRaising ? nowAt : await onChain.periodStartAt());
  for (const [index, { targetAssets, floating }] of terms.classes.entries()) {
    const assets = isRaising ? targetAssets : await onChain.outstandingAssets(index);
    if (assets > 0n) model.subscribe(facility, index, ZeroAddress, assets);
    if (floating === undefined || facility.rates.has(floating.indexId)) continue;
    for (const timeAt of [facility.fundedAt, nowAt + 1n]) {
      const { publishedAt, rateE7 } = await contracts.referenceRates!.rateBefore(floating.indexId, timeAt);
      model.publishRate(facility, floating.indexId, publishedAt, rateE7);
    }
  }
  return facility;
}

/** Repeats the draws so far. The lot and the listed lots that are missing share the rest, by their limits. */
async function drawAll(
  contracts: Contracts,
  facility: model.Facility,
  advance: Advance,
  otherIds: readonly bigint[],
  { lotId, drawAssets }: PriceQuestion,
): Promise<PriceGap | undefined> {
  const lender = { address: advance.facility, advanceBps: BigInt(advance.advanceBps), isOlder: false };
  const draw = (id: bigint, assets: bigint) => model.draw(facility, String(id), 0n, assets); // no date reads a cost
  const limits = await Promise.all(
    otherIds.map(async (id) => {
      const drawnAssets = await contracts.facility(lender.address).drawnAssets(id);
      draw(id, drawnAssets);
      return drawnAssets > 0n ? 0n : (await limitOf(contracts, lender, id)).limitAssets;
    }),
  );
  const shareOf = (limit: bigint, free: bigint, all: bigint) => (all <= free ? limit : (limit * free) / all);
  const freeAssets = minus(facility.escrowAssets, facility.terms.initialReserveAssets);
  const limitAssets = BigInt(advance.limitAssets);
  const assets = drawAssets ?? shareOf(limitAssets, freeAssets, limitAssets + sum(limits));
  if (assets === 0n) return "CannotDraw";
  if (assets > min(limitAssets, freeAssets)) return "OverLimit";
  draw(lotId, assets);
  otherIds.forEach((id, at) => draw(id, shareOf(limits[at]!, freeAssets - assets, sum(limits))));
  return undefined;
}

/** A lot's lease, if it will pay more rent in this token. */
export async function lettingOf({ leases }: Contracts, lotId: bigint, asset: string): Promise<Letting | undefined> {
  const leaseId = await leases.leaseOf(lotId);
  if (leaseId === 0n) return undefined;
  const [{ terms, status }, stepBits] = await Promise.all([
    leases.lease(leaseId),
    answerOr(leases.stepBitsOf(leaseId), 0n),
  ]);
  if (status.isInDefault || terms.asset !== asset) return undefined;
  const { startAt, baseRentAssets, exit } = terms;
  const { noticeSec, terminationFeeAssets, purchaseAssets, renewalRentBps } = exit;
  const counts = { minPeriodCount: Number(exit.minPeriodCount), renewalPeriodCount: Number(exit.renewalPeriodCount) };
  return {
    terms: {
      startAt,
      periodCount: Number(terms.periodCount),
      baseRentAssets,
      steps: stepsIn(stepBits),
      exit: { noticeSec, terminationFeeAssets, purchaseAssets, renewalRentBps, ...counts },
    },
    periodCount: Number(status.endCount),
    endAt: status.endAt === 0n ? undefined : status.endAt,
    isFixed: PRICINGS[Number(terms.pricing)] === "TakeOrPay",
    settledCount: Number(status.settledCount),
    escrowAssets: minus(status.prepaidAssets, status.owedAssets),
    dueSec: terms.payment.dueSec,
  };
}

/** A copy in which each index is 100 % from now on, which is above every cap. */
function atCaps(facility: model.Facility, nowAt: bigint): model.Facility {
  const copy = model.cloneFacility(facility);
  for (const indexId of facility.rates.keys()) model.publishRate(copy, indexId, nowAt, 10_000n * E7_A_BPS);
  return copy;
}

function outcomeOf({ totalCostAssets, rateBps, freeAt, defaultAt, allInRateBps }: ReturnType<typeof forecast>) {
  return {
    totalCostAssets: String(totalCostAssets),
    rateBps,
    freeAt: freeAt?.toString() ?? null,
    defaultAt: defaultAt?.toString() ?? null,
    allInRateBps,
  };
}

function asTexts<Name extends string>(figures: Record<Name, bigint>): Record<Name, string> {
  return Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, String(value)])) as Record<
    Name,
    string
  >;
}
