import { expect } from "chai";
import { id } from "ethers";
import type { HardhatEthersSigner } from "@nomicfoundation/hardhat-ethers/types";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import {
  identifiedLeaf,
  identityRootOf,
  type IdentifiedDevice,
} from "../../../server/protocol/telemetry/identityTree.ts";
import { COST, LOT_BOND, deployBonds, networkHelpers } from "../bondsWorld.ts";
import { MODEL } from "../reports.ts";
import { attestNow } from "../seen.ts";

// One person is the operator, the buyer, the second lender and the prover; the other side of each deal is honest.

const FAR_AT = 2n ** 40n;
const DAY_SEC = 86_400;
const boards = (...names: string[]): IdentifiedDevice[] =>
  names.map((name) => ({ anchor: identityAnchor(name), nodeKeyHash: id("a node's key") as Hex }));

describe("Bonds: an operator and its accomplices", () => {
  let w: Awaited<ReturnType<typeof deployBonds>>;
  let siteIds: Map<string, bigint>;
  beforeEach(async () => {
    w = await networkHelpers.loadFixture(deployBonds);
    siteIds = new Map([[w.operator.address, 1n]]);
  });

  /** Registers a lot of these boards, attests it up to an evidence class, and posts its operator's bond. */
  const lotOf = async (owner: HardhatEthersSigner, devices: IdentifiedDevice[], attestedClass: number) => {
    const own = w.registry.connect(owner);
    if (!siteIds.has(owner.address)) {
      await own.registerSite("0x4e4f", id("NO1"));
      siteIds.set(owner.address, await w.registry.siteCount());
    }
    await own.registerLot(siteIds.get(owner.address)!, id(MODEL), devices.length, COST, 1, identityRootOf(devices));
    const lotId = await w.registry.lotCount();
    if (attestedClass > 0) await w.registry.attest(lotId, attestedClass, FAR_AT, id("seen"));
    return lotId;
  };
  const postTo = async (owner: HardhatEthersSigner, lotId: bigint) => {
    const bondId = await w.bonds.lotBondId(lotId);
    await w.coin.mint(owner, LOT_BOND);
    await w.coin.connect(owner).approve(w.bonds, 2n ** 200n);
    await w.bonds.connect(owner).post(bondId, LOT_BOND);
    return bondId;
  };
  const pledge = async (owner: HardhatEthersSigner, lotId: bigint, creditor: HardhatEthersSigner) => {
    await w.registry.connect(owner).offerLien(lotId, creditor);
    await w.registry.connect(creditor).takeLien(lotId);
  };
  const left = (bondId: string) => w.bonds.slashableAssets(bondId);

  describe("boards that leave a lot under a lien", () => {
    const before = boards("S-000001", "S-000002");
    const after = boards("S-000001", "S-000009");

    it("stay bound while the lien lasts: a lot that pledges them again is at fault, however much later", async () => {
      const first = await lotOf(w.operator, before, 2);
      await pledge(w.operator, first, w.injured);
      await w.registry.connect(w.operator).swapDevices(first, identityRootOf(after));
      expect(await w.registry.isBound(first, identityRootOf(before))).to.equal(true);
      await networkHelpers.time.increase(400 * DAY_SEC);
      const again = boards("S-000002");
      const second = await lotOf(w.stranger, again, 2);
      const bondId = await postTo(w.stranger, second);
      await pledge(w.stranger, second, w.signer);
      await w.bonds
        .connect(w.prover)
        .proveDuplicate(identifiedLeaf(first, before, 1), identifiedLeaf(second, again, 0));
      expect([await w.registry.isFrozen(first), await w.registry.isFrozen(second)]).to.deep.equal([false, true]);
      expect(await left(bondId)).to.equal(0n);
    });

    it("stay bound for 30 days after the lien ends if another lot took them in before that, and are free otherwise", async () => {
      const first = await lotOf(w.operator, before, 2);
      await pledge(w.operator, first, w.injured);
      await w.registry.connect(w.operator).swapDevices(first, identityRootOf(after));
      await networkHelpers.time.increase(60 * DAY_SEC);
      const again = boards("S-000002");
      const during = await lotOf(w.stranger, again, 2);
      await w.registry.connect(w.injured).releaseLien(first);
      expect(await w.registry.isBound(first, identityRootOf(before))).to.equal(false);
      const afterwards = await lotOf(w.stranger, again, 2);
      const prove = (lotId: bigint) =>
        w.registry.proveDuplicate.staticCall(
          identifiedLeaf(first, before, 1),
          identifiedLeaf(lotId, again, 0),
          w.prover,
        );
      await networkHelpers.time.increase(29 * DAY_SEC);
      expect(await prove(during)).to.equal(during);
      await expect(prove(afterwards)).to.be.revertedWithCustomError(w.registry, "Registry_NeverBeside");
      await networkHelpers.time.increase(DAY_SEC);
      await expect(prove(during)).to.be.revertedWithCustomError(w.registry, "Registry_BadProof");
    });

    it("do not put their old lot at fault, whatever is attested elsewhere, because boards are replaced every day", async () => {
      const first = await lotOf(w.operator, before, 1);
      const bondId = await postTo(w.operator, first);
      await pledge(w.operator, first, w.injured);
      await w.registry.connect(w.operator).swapDevices(first, identityRootOf(after));
      const again = boards("S-000002");
      const second = await lotOf(w.stranger, again, 4);
      await w.bonds
        .connect(w.prover)
        .proveDuplicate(identifiedLeaf(second, again, 0), identifiedLeaf(first, before, 1));
      expect(await w.registry.isFrozen(first)).to.equal(false);
      expect(await left(bondId)).to.equal(LOT_BOND);
    });

    it("come back to their lot, repaired", async () => {
      const first = await lotOf(w.operator, before, 2);
      await pledge(w.operator, first, w.injured);
      const own = w.registry.connect(w.operator);
      await own.swapDevices(first, identityRootOf(after));
      const back = boards("S-000002", "S-000009");
      await own.swapDevices(first, identityRootOf(back));
      await attestNow(w.registry, first, 2, FAR_AT, id("seen"));
      await expect(
        w.registry.proveDuplicate(identifiedLeaf(first, before, 1), identifiedLeaf(first, back, 0), w.prover),
      ).to.be.revertedWithCustomError(w.registry, "Registry_NeverBeside");
    });
  });

  describe("the sale of a lot", () => {
    const sold = boards("S-000001", "S-000002");
    const others = boards("S-000007", "S-000008");
    const sell = async (lotId: bigint) => {
      await w.registry.connect(w.operator).passLot(lotId, w.stranger);
    };

    it("gives the buyer a bond of its own; the seller withdraws its own after the unbonding time, pledged or not", async () => {
      const lotId = await lotOf(w.operator, sold, 2);
      const sellers = await postTo(w.operator, lotId);
      await pledge(w.operator, lotId, w.injured);
      await w.registry.connect(w.injured).passLot(lotId, w.stranger);
      const buyers = await postTo(w.stranger, lotId);
      expect(buyers)
        .to.equal(await w.bonds.lotBondIdIn(lotId, 1))
        .and.not.to.equal(sellers);
      await pledge(w.stranger, lotId, w.signer);
      await w.bonds.connect(w.operator).startUnbonding(sellers, LOT_BOND);
      await networkHelpers.time.increase(10_000);
      await w.bonds.connect(w.operator).withdraw(sellers, w.operator);
      await expect(w.bonds.connect(w.stranger).startUnbonding(buyers, 1n)).to.be.revertedWithCustomError(
        w.bonds,
        "Bonds_UnderRequired",
      );
    });

    it("does not let the buyer drain the seller's bond by a board that it swaps in", async () => {
      const other = await lotOf(w.insurer, others, 2);
      const lotId = await lotOf(w.operator, sold, 2);
      const sellers = await postTo(w.operator, lotId);
      await sell(lotId);
      const buyers = await postTo(w.stranger, lotId);
      const doubled = boards("S-000001", "S-000008");
      await w.registry.connect(w.stranger).swapDevices(lotId, identityRootOf(doubled));
      const [here, there] = [identifiedLeaf(lotId, doubled, 1), identifiedLeaf(other, others, 1)];
      const snapshot = await networkHelpers.takeSnapshot();
      await w.bonds.proveDuplicate(here, there); // does not show in whose time the board came
      expect([await w.registry.isFrozen(lotId), await left(sellers)]).to.deep.equal([true, LOT_BOND]);
      await snapshot.restore();
      await w.registry.proveCopy([identifiedLeaf(lotId, sold, 1), here], [there], w.prover);
      await w.bonds.slashDuplicate(lotId);
      expect([await left(sellers), await left(buyers)]).to.deep.equal([LOT_BOND, 0n]);
    });

    it("lets anyone prove that copy and slash for it in one call, and pays the caller", async () => {
      const other = await lotOf(w.insurer, others, 2);
      const lotId = await lotOf(w.operator, sold, 2);
      await sell(lotId);
      const buyers = await postTo(w.stranger, lotId);
      const doubled = boards("S-000001", "S-000008");
      await w.registry.connect(w.stranger).swapDevices(lotId, identityRootOf(doubled));
      const here = [identifiedLeaf(lotId, sold, 1), identifiedLeaf(lotId, doubled, 1)];
      await w.bonds.connect(w.prover).proveCopy(here, [identifiedLeaf(other, others, 1)]);
      expect([await w.registry.isFrozen(lotId), await left(buyers)]).to.deep.equal([true, 0n]);
      expect(await w.bonds.claimableAssets(w.prover)).to.equal(LOT_BOND / 10n);
    });

    it("does not let the buyer drain it by boards that it has attested better in another lot, registered before or after", async () => {
      const choices = [true, false].flatMap((isBefore) => [true, false].map((isWhole) => ({ isBefore, isWhole })));
      for (const { isBefore, isWhole } of choices) {
        const snapshot = await networkHelpers.takeSnapshot();
        siteIds.delete(w.stranger.address);
        let copy = isBefore ? await lotOf(w.stranger, sold, 0) : 0n;
        const lotId = await lotOf(w.operator, sold, 1);
        const sellers = await postTo(w.operator, lotId);
        await sell(lotId);
        if (!isBefore) copy = await lotOf(w.stranger, sold, 0);
        const evidence = [copy, 2, FAR_AT, id("vendor's tokens")] as const;
        await (isWhole ? w.registry.attest(...evidence) : w.registry.renew(...evidence)); // with level 1, or without
        await w.bonds.proveDuplicate(identifiedLeaf(lotId, sold, 0), identifiedLeaf(copy, sold, 0));
        expect(await w.registry.isFrozen(lotId)).to.equal(true);
        expect(await left(sellers)).to.equal(LOT_BOND);
        await snapshot.restore();
      }
    });

    it("holds the seller liable for a copy that it sold, and not the buyer", async () => {
      const original = await lotOf(w.insurer, others, 2);
      const copied = boards("S-000001", "S-000007");
      const lotId = await lotOf(w.operator, copied, 2);
      const sellers = await postTo(w.operator, lotId);
      await sell(lotId);
      const buyers = await postTo(w.stranger, lotId);
      await pledge(w.stranger, lotId, w.injured);
      await w.bonds
        .connect(w.operator)
        .proveDuplicate(identifiedLeaf(lotId, copied, 1), identifiedLeaf(original, others, 0));
      expect([await left(sellers), await left(buyers)]).to.deep.equal([0n, LOT_BOND]);
      expect(await w.bonds.claimableAssets(w.injured)).to.equal((LOT_BOND * 9n) / 10n);
    });

    for (const sellersAssets of [0n, 20_000n, 80_000n]) {
      it(`gives a creditor no less than the bond under its lien, if the guilty seller left ${sellersAssets}`, async () => {
        const original = await lotOf(w.insurer, others, 2);
        const copied = boards("S-000001", "S-000007");
        const lotId = await lotOf(w.operator, copied, 2);
        const sellers = await w.bonds.lotBondId(lotId);
        if (sellersAssets > 0n) await w.bonds.connect(w.operator).post(sellers, sellersAssets);
        await sell(lotId);
        const buyers = await postTo(w.stranger, lotId);
        await pledge(w.stranger, lotId, w.injured);
        const proof = [identifiedLeaf(lotId, copied, 1), identifiedLeaf(original, others, 0)] as const;
        const paidAssets = sellersAssets > LOT_BOND ? sellersAssets : LOT_BOND;
        expect((await w.bonds.proveDuplicate.staticCall(...proof)).takenAssets).to.equal(paidAssets);
        await w.bonds.connect(w.prover).proveDuplicate(...proof);
        expect([await left(sellers), await left(buyers)]).to.deep.equal([0n, sellersAssets + LOT_BOND - paidAssets]);
        expect(await w.bonds.claimableAssets(w.injured)).to.equal((paidAssets * 9n) / 10n);
        expect(await w.bonds.claimableAssets(w.prover)).to.equal(paidAssets / 10n);
        await expect(w.bonds.slashDuplicate(lotId)).to.be.revertedWithCustomError(w.bonds, "Bonds_AlreadySlashed");
      });
    }

    it("takes the bond that the lien held at the proof, up to the lot's cost, though the lot was sold since", async () => {
      const original = await lotOf(w.insurer, others, 2);
      const copied = boards("S-000001", "S-000007");
      const lotId = await lotOf(w.operator, copied, 2);
      await sell(lotId);
      const pledged = await postTo(w.stranger, lotId);
      await w.bonds.connect(w.stranger).post(pledged, COST);
      await pledge(w.stranger, lotId, w.injured);
      await w.registry.proveDuplicate(identifiedLeaf(lotId, copied, 1), identifiedLeaf(original, others, 0), w.prover);
      await w.registry.connect(w.injured).passLot(lotId, w.signer);
      const buyers = await postTo(w.signer, lotId);
      await w.bonds.slashDuplicate(lotId);
      expect([await left(pledged), await left(buyers)]).to.deep.equal([LOT_BOND, LOT_BOND]);
    });

    it("spares the buyer's bond if no lien holds it", async () => {
      const original = await lotOf(w.insurer, others, 2);
      const copied = boards("S-000001", "S-000007");
      const lotId = await lotOf(w.operator, copied, 2);
      await sell(lotId);
      const buyers = await postTo(w.stranger, lotId);
      await w.bonds.proveDuplicate(identifiedLeaf(lotId, copied, 1), identifiedLeaf(original, others, 0));
      expect(await left(buyers)).to.equal(LOT_BOND);
    });

    it("holds the seller liable also if only the vendor had attested the original", async () => {
      const original = await lotOf(w.insurer, others, 0);
      await w.registry.renew(original, 2, FAR_AT, id("vendor's tokens"));
      const copied = boards("S-000001", "S-000007");
      const lotId = await lotOf(w.operator, copied, 1);
      const sellers = await postTo(w.operator, lotId);
      await sell(lotId);
      await w.bonds.proveDuplicate(identifiedLeaf(lotId, copied, 1), identifiedLeaf(original, others, 0));
      expect([await w.registry.isFrozen(lotId), await left(sellers)]).to.deep.equal([true, 0n]);
    });

    it("is found with little gas among thousands of sales that an operator made to itself", async () => {
      const original = await lotOf(w.insurer, others, 2);
      const lotId = await lotOf(w.operator, boards("S-000007"), 2);
      const own = w.registry.connect(w.operator);
      for (let i = 0; i < 70; i++) await own.passLot(lotId, w.operator);
      expect([...(await w.registry.tenureAt(lotId, 1))]).to.deep.equal([0n, w.operator.address]);
      const proof = [identifiedLeaf(lotId, boards("S-000007"), 0), identifiedLeaf(original, others, 0)] as const;
      expect(await w.registry.proveDuplicate.estimateGas(...proof, w.prover)).to.be.lessThan(300_000n);
    });
  });
});
