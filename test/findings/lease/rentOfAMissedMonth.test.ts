import { expect } from "chai";
import { RENT, enforcementWorld, signTerms } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { deployLeases } from "../../contracts/leasesStage.ts";

describe("Finding: an outage of the oracles gave a new lot's lessee the largest credit", () => {
  it("gives no credit for a new lot's month that no oracle has filed", async () => {
    const w = await enforcementWorld();
    const epoch = Math.floor((await w.networkHelpers.time.latest()) / 3600);
    const telemetry = await w.ethers.deployContract("Telemetry", [
      await w.manager.getAddress(),
      w.registry,
      epoch,
      3600,
      3600,
    ]);
    const leases = await deployLeases(w.registry, telemetry, w.ethers);
    const sla = [
      { availabilityBps: 9_900n, creditBps: 2_500n },
      { availabilityBps: 5_000n, creditBps: 10_000n },
    ];
    const { terms, signature } = await signTerms({ ...w, leases }, w.bob, { payee: w.sponsor.address, sla });
    await leases.connect(w.sponsor).open(terms, signature);
    await w.networkHelpers.time.increase(36 * DAY);
    await leases.settle(1n, 0n);
    expect((await leases.receivable(1n, 0n)).assets).to.equal(RENT);
  });
});
