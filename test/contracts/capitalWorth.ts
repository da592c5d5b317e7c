import type { LogDescription } from "ethers";
import { max, min, type FacilityFold, type Fold, type LeaseFold } from "./capitalFold.ts";
import { facilityOf, netOf, worthOf, type LeaseFacts, type LotFacts, type Worth } from "./valuationModel.ts";

// Recomputes the value of lots, facilities and classes from events and public inputs, by docs/rules/values.md.

type Args = Record<string, bigint> & Record<string, unknown>;

const BPS = 10_000n;
const INDEX_AGE = 5n * 86_400n;
const LAPSE = 30n * 86_400n;

export interface Lot {
  cost: bigint;
  commissionedAt: bigint;
  haircutBps: bigint;
}

interface Appraisal {
  lots: Worth[];
  net: ReturnType<typeof netOf>;
  recentAssets: bigint;
  leftAssets: bigint;
  knownAt: bigint;
  /** The count of `changes` at the time of the appraisal. Any later change voids the appraisal. */
  changes: bigint;
  paid: bigint;
  capital: bigint;
  sold: bigint;
}

export interface Limits {
  maxAge: bigint;
}

export class Values {
  private readonly limits: Limits;
  private readonly lots: ReadonlyMap<bigint, Lot>;
  private readonly ratings = new Map<string, { asOfAt: bigint; maxAge: bigint; bucket: bigint }>();
  private readonly last = new Map<string, Appraisal>();
  private curve = { asOfAt: 0n, maxAge: 0n, referenceWad: 0n, points: [] as bigint[] };
  private receivableBps: bigint[] = [BPS, BPS, BPS, BPS, BPS];
  private baseBps = 5_000n;
  private spreadsBps: bigint[] = Array.from({ length: 8 }, () => 5_000n);
  private newest = { dayAt: 0n, rateWad: 0n };
  private inputs = 0n;

  constructor(limits: Limits, lots: ReadonlyMap<bigint, Lot>) {
    [this.limits, this.lots] = [limits, lots];
  }

  /** Applies an event that changes an input. Only the evidence haircuts are given with the lots instead. */
  read({ name, args: all }: LogDescription): void {
    const args = all as unknown as Args;
    if (name === "Fixed") {
      if (args["dayAt"]! > this.newest.dayAt) {
        this.newest = { dayAt: args["dayAt"]!, rateWad: args["rateWad"]! };
        this.inputs += 1n; // earlier appraisals are void
      }
      return;
    }
    if (name === "CurveSet") {
      const curve = args["curve"] as unknown as Args & { residualBps: bigint[] };
      this.curve = {
        asOfAt: curve["asOfAt"]!,
        maxAge: curve["maxAgeSec"]!,
        referenceWad: curve["referenceWad"]!,
        points: [...curve.residualBps],
      };
    } else if (name === "HaircutsSet") this.receivableBps = [...(args["receivablesBps"] as unknown as bigint[])];
    else if (name === "DiscountSet") {
      [this.baseBps, this.spreadsBps] = [args["baseRateBps"]!, [...(args["spreadBps"] as unknown as bigint[])]];
    } else if (name === "Rated") {
      const rating = args["rating"] as unknown as Args;
      const { asOfAt, maxAgeSec, lesseeBucket } = rating;
      this.ratings.set(String(args["lessee"]), { asOfAt: asOfAt!, maxAge: maxAgeSec!, bucket: lesseeBucket! });
    } else return;
    this.inputs += 1n;
  }

  // The value of a lot

  private dated(asOfAt: bigint, maxAge: bigint): bigint {
    return asOfAt + maxAge - this.limits.maxAge;
  }

  /** A lot's value, and the date of its oldest input. No lease of these stages is listed or paid by the hour. */
  private lotWorth(lotId: bigint, fold: Fold, { address: facility, fee }: FacilityFold, asset: string, nowAt: bigint) {
    const { cost, ...lot } = this.lots.get(lotId)!;
    const { asOfAt, maxAge, referenceWad, points } = this.curve;
    const facts: LotFacts = { ...lot, costAssets: cost, residualBps: points.map(Number) };
    let knownAt = this.dated(asOfAt, maxAge);
    if (referenceWad > 0n) {
      facts.index = [this.newest.rateWad, referenceWad];
      knownAt = min(knownAt, this.dated(this.newest.dayAt + 86_400n, INDEX_AGE));
    }
    const lease = fold.leaseOn(lotId);
    const recent = lease === undefined ? [0n, 0n, 0n, 0n] : debtsOf(lease, facility, nowAt);
    facts.agesAssets = [...recent, fold.owedFor(lotId, facility) - sumOf(recent)];
    if (lease !== undefined) {
      const rating = this.ratings.get(lease.lessee);
      const isRated = rating !== undefined && rating.maxAge > 0n && nowAt <= rating.asOfAt + rating.maxAge + LAPSE;
      let kind: LeaseFacts["kind"] = isRated && !lease.isRelated ? "counted" : "uncounted";
      if (lease.isInDefault) kind = "default";
      if (lease.payee !== facility || lease.asset !== asset) kind = "foreign";
      if (lease.purchaser !== undefined) kind = "bought";
      const bucket = kind === "counted" ? max(rating!.bucket, lease.bucket) : 7n;
      facts.lease = leaseFactsOf(lease, kind, this.baseBps + this.spreadsBps[Number(bucket)]!);
      if (kind === "counted") {
        const dueAt = firstDueAt(lease, facility);
        facts.lease.isLapsed = nowAt > rating!.asOfAt + rating!.maxAge;
        facts.lease.isOverdue = nowAt > dueAt;
        if (!facts.lease.isLapsed) knownAt = min(knownAt, this.dated(rating!.asOfAt, rating!.maxAge));
        if (!facts.lease.isOverdue) knownAt = min(knownAt, this.dated(dueAt, 0n));
      }
    }
    const rules = { maxAgeSec: this.limits.maxAge, ageHaircutsBps: this.receivableBps, feeBps: fee.bps };
    return { worth: worthOf(facts, nowAt, rules), knownAt };
  }

  // The value of a facility

  appraise(fold: Fold, facility: FacilityFold, asset: string, nowAt: bigint, reportedUntilAt: bigint): void {
    const { address, fee, firstPaymentAt, paymentCount } = facility;
    const lots = [...facility.lots].map((lotId) => this.lotWorth(lotId, fold, facility, asset, nowAt));
    const worths = lots.map(({ worth }) => worth);
    // In these stages, a fee's cap is above its fixed part.
    const fees = { shareBps: fee.bps, fixedAssets: fee.fixed, firstPaymentAt, paymentCount: Number(paymentCount) };
    this.last.set(address, {
      lots: worths,
      net: netOf(worths, fees, nowAt),
      recentAssets: sumOf(fold.ages(address, nowAt).slice(0, 4)),
      // In these stages, no such debt reaches what was drawn on its lot.
      leftAssets: sumOf(fold.ages(address, nowAt)) - sumOf([...facility.lots].map((id) => fold.owedFor(id, address))),
      knownAt: lots.map(({ knownAt }) => knownAt).reduce(min, min(nowAt, reportedUntilAt)),
      changes: this.changes(fold, facility),
      paid: fold.rent.get(address) ?? 0n,
      capital: fold.capital(facility),
      sold: fold.sold.get(address) ?? 0n,
    });
  }

  /** Counts the changes that void an appraisal: inputs, lots pledged or released, payment dates and defaults. */
  private changes(fold: Fold, { address, lotChanges, paymentCount }: FacilityFold): bigint {
    return this.inputs + lotChanges + paymentCount + (fold.defaulted.get(address) ?? 0n);
  }

  facility(fold: Fold, facility: FacilityFold) {
    const { address } = facility;
    const last = this.last.get(address);
    const lots = last?.lots ?? [];
    const net = last?.net ?? { exitAssets: 0n, owedAssets: 0n };
    const capitalAssets = fold.capital(facility);
    const { exitAssets, entryAssets } = facilityOf({
      cashAssets: fold.cash(facility),
      capitalAssets,
      collectableAssets: fold.collectable.get(address) ?? 0n,
      lots,
      net,
      recentAssets: last?.recentAssets ?? 0n,
      leftAssets: last?.leftAssets ?? 0n,
      paidAssets: (fold.rent.get(address) ?? 0n) - (last?.paid ?? 0n),
      grownAssets: max(0n, capitalAssets - (last?.capital ?? 0n)),
    });
    const isValid = last?.changes === this.changes(fold, facility) && last.sold === (fold.sold.get(address) ?? 0n);
    return {
      exit: exitAssets,
      /** The part of the exit value that is cash outside the escrow, or debts. */
      earned: exitAssets - facility.escrow - net.exitAssets,
      entry: entryAssets,
      capital: capitalAssets,
      /** The part of the entry value that is neither capital nor hardware. */
      income: max(0n, entryAssets - capitalAssets - sumOf(lots.map((lot) => lot.returningAssets))),
      computedAt: isValid ? last.knownAt : 0n,
    };
  }

  /** The exit and entry values of the classes. The lots count for the residual class only up to its principal. */
  classes(fold: Fold, facility: FacilityFold, nowAt: bigint): [exits: bigint[], entries: bigint[]] {
    const worth = this.facility(fold, facility);
    const [exits, entries] = [
      fold.enforcement(facility, worth.exit, nowAt),
      fold.enforcement(facility, worth.entry, nowAt),
    ];
    const { outstanding } = facility.classes.at(-1)!;
    const [rest, whole] = [exits.at(-1)!, entries.at(-1)!];
    const exit = min(rest, max(outstanding, worth.earned - (worth.exit - rest)));
    const entry = min(whole, max(outstanding, worth.capital - (worth.entry - whole)) + worth.income);
    return [exits.with(-1, exit), entries.with(-1, max(exit, entry))];
  }
}

const sumOf = (all: readonly bigint[]): bigint => all.reduce((sum, one) => sum + one, 0n);

function leaseFactsOf(lease: LeaseFold, kind: LeaseFacts["kind"], yearBps: bigint): LeaseFacts {
  const mayRenew = lease.endAt === 0n && lease.endCount === lease.agreedCount;
  return {
    kind,
    startAt: lease.startAt,
    termCount: Number(lease.agreedCount),
    endCount: Number(lease.endCount),
    settledCount: Number(lease.settledCount),
    minPeriodCount: Number(lease.minCount),
    moreCount: mayRenew ? Number(lease.renewalCount) : 0,
    endAt: lease.endAt,
    rentAssets: lease.baseRent,
    renewalBps: lease.renewalBps,
    feeAssets: lease.fee,
    priceAssets: lease.purchasePrice,
    yearBps,
  };
}

/** The first due time among a lease's newest invoices with more than a small rest. Without one, it never comes. */
function firstDueAt(lease: LeaseFold, facility: string): bigint {
  return [...lease.owed]
    .filter(
      ([period, { payee, left }]) =>
        payee === facility && period >= lease.settledCount - 3n && left * 100n > lease.baseRent,
    )
    .map(([, { dueAt }]) => dueAt)
    .reduce(min, 2n ** 64n);
}

/** What is unpaid of a lease's three newest invoices and for its early end, by the four ages up to 13 weeks. */
function debtsOf(lease: LeaseFold, facility: string, nowAt: bigint): bigint[] {
  const ages = [0n, 0n, 0n, 0n];
  for (const [period, { payee, dueAt, left }] of lease.owed) {
    const weeks = Number(max(0n, nowAt / 604_800n - dueAt / 604_800n));
    if (payee === facility && period >= lease.settledCount - 3n && weeks <= 13)
      ages[Math.ceil(Math.min(weeks, 9) / 4)]! += left;
  }
  return ages;
}
