import type { Hex } from "../../protocol/bytes.ts";
import { answerOr, contractsAt } from "../../protocol/contracts.ts";
import {
  freezeCall,
  slashCall,
  slashOwed,
  stayOf,
  verdictOn,
  type DevicesOf,
  type Slash,
  type Stay,
} from "../../audit/duplicateProof.ts";
import { doubledDevices, type Place, type PublishedLot } from "../../audit/duplicates.ts";
import { devicesUnder } from "../../audit/lotRecord.ts";
import { identifiedLeaf, parseIdentities, type IdentifiedDevice } from "../../protocol/telemetry/identityTree.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Found, Search, Trial } from "./search.ts";

// Finds devices that are in two lots (docs/rules/telemetry.md §1), and since when.

/**
 * A lot with one of its roots: the current one, or one before a swap under a lien that still holds the removed devices.
 */
export interface RootedLot extends PublishedLot {
  readonly root: Hex;
}

/** The lots in which a device can be, as far as their identities are published. */
export interface RootedLots {
  readonly current: readonly RootedLot[];
  readonly bound: readonly RootedLot[];
  /** The roots of every lot, the oldest first. */
  readonly roots: ReadonlyMap<bigint, readonly Hex[]>;
  readonly devicesOf: DevicesOf;
}

/** Reads the published identities of all lots in which a device can be. */
export async function rootedLots(search: Search): Promise<RootedLots> {
  const { deployment, provider, registry } = search;
  const contracts = contractsAt(deployment.addresses, provider);
  const devicesOf = devicesIn(search);
  const roots = rootsIn(search);
  // A new lot may lack a list, but it is no collateral before an auditor has attested it.
  const attestedIds = new Set(search.events.filter(({ name }) => name === "Attested").map(({ args }) => args["lotId"]));
  const [current, bound]: [RootedLot[], RootedLot[]] = [[], []];
  for (const [lotId, list] of roots) {
    for (const root of new Set(list.toReversed())) {
      const isCurrent = root === list.at(-1) && registry.lot(lotId)?.isRetired === false;
      if (!isCurrent && !(await answerOr(contracts.registry.isBound(lotId, root), false))) continue;
      const devices = await devicesOf(root);
      if (devices !== undefined) (isCurrent ? current : bound).push({ lotId, devices, root });
      else if (attestedIds.has(lotId))
        search.unseen.push(`duplicates of lot ${lotId}: no source has its device list ${root}; add one with --files`);
    }
  }
  return { current, bound, roots, devicesOf };
}

/** Devices that are in two places, one for each pair of lots. Lots without published identities are skipped. */
export async function duplicates(search: Search, { current, bound, roots, devicesOf }: RootedLots): Promise<Found[]> {
  const stayAt = ({ lot, deviceIndex }: Place) => {
    const { lotId, devices, root } = lot as RootedLot;
    const list = roots.get(lotId) ?? [];
    return stayOf(identifiedLeaf(lotId, devices, deviceIndex), list.slice(0, list.lastIndexOf(root)), devicesOf);
  };
  const found = new Map<string, Found>();
  for (const [a, b] of doubledDevices([...current, ...bound])) {
    const key = `${a.lot.lotId} ${b.lot.lotId}`;
    const isSwapped = a.lot.lotId === b.lot.lotId && a.lot !== b.lot; // a board that stayed or came back
    if (found.has(key) || isSwapped) continue;
    const says = `one device in ${[a, b].map(({ lot, deviceIndex }) => `lot ${lot.lotId}, index ${deviceIndex}`).join(" and ")}`;
    const stays = [await stayAt(a), await stayAt(b)] as const;
    found.set(key, { kind: "proveDuplicate", epoch: undefined, says, trial: () => trialOf(search, stays) });
  }
  return [...found.values()];
}

async function trialOf(search: Search, stays: readonly [Stay, Stay]): Promise<Trial | Refusal> {
  const { deployment, provider, bountyTo } = search;
  const { addresses } = deployment;
  const contracts = contractsAt(addresses, provider);
  const verdict = await verdictOn(contracts, stays);
  if (verdict instanceof Refusal) return verdict;
  return {
    punishes: `freezes lot ${verdict.lotId} of ${verdict.operator}, and ${slashText(search, verdict, bountyTo)}`,
    calls: [freezeCall(addresses, verdict, stays, bountyTo), slashCall(addresses, verdict.lotId)],
  };
}

/** Lots that were frozen for a duplicate before this run, and whose bond was not slashed for it. */
export async function owedSlashes(search: Search): Promise<Found[]> {
  const { deployment, provider, events } = search;
  const contracts = contractsAt(deployment.addresses, provider);
  const frozen = events.filter(({ name }) => name === "DuplicateProven").map(({ args }) => args["lotId"] as bigint);
  const found: Found[] = [];
  for (const lotId of new Set(frozen)) {
    const slash = await slashOwed(contracts, lotId);
    if (slash === undefined) continue;
    const trial = {
      punishes: slashText(search, slash, slash.bountyTo),
      calls: [slashCall(deployment.addresses, lotId)],
    };
    const says = `lot ${lotId} of ${slash.operator} was frozen for a duplicate, but its bond was not slashed`;
    found.push({ kind: "slashDuplicate", epoch: undefined, says, trial: () => Promise.resolve(trial) });
  }
  return found;
}

function slashText({ moneyText, nameOf }: Search, slash: Slash, bountyTo: string): string {
  const { takenAssets, bountyAssets, injured } = slash;
  return (
    `takes ${moneyText(takenAssets)} of the bond that answers for it: ` +
    `${moneyText(takenAssets - bountyAssets)} to ${nameOf(injured)}, a bounty of ${moneyText(bountyAssets)} to ${nameOf(bountyTo)}`
  );
}

/** The roots of every lot, the oldest first. */
function rootsIn({ events }: Search): Map<bigint, Hex[]> {
  const roots = new Map<bigint, Hex[]>();
  for (const { name, args } of events) {
    const lotId = args["lotId"] as bigint;
    if (name === "LotRegistered") roots.set(lotId, [(args["lot"] as { identityRoot: Hex }).identityRoot]);
    if (name === "DevicesSwapped") roots.get(lotId)?.push(args["identityRoot"] as Hex);
  }
  return roots;
}

/** Reads each file of published identities once. Undefined if no source has a complete one. */
function devicesIn({ files, registry }: Search): DevicesOf {
  const known = new Map<Hex, Promise<readonly IdentifiedDevice[] | undefined>>();
  const read = async (root: Hex) => {
    try {
      return await files.file("identities", root, async (lines) =>
        devicesUnder(root, await parseIdentities(lines), (nodeId) => registry.node(nodeId)?.keyHash),
      );
    } catch (error) {
      if (error instanceof Refusal) return undefined;
      throw error;
    }
  };
  return (root) => {
    const devices = known.get(root) ?? read(root);
    known.set(root, devices);
    return devices;
  };
}
