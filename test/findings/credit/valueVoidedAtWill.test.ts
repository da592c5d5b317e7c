import { expect } from "chai";
import { MaxUint256, id, toBeHex } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";

// A step lowers the asked price while the value is usable. If an operator could void the value after every appraisal,
// no bidder would get in, and the borrower would buy its shares back for nothing.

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

async function play() {
  const w = await stage();
  const { markets, alice, bob, time } = w;
  const { params, id: marketId } = w.places[2]!;
  await markets.connect(alice).supplyCollateral(params, 200_000n * UNIT, alice, "0x");
  await markets.connect(alice).borrow(params, 155_000n * UNIT, 0, alice, alice);
  await w.registry.connect(w.sponsor).swapDevices(3, id("other boards"));
  await time.increase(15 * DAY + 60);
  await w.fixYesterday(200);
  for (let hour = 0; hour <= 24; ++hour) {
    // The borrower's own batch: appraise, step, and void again or take the shares.
    await w.appraise();
    await markets.connect(alice).flag(params, alice);
    if (hour === 24) {
      await markets.connect(alice).bid(params, alice, 200_000n * UNIT, 0, 0, MaxUint256);
      break;
    }
    await w.spoil();
    // Bob would pay 0.90 a share. He appraises, and bids in his next transaction; three tries an hour.
    let isSold = false;
    for (let i = 0; i < 3 && hour >= 3 && !isSold; ++i) {
      await w.appraise();
      await w.spoil();
      isSold = await markets
        .connect(bob)
        .bid(params, alice, 200_000n * UNIT, 0, 9n * 10n ** 35n, MaxUint256)
        .then(
          () => true,
          () => false,
        );
    }
    if (isSold) break;
    await time.increase(HOUR);
  }
  const supplied = (await markets.market(marketId)).totalSupplyAssets;
  expect(supplied).to.be.at.least(1_000_000n * UNIT);
}

describe("Finding: defaults of leases that never began kept every bidder out", () => {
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

  it("do not let a price fall to nothing while a bidder is kept out", play);
});
