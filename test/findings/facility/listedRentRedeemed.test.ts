import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { raised } from "../../contracts/capitalRaise.ts";
import { UNIT } from "../../contracts/capitalStage.ts";

// After a fall of the index, a sponsor could call a deal at the hardware's value and keep an unrated lessee's firm rent.

describe("Finding: a redemption took a listed lease's firm rent from the residual class", () => {
  /** A facility with a lot of 1,250,000 with 36 firm months at 55,000, once the index has halved. */
  async function fallen(isListed: boolean) {
    const w = await capitalFixture();
    const terms = {
      periodCount: 36,
      baseRentAssets: 55_000n * UNIT,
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
    await facility.startPerforming();
    return { ...w, facility };
  }

  it("pays for a listed lease without a rating", async () => {
    // The rent is discounted at the rate of the worst bucket.
    expect(await (await fallen(true)).facility.redemptionAssets()).to.be.above(1_150_000n * UNIT);
  });

  it("pays every class its principal, with the capital, however little the lots count for", async () => {
    const { facility, asset } = await fallen(false);
    await asset.mint(facility, 7n * UNIT);
    await facility.sync();
    const seniorAssets = (await facility.owedAssets(0)) + (await facility.owedAssets(1));
    expect(await facility.redemptionAssets()).to.equal(seniorAssets + 199_993n * UNIT);
  });
});
