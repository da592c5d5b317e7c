import { ZeroAddress, isError } from "ethers";

import type { Hex } from "../protocol/bytes.ts";
import { INTERFACES, answerOr, answerOrRefusal, type Contracts } from "../protocol/contracts.ts";
import type { Addresses } from "../protocol/deployment.ts";
import { Refusal } from "../protocol/refusal.ts";
import { identifiedLeaf, type IdentifiedDevice, type IdentifiedLeaf } from "../protocol/telemetry/identityTree.ts";
import { BPS } from "../protocol/units.ts";
import { rootsBefore, type Listing, type Overlap } from "./listings.ts";

// The proof that a board is in two places, and what it would do. The contracts are asked who is at fault; nothing is
// decided here. `rackbond prove` and the portal both show this before they send anything.

/**
 * The most roots of a lot that are searched to find when a device was added. Their proofs must fit into one
 * transaction.
 */
const STAY_COUNT = 400;

/** The devices under an identity root; undefined if they are not published. */
export type DevicesOf = (root: Hex) => Promise<readonly IdentifiedDevice[] | undefined>;

/** A device's leaves in its lot's roots, the oldest first. The last one is where it was found. */
export type Stay = readonly IdentifiedLeaf[];

/** What a slash takes from a lot's bond, and who gets it. */
export interface Slash {
  /** The lot at fault, which is frozen. */
  readonly lotId: bigint;
  readonly operator: string;
  readonly takenAssets: bigint;
  readonly bountyAssets: bigint;
  /** Gets all but the bounty: the holder of the lot's lien, or else the treasury. */
  readonly injured: string;
}

/** What the proof of a duplicate would do. */
export interface Verdict extends Slash {
  /** The registry's function that accepts the proof. */
  readonly verb: "proveDuplicate" | "proveCopy";
}

interface Call {
  readonly to: string;
  readonly data: string;
}

/**
 * A device's leaves in a root and in the earlier ones that contain it. Before them comes the leaf that was at its index
 * before the device came. Roots that cannot be read are passed over. `earlierRoots` has the oldest first.
 */
export async function stayOf(leaf: IdentifiedLeaf, earlierRoots: readonly Hex[], devicesOf: DevicesOf): Promise<Stay> {
  const { lotId, anchor } = leaf;
  const stay = [leaf];
  for (const before of earlierRoots.toReversed().slice(0, STAY_COUNT - 1)) {
    const devices = await devicesOf(before);
    if (devices === undefined || devices.length <= stay[0]!.deviceIndex) continue;
    const deviceIndex = devices.findIndex((device) => device.anchor === anchor);
    stay.unshift(identifiedLeaf(lotId, devices, deviceIndex < 0 ? stay[0]!.deviceIndex : deviceIndex));
    if (deviceIndex < 0) break;
  }
  return stay;
}

/** The stay of the device at an index of a listing. */
export function stayIn(
  listing: Listing,
  devices: readonly IdentifiedDevice[],
  deviceIndex: number,
  devicesOf: DevicesOf,
): Promise<Stay> {
  return stayOf(identifiedLeaf(listing.lotId, devices, deviceIndex), rootsBefore(listing), devicesOf);
}

/** The stays of the first of these anchors that both sides have; undefined if there is none. */
export async function staysOfOverlap(
  [{ listing: a }, { listing: b }]: Overlap["sides"],
  anchors: readonly string[],
  devicesOf: DevicesOf,
): Promise<[Stay, Stay] | undefined> {
  const [inA = [], inB = []] = await Promise.all([devicesOf(a.root), devicesOf(b.root)]);
  const wanted = new Set(anchors);
  const indexes = new Map(inB.map(({ anchor }, index) => [anchor, index]));
  const index = inA.findIndex(({ anchor }) => wanted.has(anchor) && indexes.has(anchor));
  if (index < 0) return undefined;
  return [await stayIn(a, inA, index, devicesOf), await stayIn(b, inB, indexes.get(inA[index]!.anchor)!, devicesOf)];
}

/** Asks the contracts what the proof would do. Returns their refusal if they would not accept it. */
export async function verdictOn(contracts: Contracts, [a, b]: readonly [Stay, Stay]): Promise<Verdict | Refusal> {
  const { bonds } = contracts;
  // The earlier leaves come first: without them a lot may be frozen, but its bond spared. Older registries lack the verb.
  const shown =
    a.length + b.length > 2
      ? await answerOrRefusal(answerOr(bonds.proveCopy.staticCall([...a], [...b]), undefined))
      : undefined;
  if (shown !== undefined && !(shown instanceof Refusal))
    return { verb: "proveCopy", ...(await slashOf(contracts, shown.faultLotId, shown.takenAssets)) };
  const plain = await answerOrRefusal(bonds.proveDuplicate.staticCall(a.at(-1)!, b.at(-1)!));
  if (plain instanceof Refusal) return shown ?? plain;
  return { verb: "proveDuplicate", ...(await slashOf(contracts, plain.faultLotId, plain.takenAssets)) };
}

/** The slash that a lot still owes for a proven duplicate; undefined if there is none. Anyone may carry it out. */
export async function slashOwed(
  contracts: Contracts,
  lotId: bigint,
): Promise<(Slash & { bountyTo: string }) | undefined> {
  try {
    const takenAssets = await contracts.bonds.slashDuplicate.staticCall(lotId);
    const { bountyTo, lienHolder } = await contracts.registry.duplicateOf(lotId);
    const treasury = await contracts.bonds.treasury();
    const orTreasury = (account: string) => (account === ZeroAddress ? treasury : account);
    const slash = await slashOf(contracts, lotId, takenAssets);
    return { ...slash, injured: orTreasury(lienHolder), bountyTo: orTreasury(bountyTo) };
  } catch (error) {
    if (isError(error, "CALL_EXCEPTION")) return undefined; // nothing was proven, or the bond was slashed for it
    throw error;
  }
}

async function slashOf({ registry, bonds }: Contracts, lotId: bigint, takenAssets: bigint): Promise<Slash> {
  const [{ operator }, injured, bountyBps] = await Promise.all([
    registry.lot(lotId),
    bonds.injuredOf(lotId),
    bonds.proverBountyBps(),
  ]);
  return { lotId, operator, takenAssets, bountyAssets: (takenAssets * bountyBps) / BPS, injured };
}

/**
 * The call that freezes the lot at fault and names who gets the bounty. `slashCall` has to follow. The bonds' own
 * function does both at once, but always gives the bounty to the sender.
 */
export function freezeCall(
  addresses: Addresses,
  { verb }: Verdict,
  [a, b]: readonly [Stay, Stay],
  bountyTo: string,
): Call {
  const data =
    verb === "proveCopy"
      ? INTERFACES.registry.encodeFunctionData(verb, [[...a], [...b], bountyTo])
      : INTERFACES.registry.encodeFunctionData(verb, [a.at(-1)!, b.at(-1)!, bountyTo]);
  return { to: addresses.registry, data };
}

/** The call that slashes the bond of a lot that was frozen for a duplicate. */
export function slashCall(addresses: Addresses, lotId: bigint): Call {
  return { to: addresses.bonds, data: INTERFACES.bonds.encodeFunctionData("slashDuplicate", [lotId]) };
}
