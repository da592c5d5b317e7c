import { expect } from "chai";
import { id } from "ethers";
import { countryBytes } from "../../../server/protocol/leaseTerms.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

describe("Stated risks: what nobody can change in a running deal", () => {
  it("keeps a pledged lot with its operator, even if that operator agrees to leave", async () => {
    const w = await keptWorld(PURCHASE);
    await expect(w.own.passLot(1, w.carol)).to.be.revertedWithCustomError(w.registry, "Registry_NotLienHolder");
  });

  it("lets a late lessee end its own lease by a default, which a later payment does not undo", async () => {
    const w = await keptWorld(PURCHASE);
    await w.invoice(0);
    await w.time.increase(31 * DAY);
    await w.leases.connect(w.lessee).declareDefault(1, 0);
    await w.pay(0);
    const { isInDefault, endCount } = (await w.leases.lease(1)).status;
    expect([isInDefault, endCount]).to.deep.equal([true, 3n]);
  });
});

describe("Stated risks: a breach that the operator stages and cures in turn", () => {
  it("keeps a purchase's equity without income for a year, while all rent is paid", async () => {
    const paidAfterAYear = async (isStaged: boolean) => {
      const w = await keptWorld(PURCHASE);
      await w.own.registerSite(countryBytes("CA"), id("abroad"));
      for (let month = 0; month < 12; month++) {
        // The lot comes home for a moment each month, so the cure period never ends.
        for (const siteId of isStaged ? [2, 3] : []) {
          await accepted(w.own.moveLot(1, siteId));
          await accepted(w.facility.declareCountry(1));
        }
        await w.punctual(month, month + 1);
      }
      return [await w.state(), await w.paidTo(1)];
    };
    expect(await paidAfterAYear(false)).to.deep.equal(["Performing", 1_708_651]);
    expect(await paidAfterAYear(true)).to.deep.equal(["CashTrap", 0]);
  });
});
