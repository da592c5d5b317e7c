import { expect } from "chai";
import { id } from "ethers";

import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { boardsOf } from "../../contracts/dealFileWorld.ts";
import { guardedWorld } from "../../contracts/guardedWorld.ts";

// No rule prevents this loss. The test holds the figures that docs/rules/threats.md gives for it.

const GPUS = boardsOf(1n, 256);
const ROOT = identityRootOf(GPUS);

describe("Stated risk of an auditor's key", () => {
  it("freezes a pledged lot and takes its bond, by a copy that was registered before the pledge", async () => {
    const w = await guardedWorld();
    const { registry, bonds, stranger, unit } = w;
    const seenOf = async (lotId: number) => {
      const { identityRoot, siteId } = await registry.lot(lotId);
      return { identityRoot, siteId, changeCount: await registry.changeCount(lotId) };
    };
    const bond = async () => (await bonds.standingAssets(await bonds.lotBondIdIn(1, 0))) / unit;
    // The world's lot has no real list.
    await registry.connect(w.operator).swapDevices(1, ROOT);
    await registry.strikeRoot(1, id("root"));
    await registry.attestSeen(1, 2, 2n ** 40n, id("original"), await seenOf(1));
    await registry.connect(stranger).registerSite("0x5553", id("other"));
    await registry.connect(stranger).registerLot(2, (await registry.lot(1)).modelId, 256, 1, 1, ROOT);
    await w.perform();
    expect(await bond()).to.equal(500_000n);

    await registry.renewSeen(1, 2, (await w.time.latest()) + 60, id("soon over"), await seenOf(1));
    await registry.attestSeen(2, 2, 2n ** 40n, id("copy"), await seenOf(2));
    await w.time.increase(60);
    await bonds.connect(stranger).proveDuplicate(identifiedLeaf(1n, GPUS, 0), identifiedLeaf(2n, GPUS, 0));
    expect([await registry.isFrozen(1), await bond()]).to.deep.equal([true, 0n]);
    expect(await bonds.claimableAssets(stranger)).to.equal(50_000n * unit);
  });
});
