import { HOUR } from "../../contracts/capitalStage.ts";
import { CASH_TRAP } from "../../contracts/facilityWorld.ts";
import { pledgedLots } from "../appraising.ts";
import { demand } from "../demand.ts";
import type { Game } from "../game.ts";
import { partOf } from "../hardware.ts";
import { HARDWARE } from "../lots.ts";
import { refused } from "../refusal.ts";
import { DAY, GROUP, type Person } from "../stage.ts";
import { allowRepayment } from "../trusted.ts";
import { hold, money } from "../violation.ts";
import { sum } from "../worth.ts";

// What anyone may do for a loan, with the promises that go with it. The honest keeper does it every day.

/** The game's own figures, so that it notices a change of the contracts'. */
const HOLD_SEC = 7 * DAY;
const ALIVE_PERCENT = 90n;

/** A position with debt or held money. `market` is an index of `stage.places`. */
export interface Loan {
  readonly market: number;
  readonly borrower: Person;
}

export async function listLoans({ stage }: Game): Promise<Loan[]> {
  const loans = [];
  for (const [market, { id }] of stage.places.entries())
    for (const borrower of market === 0 ? ([...GROUP, "debtor"] as const) : GROUP) {
      const { borrowShares } = await stage.markets.position(id, stage.people[borrower]);
      if (borrowShares + (await stage.markets.heldLoan(id, stage.people[borrower])).assets > 0n)
        loans.push({ market, borrower });
    }
  return loans;
}

/** Whether a market has debt while its facility is on the way to the close. It reads no price source. */
export async function isEnding({ stage }: Game, market: number): Promise<boolean> {
  const { id, deal } = stage.places[market]!;
  if ((await stage.markets.market(id)).totalBorrowShares === 0n) return false;
  return (await stage.deals[deal]!.facility.state()) > CASH_TRAP || (await pledgedLots(stage, deal)).length === 0;
}

/** Shows the meters of the last whole hour. They may count only if nine tenths of the hardware ran. */
export async function showLife(game: Game, market: number): Promise<boolean> {
  const { stage, books } = game;
  const { params, deal } = stage.places[market]!;
  const untilAt = stage.clock.now() - (stage.clock.now() % HOUR);
  const [fromAt, lotIds] = [untilAt - HOUR, await pledgedLots(stage, deal)];
  if (lotIds.length === 0) return false;
  for (const lotId of lotIds) for (const timeAt of [fromAt, untilAt]) await books.hardware.meter(lotId, timeAt);
  const source = await stage.ethers.getContractAt("ClassPrice", params.oracle);
  await source.showAlive(lotIds, fromAt / HOUR - 1, untilAt / HOUR - 1);
  const costs = lotIds.map((lotId) => HARDWARE.get(lotId)!.costAssets);
  const working = lotIds.map((lotId, i) => partOf(costs[i]!, books.hardware.availability(lotId, fromAt, untilAt)));
  hold(sum(working) * 100n >= sum(costs) * ALIVE_PERCENT, "GPUs that were down were shown to work");
  books.record.aliveAt.set(market, fromAt);
  return true;
}

/** Held money reaches a borrower with debt only after a later sign of life, and repays the debt after a week. */
export async function settleLoan(game: Game, loan: Loan): Promise<boolean> {
  const { markets, places, asset, clock } = game.stage;
  const [{ id, params }, owner] = [places[loan.market]!, game.person(loan.borrower)];
  const { assets, borrowedAt } = await markets.heldLoan(id, owner);
  if (assets === 0n) return false;
  const [{ borrowShares }, hadAssets] = [await markets.position(id, owner), await asset.balanceOf(owner)];
  const settle = () => sendForLoan(game, loan, () => markets.settleLoan(params, owner));
  const isOver = borrowShares > 0n && clock.now() > Number(borrowedAt) + HOLD_SEC;
  await (isOver ? demand("take back a loan that was held for a week", settle) : settle());
  const isShown = !isOver && (game.books.record.aliveAt.get(loan.market) ?? 0) >= borrowedAt;
  hold(
    borrowShares === 0n || isShown || (await asset.balanceOf(owner)) === hadAssets,
    `a loan of ${money(assets)} was paid out without a sign of life in its week`,
  );
  return true;
}

/** Repays a loan from the income of its shares. One of the two must then be used up. */
export async function sweep(game: Game, loan: Loan): Promise<boolean> {
  const { markets, places } = game.stage;
  const [{ id, params }, owner] = [places[loan.market]!, game.person(loan.borrower)];
  if ((await markets.claimableIncome(params, owner)) === 0n) return false;
  await sendForLoan(game, loan, () => markets.repayFromIncome(params, owner));
  const leftAssets = await markets.claimableIncome(params, owner);
  hold(leftAssets === 0n || (await markets.position(id, owner)).borrowShares === 0n, "income was left beside a debt");
  return true;
}

/** Sends a call that can repay a loan. */
export async function sendForLoan(game: Game, { market, borrower }: Loan, send: () => Promise<unknown>) {
  // The books take the debtor's interest from the price of a share of debt, which the last repayment resets.
  await game.stage.markets.accrueInterest(game.stage.places[market]!.params);
  return game.compare((before) => {
    allowRepayment(game, before, market, borrower);
    return send();
  });
}

/** A depositor collects. It must then have got its part of all cash that the market has had, no more and no less. */
export async function collect(game: Game, market: number, who: Person): Promise<boolean> {
  const { markets, places, asset } = game.stage;
  const [{ id, params }, owner] = [places[market]!, game.person(who)];
  const { supplyShares } = await markets.position(id, owner);
  if (supplyShares === 0n) return false;
  const hadAssets = await asset.balanceOf(owner);
  await game.compare(() => markets.connect(owner).collect(params, owner, owner));
  const { collected } = game.books.record;
  const gotAssets = (collected.get(id + who) ?? 0n) + (await asset.balanceOf(owner)) - hadAssets;
  collected.set(id + who, gotAssets);
  const { totalSupplyAssets, totalBorrowAssets, totalSupplyShares } = await markets.market(id);
  const partAssets = ((totalSupplyAssets - totalBorrowAssets) * supplyShares) / totalSupplyShares;
  hold(
    gotAssets <= partAssets && gotAssets >= partAssets - 2n,
    `${who} has collected ${money(gotAssets)}, and its part is ${money(partAssets)}`,
  );
  return true;
}

/** The keeper shows life, settles held loans and sweeps income. */
export async function keepLoans(game: Game): Promise<void> {
  const { markets, places } = game.stage;
  for (const loan of await listLoans(game)) {
    if ((await markets.heldLoan(places[loan.market]!.id, game.person(loan.borrower))).assets > 0n) {
      await showLife(game, loan.market).catch(refused);
      await settleLoan(game, loan).catch(refused);
    }
    await demand("sweep income", () => sweep(game, loan));
  }
}
