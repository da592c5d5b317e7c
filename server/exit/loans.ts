import { claimIncome as incomeClaim, marketPlan, repayFromIncome } from "../actions/lending/markets.ts";
import { liquidAssets, owedAssets, suppliedAssets } from "../model/market.ts";
import { answerOrRefusal } from "../protocol/contracts.ts";
import { marketNow, type MarketPlace } from "../actions/lending/marketNow.ts";
import { marketsOf, type Choice } from "./places.ts";
import { attemptPlan, type Exit, type Holder } from "./steps.ts";

// None of these steps needs a price once the debt is repaid, so they work without oracles.

/** Repays the account's loans: from the income of their collateral, then from its money as far as that goes. */
export async function repay(exit: Exit, choice: Choice): Promise<void> {
  for (const place of await marketsOf(exit, choice)) await repayIn(exit, place);
}

/** Leaves the markets: repays, and takes out collateral, its income and what was lent. */
export async function close(exit: Exit, choice: Choice): Promise<void> {
  const { account, contracts } = exit;
  for (const place of await marketsOf(exit, choice)) {
    await repayIn(exit, place);
    const { supplyShares, borrowShares, collateralShares } = await contracts.markets.position(place.id, account);
    if (borrowShares === 0n && collateralShares > 0n)
      await attemptPlan(
        exit,
        `take all your collateral out of ${nameOf(place)}`,
        marketPlan(exit, place, "withdrawCollateral", "all"),
      );
    await claimIncome(exit, place);
    if (supplyShares > 0n) await withdraw(exit, place);
  }
}

/** Claims what the account's collateral has earned in a market. */
export async function claimIncome(exit: Exit, place: MarketPlace): Promise<void> {
  const assets = await incomeOf(exit, place);
  if (assets === 0n) return;
  const text = `claim ${exit.amount(assets, place.params.loanToken)} that your collateral earned in ${nameOf(place)}`;
  await attemptPlan(exit, text, incomeClaim.plan(exit, { market: place }));
}

/** The unclaimed income of the account's collateral; 0 in a market whose collateral has none. */
export async function incomeOf({ contracts, account }: Holder, { params }: MarketPlace): Promise<bigint> {
  const assets = await answerOrRefusal(contracts.markets.claimableIncome(params, account));
  return typeof assets === "bigint" ? assets : 0n;
}

async function repayIn(exit: Exit, place: MarketPlace): Promise<void> {
  const { account, contracts, amount } = exit;
  const { id, params } = place;
  if ((await contracts.markets.position(id, account)).borrowShares === 0n) return;
  if ((await incomeOf(exit, place)) > 0n) {
    const text = `repay your loan in ${nameOf(place)} from the income of its collateral`;
    await attemptPlan(exit, text, repayFromIncome.plan(exit, { market: place }));
  }
  const { totals, position } = await marketNow(exit, place, account);
  if (position.borrowShares === 0n) return;
  const token = params.loanToken;
  const debtAssets = owedAssets(totals, position.borrowShares);
  const heldAssets = await contracts.classToken(token).balanceOf(account);
  if (heldAssets > debtAssets) {
    const text = `repay your whole loan of ${amount(debtAssets, token, "up")} in ${nameOf(place)}`;
    await attemptPlan(exit, text, marketPlan(exit, place, "repay", "all"));
    return;
  }
  exit.note(
    `The loan in ${nameOf(place)} is ${amount(debtAssets, token, "up")}, and the account has only ${amount(heldAssets, token)}; add money and try again`,
  );
  if (heldAssets === 0n) return;
  await attemptPlan(
    exit,
    `repay ${amount(heldAssets, token)} in ${nameOf(place)}`,
    marketPlan(exit, place, "repay", heldAssets),
  );
}

/** Withdraws what the account lent, as far as it is not borrowed. */
async function withdraw(exit: Exit, place: MarketPlace): Promise<void> {
  const { account } = exit;
  const amount = (assets: bigint) => exit.amount(assets, place.params.loanToken);
  const { totals, position } = await marketNow(exit, place, account);
  const [lentAssets, freeAssets] = [suppliedAssets(totals, position.supplyShares), liquidAssets(totals)];
  const isAll = lentAssets <= freeAssets;
  if (!isAll) exit.note(`${amount(lentAssets - freeAssets)} stay in ${nameOf(place)} until borrowers repay`);
  if (freeAssets === 0n) return;
  const text = `withdraw ${amount(isAll ? lentAssets : freeAssets)} that you lent in ${nameOf(place)}`;
  await attemptPlan(exit, text, marketPlan(exit, place, "withdraw", isAll ? "all" : freeAssets));
}

function nameOf({ id }: MarketPlace): string {
  return `market ${id.slice(0, 10)}`;
}
