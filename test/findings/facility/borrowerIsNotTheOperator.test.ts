import { expect } from "chai";
import { TEMPLATE, accepted, dealWorld } from "../../contracts/dealFileWorld.ts";

// A loan's lots return to their operator. Only a draw on a listed lot checks that this is the borrower.

describe("Stated risks: a loan that lists no lots, and whose borrower is not their operator", () => {
  it("gives the operator the lot for nothing after a breach on paper, and not without one", async () => {
    const isFreed = async (isBreached: boolean) => {
      const file = { ...TEMPLATE, ownership: "loan", residual: { target: "3,808,750" } };
      const w = await dealWorld(file, undefined, { isUnlisted: true });
      expect([await w.facility.borrower(), w.whole(await w.facility.totalDrawnAssets())]).to.deep.equal([
        w.bob.address,
        10_000_000,
      ]);
      await w.punctual(0, 18);
      await (isBreached ? w.abroadOnPaper(18) : w.punctual(18, 23));
      await w.punctual(23, 36);
      return await accepted(w.facility.release(1));
    };
    expect([await isFreed(false), await isFreed(true)]).to.deep.equal([false, true]);
  });
});
