import { answerOrRefusal } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { EPOCH_SEC } from "../protocol/units.ts";
import type { Turn } from "./action.ts";
import type { Recorder } from "./meters.ts";

// Every record repeats its hour's whole report, which costs ten times as much as a meter if there are 350 lots. So each
// part of a turn first records together what several of its lots need. A call still asks for its own meters afterwards,
// and reports what it waits for.

/** A lot's meter at the end of an hour. */
export interface NeededMeter {
  readonly lotId: bigint;
  readonly at: bigint;
}

/** A call that names a missing meter when it is tried. `lastAt` is the time of the latest meter that it needs. */
export interface MeteredCall {
  readonly ask: () => Promise<unknown>;
  readonly lastAt: bigint;
}

/** Records those of these meters that are Final and share their hour with another lot's. */
export async function recordTogether(recorder: Recorder, meters: readonly NeededMeter[], turn: Turn): Promise<void> {
  const hours = [...Map.groupBy(meters, ({ at }) => at)].sort(([a], [b]) => Number(a - b));
  for (const [at, ofHour] of hours) {
    const lotIds = [...new Set(ofHour.map(({ lotId }) => lotId))].sort((a, b) => Number(a - b));
    if (lotIds.length > 1)
      await turn.isolate(`meters of epoch ${at / EPOCH_SEC - 1n}`, () => recorder.recordSeveral(lotIds, at, turn));
  }
}

/** The same for the meters that some calls ask for, one after the other. */
export async function prepareTogether(recorder: Recorder, calls: readonly MeteredCall[], turn: Turn): Promise<void> {
  const asked = new Set<string>();
  const findMissing = async (call: MeteredCall) => {
    // Any other error comes again when the call is sent.
    const refusal = await answerOrRefusal(call.ask()).catch(() => undefined);
    if (!(refusal instanceof Refusal) || refusal.code !== "Telemetry_NotRecorded" || asked.has(refusal.message))
      return [];
    if (!(await recorder.isFinal(call.lastAt, turn.nowAt).catch(() => false))) return [];
    const { lotId, epoch } = refusal.facts;
    return [{ call, message: refusal.message, lotId: BigInt(lotId!), at: (BigInt(epoch!) + 1n) * EPOCH_SEC }];
  };
  for (let open = calls; open.length > 1;) {
    const missing = (await Promise.all(open.map(findMissing))).flat();
    for (const { message } of missing) asked.add(message);
    await recordTogether(recorder, missing, turn);
    open = missing.map(({ call }) => call);
  }
}
