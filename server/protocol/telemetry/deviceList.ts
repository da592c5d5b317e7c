import { hexOf, type Hex } from "../bytes.ts";
import { FileFault } from "../files/text.ts";
import type { Description } from "../hardware/describedRows.ts";
import {
  describeBadUuid,
  isBrokenUuid,
  isSharedSerial,
  isUuid,
  knownNames,
  nameInRow,
  type BoardNames,
} from "./boardNames.ts";
import { nodeKeyHash } from "./identity.ts";
import { keccak256 } from "../keccak.ts";
import { identityLeafHash } from "./leaf.ts";
import { pointOfText, type NodePoint } from "./nodePoint.ts";
import { MAX_DEVICES as MAX_HOST_DEVICES } from "./reading.ts";
import { Refusal } from "../refusal.ts";
import { buildTree, rootOf } from "./tree.ts";

// The list of a lot's devices that its operator writes: a CSV file with one row per board. A board's index is its
// position in the list.

/** The most devices that a list may have. */
export const MAX_LIST_DEVICES = 1_000_000;

/** A host with devices of the list. */
export interface ListedHost {
  readonly hostname: string;
  readonly point: NodePoint;
  readonly keyHash: Hex;
}

/** An error in a line. */
export interface LineFault {
  readonly line: number;
  readonly code: string;
  readonly what: string;
}

/** A GPU model as a list spells it, with the number of its rows and the first of them. */
export interface ListedModel {
  readonly name: string;
  readonly count: number;
  readonly line: number;
  readonly file?: string;
}

/** A list that was read to its end. It can be used only if it has no faults. */
export interface DeviceList {
  /** In the order in which they first appear. */
  readonly hosts: readonly ListedHost[];
  /**
   * The names under which the boards are registered, by index: the UUID if the list has it, because exporters name
   * boards by it. `hostIndexes` has the position of each board's host in `hosts`.
   */
  readonly names: readonly string[];
  /** All names of each board, by index. Empty if the list has only one column of names. */
  readonly boards: readonly BoardNames[];
  /** How many boards have no UUID. NVIDIA's exporter names boards by it, so their readings would not arrive. */
  readonly withoutUuidCount: number;
  /** The titles of the file's columns that were not read. */
  readonly unusedColumns: readonly string[];
  /** The models that the rows name, if any do. */
  readonly models?: readonly ListedModel[];
  /** The line of each board. */
  readonly lines: Uint32Array;
  readonly hostIndexes: Uint32Array;
  readonly identityRoot: Hex;
  /** The first faults; `faultCount` counts all of them. */
  readonly faults: readonly LineFault[];
  readonly faultCount: number;
}

export interface ListOptions {
  /** Reads the public point from a key file that the list names. Throws if there is none. */
  readonly pointOfFile: (name: string) => NodePoint;
  /** The most faults that are kept (100 by default). Further ones are only counted. */
  readonly maxFaults?: number;
  readonly onProgress?: (deviceCount: number) => void;
}

interface Host {
  readonly hostname: string;
  readonly line: number;
  deviceCount: number;
  keyText: string;
  key: { point: NodePoint; keyHash: Hex } | undefined;
}

interface Columns {
  readonly count: number;
  /** The places of the columns with names, the one to register by first. */
  readonly names: readonly (readonly [kind: keyof BoardNames, place: number])[];
  readonly hostname: number;
  readonly key: number;
  readonly keyIsFile: boolean;
}

/** The columns with names, in the order in which a board is registered by them. */
const NAME_COLUMNS: readonly (keyof BoardNames)[] = ["uuid", "serial", "ueid"];
const HOSTNAME = /^[0-9A-Za-z](?:[0-9A-Za-z.-]{0,251}[0-9A-Za-z])?$/;
/** NVIDIA's A16 has so many GPUs on one board. */
const MAX_SERIAL_DEVICES = 4;
const PROGRESS_EVERY = 10_000;

/** Finds repeated identity anchors: a hash table with 2^21 slots, of which at most half are used. */
class Anchors {
  readonly bytes = new Uint8Array(32 * MAX_LIST_DEVICES);
  readonly #table = new Int32Array(1 << 21);

  /** Stores the anchor for `index`. If the anchor is already there, returns its index and stores nothing. */
  put(anchor: Uint8Array, index: number): number | undefined {
    const { bytes } = this;
    const mask = this.#table.length - 1;
    let place = new DataView(anchor.buffer, anchor.byteOffset).getUint32(0) & mask;
    for (; this.#table[place] !== 0; place = (place + 1) & mask) {
      const other = this.#table[place]! - 1;
      let at = 0;
      while (at < 32 && bytes[32 * other + at] === anchor[at]) at++;
      if (at === 32) return other;
    }
    this.#table[place] = index + 1;
    bytes.set(anchor, 32 * index);
    return undefined;
  }
}

/** Reads a list row by row. It goes on after a fault, so that one run finds all faults. */
export class DeviceListReader {
  readonly #options: ListOptions;
  readonly #anchors = new Anchors();
  readonly #names: string[] = [];
  readonly #boards: BoardNames[] = [];
  /** The index of each board by all its names, if the list has several columns of them. */
  readonly #indexes = new Map<string, number>();
  readonly #serialCounts = new Map<string, number>();
  readonly #lines = new Uint32Array(MAX_LIST_DEVICES);
  readonly #hostIndexes = new Uint32Array(MAX_LIST_DEVICES);
  readonly #hosts: Host[] = [];
  readonly #hostPlaces = new Map<string, number>();
  readonly #keyOwners = new Map<Hex, Host>();
  readonly #text = new TextEncoder();
  readonly #faults: LineFault[] = [];
  readonly #models = new Map<string, { name: string; count: number; line: number }>();
  #faultCount = 0;
  #columns: Columns | undefined;

  constructor(options: ListOptions) {
    this.#options = options;
  }

  /** Notes an error in a line. */
  fault(line: number, code: string, what: string): void {
    if (++this.#faultCount <= (this.#options.maxFaults ?? 100)) this.#faults.push({ line, code, what });
  }

  /** Notes what a row says about its device. Returns false, after noting a fault, if that is not a whole GPU. */
  admit({ model, notGpu }: Description, line: number): boolean {
    if (notGpu !== undefined)
      this.fault(line, "DeviceList_NotGpu", `${notGpu}; delete this row from the list, or that cell if it is wrong`);
    if (model !== undefined) {
      if (!this.#models.has(model)) this.#models.set(model, { name: model, count: 0, line });
      this.#models.get(model)!.count++;
    }
    return notGpu === undefined;
  }

  /** Takes one row. Returns false if reading on is pointless: the header is wrong or the list is too long. */
  take(row: string[], line: number): boolean {
    if (this.#columns === undefined) return this.#takeHeader(row, line);
    if (row.length === 1 && row[0] === "") return true; // an empty line
    if (this.#names.length === MAX_LIST_DEVICES) {
      this.fault(
        line,
        "DeviceList_TooMany",
        `the list has more than ${MAX_LIST_DEVICES} GPUs; split it into several lots`,
      );
      return false;
    }
    this.#takeDevice(row, line, this.#columns);
    return true;
  }

  /** Ends the list and returns it. */
  end(unusedColumns: readonly string[] = []): DeviceList {
    if (this.#names.length === 0 && this.#faultCount === 0)
      this.fault(
        1,
        "DeviceList_Empty",
        this.#columns === undefined
          ? "the file is empty; it needs a header and one line per GPU"
          : "there are no GPUs after the header; add one line for each",
      );
    for (const { hostname, line, key } of this.#hosts) {
      if (key === undefined)
        this.fault(
          line,
          "DeviceList_NoKey",
          `no line has a valid key for the host ${hostname}; add the key from: rackbond agent enrol`,
        );
    }
    const isUsable = this.#faultCount === 0;
    return {
      hosts: isUsable ? this.#hosts.map(({ hostname, key }) => ({ hostname, ...key! })) : [],
      names: this.#names,
      boards: this.#boards,
      withoutUuidCount: this.#names.filter((name) => !isUuid(name)).length,
      unusedColumns,
      ...(this.#models.size > 0 && { models: [...this.#models.values()] }),
      lines: this.#lines.subarray(0, this.#names.length),
      hostIndexes: this.#hostIndexes.subarray(0, this.#names.length),
      identityRoot: isUsable ? this.#root() : `0x${"0".repeat(64)}`,
      faults: this.#faults,
      faultCount: this.#faultCount,
    };
  }

  #root(): Hex {
    const count = this.#names.length;
    const leaves = new Uint8Array(32 * count);
    for (let index = 0; index < count; index++) {
      const anchor = hexOf(this.#anchors.bytes.subarray(32 * index, 32 * index + 32));
      const nodeKeyHash = this.#hosts[this.#hostIndexes[index]!]!.key!.keyHash;
      leaves.set(identityLeafHash({ index, anchor, nodeKeyHash }), 32 * index);
    }
    return rootOf(buildTree(leaves));
  }

  #takeHeader(row: string[], line: number): boolean {
    const names = row.map((name) => name.toLowerCase());
    const fault = (what: string) => {
      this.fault(line, "DeviceList_BadHeader", what);
      return false;
    };
    const known = [...NAME_COLUMNS, "hostname", "node_key", "node_point"];
    const repeated = names.filter((name, place) => known.includes(name) && names.indexOf(name) !== place);
    if (repeated.length > 0)
      return fault(`these columns are repeated; keep one of each: ${JSON.stringify(repeated.slice(0, 5))}`);
    const nameColumns = NAME_COLUMNS.flatMap((kind) =>
      names.includes(kind) ? [[kind, names.indexOf(kind)] as const] : [],
    );
    if (nameColumns.length === 0) return fault("the list needs the column uuid or serial, or both");
    const [key, ...keys] = ["node_key", "node_point"].filter((name) => names.includes(name));
    if (key === undefined || keys.length > 0)
      return fault(
        "the list needs exactly one of the columns node_key and node_point; `rackbond-agent enrol` prints a host's rows with its key",
      );
    if (!names.includes("hostname")) return fault("the list needs the column hostname");
    const place = (name: string) => names.indexOf(name);
    this.#columns = {
      count: names.length,
      names: nameColumns,
      hostname: place("hostname"),
      key: place(key),
      keyIsFile: key === "node_key",
    };
    return true;
  }

  #takeDevice(row: string[], line: number, columns: Columns): void {
    if (row.length !== columns.count) {
      this.fault(
        line,
        "DeviceList_BadRow",
        `the line has ${row.length} fields, but the header has ${columns.count}; check its separators and quotes`,
      );
      return;
    }
    const hostIndex = this.#hostOf(row[columns.hostname]!, line);
    if (hostIndex === undefined) return;
    this.#takeKey(this.#hosts[hostIndex]!, row[columns.key]!, line, columns.keyIsFile);
    let names: BoardNames;
    try {
      names = namesIn(row, columns, line);
    } catch (error) {
      this.fault(line, "Device_BadName", reasonOf(error));
      return;
    }
    const index = this.#names.length;
    const name = knownNames(names)[0]!;
    const before = this.#put(names, hostIndex, columns.names.length > 1);
    if (before !== undefined) {
      const isSerial = before.name === names.serial && this.#boards[before.index]?.serial === before.name;
      const rule = isSerial ? "; GPUs may share a serial only in one host, and each with its own UUID" : "";
      this.fault(
        line,
        "DeviceList_Doubled",
        `${before.name} is already in line ${this.#lines[before.index]}${rule}; list each GPU once`,
      );
      return;
    }
    if (columns.names.length > 1) this.#boards.push(names);
    if (this.#serialCounts.get(names.serial ?? "") === MAX_SERIAL_DEVICES + 1)
      this.fault(
        line,
        "DeviceList_Doubled",
        `more than ${MAX_SERIAL_DEVICES} rows have the serial ${names.serial}; list a GPU once and not its partitions, and give no server's serial`,
      );
    const host = this.#hosts[hostIndex]!;
    if (++host.deviceCount === MAX_HOST_DEVICES + 1)
      this.fault(
        line,
        "DeviceList_HostTooLarge",
        `the host ${host.hostname} has more than ${MAX_HOST_DEVICES} GPUs; check the column of host names`,
      );
    this.#names.push(name);
    this.#lines[index] = line;
    this.#hostIndexes[index] = hostIndex;
    if (this.#names.length % PROGRESS_EVERY === 0) this.#options.onProgress?.(this.#names.length);
  }

  /** Stores the next board under its names. If one of them is taken, returns it and stores nothing. */
  #put(names: BoardNames, hostIndex: number, hasOthers: boolean) {
    const index = this.#names.length;
    const all = knownNames(names);
    const name = all[0]!;
    if (hasOthers) {
      for (const one of all) {
        const before = this.#indexes.get(one);
        if (before === undefined) continue;
        const isShared = this.#hostIndexes[before] === hostIndex && isSharedSerial(one, names, this.#boards[before]!);
        if (!isShared) return { name: one, index: before };
        this.#serialCounts.set(one, (this.#serialCounts.get(one) ?? 1) + 1);
      }
      for (const one of all) this.#indexes.set(one, index);
    }
    const before = this.#anchors.put(keccak256(this.#text.encode(name)), index);
    return before === undefined ? undefined : { name, index: before };
  }

  #hostOf(text: string, line: number): number | undefined {
    const hostname = text.toLowerCase();
    const known = this.#hostPlaces.get(hostname);
    if (known !== undefined) return known;
    if (!HOSTNAME.test(hostname)) {
      const empty = "the host's name is empty; every row needs it, so split merged cells and fill the name down";
      const wrong = `${JSON.stringify(text.slice(0, 80))} is not a host name, which must have only Latin letters and digits, with dots or hyphens between them`;
      this.fault(line, "DeviceList_BadHostname", text === "" ? empty : wrong);
      return undefined;
    }
    this.#hosts.push({ hostname, line, deviceCount: 0, keyText: "", key: undefined });
    this.#hostPlaces.set(hostname, this.#hosts.length - 1);
    return this.#hosts.length - 1;
  }

  /** A host's key must be in at least one of its rows. Rows may leave it out, but not give another one. */
  #takeKey(host: Host, text: string, line: number, isFile: boolean): void {
    if (text === "" || text === host.keyText) return;
    const { hostname } = host;
    if (host.keyText !== "") {
      this.fault(
        line,
        "DeviceList_OtherKey",
        `${hostname} has a different key in an earlier line; give each host one key`,
      );
      return;
    }
    host.keyText = text;
    try {
      const point = isFile ? this.#options.pointOfFile(text) : pointOfText(text);
      const keyHash = nodeKeyHash(point.x, point.y);
      const owner = this.#keyOwners.get(keyHash);
      if (owner !== undefined) {
        this.fault(
          line,
          "DeviceList_SharedKey",
          `${hostname} has the same key as ${owner.hostname}; each host needs its own; enrol each host separately`,
        );
        return;
      }
      this.#keyOwners.set(keyHash, host);
      host.key = { point, keyHash };
    } catch (error) {
      const form = isFile ? "in a PEM file" : "0x and 128 digits, as `rackbond agent enrol` prints it";
      const isMalformed = [error, (error as Error).cause].some((one) => one instanceof Refusal);
      const rule = isMalformed ? `; the key must be the host's public P-256 key, ${form}` : "";
      this.fault(line, "DeviceList_BadKey", `${hostname}: ${reasonOf(error)}${rule}`);
    }
  }
}

/** The names of a row's board, the one to register by first. Refuses a row without any. */
function namesIn(row: readonly string[], { names: columns }: Columns, line: number): BoardNames {
  const names = columns.flatMap(([kind, place]) => {
    const name = nameInRow(row[place]!, line);
    if (name !== undefined && isBrokenUuid(name)) throw new FileFault(describeBadUuid(name));
    return name === undefined ? [] : [[kind, name] as const];
  });
  if (names.length === 0)
    throw new FileFault("this row has neither a UUID nor a serial number; fill one in, or delete the row");
  return Object.fromEntries(names);
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
