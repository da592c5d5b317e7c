import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { runAgent } from "../../../server/agent/run.ts";
import {
  FLAG_ENERGY_INTEGRATED,
  parseReading,
  type Reading,
  type SignedReadingJson,
} from "../../../server/protocol/telemetry/reading.ts";
import { checkReading } from "../../../server/protocol/telemetry/rules.ts";
import { LOT, newFolder } from "./bench.ts";
import { agentSettings, serve, until } from "./places.ts";

// One host with three boards and a wall meter, on a day on which each of them and the clock fail in turn.

const EPOCH = 490_000;
const STEP_SEC = 60;
const NAMES = [0, 1, 2].map((board) => `GPU-7c7c7c7c-2222-4333-8444-00000000000${board}`);
const within = (sec: number, fromHour: number, untilHour: number) => sec > fromHour * 3600 && sec <= untilHour * 3600;

/** The power of every board goes up and down between two scrapes, around a mean of 400 W. */
const boardW = (sec: number) => (sec % (2 * STEP_SEC) === 0 ? 390 : 410);
const BOARD_HOUR_MJ = 400_000n * 3600n;
const wallW = (sec: number) => (within(sec, 21.99, 23) ? 5000 : 2000);

const aheadSec = (sec: number) => (within(sec, 2.9, 3.1) ? 9 * 3600 : within(sec, 15.2, 15.3) ? -5 * 3600 : 0);
const isSecondExporterDown = (sec: number) => within(sec, 6, 7.99);
/** The third board's counter stands from 10:20 to 12:40, and does not make up for it. */
const countedSec = (board: number, sec: number) => (board < 2 ? sec : sec - Math.min(Math.max(sec - 37_200, 0), 8400));
const wallShown = (sec: number) =>
  within(sec, 17.2, 17.5) ? 0 : within(sec, 19.2, 19.7) ? undefined : sec === 20.5 * 3600 ? 65_535 : wallW(sec);

describe("an agent on a day of faults", function () {
  this.timeout(300_000);
  const readings: Reading[] = [];
  const log: string[] = [];

  before(async () => {
    let sec = -STEP_SEC;
    const rowsOf = (board: number) =>
      `DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{UUID="${NAMES[board]}"} ${5e10 + 400_000 * countedSec(board, sec)}\n` +
      `DCGM_FI_DEV_POWER_USAGE{UUID="${NAMES[board]}"} ${boardW(sec)}\n`;
    const exporter = await serve(({ url }, response) => {
      const supplies = ["a", "b"].map(
        (psu) => `psu_power_watt{psu="${psu}"} ${wallShown(sec) === 65_535 ? 65_535 : wallShown(sec)! / 2}\n`,
      );
      const isDown = url === "/wall" ? wallShown(sec) === undefined : url === "/second" && isSecondExporterDown(sec);
      const body = url === "/wall" ? supplies.join("") : url === "/second" ? rowsOf(1) : rowsOf(0) + rowsOf(2);
      response.writeHead(isDown ? 500 : 200).end(body);
    });
    const oracle = await serve((request, response) => {
      void text(request).then((body) => {
        const sent = body.split("\n").filter((line) => line !== "");
        readings.push(...sent.map((line) => parseReading((JSON.parse(line) as SignedReadingJson).reading)));
        response.writeHead(200, { date: new Date(EPOCH * 3_600_000 + sec * 1000).toUTCString() });
        response.end(JSON.stringify({ tdpW: 700, results: sent.map(() => ({ status: 202 })) }));
      });
    });
    const usual = agentSettings(newFolder());
    let turnCount = 0;
    const agent = await runAgent(
      {
        ...usual,
        node: { ...usual.node, deviceIndex: new Map(NAMES.map((name, index) => [name, index])), maxGapSec: 120 },
        exporters: [`${exporter.url}/first`, `${exporter.url}/second`],
        wall: { url: `${exporter.url}/wall`, metric: "sum(psu_power_watt)" },
        intervalSec: STEP_SEC,
        timeoutMs: 20_000,
        oracles: [oracle.url],
        log: (line) => log.push(line),
      },
      {
        nowMs: () => EPOCH * 3_600_000 + (sec + aheadSec(sec)) * 1000,
        get tickMs() {
          turnCount++; // the agent asks for it when nothing is due
          return 0;
        },
      },
    );
    for (; sec <= 24 * 3600 + 2 * STEP_SEC; sec += STEP_SEC)
      for (const seenCount = turnCount; turnCount < seenCount + 2;) await sleep(1);
    await until(() => readings.at(-1)?.epoch === BigInt(EPOCH + 23), "the last reading");
    await Promise.all([agent.stop(), exporter.close(), oracle.close()]);
    readings.splice(0, readings.length - 24);
  });

  const hoursWhere = (holds: (reading: Reading) => boolean) =>
    readings.filter(holds).map(({ epoch }) => Number(epoch) - EPOCH);
  const boardIn = ({ devices }: Reading, board: number) => devices.find(({ deviceIndex }) => deviceIndex === board);

  it("signs every hour, and the oracles' rules take each", () => {
    expect(hoursWhere(() => true)).to.deep.equal([...Array(24).keys()]);
    for (const reading of readings) checkReading(reading, reading.epoch, { ...LOT, gpuCount: 3n, tdpW: 700n });
  });

  it("costs no board that worked a second or a joule", () => {
    const isWhole = (reading: Reading, board: number) => {
      const { availableSec, energyStartMJ = 0n, energyEndMJ = 0n } = boardIn(reading, board) ?? {};
      return availableSec === 3600n && energyEndMJ - energyStartMJ === BOARD_HOUR_MJ;
    };
    const lacking = [0, 1, 2].map((board) => hoursWhere((reading) => !isWhole(reading, board)));
    expect(lacking).to.deep.equal([[], [6, 7], []]);
  });

  it("marks the energy that is from power, and signs no wall meter that was away", () => {
    const isMarked = (reading: Reading, board: number) =>
      ((boardIn(reading, board)?.flagsBitmap ?? 0) & FLAG_ENERGY_INTEGRATED) !== 0;
    expect([0, 1, 2].map((board) => hoursWhere((reading) => isMarked(reading, board)))).to.deep.equal([
      [],
      [],
      [10, 11, 12],
    ]);
    expect(hoursWhere(({ itEnergy }) => itEnergy === null)).to.deep.equal([17, 19]);
    for (const { epoch, itEnergy } of readings.filter((reading) => reading.itEnergy !== null)) {
      const secs = Array.from({ length: 60 }, (_, minute) => (Number(epoch) - EPOCH) * 3600 + minute * 60);
      const joules = secs.reduce((sum, sec) => sum + 30 * (wallW(sec) + wallW(sec + 60)), 0);
      expect(itEnergy!.endMJ - itEnergy!.startMJ, `hour ${epoch}`).to.equal(BigInt(joules) * 1000n);
    }
  });

  it("tells the operator of each fault", () => {
    for (const words of [
      "32400 s ahead",
      "18000 s behind",
      "/second answered with status 500",
      "the energy counter stands",
      "a host that runs draws power",
      "has no value",
      "left out of the readings",
      "IT energy counts as 3360 W",
    ])
      expect(log.join("\n")).to.contain(words);
  });
});
