import { expect } from "chai";
import { raising, shipped } from "../../contracts/deployedCapital.ts";

// The vault can subscribe, and nobody leaves it at par ahead of the draws. All lessees are rated and no price falls, yet
// class E is worth much less than par after the draws.

describe("Findings: par before a draw, in a shipped deal", () => {
  it("leaves who stays in the vault as much as who left", async () => {
    const w = await raising(shipped("equipment-abs"));
    await w.deposit(1_000_000n * w.one);
    await w.vault.subscribe(w.tokens[4]!, 1_000_000n * w.one);
    await w.leave();
    await expect(w.vault.fulfil()).to.be.revertedWithCustomError(w.vault, "Vault_NotDrawn");
    await w.perform();
    expect(await w.worthOf(w.bob)).to.be.closeTo(await w.worthOf(w.carol), 20_000n);
  });
});
