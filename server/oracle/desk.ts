import type { TelemetryHead } from "../chain/telemetryHead.ts";
import type { Report } from "../protocol/telemetry/report.ts";
import { REPORT_STRUCT } from "./filing.ts";
import { startDrafts, type DraftOptions, type Drafts } from "./reportDrafts.ts";
import { startHistory, type HistoryOptions } from "./reportedSets.ts";

/** The work of an oracle that grows with the fleet. A desk has no report key and casts no vote. */
export interface Desk extends Drafts {
  /** Notes the readings of the head's newest report. Later readings are checked against them. */
  follow(head: TelemetryHead): Promise<void>;
  /** Resolves when the reading set of a decided report is among the published files. */
  hold(report: Report): Promise<void>;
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
    close: () => history.settled(),
  };
}
