import { createRequire } from "node:module";

import protobuf from "protobufjs";

// Encodes what Prometheus sends with independent libraries: protobufjs with the published schema, and snappyjs.

const SCHEMA = `syntax = "proto3"; package prometheus;
message Label { string name = 1; string value = 2; }
message Sample { double value = 1; int64 timestamp = 2; }
message Exemplar { repeated Label labels = 1; double value = 2; int64 timestamp = 3; }
message TimeSeries { repeated Label labels = 1; repeated Sample samples = 2; repeated Exemplar exemplars = 3; }
message MetricMetadata { uint32 type = 1; string metric_family_name = 2; string help = 4; string unit = 5; }
message WriteRequest { repeated TimeSeries timeseries = 1; repeated MetricMetadata metadata = 3; }`;
const SCHEMA_V2 = `syntax = "proto3"; package io.prometheus.write.v2;
message Request { reserved 1 to 3; repeated string symbols = 4; repeated TimeSeries timeseries = 5; }
message TimeSeries { repeated uint32 labels_refs = 1; repeated Sample samples = 2; repeated Histogram histograms = 3;
  repeated Exemplar exemplars = 4; Metadata metadata = 5; }
message Exemplar { repeated uint32 labels_refs = 1; double value = 2; int64 timestamp = 3; }
message Sample { double value = 1; int64 timestamp = 2; int64 start_timestamp = 3; }
message Metadata { uint32 type = 1; uint32 help_ref = 3; uint32 unit_ref = 4; }
message Histogram { uint64 count_int = 1; double sum = 3; int64 timestamp = 15; }`;
const snappy = createRequire(import.meta.url)("snappyjs") as { compress(bytes: Buffer): Buffer };
const Request = protobuf.parse(SCHEMA_V2).root.lookupType("io.prometheus.write.v2.Request");
const WriteRequest = protobuf.parse(SCHEMA).root.lookupType("prometheus.WriteRequest");

export interface WrittenSeries {
  labels: Record<string, string>;
  samples: [value: number, atMs: number][];
  /** Native histograms, which only a 2.0 Request has here. */
  histogramCount?: number;
}

/** Stands for the special NaN that marks a stale series, whose bits a JavaScript number cannot hold. */
export const STALE = 1.5e-300;
const STALE_BITS = 0x7ff0000000000002n;

/** A WriteRequest with exemplars and metadata, as bytes. */
export function writeRequest(series: WrittenSeries[]): Uint8Array {
  const pairs = (labels: Record<string, string>) => Object.entries(labels).map(([name, value]) => ({ name, value }));
  const bytes = WriteRequest.encode({
    timeseries: series.map(({ labels, samples }) => ({
      labels: pairs(labels),
      samples: samples.map(([value, timestamp]) => ({ value, timestamp })),
      exemplars: [{ labels: pairs({ trace: "1" }), value: 7, timestamp: 8 }],
    })),
    metadata: [{ type: 2, metricFamilyName: "DCGM_FI_DEV_POWER_USAGE", help: "Power", unit: "W" }],
  }).finish();
  return withStale(bytes);
}

/** A 2.0 Request as Prometheus 3 sends it: every text once, in the order in which it is first used. */
export function writeRequestV2(series: WrittenSeries[]): Uint8Array {
  const symbols = new Map([["", 0]]);
  const refOf = (text: string) => {
    if (!symbols.has(text)) symbols.set(text, symbols.size);
    return symbols.get(text)!;
  };
  const timeseries = series.map(({ labels, samples, histogramCount = 0 }) => ({
    labelsRefs: Object.entries(labels)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flat()
      .map(refOf),
    samples: samples.map(([value, timestamp]) => ({ value, timestamp, startTimestamp: 1 })),
    histograms: Array.from({ length: histogramCount }, () => ({ countInt: 1, sum: 2, timestamp: 3 })),
    exemplars: [{ labelsRefs: [refOf("trace_id"), refOf("1")], value: 7, timestamp: 8 }],
    metadata: { type: 1, helpRef: refOf("Energy since boot (in mJ)."), unitRef: 0 },
  }));
  return withStale(Request.encode({ symbols: [...symbols.keys()], timeseries }).finish());
}

function withStale(bytes: Uint8Array): Uint8Array {
  const mark = Buffer.from(new Float64Array([STALE]).buffer);
  for (let at = Buffer.from(bytes).indexOf(mark); at !== -1; at = Buffer.from(bytes).indexOf(mark)) {
    bytes.set(new Uint8Array(new BigUint64Array([STALE_BITS]).buffer), at);
  }
  return bytes;
}

export function compressed(bytes: Uint8Array): Buffer {
  return snappy.compress(Buffer.from(bytes));
}
