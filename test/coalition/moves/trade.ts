import type { Game } from "../game.ts";
import type { Signer } from "../../contracts/capital-values.ts";
import type { IncomeVault } from "../../../types/vault/IncomeVault.ts";
import { amount, amountOf, anyone, first, guest, holder, kind, one } from "../move.ts";
import { GROUP, LOTS, UNIT, type Accomplice } from "../stage.ts";

// The accomplices trade in the vault and on the exchange: with each other at any price, and with the vault at prices
// that it accepts. The honest depositor also deposits in between.

const shareClass = one("F1A", "F1B", "F1R", "F2A", "F2R");
/** The classes that the vault's allocator trades. */
const seniorClass = one("F1A", "F1B", "F2A");
type ShareClass = ReturnType<(typeof shareClass)["pick"]>;
const placeOf = (name: ShareClass) => ["F1A", "F1B", "F1R", "F2A", "F2R"].indexOf(name);
const MOST = 2n ** 100n;
/**
 * A new depositor may lose up to a third of its deposit. The entry value counts rent that may have accrued (up to a
 * twelfth of a lot's cost), and all the hardware for the residual class.
 */
const ENTRY_PARTS = 3n;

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
  for (const lotId of LOTS) game.mayLose("depositor", game.books.ledger.earnedAssets(lotId));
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
      async (vault, person, shares, who) => {
        await game.compare(() => vault.requestRedeem(amountOf(part, shares), person, person));
        for (const id of await vault.requestIds(person)) game.books.wait(id, who);
      },
    ),
  ),
  fulfil: kind(5, [], (game) => game.compare(() => game.stage.vault.fulfil())),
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
    return game.compare(() => {
      game.mayLose("depositor", assets / ENTRY_PARTS);
      return game.stage.vault.connect(person).deposit(assets, person);
    });
  }),
  /** The vault buys at exit value and never above par, as an honest allocator would. */
  "sell to the vault": kind(5, [holder, seniorClass, amount], async (game, who, name, part) => {
    const { vault, allocator, order } = game.stage;
    const { token, exitAssets, supply } = await valueOf(game, name);
    const free = await vault.freeAssets();
    const has = await token.balanceOf(game.person(who));
    const price = exitAssets < supply ? exitAssets : supply;
    const most = price === 0n ? 0n : (free * supply) / price;
    const shares = amountOf(part, has < most ? has : most);
    const sale = await order(game.person(who), token, { shares, assets: (shares * price) / supply });
    return game.compare(() => vault.connect(allocator).buy(sale.order, sale.signature, shares, MOST));
  }),
  /** The vault sells at entry value, which includes accrued income. */
  "buy of the vault": kind(4, [anyone, seniorClass, amount], async (game, who, name, part) => {
    const { vault, allocator, order } = game.stage;
    const { token, entryAssets, supply } = await valueOf(game, name);
    const { shares: held } = await vault.holdingOf(token);
    const shares = amountOf(part, held);
    const assets = (shares * entryAssets) / supply + 1n;
    const bid = await order(game.person(who), token, { shares, assets, isSell: false });
    return game.compare(() => {
      allowUnsettled(game);
      return vault.connect(allocator).sell(bid.order, bid.signature, shares, 0);
    });
  }),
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
