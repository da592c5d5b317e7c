import { id } from "ethers";

import type { Hex } from "../../server/protocol/bytes.ts";
import { send } from "../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { identityAnchor, nodeKeyHash } from "../../server/protocol/telemetry/identity.ts";
import { identityLines, identityRootOf } from "../../server/protocol/telemetry/identityTree.ts";
import { headAt } from "../blockTime.ts";
import { nodeKeyOf } from "../cast.ts";
import { generateHost, type Exporter } from "../exporter.ts";
import { costOf, fund } from "../seed.ts";
import type { Scene } from "./scene.ts";

// The lots that the demo adds, of simulated hosts. A host follows from the seed and from whose it is,
// so nothing has to be kept for the next start.

/** A lot as the registry has it now. */
export interface SeenLot {
  readonly lotId: bigint;
  readonly operator: string;
  readonly siteId: bigint;
  readonly gpuCount: bigint;
  readonly tdpW: bigint;
  readonly costAssets: bigint;
  readonly identityRoot: string;
  readonly evidenceClass: bigint;
}

export interface DemoHost {
  readonly exporter: Exporter;
  readonly point: { readonly x: string; readonly y: string };
  readonly keyHash: Hex;
  readonly identityRoot: string;
}

const GPU_COUNT = 8;
export const OWN_SITE_ID = 1n;
/** Hosts are named by their index. The main job's fleet has the lowest ones. */
const [FIRST_OWN_INDEX, FIRST_VISITOR_INDEX, FIRST_DELIVERED_INDEX] = [1_000, 100_000, 20_000_000];
const SITE_HOST_COUNT = 100;

/** The lots that are neither frozen nor retired. */
export async function liveLots({ cast, as }: Scene): Promise<SeenLot[]> {
  const { registry } = as(cast.keeper);
  const lotIds = Array.from({ length: Number(await registry.lotCount()) }, (_, index) => BigInt(index + 1));
  const lots = lotIds.map(async (lotId) => {
    const [lot, evidenceClass] = await Promise.all([registry.lot(lotId), registry.evidenceClass(lotId)]);
    if (evidenceClass === 0n && ((await registry.isRetired(lotId)) || (await registry.isFrozen(lotId)))) return [];
    const { operator, siteId, gpuCount, tdpW, costAssets, identityRoot } = lot;
    return [{ lotId, operator, siteId, gpuCount, tdpW, costAssets, identityRoot, evidenceClass }];
  });
  return (await Promise.all(lots)).flat();
}

/** A host of the simulated operator. The first one sells compute; the others wait for visiting auditors. */
export function ownHost(scene: Scene, place: number): DemoHost {
  return hostOf(scene, scene.seed, FIRST_OWN_INDEX + place);
}

/** The host in a visiting operator's list of devices. It draws the power of the model that it is registered as. */
export function visitorHost(scene: Scene, operator: string, tdpW = scene.model.tdpW): DemoHost {
  const hostIndex = FIRST_VISITOR_INDEX + parseInt(operator.slice(-6), 16);
  return hostOf({ ...scene, model: { ...scene.model, tdpW } }, `${scene.seed}/${operator}`, hostIndex);
}

/** The hosts of a lot that was delivered for a sponsor's deal. Each such lot has a site of its own. */
export function deliveredHosts(scene: Scene, lot: Pick<SeenLot, "siteId" | "gpuCount" | "tdpW">): DemoHost[] {
  const [gpuCount, firstIndex] = [Number(lot.gpuCount), FIRST_DELIVERED_INDEX + Number(lot.siteId) * SITE_HOST_COUNT];
  const model = { ...scene.model, name: "Simulated GPU", tdpW: Number(lot.tdpW) };
  return Array.from({ length: Math.min(SITE_HOST_COUNT, Math.ceil(gpuCount / GPU_COUNT)) }, (_, place) =>
    hostOf({ ...scene, model }, scene.seed, firstIndex + place, Math.min(GPU_COUNT, gpuCount - place * GPU_COUNT)),
  );
}

export function rootOf(hosts: readonly Pick<DemoHost, "exporter" | "keyHash">[]): string {
  return identityRootOf(
    hosts.flatMap(({ exporter, keyHash }) =>
      exporter.gpus.map(({ uuid }) => ({ anchor: identityAnchor(uuid), nodeKeyHash: keyHash })),
    ),
  );
}

function hostOf({ seed, startAt, model }: Scene, boardSeed: string, hostIndex: number, gpuCount = GPU_COUNT): DemoHost {
  const { name: modelName, tdpW } = model;
  const exporter = generateHost({ seed: boardSeed, hostIndex, gpuCount, startAt, modelName, tdpW });
  const { x, y } = nodeKeyOf(seed, exporter.hostname);
  const keyHash = nodeKeyHash(x, y);
  return { exporter, point: { x, y }, keyHash, identityRoot: rootOf([{ exporter, keyHash }]) };
}

/** The list with which an operator registers a host. */
export function deviceListOf({ exporter, point }: DemoHost): string {
  const rows = exporter.gpus.map(({ uuid }) => `${uuid},${exporter.hostname},${point.x}${point.y.slice(2)}`);
  return `${["uuid,hostname,node_point", ...rows].join("\n")}\n`;
}

/** What an auditor counted at a host. */
export function inventoryOf({ exporter }: DemoHost): string {
  return `${["uuid,hostname", ...exporter.gpus.map(({ uuid }) => `${uuid},${exporter.hostname}`)].join("\n")}\n`;
}

/** The simulated operator's lots of this demo, by the place of their host. Frozen and retired ones are among them. */
export async function ownLotIds(scene: Scene): Promise<bigint[]> {
  const { registry } = scene.as(scene.cast.keeper);
  const registered = await registry.queryFilter(
    registry.filters.LotRegistered(undefined, undefined, scene.cast.operator.address),
  );
  const lotIds = new Map(registered.map(({ args }) => [args.lot.identityRoot, args.lotId]));
  const own: bigint[] = [];
  for (;;) {
    const lotId = lotIds.get(ownHost(scene, own.length).identityRoot);
    if (lotId === undefined) return own;
    own.push(lotId);
  }
}

/** The simulated operator registers a host as a lot. */
export async function registerOwn(scene: Scene, place: number): Promise<void> {
  const { cast, model, provider } = scene;
  const { registry } = scene.as(cast.operator);
  const { point, keyHash, identityRoot } = ownHost(scene, place);
  const { nodeId } = await registry.nodes(cast.operator.address, keyHash);
  if (nodeId === 0n) await send(registry.registerNodes(OWN_SITE_ID, [point]));
  const costAssets = costOf({ model, gpuCount: GPU_COUNT });
  const commissionedAt = (await headAt(provider)) - 7 * DAY_SEC;
  await send(registry.registerLot(OWN_SITE_ID, id(model.name), GPU_COUNT, costAssets, commissionedAt, identityRoot));
}

/** The simulated operator posts a lot's bond and publishes its identities, unless it has done so. */
export async function completeLot(scene: Scene, hosts: readonly DemoHost[], lotId: bigint): Promise<void> {
  const { cast, addresses, api } = scene;
  const { registry, bonds } = scene.as(cast.operator);
  const identityRoot = rootOf(hosts);
  if (await api.hasIdentities(identityRoot)) return;
  const bondAssets = await bonds.requiredLotAssets(lotId);
  await fund(scene, cast.operator, addresses.bonds, bondAssets);
  await send(bonds.post(await bonds.lotBondId(lotId), bondAssets));
  const devices = [];
  for (const { exporter, keyHash } of hosts) {
    const { nodeId } = await registry.nodes(cast.operator.address, keyHash);
    devices.push(...exporter.gpus.map(({ uuid }) => ({ name: uuid, nodeId })));
  }
  await scene.follow();
  await api.putIdentities(identityRoot, identityLines(devices));
}
