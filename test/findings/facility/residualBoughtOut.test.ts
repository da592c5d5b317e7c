import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { at } from "../../contracts/facilityWorld.ts";
import { LOT_1, LOT_2, R, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";

// A pledged lot also secures the residual class until that class is repaid. No purchase option may take it for less
// than its share of what all classes are owed. The least price once counted only the seniors.

describe("Finding: a sponsor's accomplice bought the lots without the residual class being paid", () => {
  const optionAt = (purchaseAssets: bigint) => ({ exit: { ...NO_CLAUSES.exit, purchaseAssets } });

  it("does not give lots up for the seniors' debt on the day after a million was drawn on them", async () => {
    const w = await enforcementWorld();
    const { leases, mallory, unit } = w;
    await w.perform(); // the sponsor has a million, 200,000 of it the residual class's
    const leaseIds = [
      await openLease(w, mallory, { lotId: LOT_1, ...optionAt(481_000n * unit) }),
      await openLease(w, mallory, { lotId: LOT_2, ...optionAt(321_000n * unit) }),
    ];
    await w.networkHelpers.time.increase(86_400);
    for (const leaseId of leaseIds)
      await expect(leases.connect(mallory).purchase(leaseId)).to.be.revertedWithCustomError(
        leases,
        "Lease_PriceTooLow",
      );
  });

  it("does not give a lot up for a unit once the seniors are whole", async () => {
    const w = await enforcementWorld();
    const { unit, sponsor, registry, leases, networkHelpers, mallory } = w;
    const classes = w.dealSettings.classes.map(({ terms, ...names }) => ({
      ...names,
      terms: terms.kind === 0 ? { ...terms, termMonthCount: 1 } : terms,
    }));
    const facility = await w.funded({ classes, raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-01-31") });
    await facility.startFunding();
    for (const [lotId, assets] of [
      [LOT_1, 600_000n],
      [LOT_2, 400_000n],
    ] as const) {
      await registry.connect(sponsor).offerLien(lotId, facility);
      await facility.connect(sponsor).draw(lotId, assets * unit);
    }
    await facility.connect(sponsor).startPerforming();
    await w.asset.mint(facility, 820_000n * unit);
    await facility.sync();
    await networkHelpers.time.increaseTo(at("2027-01-31"));
    await facility.distribute();
    expect((await facility.owedAssets(0)) + (await facility.owedAssets(1))).to.equal(0n);
    expect(await facility.outstandingAssets(R)).to.be.greaterThan(180_000n * unit);

    const leaseId = await openLease(w, mallory, { payee: await facility.getAddress(), ...optionAt(1n) });
    await networkHelpers.time.increase(86_400);
    // The lot cost 750,000.
    await expect(leases.connect(mallory).purchase(leaseId)).to.be.revertedWithCustomError(leases, "Lease_PriceTooLow");
  });
});
