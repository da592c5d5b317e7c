import { registryClock, type ContractEvent } from "../../audit/registryHistory.ts";
import { Failure } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { monthNameOf } from "../../protocol/calendar.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { namedIdentityRoot, parseIdentities } from "../../protocol/telemetry/identityTree.ts";
import { addMeter, emptyMeter, subtractMeter, unpackMeter } from "../../protocol/telemetry/meter.ts";
import type { SignedReading } from "../../protocol/telemetry/publication.ts";
import type { Report } from "../../protocol/telemetry/report.ts";
import { epochStartAt } from "../../protocol/units.ts";
import {
  addHour,
  addLater,
  findRoot,
  indexList,
  openSums,
  type GpuList,
  type GpuSums,
  type LotSums,
} from "../../readmodel/record/sums.ts";
import {
  countHours,
  describeRecord,
  findLastEpoch,
  listRows,
  placeGpus,
  rankByDowntime,
  splitByMonth,
  summarise,
} from "../../readmodel/record/table.ts";
import type { RootRow } from "../../readmodel/registry/boardSearch.ts";
import type { LotRecord } from "../../schemas/record.ts";
import type { FileSources } from "../../store/fileSources.ts";
import type { Table } from "./record.ts";

// Makes a lot's service record from the readings that an audit has checked, with the server's own sums.

interface Recomputing {
  readonly lotId: bigint;
  readonly events: readonly ContractEvent[];
  readonly files: FileSources;
  readonly finalEpoch: bigint | undefined;
  readonly served: LotRecord | undefined;
}

export function startRecomputing({ lotId, events, files, finalEpoch, served }: Recomputing) {
  const roots = listRoots(events, lotId);
  if (roots.length === 0)
    throw new Failure("Config_NoLot", `--lot ${lotId}: the chain has no such lot; give a lot's number`);
  const registry = registryClock(events.filter(({ contract }) => contract === "registry"));
  const lastEpoch = finalEpoch === undefined ? -1 : findLastEpoch(roots, finalEpoch);
  const servedGaps = (served?.gaps ?? []).map((gap) => ({
    fromEpoch: Number(gap.fromEpoch),
    toEpoch: Number(gap.toEpoch),
  }));
  const servedEpoch = Math.min(lastEpoch, Number(served?.toEpoch ?? -1));
  /** By month: all hours, and those that the server says it knows. */
  const [whole, asServed] = [new Map<string, LotSums>(), new Map<string, LotSums>()];
  let prior = { epoch: 0, meter: emptyMeter(0n) };
  let known: { root: Hex; list: GpuList | undefined } | undefined;

  /** A list that nobody publishes leaves its hours unknown. The audit itself refuses that if a reading needs the list. */
  const readList = (root: Hex, gpuCount: bigint) =>
    files
      .file("identities", root, async (lines) => {
        const devices = await parseIdentities(lines, Number(gpuCount));
        const found = namedIdentityRoot(devices, (nodeId) => {
          const keyHash = registry.keyHashOf(nodeId);
          demand(keyHash !== undefined, "Identities_UnknownNode", { lotId, nodeId });
          return keyHash;
        });
        demand(found === root, "Identities_WrongRoot", { lotId, found });
        return indexList(devices, gpuCount);
      })
      .catch((error: unknown) => {
        if (!(error instanceof Refusal)) throw error;
        return undefined;
      });

  const tabulate = (months: ReadonlyMap<string, LotSums>, toEpoch: number, given?: LotRecord["gaps"]): Table => {
    const all = [...months.values()];
    const span = all[0] && { fromEpoch: all[0].fromEpoch!, toEpoch };
    const gaps = [...months].flatMap(([month, own]) => own.gaps.map((gap) => ({ month, ...gap, isPending: false })));
    const gpus = new Map<Hex, GpuSums>();
    for (const month of all) addLater(gpus, month.gpus);
    const placed = rankByDowntime(placeGpus(gpus, roots));
    const growth = all.reduce((sum, month) => addMeter(sum, month.growth), emptyMeter(0n));
    const parts = (span ? splitByMonth(span) : []).map((hours) => ({ ...hours, gpus: months.get(hours.month)?.gpus }));
    const summary = summarise(placed, growth, all.length + gaps.length);
    const stated = given?.map((gap, at) => ({ ...gap, ...servedGaps[at]! })) ?? gaps;
    return {
      record: describeRecord(lotId, span, stated, summary),
      rows: placed.flatMap((gpu) => listRows(gpu, gaps, parts)),
    };
  };

  return {
    async addReport({ epoch, meters }: Report, readings: readonly SignedReading[]): Promise<void> {
      const [words, root] = [meters.find((one) => one.lotId === lotId), findRoot(roots, epoch)];
      const before = prior;
      prior = { epoch: Number(epoch), meter: words === undefined ? emptyMeter(0n) : unpackMeter(words) };
      if (words === undefined || root === undefined || epoch > lastEpoch) return;
      if (known?.root !== root.identityRoot)
        known = { root: root.identityRoot, list: await readList(root.identityRoot, prior.meter.gpuCount) };
      const devices = readings.flatMap(({ reading }) => (reading.lotId === lotId ? reading.devices : []));
      const hour = {
        epoch: prior.epoch,
        priorEpoch: before.epoch,
        growth: subtractMeter(prior.meter, before.meter),
        listedAt: Number(root.fromAt),
        list: known.list,
        rows: new Map(devices.map((device) => [device.deviceId, device])),
      };
      const month = monthNameOf(epochStartAt(epoch));
      const sumsIn = (months: Map<string, LotSums>) => months.get(month) ?? months.set(month, openSums()).get(month)!;
      addHour(sumsIn(whole), hour);
      const isKnown = countHours(servedGaps, hour.epoch, hour.epoch) === 0;
      if (hour.epoch <= servedEpoch) addHour(sumsIn(asServed), isKnown ? hour : { ...hour, list: undefined });
    },
    tabulateWhole: () => tabulate(whole, lastEpoch),
    /** What the server must say, given the hours that it calls unknown. */
    tabulateAsServed: () => tabulate(asServed, servedEpoch, served?.gaps),
  };
}

function listRoots(events: readonly ContractEvent[], lotId: bigint): RootRow[] {
  const names = ["LotRegistered", "DevicesSwapped", "LotRetired"];
  const changes = events.filter(
    ({ contract, name, args }) => contract === "registry" && names.includes(name) && args["lotId"] === lotId,
  );
  return changes.flatMap(({ name, args, blockAt }, at) => {
    if (name === "LotRetired") return [];
    const { identityRoot } = (args["lot"] ?? args) as { identityRoot: Hex };
    const next = changes[at + 1];
    return {
      lotId,
      identityRoot,
      fromAt: blockAt,
      untilAt: next?.blockAt ?? null,
      isRetired: next?.name === "LotRetired",
    };
  });
}
