import { LRUCache } from "lru-cache";

import { Failure } from "../../base/failure.ts";
import { bytesOf, type Hex } from "../../protocol/bytes.ts";
import { boardsOfLot } from "../../audit/signedNames.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { namesOf, readBoards, type Board } from "../../protocol/telemetry/boardNames.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import type { Files } from "../../store/files.ts";

// Finds boards by the names that they are not registered by. These names are in the files that operators publish.

export interface NameIndex {
  /**
   * The places of the boards to which a lot's file gives this name beside the registered one: several for the serial of a
   * board with several GPUs. Undefined if the lot's file is not published here.
   */
  placesIn(root: Hex, anchor: Hex): Promise<number[] | undefined>;
  /** A board with all names that are published; undefined if the lot's identities are not published here. */
  boardAt(root: Hex, deviceIndex: number): Promise<Board | undefined>;
}

interface Named {
  /** The file's stamp when it was read. */
  readonly stamp: string;
  /** `SHORT_BYTES` of the anchor of each further name: `NAME_COUNT` for each board, zeros where it has fewer. */
  readonly anchors: Buffer;
}

// The names in memory are shortened, because a lot may have a million boards. The file decides whether a find is right.
const SHORT_BYTES = 8;
const NAME_COUNT = 3;
const BOARD_BYTES = SHORT_BYTES * NAME_COUNT;
const PIECE_COUNT = 1024;
const KEPT_BYTES = 64 << 20; // 2.8 million boards
// Each place is read from the file, and false names could give one name to every board. No board has more GPUs.
export const MAX_PLACE_COUNT = 4;
const NO_NAME = Buffer.alloc(SHORT_BYTES);

export function openNameIndex(files: Pick<Files, "open" | "stampOf">): NameIndex {
  const kept = new LRUCache<Hex, Named>({
    maxSize: KEPT_BYTES,
    sizeCalculation: ({ anchors }) => anchors.length + 1024,
  });
  const underWay = new Map<Hex, Promise<Named | undefined>>();

  const read = async (root: Hex, stamp: string): Promise<Named | undefined> => {
    const pieces: Buffer[] = [];
    let count = 0;
    try {
      for await (const board of boardsOfLot(files.open("boards", root), files.open("identities", root))) {
        if (count % PIECE_COUNT === 0) pieces.push(Buffer.alloc(BOARD_BYTES * PIECE_COUNT));
        const at = BOARD_BYTES * (count++ % PIECE_COUNT);
        for (const [place, name] of furtherNames(board).entries())
          pieces.at(-1)!.set(shortOf(identityAnchor(name)), at + SHORT_BYTES * place);
      }
    } catch (error) {
      if (isUnusable(error)) return undefined;
      throw error;
    }
    const named = { stamp, anchors: Buffer.concat(pieces, BOARD_BYTES * count) };
    kept.set(root, named);
    return named;
  };

  const namedIn = async (root: Hex): Promise<Named | undefined> => {
    const stamp = await files.stampOf("boards", root);
    if (stamp === undefined) return undefined;
    const known = kept.get(root);
    if (known?.stamp === stamp) return known;
    const reading = underWay.get(root) ?? read(root, stamp).finally(() => underWay.delete(root));
    underWay.set(root, reading);
    return await reading;
  };

  const boardAt = async (root: Hex, deviceIndex: number): Promise<Board | undefined> => {
    const kind = (await namedIn(root)) === undefined ? "identities" : "boards";
    try {
      let index = 0;
      for await (const board of readBoards(files.open(kind, root))) if (index++ === deviceIndex) return board;
    } catch (error) {
      if (!isUnusable(error)) throw error;
    }
    return undefined;
  };

  return {
    boardAt,

    async placesIn(root, anchor) {
      const named = await namedIn(root);
      if (named === undefined) return undefined;
      const wanted = shortOf(anchor);
      if (wanted.equals(NO_NAME)) return [];
      const places: number[] = [];
      let at = named.anchors.indexOf(wanted);
      for (; at !== -1 && places.length < MAX_PLACE_COUNT; at = named.anchors.indexOf(wanted, at + 1)) {
        if (at % SHORT_BYTES !== 0) continue;
        const deviceIndex = Math.floor(at / BOARD_BYTES);
        const board = await boardAt(root, deviceIndex);
        if (board === undefined || !furtherNames(board).some((name) => identityAnchor(name) === anchor)) break;
        places.push(deviceIndex);
      }
      return places;
    },
  };
}

/** The names of a board besides the registered one. */
function furtherNames(board: Board): string[] {
  return namesOf(board).slice(1);
}

function shortOf(anchor: Hex): Buffer {
  return Buffer.from(bytesOf(anchor).subarray(0, SHORT_BYTES));
}

/** Whether a file is missing, damaged or not this lot's. */
function isUnusable(error: unknown): boolean {
  return error instanceof Refusal || (error instanceof Failure && /^Files_(Missing|Corrupt)$/.test(error.code));
}
