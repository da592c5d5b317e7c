import type { Game } from "../game.ts";
import { amount, amountOf, anyone, holder, kind, one, type Amount } from "../move.ts";
import type { Accomplice } from "../stage.ts";
import { allowEntry } from "../trusted.ts";

// The accomplices trade on the exchange: with each other at any price, and with the honest buyer at a class's values.

const shareClass = one("F1A", "F1B", "F1R", "F2A", "F2R");
/** The classes that the honest buyer takes. */
const boughtClass = one("F1A", "F1A", "F2A", "F2A", "F2R");
type ShareClass = ReturnType<(typeof shareClass)["pick"]>;
const placeOf = (name: ShareClass) => ["F1A", "F1B", "F1R", "F2A", "F2R"].indexOf(name);
const MOST = 2n ** 100n;

/** The honest buyer pays a value for an accomplice's shares, as long as their class has a price. */
function sellAt(game: Game, value: "exit" | "entry", who: Accomplice, name: ShareClass, part: Amount) {
  const { deals, valuation, exchange, order, tokens, people } = game.stage;
  const place = placeOf(name);
  const token = tokens[place]!;
  const { facility, tokens: classes } = deals.find((deal) => deal.tokens.includes(token))!;
  return game.compare(async (before) => {
    const shares = amountOf(part, await token.balanceOf(game.person(who)));
    if (shares === 0n) return false;
    await valuation.classPriceWad(facility, classes.indexOf(token));
    const { exitAssets, entryAssets } = await valuation.classValue(facility, classes.indexOf(token));
    if (value === "entry") allowEntry(game, before, place, shares);
    const assets = (shares * (value === "entry" ? entryAssets : exitAssets)) / (await token.totalSupply());
    const sale = await order(game.person(who), token, { shares, assets });
    return exchange.connect(people.buyer).fill(sale.order, sale.signature, shares, MOST, people.buyer);
  });
}

export const TRADE_MOVES = {
  "sell at the exit value": kind(5, [holder, boughtClass, amount], (game, ...words) => sellAt(game, "exit", ...words)),
  "sell at the entry value": kind(3, [holder, boughtClass, amount], (game, ...words) =>
    sellAt(game, "entry", ...words),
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
