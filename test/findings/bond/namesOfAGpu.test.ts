import { expect } from "chai";
import { id } from "ethers";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { TEMPLATE, accepted, boardOf, boardsOf, dealWorld } from "../../contracts/dealFileWorld.ts";
import { attestNow } from "../../contracts/seen.ts";

/** Lot 2 takes in one GPU under a name, and a stranger tries to prove it a copy of the first GPU of lot 1. */
async function proveAfterTaking(gpu: ReturnType<typeof boardOf>) {
  const w = await dealWorld({ ...TEMPLATE, lots: [TEMPLATE.lots[0], TEMPLATE.lots[0]] });
  const [first, second] = [boardsOf(1n, 256), boardsOf(2n, 256)];
  const taken = second.with(9, gpu);
  await w.own.swapDevices(2, identityRootOf(taken));
  await attestNow(w.registry, 2, 2, 2n ** 40n, id("seen"));
  const copy = [identifiedLeaf(2n, second, 9), identifiedLeaf(2n, taken, 9)];
  await accepted(w.bonds.connect(w.carol).proveCopy([identifiedLeaf(1n, first, 0)], copy));
  return [await w.registry.isFrozen(2), w.whole(await w.bonds.standingAssets(await w.bonds.lotBondId(2)))];
}

describe("Stated risks: a GPU that another lot lists", () => {
  it("costs a lot of 256 GPUs its whole bond of 500,000, under the same name", async () => {
    expect(await proveAfterTaking(boardsOf(1n, 256)[0]!)).to.deep.equal([true, 0]);
  });

  it("cannot be proven a duplicate under another of its names", async () => {
    expect(await proveAfterTaking(boardOf("GPU-5f2c9a10-77aa-4c1e-9d3b-1b0f6e2d4a01"))).to.deep.equal([false, 500_000]);
  });
});
