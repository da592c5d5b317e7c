// The catalogue of GPU models. Deal files take their defaults from it, and the demo its fleet.

/** A GPU model: its name in dcgm-exporter, its thermal design power and a rent. */
export interface GpuModel {
  name: string;
  matches: RegExp;
  tdpW: number;
  /** US cents per GPU-hour. */
  rateCents: number;
  /** The name of the model in price panels. */
  priceName: string;
}

/**
 * TDP: vendor data sheets, as listed by mlco2/impact (MIT); B200: NVIDIA DGX B200 data sheet. H100 rate: $1.70, contract
 * rent of October 2025; the others: median offer of 2026-08-22 at gpurentalprices.com (CC BY 4.0).
 */
export const GPU_MODELS: readonly GpuModel[] = [
  { name: "NVIDIA H100 80GB HBM3", matches: /H100/, tdpW: 700, rateCents: 170, priceName: "h100-sxm" },
  { name: "NVIDIA H200", matches: /H200/, tdpW: 700, rateCents: 450, priceName: "h200" },
  { name: "NVIDIA B200", matches: /B200/, tdpW: 1000, rateCents: 555, priceName: "b200" },
  { name: "NVIDIA A100-SXM4-80GB", matches: /A100/, tdpW: 400, rateCents: 174, priceName: "a100-sxm-80" },
  { name: "NVIDIA L40S", matches: /L40S/, tdpW: 350, rateCents: 157, priceName: "l40s" },
  { name: "NVIDIA L4", matches: /L4\b/, tdpW: 72, rateCents: 80, priceName: "l4" },
  { name: "Tesla T4", matches: /T4\b/, tdpW: 70, rateCents: 35, priceName: "t4" },
];

/** The value of an H100 as a part of its cost after year 0 to 5: the middles of ranges in secondary sources. */
export const RESIDUAL_BPS: readonly number[] = [10_000, 6_250, 4_250, 3_000, 1_750, 1_250];

/** Hours of an average month, 8,760 ÷ 12. */
export const MONTH_HOURS = 730n;
