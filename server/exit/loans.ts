import { claimIncome as incomeClaim, repayFromIncome } from "../actions/lending/income.ts";
import { movesPlan, type Move } from "../actions/lending/loans.ts";
import { marketNow, type MarketPlace } from "../actions/lending/marketNow.ts";
import { findAddingLoss } from "../actions/lending/unbackedLoan.ts";
import { HOLD_SEC, owedAssets } from "../model/market.ts";
import { answerOrRefusal } from "../protocol/contracts.ts";
import { isAccepted, nameFlag } from "../protocol/losses.ts";
import { keepDeposit, withdraw } from "./deposits.ts";
import { appraiseShares, nameMarket, settleOwnLoan } from "./lending.ts";
import { marketsOf, type Choice } from "./places.ts";
import { attemptPlan, type Exit, type Holder } from "./steps.ts";

// None of these calls needs a price, so they work without oracles.

/** Repays the account's loans: from the income of their collateral, then from its money. */
export async function repay(exit: Exit, choice: Choice): Promise<void> {
  for (const place of await marketsOf(exit, choice)) await repayIn(exit, place);
}

/** Leaves the markets: repays, and takes out collateral, its income and what was lent. */
export async function close(exit: Exit, choice: Choice): Promise<void> {
  const { account, contracts } = exit;
  for (const place of await marketsOf(exit, choice)) {
    await repayIn(exit, place);
    const { borrowShares, collateralShares } = await contracts.markets.position(place.id, account);
    if (borrowShares === 0n && collateralShares > 0n)
      await attemptPlan(exit, `take all your collateral out of ${nameMarket(place)}`, () =>
        planMove(exit, place, "withdrawCollateral", "all"),
      );
    await claimIncome(exit, place);
    await withdraw(exit, place);
  }
}

/** Does what is due for the account's loan and deposit, and takes what a market has for it, without closing either. */
export async function claimIn(exit: Exit, place: MarketPlace): Promise<void> {
  if (exit.contracts.released === undefined) await sweepOwnLoan(exit, place);
  await settleOwnLoan(exit, place);
  await claimIncome(exit, place);
  await keepDeposit(exit, place);
}

/** Claims what the account's collateral has earned. Only an older market pays that out beside debt. */
async function claimIncome(exit: Exit, place: MarketPlace): Promise<void> {
  if (exit.contracts.released === undefined && (await hasDebt(exit, place))) return;
  const assets = await incomeOf(exit, place);
  if (assets === 0n) return;
  const text = `claim ${exit.amount(assets, place.params.loanToken)} that your collateral earned in ${nameMarket(place)}`;
  await attemptPlan(exit, text, () => incomeClaim.plan(exit, { market: place }));
}

/** The unclaimed income of the account's collateral; 0 in a market whose collateral has none. */
export async function incomeOf({ contracts, account }: Holder, { params }: MarketPlace): Promise<bigint> {
  const assets = await answerOrRefusal(contracts.markets.claimableIncome(params, account));
  return typeof assets === "bigint" ? assets : 0n;
}

async function sweepOwnLoan(exit: Exit, place: MarketPlace): Promise<void> {
  if (!(await hasDebt(exit, place)) || (await incomeOf(exit, place)) === 0n) return;
  const text = `repay your loan in ${nameMarket(place)} from the income of its collateral`;
  await attemptPlan(exit, text, () => repayFromIncome.plan(exit, { market: place }));
}

async function hasDebt({ contracts, account }: Holder, { id }: MarketPlace): Promise<boolean> {
  return (await contracts.markets.position(id, account)).borrowShares > 0n;
}

async function readDebt(exit: Exit, place: MarketPlace) {
  const now = await marketNow(exit, place, exit.account);
  const walletAssets = await exit.contracts.classToken(place.params.loanToken).balanceOf(exit.account);
  return { now, debtAssets: owedAssets(now.totals, now.position.borrowShares), walletAssets };
}

async function repayIn(exit: Exit, place: MarketPlace): Promise<void> {
  const { amount } = exit;
  if (!(await hasDebt(exit, place))) {
    await settleOwnLoan(exit, place);
    return;
  }
  await sweepOwnLoan(exit, place);
  // A wallet that repays all gets its held money with that, and needs no sign of life.
  const first = await readDebt(exit, place);
  const isExpired = first.now.state.nowAt > first.now.position.borrowedAt + HOLD_SEC;
  if (isExpired || first.debtAssets === 0n || first.walletAssets <= first.debtAssets) await settleOwnLoan(exit, place);
  const isMeant = isAccepted(exit.accepting ?? {}, "unbackedLoan");
  if (!isMeant && (await hasDebt(exit, place))) await appraiseShares(exit, place);
  const { now, debtAssets, walletAssets } = await readDebt(exit, place);
  if (debtAssets === 0n) return;
  const loss = isMeant ? undefined : await findAddingLoss(exit, place, now);
  if (loss !== undefined) {
    exit.note(
      `${loss.en} To repay the loan in ${nameMarket(place)} anyway, add ${nameFlag("unbackedLoan")}, or tick the box on the exit page`,
    );
    return;
  }
  const token = place.params.loanToken;
  if (walletAssets > debtAssets) {
    const text = `repay your whole loan of ${amount(debtAssets, token, "up")} in ${nameMarket(place)}`;
    await attemptPlan(exit, text, () => planMove(exit, place, "repay", "all"));
    return;
  }
  const orPart = now.state.isOlder
    ? ""
    : ", or take a part of the shares back with `rackbond invest withdraw-collateral`";
  exit.note(
    `The loan in ${nameMarket(place)} is ${amount(debtAssets, token, "up")}, and the account has only ${amount(walletAssets, token)}; add money and try again${orPart}`,
  );
  // A part frees no share. It helps only where a loan can be liquidated.
  if (walletAssets === 0n || !now.state.isOlder) return;
  await attemptPlan(exit, `repay ${amount(walletAssets, token)} in ${nameMarket(place)}`, () =>
    planMove(exit, place, "repay", walletAssets),
  );
}

function planMove(exit: Exit, place: MarketPlace, verb: Move["verb"], asked: Move["asked"]) {
  return movesPlan(exit, place, [{ verb, asked }]);
}
