import type { Hex } from "../../protocol/bytes.ts";
import { mayShare, namesOf, type Board } from "../../protocol/telemetry/boardNames.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import type { IdentityIndex } from "./identityIndex.ts";
import { MAX_PLACE_COUNT, type NameIndex } from "./nameIndex.ts";

// Finds a board under all its names. What a lot registered is a fact. That two names belong to one board is only the
// word of the operator who published both, so such finds are kept apart, with the lots whose operators say it.

/** An identity root that a lot has or had. */
export interface RootRow {
  readonly lotId: bigint;
  readonly identityRoot: Hex;
  readonly fromAt: bigint;
  readonly untilAt: bigint | null;
  readonly isRetired: boolean;
}

/** A board under one of a lot's identity roots. */
export interface FoundPlace extends RootRow {
  readonly deviceIndex: number;
  readonly board: Board;
}

/** A board that is the searched one by the names that operators published. */
export interface ClaimedPlace extends FoundPlace {
  /** The anchor of the name that links it to the search. */
  readonly sharedAnchor: Hex;
  readonly saidByLotIds: readonly bigint[];
}

export interface FoundBoards {
  /** Where the board is registered by the searched name. */
  readonly places: readonly FoundPlace[];
  readonly claims: readonly ClaimedPlace[];
  /** Roots whose identities are not published here. They were not searched. */
  readonly unknownRoots: Hex[];
  /** Roots that were searched by registered names only. */
  readonly unnamedRoots: Hex[];
}

interface Indexes {
  readonly index: IdentityIndex;
  readonly names: NameIndex;
}

/**
 * Finds the boards that have a name, by its anchor, and then the boards that have another name of these. It goes no
 * further, so that false names link a search to few other boards.
 */
export async function findBoards(indexes: Indexes, roots: readonly RootRow[], anchor: Hex): Promise<FoundBoards> {
  const { registered: places, named, unknownRoots, unnamedRoots } = await boardsWith(indexes, roots, anchor);
  const claims = new Map<string, ClaimedPlace>();
  for (const place of named) claims.set(keyOf(place), { ...place, sharedAnchor: anchor, saidByLotIds: [place.lotId] });
  const seen = new Set([...places, ...named].map(keyOf));
  const sayers = new Map<Hex, Set<bigint>>(); // by the anchor of each further name
  for (const { board, lotId } of [...places, ...named])
    for (const other of namesOf(board).map(identityAnchor))
      if (other !== anchor) sayers.set(other, (sayers.get(other) ?? new Set()).add(lotId));
  for (const [sharedAnchor, lotIds] of sayers) {
    const { registered, named: alsoNamed } = await boardsWith(indexes, roots, sharedAnchor);
    for (const place of [...registered, ...alsoNamed]) {
      const key = keyOf(place);
      if (seen.has(key) || [...places, ...named].some((one) => isNeighbour(one, place, sharedAnchor))) continue;
      seen.add(key);
      const own = alsoNamed.includes(place) ? [place.lotId] : [];
      claims.set(key, { ...place, sharedAnchor, saidByLotIds: [...new Set([...lotIds, ...own])] });
    }
  }
  return { places, claims: [...claims.values()], unknownRoots, unnamedRoots };
}

/** The boards that are registered by a name, and those that have it only by their lot's file with all names. */
async function boardsWith({ index, names }: Indexes, roots: readonly RootRow[], anchor: Hex) {
  const [registered, named]: [FoundPlace[], FoundPlace[]] = [[], []];
  const [unknownRoots, unnamedRoots] = [new Set<Hex>(), new Set<Hex>()];
  for (const root of roots) {
    const { identityRoot } = root;
    const places = await index.placesIn(identityRoot, anchor);
    if (places === undefined) {
      unknownRoots.add(identityRoot);
      continue;
    }
    for (const { deviceIndex } of places.slice(0, MAX_PLACE_COUNT)) {
      const board = await names.boardAt(identityRoot, deviceIndex);
      if (board !== undefined) registered.push({ ...root, deviceIndex, board });
    }
    const deviceIndexes = await names.placesIn(identityRoot, anchor);
    if (deviceIndexes === undefined) unnamedRoots.add(identityRoot);
    for (const deviceIndex of deviceIndexes ?? []) {
      const board = await names.boardAt(identityRoot, deviceIndex);
      if (board !== undefined) named.push({ ...root, deviceIndex, board });
    }
  }
  return { registered, named, unknownRoots: [...unknownRoots], unnamedRoots: [...unnamedRoots] };
}

/** Whether a place is another GPU on the same board, and has only its serial in common with the first. */
function isNeighbour(one: FoundPlace, { lotId, board }: FoundPlace, sharedAnchor: Hex): boolean {
  const { serial } = board;
  if (serial === undefined || lotId !== one.lotId) return false;
  return identityAnchor(serial) === sharedAnchor && mayShare(serial, one.board, board);
}

function keyOf({ lotId, identityRoot, deviceIndex }: FoundPlace): string {
  return `${lotId} ${identityRoot} ${deviceIndex}`;
}
