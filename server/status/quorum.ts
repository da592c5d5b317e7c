import { utcText } from "../protocol/calendar.ts";
import { counted } from "../protocol/plural.ts";
import { readReportDeadlineAt } from "../protocol/telemetry/deadline.ts";
import { quorumCount } from "../protocol/telemetry/quorum.ts";
import type { Finding } from "./findings.ts";
import { spanText, type Network } from "./network.ts";

// Whether enough oracles can vote for a report, and what it means if they cannot.

export const QUORUM_KEY = "quorum";
const LOSS = "A lost hour earns no hourly rent, and gives no credit for downtime";

export interface Voter {
  /** Whether a fault is known to keep it from voting. An oracle that could not be checked may well vote. */
  readonly isOut: boolean;
  readonly methodologyHash: string | undefined;
}

export interface Quorum {
  readonly allCount: number;
  readonly neededCount: number;
  /** The most oracles that can vote for one report. */
  readonly ableCount: number;
  readonly isLost: boolean;
}

export function countQuorum(voters: readonly Voter[]): Quorum {
  const able = voters.filter(({ isOut }) => !isOut);
  const agreeingCount = (hash: string | undefined) =>
    able.filter(({ methodologyHash }) => methodologyHash === undefined || methodologyHash === hash).length;
  const ableCount = Math.max(0, ...able.map(({ methodologyHash }) => agreeingCount(methodologyHash)));
  const neededCount = quorumCount(Math.floor((voters.length - 1) / 3));
  return { allCount: voters.length, neededCount, ableCount, isLost: ableCount < neededCount };
}

/** The consequence of a fault that keeps one oracle from voting. */
export function describeAbsence({ neededCount, ableCount, isLost }: Quorum): string {
  if (isLost) return "The quorum is lost, so no report is made";
  const count = ableCount - neededCount + 1;
  return `Reports go on while the others vote, but stop if ${counted(count, "more oracle")} ${count === 1 ? "fails" : "fail"}`;
}

/** `needs` are the facts by which the missing oracles are known to be missing. */
export async function describeLostQuorum(
  network: Network | undefined,
  { allCount, neededCount, ableCount }: Quorum,
  needs: readonly string[],
): Promise<Finding> {
  return {
    state: "fail",
    text: `no quorum: ${ableCount} of ${allCount} can vote together, and ${neededCount} ${neededCount === 1 ? "is" : "are"} needed`,
    consequence: `No report is made. ${await describeDeadline(network)}`,
    remedy: `Bring ${counted(neededCount - ableCount, "more oracle")} back (docs/guide/running/incidents.md#a-lost-quorum)`,
    watch: { key: QUORUM_KEY, needs },
  };
}

/** When the first hour without a report is lost. A node that fails must not hide the fault, so this never throws. */
export async function describeDeadline(network: Network | undefined): Promise<string> {
  const deadlineAt = network && (await readReportDeadlineAt(network.contracts.telemetry).catch(() => undefined));
  if (network === undefined || deadlineAt === undefined)
    return `The deadline is not known without the chain; by default an hour is lost three days after its end. ${LOSS}`;
  const leftSec = Number(deadlineAt) - network.head.timeAt;
  return leftSec >= 0
    ? `Unless reports resume by ${utcText(deadlineAt)}, in ${spanText(leftSec)}, hours are lost for good. ${LOSS}`
    : `The deadline passed at ${utcText(deadlineAt)}, and since then one more hour is lost for good every hour. ${LOSS}`;
}
