import { expect } from "chai";
import type { LogDescription } from "ethers";
import { min } from "./capitalFold.ts";

// Rebuilds the books of a lending market from its events. Each event's assets and shares are checked against the totals
// before it, by docs/rules/capital.md, with every rounding against the caller.

type Args = Record<string, bigint> & Record<string, unknown>;

const WAD = 10n ** 18n;
const VIRTUAL = 10n ** 6n;
const up = (x: bigint, y: bigint): bigint => (x + y - 1n) / y;

export interface LoanFold {
  supply: bigint;
  debt: bigint;
  collateral: bigint;
  held: bigint;
  collected: bigint;
}

export class MarketFold {
  supplied = 0n;
  supplyShares = 0n;
  lent = 0n;
  debtShares = 0n;
  accruedAt = 0n;
  readonly loans = new Map<string, LoanFold>();

  loan(account: string): LoanFold {
    const loan = this.loans.get(account) ?? { supply: 0n, debt: 0n, collateral: 0n, held: 0n, collected: 0n };
    this.loans.set(account, loan);
    return loan;
  }

  read({ name, args: all }: LogDescription, nowAt: bigint): void {
    const args = all as unknown as Args;
    const [assets, shares] = [args["assets"]!, args["shares"]!];
    const owner = this.loan(String(args["onBehalf"] ?? args["borrower"]));
    if (name === "AccrueInterest") this.accrue(args, nowAt);
    else if (name === "Supply") {
      this.expectOne(name, assets, shares, this.supplied, this.supplyShares, true);
      [this.supplied, this.supplyShares, owner.supply] = [
        this.supplied + assets,
        this.supplyShares + shares,
        owner.supply + shares,
      ];
    } else if (name === "Withdraw") {
      this.expectOne(name, assets, shares, this.supplied, this.supplyShares, false);
      [this.supplied, this.supplyShares, owner.supply] = [
        this.supplied - assets,
        this.supplyShares - shares,
        owner.supply - shares,
      ];
    } else if (name === "Borrow") {
      this.expectOne(name, assets, shares, this.lent, this.debtShares, false);
      [this.lent, this.debtShares, owner.debt] = [this.lent + assets, this.debtShares + shares, owner.debt + shares];
      owner.held += assets;
    } else if (name === "Repay") {
      this.expectOne(name, assets, shares, this.lent, this.debtShares, true);
      [this.lent, this.debtShares, owner.debt] = [
        this.lent - min(this.lent, assets),
        this.debtShares - shares,
        owner.debt - shares,
      ];
    } else if (name === "SupplyCollateral") owner.collateral += args["collateralShares"]!;
    else if (name === "WithdrawCollateral") owner.collateral -= args["collateralShares"]!;
    else if (name === "PayOut" || name === "TakeBack") owner.held -= assets;
    else if (name === "Collect") {
      owner.collected += assets;
      const part = (owner.supply * (this.supplied - this.lent + 1n)) / (this.supplyShares + VIRTUAL);
      expect(owner.collected, "collected").to.equal(part);
    }
  }

  /**
   * Checks an event's rounding. Money that comes in rounds shares down or assets up; money that goes out the opposite.
   */
  private expectOne(
    name: string,
    assets: bigint,
    shares: bigint,
    total: bigint,
    ofShares: bigint,
    isIn: boolean,
  ): void {
    const [a, s] = [total + 1n, ofShares + VIRTUAL];
    const byAssets = isIn ? (assets * s) / a : up(assets * s, a);
    const byShares = isIn ? up(shares * a, s) : (shares * a) / s;
    expect(shares === byAssets || assets === byShares, `${name} of ${assets} for ${shares}`).to.equal(true);
  }

  /** Checks interest against the first three terms of the exponential series, each rounded down. */
  private accrue(args: Args, nowAt: bigint): void {
    const first = args["ratePerSecondWad"]! * (nowAt - this.accruedAt);
    const second = (first * first) / (2n * WAD);
    const interest = (this.lent * (first + second + (second * first) / (3n * WAD))) / WAD;
    expect(args["interestAssets"], "interest").to.equal(interest);
    this.supplied += interest;
    this.lent += interest;
    this.supplyShares += args["feeShares"]!;
    this.accruedAt = nowAt;
  }
}
