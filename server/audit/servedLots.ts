import type { LotDetail } from "../schemas/api.ts";
import type { Hex } from "../protocol/bytes.ts";
import { Refusal } from "../protocol/refusal.ts";
import { parseIdentities, type NamedDevice } from "../protocol/telemetry/identityTree.ts";
import { isInUse, onceByRoot, overlapsAmong, type Listing, type Presence } from "./listings.ts";

// The live lots with their boards, as an API serves them, and the boards that are in two of them. The portal and the
// auditor's commands both read them like this.

/** The most boards that are compared with each other. `rackbond prove` has no such limit. */
export const MAX_COMPARED_BOARDS = 2_000_000;

/** The text at a path of the API; undefined if there is nothing. */
export type ReadPath = (path: string) => Promise<string | undefined>;

/** A lot with the boards of its identity root; undefined if they are not published. */
export interface ServedLot {
  readonly lotId: bigint;
  readonly lot: LotDetail;
  readonly boards: readonly NamedDevice[] | undefined;
}

/** Two places that have the same board. For two lots that share several, the places are of the first. */
export interface DoubledBoard {
  readonly name: string;
  readonly boardCount: number;
  readonly places: readonly [BoardPlace, BoardPlace];
}

export interface BoardPlace {
  readonly lot: LotDetail;
  readonly deviceIndex: number;
  /** The root that has the board, if the lot no longer uses it. */
  readonly formerRoot?: Hex;
}

/** All items of a list of the API that is paged by `after`. */
export async function allItems<T>(read: ReadPath, path: string): Promise<T[]> {
  const items: T[] = [];
  for (let next: string | null = ""; next !== null;) {
    const text = await read(
      `${path}${path.includes("?") ? "&" : "?"}limit=200${next === "" ? "" : `&after=${encodeURIComponent(next)}`}`,
    );
    const page = JSON.parse(text ?? '{"items":[],"next":null}') as { items: T[]; next: string | null };
    items.push(...page.items);
    next = page.next;
  }
  return items;
}

/** The boards that are published under an identity root; undefined if the API does not have them. */
export async function servedBoards(read: ReadPath, root: string): Promise<NamedDevice[] | undefined> {
  const text = await read(`/v1/files/identities/${root}`);
  try {
    return text === undefined ? undefined : await parseIdentities(text.trimEnd().split("\n"));
  } catch (error) {
    if (error instanceof Refusal) return undefined;
    throw error;
  }
}

/**
 * These lots with their boards. The best attested are read first, so that lots which anyone can register do not use up
 * the limit. Those beyond it count as not published.
 */
export async function withBoards(read: ReadPath, lots: readonly LotDetail[]): Promise<ServedLot[]> {
  const boards = new Map<LotDetail, NamedDevice[] | undefined>();
  let leftCount = MAX_COMPARED_BOARDS;
  for (const lot of lots.toSorted((a, b) => b.evidenceClass - a.evidenceClass)) {
    const own = lot.gpuCount > leftCount ? undefined : await servedBoards(read, lot.identityRoot);
    leftCount -= own?.length ?? 0;
    boards.set(lot, own);
  }
  return lots.map((lot) => ({ lotId: BigInt(lot.lotId), lot, boards: boards.get(lot) }));
}

/** The live lots besides this one that an auditor has attested, as far as their boards can be compared. */
export async function otherAttestedLots(read: ReadPath, lotId: bigint) {
  const lots = await allItems<LotDetail>(read, "/v1/lots?isRetired=false&evidenceClass=1");
  const others = await withBoards(
    read,
    lots.filter((lot) => BigInt(lot.lotId) !== lotId),
  );
  return {
    compared: others.flatMap((other) => (other.boards === undefined ? [] : [{ ...other, boards: other.boards }])),
    uncomparedIds: others.filter(({ boards }) => boards === undefined).map((other) => other.lotId),
  };
}

/** The boards that are registered twice under the same name, with one result for each pair of lots. */
export function doubledBoards(lots: readonly ServedLot[]): DoubledBoard[] {
  const firsts = new Map<string, BoardPlace>();
  const found = new Map<string, DoubledBoard>();
  // Each later place is paired with the first one. That is the best attested, against which a copy can be proven.
  for (const { lot, boards = [] } of lots.toSorted((a, b) => b.lot.evidenceClass - a.lot.evidenceClass)) {
    for (const [deviceIndex, { name }] of boards.entries()) {
      const first = firsts.get(name);
      if (first === undefined) {
        firsts.set(name, { lot, deviceIndex });
        continue;
      }
      const pair = [first.lot.lotId, lot.lotId].toSorted().join(" ");
      const known = found.get(pair) ?? { name, boardCount: 0, places: [first, { lot, deviceIndex }] };
      found.set(pair, { ...known, boardCount: known.boardCount + 1 });
    }
  }
  return [...found.values()];
}

/**
 * The further pairs of lots that only former lists show, where a proof can use these. `counting` are the listings that
 * still count, `served` the live lots, and `present` what was found among those.
 */
export async function formerDoubles(
  counting: readonly Listing[],
  { served, present }: { readonly served: readonly ServedLot[]; readonly present: readonly DoubledBoard[] },
  boardsOf: (root: Hex) => Promise<readonly NamedDevice[] | undefined>,
  lotOf: (lotId: bigint) => Promise<LotDetail>,
): Promise<{ doubled: DoubledBoard[]; uncomparedIds: bigint[] }> {
  const known = new Map(served.map(({ lot, boards }) => [lot.identityRoot, boards]));
  let leftCount = served.reduce((left, { boards = [] }) => left - boards.length, MAX_COMPARED_BOARDS);
  const namesUnder = onceByRoot(async (root) => {
    if (!known.has(root) && leftCount > 0) {
      known.set(root, await boardsOf(root));
      leftCount -= known.get(root)?.length ?? 0;
    }
    const boards = known.get(root);
    return boards && new Set(boards.map(({ name }) => name));
  });
  const listings = counting.toSorted(
    (a, b) => Number(b.mayHaveEvidence) - Number(a.mayHaveEvidence) || b.start.order - a.start.order,
  );
  const pairs = new Set(
    present.map(({ places }) =>
      places
        .map(({ lot }) => lot.lotId)
        .toSorted()
        .join(),
    ),
  );
  const doubled: DoubledBoard[] = [];
  for (const { sides, names } of await overlapsAmong(listings, ({ root }) => namesUnder(root))) {
    const pair = sides
      .map(({ listing }) => String(listing.lotId))
      .toSorted()
      .join();
    if (pairs.has(pair) || !sides.some(({ wasAttested }) => wasAttested)) continue;
    pairs.add(pair);
    const placeOf = async ({ listing }: Presence): Promise<BoardPlace> => ({
      lot: await lotOf(listing.lotId),
      deviceIndex: known.get(listing.root)!.findIndex(({ name }) => name === names[0]),
      ...(!isInUse(listing) && { formerRoot: listing.root }),
    });
    doubled.push({
      name: names[0]!,
      boardCount: names.length,
      places: [await placeOf(sides[0]), await placeOf(sides[1])],
    });
  }
  const unknown = listings.filter(({ root, mayHaveEvidence }) => mayHaveEvidence && known.get(root) === undefined);
  return { doubled, uncomparedIds: unknown.map(({ lotId }) => lotId) };
}
