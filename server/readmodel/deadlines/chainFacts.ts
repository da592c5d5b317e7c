import { silentFromAtOf, stalledRentOf } from "../../actions/due/stalledRent.ts";
import { sum } from "../../protocol/bigints.ts";
import { trial, type Contracts } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { readReportDeadlineAt } from "../../protocol/telemetry/deadline.ts";
import { DAY_SEC, EPOCH_SEC } from "../../protocol/units.ts";
import type { Facility } from "../../schemas/api.ts";

// The facts of deadlines that the contracts are asked for, so that their rules are not written a second time.

/** The pledged lots whose rent is stalled, and whether a default is refused for cash that only this rent makes up. */
export async function stallOf(contracts: Contracts, address: string, lotIds: readonly string[]) {
  const lots = await stalledRentOf(contracts, address, lotIds.map(BigInt));
  if (lots.length === 0) return undefined;
  const facility = contracts.facility(address);
  const trials = Array.from({ length: Number(await facility.classCount()) }, (_, index) => [
    trial(facility.declareInterestDefault.staticCall(index)),
    trial(facility.declareMaturityDefault.staticCall(index)),
  ]);
  const stalledAssets = sum(lots.map(({ assets }) => assets));
  const preventsDefault = (await Promise.all(trials.flat())).some(
    (answer) =>
      answer instanceof Refusal &&
      answer.code === "Facility_CashCovers" &&
      BigInt(answer.facts["cashAssets"]!) - stalledAssets < BigInt(answer.facts["neededAssets"]!),
  );
  return { lotIds: lots.map(({ lotId }) => String(lotId)), preventsDefault };
}

/** Those of a facility's lots that anyone can release now. */
export async function releasableOf(contracts: Contracts, address: string, lotIds: readonly string[]) {
  const { release } = contracts.facility(address);
  const answers = await Promise.all(lotIds.map((lotId) => trial(release.staticCall(lotId))));
  return lotIds.filter((_, place) => !(answers[place] instanceof Refusal));
}

/** A breach from before a lot's first report can be cured within this time of that report. */
const FIRST_CURE_SEC = 3n * DAY_SEC;

/** The lots whose reporting covenant was declared broken before their first report, while no cure is overdue. */
export async function findNewLots({ telemetry }: Contracts, breaches: Facility["breaches"], nowAt: bigint) {
  const dark = breaches.filter(({ trigger }) => trigger === "Coverage");
  const firstEpochs = await Promise.all(dark.map(({ subjectId }) => telemetry.firstEpoch(subjectId)));
  const isNew = (openedAt: bigint, firstEpoch: bigint) => {
    // A report is filed in the hour after its own.
    const filedByAt = (firstEpoch + 2n) * EPOCH_SEC;
    return firstEpoch === 0n || (openedAt < filedByAt && nowAt < filedByAt + FIRST_CURE_SEC);
  };
  return dark.filter(({ openedAt }, place) => isNew(BigInt(openedAt), firstEpochs[place]!)).map((one) => one.subjectId);
}

/** If no report comes: when half of the time for the next one is over, when all of it, and when silence begins. */
export async function silenceOf(contracts: Contracts) {
  const silentAt = await silentFromAtOf(contracts);
  if (silentAt === undefined) return undefined;
  const { telemetry } = contracts;
  const [silenceSec, maxDelaySec] = await Promise.all([telemetry.SILENCE_SEC(), telemetry.maxDelaySec()]);
  const [lateAt, tooLateAt] = [silentAt - silenceSec - maxDelaySec / 2n, await readReportDeadlineAt(telemetry)];
  return { lateAt: Number(lateAt), tooLateAt: Number(tooLateAt), silentAt: Number(silentAt) };
}
