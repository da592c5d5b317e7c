import { expect } from "chai";

import { MARKET_RULES } from "../../../server/model/income/market.ts";
import { SEPARATE_SERIES_RULES, TENTH_FEE_RULES } from "../../../server/older/compute.ts";
import type { Stoppable } from "../../../server/protocol/compute/stop.ts";
import { HOUR_SEC } from "../../../server/protocol/units.ts";

describe("the fee of a stop: today, in 0.4.0 and in 0.3.0", () => {
  const feesOf = (hourCount: bigint, changed: Partial<Stoppable> = {}) =>
    [MARKET_RULES, TENTH_FEE_RULES, SEPARATE_SERIES_RULES].map(({ stopCostOf }) => {
      const hours = { fromAt: HOUR_SEC, untilAt: (1n + hourCount) * HOUR_SEC, gpuCount: 8n, priceAssets: 2n };
      const { refundAssets, feeAssets } = stopCostOf({ ...hours, isAuctioned: false, isFree: false, ...changed }, 0n);
      expect(refundAssets + feeAssets).to.equal(16n * hourCount);
      return feeAssets;
    });

  it("is one spot hour, and was a tenth", () => {
    expect(feesOf(167n)).to.deep.equal([16n, 272n, 272n]);
    expect(feesOf(0n)).to.deep.equal([0n, 0n, 0n]);
  });

  it("is nothing for an extension, was rounded with its rental, and before that by itself", () => {
    expect(feesOf(11n, { earlierCount: 9n })).to.deep.equal([0n, 16n, 32n]);
  });

  it("has always been half of an auction's hours, and nothing if it is waived", () => {
    expect(feesOf(167n, { isAuctioned: true })).to.deep.equal([1_344n, 1_344n, 1_344n]);
    expect(feesOf(167n, { isFree: true })).to.deep.equal([0n, 0n, 0n]);
  });
});
