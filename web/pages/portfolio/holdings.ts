import { sum } from "../../../server/protocol/bigints.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { AccountPosition, Market } from "../../../server/schemas/markets.ts";
import type { Portfolio, Position } from "../../../server/schemas/money.ts";
import { ownShares, vaultsIn, type Loan, type VaultPosition } from "./figures.ts";

/** A portfolio, or its part in one token, with the lists that describe its holdings. A list that failed is empty. */
export interface Books {
  readonly portfolio: Portfolio;
  readonly facilities: readonly Facility[];
  readonly markets: readonly Market[];
  /** The account's positions in the markets, with their held money and their forecasts. */
  readonly marketPositions: readonly AccountPosition[];
}

export interface HeldTranche {
  readonly position: Position;
  readonly facility: Facility | undefined;
  /** The markets that take the tranche as collateral, and the account's positions in them. */
  readonly markets: Market[];
  readonly loans: Loan[];
  /** The payments that wait, also those of pledged shares without a loan. */
  readonly readyAssets: bigint;
}

/** The tranches in which the account has shares or money. */
export function listTranches({ portfolio, facilities, markets: allMarkets }: Books): HeldTranche[] {
  return portfolio.positions.flatMap((position) => {
    const facility = facilities.find(({ address }) => address === position.facility);
    const markets = allMarkets.filter(({ params }) => params.collateralToken === position.token);
    const loans = portfolio.loans.filter(({ marketId }) => markets.some(({ id }) => id === marketId));
    const readyAssets = sum(
      [position.claimableAssets, ...listDebtFree(loans).map((loan) => loan.incomeAssets)].map(BigInt),
    );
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
    const assets = BigInt(claimableAssets) - BigInt(vault?.claimableAssets ?? 0) - sumRepaying(portfolio, asset);
    return assets > 0n ? [[asset, assets] as const] : [];
  });
}

/** The positions whose payments can be claimed. Beside a debt they repay it. */
export function listDebtFree(loans: readonly Loan[]): Loan[] {
  return loans.filter(({ borrowAssets }) => borrowAssets === "0");
}

/** The payments in one token that wait to repay a loan. */
export function sumRepaying({ loans }: Portfolio, token: string): bigint {
  const owing = loans.filter(({ asset, borrowAssets }) => asset === token && borrowAssets !== "0");
  return sum(owing.map(({ incomeAssets }) => BigInt(incomeAssets)));
}

export function findMarket({ markets }: Books, { marketId }: Loan): Market | undefined {
  return markets.find(({ id }) => id === marketId);
}

export function findMarketPosition({ marketPositions }: Books, { marketId }: Loan): AccountPosition | undefined {
  return marketPositions.find((one) => one.marketId === marketId);
}

/** A deposit stays listed after it has collected all that came so far, because late money can follow. */
export function hasDeposit({ supplyAssets, collectedAssets }: Loan): boolean {
  return supplyAssets !== "0" || collectedAssets !== "0";
}

/** The facilities against whose shares the account has lent. */
export function listLentFacilities(books: Books): Facility[] {
  const lent = books.portfolio.loans.filter(({ supplyAssets }) => supplyAssets !== "0");
  return books.facilities.filter(({ address }) => lent.some((loan) => findMarket(books, loan)?.facility === address));
}

function isPositive(units: string): boolean {
  return units !== "0";
}
