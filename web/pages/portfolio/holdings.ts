import { sum } from "../../../server/protocol/bigints.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import type { Portfolio, Position } from "../../../server/schemas/money.ts";
import { ownShares, vaultsIn, type Loan, type VaultPosition } from "./figures.ts";

/** A portfolio, or its part in one token, with the lists that describe its holdings. A list that failed is empty. */
export interface Books {
  readonly portfolio: Portfolio;
  readonly facilities: readonly Facility[];
  readonly markets: readonly Market[];
}

export interface HeldTranche {
  readonly position: Position;
  readonly facility: Facility | undefined;
  /** The markets that take the tranche as collateral, and the account's positions in them. */
  readonly markets: Market[];
  readonly loans: Loan[];
  /** The payments that wait, also those of pledged shares. */
  readonly readyAssets: bigint;
}

/** The tranches in which the account has shares or money. */
export function listTranches({ portfolio, facilities, markets: allMarkets }: Books): HeldTranche[] {
  return portfolio.positions.flatMap((position) => {
    const facility = facilities.find(({ address }) => address === position.facility);
    const markets = allMarkets.filter(({ params }) => params.collateralToken === position.token);
    const loans = portfolio.loans.filter(({ marketId }) => markets.some(({ id }) => id === marketId));
    const readyAssets = sum([position.claimableAssets, ...loans.map((loan) => loan.incomeAssets)].map(BigInt));
    // Shares with a loss may still get a recovery, and posted ones are still to be taken back.
    const isRepaid = facility?.state === "Closed" && position.lossAssets === "0" && loans.length === 0;
    const isGone = ownShares(position) === 0n || (isRepaid && position.valueAssets === "0");
    return readyAssets === 0n && isGone ? [] : [{ position, facility, markets, loans, readyAssets }];
  });
}

/** The vaults of an older deployment in which the account has shares or money. */
export function listVaults({ portfolio }: Books): VaultPosition[] {
  return vaultsIn(portfolio).filter((one) => [one.shares, one.queuedShares, one.claimableAssets].some(isPositive));
}

/** The money that the portal can claim, in each token. A vault's money is taken out with `rackbond exit`. */
export function listClaims({ portfolio }: Books): (readonly [token: string, assets: bigint])[] {
  return portfolio.wealth.flatMap(({ asset, claimableAssets }) => {
    const vault = vaultsIn(portfolio).find((one) => one.asset === asset);
    const assets = BigInt(claimableAssets) - BigInt(vault?.claimableAssets ?? 0);
    return assets > 0n ? [[asset, assets] as const] : [];
  });
}

export function findMarket({ markets }: Books, { marketId }: Loan): Market | undefined {
  return markets.find(({ id }) => id === marketId);
}

function isPositive(units: string): boolean {
  return units !== "0";
}
