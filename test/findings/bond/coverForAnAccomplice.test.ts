import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { COST, deployBonds, networkHelpers } from "../../contracts/bondsWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// A cover pays only the creditor that it was given for, not one that takes the lien later. Otherwise an operator and an
// accomplice could duplicate a board on purpose and share the lot's whole cost.

describe("Finding: an operator's accomplice was paid an insurer's cover for a loss that nobody had", () => {
  it("owes nothing to a lien that was taken after the cover was given", async () => {
    const w = await networkHelpers.loadFixture(deployBonds);
    const { registry, bonds, operator, insurer, injured, stranger: accomplice } = w;
    const boardsOf = (...names: string[]) =>
      names.map((name) => ({ anchor: identityAnchor(name), nodeKeyHash: id("a node's key") as Hex }));
    const [older, insured, doubled] = [
      boardsOf("S-000001", "S-000002"),
      boardsOf("S-000003", "S-000004"),
      boardsOf("S-000003", "S-000002"),
    ];
    const own = registry.connect(operator);
    for (const boards of [older, insured])
      await own.registerLot(1, id(MODEL), boards.length, COST, 1, identityRootOf(boards));
    for (const lotId of [3, 4]) await registry.attest(lotId, 2, 2n ** 40n, id("inventory"));
    await w.pledge(4, injured);
    const untilAt = (await networkHelpers.time.latest()) + 100_000;
    await bonds.connect(insurer).giveCover(4, 500_000n, untilAt);
    await registry.connect(injured).releaseLien(4); // its loan is repaid

    await w.pledge(4, accomplice);
    await own.swapDevices(4, identityRootOf(doubled));
    await bonds.connect(accomplice).proveDuplicate(identifiedLeaf(3n, older, 1), identifiedLeaf(4n, doubled, 1));
    const lossId = await bonds.lossIdOf(
      await bonds.lotBondId(4),
      (await bonds.queryFilter(bonds.filters.Slashed())).at(-1)!.args.faultId,
    );
    await bonds.meetLoss(lossId, 1).catch(() => undefined); // there may be no loss
    expect(await bonds.claimableAssets(accomplice)).to.equal(0n);
    expect((await bonds.coverAt(4, 0)).assets).to.equal(500_000n);
  });
});
