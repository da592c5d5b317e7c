import type { MarketPlace } from "../../contracts/capitalPlaces.ts";
import { PERFORMING, US } from "../../contracts/facilityWorld.ts";
import { collect, isEnding, listLoans, sendForLoan, settleLoan, showLife, sweep } from "../actors/loans.ts";
import type { Game } from "../game.ts";
import { amount, amountOf, first, holder, kind, one } from "../move.ts";
import { refused } from "../refusal.ts";
import { GROUP, UNIT, type Accomplice, type Person } from "../stage.ts";
import { allowLeaving } from "../trusted.ts";
import { hold, Violation } from "../violation.ts";

// The group in the markets: it lends and borrows, posts shares, and sends what anyone may send for the honest debtor.

type Position = Awaited<ReturnType<Game["stage"]["markets"]["position"]>>;

/** Tries `act` in each market where `has` finds something in the position of `who`, until it succeeds. */
async function where(
  game: Game,
  who: Accomplice,
  has: (position: Position) => bigint,
  act: (place: MarketPlace, has: bigint) => Promise<unknown>,
): Promise<boolean> {
  return first(game.stage.places, async (place) => {
    const held = has(await game.stage.markets.position(place.id, game.person(who)));
    return held > 0n && act(place, held);
  });
}

/** How much more a position may borrow at the current price; 0 if the oracle has no price. */
async function room(game: Game, { id, params }: MarketPlace, who: Person): Promise<bigint> {
  const { ethers, markets } = game.stage;
  const { borrowShares, collateralShares } = await markets.position(id, game.person(who));
  if (collateralShares === 0n) return 0n;
  const oracle = await ethers.getContractAt("ClassPrice", params.oracle);
  const price = (await game.withValue(() => oracle.price()).catch(refused)) ?? 0n;
  const { totalBorrowAssets, totalBorrowShares } = await markets.market(id);
  const most = (((collateralShares * price) / 10n ** 36n) * params.lltv) / 10n ** 18n;
  const owed = (borrowShares * (totalBorrowAssets + 1n)) / (totalBorrowShares + 10n ** 6n) + 1n;
  return most > owed ? most - owed : 0n;
}

const by = (game: Game, who: Accomplice) => ({
  person: game.person(who),
  markets: game.stage.markets.connect(game.person(who)),
});

export const CREDIT_MOVES = {
  /** Beside debt, only the market of a performing facility may take a deposit. */
  lend: kind(3, [holder, amount], async (game, who, part) => {
    const { markets, person } = by(game, who);
    const { id, params, deal } = game.stage.places[0]!;
    await game.compare(() => markets.supply(params, amountOf(part, 100_000n * UNIT), 0, person, "0x"));
    const isSound = (await game.stage.deals[deal]!.facility.state()) === PERFORMING && !(await isEnding(game, 0));
    hold(isSound || (await markets.market(id)).totalBorrowShares === 0n, "a deposit bought a part of troubled loans");
  }),
  "take back": kind(3, [holder, amount], (game, who, part) => {
    const { markets, person } = by(game, who);
    return where(
      game,
      who,
      ({ supplyShares }) => supplyShares,
      (place, held) =>
        game.compare(async (before) => {
          const shares = amountOf(part, held);
          const market = game.stage.places.indexOf(place);
          allowLeaving(game, before, market, shares);
          await markets.withdraw(place.params, 0, shares, person, person);
          hold(!(await isEnding(game, market)), "a depositor left at par while its facility was ending");
        }),
    );
  }),
  post: kind(6, [holder, amount], (game, who, part) => {
    const { markets, person } = by(game, who);
    return first(game.stage.places, async ({ params }) => {
      const token = game.stage.tokens.find(({ target }) => target === params.collateralToken)!;
      const held = await token.balanceOf(person);
      return held > 0n && game.compare(() => markets.supplyCollateral(params, amountOf(part, held), person, "0x"));
    });
  }),
  borrow: kind(8, [holder, amount], (game, who, part) => {
    const { markets, person } = by(game, who);
    return first(game.stage.places, async (place) => {
      const most = await room(game, place, who);
      return most > 0n && game.compare(() => markets.borrow(place.params, amountOf(part, most), 0, person, person));
    });
  }),
  repay: kind(2, [holder, amount], (game, who, part) => {
    const { markets, person } = by(game, who);
    return where(
      game,
      who,
      ({ borrowShares }) => borrowShares,
      ({ params }, shares) => game.compare(() => markets.repay(params, 0, amountOf(part, shares), person, "0x")),
    );
  }),
  /** A frozen holder may withdraw collateral to itself, but not to anybody else. */
  "take collateral": kind(
    4,
    [holder, amount, one("itself", "itself", "a friend"), one("for nothing", "for their debt")],
    async (game, who, part, to, how) => {
      const { markets, person } = by(game, who);
      const receiver = to === "itself" ? person : game.person(who === "trader" ? "borrower" : "trader");
      const isDone = await where(
        game,
        who,
        ({ collateralShares }) => collateralShares,
        async ({ id, params }, shares) => {
          const had = await markets.position(id, person);
          const verb = how === "for nothing" ? markets.withdrawCollateral : markets.repayAndWithdraw;
          await game.compare(() => verb(params, amountOf(part, shares), person, receiver));
          const left = await markets.position(id, person);
          hold(
            left.borrowShares * shares <= had.borrowShares * left.collateralShares,
            "shares left without their part of the debt",
          );
        },
      );
      if (isDone && to === "a friend" && !(await game.stage.gate.canSend(person)))
        throw new Violation(`shares of ${who} left to a friend while they were frozen`);
      return isDone;
    },
  ),
  /** The group takes every free seat of the classes that are posted. A lower limit stands for its gifts of one unit. */
  "fill the register": kind(0.5, [], async (game) => {
    const { gate, places, tokens } = game.stage;
    const rules = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    for (const token of tokens.filter(({ target }) => places.some(({ params }) => params.collateralToken === target)))
      await gate.ruleClass(token, { ...rules, maxHolderCount: await token.holderCount() });
  }),
  freeze: kind(1, [holder], (game, who) => game.stage.gate.freeze(game.person(who), true)),
  thaw: kind(3, [], (game) =>
    first(GROUP, async (who) => {
      const { gate, people } = game.stage;
      return !(await gate.canSend(people[who])) && gate.freeze(people[who], false);
    }),
  ),
  "take income": kind(3, [holder], (game, who) => {
    const { markets, person } = by(game, who);
    return first(game.stage.places, async ({ id, params }) => {
      if ((await markets.claimableIncome(params, person)) === 0n) return false;
      await game.compare(() => markets.claimIncome(params, person, person));
      hold((await markets.position(id, person)).borrowShares === 0n, "income left a position with debt");
      return true;
    });
  }),
  "repay from income": kind(3, [], async (game) => first(await listLoans(game), (loan) => sweep(game, loan))),
  "show life": kind(3, [one(0, 0, 2)], showLife),
  "settle a loan": kind(4, [], async (game) => first(await listLoans(game), (loan) => settleLoan(game, loan))),
  "collect a deposit": kind(3, [one("trader", "trader", "borrower", "lender")], (game, who) =>
    first(game.stage.places.keys(), (market) => collect(game, market, who)),
  ),
  /** The honest debtor borrows more, up to most of its limit, or repays. */
  "debtor changes its loan": kind(0.5, [one("borrows", "repays")], async (game, change) => {
    const { markets, places, people } = game.stage;
    const [by, place, { debtor }] = [markets.connect(people.debtor), places[0]!, people];
    const { borrowShares } = await markets.position(place.id, debtor);
    await by.accrueInterest(place.params);
    const repay = () => by.repay(place.params, 0, borrowShares, debtor, "0x");
    if (change === "repays") return borrowShares > 0n && sendForLoan(game, { market: 0, borrower: "debtor" }, repay);
    const assets = ((await room(game, place, "debtor")) * 3n) / 4n;
    return assets > 0n && game.compare(() => by.borrow(place.params, assets, 0, debtor, debtor));
  }),
};
