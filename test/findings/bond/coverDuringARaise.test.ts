import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { LOT_1, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { attestNow } from "../../contracts/seen.ts";

// A cover waits for the seniors' final loss. A raise that fails has none, and one that goes on can still be drawn.

const boardsOf = (name: string) =>
  Array.from({ length: 8 }, (_, i) => ({ anchor: identityAnchor(`${name}-00000${i}`), nodeKeyHash: id("key") as Hex }));
const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-28") };
const [LOT, COVER] = [4n, 500_000n * USD];

/** A facility in funding that lists LOT_1 and LOT, requires bonds, and has a cover of 500,000 on LOT. */
async function insured() {
  const w = await enforcementWorld();
  const { registry, sponsor, mallory: insurer, ethers, asset } = w;
  const telemetry = await ethers.deployContract("MockWindows", [3600, 3600]);
  const rates = { unbondingSec: DAY, lotBondBps: 500, oracleBondAssets: 1, proverBountyBps: 1000 };
  const bonds = await ethers.deployContract("Bonds", [
    await w.manager.getAddress(),
    { asset, registry, telemetry, treasury: w.admin, ...rates },
  ]);
  const [others, own] = [boardsOf("S"), boardsOf("T")];
  await registry.connect(sponsor).registerLot(1, id(MODEL), 8, 1, 1, identityRootOf(others)); // anybody's attested lot
  await registry.attest(3, 2, 2n ** 40n, id("inventory"));
  await registry.connect(sponsor).registerLot(1, id(MODEL), 8, COVER, 1, identityRootOf(own));
  await registry.attest(LOT, 2, 2n ** 40n, id("inventory"));
  await asset.mint(sponsor, 62_500n * USD);
  for (const a of [sponsor, insurer]) await asset.connect(a).approve(bonds, ethers.MaxUint256);
  await bonds.connect(sponsor).post(await bonds.lotBondId(LOT_1), 37_500n * USD);
  await bonds.connect(sponsor).post(await bonds.lotBondId(LOT), 25_000n * USD);
  const listings = [LOT_1, LOT].map((lotId) => ({ lotId, leaseId: 0n }));
  const facility = await w.subscribed(await w.createdWith({ listings, bonds }, dates));
  const expiresAt = at("2028-01-01");
  await bonds.connect(insurer).giveCoverTo(LOT, COVER, expiresAt, facility);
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
    const { lossId } = (await bonds.queryFilter(bonds.filters.LossUnmet())).at(-1)!.args;
    await bonds.connect(sponsor).meetLoss(lossId, 9);
    return lossId;
  };
  return { ...w, facility, bonds, insurer, draw, duplicate };
}

describe("Finding: a duplicate during the raise locked or voided a cover", () => {
  it("gives the insurer its cover back after a failed raise", async () => {
    const w = await insured();
    const { facility, bonds, sponsor, insurer, asset } = w;
    await w.draw(LOT, 400_000n * USD);
    const before = await asset.balanceOf(sponsor);
    const lossId = await w.duplicate();
    await facility.connect(sponsor).cancel();
    for (const a of [w.alice, w.bob, w.carol]) await facility.connect(a).refund(a);
    await facility.release(LOT);
    await bonds.claim(facility);
    await bonds.claim(sponsor);
    await facility.sync();
    await facility.connect(sponsor).withdraw(sponsor);
    expect((await asset.balanceOf(sponsor)) - before).to.equal(25_000n * USD); // its whole bond is back
    await bonds.settleLoss(lossId, 9);
    const back = (await bonds.claimableAssets(insurer)) + (await bonds.coverAt(LOT, 0)).assets;
    expect(back).to.equal(COVER);
  });

  it("keeps the cover for what is drawn after the proof", async () => {
    const w = await insured();
    await w.draw(LOT, 1n);
    const lossId = await w.duplicate();
    await w.draw(LOT_1, 600_000n * USD);
    await w.facility.connect(w.sponsor).withdraw(w.sponsor);
    expect((await w.bonds.pendingAssets(lossId)) + (await w.bonds.losses(lossId)).assets).to.be.above(400_000n * USD);
  });
});
