import { expect } from "chai";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

describe("Stated risks: leases that their token blocklists", () => {
  it("stop a facility's dates and its defaults while one unit waits there, until they are taken off the list", async () => {
    const w = await keptWorld(PURCHASE);
    const { facility, leases, asset: token } = w;

    await w.invoice(0);
    await leases.connect(w.lessee).pay(1, 0, 1);
    await token.setBlacklisted(leases, true);
    const stateAfter = async (dayCount: number) => {
      await w.time.increase(dayCount * DAY);
      while (await accepted(facility.distribute()));
      await accepted(facility.declareInterestDefault(0));
      await accepted(facility.declareMaturityDefault(0));
      return [await w.state(), (await facility.paymentCount()) > 0n];
    };
    expect(await stateAfter(420)).to.deep.equal(["Performing", false]);
    await token.setBlacklisted(leases, false);
    expect(await stateAfter(1)).to.deep.equal(["Enforcement", true]);
  });
});
