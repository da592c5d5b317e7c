import { expect } from "chai";
import { A, B, LOT_1, R, enforcementWorld } from "../../contracts/enforcementWorld.ts";

// Undrawn money goes back by parts that are rounded down. No class may be left with more than it raised.

describe("Finding: a draw of one unit locked the whole raise", () => {
  it("lets anyone end the funding after the first payment date", async () => {
    const w = await enforcementWorld();
    const { facility, registry, sponsor, networkHelpers } = w;
    await registry.connect(sponsor).offerLien(LOT_1, facility);
    await facility.connect(sponsor).draw(LOT_1, 1n);
    await networkHelpers.time.increaseTo((await facility.paymentAt(0)) + 1n);
    await facility.startPerforming();
    expect(await facility.escrowAssets()).to.equal(0n);
    expect(await Promise.all([A, B, R].map((index) => facility.outstandingAssets(index)))).to.deep.equal([1n, 0n, 0n]);
  });
});
