// An independent computation of values from docs/rules/values.md, in integers. Tests compare the contracts with it.

const WAD = 10n ** 18n;
const RAY = 10n ** 27n;
const BPS = 10_000n;
const YEAR_SEC = 31_536_000n;
const MONTH_SEC = YEAR_SEC / 12n;

const least = (...values: bigint[]): bigint => values.reduce((a, b) => (a < b ? a : b));
const most = (a: bigint, b: bigint): bigint => (a > b ? a : b);
const up = (x: bigint, y: bigint): bigint => (x + y - 1n) / y;
export const cutOf = (assets: bigint, haircutBps: bigint): bigint => (assets * (BPS - haircutBps)) / BPS;

export interface LotFacts {
  costAssets: bigint;
  commissionedAt: bigint;
  residualBps: readonly number[];
  /** Today's index rate and the curve's reference rate; absent if the curve is not linked to an index. */
  index?: readonly [rateWad: bigint, referenceWad: bigint];
  haircutBps: bigint;
  /** Its evidence class is 0. */
  hasNoEvidence?: boolean;
  /** Absent for a lot that was never observed. */
  workingShareBps?: bigint;
  /** The price of its auction in enforcement. */
  forcedAssets?: bigint;
  lease?: LeaseFacts;
  /** The lot's unpaid rent by age. If the lot has a live lease, its lessee owes it. */
  agesAssets?: readonly bigint[];
}

export interface LeaseFacts {
  kind: "counted" | "uncounted" | "metered" | "foreign" | "default" | "bought";
  isListed?: boolean;
  /** The lessee's rating expired at most 30 days ago. */
  isLapsed?: boolean;
  /** One of the newest invoices is past its due time with more than a small rest. */
  isOverdue?: boolean;
  startAt: bigint;
  /** The number of periods as first agreed, without renewals. */
  termCount: number;
  endCount: number;
  settledCount: number;
  minPeriodCount: number;
  /** The time of an early end; 0 for none. */
  endAt: bigint;
  rentAssets: bigint;
  renewalBps: bigint;
  feeAssets: bigint;
  priceAssets: bigint;
  /** Base rate and spread of the bucket that applies. */
  yearBps: bigint;
  /** A metered lease's hourly rent for all its GPUs. */
  hourAssets?: bigint;
  /** The months by which the lessee may still renew. */
  moreCount?: number;
}

export interface Worth {
  exitAssets: bigint;
  entryAssets: bigint;
  hardwareAssets: bigint;
  contractedAssets: bigint;
  /** The lot's unpaid rent: `owedAssets` as the exit value counts it, `unpaidAssets` as the entry value does. */
  owedAssets: bigint;
  unpaidAssets: bigint;
  /** The part of the entry value that goes back to the operator once all classes are repaid. */
  returningAssets: bigint;
  /** What the lease is worth above the lot's cost. */
  spareAssets: bigint;
  /** The end of a lease whose rent counts; otherwise 0. */
  rentUntilAt: bigint;
  isInDoubt: boolean;
}

type Figures = Omit<Worth, "returningAssets" | "rentUntilAt" | "isInDoubt">;

const endOf = ({ startAt, endAt, endCount }: LeaseFacts): bigint =>
  endAt === 0n ? monthsAfter(startAt, endCount) : endAt;

/** The unpaid rent that is at most 13 weeks late. */
export const recentOf = ({ agesAssets = [] }: LotFacts): bigint =>
  agesAssets.slice(0, 4).reduce((sum, age) => sum + age, 0n);

/** The time `count` months later, clamped to the end of the month. */
export function monthsAfter(startAt: bigint, count: number): bigint {
  const start = new Date(Number(startAt) * 1000);
  const month = start.getUTCMonth() + count;
  const lastDay = new Date(Date.UTC(start.getUTCFullYear(), month + 1, 0)).getUTCDate();
  const day = Math.min(start.getUTCDate(), lastDay);
  return BigInt(Date.UTC(start.getUTCFullYear(), month, day)) / 1000n + (startAt % 86_400n);
}

/** The curve's value at an age. It is linear within a year and flat after the last point; the fall is rounded up. */
export function residualWad(points: readonly number[], ageSec: bigint): bigint {
  const year = Number(ageSec / YEAR_SEC);
  if (year >= points.length - 1) return (BigInt(points.at(-1)!) * WAD) / BPS;
  const [from, to] = [BigInt(points[year]!), BigInt(points[year + 1]!)];
  return (from * WAD) / BPS - up((from - to) * WAD * (ageSec % YEAR_SEC), YEAR_SEC * BPS);
}

export function hardwareAt(lot: LotFacts, timeAt: bigint): bigint {
  const ageSec = timeAt > lot.commissionedAt ? timeAt - lot.commissionedAt : 0n;
  const factorWad = lot.index === undefined ? WAD : (lot.index[0] * WAD) / lot.index[1];
  const partWad = (residualWad(lot.residualBps, ageSec) * factorWad) / WAD;
  return (lot.costAssets * least(WAD, partWad)) / WAD;
}

/** The rent of each period of a take-or-pay lease that is not yet invoiced. */
export function rentsOf(lease: LeaseFacts): bigint[] {
  const rents: bigint[] = [];
  for (let index = lease.settledCount; index < lease.endCount; ++index) {
    let rent = index < lease.termCount ? lease.rentAssets : (lease.rentAssets * lease.renewalBps) / BPS;
    if (lease.endAt !== 0n && index === lease.endCount - 1) {
      const [fromAt, untilAt] = [monthsAfter(lease.startAt, index), monthsAfter(lease.startAt, index + 1)];
      rent = (rent * (lease.endAt - fromAt)) / (untilAt - fromAt);
    }
    rents.push(rent);
  }
  return rents;
}

/**
 * The present value of 1 paid in each of `count` months, and of 1 paid in the last. Computed by doubling, rounded down.
 */
export function presentRay(yearBps: bigint, count: number): [sumRay: bigint, lastRay: bigint] {
  const monthRay = (RAY * RAY) / (RAY + up(yearBps * RAY, 12n * BPS));
  let [sumRay, lastRay] = [0n, RAY];
  for (const digit of count === 0 ? "" : count.toString(2)) {
    [sumRay, lastRay] = [sumRay + (sumRay * lastRay) / RAY, (lastRay * lastRay) / RAY];
    if (digit === "1") [sumRay, lastRay] = [(monthRay * (RAY + sumRay)) / RAY, (monthRay * lastRay) / RAY];
  }
  return [sumRay, lastRay];
}

/**
 * The rent and hardware value for each way that a lease can go: it runs to its end, the lessee buys the lot as early as
 * possible, or the lessee renews.
 */
export function waysOf(lease: LeaseFacts, endAssets: bigint, lateAssets: bigint): [rent: bigint, hardware: bigint][] {
  const rents = rentsOf(lease);
  // Splits the months into runs of equal rent: at the end of the agreed term and of the minimum term, and before the last month.
  const breaks = [lease.termCount, lease.minPeriodCount];
  const ends = [...new Set([...breaks, lease.endCount - 1, lease.endCount])]
    .map((index) => index - lease.settledCount)
    .filter((month) => month > 0 && month <= rents.length)
    .sort((a, b) => a - b);
  let [rent, factor, from] = [0n, RAY, 0];
  const after = new Map([[0, { rent, factor }]]);
  for (const end of ends) {
    const [sumRay, lastRay] = presentRay(lease.yearBps, end - from);
    rent += (((rents[from]! * sumRay) / RAY) * factor) / RAY;
    factor = (factor * lastRay) / RAY;
    from = end;
    after.set(end, { rent, factor });
  }
  const hasOption = lease.priceAssets > 0n;
  const within = (assets: bigint) => (hasOption ? least(assets, lease.priceAssets) : assets);
  const ways: [bigint, bigint][] = [[rent, (within(endAssets) * factor) / RAY]];
  if (hasOption && lease.minPeriodCount < lease.endCount) {
    const bought = after.get(Math.max(0, lease.minPeriodCount - lease.settledCount))!;
    ways.push([bought.rent, (lease.priceAssets * bought.factor) / RAY]);
  }
  if (lease.moreCount !== undefined && lease.moreCount > 0) {
    const [sumRay, lastRay] = presentRay(lease.yearBps, lease.moreCount);
    const more = (((((lease.rentAssets * lease.renewalBps) / BPS) * sumRay) / RAY) * factor) / RAY;
    ways.push([rent + more, (within(lateAssets) * ((factor * lastRay) / RAY)) / RAY]);
  }
  return ways;
}

/** The rent with fees, and the hardware, for each period at whose start the lessee's leaving is weighed. */
export function leavingsOf(lot: LotFacts, lease: LeaseFacts, nowAt: bigint): [rent: bigint, hardware: bigint][] {
  if (lease.endAt !== 0n) return [];
  const lastCount = lease.endCount + (lease.moreCount ?? 0);
  const timeOf = (index: number) => most(nowAt, lease.startAt + BigInt(index) * MONTH_SEC);
  const ageOf = (index: number) => most(0n, timeOf(index) - lot.commissionedAt) / YEAR_SEC;
  const first = Math.max(lease.minPeriodCount, lease.settledCount);
  const ways: [bigint, bigint][] = [];
  let [rent, factor, from] = [0n, RAY, lease.settledCount];
  for (let index = first; index < lastCount && ways.length < 4; ++index) {
    if (index > first && ageOf(index) === ageOf(index - 1)) continue;
    for (const [until, monthly] of [
      [Math.min(index, lease.termCount), lease.rentAssets],
      [index, (lease.rentAssets * lease.renewalBps) / BPS],
    ] as const) {
      if (until <= from) continue;
      const [sumRay, lastRay] = presentRay(lease.yearBps, until - from);
      rent += (((monthly * sumRay) / RAY) * factor) / RAY;
      [factor, from] = [(factor * lastRay) / RAY, until];
    }
    const fees = lease.feeAssets * BigInt((index < lease.endCount ? lease.endCount : lastCount) - index - 1);
    ways.push([rent + (fees * factor) / RAY, (hardwareAt(lot, timeOf(index)) * factor) / RAY]);
  }
  return ways;
}

/** Today's worth of 1 at the start of a lease. */
function leadRay({ startAt, yearBps }: LeaseFacts, nowAt: bigint): bigint {
  const waitSec = most(0n, startAt - nowAt);
  const [, lastRay] = presentRay(yearBps, Number(waitSec / MONTH_SEC));
  return (lastRay * RAY) / (RAY + up(up(yearBps * RAY, 12n * BPS) * (waitSec % MONTH_SEC), MONTH_SEC));
}

/** The working share by the GPU time of 28 days. */
export const workingShareOf = (availableGpuSec: bigint, requiredGpuSec: bigint): bigint =>
  least(BPS, (availableGpuSec * BPS * 100n) / (requiredGpuSec * 95n));

/** The most that a lease can have earned by a time and not been invoiced for. */
function accruedOf(lease: LeaseFacts, timeAt: bigint): bigint {
  const fromAt = monthsAfter(lease.startAt, lease.settledCount);
  const untilAt = least(timeAt, endOf(lease));
  const elapsedSec = untilAt > fromAt ? untilAt - fromAt : 0n;
  const isMetered = lease.kind === "metered";
  const rent = isMetered
    ? up((lease.hourAssets ?? 0n) * elapsedSec, 3600n)
    : up(lease.rentAssets * elapsedSec, 2_419_200n);
  return up(rent * most(BPS, lease.renewalBps), BPS);
}

/** The valuation's settings: how long a value is valid, and the haircut on unpaid rent for each age. */
export interface Rules {
  maxAgeSec: bigint;
  ageHaircutsBps: readonly bigint[];
  /** The senior fees' share of the facility's rent. */
  feeBps?: bigint;
}

function isInDoubt({ lease, hasNoEvidence = false, workingShareBps = BPS, agesAssets = [] }: LotFacts): boolean {
  if (lease?.kind !== "counted") return false;
  const { isListed = false, isLapsed = false, isOverdue = false } = lease;
  const owesOlder = isListed && (agesAssets[4] ?? 0n) * 4n > lease.rentAssets;
  return isOverdue || owesOlder || hasNoEvidence || workingShareBps < 9_000n || isLapsed;
}

export function worthOf(lot: LotFacts, nowAt: bigint, rules: Rules): Worth {
  const { lease, costAssets } = lot;
  const figures = forcedOf(lot, nowAt, rules);
  const { entryAssets, contractedAssets } = figures;
  const accrued = lease === undefined || lease.kind === "foreign" ? 0n : accruedOf(lease, nowAt + rules.maxAgeSec);
  return {
    ...figures,
    returningAssets: most(0n, entryAssets - most(contractedAssets, least(costAssets / 12n, accrued))),
    rentUntilAt: lease !== undefined && contractedAssets > 0n ? endOf(lease) : 0n,
    isInDoubt: isInDoubt(lot),
  };
}

function forcedOf(lot: LotFacts, nowAt: bigint, rules: Rules): Figures {
  const worth = unforcedOf(lot, nowAt, rules);
  const { forcedAssets, agesAssets = [] } = lot;
  if (forcedAssets === undefined) return worth;
  const debts = agesAssets.reduce((sum, age) => sum + age, 0n);
  const entryAssets = least(worth.entryAssets, forcedAssets);
  return {
    exitAssets: least(worth.exitAssets, forcedAssets),
    entryAssets,
    hardwareAssets: least(worth.hardwareAssets, forcedAssets),
    contractedAssets: least(worth.contractedAssets, forcedAssets),
    spareAssets: 0n,
    owedAssets: worth.owedAssets,
    unpaidAssets: least(worth.entryAssets + worth.unpaidAssets, forcedAssets + debts) - entryAssets,
  };
}

/** Every way that a lessee has, as it is worth now. */
function allWaysOf(lot: LotFacts, signed: LeaseFacts, nowAt: bigint): { rent: bigint; hardware: bigint }[] {
  const endAt = endOf(signed);
  const lease = nowAt >= endAt ? { ...signed, moreCount: 0 } : signed;
  const lateAt = monthsAfter(lease.startAt, lease.endCount + (lease.moreCount ?? 0));
  const ways = waysOf(lease, hardwareAt(lot, most(nowAt, endAt)), hardwareAt(lot, lateAt));
  const lead = leadRay(lease, nowAt);
  return [...ways, ...leavingsOf(lot, lease, nowAt)].map(([rent, hardware]) => ({
    rent: (rent * lead) / RAY,
    hardware: (hardware * lead) / RAY,
  }));
}

function unforcedOf(lot: LotFacts, nowAt: bigint, rules: Rules): Figures {
  const { haircutBps, workingShareBps = BPS, lease, costAssets, agesAssets = [] } = lot;
  const cut = (assets: bigint) => cutOf((assets * workingShareBps) / BPS, haircutBps);
  const now = hardwareAt(lot, nowAt);
  // Rent that is only promised, accrued or unpaid, adds at most a twelfth of the cost, whatever its age and debtor.
  const signed = costAssets / 12n;
  const unpaid = agesAssets.reduce((sum, age) => sum + age, 0n);
  const accrued = lease === undefined || lease.kind === "foreign" ? 0n : accruedOf(lease, nowAt + rules.maxAgeSec);
  const base = lease?.kind === "bought" ? 0n : now;
  const [entry, all] = [base + least(signed, accrued), base + least(signed, accrued + unpaid)];
  const bare = {
    exitAssets: cut(base),
    entryAssets: entry,
    hardwareAssets: cut(base),
    contractedAssets: 0n,
    spareAssets: 0n,
    owedAssets: 0n,
    unpaidAssets: all - entry,
  };
  if (lease?.kind !== "counted" && !(lease?.kind === "uncounted" && lease.isListed === true)) return bare;
  const ways = allWaysOf(lot, lease, nowAt);
  const whole = least(...ways.map(({ rent, hardware }) => rent + hardware));
  if (lease.kind === "uncounted") return { ...bare, exitAssets: cut(least(now, whole)) };
  const net = (assets: bigint) => (assets * cutOf(workingShareBps, rules.feeBps ?? 0n)) / BPS;
  const exits = ways.map(({ rent, hardware }) => ({ rent: net(rent), exit: net(rent) + cut(hardware) }));
  const leased = exits.reduce((a, b) => (b.exit < a.exit ? b : a));
  const { exit, rent } = lease.isListed === true || leased.exit > cut(now) ? leased : { exit: cut(now), rent: 0n };
  const exitAssets = least(exit, costAssets);
  // A counted lessee's debts are not limited to that twelfth, except those over 13 weeks late.
  const owed = agesAssets.slice(0, 4).reduce((sum, age, i) => sum + cutOf(age, rules.ageHaircutsBps[i]!), 0n);
  const recent = recentOf(lot);
  const allAssets = most(all, least(costAssets + signed, most(now, whole) + recent + least(signed, unpaid - recent)));
  const entryAssets = most(entry, least(costAssets + signed, whole));
  const entered = { ...bare, entryAssets, unpaidAssets: allAssets - entryAssets };
  if (isInDoubt(lot)) return { ...entered, exitAssets: least(exitAssets, cut(now)) };
  return {
    ...entered,
    exitAssets,
    spareAssets: exit - exitAssets,
    contractedAssets: least(rent, costAssets),
    owedAssets: least(owed, costAssets - exitAssets),
  };
}

/** The senior fees of a facility with monthly dates. */
export interface FeeFacts {
  shareBps: bigint;
  fixedAssets: bigint;
  firstPaymentAt: bigint;
  paymentCount: number;
}

/** The fixed fees from the next date to the first that is at least 270 days after a time. */
export function fixedFeesOf({ fixedAssets, firstPaymentAt, paymentCount }: FeeFacts, timeAt: bigint): bigint {
  let lastIndex = paymentCount;
  while (monthsAfter(firstPaymentAt, lastIndex) < timeAt + 270n * 86_400n) ++lastIndex;
  return fixedAssets * BigInt(lastIndex - paymentCount + 1);
}

type Amount = Extract<keyof Worth, `${string}Assets`>;

const totalOf = (lots: readonly Worth[], figure: Amount): bigint => lots.reduce((sum, lot) => sum + lot[figure], 0n);

/** The exit figures of a facility's lots and debts, net of the senior fees. */
export function netOf(lots: readonly Worth[], fees: FeeFacts, nowAt: bigint): Pick<Worth, "exitAssets" | "owedAssets"> {
  const gross = totalOf(lots, "exitAssets");
  const untilAt = lots.map(({ rentUntilAt }) => rentUntilAt).reduce(most, nowAt);
  const lost = most(0n, fixedFeesOf(fees, untilAt) - totalOf(lots, "spareAssets"));
  const kept = most(0n, least(gross, totalOf(lots, "hardwareAssets")) - fixedFeesOf(fees, nowAt));
  return { exitAssets: most(gross - lost, kept), owedAssets: cutOf(totalOf(lots, "owedAssets"), fees.shareBps) };
}

export interface FacilityFacts {
  /** The cash in the ledger, and the part of all cash that counts on exit. */
  cashAssets: bigint;
  capitalAssets: bigint;
  collectableAssets: bigint;
  /** The lots' values at the last appraisal. */
  lots: readonly Worth[];
  /** The sums that senior fees have changed. */
  net?: Partial<Record<Amount, bigint>>;
  /** Unpaid rent that is at most 13 weeks late. */
  recentAssets: bigint;
  /** The debts for lots that have left, up to what was drawn on these lots. */
  leftAssets?: bigint;
  /** What lessees paid since the last appraisal, and the growth of the capital since then. */
  paidAssets: bigint;
  grownAssets: bigint;
}

export function facilityOf(facts: FacilityFacts): { exitAssets: bigint; entryAssets: bigint } {
  const sum = (figure: Amount) => facts.net?.[figure] ?? totalOf(facts.lots, figure);
  const cash = facts.cashAssets + facts.collectableAssets;
  const unpaid = least(sum("unpaidAssets") + (facts.leftAssets ?? 0n), facts.recentAssets);
  const [exit, entry] = [sum("exitAssets") + sum("owedAssets"), sum("entryAssets") + unpaid];
  const entryAssets = cash + entry - least(facts.paidAssets, entry - sum("returningAssets"));
  const replaced = least(facts.grownAssets, sum("contractedAssets") + sum("owedAssets"));
  return { exitAssets: least(entryAssets, facts.capitalAssets + exit - replaced), entryAssets };
}

export interface FeeDue {
  dueAssets: bigint;
  capAssets: bigint;
}

export interface ClassDue {
  interestAssets: bigint;
  principalAssets: bigint;
}

/**
 * What each class gets in enforcement. The order is: fees up to their caps, each senior class, the excess fees, the
 * residual class.
 */
export function classesOf(assets: bigint, fees: readonly FeeDue[], seniors: readonly ClassDue[]): bigint[] {
  let left = assets;
  const pay = (due: bigint) => {
    const paid = least(due, left);
    left -= paid;
    return paid;
  };
  for (const fee of fees) pay(least(fee.dueAssets, fee.capAssets));
  const classes = seniors.map(({ interestAssets, principalAssets }) => pay(interestAssets) + pay(principalAssets));
  for (const fee of fees) pay(fee.dueAssets - least(fee.dueAssets, fee.capAssets));
  return [...classes, left];
}
