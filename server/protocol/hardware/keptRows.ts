import type { Hex } from "../bytes.ts";
import { isUeid, isUuid, knownNames, namesOf, type Board, type BoardNames } from "../telemetry/boardNames.ts";
import type { DeviceList } from "../telemetry/deviceList.ts";
import { identityAnchor } from "../telemetry/identity.ts";
import { identityRootOf } from "../telemetry/identityTree.ts";

// A GPU goes on reporting over a swap only with the same index, name and host key. Inventories sort their exports as they
// like, and name GPUs by what they have, so a new list is arranged like the registered one.

/** A GPU of a lot's list, with the hash of its host's key. */
export interface HostedGpu extends BoardNames {
  /** The name under which it is registered. */
  readonly name: string;
  readonly keyHash: Hex;
}

export type NameKind = keyof BoardNames;

export function classifyName(name: string): NameKind {
  return isUuid(name) ? "uuid" : isUeid(name) ? "ueid" : "serial";
}

/** A GPU's name of one kind. Published identities do not say of which kind the registered name is. */
export function findName(gpu: HostedGpu, kind: NameKind): string | undefined {
  return gpu[kind] ?? (classifyName(gpu.name) === kind ? gpu.name : undefined);
}

const listNames = (gpu: HostedGpu) => [...new Set([gpu.name, ...knownNames(gpu)])];

export function listHostedGpus({ names, boards, hosts, hostIndexes }: DeviceList): HostedGpu[] {
  return names.map((name, row) => ({ name, keyHash: hosts[hostIndexes[row]!]!.keyHash, ...boards[row] }));
}

export function addHostKeys(boards: readonly Board[], keyHashes: ReadonlyMap<bigint, Hex>): HostedGpu[] {
  return boards.map((board) => ({ ...board, name: namesOf(board)[0]!, keyHash: keyHashes.get(board.nodeId)! }));
}

/** The place of the GPU that has each name; -1 for a name of several, such as the serial of a module. */
function indexByName(gpus: readonly HostedGpu[]): Map<string, number> {
  const places = new Map<string, number>();
  for (const [place, gpu] of gpus.entries())
    for (const name of listNames(gpu)) places.set(name, places.has(name) ? -1 : place);
  return places;
}

/**
 * For each GPU of `before`, its place in `after`; undefined if it has left. A row that contradicts the registered name is
 * another GPU, whatever else it shares.
 */
export function matchGpus(before: readonly HostedGpu[], after: readonly HostedGpu[]): (number | undefined)[] {
  const [formerPlaces, places] = [indexByName(before), indexByName(after)];
  const taken = new Set<number>();
  const take = (gpu: HostedGpu, name: string) => {
    const place = places.get(name) ?? -1;
    if (place === -1 || taken.has(place) || formerPlaces.get(name) === -1 || places.get(gpu.name) === -1)
      return undefined;
    if (name !== gpu.name && findName(after[place]!, classifyName(gpu.name)) !== undefined) return undefined;
    taken.add(place);
    return place;
  };
  const byOtherName = (gpu: HostedGpu) =>
    knownNames(gpu).reduce<number | undefined>((found, name) => found ?? take(gpu, name), undefined);
  return before.map((gpu) => take(gpu, gpu.name)).map((place, index) => place ?? byOtherName(before[index]!));
}

/**
 * A list of as many GPUs as `before`, in which each known GPU has its registered index and name, and the further names
 * that were known of it. New GPUs get the free indexes, those of their own host first.
 */
export function keepRows(list: DeviceList, before: readonly HostedGpu[]): DeviceList {
  const listed = listHostedGpus(list);
  const matches = matchGpus(before, listed);
  const rows = fillFreeRows(matches, before, listed);
  const listedNames = new Set(listed.flatMap(listNames));
  const gpus = rows.map((row, index): HostedGpu => {
    const [gpu, former] = [listed[row]!, before[index]!];
    if (matches[index] === undefined) return gpu;
    const names = (["uuid", "serial", "ueid"] as const).flatMap((kind) => {
      const known = findName(former, kind);
      const name = findName(gpu, kind) ?? (known === undefined || listedNames.has(known) ? undefined : known);
      return name === undefined ? [] : [[kind, name] as const];
    });
    return { name: former.name, keyHash: gpu.keyHash, ...Object.fromEntries(names) };
  });
  const hasOtherNames = list.boards.length > 0 || gpus.some((gpu) => listNames(gpu).length > 1);
  return {
    ...list,
    names: gpus.map(({ name }) => name),
    boards: hasOtherNames ? gpus.map(({ name: _name, keyHash: _keyHash, ...names }) => names) : [],
    withoutUuidCount: gpus.filter((gpu) => findName(gpu, "uuid") === undefined).length,
    lines: Uint32Array.from(rows, (row) => list.lines[row]!),
    hostIndexes: Uint32Array.from(rows, (row) => list.hostIndexes[row]!),
    identityRoot: identityRootOf(
      gpus.map(({ name, keyHash }) => ({ anchor: identityAnchor(name), nodeKeyHash: keyHash })),
    ),
  };
}

/** The row of `listed` for each index. */
function fillFreeRows(
  matches: readonly (number | undefined)[],
  before: readonly HostedGpu[],
  listed: readonly HostedGpu[],
): number[] {
  const matched = new Set(matches);
  // Rows are taken from the end of these arrays, and so in the order of the file.
  const newRows = [...listed.keys()].filter((row) => !matched.has(row)).reverse();
  const byHost = Map.groupBy(newRows, (row) => listed[row]!.keyHash);
  const inOwnHost = matches.map((row, index) => row ?? byHost.get(before[index]!.keyHash)?.pop());
  const placed = new Set(inOwnHost);
  const rest = newRows.filter((row) => !placed.has(row));
  return inOwnHost.map((row) => row ?? rest.pop()!);
}
