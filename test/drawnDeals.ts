import { dayOf, later, noonOf } from "../server/model/deal/dates.ts";
import { randomOf, seedOf } from "../server/model/risk/random.ts";

// Deal files with draws.

const H200 = {
  model: "NVIDIA H200",
  gpus: 256,
  country: "US",
  cost: "10,000,000",
  lease: { lessee: "Customer", rentPerGpuHour: "2.40" },
};

/** Three equal deliveries, each with its whole term. */
export const OWN_TERMS = {
  name: "three-deliveries",
  ownership: "loan",
  start: "2027-02-01",
  termMonths: 36,
  lots: [H200, H200, H200],
  operatingCosts: {},
  classes: [{ principal: "19,500,000", coupon: "9.5%" }],
  reserveMonths: 6,
  policy: { saleMonths: 4 },
  draws: {
    committedOn: "2027-01-01",
    availableUntil: "2028-02-01",
    commitmentFee: "0.5%",
    maturity: "own",
    deliveries: ["2027-02-01", "2027-06-01", "2027-11-01"].map((on, lot) => ({ lots: [lot], on })),
  },
};

/** Three unequal deliveries with prepayments. Their debts and their leases end on one day. */
export const COMMON_END = {
  name: "common-end",
  ownership: "loan",
  start: "2027-03-01",
  termMonths: 42,
  lots: [512, 128, 384].map((gpus) => ({
    model: "NVIDIA B200",
    gpus,
    country: "US",
    cost: gpus * 50_000,
    lease: { lessee: "Customer", grade: "BB", rentPerGpuHour: "2.90", prepayment: { amount: gpus * 5_000 } },
  })),
  operatingCosts: {},
  classes: [{ principal: "32,000,000", coupon: "10%", upfrontFee: "1.5%" }],
  reserveMonths: 3,
  minDscr: "1.15x",
  policy: { targetCover: "1.25x", saleMonths: 4 },
  draws: {
    committedOn: "2027-01-01",
    availableUntil: "2028-06-01",
    commitmentFee: "1%",
    maturity: "common",
    deliveries: ["2027-03-01", "2027-07-01", "2028-01-01"].map((on, lot) => ({ lots: [lot], on })),
  },
};

/** A copy of a file with other values at some paths, like `draws/maturity`. */
export function changed(file: object, changes: Record<string, unknown>): object {
  const copy = JSON.parse(JSON.stringify(file)) as Record<string, unknown>;
  for (const [path, value] of Object.entries(changes)) {
    const names = path.split("/");
    names.slice(0, -1).reduce((at, name) => at[name] as typeof at, copy)[names.at(-1)!] = value;
  }
  return copy;
}

/** The same number gives the same deal. */
export function randomDrawnDeal(number: number) {
  const random = randomOf(seedOf("draws", number));
  const between = (least: number, most: number) => least + Math.floor(random() * (most - least + 1));
  const pick = <T>(...choices: T[]) => choices[between(0, choices.length - 1)]!;
  const [currency, perDollar, index] = pick(
    ["USD", 1, "SOFR"],
    ["USD", 1, "SOFR"],
    ["EUR", 0.9, "€STR"],
    ["JPY", 150, "TONA"],
  );
  const money = (dollars: number) => Math.round(dollars * perDollar);
  const startAt = noonOf("2027-01-01") + between(0, 364) * 86_400;
  const termMonths = between(30, 60);
  let lastAt = startAt;
  const days = Array.from({ length: between(2, 4) }, (_, place) => {
    if (place > 0) lastAt = pick(lastAt + between(0, 20) * 86_400, later(lastAt, between(1, 4)));
    return dayOf(lastAt);
  });
  const lots = days.map(() => {
    const gpus = between(64, 512);
    const price = money(between(220, 340)) / 100;
    const lease = { ...pick({ rentPerGpuHour: price }, { rentPerGpuHour: price }, { gpuHourRate: price }) };
    return {
      ...H200,
      gpus,
      cost: money(gpus * between(30_000, 42_000)),
      ...pick({}, {}, { ageMonths: between(1, 18) }),
      lease: { ...lease, ...pick({}, { months: termMonths }), ...pick({}, {}, { dueDays: 30 }) },
    };
  });
  const debt = (lots.reduce((sum, { cost }) => sum + cost, 0) * between(45, 75)) / 100;
  const classes = pick([1], [1], [0.7, 0.3], [0.5, 0.3, 0.2]).map((part) => ({
    principal: Math.round(debt * part),
    balloon: pick(0, 0, Math.round((debt * part) / 20)),
    ...pick({ coupon: `${between(5, 12)}%` }, { spread: `${between(2, 6)}%`, floating: index }),
    amortisation: pick("level", "linear"),
  }));
  const lateMonths = between(1, 6);
  return {
    name: `random-${number}`,
    ownership: pick("loan", "purchase"),
    currency,
    start: days[0]!,
    termMonths,
    paymentFrequency: pick("monthly", "monthly", "quarterly"),
    lots,
    operatingCosts: {},
    classes,
    fees: pick([], [{ name: "Agent", fixed: money(between(5_000, 40_000)) }]),
    ...pick({ reserveMonths: between(0, 6) }, { reserve: { target: Math.round(debt / 30) } }),
    policy: pick({}, { saleMonths: between(2, 9) }, { targetCover: "1.6x", salePrice: "50%" }),
    draws: {
      committedOn: dayOf(later(startAt, -1)),
      availableUntil: dayOf(later(lastAt, pick(0, lateMonths, lateMonths))),
      commitmentFee: "0.75%",
      maturity: pick("own", "common"),
      lateMonths,
      deliveries: days.map((on, lot) => ({ lots: [lot], on })),
    },
  };
}
