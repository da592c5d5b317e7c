import { amountOf } from "../../../server/model/dealFile.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { curvePart, partOf } from "../hardware.ts";
import type { LifeStage, Raised } from "./stage.ts";

/** Without so much of each day, a lot is available for just under 95 %, and breaks no covenant. */
const WITHHELD_SEC = 73 * 60;

/** The game's own record of a deal's lot. It reads no appraisal. */
export class Lot {
  readonly lotId: bigint;
  readonly listedLeaseId: bigint;
  readonly rentAssets: bigint;
  readonly operator: Raised["operators"][number];
  /** The times in which its GPUs are off, in their order. */
  readonly outages: { readonly fromAt: number; readonly untilAt: number }[] = [];
  /** The days on which its operator withholds some readings. */
  readonly withheldDays = new Set<number>();
  isAbroad = false;
  /** Until when a real fire keeps its GPUs off. */
  burntUntilAt = 0;
  /** When the lot left the facility. */
  leftAt = Infinity;
  private readonly stage: LifeStage;
  private readonly funded: Raised;
  private readonly index: number;
  private readonly recorded = new Set<number>();

  constructor(stage: LifeStage, funded: Raised, index: number) {
    [this.stage, this.funded, this.index] = [stage, funded, index];
    ({ lotId: this.lotId, leaseId: this.listedLeaseId } = funded.listings[index]!);
    this.operator = funded.operators[index]!;
    this.rentAssets = amountOf(funded.deal, funded.deal.leases[index]!.rent!);
  }

  /** What the hardware is worth to somebody who gets it at a time, and can use it once the listed lease is over. */
  async hardwareAssets(timeAt: number): Promise<bigint> {
    const { deal, startAt } = this.funded;
    const { cost, residualBps } = deal.lots[this.index]!;
    const { leases } = this.stage;
    const { endCount } = (await leases.lease(this.listedLeaseId)).status;
    const { untilAt } = await leases.periodAt(this.listedLeaseId, endCount - 1n);
    return partOf(amountOf(deal, cost), curvePart(residualBps, Math.max(timeAt, Number(untilAt)) - startAt));
  }

  /** What the lot is worth to a buyer now, with the rent that its listed lease will still invoice. */
  async worthAssets(): Promise<bigint> {
    return (await this.hardwareAssets(this.stage.clock.now())) + (await this.rentToComeAssets());
  }

  async rentToComeAssets(): Promise<bigint> {
    const { endCount, settledCount } = (await this.stage.leases.lease(this.listedLeaseId)).status;
    return this.rentAssets * (endCount - settledCount);
  }

  /** The service credit that the lot's leases grant for a period. */
  creditBps(fromAt: number, untilAt: number): bigint {
    const upBps = ((this.upSec(untilAt) - this.upSec(fromAt)) * 10_000) / (untilAt - fromAt);
    const { sla } = this.funded.deal.leases[this.index]!;
    return BigInt(sla.findLast(({ availabilityBps }) => upBps < availabilityBps)?.creditBps ?? 0);
  }

  isOff(timeAt: number): boolean {
    return this.outages.some(({ fromAt, untilAt }) => fromAt < timeAt && timeAt <= untilAt);
  }

  /** Records the lot's meters at the starts of hours that have begun. */
  async meter(...timesAt: number[]): Promise<void> {
    const { deal, startAt } = this.funded;
    const { gpuCount } = deal.lots[this.index]!;
    for (const timeAt of [startAt, ...timesAt]) {
      if (timeAt < startAt || this.recorded.has(timeAt)) continue;
      this.recorded.add(timeAt);
      await this.stage.meters.record(this.lotId, timeAt / HOUR - 1, {
        ...emptyMeter(BigInt(gpuCount)),
        availableGpuSec: gpuCount * this.upSec(timeAt),
        reportingCount: this.isOff(timeAt) ? 0 : gpuCount,
      });
    }
  }

  /** Records the seven midnights that the coverage of a day is measured at. */
  meterWeek(dayAt: number): Promise<void> {
    return this.meter(...Array.from({ length: 7 }, (_, i) => dayAt - i * DAY));
  }

  /** For how long the meters have shown the GPUs as available, up to a time. */
  private upSec(timeAt: number): number {
    const pastSec = (fromAt: number, untilAt: number) => Math.max(0, Math.min(timeAt, untilAt) - fromAt);
    let upSec = timeAt - this.funded.startAt;
    for (const { fromAt, untilAt } of this.outages) upSec -= pastSec(fromAt, untilAt);
    for (const dayAt of this.withheldDays) if (!this.isOff(dayAt + 1)) upSec -= pastSec(dayAt, dayAt + WITHHELD_SEC);
    return upSec;
  }
}
