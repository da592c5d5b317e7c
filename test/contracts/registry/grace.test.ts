import { expect } from "chai";
import { network } from "hardhat";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { MODEL, START_AT, deployRegistry } from "../reports.ts";
import { attestNow } from "../seen.ts";

const { ethers, networkHelpers } = await network.create({ override: { initialDate: START_AT } });

const FAR_AT = 2n ** 40n;
const DAY_SEC = 86_400n;
const GRACE_SEC = 14n * DAY_SEC;
const BOARDS = ["S-000001", "S-000002"].map((name) => ({
  anchor: identityAnchor(name),
  nodeKeyHash: id("a node's key") as Hex,
}));

/** Lots 1 and 2 have class 4 and the same boards. A proof would freeze lot 2. */
async function deployed() {
  const world = await deployRegistry(ethers);
  const own = world.registry.connect(world.operator);
  await own.registerSite("0x5345", id("SE1"));
  for (const lotId of [1, 2]) {
    await own.registerLot(1, id(MODEL), BOARDS.length, 1_000n, 1, identityRootOf(BOARDS));
    await world.registry.attest(lotId, 4, FAR_AT, id("seen"));
  }
  return { ...world, own };
}

describe("Registry: the evidence class in values", () => {
  let w: Awaited<ReturnType<typeof deployed>>;
  beforeEach(async () => {
    w = await networkHelpers.loadFixture(deployed);
  });

  const now = async () => BigInt(await networkHelpers.time.latest());
  /** The class in force, and the class in values. */
  const classes = async () => [await w.registry.evidenceClass(2), await w.registry.valuedEvidenceClass(2)];
  const valuedAt = async (timeAt: bigint) => {
    await networkHelpers.time.increaseTo(timeAt);
    return await w.registry.valuedEvidenceClass(2);
  };
  const swap = (name = "other boards") => w.own.swapDevices(2, id(name));

  it("stays for 14 days from the first swap, to the second, whatever swaps follow", async () => {
    const swapped = await swap();
    const untilAt = (await now()) + GRACE_SEC;
    for (const level of [1, 2]) await expect(swapped).to.emit(w.registry, "GraceSet").withArgs(2, level, untilAt);
    expect(await classes()).to.deep.equal([0n, 4n]);
    await networkHelpers.time.increase(10n * DAY_SEC);
    await expect(swap("yet others")).not.to.emit(w.registry, "GraceSet");
    expect([await valuedAt(untilAt - 1n), await valuedAt(untilAt)]).to.deep.equal([4n, 0n]);
  });

  it("stays for 14 days from a move, and then falls to the levels that are left", async () => {
    await w.own.moveLot(2, 2);
    const untilAt = (await now()) + GRACE_SEC;
    expect(await classes()).to.deep.equal([2n, 4n]);
    expect([await valuedAt(untilAt - 1n), await valuedAt(untilAt)]).to.deep.equal([4n, 2n]);
  });

  it("stays no longer than the attestation would have lasted", async () => {
    const expiresAt = (await now()) + DAY_SEC;
    await w.registry.renew(2, 2, expiresAt, id("tokens"));
    await swap();
    expect([await valuedAt(expiresAt - 1n), await valuedAt(expiresAt)]).to.deep.equal([4n, 1n]);
  });

  it("follows a new attestation, also a shorter one", async () => {
    await swap();
    const expiresAt = (await now()) + DAY_SEC;
    await expect(attestNow(w.registry, 2, 2, expiresAt, id("seen again")))
      .to.emit(w.registry, "GraceSet")
      .withArgs(2, 2, 0);
    expect([await valuedAt(expiresAt - 1n), await valuedAt(expiresAt)]).to.deep.equal([4n, 0n]);
  });

  it("stays for another 14 days at the first swap after a new attestation", async () => {
    await swap();
    await networkHelpers.time.increase(10n * DAY_SEC);
    await attestNow(w.registry, 2, 2, FAR_AT, id("seen again"));
    await swap("yet others");
    expect(await valuedAt((await now()) + GRACE_SEC - 1n)).to.equal(4n);
  });

  it("falls at once by a revocation, before or after the swap", async () => {
    await w.registry.revokeAttestation(2, 4);
    await w.own.moveLot(2, 2);
    await swap();
    expect(await classes()).to.deep.equal([0n, 3n]);
    await expect(w.registry.revokeAttestation(2, 2)).to.emit(w.registry, "GraceSet").withArgs(2, 2, 0);
    expect(await classes()).to.deep.equal([0n, 1n]);
  });

  it("falls at once by a freeze, and its end does not bring a grace back", async () => {
    await w.own.moveLot(2, 2);
    await w.registry.proveDuplicate(identifiedLeaf(1n, BOARDS, 0), identifiedLeaf(2n, BOARDS, 0), w.stranger);
    expect(await classes()).to.deep.equal([0n, 0n]);
    await swap();
    await w.registry.unfreeze(2);
    expect(await classes()).to.deep.equal([0n, 0n]);
    await attestNow(w.registry, 2, 2, FAR_AT, id("seen again"));
    expect(await classes()).to.deep.equal([2n, 2n]);
  });

  it("counts a revocation and a freeze for the holder of the lot's lien, and neither a swap nor a move", async () => {
    await w.own.offerLien(2, w.stranger);
    await w.registry.connect(w.stranger).takeLien(2);
    await w.own.moveLot(2, 2);
    await w.registry.revokeAttestation(1, 4);
    expect(await w.registry.setbackCount(w.stranger)).to.equal(0n);
    await w.registry.revokeAttestation(2, 4);
    await w.registry.proveDuplicate(identifiedLeaf(1n, BOARDS, 0), identifiedLeaf(2n, BOARDS, 0), w.stranger);
    await swap();
    expect(await w.registry.setbackCount(w.stranger)).to.equal(2n);
  });

  it("comes back after a freeze for the levels that were not voided, and is 0 until then", async () => {
    await w.registry.proveDuplicate(identifiedLeaf(1n, BOARDS, 0), identifiedLeaf(2n, BOARDS, 0), w.stranger);
    await expect(swap()).not.to.emit(w.registry, "GraceSet");
    await expect(attestNow(w.registry, 2, 2, FAR_AT, id("seen again"))).not.to.emit(w.registry, "GraceSet");
    expect(await classes()).to.deep.equal([0n, 0n]);
    await w.registry.unfreeze(2);
    expect(await classes()).to.deep.equal([4n, 4n]);
  });

  it("is 0 for a retired lot, and for one that does not exist", async () => {
    await swap();
    await w.own.retireLot(2);
    expect([...(await classes()), await w.registry.valuedEvidenceClass(9)]).to.deep.equal([0n, 0n, 0n]);
  });
});
