import { expect } from "chai";

import { olderExitParts } from "../../../server/older/valueParts.ts";

describe("the parts of an older exit value", () => {
  const cash = { escrowAssets: 1n, collectionsAssets: 20n, reserveAssets: 300n, trappedAssets: 4_000n };
  const appraisal = { exitAssets: 50_000n, contractedAssets: 600n, invoicedAssets: 1_000n };

  it("have all cash, and what was invoiced since the appraisal up to its contracted rent", () => {
    for (const [invoicedAssets, movedAssets] of [
      [1_070n, 70n],
      [9_000n, 600n],
    ] as const)
      expect(olderExitParts({ ...cash, appraisal, invoicedAssets, exitAssets: 54_321n })).to.deep.equal({
        collectionsExitAssets: 20n,
        trappedExitAssets: 4_000n,
        receivableExitAssets: movedAssets,
        movedAssets,
      });
  });
});
