import { PRICE_SCALE } from "../../server/model/market.ts";
import { RAY } from "../../server/protocol/units.ts";
import { DAY, MARKET, NOW, at, by, stateOf } from "./scripted.ts";

// The answers of a market at 50 % in which nobody pays interest. Its facility performs, and has two lots, of which the
// second is leased. One party has posted 20,000 shares.

export const USD = 10n ** 6n;
/** The market's shares for one unit of debt or deposit. */
export const UNIT_SHARES = 10n ** 6n;
const NO_POSITION = { supplyShares: 0n, borrowShares: 0n, collateralShares: 0n };

/** A market of 100,000 with one loan. The account has lent `lentAssets` of that. */
export function loanOf(owner: string, debtAssets: bigint, collateralShares = 20_000n * USD, lentAssets = 0n) {
  const borrowShares = debtAssets * UNIT_SHARES;
  const totalSupplyAssets = 100_000n * USD;
  return {
    "markets.position": (_: string, account: string) => ({
      ...NO_POSITION,
      ...(account === at(owner) && { borrowShares, collateralShares }),
      ...(account === at("me") && { supplyShares: lentAssets * UNIT_SHARES }),
    }),
    "markets.market": {
      totalSupplyAssets,
      totalSupplyShares: totalSupplyAssets * UNIT_SHARES,
      totalBorrowAssets: debtAssets,
      totalBorrowShares: borrowShares,
      lastUpdateAt: NOW,
      feeWad: 0n,
    },
    events: [["markets", "Borrow", [MARKET.id, at(owner), at(owner), at(owner), debtAssets, borrowShares]]],
  };
}

export const NOT_CREATED = { "markets.market": { ...loanOf("me", 0n)["markets.market"], lastUpdateAt: 0n } };

export const holding = (assets: bigint) => ({ "markets.heldLoan": { assets, borrowedAt: NOW - DAY } });

/** Waiting income, and what a sweep would make of it beside a debt. */
export function earning(incomeAssets: bigint, debtAssets: bigint) {
  const assets = incomeAssets < debtAssets ? incomeAssets : debtAssets;
  return {
    "markets.claimableIncome": incomeAssets,
    "markets.repayFromIncome": { assets, shares: assets * UNIT_SHARES },
    "senior.claimableAssets": incomeAssets,
  };
}

export const MARKET_ANSWERS = {
  "gate.holderOf": { listed: true },
  "markets.isBorrowingPaused": false,
  "markets.isWindingUp": false,
  "markets.collectedAssets": 0n,
  "markets.incomeBook": { cashAssets: 0n },
  ...holding(0n),
  ...earning(0n, 0n),
  "price.price": PRICE_SCALE,
  "price.aliveAt": 0n,
  "price.isEnding": false,
  "price.facility": at("facility"),
  "rateModel.borrowRate": 0n,
  "telemetry.challengeSec": DAY,
  "currencies.rateOf": { rateRay: RAY },
  "asset.balanceOf": by({ me: 50_000n * USD }, 0n),
  "asset.allowance": 0n,
  "senior.symbol": "A",
  "senior.decimals": 6n,
  "senior.balanceOf": by({ me: 100n }, 0n),
  "senior.allowance": 0n,
  "senior.totalSupply": 100_000n * USD,
  "senior.canSend": true,
  "senior.getFrozenTokens": 0n,
  "senior.facility": at("facility"),
  "facility.state": stateOf("Performing"),
  "facility.lotCount": 2n,
  "facility.isPledged": true,
  "facility.sponsor": at("sponsor"),
  "facility.borrower": at("owner"),
  "registry.lotCount": 2n,
  "registry.lot": { operator: at("operator") },
  "leases.leaseOf": by({ 2: 4n }, 0n),
  "leases.standing": { lessee: at("lessee"), isInDefault: false },
  "leases.owedAssets": 0n,
};
