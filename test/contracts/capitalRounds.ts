import { expect } from "chai";
import type { History } from "./capitalHistory.ts";
import { A } from "./capitalStage.ts";
import type { CapitalExchange } from "./capitalExchange.ts";

// Round trips within one second, on a snapshot of the chain. Any gain from one would be somebody else's money.

/** Plays a random round trip, checks that it gained nothing, and reverts it. Returns false if it was refused. */
export async function tryRoundTrip(h: History, trade: CapitalExchange, after: string): Promise<boolean> {
  const { networkHelpers, asset } = h.stage;
  const who = h.random.pick(h.stage.holders);
  const timeAt = await networkHelpers.time.latest();
  const snapshot = await networkHelpers.takeSnapshot();
  /** Every call of a trip is in the same second. */
  const at = async () => networkHelpers.time.setNextBlockTimestamp(timeAt);
  const readMoney = async () => {
    let assets = await asset.balanceOf(who);
    for (const { id } of h.credit.places) assets += (await h.credit.markets.heldLoan(id, who)).assets;
    return assets;
  };
  const had = await readMoney();
  const kind = h.random.whole(0, 2);
  try {
    if (kind === 0) await thereAndBackInMarket(h, who, at);
    else if (kind === 1) await loanAndBack(h, who, at);
    else await tradeAndBack(h, trade, who, at);
  } catch (error) {
    if (!/revert/.test(String(error))) throw error;
    await snapshot.restore();
    return false;
  }
  const has = await readMoney();
  await snapshot.restore();
  expect(has, `a round trip of kind ${kind}, ${after}`).to.be.at.most(had);
  return true;
}

type Person = History["stage"]["alice"];
type At = () => Promise<unknown>;

async function thereAndBackInMarket(h: History, who: Person, at: At): Promise<void> {
  const { params, id } = h.market();
  const { markets } = h.credit;
  const before = await markets.position(id, who);
  await at();
  await markets.connect(who).supply(params, h.random.amount(1, 12), 0, who, "0x");
  const { supplyShares } = await markets.position(id, who);
  await at();
  await markets.connect(who).withdraw(params, 0, supplyShares - before.supplyShares, who, who);
}

async function loanAndBack(h: History, who: Person, at: At): Promise<void> {
  const { params, id } = h.market();
  const { markets } = h.credit;
  const before = await markets.position(id, who);
  await at();
  await markets.connect(who).borrow(params, h.random.amount(1, 9), 0, who, who);
  const { borrowShares } = await markets.position(id, who);
  await at();
  await markets.connect(who).repay(params, 0, borrowShares - before.borrowShares, who, "0x");
}

/**
 * Buys from a sell order and sells to a buy order with the same terms, in small pieces, to try to gain from rounding.
 */
async function tradeAndBack(h: History, { exchange, order }: CapitalExchange, who: Person, at: At): Promise<void> {
  const token = h.stage.deals[h.deal()]!.tokens[A]!;
  const maker = await h.holderOf(token);
  const shares = h.random.amount(2, 9);
  const terms = { shares, assets: h.random.amount(2, 9), maxAccruedAssets: h.random.chance(0.5) ? shares : 0n };
  const sale = await order(maker, token, terms);
  const bid = await order(maker, token, { ...terms, isSell: false });
  for (let left = shares; left > 0n;) {
    const part = h.random.part(left) / 2n + 1n;
    await at();
    await exchange.connect(who).fill(sale.order, sale.signature, part, 2n ** 90n, who);
    await at();
    await exchange.connect(who).fill(bid.order, bid.signature, part, 0, who);
    left -= part;
  }
}
