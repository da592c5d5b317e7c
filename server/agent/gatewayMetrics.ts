import type { HostStatus } from "./host.ts";
import { openFamilies } from "./metrics.ts";
import type { ReceiverCounts } from "./receiver.ts";
import type { OracleStatus } from "./sender.ts";

/** What the gateway's metrics are made of, at the moment when they are requested. */
export interface GatewayFigures {
  readonly counts: Readonly<ReceiverCounts>;
  readonly unknownHostCount: number;
  readonly withoutUpCount: number;
  readonly readingCount: number;
  readonly journal: HostStatus;
  readonly rejectedCount: number;
  readonly oracles: readonly OracleStatus[];
}

/** The samples of the counts, by the name of their result. */
const RESULTS = [
  ["taken", "taken"],
  ["unknown_metric", "unknownMetric"],
  ["unknown_host", "unknownHost"],
  ["stale", "stale"],
  ["late", "late"],
  ["bad_time", "badTime"],
  ["invalid", "invalid"],
  ["refused", "refusedSamples"],
] as const;

/** The gateway's own metrics in the Prometheus text format. */
export function startGatewayMetrics(measure: () => Promise<GatewayFigures>): () => Promise<string> {
  const { registry, counter, gauge } = openFamilies("rackbond_gateway");

  const samples = counter("samples_total", "samples received, by what became of them", "result");
  const unknownHosts = gauge("unknown_hosts", "hosts in samples that are not in the settings file");
  const withoutUp = gauge("hosts_without_up", "hosts whose rows name pods, but whose exporter has no `up`");
  const requests = counter("requests_total", "messages received");
  const refused = counter("refused_requests_total", "messages of which nothing was accepted");
  const partial = counter("partial_writes_total", "messages that were accepted in part");
  const busy = counter("busy_requests_total", "messages that the sender has to send again");
  const readings = counter("readings_total", "readings signed");
  const journalBytes = gauge("journal_bytes", "size of the samples on the disk that are not yet part of a reading");
  const rejected = gauge("rejected_readings", "refused readings that are kept on the disk");
  const unsent = gauge("unsent_readings", "readings that the oracle has not yet accepted or refused", "oracle");
  const up = gauge("oracle_up", "1 if the oracle answered the last message, otherwise 0", "oracle");

  return async () => {
    const figures = await measure();
    const { counts } = figures;
    const totals = [
      [requests, counts.requests],
      [refused, counts.refusedRequests],
      [partial, counts.partialWrites],
      [busy, counts.busy],
      [readings, figures.readingCount],
    ] as const;
    for (const [metric, total] of totals) {
      metric.reset();
      metric.inc(total);
    }
    samples.reset();
    for (const [result, name] of RESULTS) samples.inc({ result }, counts[name]);
    unknownHosts.set(figures.unknownHostCount);
    withoutUp.set(figures.withoutUpCount);
    journalBytes.set(figures.journal.byteCount);
    rejected.set(figures.rejectedCount);
    for (const { oracle, unsentCount, isUp } of figures.oracles) {
      unsent.set({ oracle }, unsentCount);
      up.set({ oracle }, isUp === true ? 1 : 0);
    }
    return await registry.metrics();
  };
}
