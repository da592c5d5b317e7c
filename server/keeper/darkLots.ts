import { pledgedLots } from "../actions/pledgedLots.ts";
import { answerOr, type Contracts } from "../protocol/contracts.ts";
import { filingAt, findReportedEpoch } from "../protocol/filingAt.ts";
import { MissingHistory } from "../protocol/history.ts";
import { isDarkBetween, unpackMeter } from "../protocol/telemetry/meter.ts";
import { BPS } from "../protocol/units.ts";

// A burnt lot keeps most of its value for days, because its working share is an average of four weeks. Only its operator
// knows whether a dark lot will come back, so the keeper pays for no shares meanwhile.

/** Returns a function that gives a facility's lots which work less than in full, or are not up in the newest report. */
export function openDarkLots(contracts: Contracts): (facility: string) => Promise<bigint[]> {
  const { telemetry, valuation } = contracts;
  const pledgedTo = pledgedLots(contracts);
  let newest: { readonly commitment: string; readonly upLotIds: Set<bigint> | undefined } | undefined;

  return async (facility) => {
    const lotIds = await pledgedTo(facility);
    if (lotIds.length === 0) return [];
    const [lastEpoch, sharesBps] = await Promise.all([
      telemetry.lastEpoch(),
      // A valuation from before 0.3.0 has no working shares, so only the report counts there.
      Promise.all(lotIds.map((lotId) => answerOr(valuation.workingShareBps(lotId), BPS))),
    ]);
    const commitment = await telemetry.commitments(lastEpoch);
    try {
      if (newest?.commitment !== commitment) newest = { commitment, upLotIds: await findUpLots(contracts, lastEpoch) };
    } catch (error) {
      // A report that the node does not give shows no lot as running.
      if (error instanceof MissingHistory) return lotIds;
      throw error;
    }
    const { upLotIds } = newest;
    return lotIds.filter((lotId, place) => sharesBps[place]! < BPS || upLotIds?.has(lotId) === false);
  };
}

/** The lots that the newest report has, and does not show as dark. Undefined before a deployment's first report. */
async function findUpLots({ telemetry }: Contracts, lastEpoch: bigint): Promise<Set<bigint> | undefined> {
  const startEpoch = await telemetry.startEpoch();
  const epoch = await findReportedEpoch(telemetry, lastEpoch, startEpoch);
  if (epoch < startEpoch) return undefined;
  const [after, before] = await Promise.all([filingAt(telemetry, epoch), filingAt(telemetry, epoch - 1n)]);
  const earlier = new Map(before.meters.map((words) => [words.lotId, unpackMeter(words)]));
  const up = after.meters.filter((words) => !isDarkBetween(earlier.get(words.lotId), unpackMeter(words)));
  return new Set(up.map(({ lotId }) => lotId));
}
