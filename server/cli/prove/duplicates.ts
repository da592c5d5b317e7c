import { blockTimesOf } from "../../actions/duplicates/lists.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { contractsAt } from "../../protocol/contracts.ts";
import {
  freezeCall,
  slashCall,
  slashOwed,
  stayIn,
  staysOfOverlap,
  verdictOn,
  type DevicesOf,
  type Slash,
  type Stay,
} from "../../audit/duplicateProof.ts";
import { doubledDevices, type PublishedLot } from "../../audit/duplicates.ts";
import {
  isHolding,
  isInUse,
  listingsIn,
  onceByRoot,
  overlapsAmong,
  stillCounting,
  type Listing,
} from "../../audit/listings.ts";
import { devicesUnder } from "../../audit/lotRecord.ts";
import { parseIdentities } from "../../protocol/telemetry/identityTree.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Found, Search, Trial } from "./search.ts";

// Finds devices that are in two lots (docs/rules/telemetry.md §1), and since when.

/** A lot with one of the roots that count in a proof. */
export interface RootedLot extends PublishedLot {
  readonly root: Hex;
  readonly listing: Listing;
}

/** The lots in which a device can be, as far as their identities are published. Roots in use come first. */
export interface RootedLots {
  readonly lots: readonly RootedLot[];
  readonly devicesOf: DevicesOf;
  /** The roots that were left out, because too many have no evidence. */
  readonly uncomparedCount: number;
}

/**
 * Only the newest so many roots without any evidence are compared. Anyone can register them, each costs a request, and
 * they are no collateral.
 */
const MAX_UNATTESTED_COUNT = 200;

/** With these refusals, a former root can still turn out to be at fault. */
const UNDECIDED = new Set(["Registry_InDoubt", "Registry_Undecided"]);

/** Reads the published identities of all lots in which a device can be. */
export async function rootedLots(search: Search): Promise<RootedLots> {
  const devicesOf = devicesIn(search);
  const all = listingsIn(search.events.filter(({ contract }) => contract === "registry"));
  const counting = await stillCounting(all, blockTimesOf(search.provider));
  const rankOf = (listing: Listing) => Number(isInUse(listing)) + Number(isHolding(listing));
  const uncompared = new Set(
    counting.filter(({ mayHaveEvidence }) => !mayHaveEvidence).slice(0, -MAX_UNATTESTED_COUNT),
  );
  const compared = counting.filter((listing) => !uncompared.has(listing));
  const lots: RootedLot[] = [];
  for (const listing of compared.toSorted((a, b) => rankOf(b) - rankOf(a) || Number(a.lotId - b.lotId))) {
    const { lotId, root } = listing;
    const devices = await devicesOf(root);
    if (devices !== undefined) lots.push({ lotId, devices, root, listing });
    // A new lot may lack a list, but it is no collateral before an auditor has attested it.
    else if (listing.mayHaveEvidence)
      search.unseen.push(`duplicates of lot ${lotId}: no source has its GPU list ${root}; add one with --files`);
  }
  return { lots, devicesOf, uncomparedCount: uncompared.size };
}

/** Devices that are in two places, one for each pair of lots: if possible, one whose proof the registry accepts. */
export async function duplicates(search: Search, { lots, devicesOf }: RootedLots): Promise<Found[]> {
  const found = new Map<string, Found>();
  const accepted = new Set<string>();
  const consider = async (pair: readonly Listing[], staysOf: () => Promise<readonly [Stay, Stay]>) => {
    const key = pair
      .map(({ lotId }) => String(lotId))
      .toSorted()
      .join();
    if (accepted.has(key)) return;
    const stays = await staysOf();
    const tried = await trialOf(search, stays);
    if (!(tried instanceof Refusal)) accepted.add(key);
    else if (found.has(key) || !(pair.every(isHolding) || UNDECIDED.has(tried.code))) return;
    const says = `one GPU in ${stays.map((stay) => `lot ${stay.at(-1)!.lotId}, index ${stay.at(-1)!.deviceIndex}`).join(" and ")}`;
    // It is tried again before it is sent, because an earlier proof can make it void.
    found.set(key, { kind: "proveDuplicate", epoch: undefined, says, trial: () => trialOf(search, stays) });
  };
  const anchorsUnder = onceByRoot(async (root) => {
    const devices = await devicesOf(root);
    return devices && new Set(devices.map(({ anchor }) => anchor));
  });
  const listings = lots.map(({ listing }) => listing);
  for (const { sides, names } of await overlapsAmong(listings, ({ root }) => anchorsUnder(root)))
    await consider([sides[0].listing, sides[1].listing], async () => (await staysOfOverlap(sides, names, devicesOf))!);
  for (const lot of lots) {
    const [twice] = doubledDevices([lot]);
    const stayAt = (side: 0 | 1) => stayIn(lot.listing, lot.devices, twice![side].deviceIndex, devicesOf);
    if (twice !== undefined) await consider([lot.listing], async () => [await stayAt(0), await stayAt(1)]);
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

/** Reads each file of published identities once. Undefined if no source has a complete one. */
function devicesIn({ files, registry }: Search): DevicesOf {
  return onceByRoot(async (root) => {
    try {
      return await files.file("identities", root, async (lines) =>
        devicesUnder(root, await parseIdentities(lines), (nodeId) => registry.node(nodeId)?.keyHash),
      );
    } catch (error) {
      if (error instanceof Refusal) return undefined;
      throw error;
    }
  });
}
