import { ZeroAddress, encodeBytes32String, id, parseEther, toUtf8String } from "ethers";

import { registeredId } from "../actions/operator/events.ts";
import { siteAt } from "../actions/operator/registered.ts";
import { nodeKeyHashes } from "../audit/lotRecord.ts";
import { Failure } from "../base/failure.ts";
import { pagesOf } from "../base/pages.ts";
import type { Hex } from "../protocol/bytes.ts";
import { send } from "../protocol/contracts.ts";
import { gpusText } from "../protocol/hardware/modelNames.ts";
import { searchedLogs } from "../protocol/searches.ts";
import { countryBytes } from "../protocol/leaseTerms.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/seconds.ts";
import { HOSTS_PER_TRANSACTION } from "../protocol/telemetry/enrolment.ts";
import { identityLines, namedIdentityRoot, parseIdentities } from "../protocol/telemetry/identityTree.ts";
import { FIRST_LOAN } from "../schemas/schedule.ts";
import { dayOf, declarationsOf, hostsAt, type DeclaredHost } from "./declarations.ts";
import { FILES, fleetOf } from "./folder.ts";
import type { Ledger } from "./ledger.ts";

// Lots only carry the readings of the declared hosts: there is one for each model, loan and country. Each step first asks
// the chain, so it can be repeated after a kill. Nothing here moves the chain's clock to another hour.

const ATTESTED_SEC = 365 * DAY_SEC;
/** An attestation is renewed this early, so that it also outlasts months in which the monitor is off. */
const RENEWAL_SEC = 270 * DAY_SEC;

const ASSETS_PER_CENT = 10_000n;
/** A transaction takes a second of the chain's time, and a lot needs at most this many. */
const LOT_SEC = 6;

type Nodes = Awaited<ReturnType<typeof nodesOf>>;
type Group = readonly DeclaredHost[];

/** How many declarations of hosts a ledger's lots are known to follow. */
const followedCounts = new WeakMap<Ledger, number>();

/** The registered hosts with their keys, by node id. */
export async function nodesOf(ledger: Ledger) {
  const nodeIds = new Map([...(await nodeKeyHashes(ledger))].map(([nodeId, keyHash]) => [keyHash, nodeId]));
  return new Map(
    fleetOf(ledger.folder).flatMap((host) => {
      const { key, keyHash } = ledger.keys.nodeOf(host.id);
      const nodeId = nodeIds.get(keyHash);
      return nodeId === undefined ? [] : [[nodeId, { ...host, nodeId, key, keyHash }] as const];
    }),
  );
}

/** The hosts of a published list of identities, in its order, with the GPUs that it gives them. */
async function hostsIn({ files }: Ledger, nodes: Nodes, root: string) {
  const devices = await parseIdentities(files.open("identities", root as Hex));
  return [...Map.groupBy(devices, ({ nodeId }) => nodeId)].map(([nodeId, own]) => {
    if (nodes.has(nodeId)) return { ...nodes.get(nodeId)!, uuids: own.map(({ name }) => name) };
    throw new Failure(
      "Monitor_OtherFleet",
      `${FILES.fleet} and ${FILES.secret} do not give the key of node ${nodeId}; restore the whole folder from a backup`,
    );
  });
}

/** The lots that are not retired. */
export async function liveLots(ledger: Ledger) {
  const { registry } = ledger.contracts;
  const nodes = await nodesOf(ledger);
  const lots = [];
  for (const lotId of await liveIds(ledger)) {
    const lot = await registry.lot(lotId);
    const hosts = await hostsIn(ledger, nodes, lot.identityRoot);
    lots.push({ lotId, lot, hosts, holder: await registry.lienHolder(lotId) });
  }
  return lots;
}

async function liveIds({ contracts: { registry } }: Ledger): Promise<bigint[]> {
  const lotIds: bigint[] = [];
  for (let lotId = await registry.lotCount(); lotId > 0n; lotId--)
    if (!(await registry.isRetired(lotId))) lotIds.unshift(lotId);
  return lotIds;
}

export const lotGroupsOf = (hosts: Iterable<DeclaredHost>): Group[] => [
  ...Map.groupBy(hosts, ({ model, loanId, country }) => [model, loanId, country].join()).values(),
];
export const gpuCountOf = (hosts: Group) => hosts.reduce((sum, { uuids }) => sum + uuids.length, 0);
export const costCentsOf = (hosts: Group) =>
  hosts.reduce((sum, { gpuCostCents, uuids }) => sum + BigInt(gpuCostCents) * BigInt(uuids.length), 0n);

/**
 * Makes the lots match what was declared up to the end of the chain's present hour. An hour is signed for the lots at its
 * end, so a host that moves to a new lot within it loses nothing.
 */
export async function followHosts(ledger: Ledger): Promise<void> {
  const { registry } = ledger.contracts;
  const declared = declarationsOf(ledger.folder);
  const endAt = (Math.floor((await ledger.headAt()) / HOUR_SEC) + 1) * HOUR_SEC;
  // What was read from the lots of 0.5.0 has no time of making, and needs no following.
  const dueCount = declared.hosts.filter(({ madeAt, fromAt }) => madeAt === fromAt && fromAt < endAt).length;
  if (dueCount === (followedCounts.get(ledger) ?? 0)) return;
  const wanted = hostsAt(declared, endAt);
  const groups = lotGroupsOf(wanted.values());
  const holders = new Map(declared.terms.map(({ holder, loanId }) => [holder, loanId]));
  const lots = (await liveLots(ledger)).map((live) => {
    const sizes = new Map(live.hosts.map((host) => [host.id, host.uuids.length]));
    const fits = (host: DeclaredHost) =>
      sizes.get(host.id) === host.uuids.length &&
      id(host.model) === live.lot.modelId &&
      (live.holder === ZeroAddress || holders.get(live.holder) === host.loanId);
    return { ...live, group: groups.find((group) => group.length === sizes.size && group.every(fits)) };
  });
  const rootOf = await registerNodes(ledger, groups);
  const stale = lots.filter(({ group }) => group === undefined);
  // A regrouping that might not end within the hour waits for the next, unless a kill has left hosts without a lot.
  const carried = new Set(lots.flatMap(({ hosts }) => hosts.map((host) => host.id)));
  const isWhole = [...hostsAt(declared, endAt - HOUR_SEC).keys()].every((one) => carried.has(one));
  const isLate = (await ledger.headAt()) + LOT_SEC * (stale.length + groups.length) >= endAt;
  if (stale.length > 0 && isWhole && isLate) return;

  for (const { lotId, holder } of stale) {
    if (holder !== ZeroAddress) await send((await asHolder(ledger, holders.get(holder)!)).releaseLien(lotId));
    if ((await registry.lienOfferedTo(lotId)) !== ZeroAddress) await send(registry.offerLien(lotId, ZeroAddress));
    await send(registry.retireLot(lotId));
    ledger.say(`retired lot ${lotId} to regroup the hosts`);
  }
  for (const group of groups) {
    const live = lots.find((one) => one.group === group);
    const root = await rootOf(live?.hosts.map((host) => wanted.get(host.id)!) ?? group);
    const lotId = live?.lotId ?? (await registerLot(ledger, group, root));
    if (live !== undefined && root !== live.lot.identityRoot) await send(registry.swapDevices(lotId, root));
    if ((await registry.levelExpiresAt(lotId, 1)) === 0n) await attest(ledger, lotId);
    const { loanId } = group[0]!;
    if (loanId === undefined || (await registry.lienHolder(lotId)) !== ZeroAddress) continue;
    const { address } = ledger.keys.holderOf(loanId);
    if ((await registry.lienOfferedTo(lotId)) !== address) await send(registry.offerLien(lotId, address));
    await send((await asHolder(ledger, loanId)).takeLien(lotId));
    ledger.say(`noted the lien on lot ${lotId}`);
  }
  followedCounts.set(ledger, dueCount);
}

/** The registry as a loan's lien holder calls it. A new one first gets something to pay for gas. */
async function asHolder({ keys, provider, contracts }: Ledger, loanId: string) {
  const holder = keys.holderOf(loanId).connect(provider);
  if ((await provider.getBalance(holder)) === 0n)
    await send(keys.operator.connect(provider).sendTransaction({ to: holder, value: parseEther("1000") }));
  return contracts.registry.connect(holder);
}

async function siteIn(ledger: Ledger, country: string): Promise<bigint> {
  const place = [countryBytes(country), encodeBytes32String("unknown")] as const;
  return (
    (await siteAt(ledger, ledger.keys.operator.address, place)) ??
    registeredId(ledger, "SiteRegistered", [await send(ledger.contracts.registry.registerSite(...place))])
  );
}

/** Registers the new hosts. Returns a function that publishes the identities of some hosts' GPUs, and gives their root. */
async function registerNodes(ledger: Ledger, groups: readonly Group[]) {
  const { contracts, files, keys } = ledger;
  const known = new Set([...(await nodesOf(ledger)).values()].map((node) => node.id));
  for (const group of groups) {
    const points = group.flatMap((host) => (known.has(host.id) ? [] : keys.nodeOf(host.id).point));
    for (const page of pagesOf(points, HOSTS_PER_TRANSACTION))
      await send(contracts.registry.registerNodes(await siteIn(ledger, group[0]!.country), [...page]));
  }
  const nodes = await nodesOf(ledger);
  const nodeIds = new Map([...nodes].map(([nodeId, node]) => [node.id, nodeId]));
  return async (hosts: Group): Promise<Hex> => {
    const devices = hosts.flatMap((host) => host.uuids.map((name) => ({ name, nodeId: nodeIds.get(host.id)! })));
    const root = namedIdentityRoot(devices, (nodeId) => nodes.get(nodeId)!.keyHash);
    if (!(await files.has("identities", root))) await files.put("identities", root, identityLines(devices));
    return root;
  };
}

/** A lot gets the present cost of its hosts, in their loan's currency, and the day of the oldest. */
async function registerLot(ledger: Ledger, hosts: Group, root: Hex): Promise<bigint> {
  const { registry } = ledger.contracts;
  const { model, watts, country } = hosts[0]!;
  if ((await registry.models(id(model))).tdpW === 0n) await send(registry.addModel(model, watts));
  const siteId = await siteIn(ledger, country);
  const gpuCount = gpuCountOf(hosts);
  const costAssets = costCentsOf(hosts) * ASSETS_PER_CENT;
  const commissionedAt = Math.min(await ledger.headAt(), ...hosts.map((host) => Date.parse(host.commissioned) / 1000));
  const receipt = await send(registry.registerLot(siteId, id(model), gpuCount, costAssets, commissionedAt, root));
  const lotId = registeredId(ledger, "LotRegistered", [receipt]);
  ledger.say(`registered lot ${lotId}: ${gpusText(gpuCount, model)}`);
  return lotId;
}

async function attest({ contracts: { registry }, headAt, say }: Ledger, lotId: bigint): Promise<void> {
  const { identityRoot, siteId } = await registry.lot(lotId);
  const seen = { identityRoot, siteId, changeCount: await registry.changeCount(lotId) };
  await send(registry.attestSeen(lotId, 1, (await headAt()) + ATTESTED_SEC, id("self-declared"), seen));
  say(`attested lot ${lotId} for a year (self-declared)`);
}

/** Renews the attestations that are due, and returns the number of live lots. */
export async function renewLots(ledger: Ledger): Promise<number> {
  const lotIds = await liveIds(ledger);
  const dueAt = (await ledger.headAt()) + RENEWAL_SEC;
  for (const lotId of lotIds)
    if ((await ledger.contracts.registry.levelExpiresAt(lotId, 1)) < dueAt) await attest(ledger, lotId);
  return lotIds.length;
}

/** The history of the hosts in a record of 0.5.0, where all hosts of a lot have one cost and one day. */
export async function hostsOfOldLots(ledger: Ledger): Promise<DeclaredHost[]> {
  const { registry } = ledger.contracts;
  const nodes = await nodesOf(ledger);
  const roots = new Map<bigint, string>();
  const pledged = new Set<bigint>();
  const history: DeclaredHost[] = [];
  for (const log of await searchedLogs(ledger, { address: ledger.deployment.addresses.registry, topics: [] })) {
    const { name, args } = registry.interface.parseLog(log)!;
    const lotId = args[0] as bigint;
    if (name === "LotRegistered") roots.set(lotId, (args[3] as { identityRoot: string }).identityRoot);
    else if (name === "DevicesSwapped") roots.set(lotId, args[1] as string);
    else if (name === "LienTaken") pledged.add(lotId);
    else if (name === "LienReleased") pledged.delete(lotId);
    else if (name !== "LotRetired") continue;
    const lot = await registry.lot(lotId);
    const common = {
      madeAt: 0,
      fromAt: (await log.getBlock()).timestamp,
      gpuCostCents: String(lot.costAssets / lot.gpuCount / ASSETS_PER_CENT),
      commissioned: dayOf(lot.commissionedAt),
      country: toUtf8String(await registry.country(lotId)),
      watts: Number(lot.tdpW),
      ...(pledged.has(lotId) && { loanId: FIRST_LOAN }),
    };
    for (const { id, hostname, model, uuids } of await hostsIn(ledger, nodes, roots.get(lotId)!))
      history.push({ ...common, id, name: hostname, model, uuids: name === "LotRetired" ? [] : uuids });
  }
  return history;
}
