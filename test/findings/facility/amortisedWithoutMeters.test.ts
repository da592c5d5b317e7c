import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { A, LOT_1, PERFORMING, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import type { Terms } from "../../contracts/leasesStage.ts";

// Without meters nothing was invoiced. The payment date then ran without rent, and a deal whose lessee was ready to pay
// went into early amortisation or enforcement for good.

const [HOUR, WAIT_SEC] = [3600n, BigInt(3 * DAY)];

describe("Finding: weeks without oracles amortised a deal whose lessee pays", () => {
  /** The oracles stop ten days into the first month. Until then the lot was available for `upBps` of the time. */
  const stopped = async (upBps: bigint, changed: Partial<Terms> = {}) => {
    const w = await enforcementWorld({
      dscrPeriodCount: 1,
      trapDscrBps: 12_000,
      amortiseDscrBps: 11_000,
      covenantCureSec: 0,
    });
    await w.perform();
    const rentAssets = 400_000n * w.unit;
    const leaseId = await openLease(w, w.mallory, {
      startAt: Number(await w.facility.periodStartAt()),
      baseRentAssets: rentAssets,
      payment: { ...NO_CLAUSES.payment, dueSec: BigInt(10 * DAY) },
      sla: [{ availabilityBps: 9_900n, creditBps: 2_500n }],
      ...changed,
    });
    const { fromAt, untilAt } = await w.leases.periodAt(leaseId, 0n);
    const stoppedAt = fromAt + BigInt(10 * DAY);
    const availableGpuSec = (8n * (stoppedAt - fromAt) * upBps) / 10_000n;
    await w.meters.record(LOT_1, fromAt / HOUR - 1n, emptyMeter(8n));
    await w.meters.record(LOT_1, stoppedAt / HOUR - 1n, { ...emptyMeter(8n), availableGpuSec });
    await w.meters.setFiledUntil(stoppedAt);
    const settleAt = async (timeAt: bigint) => {
      await w.networkHelpers.time.setNextBlockTimestamp(timeAt);
      return await w.leases.settle(leaseId, 0n);
    };
    const owedOf = async (periodIndex: bigint) => (await w.leases.receivable(leaseId, periodIndex)).assets;
    return { ...w, leaseId, rentAssets, untilAt, stoppedAt, settleAt, owedOf };
  };

  it("invoices the base rent after three days, and the date that waits for it pays all", async () => {
    const w = await stopped(10_000n);
    const { facility, leases, leaseId, untilAt } = w;
    await expect(w.settleAt(untilAt + WAIT_SEC - 1n)).to.be.revertedWithCustomError(w.meters, "Telemetry_NotRecorded");
    await expect(w.settleAt(untilAt + WAIT_SEC))
      .to.emit(leases, "MetersMissed")
      .withArgs(leaseId, 0n, w.stoppedAt);
    expect(await w.owedOf(0n)).to.equal(w.rentAssets);
    await w.networkHelpers.time.increase(9 * DAY);
    await leases.connect(w.mallory).pay(leaseId, 0n, w.rentAssets);
    await w.runDate(facility);
    expect(await facility.state()).to.equal(PERFORMING);
    expect((await facility.classAt(A)).missedAt).to.equal(0n);
  });

  it("credits the downtime that was metered, and none in a month without any meter", async () => {
    const w = await stopped(9_899n);
    await w.settleAt(w.untilAt + WAIT_SEC);
    await w.networkHelpers.time.increase(31 * DAY);
    await w.leases.settle(w.leaseId, 1n);
    expect([await w.owedOf(0n), await w.owedOf(1n)]).to.deep.equal([(w.rentAssets * 3n) / 4n, w.rentAssets]);
  });

  it("lets no operator leave out meters that the oracles have filed", async () => {
    const w = await stopped(10_000n);
    await w.meters.setFiledUntil(w.untilAt);
    await expect(w.settleAt(w.untilAt + 10n * WAIT_SEC))
      .to.be.revertedWithCustomError(w.meters, "Telemetry_NotRecorded")
      .withArgs(LOT_1, w.untilAt / HOUR - 1n);
  });

  it("lets no lessee by the hour leave out hours that may still be reported", async () => {
    const w = await stopped(10_000n, { pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: 2_000_000n });
    await expect(w.settleAt(w.untilAt + WAIT_SEC)).to.be.revertedWithCustomError(w.meters, "Telemetry_NotRecorded");
  });
});
