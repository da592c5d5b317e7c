import { expect } from "chai";

import { newNodeState } from "../../../server/agent/node.ts";
import { Failure, codeOf } from "../../../server/base/failure.ts";
import { dryRunLines } from "../../../server/monitor/dryRun.ts";
import { measureHour, skippingLostHours, type Measuring, type Store } from "../../../server/monitor/measuring.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { noDrops } from "../../../server/protocol/telemetry/drops.ts";
import { gpuTimeOf } from "../../../server/protocol/telemetry/gpuTime.ts";
import { checkDevice, checkFollows } from "../../../server/protocol/telemetry/rules.ts";
import type { GpuSample } from "../../../server/protocol/telemetry/scrape.ts";

const EPOCH = 490_000n;
const RULES = { allocation: "pod", maxGapSec: 150 } as const;
const uuidOf = (index: number) => `GPU-0000000${index}-AAAA-4BBB-8CCC-0123456789AB`;
const msOf = (minute: number) => (Number(EPOCH) * 60 + minute) * 60_000;
const counterAt = (minute: number) => BigInt(1000 + minute) * 60n * 500_000n;

/** How a GPU differs in a minute from one that works at 500 W; false if it does not answer. */
type Course = (minute: number) => Partial<GpuSample> | false;
const sound: Course = () => ({});
const between =
  (from: number, until: number, sample: ReturnType<Course>): Course =>
  (minute) =>
    minute >= from && minute < until ? sample : {};
const activeAt = (minute: number) => ({ smActivePpm: BigInt(900_000 + minute) });
const PULLED = { scrapeCount: 0, targets: new Map<string, string[]>(), remapNames: new Set<string>() };
const DEAD = { powerMilliW: 0n, energyMJ: counterAt(20), smActivePpm: 0n };

/** A store with one GPU in each host, scraped every minute. A pause goes from one minute with a scrape to the next. */
function storeOf(courses: readonly Course[], pauses: readonly [number, number][] = []): Store {
  const isPaused = (minute: number) => pauses.some(([from, to]) => minute > from && minute < to);
  return {
    inquire(epoch, hosts) {
      const minutes = Array.from({ length: 62 }, (_, minute) => Number(epoch - EPOCH) * 60 + minute);
      const signs = { vitals: [], absentMs: minutes.filter((minute) => !isPaused(minute)).map(msOf) };
      return Promise.resolve(new Map(hosts.flatMap(({ names }) => names.map((name) => [name, signs]))));
    },
    pullSamples(epoch, hosts, take) {
      const start = Number(epoch - EPOCH) * 60;
      for (const [place, { hostname, uuids }] of hosts.entries()) {
        for (let minute = start + 1; minute <= start + 61; minute++) {
          const own = courses[place]!(minute);
          if (own === false || isPaused(minute)) continue;
          const sample: GpuSample = {
            uuid: uuids[0]!,
            model: "H100",
            workload: "job",
            energyMJ: counterAt(minute),
            powerMilliW: 500_000n,
            smActivePpm: 900_000n,
            smSource: "sm",
            droppedCount: 0,
            ...own,
          };
          take(hostname, BigInt(msOf(minute)), { samples: [sample], drops: noDrops() });
        }
      }
      return Promise.resolve(PULLED);
    },
  };
}

/** One GPU's row of the hour. The hours around it are measured too, and all must pass the oracles' rules. */
async function hourOf(course: Course, more: Partial<Measuring> & { pauses?: [number, number][]; name?: string } = {}) {
  const { name = uuidOf(0), pauses } = more;
  const hours: Awaited<ReturnType<typeof measureHour>> = [];
  for (const epoch of [EPOCH - 1n, EPOCH, EPOCH + 1n]) {
    const before = hours.at(-1);
    const state = before?.state ?? newNodeState();
    const host = { hostname: "host", nodeId: 1n, lotId: 1n, deviceIndex: new Map([[name, 0]]), state, tdpW: 700n };
    const usual = { epoch, domain: ZERO_BYTES32, olderNames: new Set([name]), isImported: false, isLate: false };
    hours.push(...(await measureHour(storeOf([course], pauses), [host], { ...RULES, ...usual, ...more })));
    const { reading } = hours.at(-1)!;
    checkDevice(reading, reading.devices[0]!, { gpuCount: 1n, tdpW: 700n }, 3600n);
    if (before !== undefined) checkFollows(reading, before.reading, before.hash);
  }
  const row = hours[1]!.reading.devices[0]!;
  const energyWh = Number(row.energyEndMJ - row.energyStartMJ) / 3.6e6;
  return { ...gpuTimeOf(row), energyWh, activeSec: Number(row.smActiveMilliSec) / 1000 };
}

describe("a monitor's hour", () => {
  const cases: [string, Course, Partial<Awaited<ReturnType<typeof hourOf>>>, Parameters<typeof hourOf>[1]?][] = [
    ["one lost scrape as working", between(9, 10, false), { workingSec: 3600, energyWh: 500, isImported: false }],
    [
      "an exporter that thaws after ten hours as working again",
      between(-99, 30, { energyMJ: counterAt(-570) }),
      { workingSec: 1800, unknownSec: 1800 },
    ],
    [
      "a counter that jumps after a reboot as working, without that energy",
      (minute) => (minute <= 0 ? {} : minute >= 50 && { energyMJ: counterAt(minute + 100) }),
      { workingSec: 600, downSec: 3000, energyWh: 0 },
    ],
    ["a reboot as down", between(11, 22, false), { workingSec: 2880, downSec: 720 }],
    ["a site that is off as down", between(-5, 70, false), { downSec: 3600 }],
    [
      "blank values as down",
      between(31, 99, { energyMJ: null, powerMilliW: null, smActivePpm: null }),
      { downSec: 1800, unknownSec: 0 },
    ],
    [
      "only Prometheus' own gap as unknown",
      sound,
      { workingSec: 3240, unknownSec: 360, energyWh: 500, isFrozen: false },
      { pauses: [[2, 8]] },
    ],
    [
      "the wait for the next scrape as part of that gap",
      between(8, 9, false),
      { unknownSec: 420, downSec: 0 },
      { pauses: [[2, 8]] },
    ],
    [
      "an outage around such gaps as down",
      between(-5, 70, false),
      { unknownSec: 900, downSec: 2700 },
      {
        pauses: [
          [10, 15],
          [30, 40],
        ],
      },
    ],
    [
      "an exporter that freezes as unknown",
      between(20, 99, { energyMJ: counterAt(20) }),
      { workingSec: 1200, unknownSec: 2400, isFrozen: true },
    ],
    [
      "one that stays frozen as unknown",
      between(-20, 99, { energyMJ: counterAt(-20) }),
      { unknownSec: 3600, isFrozen: true },
    ],
    [
      "a slow exporter as working",
      (minute) => ({ energyMJ: counterAt(minute - (minute & 1)) }),
      { workingSec: 3600, isFrozen: false },
    ],
    [
      "failed remapping as broken",
      between(15, 99, { isRemapFailed: true }),
      { workingSec: 900, brokenSec: 2700, isRemapFailed: true, energyWh: 500 },
    ],
    [
      "nothing of the next hour's fault",
      between(61, 99, { isRemapFailed: true }),
      { workingSec: 3600, isRemapFailed: false },
    ],
    [
      "0 W and a standing counter as broken",
      between(20, 99, DEAD),
      { workingSec: 1200, brokenSec: 2400, isRemapFailed: false },
    ],
    ["0 W without a counter as broken", () => ({ ...DEAD, energyMJ: null }), { brokenSec: 3600 }],
    [
      "the activity of tasks that often end just before a scrape",
      (minute) => (minute % 5 < 2 ? { powerMilliW: 70_000n } : {}),
      { activeSec: 3240 },
    ],
    [
      "the activity of such tasks without an energy counter",
      (minute) => ({ energyMJ: null, powerMilliW: minute % 5 === 0 ? 70_000n : 500_000n + BigInt(minute) }),
      { activeSec: 3240 },
    ],
    [
      "an idle GPU's activity although some tasks begin just before a scrape",
      (minute) => ({
        energyMJ: counterAt(minute) / 5n,
        powerMilliW: minute % 5 === 0 ? 600_000n : 70_000n,
        smActivePpm: minute % 5 === 0 ? 0n : 10_000n,
      }),
      { activeSec: 28.8 },
    ],
    [
      "no activity that stands at 0 for a while at full power, beside a counter that creeps",
      (minute) => ({ energyMJ: BigInt(1000 + minute), ...(minute > 50 && { smActivePpm: 0n }) }),
      { activeSec: 0 },
    ],
    ["0 W and a running counter as working", () => ({ powerMilliW: 0n, smActivePpm: 0n }), { workingSec: 3600 }],
    [
      "0 W of a busy GPU as working",
      (minute) => ({ powerMilliW: 0n, energyMJ: 0n, ...activeAt(minute) }),
      { workingSec: 3600 },
    ],
    [
      "a GPU without a power metric as working",
      (minute) => ({ powerMilliW: null, energyMJ: null, ...activeAt(minute) }),
      { workingSec: 3600 },
    ],
    [
      "an AMD board without a sensor as working",
      (minute) => ({ ...DEAD, energyMJ: null, ...(minute % 20 === 0 && activeAt(minute)) }),
      { workingSec: 3600 },
      { name: "692251001124" },
    ],
    [
      "no downtime before a new GPU's first sample",
      between(-99, 30, false),
      { workingSec: 1800, beforeServiceSec: 1800 },
      { olderNames: new Set() },
    ],
    [
      "none in imported hours before it",
      between(-99, 90, false),
      { beforeServiceSec: 3600, isImported: true },
      { isImported: true },
    ],
    ["an imported outage as down", between(-30, 30, false), { downSec: 1800 }, { isImported: true }],
    ["a registered GPU that never answers as down", () => false, { downSec: 3600, isLate: true }, { isLate: true }],
  ];
  for (const [title, course, expected, more] of cases)
    it(`counts ${title}`, async () => void expect(await hourOf(course, more)).to.include(expected));

  it("keeps the meaning of a row that explains nothing, and of a missing row", () => {
    expect(gpuTimeOf({ availableSec: "3000", droppedCount: 5000 })).to.include({ workingSec: 3000, downSec: 600 });
    expect(gpuTimeOf()).to.include({ downSec: 3600 });
  });
});

describe("an old hour that the store refuses", () => {
  /** How its pull ends on each of five days. */
  const codesOf = async (isDown: (day: number) => boolean) => {
    let day = 0;
    const pullSamples = (epoch: bigint) =>
      epoch === 1n || isDown(day)
        ? Promise.reject(new Failure("Prometheus_NoAnswer", "outside the retention"))
        : Promise.resolve(PULLED);
    const ignore = () => undefined;
    const store = skippingLostHours({ ...storeOf([]), pullSamples }, ignore, () => day * 86_400);
    const codes: unknown[] = [];
    for (; day < 5; day++) codes.push(await store.pullSamples(1n, [], ignore, RULES).catch(codeOf));
    return codes;
  };

  it("is given up after three days in which newer hours were served", async () => {
    expect((await codesOf(() => false)).indexOf("Prometheus_NoRecord")).to.equal(3);
  });

  it("stays open while the whole store is down, and just afterwards", async () => {
    expect(await codesOf((day) => day > 0 && day < 4)).not.to.include("Prometheus_NoRecord");
  });
});

describe("the dry run of monitor init", () => {
  const found = [0, 1].map((index) => ({ uuid: uuidOf(index), hostname: `host-${index}`, model: "H100" }));
  const textOf = async (store: ReturnType<typeof storeOf>, withoutUp: string[] = []) =>
    (
      await dryRunLines({ ...store, hostsWithoutUp: () => withoutUp }, RULES, found, { hosts: [], strays: [] }, EPOCH)
    ).join("\n");

  it("names a host whose pods may be the exporter's", async () => {
    expect(await textOf(storeOf([sound, sound]), ["host-1"])).to.contain("On host-1, pods are named without");
  });

  it("gives a sound fleet one line", async () => {
    expect(await textOf(storeOf([sound, sound]))).to.match(/^Availability .*: 100\.00 %\.$/);
  });

  it("names a host that only some scrapes reach", async () => {
    // Of the 59 minutes after the first scrape, twelve lie between two scrapes that are a minute apart.
    const text = await textOf(storeOf([sound, (minute) => [1, 2].includes(minute % 5) && {}]));
    expect(text).to.contain("60.16 %").and.to.contain("downtime: host-1 (20.33 %).").and.to.contain("Service");
  });

  it("names broken GPUs, frozen exporters and the missing metric of activity", async () => {
    const frozen = between(30, 99, { energyMJ: counterAt(30) });
    const unprofiled: Course = (minute) => ({ ...frozen(minute), smActivePpm: null, smSource: null });
    const text = await textOf(storeOf([() => DEAD, unprofiled]));
    expect(text).to.match(/No power.*1 GPU of host-0\.\n.*old values.*1 GPU of host-1\.\n.*GPU_UTIL is not used/);
  });

  it("names the hosts whose GPUs work without a workload label", async () => {
    const text = await textOf(storeOf([sound, between(20, 30, { workload: "" })]));
    expect(text).to.contain("Busy without a workload label, which counts as not allocated: 1 GPU of host-1.\n");
    expect(text).to.match(/whole host.* dedicated/);
  });

  it("gives no figure for an hour that Prometheus lacks", async () => {
    for (const code of ["Prometheus_NoRecord", "Prometheus_Behind"])
      expect(await textOf({ ...storeOf([]), pullSamples: () => Promise.reject(new Failure(code, "none")) })).to.match(
        /: unknown[^%]*$/,
      );
  });
});
