import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, UNIT } from "../../contracts/capitalStage.ts";

// The allocator's key, which waits for no delay, must not cost the vault more than its daily loss. Only sales once
// counted in that limit. The entry value ignores evidence, so the vault paid par for a class whose auditor had withdrawn
// its word that the hardware exists.

describe("Findings: a purchase of the vault at the entry value", () => {
  it("M31: loses no more than the limit of a day", async () => {
    const w = await capitalFixture();
    const { vault, registry, valuation, deal2, alice, carol } = w;
    await vault.connect(carol).deposit(100_000n * UNIT, carol);
    await registry.revokeAttestation(3, 1);
    await w.appraise();
    await w.refresh(24); // the hold
    expect((await valuation.classValue(deal2.facility, A)).exitAssets).to.equal(0n);

    const before = await vault.totalAssets();
    await w.buy(alice, deal2.tokens[A]!, 200_000n * UNIT, 200_000n * UNIT).catch(() => undefined);
    const most = (before * (await vault.maxDailyLossBps())) / 10_000n;
    expect(before - (await vault.totalAssets()), `lost of ${before}`).to.be.at.most(most);
  });
});
