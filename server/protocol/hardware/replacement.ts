import { FileFault } from "../files/text.ts";
import { Refusal } from "../refusal.ts";
import {
  describeBadUuid,
  isBrokenUuid,
  isUuid,
  knownNames,
  mayShare,
  nameInField,
  namesOf,
  type Board,
  type BoardNames,
} from "../telemetry/boardNames.ts";

// Replaces one board of a lot. The new board takes the index and the host of the old one, so all other leaves of the
// identity tree stay as they are, and with them the evidence of the other boards.

/** One replaced board, as people type it. */
export interface ReplacedRow {
  /** Any name of the board that was taken out. */
  readonly old: string;
  readonly uuid: string;
  readonly serial: string;
}

/** Why a row cannot be used. */
const ENGLISH = {
  BadName: (name: string) => `${name} is neither a UUID nor a serial number.`,
  BadUuid: (name: string) => `${describeBadUuid(name)}.`,
  NoName: (name: string) => `Give the UUID or the serial number of the GPU that replaces ${name}.`,
  NotInLot: (name: string) => `The lot has no GPU ${name}. Try its UUID; the serial number may not be known here.`,
  InLot: (name: string) =>
    `The GPU ${name} is in the lot already. To give it a further name, use rackbond operator names.`,
  SharedSerial: (name: string) => `Several GPUs have the serial number ${name}. Replace each of them by its UUID.`,
};

export const REPLACEMENT_FAULT_WORDS: Record<"en" | "ja", typeof ENGLISH> = {
  en: ENGLISH,
  ja: {
    BadName: (name: string) => `${name}はUUIDでもシリアル番号でもありません。`,
    BadUuid: (name: string) =>
      `${name}はUUIDではありません。UUIDは8・4・4・4・12桁の16進数です。nvidia-smi -L の表示からコピーしてください。`,
    NoName: (name: string) => `${name}と交換するGPUのUUIDまたはシリアル番号を入力してください。`,
    NotInLot: (name: string) => `ロットにGPU ${name}はありません。シリアル番号が未登録の場合はUUIDを入力してください。`,
    InLot: (name: string) =>
      `GPU ${name}は既にロットにあります。名前を追加するには rackbond operator names を使ってください。`,
    SharedSerial: (name: string) => `シリアル番号${name}は複数のGPUに共通です。UUIDを指定して1台ずつ交換してください。`,
  },
};

export interface ReplacementFault {
  readonly code: keyof typeof ENGLISH;
  readonly name: string;
}

export interface Replacement {
  readonly deviceIndex: number;
  /** All boards of the lot afterwards. */
  readonly boards: readonly Board[];
}

/** The boards of a lot with one replaced, or why that is not possible. */
export function replaceBoard(boards: readonly Board[], row: ReplacedRow): Replacement | ReplacementFault {
  const bad = [row.old, row.uuid, row.serial].find((text) => nameOf(text) === null);
  const [old, uuid, serial] = [nameOf(row.old), nameOf(row.uuid), nameOf(row.serial)];
  if (bad !== undefined || typeof old !== "string") return { code: "BadName", name: JSON.stringify(bad ?? row.old) };
  const names: BoardNames = {
    ...(typeof uuid === "string" && { uuid }),
    ...(typeof serial === "string" && { serial }),
  };
  const [name, ...others] = knownNames(names);
  if (name === undefined) return { code: "NoName", name: old };
  // The old name is not judged, so that a GPU which was registered with a slip can be replaced.
  const wrong = names.uuid !== undefined && !isUuid(name) ? name : [name, ...others].find(isBrokenUuid);
  if (wrong !== undefined) return { code: "BadUuid", name: wrong };
  const indexOf = (wanted: string) => boards.findIndex((board) => namesOf(board).includes(wanted));
  const [deviceIndex, newIndex] = [indexOf(old), indexOf(name)];
  if (deviceIndex === -1) return { code: "NotInLot", name: old };
  if (boards.findLastIndex((board) => namesOf(board).includes(old)) !== deviceIndex)
    return { code: "SharedSerial", name: old };
  const board = { name, nodeId: boards[deviceIndex]!.nodeId, ...names };
  const isTaken = (one: string) =>
    boards.some((other, at) => namesOf(other).includes(one) && (at === deviceIndex || !mayShare(one, board, other)));
  const doubled = newIndex === -1 ? others.find(isTaken) : name;
  if (doubled !== undefined) return { code: "InLot", name: doubled };
  return { deviceIndex, boards: boards.with(deviceIndex, board) };
}

/** A name in its one spelling; undefined for an empty field, null for a text that is no name. */
function nameOf(text: string): string | undefined | null {
  try {
    return nameInField(text);
  } catch (error) {
    if (error instanceof Refusal || error instanceof FileFault) return null;
    throw error;
  }
}
