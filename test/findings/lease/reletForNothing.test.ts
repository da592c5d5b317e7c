import { expect } from "chai";

import { TEMPLATE, dealWorld } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

describe("Finding: after a default, the operator could let a deal file's lot for nothing", () => {
  it("refuses a giveaway and a year to pay, but takes a tenth of the former rent", async () => {
    const w = await dealWorld(TEMPLATE);
    await w.invoice(0);
    await w.time.increase(30 * DAY);
    await w.leases.declareDefault(1, 0);
    await w.time.increase(3600);
    const startAt = String(Math.ceil((await w.time.latest()) / DAY) * DAY);
    const again = { ...w.termsOf(0, w.facility.target as string), startAt };
    await expect(w.open({ ...again, baseRentAssets: "1" })).to.be.revertedWithCustomError(
      w.facility,
      "Facility_RentTooLow",
    );
    await expect(w.open({ ...again, payment: { ...again.payment, cureSec: 365 * DAY } })).to.be.revertedWithCustomError(
      w.facility,
      "Facility_UnpaidTooLong",
    );
    await w.open({ ...again, baseRentAssets: String(44_851n * w.unit) });
    expect(await w.leases.leaseOf(1)).to.equal(2n);
  });

  it("draws on the listed lease under the strictest rules that the file's check accepts", async () => {
    const lease = { rent: "500,000", freeMonths: 1, sla: [{ availability: "99.5%", credit: "10%" }] };
    const letting = { minRent: "52.49%", maxUnpaidDays: 30, maxMonths: 34 };
    const w = await dealWorld({ ...TEMPLATE, ownership: "loan", lots: [{ ...TEMPLATE.lots[0], lease }], letting });
    expect(await w.state()).to.equal("Performing");
  });
});
