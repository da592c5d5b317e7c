import { expect } from "chai";
import { withoutOwner } from "../../../server/model/deal/ownership.ts";
import { TEMPLATE, accepted, dealWorld } from "../../contracts/dealFileWorld.ts";

describe("Stated risks: a deal that declares no owner of its hardware", () => {
  it("gives the operator the lot for nothing after a breach on paper, and not without one", async () => {
    const isFreed = async (isBreached: boolean) => {
      const w = await dealWorld(withoutOwner(TEMPLATE));
      await w.punctual(0, 18);
      await (isBreached ? w.abroadOnPaper(18) : w.punctual(18, 23));
      await w.punctual(23, 36);
      return await accepted(w.facility.release(1));
    };
    expect([await isFreed(false), await isFreed(true)]).to.deep.equal([false, true]);
  });
});
