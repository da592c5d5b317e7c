import { YEAR_SEC } from "../../protocol/seconds.ts";
import { LIFE_MONTH_COUNT } from "../../schemas/papers.ts";
import { yieldToWorstOf } from "../call/dealWorst.ts";
import { assumptionsOf, withoutAssumptions } from "../deal/assumptions.ts";
import { noonOf } from "../deal/dates.ts";
import { costFeeIndexOf, operatingFeeIndexOf } from "../deal/budget.ts";
import { ownPolicyWords } from "../deal/policyWords.ts";
import type { ReadingRules } from "../deal/reading.ts";
import { readWritten } from "../deal/resolve.ts";
import type { DealPolicy } from "../deal/types.ts";
import { amountOf, type Deal } from "../dealFile.ts";
import { openWithoutAgent } from "./agent.ts";
import { agreedDatesOf, caseOf, onSchedule, termCountOf } from "./cases.ts";
import { collateralOf } from "./collateral.ts";
import { calmCourse, leadCourse, type Course } from "./course.ts";
import { economyOf } from "./economy.ts";
import { dayText } from "./figureWords.ts";
import { gapOf } from "./gap.ts";
import { totalOf } from "./lettings.ts";
import { averageLifeOf, findWorstState, hasHappened, lossOf, salesOf, STATES, yieldOf } from "./measures.ts";
import { cashFlowOf, operatorOf } from "./operating.ts";
import { runPath } from "./path.ts";
import { policyOf } from "./policy.ts";
import { randomPaths } from "./randomPaths.ts";
import type { CreditReport, KeyFigures, ScenarioReport, Sizing } from "./reportData.ts";
import { leadNameOf, stressesOf, type Stress } from "./scenarios.ts";
import { lowestTestOf, scheduledCoverOf, sensitivityOf } from "./sensitivity.ts";
import { sizerOf } from "./sizing.ts";
import type { Start } from "./start.ts";
import { storyOf } from "./story.ts";
import { bookOf } from "./value.ts";
import { defaultsOf } from "./worstDefault.ts";

export const REPORT_PATHS = 2_000;
export const MAX_REPORT_PATHS = 100_000;

const PERCENTS = Array.from({ length: 101 }, (_, percent) => percent / 100);

interface ReportOptions {
  readonly paths?: number;
  readonly seed?: string;
  /** The content of the deal's file. The debt is sized only with it, because defaults such as the reserve follow the debt. */
  readonly file?: unknown;
  /** The rules by which that file gave the deal, if it is a stored application's. */
  readonly rules?: ReadingRules | undefined;
  /** These two overrule the policy of the deal's file. */
  readonly targetCover?: number | undefined;
  readonly policy?: DealPolicy;
}

/** The figures that a credit committee needs, from the independent model alone. Equal arguments give equal figures. */
export function creditReport(written: Deal, options: ReportOptions = {}): CreditReport {
  const { paths = REPORT_PATHS, seed = "1", file, rules, targetCover } = options;
  const cover = targetCover === undefined ? {} : { targetCoverBps: Math.round(targetCover * 10_000) };
  const deal = { ...written, policy: { ...written.policy, ...options.policy, ...cover } };
  if (!Number.isInteger(paths) || paths < 1 || paths > MAX_REPORT_PATHS)
    throw new RangeError(`the number of paths must be a whole number from 1 to ${MAX_REPORT_PATHS}`);
  const start = economyOf(deal);
  const closing = economyOf(withoutAssumptions(deal, ["asOf"]));
  const { classes, drawnAssets, reserveAssets } = closing.facility;
  const unit = Number(amountOf(deal, "1"));
  const sources = [...deal.classes, { name: "residual", target: deal.residual.target }].map(({ name, target }) => ({
    name,
    amount: Number(target),
  }));
  const unaided = openWithoutAgent(start);
  const runs = stressesOf(start).map((stress) => scenarioOf(start, stress, unit, unaided));
  const { losses, forced, ...shares } = sampleOf(start, paths, seed);
  const unlinked = sampleOf(start, paths, seed, 0);
  const breakEvens = breakEvensOf(start);
  const yieldToWorst = yieldToWorstOf(deal);
  const scheduled = onSchedule(start);
  const defaults = defaultsOf(start, leadCourse(start));
  const halved = defaultsOf(start, { ...leadCourse(start), resale: () => 0.5 });
  const gap = gapOf(start);
  const [sizer, gapSizer] =
    file === undefined ? [] : [start, gap?.paying].map((one) => one && sizerOf(file, one, [], rules));
  const [sizing, gapSizing] = [sizer?.size(), gapSizer?.size()];
  const isFeeDerived = file !== undefined && hasDerivedFee(deal, file, rules);
  const unscaled = unscaledOf(deal);
  const text = ownPolicyWords(deal.policy);
  const [policy, usual] = [policyOf(deal), policyOf({ ...deal, policy: {} })];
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
    collateral: collateralOf(start),
    classes: sources.map((source, index) => ({
      ...source,
      ...(deal.ownership === "loan" && { amount: start.stakes[index]! / unit }),
      ...runs[0]!.scenario.classes[index]!,
      ...lossFigures(losses[index]!),
      unlinkedLoss: meanOf(unlinked.losses[index]!),
      ...breakEvens[index]!,
      worstDefault: defaults.classes[index]!,
      opening: {
        stake: start.stakes[index]! / unit,
        balance: Number(start.facility.classes[index]!.outstandingAssets) / unit,
        flow: (runs[0]!.path.flows[index]![0]! - start.stakes[index]!) / unit,
      },
      ...(hasScaledSchedule(deal.classes[index]) && { scheduledBalance: unscaled!.stakes[index]! / unit }),
    })),
    ...(yieldToWorst && { yieldToWorst }),
    scenarios: runs.map(({ scenario }) => scenario),
    dates: runs[0]!.dates,
    paths: { count: paths, seed, ...shares },
    lead: leadMonthOf(start, unit),
    closing: { prepayment: closing.prepayment / unit, upfrontFees: closing.upfrontFees / unit },
    hasEquityStake: start.hasStake,
    ...(sizing && { sizing }),
    sensitivity: sensitivityOf(start, isFeeDerived),
    worstDefault: { ...defaults.debt, lossAtHalfResale: halved.debt.loss },
    withoutAgent: computeLosses(unaided, start, seed, { losses, forced }),
    outlook: outlookOf(scheduled, unit),
    keyFigures: keyFiguresOf(start, sizing, defaults),
    assumptions: casesWithout(deal, file, rules),
    policy: { ...policy, ...(text && { text }) },
    ...(policy.own.length > 0 && {
      underContractRules: {
        policy: usual,
        ...(sizer && { sizing: sizer.size(usual) }),
        ...(gapSizer && { sizingOnPayingMonths: gapSizer.size(usual) }),
        ...contractLossesOf(start, seed, { losses, forced }, defaults),
      },
    }),
    ...(gap && {
      gap: {
        pauses: gap.pauses,
        on: gap.on,
        untestedOn: gap.untestedOn,
        pausedRents: gap.pausedRents,
        cash: gap.cash,
        ...(gapSizing && { sizing: { ...gapSizing, cash: gapSizer!.gapCashAt(gapSizing.largestDebt) } }),
        sensitivity: sensitivityOf(gap.paying, isFeeDerived),
      },
    }),
    ...(unscaled && { unscaledCover: scheduledCoverOf(unscaled) }),
  };
}

/** Whether the deal's operating fee follows from its budget, because the file does not write one. */
export function hasDerivedFee(deal: Deal, file: unknown, rules?: ReadingRules): boolean {
  return operatingFeeIndexOf(deal) >= 0 && costFeeIndexOf({ fees: readWritten(file, rules).file.fees }) < 0;
}

function hasScaledSchedule(one: Deal["classes"][number] | undefined): boolean {
  return one?.balance !== undefined && one.principal !== "Sequential";
}

/** A running deal that owes what its schedules say; undefined if its file gives no balance in their place. */
function unscaledOf(deal: Deal): Start | undefined {
  if (!deal.classes.some(hasScaledSchedule)) return undefined;
  const classes = deal.classes.map((one) => {
    const { balance: _balance, ...scheduled } = one;
    return hasScaledSchedule(one) ? scheduled : one;
  });
  return economyOf({ ...deal, classes });
}

type Sample = Pick<ReturnType<typeof sampleOf>, "losses" | "forced">;

/** The senior tranches' losses if the contracts' auction replaces the lender's sale. */
function contractLossesOf(start: Start, seed: string, sample: Sample, defaults: ReturnType<typeof defaultsOf>) {
  const { salePriceBps, saleMonths } = start.deal.policy!;
  if ((salePriceBps ?? saleMonths) === undefined)
    return { worstDefault: defaults.debt, expectedLosses: sample.losses.slice(0, -1).map(meanOf) };
  const { worstDefault, classes } = computeLosses(economyOf({ ...start.deal, policy: {} }), start, seed, sample);
  return { worstDefault, expectedLosses: classes.slice(0, -1).map(({ expectedLoss }) => expectedLoss) };
}

/** The losses of a deal whose lots are sold in an `other` way. Only the paths with a forced sale are run again. */
function computeLosses(other: Start, start: Start, seed: string, { losses, forced }: Sample) {
  const changed = losses.map((own) => own.slice());
  const pathOf = randomPaths(other, seed);
  // A late sale lengthens the paths, which gives all of them other random numbers.
  for (const number of other.endsAt.length === start.endsAt.length ? forced : losses[0]!.keys()) {
    const path = pathOf(number);
    changed.forEach((own, index) => (own[number] = lossOf(path, index)));
  }
  const { debt, classes } = defaultsOf(other, leadCourse(other));
  return {
    worstDefault: debt,
    classes: classes.map((worstDefault, index) => ({ expectedLoss: meanOf(changed[index]!), worstDefault })),
  };
}

function casesWithout(deal: Deal, file: unknown, rules?: ReadingRules): CreditReport["assumptions"] {
  const each = assumptionsOf(deal).map(({ name, text }) => ({ name, text, dropped: [name] }));
  const all = {
    name: "all",
    text: { en: "All of these together.", ja: "上記のすべて。" },
    dropped: each.map(({ name }) => name),
  };
  return (each.length > 1 ? [...each, all] : each).map(({ name, text, dropped }) => {
    const start = economyOf(withoutAssumptions(deal, dropped));
    const sizing = file === undefined ? undefined : sizerOf(file, start, dropped, rules).size();
    return { name, text, without: keyFiguresOf(start, sizing) };
  });
}

function keyFiguresOf(start: Start, sizing?: Sizing, defaults = defaultsOf(start, leadCourse(start))): KeyFigures {
  const { deal, stakes, hasStake } = start;
  const path = runPath(start, leadCourse(start));
  return {
    ...(sizing && { largestDebt: sizing.largestDebt }),
    cover: scheduledCoverOf(start)?.ratio ?? null,
    worstLoss: defaults.classes.slice(0, -1).map(({ loss }) => loss),
    yields: stakes.map((_, index) => (hasStake || index < deal.classes.length ? yieldOf(path, index) : null)),
  };
}

/** The path ends with its last rent, so that later bills and instalments do not count towards the months with rent. */
function leadMonthOf(start: Start, unit: number): CreditReport["lead"] {
  const scheduled = onSchedule(start);
  const course = leadCourse(scheduled);
  const last = caseOf(scheduled, course).dates.findLast(({ rent }) => rent > 0);
  const moments = scheduled.moments.filter(({ month }) => month <= (last?.month ?? Infinity));
  const { path, dates } = caseOf({ ...scheduled, moments }, course);
  const months = scheduled.leases.flatMap(({ lease, untilMonth }) =>
    path.lotMonths!.filter(({ lot, month }) => lot === lease.lot && month < untilMonth).map(({ month }) => month),
  );
  const services = agreedDatesOf({ ...start, moments }).map(({ realService }) => realService);
  const servedYears = scheduled.years[services.findLastIndex((service) => service > 0) + 1]!;
  return {
    name: leadNameOf(scheduled.deal),
    cashFlow: { ...cashFlowOf(path, dates, unit), monthCount: Math.max(1, new Set(months).size) },
    monthlyService: totalOf(services) / Math.max(1, Math.round(12 * servedYears)),
  };
}

function outlookOf(scheduled: Start, unit: number): CreditReport["outlook"] {
  const { deal, fundedAt } = scheduled;
  const dates = caseOf(scheduled, leadCourse(scheduled)).dates.slice(0, termCountOf(scheduled));
  return [{ on: dayText(fundedAt), debt: collateralOf(scheduled).debt }, ...dates].map(({ on, debt }) => {
    const months = (12 * (noonOf(on) - noonOf(deal.startOn))) / YEAR_SEC;
    const left = (ageMonths = 0) => Math.max(0, 1 - (ageMonths + months) / LIFE_MONTH_COUNT);
    const hardware = totalOf(deal.lots.map((lot) => bookOf(deal, lot, noonOf(on)))) / unit;
    return {
      on,
      debt,
      hardware,
      straightLine: totalOf(deal.lots.map((lot) => Number(lot.cost) * left(lot.ageMonths))),
    };
  });
}

function scenarioOf(start: Start, { name, title, premise, course }: Stress, unit: number, unaided: Start) {
  const { path, dates } = caseOf(start, course);
  const unaidedPath = path.hasAgentActed || path.saleMonth !== undefined ? runPath(unaided, course) : path;
  const ranked = (
    key: "cover" | "rentCover" | "loanToValue",
    sign: number,
    first: { ratio: number | null; on: string }[] = [],
  ) =>
    [...first, ...dates.map((date) => ({ ratio: date[key], on: date.on }))]
      .flatMap(({ ratio, on }) => (ratio === null ? [] : { ratio, on }))
      .sort((one, other) => sign * (one.ratio - other.ratio))[0] ?? null;
  const scenario: ScenarioReport = {
    name,
    title,
    story: storyOf(start.deal, premise, path, dates, unit),
    worstState: findWorstState(path),
    lowestCover: ranked("cover", 1),
    highestLoanToValue: ranked("loanToValue", -1, [
      { ratio: collateralOf(start).loanToValue, on: dayText(start.fundedAt) },
    ]),
    rent: totalOf(dates.map(({ rent }) => rent)),
    sales: salesOf(path) / unit,
    operator: operatorOf(path, unit),
    classes: start.facility.classes.map(({ terms, principalPaidAssets }, index) => {
      const principal = [Number(principalPaidAssets), ...dates.map((date) => date.classes[index]!.principal * unit)];
      const repayments = terms.kind === "Residual" ? path.flows[index]! : principal;
      return {
        yield: yieldOf(path, index),
        averageLifeYears: averageLifeOf(start, repayments, start.stakes[index]!),
        loss: lossOf(path, index),
      };
    }),
    lossesWithoutAgent: start.stakes.map((_, index) => lossOf(unaidedPath, index)),
    lowestRentCover: ranked("rentCover", 1),
    lowestRealCover: lowestTestOf(start.deal, dates),
    dates,
    scheduledCover: scheduledCoverOf(start, course),
  };
  return { scenario, dates, path };
}

/** Each class's loss on each random path, and how often the facility was in each state. */
function sampleOf(start: Start, count: number, seed: string, correlationBps?: number) {
  const losses = start.facility.classes.map(() => new Float64Array(count));
  const seen = { CashTrap: 0, EarlyAmortisation: 0, Enforcement: 0 };
  const forced: number[] = [];
  const pathOf = randomPaths(start, seed, correlationBps);
  for (let number = 0; number < count; number++) {
    const path = pathOf(number);
    losses.forEach((own, index) => (own[number] = lossOf(path, index)));
    for (const state of STATES) seen[state] += Number(hasHappened(path, state));
    if (path.hasAgentActed || hasHappened(path, "Enforcement")) forced.push(number);
  }
  return {
    losses,
    forced,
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
  const defaults = firstLosing(PERCENTS, (rate) => ({
    paid: (month) => (1 - rate) ** ((month + 1 - start.firstMonth) / 12),
  }));
  const falls = firstLosing(PERCENTS, (fall) => ({ paid: () => 1 - fall, resale: () => 1 - fall }));
  const stops = defaultsOf(start, calm).classes;
  return classes.map((_, index) => ({
    breakEvenDefault: defaults[index] ?? null,
    breakEvenRentFall: falls[index] ?? null,
    exposedUntilMonth: stops[index]!.untilMonth,
  }));
}

function meanOf(values: Float64Array): number {
  return totalOf(values) / values.length;
}
