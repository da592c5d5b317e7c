import { DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";
import { demand } from "../demand.ts";
import { first } from "../move.ts";
import { reasonOf, refused } from "../refusal.ts";
import { hold, money } from "../violation.ts";
import { least } from "../worth.ts";
import { appraise } from "./covenants.ts";
import { accepted, type Life } from "./life.ts";

// A friend of the operator borrows against tranche A of a guarded deal from an honest depositor. It takes all that it
// can get, and need never repay. The risk factors let a depositor lose by an uninsured fire, by cash that stays frozen,
// and by a crash of hardware prices. No life has one of those, so depositors must lose nothing at all. In a wind-up the
// large depositor collects whenever it can, and the saver only at the end.

export const PAID_OUT = "loan is paid out";
export const TAKEN_BACK = "held money repays its loan";
export const SWEPT = "income repays a loan";
export const WOUND_UP = "depositors collect equal parts";
export const REPAID = "depositor is repaid";
/** While the token blocklists one of these, the shares have no price. */
const PAYERS = ["facility", "leases"];
export const NO_LOANS = PAYERS.map((whom) => `no loan: ${whom} blocklisted`);

/** The game's own figure, so that it notices a change of the deployment's. */
const MOST_PERCENT = 50n;
/** The borrower asks for each of these parts of its shares' claim, in basis points, until one is accepted. */
const TRIED_BPS = [10_000n, 7_600n, 5_500n, 5_010n, 4_999n, 4_500n, 3_500n, 2_000n];
const HOLD_SEC = 7 * DAY;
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
 * Runs `take`. If the market lends, the debt must be at most half of the posted claim, and the class's money must not be
 * frozen.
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

/** The borrower takes back a part of its shares, for nothing if the market lets it. */
export async function takeShares(life: Life, percent: number): Promise<boolean> {
  const { borrower } = life.stage.people;
  const { params } = life.market!;
  const markets = life.market!.markets.connect(borrower);
  const had = await loanOf(life);
  if (had.borrowShares === 0n) return false;
  const shares = (had.collateralShares * BigInt(percent)) / 100n;
  await first([markets.withdrawCollateral, markets.repayAndWithdraw], (take) =>
    take(params, shares, borrower, borrower),
  );
  const left = await loanOf(life);
  hold(
    left.borrowShares * had.collateralShares <= had.borrowShares * left.collateralShares,
    "shares left without their part of the debt",
  );
  return true;
}

/** The borrower takes what the tranche has paid on the posted shares, principal included. */
export async function takeIncome(life: Life): Promise<boolean> {
  const { borrower } = life.stage.people;
  const { markets, params } = life.market!;
  if ((await markets.claimableIncome(params, borrower)) === 0n) return false;
  await markets.connect(borrower).claimIncome(params, borrower, borrower);
  hold((await loanOf(life)).borrowShares === 0n, "income left a position with debt");
  return true;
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
  const assets = least(totalSupplyAssets - totalBorrowAssets, life.funded.classes[0]!.targetAssets);
  if (totalBorrowAssets === 0n || assets < UNIT) return false;
  await markets.withdraw(params, assets, 0, depositor, depositor);
  life.wake(life.nowAt + dayCount * DAY, () => markets.supply(params, assets, 0, depositor, "0x").catch(refused));
  return true;
}

/** The keeper settles a held loan and sweeps income, and the large depositor collects. */
export async function keepLoan(life: Life): Promise<void> {
  if (life.market === undefined || life.stops.has("everybody")) return;
  const { markets, params } = life.market;
  const { borrower, depositor } = life.stage.people;
  await settleHeld(life);
  if ((await loanOf(life)).borrowShares === 0n) return;
  if (await markets.isWindingUp(params)) await markets.connect(depositor).collect(params, depositor, depositor);
  const hasIncome = (await markets.claimableIncome(params, borrower)) > 0n;
  if (hasIncome && (await accepted(markets.repayFromIncome(params, borrower)))) life.happenings.add(SWEPT);
}

/** Shows the first whole hour after the loan. Money that a borrower with debt gets needs GPUs that ran in it. */
async function settleHeld(life: Life): Promise<void> {
  const { markets, source, params, id } = life.market!;
  const { borrower } = life.stage.people;
  const { assets, borrowedAt } = await markets.heldLoan(id, borrower);
  if (assets === 0n) return;
  const fromAt = Math.ceil(Number(borrowedAt) / HOUR) * HOUR;
  for (const timeAt of [fromAt + HOUR, Number(borrowedAt) + HOLD_SEC + 1]) life.wake(timeAt);
  if (life.nowAt < fromAt + HOUR) return;
  const { pledged } = life;
  for (const lot of pledged) await lot.meter(fromAt, fromAt + HOUR);
  await source
    .showAlive(
      pledged.map(({ lotId }) => lotId),
      fromAt / HOUR - 1,
      fromAt / HOUR,
    )
    .catch(refused);
  const [{ borrowShares }, hadAssets] = [await refresh(life), await life.stage.asset.balanceOf(borrower)];
  if (!(await accepted(markets.settleLoan(params, borrower)))) return;
  const isPaid = (await life.stage.asset.balanceOf(borrower)) > hadAssets;
  life.happenings.add(isPaid ? PAID_OUT : TAKEN_BACK);
  const isAlive = pledged.some((lot) => !lot.isOff(fromAt + HOUR));
  hold(!isPaid || borrowShares === 0n || isAlive, `a loan of ${money(assets)} was paid out on dark GPUs`);
}

/**
 * After the close the loan ends without the borrower's help. The depositors leave with all that they put in, and the
 * borrower with all its shares.
 */
export async function endLending(life: Life): Promise<void> {
  if (life.market === undefined) return;
  const { stage } = life;
  const { markets, token, params, id } = life.market;
  const { borrower, depositor, saver } = stage.people;
  await keepLoan(life);
  const { debtAssets, collateralShares } = await loanOf(life);
  hold(debtAssets === 0n, `a loan of ${money(debtAssets)} outlives its deal`);
  const isWindingUp = await markets.isWindingUp(params);
  const parts = [];
  for (const who of [depositor, saver]) {
    const [own, { supplyShares }] = [markets.connect(who), await markets.position(id, who)];
    if (supplyShares > 0n)
      await demand("take out a deposit", () =>
        isWindingUp ? own.collect(params, who, who) : own.withdraw(params, 0, supplyShares, who, who),
      );
    parts.push({ supplyShares, assets: await markets.collectedAssets(id, who) });
    const gainedAssets = (await stage.asset.balanceOf(who)) - stage.startAssets;
    hold(gainedAssets >= -DUST, `a depositor lost ${money(-gainedAssets)}`);
    if (gainedAssets > 0n) life.happenings.add(REPAID);
  }
  if (isWindingUp) {
    const [early, late] = [parts[0]!, parts[1]!];
    const gapAssets = (late.assets * early.supplyShares) / late.supplyShares - early.assets;
    hold(gapAssets <= DUST && gapAssets >= -DUST, `two depositors' parts differ by ${money(gapAssets)}`);
    life.happenings.add(WOUND_UP);
  }
  const own = markets.connect(borrower);
  if ((await markets.claimableIncome(params, borrower)) > 0n)
    await demand("claim income without a debt", () => own.claimIncome(params, borrower, borrower));
  if (collateralShares > 0n)
    await demand("take back shares", () => own.withdrawCollateral(params, collateralShares, borrower, borrower));
  hold((await token.balanceOf(markets)) === 0n, "posted shares did not come back");
}
