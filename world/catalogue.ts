/**
 * Figures the main job is seeded with, each with its source. They make a plausible world; nothing on-chain depends on
 * them being right. Marks: V read in a primary or well-sourced text, V2 secondary source, D arithmetic from others.
 */

import { catalogued, GPU_MODELS, MONTH_HOURS, wattsOf, type GpuModel } from "../server/protocol/hardware/gpuModels.ts";

export { GPU_MODELS, MONTH_HOURS, type GpuModel };
export { SITE_FACTORS } from "../server/deploy/siteFactors.ts";

const variants = new Map<string, GpuModel>();

/** A model such as the H100 PCIe, under its own name and with its own power. The demo lets it at its series' rent. */
function variantOf(name: string): GpuModel | undefined {
  const tdpW = wattsOf(name);
  const series = GPU_MODELS.find((model) =>
    name.split(/[ -]/).some((word) => catalogued(word.replace(/^GB/, "B")) === model),
  );
  if (tdpW !== undefined && series !== undefined && !variants.has(name)) variants.set(name, { ...series, name, tdpW });
  return variants.get(name);
}

/** The catalogue's entry for a model's whole name as dcgm-exporter prints it, or for a short one such as H100. */
export function gpuModel(name: string): GpuModel {
  const model = GPU_MODELS.find((entry) => entry === catalogued(name)) ?? variantOf(name);
  if (model === undefined) {
    const known = GPU_MODELS.map((entry) => entry.name).join(", ");
    throw new Error(`the demo has no rent for GPU model ${JSON.stringify(name)}; known models: ${known}`);
  }
  return model;
}

/**
 * The facility is the xAI / Valor vehicle at a small scale: $12.5bn of debt on $20bn of cost, five years, GPUs leased
 * under take-or-pay (V); the coupon is the second vehicle's 9.5 % (V2).
 */
export const DEAL = {
  name: "xAI / Valor Compute Infrastructure, scaled",
  seniorShareBps: 6_250n, // 12.5 ÷ 20 (D)
  couponBps: 950n,
  termMonths: 60n,
  // Conventions of asset-backed deals: about six months of interest and expenses in reserve (V).
  reserveMonths: 6n,
  // Cash is trapped under 1.35 over three months, early amortisation is at 1.25 (V). The rest is assumed: a month to
  // cure a covenant, five days for interest, nine GPUs of ten to report.
  covenants: {
    trapDscrBps: 13_500n,
    amortiseDscrBps: 12_500n,
    dscrPeriodCount: 3n,
    maxLtvBps: 12_000n,
    minCoverageBps: 9_000n,
    covenantCureSec: 30n * 86_400n,
    interestCureSec: 5n * 86_400n,
    countries: ["0x5553"],
  },
  /** A lot is auctioned from its cost, and the agent can let the price fall by half in 30 days: assumed. */
  auction: { startBps: 10_000n, floorBps: 5_000n, durationSec: 30n * 86_400n },
  // Service levels of a DGX cloud: under 99 % available 10 % credit, under 95 % 25 % (V2). Here nobody has to claim.
  sla: [
    { availabilityBps: 9_900n, creditBps: 1_000n },
    { availabilityBps: 9_500n, creditBps: 2_500n },
  ],
  // No public lease of GPUs says these: assumed.
  /** Due ten days after the invoice, a month to cure; late rent costs the coupon and five points more. */
  payment: { dueSec: 864_000n, lateFeeBps: 1_450n, cureSec: 2_592_000n },
  /**
   * The lessee can leave after a year at the earliest, at three months' notice, and may stay a year more at 90 % of the
   * rent.
   */
  exit: { minPeriodCount: 12n, noticeSec: 7_776_000n, renewalPeriodCount: 12n, renewalRentBps: 9_000n },
  /** The second best bucket. */
  lesseeBucket: 1n,
  /** A lot's cost is this many months of its rent at full use: the payback that the seed assumes. */
  paybackMonths: 36n,
  /** Each month, of the senior's original principal: trustee and servicer. */
  trusteeFeeBps: 2n,
  servicerFeeBps: 5n,
} as const;

/** 419 interruptions in 54 days on 16,384 H100 (V), for each GPU and hour. */
export const INTERRUPTIONS_PER_GPU_HOUR = 419 / (54 * 24 * 16_384);

/** One value of an inverse distribution function: at this percentile, this value. */
export type Quantile = readonly [percentile: number, value: number];

/**
 * GPU telemetry of the Kalos cluster (2,416 A100): SM active in percent and board power in watts. Source: AcmeTrace,
 * "Characterization of Large Language Model Development in the Datacenter" (InternLM, CC-BY-4.0), quantiles computed
 * from its DCGM series.
 */
export const KALOS = {
  smActivePct: [
    [0, 0],
    [30, 0],
    [40, 1.848],
    [50, 33.006],
    [60, 65.092],
    [70, 71.242],
    [80, 76.87],
    [90, 91.334],
    [95, 94.058],
    [99, 99.049],
    [100, 100],
  ],
  powerW: [
    [0, 55.7],
    [10, 63],
    [20, 65],
    [30, 73],
    [40, 94],
    [50, 101.3],
    [60, 148.1],
    [70, 324.9],
    [80, 388.7],
    [90, 403.6],
    [95, 413],
    [99, 439.7],
    [100, 599.7],
  ],
  /** Design power of the board that the power was measured on. */
  tdpW: 400,
} as const satisfies { smActivePct: Quantile[]; powerW: Quantile[]; tdpW: number };
