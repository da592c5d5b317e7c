import { expect } from "chai";
import { MaxUint256 } from "ethers";
import {
  LOT_1,
  LOT_2,
  RENT,
  enforcementWorld,
  listLease,
  openLease,
  settle,
  type EnforcementWorld,
} from "../enforcementWorld.ts";
import { at, DAY } from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// The leases start on 1 January, so their first invoices are 15 days behind on 16 February.

const BEHIND_AT = at("2027-02-16");

describe("Facility: the sale of a lot whose invoices are behind", () => {
  let w: EnforcementWorld;
  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => (w = await renewed()));

  const offer = async () => {
    await w.enforceNow();
    for (const lotId of [LOT_1, LOT_2]) await w.facility.startAuction(lotId);
  };
  /** Lets both lots by leases 1 and 2, whose rent is in escrow, and offers them. */
  const letAndOffer = async () => {
    await w.perform();
    for (const lotId of [LOT_1, LOT_2])
      await w.leases.connect(w.bob).prepay(await openLease(w, w.bob, { lotId }), 3n * RENT);
    await offer();
  };
  const buyAt = async (timeAt: number, isLet = false, lotId: bigint = LOT_1) => {
    await w.networkHelpers.time.setNextBlockTimestamp(timeAt);
    return w.facility.connect(w.alice).buySeen(lotId, MaxUint256, isLet, await w.facility.offerHash(lotId));
  };

  for (const isLet of [false, true])
    it(`gives the rent to a buyer that ${isLet ? "keeps" : "ends"} the lease until the last second before`, async () => {
      await letAndOffer();
      await buyAt(BEHIND_AT - 1, isLet);
      expect(await w.leases.payeeOf(1)).to.equal(w.alice);
    });

  it("ends the lease, and leaves its rent with the facility", async () => {
    await letAndOffer();
    await expect(buyAt(BEHIND_AT)).to.emit(w.leases, "SubordinateEnded");
    expect((await w.registry.lot(LOT_1)).operator).to.equal(w.alice);
    await settle(w, 1n, 0n);
    expect(await w.leases.collectableAssets(w.facility, w.asset)).to.equal(RENT);
  });

  it("refuses a buyer that wants to keep the lease, until the invoice is made", async () => {
    await letAndOffer();
    await expect(buyAt(BEHIND_AT, true))
      .to.be.revertedWithCustomError(w.facility, "Facility_LotLeased")
      .withArgs(LOT_1, 1);
    await settle(w, 1n, 0n);
    await buyAt(BEHIND_AT + 100, true);
    expect(await w.leases.payeeOf(1)).to.equal(w.alice);
  });

  it("gives the buyer the rent of a listed lease, because the price counts it", async () => {
    w = await listLease(w, w.bob);
    await w.perform();
    await offer();
    await buyAt(BEHIND_AT, true);
    expect(await w.leases.payeeOf(1)).to.equal(w.alice);
  });

  describe("close", () => {
    const sellBoth = async () => {
      await letAndOffer();
      await buyAt(BEHIND_AT);
      await buyAt(BEHIND_AT + 1, false, LOT_2);
    };
    const runDates = async () => {
      while ((await w.facility.nextPaymentAt()) <= (await w.networkHelpers.time.latest()))
        await w.facility.distribute();
    };
    const waits = () =>
      expect(w.facility.close()).to.be.revertedWithCustomError(w.facility, "Facility_RentOutstanding").withArgs(0);

    for (const leaseIds of [
      [1n, 2n],
      [2n, 1n],
    ])
      it(`waits for the last invoice of each such lease, with lease ${leaseIds[0]} first`, async () => {
        await sellBoth();
        for (const leaseId of leaseIds) {
          await waits();
          const { endCount } = (await w.leases.lease(leaseId)).status;
          for (let month = 0n; month < endCount; month++) await settle(w, leaseId, month);
          await runDates();
        }
        await expect(w.facility.close()).to.emit(w.facility, "FacilityClosed");
      });

    it("waits no longer than a year after the last sale", async () => {
      const { time } = w.networkHelpers;
      await sellBoth();
      const waitedAt = BEHIND_AT + 1 + 365 * DAY;
      await time.increaseTo(waitedAt - DAY);
      await runDates();
      await time.setNextBlockTimestamp(waitedAt - 1);
      await waits();
      await time.setNextBlockTimestamp(waitedAt);
      await w.facility.close();
    });
  });
});
