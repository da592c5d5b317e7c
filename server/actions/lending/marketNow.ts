import { accrued, type MarketPosition, type MarketState, type MarketTotals } from "../../model/market.ts";
import { minus, sum } from "../../protocol/bigints.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";

type StoredMarket = MarketTotals & { readonly lastUpdateAt: bigint; readonly feeWad: bigint };

export interface MarketPlace {
  readonly id: string;
  readonly params: { loanToken: string; collateralToken: string; oracle: string; irm: string; lltv: bigint };
}

export type MarketNow = Awaited<ReturnType<typeof marketNow>>;

/** A market's totals with interest up to now, its state, and an account's position in it. */
export async function marketNow({ contracts }: { readonly contracts: Contracts }, place: MarketPlace, account: string) {
  const { markets } = contracts;
  const { id, params } = place;
  const isOlder = contracts.released !== undefined;
  const [stored, { supplyShares, borrowShares, collateralShares }, block, isBorrowingPaused, added] = await Promise.all(
    [
      markets.market(id),
      markets.position(id, account),
      readBlock(markets.runner!.provider!),
      answerOr(markets.isBorrowingPaused(id), false),
      isOlder ? NOT_IN_OLDER : readHoldAndWindUp(contracts, place, account),
    ],
  );
  const { totalSupplyAssets, totalSupplyShares, totalBorrowAssets, totalBorrowShares, lastUpdateAt, feeWad } = stored;
  const { isWindingUp, aliveAt, ...own } = added;
  const stand = { totalSupplyAssets, totalSupplyShares, totalBorrowAssets, totalBorrowShares };
  const market = { ...stand, lastUpdateAt, feeWad };
  const rateWad = await rateOf(contracts, params, market);
  const nowAt = BigInt(block.timestamp);
  // No view tells whether others have collected, which ends the fee. A deposit's cash is then shown a little too low.
  const totals = accrued(stand, rateWad, minus(nowAt, lastUpdateAt), feeWad / 10n ** 14n, own.collectedAssets > 0n);
  const price = await contracts
    .classPrice(params.oracle)
    .price()
    .catch(() => null); // not usable: shown as none, and refused if it is needed
  const position: MarketPosition = { supplyShares, borrowShares, collateralShares, ...own };
  const state: MarketState = { price, lltvWad: params.lltv, nowAt, aliveAt, isBorrowingPaused, isWindingUp, isOlder };
  return { totals, position, state, stored: market, rateWad, isCreated: lastUpdateAt !== 0n };
}

const NOT_IN_OLDER = { heldAssets: 0n, borrowedAt: 0n, collectedAssets: 0n, isWindingUp: false, aliveAt: 0n };

async function readHoldAndWindUp({ markets, classPrice }: Contracts, { id, params }: MarketPlace, account: string) {
  const [{ assets: heldAssets, borrowedAt }, collectedAssets, isWindingUp, aliveAt] = await Promise.all([
    markets.heldLoan(id, account),
    markets.collectedAssets(id, account),
    markets.isWindingUp(params),
    classPrice(params.oracle).aliveAt(),
  ]);
  return { heldAssets, borrowedAt, collectedAssets, isWindingUp, aliveAt };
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
export function rateAfterWad(
  { contracts }: { readonly contracts: Contracts },
  { params }: MarketPlace,
  { stored }: { stored: StoredMarket },
  totals: MarketTotals,
): Promise<bigint> {
  return rateOf(contracts, params, { ...stored, ...totals });
}

async function rateOf(contracts: Contracts, params: MarketPlace["params"], market: StoredMarket): Promise<bigint> {
  const olderModel = contracts.released?.rateModel(params.irm);
  // Only the adaptive rate has a state, and so a separate view.
  const adaptiveWad = olderModel && (await answerOr(olderModel.borrowRateView(params, market), undefined));
  return adaptiveWad ?? (await contracts.rateModel(params.irm).borrowRate.staticCall(params, market));
}
