import { expect } from "chai";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { agentWorld } from "./agentWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

describe("Stated risks: leases that their token blocklists", () => {
  it("stop a facility's dates and its defaults while one unit waits there, if the token refuses a transfer of zero", async () => {
    const w = await keptWorld(PURCHASE);
    const { facility, leases, asset: token } = w;

    await w.invoice(0);
    await leases.connect(w.lessee).pay(1, 0, 1);
    await token.setBlacklisted(leases, true);
    await token.setRefusesZero(true);
    const stateAfter = async (dayCount: number) => {
      await w.time.increase(dayCount * DAY);
      while (await accepted(facility.distribute()));
      await accepted(facility.declareInterestDefault(0));
      await accepted(facility.declareMaturityDefault(0));
      return [await w.state(), (await facility.paymentCount()) > 0n];
    };
    expect(await stateAfter(420)).to.deep.equal(["Performing", false]);
    await token.setRefusesZero(false);
    expect(await stateAfter(1)).to.deep.equal(["Enforcement", true]);
  });

  it("get a deal enforced whose lessee is willing to pay, unless the agent grants a standstill", async () => {
    const w = await agentWorld(PURCHASE);
    await w.asset.setBlacklisted(w.leases, true);
    await w.months(6, () => false);
    await expect(w.pay(0)).to.be.revertedWithCustomError(w.asset, "Coin_Blacklisted");
    const stateAfterTheThaw = async () => {
      await w.months(8, () => false);
      await w.asset.setBlacklisted(w.leases, false);
      for (let month = 0; month < 8; month++) await w.pay(month);
      await w.months(12);
      return await w.state();
    };
    expect(await w.trying(stateAfterTheThaw)).to.equal("Enforcement");
    await w.facility.connect(w.servicer).standstill(150 * DAY);
    expect(await stateAfterTheThaw()).not.to.equal("Enforcement");
  });
});
