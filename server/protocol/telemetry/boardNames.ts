import { serialOf } from "../files/readings.ts";
import { FileFault } from "../files/text.ts";
import { notWholeGpu } from "../hardware/modelNames.ts";
import { canonicalDeviceName } from "./identity.ts";
import { parseU64 } from "../units.ts";
import { Refusal, demand } from "../refusal.ts";
import { MAX_LOT_DEVICES, identityLine, type NamedDevice } from "./identityTree.ts";

// A board has three names. Exporters name it by its UUID, its label has the serial, and NVIDIA's attestation tokens have
// its attestation id (ueid). The identity tree commits to one of them, the registered name. The others are kept beside
// it, in a file with one line for each board.

/** A board's names, as far as they are known. */
export interface BoardNames {
  readonly uuid?: string;
  readonly serial?: string;
  /** The id in attestation tokens. For NVIDIA it is the serial number of the board's attestation certificate. */
  readonly ueid?: string;
}

/** A device of a lot with all known names of its board. `name` is the registered one. */
export interface Board extends NamedDevice, BoardNames {}

const KINDS = ["uuid", "serial", "ueid"] as const;

// Drivers, firmware and people write these in place of a value that they do not have.
const UNKNOWN =
  /^(?:(?:0x|GPU-0)?[0—–-]*|0[.,]0+|\[?(?:#?N\/?A|None|Null|Unknown(?: Error)?|Not (?:Supported|Specified|Available|Applicable)|Insufficient Permissions|Default string|To be filled by O\.E\.M\.)\]?)$/i;

/** Whether a text says that there is no name. */
export const isNoName = (text: string) => UNKNOWN.test(text);

/** The board's name in a field of a table; undefined if the field says that there is none. */
export function nameInField(text: string): string | undefined {
  const field = text.normalize("NFKC").trim();
  return UNKNOWN.test(field) ? undefined : canonicalDeviceName(serialOf(field));
}

/** As `nameInField`, but a wrong name is a `FileFault` that gives the rule in words. */
export function nameInRow(text: string, line: number): string | undefined {
  try {
    return nameInField(text);
  } catch (error) {
    if (error instanceof FileFault) throw new FileFault(error.message, line);
    if (!(error instanceof Refusal)) throw error;
    const hint = /^[\p{L}\p{N}]/u.test(text)
      ? ", which must have 6 to 128 Latin letters and digits, with only . _ - between them"
      : "";
    const part = notWholeGpu({ uuid: text });
    const rule =
      part === undefined
        ? `${JSON.stringify(text.slice(0, 80))} is neither a UUID nor a serial number${hint}`
        : `${part}; list the GPU itself, as nvidia-smi --query-gpu=uuid shows it`;
    throw new FileFault(rule, line);
  }
}

/** The known names of a board, the one to register by first. */
export function knownNames(names: BoardNames): string[] {
  return KINDS.flatMap((kind) => names[kind] ?? []);
}

/** All names of a board, each once, the registered one first. */
export function namesOf(board: Board): string[] {
  return [...new Set([board.name, ...knownNames(board)].map(canonicalDeviceName))];
}

/**
 * Whether `name` is the serial of a board with several GPUs, and these are two of them: each has a UUID of its own. The
 * two GPUs of a GB200 and the two dies of an MI250 are such. The caller makes sure that they are in one host.
 */
export function isSharedSerial(name: string, one: BoardNames, other: BoardNames): boolean {
  const isOnIt = ({ uuid = "", serial, ueid }: BoardNames) =>
    serial === name && isUuid(uuid) && uuid !== name && ueid !== name;
  return isOnIt(one) && isOnIt(other) && one.uuid !== other.uuid;
}

/** Whether two devices of a lot may both have this name. A device that is registered by it is the whole board. */
export function mayShare(name: string, one: Board, other: Board): boolean {
  if (one.nodeId !== other.nodeId || one.name === name || other.name === name) return false;
  return isSharedSerial(name, { uuid: one.name, ...one }, { uuid: other.name, ...other });
}

/** Whether a name in its one spelling is a UUID. */
export function isUuid(name: string): boolean {
  return name.startsWith("GPU-");
}

/** Whether a name in its one spelling was meant as a UUID, but has a wrong, a missing or a further character. */
export function isBrokenUuid(name: string): boolean {
  const isAlike = /^(?:GPU-[0-9A-Z-]{31,40}|[0-9A-F]{7,9}(?:-[0-9A-F]{3,5}){3}-[0-9A-F]{10,14})$/.test(name);
  return isAlike && !/^GPU-[0-9A-F]{8}(?:-[0-9A-F]{4}){3}-[0-9A-F]{12}$/.test(name);
}

export const describeBadUuid = (name: string) =>
  `${name} is no UUID, which has groups of 8, 4, 4, 4 and 12 hexadecimal digits; copy it from nvidia-smi -L`;

/** Whether a name is an attestation id, which has 160 bits in decimal digits. No serial is that long. */
export function isUeid(name: string): boolean {
  return /^\d{30,}$/.test(name);
}

/** A board's line in the file with all names. It equals the line of the published identities if no other name is known. */
export function boardLine(board: Board): string {
  const line = JSON.parse(identityLine(board)) as Record<string, string>;
  for (const kind of KINDS) {
    const name = board[kind];
    if (name !== undefined) line[kind] = canonicalDeviceName(name);
  }
  return JSON.stringify(line);
}

/** Whether the first line of a file is the operator's signature (server/audit/signedNames.ts) and no board. */
export function isSignatureLine(line: string): boolean {
  return line.startsWith('{"version":');
}

/**
 * Reads a file with all names, or published identities, board by board. Refuses a line that `boardLine` would write
 * differently. The signature of a published file is skipped and not checked.
 */
export async function* readBoards(
  lines: AsyncIterable<string> | Iterable<string>,
  maxCount = MAX_LOT_DEVICES,
): AsyncGenerator<Board, void, undefined> {
  let deviceIndex = 0;
  let isFirst = true;
  for await (const line of lines) {
    const isSignature = isFirst && isSignatureLine(line);
    isFirst = false;
    if (isSignature) continue;
    demand(deviceIndex < maxCount, "Identities_TooMany", { maxCount });
    const board = boardOf(line, deviceIndex);
    demand(boardLine(board) === line, "Identities_NotCanonical", { deviceIndex, line: line.slice(0, 200) });
    yield board;
    deviceIndex++;
  }
}

/** Reads all boards of a file with all names, or of published identities. */
export async function parseBoards(lines: AsyncIterable<string> | Iterable<string>): Promise<Board[]> {
  const boards: Board[] = [];
  for await (const board of readBoards(lines)) boards.push(board);
  return boards;
}

function boardOf(line: string, deviceIndex: number): Board {
  let json: Partial<Record<string, unknown>> | null;
  try {
    json = JSON.parse(line) as typeof json;
  } catch {
    json = null;
  }
  const { name, nodeId, ...others } = json ?? {};
  if (
    typeof name !== "string" ||
    typeof nodeId !== "string" ||
    Object.values(others).some((one) => typeof one !== "string")
  )
    throw new Refusal("Identities_Malformed", { deviceIndex, line: line.slice(0, 200) });
  return { name, nodeId: parseU64(nodeId, "nodeId"), ...(others as BoardNames) };
}
