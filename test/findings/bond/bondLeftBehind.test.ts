import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { COST, deployBonds, LOT_BOND, networkHelpers } from "../../contracts/bondsWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// What must hold (docs/rules/telemetry.md §8): the bond that a creditor has checked before it lent answers for a double
// pledge of the lot. An operator could once pass the copy to itself, or to a friend, before it posted the bond. The
// duplicate then belonged to a tenure without a bond, and the bond that the lien held paid nothing.

describe("Finding: an operator sold a doubled lot to itself and kept its bond", () => {
  for (const buyer of ["operator", "stranger"] as const) {
    it(`pays the creditor from the bond that its lien holds, after a sale to the ${buyer}`, async () => {
      const w = await networkHelpers.loadFixture(deployBonds);
      const { registry, bonds, operator, injured, prover } = w;
      const boards = ["S-000001", "S-000002"].map((name) => ({
        anchor: identityAnchor(name),
        nodeKeyHash: id("a node's key") as Hex,
      }));
      const own = registry.connect(operator);
      for (const lotId of [3, 4]) {
        await own.registerLot(1, id(MODEL), boards.length, COST, 1, identityRootOf(boards));
        await registry.attest(lotId, 2, 2n ** 40n, id("inventory"));
      }
      await own.passLot(4, w[buyer]).catch(() => undefined); // it may be refused
      const pledger = (await registry.lot(4)).operator === operator.address ? operator : w[buyer];
      const bondId = await bonds.lotBondId(4);
      await bonds.connect(pledger).post(bondId, LOT_BOND);
      await registry.connect(pledger).offerLien(4, injured);
      await registry.connect(injured).takeLien(4);
      expect(await bonds.standingAssets(bondId)).to.equal(await bonds.requiredLotAssets(4));

      await bonds.connect(prover).proveDuplicate(identifiedLeaf(3n, boards, 0), identifiedLeaf(4n, boards, 0));
      expect(await registry.isFrozen(4)).to.equal(true);
      expect(await bonds.claimableAssets(injured)).to.be.at.least((LOT_BOND * 9n) / 10n);
    });
  }
});
