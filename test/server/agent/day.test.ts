import { expect } from "chai";

import { startAgentHost } from "../../../server/agent/host.ts";
import { signReading } from "../../../server/attestation/nodekey.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import {
  FLAG_COUNTER_RESET,
  FLAG_ENERGY_INTEGRATED,
  parseReading,
  type DeviceHour,
} from "../../../server/protocol/telemetry/reading.ts";
import { checkReading } from "../../../server/protocol/telemetry/rules.ts";
import { madeUpUuid } from "../../../world/exporter.ts";
import { AT, DOMAIN, EPOCH, KEY, LOT, newFolder } from "./bench.ts";

// A day of a host on which every board has another fault. The agent is asked every 15 s, and dcgm-exporter measures every
// 30 s, as both do by default. What must come out is computed from the faults themselves, not from the exporter's text.

const HOUR = 3600;
const DAY = 24 * HOUR;
const SCRAPE_SEC = 15;
const MEASURE_SEC = 30;
const MAX_GAP_SEC = 120;
const POWER_W = 500;
const BLANK = "9223372036854775794";

interface Fault {
  readonly name: string;
  readonly fromSec: number;
  readonly toSec: number;
  readonly kind: "none" | "frozen" | "blank" | "absent" | "restarted" | "uncounted" | "idle";
}

const minutes = (hour: number, from: number, to: number) => ({
  fromSec: hour * HOUR + from * 60,
  toSec: hour * HOUR + to * 60,
});
const FAULTS: readonly Fault[] = [
  { name: "a board without a fault", kind: "none", fromSec: DAY, toSec: DAY },
  { name: "values that stand still for 40 minutes", kind: "frozen", ...minutes(10, 10, 50) },
  { name: "values that stand still beyond the end of two hours", kind: "frozen", ...minutes(13, 40, 140) },
  { name: "values that stand still for a minute", kind: "frozen", ...minutes(16, 20, 21) },
  { name: "blank values for 25 minutes", kind: "blank", ...minutes(7, 5, 30) },
  { name: "no rows for ten minutes", kind: "absent", ...minutes(9, 15, 25) },
  { name: "an energy counter that restarts", kind: "restarted", ...minutes(5, 20, DAY / 60) },
  { name: "an energy counter that is blank for three hours", kind: "uncounted", ...minutes(2, 10, 190) },
  { name: "no workload in the afternoon", kind: "idle", ...minutes(12, 0, 721) },
];
const UUIDS = FAULTS.map((_, gpu) => madeUpUuid(`day/${gpu}`));
const isDuring = ({ fromSec, toSec }: Fault, atSec: number) => atSec > fromSec && atSec < toSec;
const measuredAt = (atSec: number) => atSec - (atSec % MEASURE_SEC);

/** The rows of a board as dcgm-exporter writes them. */
function rowsOf(gpu: number, atSec: number): string {
  const fault = FAULTS[gpu]!;
  const isFaulty = isDuring(fault, atSec);
  if (fault.kind === "absent" && isFaulty) return "";
  const valueSec = measuredAt(fault.kind === "frozen" && isFaulty ? fault.fromSec : atSec);
  const countedSec = fault.kind === "restarted" && isFaulty ? valueSec - fault.fromSec : valueSec + 1_000_000;
  const isBlank = fault.kind === "blank" && isFaulty;
  const energy = isBlank || (fault.kind === "uncounted" && isFaulty) ? BLANK : String(countedSec * POWER_W * 1000);
  const workload = fault.kind === "idle" && isFaulty ? "" : `,container="main",namespace="ml",pod="train-${gpu}"`;
  const labels =
    `gpu="${gpu}",UUID="${UUIDS[gpu]}",pci_bus_id="00000000:0${gpu}:00.0",device="nvidia${gpu}",` +
    `modelName="NVIDIA H100 80GB HBM3",Hostname="gpu-node-1"${workload}`;
  return [
    `DCGM_FI_DEV_POWER_USAGE{${labels}} ${isBlank ? "140737488355328.000000" : POWER_W.toFixed(6)}`,
    `DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{${labels}} ${energy}`,
    `DCGM_FI_PROF_SM_ACTIVE{${labels}} ${isBlank ? "140737488355328.000000" : "0.250000"}\n`,
  ].join("\n");
}

interface Sum {
  availableSec: number;
  allocatedSec: number;
  energyJ: number;
}

/** What a board really did in the day, as far as it could be observed. */
function sumOf(fault: Fault): Sum {
  const isUnseen = ["frozen", "blank", "absent"].includes(fault.kind);
  const isGap = isUnseen && fault.toSec - fault.fromSec > MAX_GAP_SEC;
  const unseenSec = isGap ? fault.toSec - fault.fromSec : 0;
  // The energy of a gap is in the hour that ends it, as far as it was used in that hour. Closed hours get nothing more.
  const lostSec = isGap ? Math.max(0, Math.floor(fault.toSec / HOUR) * HOUR - fault.fromSec) : 0;
  const idleSec = fault.kind === "idle" ? DAY - fault.fromSec : 0;
  const availableSec = DAY - unseenSec;
  return { availableSec, allocatedSec: availableSec - idleSec, energyJ: (DAY - lostSec) * POWER_W };
}

describe("agent over a day with faults", () => {
  const hours: DeviceHour[][] = FAULTS.map(() => []);

  before(async function () {
    const host = startAgentHost({
      folder: newFolder(),
      domain: DOMAIN,
      nodes: [
        {
          hostname: "gpu-node-1",
          nodeId: 3n,
          lotId: LOT.lotId,
          deviceIndex: new Map(UUIDS.map((uuid, index) => [uuid, index])),
          allocation: "pod",
          maxGapSec: MAX_GAP_SEC,
          sign: (hash: Hex) => Promise.resolve(signReading(KEY, hash)),
        },
      ],
    });
    const scrape = (atSec: number) =>
      host.take("gpu-node-1", BigInt((AT + atSec) * 1000), FAULTS.map((_, gpu) => rowsOf(gpu, atSec)).join(""));
    await scrape(0);
    for (let hour = 0; hour < 24; hour++) {
      const times = Array.from({ length: HOUR / SCRAPE_SEC }, (_, i) => hour * HOUR + (i + 1) * SCRAPE_SEC);
      await Promise.all(times.map(scrape));
      const epoch = EPOCH + BigInt(hour);
      for (const { reading: json } of await host.closeEpoch(epoch)) {
        const reading = parseReading(json);
        checkReading(reading, epoch, { ...LOT, gpuCount: BigInt(FAULTS.length) });
        for (const device of reading.devices) hours[device.deviceIndex]!.push(device);
      }
    }
    await host.close();
  });

  for (const [gpu, fault] of FAULTS.entries())
    it(`reports the true figures of ${fault.name}`, () => {
      const own = hours[gpu]!;
      const total = (pick: (hour: DeviceHour) => bigint) => Number(own.reduce((sum, hour) => sum + pick(hour), 0n));
      const sum = {
        availableSec: total(({ availableSec }) => availableSec),
        allocatedSec: total(({ allocatedSec }) => allocatedSec),
        energyJ: total(({ energyStartMJ, energyEndMJ }) => energyEndMJ - energyStartMJ) / 1000,
      };
      expect(sum).to.deep.equal(sumOf(fault));
      const flags = own.reduce((all, { flagsBitmap }) => all | flagsBitmap, 0);
      const expected = { restarted: FLAG_COUNTER_RESET, uncounted: FLAG_ENERGY_INTEGRATED } as const;
      expect(flags).to.equal(fault.kind in expected ? expected[fault.kind as keyof typeof expected] : 0);
    });
});
