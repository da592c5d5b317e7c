import { claim as classClaim, refundPlan } from "../actions/shares/shares.ts";
import { collect } from "./leases.ts";
import { claimIn } from "./loans.ts";
import { facilitiesOf, marketsOf, stateOf, type Choice, type FacilityPlace } from "./places.ts";
import { attempt, attemptPlan, type Exit, type Holder } from "./steps.ts";
import { catchUp } from "./upkeep.ts";

/** Runs what is due in the account's facilities, and takes all that they have paid it. */
export async function claim(exit: Exit, choice: Choice): Promise<void> {
  const { contracts, account, amount } = exit;
  const posted = await postedTokens(exit, choice);
  for (const place of await facilitiesOf(exit, choice)) {
    const { address, classTokens } = place;
    if (choice.facility !== undefined || (await hasStake(exit, place, posted))) await catchUp(exit, address);
    for (const [classIndex, token] of classTokens.entries()) {
      const assets = await contracts.classToken(token).claimableAssets(account);
      if (assets === 0n) continue;
      const plan = () => classClaim.plan(exit, { class: { facility: address, classIndex: BigInt(classIndex), token } });
      await attemptPlan(exit, `claim ${amount(assets, address)} from tranche ${classIndex} of ${address}`, plan);
    }
    const facility = contracts.facility(address);
    const assets = await facility.claimableAssets(account);
    if (assets > 0n)
      await attempt(
        exit,
        `withdraw ${amount(assets, address)} of fees or draws from ${address}`,
        facility.withdraw.populateTransaction(account),
      );
  }
  for (const market of await marketsOf(exit, choice)) await claimIn(exit, market);
  for (const asset of exit.assets) await collect(exit, asset);
}

/** Takes back what the account subscribed in raises that failed. */
export async function refund(exit: Exit, choice: Choice): Promise<void> {
  for (const place of await facilitiesOf(exit, choice)) {
    const { address } = place;
    const shares = await sharesIn(exit, place);
    if (shares === 0n) continue;
    if (["Raising", "Funding"].includes(await stateOf(exit, address))) await catchUp(exit, address);
    if ((await stateOf(exit, address)) !== "Refunding") continue;
    await attemptPlan(exit, `return your shares of ${address} for ${exit.amount(shares, address)}`, () =>
      refundPlan(exit, address),
    );
  }
}

/** Whether the account has shares of a facility, or has one of its classes among the `indirect` tokens. */
export async function hasStake(holder: Holder, place: FacilityPlace, indirect: readonly string[]): Promise<boolean> {
  return place.classTokens.some((token) => indirect.includes(token)) || (await sharesIn(holder, place)) > 0n;
}

/** The tokens that the account has posted as collateral, or whose income repays the loans from its deposits. */
export async function postedTokens(holder: Holder, choice: Choice): Promise<string[]> {
  const tokens: string[] = [];
  for (const { id, params } of await marketsOf(holder, choice)) {
    const { markets, released } = holder.contracts;
    const { collateralShares, supplyShares } = await markets.position(id, holder.account);
    const isLender = released === undefined && supplyShares > 0n && (await markets.market(id)).totalBorrowShares > 0n;
    if (collateralShares > 0n || isLender) tokens.push(params.collateralToken);
  }
  return tokens;
}

async function sharesIn({ contracts, account }: Holder, { classTokens }: FacilityPlace): Promise<bigint> {
  let shares = 0n;
  for (const token of classTokens) shares += await contracts.classToken(token).balanceOf(account);
  return shares;
}
