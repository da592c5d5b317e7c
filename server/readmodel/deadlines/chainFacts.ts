import { silentFromAtOf, stalledRentOf } from "../../actions/due/stalledRent.ts";
import { sum } from "../../protocol/bigints.ts";
import { trial, type Contracts } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";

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

/** If no report comes: when half of the time for the next one is over, when all of it, and when silence begins. */
export async function silenceOf(contracts: Contracts) {
  const silentAt = await silentFromAtOf(contracts);
  if (silentAt === undefined) return undefined;
  const { telemetry } = contracts;
  const [silenceSec, maxDelaySec] = await Promise.all([telemetry.SILENCE_SEC(), telemetry.maxDelaySec()]);
  const tooLateAt = silentAt - silenceSec;
  return { lateAt: Number(tooLateAt - maxDelaySec / 2n), tooLateAt: Number(tooLateAt), silentAt: Number(silentAt) };
}
