import { reportedLots } from "../chain/registry.ts";
import type { TelemetryHead } from "../chain/telemetryHead.ts";
import type { Report } from "../protocol/telemetry/report.ts";
import { epochEndAt } from "../protocol/units.ts";
import { REPORT_STRUCT } from "./filing.ts";
import { foreignDeviceOf, type NamedDevices } from "./readings.ts";
import { startDrafts, type DraftOptions, type Drafts } from "./reportDrafts.ts";
import { startHistory, type HistoryOptions } from "./reportedSets.ts";

/** The work of an oracle that grows with the fleet. A desk has no report key and casts no vote. */
export interface Desk extends Drafts {
  /** Notes the readings of the head's newest report. Later readings are checked against them. */
  follow(head: TelemetryHead): Promise<void>;
  /** Resolves when the reading set of a decided report is among the published files. */
  hold(report: Report): Promise<void>;
  /** The number of devices in the report of an epoch. */
  deviceCount(epoch: bigint): Promise<number>;
  /** For each reading, whether it names a device that is not registered for its node. */
  areForeign(epoch: bigint, readings: readonly NamedDevices[]): Promise<boolean[]>;
  /** Nothing is written after this has resolved. */
  close(): Promise<void>;
}

/** Opens a desk in this thread. */
export function openDesk(options: HistoryOptions & Omit<DraftOptions, "history" | "reportStruct">): Desk {
  const history = startHistory(options);
  return {
    ...startDrafts({ ...options, history, reportStruct: REPORT_STRUCT }),
    async follow(head) {
      await history.stateAt(head);
    },
    async hold({ dataHash, devicesReportingCount }) {
      await history.set(dataHash, devicesReportingCount);
    },
    async deviceCount(epoch) {
      const endAt = epochEndAt(epoch);
      const lots = reportedLots(await options.registry.at(endAt), endAt);
      return lots.reduce((sum, { gpuCount }) => sum + Number(gpuCount), 0);
    },
    async areForeign(epoch, readings) {
      await options.registry.refresh?.();
      const directory = await options.registry.at(epochEndAt(epoch));
      return readings.map((reading) => foreignDeviceOf(reading, directory) !== undefined);
    },
    close: () => history.settled(),
  };
}
