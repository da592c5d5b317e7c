import type { Hex } from "../protocol/bytes.ts";
import { keccakText } from "../protocol/keccak.ts";
import type { Instance, SignedMessage } from "../protocol/telemetry/ballot.ts";
import { reportJson, type Report, type ReportJson } from "../protocol/telemetry/report.ts";
import { saveDecision, saveDraft, type Decision } from "../store/ballots.ts";
import type { Db } from "../store/db.ts";

// Once a key has signed a decision, its mark refuses any other for that epoch. So the decision is kept beside the mark,
// where it outlives a database that goes back to an earlier state.

interface Kept {
  readonly instance: string;
  readonly value: Hex;
  readonly quorum: readonly SignedMessage[];
  readonly decidedAt: string;
  readonly report: ReportJson | undefined;
}

const nameOf = ({ configDigest, epoch, kind }: Instance) => `${configDigest}/${epoch}/${kind}`;

/** A decision as a line of JSON, followed by the hash of that line. */
export function decisionText(instance: Instance, decision: Decision, report: Report | undefined): string {
  const kept: Kept = {
    ...decision,
    instance: nameOf(instance),
    decidedAt: String(decision.decidedAt),
    report: report && reportJson(report),
  };
  const line = JSON.stringify(kept);
  return `${line}\n${keccakText(line)}\n`;
}

/** Puts a kept decision back into the database, if it is that of this instance. Returns false if the text is damaged. */
export async function restoreDecision(db: Db, oracleId: number, instance: Instance, text: string): Promise<boolean> {
  const [line = "", hash] = text.split("\n");
  if (keccakText(line) !== hash) return false;
  const { instance: name, value, quorum, decidedAt, report } = JSON.parse(line) as Kept;
  if (name !== nameOf(instance)) return true;
  if (report !== undefined) await saveDraft(db, oracleId, instance.epoch, value, report);
  await saveDecision(db, oracleId, instance, { value, quorum, decidedAt: BigInt(decidedAt) });
  return true;
}
