import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";

// Each frame of a call hands back a 64th of its gas. So a facility that ran out of gas deep inside a dear question
// looked like a contract without the function, and the purchase went on with the gas that came back.

describe("Finding: too little gas silenced a facility's release price", () => {
  it("refuses a purchase if the facility fails without a reason", async () => {
    const w = await enforcementWorld();
    await w.perform();
    const leaseId = await openLease(w, w.mallory, { exit: { ...NO_CLAUSES.exit, purchaseAssets: 1n } });
    await w.networkHelpers.time.increase(2 * 86_400);
    await w.networkHelpers.setCode(await w.facility.getAddress(), "0x5f5ffd"); // reverts at once, with no data
    await expect(w.leases.connect(w.mallory).purchase(leaseId))
      .to.be.revertedWithCustomError(w.leases, "Lease_NoAnswer")
      .withArgs(w.facility);
  });
});
