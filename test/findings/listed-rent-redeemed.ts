import { expect } from "chai";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import { capitalFixture } from "../contracts/capital-fixture.ts";
import { raised } from "../contracts/capital-raise.ts";
import { UNIT } from "../contracts/capital-stage.ts";

// After a fall of the index, a sponsor could call a deal at the hardware's value and keep an unrated lessee's firm rent.

describe("Finding: a redemption took a listed lease's firm rent from the residual class", () => {
  /** What a redemption pays for a lot of 1,250,000 with 36 firm months at 45,000, once the index has halved. */
  async function lotPrice(isListed: boolean) {
    const w = await capitalFixture();
    const terms = {
      periodCount: 36,
      baseRentAssets: 45_000n * UNIT,
      exit: { ...NO_CLAUSES.exit, minPeriodCount: 36n },
    };
    const { facility, draw } = await raised(w, [1_250_000n], async () => {
      const leaseId = await w.openLease(4n, w.servicer, terms);
      return isListed ? leaseId : 0n;
    });
    await facility.startFunding();
    await draw(4, 1_000_000n);
    for (const cents of [172, 148, 128, 110, 100]) await w.reprice(cents);
    await w.valuation.appraise(facility, [4]);
    return (await w.valuation.getFunction("valueOf")(facility)).hardwareAssets;
  }

  it("pays for a listed lease without a rating, and for no other", async () => {
    // The rent is discounted at the rate of the worst bucket.
    expect(await lotPrice(true)).to.be.above(950_000n * UNIT);
    expect(await lotPrice(false)).to.be.below(625_000n * UNIT);
  });
});
