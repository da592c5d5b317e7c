import { awaitsFirstReport } from "../actions/due/firstReport.ts";
import { answerOr, answerOrRefusal, send, type Contracts } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC } from "../protocol/units.ts";
import { causeOf } from "../protocol/waits.ts";
import type { Turn } from "./action.ts";
import type { Recorder } from "./meters.ts";
import { recordTogether } from "./metersTogether.ts";

// Shows the valuation how much of the time each pledged lot has worked (docs/rules/values.md, "Working share").

const OBSERVED_SEC = 28n * DAY_SEC;
/** The valuation takes no older day. */
const RECENT_SEC = 3n * DAY_SEC;
/** How long after the start of a funding a lot may wait for its first report. */
const FIRST_REPORT_SEC = 7n * DAY_SEC;
/** Refusals that need no remedy: another caller was first, or the share may turn around in a later turn. */
const PASSING = ["Valuation_DayObserved", "Valuation_DayNotRecent", "Valuation_TurnTooSoon"];

/** Observes the newest Final midnight of a facility's lots. Returns whether a working share changed. */
export type Observe = (facility: string, lotIds: readonly bigint[], turn: Turn) => Promise<boolean>;

/** Records together the meters for the next observations of some lots, which may be of many facilities. */
export async function recordForObservations(
  { valuation }: Contracts,
  recorder: Recorder,
  lotIds: readonly bigint[],
  turn: Turn,
): Promise<void> {
  const dayAt = await recorder.newestDayAt(turn.nowAt, RECENT_SEC);
  if (dayAt === undefined) return;
  // An older valuation observes nothing.
  const last = await Promise.all(lotIds.map((lotId) => answerOr(valuation.observationOf(lotId), { dayAt })));
  const dueIds = lotIds.filter((_, place) => last[place]!.dayAt < dayAt);
  const meters = dueIds.flatMap((lotId) => [dayAt, dayAt - OBSERVED_SEC].map((at) => ({ lotId, at })));
  await recordTogether(recorder, meters, turn);
}

export function observer(contracts: Contracts, recorder: Recorder): Observe {
  const { telemetry, valuation } = contracts;

  /** A lot that was pledged just now may not be in a report yet. Observed then, it would count as dead for a day. */
  const isAwaited = async (address: string, lotId: bigint, dayAt: bigint): Promise<boolean> => {
    if ((await telemetry.firstEpoch(lotId)) !== 0n) return false;
    const facility = contracts.facility(address);
    if ((await facility.paymentCount()) > 0n) return false;
    if (dayAt < (await facility.periodStartAt()) + FIRST_REPORT_SEC) return true;
    return await awaitsFirstReport(contracts, address, lotId);
  };

  /** Observes one lot whose meters are recorded. Returns whether its share changed. */
  const observeLot = async (lotId: bigint, dayAt: bigint, turn: Turn): Promise<boolean> => {
    const subject = `lot ${lotId}`;
    const answer = await answerOrRefusal(valuation.observe.staticCall(lotId, dayAt));
    // In a dry run the meters were only noted.
    if (answer instanceof Refusal && !(turn.isDryRun && answer.code === "Telemetry_NotRecorded")) {
      if (!PASSING.includes(answer.code)) turn.defer({ subject: `meters of ${subject}`, cause: causeOf(answer) });
      return false;
    }
    const beforeBps = await valuation.workingShareBps(lotId);
    await turn.act({ verb: "observe", subject }, () => send(valuation.observe(lotId, dayAt)));
    return (await valuation.workingShareBps(lotId)) !== beforeBps;
  };

  return async (address, lotIds, turn) => {
    const dayAt = await recorder.newestDayAt(turn.nowAt, RECENT_SEC);
    if (dayAt === undefined) return false;
    const areDue = await Promise.all(
      lotIds.map(
        async (lotId) =>
          (await valuation.observationOf(lotId)).dayAt < dayAt && !(await isAwaited(address, lotId, dayAt)),
      ),
    );
    const dueIds = lotIds.filter((_, place) => areDue[place]);
    for (const at of [dayAt, dayAt - OBSERVED_SEC]) await recorder.recordAll(dueIds, at, turn);
    let hasChanged = false;
    for (const lotId of dueIds) {
      await turn.isolate(`meters of lot ${lotId}`, async () => {
        if (await observeLot(lotId, dayAt, turn)) hasChanged = true;
      });
    }
    return hasChanged;
  };
}
