import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import fc from "fast-check";

import { followWindows } from "../../../server/agent/commitments.ts";
import type { NodeSettings } from "../../../server/agent/node.ts";
import { agentCommand } from "../../../server/cli/agent/command.ts";
import { gatewayCommand } from "../../../server/cli/gateway/command.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { windowsText } from "../../../server/protocol/power/windows.ts";
import { canonicalDeviceName } from "../../../server/protocol/telemetry/identity.ts";
import { checkReading } from "../../../server/protocol/telemetry/rules.ts";
import { AT, EPOCH, LOT, UUIDS, bench, newFolder, scrapeOf, type Row } from "./bench.ts";

const STEP_SEC = 300;
const IDLE: Row = { pod: "", smActive: 0 };
const BUSY: Row = { pod: "train", smActive: 0.9 };
const always = { isCommitted: () => true };

/** One hour of a board that draws 100 W. It is not seen at the steps without a row. */
function hourOf(rowAt: (step: number) => Row | undefined, settings: Partial<NodeSettings> = always) {
  const { agent, read } = bench({ maxGapSec: STEP_SEC, ...settings });
  for (let step = 0; step <= 3600 / STEP_SEC; step++) {
    const row = rowAt(step);
    const atSec = step * STEP_SEC;
    if (row !== undefined) agent.observe(scrapeOf({ ...row, energyMJ: BigInt(atSec * 100_000) }), AT + atSec);
  }
  const { reading } = read(EPOCH);
  checkReading(reading, EPOCH, LOT);
  return reading.devices[0]!;
}

describe("an agent in a committed hour", () => {
  it("counts an idle board as curtailed, and still measures its energy", () => {
    const energy = { energyStartMJ: 0n, energyEndMJ: 360_000_000n };
    expect(hourOf(() => IDLE)).to.include({ ...energy, availableSec: 0n, curtailedSec: 3600n });
    expect(hourOf(() => IDLE, {})).to.include({ ...energy, availableSec: 3600n, curtailedSec: 0n });
  });

  it("keeps available the time in which a board had a workload, or worked without one", () => {
    const stopped = hourOf((step) => (step <= 2 ? BUSY : IDLE));
    expect(stopped).to.include({ availableSec: 600n, allocatedSec: 600n, curtailedSec: 3000n });
    expect(hourOf(() => ({ pod: "", smActive: 0.75 }))).to.include({ availableSec: 2700n, curtailedSec: 900n });
  });

  it("still counts an outage as an outage", () => {
    const device = hourOf((step) => (step > 4 && step < 10 ? undefined : IDLE));
    expect(device).to.include({ availableSec: 0n, curtailedSec: 1800n });
  });

  it("curtails nothing on a dedicated host, or where SM activity is not measured", () => {
    expect(hourOf(() => IDLE, { ...always, allocation: "dedicated" }).curtailedSec).to.equal(0n);
    expect(hourOf(() => ({ pod: "" })).curtailedSec).to.equal(0n);
  });

  it("keeps the meter's bounds, and changes neither a lessee's downtime nor its allocated time", () => {
    const row = fc.record({ pod: fc.constantFrom("", "train"), smActive: fc.constantFrom(0, 0.0001, 0.333, 1) });
    const rows = fc.array(fc.option(row, { nil: undefined }), { minLength: 12, maxLength: 12 });
    fc.assert(
      fc.property(rows, (steps) => {
        const rowAt = (step: number) => (step === 0 ? IDLE : steps[step - 1]);
        const { availableSec, curtailedSec, ...others } = hourOf(rowAt);
        expect(hourOf(rowAt, {})).to.deep.equal({
          ...others,
          availableSec: availableSec + curtailedSec,
          curtailedSec: 0n,
        });
      }),
      { numRuns: 40 },
    );
  });
});

describe("the file of committed hours", () => {
  const window = { lotId: LOT.lotId, startEpoch: EPOCH, endEpoch: EPOCH + 2n };

  it("is read without a restart, and counts for its lot and its hours only", () => {
    const file = join(newFolder(), "windows.json");
    const isCommitted = followWindows(file, () => undefined);
    expect(hourOf(() => IDLE, { isCommitted }).curtailedSec).to.equal(0n);
    writeFileSync(file, windowsText([window]));
    expect(hourOf(() => IDLE, { isCommitted }).curtailedSec).to.equal(3600n);
    const hours = [-1n, 0n, 1n, 2n].map((offset) => isCommitted(LOT.lotId, EPOCH + offset));
    expect(hours).to.deep.equal([false, true, true, false]);
    expect(isCommitted(LOT.lotId + 1n, EPOCH)).to.equal(false);
  });

  it("is refused at the start if it is damaged; later the last good one counts, and the fault is logged once", () => {
    const file = join(newFolder(), "windows.json");
    const logged: string[] = [];
    writeFileSync(file, windowsText([window]));
    const isCommitted = followWindows(file, (line) => logged.push(line));
    writeFileSync(file, windowsText([{ ...window, endEpoch: EPOCH + 25n }]));
    expect([EPOCH, EPOCH + 3n].map((epoch) => isCommitted(LOT.lotId, epoch))).to.deep.equal([true, false]);
    expect(logged).to.have.length(1);
    expect(() => followWindows(file, () => undefined)).to.throw("must last 1 to 24 hours; write the file anew");
    writeFileSync(file, windowsText([window]).replace(":00:00Z", ":30:00Z"));
    expect(() => followWindows(file, () => undefined)).to.throw("/windows/0/from");
  });

  it("is a setting of the agent and of the gateway", async () => {
    const folder = newFolder();
    const written = (name: string, json: object) => {
      writeFileSync(join(folder, name), JSON.stringify(json));
      return join(folder, name);
    };
    const [windows, devices] = [
      written("windows.json", {}),
      written("lot.ndjson", { name: canonicalDeviceName(UUIDS[0]), nodeId: "3" }),
    ];
    const [telemetry, oracle, key] = [`0x${"11".repeat(20)}`, "http://127.0.0.1:0", `pem:${join(folder, "none.pem")}`];
    const config = written("gateway.json", {
      chainId: 1,
      telemetry,
      oracles: [oracle],
      listen: { host: "127.0.0.1", port: 0 },
      windowsFile: "windows.json",
      hosts: [{ hostname: "a", nodeId: 3, lotId: 7, key, devices, allocation: "pod" }],
    });
    const flags = {
      "node-id": "3",
      "lot-id": "7",
      "chain-id": "1",
      telemetry,
      exporter: oracle,
      oracle,
      key,
      devices,
      windows,
    };
    for (const [command, given] of [
      [agentCommand(), flags],
      [gatewayCommand(), { config }],
    ] as const) {
      const words = Object.entries(given).flatMap(([flag, value]) => [`--${flag}`, value]);
      const said = await command.parseAsync(words, { from: "user" }).then(() => "", messageOf);
      expect(said).to.contain(`${windows}: not a list of committed hours`);
    }
  });
});
