import { createCipheriv } from "node:crypto";

import type { Hex } from "../../protocol/bytes.ts";
import type { VerifiedReading } from "../../protocol/telemetry/aggregate.ts";
import { noDrops } from "../../protocol/telemetry/drops.ts";
import type { Lot } from "../../protocol/telemetry/lot.ts";
import { readingHash, type DeviceHour } from "../../protocol/telemetry/reading.ts";
import { epochEndAt, epochStartAt } from "../../protocol/units.ts";

// An invented fleet whose figures are as hard to compress as real ones. Each board draws its load anew each hour, and
// counts single millijoules. Nodes have wall meters, drop samples and miss hours, and boards are swapped. Signatures are
// random bytes: they take the same room, and the archive does not check them.

/** The deciles of the Kalos cluster, from the AcmeTrace data (InternLM, CC-BY-4.0). */
const SM_ACTIVE_PCT = [0, 0, 0, 0, 1.848, 33.006, 65.092, 71.242, 76.87, 91.334, 100];
const POWER_W = [55.7, 63, 65, 73, 94, 101.3, 148.1, 324.9, 388.7, 403.6, 599.7];
/** The chances in an hour: of a node to be silent, and of a board to drop samples or to be swapped. */
const [SILENT, DROPPING, SWAPPED] = [0.005, 0.02, 0.000_02];
const [NODE_BOARDS, LOT_NODES] = [8, 625];
const SITE = { overheadE4: 12_300n, pueE4: 12_500n, cfeBps: 4_092n, gCO2ePerKWh: 369n, waterMlPerKWh: 1_800n };

/** The lots of a fleet, and a function that gives its readings, hour after hour. The same size gives the same figures. */
export function busyFleet(gpuCount: number, domain: Hex) {
  const { chance, hex } = seededNoise();
  const nodes = Array.from({ length: Math.ceil(gpuCount / NODE_BOARDS) }, () => {
    const hourCount = Math.floor(8_760 * chance());
    const counterMJ = () => Math.floor(hourCount * 7e8 * (0.5 + chance()));
    const boards = Array.from({ length: NODE_BOARDS }, () => ({ deviceId: hex(32), energyMJ: counterMJ() }));
    return { hourCount, boards, wallMJ: 11 * counterMJ(), prevReadingHash: hex(32) };
  });
  const lots = Array.from({ length: Math.ceil(nodes.length / LOT_NODES) }, (_, at): Lot => {
    const nodeCount = Math.min(LOT_NODES, nodes.length - at * LOT_NODES);
    return { lotId: BigInt(at + 1), gpuCount: BigInt(NODE_BOARDS * nodeCount), tdpW: 700n, site: SITE };
  });

  const readingOf = (node: (typeof nodes)[number], at: number, epoch: bigint): VerifiedReading => {
    const [drops, startMJ] = [noDrops(), BigInt(node.wallMJ)];
    const devices = node.boards.map((board, place): DeviceHour => {
      if (chance() < SWAPPED) Object.assign(board, { deviceId: hex(32), energyMJ: 0 });
      const [load, energyStartMJ] = [chance(), BigInt(board.energyMJ)];
      const droppedCount = chance() < DROPPING ? Math.ceil(5 * chance()) : 0;
      const availableSec = 3_600 - 30 * droppedCount;
      const spentMJ = Math.round(3_600_000 * decile(POWER_W, load));
      board.energyMJ += spentMJ;
      node.wallMJ += Math.round(spentMJ * (1.2 + chance() / 5));
      drops.gapCount += droppedCount;
      return {
        deviceIndex: NODE_BOARDS * (at % LOT_NODES) + place,
        deviceId: board.deviceId,
        energyStartMJ,
        energyEndMJ: BigInt(board.energyMJ),
        availableSec: BigInt(availableSec),
        allocatedSec: BigInt(Math.round(availableSec * Math.min(1, Math.max(0, 10 * load - 2)))),
        smActiveMilliSec: BigInt(Math.round(10 * availableSec * decile(SM_ACTIVE_PCT, load))),
        curtailedSec: 0n,
        workUnits: 0n,
        flagsBitmap: 0,
        droppedCount,
      };
    });
    const reading = {
      nodeId: BigInt(at + 1),
      lotId: lots[Math.floor(at / LOT_NODES)]!.lotId,
      epoch,
      sequenceIndex: BigInt(node.hourCount++),
      prevReadingHash: node.prevReadingHash,
      periodStartAt: epochStartAt(epoch),
      periodEndAt: epochEndAt(epoch),
      itEnergy: { startMJ, endMJ: BigInt(node.wallMJ) },
      drops,
      devices,
    };
    node.prevReadingHash = readingHash(domain, reading);
    return { reading, readingHash: node.prevReadingHash, signature: hex(64) };
  };

  const readingsOf = (epoch: bigint, silentShare = SILENT) =>
    nodes.flatMap((node, at) => (at > 1 && chance() < silentShare ? [] : [readingOf(node, at, epoch)]));
  return { lots, readingsOf };
}

function decile(deciles: readonly number[], share: number): number {
  const below = Math.floor(10 * share);
  return deciles[below]! + (10 * share - below) * (deciles[below + 1]! - deciles[below]!);
}

function seededNoise() {
  const cipher = createCipheriv("aes-128-ctr", Buffer.alloc(16), Buffer.alloc(16));
  let [bytes, end] = [Buffer.alloc(0), 0];
  const advance = (count: number) => {
    if (end + count > bytes.length) [bytes, end] = [cipher.update(Buffer.alloc(1 << 16)), 0];
    end += count;
  };
  return {
    chance: (): number => (advance(6), bytes.readUIntBE(end - 6, 6) / 2 ** 48),
    hex: (count: number): Hex => (advance(count), `0x${bytes.toString("hex", end - count, end)}`),
  };
}
