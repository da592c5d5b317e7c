import type { Hex } from "../protocol/bytes.ts";
import { readTable, unusedTitles } from "../protocol/files/table.ts";
import { FileFault } from "../protocol/files/text.ts";
import { RowDescriber, type Description } from "../protocol/hardware/describedRows.ts";
import { isOtherModel } from "../protocol/hardware/modelNames.ts";
import type { Stop } from "../protocol/losses.ts";
import { isSharedSerial, isUuid, nameInRow, type BoardNames } from "../protocol/telemetry/boardNames.ts";
import { MAX_LOT_DEVICES, type NamedDevice } from "../protocol/telemetry/identityTree.ts";

// An auditor's own list of the boards that it saw, compared with those that a lot registered. Only the registered name
// counts: that another name belongs to the same board is the operator's word, which is what the auditor is to check.

/** The evidence level of an inventory. */
export const INVENTORY_LEVEL = 1;
/** How many days an inventory counts, unless the auditor says otherwise, and at most. */
export const INVENTORY_DAYS = 365;
export const MAX_INVENTORY_DAYS = 730;
export const MAX_INVENTORY_BYTES = 128 << 20;

/** The columns with a board's names, as tools and people call them. */
const NAME_HEADERS = {
  uuid: ["gpu_uuid"],
  serial: ["gpu_serial", "serial number", "serial no", "board serial"],
  ueid: [],
} as const;
const HEADERS = { ...NAME_HEADERS, hostname: ["host", "host name"] } as const;

/** A row of the auditor's list, with all names that it gives the board. */
export interface SeenBoard extends Description {
  readonly line: number;
  readonly names: readonly string[];
  /** Its serial, if an earlier row is another GPU on the same board. */
  readonly sharedSerial?: string;
}

/** The state of a lot when it was checked (Registry.Seen). An attestation counts only for this state. */
export interface Seen {
  readonly identityRoot: Hex;
  readonly siteId: bigint;
  readonly changeCount: bigint;
}

/** A board about which the list and the registry do not agree. */
export type BoardDifference =
  /** The lot registered it, and the list does not have it. */
  | { readonly kind: "missing"; readonly name: string; readonly deviceIndex: number; readonly nodeId: bigint }
  /** The list has it, and the lot did not register it. */
  | { readonly kind: "extra"; readonly name: string; readonly line: number }
  /** The list has it in an earlier line too. */
  | { readonly kind: "repeated"; readonly name: string; readonly line: number; readonly firstLine: number }
  /** The lot registered it a second time, by the same name or by another one of its row. */
  | { readonly kind: "registeredTwice"; readonly name: string; readonly line: number; readonly deviceIndex: number }
  /** The list names another model for it than the lot's. */
  | { readonly kind: "otherModel"; readonly name: string; readonly line: number; readonly model: string }
  /** The list says that it is not a whole GPU. */
  | { readonly kind: "notGpu"; readonly name: string; readonly line: number; readonly why: string }
  /** Another lot was attested with it. */
  | { readonly kind: "elsewhere"; readonly name: string; readonly line: number; readonly lotId: bigint };

export interface Comparison {
  /** The registered boards that the list has. */
  readonly foundCount: number;
  readonly differences: readonly BoardDifference[];
  /** Whether the lot registered boards by their UUIDs, and the list has none. */
  readonly lacksUuids: boolean;
}

/**
 * Reads an auditor's list: a table with the column uuid, serial or ueid, and perhaps hostname and model. `onUnused` gets
 * the titles of its other columns, if it has any. Throws a `FileFault` for the first fault.
 */
export function readInventory(bytes: Uint8Array, onUnused?: (titles: readonly string[]) => void): SeenBoard[] {
  if (bytes.length > MAX_INVENTORY_BYTES)
    throw new FileFault(`the file has ${bytes.length} bytes; a list may have ${MAX_INVENTORY_BYTES}`);
  const boards: SeenBoard[] = [];
  const bySerial = new Map<string, { readonly names: BoardNames; readonly host: string }>();
  let head: { readonly kinds: readonly string[]; readonly places: readonly number[] } | undefined;
  let describer = new RowDescriber([]);
  let unused = (): string[] => [];
  readTable(bytes, HEADERS, (cells, line, titles = cells) => {
    if (head === undefined) {
      head = { kinds: cells, places: namePlaces(cells, line) };
      describer = new RowDescriber(cells);
      const used = [...head.places, cells.indexOf("hostname")];
      unused = () => unusedTitles(titles, [...used, ...describer.usedPlaces]);
      return true;
    }
    const { kinds, places } = head;
    const found = namesIn(cells, places, line);
    const board = { line, names: [...new Set(found.map(({ name }) => name))], ...describer.describe(cells) };
    const names: BoardNames = Object.fromEntries(found.map(({ place, name }) => [kinds[place]!, name]));
    const host = (cells[kinds.indexOf("hostname")] ?? "").toLowerCase();
    const { serial = "" } = names;
    const first = bySerial.get(serial);
    if (first === undefined) bySerial.set(serial, { names, host });
    // Where the list names no host, the lot's nodes decide.
    const isOneHost = first !== undefined && (host === first.host || host === "" || first.host === "");
    boards.push(isOneHost && isSharedSerial(serial, names, first.names) ? { ...board, sharedSerial: serial } : board);
    if (boards.length > MAX_LOT_DEVICES) throw new FileFault(`a list may have ${MAX_LOT_DEVICES} GPUs`, line);
    return true;
  });
  if (boards.length === 0) throw new FileFault("the list has no GPUs; it needs a header and one row for each GPU");
  if (unused().length > 0) onUnused?.(unused());
  return boards;
}

function namePlaces(header: readonly string[], line: number): number[] {
  const places = header.flatMap((name, place) => (Object.hasOwn(NAME_HEADERS, name) ? [place] : []));
  if (places.length === 0) throw new FileFault("the list needs the column uuid or serial, or both", line);
  return places;
}

function namesIn(cells: readonly string[], places: readonly number[], line: number): { place: number; name: string }[] {
  const names = places.flatMap((place) => {
    const name = nameInRow(cells[place] ?? "", line);
    return name === undefined ? [] : [{ place, name }];
  });
  if (names.length === 0) throw new FileFault("this row names no GPU; fill in its UUID or serial, or delete it", line);
  return names;
}

/** Compares the list with a lot's boards and model, in any order of rows, and with the boards of other attested lots. */
export function compareInventory(
  seen: readonly SeenBoard[],
  registered: readonly NamedDevice[],
  attestedLots: Iterable<{ readonly lotId: bigint; readonly boards: readonly NamedDevice[] }> = [],
  lotModel = "",
): Comparison {
  const differences: BoardDifference[] = [];
  const rows = new Map<string, SeenBoard>(); // the first row with each name
  const sharers = new Map<string, SeenBoard[]>(); // the further rows with a board's serial
  const unmatched = new Set<SeenBoard>();
  const repeated = (name: string, { line }: SeenBoard, first: SeenBoard) =>
    differences.push({ kind: "repeated", name, line, firstLine: first.line });
  for (const board of seen) {
    const { names, sharedSerial } = board;
    const name = names.find((one) => one !== sharedSerial && rows.has(one));
    if (name !== undefined) {
      repeated(name, board, rows.get(name)!);
      continue;
    }
    for (const one of names) {
      if (!rows.has(one)) rows.set(one, board);
      else if (sharers.has(one)) sharers.get(one)!.push(board);
      else sharers.set(one, [board]);
    }
    unmatched.add(board);
  }
  let foundCount = 0;
  const nodeIds = new Map<SeenBoard, bigint>();
  for (const [deviceIndex, { name, nodeId }] of registered.entries()) {
    const row = rows.get(name);
    if (row === undefined) {
      differences.push({ kind: "missing", name, deviceIndex, nodeId });
      continue;
    }
    // A board that is registered by its serial stands for all GPUs on it.
    const own = [row, ...(sharers.get(name) ?? [])];
    const taken = own.find((one) => !unmatched.has(one));
    if (taken === undefined) foundCount++;
    else differences.push({ kind: "registeredTwice", name, line: taken.line, deviceIndex });
    for (const one of own) if (unmatched.delete(one)) nodeIds.set(one, nodeId);
  }
  for (const [serial, further] of sharers) {
    const [first, ...others] = [rows.get(serial)!, ...further].filter((row) => nodeIds.has(row));
    for (const row of others) if (nodeIds.get(row) !== nodeIds.get(first!)) repeated(serial, row, first!);
  }
  const models = [...new Set(seen.flatMap(({ model }) => model ?? []))];
  const otherModels = new Set(models.filter((model) => isOtherModel(model, lotModel)));
  for (const row of seen) {
    const { line, model = "", notGpu } = row;
    const name = row.names[0]!;
    if (notGpu !== undefined) differences.push({ kind: "notGpu", name, line, why: notGpu });
    else if (unmatched.has(row)) differences.push({ kind: "extra", name, line });
    else if (otherModels.has(model)) differences.push({ kind: "otherModel", name, line, model });
  }
  for (const { lotId, boards } of attestedLots) {
    for (const { name } of boards) {
      const row = rows.get(name);
      if (row !== undefined) differences.push({ kind: "elsewhere", name, line: row.line, lotId });
    }
  }
  const lacksUuids = registered.some(({ name }) => isUuid(name)) && !seen.some(({ names }) => names.some(isUuid));
  return { foundCount, differences, lacksUuids };
}

/** What an auditor who saw a lot's invoices vouches for besides its boards. */
export interface SeenCost {
  readonly costAssets: bigint;
  readonly invoicedAssets: bigint;
  readonly invoicesHash: Hex;
}

/** The part of an evidence file's first line that says what was attested in spite of a refusal. */
export function recordAccepted(stops: readonly Stop[]): { accepted?: Stop[] } {
  return stops.length === 0 ? {} : { accepted: stops.map(({ loss, en }) => ({ loss, en })) };
}

/**
 * The evidence of an inventory, whose hash goes on-chain: the state of the lot and the losses that the auditor accepted,
 * then a line for each board seen.
 */
export function inventoryEvidence(
  lotId: bigint,
  seen: Seen,
  boards: readonly SeenBoard[],
  cost?: SeenCost,
  accepted: readonly Stop[] = [],
): string {
  const header = {
    version: 1,
    kind: "inventory",
    lotId: String(lotId),
    identityRoot: seen.identityRoot,
    siteId: String(seen.siteId),
    changeCount: String(seen.changeCount),
    boardCount: boards.length,
    cost: cost && {
      costAssets: String(cost.costAssets),
      invoicedAssets: String(cost.invoicedAssets),
      invoicesHash: cost.invoicesHash,
    },
    ...recordAccepted(accepted),
  };
  return [header, ...boards.map(({ names }) => ({ names }))].map((line) => `${JSON.stringify(line)}\n`).join("");
}
