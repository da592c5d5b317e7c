import { expect } from "chai";
import { MaxUint256, ZeroAddress } from "ethers";

import { A, B, enforcementWorld, LOT_1, LOT_2, openLease, R } from "../enforcementWorld.ts";
import { at, DAY, deployFacilityCode, USD } from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

const PRICE = 1_000_000n * USD;
const DRAWS = [
  { lotId: LOT_1, assets: 600_000n * USD },
  { lotId: LOT_2, assets: 400_000n * USD },
];

/** The sponsor is also operator and lessee, and has nine tenths of each class. A facility of a new version is funded. */
async function movingWorld() {
  const w = await enforcementWorld();
  const { ethers, facilities, facility, sponsor, networkHelpers } = w;
  await w.perform();
  await w.admit(sponsor.address);
  for (const [i, holder] of [w.alice, w.bob, w.carol].entries())
    await w.tokens[i]!.connect(holder).transfer(sponsor, ((await w.tokens[i]!.balanceOf(holder)) * 9n) / 10n);
  await w.deposit(100_000n * USD);
  await w.distributeAt(0);
  const leaseId = await openLease(w, sponsor, { baseRentAssets: 1n });
  const codes = [await deployFacilityCode(ethers), await ethers.deployContract("ClassToken")] as const;
  await facilities.addVersion(...codes);
  const next = await w.funded({ raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") });
  await next.startFunding();
  // The sponsor lets the lots to itself, which makes them worthless while the lease runs.
  const value = { valueAssets: 0n, hardwareAssets: PRICE, computedAt: at("2027-01-31"), maxAgeSec: 20 * DAY };
  await w.appraisal.setValue(facility, value);
  // The worst version that could be added: a facility that makes any call that its author wants.
  const rogue = await ethers.getImpersonatedSigner(await next.getAddress());
  await networkHelpers.setBalance(rogue.address, 10n ** 20n);
  const seize = (assets = PRICE) => facility.connect(rogue).redeem([LOT_1, LOT_2], assets);
  const name = (successor = rogue.address) => facilities.connect(sponsor).nameSuccessor(facility, successor);
  const reach = (date: string) => networkHelpers.time.increaseTo(at(date));
  return { ...w, codes, next, leaseId, rogue, seize, name, reach };
}

describe("a new version of the facilities", () => {
  const fresh = setUpOnce(movingWorld);

  it("is the code of new facilities only, and must be contracts", async () => {
    const { ethers, facilities, facility, next, codes, mallory } = await fresh();
    const cloned = async (clone: string) =>
      ethers.getAddress(ethers.dataSlice(await ethers.provider.getCode(clone), 10, 30));
    expect(await cloned(await next.getAddress())).to.equal(codes[0]);
    expect(await cloned(await next.classToken(A))).to.equal(codes[1]);
    expect([await facilities.versionOf(facility), await facilities.versionOf(next)]).to.deep.equal([0n, 1n]);
    await expect(facilities.addVersion(mallory, codes[1])).to.be.revertedWithCustomError(
      facilities,
      "Facilities_NoCode",
    );
    await expect(facilities.addVersion(codes[0], mallory)).to.be.revertedWithCustomError(
      facilities,
      "Facilities_NoCode",
    );
    await expect(facilities.addVersion(...codes))
      .to.emit(facilities, "VersionAdded")
      .withArgs(2, ...codes);
  });

  it("is not added by a stranger", async () => {
    const { facilities, codes, mallory } = await fresh();
    await expect(facilities.connect(mallory).addVersion(...codes))
      .to.be.revertedWithCustomError(facilities, "AccessManagedUnauthorized")
      .withArgs(mallory.address);
  });

  it("takes no lot, even at the full price, unless the sponsor has named it and not withdrawn that", async () => {
    const { facilities, facility, next, asset, rogue, mallory, seize, name, reach } = await fresh();
    await reach("2027-02-15");
    await asset.connect(rogue).approve(facility, MaxUint256);
    await expect(seize()).to.be.revertedWithCustomError(facilities, "Facilities_NotSuccessor").withArgs(facility, next);
    await expect(facilities.nameSuccessor(facility, next)).to.be.revertedWithCustomError(
      facility,
      "Facility_NotSponsor",
    );
    await expect(facilities.nameSuccessor(mallory, next)).to.be.revertedWithCustomError(facility, "Facility_Foreign");
    await expect(name(mallory.address)).to.be.revertedWithCustomError(facility, "Facility_Foreign");
    await expect(name()).to.emit(facilities, "SuccessorNamed").withArgs(facility, next);
    await name(ZeroAddress);
    await expect(seize()).to.be.revertedWithCustomError(facilities, "Facilities_NotSuccessor");
  });

  describe("if sponsor, operator, lessee, majority holder and author of the version are one person", () => {
    it("the lots cannot leave early, unpaid, for less, or at an old value", async () => {
      const { ethers, facility, asset, rogue, seize, name, reach } = await fresh();
      await name();
      await expect(seize()).to.be.revertedWithCustomError(facility, "Facility_NotCallable");
      await reach("2027-02-15");
      await expect(seize()).to.revert(ethers);
      await asset.connect(rogue).approve(facility, MaxUint256);
      await expect(seize(PRICE - 1n)).to.be.revertedWithCustomError(facility, "Facility_WrongPrice");
      await reach("2027-02-21");
      await expect(seize()).to.be.revertedWithCustomError(facility, "Facility_StaleValue");
    });

    it("the other holders get their whole tenth in cash, out of the old code, without having done anything", async () => {
      const w = await fresh();
      const { facility, next, tokens } = w;
      const holders = [w.alice, w.bob, w.carol];
      for (const i of [A, B]) await tokens[i]!.claimFor(holders[i]!);
      await w.name();
      await w.reach("2027-02-15");
      const owed = [await facility.owedAssets(A), await facility.owedAssets(B), 200_000n * USD];
      const keptAssets = await facility.principalAssets();
      await next.connect(w.sponsor).refinance(facility, DRAWS);
      expect(await w.registry.lienHolder(LOT_1)).to.equal(next);
      expect(await w.leases.payeeOf(w.leaseId)).to.equal(next);
      await facility.close();
      await expect(facility.connect(w.rogue).payClaim(w.sponsor, 1)).to.be.revertedWithCustomError(
        facility,
        "Facility_ClaimNotBacked",
      );
      let sumAssets = 0n;
      for (const i of [A, B, R]) {
        await tokens[i]!.claimFor(w.sponsor);
        const assets = await tokens[i]!.claimableAssets(holders[i]!);
        expect(assets).to.be.above(owed[i]! / 10n);
        await expect(tokens[i]!.claimFor(holders[i]!)).to.changeTokenBalance(w.ethers, w.asset, holders[i], assets);
        sumAssets += assets;
      }
      expect(sumAssets).to.be.closeTo((PRICE + keptAssets) / 10n, 3n);
    });
  });
});
