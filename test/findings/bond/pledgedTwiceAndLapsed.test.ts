import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

const boardsOf = (name: string, key = "key") =>
  Array.from({ length: 8 }, (_, i) => ({ anchor: identityAnchor(`${name}-00000${i}`), nodeKeyHash: id(key) as Hex }));

describe("Finding: two liens on the same boards escaped the proof", () => {
  it("proves boards that two liens bind, after both attestations have lapsed", async () => {
    const w = await enforcementWorld();
    const own = w.registry.connect(w.sponsor);
    const [a, b] = [boardsOf("S"), boardsOf("S", "other")];
    for (const boards of [a, b]) await own.registerLot(1, id(MODEL), 8, 500_000n * USD, 1, identityRootOf(boards));
    for (const [lotId, lender] of [
      [3n, w.alice],
      [4n, w.bob],
    ] as const) {
      await w.registry.attest(lotId, 2, (await w.networkHelpers.time.latest()) + 30 * DAY, id("seen"));
      await own.offerLien(lotId, lender);
      await w.registry.connect(lender).takeLien(lotId);
    }
    const prove = () => own.proveDuplicate.staticCall(identifiedLeaf(3n, a, 0), identifiedLeaf(4n, b, 0), w.carol);
    expect(await prove()).to.equal(4n);
    await w.networkHelpers.time.increase(31 * DAY);
    expect(await prove()).to.equal(4n);
  });
});
