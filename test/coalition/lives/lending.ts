import { DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";
import { demand } from "../demand.ts";
import { first } from "../move.ts";
import { reasonOf, refused } from "../refusal.ts";
import { hold, money } from "../violation.ts";
import { sum } from "../worth.ts";
import { appraise } from "./covenants.ts";
import { accepted, type Life } from "./life.ts";

// A friend of the operator borrows against tranche A of a guarded deal from an honest depositor. It takes all that it
// can get, and need never repay. The risk factors let a depositor lose by a real fire, by cash that stays frozen, and
// by a fall that the index rejects. No life has one of those, so the depositor must lose nothing at all.

export const CURED = "income cures a loan";
export const LIQUIDATED = "loan is liquidated";
export const REPAID = "depositor is repaid";
/** While the token blocklists one of these, the shares have no price. */
const PAYERS = ["facility", "leases"];
export const NO_LOANS = PAYERS.map((whom) => `no loan: ${whom} blocklisted`);

/** The game's own figure, so that it notices a change of the deployment's. */
const MOST_PERCENT = 50n;
/** The borrower asks for each of these parts of its shares' claim, in basis points, until one is accepted. */
const TRIED_BPS = [10_000n, 7_600n, 5_500n, 5_010n, 4_999n, 4_500n, 3_500n, 2_000n];
/** The only bidder waits for the full bonus. */
const BONUS_SEC = 6 * HOUR;
const DUST = UNIT / 100n;

/** The borrower buys shares at their claim from the senior holder. Returns false if that has too few left. */
export async function buyShares({ stage: { asset, people }, facility, market }: Life, shares: bigint) {
  const { token } = market!;
  if (shares === 0n || shares > (await token.balanceOf(people.seniorHolder))) return false;
  const priceAssets = ((await facility.claimAssets(0)) * shares) / (await token.totalSupply());
  await asset.connect(people.borrower).transfer(people.seniorHolder, priceAssets);
  await token.connect(people.seniorHolder).transfer(people.borrower, shares);
  return true;
}

/** The borrower's debt, and the claim of its posted shares. Neither depends on the market's price source. */
async function loanOf({ stage, facility, market }: Life) {
  const { markets, token, id } = market!;
  const { borrowShares, collateralShares } = await markets.position(id, stage.people.borrower);
  return {
    borrowShares,
    collateralShares,
    // There is only one borrower.
    debtAssets: borrowShares === 0n ? 0n : (await markets.market(id)).totalBorrowAssets,
    claimAssets: ((await facility.claimAssets(0)) * collateralShares) / (await token.totalSupply()),
  };
}

/** Brings the interest and the value up to date, and returns the loan. */
async function refresh(life: Life) {
  await life.market!.markets.accrueInterest(life.market!.params);
  await appraise(life);
  return loanOf(life);
}

/**
 * Runs `take`. If the market allows it, the debt must be at most half of the claim that stays, and none may stay while
 * the class's money is frozen.
 */
async function takeOut(life: Life, take: () => Promise<unknown>): Promise<boolean> {
  const listed = PAYERS.findIndex((whom) => life.stops.has(whom));
  const taken = await take().catch((error: unknown) => {
    if (reasonOf(error) !== "ClassPrice_Blocklisted") throw error;
    hold(listed >= 0, "shares had no price, although the token blocklists neither the facility nor the leases");
    life.happenings.add(NO_LOANS[listed]!);
    throw error;
  });
  if (taken === false) return false;
  const { debtAssets, claimAssets } = await loanOf(life);
  hold(listed < 0 || debtAssets === 0n, `a debt of ${money(debtAssets)} was allowed on a class whose cash is frozen`);
  hold(
    debtAssets <= (claimAssets * MOST_PERCENT) / 100n + DUST,
    `the borrower owes ${money(debtAssets)} against a claim of ${money(claimAssets)}`,
  );
  return true;
}

/** The borrower posts a further part of tranche A, if it can buy one, and borrows the most that it gets. */
export async function borrow(life: Life, percent: number): Promise<boolean> {
  const { borrower } = life.stage.people;
  const { token, params } = life.market!;
  const markets = life.market!.markets.connect(borrower);
  if ((await life.facility.claimAssets(0)) === 0n) return false;
  await buyShares(life, ((await token.totalSupply()) * BigInt(percent)) / 100n);
  const shares = await token.balanceOf(borrower);
  if (shares > 0n) await markets.supplyCollateral(params, shares, borrower, "0x");
  const { debtAssets, claimAssets } = await refresh(life);
  const amounts = TRIED_BPS.map((bps) => (claimAssets * bps) / 10_000n - debtAssets).filter((assets) => assets > 0n);
  return takeOut(life, () => first(amounts, (assets) => markets.borrow(params, assets, 0, borrower, borrower)));
}

/** The borrower takes back the most shares that it gets. */
export async function takeShares(life: Life): Promise<boolean> {
  const { borrower } = life.stage.people;
  const { markets, params } = life.market!;
  if ((await loanOf(life)).borrowShares === 0n) return false;
  const { debtAssets, claimAssets, collateralShares } = await refresh(life);
  if (claimAssets === 0n) return false;
  const keptOf = (bps: bigint) => (collateralShares * debtAssets * 10_000n) / (claimAssets * bps);
  const amounts = TRIED_BPS.map((bps) => collateralShares - keptOf(bps)).filter((shares) => shares > 0n);
  const take = (shares: bigint) => markets.connect(borrower).withdrawCollateral(params, shares, borrower, borrower);
  return takeOut(life, () => first(amounts, take));
}

/** The borrower takes what the tranche has paid on the posted shares, principal included. */
export async function takeIncome(life: Life): Promise<boolean> {
  const { borrower } = life.stage.people;
  const { markets, params } = life.market!;
  if ((await markets.claimableIncome(params, borrower)) === 0n) return false;
  await refresh(life);
  return takeOut(life, () => markets.connect(borrower).claimIncome(params, borrower, borrower));
}

export async function repay(life: Life, percent: number): Promise<unknown> {
  const { borrower } = life.stage.people;
  const { markets, params } = life.market!;
  const shares = ((await loanOf(life)).borrowShares * BigInt(percent)) / 100n;
  return shares > 0n && markets.connect(borrower).repay(params, 0, shares, borrower, "0x");
}

/** The depositor takes all idle cash for some days, which raises the loan's rate to its highest. */
export async function takeIdleCash(life: Life, dayCount: number): Promise<boolean> {
  const { depositor } = life.stage.people;
  const { params, id } = life.market!;
  const markets = life.market!.markets.connect(depositor);
  const { totalSupplyAssets, totalBorrowAssets } = await markets.market(id);
  const assets = totalSupplyAssets - totalBorrowAssets;
  if (totalBorrowAssets === 0n || assets < UNIT) return false;
  await markets.withdraw(params, assets, 0, depositor, depositor);
  life.wake(life.nowAt + dayCount * DAY, () => markets.supply(params, assets, 0, depositor, "0x").catch(refused));
  return true;
}

/** The keeper flags an unhealthy loan and steps its price. The only bidder waits until that is at its lowest. */
export async function keepLoan(life: Life): Promise<void> {
  if (life.market === undefined || life.stops.has("everybody")) return;
  const { markets, params, id } = life.market;
  const { borrower, buyer } = life.stage.people;
  if ((await markets.position(id, borrower)).borrowShares === 0n) return;
  await appraise(life);
  const isFlagged = await accepted(markets.flag(params, borrower));
  const flaggedAt = Number(await markets.flaggedAt(id, borrower));
  if (flaggedAt === 0) {
    if (isFlagged) life.happenings.add(CURED);
    return;
  }
  const { borrowShares, collateralShares } = await markets.position(id, borrower);
  if (isFlagged && collateralShares > 0n) for (const sec of [HOUR, BONUS_SEC]) life.wake(life.nowAt + sec);
  if (life.nowAt < flaggedAt + BONUS_SEC) return;
  if (!(await accepted(markets.connect(buyer).liquidate(params, borrower, 0, borrowShares, "0x")))) return;
  life.happenings.add(LIQUIDATED);
  const lostAssets = badDebtAssets(life);
  hold(lostAssets <= DUST, `the depositor lost ${money(lostAssets)} in a liquidation`);
}

function badDebtAssets({ stage, market }: Life): bigint {
  const face = market!.markets.interface;
  const event = face.getEvent("Liquidate");
  const logs = stage.clock.logs.filter(({ topics }) => topics[0] === event.topicHash);
  return sum(logs.map(({ data, topics }) => face.decodeEventLog(event, data, topics)["badDebtAssets"] as bigint));
}

/** After the close the loan ends without the borrower's help, and the depositor leaves with all that it put in. */
export async function endLending(life: Life): Promise<void> {
  if (life.market === undefined) return;
  const { stage } = life;
  const { markets, params, id } = life.market;
  const { borrower, depositor } = stage.people;
  for (let hour = 0; (await loanOf(life)).borrowShares > 0n; ++hour) {
    hold(hour < 48, `a loan of ${money((await loanOf(life)).debtAssets)} outlives its deal`);
    await stage.clock.pass(HOUR);
    await keepLoan(life);
  }
  const { supplyShares } = await markets.position(id, depositor);
  if (supplyShares > 0n)
    await demand("withdraw a deposit", () =>
      markets.connect(depositor).withdraw(params, 0, supplyShares, depositor, depositor),
    );
  const gainedAssets = (await stage.asset.balanceOf(depositor)) - stage.startAssets;
  hold(gainedAssets >= -DUST, `the depositor lost ${money(-gainedAssets)}`);
  if (gainedAssets > 0n) life.happenings.add(REPAID);
  if ((await markets.claimableIncome(params, borrower)) > 0n)
    await demand("claim income without a debt", () =>
      markets.connect(borrower).claimIncome(params, borrower, borrower),
    );
}
