import { MaxUint256, ZeroAddress } from "ethers";

import type { Advance } from "../../schemas/operators.ts";
import { begun } from "../../protocol/begun.ts";
import { addMonths } from "../../protocol/calendar.ts";
import { answerOr, answerOrRefusal, type Contracts } from "../../protocol/contracts.ts";
import { convertedAssets } from "../../protocol/currencies.ts";
import { FACILITY_STATES, PAYING_STATES } from "../../protocol/deal.ts";
import { ownershipOf } from "../../protocol/financing/ownershipOf.ts";
import { PRICINGS } from "../../protocol/lease.ts";
import { steppedRent, stepsIn, type AnyRentStep } from "../../protocol/leasing/rentSteps.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { NoRoom } from "../../protocol/telemetry/lotList.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import { BPS, DAY_SEC, RAY } from "../../protocol/units.ts";
import { debtObstacles, siteObstacles } from "./covenants.ts";

// Computes what a facility would advance on a lot. `Facility.draw` stops at the first obstacle, and answers only its
// sponsor after an offer. This lists all obstacles, for anybody, before the lot is offered
// (contracts/facility/Raise.sol).

/** The settings of a facility that only the event of its creation has. */
export interface Lender {
  readonly address: string;
  readonly name: string;
  readonly sponsor: string;
  readonly asset: string;
  readonly advanceBps: bigint;
  readonly minEvidenceClass: bigint;
  readonly initialReserveAssets: bigint;
  readonly countries: readonly string[];
}

type Obstacle = Advance["obstacles"][number];
type Terms = Awaited<ReturnType<Contracts["leases"]["lease"]>>["terms"];

const MAX_LOT_COUNT = 100n;
const ISSUED_SEC = 31n * DAY_SEC;
const YEAR_HOURS = 8760n;
const DELIVERED_BPS = 9900n;
/** A lot counts at its cost while it keeps this part of the book value that the subscribers accepted. */
const KEPT_BPS = 9000n;
/** A book value falls every second. This part of the cost leaves a draw about two hours to be mined. */
const BOOK_MARGIN_BPS = 1n;
/** A facility that knows no currencies takes its token for a dollar. */
const PAR_RATE = { rateRay: RAY, freshUntilAt: MaxUint256 };

/** The errors of `Facility.requireLetting`. Each has the lot, what its lease has, and what the facility demands. */
const LETTING_OBSTACLES: Readonly<Record<string, Obstacle["code"]>> = {
  Facility_RentTooLow: "RentTooLow",
  Facility_OptionTooLow: "OptionTooLow",
  Facility_LeaseTooLong: "LeaseTooLong",
  Facility_UnpaidTooLong: "UnpaidTooLong",
};

/**
 * Asks the contracts what a facility would advance on a lot, and what is in the way at the chain's time `nowAt`. The
 * covenants are tested only with `meterOf`, which gives the lot's newest meter. For a lot without one, `noRoomOf`
 * replaces a search of the chain's events.
 */
export async function advanceOf(
  contracts: Contracts,
  lender: Lender & { readonly isOlder: boolean },
  lotId: bigint,
  nowAt: bigint,
  meterOf?: () => Promise<Meter | null>,
  noRoomOf?: () => Promise<NoRoom | undefined>,
): Promise<Advance> {
  const { registry, facilities, leases } = contracts;
  const { address, advanceBps, minEvidenceClass } = lender;
  const facility = contracts.facility(address);
  const limit = begun(limitOf(contracts, lender, lotId));
  const [
    [lot, evidenceClass, isFrozen, isRetired, holder, offeredTo, leaseId],
    [stateIndex, escrowAssets, drawnAssets, lotCount, isPaused, steppedCount, ownership],
  ] = await Promise.all([
    Promise.all([
      registry.lot(lotId),
      registry.evidenceClass(lotId),
      registry.isFrozen(lotId),
      registry.isRetired(lotId),
      registry.lienHolder(lotId),
      registry.lienOfferedTo(lotId),
      leases.leaseOf(lotId),
    ]),
    Promise.all([
      facility.state(),
      facility.escrowAssets(),
      facility.drawnAssets(lotId),
      facility.lotCount(),
      answerOr(facilities.isPaused(), false),
      answerOr(facility.steppedCount(), 0n),
      ownershipOf(facility),
    ]),
  ]);
  const state = FACILITY_STATES[Number(stateIndex)]!;
  const isPledged = holder === address;
  const isTested = meterOf !== undefined && !isPledged && (state === "Raising" || state === "Funding");
  const tested = isTested && begun(Promise.all([meterOf(), lender.isOlder ? undefined : facility.covenants()]));
  const [{ costAssets, bookAssets, limitAssets, isListing, freshUntilAt }, steps, isIssued] = await Promise.all([
    limit,
    answerOr(leases.stepBitsOf(leaseId), 0n).then(stepsIn),
    !isPledged && isIssuedAfter(contracts, lotId, nowAt + ISSUED_SEC),
  ]);
  const keptAssets = lender.isOlder ? 0n : lender.initialReserveAssets;
  const freeAssets = escrowAssets > keptAssets ? escrowAssets - keptAssets : 0n;
  const openAssets = limitAssets > drawnAssets ? limitAssets - drawnAssets : 0n;
  // While a facility raises, its escrow still grows.
  const advanceAssets = state === "Raising" || openAssets < freeAssets ? openAssets : freeAssets;
  // A lot with steps counts as three.
  const placeCount = lotCount + 2n * steppedCount + (steps.length > 0 ? 3n : 1n);
  const obstacles: Obstacle[] = [
    isRetired && obstacle("Retired"),
    isFrozen && obstacle("Frozen"),
    holder !== ZeroAddress && !isPledged && obstacle("OtherLien"),
    state === "Raising" && obstacle("StillRaising"),
    state !== "Raising" && state !== "Funding" && obstacle("FundingOver"),
    isPaused && obstacle("Paused"),
    nowAt > freshUntilAt && obstacle("StaleRate", freshUntilAt),
    state === "Funding" && freeAssets === 0n && obstacle("NoMoney"),
    !isPledged && placeCount > MAX_LOT_COUNT && obstacle("Full", lotCount, MAX_LOT_COUNT),
    evidenceClass < minEvidenceClass && obstacle("WeakEvidence", evidenceClass, minEvidenceClass),
    openAssets === 0n && obstacle("AllDrawn", drawnAssets, limitAssets),
    isIssued && obstacle("HoursIssued"),
  ].filter((one) => one !== false);
  const others = await Promise.all([
    lender.isOlder ? [] : bondObstacles(contracts, address, lotId),
    isListing ? listingObstacles(contracts, address, lotId) : [],
    leaseId === 0n ? [] : leaseObstacles(contracts, lender, leaseId, steps, lot),
  ]);
  obstacles.push(...others.flat());
  const covenantObstacles: Advance["covenantObstacles"] = [];
  if (tested !== false) {
    const [meter, covenants] = await tested;
    const minCoverageBps = covenants?.minCoverageBps ?? 0n;
    covenantObstacles.push(...(await siteObstacles(contracts, lotId, meter, { ...lender, minCoverageBps }, noRoomOf)));
    if (!lender.isOlder && !isListing) {
      const terms = leaseId === 0n ? undefined : (await leases.lease(leaseId)).terms;
      const yearRentAssets = terms?.asset === lender.asset ? lettingOf(terms, steps, lot.gpuCount).yearRentAssets : 0n;
      const drawn = { lotId, drawAssets: advanceAssets, yearRentAssets };
      covenantObstacles.push(...(await debtObstacles(contracts, address, drawn, nowAt)));
    }
  }
  return {
    facility: address,
    name: lender.name,
    state,
    sponsor: lender.sponsor,
    ...ownership,
    asset: lender.asset,
    stage: isPledged ? "Pledged" : offeredTo === address ? "Offered" : "Open",
    costAssets: String(costAssets),
    advanceBps: Number(advanceBps),
    limitAssets: String(limitAssets),
    bookAssets: bookAssets?.toString() ?? null,
    drawnAssets: String(drawnAssets),
    escrowAssets: String(escrowAssets),
    keptAssets: String(keptAssets),
    advanceAssets: String(advanceAssets),
    minEvidenceClass: Number(minEvidenceClass),
    obstacles,
    covenantObstacles,
    allowedCountries: [...lender.countries],
    releaseObstacles: isPledged ? await releaseObstacles(contracts, address, state, { lotId, leaseId }) : [],
  };
}

export function obstacle<const Code extends string>(code: Code, found?: bigint | string, needed?: bigint | string) {
  return { code, found: found?.toString() ?? null, needed: needed?.toString() ?? null };
}

/** The most that may be drawn on a lot, in the facility's token. `bookAssets` is there if it is that limit. */
export async function limitOf(
  contracts: Contracts,
  { address, advanceBps, isOlder }: Pick<Lender, "address" | "advanceBps"> & { readonly isOlder: boolean },
  lotId: bigint,
) {
  const facility = contracts.facility(address);
  const [lot, { rateRay, freshUntilAt }] = await Promise.all([
    contracts.registry.lot(lotId),
    answerOr(facility.exchangeRate(), PAR_RATE),
  ]);
  const costAssets = convertedAssets(lot.costAssets, rateRay);
  const byCost = { costAssets, freshUntilAt, limitAssets: (costAssets * advanceBps) / BPS, bookAssets: undefined };
  // Older facilities list nothing, and limit a draw only by the lot's cost and their escrow.
  if (isOlder) return { ...byCost, isListing: false };
  const [listedCount, listedBps, valuedAssets, workingBps] = await Promise.all([
    facility.listedCount(),
    facility.listedBookBps(lotId),
    contracts.valuation.bookAssets(lotId),
    contracts.valuation.workingShareBps(lotId),
  ]);
  const isListing = listedCount > 0n;
  const acceptedBps = isListing ? listedBps : BPS;
  const dollarAssets = valuedAssets - (lot.costAssets * BOOK_MARGIN_BPS) / BPS;
  const bookAssets = dollarAssets > 0n ? (convertedAssets(dollarAssets, rateRay) * workingBps) / BPS : 0n;
  const isByBook = bookAssets * BPS * BPS < costAssets * acceptedBps * KEPT_BPS && bookAssets < byCost.limitAssets;
  return isByBook ? { ...byCost, isListing, bookAssets, limitAssets: bookAssets } : { ...byCost, isListing };
}

async function listingObstacles(contracts: Contracts, address: string, lotId: bigint): Promise<Obstacle[]> {
  const facility = contracts.facility(address);
  const [isListed, leaseId] = await Promise.all([facility.isListed(lotId), facility.listedLeaseOf(lotId)]);
  if (!isListed) return [obstacle("NotListed")];
  if (leaseId === 0n) return [];
  if (!(await contracts.leases.isIntact(lotId, leaseId))) return [obstacle("ListedLeaseEnded", leaseId)];
  const owedAssets = await contracts.leases.arrearsAssets(leaseId);
  return owedAssets === 0n ? [] : [obstacle("ListedLeaseOwes", owedAssets)];
}

async function bondObstacles(contracts: Contracts, address: string, lotId: bigint): Promise<Obstacle[]> {
  const { bonds } = contracts;
  if ((await contracts.facility(address).bonds()) === ZeroAddress || (await bonds.isBonded(lotId))) return [];
  const standingAssets = await bonds.standingAssets(await bonds.lotBondId(lotId));
  return [obstacle("NotBonded", standingAssets, await bonds.requiredLotAssets(lotId))];
}

/** Whether the compute market has an unsettled series of a lot that ends after a time. */
async function isIssuedAfter({ compute }: Contracts, lotId: bigint, at: bigint): Promise<boolean> {
  return (
    compute !== undefined && (await answerOrRefusal(compute.requireUnissued(lotId, at, MaxUint256))) instanceof Refusal
  );
}

/** A facility takes over the rent of a lot that is let, so the lease has to suit it. */
async function leaseObstacles(
  contracts: Contracts,
  { address, asset }: Lender,
  leaseId: bigint,
  steps: readonly AnyRentStep[],
  lot: { readonly operator: string; readonly gpuCount: bigint },
): Promise<Obstacle[]> {
  const { leases } = contracts;
  const [{ terms, status }, purchaser] = await Promise.all([leases.lease(leaseId), leases.purchaserOf(leaseId)]);
  const obstacles: Obstacle[] = [];
  if (purchaser !== ZeroAddress) obstacles.push(obstacle("Bought"));
  if (status.payee !== address && status.payee !== lot.operator) obstacles.push(obstacle("RentElsewhere"));
  if (terms.asset !== asset) obstacles.push(obstacle("RentInOther"));
  const asked = contracts.facility(address).requireLetting(lettingOf(terms, steps, lot.gpuCount));
  const answer = await answerOrRefusal(answerOr(asked, undefined));
  if (!(answer instanceof Refusal)) return obstacles;
  const code = LETTING_OBSTACLES[answer.code];
  if (code === undefined) throw answer;
  const [, found, needed] = Object.values(answer.facts).map(String);
  return [...obstacles, obstacle(code, found, needed)];
}

/** The worst-case figures of a lease, as `lettingOf` in contracts/lease/letting.sol computes them by its mean step. */
export function lettingOf(terms: Terms, steps: readonly AnyRentStep[], gpuCount: bigint) {
  const { exit, payment } = terms;
  const rateAssets =
    PRICINGS[Number(terms.pricing)] === "IndexLinked" ? terms.index.floorAssets : terms.gpuHourRateAssets;
  let sumBps = 0n;
  for (let index = 0; index < terms.periodCount; index++) sumBps += steppedRent(BPS, steps, index);
  const meanAssets = (terms.baseRentAssets * (sumBps / terms.periodCount)) / BPS;
  let yearAssets = 12n * meanAssets + YEAR_HOURS * gpuCount * rateAssets;
  if (exit.renewalPeriodCount > 0n && exit.renewalRentBps < BPS) yearAssets = (yearAssets * exit.renewalRentBps) / BPS;
  const missed = [...terms.sla].findLast(({ availabilityBps }) => availabilityBps > DELIVERED_BPS);
  const creditBps = (missed?.creditBps ?? 0n) + terms.efficiency.maxBps;
  return {
    lotId: terms.lotId,
    asset: terms.asset,
    endAt: addMonths(terms.startAt, Number(terms.periodCount + exit.renewalPeriodCount)),
    unpaidSec: payment.dueSec + payment.cureSec,
    yearRentAssets: creditBps < BPS ? (yearAssets * (BPS - creditBps)) / BPS : 0n,
    purchaseAssets: exit.purchaseAssets,
  };
}

/** The conditions of `Facility.release` that are not met. */
async function releaseObstacles(
  contracts: Contracts,
  address: string,
  state: string,
  { lotId, leaseId }: { readonly lotId: bigint; readonly leaseId: bigint },
): Promise<Advance["releaseObstacles"]> {
  if (state === "Refunding") return [];
  const facility = contracts.facility(address);
  if ((await ownershipOf(facility)).ownership === "purchase") return [obstacle("Sold")];
  const residualIndex = Number(await facility.classCount()) - 1;
  const owed = await Promise.all(Array.from({ length: residualIndex }, (_, index) => facility.owedAssets(index)));
  const seniorAssets = owed.reduce((sum, assets) => sum + assets, 0n);
  const residualAssets = await facility.outstandingAssets(residualIndex);
  return [
    !PAYING_STATES.includes(state) && obstacle("NotPaying"),
    seniorAssets > 0n && obstacle("SeniorsOwed", seniorAssets),
    residualAssets > 0n && obstacle("ResidualOwed", residualAssets),
    leaseId !== 0n && obstacle("Leased", leaseId),
    (await isIssuedAfter(contracts, lotId, 0n)) && obstacle("HoursUnsettled"),
  ].filter((one) => one !== false);
}
