import { expect } from "chai";

import { watchBoards } from "../../../server/agent/boardWatch.ts";
import { readScrape } from "../../../server/protocol/telemetry/scrape.ts";
import { canonicalDeviceName } from "../../../server/protocol/telemetry/identity.ts";
import { AT, EPOCH, NODE, UUIDS, bench, scrapeOf, type Row } from "./bench.ts";

const NAMES = UUIDS.map(canonicalDeviceName);

const START_MS = Date.UTC(2026, 0, 1, 10);
const SCRAPE_MS = 15_000;

/** A watch that gets a scrape every 15 s. */
function watched(maxGapSec = 120) {
  const lines: string[] = [];
  const watch = watchBoards({ ...NODE, maxGapSec }, (line) => lines.push(line));
  let atMs = START_MS;
  return {
    watch,
    lines,
    see: (count: number, textAt: (index: number) => string) => {
      for (let index = 0; index < count; index++, atMs += SCRAPE_MS) watch.see(readScrape(textAt(index)), atMs);
    },
  };
}

/** Both boards at 500 W; their counters rise with `index`. */
const both = (index: number, changed: Partial<Row> = {}) =>
  scrapeOf(
    ...[0, 1].map((gpu) => ({
      gpu,
      energyMJ: 9_000_000_000n + BigInt(index) * 7_500_000n,
      powerW: "500.000000",
      smActive: 0.5,
      ...changed,
    })),
  );

describe("agent's watch over its boards", () => {
  it("logs a frozen exporter once, with the time since when, and its end", () => {
    const { watch, lines, see } = watched();
    see(4, both);
    see(8, () => both(3)); // two minutes: exporters measure less often than they are asked
    expect([lines, watch.fault(), watch.measuredCount()]).to.deep.equal([[], undefined, 2]);
    see(200, () => both(3));
    expect(lines).to.deep.equal([
      `${NAMES.join(", ")}: the exporter repeats the same values since 2026-01-01T10:00:45.000Z; this time does not count as available. Restart the exporter`,
    ]);
    expect(watch.fault()).to.contain("none of the 2 boards of this node is measured");
    expect(watch.measuredCount()).to.equal(0);
    see(50, (index) => both(300 + index));
    expect(lines.slice(1)).to.deep.equal([`${NAMES.join(", ")}: measured again`]);
    expect([watch.fault(), watch.measuredCount()]).to.deep.equal([undefined, 2]);
  });

  it("distinguishes blank values and missing rows from repeated ones, and is healthy with one measured board", () => {
    const { watch, lines, see } = watched();
    const blank = "9223372036854775794";
    see(1, both);
    see(20, (index) => scrapeOf({ gpu: 0, energyMJ: BigInt(index + 1) }, { gpu: 1, energyMJ: blank, powerW: blank }));
    expect(lines).to.have.length(1);
    expect(lines[0]).to.match(new RegExp(`^${NAMES[1]}: only blank values since 2026-01-01T10:00:00`));
    expect([watch.fault(), watch.measuredCount()]).to.deep.equal([undefined, 1]);
    const other = watched();
    other.see(1, both);
    other.see(20, (index) => scrapeOf({ gpu: 0, energyMJ: BigInt(index + 1) }));
    expect(other.lines[0]).to.match(new RegExp(`^${NAMES[1]}: no rows in the exporter's answer since`));
  });

  it("takes neither a standing counter nor a standing activity alone for a measurement, but steady watts", () => {
    const rows: ((index: number) => Row)[] = [
      () => ({ energyMJ: 5n }),
      () => ({ smActive: 0 }),
      () => ({ powerW: 70 }),
      (index) => ({ energyMJ: 5n, smActive: index / 1000 }),
    ];
    const results = rows.map((rowAt) => {
      const { watch, see } = watched();
      const node = bench({ maxGapSec: 120 });
      see(241, (index) => {
        node.agent.observe(scrapeOf(rowAt(index)), AT + 15 * index);
        return scrapeOf(rowAt(index));
      });
      return [watch.measuredCount(), node.read(EPOCH).reading.devices[0]!.availableSec];
    });
    expect(results).to.deep.equal([
      [0, 0n],
      [0, 0n],
      [1, 3600n],
      [1, 3600n],
    ]);
  });

  it("is unhealthy at once if the exporter shows other boards, or none", () => {
    const { watch, see } = watched();
    expect(watch.fault()).to.equal(undefined); // nothing was read yet
    see(1, () => scrapeOf({ gpu: 5, energyMJ: 1n }));
    expect(watch.fault()).to.match(/^the exporter shows GPU-.*, but none of the 2 boards of this node/);
    see(1, () => "host_fan_rpm 3\n");
    expect(watch.fault()).to.contain("none of the 2 boards of this node is measured");
  });

  it("logs once if it uses a substitute: engine time for SM activity, or power for energy", () => {
    const { lines, see } = watched();
    see(300, (index) =>
      both(index, { energyMJ: "9223372036854775794", powerW: `${400 + (index % 7)}.25` }).replaceAll(
        "SM_ACTIVE",
        "GR_ENGINE_ACTIVE",
      ),
    );
    expect(lines).to.have.length(2);
    expect(lines[0]).to.contain("Add DCGM_FI_PROF_SM_ACTIVE to the exporter's counters");
    expect(lines[1]).to.contain("energy is computed from power, and the readings are marked");
  });

  it("says how to name AMD's GPUs if the exporter gives them neither serial number nor UUID", () => {
    const { lines, see } = watched();
    see(3, () => 'gpu_package_power{gpu_id="0",serial_number="",gpu_partition_id="4294967295",hostname="vm"} 700\n');
    expect(lines).to.have.length(1);
    expect(lines[0]).to.contain("add GPU_UUID to Labels");
  });
});
