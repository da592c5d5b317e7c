import { sumSecurity, type OfferedLot } from "../server/model/debtLimits.ts";
import { measureGap, type Gap } from "../server/model/loanGap.ts";
import { curveBpsOf } from "../server/model/risk/value.ts";
import { scheduleOf } from "../server/model/schedule.ts";
import { termsOf, type SettingsJson } from "../server/model/settings.ts";
import { max } from "../server/protocol/bigints.ts";
import { RESIDUAL_BPS } from "../server/protocol/hardware/gpuModels.ts";
import { YEAR_SEC } from "../server/protocol/seconds.ts";
import { BPS } from "../server/protocol/units.ts";
import { DEAL } from "./catalogue.ts";
import type { facilitySettings } from "./facility.ts";
import { monthStartAt } from "./timeline.ts";

// Sizes the main job's loan. A recorded fleet can have little fixed rent, and its loan must then be smaller.

type Settings = ReturnType<typeof facilitySettings>;

/** What secures a loan. Hourly rent counts for nothing. */
export interface Security {
  readonly costAssets: bigint;
  /** The part of that cost which is the lot with the listed lease. */
  readonly letCostAssets: bigint;
  readonly commissionedAt: number;
  readonly drawnAt: number;
  /** The start of the listed lease, which binds for its whole term, and its monthly rent before credits. */
  readonly startAt: number;
  readonly rentAssets: bigint;
}

const STEP_BPS = 125n;

/** The catalogue's share of the cost, or the largest smaller one that leaves the loan without a gap. */
export function sizeLoan(security: Security, makeSettings: (seniorAssets: bigint) => Settings): bigint {
  for (let shareBps: bigint = DEAL.seniorShareBps; shareBps > 0n; shareBps -= STEP_BPS) {
    const seniorAssets = (security.costAssets * shareBps) / BPS;
    if (measureLoan(security, makeSettings(seniorAssets)).assets <= 0n) return seniorAssets;
  }
  throw new Error("the fleet is worth too little to secure a loan; give its models higher rents");
}

function measureLoan(security: Security, settings: Settings): Gap {
  const { costAssets, letCostAssets, commissionedAt, drawnAt, startAt, rentAssets } = security;
  const text = JSON.stringify(settings, (_, value: unknown) =>
    typeof value === "bigint" || typeof value === "number" ? String(value) : value,
  );
  const terms = termsOf(JSON.parse(text) as SettingsJson);
  const senior = terms.classes[0]!;
  const firmAssets = (rentAssets * (BPS - DEAL.sla.map(({ creditBps }) => creditBps).reduce(max, 0n))) / BPS;
  const curve = { residualBps: [...RESIDUAL_BPS] };
  const offerLot = (assets: bigint, boundMonths: OfferedLot["rents"]): OfferedLot => ({
    bookAssetsAt: (at) =>
      (assets * BigInt(Math.floor(curveBpsOf(curve, (Number(at) - commissionedAt) / YEAR_SEC)))) / BPS,
    rents: boundMonths.slice(0, Number(DEAL.termMonths)),
    boundMonths,
    isRated: true,
    optionAssets: undefined,
  });
  const months = Array.from({ length: Number(DEAL.termMonths + DEAL.exit.renewalPeriodCount) }, (_, month) => ({
    endAt: BigInt(monthStartAt(startAt, month + 1)),
    assets: month < DEAL.termMonths ? firmAssets : (firmAssets * DEAL.exit.renewalRentBps) / BPS,
  }));
  return measureGap({
    terms,
    fromAt: BigInt(drawnAt),
    nextIndex: 0,
    seniors: [{ outstandingAssets: senior.targetAssets, schedule: scheduleOf(senior, senior.targetAssets) }],
    reserveAssets: terms.initialReserveAssets,
    ...sumSecurity(terms, [offerLot(letCostAssets, months), offerLot(costAssets - letCostAssets, [])]),
  });
}
