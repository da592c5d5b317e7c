import type { Random } from "../differential/random.ts";
import type { Move, Word } from "./move.ts";
import { MOVES } from "./moves/all.ts";

// Short plans of the group. Single random moves rarely line up, so a tactic names kinds of moves that make sense one
// after the other. It leaves most of their words to chance, and is played and shortened as ordinary moves.

/** A move with random words, except for those that are given. */
export function moveOf(random: Random, name: string, ...words: readonly (Word | undefined)[]): Move {
  return [name, ...MOVES[name]!.choices.map((choice, i) => words[i] ?? choice.pick(random))];
}

/** Stands for a word that is left to chance. */
const _ = undefined;

class Planner {
  private readonly random: Random;
  /** The facility that the plan aims at, and its lots. */
  private readonly deal: number;
  private readonly lots: readonly number[];

  constructor(random: Random) {
    this.random = random;
    this.deal = random.pick([0, 0, 1]);
    this.lots = this.deal === 1 ? [3] : random.pick([[1], [2], [1, 2], [2, 1]]);
  }

  /** Borrows as much as it can. */
  borrow(): Move[] {
    return [this.move("post", "trader", "all"), this.move("borrow", "trader", "all")];
  }

  /** Moves a value, appraises, acts on the value and moves it back, in one block or around a short wait. */
  swing(): Move[] {
    const [change, undo] = this.random.pick<[(lotId: number) => Move[], Move[]]>([
      [(lotId) => [this.move("let", lotId, _, _, _, _, _, "plain")], this.lots.map(() => this.move("terminate"))],
      [(lotId) => [this.move("swap boards", lotId)], this.lots.map(() => this.move("auditor visits"))],
      [() => [this.move("donate", _, this.deal)], [this.move("distribute")]],
      [() => [this.move("settle"), this.move("pay rent", "all")], [this.move("distribute")]],
    ]);
    const pause = this.maybe(
      this.move("appraise"),
      this.random.pick([this.move("wait", "a day"), this.move("keep", 2)]),
    );
    const appraise = this.move("appraise");
    return [...this.lots.flatMap(change), ...pause, appraise, ...this.act(), ...this.act(), ...undo, appraise];
  }

  /** Lowers a value for good or for weeks, waits until it shows, acts on it, and asks for its held money. */
  starve(): Move[] {
    const lots = this.deal === 0 ? [1, 2] : this.lots;
    const harm = this.random.pick([
      lots.map((lotId) => this.move("switch off", lotId, 8, 40)),
      lots.map((lotId) => this.move("remove GPUs", lotId)),
      lots.map((lotId) => this.move("swap boards", lotId)),
      this.repeat(6, () => [this.move("index moves", -12)]),
    ]);
    const pause = this.random.pick([
      lots.map(() => this.move("auditor visits")),
      this.repeat(3, () => [this.move("wait", "a week")]),
      [this.move("wait", "a month")],
    ]);
    const loans = [...this.borrow(), ...this.borrow(), ...this.maybe(this.move("fill the register"))];
    const shown = [...lots.map((lotId) => this.move("observe", lotId)), this.move("appraise")];
    return [...loans, ...harm, ...pause, ...shown, ...this.act(), ...this.settle(), this.move("keep")];
  }

  /** Acts on a value while the honest tenant's rent is overdue, perhaps with help from the agent. */
  outrun(): Move[] {
    const leases = this.lots.map((lotId) => this.move("let to the tenant", lotId));
    const invoice = [this.move("tenant falls behind", 75), this.move("wait", "a month"), this.move("keep", 1)];
    const help = this.maybe(this.move("standstill", this.deal));
    const week = this.move("wait", "a week");
    return [...leases, ...invoice, week, week, ...help, this.move("appraise"), ...this.act(), ...this.act()];
  }

  /** Asks for its held money as early as it can. */
  private settle(): Move[] {
    const hour = this.move("wait", "an hour");
    return [hour, hour, this.move("show life", 2 * this.deal), this.move("settle a loan")];
  }

  /** Borrows just before or just after the GPUs go. */
  burn(): Move[] {
    const fire = this.lots.map((lotId) => this.move("remove GPUs", lotId));
    const loans = [...this.borrow(), ...this.borrow()];
    const both = this.random.chance(0.5) ? [...fire, ...loans] : [...loans, ...fire];
    return [...both, ...this.settle(), this.move("wait", "a week"), this.move("settle a loan")];
  }

  /** Lends and borrows, ends the facility, and then tries to leave first. */
  windUp(): Move[] {
    const start = [this.move("lend", "trader", "all"), ...this.borrow(), ...this.settle()];
    const ending = this.random.chance(0.5) ? this.sink() : this.enforce();
    const names = [
      "take back",
      "collect a deposit",
      "lend",
      "repay from income",
      "take collateral",
      "collect a deposit",
    ];
    return [...start, ...ending, ...names.map((name) => this.move(name))];
  }

  /** Lets lots to friends with an option, and buys them, before or after a date that may be late. */
  buyBack(): Move[] {
    const leases = this.lots.map((lotId) =>
      this.move("let", lotId, _, this.random.pick(["nothing", "fair"]), 12, _, "none"),
    );
    const pause = this.maybe(
      this.move("wait", "a month"),
      this.move("wait"),
      ...this.lots.map(() => this.move("settle")),
    );
    return [
      ...leases,
      ...pause,
      ...this.lots.flatMap(() => [this.move("purchase"), ...this.maybe(this.move("distribute"))]),
    ];
  }

  /** Signs a lease and gets out of it. */
  walkAway(): Move[] {
    const lease = this.move("let", this.lots[0], _, "fair", 12, _, _, this.random.pick(["plain", "firm", "a deposit"]));
    const month = [this.move("wait", "a month"), this.move("keep", 1)];
    const leave = this.random.pick([[this.move("terminate")], [...month, ...month, this.move("declare default")]]);
    return [lease, ...leave, ...this.maybe(this.move("pay rent")), ...month];
  }

  /** Keeps a facility going for some months with as little as it likes. */
  muddle(): Move[] {
    const payment = this.random.pick([this.move("donate", _, this.deal), this.move("pay rent")]);
    const months = this.repeat(10, () => [payment, this.move("wait", "a month"), this.move("keep", 1)]);
    return [...months, this.move("show a missed principal"), this.move("put up")];
  }

  /** Lets a facility default, sells its lots and closes it. */
  enforce(): Move[] {
    const lease = this.maybe(this.move("let", this.lots[0]));
    const date = [this.move("wait", "a month"), this.move("keep", 1)];
    const offers = [1, 2, 3].map(() => this.move("put up"));
    const declare = [this.move("wait", "a week"), ...[1, 2].map(() => this.move("show a missed interest"))];
    const again = this.maybe(this.move("wait", "a month"), ...offers);
    const exit = this.random.pick(["bid", "bid", "redeem the lots"]);
    const sale = [...offers, ...again, this.move("wait"), this.move("appraise"), ...this.act(), this.move(exit)];
    const end = this.maybe(...date, this.move("close"), this.move("donate", _, this.deal), this.move("pay rent"));
    return [...lease, ...date, ...declare, ...sale, ...end];
  }

  /** Lets the value fall until the LTV is broken for longer than its cure period. */
  sink(): Move[] {
    const falls = [1, 2, 3].map(() => this.move("index moves", -12));
    const month = [this.move("donate", _, this.deal, "a month"), this.move("wait", "a month"), this.move("keep", 1)];
    const end = [this.move("amortise for the ltv"), this.move("keep", 5), this.move("keep", 5), this.move("put up")];
    return [...falls, this.move("keep", 5), this.move("show the ltv"), ...month, ...end];
  }

  /** Sells hours that are used at once, and delivers them badly. */
  hire(): Move[] {
    const issue = this.move(
      "issue",
      this.random.pick([3, 4, 4]),
      "all",
      "today",
      _,
      _,
      this.random.pick(["spot", "hosted"]),
    );
    const rents = this.repeat(3, () => [this.move("rent"), ...this.maybe(this.move("extend"))]);
    const sale = this.random.chance(0.2) ? [this.move("sell a lot"), this.move("take a series over")] : [];
    return [issue, ...rents, ...sale, ...this.deliver()];
  }

  /** Sells hours ahead, passes them on, and delivers them badly. */
  sellAhead(): Move[] {
    const [lotId, isSplit] = [this.random.pick([3, 4]), this.random.chance(0.5)];
    const beside = isSplit
      ? [this.move("issue", lotId, "the second half", "tomorrow", _, _, "spot"), this.move("rent")]
      : [];
    const issue = this.move("issue", lotId, isSplit ? "the first half" : "all", "tomorrow", _, _, "auction");
    const bids = this.repeat(3, () => [this.move("bid for hours")]);
    const uses = ["resell", "index moves", "allocate", "assign"].flatMap((name) => this.maybe(this.move(name)));
    return [
      ...beside,
      issue,
      ...bids,
      this.move("clear"),
      ...uses,
      this.move("allocate"),
      this.move("assign"),
      ...this.deliver(),
    ];
  }

  /** Promises the hours of a lot to a payer, to buyers and to a lessee, in any order. */
  promiseTwice(): Move[] {
    const lotId = this.random.pick([3, 4]);
    const sale = [this.move("issue", lotId), this.move("bid for hours"), this.move("buy hours", _, 0, 30)];
    const commitment = [this.move("call for power"), this.move("commit", lotId), this.move("let after a commitment")];
    const both = this.random.chance(0.5) ? [...sale, ...commitment] : [...commitment, ...sale];
    const again = this.maybe(this.move("uncommit"), this.move("buy hours", _, 0, 30), this.move("commit", lotId));
    return [...both, ...again, this.move("wait", "a day"), this.move("settle power")];
  }

  private deliver(): Move[] {
    const remedies = ["prove", "waive", "stop", "rent", "stop"].flatMap((name) => this.maybe(this.move(name)));
    const end = this.maybe(this.move("wait", "a day"), this.move("settle hours"), this.move("refund"));
    return [this.move("outage"), ...remedies, ...end];
  }

  /** Something that is done at a value. */
  private act(): Move[] {
    return this.random.pick([
      this.borrow(),
      [...this.borrow(), ...this.settle()],
      [this.move("lend")],
      [this.move("take back")],
      [this.move("sell at the exit value")],
      [this.move("sell at the exit value")],
      [this.move("sell at the entry value")],
      [this.move("purchase")],
    ]);
  }

  private move(name: string, ...words: readonly (Word | undefined)[]): Move {
    return moveOf(this.random, name, ...words);
  }

  private maybe(...moves: Move[]): Move[] {
    return this.random.chance(0.5) ? moves : [];
  }

  private repeat(mostCount: number, moves: () => Move[]): Move[] {
    return Array.from({ length: this.random.whole(1, mostCount) }, moves).flat();
  }
}

/** The tactics. One that is named twice is twice as likely. */
const TACTICS = [
  ...(["borrow", "borrow", "swing", "swing", "swing", "swing", "starve", "starve", "starve"] as const),
  ...(["buyBack", "buyBack", "walkAway", "walkAway", "muddle", "enforce", "outrun", "sink", "burn", "windUp"] as const),
];

/** The moves of a random tactic. */
export function tacticOf(random: Random): Move[] {
  return new Planner(random)[random.pick(TACTICS)]();
}

/** The moves of a random tactic in the compute market or the power programmes. */
export function computeTacticOf(random: Random): Move[] {
  return new Planner(random)[random.pick(["hire", "hire", "sellAhead", "promiseTwice", "promiseTwice"] as const)]();
}
