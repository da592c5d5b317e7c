import { expect } from "chai";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

// The lease of a lost lot keeps paying the facility. An open facility takes its fees from that rent, and a closed one
// does not. Only the keeper waits with the close.

describe("Finding: after a casualty, an early close moved the operating fee to the equity", () => {
  it("pays the operator the same, whenever somebody tries to close", async () => {
    const w = await keptWorld(PURCHASE);
    await w.punctual(0, 12);
    await w.goDark();
    await (await seatAgent(w, w.facility, w.carol)).call("releaseLost", 1, 10_000_000n * w.unit);
    await w.punctual(12);
    const finish = async () => {
      await w.punctual(13, 36);
      await w.turn();
      return { state: await w.state(), operator: await w.earned(), equity: await w.paidTo(1) };
    };
    const fork = await w.networkHelpers.takeSnapshot();
    const byKeeper = await finish();
    await fork.restore();
    await accepted(w.facility.connect(w.bob).close());
    expect(await finish()).to.deep.equal(byKeeper);
  });
});
