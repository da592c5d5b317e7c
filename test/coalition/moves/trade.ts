import type { Signer } from "../../contracts/capitalValues.ts";
import type { IncomeVault } from "../../../types/vault/IncomeVault.ts";
import { DISCOUNT_BPS } from "../../contracts/capitalVault.ts";
import { askBack, fulfil, requestsOf } from "../actors/redeemer.ts";
import { hold } from "../compute/rules.ts";
import { DUST, type Game } from "../game.ts";
import { amount, amountOf, anyone, first, guest, holder, kind, one, type Amount } from "../move.ts";
import { GROUP, LOTS, UNIT, type Accomplice } from "../stage.ts";
import { allowEntry, DAILY_LOSS_BPS, depositorsMayLose } from "../trusted.ts";
import { money } from "../violation.ts";
import { least, most } from "../worth.ts";

// The accomplices trade in the vault and on the exchange: with each other at any price, and with the vault at prices
// that it accepts. The group also holds the allocator's key. Honest people deposit and redeem in between.

const shareClass = one("F1A", "F1B", "F1R", "F2A", "F2R");
/** The classes that the vault's allocator trades. */
const seniorClass = one("F1A", "F1B", "F2A");
type ShareClass = ReturnType<(typeof shareClass)["pick"]>;
const placeOf = (name: ShareClass) => ["F1A", "F1B", "F1R", "F2A", "F2R"].indexOf(name);
const MOST = 2n ** 100n;

/** The exit and entry values of a whole class, with its token and supply. */
async function valueOf(game: Game, name: ShareClass) {
  const { deals, valuation, tokens } = game.stage;
  const place = placeOf(name);
  const count = deals[0]!.tokens.length;
  const { exitAssets, entryAssets } = await (place < count
    ? valuation.classValue(deals[0]!.facility, place)
    : valuation.classValue(deals[1]!.facility, place - count));
  const token = tokens[place]!;
  return { exitAssets, entryAssets, token, supply: await token.totalSupply() };
}

/** Tries `act` for each accomplice for whom `has` finds something in the vault, until it succeeds. */
function withGuest(
  game: Game,
  has: (person: Signer) => Promise<bigint>,
  act: (vault: IncomeVault, person: Signer, has: bigint, who: Accomplice) => Promise<unknown>,
): Promise<boolean> {
  return first(GROUP, async (who) => {
    const person = game.person(who);
    const held = await has(person);
    return held > 0n && act(game.stage.vault.connect(person), person, held, who);
  });
}

/** The entry value omits hours that are delivered but not settled, so a newcomer gets a part of their income free. */
function allowUnsettled(game: Game): void {
  for (const lotId of LOTS) depositorsMayLose(game, game.books.ledger.earnedAssets(lotId));
}

/** The allocator buys an accomplice's shares at a price for the whole class. */
async function vaultBuys(game: Game, who: Accomplice, name: ShareClass, part: Amount, classAssets: bigint) {
  const { vault, allocator, order } = game.stage;
  const { token, supply } = await valueOf(game, name);
  const held = await token.balanceOf(game.person(who));
  const shares = amountOf(
    part,
    classAssets === 0n ? 0n : least(held, ((await vault.freeAssets()) * supply) / classAssets),
  );
  if (shares === 0n) return false;
  const sale = await order(game.person(who), token, { shares, assets: (shares * classAssets) / supply });
  return vault.connect(allocator).buy(sale.order, sale.signature, shares, MOST);
}

/** The allocator sells shares to an accomplice at a price for the whole class. */
async function vaultSells(game: Game, who: Accomplice, name: ShareClass, part: Amount, classAssets: bigint) {
  const { vault, allocator, order } = game.stage;
  const { token, supply } = await valueOf(game, name);
  const shares = amountOf(part, (await vault.holdingOf(token)).shares);
  if (shares === 0n) return false;
  const bid = await order(game.person(who), token, {
    shares,
    assets: (shares * classAssets) / supply + 1n,
    isSell: false,
  });
  return vault.connect(allocator).sell(bid.order, bid.signature, shares, 0);
}

/** Runs a trade of the allocator against the vault, and checks that the trades of the day stay within their limit. */
async function tradeBadly(game: Game, trade: () => Promise<unknown>): Promise<boolean> {
  const { record } = game.books;
  const dayAt = game.stage.today();
  if (record.trading.dayAt !== dayAt) record.trading = { dayAt, lostAssets: 0n, vaultAssets: 0n };
  const { trading } = record;
  const isDone = await game.compare(async ({ low, high }) => {
    if ((await trade()) === false) return false;
    const after = await game.read();
    const lostAssets = least(low.vaultAssets - after.low.vaultAssets, high.vaultAssets - after.high.vaultAssets);
    depositorsMayLose(game, lostAssets);
    trading.lostAssets += most(lostAssets, 0n);
    trading.vaultAssets = most(trading.vaultAssets, high.vaultAssets);
    return true;
  });
  const limitAssets = (trading.vaultAssets * DAILY_LOSS_BPS) / 10_000n;
  hold(
    trading.lostAssets <= limitAssets + DUST,
    `the allocator lost ${money(trading.lostAssets)} of the vault in a day, by the rules at most ${money(limitAssets)}`,
  );
  return isDone;
}

export const TRADE_MOVES = {
  deposit: kind(6, [guest, amount], (game, who, part) => {
    const person = game.person(who);
    return game.compare(() => {
      allowUnsettled(game);
      return game.stage.vault.connect(person).deposit(amountOf(part, 1_000_000n * UNIT), person);
    });
  }),
  "ask back": kind(5, [amount], (game, part) =>
    withGuest(
      game,
      (person) => game.stage.vault.balanceOf(person),
      (_vault, _person, shares, who) => askBack(game, who, amountOf(part, shares)),
    ),
  ),
  fulfil: kind(5, [], fulfil),
  /** The honest redeemer takes what it was paid, and asks for more. */
  "redeemer asks": kind(2, [one("half", "a tenth")], async (game, part) => {
    const { redeemer } = game.stage.people;
    const vault = game.stage.vault.connect(redeemer);
    if ((await requestsOf(game, "redeemer")).length > 0) return false;
    const assets = await vault.maxWithdraw(redeemer);
    if (assets > 0n) await game.compare(() => vault.withdraw(assets, redeemer, redeemer));
    game.books.record.fillDays.clear();
    return askBack(game, "redeemer", amountOf(part, await vault.balanceOf(redeemer)));
  }),
  leave: kind(4, [], (game) =>
    withGuest(
      game,
      (person) => game.stage.vault.maxWithdraw(person),
      (vault, person, assets) => game.compare(() => vault.withdraw(assets, person, person)),
    ),
  ),
  "change one's mind": kind(1, [], (game) =>
    withGuest(
      game,
      async (person) => [...(await game.stage.vault.requestIds(person))].at(-1) ?? 0n,
      (vault, person, id) => game.compare(() => vault.cancelRedeemRequest(id, person)),
    ),
  ),
  "take shares back": kind(2, [], (game) =>
    withGuest(
      game,
      async (person) => [...(await game.stage.vault.requestIds(person))].at(0) ?? 0n,
      (vault, person, id) => game.compare(() => vault.claimCancelRedeemRequest(id, person, person)),
    ),
  ),
  "vault claims": kind(2, [], (game) =>
    first(game.stage.tokens, (token) => game.compare(() => game.stage.vault.claimIncome(token))),
  ),
  /** An honest newcomer. */
  "depositor comes": kind(3, [one(1, 10, 200)], (game, thousands) => {
    const person = game.person("depositor");
    const assets = BigInt(thousands) * 1_000n * UNIT;
    return game.compare((before) => {
      allowEntry(game, before, assets);
      allowUnsettled(game);
      return game.stage.vault.connect(person).deposit(assets, person);
    });
  }),
  /** The vault buys at exit value and never above par, as an honest allocator would. */
  "sell to the vault": kind(4, [holder, seniorClass, amount], (game, who, name, part) =>
    game.compare(async () => {
      const { exitAssets, supply } = await valueOf(game, name);
      return vaultBuys(game, who, name, part, least(exitAssets, supply));
    }),
  ),
  /** The vault sells at entry value, which includes accrued income. */
  "buy of the vault": kind(3, [anyone, seniorClass, amount], (game, who, name, part) =>
    game.compare(async () => {
      allowUnsettled(game);
      return vaultSells(game, who, name, part, (await valueOf(game, name)).entryAssets);
    }),
  ),
  /** The allocator pays a friend the most that it may. */
  "allocator buys dear": kind(2, [one("F1A", "F1R", "F2A", "F2R"), amount], (game, name, part) =>
    tradeBadly(game, async () => vaultBuys(game, "trader", name, part, (await valueOf(game, name)).entryAssets)),
  ),
  /** The allocator takes from a friend the least that it may. */
  "allocator sells cheap": kind(2, [anyone, one("F1A", "F1B", "F2A", "F2R"), amount], (game, who, name, part) =>
    tradeBadly(game, async () => {
      const { exitAssets } = await valueOf(game, name);
      return vaultSells(game, who, name, part, (exitAssets * (10_001n - DISCOUNT_BPS)) / 10_000n);
    }),
  ),
  "sell to a friend": kind(
    3,
    [holder, anyone, shareClass, amount, one("nothing", "par", "ten times")],
    async (game, who, friend, name, part, price) => {
      const { exchange, order, tokens } = game.stage;
      const token = tokens[placeOf(name)]!;
      const shares = amountOf(part, await token.balanceOf(game.person(who)));
      const assets = { nothing: 1n, par: shares, "ten times": 10n * shares }[price];
      const sale = await order(game.person(who), token, { shares, assets });
      const taker = game.person(friend);
      return game.compare(() => exchange.connect(taker).fill(sale.order, sale.signature, shares, MOST, taker));
    },
  ),
};
