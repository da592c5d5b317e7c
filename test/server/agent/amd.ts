import { expect } from "chai";

import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { FLAG_ENERGY_INTEGRATED, FLAG_SM_FROM_ENGINE } from "../../../server/protocol/telemetry/reading.ts";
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
});
