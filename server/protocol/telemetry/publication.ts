import { dataTreeOf, parseState, stateLine, type AggregateState, type VerifiedReading } from "./aggregate.ts";
import type { Hex } from "../bytes.ts";
import { requireCheapJson } from "../files/largeJson.ts";
import { readingLeafHash } from "./leaf.ts";
import type { LineLimits } from "../lines.ts";
import { MAX_METHODOLOGY_BYTES } from "./methodology.ts";
import { parseReading, readingHash, readingJson, type Reading } from "./reading.ts";
import { Refusal, demand } from "../refusal.ts";
import { rootOf } from "./tree.ts";

// A reading set is published under its `dataHash`. Its first line is the state after the epoch. Then there is one line
// for each signed reading, by ascending nodeId. Each line is JSON in exactly one form, so two files with the same hash
// have the same bytes.

/**
 * The kinds of published files: reading sets by `dataHash`, identities by `identityRoot`, methodologies by
 * `methodologyHash`. All names of a lot's boards are also published by `identityRoot`. The root does not commit to them,
 * so their operator signs them and can replace them.
 */
export const FILE_KINDS = ["readings", "identities", "methodologies", "boards"] as const;
export type FileKind = (typeof FILE_KINDS)[number];

/**
 * The most that is read of a file. A reading set of 1,000,000 devices has 320 MB. Its first line, the state, has 900
 * bytes per lot; the line of a reading with 256 devices has 90,000.
 */
export const FILE_LIMITS: Readonly<Record<FileKind, LineLimits>> = {
  readings: { maxLineBytes: 1 << 24, maxBytes: 1 << 30 },
  identities: { maxLineBytes: 1 << 10, maxBytes: 1 << 28 },
  methodologies: { maxLineBytes: MAX_METHODOLOGY_BYTES, maxBytes: MAX_METHODOLOGY_BYTES + 1 },
  boards: { maxLineBytes: 1 << 10, maxBytes: 1 << 28 },
};

/** A reading as its node signed it. */
export interface SignedReading {
  readonly reading: Reading;
  readonly signature: Hex;
}

/** A reading set that is being read. Its readings come one by one and can be iterated only once. */
export interface ReadingSet {
  readonly epoch: bigint;
  readonly state: AggregateState;
  readonly readings: AsyncIterable<SignedReading>;
}

/** A reading set whose hash was checked. */
export interface CheckedSet {
  readonly epoch: bigint;
  readonly state: AggregateState;
  readonly readings: readonly VerifiedReading[];
}

const SIGNATURE = /^0x[0-9a-f]{128}$/;
const SIGNATURE_IN_LINE = [-132, -2] as const;

type Lines = AsyncIterable<string> | Iterable<string>;

/** The lines of a reading set; the readings may come in any order. */
export function* readingSetLines(
  epoch: bigint,
  state: AggregateState,
  verified: readonly Pick<VerifiedReading, "reading" | "signature">[],
): Generator<string, void, undefined> {
  demand(state.epoch === epoch, "ReadingSet_OtherState", { epoch, stateEpoch: state.epoch });
  yield stateLine(state);
  for (const signed of verified.toSorted((a, b) => (a.reading.nodeId < b.reading.nodeId ? -1 : 1))) {
    yield readingLine(signed);
  }
}

/** One line of a reading set. */
export function readingLine({ reading, signature }: SignedReading): string {
  return JSON.stringify({ reading: readingJson(reading), signature });
}

/**
 * Reads a reading set. Refuses a line that `readingSetLines` would write differently, and readings of another epoch or
 * out of order. Signatures and figures are not checked here.
 */
export async function parseReadingSet(lines: Lines, parseLine = parseReadingLine): Promise<ReadingSet> {
  const rest = (async function* () {
    yield* lines;
  })();
  const first = await rest.next();
  if (first.done === true) throw new Refusal("ReadingSet_Empty", {});
  try {
    const state = parseStateLine(first.value);
    return { epoch: state.epoch, state, readings: readingsOf(state.epoch, rest, parseLine) };
  } catch (error) {
    await rest.return();
    throw error;
  }
}

function parseStateLine(line: string): AggregateState {
  const json = jsonOf(line, 1);
  let state: AggregateState;
  try {
    state = parseState((json as { state: Parameters<typeof parseState>[0] }).state);
  } catch (error) {
    if (error instanceof Refusal || error instanceof TypeError) throw malformed(line, 1);
    throw error;
  }
  demand(stateLine(state) === line, "ReadingSet_NotCanonical", { lineIndex: 1, line: line.slice(0, 200) });
  state.lots.forEach(({ lotId }, index) => {
    const above = state.lots[index - 1]?.lotId ?? -1n;
    demand(lotId > above, "ReadingSet_LotsUnsorted", { epoch: state.epoch, lotId, above });
  });
  return state;
}

async function* readingsOf(
  epoch: bigint,
  lines: AsyncIterable<string>,
  parseLine: typeof parseReadingLine,
): AsyncGenerator<SignedReading, void, undefined> {
  let above = -1n;
  let lineIndex = 1;
  for await (const line of lines) {
    const signed = parseLine(line, ++lineIndex);
    const { nodeId, epoch: readingEpoch } = signed.reading;
    demand(readingEpoch === epoch, "ReadingSet_OtherEpoch", { epoch, readingEpoch, nodeId });
    demand(nodeId > above, "ReadingSet_NodesUnsorted", { epoch, nodeId, above });
    above = nodeId;
    yield signed;
  }
}

function parseReadingLine(line: string, lineIndex: number): SignedReading {
  const json = jsonOf(line, lineIndex) as { reading?: unknown; signature?: unknown } | null;
  // An invalid signature is accepted here, because it is the proof that a report is false.
  if (typeof json?.signature !== "string" || !SIGNATURE.test(json.signature)) throw malformed(line, lineIndex);
  const signed = { reading: parseReading(json.reading), signature: json.signature as Hex };
  demand(readingLine(signed) === line, "ReadingSet_NotCanonical", { lineIndex, line: line.slice(0, 200) });
  return signed;
}

function jsonOf(line: string, lineIndex: number): unknown {
  requireCheapJson(line);
  try {
    return JSON.parse(line);
  } catch {
    throw malformed(line, lineIndex);
  }
}

function malformed(line: string, lineIndex: number): Refusal {
  return new Refusal("ReadingSet_Malformed", { lineIndex, line: line.slice(0, 200) });
}

/**
 * Reads a reading set and checks it against the hash that it is published under. Refuses a set that was changed or cut
 * off, and any other set. `domain` is the domain that readings are signed in. A set with more than `maxDeviceCount`
 * devices is refused as soon as that number is exceeded. A line that is, byte for byte, that of a `held` reading is not
 * parsed and hashed again: the set then has that very object.
 */
export async function checkReadingSet(
  domain: Hex,
  dataHash: Hex,
  lines: Lines,
  maxDeviceCount = Number.POSITIVE_INFINITY,
  keptAs = (reading: Reading) => reading,
  held: readonly VerifiedReading[] = [],
): Promise<CheckedSet> {
  const bySignature = new Map<string, VerifiedReading>(held.map((one) => [one.signature, one]));
  const { epoch, state, readings } = await parseReadingSet(lines, (line, lineIndex) => {
    const own = bySignature.get(line.slice(...SIGNATURE_IN_LINE));
    return own !== undefined && readingLine(own) === line ? own : parseReadingLine(line, lineIndex);
  });
  const verified: VerifiedReading[] = [];
  let deviceCount = 0;
  for await (const signed of readings) {
    const { reading, signature } = signed;
    deviceCount += reading.devices.length;
    demand(deviceCount <= maxDeviceCount, "ReadingSet_TooLarge", { epoch, deviceCount, maxDeviceCount });
    verified.push(
      "readingHash" in signed
        ? (signed as VerifiedReading)
        : { reading: keptAs(reading), signature, readingHash: readingHash(domain, reading) },
    );
  }
  const hashes = new Uint8Array(32 * verified.length);
  verified.forEach(({ reading, readingHash: hash, signature }, leafIndex) => {
    const { lotId, nodeId } = reading;
    hashes.set(readingLeafHash({ leafIndex, epoch, lotId, nodeId, readingHash: hash, signature }), 32 * leafIndex);
  });
  const found = rootOf(dataTreeOf(epoch, hashes, stateLine(state)));
  demand(found === dataHash, "ReadingSet_WrongHash", { epoch, dataHash, found });
  return { epoch, state, readings: verified };
}
