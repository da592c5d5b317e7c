import { expect } from "chai";
import { vaultLossBps, type HeldTranche } from "../../web/pages/vault/vaultLoss.ts";

/** Shares of a senior tranche that is owed 10,000 in all. */
const held = (exitAssets: string, defaultLossAssets: string[], isUsable = true) =>
  ({
    holding: { classIndex: 0, shares: "1000", exitAssets, isUsable },
    facility: { state: "Performing", classes: [{ classIndex: 0, kind: "Senior", owedAssets: "10000" }] },
    outcomes: { outcomes: [], defaultLossAssets, asOfAt: "0" },
  }) as unknown as HeldTranche;

describe("a vault's loss in a default", () => {
  it("weighs each tranche by its value, and spares the cash", () => {
    // 30% of 1,000 and 10% of 600 are 360, which is 18% of 2,000.
    expect(vaultLossBps(2000n, [held("1000", ["3000"]), held("600", ["1000"])])).to.equal(1800);
  });

  it("is not known if one tranche lacks its scenario or a valid value, or the vault is empty", () => {
    expect(vaultLossBps(2000n, [held("1000", ["3000"]), held("600", [])])).to.equal(null);
    expect(vaultLossBps(2000n, [held("0", ["3000"], false)])).to.equal(null);
    expect(vaultLossBps(0n, [])).to.equal(null);
  });
});
