import { lacksFunction } from "../../older/marks.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { PUBLIC_ROLE_ID } from "../../protocol/restricted.ts";
import { filingCall, type Filing } from "../../protocol/telemetry/report.ts";
import { accessOf, type Governance, type OfficeCall } from "./authority.ts";
import { timeText } from "./outline.ts";
import type { Act, Additions } from "./transactions.ts";

// Former oracles can halt telemetry with each false hour of their own that is not recorded. So the transaction that
// upholds the reports also records the newest Final hour, which covers all hours before it. A rollback removes those hours.

const TELEMETRY = INTERFACES.telemetry;
const UPHOLD = TELEMETRY.encodeFunctionData("resolve", [false]);
const RECORD = TELEMETRY.getFunction("record").selector;
const NEWEST_RECORDED = TELEMETRY.getFunction("newestRecordedEpoch").selector;
const AGAIN = "former oracles can halt telemetry again with a fault of their own";

export function isRecording({ deployment }: Governance, { to, data }: OfficeCall): boolean {
  return to === deployment.addresses.telemetry && data.startsWith(RECORD);
}

/** The call of `record` that goes with a `resolve` which upholds the reports. */
export async function planRecording(governance: Governance, from: string, acts: readonly Act[]): Promise<Additions> {
  const { contracts, deployment } = governance;
  const { telemetry: to } = deployment.addresses;
  const isUpheld = acts.some((act) => act.verb === "call" && act.to === to && act.data === UPHOLD);
  if (!isUpheld || acts.some((act) => isRecording(governance, act))) return { calls: [], warnings: [] };
  // A Faults of 0.9.0 or earlier never calls this view, and halts for a recorded hour too.
  if (isOlderSystem(deployment.addresses) && (await lacksFunction(contracts.faults, NEWEST_RECORDED)))
    return { calls: [], warnings: [] };
  const { isMember, delaySec } = await accessOf(governance, from, { to, data: RECORD });
  if (!isMember || delaySec > 0) {
    const remedy = `rackbond govern propose authority.setTargetFunctionRole telemetry ${RECORD} ${PUBLIC_ROLE_ID}`;
    const warning = `This deployment cannot record an hour in the same transaction, and until the keeper has done so, ${AGAIN}. The administrator changes that with: ${remedy}`;
    return { calls: [], warnings: [warning] };
  }
  try {
    const { final, finalAt } = await findNewestFinal(governance);
    const data = final && TELEMETRY.encodeFunctionData("record", [final.epoch, filingCall(final.filing), []]);
    return {
      calls: data === undefined ? [] : [{ to, data }],
      warnings:
        finalAt === undefined
          ? []
          : [`The newest hour can be recorded only from ${timeText(finalAt)} on. If this is sent before, ${AGAIN}.`],
    };
  } catch (error) {
    if (!(error instanceof MissingHistory)) throw error;
    return {
      calls: [],
      warnings: [
        `The chain node lacks the newest reports, so none is recorded, and ${AGAIN}. Use a node with all events.`,
      ],
    };
  }
}

/** The newest Final hour, if it is not recorded; and when the newest hour of all becomes Final, if that is still to come. */
async function findNewestFinal({ contracts: { telemetry }, nowAt }: Governance) {
  const [lastEpoch, recordedEpoch, startEpoch, challengeSec] = await Promise.all([
    telemetry.lastEpoch(),
    telemetry.newestRecordedEpoch(),
    telemetry.startEpoch(),
    telemetry.challengeSec(),
  ]);
  let final: { epoch: bigint; filing: Filing } | undefined;
  let finalAt: number | undefined;
  // Hours are filed in their order. The search begins with the newest, which is Final after a halt of a day.
  let [low, high] = [recordedEpoch < startEpoch ? startEpoch : recordedEpoch + 1n, lastEpoch];
  for (let epoch = high; low <= high; epoch = (low + high) / 2n) {
    const filing = await filingAt(telemetry, epoch);
    const at = Number(filing.submittedAt + challengeSec);
    if (at <= nowAt) [final, low] = [{ epoch, filing }, epoch + 1n];
    else [finalAt, high] = [finalAt ?? at, epoch - 1n];
  }
  return { final, finalAt };
}
