import { catalogued, GPU_CATALOGUE, MONTH_HOURS, RESIDUAL_BPS } from "../../protocol/hardware/gpuModels.ts";
import { areStepsGentle, MAX_FREE_COUNT, MONTH_CHANGE_BPS } from "../../protocol/leasing/rentSteps.ts";
import { assetsOf, decimalOf } from "../dealFigures.ts";
import { assumedLeaseTermsOf } from "./assumedTerms.ts";
import type { Written } from "./fields.ts";
import type { Reading } from "./reading.ts";
import type { DealLease, DealLot } from "./types.ts";

// The lots and leases of a deal file.

type WrittenLease = Written["leases"][number];

const WORST_BUCKET = 7;
const [MAX_STEP_COUNT, MAX_STEP_BPS] = [10, 60_000];
const STEP_FIELDS = ["steps", "freeMonths", "stepDownBpsPerYear", "stepUpBpsPerYear"] as const;

/** The lots. Those of one model share its power, so only one of them has to give that. */
export function lotsOf({ lots }: Written, reading: Reading): DealLot[] {
  const isOwnModel = (model: string) => lots.some((lot) => lot.model === model && lot.tdpW !== undefined);
  const models = lots.map(({ model }) => (isOwnModel(model) ? model : (catalogued(model)?.name ?? model)));
  return lots.map(({ lease: _lease, operatingCosts: _costs, ...lot }, index) => {
    const [path, model] = [`/lots/${index}`, models[index]!];
    const alike = lots.filter((_, other) => models[other] === model);
    const tdpW =
      alike.find((one) => one.tdpW !== undefined)?.tdpW ??
      reading.assume(`${path}/tdpW`, catalogued(model)?.tdpW ?? 0, `the catalogue's ${model}`);
    const residualBps =
      lot.residualBps ?? reading.assume(`${path}/residualBps`, [...RESIDUAL_BPS], "reported resale values of the H100");
    const known = GPU_CATALOGUE.map(({ name }) => name).join(", ");
    reading.demand(tdpW > 0, `${path}/model`, `must be one of ${known}; for another model, add its watts as tdpW`);
    const own = lot.residualBps ?? [];
    const falls = own.every((bps, year) => bps <= (own[year - 1] ?? bps));
    reading.demand(falls, `${path}/residualBps`, "must not rise from year to year", ["residualBps"]);
    const rule = "another lot gives the same model a different tdpW";
    reading.demand((lot.tdpW ?? tdpW) === tdpW, `${path}/model`, rule, ["tdpW"]);
    if (lot.residualBps === undefined && alike.some((one) => one.residualBps !== undefined))
      reading.notes.push(
        `${path} has no resale curve, so the credit report gives it the default one, and not that of another ${model}. To share a curve, write residual in each lot.`,
      );
    return { name: `Lot ${index + 1}`, gridZone: lot.country, ...lot, model, tdpW, residualBps };
  });
}

/** The leases: those in their lots, then those of the list. */
export function leasesOf(file: Written, termMonths: number, reading: Reading): DealLease[] {
  const placed = [
    ...file.lots.flatMap(({ lease }, lot) => (lease ? { lease, lot, path: `/lots/${lot}/lease` } : [])),
    ...file.leases.map((lease, index) => ({ lease, lot: lease.lot ?? index, path: `/leases/${index}` })),
  ];
  const [first] = placed;
  if (first === undefined)
    reading.demand(false, "/lots/0/lease", 'one lot at least needs a lease, like { "rentPerGpuHour": "2.50" }', [
      "leases",
    ]);
  else
    reading.demand(
      placed.some(({ lease }) => lease.startMonth === 0),
      `${first.path}/startMonth`,
      "at least one lease must start in month 0, because the first payment date needs rent",
    );
  return placed.map(({ lease, lot, path }, index) => {
    const { rentPerGpuHour, freeMonths, stepDownBpsPerYear, stepUpBpsPerYear, prepayment, reletting, ...kept } = lease;
    reading.demand(lot < file.lots.length, `${path}/lot`, `must be below ${file.lots.length}`, ["lots"]);
    reading.demand((lease.lot ?? lot) === lot, `${path}/lot`, `must be ${lot}, the lot that the lease is written in`);
    const isOnly = placed.findIndex((other) => other.lot === lot) === index;
    reading.demand(isOnly, `${path}/lot`, "this lot already has a lease", ["lot"]);
    if (lease.bucket > WORST_BUCKET) reading.notes.push(`${path}/bucket is read as ${WORST_BUCKET}, the worst.`);
    const months = lease.months ?? termMonths - lease.startMonth;
    reading.demand(months > 0, `${path}/startMonth`, `must be below the term of ${termMonths} months`, [
      "termMonths",
      "months",
    ]);
    const rule = `must be at most the lease's ${months} months`;
    reading.demand((lease.exit?.firmMonths ?? 0) <= months, `${path}/exit/firmMonths`, rule, ["months", "termMonths"]);
    const price = priceOf(lease, file.lots[lot]?.gpuCount ?? 1, path, reading);
    checkService(lease, price.pricing, path, reading);
    const steps = stepsOf(lease, months, path, reading);
    return {
      lessee: `Lessee ${index + 1}`,
      ...kept,
      lot,
      months,
      bucket: Math.min(lease.bucket, WORST_BUCKET),
      ...price,
      ...(steps.length > 0 && { steps }),
      ...assumedLeaseTermsOf(
        file,
        lease,
        { months, leftMonths: termMonths - lease.startMonth - months, path },
        reading,
      ),
    };
  });
}

function priceOf(
  lease: WrittenLease,
  gpuCount: number,
  path: string,
  reading: Reading,
): Pick<DealLease, "pricing" | "rent" | "gpuHourRate"> {
  const { rentPerGpuHour, pricing = lease.gpuHourRate === undefined ? "TakeOrPay" : "Metered" } = lease;
  const field = pricing === "TakeOrPay" ? "rent" : "gpuHourRate";
  const demand = (isSound: boolean, key: string, rule: string) =>
    reading.demand(isSound, `${path}/${key}`, `a lease with ${pricing} pricing ${rule}`, ["pricing"]);
  demand((lease[field] ?? rentPerGpuHour) !== undefined, field, "needs this field or rentPerGpuHour");
  for (const other of pricing === "TakeOrPay" ? (["gpuHourRate"] as const) : (["rent", ...STEP_FIELDS] as const))
    demand(lease[other] === undefined, other, "cannot have this field");
  reading.demandOne(`${path}/${field}`, `${path}/rentPerGpuHour`);
  if (rentPerGpuHour === undefined) return { pricing };
  if (pricing === "Metered") return { pricing, gpuHourRate: rentPerGpuHour };
  const rentAssets = assetsOf(rentPerGpuHour) * BigInt(gpuCount) * MONTH_HOURS;
  reading.demand(rentAssets < 10n ** 21n, `${path}/rentPerGpuHour`, "must give a monthly rent of at most 15 digits");
  return { pricing, rent: decimalOf(rentAssets) };
}

function checkService(
  { tripleNet, sla }: WrittenLease,
  pricing: DealLease["pricing"],
  path: string,
  reading: Reading,
): void {
  const isNet = !tripleNet || (pricing === "TakeOrPay" && sla.length === 0);
  reading.demand(isNet, `${path}/tripleNet`, "is possible only for take-or-pay leases without an SLA");
  for (const [index, step] of sla.entries()) {
    const above = sla[index - 1];
    reading.demand(
      above === undefined || (step.availabilityBps < above.availabilityBps && step.creditBps > above.creditBps),
      `${path}/sla/${index}`,
      "each step needs a lower availability and a higher credit than the step before",
      ["availabilityBps", "creditBps"],
    );
  }
}

/** The steps of the rent: the file's own, or those of its free months and its yearly change. */
function stepsOf(lease: WrittenLease, months: number, path: string, reading: Reading): NonNullable<DealLease["steps"]> {
  const { freeMonths = 0, stepDownBpsPerYear = 0, stepUpBpsPerYear = 0 } = lease;
  const needs = ["months", "termMonths", "fromMonth", "rentBps", ...STEP_FIELDS];
  reading.demandOne(`${path}/steps`, `${path}/freeMonths`);
  reading.demandOne(`${path}/steps`, `${path}/stepDownBpsPerYear`, `${path}/stepUpBpsPerYear`);
  const isPaid = freeMonths === 0 || freeMonths < months;
  reading.demand(isPaid, `${path}/freeMonths`, `must be below the lease's ${months} months`, ["months", "termMonths"]);
  const growth = BigInt(10_000 + stepUpBpsPerYear - stepDownBpsPerYear);
  const bpsOf = (month: number) => {
    const years = BigInt(Math.floor(month / 12));
    return month < freeMonths ? 0 : Number((10_000n * growth ** years) / 10_000n ** years);
  };
  const monthly = Array.from({ length: months }, (_, fromMonth) => ({ fromMonth, rentBps: bpsOf(fromMonth) }));
  const steps =
    lease.steps ?? monthly.filter(({ rentBps }, month) => rentBps !== (monthly[month - 1]?.rentBps ?? 10_000));
  const demand = (isSound: boolean, rule: string) =>
    reading.demand(isSound, `${path}/${STEP_FIELDS.findLast((key) => key in lease) ?? "steps"}`, rule, needs);
  demand(
    steps.every(({ fromMonth }, index) => fromMonth < (steps[index + 1]?.fromMonth ?? months)),
    `must have rising months below the lease's ${months}`,
  );
  demand(
    areStepsGentle(steps.map(({ fromMonth, rentBps }) => ({ fromPeriodIndex: fromMonth, rentBps }))),
    `can make only the first ${MAX_FREE_COUNT} months free, and change the rent by at most ${MONTH_CHANGE_BPS / 100}% for each month since the step before`,
  );
  demand(steps.length <= MAX_STEP_COUNT, `gives ${steps.length} steps of rent, and a lease can have ${MAX_STEP_COUNT}`);
  demand(
    steps.every(({ rentBps }) => rentBps <= MAX_STEP_BPS),
    "must not raise the rent more than sixfold",
  );
  return steps;
}
