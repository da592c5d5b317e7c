import { expect } from "chai";
import { id } from "ethers";
import { deployValuation, POINTS_BPS } from "../../contracts/capitalValues.ts";
import { LOT_1, LOT_2, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { at, DAY } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// Escrow leaves only against what the subscribers were promised. A sponsor could once pick any lot after the raise and
// get the advance on what it had cost, however old it was, and the reserve was filled only from what the sponsor left.

describe("Finding: a draw asked for neither the lot's worth nor the reserve", () => {
  it("advances no more on an old lot than it is worth", async () => {
    const w = await enforcementWorld();
    const { ethers, registry, meters, leases, sponsor, unit } = w;
    const index = await ethers.deployContract("MockIndex");
    const authority = await w.manager.getAddress();
    const valuation = await deployValuation(ethers, { authority, registry, telemetry: meters, leases, index });
    await valuation.setCurve(id(MODEL), await w.networkHelpers.time.latest(), 400 * DAY, 0, POINTS_BPS);
    const facility = await w.funded({ appraisal: await valuation.getAddress(), raiseUntilAt: at("2027-01-10") });
    await facility.startFunding();
    const lotId = 3n;
    await registry.connect(sponsor).registerLot(1, id(MODEL), 8, 1_250_000n * unit, at("2022-12-01"), id("old boards"));
    await registry.attest(lotId, 4, 2n ** 40n, id("report"));
    const [, worthAssets] = await valuation.lotAssets(lotId);
    expect(worthAssets).to.equal(500_000n * unit);

    await registry.connect(sponsor).offerLien(lotId, facility);
    await facility
      .connect(sponsor)
      .draw(lotId, 1_000_000n * unit)
      .catch(() => undefined); // it may be refused
    expect(await facility.drawnAssets(lotId)).to.be.at.most(worthAssets);
  });

  it("starts to perform with the initial reserve that was agreed", async () => {
    const w = await enforcementWorld();
    const { registry, sponsor, unit } = w;
    const steps = w.dealSettings.performingSteps;
    const facility = await w.funded({
      raiseUntilAt: at("2027-01-10"),
      reserveTargetAssets: 50_000n * unit,
      initialReserveAssets: 50_000n * unit,
      performingSteps: [...steps.slice(0, 3), { kind: 2, subjectIndex: 0 }, ...steps.slice(3)],
    });
    await facility.startFunding();
    for (const lotId of [LOT_1, LOT_2]) await registry.connect(sponsor).offerLien(lotId, facility);
    await facility.connect(sponsor).draw(LOT_1, 600_000n * unit);
    await facility
      .connect(sponsor)
      .draw(LOT_2, 400_000n * unit)
      .catch(() => undefined); // it may be refused
    await facility.connect(sponsor).startPerforming();
    expect(await facility.reserveAssets()).to.equal(50_000n * unit);
  });
});
