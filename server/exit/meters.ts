import { filingAt } from "../protocol/filingAt.ts";
import { answerOr, answerOrRefusal } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { filingCall } from "../protocol/telemetry/report.ts";
import { EPOCH_SEC, epochEndAt } from "../protocol/units.ts";
import { dateText } from "./reasons.ts";
import { attempt, timeOf, type Exit } from "./steps.ts";

/** Makes a lot's meter at a full hour readable for the contracts, from the chain's events. Returns whether it is. */
export async function recordMeter(exit: Exit, lotId: bigint, timeAt: bigint): Promise<boolean> {
  const { telemetry, registry } = exit.contracts;
  const wantedEpoch = timeAt / EPOCH_SEC - 1n;
  const isReadable = async () => !((await answerOrRefusal(telemetry.meterAt(lotId, wantedEpoch))) instanceof Refusal);
  const record = async (verb: "record" | "recordEnds", epoch: bigint) => {
    const filing = await filingAt(telemetry, epoch);
    const places = filing.meters.flatMap((meter, place) => (meter.lotId === lotId ? [place] : []));
    const call = telemetry[verb].populateTransaction(epoch, filingCall(filing), places);
    return await attempt(exit, `record the meter of lot ${lotId} at ${dateText(epochEndAt(epoch))}`, call);
  };
  if (await isReadable()) return true;
  const lastEpoch = await telemetry.lastEpoch();
  if (wantedEpoch > lastEpoch)
    return (await declareSilence(exit, wantedEpoch)) && (await recordMeter(exit, lotId, epochEndAt(lastEpoch)));
  if (!(await record("record", wantedEpoch))) return false;
  if (await isReadable()) return true;
  // Reports leave a retired lot out. Its last meter is valid for good.
  const retiredAt = await answerOr(registry.retiredAt(lotId), 0n);
  return retiredAt !== 0n && (await record("recordEnds", (retiredAt - 1n) / EPOCH_SEC));
}

/** Makes an epoch that the oracles never filed count as skipped. Returns whether it does. */
async function declareSilence(exit: Exit, epoch: bigint): Promise<boolean> {
  const { telemetry } = exit.contracts;
  const missing = `There is no report for the hour before ${dateText(epochEndAt(epoch))}`;
  const silentUntilEpoch = await answerOr(telemetry.silentUntilEpoch(), undefined);
  if (silentUntilEpoch === undefined) {
    exit.note(`${missing}, and this deployment's contracts cannot go on without oracles`);
    return false;
  }
  if (epoch <= silentUntilEpoch) return true;
  const deadlineAt = epochEndAt(epoch) + (await telemetry.maxDelaySec());
  if ((await timeOf(exit)) <= deadlineAt) {
    exit.note(`${missing}; the oracles have time until ${dateText(deadlineAt)}`);
    return false;
  }
  const text = "declare the oracles silent, so that hours without a report count as not delivered";
  return await attempt(exit, text, telemetry.declareSilence.populateTransaction());
}
