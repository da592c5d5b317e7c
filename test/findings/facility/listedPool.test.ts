import { expect } from "chai";
import { ZeroAddress } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, LOT_2, RENT, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// Subscribers pay before any lien is taken. So what they have read must be a condition of the sponsor's money: all
// listed lots, each with its bond, and leases that owe nothing.

const OPTION = 700_000n * USD;
const [BOND_1, BOND_2] = [37_500n * USD, 25_000n * USD];

/** A facility in funding that requires bonds, and lists the first lot with Bob's lease and the second without one. */
async function listed() {
  const w = await enforcementWorld();
  const { ethers, asset, registry, sponsor } = w;
  const telemetry = await ethers.deployContract("MockWindows", [3600, 3600]);
  const rates = { unbondingSec: DAY, lotBondBps: 500, oracleBondAssets: 1, proverBountyBps: 1000 };
  const bonds = await ethers.deployContract("Bonds", [
    await w.manager.getAddress(),
    { asset, registry, telemetry, treasury: w.admin, ...rates },
  ]);
  await asset.mint(sponsor, BOND_1 + BOND_2);
  await asset.connect(sponsor).approve(bonds, ethers.MaxUint256);
  await bonds.connect(sponsor).post(await bonds.lotBondId(LOT_1), BOND_1);
  await bonds.connect(sponsor).post(await bonds.lotBondId(LOT_2), BOND_2);
  const exit = { ...NO_CLAUSES.exit, purchaseAssets: OPTION };
  const leaseId = await openLease(w, w.bob, { payee: sponsor.address, exit });
  const listings = [
    { lotId: LOT_1, leaseId },
    { lotId: LOT_2, leaseId: 0n },
  ];
  const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-28") };
  const facility = await w.subscribed(await w.createdWith({ listings, bonds }, dates));
  await facility.startFunding();
  const draw = async (lotId: bigint, assets: bigint) => {
    await registry.connect(sponsor).offerLien(lotId, facility);
    return facility.connect(sponsor).draw(lotId, assets);
  };
  return { ...w, unlisting: w.facility, facility, bonds, leaseId, draw };
}

describe("Finding: a sponsor was paid for less than the subscribers had read", () => {
  let w: Awaited<ReturnType<typeof listed>>;

  const renewed = setUpOnce(listed);
  beforeEach(async () => {
    w = await renewed();
  });

  it("pays the sponsor and performs only once every listed lot is pledged", async () => {
    const own = w.facility.connect(w.sponsor);
    await w.draw(LOT_2, 200_000n * USD);
    await own.draw(LOT_2, 200_000n * USD);
    for (const call of [() => own.withdraw(w.sponsor), () => own.startPerforming()])
      await expect(call()).to.be.revertedWithCustomError(own, "Facility_PoolIncomplete").withArgs(1);
    await w.draw(LOT_1, 1n);
    await expect(own.cancel()).to.be.revertedWithCustomError(own, "Facility_WrongState");
    await expect(own.withdraw(w.sponsor))
      .to.emit(own, "Withdrawn")
      .withArgs(w.sponsor, w.sponsor, 400_000n * USD + 1n);
    await own.startPerforming();
  });

  it("refunds everybody in full if a lot is missing on the first date, and gives lots and rent back", async () => {
    const { facility, leases, sponsor, leaseId } = w;
    await w.draw(LOT_1, 600_000n * USD);
    await expect(facility.declareFailed()).to.be.revertedWithCustomError(facility, "Facility_RaiseNotFailed");
    await settle(w, leaseId, 0n);
    await leases.connect(w.bob).pay(leaseId, 0, RENT);
    await w.networkHelpers.time.increaseTo(at("2027-02-28"));
    await expect(facility.declareFailed())
      .to.emit(facility, "DrawsUndone")
      .withArgs(600_000n * USD);
    expect(await facility.totalDrawnAssets()).to.equal(0n);

    await facility.connect(w.mallory).release(LOT_1);
    expect([await w.registry.lienHolder(LOT_1), await leases.payeeOf(leaseId)]).to.deep.equal([
      ZeroAddress,
      sponsor.address,
    ]);
    await facility.collect();
    expect(await facility.claimableAssets(sponsor)).to.equal(RENT);
    await facility.connect(sponsor).withdraw(sponsor);
    for (const holder of [w.alice, w.bob, w.carol]) await facility.connect(holder).refund(holder);
    expect([await w.asset.balanceOf(facility), await facility.ledgerAssets()]).to.deep.equal([0n, 0n]);
  });

  it("hands a lot that was bought before the raise failed to its lessee", async () => {
    const { facility, leaseId } = w;
    await w.draw(LOT_1, 600_000n * USD);
    await w.networkHelpers.time.increase(DAY);
    await w.leases.connect(w.bob).purchase(leaseId);
    await facility.connect(w.sponsor).cancel();
    await expect(facility.release(LOT_1)).to.be.revertedWithCustomError(facility, "Facility_LotBought");
    await settle(w, leaseId, 0n);
    await facility.completePurchase(LOT_1);
    expect((await w.registry.lot(LOT_1)).operator).to.equal(w.bob.address);
    await facility.collect();
    expect(await facility.claimableAssets(w.sponsor)).to.equal(OPTION);
  });

  it("pays no other facility while a listed lot is missing", async () => {
    const { unlisting: old, registry, sponsor } = w;
    await registry.connect(sponsor).offerLien(LOT_2, old);
    await old.connect(sponsor).draw(LOT_2, 100_000n * USD);
    await old.connect(sponsor).startPerforming();
    await w.runDate(old);
    await w.networkHelpers.time.increaseTo(at("2027-02-15"));
    await w.appraisal.setValue(old, {
      valueAssets: 0n,
      hardwareAssets: 0n,
      computedAt: at("2027-02-15"),
      maxAgeSec: DAY,
    });
    const refinance = () => w.facility.connect(sponsor).refinance(old, [{ lotId: LOT_2, assets: 400_000n * USD }]);
    await expect(refinance()).to.be.revertedWithCustomError(old, "Facility_PoolIncomplete");
    await w.draw(LOT_1, 1n);
    await expect(refinance()).to.emit(old, "Redeemed");
  });

  it("refuses a lot whose bond a sale to oneself has left behind", async () => {
    await w.registry.connect(w.sponsor).passLot(LOT_2, w.sponsor);
    await expect(w.draw(LOT_2, 1n)).to.be.revertedWithCustomError(w.facility, "Facility_NotBonded").withArgs(LOT_2);
  });

  it("refuses a lot whose bond is being withdrawn", async () => {
    const own = w.bonds.connect(w.sponsor);
    await own.startUnbonding(await own.lotBondId(LOT_2), 1n);
    await expect(w.draw(LOT_2, 1n)).to.be.revertedWithCustomError(w.facility, "Facility_NotBonded");
    await own.cancelUnbonding(await own.lotBondId(LOT_2));
    await w.draw(LOT_2, 1n);
  });

  it("refuses a lot whose listed lease owes its operator anything", async () => {
    const { leaseId } = w;
    await settle(w, leaseId, 0n);
    await w.leases.connect(w.bob).pay(leaseId, 0, RENT - 1n);
    await expect(w.draw(LOT_1, 1n))
      .to.be.revertedWithCustomError(w.facility, "Facility_ListedLeaseOwes")
      .withArgs(LOT_1, leaseId, 1);
    await w.leases.connect(w.bob).pay(leaseId, 0, 1n);
    await w.draw(LOT_1, 1n);
  });
});
