import { registryClock, type ContractEvent } from "../../audit/registryHistory.ts";
import { Failure } from "../../base/failure.ts";
import type { RegistryEvent } from "../../chain/registryFacts.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { monthNameOf } from "../../protocol/calendar.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { namedIdentityRoot, parseIdentities } from "../../protocol/telemetry/identityTree.ts";
import { addMeter, emptyMeter, subtractMeter, unpackMeter } from "../../protocol/telemetry/meter.ts";
import type { SignedReading } from "../../protocol/telemetry/publication.ts";
import type { Report } from "../../protocol/telemetry/report.ts";
import { epochStartAt } from "../../protocol/units.ts";
import { STANDING_NAMES, openLists, traceStandings } from "../../readmodel/record/lists.ts";
import {
  addHour,
  addLater,
  indexList,
  openSums,
  type GpuList,
  type GpuSums,
  type LotHour,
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
  const pendingGaps = servedGaps.filter((_, at) => served!.gaps[at]!.isPending);
  const servedEpoch = Math.min(lastEpoch, Number(served?.toEpoch ?? -1));
  const continuedFromEpoch = Number(served?.continuedFromEpoch ?? 0);
  /** By month: all hours, and those that the server says it knows. */
  const [whole, asServed] = [new Map<string, LotSums>(), new Map<string, LotSums>()];
  let prior = { epoch: 0, meter: emptyMeter(0n) };
  let standIn: { root: Hex; list: GpuList | undefined } | undefined;

  /** Undefined if nobody publishes the list. The audit itself refuses that if a reading needs it. */
  const readList = (root: Hex) =>
    files
      .file("identities", root, async (lines) => {
        const { gpuCount } = prior.meter;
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

  const findList = openLists(
    { roots, standings: traceStandings(roots[0]!, listStandingEvents(events, lotId)) },
    readList,
  );

  /** An hour as the server must have counted it. It may lack a list, but not choose one that the lot has not yet had. */
  const restate = async (hour: LotHour): Promise<LotHour> => {
    const { epoch, listedAt } = hour;
    // Of an hour that it has yet to read, a server does not even have the meter.
    if (countHours(pendingGaps, epoch, epoch) > 0) return { ...hour, list: undefined, growth: emptyMeter(0n) };
    if (countHours(servedGaps, epoch, epoch) > 0) return { ...hour, list: undefined };
    const stated = served?.unlisted?.find((one) => Number(one.fromEpoch) <= epoch && epoch <= Number(one.toEpoch));
    const root =
      stated && roots.find((one) => one.identityRoot === stated.identityRoot && one.fromAt <= listedAt)?.identityRoot;
    if (root === undefined || root === hour.standIn) return hour;
    if (standIn?.root !== root) standIn = { root, list: await readList(root) };
    return { ...hour, list: standIn.list, standIn: root, attested: undefined };
  };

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
      record: describeRecord(lotId, span, stated, summary, all),
      rows: placed.flatMap((gpu) => listRows(gpu, gaps, parts)),
    };
  };

  return {
    async addReport({ epoch, meters }: Report, readings: readonly SignedReading[]): Promise<void> {
      const words = meters.find((one) => one.lotId === lotId);
      const before = prior;
      prior = { epoch: Number(epoch), meter: words === undefined ? emptyMeter(0n) : unpackMeter(words) };
      const list = words === undefined || epoch > lastEpoch ? undefined : await findList(epoch);
      if (list === undefined) return;
      const devices = readings.flatMap(({ reading }) => (reading.lotId === lotId ? reading.devices : []));
      const hour = {
        epoch: prior.epoch,
        priorEpoch: before.epoch,
        growth: subtractMeter(prior.meter, before.meter),
        ...list,
        rows: new Map(devices.map((device) => [device.deviceId, device])),
      };
      const month = monthNameOf(epochStartAt(epoch));
      const sumsIn = (months: Map<string, LotSums>) => months.get(month) ?? months.set(month, openSums()).get(month)!;
      addHour(sumsIn(whole), hour);
      if (hour.epoch <= servedEpoch) addHour(sumsIn(asServed), { ...(await restate(hour)), continuedFromEpoch });
    },
    tabulateWhole: () => tabulate(whole, lastEpoch),
    /** What the server must say, given the hours that it calls unknown or unlisted. */
    tabulateAsServed: () => tabulate(asServed, servedEpoch, served?.gaps),
  };
}

/** In the form in which a server stores them. */
function listStandingEvents(events: readonly ContractEvent[], lotId: bigint): RegistryEvent[] {
  const names: readonly string[] = STANDING_NAMES;
  return events
    .filter(({ contract, name, args }) => contract === "registry" && names.includes(name) && args["lotId"] === lotId)
    .map(({ name, args, blockAt }) => {
      const texts = Object.entries(args).map(([field, value]) => [
        field,
        typeof value === "bigint" ? String(value) : value,
      ]);
      return { time: blockAt, name, args: Object.fromEntries(texts) as unknown } as RegistryEvent;
    });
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
