import { expect } from "chai";

import { signReading } from "../../../server/attestation/nodekey.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Reading } from "../../../server/protocol/telemetry/reading.ts";
import { madeUpUuid } from "../../../world/exporter.ts";
import { EPOCH, KEY } from "./bench.ts";
import { MAX_GAP_MS, at, playDay, type PlayedDay, type WritingServer } from "./gatewayDayBench.ts";
import type { WrittenSeries } from "./remoteWriteBench.ts";

// A day of three hosts that two Prometheus servers scrape and write to one gateway, with everything that goes wrong in
// such a day. What the readings say is compared with a sum over the samples of one server.

const INTERVAL_MS = 30_000;
const HOSTS = ["gpu-a", "gpu-b", "gpu-c"] as const;
type HostName = (typeof HOSTS)[number];

interface Sample {
  /** By the clock of the Prometheus server. */
  readonly atMs: number;
  readonly energyMJ: number | undefined;
  readonly powerW: number;
  readonly active: number;
  readonly pod: string;
}

/** What a board shows at a moment; undefined while its exporter is down. */
function boardAt(host: HostName, trueMs: number): Sample | undefined {
  const sec = Math.floor((trueMs - at(0)) / 1000);
  const common = { atMs: trueMs, active: ((sec / 30) % 10) / 10, powerW: 300 + (Math.floor(sec / 600) % 5) * 50 };
  if (host === "gpu-a")
    return { ...common, energyMJ: 7_000_000_000 + sec * 350_000, pod: sec % 7200 < 3600 ? "train" : "" };
  if (host === "gpu-b") {
    const restartSec = 19 * 3600 + 754; // the driver is loaded anew
    const energyMJ = sec < restartSec ? 90_000_000_000 + sec * 600_000 : (sec - restartSec) * 500_000;
    return { ...common, energyMJ, pod: "serve" };
  }
  if (sec >= 15 * 3600 + 600 && sec < 15 * 3600 + 2400) return undefined;
  return { ...common, energyMJ: undefined, pod: "serve" };
}

/** A Prometheus server that scrapes from a moment on, with everything that it scrapes in the day. */
interface Server extends WritingServer {
  readonly kept: ReadonlyMap<HostName, readonly Sample[]>;
}

const serverOf = (version: 1 | 2, offsetMs: number, aheadMs: number): Server => {
  const scrapes = Array.from({ length: 24 * 120 + 4 }, (_, n) => at(0) + offsetMs + n * INTERVAL_MS);
  const samplesOf = (host: HostName) =>
    scrapes.flatMap((trueMs) => {
      const sample = boardAt(host, trueMs);
      return sample === undefined ? [] : [{ ...sample, atMs: trueMs + aheadMs }];
    });
  const kept = new Map(HOSTS.map((host) => [host, samplesOf(host)]));
  return {
    version,
    aheadMs,
    kept,
    seriesBetween: (fromMs, untilMs) =>
      HOSTS.flatMap((host) =>
        seriesOf(
          host,
          kept.get(host)!.filter(({ atMs }) => atMs > fromMs && atMs <= untilMs),
        ),
      ),
  };
};

function seriesOf(host: HostName, samples: readonly Sample[]): WrittenSeries[] {
  const row = (name: string, valueOf: (sample: Sample) => number | undefined): WrittenSeries[] =>
    [...Map.groupBy(samples, ({ pod }) => pod)].flatMap(([pod, own]) => {
      const values = own.flatMap((sample): [number, number][] => {
        const value = valueOf(sample);
        return value === undefined ? [] : [[value, sample.atMs]];
      });
      const workload: Record<string, string> = pod === "" ? {} : { exported_pod: pod };
      const labels = { __name__: name, Hostname: host, UUID: madeUpUuid(host), pod: "dcgm-exporter-x", ...workload };
      return values.length === 0 ? [] : [{ labels, samples: values }];
    });
  return [
    { labels: { __name__: "up", pod: "dcgm-exporter-x" }, samples: samples.map(({ atMs }) => [1, atMs]) },
    ...row("DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION", ({ energyMJ }) => energyMJ),
    ...row("DCGM_FI_DEV_POWER_USAGE", ({ powerW }) => powerW),
    ...row("DCGM_FI_PROF_SM_ACTIVE", ({ active }) => active),
  ];
}

interface Sum {
  energyMJ: number;
  availableMs: number;
  allocatedMs: number;
  activeMs: number;
}

/**
 * The sum over the samples of one server until the end of the day. A pair of samples with a gap between them counts no
 * time, and energy only in the hour of the later one.
 */
function sumOf(samples: readonly Sample[]): Sum {
  const sum: Sum = { energyMJ: 0, availableMs: 0, allocatedMs: 0, activeMs: 0 };
  for (const [i, sample] of samples.entries()) {
    const before = samples[i - 1];
    if (before === undefined || before.atMs >= at(24)) continue;
    const isGap = sample.atMs - before.atMs > MAX_GAP_MS;
    const hourMs = Math.floor(sample.atMs / 3_600_000) * 3_600_000;
    const spanMs = Math.min(sample.atMs, at(24)) - (isGap ? Math.max(before.atMs, hourMs) : before.atMs);
    const share = spanMs / (sample.atMs - before.atMs);
    if (sample.energyMJ !== undefined) {
      const usedMJ = sample.energyMJ - (sample.energyMJ < before.energyMJ! ? 0 : before.energyMJ!);
      sum.energyMJ += usedMJ * share;
    } else if (!isGap) sum.energyMJ += (before.powerW + ((sample.powerW - before.powerW) * share) / 2) * spanMs;
    if (isGap) continue;
    sum.availableMs += spanMs;
    if (sample.pod !== "") sum.allocatedMs += spanMs;
    sum.activeMs += sample.active * spanMs;
  }
  return sum;
}

describe("a day of a gateway", function () {
  const servers = [serverOf(1, 4000, 0), serverOf(2, 9000, -7000)];
  let day: PlayedDay;

  before(async () => {
    const nodes = HOSTS.map((hostname, i) => ({
      hostname,
      nodeId: BigInt(i + 1),
      lotId: 1n,
      allocation: "pod" as const,
      maxGapSec: MAX_GAP_MS / 1000,
      deviceIndex: new Map([[madeUpUuid(hostname), i]]),
      sign: (hash: Hex) => Promise.resolve(signReading(KEY, hash)),
    }));
    day = await playDay(nodes, servers);
  });

  for (const [i, host] of HOSTS.entries()) {
    it(`has every hour of ${host} once, with the energy and the times of one server's samples`, () => {
      const own = day.readings.filter(({ nodeId }) => nodeId === BigInt(i + 1));
      expect(own.map(({ epoch }) => Number(epoch - EPOCH))).to.deep.equal(
        Array.from({ length: 24 }, (_, hour) => hour),
      );
      expect(own.map(({ sequenceIndex }) => Number(sequenceIndex))).to.deep.equal(own.map((_, hour) => hour));
      const total = (valueOf: (device: Reading["devices"][number]) => bigint) =>
        Number(own.reduce((sum, { devices }) => sum + valueOf(devices[0]!), 0n));
      const read: Sum = {
        energyMJ: total((device) => device.energyEndMJ - device.energyStartMJ),
        availableMs: total((device) => device.availableSec) * 1000,
        allocatedMs: total((device) => device.allocatedSec) * 1000,
        activeMs: total((device) => device.smActiveMilliSec),
      };
      // The servers were cut off from 9:40 on. The hour was closed in time for the report, without what came later.
      const sums = servers.map(({ kept }) =>
        sumOf(kept.get(host)!.filter(({ atMs }) => atMs <= at(9, 40) || atMs > at(10))),
      );
      const isNear = (sum: Sum) =>
        Math.abs(sum.energyMJ - read.energyMJ) < 1000 &&
        (["availableMs", "allocatedMs", "activeMs"] as const).every((name) => Math.abs(sum[name] - read[name]) <= 1000);
      expect(sums.some(isNear), JSON.stringify({ read, sums })).to.equal(true);
    });
  }

  it("logs each thing that it could not use, once", () => {
    const { statuses, lines, metrics } = day;
    expect([...statuses.keys()]).to.deep.equal([400]); // each message has a series that is not valid
    const lateHour = new Date(at(9)).toISOString().slice(0, 16);
    expect(lines.filter((line) => line.includes("too late"))).to.have.length(1);
    expect(lines.find((line) => line.includes("too late"))).to.include(`: ${lateHour}Z (gpu-a, gpu-b, gpu-c)`);
    expect(lines.filter((line) => line.includes("gpu-z"))).to.have.length(2); // once after each start
    // gpu-a works without a pod in every other hour. Two hours lose samples to the outage, and one to gpu-c's exporter.
    expect(lines.filter((line) => /1 GPU of gpu-a .* without a workload label/.test(line))).to.have.length(12);
    expect(lines.filter((line) => line.includes("counts as downtime"))).to.have.length(3);
    expect(lines).to.have.length(18);
    expect(metrics).to.match(/^rackbond_gateway_unknown_hosts 1$/m);
    expect(metrics).to.match(/^rackbond_gateway_samples_total\{result="unknown_host"\} [1-9]/m);
    // 40 samples of three hosts in each server's 20 minutes: eight metrics in all.
    expect(metrics).to.match(/^rackbond_gateway_samples_total\{result="late"\} 640$/m);
  });
});
