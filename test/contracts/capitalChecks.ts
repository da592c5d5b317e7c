import { expect } from "chai";
import type { Log } from "ethers";
import type { History } from "./capitalHistory.ts";
import type { CapitalExchange } from "./capitalExchange.ts";

// The invariants of the capital contracts, checked after every step of a random history.

const sum = (values: readonly bigint[]): bigint => values.reduce((total, value) => total + value, 0n);

/** All accounts that may hold something: the people and the servicer. */
const everyone = ({ stage }: History): string[] =>
  [...stage.holders, stage.mallory, stage.servicer].map(({ address }) => address);

/** Checks that every contract holds what it owes, and that no claim is counted twice. */
export async function checkBacked(h: History, trade: CapitalExchange, after: string): Promise<void> {
  const { asset, deals } = h.stage;
  for (const { facility } of deals) {
    expect(await asset.balanceOf(facility), `a facility's money, ${after}`).to.be.at.least(
      await facility.ledgerAssets(),
    );
  }
  await checkMarkets(h, after);
  await checkExchange(h, trade, after);
}

async function checkExchange(h: History, { exchange }: CapitalExchange, after: string): Promise<void> {
  const { asset, deals } = h.stage;
  expect(await asset.balanceOf(exchange), `money of the exchange, ${after}`).to.equal(0n);
  for (const { tokens } of deals) {
    for (const token of tokens) {
      expect(await token.balanceOf(exchange), `shares of the exchange, ${after}`).to.equal(0n);
    }
  }
}

/** Checks that a new loan is within its limit, and that income and shares leave for nothing only without debt. */
export async function checkVerb(
  h: History,
  verb: string,
  receipt: { readonly logs: readonly Log[] } | null | undefined,
  after: string,
): Promise<void> {
  const { markets, places } = h.credit;
  if (!receipt || !["borrow", "withdrawCollateral", "claimIncome"].includes(verb)) return;
  for (const log of receipt.logs) {
    const event = markets.interface.parseLog(log);
    if (!event || !["Borrow", "WithdrawCollateral", "TakeIncome"].includes(event.name)) continue;
    const { id, onBehalf } = event.args as unknown as { id: string; onBehalf: string };
    if (event.name !== "Borrow") {
      expect((await markets.position(id, onBehalf)).borrowShares, `debt, ${after}`).to.equal(0n);
      continue;
    }
    const health = await healthOf(
      h,
      onBehalf,
      places.find((place) => place.id === id)!,
    );
    expect(health?.owed, `owed after a loan, ${after}`).to.be.at.most(health?.most ?? 0n);
  }
}

async function checkMarkets(h: History, after: string): Promise<void> {
  const { markets, places } = h.credit;
  const { asset, deals } = h.stage;
  const people = everyone(h);
  let owedAssets = 0n;
  for (const { tokens } of deals)
    for (const token of tokens) owedAssets += (await markets.incomeBook(token)).cashAssets;
  for (const { id } of places) {
    const total = await markets.market(id);
    const positions = await Promise.all(people.map((who) => markets.position(id, who)));
    expect(sum(positions.map(({ supplyShares }) => supplyShares)), `supply, ${after}`).to.equal(
      total.totalSupplyShares,
    );
    expect(sum(positions.map(({ borrowShares }) => borrowShares)), `debt, ${after}`).to.equal(total.totalBorrowShares);
    const collected = sum(await Promise.all(people.map((who) => markets.collectedAssets(id, who))));
    const held = await Promise.all(people.map((who) => markets.heldLoan(id, who)));
    const idle = total.totalSupplyAssets - total.totalBorrowAssets - collected;
    expect(idle, `liquidity, ${after}`).to.be.at.least(0n);
    owedAssets += idle + sum(held.map(({ assets }) => assets));
  }
  expect(await asset.balanceOf(markets), `money of the markets, ${after}`).to.be.at.least(owedAssets);
  for (const { tokens } of deals) {
    for (const token of tokens) {
      const address = await token.getAddress();
      const inside = places.filter(({ params }) => params.collateralToken === address);
      if (inside.length === 0) continue;
      const posted: bigint[] = [];
      const incomes: bigint[] = [];
      for (const { id, params } of inside) {
        for (const who of people) {
          posted.push((await markets.position(id, who)).collateralShares);
          incomes.push(await markets.claimableIncome(params, who));
        }
      }
      const book = await markets.incomeBook(token);
      expect(sum(posted), `posted shares, ${after}`).to.equal(book.postedShares);
      expect(await token.balanceOf(markets), `shares of the markets, ${after}`).to.be.at.least(sum(posted));
      const most = (await token.claimableAssets(markets)) + book.cashAssets;
      expect(sum(incomes), `income of the markets, ${after}`).to.be.at.most(most);
    }
  }
}

/** What a position owes and the most that it may owe; undefined while the market has no price. */
export async function healthOf(h: History, who: string, place: History["credit"]["places"][0]) {
  const { markets } = h.credit;
  const oracle = await h.stage.ethers.getContractAt("ClassPrice", place.params.oracle);
  const price = await oracle.price().catch(() => undefined);
  if (price === undefined) return undefined;
  const { borrowShares, collateralShares } = await markets.position(place.id, who);
  const { totalBorrowAssets, totalBorrowShares } = await markets.market(place.id);
  const owed = ceil(borrowShares * (totalBorrowAssets + 1n), totalBorrowShares + 10n ** 6n);
  const most = (((collateralShares * price) / 10n ** 36n) * place.params.lltv) / 10n ** 18n;
  return { owed, most };
}

export const ceil = (x: bigint, y: bigint): bigint => (x + y - 1n) / y;
