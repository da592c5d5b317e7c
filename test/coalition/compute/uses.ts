import { AbiCoder, concat, dataSlice, keccak256, ZeroHash } from "ethers";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { deviceLeafBytes, deviceLeafHash, leafHashes } from "../../../server/protocol/telemetry/leaf.ts";
import { buildTree, proofOf, rootOf } from "../../../server/protocol/telemetry/tree.ts";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { demand } from "../demand.ts";
import type { Game } from "../game.ts";
import { refused } from "../refusal.ts";
import { holdersMayLose } from "../trusted.ts";
import { GPU_COUNT, hoursOf } from "./gpus.ts";
import { watchRent } from "./income.ts";
import type { Use } from "./ledger.ts";
import { forbid, hold } from "./rules.ts";
import { noted, send } from "./sending.ts";
import { nextHourAt, type Series } from "./series.ts";

// What the user of an allocation can do about a seller that does not deliver: stop, and prove the missing hours.

const HEADER = "bytes32 uint64 uint64 uint64 bytes32 bytes32 bytes32 bytes32 uint32 uint32 bytes32".split(" ");
const NO_WORK = {
  energyStartMJ: 0n,
  energyEndMJ: 0n,
  workUnits: 0n,
  droppedCount: 0,
  allocatedSec: 0n,
  curtailedSec: 0n,
  flagsBitmap: 0,
  smActiveMilliSec: 0n,
};

/** The allocations that are neither stopped nor over, the newest first. */
export function runningUses({ books, stage }: Game): Use[] {
  const isRunning = ({ series, rightId, untilAt, stoppedAt }: Use) =>
    stoppedAt === undefined && Math.max(stage.clock.now(), series.spanOf(rightId)[0]) < Math.min(untilAt, series.endAt);
  return [...books.ledger.uses.values()].filter(isRunning).reverse();
}

/**
 * Stops an allocation with its extensions. The user may lose the fee and the premium of a second-hand right. It gets
 * the same with or without a complaint, and nothing from the bond.
 */
export async function stop(game: Game, use: Use, isComplaint: boolean): Promise<void> {
  const { compute, registry, clock } = game.stage;
  const { ledger } = game.books;
  const { series, who } = use;
  const market = compute.connect(game.person(who));
  let [hoursAssets, feeAssets, premiumAssets] = [0n, 0n, 0n];
  let chargedCount = 0;
  const isPledged = BigInt(await registry.lienHolder(series.lotId)) !== 0n;
  for (let one: Use | undefined = use; one !== undefined && one.stoppedAt === undefined; one = one.next) {
    const { rightId, gpuCount, id } = one;
    const fromAt = Math.max(series.spanOf(rightId)[0], nextHourAt(clock.now()));
    const hourCount = hoursOf(fromAt, Math.min(one.untilAt, series.endAt)).length;
    const hourAssets = gpuCount * series.firstAssets(rightId);
    hoursAssets += BigInt(hourCount) * hourAssets;
    const isLienHolders = isPledged && series.isForward(rightId) && one.devices.length === 0;
    const ownCount = one.isWaived && !isLienHolders ? 0 : hourCount;
    const spotCount = chargedCount === 0 ? Math.min(ownCount, 1) : 0;
    feeAssets += BigInt(series.isForward(rightId) ? Math.ceil(ownCount / 2) : spotCount) * hourAssets;
    chargedCount += ownCount;
    for (const part of ledger.holdings.filter(({ allocationId }) => allocationId === id))
      premiumAssets += BigInt(hourCount) * part.gpuCount * ledger.premiumAssets(part);
  }
  const [backAssets, keptAssets] = await market.stop.staticCall(use.id, isComplaint);
  hold((await market.stop.staticCall(use.id, !isComplaint))[0] === backAssets, "a complaint changed a stop's refund");
  hold(backAssets + keptAssets === hoursAssets, "a stop returned other hours than those that had not begun");
  const hasEvidence = (await registry.valuedEvidenceClass(series.lotId)) >= series.terms.minEvidenceClass;
  hold(keptAssets === feeAssets || (keptAssets === 0n && !hasEvidence), "a stop cost another fee than the agreed one");

  await game.read();
  const bondAssets = series.status.bond();
  const check = await watchRent(game, series.lotId, []);
  await send(game, () => {
    game.mayLose(who, feeAssets + premiumAssets);
    return market.stop(use.id, isComplaint);
  });
  await check();
  hold(series.status.bond() === bondAssets, "a stop was paid from the bond");
  await forbid(market.stop(use.id, isComplaint), "an allocation was stopped twice");
}

/** The hours in which an allocation had its devices, that are over, and neither settled nor proven. */
export function provableHours({ stage, books }: Game, use: Use): number[] {
  const { series, assignedAt = Infinity, untilAt, stoppedAt = Infinity } = use;
  const overAt = Math.min(untilAt, stoppedAt, series.endAt, nextHourAt(stage.clock.now()) - HOUR);
  return hoursOf(Math.max(assignedAt, series.settledUntilAt), overAt).filter(
    (hourAt) => !use.proven.has(hourAt) && !books.ledger.settledDays.has(`${series.lotId} ${hourAt - (hourAt % DAY)}`),
  );
}

/** The devices of an allocation that were off in an hour. */
export function missingCount({ books }: Game, { series, devices }: Use, hourAt: number): number {
  return devices.filter((index) => !books.ledger.gpus.isUp(series.lotId, hourAt, index)).length;
}

/** Proves the hours in which devices of an allocation were off. The lot's payee loses their price, and no more. */
export async function prove(game: Game, use: Use, hours: readonly number[]): Promise<void> {
  const { ledger } = game.books;
  const market = game.stage.compute.connect(game.person(use.who));
  await game.compare(async () => {
    const earnedAssets = ledger.earnedAssets(use.series.lotId);
    for (const hourAt of hours) {
      const { header, leaves } = await fileReport(game, use.series.lotId, hourAt);
      await demand("prove a missing hour", () => noted(game, market.prove(use.id, header, leaves)));
      hold(use.proven.get(hourAt) === missingCount(game, use, hourAt), "other devices were proven than were off");
    }
    holdersMayLose(game, earnedAssets - ledger.earnedAssets(use.series.lotId));
  });
}

/** Checks that an hour yields nothing beyond what is proven, with all leaves or without those of the user's devices. */
export async function forbidProof(game: Game, use: Use, hourAt: number): Promise<void> {
  const { prove: ask } = game.stage.compute.connect(game.person(use.who));
  const { header, leaves } = await fileReport(game, use.series.lotId, hourAt);
  for (const shown of [leaves, leaves.filter(({ deviceIndex }) => !use.devices.includes(deviceIndex))]) {
    const gpuSec = await ask.staticCall(use.id, header, shown).catch(refused);
    hold(gpuSec === undefined, "time was proven missing twice, or although it was delivered");
  }
}

/** The honest customer proves all that it has missed. The challenge window gives it a day before each settlement. */
export async function watchHours(game: Game, series: Series): Promise<void> {
  for (const use of game.books.ledger.uses.values()) {
    if (use.series.lotId !== series.lotId || use.who !== "customer") continue;
    const hours = provableHours(game, use).filter((hourAt) => missingCount(game, use, hourAt) > 0);
    if (hours.length > 0) await prove(game, use, hours);
  }
}

/** Files the report of a lot's hour. Of the devices that were off, every third says so and the others are silent. */
async function fileReport({ stage, books }: Game, lotId: number, hourAt: number) {
  const isUp = (index: number) => books.ledger.gpus.isUp(lotId, hourAt, index);
  const epoch = BigInt(hourAt / HOUR);
  const all = Array.from({ length: GPU_COUNT }, (_, index) => index)
    .filter((index) => isUp(index) || index % 3 === 2)
    .map((deviceIndex, leafIndex) => {
      const device = { ...NO_WORK, deviceId: ZERO_BYTES32, deviceIndex, availableSec: isUp(deviceIndex) ? 3600n : 0n };
      return { leafIndex, epoch, lotId: BigInt(lotId), nodeId: 1n, sequenceIndex: 0n, device };
    });
  const tree = buildTree(leafHashes(all, deviceLeafHash));
  const report = {
    configDigest: ZeroHash,
    epoch,
    periodStartAt: hourAt,
    periodEndAt: hourAt + HOUR,
    readingsRoot: rootOf(tree),
    prevReportHash: ZeroHash,
    dataHash: ZeroHash,
    methodologyHash: ZeroHash,
    devicesRegisteredCount: GPU_COUNT,
    devicesReportingCount: all.length,
    metersHash: ZeroHash,
  };
  const coder = AbiCoder.defaultAbiCoder();
  const reportHash = keccak256(
    concat([await stage.gauges.REPORT_TYPEHASH(), coder.encode(HEADER, Object.values(report))]),
  );
  const submittedAt = report.periodEndAt;
  await stage.gauges.file(
    epoch,
    keccak256(coder.encode(["bytes32", "bytes32", "uint64"], [reportHash, ZeroHash, submittedAt])),
  );
  const leaves = all.map((leaf) => {
    const wordOf = (place: number) => dataSlice(deviceLeafBytes(leaf), 32 * place, 32 * place + 32);
    const words: [string, string, string, string] = [wordOf(0), wordOf(1), wordOf(2), wordOf(3)];
    return { deviceIndex: leaf.device.deviceIndex, words, proof: proofOf(tree, leaf.leafIndex) };
  });
  return { header: { ...report, submittedAt }, leaves };
}
