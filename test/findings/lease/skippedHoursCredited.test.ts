import { expect } from "chai";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { LOT_1, RENT, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";

// What must hold: hours that the oracles skipped are no downtime of a lot, as they are none in the compute market. The
// lessee of GPUs that ran all the time once got a credit for them, and the classes of every facility paid for the oracles' outage.

describe("Finding: an outage of the oracles was credited to every lessee", () => {
  it("invoices the whole rent of a lot that was available in every hour that was reported", async () => {
    const w = await enforcementWorld();
    const { leases, meters } = w;
    await w.perform();
    const sla = [
      { availabilityBps: 9_900n, creditBps: 1_000n },
      { availabilityBps: 9_500n, creditBps: 2_500n },
    ];
    const leaseId = await openLease(w, w.alice, { sla });
    const { fromAt, untilAt } = await leases.periodAt(leaseId, 0n);
    const skippedCount = 48n;
    for (let hour = 0n; hour < skippedCount; hour++) await meters.skip(fromAt / 3600n + 100n + hour);
    await meters.setReportedUntil(untilAt);
    await meters.record(LOT_1, fromAt / 3600n - 1n, emptyMeter(8n));
    const availableGpuSec = 8n * (untilAt - fromAt - skippedCount * 3600n);
    await meters.record(LOT_1, untilAt / 3600n - 1n, { ...emptyMeter(8n), availableGpuSec });
    await w.networkHelpers.time.increaseTo(untilAt);
    await leases.settle(leaseId, 0n);
    expect((await leases.receivable(leaseId, 0n)).assets).to.equal(RENT);
  });
});
