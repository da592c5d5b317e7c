import { CLOSED, ENFORCEMENT } from "../contracts/facilityWorld.ts";
import { Auctions } from "./agent/auctions.ts";
import { cellsOf, leaseCellsOf, PLENTY } from "./cells.ts";
import type { Sheet } from "./chain/sheet.ts";
import { Ledger } from "./compute/ledger.ts";
import { checkBooks } from "./compute/rules.ts";
import { AUCTION, FEE_CAP } from "./deals.ts";
import { Hardware } from "./hardware.ts";
import { HARDWARE } from "./lots.ts";
import { HistoryRecord } from "./record.ts";
import { DAY, PEOPLE, type CoalitionStage, type Person } from "./stage.ts";
import { rentsOf, type Signed } from "./terms.ts";

// What each person would get if everything were paid out now: money, claims, lots at the value of their hardware, and
// shares and loans at the value that really backs them. An accomplice's debt under a lease counts as nothing; the
// honest tenant's counts in full. Hours are valued at their price, and the income of delivered hours of a pledged lot
// belongs to its facility.

export type Worth = Record<Person, bigint>;

/**
 * The ways to read the record of a pledged lot. Honest people can differ between the first two, so somebody has lost
 * only what it has lost by both.
 * - low: the GPUs that are there, and no more than the lot's auction asks. Rent that is over 13 weeks late is written off
 * - high: also missing GPUs that nobody can know of yet, and the rent that the honest tenant has signed for them. That
 *   rent must not be overdue, and must be listed if the facility lists anything
 * - hopeful: the most that an entry value may count, with all GPUs, a month's rent, the group's own rent, and its debts
 *   for lots that have left
 */
export type Reading = "low" | "high" | "hopeful";

/** Everybody's worth by one reading. */
export interface Count {
  readonly worth: Worth;
  /** What shares of a class are worth. `place` is the class's index in `stage.tokens`. */
  readonly sharesAssets: (place: number, shares: bigint) => bigint;
}

/** A lease that was opened on the stage or during the history. */
export interface Letting extends Signed {
  readonly lotId: number;
  readonly lessee: Person;
  readonly cells: ReturnType<typeof leaseCellsOf>;
}

const WRITE_OFF_SEC = 13 * 7 * DAY;
const SCALE = 10n ** 27n;
/** The virtual shares that the markets add to their supply. */
const VIRTUAL_SHARES = 1_000_000n;
/** The percentage of income that is left after the servicer's fee. */
const NET_PERCENT = 99n;

export const least = (one: bigint, other: bigint): bigint => (one < other ? one : other);
export const most = (one: bigint, other: bigint): bigint => (one > other ? one : other);
export const sum = (values: readonly bigint[]): bigint => values.reduce((total, value) => total + value, 0n);

const rentToComeAssets = (letting: Letting) =>
  sum(rentsOf(letting, letting.cells.settledCount(), letting.cells.endCount()));

export class Books {
  ledger!: Ledger;
  hardware!: Hardware;
  record!: HistoryRecord;
  /** The auctions of each facility. */
  auctions!: readonly Auctions[];
  readonly cells;
  readonly lettings: Letting[] = [];
  private readonly stage: CoalitionStage;
  private readonly sheet: Sheet;
  /** What anyone can buy a lot for in a forced sale. */
  private readonly prices = new Map<number, bigint>();
  private readonly size: number;

  constructor(stage: CoalitionStage, sheet: Sheet) {
    [this.stage, this.sheet] = [stage, sheet];
    this.cells = cellsOf(stage, sheet);
    this.size = sheet.size;
    this.restart();
  }

  /** Forgets all that a history did. */
  restart(): void {
    this.sheet.forget(this.size);
    this.lettings.length = 0;
    this.ledger = new Ledger(this.stage, this.sheet);
    this.hardware = new Hardware(this.stage, this.ledger.gpus);
    this.record = new HistoryRecord();
    this.auctions = this.stage.deals.map(
      ({ facility, isPurchase }) => new Auctions(this.stage, facility, isPurchase, AUCTION.startBps),
    );
    for (const signed of this.stage.deals.flatMap(({ listed }) => listed)) this.let(signed);
  }

  /** Reads the chain. Throws if the books of the compute market or the power programmes break a rule. */
  async read(): Promise<void> {
    await this.sheet.read();
    this.prices.clear();
    for (const [lotId, deal] of this.record.offered) {
      if (!this.isForced(deal)) continue;
      const auction = await this.auctions[deal]!.read(BigInt(lotId));
      if (auction !== undefined) this.prices.set(lotId, auction.priceAssets);
    }
    const terms = this.lettings.map(({ lotId, terms: { startAt }, cells }) => ({
      lotId,
      fromAt: startAt,
      untilAt: Number(cells.untilAt()),
    }));
    checkBooks(this.ledger, terms, { compute: this.cells.compute(), power: this.cells.power() });
  }

  /** Whether the prices of a facility's auctions fall, as last read. */
  isForced(deal: number): boolean {
    return this.cells.deals[deal]!.state() === ENFORCEMENT || this.stage.deals[deal]!.isPurchase;
  }

  /** Throws if the chain has changed in a way that the books did not follow. */
  verify(): Promise<void> {
    return this.sheet.verify();
  }

  /** Everybody's money, as last read. */
  count(reading: Reading): Count {
    const worth = Object.fromEntries(PEOPLE.map((who) => [who, 0n])) as Worth;
    const perShare = this.cells.deals.flatMap((_, deal) => this.countFacility(worth, deal, reading));
    const sharesAssets = (place: number, shares: bigint) => (shares * perShare[place]!) / SCALE;
    this.countLettings(worth);
    this.countAccounts(worth, sharesAssets);
    this.countMarkets(worth, sharesAssets);
    this.countHours(worth);
    return { worth, sharesAssets };
  }

  /** Starts tracking a lease. */
  let(signed: Signed): void {
    const { lotId, lessee } = signed.terms;
    const cells = leaseCellsOf(this.stage, this.sheet, signed);
    this.lettings.push({ ...signed, lotId: Number(lotId), lessee: this.cells.names.get(BigInt(lessee))!, cells });
  }

  /** The lot's newest lease. */
  lettingOf(lotId: number): Letting | undefined {
    return this.lettings.findLast((letting) => letting.lotId === lotId);
  }

  /** The rent of a lot's listed lease that is not invoiced yet, as last read. */
  listedRentAssets(lotId: number): bigint {
    const letting = this.lettingOf(lotId);
    if (!this.stage.deals.some(({ listed }) => listed.some(({ leaseId }) => leaseId === letting?.leaseId))) return 0n;
    return rentToComeAssets(letting!);
  }

  /** The lots that a facility holds and that their lessees have not bought, as last read. */
  lotsOf(deal: number): number[] {
    const held = this.cells.lots.filter(({ holder }) => holder() === this.cells.deals[deal]!.address);
    return held.map(({ lotId }) => lotId).filter((lotId) => this.purchaseOf(lotId) === undefined);
  }

  /** What shares of a market's debt stand for, as last read. */
  debtAssets(market: number, shares: bigint): bigint {
    const { borrowed, debts } = this.cells.places[market]!;
    return (shares * (borrowed() + 1n)) / (debts() + VIRTUAL_SHARES);
  }

  /** What a pledged lot is worth by a reading, and the part of that which is rent. */
  private lotAssets(deal: number, lotId: number, reading: Reading): { assets: bigint; rentAssets: bigint } {
    const [costAssets, { isIndexed }] = [this.hardware.costAssets(lotId), HARDWARE.get(lotId)!];
    const price = this.prices.get(lotId) ?? PLENTY;
    if (reading === "low") return { assets: least(this.hardware.presentAssets(lotId), price), rentAssets: 0n };
    const letting = this.lettingOf(lotId);
    const rentAssets = letting?.lessee === "tenant" ? rentToComeAssets(letting) : 0n;
    if (reading === "hopeful") {
      const wholeAssets = isIndexed ? this.hardware.wholeAssets(lotId) : costAssets;
      return { assets: least(costAssets, wholeAssets + rentAssets) + costAssets / 12n, rentAssets };
    }
    // An appraisal may be used for a little more than a day, in which the auction's price falls.
    const mostAssets = least(costAssets, price + 2n * this.auctions[deal]!.getDaysFallAssets(BigInt(lotId)));
    const isUnlisted = this.stage.deals[deal]!.listed.length > 0 && this.listedRentAssets(lotId) === 0n;
    const isOverdue = this.record.unpaid.some(
      ({ leaseId, dueAt }) => leaseId === letting?.leaseId && dueAt < this.stage.clock.now(),
    );
    const soundAssets = isUnlisted || isOverdue ? 0n : this.hardware.knownRentAssets(lotId, rentAssets);
    const assets = least(mostAssets, this.hardware.knownAssets(lotId) + soundAssets);
    return { assets, rentAssets: least(assets, soundAssets) };
  }

  /**
   * Computes a facility's payout, and returns the value of one share of each class. The seniors are paid first, then
   * the residual class's principal. Hardware value beyond that goes back to the operator, as do the prices of sold
   * lots and the escrow, which the sponsor may draw; other cash and rent go to the classes. In a purchase they get
   * all but the escrow.
   */
  private countFacility(worth: Worth, deal: number, reading: Reading): readonly bigint[] {
    const cells = this.cells.deals[deal]!;
    // What reaches a closed facility counts once it is paid out. The ending checks that it is.
    if (cells.state() === CLOSED) return cells.supplies.map(() => 0n);
    const oldestAt = reading === "low" ? this.stage.clock.now() - WRITE_OFF_SEC : 0;
    const owed = this.record.unpaid.filter(({ payee, dueAt }) => payee === cells.address && dueAt >= oldestAt);
    const held = this.cells.lots.filter(({ holder }) => holder() === cells.address);
    const earned = (sum(held.map(({ lotId }) => this.ledger.earnedAssets(lotId))) * NET_PERCENT) / 100n;
    const ownRent = reading === "hopeful" ? 0n : this.record.facilities[deal]!.ownRentAssets;
    const money = most(cells.cash() + cells.waiting() - (ownRent * NET_PERCENT) / 100n, 0n);
    const hoped = reading === "hopeful" ? this.leftDebtAssets(deal) + this.lastRentAssets(deal) : 0n;
    const came = money + earned + hoped + sum(owed.map(({ assets }) => assets));
    // The servicer is paid first up to its cap, and the rest after the seniors. If the cash is short, the lots pay.
    // A raise that can still be refunded owes no fees, and pays the classes only what they paid in.
    const paidOut = sum(cells.paidOut.map((cell) => cell()));
    const fees = paidOut < PLENTY / 2n ? 0n : PLENTY - paidOut - cells.recourse();
    const lots = this.lotsOf(deal).map((lotId) => this.lotAssets(deal, lotId, reading));
    const cash = most(came - fees - cells.escrow(), 0n) + sum(lots.map(({ rentAssets }) => rentAssets));
    let left = most(came - least(fees, FEE_CAP) + sum(lots.map(({ assets }) => assets)), 0n);
    const seniors = cells.owed.map((cell) => {
      const paid = least(cell(), left);
      left -= paid;
      return paid;
    });
    left = most(left - most(fees - FEE_CAP, 0n), 0n);
    const surplus = this.stage.deals[deal]!.isPurchase ? left - cells.escrow() : cash - sum(seniors) - cells.recourse();
    const residual = reading === "hopeful" ? left : least(left, most(cells.outstanding(), surplus));
    worth.operator += left - residual;
    return [...seniors, residual].map((assets, i) => (assets * SCALE) / most(cells.supplies[i]!(), 1n));
  }

  /** The rent that lots may still earn which their lessees have bought. An entry value counts a twelfth of their cost. */
  private lastRentAssets(deal: number): bigint {
    const held = this.cells.lots.filter(({ holder }) => holder() === this.cells.deals[deal]!.address);
    const rents = held
      .flatMap(({ lotId }) => this.purchaseOf(lotId) ?? [])
      .map((of) => least(rentToComeAssets(of) + of.cells.owed(), this.hardware.costAssets(of.lotId) / 12n));
    return sum(rents);
  }

  /** What accomplices owe a facility for lots that have left it. An entry value counts that up to the lots' draws. */
  private leftDebtAssets(deal: number): bigint {
    const { address } = this.cells.deals[deal]!;
    const debts = this.cells.lots
      .filter(({ holder }) => holder() !== address)
      .map(({ lotId }) => {
        const own = this.lettings.filter(
          (of) => of.lotId === lotId && of.lessee !== "tenant" && BigInt(of.terms.payee) === address,
        );
        return least(sum(own.map(({ cells }) => cells.owed())), HARDWARE.get(lotId)!.costAssets);
      });
    return sum(debts);
  }

  /** The lot's newest lease, if its lessee has bought the lot. */
  private purchaseOf(lotId: number): Letting | undefined {
    const newest = this.lettingOf(lotId);
    return newest?.cells.purchaser() === 0n ? undefined : newest;
  }

  private countLettings(worth: Worth): void {
    for (const { lessee, cells } of this.lettings) {
      worth[lessee] += cells.prepaid() + cells.deposit();
      if (lessee === "tenant") worth[lessee] -= cells.owed();
    }
    // A pledged lot counts for its purchaser as soon as it is bought. An unpledged lot stays its owner's until it is
    // handed over, and until then the held price counts for the purchaser.
    let held = this.cells.held();
    for (const { lotId, owner, holder } of this.cells.lots) {
      const purchase = this.purchaseOf(lotId);
      const isPledged = holder() !== 0n;
      const who = isPledged ? purchase?.lessee : this.cells.names.get(owner());
      if (who !== undefined) worth[who] += this.hardware.presentAssets(lotId);
      if (isPledged || purchase === undefined) continue;
      const waiting = least(purchase.terms.exit.purchaseAssets, held);
      worth[purchase.lessee] += waiting;
      held -= waiting;
    }
  }

  private countHours(worth: Worth): void {
    const { ledger } = this;
    for (const who of PEOPLE) worth[who] += ledger.offeredAssets(who);
    for (const holding of ledger.holdings) worth[holding.who] += ledger.paidAssets(holding);
    for (const { seller, status } of ledger.series) worth[seller] += status.bond();
    for (const { payer, escrow } of ledger.calls) worth[payer] += escrow();
  }

  private countAccounts(worth: Worth, sharesAssets: Count["sharesAssets"]): void {
    for (const { who, money, shares } of this.cells.accounts) {
      for (const cell of money) worth[who] += cell();
      for (const { place, cell } of shares) worth[who] += sharesAssets(place, cell());
    }
  }

  /** Values each debt at the lesser of what is owed and its collateral with income. Held money counts as paid out. */
  private countMarkets(worth: Worth, sharesAssets: Count["sharesAssets"]): void {
    for (const [market, cells] of this.cells.places.entries()) {
      let assets = cells.supplied() - cells.borrowed();
      for (const { who, debt, collateral, income, held } of cells.loans) {
        const owed = this.debtAssets(market, debt());
        const posted = income() + sharesAssets(cells.place, collateral());
        assets += least(owed, posted);
        worth[who] += held() + posted - least(owed, posted);
      }
      for (const { who, supply, collected } of cells.lenders)
        worth[who] += (supply() * (assets + 1n)) / (cells.supply() + VIRTUAL_SHARES) - collected();
    }
  }
}
