import protobuf from "protobufjs";

import { lineOf } from "../protocol/telemetry/exposition.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { TARGET, isCountedLabel, listIdLabels } from "../protocol/telemetry/gpuLabels.ts";
import { UP } from "../protocol/telemetry/ownPods.ts";
import { isCounted } from "../protocol/telemetry/scrape.ts";
import { openTargets, type Targets } from "./targets.ts";

// Reads the two messages of Prometheus remote write. These fields are used:
//   1.0: prometheus.WriteRequest { repeated TimeSeries timeseries = 1; }
//        TimeSeries { repeated Label labels = 1; repeated Sample samples = 2; }
//        Label { string name = 1; string value = 2; }
//   2.0: io.prometheus.write.v2.Request { repeated string symbols = 4; repeated TimeSeries timeseries = 5; }
//        TimeSeries { repeated uint32 labels_refs = 1; repeated Sample samples = 2; }
//   both: Sample { double value = 1; int64 timestamp = 2; } (milliseconds)
// Exemplars, histograms and metadata are skipped. The message is read field by field and not into objects, because a
// message of a megabyte can hold half a million empty series.

type Reader = protobuf.Reader;

/** The two messages, by the name that the content type gives them. */
export type WriteMessage = "prometheus.WriteRequest" | "io.prometheus.write.v2.Request";

/** The samples of one host at one time, as exposition text. */
export interface WrittenScrape {
  readonly hostname: string;
  readonly atMilliSec: bigint;
  readonly text: string;
  readonly sampleCount: number;
}

/** How many samples of a message are passed on, and how many are not, by reason. */
export interface WriteCounts {
  taken: number;
  unknownMetric: number;
  unknownHost: number;
  /** The series ended. Prometheus marks that with a special NaN. */
  stale: number;
  /** The sample has no time, or one that no reading can contain. */
  badTime: number;
  /** The sample is of an hour that is closed for its host, or that the oracles no longer accept. */
  late: number;
  /** The sample's series breaks the rules of the message. A series that cannot be read counts as one sample. */
  invalid: number;
}

/** The samples in a message that belong to known hosts. */
export interface Written {
  readonly scrapes: readonly WrittenScrape[];
  readonly counts: WriteCounts;
  /** Native histograms and exemplars of a 2.0 message. They are accepted and not used. */
  readonly histogramCount: number;
  readonly exemplarCount: number;
  /** The hosts that were named and are not known, as far as the metric is used. */
  readonly unknownHosts: ReadonlySet<string>;
}

/** How labels name the host and the workload. */
export interface WriteLabels {
  /** Labels that may name the host, in the order of preference. */
  readonly host: readonly string[];
  /** What earlier messages have said of the scrape targets. Without it, only this message's `up` series count. */
  readonly targets?: Targets;
  /** The host in which a GPU is registered. It decides if labels name several hosts, as a pod's own label can. */
  readonly findHost?: (gpuId: string) => string | undefined;
}

const STALE_BITS = 0x7ff0000000000002n;
// More labels than any exporter or workload gives a series. The limit keeps one series from filling the memory.
const MAX_LABELS = 10_000;
// The journal takes no longer lines. Only the labels that are used are in a line, so its length does not depend on how
// many labels a series has.
const MAX_LINE_CHARS = 16_000;
// A message has the labels of a series once; the text repeats them for each sample. So the text is limited too.
const MAX_TEXT_CHARS = 32 * 1024 * 1024;
const VARINT = 0;
const FIXED64 = 1;
const LENGTH_DELIMITED = 2;

/** Whether a host's sample of this time can still be part of a reading. */
export type IsOpen = (hostname: string, atMilliSec: bigint) => boolean;

/**
 * The scrapes in a message, without late samples. A series that breaks the rules is counted as invalid and left out, and
 * the others are kept. Refuses bytes that are not such a message.
 */
export function readWrite(
  bytes: Uint8Array,
  hosts: ReadonlySet<string>,
  names: WriteLabels,
  isOpen: IsOpen = () => true,
  message: WriteMessage = "prometheus.WriteRequest",
): Written {
  const counts: WriteCounts = { taken: 0, unknownMetric: 0, unknownHost: 0, stale: 0, badTime: 0, late: 0, invalid: 0 };
  const unknownHosts = new Set<string>();
  const lines = new Map<string, Map<bigint, string[]>>();
  let charCount = 0;
  let [histogramCount, exemplarCount] = [0, 0];
  const isWanted = (name: string) =>
    name === "__name__" || names.host.includes(name) || TARGET.includes(name) || isCountedLabel(name);
  const { targets = openTargets() } = names;
  const ofHosts: (SeriesRead & { readonly hostname: string; readonly metric: string })[] = [];

  const sort = (series: SeriesRead) => {
    const named = names.host.flatMap((name) => series.labels.get(name) ?? []);
    const known = named.filter((one) => hosts.has(one));
    const ids = known.length > 1 ? listIdLabels((label) => series.labels.get(label)) : [];
    const owners = ids.map((label) => names.findHost?.(series.labels.get(label)!));
    const hostname = known.find((one) => owners.includes(one)) ?? known[0];
    const metric = series.labels.get("__name__") ?? "";
    if (metric === UP) targets.sawUp(series.labels);
    if (!isCounted(metric, series.labels)) counts.unknownMetric += series.samples.length;
    else if (hostname === undefined) {
      counts.unknownHost += series.samples.length;
      unknownHosts.add(named[0] ?? "");
    } else if (series.samples.length > 0) ofHosts.push({ ...series, hostname, metric });
  };

  const take = ({ hostname, metric, samples, labels: all }: (typeof ofHosts)[number]) => {
    const noWorkloads = targets.sawRow(hostname, all);
    const labels = new Map([...all].filter(([name]) => isCountedLabel(name) && !noWorkloads.includes(name)));
    for (const { bits, value, atMilliSec } of samples) {
      if (bits === STALE_BITS) counts.stale++;
      else if (atMilliSec <= 0n) counts.badTime++;
      else if (!isOpen(hostname, atMilliSec)) counts.late++;
      else {
        const text = lineOf({ name: metric, labels, value: sampleValueText(value), line: 0 });
        if (text.length > MAX_LINE_CHARS || charCount + text.length > MAX_TEXT_CHARS) {
          counts.invalid++;
          continue;
        }
        charCount += text.length;
        counts.taken++;
        lineListOf(lines, hostname, atMilliSec).push(text);
      }
    }
  };

  const isSecond = message === "io.prometheus.write.v2.Request";
  const seriesTag = field(isSecond ? 5 : 1, LENGTH_DELIMITED);
  const symbols = isSecond ? readSymbols(bytes) : undefined;
  eachField(bytes, (reader, tag) => {
    // The two messages have no field in common. So one that was sent under the other's name is noticed.
    const number = tag >>> 3;
    const isOther = isSecond ? number < 4 : number === 4 || number === 5;
    demand(!isOther, "RemoteWrite_OtherMessage", { expected: message });
    if (tag !== seriesTag) {
      reader.skipType(tag & 7);
      return;
    }
    const end = endOf(reader, reader.len);
    try {
      const series = readSeries(reader, end, isWanted, symbols);
      histogramCount += series.histogramCount;
      exemplarCount += series.exemplarCount;
      sort(series);
    } catch {
      counts.invalid++; // its length is known, so the next series can be read
    }
    reader.pos = end;
  });
  // Prometheus writes a scrape's `up` after its other series.
  for (const series of ofHosts) take(series);
  const scrapes = [...lines].flatMap(([hostname, times]) =>
    [...times].map(([atMilliSec, list]) => ({
      hostname,
      atMilliSec,
      text: `${list.join("\n")}\n`,
      sampleCount: list.length,
    })),
  );
  return { scrapes, counts, histogramCount, exemplarCount, unknownHosts };
}

/** Calls `read` for each field of a message, with the reader behind its tag. Refuses bytes that are not a message. */
function eachField(bytes: Uint8Array, read: (reader: Reader, tag: number) => void): void {
  try {
    const reader = protobuf.Reader.create(bytes);
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      demand(tag >>> 3 !== 0, "RemoteWrite_Malformed", { byteIndex: reader.pos });
      read(reader, tag);
    }
  } catch (error) {
    if (error instanceof Refusal) throw error;
    throw new Refusal("RemoteWrite_Malformed", { byteCount: bytes.length });
  }
}

/** The strings of a 2.0 message. Its series name them by their index. */
type Symbols = (index: number) => Uint8Array;

function readSymbols(bytes: Uint8Array): Symbols {
  // Only their places are kept, because a message can hold millions of empty strings.
  const places: number[] = [];
  eachField(bytes, (reader, tag) => {
    if (tag === field(4, LENGTH_DELIMITED)) places.push(reader.pos);
    reader.skipType(tag & 7);
  });
  const reader = protobuf.Reader.create(bytes);
  return (index) => {
    const place = places[index];
    demand(place !== undefined, "RemoteWrite_BadLabels", { index });
    reader.pos = place;
    return reader.bytes();
  };
}

interface SeriesRead {
  readonly labels: ReadonlyMap<string, string>;
  readonly samples: readonly { readonly bits: bigint; readonly value: number; readonly atMilliSec: bigint }[];
  readonly histogramCount: number;
  readonly exemplarCount: number;
}

function field(number: number, wireType: number): number {
  return (number << 3) | wireType;
}

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

function skip(reader: Reader, tag: number): void {
  demand(tag >>> 3 !== 0, "RemoteWrite_Malformed", { byteIndex: reader.pos });
  reader.skipType(tag & 7);
}

/** The end of the next embedded message. Refuses one that is longer than the message around it. */
function endOf(reader: Reader, limit: number): number {
  const end = reader.uint32() + reader.pos;
  demand(end <= limit, "RemoteWrite_Malformed", { byteIndex: reader.pos });
  return end;
}

/** Reads a series of a 2.0 message if there are symbols, otherwise one of a 1.0 message. */
function readSeries(
  reader: Reader,
  end: number,
  isWanted: (name: string) => boolean,
  symbols: Symbols | undefined,
): SeriesRead {
  const labels = new Map<string, string>();
  const seen = new Set<string>();
  const addLabel = (nameBytes: Uint8Array, value: Uint8Array) => {
    const name = utf8.decode(nameBytes);
    const isNew = name !== "" && !seen.has(name) && seen.size < MAX_LABELS;
    demand(isNew, "RemoteWrite_BadLabels", { name: name.slice(0, 80) });
    seen.add(name);
    if (isWanted(name)) labels.set(name, utf8.decode(value));
  };
  const samples: SeriesRead["samples"][number][] = [];
  let [histogramCount, exemplarCount] = [0, 0];
  let nameIndex: number | undefined; // of a pair of references whose second one is still to come
  const addReference = (index: number) => {
    if (nameIndex !== undefined) addLabel(symbols!(nameIndex), symbols!(index));
    nameIndex = nameIndex === undefined ? index : undefined;
  };
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (tag === field(2, LENGTH_DELIMITED)) samples.push(readSample(reader, end));
    else if (symbols === undefined) {
      if (tag === field(1, LENGTH_DELIMITED)) addLabel(...readLabel(reader, end));
      else skip(reader, tag);
    } else if (tag === field(1, LENGTH_DELIMITED)) {
      const referencesEnd = endOf(reader, end);
      while (reader.pos < referencesEnd) addReference(reader.uint32());
    } else if (tag === field(1, VARINT)) addReference(reader.uint32());
    else {
      if (tag === field(3, LENGTH_DELIMITED)) histogramCount++;
      if (tag === field(4, LENGTH_DELIMITED)) exemplarCount++;
      skip(reader, tag);
    }
  }
  demand(reader.pos === end && nameIndex === undefined, "RemoteWrite_Malformed", { byteIndex: reader.pos });
  return { labels, samples, histogramCount, exemplarCount };
}

function readLabel(reader: Reader, limit: number): [name: Uint8Array, value: Uint8Array] {
  const end = endOf(reader, limit);
  let name: Uint8Array = new Uint8Array();
  let value: Uint8Array = new Uint8Array();
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (tag === field(1, LENGTH_DELIMITED)) name = reader.bytes();
    else if (tag === field(2, LENGTH_DELIMITED)) value = reader.bytes();
    else skip(reader, tag);
  }
  demand(reader.pos === end, "RemoteWrite_Malformed", { byteIndex: reader.pos });
  return [name, value];
}

function readSample(reader: Reader, limit: number): SeriesRead["samples"][number] {
  const end = endOf(reader, limit);
  let [bits, value, atMilliSec] = [0n, 0, 0n];
  while (reader.pos < end) {
    const tag = reader.uint32();
    if (tag === field(1, FIXED64)) {
      const at = reader.pos;
      reader.skip(8);
      // Read as bits too, because a number may not preserve which NaN it is.
      const view = new DataView(reader.buf.buffer, reader.buf.byteOffset + at, 8);
      bits = view.getBigUint64(0, true);
      value = view.getFloat64(0, true);
    } else if (tag === field(2, VARINT)) atMilliSec = bigOf(reader.int64());
    else skip(reader, tag);
  }
  demand(reader.pos === end, "RemoteWrite_Malformed", { byteIndex: reader.pos });
  return { bits, value, atMilliSec };
}

/** An int64 from protobufjs: a number, or two halves of 32 bits. */
function bigOf(value: number | { readonly high: number; readonly low: number }): bigint {
  if (typeof value === "number") return BigInt(value);
  return (BigInt(value.high) << 32n) | BigInt(value.low >>> 0);
}

function lineListOf(lines: Map<string, Map<bigint, string[]>>, hostname: string, atMilliSec: bigint): string[] {
  const times = lines.get(hostname) ?? new Map<bigint, string[]>();
  lines.set(hostname, times);
  const list = times.get(atMilliSec) ?? [];
  times.set(atMilliSec, list);
  return list;
}

/** A sample's value in the text format with all its digits. Large whole numbers are not shortened. */
function sampleValueText(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (!Number.isFinite(value)) return value > 0 ? "+Inf" : "-Inf";
  return Number.isInteger(value) ? String(BigInt(value)) : String(value);
}
