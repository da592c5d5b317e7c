import type { Schedule } from "../../schemas/schedule.ts";

// What a collateral report is given and what it finds, without its wording. All of it is plain JSON. Amounts are cents,
// which are hundredths of the currency; those of the yen are multiples of 100.

export interface Loan {
  /** Without a schedule, the report values from the lots. */
  readonly schedule?: Schedule | undefined;
  /** The newest earlier certificate, with the hash that the lender got. */
  readonly previous?: { readonly hash: string; readonly closing: Closing | null } | undefined;
  /** The certificate that this one replaces, with its borrowing base in whole units of the currency. */
  readonly restatement?: { readonly hash: string; readonly reason: string; readonly base?: string | null } | undefined;
  readonly isDraft?: boolean | undefined;
}

export const STATES = ["broken", "missing", "unverified", "excluded", "replaced", "present"] as const;
export type GpuState = (typeof STATES)[number];
export const isDeducted = (state: GpuState) => state !== "present" && state !== "replaced";

export interface Terms {
  readonly lender?: string | undefined;
  readonly borrower?: string | undefined;
  readonly reference?: string | undefined;
  readonly currency: string;
  readonly advanceRateBps?: number | undefined;
  readonly lifeMonthCount: number;
  readonly windowHourCount?: number | undefined;
}

export interface Amounts {
  readonly bookCents: string;
  readonly eligibleCents: string;
  /** Null without an advance rate. */
  readonly baseCents: string | null;
  /** Negative for a deficiency; null without a base or a debt. */
  readonly excessCents: string | null;
}

/** The last certified state, from which the next report explains its change. */
export interface Closing extends Amounts {
  readonly asOfAt: number;
  readonly terms: Terms;
  readonly holdings: readonly {
    readonly name: string;
    readonly gpuCostCents: string;
    readonly commissionedAt: number;
    readonly uuids: readonly string[];
  }[];
}

export interface ChangeLine {
  readonly kind: "opening" | "added" | "released" | "corrected" | "depreciated" | "ineligible" | "terms" | "closing";
  readonly gpuCount: number | null;
  readonly eligibleCents: string;
  readonly baseCents: string | null;
}

export interface GpuFigures {
  readonly uuid: string;
  readonly state: GpuState;
  readonly isDeducted: boolean;
  readonly lastHour: "working" | "down" | "broken" | "unknown";
  /** The activity in that hour. */
  readonly activityBps: number | null;
}

export interface Figures {
  readonly currency: string;
  /** Null if the evidence does not suffice. */
  readonly amounts: Amounts | null;
  readonly debtCents: string | null;
  /** Empty unless this and an earlier certificate have amounts in one currency. */
  readonly change: readonly ChangeLine[];
  readonly counts: Readonly<Record<GpuState, number>>;
  /** Without a schedule, each lot stands for a host. */
  readonly hosts: readonly {
    readonly name: string;
    readonly site: string | null;
    readonly model: string;
    readonly gpus: readonly GpuFigures[];
  }[];
  /** GPU-seconds, and the GPUs' energy. */
  readonly use: Readonly<
    Record<"availableSec" | "downSec" | "brokenSec" | "unknownSec" | "allocatedSec" | "activeSec" | "energyWh", number>
  >;
  readonly importedHourCount: number;
  /** A report without amounts passes on the state that it was given. */
  readonly closing: Closing | null;
}
