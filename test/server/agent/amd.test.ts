import { expect } from "chai";

import { checkSources } from "../../../server/agent/check.ts";
import { findNodeId } from "../../../server/agent/enrol.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { FLAG_ENERGY_INTEGRATED, FLAG_SM_FROM_ENGINE } from "../../../server/protocol/telemetry/reading.ts";
import { readScrape } from "../../../server/protocol/telemetry/scrape.ts";
import { AT, EPOCH, bench } from "./bench.ts";

// Rows as AMD's device-metrics-exporter writes them, in a virtual machine and on a host of its own.

const GPU_UUID = "ccff74a1-0000-1000-80e0-c6d49f5b0d86";
const SERIAL = "692409005408";

function scrapeOf(given: {
  serial: string;
  uuid: string;
  partition: string;
  energyMicroJ: string;
  pod?: string;
}): string {
  const { serial, uuid, partition, energyMicroJ, pod = "" } = given;
  const labels =
    `gpu_id="0",serial_number="${serial}",${uuid === "" ? "" : `gpu_uuid="${uuid}",`}card_model="102-G30211-0C",` +
    `card_series="AMD Instinct MI300X VF",card_vendor="AMD",driver_version="6.12.12",gpu_compute_partition_type="spx",` +
    `gpu_memory_partition_type="nps1",gpu_partition_id="${partition}",hostname="vm-1",namespace="",container="",` +
    `cluster_name="",job_id="",job_partition="",job_user="",pod="${pod}"`;
  return [
    `gpu_energy_consumed{${labels}} ${energyMicroJ}`,
    `gpu_package_power{${labels}} 700`,
    `gpu_gfx_activity{${labels}} 50\n`,
  ].join("\n");
}

function hourOf(name: string, textAt: (sec: number) => string) {
  const own = bench({ deviceIndex: new Map([[name, 0]]) });
  for (let sec = 0; sec <= 3600; sec += 60) own.agent.observe(textAt(sec), AT + sec);
  const { devices, drops } = own.read(EPOCH).reading;
  const { energyStartMJ, energyEndMJ, ...device } = devices[0]!;
  return { ...device, energyMJ: energyEndMJ - energyStartMJ, drops };
}

describe("agent with AMD's exporter", () => {
  it("in a virtual machine, computes energy from power, and goes by the UUID without a serial number", () => {
    const guest = { serial: "", uuid: GPU_UUID, partition: "4294967295", energyMicroJ: "0", pod: "train-0" };
    const hour = hourOf(GPU_UUID, () => scrapeOf(guest));
    expect(hour).to.deep.include({
      deviceId: identityAnchor(GPU_UUID),
      energyMJ: 700n * 3_600_000n,
      availableSec: 3600n,
      allocatedSec: 3600n,
      smActiveMilliSec: 1_800_000n,
      flagsBitmap: FLAG_ENERGY_INTEGRATED | FLAG_SM_FROM_ENGINE,
    });
    expect(hour.drops.migRepeatCount).to.equal(0);
  });

  it("takes the counter's energy on a host of its own, by the serial number", () => {
    const textAt = (sec: number) =>
      scrapeOf({ serial: SERIAL, uuid: "", partition: "0", energyMicroJ: String(1.4e15 + sec * 690e6) });
    const hour = hourOf(SERIAL, textAt);
    expect(hour).to.deep.include({ deviceId: identityAnchor(SERIAL), energyMJ: 690n * 3_600_000n, allocatedSec: 0n });
    expect(hour.flagsBitmap).to.equal(FLAG_SM_FROM_ENGINE);
  });

  it("goes by the registered UUID if a serial number appears, or is only N/A", () => {
    for (const serial of [SERIAL, "N/A"]) {
      const given = { uuid: GPU_UUID, partition: "0", energyMicroJ: "0" };
      expect(hourOf(GPU_UUID, (sec) => scrapeOf({ ...given, serial: sec < 1800 ? "" : serial })).availableSec).to.equal(
        3600n,
      );
    }
  });

  it("takes the average power of a board whose other sensors say 0 W, in any order", () => {
    const rows = ["gpu_package_power 0", "gpu_average_package_power 280", "gpu_power_usage 0"].map((row) =>
      row.replace(" ", `{serial_number="${SERIAL}"} `),
    );
    for (const text of [rows.join("\n"), rows.toReversed().join("\n")])
      expect(hourOf(SERIAL, () => text).energyMJ).to.equal(280n * 3_600_000n);
  });

  describe("and an MI250", () => {
    const DIES = ["GPU-0A0A740C-0000-1000-8000-000000000001", "GPU-0A0A740C-0000-1000-8000-000000000002"] as const;
    const textAt = (sec: number, hasUuids = true) =>
      [1, 0]
        .flatMap((die) => {
          const uuid = hasUuids ? DIES[die]!.slice(4).toLowerCase() : "";
          const labels = `{gpu_id="${die}",serial_number="${SERIAL}",gpu_uuid="${uuid}",job_id="${die === 1 ? "77" : ""}"}`;
          return [
            `gpu_energy_consumed${labels} ${die === 0 ? 9e12 + sec * 460e6 : 0}`,
            `gpu_package_power${labels} 0`,
            `gpu_average_package_power${labels} ${die === 0 ? 460 : 0}`,
            `gpu_gfx_activity${labels} ${die === 0 ? 10 : 90}`,
          ];
        })
        .join("\n");

    it("measures the board by its serial: its energy once, and the mean activity of its dies", () => {
      for (const hasUuids of [true, false]) {
        const hour = hourOf(SERIAL, (sec) => textAt(sec, hasUuids));
        expect(hour).to.include({ energyMJ: 460n * 3_600_000n, smActiveMilliSec: 1_800_000n, allocatedSec: 3600n });
        expect(hour.drops.duplicateCount).to.equal(0);
      }
      expect(readScrape(`${textAt(0)}\n${textAt(0)}`).drops.duplicateCount).to.equal(7);
    });

    it("measures each die that is registered by its UUID, with half of the board's energy", async () => {
      const node = {
        deviceIndex: new Map(DIES.map((uuid, index) => [uuid, index])),
        registeredNames: new Map([[SERIAL, DIES[1]]]),
        allocation: "pod",
      } as const;
      const own = bench(node);
      for (let sec = 0; sec <= 3600; sec += 60) own.agent.observe(textAt(sec), AT + sec);
      const figures = own
        .read(EPOCH)
        .reading.devices.map((die) => [
          die.energyEndMJ - die.energyStartMJ,
          die.availableSec,
          die.allocatedSec,
          die.smActiveMilliSec,
        ]);
      expect(figures).to.deep.equal([
        [230n * 3_600_000n, 3600n, 0n, 360_000n],
        [230n * 3_600_000n, 3600n, 3600n, 3_240_000n],
      ]);
      const sources = [{ name: "the exporter", read: () => Promise.resolve(textAt(0)) }];
      expect(await checkSources(sources, node)).to.contain("2 boards; energy counter");
      expect(
        await findNodeId(
          sources,
          DIES.map((name) => ({ name, nodeId: 5n })),
        ),
      ).to.equal(5n);
    });
  });
});
