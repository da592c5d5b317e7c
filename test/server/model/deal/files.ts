import fc from "fast-check";

import { parseDeal } from "../../../../server/model/dealFile.ts";

// Deal files for tests: a simple one with changes, and random ones near the limits.

export interface Changes {
  readonly lot?: object;
  readonly lease?: object;
  readonly senior?: object;
  readonly [field: string]: unknown;
}

export function fileWith({ lot, lease, senior, ...deal }: Changes = {}) {
  return {
    name: "simple",
    start: "2027-02-01",
    termMonths: 12,
    lots: [{ model: "H200", gpus: 8, country: "US", cost: "1m", lease: { rent: "90k", ...lease }, ...lot }],
    classes: [{ principal: "600k", coupon: "8%", ...senior }],
    ...deal,
  };
}

export const read = (changes?: Changes) => parseDeal("deal.json", fileWith(changes));
export const dealWith = (changes?: Changes) => read(changes).content;

/** An object that has each field in one case of three. */
function some(choices: Record<string, unknown[]>) {
  const rarely = (values: unknown[]) => fc.constantFrom(...values.flatMap((value) => [undefined, undefined, value]));
  return fc.record(Object.fromEntries(Object.entries(choices).map(([key, values]) => [key, rarely(values)])));
}

/** Files that start in 2026. Many break a rule. */
export function randomFiles(count: number, seed: number): object[] {
  const sofr = (floor: string, cap: string) => ({ index: "SOFR", floor, cap });
  const parts = fc.record({
    start: fc.constantFrom("2026-01-31", "2026-02-28", "2026-05-01", "2026-08-30", "2026-10-15"),
    termMonths: fc.constantFrom(1, 2, 7, 13, 48, 120),
    scale: fc.constantFrom(
      ["1m", "600k"],
      ["1m", "600k"],
      ["3", "1"],
      ["3", "0.9"],
      ["100bn", "79bn"],
      ["100bn", "80bn"],
    ),
    coupon: fc.constantFrom("0%", "8%", "8%", "100%"),
    deal: some({
      currency: ["JPY"],
      paymentFrequency: ["quarterly", "half-yearly"],
      firstPayment: ["2026-11-30", "2027-01-02"],
      calendar: ["US", "JP", "TARGET"],
      businessDayConvention: ["modified following", "preceding", "modified preceding"],
      minDscr: [0, "0.05x", "6x"],
      reserveMonths: [0, 24],
      reserve: [{ debt: "3%" }, { debt: "100%", floor: "1" }, { initial: "0" }],
      covenants: [{ covenantCureDays: 7 }, { covenantCureDays: 8 }, { covenantCureDays: 0, minCoverage: 0, maxLtv: 0 }],
      fees: [[{ name: "servicer", collections: "100%" }]],
    }),
    lease: some({
      freeMonths: [1, 6],
      stepDownPerYear: ["10%", "30%"],
      dueDays: [0, 12, 30, 91],
      sla: [0, 1, 10_000].map((creditBps) => [{ availability: "100%", creditBps }]),
    }),
    senior: some({
      dayCount: ["30/360", "actual/360", "actual/365"],
      amortisation: ["balloon", "sequential"],
      floating: ["SOFR", sofr("92%", "92%"), sofr("0%", "93%"), sofr("2%", "1%")],
      balloon: ["0", "1"],
    }),
  });
  return fc
    .sample(fc.noBias(parts), { numRuns: count, seed })
    .map(({ deal, senior, coupon, scale: [cost, principal], ...rest }) =>
      fileWith({ ...rest, ...deal, lot: { cost }, senior: { ...senior, coupon, principal } }),
    );
}
