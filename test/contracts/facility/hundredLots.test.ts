import { expect } from "chai";
import { A } from "../enforcementWorld.ts";
import { at, USD } from "../facilityWorld.ts";
import { createListed, letLots, listedLoan, withSuccessor } from "../letLotsWorld.ts";

// Ethereum allows a transaction 2^24 gas (EIP-7825), and so does the chain of these tests: a verb that needs more
// reverts.

describe("Facility: the gas of one transaction", () => {
  it("is enough to list, pay, pay off, unwind and sell with a hundred let lots and sixty dates", async () => {
    const w = await letLots(100n);
    const facility = await listedLoan(w);
    const pledged = await w.networkHelpers.takeSnapshot();
    for (const leave of [() => facility.connect(w.sponsor).payOff(5_000_000n * USD), () => facility.unwind()]) {
      await leave();
      expect(await facility.lotCount()).to.equal(0n);
      await pledged.restore();
    }

    await facility.declareInterestDefault(A);
    await facility.startAuction(102n);
    await expect(facility.connect(w.alice).buy(102n, 5_000_000n * USD)).to.emit(facility, "LotSold");

    const listings = Array.from({ length: 101 }, (_, i) => ({ lotId: i + 1, leaseId: 0 }));
    await expect(w.createdWith({ listings }, { raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") }))
      .to.be.revertedWithCustomError(w.facilities, "Facilities_BadListing")
      .withArgs(100, 101, 0);
  });

  it("is enough to list 94 let lots in a purchase, with sixty dates and sixty call prices", async () => {
    const w = await letLots(94n, []);
    await expect(createListed(w, "purchase")).to.emit(w.facilities, "OwnershipSet");
  });

  for (const [lotCount, isBonded] of [
    [50n, false],
    [45n, true],
  ] as const)
    it(`is enough to refinance ${lotCount} let lots that are not listed, under rules for lettings${isBonded ? " and with bonds" : ""}`, async () => {
      const w = await letLots(lotCount);
      const { facility, next } = await withSuccessor(w, isBonded ? { bonds: w.bonds } : {});
      await next.connect(w.sponsor).refinance(facility, w.draws);
      expect(await next.lotCount()).to.equal(lotCount);
    });
});
