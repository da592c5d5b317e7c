import { DAY_COUNTS } from "../protocol/calendar.ts";
import { STEP_KINDS, PRINCIPAL_KINDS } from "../protocol/deal.ts";
import type { ClassTerms, FacilityTerms, Step } from "./types.ts";

// Reads the terms of a facility from the event of its creation: integers are decimal text, enumerations are indices.

interface ClassJson {
  readonly kind: string;
  readonly principalKind: string;
  readonly dayCount: string;
  readonly couponBps: string;
  readonly termMonthCount: string;
  readonly callPremiumBps: string;
  readonly targetAssets: string;
  readonly minimumAssets: string;
  readonly balloonAssets: string;
  readonly scheduledWad: readonly string[];
}

interface StepJson {
  readonly kind: string;
  readonly subjectIndex: string;
}

/** The part of the `settings` in FacilityCreated that payments depend on. */
export interface SettingsJson {
  readonly sponsor: string;
  readonly firstPaymentAt: string;
  readonly anticipatedRepaymentAt: string;
  readonly callableAt: string;
  readonly reserveTargetAssets: string;
  readonly initialReserveAssets: string;
  readonly classes: readonly { readonly name: string; readonly symbol: string; readonly terms: ClassJson }[];
  readonly fees: readonly Readonly<Record<"payee" | "collectionsBps" | "fixedAssets" | "capAssets", string>>[];
  readonly covenants: Readonly<
    Record<
      | "trapDscrBps"
      | "amortiseDscrBps"
      | "dscrPeriodCount"
      | "maxLtvBps"
      | "minCoverageBps"
      | "covenantCureSec"
      | "interestCureSec",
      string
    >
  >;
  readonly ratchet: readonly Readonly<Record<"maxPueE4" | "marginBps", string>>[];
  readonly auction: Readonly<Record<"startBps" | "floorBps" | "durationSec", string>>;
  readonly performingSteps: readonly StepJson[];
  readonly amortisationSteps: readonly StepJson[];
  readonly enforcementSteps: readonly StepJson[];
}

/** The `terms` of DebtTermsSet. */
export interface DebtTermsJson {
  readonly floating: readonly Readonly<Record<"indexId" | "floorBps" | "capBps", string>>[];
  readonly reserveBps: string;
  readonly reserveFloorAssets: string;
  readonly cutOffDayCount: string;
}

/** A facility's terms with its floating coupons, the rule of its reserve and its cut-off for rent. */
export function withDebtTerms<T extends Pick<FacilityTerms, "classes">>(terms: T, debt: DebtTermsJson): T {
  const classes = terms.classes.map((one, classIndex) => {
    const { indexId = "0x0", floorBps = "0", capBps = "0" } = debt.floating[classIndex] ?? {};
    if (capBps === "0") return one;
    return { ...one, floating: { indexId, floorBps: BigInt(floorBps), capBps: BigInt(capBps) } };
  });
  return {
    ...terms,
    classes,
    cutOffDayCount: Number(debt.cutOffDayCount),
    reserveBps: BigInt(debt.reserveBps),
    reserveFloorAssets: BigInt(debt.reserveFloorAssets),
  };
}

/** A facility's terms as the model takes them. */
export function termsOf(settings: SettingsJson): FacilityTerms {
  const { covenants, auction } = settings;
  return {
    firstPaymentAt: BigInt(settings.firstPaymentAt),
    anticipatedRepaymentAt: BigInt(settings.anticipatedRepaymentAt),
    callableAt: BigInt(settings.callableAt),
    reserveTargetAssets: BigInt(settings.reserveTargetAssets),
    initialReserveAssets: BigInt(settings.initialReserveAssets),
    classes: settings.classes.map(({ terms }) => classTermsOf(terms)),
    fees: settings.fees.map(({ payee, collectionsBps, fixedAssets, capAssets }) => ({
      payee,
      collectionsBps: BigInt(collectionsBps),
      fixedAssets: BigInt(fixedAssets),
      capAssets: BigInt(capAssets),
    })),
    covenants: {
      trapDscrBps: BigInt(covenants.trapDscrBps),
      amortiseDscrBps: BigInt(covenants.amortiseDscrBps),
      dscrPeriodCount: Number(covenants.dscrPeriodCount),
      maxLtvBps: BigInt(covenants.maxLtvBps),
      minCoverageBps: BigInt(covenants.minCoverageBps),
      covenantCureSec: BigInt(covenants.covenantCureSec),
      interestCureSec: BigInt(covenants.interestCureSec),
    },
    ratchet: settings.ratchet.map(({ maxPueE4, marginBps }) => ({
      maxPueE4: BigInt(maxPueE4),
      marginBps: BigInt(marginBps),
    })),
    auction: {
      startBps: BigInt(auction.startBps),
      floorBps: BigInt(auction.floorBps),
      durationSec: BigInt(auction.durationSec),
    },
    performingSteps: settings.performingSteps.map(stepOf),
    amortisationSteps: settings.amortisationSteps.map(stepOf),
    enforcementSteps: settings.enforcementSteps.map(stepOf),
  };
}

/** A class's terms as the model takes them. */
export function classTermsOf(terms: ClassJson): ClassTerms {
  return {
    kind: terms.kind === "0" ? "Senior" : "Residual",
    principalKind: PRINCIPAL_KINDS[Number(terms.principalKind)] ?? "Sequential",
    dayCount: DAY_COUNTS[Number(terms.dayCount)] ?? "Thirty360",
    couponBps: BigInt(terms.couponBps),
    termMonthCount: Number(terms.termMonthCount),
    callPremiumBps: BigInt(terms.callPremiumBps),
    targetAssets: BigInt(terms.targetAssets),
    minimumAssets: BigInt(terms.minimumAssets),
    balloonAssets: BigInt(terms.balloonAssets),
    scheduledWad: terms.scheduledWad.map(BigInt),
  };
}

/** Reads a step of the priority of payments from an event. */
export function stepOf({ kind, subjectIndex }: StepJson): Step {
  return { kind: STEP_KINDS[Number(kind)] ?? "Fee", subjectIndex: Number(subjectIndex) };
}
