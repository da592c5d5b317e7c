import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { attestNow } from "../../contracts/seen.ts";

const boardsOf = (name: string) =>
  Array.from({ length: 8 }, (_, i) => ({ anchor: identityAnchor(`${name}-00000${i}`), nodeKeyHash: id("key") as Hex }));
const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-28") };
const [LOT, COST, FAR] = [4n, 500_000n * USD, 2n ** 40n];
const [S, T] = [boardsOf("S"), boardsOf("T")];

/** Lot 3 (boards S) is pledged to alice. LOT is attested with `boards`, and bonded for a new facility. */
async function staged(boards: typeof S) {
  const w = await enforcementWorld();
  const { registry, sponsor, mallory, ethers, asset } = w;
  const telemetry = await ethers.deployContract("MockWindows", [3600, 3600]);
  const rates = { unbondingSec: DAY, lotBondBps: 500, oracleBondAssets: 1, proverBountyBps: 1000 };
  const bonds = await ethers.deployContract("Bonds", [
    await w.manager.getAddress(),
    { asset, registry, telemetry, treasury: w.admin, ...rates },
  ]);
  const own = registry.connect(sponsor);
  await own.registerLot(1, id(MODEL), 8, COST, 1, identityRootOf(S));
  await registry.attest(3, 2, FAR, id("inventory"));
  await own.offerLien(3, w.alice);
  await registry.connect(w.alice).takeLien(3);
  await own.registerLot(1, id(MODEL), 8, COST, 1, identityRootOf(boards));
  await registry.attest(LOT, 3, FAR, id("inventory"));
  await asset.mint(sponsor, 25_000n * USD);
  for (const a of [sponsor, mallory]) await asset.connect(a).approve(bonds, ethers.MaxUint256);
  const lend = async () => {
    await bonds.connect(sponsor).post(await bonds.lotBondId(LOT), 25_000n * USD);
    const facility = await w.subscribed(await w.createdWith({ listings: [{ lotId: LOT, leaseId: 0n }], bonds }, dates));
    await facility.startFunding();
    await own.offerLien(LOT, facility);
    await facility.connect(sponsor).draw(LOT, 400_000n * USD);
    await facility.connect(sponsor).startPerforming();
    return facility;
  };
  return { ...w, own, bonds, lend };
}

describe("Finding: a proof from before an unfreeze took the bond that a later facility checked", () => {
  it("counts no bond for a draw until the old duplicate is slashed", async () => {
    const w = await staged(T);
    await w.own.offerLien(LOT, w.bob); // the operator's friend
    await w.registry.connect(w.bob).takeLien(LOT);
    const doubled = [S[0]!, ...T.slice(1)];
    await w.own.swapDevices(LOT, identityRootOf(doubled));
    await w.registry.proveCopy(
      [identifiedLeaf(3n, S, 0)],
      [identifiedLeaf(LOT, T, 0), identifiedLeaf(LOT, doubled, 0)],
      w.bob,
    );
    await w.registry.connect(w.bob).releaseLien(LOT);
    await w.own.swapDevices(LOT, identityRootOf(T));
    await w.registry.unfreeze(LOT);
    await attestNow(w.registry, LOT, 3, FAR, id("clean"));
    await expect(w.lend()).to.be.revertedWithCustomError(w.facility, "Facility_NotBonded");
    await w.bonds.slashDuplicate(LOT);
    await w.bonds.connect(w.mallory).post(await w.bonds.lotBondId(LOT), 25_000n * USD);
    expect(await w.bonds.isBonded(LOT)).to.equal(true);
  });
});
