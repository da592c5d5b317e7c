import type { Hex } from "../protocol/bytes.ts";

// Which device lists count in the proof of a duplicate, and which of them had a GPU at the same time
// (docs/rules/telemetry.md §1). Only events are needed, so this works with every registry and without old state.

/** How long a root still counts after its end, or after the end of the lien that bound it. */
export const FORMER_ROOT_SEC = 30 * 86_400;

export const LISTING_EVENTS = [
  "LotRegistered",
  "DevicesSwapped",
  "LotRetired",
  "LotPassed",
  "Attested",
  "AttestationVoided",
  "LienTaken",
  "LienReleased",
  "RootStruck",
] as const;

export interface ListingEvent {
  readonly name: string;
  readonly args: Readonly<Record<string, unknown>>;
  readonly block: bigint | number;
}

/** An event's position among the others, and its block. */
interface Moment {
  readonly order: number;
  readonly block: number;
}

const NOT_YET: Moment = { order: Infinity, block: Infinity };

/** One root of a lot, from the registration or swap that began it. */
export interface Listing {
  readonly lotId: bigint;
  readonly root: Hex;
  readonly before: Listing | undefined;
  readonly start: Moment;
  end: Moment;
  /** The end of the lien that may bind it. It does only if level 1 was in force, which takes the times of blocks to tell. */
  lienEnd: Moment | undefined;
  /** The expiry of this root's level 1; 0 if it is void. */
  inventoryUntilAt: number;
  /** The blocks in which the newest lien could begin to bind it since its last strike, each with that expiry. */
  bindTrials: { readonly block: number; readonly untilAt: number }[];
  /** Whether this root ever had level 1 or 2. */
  wasAttested: boolean;
  /** Whether this root or an earlier one had. GPUs that stay in a swap keep their evidence. */
  mayHaveEvidence: boolean;
  /** The hash of the newest evidence of level 2 for this root. The registry forgets it in a swap. */
  vendorHash?: Hex;
  /** The account that registered the lot, unless it has passed the lot on. */
  registrant: string | undefined;
}

export const isInUse = ({ end }: Listing) => end === NOT_YET;
export const isUnderLien = ({ lienEnd }: Listing) => lienEnd === NOT_YET;
/** Whether the listing still holds its GPUs, so that its 30 days have not begun. */
export const isHolding = (listing: Listing) => isInUse(listing) || isUnderLien(listing);

/** When a listing gave up its GPUs; infinite if it holds them. */
export function releaseOf({ end, lienEnd = end }: Listing): Moment {
  return lienEnd.order > end.order ? lienEnd : end;
}

/** A listing and the earlier ones of its lot, the newest first. */
function* backFrom(last: Listing | undefined): Generator<Listing> {
  for (let listing = last; listing !== undefined; listing = listing.before) yield listing;
}

/** The roots that a lot had before this one, the oldest first. */
export function rootsBefore({ before }: Listing): Hex[] {
  return Array.from(backFrom(before), ({ root }) => root).toReversed();
}

/** All listings that the registry's events show, the oldest first. */
export function listingsIn(events: readonly ListingEvent[]): Listing[] {
  const all: Listing[] = [];
  const newest = new Map<bigint, Listing>();
  const bound = new Map<bigint, Set<Listing>>(); // by pledged lot
  for (const [order, { name, args, block }] of events.entries()) {
    const [lotId, now] = [args["lotId"] as bigint, { order, block: Number(block) }];
    const last = newest.get(lotId);
    const begin = (root: Hex, registrant: string | undefined) => {
      const mayHaveEvidence = last?.mayHaveEvidence ?? false;
      const evidence = { wasAttested: false, mayHaveEvidence, inventoryUntilAt: 0, bindTrials: [] };
      all.push({ lotId, root, before: last, start: now, end: NOT_YET, lienEnd: undefined, registrant, ...evidence });
      newest.set(lotId, all.at(-1)!);
    };
    if (name === "LotRegistered")
      begin((args["lot"] as { identityRoot: Hex }).identityRoot, args["operator"] as string);
    if (last === undefined) continue;
    if (name === "DevicesSwapped" || name === "LotRetired") last.end = now;
    if (name === "DevicesSwapped") begin(args["identityRoot"] as Hex, last.registrant);
    if (name === "LotPassed") last.registrant = undefined;
    if (name === "LienTaken") bound.set(lotId, new Set());
    if (name === "LienTaken" || (name === "RootStruck" && last.root === args["identityRoot"])) last.bindTrials = [];
    if (name.startsWith("Attest") && Number(args["level"]) === 1)
      last.inventoryUntilAt = Number(args["expiresAt"] ?? 0);
    const isEvidence = name === "Attested" && Number(args["level"]) <= 2;
    if (isEvidence) last.wasAttested = last.mayHaveEvidence = true;
    if (isEvidence && Number(args["level"]) === 2) last.vendorHash = args["evidenceHash"] as Hex;
    if ((isEvidence || name === "LienTaken") && last.wasAttested && bound.has(lotId)) {
      bound.get(lotId)!.add(last);
      last.lienEnd = NOT_YET;
      last.bindTrials.push({ block: now.block, untilAt: last.inventoryUntilAt });
    }
    if (name === "LienReleased") {
      for (const listing of bound.get(lotId) ?? []) if (isUnderLien(listing)) listing.lienEnd = now;
      bound.delete(lotId);
    }
    if (name === "RootStruck")
      for (const listing of backFrom(last)) if (listing.root === args["identityRoot"]) listing.lienEnd = undefined;
  }
  return all;
}

/** The listings that a proof can use now. It bisects, because the time of each block costs a request. */
export async function stillCounting(
  listings: readonly Listing[],
  timeOf: (block: number | "latest") => Promise<number>,
): Promise<Listing[]> {
  const blocks = listings.flatMap((one) => (isHolding(one) ? [] : releaseOf(one).block)).toSorted((a, b) => a - b);
  if (blocks.length === 0) return [...listings];
  const sinceAt = (await timeOf("latest")) - FORMER_ROOT_SEC;
  let [low, high] = [0, blocks.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((await timeOf(blocks[middle]!)) <= sinceAt) low = middle + 1;
    else high = middle;
  }
  return listings.filter((listing) => releaseOf(listing).block >= (blocks[low] ?? Infinity));
}

/** The names or anchors of a listing's GPUs; undefined if its list is not known. It is asked often, so it must remember. */
export type NamesIn = (listing: Listing) => Promise<ReadonlySet<string> | undefined>;

/** A GPU in a listing: with which event it came into the lot, and whether it was attested there since. */
export interface Presence {
  readonly listing: Listing;
  readonly sinceOrder: number;
  readonly wasAttested: boolean;
}

/** Follows a GPU back through its lot's lists. Those that are not known are passed over. */
export async function presenceOf(listing: Listing, name: string, namesIn: NamesIn): Promise<Presence> {
  let [sinceOrder, wasAttested] = [listing.start.order, listing.wasAttested];
  for (const earlier of backFrom(listing.before)) {
    const names = await namesIn(earlier);
    if (names === undefined) continue;
    if (!names.has(name)) break;
    sinceOrder = earlier.start.order;
    wasAttested ||= earlier.wasAttested;
  }
  return { listing, sinceOrder, wasAttested };
}

/** GPUs that two lots held at the same time. They have the same history, so one proof decides for all. */
export interface Overlap {
  readonly sides: readonly [Presence, Presence];
  readonly names: string[];
}

/**
 * The overlaps among some listings; with `lotId`, only those of that lot. Their sides are in the order of `listings`.
 * Anyone can register many copies, so of the pairs without any evidence only those with a GPU's first listing are given.
 */
export async function overlapsAmong(
  listings: readonly Listing[],
  namesIn: NamesIn,
  lotId?: bigint,
): Promise<Overlap[]> {
  const found = new Map<string, Overlap>();
  const holders = new Map<string, Listing[]>();
  for (const listing of listings) {
    for (const name of (await namesIn(listing)) ?? []) {
      if (!holders.has(name)) holders.set(name, []);
      holders.get(name)!.push(listing);
    }
  }
  for (const [name, holding] of holders) {
    if (holding.every((listing) => listing.lotId === holding[0]!.lotId)) continue;
    const presences = await Promise.all(holding.map((listing) => presenceOf(listing, name, namesIn)));
    const leads = presences.map(({ listing, wasAttested }, place) =>
      lotId === undefined ? wasAttested || place === 0 : listing.lotId === lotId,
    );
    for (const [i, a] of presences.entries()) {
      if (!leads[i]) continue;
      for (const [j, b] of presences.entries()) {
        if (a.listing.lotId === b.listing.lotId || (leads[j] && j < i)) continue;
        if (a.sinceOrder >= releaseOf(b.listing).order || b.sinceOrder >= releaseOf(a.listing).order) continue;
        const sides = i < j ? ([a, b] as const) : ([b, a] as const);
        const key = sides.map(({ listing, sinceOrder }) => `${listing.start.order} ${sinceOrder}`).join();
        if (!found.has(key)) found.set(key, { sides, names: [] });
        found.get(key)!.names.push(name);
      }
    }
  }
  return [...found.values()];
}

/** Reads what belongs to each root only once. */
export function onceByRoot<T>(read: (root: Hex) => Promise<T>): (root: Hex) => Promise<T> {
  const known = new Map<Hex, Promise<T>>();
  return (root) => {
    if (!known.has(root)) known.set(root, read(root));
    return known.get(root)!;
  };
}
