import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { LOT_1, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { attestNow } from "../../contracts/seen.ts";

const boardsOf = (name: string) =>
  Array.from({ length: 8 }, (_, i) => ({ anchor: identityAnchor(`${name}-00000${i}`), nodeKeyHash: id("key") as Hex }));
const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-28") };
const [LOT, COST] = [4n, 500_000n * USD];

/** A facility in funding that lists LOT_1 and LOT, and requires bonds in another token than its own. */
async function bonded() {
  const w = await enforcementWorld();
  const { registry, sponsor, ethers } = w;
  const asset = await ethers.deployContract("MockCoin", [6]); // the bonds' token, not the facility's
  const telemetry = await ethers.deployContract("MockWindows", [3600, 3600]);
  const rates = { unbondingSec: DAY, lotBondBps: 500, oracleBondAssets: 1, proverBountyBps: 1000 };
  const bonds = await ethers.deployContract("Bonds", [
    await w.manager.getAddress(),
    { asset, registry, telemetry, treasury: w.admin, ...rates },
  ]);
  const [others, own] = [boardsOf("S"), boardsOf("T")];
  await registry.connect(sponsor).registerLot(1, id(MODEL), 8, 1, 1, identityRootOf(others)); // anybody's attested lot
  await registry.attest(3, 2, 2n ** 40n, id("inventory"));
  await registry.connect(sponsor).registerLot(1, id(MODEL), 8, COST, 1, identityRootOf(own));
  await registry.attest(LOT, 2, 2n ** 40n, id("inventory"));
  await asset.mint(sponsor, 62_500n * USD);
  await asset.connect(sponsor).approve(bonds, ethers.MaxUint256);
  await bonds.connect(sponsor).post(await bonds.lotBondId(LOT_1), 37_500n * USD);
  await bonds.connect(sponsor).post(await bonds.lotBondId(LOT), 25_000n * USD);
  const listings = [LOT_1, LOT].map((lotId) => ({ lotId, leaseId: 0n }));
  const facility = await w.subscribed(await w.createdWith({ listings, bonds }, dates));
  await facility.startFunding();
  const draw = async (lotId: bigint, assets: bigint) => {
    await registry.connect(sponsor).offerLien(lotId, facility);
    await facility.connect(sponsor).draw(lotId, assets);
  };
  /** Swaps in a board of another lot, has it attested, and proves it. */
  const duplicate = async () => {
    const doubled = [others[0]!, ...own.slice(1)];
    await registry.connect(sponsor).swapDevices(LOT, identityRootOf(doubled));
    await attestNow(registry, LOT, 2, 2n ** 40n, id("careless"));
    await bonds
      .connect(sponsor)
      .proveCopy([identifiedLeaf(3n, others, 0)], [identifiedLeaf(LOT, own, 0), identifiedLeaf(LOT, doubled, 0)]);
  };
  return { ...w, facility, bonds, bondAsset: asset, draw, duplicate };
}

describe("Finding: a bond was paid to a facility in a token that it cannot move", () => {
  it("pays the bond to the treasury", async () => {
    const { facility, bonds, bondAsset, admin, draw, duplicate } = await bonded();
    await draw(LOT, 400_000n * USD);
    await duplicate();
    await bonds.claim(facility);
    expect([await bondAsset.balanceOf(facility), await bondAsset.balanceOf(admin)]).to.deep.equal([0n, 22_500n * USD]);
  });
});
