import { MaxUint256, ZeroAddress, hexlify, id } from "ethers";
import { network } from "hardhat";
import { directBuilder } from "../../../server/deploy/builder.ts";
import { placeCompute } from "../../../server/deploy/compute.ts";
import {
  deviceLeafBytes,
  deviceLeafHash,
  leafHashes,
  type DeviceLeaf,
} from "../../../server/protocol/telemetry/leaf.ts";
import { filingCall, metersHashOf } from "../../../server/protocol/telemetry/report.ts";
import { buildTree, proofOf, rootOf } from "../../../server/protocol/telemetry/tree.ts";
import { US, USD } from "../facilityWorld.ts";
import { deployLeases } from "../leasesStage.ts";
import {
  CHALLENGE_SEC,
  deployTelemetry,
  hashOf,
  idle,
  MODEL,
  NEVER_AT,
  Pen,
  registerLots,
  START_AT,
  START_EPOCH,
  type Filing,
  type Report,
} from "../reports.ts";
import { BOND, floorOf, PRICE, PRICING, SERVICE } from "./stage.ts";

// The compute market over the real telemetry, whose reports have a leaf for each device that reported. Lot 2 has 32
// GPUs, and the lots before and after it have one each. A series of two days has its devices 8 to 31, in hosts of 8.
// Bob has won one host in its auction. It is the last hour before the window.

export const LOT_ID = 2n;
const GPU_COUNTS = [1, 32, 1];
/** The start of an hour of the window. */
export const hour = (index: number) => (Number(START_EPOCH) + 24 + index) * 3600;

/** The seconds for which a device is available; undefined if it does not report. */
export type Conduct = (deviceIndex: number, lotId: bigint) => number | undefined;

interface Filed {
  readonly epoch: bigint;
  readonly filing: Filing;
  readonly report: Report | undefined;
  readonly leaves: readonly DeviceLeaf[];
}

async function build() {
  const { ethers, networkHelpers } = await network.create({ override: { initialDate: START_AT } });
  const { admin, operator, registry, telemetry, oracles } = await deployTelemetry(ethers, 1);
  const [alice, bob] = [await ethers.provider.getSigner(3), await ethers.provider.getSigner(4)];
  for (const gpuCount of GPU_COUNTS) await registerLots(registry, operator, 1, BigInt(gpuCount));
  await registry.attest(LOT_ID, 2, NEVER_AT, id("report"));
  const [asset, index] = [await ethers.deployContract("TestStable"), await ethers.deployContract("MockIndex")];
  const leases = await deployLeases(registry, telemetry, ethers);
  const address = await placeCompute(await directBuilder(admin), {
    asset: await asset.getAddress(),
    registry: await registry.getAddress(),
    telemetry: await telemetry.getAddress(),
    leases: await leases.getAddress(),
    computeIndex: await index.getAddress(),
  });
  const market = await ethers.getContractAt("ComputeMarket", address);
  await leases.link(market, ZeroAddress, ZeroAddress);
  for (const account of [operator, alice, bob]) {
    await asset.mint(account, BOND);
    await asset.connect(account).approve(market, MaxUint256);
  }
  const terms = {
    lotId: LOT_ID,
    seller: operator.address,
    firstDeviceIndex: 8,
    gpuCount: 24,
    fromAt: hour(0),
    untilAt: hour(48),
    country: US,
    minEvidenceClass: 2,
    interconnect: 2,
    modelId: id(MODEL),
    asset: await asset.getAddress(),
    service: { ...SERVICE, noticeSec: 3600 },
    pricing: { ...PRICING, stepBps: 10 },
    forward: { gpuCount: 8, closesAt: hour(-23) },
  };
  const bastion = { endpoint: "jump@host:22", hostKey: "ssh-ed25519 AAAA", daemon: ZeroAddress };
  const hosting = { hostGpuCount: 8, hasBuyerList: false, bastion, buyers: [] };
  await market.connect(operator).issueHosted(terms, floorOf(USD), BOND, hosting);
  const seriesId = await market.seriesIdOf(terms);
  await market.connect(bob).bid(seriesId, 8, PRICE + 1n);

  const pen = new Pen(telemetry, oracles, networkHelpers.time);
  const now = { filed: [] as Filed[], readings: GPU_COUNTS.map((count, i) => idle(BigInt(i + 1), BigInt(count))) };
  /** Reports the next hour. The clock is then ten minutes after its end. */
  const report = async (conduct: Conduct = () => 3600) => {
    const leaves: DeviceLeaf[] = [];
    now.readings = now.readings.map((reading) => {
      const { lotId, gpuCount } = reading;
      const next = { ...reading, reportingCount: 0n };
      for (let deviceIndex = 0; deviceIndex < gpuCount; deviceIndex++) {
        const availableSec = conduct(deviceIndex, lotId);
        if (availableSec === undefined) continue;
        const place = { leafIndex: leaves.length, epoch: pen.epoch, lotId, nodeId: lotId, sequenceIndex: pen.epoch };
        leaves.push({ ...place, device: deviceOf(deviceIndex, availableSec) });
        next.reportingCount++;
        next.availableGpuSec += BigInt(availableSec);
      }
      return next;
    });
    const made = await pen.report(now.readings, { readingsRoot: rootOf(treeOf(leaves)) });
    await pen.reach();
    now.filed.push({ ...(await pen.note(made)), report: made, leaves });
  };
  const skip = async () => void now.filed.push({ ...(await pen.fileSkip()), report: undefined, leaves: [] });
  /** The header of an hour's report, and those of its leaves that are picked. */
  const proof = (hourIndex: number, isPicked: (deviceIndex: number, lotId: bigint) => boolean = () => true) => {
    const { filing, report: filed, leaves } = now.filed[24 + hourIndex]!;
    const { meters, ...fields } = filed!;
    const tree = treeOf(leaves);
    const picked = leaves.filter(({ device, lotId }) => isPicked(device.deviceIndex, lotId));
    return [
      { ...fields, metersHash: metersHashOf(meters), submittedAt: filing.submittedAt },
      picked.map((leaf) => ({ words: wordsOf(leaf), proof: proofOf(tree, leaf.leafIndex) })),
    ] as const;
  };
  /** Reports the hours that are left of so many days without a fault, and settles the days. */
  const settle = async (dayCount: number) => {
    while (now.filed.length < 24 + 24 * dayCount) await report();
    await networkHelpers.time.increase(CHALLENGE_SEC);
    for (const { epoch, filing } of now.filed.slice(23)) await telemetry.record(epoch, filingCall(filing), [1]);
    return market.settle(seriesId, dayCount);
  };
  const buy = async (buyer: typeof alice, from: number, until: number, gpuCount: number) => {
    const purchases = [{ seriesId, fromAt: hour(from), untilAt: hour(until), gpuCount, maxPriceAssets: 5n * USD }];
    const [rightId] = await market.connect(buyer).buy.staticCall(purchases);
    await market.connect(buyer).buy(purchases);
    return rightId!;
  };

  await report();
  await market.clear(seriesId);
  while (now.filed.length < 23) await report();
  const [snapshot, kept] = [await networkHelpers.takeSnapshot(), { ...now, prior: pen.prior, epoch: pen.epoch }];
  const restore = async () => {
    await snapshot.restore();
    [now.filed, now.readings, pen.prior, pen.epoch] = [[...kept.filed], kept.readings, kept.prior, kept.epoch];
  };
  const contracts = { registry, asset, index, leases, market };
  return {
    ethers,
    ...contracts,
    operator,
    alice,
    bob,
    terms,
    seriesId,
    now,
    restore,
    report,
    skip,
    proof,
    settle,
    buy,
  };
}

function deviceOf(deviceIndex: number, availableSec: number): DeviceLeaf["device"] {
  return {
    deviceIndex,
    deviceId: hashOf(`device ${deviceIndex}`),
    energyStartMJ: 0n,
    energyEndMJ: 0n,
    availableSec: BigInt(availableSec),
    allocatedSec: 0n,
    smActiveMilliSec: 0n,
    curtailedSec: 0n,
    workUnits: 0n,
    flagsBitmap: 0,
    droppedCount: 0,
  };
}

function treeOf(leaves: readonly DeviceLeaf[]) {
  return buildTree(leafHashes(leaves, deviceLeafHash));
}

function wordsOf(leaf: DeviceLeaf): [string, string, string, string] {
  const bytes = deviceLeafBytes(leaf);
  const word = (place: number) => hexlify(bytes.subarray(32 * place, 32 * place + 32));
  return [word(0), word(1), word(2), word(3)];
}

export type ReportedStage = Awaited<ReturnType<typeof build>>;
let built: Promise<ReportedStage> | undefined;

/** The stage as it was built. All files of a process share it. */
export async function reportedStage(): Promise<ReportedStage> {
  const stage = await (built ??= build());
  await stage.restore();
  return stage;
}
