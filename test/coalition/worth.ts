import { id } from "ethers";
import { COMMISSIONED_AT } from "../contracts/capital-stage.ts";
import { POINTS_BPS } from "../contracts/capital-values.ts";
import { MODEL } from "../contracts/reports.ts";
import { Ledger } from "./compute/ledger.ts";
import { checkBooks } from "./compute/rules.ts";
import { placeOf, type Cell, type Sheet } from "./sheet.ts";
import { GROUP, HOLDINGS, LOTS, PEOPLE, REFERENCE_CENTS, type CoalitionStage, type Person } from "./stage.ts";

// What each person would get if everything were paid out now: money, claims, lots at the value of their hardware, and
// shares and loans at the value that really backs them. An accomplice's debt under a lease counts as nothing; the
// honest tenant's counts in full. Hours are valued at their price, and the income of delivered hours of a pledged lot
// belongs to its facility.

export type Worth = Record<Person, bigint>;

const YEAR_SEC = 365 * 86_400;
/** The first class's word in the result of `enforcementAssets`. The array's offset and length come before it. */
const FIRST_CLASS_WORD = 2;
/** More cash than any facility owes. */
const PLENTY = 2n ** 100n;
const SCALE = 10n ** 27n;
/** The virtual shares that the markets and the vault add to their supply. */
const VIRTUAL_SHARES = 1_000_000n;
/** The percentage of income that is left after the servicer's fee. */
const NET_PERCENT = 99n;
const LENDERS: readonly Person[] = [...GROUP, "lender"];
const DEPOSITORS: readonly Person[] = [...GROUP, "depositor"];
const LESSEES: readonly Person[] = [...GROUP, "tenant"];

/** A lease that was opened during the history. */
interface Letting {
  readonly lotId: number;
  readonly lessee: Person;
  /** The price of the lessee's option to buy the lot. */
  readonly priceAssets: bigint;
  readonly cells: Record<"payee" | "purchaser" | "prepaid" | "deposit" | "owed" | "startAt" | "untilAt", Cell>;
}

const least = (one: bigint, other: bigint) => (one < other ? one : other);
const most = (one: bigint, other: bigint) => (one > other ? one : other);
const sum = (values: readonly bigint[]) => values.reduce((total, value) => total + value, 0n);

export class Books {
  ledger: Ledger;
  private readonly stage: CoalitionStage;
  private readonly sheet: Sheet;
  private readonly lettings: Letting[] = [];
  /** Shares of the vault that wait in a batch, by who asked for them. */
  private readonly waiting: { readonly who: Person; readonly cell: Cell }[] = [];
  private readonly covers: Cell[] = [];
  private perShare: readonly bigint[] = [];
  private readonly cells;
  private readonly size: number;

  constructor(stage: CoalitionStage, sheet: Sheet) {
    [this.stage, this.sheet] = [stage, sheet];
    this.cells = cellsOf(stage, sheet);
    this.size = sheet.size;
    this.ledger = new Ledger(stage, sheet);
  }

  /** Everybody's money now. Throws if the books of the compute market or the power programmes break a rule. */
  async read(): Promise<Worth> {
    await this.sheet.read();
    const worth = Object.fromEntries(PEOPLE.map((who) => [who, 0n])) as Worth;
    const perShare = this.cells.deals.flatMap((_, deal) => this.countFacility(worth, deal));
    this.perShare = perShare;
    this.countLettings(worth);
    this.countAccounts(worth, perShare);
    this.countMarkets(worth, perShare);
    this.countVault(worth, perShare);
    this.countHours(worth);
    worth.insurer += sum(this.covers.map((cell) => cell()));
    return worth;
  }

  /** Starts tracking a lease. */
  let(leaseId: bigint, lotId: number, lessee: Person, priceAssets = 0n): void {
    const word = (index: number) => this.sheet.watch(this.stage.leases, "lease", [leaseId], index);
    const purchaser = this.sheet.watch(this.stage.leases, "purchaserOf", [leaseId]);
    const { outputs } = this.stage.leases.interface.getFunction("standing");
    const startWord = outputs[0]!.components!.findIndex(({ name }) => name === "startAt");
    const startAt = this.sheet.watch(this.stage.leases, "standing", [leaseId], startWord);
    const untilAt = this.sheet.watch(this.stage.leases, "unsettledUntilAt", [leaseId]);
    const cells = { payee: word(1), purchaser, prepaid: word(9), deposit: word(10), owed: word(11), startAt, untilAt };
    this.lettings.push({ lotId, lessee, priceAssets, cells });
  }

  /** Starts tracking a person's redemption request in a batch of the vault. */
  wait(requestId: bigint, who: Person): void {
    for (const view of ["pendingRedeemRequest", "claimableCancelRedeemRequest"]) {
      const cell = this.sheet.watch(this.stage.vault, view, [requestId, this.stage.people[who].address]);
      this.waiting.push({ who, cell });
    }
  }

  /** Starts tracking a cover that the insurer gave. */
  cover(lotId: bigint, coverIndex: bigint): void {
    this.covers.push(this.sheet.watch(this.stage.bonds, "coverAt", [lotId, coverIndex], 3));
  }

  /** What a lot's hardware is worth, as last read. */
  lotWorth(lotId: number): bigint {
    return this.hardwareOf(this.cells.lots.find((lot) => lot.lotId === lotId)!.cost());
  }

  /** What shares of a class are worth, as last read. `place` is the class's index in `stage.tokens`. */
  sharesWorth(place: number, shares: bigint): bigint {
    return (shares * this.perShare[place]!) / SCALE;
  }

  /** Forgets all leases, requests and hours. */
  restart(): void {
    this.sheet.forget(this.size);
    this.lettings.length = 0;
    this.waiting.length = 0;
    this.covers.length = 0;
    this.ledger = new Ledger(this.stage, this.sheet);
  }

  /** What a lot's hardware is worth today, at the lower of cost and market. */
  private hardwareOf(cost: bigint): bigint {
    const years = (this.stage.clock.now() - COMMISSIONED_AT) / YEAR_SEC;
    const [from, to] = [POINTS_BPS[Math.floor(years)]!, POINTS_BPS[Math.floor(years) + 1] ?? POINTS_BPS.at(-1)!];
    const part = ((from - (from - to) * (years % 1)) / 10_000) * (Number(this.cells.rate()) / 1e16 / REFERENCE_CENTS);
    return (cost * BigInt(Math.floor(Math.min(1, part) * 1e9))) / 1_000_000_000n;
  }

  /**
   * Computes a facility's payout, and returns the value of one share of each class. The seniors are paid first, then
   * the residual class's principal. Hardware value beyond that goes back to the operator; cash always goes to the
   * classes.
   */
  private countFacility(worth: Worth, deal: number): readonly bigint[] {
    const cells = this.cells.deals[deal]!;
    const owner = BigInt(cells.address);
    const owed = this.lettings.filter(({ lessee, cells: of }) => lessee === "tenant" && of.payee() === owner);
    const held = this.cells.lots.filter(({ holder }) => holder() === owner);
    const earned = (sum(held.map(({ lotId }) => this.ledger.earnedAssets(lotId))) * NET_PERCENT) / 100n;
    const came = cells.cash() + cells.waiting() + earned + sum(owed.map(({ cells: of }) => of.owed()));
    // The servicer is paid first, also for late dates. If the cash is short, the fees come out of the lots' value.
    const fees = PLENTY - sum(cells.paidOut.map((cell) => cell()));
    const cash = most(came - fees, 0n);
    const pledged = held.filter(({ lotId }) => this.purchaseOf(lotId) === undefined);
    let left = most(came - fees + sum(pledged.map(({ cost }) => this.hardwareOf(cost()))), 0n);
    const seniors = cells.owed.map((cell) => {
      const paid = least(cell(), left);
      left -= paid;
      return paid;
    });
    const residual = least(left, most(cells.outstanding(), cash - sum(seniors)));
    worth.operator += left - residual;
    return [...seniors, residual].map((assets, i) => (assets * SCALE) / most(cells.supplies[i]!(), 1n));
  }

  /** The lot's newest lease, if its lessee has bought the lot. */
  private purchaseOf(lotId: number): Letting | undefined {
    const newest = this.lettings.findLast((letting) => letting.lotId === lotId);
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
    for (const { lotId, owner, cost, holder } of this.cells.lots) {
      const purchase = this.purchaseOf(lotId);
      const isPledged = holder() !== 0n;
      const who = isPledged ? purchase?.lessee : this.cells.names.get(owner());
      if (who !== undefined) worth[who] += this.hardwareOf(cost());
      if (isPledged || purchase === undefined) continue;
      const waiting = least(purchase.priceAssets, held);
      worth[purchase.lessee] += waiting;
      held -= waiting;
    }
  }

  private countHours(worth: Worth): void {
    const { ledger } = this;
    const terms = this.lettings.map(({ lotId, cells }) => ({
      lotId,
      fromAt: Number(cells.startAt()),
      untilAt: Number(cells.untilAt()),
    }));
    checkBooks(ledger, terms, { compute: this.cells.compute(), power: this.cells.power() });
    for (const who of PEOPLE) worth[who] += ledger.offeredAssets(who);
    for (const holding of ledger.holdings) worth[holding.who] += ledger.paidAssets(holding);
    for (const { status } of ledger.series) worth.operator += status.bond();
    for (const { payer, escrow } of ledger.calls) worth[payer] += escrow();
  }

  private countAccounts(worth: Worth, perShare: readonly bigint[]): void {
    for (const { who, money, shares } of this.cells.accounts) {
      worth[who] += sum(money.map((cell) => cell()));
      for (const { place, cell } of shares) worth[who] += (cell() * perShare[place]!) / SCALE;
    }
  }

  /** Values each debt at the lesser of what is owed and its collateral with income. */
  private countMarkets(worth: Worth, perShare: readonly bigint[]): void {
    for (const cells of this.cells.places) {
      let assets = cells.supplied() - cells.borrowed();
      for (const { who, debt, collateral, income } of cells.loans) {
        const owed = (debt() * (cells.borrowed() + 1n)) / (cells.debts() + VIRTUAL_SHARES);
        const posted = income() + (collateral() * perShare[cells.place]!) / SCALE;
        assets += least(owed, posted);
        worth[who] += posted - least(owed, posted);
      }
      for (const { who, supply } of cells.lenders)
        worth[who] += (supply() * (assets + 1n)) / (cells.supply() + VIRTUAL_SHARES);
    }
  }

  private countVault(worth: Worth, perShare: readonly bigint[]): void {
    const { cash, supply, owners, incomes, holdings } = this.cells.vault;
    const shares = holdings.map((cell, place) => (cell() * perShare[place]!) / SCALE);
    const assets = cash() + sum(incomes.map((cell) => cell())) + sum(shares);
    for (const { who, cell } of [...owners, ...this.waiting])
      worth[who] += (cell() * (assets + 1n)) / (supply() + VIRTUAL_SHARES);
  }
}

/** Adds every figure that the books need to the sheet, and returns the cells. */
function cellsOf(stage: CoalitionStage, sheet: Sheet) {
  const { asset, leases, registry, index, markets, vault, bonds, disputes, people, tokens } = stage;
  const coin = placeOf(asset);
  const addressOf = (who: Person) => people[who].address;
  const classes = (who: Person) => HOLDINGS[who]?.map((place) => tokens[place]!) ?? [];

  const deals = stage.deals.map(({ facility, tokens: own }) => {
    const address = placeOf(facility);
    return {
      address,
      cash: sheet.watch(facility, "cashAssets"),
      paidOut: own.map((_, i) => sheet.watch(facility, "enforcementAssets", [PLENTY], FIRST_CLASS_WORD + i)),
      waiting: sheet.watch(leases, "collectableAssets", [address, coin]),
      owed: own.slice(0, -1).map((_, i) => sheet.watch(facility, "owedAssets", [i])),
      outstanding: sheet.watch(facility, "outstandingAssets", [own.length - 1]),
      supplies: own.map((token) => sheet.watch(token, "totalSupply")),
    };
  });
  const lots = LOTS.map((lotId) => ({
    lotId,
    owner: sheet.watch(registry, "lot", [lotId], 1),
    cost: sheet.watch(registry, "lot", [lotId], 5),
    holder: sheet.watch(registry, "lienHolder", [lotId]),
  }));
  const accounts = PEOPLE.map((who) => {
    const money = [sheet.watch(asset, "balanceOf", [addressOf(who)])];
    if (LESSEES.includes(who) || who === "buyer")
      money.push(sheet.watch(leases, "collectableAssets", [addressOf(who), coin]));
    if (DEPOSITORS.includes(who)) money.push(sheet.watch(vault, "maxWithdraw", [addressOf(who)]));
    if (who === "operator")
      money.push(...stage.deals.map(({ facility }) => sheet.watch(facility, "claimableAssets", [addressOf(who)])));
    for (const court of [bonds, disputes]) money.push(sheet.watch(court, "claimableAssets", [addressOf(who)]));
    money.push(...classes(who).map((token) => sheet.watch(token, "claimableAssets", [addressOf(who)])));
    const shares = classes(who).map((token) => ({
      place: tokens.indexOf(token),
      cell: sheet.watch(token, "balanceOf", [addressOf(who)]),
    }));
    return { who, money, shares };
  });
  const places = stage.places.map(({ id: market, params }) => {
    const total = (word: number) => sheet.watch(markets, "market", [market], word);
    const held = (who: Person, word: number) => sheet.watch(markets, "position", [market, addressOf(who)], word);
    return {
      place: tokens.findIndex(({ target }) => target === params.collateralToken),
      supplied: total(0),
      supply: total(1),
      borrowed: total(2),
      debts: total(3),
      lenders: LENDERS.map((who) => ({ who, supply: held(who, 0) })),
      loans: GROUP.map((who) => ({
        who,
        debt: held(who, 1),
        collateral: held(who, 2),
        income: sheet.watch(markets, "claimableIncome", [params, addressOf(who)]),
      })),
    };
  });
  return {
    deals,
    lots,
    accounts,
    places,
    held: sheet.watch(leases, "heldAssets", [addressOf("operator"), coin]),
    compute: sheet.watch(asset, "balanceOf", [placeOf(stage.compute)]),
    power: sheet.watch(asset, "balanceOf", [placeOf(stage.power)]),
    rate: sheet.watch(index, "newest", [id(MODEL)], 1),
    names: new Map(PEOPLE.map((who) => [BigInt(addressOf(who)), who])),
    vault: {
      cash: sheet.watch(vault, "cashAssets"),
      supply: sheet.watch(vault, "totalSupply"),
      owners: DEPOSITORS.map((who) => ({ who, cell: sheet.watch(vault, "balanceOf", [addressOf(who)]) })),
      incomes: tokens.map((token) => sheet.watch(token, "claimableAssets", [placeOf(vault)])),
      holdings: tokens.map((token) => sheet.watch(vault, "holdingOf", [placeOf(token)], 3)),
    },
  };
}
