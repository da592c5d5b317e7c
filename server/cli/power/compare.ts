import { lotIn, type Programmes } from "../../actions/power/book.ts";
import { atMost } from "../../chain/atMost.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { Failure } from "../../base/failure.ts";
import type { Mode } from "../../model/power/dispatch.ts";
import { modeDone } from "../../model/power/record.ts";
import type { ProgrammeKind } from "../../schemas/power.ts";
import { emptyMeter, subtractMeter, unpackMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { epochOf, epochStartAt } from "../../protocol/units.ts";
import type { ChainContext } from "../verb.ts";
import { readRecord } from "./dispatch.ts";
import { epochsOf } from "./windows.ts";

const MODE_OF: Readonly<Record<ProgrammeKind, Mode>> = {
  DemandResponse: "demandResponse",
  EnergySale: "energySale",
  Mining: "mining",
};
const FILINGS_AT_ONCE = 4;

/**
 * The newest past hours of the dispatch helper's record beside what a lot did. Meters need not be Final. A commitment's
 * payment is shown at its first hour.
 */
export async function compare(context: ChainContext, book: Programmes, file: string, lotId: bigint, hourCount: number) {
  const record = readRecord(file);
  if (record === undefined)
    throw new Failure("Config_Record", `there is no file ${file}; rackbond power dispatch --record makes it`);
  const { gpuCount } = await lotIn(context, lotId);
  const advised = record.filter(({ epoch }) => epoch < epochOf(book.nowAt)).slice(-hourCount);

  const { telemetry } = context.contracts;
  const lastEpoch = await telemetry.lastEpoch();
  const epochs = new Set(advised.flatMap(({ epoch }) => (epoch > lastEpoch ? [] : [epoch - 1, epoch])));
  const meters = new Map(
    await atMost(FILINGS_AT_ONCE, [...epochs], async (epoch): Promise<[number, Meter]> => {
      const words = (await filingAt(telemetry, BigInt(epoch))).meters.find((meter) => meter.lotId === lotId);
      return [epoch, words === undefined ? emptyMeter(gpuCount) : unpackMeter(words)];
    }),
  );
  const commitments = book.commitments
    .filter((one) => BigInt(one.lotId) === lotId && one.state !== "Withdrawn")
    .map((one) => ({ ...one, ...epochsOf(one) }));

  const hours = advised.map((hour) => {
    const { epoch, mode, expectedUsd, isLate } = hour;
    const [before, after] = [meters.get(epoch - 1), meters.get(epoch)];
    const growth =
      before && after && after.gpuEnergyWh >= before.gpuEnergyWh ? subtractMeter(after, before) : undefined;
    const commitment = commitments.find(({ startEpoch, endEpoch }) => startEpoch <= epoch && epoch < endEpoch);
    const allocatedGpuSec = growth && Number(growth.allocatedGpuSec);
    return {
      startAt: epochStartAt(BigInt(epoch)),
      advised: mode,
      done: modeDone(hour, { committedTo: commitment && MODE_OF[commitment.kind], allocatedGpuSec }) ?? null,
      isLate,
      expectedUsd: Math.round(expectedUsd * 100) / 100,
      meteredWh: growth?.facilityEnergyWh ?? null,
      curtailedGpuSec: growth?.curtailedGpuSec ?? null,
      paidAssets: commitment?.startEpoch === BigInt(epoch) ? commitment.paidAssets : null,
    };
  });
  return {
    hours,
    knownHourCount: hours.filter(({ done }) => done !== null).length,
    followedHourCount: hours.filter((hour) => hour.done === hour.advised).length,
    paidAssets: hours.reduce((sum, { paidAssets }) => sum + BigInt(paidAssets ?? 0), 0n),
  };
}
