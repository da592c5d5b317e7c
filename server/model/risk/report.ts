import { yieldToWorstOf } from "../call/dealWorst.ts";
import { amountOf, type Deal } from "../dealFile.ts";
import { seniorOwedAssets } from "../facility.ts";
import type { StepKind } from "../types.ts";
import { calmCourse, type Course } from "./course.ts";
import { dayText } from "./figureWords.ts";
import { totalOf } from "./lettings.ts";
import { averageLifeOf, hasHappened, lossOf, salesOf, yieldOf } from "./measures.ts";
import { cashFlowOf, operatingShareOf, operatorOf } from "./operating.ts";
import { coverOf, runPath } from "./path.ts";
import { randomPaths } from "./randomPaths.ts";
import type { Collateral, CreditReport, DateReport, ScenarioReport } from "./reportData.ts";
import { DEAR_POWER, stressesOf, type Stress } from "./scenarios.ts";
import { startOf, type Start } from "./start.ts";
import { storyOf } from "./story.ts";
import { discountRateOf, letValue, poolValue, wayValue, worthsOf, type HeldLot } from "./value.ts";

export const REPORT_PATHS = 2_000;
export const MAX_REPORT_PATHS = 100_000;

const STATES = ["Enforcement", "EarlyAmortisation", "CashTrap"] as const;
const PERCENTS = Array.from({ length: 101 }, (_, percent) => percent / 100);

/** The figures that a credit committee needs, from the independent model alone. Equal arguments give equal figures. */
export function creditReport(deal: Deal, { paths = REPORT_PATHS, seed = "1" } = {}): CreditReport {
  if (!Number.isInteger(paths) || paths < 1 || paths > MAX_REPORT_PATHS)
    throw new RangeError(`the number of paths must be a whole number from 1 to ${MAX_REPORT_PATHS}`);
  const start = startOf(deal);
  const { classes, drawnAssets, reserveAssets } = start.facility;
  const unit = Number(amountOf(deal, "1"));
  const sources = [...deal.classes, { name: "residual", target: deal.residual.target }].map(({ name, target }) => ({
    name,
    amount: Number(target),
  }));
  const runs = stressesOf(start).map((stress) => scenarioOf(start, stress, unit));
  const { losses, ...shares } = sampleOf(start, paths, seed);
  const unlinked = sampleOf(start, paths, seed, 0);
  const breakEvens = breakEvensOf(start);
  const yieldToWorst = yieldToWorstOf(deal, start);
  return {
    deal: deal.name,
    currency: deal.currency?.code ?? "USD",
    sources,
    uses: {
      lots: totalOf([...drawnAssets.values()].map(Number)) / unit,
      reserve: Number(reserveAssets) / unit,
      returned: totalOf(classes.map((book) => Number(book.principalPaidAssets))) / unit,
    },
    cashFlow: cashFlowOf(runs[0]!.path, runs[0]!.dates, unit),
    collateral: collateralOf(start, unit),
    classes: sources.map((source, index) => ({
      ...source,
      ...(deal.ownership === "loan" && { amount: start.stakes[index]! / unit }),
      ...runs[0]!.scenario.classes[index]!,
      ...lossFigures(losses[index]!),
      unlinkedLoss: meanOf(unlinked.losses[index]!),
      ...breakEvens[index]!,
    })),
    ...(yieldToWorst && { yieldToWorst }),
    scenarios: runs.map(({ scenario }) => scenario),
    dates: runs[0]!.dates,
    paths: { count: paths, seed, ...shares },
  };
}

function collateralOf({ deal, facility, fundedAt }: Start, unit: number): Collateral {
  const worths = worthsOf(deal, facility, fundedAt, 0);
  const lots = worths.map((worth, index) => {
    const { cost, book, haircut, ways } = worth;
    const [way] = ways.toSorted((one, other) => wayValue(one, haircut) - wayValue(other, haircut));
    const lease = deal.leases.find(({ lot }) => lot === index);
    return {
      name: deal.lots[index]!.name,
      cost: cost / unit,
      rent: (way?.rent ?? 0) / unit,
      hardware: (way === undefined ? book : Math.min(way.hardware, way.price)) / unit,
      haircut,
      discountRate: way === undefined ? null : discountRateOf(deal, lease!),
      value: Math.min(cost, letValue(worth)) / unit,
    };
  });
  const debt = Number(seniorOwedAssets(facility, BigInt(fundedAt))) / unit;
  const reserve = Number(facility.reserveAssets) / unit;
  const cost = totalOf(lots.map((lot) => lot.cost));
  const pooled = (lease: HeldLot["lease"]) => poolValue(worths.map((worth) => ({ worth, lease, debts: 0 }))) / unit;
  const value = pooled("paid") + reserve;
  const loanToHardware = ratioOf(debt, pooled("over") + reserve);
  return {
    debt,
    cost,
    reserve,
    fixedFees: Math.max(0, totalOf(lots.map((lot) => lot.value)) - pooled("paid")),
    value,
    loanToCost: debt / cost,
    loanToValue: ratioOf(debt, value),
    loanToHardware,
    lots,
  };
}

function scenarioOf(start: Start, { name, title, premise, course }: Stress, unit: number) {
  const dates: DateReport[] = [];
  const repaid = start.facility.classes.map((book) => [book.principalPaidAssets]);
  const path = runPath(start, course, (facility, date, nowAt, value) => {
    const paid = (...kinds: StepKind[]) =>
      totalOf(date.steps.map(({ kind }, place) => (kinds.includes(kind) ? Number(date.paidAssets[place]) : 0))) / unit;
    facility.classes.forEach((book, index) => repaid[index]!.push(book.principalPaidAssets));
    dates.push({
      on: dayText(date.dueAt),
      rent: Number(date.rentAssets) / unit,
      fees: paid("Fee", "FeeExcess"),
      interest: paid("Interest"),
      principal: paid("Principal", "Turbo"),
      residual: paid("Residual"),
      debt: Number(seniorOwedAssets(facility, date.dueAt)) / unit,
      reserve: Number(facility.reserveAssets) / unit,
      trapped: Number(facility.trappedAssets) / unit,
      value: value / unit,
      cover: coverOf(facility, date),
      loanToValue: ratioOf(Number(seniorOwedAssets(facility, nowAt)), value),
    });
  });
  const ranked = (key: "cover" | "loanToValue", sign: number, first: { ratio: number | null; on: string }[] = []) =>
    [...first, ...dates.map((date) => ({ ratio: date[key], on: date.on }))]
      .flatMap(({ ratio, on }) => (ratio === null ? [] : { ratio, on }))
      .sort((one, other) => sign * (one.ratio - other.ratio))[0] ?? null;
  const scenario: ScenarioReport = {
    name,
    title,
    story: name === DEAR_POWER ? premise : storyOf(start.deal, premise, path, dates, unit),
    worstState: STATES.find((state) => hasHappened(path, state)) ?? "Performing",
    lowestCover: ranked("cover", 1),
    highestLoanToValue: ranked("loanToValue", -1, [
      { ratio: collateralOf(start, unit).loanToValue, on: start.deal.startOn },
    ]),
    rent: totalOf(dates.map(({ rent }) => rent)),
    sales: salesOf(path) / unit,
    operator: operatorOf(path, unit),
    classes: path.facility.classes.map(({ terms }, index) => {
      const principal = repaid[index]!.map((total, date, totals) => Number(total - (totals[date - 1] ?? 0n)));
      const repayments = terms.kind === "Residual" ? path.flows[index]! : principal;
      return {
        yield: yieldOf(path, index),
        averageLifeYears: averageLifeOf(start, repayments, start.stakes[index]!),
        loss: lossOf(path, index),
      };
    }),
  };
  return { scenario, dates, path };
}

/** Each class's loss on each random path, and how often the facility was in each state. */
function sampleOf(start: Start, count: number, seed: string, correlationBps?: number) {
  const losses = start.facility.classes.map(() => new Float64Array(count));
  const seen = { CashTrap: 0, EarlyAmortisation: 0, Enforcement: 0 };
  const pathOf = randomPaths(start, seed, correlationBps);
  for (let number = 0; number < count; number++) {
    const path = pathOf(number);
    losses.forEach((own, index) => (own[number] = lossOf(path, index)));
    for (const state of STATES) seen[state] += Number(hasHappened(path, state));
  }
  return {
    losses,
    trappedShare: seen.CashTrap / count,
    amortisedShare: seen.EarlyAmortisation / count,
    enforcedShare: seen.Enforcement / count,
  };
}

function lossFigures(losses: Float64Array) {
  const expectedLoss = meanOf(losses);
  return {
    expectedLoss,
    expectedLossError: Math.sqrt(meanOf(losses.map((loss) => (loss - expectedLoss) ** 2)) / losses.length),
    lossChance: meanOf(losses.map((loss) => Number(loss > 0))),
    tailLoss: meanOf(losses.toSorted().subarray(-Math.ceil(losses.length / 100))),
  };
}

/** Every level is tried, because triggers can make a class lose at one level and not at a harder one. */
function breakEvensOf(start: Start) {
  const calm = calmCourse(start);
  const { classes } = start.facility;
  const firstLosing = (levels: readonly number[], changeOf: (level: number) => Partial<Course>) => {
    const paths = levels.map((level) => runPath(start, { ...calm, ...changeOf(level) }));
    return classes.map((_, index) => levels.find((_level, place) => lossOf(paths[place]!, index) > 0) ?? null);
  };
  const defaults = firstLosing(PERCENTS, (rate) => ({ paid: (month) => (1 - rate) ** ((month + 1) / 12) }));
  // Operating costs do not fall with the rent, so the whole fall comes out of what their fee leaves.
  const left = Math.max(Number.EPSILON, 1 - operatingShareOf(start.deal));
  const falls = firstLosing(PERCENTS, (fall) => ({ paid: () => Math.max(0, 1 - fall / left), resale: () => 1 - fall }));
  const length = Math.max(...start.deal.leases.map(({ startMonth, months }) => startMonth + months));
  const months = firstLosing(
    Array.from({ length }, (_, back) => length - back),
    (month) => ({ stopMonths: start.lessees.map(() => month - 1) }),
  );
  return classes.map((_, index) => ({
    breakEvenDefault: defaults[index] ?? null,
    breakEvenRentFall: falls[index] ?? null,
    exposedUntilMonth: months[index] ?? null,
  }));
}

function meanOf(values: Float64Array): number {
  return totalOf(values) / values.length;
}

function ratioOf(debt: number, value: number): number | null {
  return value === 0 ? null : debt / value;
}
