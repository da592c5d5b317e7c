import { expect } from "chai";

import { signReading } from "../../../server/attestation/nodekey.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import {
  FLAG_COUNTER_RESET,
  FLAG_ENERGY_INTEGRATED,
  type Reading,
} from "../../../server/protocol/telemetry/reading.ts";
import { madeUpUuid } from "../../../world/exporter.ts";
import { KEY } from "./bench.ts";
import { MAX_GAP_MS, at, playDay, type WritingServer } from "./gatewayDayBench.ts";
import type { WrittenSeries } from "./remoteWriteBench.ts";

// One day with every fault at once. A pair of Prometheus servers, whose clocks are 2 s apart, write for a host on which
// every board has a different fault. The second server scrapes a second after the first, but its clock says a second
// before. The gateway is down for whole hours, the servers cannot reach it for a time, and both servers are down for a
// time. The readings must match what the boards really did. That is summed up here second by second from their power
// and activity, without any of the agent's code.

const HOUR = 3600;
const DAY = 24 * HOUR;
const SCRAPE_SEC = 60;
const MOST_W = 700;
const HOSTNAME = "gpu-a";

/** What a board really draws, and how busy it is, at a second of the day. */
const powerAt = (gpu: number, sec: number) => 450 + 10 * gpu + 200 * Math.sin((2 * Math.PI * sec) / (5400 + 600 * gpu));
const activityAt = (gpu: number, sec: number) => 0.5 + 0.4 * Math.sin((2 * Math.PI * sec) / (7200 + 600 * gpu));
/** The workload ends at 18:00. */
const isAllocatedAt = (sec: number) => sec < 18 * HOUR;

/** Seconds of the day, from one until another. */
type Span = readonly [from: number, until: number];
const clock = (hour: number, minute = 0) => hour * HOUR + minute * 60;
/** Both Prometheus servers are down. */
const DOWN: Span = [clock(14, 10), clock(14, 50)];
/** The servers reach the gateway only when the report of this hour has to be made. */
const TOO_LATE: Span = [clock(9, 40), clock(10)];
const NEVER: Span = [DAY, DAY];

interface Board {
  readonly name: string;
  readonly kind: "sound" | "frozen" | "blank" | "restarted" | "sliced" | "slow" | "uncounted";
  /** When the fault is active. */
  readonly fault: Span;
  /** When the fault hides the board. */
  readonly unseen?: Span;
  /** When the board uses energy that no reading can contain: in a gap, before the hour in which the gap ends. */
  readonly lost?: Span;
  readonly flag?: number;
}

const BOARDS: readonly Board[] = [
  { name: "a board without a fault", kind: "sound", fault: NEVER },
  {
    name: "a board whose exporter is frozen over the end of an hour",
    kind: "frozen",
    fault: [clock(19, 40), clock(20, 20)],
    unseen: [clock(19, 40), clock(20, 20)],
    lost: [clock(19, 40), clock(20)],
  },
  {
    name: "a board with blank values for 25 minutes",
    kind: "blank",
    fault: [clock(7, 5), clock(7, 30)],
    unseen: [clock(7, 5), clock(7, 30)],
  },
  {
    name: "a board whose counter restarts while the gateway is away",
    kind: "restarted",
    fault: [clock(5, 20), DAY],
    flag: FLAG_COUNTER_RESET,
  },
  { name: "a board in MIG slices", kind: "sliced", fault: [0, DAY] },
  { name: "a board whose exporter repeats each value once", kind: "slow", fault: [0, DAY] },
  {
    name: "a board without an energy counter",
    kind: "uncounted",
    fault: [0, DAY],
    lost: DOWN, // Without a counter, nobody knows what was used meanwhile.
    flag: FLAG_ENERGY_INTEGRATED,
  },
];

const isWithin = ([from, until]: Span, sec: number) => sec >= from && sec < until;

/** The energy that each board has used since midnight, in joules, at every second. */
const USED_J = BOARDS.map((_, gpu) => {
  const used = new Float64Array(DAY + HOUR);
  for (let sec = 1; sec < used.length; sec++) used[sec] = used[sec - 1]! + powerAt(gpu, sec - 0.5);
  return used;
});

/** What a board's exporter shows at a second of the day: each row with its value. */
function rowsAt(gpu: number, sec: number): [metric: string, value: number, slice?: string][] {
  const { kind, fault } = BOARDS[gpu]!;
  const isFaulty = isWithin(fault, sec);
  const seenSec = kind === "slow" ? sec - (sec % (2 * SCRAPE_SEC)) : kind === "frozen" && isFaulty ? fault[0] : sec;
  const isBlank = kind === "blank" && isFaulty;
  const countedJ = USED_J[gpu]![seenSec]! - (kind === "restarted" && isFaulty ? USED_J[gpu]![fault[0]]! : -90_000_000);
  const energy = isBlank ? 2 ** 63 : Math.round(countedJ * 1000);
  const power = isBlank ? 140_737_488_355_328 : powerAt(gpu, seenSec);
  const active = isBlank ? 140_737_488_355_328 : activityAt(gpu, seenSec);
  const board = (slice?: string): [string, number, string?][] => [
    ...(kind === "uncounted"
      ? []
      : [["DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION", energy, slice] as [string, number, string?]]),
    ["DCGM_FI_DEV_POWER_USAGE", power, slice],
  ];
  if (kind !== "sliced") return [...board(), ["DCGM_FI_PROF_SM_ACTIVE", active]];
  // Each slice repeats the board's energy and power. The larger slice has four sevenths of the board, the other three.
  const [larger, smaller] = active > 4 / 7 ? [1, (7 * active - 4) / 3] : [(7 * active) / 4, 0];
  return [
    ...board("4g.40gb"),
    ["DCGM_FI_PROF_SM_ACTIVE", larger, "4g.40gb"],
    ...board("3g.40gb"),
    ["DCGM_FI_PROF_SM_ACTIVE", smaller, "3g.40gb"],
  ];
}

const uuidOf = (gpu: number) => madeUpUuid(`whole day/${gpu}`);

/** A Prometheus server that scrapes `offsetSec` after each minute. */
function serverOf(version: 1 | 2, offsetSec: number, aheadMs: number): WritingServer {
  const scrapes = Array.from({ length: DAY / SCRAPE_SEC + 2 }, (_, n) => n * SCRAPE_SEC + offsetSec);
  return {
    version,
    aheadMs,
    seriesBetween(fromMs, untilMs) {
      const all = new Map<string, { labels: Record<string, string>; samples: [number, number][] }>();
      for (const sec of scrapes) {
        const atMs = at(0) + sec * 1000 + aheadMs;
        if (atMs <= fromMs || atMs > untilMs || isWithin(DOWN, sec)) continue;
        const workload: Record<string, string> = isAllocatedAt(sec) ? { exported_pod: "train-0" } : {};
        for (const gpu of BOARDS.keys())
          for (const [name, value, slice] of rowsAt(gpu, sec)) {
            const mig: Record<string, string> =
              slice === undefined ? {} : { GPU_I_PROFILE: slice, GPU_I_ID: slice.slice(0, 1) };
            const key = `${name} ${gpu} ${slice} ${workload["exported_pod"]}`;
            const common = {
              __name__: name,
              Hostname: HOSTNAME,
              UUID: uuidOf(gpu),
              modelName: "NVIDIA H100 80GB HBM3",
            };
            const labels = { ...common, pod: "dcgm-exporter-x", ...mig, ...workload };
            const series = all.get(key) ?? { labels, samples: [] as [number, number][] };
            all.set(key, series);
            series.samples.push([value, atMs]);
          }
      }
      return [...all.values()] satisfies WrittenSeries[];
    },
  };
}

interface Sum {
  energyJ: number;
  availableSec: number;
  allocatedSec: number;
  activeSec: number;
}

/** What a board really did, in the seconds in which somebody could see it. */
function truthOf(gpu: number): Sum {
  const { unseen = NEVER, lost = NEVER } = BOARDS[gpu]!;
  const sum: Sum = { energyJ: 0, availableSec: 0, allocatedSec: 0, activeSec: 0 };
  for (let sec = 0; sec < DAY; sec++) {
    if (!isWithin(TOO_LATE, sec) && !isWithin(lost, sec)) sum.energyJ += powerAt(gpu, sec + 0.5);
    if ([DOWN, TOO_LATE, unseen].some((span) => isWithin(span, sec))) continue;
    sum.availableSec++;
    if (isAllocatedAt(sec)) sum.allocatedSec++;
    sum.activeSec += activityAt(gpu, sec + 0.5);
  }
  return sum;
}

/**
 * The most that a reading may differ from the truth. Nobody sees what happens between two measured values, which are up
 * to 2 minutes apart, and each board has up to three gaps.
 */
const TOLERANCE_SEC = 3 * 2 * SCRAPE_SEC;
const TOLERANCE: Sum = {
  energyJ: TOLERANCE_SEC * MOST_W, // 0.7 % of a day's energy
  availableSec: TOLERANCE_SEC,
  allocatedSec: TOLERANCE_SEC,
  activeSec: TOLERANCE_SEC,
};

describe("a day with every fault", function () {
  let readings: readonly Reading[];

  before(async () => {
    const node = {
      hostname: HOSTNAME,
      nodeId: 1n,
      lotId: 1n,
      allocation: "pod" as const,
      maxGapSec: MAX_GAP_MS / 1000,
      deviceIndex: new Map(BOARDS.map((_, gpu) => [uuidOf(gpu), gpu])),
      sign: (hash: Hex) => Promise.resolve(signReading(KEY, hash)),
    };
    ({ readings } = await playDay([node], [serverOf(1, 20, 0), serverOf(2, 21, -2000)]));
  });

  it("has one reading for each hour", () => {
    expect(readings.map(({ periodStartAt }) => Number(periodStartAt))).to.deep.equal(
      Array.from({ length: 24 }, (_, hour) => at(hour) / 1000),
    );
  });

  for (const [gpu, { name, flag = 0 }] of BOARDS.entries())
    it(`has the true energy and times of ${name}`, () => {
      const hours = readings.flatMap(({ devices }) => devices.filter(({ deviceIndex }) => deviceIndex === gpu));
      const total = (valueOf: (hour: Reading["devices"][number]) => bigint) =>
        Number(hours.reduce((sum, hour) => sum + valueOf(hour), 0n));
      const said: Sum = {
        energyJ: total(({ energyStartMJ, energyEndMJ }) => energyEndMJ - energyStartMJ) / 1000,
        availableSec: total(({ availableSec }) => availableSec),
        allocatedSec: total(({ allocatedSec }) => allocatedSec),
        activeSec: total(({ smActiveMilliSec }) => smActiveMilliSec) / 1000,
      };
      const truth = truthOf(gpu);
      for (const quantity of ["energyJ", "availableSec", "allocatedSec", "activeSec"] as const)
        expect(said[quantity], quantity).to.be.closeTo(truth[quantity], TOLERANCE[quantity]);
      expect(hours.reduce((all, { flagsBitmap }) => all | flagsBitmap, 0)).to.equal(flag);
    });
});
