import { pledgedLots } from "../../server/actions/pledgedLots.ts";
import { sendAppraisal } from "../../server/protocol/contracts.ts";
import type { Scene } from "./scene.ts";

/**
 * Returns a turn that appraises each facility whose value is void, such as after a rating or a draw. A real keeper does
 * that within a minute, but the demo's has only one turn an hour.
 */
export function watchAppraisals(scene: Scene): (facility: string) => Promise<void> {
  const contracts = scene.as(scene.cast.keeper);
  const { valuation, telemetry } = contracts;
  const listPledged = pledgedLots(contracts);
  /** By facility: how far the reports went when an appraisal last gave no value. The next try waits for another. */
  const failedAt = new Map<string, bigint>();
  const isVoid = async (facility: string) => (await valuation.facilityValue(facility)).computedAt === 0n;
  return async (facility) => {
    if (!(await isVoid(facility))) return;
    const [lotIds, reportedAt] = await Promise.all([listPledged(facility), telemetry.reportedUntilAt()]);
    if (lotIds.length === 0 || reportedAt <= (failedAt.get(facility) ?? scene.startAt)) return;
    failedAt.set(facility, reportedAt);
    await sendAppraisal(valuation, facility, lotIds);
    if (!(await isVoid(facility))) failedAt.delete(facility);
  };
}
