import { expect } from "chai";
import { id } from "ethers";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { attestNow } from "../../contracts/seen.ts";
import { TEMPLATE, accepted, boardOf, boardsOf, dealWorld } from "../../contracts/dealFileWorld.ts";

// A board that an attested one has replaced secures nothing any more. It comes back from repair and
// serves as a spare in another lot of the same facility. It is never in two lots, and no lender lacks a board.

describe("Finding: a repaired board that was used as a spare cost a lot its whole bond", () => {
  it("neither slashes nor freezes the lot once the former root is struck, and still proves a true copy", async () => {
    const w = await dealWorld({ ...TEMPLATE, lots: [TEMPLATE.lots[0], TEMPLATE.lots[0]] });
    const { bonds, registry, carol: stranger } = w;
    const [first, second] = [boardsOf(1n, 256), boardsOf(2n, 256)];
    const mended = first.with(7, boardOf("S-NEW-00001"));
    await w.own.swapDevices(1, identityRootOf(mended));
    await attestNow(registry, 1, 2, 2n ** 40n, id("seen"));
    await registry.strikeRoot(1, identityRootOf(first));
    const repaired = second.with(9, first[7]!);
    await w.own.swapDevices(2, identityRootOf(repaired));

    const stay = [identifiedLeaf(2n, second, 9), identifiedLeaf(2n, repaired, 9)];
    await accepted(bonds.connect(stranger).proveCopy([identifiedLeaf(1n, first, 7)], stay));
    expect({
      bond: w.whole(await bonds.standingAssets(await bonds.lotBondId(2))),
      bounty: w.whole(await bonds.claimableAssets(stranger)),
      isFrozen: await registry.isFrozen(2),
    }).to.deep.equal({ bond: 500_000, bounty: 0, isFrozen: false });

    const copied = repaired.with(10, mended[8]!);
    await w.own.swapDevices(2, identityRootOf(copied));
    const copy = [identifiedLeaf(2n, repaired, 10), identifiedLeaf(2n, copied, 10)];
    await bonds.connect(stranger).proveCopy([identifiedLeaf(1n, mended, 8)], copy);
    expect(await registry.isFrozen(2)).to.equal(true);
  });
});
