import { expect } from "chai";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY } from "../../contracts/capitalStage.ts";

// A redemption pays the residual class the hardware's appraised value less its evidence haircut. The sponsor, who is
// also the operator, could once raise that haircut by declaring that its lots had moved to the site where they already
// were.

describe("Finding: a sponsor lowered the price at which it redeemed its own facility", () => {
  it("appraises hardware for a redemption no lower because its operator gave evidence up", async () => {
    const w = await capitalFixture();
    const { deal1, networkHelpers, registry, sponsor, valuation } = w;
    // The haircuts of a real deployment.
    await valuation.setHaircuts([10_000, 5_000, 2_000, 1_000, 500], [500, 2_000, 5_000, 8_000, 10_000]);
    await w.reprice(200);
    const hardware = async () => (await valuation.getFunction("valueOf")(deal1.facility))[1];
    const before = await hardware();
    for (const lotId of [1, 2]) await registry.connect(sponsor).moveLot(lotId, 1);
    await networkHelpers.time.increase(DAY);
    await w.reprice(200);
    // Two days' wear, and no more.
    expect(await hardware()).to.be.above((before * 99n) / 100n);
  });
});
