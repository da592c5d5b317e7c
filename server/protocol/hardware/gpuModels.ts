// The catalogue of GPU models, for deal files, the monitor, registration and the demo.

interface Entry {
  /** The name that the driver and its exporter give. */
  name: string;
  /** The thermal design power of one GPU. */
  tdpW: number;
  aliases?: readonly string[];
  /** The name on the board, which the vendor's tools give too, if it has another series than the model. */
  boardName?: string;
  /** People usually mean this model by these names, but they also fit models of another power. */
  shortNames?: readonly string[];
}

/** A model with a published rent. */
export interface GpuModel extends Entry {
  /** US cents per GPU-hour. */
  rateCents: number;
  /** The name of the model in price panels. */
  priceName: string;
}

/**
 * TDP: vendor data sheets, also as listed by mlco2/impact (MIT) and Epoch AI (CC BY). H100 rate: $1.70, contract rent of
 * October 2025; the others: median offer of 2026-08-22 at gpurentalprices.com (CC BY 4.0).
 */
export const GPU_CATALOGUE: readonly (Entry | GpuModel)[] = [
  {
    name: "NVIDIA H100 80GB HBM3",
    tdpW: 700,
    aliases: ["H100 SXM", "H100 SXM5", "H100 SXM 80GB", "H100 SXM5 80GB"],
    shortNames: ["H100", "H100 80GB"],
    rateCents: 170,
    priceName: "h100-sxm",
  },
  { name: "NVIDIA H200", tdpW: 700, aliases: ["H200 SXM", "H200 SXM5"], rateCents: 450, priceName: "h200" },
  { name: "NVIDIA B200", tdpW: 1000, rateCents: 555, priceName: "b200" },
  {
    name: "NVIDIA A100-SXM4-80GB",
    tdpW: 400,
    aliases: ["A100 SXM 80GB"],
    shortNames: ["A100"],
    rateCents: 174,
    priceName: "a100-sxm-80",
  },
  { name: "NVIDIA L40S", tdpW: 350, rateCents: 157, priceName: "l40s" },
  { name: "NVIDIA L4", tdpW: 72, rateCents: 80, priceName: "l4" },
  { name: "Tesla T4", tdpW: 70, rateCents: 35, priceName: "t4" },
  { name: "NVIDIA GB300", tdpW: 1400, aliases: ["GB300 NVL72"] },
  { name: "NVIDIA GB200", tdpW: 1200, aliases: ["GB200 NVL72"] },
  { name: "NVIDIA B300 SXM6 AC", tdpW: 1100, aliases: ["B300", "B300 SXM", "B300 SXM6"] },
  {
    name: "NVIDIA RTX PRO 6000 Blackwell Server Edition",
    tdpW: 600,
    aliases: ["RTX PRO 6000 Server Edition"],
    shortNames: ["RTX PRO 6000", "RTX PRO 6000 Blackwell"],
  },
  { name: "NVIDIA RTX PRO 6000 Blackwell Workstation Edition", tdpW: 600 },
  { name: "NVIDIA RTX PRO 6000 Blackwell Max-Q Workstation Edition", tdpW: 300, aliases: ["RTX PRO 6000 Max-Q"] },
  { name: "NVIDIA H200 NVL", tdpW: 600 },
  { name: "NVIDIA H100 PCIe", tdpW: 350 },
  { name: "NVIDIA H100 NVL", tdpW: 400 },
  { name: "NVIDIA H800", tdpW: 700 },
  { name: "NVIDIA A100-SXM4-40GB", tdpW: 400 },
  { name: "NVIDIA A100-PCIE-40GB", tdpW: 250 },
  { name: "NVIDIA A100 80GB PCIe", tdpW: 300, aliases: ["A100-PCIE-80GB"] },
  { name: "NVIDIA A800-SXM4-80GB", tdpW: 400 },
  { name: "NVIDIA A40", tdpW: 300 },
  { name: "NVIDIA A10", tdpW: 150 },
  { name: "NVIDIA L40", tdpW: 300 },
  { name: "Tesla V100-SXM2-16GB", tdpW: 300 },
  { name: "Tesla V100-SXM2-32GB", tdpW: 300 },
  { name: "Tesla V100-PCIE-16GB", tdpW: 250 },
  { name: "Tesla V100-PCIE-32GB", tdpW: 250 },
  { name: "NVIDIA RTX A4000", tdpW: 140 },
  { name: "NVIDIA RTX A5000", tdpW: 230 },
  { name: "NVIDIA RTX A6000", tdpW: 300 },
  { name: "NVIDIA GeForce RTX 3090", tdpW: 350 },
  { name: "NVIDIA GeForce RTX 4090", tdpW: 450 },
  { name: "AMD Instinct MI250X", tdpW: 500 },
  { name: "AMD Instinct MI300X", tdpW: 750, shortNames: ["MI300"] },
  { name: "AMD Instinct MI325X", tdpW: 1000, boardName: "MI325" },
  { name: "AMD Instinct MI350X", tdpW: 1000, boardName: "MI350" },
  { name: "AMD Instinct MI355X", tdpW: 1400, boardName: "MI355" },
];

/** The models that have a published rent. */
export const GPU_MODELS: readonly GpuModel[] = GPU_CATALOGUE.filter((entry) => "rateCents" in entry);

function bare(name: string): string {
  return name.toUpperCase().replace(/\b(?:NVIDIA|TESLA|GEFORCE|AMD|INSTINCT|OAM|VF)\b|[\s_-]/g, "");
}

/** The entry for a whole name, with or without the vendor's. A GB200 is no B200, so parts do not match. */
export function exactModel(model: string): Entry | undefined {
  return GPU_CATALOGUE.find(({ name, boardName = name, aliases = [] }) =>
    [name, boardName, ...aliases].map(bare).includes(bare(model)),
  );
}

/** Whether a name is only that on a model's board, as "AMD Instinct MI355 OAM" is for the MI355X. */
export function isBoardName(model: string): boolean {
  return GPU_CATALOGUE.some(({ boardName }) => boardName !== undefined && bare(boardName) === bare(model));
}

/** The entry for a whole name or a short one, such as H100. */
export function catalogued(model: string): Entry | undefined {
  return exactModel(model) ?? GPU_CATALOGUE.find(({ shortNames }) => shortNames?.map(bare).includes(bare(model)));
}

/** A model's design power by its whole name. Undefined if the name is not known. */
export function wattsOf(model: string): number | undefined {
  return exactModel(model)?.tdpW;
}

/** Whether two names certainly mean one model. */
export function isSameModel(one: string, other: string): boolean {
  return bare(exactModel(one)?.name ?? one) === bare(exactModel(other)?.name ?? other);
}

/** The value of an H100 as a part of its cost after year 0 to 5: the middles of ranges in secondary sources. */
export const RESIDUAL_BPS: readonly number[] = [10_000, 6_250, 4_250, 3_000, 1_750, 1_250];

/** Hours of an average month, 8,760 ÷ 12. */
export const MONTH_HOURS = 730n;
