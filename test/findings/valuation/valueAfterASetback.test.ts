import { expect } from "chai";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { COMMISSIONED_AT, DAY, FUNDED_AT, HOUR, UNIT } from "../../contracts/capitalStage.ts";

// No value may be usable after a fact that it rests on has changed against it. Between a revocation and the next
// appraisal, worthless shares were once borrowed on at par.

/** Whether each of the two facilities has a value that is not void. */
const standing = (w: CapitalFixture) =>
  Promise.all(w.deals.map(async ({ facility }) => (await w.valuation.facilityValue(facility)).computedAt > 0n));

describe("Findings: a value after a setback of one of its lots", () => {
  it("carries no loan between a revocation and the next appraisal", async () => {
    const w = await capitalFixture();
    const { markets, alice } = w;
    const { params } = w.places.at(-1)!;
    await markets.connect(alice).supplyCollateral(params, 100_000n * UNIT, alice, "0x");
    await w.networkHelpers.time.increase(HOUR);
    await w.registry.revokeAttestation(3, 1);
    expect(await standing(w)).to.deep.equal([true, false]);
    await expect(markets.connect(alice).borrow(params, UNIT, 0, alice, alice)).to.be.revertedWithCustomError(
      w.valuation,
      "Valuation_Stale",
    );
    await w.appraise();
    expect(await standing(w)).to.deep.equal([true, true]);
  });

  it("is void after an observation that lowers a working share, and after no other", async () => {
    const w = await capitalFixture();
    const dayAt = FUNDED_AT + 7 * DAY;
    await w.networkHelpers.time.increaseTo(dayAt + DAY);
    await w.fixYesterday(200);
    await w.appraise();
    /** Observes a lot that has worked until a time. */
    const observe = async (lotId: number, untilAt: number) => {
      await w.meters.setFirstEpoch(lotId, COMMISSIONED_AT / HOUR);
      for (const at of [dayAt - 28 * DAY, dayAt])
        await w.meters.setAvailable(lotId, at / HOUR - 1, 8 * (Math.min(at, untilAt) - COMMISSIONED_AT));
      await w.valuation.connect(w.mallory).observe(lotId, dayAt);
      return standing(w);
    };
    expect(await observe(1, dayAt)).to.deep.equal([true, true]);
    expect(await observe(2, FUNDED_AT)).to.deep.equal([false, true]);
    await w.appraise();
    expect(await standing(w)).to.deep.equal([true, true]);
  });
});
