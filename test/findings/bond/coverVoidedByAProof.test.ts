import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { AUCTION, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { attestNow } from "../../contracts/seen.ts";

// No proof shows whether a duplicate was made on paper, and the first one freezes the lot. So every proof sets the covers
// aside, and an office judges the loss.

const boardsOf = (name: string) =>
  Array.from({ length: 8 }, (_, i) => ({ anchor: identityAnchor(`${name}-00000${i}`), nodeKeyHash: id("key") as Hex }));
const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-28") };
const [LOT, COVER, FAR] = [4n, 500_000n * USD, 2n ** 40n];
const WHY = id("reasons");
const [S, T, U] = [boardsOf("S"), boardsOf("T"), boardsOf("U")];

/** Lot 3 (boards S) is pledged to alice. LOT is attested with `boards`, bonded and covered for a new facility. */
async function staged(boards: typeof S) {
  const w = await enforcementWorld();
  const { registry, sponsor, mallory: insurer, ethers, asset } = w;
  const telemetry = await ethers.deployContract("MockWindows", [3600, 3600]);
  const rates = { unbondingSec: DAY, lotBondBps: 500, oracleBondAssets: 1, proverBountyBps: 1000 };
  const bonds = await ethers.deployContract("Bonds", [
    await w.manager.getAddress(),
    { asset, registry, telemetry, treasury: w.admin, ...rates },
  ]);
  const own = registry.connect(sponsor);
  await own.registerLot(1, id(MODEL), 8, COVER, 1, identityRootOf(S));
  await registry.attest(3, 2, FAR, id("inventory"));
  await own.offerLien(3, w.alice);
  await registry.connect(w.alice).takeLien(3);
  await own.registerLot(1, id(MODEL), 8, COVER, 1, identityRootOf(boards));
  await registry.attest(LOT, 3, FAR, id("inventory"));
  await asset.mint(sponsor, 25_000n * USD);
  for (const a of [sponsor, insurer]) await asset.connect(a).approve(bonds, ethers.MaxUint256);
  const lend = async () => {
    await bonds.connect(sponsor).post(await bonds.lotBondId(LOT), 25_000n * USD);
    const facility = await w.subscribed(await w.createdWith({ listings: [{ lotId: LOT, leaseId: 0n }], bonds }, dates));
    await bonds.connect(insurer).giveCoverTo(LOT, COVER, at("2028-01-01"), facility);
    await facility.startFunding();
    await own.offerLien(LOT, facility);
    await facility.connect(sponsor).draw(LOT, 400_000n * USD);
    await facility.connect(sponsor).startPerforming();
    return facility;
  };
  /** Lets the covers meet the newest loss. */
  const meet = async () => {
    const { lossId } = (await bonds.queryFilter(bonds.filters.LossUnmet())).at(-1)!.args;
    await bonds.meetLoss(lossId, 9);
    return lossId;
  };
  /** The operator swaps in a board of a spare lot, and proves that itself. */
  const proveOnPaper = async () => {
    await own.registerLot(1, id(MODEL), 8, 1, 1, identityRootOf(U));
    await registry.attest(5, 2, FAR, id("spares"));
    const decoy = [U[0]!, ...T.slice(1)];
    await own.swapDevices(LOT, identityRootOf(decoy));
    await bonds
      .connect(sponsor)
      .proveCopy([identifiedLeaf(5n, U, 0)], [identifiedLeaf(LOT, boards, 0), identifiedLeaf(LOT, decoy, 0)]);
  };
  return { ...w, own, bonds, insurer, lend, meet, proveOnPaper };
}

/** After a duplicate on paper, the facility has closed with a loss to its seniors. The covers were not asked yet. */
async function lost(boards: typeof S) {
  const w = await staged(boards);
  const facility = await w.lend();
  await w.proveOnPaper();
  await w.runDate(facility);
  await w.networkHelpers.time.increase(6 * DAY);
  await facility.declareInterestDefault(0);
  await w.setBook(LOT, 200_000n);
  await facility.startAuction(LOT);
  await w.networkHelpers.time.increase(AUCTION.durationSec);
  await w.asset.mint(w.alice, COVER);
  await w.asset.connect(w.alice).approve(facility, COVER);
  await facility.connect(w.alice).buy(LOT, COVER);
  await w.runDate(facility);
  await facility.close();
  await w.bonds.claim(facility);
  const lostAssets = await facility.seniorLossAssets();
  expect(lostAssets).to.be.above(50_000n * USD);
  return { ...w, facility, lostAssets };
}

describe("Finding: the first prover of a duplicate decided whether covers owe", () => {
  it("sets them aside if the insurer proves first, after a repair, without the earlier leaf", async () => {
    const w = await staged(S);
    await w.lend();
    const repaired = [...S.slice(0, 7), T[7]!];
    await w.own.swapDevices(LOT, identityRootOf(repaired));
    await w.bonds.connect(w.insurer).proveDuplicate(identifiedLeaf(3n, S, 0), identifiedLeaf(LOT, repaired, 0));
    expect(await w.bonds.pendingAssets(await w.meet())).to.be.above(300_000n * USD);
  });

  it("sets them aside if the operator hides a true duplicate behind one on paper", async () => {
    const w = await staged(S);
    await w.lend();
    await w.proveOnPaper();
    expect(await w.bonds.pendingAssets(await w.meet())).to.be.above(300_000n * USD);
  });

  it("pays nothing during the hearing, however old the proof is", async () => {
    const w = await lost(T);
    const lossId = await w.meet();
    await w.networkHelpers.time.increase(29 * DAY);
    await expect(w.bonds.settleLoss(lossId, 9)).to.be.revertedWithCustomError(w.bonds, "Bonds_InHearing");
    await w.networkHelpers.time.increase(DAY);
    await w.bonds.settleLoss(lossId, 9);
    expect(await w.bonds.claimableAssets(w.facility)).to.equal(w.lostAssets);
  });

  it("gives the insurer all back at the cover's end if the loss is dismissed", async () => {
    const w = await lost(T);
    const { bonds, insurer } = w;
    const lossId = await w.meet();
    await expect(bonds.connect(insurer).judgeLoss(lossId, true, WHY)).to.be.revertedWithCustomError(
      bonds,
      "AccessManagedUnauthorized",
    );
    await expect(bonds.judgeLoss(lossId, true, WHY))
      .to.emit(bonds, "LossJudged")
      .withArgs(lossId, LOT, true, WHY);
    await bonds.settleLoss(lossId, 9);
    await expect(bonds.meetLoss(lossId, 9)).to.be.revertedWithCustomError(bonds, "Bonds_LossDismissed");
    const end = () => bonds.connect(insurer).endCover(LOT, 0, insurer);
    await expect(end()).to.be.revertedWithCustomError(bonds, "Bonds_CoverStands");
    await w.networkHelpers.time.increaseTo(at("2028-01-03"));
    await expect(end()).to.changeTokenBalance(w.ethers, w.asset, insurer, COVER);
    expect(await bonds.claimableAssets(w.facility)).to.equal(0n);
  });

  it("pays the seniors once if a dismissed loss is reinstated", async () => {
    const w = await lost(S);
    const { bonds } = w;
    const lossId = await w.meet();
    await bonds.judgeLoss(lossId, true, WHY);
    await bonds.settleLoss(lossId, 9);
    await bonds.judgeLoss(lossId, false, WHY);
    await bonds.meetLoss(lossId, 9);
    await w.networkHelpers.time.increase(30 * DAY);
    await bonds.settleLoss(lossId, 9);
    expect(await bonds.claimableAssets(w.facility)).to.equal(w.lostAssets);
    const keptAssets = (await bonds.claimableAssets(w.insurer)) + (await bonds.coverAt(LOT, 0)).assets;
    expect(keptAssets).to.equal(COVER - w.lostAssets);
    await bonds.judgeLoss(lossId, false, WHY);
    await expect(bonds.meetLoss(lossId, 9)).to.be.revertedWithCustomError(bonds, "Bonds_NoLoss");
  });

  it("lets the cover of a dismissed loss answer for the next duplicate", async () => {
    const w = await staged(T);
    await w.lend();
    await w.proveOnPaper();
    const lossId = await w.meet();
    await w.bonds.judgeLoss(lossId, true, WHY);
    await w.bonds.settleLoss(lossId, 9);
    await w.own.swapDevices(LOT, identityRootOf(S));
    await w.registry.unfreeze(LOT);
    await w.bonds.proveDuplicate(identifiedLeaf(3n, S, 1), identifiedLeaf(LOT, S, 1));
    const nextId = await w.meet();
    expect(nextId).not.to.equal(lossId);
    expect(await w.bonds.pendingAssets(nextId)).to.be.above(300_000n * USD);
  });
});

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
    await w.bonds.connect(w.insurer).post(await w.bonds.lotBondId(LOT), 25_000n * USD);
    expect(await w.bonds.isBonded(LOT)).to.equal(true);
  });
});
