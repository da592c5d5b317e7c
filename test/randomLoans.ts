import { randomOf, seedOf } from "../server/model/risk/random.ts";

// Plausible loans in many ways of writing, each from a number.

export interface LoanLease {
  lessee: string;
  grade: number;
  unrated?: boolean;
  rent?: number;
  rentPerGpuHour?: number;
  gpuHourRate?: number;
  months?: number;
  dueDays?: number;
  stepDownPerYear?: string;
  prepayment?: { amount: number };
  reletting?: { gpuHourRate: number; emptyMonths: number };
}

export interface LoanTranche {
  principal: number;
  coupon: string;
  amortisation: string;
  dayCount: string;
  balloon?: number;
  balance?: number;
  floating?: object;
  pariPassu?: boolean;
}

export interface LoanFile {
  name: string;
  termMonths: number;
  asOf?: string;
  lots: {
    gpus: number;
    cost: number;
    ageMonths?: number;
    residual?: string[];
    lease: LoanLease;
    [key: string]: unknown;
  }[];
  classes: LoanTranche[];
  operatingCosts: Record<string, number>;
  policy: Record<string, string | number>;
  [key: string]: unknown;
}

export function randomLoan(number: number): LoanFile {
  const random = randomOf(seedOf("loan", number));
  const pick = <T>(...choices: T[]) => choices[Math.floor(random() * choices.length)]!;
  const between = (least: number, most: number) => least + random() * (most - least);
  const sometimes = (chance: number, fields: object) => (random() < chance ? fields : {});
  const termMonths = pick(24, 24, 36);
  const gpus = pick(64, 128, 256, 512);
  const cost = gpus * Math.round(between(32, 48)) * 1000;
  const price = Math.round(between(22, 36) * (termMonths === 24 ? 1.25 : 1)) / 10;
  const firm = { lessee: "L", grade: pick(2, 3, 4), rentPerGpuHour: price };
  const reletting = { gpuHourRate: Math.round(13 * price) / 10, emptyMonths: pick(0, 1, 4) };
  const lease: LoanLease = pick<LoanLease>(
    { ...firm, ...sometimes(0.4, { prepayment: { amount: cost * 0.08 } }) },
    { ...firm, ...sometimes(0.5, { stepDownPerYear: "10%" }), ...sometimes(0.3, { dueDays: 30 }) },
    { lessee: "L", grade: 4, unrated: true, gpuHourRate: Math.round(14 * price) / 10 },
    { ...firm, months: termMonths - 12, reletting },
  );
  const debt = Math.round((cost * between(0.4, 0.68)) / 4000) * 4000;
  const tranche = (principal: number, coupon: number): LoanTranche => ({
    principal,
    coupon: `${coupon}%`,
    amortisation: pick("level", "level", "linear"),
    dayCount: pick("30/360", "30/360", "actual/360", "actual/365"),
  });
  const isSplit = random() < 0.3;
  const senior = tranche(isSplit ? debt * 0.75 : debt, pick(8, 10, 12));
  const junior = { ...tranche(debt * 0.25, 13), ...sometimes(0.5, { pariPassu: true }) };
  const isRunning = random() < 0.25;
  const sweep = isSplit || isRunning ? {} : { amortisation: "sequential" };
  Object.assign(
    senior,
    pick<object>({}, {}, { balloon: senior.principal / 10 }, { balloon: debt / 50 }, sweep, { amortisation: "bullet" }),
  );
  Object.assign(senior, sometimes(0.2, { floating: { index: "SOFR", assumed: "4%" }, coupon: "5%" }));
  const lot = { model: pick("NVIDIA H200", "NVIDIA B200"), gpus, country: "US", cost, lease };
  const used = {
    ...lot,
    gpus: 32,
    cost: 600_000,
    residual: ["100%", "80%", "65%", "50%"],
    lease: { ...firm, lessee: "M" },
  };
  return {
    name: `loan-${number}`,
    ownership: pick("loan", "loan", "loan", "purchase"),
    start: pick("2026-03-15", "2026-01-31", "2026-06-01"),
    ...(isRunning && { asOf: "2026-12-20" }),
    termMonths,
    paymentFrequency: pick("monthly", "monthly", "quarterly"),
    lots: [{ ...lot, ...sometimes(0.2, { ageMonths: 6 }) }, ...(random() < 0.2 ? [used] : [])],
    operatingCosts: { powerPerKWh: 0.08, colocationPerKWMonth: 140, staffPerGpuMonth: 30 },
    operation: { allocated: "85%" },
    classes: isSplit ? [senior, junior] : [senior],
    reserveMonths: pick(3, 6, 6),
    ...sometimes(0.15, { reserve: { debt: "3%" } }),
    ...sometimes(0.1, { anticipatedRepaymentMonth: 12 }),
    ...sometimes(0.2, { fees: [{ name: "Servicer", collections: "1%" }] }),
    minDscr: pick("1.15x", "1.35x"),
    policy: pick<LoanFile["policy"]>({}, { saleMonths: pick(2, 4, 9) }, { salePrice: "55%", targetAdvance: "60%" }),
  };
}

export function edited(file: LoanFile, change: (copy: LoanFile) => unknown): LoanFile {
  const copy = structuredClone(file);
  change(copy);
  return copy;
}

const rounded = (amount: number) => Number(amount.toFixed(4));

export function scalePrices({ lots }: LoanFile, factor: number): void {
  for (const { lease } of lots) {
    for (const key of ["rentPerGpuHour", "gpuHourRate"] as const)
      if (lease[key]) lease[key] = rounded(lease[key] * factor);
    if (lease.reletting) lease.reletting.gpuHourRate = rounded(lease.reletting.gpuHourRate * factor);
  }
}

export function scaleDebts({ classes }: LoanFile, factor: number): void {
  for (const one of classes)
    for (const key of ["principal", "balloon"] as const)
      if (one[key]) one[key] = Number((one[key] * factor).toFixed(2));
}
