import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, RENT, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// The escrow paid the invoice that its caller chose, or the newest. So a lot's buyer was paid before the facility.

describe("Finding: a lot's buyer was paid from escrow and deposit before the facility", () => {
  /** The facility is owed period 0. Bob has bought the lot, and gets the invoices from period 1 on. */
  const sold = async (depositAssets: bigint) => {
    const w = await enforcementWorld();
    const { facility, leases, mallory, bob } = w;
    await w.perform();
    const leaseId = await openLease(w, mallory, { payment: { ...NO_CLAUSES.payment, depositAssets } });
    await settle(w, leaseId, 0n);
    await w.enforceNow();
    await facility.startAuction(LOT_1);
    await facility.connect(bob).buySeen(LOT_1, 10n ** 20n, true, await facility.offerHash(LOT_1));
    const owed = () => Promise.all([leases.owedAssets(LOT_1, facility), leases.owedAssets(LOT_1, bob)]);
    return { ...w, leaseId, owed };
  };

  it("gives the deposit to the facility, although the buyer shows its own invoice", async () => {
    const w = await sold(RENT);
    await settle(w, w.leaseId, 1n);
    await w.networkHelpers.time.increase(100 * DAY);
    await w.leases.connect(w.bob).declareDefault(w.leaseId, 1n);
    expect((await w.owed())[0]).to.equal(0n);
    expect((await w.leases.receivable(w.leaseId, 1n)).assets).to.equal(RENT);
  });

  it("pays the facility first when the buyer asks the escrow for its own invoice", async () => {
    const w = await sold(0n);
    await settle(w, w.leaseId, 1n);
    await w.leases.connect(w.mallory).prepay(w.leaseId, RENT + 1n);
    await w.leases.connect(w.bob).payFromEscrow(w.leaseId, 1n);
    expect(await w.owed()).to.deep.equal([0n, RENT - 1n]);
  });

  it("pays the facility first when the buyer's period is invoiced", async () => {
    const w = await sold(0n);
    await w.leases.connect(w.mallory).prepay(w.leaseId, RENT + 1n);
    await settle(w, w.leaseId, 1n);
    expect(await w.owed()).to.deep.equal([0n, RENT - 1n]);
  });
});
