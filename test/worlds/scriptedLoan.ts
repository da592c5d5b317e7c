import { MaxUint256 } from "ethers";

import { PRICE_SCALE } from "../../server/model/market.ts";
import { NOW, at, by, stateOf } from "./scripted.ts";

// The answers of a market at 50 % in which nobody pays interest. One party has posted 20,000 shares.

export const USD = 10n ** 6n;
/** The market's shares for one unit of debt or deposit. */
export const UNIT_SHARES = 10n ** 6n;
const NO_POSITION = { supplyShares: 0n, borrowShares: 0n, collateralShares: 0n };

/** A share's exit price, and the price at which its auction starts. */
export function pricesOf(exitCents: bigint, startCents = exitCents) {
  const [exit, start] = [(PRICE_SCALE * exitCents) / 100n, (PRICE_SCALE * startCents) / 100n];
  return { "price.price": exit, "price.entryPrice": start, "price.claimPrice": start };
}

export function loanOf(owner: string, debtAssets: bigint, collateralShares = 20_000n * USD) {
  const borrowShares = debtAssets * UNIT_SHARES;
  const totalSupplyAssets = 100_000n * USD;
  return {
    "markets.position": (_: string, account: string) =>
      account === at(owner) ? { ...NO_POSITION, borrowShares, collateralShares } : NO_POSITION,
    "markets.market": {
      totalSupplyAssets,
      totalSupplyShares: totalSupplyAssets * UNIT_SHARES,
      totalBorrowAssets: debtAssets,
      totalBorrowShares: borrowShares,
      lastUpdateAt: NOW,
      feeWad: 0n,
    },
  };
}

/** The answers by which a senior share is worth so many cents, for the check of a buyer's price. */
export function appraisalOf(cents: bigint) {
  return {
    "senior.facility": at("facility"),
    "facilities.isFacility": by({ facility: true }, false),
    "senior.totalSupply": 100n,
    "facility.asset": at("asset"),
    "facility.state": stateOf("Performing"),
    "facility.classCount": 1n,
    "facility.classToken": at("senior"),
    "facility.outstandingAssets": 0n,
    "facility.claimAssets": 0n,
    "leases.leaseCount": 1n,
    "valuation.classValue": { exitAssets: cents, entryAssets: cents, computedAt: NOW },
  };
}

export const MARKET_ANSWERS = {
  "markets.isBorrowingPaused": false,
  ...pricesOf(100n),
  "rateModel.borrowRate": 0n,
  "markets.claimableIncome": 0n,
  "markets.flaggedAt": 0n,
  "markets.lastStep": { storedScaled: MaxUint256, steppedAt: NOW },
  "markets.incomeBook": { asset: at("asset") },
  "asset.balanceOf": by({ me: 50_000n * USD }, 0n),
  "asset.allowance": 0n,
  "senior.canReceive": true,
  "senior.principalPerShareRay": 2n,
  "senior.interestPerShareRay": 3n,
};
