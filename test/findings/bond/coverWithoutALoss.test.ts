import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { A, AUCTION, B, LOT_1, R, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// An operator can make a duplicate at will. Whatever a cover pays beyond the seniors' real loss goes to the residual
// class, which the operator may hold.

describe("Finding: a cover paid a lot's cost to a facility that was owed nothing", () => {
  const insured = async () => {
    const w = await enforcementWorld();
    const { facility, registry, sponsor, mallory: insurer, unit, ethers } = w;
    const telemetry = await ethers.deployContract("Telemetry", [await w.manager.getAddress(), registry, 1, 3600, 3600]);
    const bonds = await ethers.deployContract("Bonds", [
      await w.manager.getAddress(),
      {
        asset: w.asset,
        registry,
        telemetry,
        treasury: w.admin,
        unbondingSec: 86_400,
        lotBondBps: 500,
        oracleBondAssets: 1,
        proverBountyBps: 1000,
      },
    ]);
    const boardsOf = (name: string) =>
      Array.from({ length: 8 }, (_, i) => ({
        anchor: identityAnchor(`${name}-00000${i}`),
        nodeKeyHash: id("key") as Hex,
      }));
    const others = boardsOf("S");
    await registry.connect(sponsor).registerLot(1, id(MODEL), 8, 1, 1, identityRootOf(others)); // any attested lot
    await registry.attest(3, 2, 2n ** 40n, id("inventory"));
    const [own, LOT] = [boardsOf("T"), 4n];
    await registry.connect(sponsor).registerLot(1, id(MODEL), 8, 500_000n * unit, 1, identityRootOf(own));
    await registry.attest(LOT, 2, 2n ** 40n, id("inventory"));
    for (const [lotId, assets] of [
      [LOT_1, 600_000n],
      [LOT, 400_000n],
    ] as const) {
      await registry.connect(sponsor).offerLien(lotId, facility);
      await facility.connect(sponsor).draw(lotId, assets * unit);
    }
    await facility.startPerforming();
    await w.asset.connect(insurer).approve(bonds, ethers.MaxUint256);
    await bonds.connect(insurer).giveCover(LOT, 500_000n * unit, 2n ** 33n);
    await openLease(w, sponsor.connect(ethers.provider), { lotId: LOT, periodCount: 36, baseRentAssets: 1n }); // blocks `release`
    /** Doubles a board, proves it, and returns what the cover sets aside. */
    const coverPaid = async () => {
      const doubled = [others[0]!, ...own.slice(1)];
      await registry.connect(sponsor).swapDevices(LOT, identityRootOf(doubled));
      await bonds
        .connect(sponsor)
        .proveCopy([identifiedLeaf(3n, others, 0)], [identifiedLeaf(LOT, own, 0), identifiedLeaf(LOT, doubled, 0)]);
      const { lossId } = (await bonds.queryFilter(bonds.filters.LossUnmet())).at(-1)!.args;
      await bonds.meetLoss(lossId, 1);
      expect((await bonds.losses(lossId)).assets).to.equal(0n);
      return 500_000n * unit - (await bonds.coverAt(LOT, 0)).assets;
    };
    const lossId = async () => (await bonds.queryFilter(bonds.filters.LossPending())).at(-1)!.args.lossId;
    return { ...w, bonds, insurer, coverPaid, lossId, LOT };
  };

  it("keeps the insurer's money", async () => {
    const w = await insured();
    const { facility, unit } = w;
    await w.deposit(1_100_000n * unit); // stands for a year of rent
    for (let i = 0; i < 12; ++i) {
      await w.networkHelpers.time.increaseTo((await facility.paymentAt(i)) + 16n * 86_400n);
      await facility.distribute();
    }
    for (const i of [A, B, R]) expect(await facility.outstandingAssets(i)).to.equal(0n);
    await facility.release(LOT_1);
    expect(await w.coverPaid()).to.equal(0n);
  });

  it("pays what the classes are owed beyond the principal account and money that is not booked yet", async () => {
    const w = await insured();
    const { facility, unit } = w;
    await w.deposit(600_000n * unit);
    await w.asset.mint(facility, 300_000n * unit);
    const paidAssets = await w.coverPaid();
    const owedAssets =
      (await facility.owedAssets(A)) + (await facility.owedAssets(B)) + (await facility.outstandingAssets(R));
    expect(paidAssets).to.equal(owedAssets - 900_000n * unit);
  });

  it("gives the insurer all back if the seniors are repaid after the duplicate", async () => {
    const w = await insured();
    const { facility, bonds, insurer, unit } = w;
    expect(await w.coverPaid()).to.equal(500_000n * unit);
    const lossId = await w.lossId();
    expect(await bonds.claimableAssets(facility)).to.equal(0n);
    await expect(bonds.settleLoss(lossId, 1)).to.be.revertedWithCustomError(bonds, "Bonds_LossOpen");
    await w.deposit(1_000_000n * unit); // stands for a year of rent
    for (let i = 0; i < 12; ++i) {
      await w.networkHelpers.time.increaseTo((await facility.paymentAt(i)) + 16n * 86_400n);
      await facility.distribute();
    }
    await bonds.settleLoss(lossId, 1);
    expect(await bonds.claimableAssets(facility)).to.equal(0n);
    await expect(bonds.claim(insurer)).to.changeTokenBalance(w.ethers, w.asset, insurer, 500_000n * unit);
    await expect(bonds.settleLoss(lossId, 1)).to.be.revertedWithCustomError(bonds, "Bonds_NoLoss");
    expect(await bonds.ledgerAssets()).to.equal(0n);
  });

  it("pays the seniors what they lack at the close, and the residual class nothing", async () => {
    const w = await insured();
    const { facility, bonds, insurer, alice: buyer, unit } = w;
    await w.coverPaid();
    const lossId = await w.lossId();
    await w.enforceNow();
    await w.setBook(LOT_1, 300_000n);
    await w.setBook(w.LOT, 200_000n);
    for (const lotId of [LOT_1, w.LOT]) await facility.startAuction(lotId);
    await w.networkHelpers.time.increase(AUCTION.durationSec);
    await w.asset.mint(buyer, 1_000_000n * unit);
    await w.asset.connect(buyer).approve(facility, 1_000_000n * unit);
    for (const lotId of [LOT_1, w.LOT]) await facility.connect(buyer).buy(lotId, 1_000_000n * unit);
    await expect(bonds.settleLoss(lossId, 9)).to.be.revertedWithCustomError(bonds, "Bonds_LossOpen");
    // The lease's invoices were behind, so the close waits a year for them.
    await w.networkHelpers.time.increase(365 * 86_400);
    while ((await facility.nextPaymentAt()) <= (await w.networkHelpers.time.latest())) await facility.distribute();
    await facility.close();
    const lostAssets = await facility.seniorLossAssets();
    expect(lostAssets).to.be.within(300_000n * unit, 500_000n * unit);
    await bonds.settleLoss(lossId, 9);
    expect(await bonds.claimableAssets(insurer)).to.equal(500_000n * unit - lostAssets);
    await bonds.claim(facility);
    expect(await facility.seniorLossAssets()).to.equal(0n);
    const paid = await w.incomes(facility.sync());
    expect(paid.map(([income]) => income > 0n)).to.deep.equal([true, true, false]);
  });
});
