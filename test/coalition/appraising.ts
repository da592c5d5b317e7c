import { LOTS, type CoalitionStage } from "./stage.ts";

/** Files a fresh telemetry report, then appraises both facilities with their pledged lots. */
export async function appraise({ deals, valuation, report }: CoalitionStage): Promise<void> {
  await report();
  for (const { facility } of deals) {
    const pledged = [];
    for (const lotId of LOTS) if (await facility.isPledged(lotId)) pledged.push(lotId);
    await valuation.appraise(facility, pledged);
  }
}
