import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { stayOf } from "../../../server/audit/duplicateProof.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import {
  identifiedLeaf,
  identityRootOf,
  type IdentifiedDevice,
} from "../../../server/protocol/telemetry/identityTree.ts";
import { COST, deployBonds, ethers, networkHelpers } from "../../contracts/bondsWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { attestNow } from "../../contracts/seen.ts";

// An operator writes its lots' history: it can register roots without leaves, swap back and forth, let evidence lapse
// and have its own lot frozen. None of this may keep a second pledge of the same boards from being proven. Nor may a
// prover freeze an honest lot by leaving out its leaves.

const [DAY_SEC, FAR_AT] = [86_400, 2n ** 40n];
type Boards = IdentifiedDevice[];
const boardsOf = (key: string, ...names: string[]): Boards =>
  names.map((name) => ({ anchor: identityAnchor(name), nodeKeyHash: id(key) as Hex }));
const OWN = boardsOf("key", "S-000001", "S-000002");
const COPY = boardsOf("other key", "S-000001", "S-000002");
const REPAIRED = boardsOf("key", "S-000001", "S-000003");
const OTHERS = boardsOf("key", "S-000004", "S-000005");
const SPARES = boardsOf("key", "S-000006", "S-000007");
const DUMMY = boardsOf("key", "S-000009", "S-000002");
const PUBLISHED = new Map([OWN, COPY, REPAIRED, OTHERS, SPARES].map((boards) => [identityRootOf(boards), boards]));
const NO_TREE = id("no tree") as Hex;

async function staged() {
  const w = await networkHelpers.loadFixture(deployBonds);
  const own = w.registry.connect(w.operator);
  const roots = new Map<bigint, Hex[]>();
  const rootOf = (boards: Boards | Hex) => (typeof boards === "string" ? boards : identityRootOf(boards));
  const register = async (boards: Boards | Hex) => {
    await own.registerLot(1, id(MODEL), 2, COST, 1, rootOf(boards));
    const lotId = await own.lotCount();
    roots.set(lotId, [rootOf(boards)]);
    return lotId;
  };
  const swap = async (lotId: bigint, ...list: (Boards | Hex)[]) => {
    for (const root of list.map(rootOf)) {
      await own.swapDevices(lotId, root);
      roots.get(lotId)!.push(root);
    }
  };
  const attest = async (lotId: bigint, level = 2, days?: number) => {
    const untilAt = days === undefined ? FAR_AT : BigInt((await networkHelpers.time.latest()) + days * DAY_SEC);
    await attestNow(w.registry, lotId, level, untilAt, id("seen"));
  };
  const pledge = async (lotId: bigint, level = 2, days?: number) => {
    await attest(lotId, level, days);
    await w.pledge(Number(lotId));
    return lotId;
  };
  /** The first board's leaves, as the tools find them in the published files. */
  const stay = (lotId: bigint, boards: Boards) => {
    const list = roots.get(lotId)!;
    const earlier = list.slice(0, list.lastIndexOf(rootOf(boards)));
    return stayOf(identifiedLeaf(lotId, boards, 0), earlier, (root) => Promise.resolve(PUBLISHED.get(root)));
  };
  const atFault = async (first: bigint, later: bigint, boards = OWN) =>
    w.registry.proveCopy.staticCall([...(await stay(first, boards))], [...(await stay(later, COPY))], w.prover);
  return { ...w, own, register, swap, attest, pledge, atFault };
}
type Stage = Awaited<ReturnType<typeof staged>>;
const wait = (days: number) => networkHelpers.time.increase(days * DAY_SEC);

describe("Finding: the same boards were pledged twice, and no proof froze a lot", () => {
  let s: Stage;
  beforeEach(async () => {
    s = await staged();
  });

  describe("the copy is at fault, whatever its own history", () => {
    it("an older lot whose first root has no leaves", async () => {
      const later = await s.register(NO_TREE);
      const first = await s.pledge(await s.register(OWN));
      await s.swap(later, COPY);
      expect(await s.atFault(first, await s.pledge(later))).to.equal(later);
    });

    it("a younger lot with such a root, sold to oneself", async () => {
      const first = await s.pledge(await s.register(OWN));
      const later = await s.register(NO_TREE);
      await s.attest(later);
      await s.own.passLot(later, s.operator);
      await s.swap(later, COPY);
      expect(await s.atFault(first, await s.pledge(later))).to.equal(later);
    });

    it("an older attested lot that takes the boards in by way of such a root, and repeats its first", async () => {
      const later = await s.register(OTHERS);
      await s.attest(later);
      const first = await s.pledge(await s.register(OWN));
      await s.swap(later, NO_TREE, COPY);
      await s.pledge(later);
      await s.swap(later, OTHERS, NO_TREE);
      await wait(100);
      expect(await s.atFault(first, later)).to.equal(later);
    });

    it("an older lot whose root without leaves was attested too, once the authority has struck that", async () => {
      const later = await s.register(NO_TREE);
      await s.attest(later);
      const first = await s.pledge(await s.register(OWN));
      await s.swap(later, COPY);
      await s.pledge(later);
      await wait(4);
      await expect(s.atFault(first, later)).to.be.revertedWithCustomError(s.registry, "Registry_Undecided");
      await expect(s.own.strikeRoot(later, NO_TREE)).to.be.revertedWithCustomError(s.own, "AccessManagedUnauthorized");
      await expect(s.registry.strikeRoot(first, NO_TREE)).to.be.revertedWithCustomError(s.own, "Registry_BadRoot");
      await expect(s.registry.strikeRoot(later, NO_TREE)).to.emit(s.registry, "RootStruck").withArgs(later, NO_TREE);
      expect(await s.atFault(first, later)).to.equal(later);
    });
  });

  /** Freezes a lot by a duplicate of its second board, with a lot that has a higher level. */
  const freeze = async (lotId: bigint, dummy: bigint) => {
    await s.attest(dummy, 2);
    await s.registry.proveDuplicate(identifiedLeaf(lotId, OWN, 1), identifiedLeaf(dummy, DUMMY, 1), s.prover);
    expect(await s.registry.isFrozen(lotId)).to.equal(true);
  };
  /** What the operator does to a lot that it pledged with level 1 for ten days. */
  const escapes: Record<string, (lotId: bigint, dummy: bigint) => Promise<unknown>> = {
    "swaps them out": (lotId) => s.swap(lotId, NO_TREE),
    "swaps them out, in and out": (lotId) => s.swap(lotId, NO_TREE, OWN, id("C") as Hex),
    "swaps them out and in": (lotId) => s.swap(lotId, OTHERS, OWN),
    "lets level 1 lapse": () => wait(11),
    "swaps them out after level 1 has lapsed": (lotId) => wait(11).then(() => s.swap(lotId, NO_TREE)),
    "replaces them after that by attested boards": async (lotId) => {
      await wait(11);
      await s.swap(lotId, SPARES);
      await s.attest(lotId);
    },
    "has level 1 revoked": (lotId) => s.registry.revokeAttestation(lotId, 1),
    "has the lot frozen": freeze,
    "swaps them out of the frozen lot": (lotId, dummy) => freeze(lotId, dummy).then(() => s.swap(lotId, NO_TREE)),
  };
  for (const [name, escape] of Object.entries(escapes)) {
    it(`a lien binds the boards, though their operator ${name}`, async () => {
      const dummy = await s.register(DUMMY);
      const first = await s.pledge(await s.register(OWN), 1, 10);
      await escape(first, dummy);
      await wait(100);
      const later = await s.pledge(await s.register(COPY));
      expect(await s.atFault(first, later)).to.equal(later);
    });

    it(`one of two lots that were registered before the lien is frozen, though the operator ${name}`, async () => {
      const [dummy, first, later] = [await s.register(DUMMY), await s.register(OWN), await s.register(COPY)];
      await escape(await s.pledge(first, 1, 10), dummy);
      await wait(100);
      await s.pledge(later);
      if (!(await s.registry.isFrozen(first))) expect(await s.atFault(first, later)).to.be.oneOf([first, later]);
      else await expect(s.atFault(first, later)).to.revert(ethers); // it has paid, and blames no older lot
    });
  }

  it("a lien binds a root that is attested only after it was taken", async () => {
    const first = await s.pledge(await s.register(OTHERS));
    await s.swap(first, OWN);
    await s.attest(first, 1);
    await s.swap(first, NO_TREE);
    await wait(100);
    const later = await s.pledge(await s.register(COPY));
    expect(await s.atFault(first, later)).to.equal(later);
  });

  describe("an honest lot is not frozen", () => {
    const bare = (lotId: bigint, boards: Boards, copy: bigint) =>
      s.registry.proveDuplicate.staticCall(identifiedLeaf(lotId, boards, 0), identifiedLeaf(copy, COPY, 0), s.prover);

    for (const isAttested of [true, false]) {
      it(`by a prover that leaves out its first root, which was ${isAttested ? "" : "not "}attested`, async () => {
        const honest = await s.register(OWN);
        if (isAttested) await s.attest(honest);
        const copy = await s.register(COPY);
        await s.swap(honest, REPAIRED);
        await s.pledge(honest);
        await s.pledge(copy);
        await wait(400);
        await expect(bare(honest, REPAIRED, copy)).to.be.revertedWithCustomError(s.registry, "Registry_Undecided");
        expect(await s.atFault(honest, copy, REPAIRED)).to.equal(copy);
      });
    }

    it("by a pledged lot that swapped its boards in and out without an attestation", async () => {
      const squatter = await s.pledge(await s.register(OTHERS));
      await s.swap(squatter, OWN, SPARES);
      const honest = await s.pledge(await s.register(COPY));
      await expect(s.atFault(squatter, honest)).to.be.revertedWithCustomError(s.registry, "Registry_NeverBeside");
    });

    it("by a seller that swaps the boards back in after its lien has ended", async () => {
      const seller = await s.pledge(await s.register(OWN));
      await s.swap(seller, OTHERS);
      await s.registry.connect(s.injured).releaseLien(seller);
      const honest = await s.pledge(await s.register(COPY));
      await s.swap(seller, OWN);
      expect(await s.atFault(seller, honest)).to.equal(seller);
    });

    for (const isSwapped of [true, false]) {
      it(`by a wrongly attested ${isSwapped ? "former" : "present"} root that the authority has struck`, async () => {
        const squatter = await s.pledge(await s.register(OWN), 1);
        if (isSwapped) await s.swap(squatter, NO_TREE);
        const honest = await s.pledge(await s.register(COPY));
        expect(await s.atFault(squatter, honest)).to.equal(honest);
        await s.registry.strikeRoot(squatter, identityRootOf(OWN));
        if (isSwapped)
          await expect(s.atFault(squatter, honest)).to.be.revertedWithCustomError(s.registry, "Registry_NeverBeside");
        else expect(await s.atFault(squatter, honest)).to.equal(squatter);
      });
    }

    it("by the bound root of a copy that was proven against it, also after the copy's freeze has ended", async () => {
      const [copy, honest] = [await s.register(COPY), await s.register(OWN)];
      await s.pledge(copy, 1);
      await s.attest(honest);
      await s.swap(copy, OTHERS);
      await s.registry.proveDuplicate(identifiedLeaf(honest, OWN, 0), identifiedLeaf(copy, COPY, 0), s.prover);
      await s.registry.unfreeze(copy);
      await s.attest(copy);
      await expect(s.atFault(honest, copy)).to.be.revertedWithCustomError(s.registry, "Registry_ProvenBefore");
    });
  });
});
