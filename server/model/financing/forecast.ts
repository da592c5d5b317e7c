import { max, min, minus, sum } from "../../protocol/bigints.ts";
import { RENT_USES, type RentUse } from "../../schemas/price.ts";
import { YEAR_SEC } from "../../protocol/seconds.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import * as model from "../facility.ts";
import { distribute } from "../payment.ts";
import { declareInterestDefault, declareMaturityDefault } from "../triggers.ts";
import type { Step, StepKind } from "../types.ts";
import { HIGHEST } from "../yields.ts";
import { WAIT_SEC, type Rent } from "./rents.ts";

// Runs a facility's payment dates on expected rents, and says what they cost the operator of one lot.
// docs/reference/methods.md defines the figures.

/** The longest table of dates, and the monthly dates of a long lease after it. */
const MAX_DATE_COUNT = 900;

/** A lot's whole performance deposit, posted or not. It earns nothing, and no draw is possible without it. */
export interface LockedDeposit {
  /** Its worth in the facility's token. */
  readonly assets: bigint;
  /** How long its withdrawal takes once the lien has ended. */
  readonly noticeSec: bigint;
}

/** One lot of a facility, and the rent of all its lots. */
export interface Pledge {
  readonly lotId: string;
  /** Fees to this payee are no cost: they come back to the operator. */
  readonly operator: string;
  readonly nowAt: bigint;
  /** The end of the lot's lease; now if it has none. */
  readonly letUntilAt: bigint;
  /** The facility gets these even when it is repaid. */
  readonly leaseRents: readonly Rent[];
  /** The facility gets these until it is repaid. */
  readonly reletRents: readonly Rent[];
  readonly otherRents: readonly Rent[];
  /** The operator's shares of the residual class. */
  readonly heldShares: bigint;
  readonly deposit: LockedDeposit;
}

export type Uses = Record<RentUse, bigint>;

/** Runs a copy of a facility that has just started performing, until the lot is free or can only be sold. */
export function forecast(started: model.Facility, pledge: Pledge) {
  const facility = model.cloneFacility(started);
  const { nowAt, letUntilAt, leaseRents, deposit } = pledge;
  const residual = model.residualOf(facility);
  const drawAssets = facility.drawnAssets.get(pledge.lotId)!;
  const poolDrawAssets = sum([...facility.drawnAssets.values()]);
  const lotPart = (assets: bigint) => (assets * drawAssets) / poolDrawAssets;
  const heldPart = (assets: bigint) => (assets * pledge.heldShares) / max(residual.raisedAssets, 1n);
  const stakeAssets = lotPart(heldPart(residual.outstandingAssets));

  const own = [...leaseRents, ...pledge.reletRents];
  const coming = [...own, ...pledge.otherRents].sort((one, other) => Number(one.paidAt - other.paidAt));
  const flows = [{ paidAt: nowAt, assets: stakeAssets - drawAssets }];
  const dates: (Uses & { dueAt: bigint; owedAssets: bigint })[] = [];
  const ownFeesAssets: bigint[] = [];
  const isOwnFee = ({ kind, subjectIndex }: Step) =>
    (kind === "Fee" || kind === "FeeExcess") && facility.terms.fees[subjectIndex]!.payee === pledge.operator;
  let repaidAt: bigint | null = null;
  let defaultAt: bigint | null = null;
  // The last date so far was run at `runAt`, on the rent that belongs to a time before `untilAt`.
  let [runAt, untilAt] = [nowAt, 0n];
  const isToCome = ({ belongsAt, paidAt }: Rent) => belongsAt >= untilAt || paidAt > runAt;
  const kept = () => lotPart(facility.reserveAssets + facility.trappedAssets);
  const ownLeft = () => sum(own.filter(isToCome).map(({ assets }) => assets));
  const goesOn = () => {
    if (leaseRents.some(isToCome)) return true;
    if (repaidAt !== null) return false;
    if (own.some(isToCome) || model.cashAssets(facility) >= owedOf(facility)) return true;
    // Once the senior classes are repaid, an idle lot can be sold for the residual class, whatever other lots bring.
    return coming.length > 0 && !model.areSeniorsWhole(facility);
  };
  do {
    const [leftAssets, keptAssets] = [ownLeft(), kept()];
    const dueAt = model.paymentAt(facility, facility.nextIndex);
    untilAt = (model.dayOf(model.cutOffAt(facility)) + 1n) * DAY_SEC;
    runAt = max(runAt, dueAt);
    for (const { belongsAt, paidAt } of coming)
      if (belongsAt < untilAt) runAt = max(runAt, min(paidAt, belongsAt + WAIT_SEC));
    while (coming.length > 0 && coming[0]!.paidAt <= runAt) {
      const { belongsAt, paidAt, assets } = coming.shift()!;
      defaultAt ??= enforceableAt(facility, paidAt);
      model.collect(facility, assets, belongsAt);
    }
    defaultAt ??= enforceableAt(facility, runAt);
    const { steps, paidAssets, rentAssets: poolRentAssets } = distribute(facility, runAt);
    const rentAssets = leftAssets - ownLeft();
    // Lots leave a facility that is repaid, so from then on they share by their rent.
    const part = repaidAt === null ? lotPart : (assets: bigint) => (assets * rentAssets) / max(poolRentAssets, 1n);
    const paid = (...kinds: StepKind[]) => part(sum(paidAssets.filter((_, at) => kinds.includes(steps[at]!.kind))));
    const ownFeeAssets = part(sum(paidAssets.filter((_, at) => isOwnFee(steps[at]!))));
    ownFeesAssets.push(ownFeeAssets);
    const backAssets = ownFeeAssets + heldPart(paid("Residual"));
    const uses = {
      feeAssets: paid("Fee", "FeeExcess") - ownFeeAssets,
      interestAssets: paid("Interest"),
      principalAssets: paid("Principal", "Turbo"),
      reserveAssets: kept() - keptAssets,
      residualAssets: paid("Residual") - heldPart(paid("Residual")),
      backAssets,
    };
    const otherLotsAssets = rentAssets - sum(Object.values(uses));
    dates.push({ dueAt, rentAssets, ...uses, otherLotsAssets, owedAssets: lotPart(owedOf(facility)) });
    flows.push({ paidAt: runAt, assets: -backAssets });
    if (model.areSeniorsWhole(facility) && residual.outstandingAssets === 0n) repaidAt ??= runAt;
  } while (goesOn() && dates.length < MAX_DATE_COUNT);

  const poolUnpaidAssets = repaidAt === null ? minus(owedOf(facility), model.cashAssets(facility)) : 0n;
  const unpaidAssets = lotPart(poolUnpaidAssets - heldPart(min(poolUnpaidAssets, residual.outstandingAssets)));
  flows.push(...own.filter((rent) => !isToCome(rent)), { paidAt: runAt, assets: unpaidAssets });
  const freeAt = repaidAt === null ? null : max(repaidAt, letUntilAt);
  const locked = [
    { paidAt: nowAt, assets: deposit.assets },
    { paidAt: (freeAt ?? runAt) + deposit.noticeSec, assets: -deposit.assets },
  ];
  return {
    amounts: { drawAssets, poolDrawAssets, stakeAssets, unpaidAssets, poolUnpaidAssets },
    totalCostAssets: sum(flows.map(({ assets }) => assets)),
    rateBps: rateBpsOf(flows, nowAt),
    allInRateBps: rateBpsOf([...flows, ...locked], nowAt),
    freeAt,
    defaultAt,
    totals: Object.fromEntries(RENT_USES.map((use) => [use, sum(dates.map((date) => date[use]))])) as Uses,
    dates,
    ownFeesAssets,
  };
}

/** What all classes and payees are owed after a date. */
function owedOf({ classes, fees }: model.Facility): bigint {
  const classAssets = classes.map((book) => book.outstandingAssets + book.interestDueAssets);
  return sum([...classAssets, ...fees.map(({ dueAssets }) => dueAssets)]);
}

/** The time, if anyone can then start an enforcement for a senior class. */
function enforceableAt(facility: model.Facility, timeAt: bigint): bigint | null {
  const tried = { ...facility }; // a default changes only the state, since there is no auction
  const isMissed = (_: unknown, index: number) =>
    declareInterestDefault(tried, timeAt, index) || declareMaturityDefault(tried, timeAt, index);
  return facility.classes.slice(0, -1).some(isMissed) ? timeAt : null;
}

/**
 * The yearly rate at which the flows are worth nothing, rounded up. `xirr` also searches below 0, where flows that end
 * with money coming back have a second solution.
 */
function rateBpsOf(flows: readonly Pick<Rent, "paidAt" | "assets">[], nowAt: bigint): number | null {
  const yearsTo = (timeAt: bigint) => Number(minus(timeAt, nowAt)) / YEAR_SEC;
  const valueAt = (bps: number) =>
    flows.reduce((value, flow) => value + Number(flow.assets) / (1 + bps / 10_000) ** yearsTo(flow.paidAt), 0);
  let [low, high] = [0, HIGHEST * 10_000];
  if (valueAt(low) < 0 || valueAt(high) >= 0) return null;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (valueAt(middle) > 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
