import { expect } from "chai";
import { MaxUint256, ZeroAddress, id, type ContractTransactionResponse } from "ethers";
import { directBuilder } from "../../../server/deploy/builder.ts";
import { placeCompute } from "../../../server/deploy/compute.ts";
import { openBook } from "../../../server/protocol/compute/book.ts";
import { rightIdOf, rightOf } from "../../../server/protocol/compute/rights.ts";
import { plainEvent } from "../../../server/protocol/plainEvent.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { deployValuation, type Signer } from "../capitalValues.ts";
import { enforcementWorld, LOT_1 } from "../enforcementWorld.ts";
import { at, DAY, US, USD } from "../facilityWorld.ts";
import { MODEL } from "../reports.ts";

// The compute market and the power programmes over the real registry, leases, valuation and a funded facility. The tests set meters and index.
// The sponsor operates a lot of 8 GPUs. It is 31 December, and a series has the two days from 4 January.

export const FROM_AT = at("2027-01-04");
export const PRICE = 2n * USD;
export const BOND = 100_000n * USD;
export const [SPOT, FORWARD] = [0, 1];
/** The start of an hour of the window. */
export const hour = (index: number) => FROM_AT + index * 3600;
export const floorOf = (minAssets: bigint, centsAt: (hourOfDay: number) => number = () => 0) => ({
  minAssets,
  centsPerMWh: Array.from({ length: 24 }, (_, i) => centsAt(i)),
});
export const partOf = (rightId: bigint, from: number, until: number, priceAssets = rightOf(rightId).priceAssets) =>
  rightIdOf({ ...rightOf(rightId), fromIndex: BigInt(from), untilIndex: BigInt(until), priceAssets });
export const SERVICE = {
  availabilityBps: 9_900,
  flexibilityBps: 0,
  refundCapBps: 15_000,
  penaltyBps: 1_000,
  noticeSec: DAY,
  maintenanceCount: 1,
  maintenanceSec: 4 * 3600,
};
export const PRICING = { startAssets: PRICE, capAssets: 5n * USD, targetBps: 5_000, stepBps: 0 };
export const AUCTIONED = { forward: { gpuCount: 6, closesAt: hour(-24) } };

/** The GPU-seconds that a lot lost, for each hour in which not all GPUs were available. */
export type Outages = Record<number, { down?: number; curtailed?: number }>;
export const ALL = 8 * 3600;
/** The same outage in each of some hours. */
export const during = (from: number, until: number, outage: Outages[number]): Outages =>
  Object.fromEntries(Array.from({ length: until - from }, (_, i) => [from + i, outage]));
/** Each hour from the window's start up to this one. A day with missing time may need all their meters. */
export const upTo = (last: number) => [...Array(last + 1).keys()];

async function build() {
  const w = await enforcementWorld();
  const { ethers, asset, registry, meters, leases, sponsor, admin } = w;
  const { time } = w.networkHelpers;
  const index = await ethers.deployContract("MockIndex");
  const authority = await w.manager.getAddress();
  const valuation = await deployValuation(ethers, { authority, registry, telemetry: meters, leases, index });
  const address = await placeCompute(await directBuilder(admin), {
    asset: await asset.getAddress(),
    registry: await registry.getAddress(),
    telemetry: await meters.getAddress(),
    leases: await leases.getAddress(),
    computeIndex: await index.getAddress(),
  });
  const market = await ethers.getContractAt("ComputeMarket", address);
  const power = await ethers.deployContract("Power", [asset, registry, meters, leases]);
  await leases.link(market, power, ZeroAddress);
  for (const account of [sponsor, w.alice, w.bob, w.carol, w.mallory])
    for (const spender of [market, power]) await asset.connect(account).approve(spender, MaxUint256);
  await meters.setReportedUntil(hour(10_000));

  const seller = market.connect(sponsor);
  const terms = {
    lotId: LOT_1 as bigint,
    seller: sponsor.address,
    firstDeviceIndex: 0,
    gpuCount: 8,
    fromAt: FROM_AT,
    untilAt: hour(48),
    country: US,
    minEvidenceClass: 2,
    interconnect: 2,
    modelId: id(MODEL),
    asset: await asset.getAddress(),
    service: SERVICE,
    pricing: PRICING,
    forward: { gpuCount: 0, closesAt: 0 },
  };
  const issue = async (changed: Partial<typeof terms> = {}, floor = floorOf(USD), bondAssets = BOND) => {
    await seller.issue({ ...terms, ...changed }, floor, bondAssets);
    return market.seriesIdOf({ ...terms, ...changed });
  };
  const purchase = (seriesId: bigint, from: number, until: number, gpuCount: number, maxPriceAssets = 5n * USD) => ({
    seriesId,
    fromAt: hour(from),
    untilAt: hour(until),
    gpuCount,
    maxPriceAssets,
  });
  /** The arguments of the market's events of a name in a transaction. */
  const eventsOf = async (transaction: Promise<ContractTransactionResponse>, name: string) => {
    const { logs } = (await (await transaction).wait())!;
    const own = logs.filter((log) => log.address === address).map((log) => market.interface.parseLog(log)!);
    return own.filter((event) => event.name === name).map(({ args }) => args);
  };
  const buy = async (buyer: Signer, ...what: Parameters<typeof purchase>) => {
    const [bought] = await eventsOf(market.connect(buyer).buy([purchase(...what)]), "HoursBought");
    return bought!["rightId"] as bigint;
  };
  const reach = async (timeAt: number) => {
    if ((await time.latest()) < timeAt) await time.increaseTo(timeAt);
  };
  /** A series whose auction has sold so many GPUs to one buyer at `PRICE`. It is a day before the window then. */
  const auction = async (buyer: Signer, gpuCount: number, changed: Partial<typeof terms> = {}) => {
    const seriesId = await issue({ forward: { gpuCount, closesAt: hour(-24) }, ...changed });
    await market.connect(buyer).bid(seriesId, gpuCount, PRICE);
    await reach(hour(-24));
    await market.clear(seriesId);
    return seriesId;
  };
  /** Records the meters at the starts of these hours, and moves the clock to the last. The lot draws 8 kW. */
  const recordOnly = async (hours: number[], outages: Outages = {}) => {
    for (const until of hours) {
      // An outage that is longer than its hour goes on in the next ones.
      const sum = (kind: "down" | "curtailed") =>
        Object.entries(outages)
          .filter(([index]) => Number(index) < until)
          .reduce((sec, [index, one]) => sec + Math.min(one[kind] ?? 0, (until - Number(index)) * ALL), 0);
      await meters.record(LOT_1, hour(until) / 3600 - 1, {
        ...emptyMeter(8n),
        availableGpuSec: (until + 5) * ALL - sum("down") - sum("curtailed"),
        curtailedGpuSec: 7 + sum("curtailed"),
        facilityEnergyWh: (until + 5) * 8_000,
      });
    }
    await reach(hour(Math.max(...hours)));
  };
  /** Like `recordOnly`. With an outage it also records the hours between, as a keeper does when it is asked for them. */
  const record = (hours: number[], outages?: Outages) => {
    const [first, last] = [Math.min(...hours), Math.max(...hours)];
    return recordOnly(outages === undefined ? hours : upTo(last - first).map((index) => first + index), outages);
  };
  /** Fixes the index of a day, counted from the window's start. */
  const fix = (day: number, assets: bigint) => index.setRate(id(MODEL), hour(24 * day), assets * 10n ** 12n);
  const gainOf = async (account: Signer, act: () => Promise<unknown>) => {
    const before = await asset.balanceOf(account);
    await act();
    return (await asset.balanceOf(account)) - before;
  };
  const refuses = (sent: Promise<unknown>, reason: string) =>
    expect(sent).to.be.revertedWithCustomError(market, `Compute_${reason}`);
  /** Issued, free, held, used, retired, lapsed. */
  const supplyOf = async (seriesId: bigint) => [...(await market.statusOf(seriesId)).supply].map(Number);
  const income = () => leases.collectableAssets(sponsor, asset);

  const start = await w.networkHelpers.takeSnapshot();
  return {
    ...w,
    time,
    index,
    valuation,
    market,
    power,
    seller,
    terms,
    start,
    issue,
    purchase,
    eventsOf,
    buy,
    auction,
    reach,
    record,
    recordOnly,
    fix,
    gainOf,
    refuses,
    supplyOf,
    income,
  };
}

export type Stage = Awaited<ReturnType<typeof build>>;
let built: Promise<Stage> | undefined;

/** The stage as it was built. All files of a process share it. */
export async function computeStage(): Promise<Stage> {
  const stage = await (built ??= build());
  await stage.start.restore();
  return stage;
}

/** The market by its events. */
export async function bookOf({ ethers, market }: Pick<Stage, "ethers" | "market">) {
  const book = openBook();
  for (const log of await ethers.provider.getLogs({ address: market.target, fromBlock: 0 }))
    book.add(plainEvent({}, "compute", log)!);
  return book;
}
