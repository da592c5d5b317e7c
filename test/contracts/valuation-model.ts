// Values computed anew from docs/rules/capital.md §1, in whole numbers: what the contracts say is compared to this.

const WAD = 10n ** 18n;
const RAY = 10n ** 27n;
const BPS = 10_000n;
const YEAR_SEC = 31_536_000n;

const least = (...values: bigint[]): bigint => values.reduce((a, b) => (a < b ? a : b));
const most = (a: bigint, b: bigint): bigint => (a > b ? a : b);
const up = (x: bigint, y: bigint): bigint => (x + y - 1n) / y;
export const cutOf = (assets: bigint, haircutBps: bigint): bigint => (assets * (BPS - haircutBps)) / BPS;

export interface LotFacts {
  costAssets: bigint;
  commissionedAt: bigint;
  residualBps: readonly number[];
  /** Today's index rate and the curve's reference; none where the curve goes with no index. */
  index?: readonly [rateWad: bigint, referenceWad: bigint];
  haircutBps: bigint;
  lease?: LeaseFacts;
  /** What is owed for it, by age; by its live lease's lessee where there is one. */
  agesAssets?: readonly bigint[];
}

export interface LeaseFacts {
  kind: "counted" | "uncounted" | "metered" | "foreign" | "default" | "bought";
  startAt: bigint;
  /** As agreed, without renewed periods. */
  termCount: number;
  endCount: number;
  settledCount: number;
  minPeriodCount: number;
  /** An early end; 0 for none. */
  endAt: bigint;
  rentAssets: bigint;
  renewalBps: bigint;
  feeAssets: bigint;
  priceAssets: bigint;
  /** Base rate and spread of the bucket that applies. */
  yearBps: bigint;
  /** Of a metered lease, all GPUs together. */
  hourAssets?: bigint;
  /** Months by which the lessee may prolong the lease still. */
  moreCount?: number;
}

export interface Worth {
  exitAssets: bigint;
  entryAssets: bigint;
  hardwareAssets: bigint;
  contractedAssets: bigint;
  /** What is owed for it, as exit and as entry count it. */
  owedAssets: bigint;
  unpaidAssets: bigint;
}

/** What is owed and at most 13 weeks late. */
export const recentOf = ({ agesAssets = [] }: LotFacts): bigint =>
  agesAssets.slice(0, 4).reduce((sum, age) => sum + age, 0n);

/** So many months after a midnight, on its day of the month or the month's last. */
export function monthsAfter(startAt: bigint, count: number): bigint {
  const start = new Date(Number(startAt) * 1000);
  const month = start.getUTCMonth() + count;
  const lastDay = new Date(Date.UTC(start.getUTCFullYear(), month + 1, 0)).getUTCDate();
  const day = Math.min(start.getUTCDate(), lastDay);
  return BigInt(Date.UTC(start.getUTCFullYear(), month, day)) / 1000n + (startAt % 86_400n);
}

/** The curve: linear between the ends of years, flat after the last, the fall rounded up; 18 decimals. */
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

/** What the lessee cannot walk away from, by period from the next one to be invoiced. */
export function rentsOf(lease: LeaseFacts): bigint[] {
  // A metered lease brings at most what every GPU earns in 28 days; who leaves it early gives the lot back.
  const isMetered = lease.kind === "metered";
  const whole = isMetered ? (lease.hourAssets ?? 0n) * 672n : lease.rentAssets;
  const firmCount = isMetered || lease.endAt !== 0n ? lease.endCount : lease.minPeriodCount;
  const rents: bigint[] = [];
  for (let index = lease.settledCount; index < lease.endCount; ++index) {
    let rent = index < lease.termCount ? whole : (whole * lease.renewalBps) / BPS;
    if (lease.endAt !== 0n && index === lease.endCount - 1) {
      const [fromAt, untilAt] = [monthsAfter(lease.startAt, index), monthsAfter(lease.startAt, index + 1)];
      rent = (rent * (lease.endAt - fromAt)) / (untilAt - fromAt);
    }
    rents.push(index < firmCount ? rent : least(rent, lease.feeAssets));
  }
  return rents;
}

/** Today's worth of 1 after each of so many months and of 1 after the last: doubled for each binary digit, rounded down. */
export function presentRay(yearBps: bigint, count: number): [sumRay: bigint, lastRay: bigint] {
  const monthRay = (RAY * RAY) / (RAY + up(yearBps * RAY, 12n * BPS));
  let [sumRay, lastRay] = [0n, RAY];
  for (const digit of count === 0 ? "" : count.toString(2)) {
    [sumRay, lastRay] = [sumRay + (sumRay * lastRay) / RAY, (lastRay * lastRay) / RAY];
    if (digit === "1") [sumRay, lastRay] = [(monthRay * (RAY + sumRay)) / RAY, (monthRay * lastRay) / RAY];
  }
  return [sumRay, lastRay];
}

/** Rent and hardware of the ways a lease may go: kept to its end, its lot bought as soon as may be, or prolonged. */
export function waysOf(lease: LeaseFacts, endAssets: bigint, lateAssets: bigint): [rent: bigint, hardware: bigint][] {
  const rents = rentsOf(lease);
  // Runs of months of one rent: each breaks where terms, firm months, the option or the months before the last end.
  const isFirm = lease.kind === "metered" || lease.endAt !== 0n;
  const breaks = [lease.termCount, isFirm ? lease.endCount : lease.minPeriodCount, lease.minPeriodCount];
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
    const whole = lease.kind === "metered" ? (lease.hourAssets ?? 0n) * 672n : lease.rentAssets;
    const more = (((((whole * lease.renewalBps) / BPS) * sumRay) / RAY) * factor) / RAY;
    ways.push([rent + more, (within(lateAssets) * ((factor * lastRay) / RAY)) / RAY]);
  }
  return ways;
}

/** The most that a lease can have earned by a time and not been invoiced for. */
function accruedOf(lease: LeaseFacts, timeAt: bigint): bigint {
  const fromAt = monthsAfter(lease.startAt, lease.settledCount);
  const untilAt = least(timeAt, lease.endAt === 0n ? monthsAfter(lease.startAt, lease.endCount) : lease.endAt);
  const elapsedSec = untilAt > fromAt ? untilAt - fromAt : 0n;
  const isMetered = lease.kind === "metered";
  const rent = isMetered
    ? up((lease.hourAssets ?? 0n) * elapsedSec, 3600n)
    : up(lease.rentAssets * elapsedSec, 2_419_200n);
  return up(rent * most(BPS, lease.renewalBps), BPS);
}

/** What a value depends on beside lot and time: how long it lasts, and what is taken off unpaid rent by its age. */
export interface Rules {
  maxAgeSec: bigint;
  ageHaircutsBps: readonly bigint[];
}

export function worthOf(lot: LotFacts, nowAt: bigint, rules: Rules): Worth {
  const { haircutBps, lease, costAssets, agesAssets = [] } = lot;
  const now = hardwareAt(lot, nowAt);
  const cut = cutOf(now, haircutBps);
  // What was signed, accrued or unpaid, adds at most a twelfth of the cost: of whatever age, by whomever it is owed.
  const signed = costAssets / 12n;
  const unpaid = agesAssets.reduce((sum, age) => sum + age, 0n);
  const accrued = lease === undefined || lease.kind === "foreign" ? 0n : accruedOf(lease, nowAt + rules.maxAgeSec);
  const base = lease?.kind === "bought" ? 0n : now;
  let entryAssets = base + least(signed, accrued);
  let allAssets = base + least(signed, accrued + unpaid);
  const unlet = { entryAssets, contractedAssets: 0n, owedAssets: 0n, unpaidAssets: allAssets - entryAssets };
  if (lease?.kind === "bought") return { ...unlet, exitAssets: 0n, hardwareAssets: 0n };
  const bare = { ...unlet, exitAssets: cut, hardwareAssets: cut };
  if (lease === undefined || lease.kind === "default") return bare;
  if (lease.kind === "foreign") return { ...bare, exitAssets: 0n };
  const endAt = lease.endAt === 0n ? monthsAfter(lease.startAt, lease.endCount) : lease.endAt;
  const isOver = nowAt >= endAt;
  const lateAt = monthsAfter(lease.startAt, lease.endCount + (lease.moreCount ?? 0));
  const ways = waysOf(
    isOver ? { ...lease, moreCount: 0 } : lease,
    hardwareAt(lot, most(nowAt, endAt)),
    hardwareAt(lot, lateAt),
  );
  const leased = least(...ways.map(([rent, hardware]) => rent + hardware));
  if (lease.kind !== "counted") return { ...bare, exitAssets: cutOf(least(now, leased), haircutBps) };
  const exits = ways.map(([rent, hardware]) => ({ rent, exit: rent + cutOf(hardware, haircutBps) }));
  const exit = exits.reduce((a, b) => (b.exit < a.exit ? b : a));
  const [exitAssets, contractedAssets] = [least(exit.exit, costAssets), least(exit.rent, costAssets)];
  // Its lessee's debts count whole, but for those over 13 weeks late.
  const owed = agesAssets.slice(0, 4).reduce((sum, age, i) => sum + cutOf(age, rules.ageHaircutsBps[i]!), 0n);
  const counts = leased > 0n;
  if (counts) {
    const recent = recentOf(lot);
    allAssets = most(allAssets, least(costAssets + signed, leased + recent + least(signed, unpaid - recent)));
    entryAssets = most(entryAssets, least(costAssets + signed, leased));
  }
  return {
    exitAssets,
    entryAssets,
    hardwareAssets: cut,
    contractedAssets,
    owedAssets: counts ? least(owed, costAssets - exitAssets) : 0n,
    unpaidAssets: allAssets - entryAssets,
  };
}

export interface FacilityFacts {
  cashAssets: bigint;
  collectableAssets: bigint;
  /** Of the last appraisal. */
  lots: readonly Worth[];
  /** By lessees, at most 13 weeks late. */
  recentAssets: bigint;
  /** By lessees, since then. */
  paidAssets: bigint;
}

export function facilityOf(facts: FacilityFacts): { exitAssets: bigint; entryAssets: bigint } {
  const sum = (figure: keyof Worth) => facts.lots.reduce((total, lot) => total + lot[figure], 0n);
  const cash = facts.cashAssets + facts.collectableAssets;
  const unpaid = least(sum("unpaidAssets"), facts.recentAssets);
  const [exit, entry] = [sum("exitAssets") + sum("owedAssets"), sum("entryAssets") + unpaid];
  return {
    exitAssets: cash + exit - least(facts.paidAssets, sum("contractedAssets") + sum("owedAssets")),
    entryAssets: cash + entry - least(facts.paidAssets, unpaid),
  };
}

export interface FeeDue {
  dueAssets: bigint;
  capAssets: bigint;
}

export interface ClassDue {
  interestAssets: bigint;
  principalAssets: bigint;
}

/** What an enforcement list gives: fees up to their caps, the seniors one after the other, the rest of the fees, the residual. */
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
