import type { DayCount } from "../protocol/calendar.ts";
import type { FACILITY_STATES, STEP_KINDS, Ownership } from "../protocol/deal.ts";
import type { AnyRentStep } from "../protocol/leasing/rentSteps.ts";

// The terms of a deal as the model uses them, in the words of docs/rules/deal.md. Money, times (unix seconds),
// durations and rates are bigint; indices and counts are number.

/** The index that a coupon floats over, and the limits within which that index counts. */
export interface Floating {
  readonly indexId: string;
  readonly floorBps: bigint;
  readonly capBps: bigint;
}

export interface ClassTerms {
  readonly kind: "Senior" | "Residual";
  readonly principalKind: "LevelPay" | "Scheduled" | "Balloon" | "Sequential";
  readonly dayCount: DayCount;
  /** Of a floating class: the spread over its index. */
  readonly couponBps: bigint;
  readonly floating?: Floating;
  /** N: how many payment dates the schedule has. */
  readonly termMonthCount: number;
  readonly callPremiumBps: bigint;
  readonly targetAssets: bigint;
  readonly minimumAssets: bigint;
  /** LevelPay only. */
  readonly balloonAssets: bigint;
  /** Scheduled only: the part of the principal that each date leaves. */
  readonly scheduledWad: readonly bigint[];
}

export interface FeeTerms {
  readonly payee: string;
  readonly collectionsBps: bigint;
  readonly fixedAssets: bigint;
  /** The most the Fee step pays at one date; what is due above it waits for the FeeExcess step. */
  readonly capAssets: bigint;
}

export interface Covenants {
  readonly trapDscrBps: bigint;
  readonly amortiseDscrBps: bigint;
  readonly dscrPeriodCount: number;
  /** 0: no test. */
  readonly maxLtvBps: bigint;
  /** 0: no test. */
  readonly minCoverageBps: bigint;
  readonly covenantCureSec: bigint;
  readonly interestCureSec: bigint;
}

export interface RatchetStep {
  readonly maxPueE4: bigint;
  readonly marginBps: bigint;
}

export interface AuctionTerms {
  readonly startBps: bigint;
  readonly floorBps: bigint;
  readonly durationSec: bigint;
}

export type StepKind = (typeof STEP_KINDS)[number];

export interface Step {
  readonly kind: StepKind;
  readonly subjectIndex: number;
}

export interface FacilityTerms {
  readonly firstPaymentAt: bigint;
  /** The table of payment dates, from `firstPaymentAt` on. Without one, and after it, they are monthly. */
  readonly datesAt?: readonly bigint[];
  /** A payment date uses only the rent that belongs to so many days before it, or earlier. */
  readonly cutOffDayCount?: number;
  /** The lots that may be drawn on; none: any. */
  readonly listedLotIds?: readonly string[];
  /** An older facility or deal file may not say who owns the hardware, and then runs as a loan. */
  readonly ownership?: Ownership;
  /** It is of 0.10.0 or earlier, and its forecasts keep those rules: the security agent can only grant a standstill. */
  readonly lacksAgentPowers?: boolean;
  /** The largest part of a lot's cost that may be drawn; all of it by default. */
  readonly advanceBps?: bigint;
  /** 0: none. */
  readonly anticipatedRepaymentAt: bigint;
  /** 0: never. */
  readonly callableAt: bigint;
  readonly reserveTargetAssets: bigint;
  /** The reserve shrinks to this part of the senior principal, but not below its floor. None or 0: it does not. */
  readonly reserveBps?: bigint;
  readonly reserveFloorAssets?: bigint;
  readonly initialReserveAssets: bigint;
  /** Senior classes in order of seniority, the residual class last. */
  readonly classes: readonly ClassTerms[];
  readonly fees: readonly FeeTerms[];
  readonly covenants: Covenants;
  readonly ratchet: readonly RatchetStep[];
  readonly auction: AuctionTerms;
  readonly performingSteps: readonly Step[];
  readonly amortisationSteps: readonly Step[];
  readonly enforcementSteps: readonly Step[];
}

export type State = (typeof FACILITY_STATES)[number];

export interface IndexClause {
  readonly participationBps: bigint;
  readonly floorAssets: bigint;
  readonly capAssets: bigint;
}

export interface EfficiencyClause {
  readonly metric: "None" | "Pue" | "WhPerGpuHour";
  /** In E4 for a PUE, in Wh per GPU-hour for energy. */
  readonly target: bigint;
  readonly kWhRateAssets: bigint;
  readonly sharedBps: bigint;
  readonly maxBps: bigint;
}

export interface PaymentClause {
  readonly dueSec: bigint;
  /** Per year. */
  readonly lateFeeBps: bigint;
  readonly cureSec: bigint;
  readonly depositAssets: bigint;
  readonly prepaidMonthCount: number;
}

export interface ExitClause {
  readonly minPeriodCount: number;
  readonly noticeSec: bigint;
  readonly terminationFeeAssets: bigint;
  readonly purchaseAssets: bigint;
  readonly renewalPeriodCount: number;
  readonly renewalRentBps: bigint;
}

export interface SlaStep {
  readonly availabilityBps: bigint;
  readonly creditBps: bigint;
}

export interface LeaseTerms {
  /** Whole units of the settlement token in one dollar: 10 ^ its decimals. */
  readonly dollarAssets: bigint;
  readonly pricing: "TakeOrPay" | "Metered" | "IndexLinked";
  readonly startAt: bigint;
  readonly periodCount: number;
  readonly baseRentAssets: bigint;
  /** TakeOrPay only, in rising order. */
  readonly steps?: readonly AnyRentStep[] | undefined;
  readonly gpuHourRateAssets: bigint;
  readonly index: IndexClause;
  readonly efficiency: EfficiencyClause;
  readonly payment: PaymentClause;
  readonly exit: ExitClause;
  readonly relatedParty: boolean;
  /** In order of falling availability and rising credit. */
  readonly sla: readonly SlaStep[];
}

/** The cumulative counters of a lot that a lease uses. */
export interface LeaseMeter {
  readonly gpuCount: bigint;
  readonly availableGpuSec: bigint;
  readonly allocatedGpuSec: bigint;
  readonly curtailedGpuSec: bigint;
  readonly itEnergyWh: bigint;
  readonly facilityEnergyWh: bigint;
}
