import { expect } from "chai";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

// The test for a small rest ignores the escrow. If nobody applies the escrow, the late fee makes it too small.

describe("Finding: a lease was in default although its whole rent lay in its escrow", () => {
  it("counts only what the escrow cannot pay as arrears", async () => {
    const w = await keptWorld(PURCHASE);
    await w.punctual(0, 2);
    await w.invoice(2);
    await w.leases.connect(w.lessee).prepay(1, (await w.leases.receivable(1, 2)).assets);
    await w.time.increase(30 * DAY);
    expect(await accepted(w.leases.connect(w.carol).declareDefault(1, 2)), "a stranger ends the lease").to.equal(false);
  });
});
