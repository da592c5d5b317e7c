import { expect } from "chai";
import { ZeroAddress } from "ethers";
import { LOT_1, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

// The price of a redemption pays what the lots are worth to the residual class, and the lots then carry it as debt.

describe("Finding: a refinancing took a lot's surplus from an operator that never agreed", () => {
  it("passes the lot only to the successor that its operator has named", async () => {
    const w = await enforcementWorld();
    const { registry, sponsor, networkHelpers, lessee: operator } = w;
    await registry.connect(sponsor).passLot(LOT_1, operator);
    const funding = async (raiseUntil: string, firstPayment: string) => {
      const dates = { raiseUntilAt: at(raiseUntil), firstPaymentAt: at(firstPayment) };
      const facility = await w.subscribed(await w.createdWith({}, dates));
      await facility.startFunding();
      return facility;
    };
    const old = await funding("2027-01-10", "2027-02-28");
    await registry.connect(operator).offerLien(LOT_1, old);
    await old.connect(sponsor).draw(LOT_1, 100_000n * USD);
    await old.connect(sponsor).startPerforming();
    await networkHelpers.time.increaseTo(at("2027-02-11"));
    const next = await funding("2027-02-20", "2027-03-28");
    const [assets, computedAt] = [600_000n * USD, await networkHelpers.time.latest()];
    await w.appraisal.setValue(old, { valueAssets: assets, hardwareAssets: assets, computedAt, maxAgeSec: DAY });
    const refinance = () => next.connect(sponsor).refinance(old, [{ lotId: LOT_1, assets }]);
    const refused = () =>
      expect(refinance()).to.be.revertedWithCustomError(old, "Facility_NoConsent").withArgs(LOT_1, operator, next);

    await old.connect(sponsor).allowSuccessor(next);
    await old.connect(operator).allowSuccessor(w.facility);
    await refused();
    await old.connect(operator).allowSuccessor(next);
    await old.connect(operator).allowSuccessor(ZeroAddress);
    await refused();
    await expect(old.connect(operator).allowSuccessor(next)).to.emit(old, "SuccessorAllowed").withArgs(operator, next);
    await refinance();
    expect(await registry.lienHolder(LOT_1)).to.equal(await next.getAddress());
  });
});
