import { boardNameOf } from "../agent/node.ts";
import type { FoundGpu, GpuUse } from "../agent/prometheus.ts";
import { pagesOf } from "../base/pages.ts";
import { isSameModel } from "../protocol/hardware/gpuModels.ts";
import { MAX_DEVICES } from "../protocol/telemetry/reading.ts";
import type { Host } from "./folder.ts";

// Matches the GPUs that Prometheus shows with the known hosts. Labels change, so none is taken for an identity.

/** What a pull needs to find a host's GPUs again. */
export const foundWith = ({ targets, aliases = {} }: Partial<Host>) => ({
  targets,
  registeredNames: new Map(Object.entries(aliases)),
});

/** Whether two exporters' names mean one model. The end of AMD's part number is a revision. */
export function isOneModel(one: string, other: string): boolean {
  const plain = (name: string) => name.replaceAll("_", " ").replace(/^(\d{3}-[A-Z]\d{5})-\w+$/i, "$1");
  return isSameModel(plain(one), plain(other));
}

/** The GPUs under the names by which the fleet knows them, whichever of their ids the exporter now prefers. */
export function asKnown(found: readonly FoundGpu[], fleet: readonly Host[]): FoundGpu[] {
  const listed = new Set(fleet.flatMap(({ uuids }) => uuids));
  const aliases = new Map(fleet.flatMap((host) => Object.entries(host.aliases ?? {})));
  return found.flatMap((gpu) => {
    const ids = [gpu.uuid, ...(gpu.otherIds ?? [])].map((id) => boardNameOf(id, {}));
    const known = new Set(ids.map((id) => aliases.get(id) ?? id).filter((id) => listed.has(id)));
    // The two dies of a board share its serial number, so it is no other id of either.
    const otherIdsOf = (uuid: string) => (ids.length === 2 ? ids.filter((id) => id !== uuid && id !== "") : []);
    return (known.size === 0 ? [ids[0]!] : [...known]).map((uuid) => ({ ...gpu, uuid, otherIds: otherIdsOf(uuid) }));
  });
}

function withSightings(host: Host, gpus: readonly FoundGpu[]): Host {
  const targets = [...new Set(gpus.flatMap(({ target }) => target ?? []))];
  const aliases = gpus.flatMap(({ uuid, otherIds = [] }) => otherIds.map((id) => [id, uuid] as const));
  return {
    ...host,
    ...(targets.length > 0 && { targets }),
    ...(aliases.length > 0 && { aliases: { ...host.aliases, ...Object.fromEntries(aliases) } }),
  };
}

/**
 * The hosts as Prometheus now shows them. A host takes a new name if most of its GPUs have that name and none has the old
 * one. It never takes the name of another host, since its GPUs have then been moved there.
 */
export function renamed(known: readonly Host[], found: readonly FoundGpu[]): Host[] {
  const byUuid = new Map(found.map((gpu) => [gpu.uuid, gpu]));
  const hosts = known.map((host) => {
    const gpus = host.uuids.flatMap((uuid) => byUuid.get(uuid) ?? []);
    const byName = Map.groupBy(gpus, ({ hostname }) => hostname);
    const agreed = [...byName].find(([, own]) => 2 * own.length > host.uuids.length)?.[0];
    return { host, gpus, wanted: agreed === undefined || byName.has(host.hostname) ? host.hostname : agreed };
  });
  const rivals = Map.groupBy(hosts, ({ host, wanted }) => (host.uuids.length === 0 ? undefined : wanted));
  return hosts.map(({ host, gpus, wanted }) => {
    const isOwn = rivals.get(wanted)?.every((one) => one.host.hostname === host.hostname) === true;
    return withSightings({ ...host, hostname: isOwn ? wanted : host.hostname }, gpus);
  });
}

/**
 * The known hosts under their newest names, then hosts for the new GPUs. A GPU that may have replaced a listed one
 * is only passed to `onSwapped`, since it would otherwise be pledged on top of it.
 */
export function mergedFleet(
  known: readonly Host[],
  found: readonly FoundGpu[],
  uses: ReadonlyMap<string, GpuUse>,
  onSwapped: (goneUuid: string, come: FoundGpu) => void,
  listedIds: ReadonlySet<string | undefined>,
): Host[] {
  const fleet = renamed(known, found);
  const hostnames = new Map(found.map(({ uuid, hostname }) => [uuid, hostname]));
  const knownNames = new Set(fleet.map(({ hostname }) => hostname));
  const knownUuids = new Set(known.flatMap(({ uuids }) => uuids));
  // A host that has lost half of its GPUs keeps its name, but the others show where its replacements are.
  const vacancies = fleet.flatMap(({ id, hostname, model, uuids }) => {
    const newNames = uuids.flatMap((uuid) => hostnames.get(uuid) ?? []).filter((name) => !knownNames.has(name));
    const gone = listedIds.has(id) ? uuids.filter((uuid) => !hostnames.has(uuid)) : [];
    return gone.map((uuid) => ({ uuid, model, names: [hostname, ...newNames] }));
  });
  const fresh = found.filter((gpu) => {
    if (knownUuids.has(gpu.uuid)) return false;
    const place = vacancies.findIndex(
      ({ names, model }) => names.includes(gpu.hostname) && isOneModel(model, gpu.model),
    );
    if (place >= 0) onSwapped(vacancies.splice(place, 1)[0]!.uuid, gpu);
    return place < 0;
  });
  for (const gpus of Map.groupBy(fresh, ({ hostname, model }) => JSON.stringify([hostname, model])).values()) {
    for (const page of pagesOf(gpus, MAX_DEVICES)) {
      const [{ hostname, model }, uuids] = [page[0]!, page.map(({ uuid }) => uuid)];
      const seenWatts = Math.round(Math.max(...uuids.map((uuid) => uses.get(uuid)?.meanWatts ?? 0)));
      fleet.push(withSightings({ id: `h${fleet.length + 1}`, hostname, model, uuids, seenWatts }, page));
    }
  }
  return fleet;
}
