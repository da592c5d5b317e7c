import { expect } from "chai";
import { toBeHex } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";

// If an operator could void the value after every appraisal, no loan could be made or paid out.

async function stage() {
  const w = await capitalFixture();
  const { time } = w.networkHelpers;
  let salt = 0;
  /** Lets the vacant lot 3 from the next midnight, ends the lease before it begins, and shows its fee of 500 USD unpaid. */
  const spoil = async () => {
    const now = await time.latest();
    const leaseId = await w.openLease(3n, w.mallory, {
      startAt: now - (now % DAY) + DAY,
      periodCount: 1,
      baseRentAssets: 1_000n * UNIT, // the fee must be more than a small rest
      salt: toBeHex(++salt, 32),
      exit: {
        ...NO_CLAUSES.exit,
        minPeriodCount: 0n,
        noticeSec: BigInt(Math.max(0, DAY - (now % DAY) - HOUR / 2)),
        terminationFeeAssets: 500n * UNIT,
      },
      payment: { ...NO_CLAUSES.payment, dueSec: 0n, cureSec: 0n },
    });
    await w.leases.connect(w.mallory).terminate(leaseId);
    await w.leases.connect(w.mallory).declareDefault(leaseId, 0);
  };
  const isVoid = async () => (await w.valuation.facilityValue(w.deal2.facility)).computedAt === 0n;
  return { ...w, time, spoil, isVoid };
}

describe("Finding: defaults of leases that never began voided every appraisal", () => {
  it("void no value", async () => {
    const w = await stage();
    await w.time.increase(60);
    let count = 0;
    for (let i = 0; i < 5; ++i) {
      await w.appraise();
      await w.spoil();
      if (await w.isVoid()) ++count;
    }
    expect(count).to.equal(0);
  });
});
