import type { LogDescription } from "ethers";
import type { Order } from "../../server/protocol/order.ts";
import { min } from "./capitalFold.ts";

// Rebuilds a holder's income and the exchange's fills from their events.

type Args = Record<string, bigint> & Record<string, unknown>;

const E15 = 10n ** 15n;
const E12 = 10n ** 12n;

/** Tracks one holder's claimable income from a class's events. */
export class IncomeFold {
  shares = 0n;
  private other = 0n;
  private perShareRay = 0n;
  private readonly holder: string;

  constructor(holder: string) {
    this.holder = holder;
  }

  private earned(shares: bigint): bigint {
    return (shares * this.perShareRay) / E15;
  }

  claimable(): bigint {
    return (this.earned(this.shares) - this.other) / E12;
  }

  read({ name, args: all }: LogDescription): void {
    const args = all as unknown as Args;
    if (name === "Accrued") this.perShareRay = args["interestPerShareRay"]! + args["principalPerShareRay"]!;
    else if (name === "Claimed" && args["holder"] === (this.holder as unknown)) this.other += args["assets"]! * E12;
    else if (name === "Transfer" && args["from"] !== args["to"]) {
      if (args["from"] === (this.holder as unknown)) this.resize(this.shares - args["value"]!);
      if (args["to"] === (this.holder as unknown)) this.resize(this.shares + args["value"]!);
    }
  }

  private resize(shares: bigint): void {
    const unclaimed = this.earned(this.shares) - this.other;
    this.shares = shares;
    this.other = this.earned(shares) - unclaimed;
  }
}

/** The price, accrued interest and fee of a fill. `accrued` is the interest on all shares of the order. */
export function costOf(order: Order, shares: bigint, accrued: bigint, feeBps: bigint) {
  const part = (whole: bigint) => {
    const down = (whole * shares) / order.shares;
    return order.isSell && down * order.shares < whole * shares ? down + 1n : down;
  };
  const price = part(order.assets);
  return { price, accrued: part(min(accrued, order.maxAccruedAssets)), fee: (price * feeBps) / 10_000n };
}
