import { expect } from "chai";
import { id } from "ethers";
import { DAY } from "../../contracts/capitalStage.ts";
import { held, loan, template } from "./capitalWorld.ts";

// The risk factors state this loss. In both cases the hardware is intact, and class A is covered in the end.

describe("Findings: a lot without a rated lessee", () => {
  it("costs nobody its shares if it is switched off after its lessee's default", async () => {
    const w = await held(template(), 20);
    await w.borrow(600_000n);
    w.facts.isPaying = false;
    await w.months(1);
    await w.wait(20 * DAY);
    await w.leases.declareDefault(w.listings[0]!.leaseId, 20);
    w.facts.offAt = await w.time.latest();
    await w.wait(30 * DAY);
    await w.observe();
    await w.appraise();
    await w.liquidate();
    for (let day = 0; day < 50; day++) await w.wait(DAY);
    await w.sell(85n);
    expect(await w.coverBps(0)).to.equal(10_000n);
    expect((await w.liquidated()).badDebt).to.equal(0n);
  });

  it("causes no bad debt if its attestation is renewed a day late", async () => {
    const [lot] = loan().lots;
    const w = await held({ ...loan(), lots: [{ ...lot, lease: { ...lot!.lease, unrated: true } }] }, 12);
    expect((await w.borrow(600_000n)).isLent).to.equal(true);
    await w.registry.attest(4, 2, (await w.time.latest()) + DAY, id("report"));
    await w.wait(DAY);
    await w.liquidate();
    await w.registry.attest(4, 2, 2n ** 40n, id("report"));
    await w.appraise();
    expect(await w.coverBps(0)).to.equal(10_000n);
    expect((await w.liquidated()).badDebt).to.equal(0n);
  });
});
