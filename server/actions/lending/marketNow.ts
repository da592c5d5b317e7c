import { accrued, utilizationWad, type MarketPosition, type MarketTotals } from "../../model/market.ts";
import { sum } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";
import { RAY, WAD, YEAR_SEC } from "../../protocol/units.ts";

/**
 * The constants of the adaptive rate of deployments before 0.4.0: its target utilization, its speed in a year, and the
 * limits of its yearly rate.
 */
const ADAPTIVE = { target: 0.9, speed: 50, least: 0.001, most: 2 };

type StoredMarket = MarketTotals & { readonly lastUpdateAt: bigint; readonly feeWad: bigint };

export interface MarketPlace {
  readonly id: string;
  readonly params: { loanToken: string; collateralToken: string; oracle: string; irm: string; lltv: bigint };
}

/** A market's totals with interest up to now, an account's position in it, and the price if there is one. */
export async function marketNow(
  { contracts }: { readonly contracts: Contracts },
  { id, params }: MarketPlace,
  account: string,
) {
  const { markets } = contracts;
  const [stored, held, block] = await Promise.all([
    markets.market(id),
    markets.position(id, account),
    markets.runner!.provider!.getBlock("latest"),
  ]);
  const { supplyShares, borrowShares, collateralShares } = held;
  const { totalSupplyAssets, totalSupplyShares, totalBorrowAssets, totalBorrowShares, lastUpdateAt, feeWad } = stored;
  const stand = { totalSupplyAssets, totalSupplyShares, totalBorrowAssets, totalBorrowShares };
  const market = { ...stand, lastUpdateAt, feeWad };
  const rateWad = await rateOf(contracts, params, market);
  const elapsedSec = BigInt(block!.timestamp) - lastUpdateAt;
  const totals = accrued(stand, rateWad, elapsedSec > 0n ? elapsedSec : 0n, feeWad / 10n ** 14n);
  const price = await contracts
    .classPrice(params.oracle)
    .price()
    .catch(() => null); // not usable: shown as none, and refused if it is needed
  const position: MarketPosition = { supplyShares, borrowShares, collateralShares };
  return { totals, position, price: { price, lltvWad: params.lltv }, stored: market, rateWad, elapsedSec };
}

/** An account's shares of a token, with those that it has pledged in the platform's markets. */
export async function ownSharesOf(
  { contracts, deployment, account }: { contracts: Contracts; deployment: PublicDeployment; account: string },
  token: string,
): Promise<bigint> {
  const pledged = deployment.facilities
    .flatMap(({ markets }) => markets)
    .filter(({ collateralToken }) => collateralToken === token)
    .map(async ({ id }) => (await contracts.markets.position(id, account)).collateralShares);
  return sum(await Promise.all([contracts.classToken(token).balanceOf(account), ...pledged]));
}

/** The borrow rate per second right after an action that leaves these totals. */
export async function rateAfterWad(
  { contracts }: { readonly contracts: Contracts },
  { id, params }: MarketPlace,
  { stored, elapsedSec }: { stored: StoredMarket; elapsedSec: bigint },
  totals: MarketTotals,
): Promise<bigint> {
  const olderModel = contracts.released?.rateModel(params.irm);
  const [rateWad, startRay] = await Promise.all([
    rateOf(contracts, params, { ...stored, ...totals, lastUpdateAt: stored.lastUpdateAt + elapsedSec }),
    olderModel === undefined ? 0n : answerOr(olderModel.rateAtTargetPerSecondRay(id), 0n),
  ]);
  // The action first accrues interest, which moves an adaptive rate. The contract has no view of that.
  return startRay === 0n ? rateWad : (rateWad * movedRateRay(startRay, stored, elapsedSec)) / startRay;
}

/** The adaptive rate at target after a time with these totals. It is precise enough for a preview. */
function movedRateRay(startRay: bigint, totals: MarketTotals, elapsedSec: bigint): bigint {
  const { target, speed, least, most } = ADAPTIVE;
  const off = totals.totalSupplyAssets === 0n ? 0 : Number(utilizationWad(totals)) / Number(WAD) - target;
  const error = off / (off > 0 ? 1 - target : target);
  const movedRay = Number(startRay) * Math.exp((speed * error * Number(elapsedSec)) / Number(YEAR_SEC));
  const yearlyRay = Number(RAY / YEAR_SEC);
  return BigInt(Math.round(Math.min(Math.max(movedRay, least * yearlyRay), most * yearlyRay)));
}

async function rateOf(contracts: Contracts, params: MarketPlace["params"], market: StoredMarket): Promise<bigint> {
  const olderModel = contracts.released?.rateModel(params.irm);
  // Only the adaptive rate has a state, and so a separate view.
  const adaptiveWad = olderModel && (await answerOr(olderModel.borrowRateView(params, market), undefined));
  return adaptiveWad ?? (await contracts.rateModel(params.irm).borrowRate.staticCall(params, market));
}
