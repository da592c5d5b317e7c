import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

import { expect } from "chai";

import { runAgent, type AgentClock, type AgentSettings } from "../../../server/agent/run.ts";
import { openWall } from "../../../server/agent/wall.ts";
import { isSignedBy, keyOf } from "../../../server/attestation/nodekey.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { parseReading, readingHash } from "../../../server/protocol/telemetry/reading.ts";
import { checkFollows, checkReading } from "../../../server/protocol/telemetry/rules.ts";
import { AT, DOMAIN, LOT, POINT, UUIDS, newFolder } from "./bench.ts";
import { sharedClock } from "./child.ts";
import {
  BOARD_MW,
  agentSettings,
  counterMJ,
  end,
  exporterText,
  serve,
  startOracle,
  until,
  type FakeOracle,
  type Served,
} from "./places.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const closing: (() => Promise<unknown>)[] = [];

/** A clock that moves a minute with each turn of the agent's loop. So no scrape is missed, however slow the machine is. */
function clockAt(originMs: number): AgentClock {
  let nowMs = originMs;
  return {
    nowMs: () => nowMs,
    get tickMs() {
      nowMs += MINUTE_MS;
      return 1;
    },
  };
}

async function exporterAt(clock: { nowMs(): number }, text = exporterText): Promise<Served> {
  const served = await serve((_, response) => response.end(text(clock.nowMs())));
  closing.push(served.close);
  return served;
}

async function oracleAt(clock: { nowMs(): number }, before: Parameters<typeof startOracle>[0] = () => "take") {
  const oracle = await startOracle(before, () => clock.nowMs());
  closing.push(oracle.close);
  return oracle;
}

async function run(changed: Partial<AgentSettings>, clock: AgentClock, folder = newFolder()) {
  const lines: string[] = [];
  const running = await runAgent({ ...agentSettings(folder), log: (line) => lines.push(line), ...changed }, clock);
  closing.push(() => running.stop());
  return { running, lines, folder };
}

const fetchText = async (url: string) => await (await fetch(url)).text();

/** Returns the delivered readings in order, after running every check of an oracle and checking the energy sums. */
function checkedReadings({ taken, faults }: FakeOracle) {
  expect(faults).to.deep.equal([]);
  const epochs = [...taken.keys()].sort((a, b) => Number(a - b));
  const readings = epochs.map((epoch) => {
    const { reading: json, signature } = taken.get(epoch)!;
    const reading = parseReading(json);
    checkReading(reading, epoch, LOT);
    expect(isSignedBy(keyOf(POINT), readingHash(DOMAIN, reading), signature as Hex)).to.equal(true);
    return reading;
  });
  for (const [i, reading] of readings.entries()) {
    if (i > 0) checkFollows(reading, readings[i - 1]!, readingHash(DOMAIN, readings[i - 1]!));
  }
  return readings;
}

describe("running agent", () => {
  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  it("says once that its collector names pods without `up`", async () => {
    const clock = clockAt(AT * 1000);
    const exporter = await exporterAt(clock, (atMs) => exporterText(atMs).replaceAll("{", '{job="gpus",instance="a",'));
    const oracle = await oracleAt(clock);
    const { lines } = await run({ exporters: [exporter.url], oracles: [oracle.url] }, clock);
    await until(() => oracle.taken.size > 0, "a reading");
    expect(lines.filter((line) => line.includes("without an `up` series"))).to.have.length(1);
  });

  it("delivers every epoch once, signed once and with the counters' energies, whenever it is killed", async function () {
    const folder = newFolder();
    const clockFile = join(newFolder(), "clock");
    const clock = sharedClock(clockFile);
    clock.pass(17); // the agent starts in mid-hour
    const exporter = await exporterAt(clock);
    let roll = 7;
    const draw = (below: number) => (roll = (roll * 48_271) % 2_147_483_647) % below;
    const oracles = [
      await oracleAt(clock, () => (["hangUp", "take", "take", { status: 503 }] as const)[draw(4)]!),
      await oracleAt(clock),
    ];
    const urls = oracles.map(({ url }) => url).join(",");
    const start = () => {
      const file = fileURLToPath(new URL("child.ts", import.meta.url));
      const args = [file, folder, `${exporter.url}/metrics`, urls, clockFile];
      const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
      closing.push(() => end(child, "SIGKILL"));
      return child;
    };
    for (let kill = 0; kill < 5; kill++) {
      const child = start();
      await once(child.stdout, "data");
      const killMs = clock.nowMs() + (2 + draw(58)) * MINUTE_MS;
      await until(() => clock.nowMs() >= killMs, "the minute of the kill");
      await end(child, "SIGKILL");
      clock.pass(50 + draw(60));
    }
    const last = start();
    await once(last.stdout, "data");
    const goal = BigInt(Math.floor(clock.nowMs() / HOUR_MS)) + 1n;
    await until(() => oracles.every(({ taken }) => taken.has(goal)), "the hour after the last start");
    expect(await end(last, "SIGTERM")).to.equal(0);

    for (const oracle of oracles) {
      const readings = checkedReadings(oracle);
      const epochs = readings.map(({ epoch }) => epoch);
      expect(epochs).to.deep.equal(epochs.map((_, i) => epochs[0]! + BigInt(i)));
      expect(epochs.length).to.be.greaterThan(5);
      for (const gpu of [0, 1]) {
        const hours = readings.map(({ devices }) => devices[gpu]!);
        // The reported energy must not drift from the counter's growth over the hours.
        const strays = hours.map(
          ({ energyEndMJ }, i) => energyEndMJ - counterMJ(gpu, Number(epochs[i]! + 1n) * HOUR_MS),
        );
        for (const stray of strays) expect(Number(stray - strays[0]!)).to.be.within(...spread(BOARD_MW[gpu]! * 60n));
        for (const [i, hour] of hours.entries()) {
          if (i > 0) expect(hour.energyStartMJ).to.equal(hours[i - 1]!.energyEndMJ);
          if (i > 0) expect(hour.availableSec).to.equal(3600n);
        }
      }
    }
  });

  it("reports its scrapes, drops, ages and unsent readings, and whether it is healthy", async () => {
    const clock = clockAt(AT * 1000 + 1);
    let isDown = false;
    const exporter = await serve((_, response) => {
      if (isDown) response.writeHead(500).end();
      else response.end(`${exporterText(clock.nowMs())}DCGM_FI_DEV_POWER_USAGE{UUID="${UUIDS[0]}"} NaN\n`);
    });
    closing.push(exporter.close);
    const oracle = await oracleAt(clock);
    const { running } = await run({ exporters: [exporter.url], oracles: [oracle.url], intervalSec: 600 }, clock);
    await until(() => oracle.taken.size >= 2, "two readings");
    const metrics = await fetchText(`${running.metricsUrl}/metrics`);
    expect(metrics).to.match(/rackbond_agent_scrapes_total\{result="taken"\} [1-9]/);
    expect(metrics).to.match(/rackbond_agent_dropped_samples_total\{reason="notANumberCount"\} [1-9]/);
    expect(metrics).to.match(/rackbond_agent_journal_bytes [1-9]/);
    expect(metrics).to.match(/rackbond_agent_readings_total ([2-9]|\d\d)/);
    expect(metrics).to.contain(`rackbond_agent_oracle_up{oracle="${oracle.url}"} 1`);
    expect(metrics).to.contain(`rackbond_agent_unsent_readings{oracle="${oracle.url}"}`);
    expect(metrics).to.contain(`rackbond_agent_rejected_readings 0`);
    const health = `${running.metricsUrl}/healthz`;
    await until(async () => (await fetch(health)).status === 200, "well");
    isDown = true;
    await until(async () => (await fetchText(health)).includes("answered with status 500"), "unwell");
    expect((await fetch(health)).status).to.equal(503);
    expect((await fetch(`${running.metricsUrl}/`)).status).to.equal(404);
    expect((await fetch(`${running.metricsUrl}/metrics`, { method: "POST" })).status).to.equal(405);
    const forwarded = { headers: { "x-forwarded-for": "192.0.2.1" } };
    expect((await fetch(`${running.metricsUrl}/metrics`, forwarded)).status).to.equal(403);
  });

  it("waits out a clock that goes back and counts no energy twice; closes nothing by a clock far ahead of the oracles", async () => {
    const steady = clockAt(AT * 1000 + 1);
    const stepMs = AT * 1000 + 65 * MINUTE_MS;
    const clock = {
      nowMs: () => steady.nowMs() - (steady.nowMs() > stepMs ? 20 * MINUTE_MS : 0),
      get tickMs() {
        return steady.tickMs;
      },
    };
    const exporter = await exporterAt(steady); // whose counters go on
    const oracle = await oracleAt(clock);
    const { running, lines } = await run({ exporters: [exporter.url], oracles: [oracle.url] }, clock);
    await until(() => oracle.taken.size >= 4, "four readings");
    const hours = checkedReadings(oracle).map(({ devices }) => devices[0]!);
    for (const [i, hour] of hours.slice(1).entries()) expect(hour.energyStartMJ).to.equal(hours[i]!.energyEndMJ);
    // Three hours of this clock were three hours and twenty minutes.
    const spentMJ = hours[3]!.energyEndMJ - hours[0]!.energyEndMJ;
    const wholeMJ = BOARD_MW[0]! * 3600n * 3n + BOARD_MW[0]! * 1200n;
    expect(Number(spentMJ - wholeMJ)).to.be.within(...spread(BOARD_MW[0]! * 600n));
    expect(await fetchText(`${running.metricsUrl}/metrics`)).to.match(/scrapes_total\{result="clock"\} [1-9]/);
    expect(lines.join()).to.contain("the clock was put back by");

    const ahead = clockAt(AT * 1000 + 5 * HOUR_MS);
    const slow = await oracleAt({ nowMs: () => ahead.nowMs() - 10 * HOUR_MS });
    const other = await run({ exporters: [exporter.url], oracles: [slow.url] }, ahead);
    await until(() => other.lines.some((line) => line.includes("ahead of the oracles'")), "the warning");
    await until(() => slow.taken.size > 0, "a reading by the oracle's time");
    for (const epoch of slow.taken.keys())
      expect(Number(epoch + 1n) * HOUR_MS).to.be.at.most(ahead.nowMs() - 10 * HOUR_MS);
    expect((await fetch(`${other.running.metricsUrl}/healthz`)).status).to.equal(503);
  });

  it("accepts nothing from an exporter that redirects, never ends or is not an exporter, and goes on", async () => {
    const clock = clockAt(AT * 1000 + 1);
    let mode = "redirect";
    const target = await serve((_, response) => response.end(exporterText(clock.nowMs())));
    closing.push(target.close);
    const exporter = await serve((_, response) => {
      if (mode === "redirect") response.writeHead(302, { location: target.url }).end();
      else if (mode === "html") response.end("<html>");
      else if (mode === "huge") response.end(Buffer.alloc(5_000_000, "#"));
      else response.end(exporterText(clock.nowMs()));
    });
    closing.push(exporter.close);
    const { running, lines } = await run({ exporters: [exporter.url] }, clock);
    for (const [next, why] of [
      ["html", "answered with status 302"],
      ["huge", "Exposition_Malformed"],
      ["well", "longer than"],
    ] as const) {
      // prettier-ignore
      await until(() => lines.some((line) => line.includes(why)), why);
      mode = next;
    }
    await until(async () => (await fetch(`${running.metricsUrl}/healthz`)).status === 200, "well");
    const metrics = await fetchText(`${running.metricsUrl}/metrics`);
    for (const result of ["failed", "malformed", "taken"])
      expect(metrics).to.match(new RegExp(`scrapes_total\\{result="${result}"\\} [1-9]`));
  });

  it("reads the host's power meter from an exporter, or from a program", async () => {
    const clock = clockAt(AT * 1000 + 1);
    const wallJ = () => Number(counterMJ(0, clock.nowMs()) + counterMJ(1, clock.nowMs())) / 800;
    const exporter = await exporterAt(clock);
    const wall = await exporterAt(clock, () => `node_energy_joules_total ${wallJ().toFixed(3)}\n`);
    const oracle = await oracleAt(clock);
    await run(
      { exporters: [exporter.url], oracles: [oracle.url], wall: { url: wall.url, metric: "node_energy_joules_total" } },
      clock,
    );
    await until(() => oracle.taken.size >= 2, "two readings");
    const { itEnergy } = checkedReadings(oracle)[1]!;
    expect(Number((itEnergy!.endMJ - itEnergy!.startMJ) / 1000n)).to.be.within(3_000_000, 6_000_000);

    const folder = newFolder();
    const program = join(folder, "meter");
    writeFileSync(program, "#!/bin/sh\necho 12.5\n");
    chmodSync(program, 0o700);
    const read = (timeoutMs: number) =>
      openWall({ command: program }, { timeoutMs, maxGapSec: 120, nowMs: () => clock.nowMs() })();
    expect(await read(scaledMs(30_000))).to.equal(12_500n);
    for (const [text, code] of [
      ["echo no", "Wall_BadValue"],
      ["echo -1", "Wall_BadValue"],
      ["exit 3", "Wall_NoAnswer"],
      ["sleep 60", "Wall_NoAnswer"],
    ] as const) {
      // prettier-ignore
      writeFileSync(program, `#!/bin/sh\nexec ${text}\n`.replace("exec exit", "exit"));
      const failed = await read(text.startsWith("sleep") ? 300 : scaledMs(30_000)).catch(
        (error: unknown) => error as { code: string },
      );
      expect(failed).to.include({ code });
    }
  });

  it("computes the host's energy from a meter that shows power, as IPMI does", async () => {
    let [watts, nowMs] = [0, AT * 1000];
    const wall = await exporterAt({ nowMs: () => nowMs }, () => `ipmi_dcmi_power_consumption_watts ${watts}\n`);
    const program = join(newFolder(), "meter");
    const options = { timeoutMs: scaledMs(30_000), maxGapSec: 120, nowMs: () => nowMs };
    const meters = [
      openWall({ url: wall.url, metric: "ipmi_dcmi_power_consumption_watts" }, options),
      openWall({ command: program }, options),
    ];
    const shown: bigint[][] = [];
    for (const [sec, power] of [
      [0, 5000],
      [30, 6000],
      [60, 6000.5],
      [600, 7000], // after a gap: nobody knows what was used meanwhile
      [610, 7000],
    ] as const) {
      [watts, nowMs] = [power, (AT + sec) * 1000];
      writeFileSync(program, `#!/bin/sh\necho ${power} Watts\n`, { mode: 0o700 });
      shown.push(await Promise.all(meters.map((read) => read())));
    }
    const expected = [0n, 165_000_000n, 345_007_500n, 345_007_500n, 415_007_500n];
    expect(shown).to.deep.equal(expected.map((energyMJ) => [energyMJ, energyMJ]));
  });
});

function spread(by: bigint): [number, number] {
  return [-Number(by), Number(by)];
}
