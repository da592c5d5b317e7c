import { START_AT } from "../../worlds/withProgram.ts";
import { firstAccepted, idsUpTo, type Case } from "./case.ts";
import { DAY_SEC, HOUR_SEC, MAX_U72, USD, type Holdings } from "./holdings.ts";
import { ACCOMPLICE, STRANGER } from "./stranger.ts";

/** The markets for GPU-hours and power. The stranger sells, and buys from itself. `nextAt` begins the next hour. */
export function marketCases(own: Holdings, nextAt: number): Case[] {
  const { prepare, floor, bondAssets, contracts } = own;
  const [me, other] = [STRANGER.address, ACCOMPLICE.address];
  const seriesIds: bigint[] = [];
  const rightIds: bigint[] = [];
  const newSeries = async (change?: object, isHosted = false) => {
    seriesIds.push(await own.newSeries(change, isHosted));
    return seriesIds.at(-1)!;
  };
  /** For calls that do not use a series up. */
  const shared = (isHosted: boolean) => {
    let made: Promise<bigint> | undefined;
    return () => (made ??= newSeries({}, isHosted));
  };
  const [plain, hosted] = [shared(false), shared(true)];
  const forward = {
    fromAt: START_AT + DAY_SEC,
    pricing: { startAssets: USD, capAssets: 10n ** 6n * USD, targetBps: 5_000, stepBps: 0 },
    forward: { gpuCount: 8, closesAt: nextAt },
  };
  const purchaseOf = (seriesId: bigint, fromAt = nextAt, hourCount = 2) => {
    return { seriesId, fromAt, untilAt: fromAt + hourCount * HOUR_SEC, gpuCount: 2, maxPriceAssets: MAX_U72 };
  };
  const rightIn = async (seriesId: bigint, fromAt?: number) => {
    const [rightId] = await prepare<bigint[]>("compute.buy", [[purchaseOf(seriesId, fromAt)]]);
    rightIds.push(rightId!);
    return rightId!;
  };
  const newRight = async (fromAt?: number) => await rightIn(await newSeries(), fromAt);
  const allocated = async (fromAt?: number) => await prepare("compute.allocate", [await newRight(fromAt), 1, "key"]);
  const orderIn = (seriesId: bigint) => [
    { seriesId, gpuCount: 1, hourCount: 1, maxPriceAssets: 5n * USD, expiresAt: nextAt + 1, isAllOrNone: false },
    "key",
  ];
  const ordered = async () => await prepare("compute.placeOrder", orderIn(await plain()));
  const listed = async () => await prepare("compute.list", [await newRight(), 2, USD]);
  const auctionIds: bigint[] = [];
  /** Only a right from an auction can be sold above its price, with a premium. */
  const listedWithPremium = async () => {
    for (let seriesId = auctionIds.pop(); seriesId !== undefined; seriesId = auctionIds.pop()) {
      await own.send("compute.clear", [seriesId]);
      const { forwardAssets } = await contracts.compute!.statusOf(seriesId);
      if (forwardAssets > 0n) return [await prepare("compute.list", [seriesId, 1, 2n * forwardAssets]), 1, MAX_U72];
    }
    return undefined;
  };
  const issuing = (change: object) => async () => [
    own.seriesTerms(await own.newAttestedLot(8_192n), change),
    floor,
    bondAssets,
  ];
  const ofSeries =
    (...rest: unknown[]) =>
    () =>
      seriesIds.map((seriesId) => [seriesId, ...rest]);
  const settleAll = async () => {
    for (const seriesId of seriesIds) await own.send("compute.settle", [seriesId, 31n]);
  };
  let settling: Promise<unknown> | undefined;
  const afterSettling = (candidates: () => unknown[][]) => async () => {
    await (settling ??= settleAll());
    return candidates();
  };

  const programme = { kind: 2, minEvidenceClass: 1, toleranceBps: 0, utcOffsetSec: 0, capAssetsPerMWh: 10_000n * USD };
  const opened = () => prepare("power.open", [{ ...programme, siteId: own.siteId }, "programme"]);
  const joined = async () => {
    const programmeId = await opened();
    await prepare("power.join", [programmeId]);
    return programmeId;
  };
  const announcing = async () => {
    const hours = { fromAt: nextAt, untilAt: nextAt + HOUR_SEC };
    return [{ programmeId: await joined(), ...hours, wantedWh: 10n ** 13n, assetsPerMWh: 10_000n * USD }, "event"];
  };
  const announced = async () => await prepare("power.announce", await announcing());
  const committing = async () => [await announced(), await own.newAttestedLot(2n ** 20n), 1_000];

  return [
    { name: "compute.issue", args: issuing({}) },
    { name: "compute.issue", args: issuing(forward) },
    { name: "compute.issueHosted", args: async () => [...(await issuing({})()), own.hosting] },
    { name: "compute.setBastion", args: async () => [await newSeries({}, true), own.bastion] },
    { name: "compute.setBuyers", args: async () => [await hosted(), [other], true] },
    { name: "compute.pause", args: async () => [await newSeries({}, true)] },
    {
      name: "compute.resume",
      async args() {
        await prepare("compute.pause", [await hosted()]);
        return [await hosted()];
      },
    },
    {
      name: "compute.markDevices",
      args: async () => {
        const seriesId = await newSeries();
        const { args } = (await contracts.compute!.queryFilter(contracts.compute!.filters.SeriesIssued(seriesId)))[0]!;
        return [seriesId, args.terms.firstDeviceIndex, 1, true];
      },
    },
    { name: "compute.setFloor", args: async () => [await newSeries(), floor] },
    { name: "compute.postBond", args: async () => [await plain(), USD] },
    { name: "compute.withdrawBond", args: async () => [await newSeries(), USD, me] },
    {
      name: "compute.announce",
      args: async () => [
        await newSeries(),
        START_AT + 2 * DAY_SEC + HOUR_SEC,
        START_AT + 2 * DAY_SEC + 2 * HOUR_SEC,
        0,
      ],
    },
    { name: "compute.reclaim", args: async () => [await newSeries(), nextAt + HOUR_SEC] },
    { name: "compute.reprice", args: async () => [await plain()] },
    {
      name: "compute.declareVoid",
      async args() {
        const lotId = await own.newAttestedLot();
        const seriesId = await prepare("compute.issue", [own.seriesTerms(lotId), floor, bondAssets]);
        await rightIn(seriesId);
        await prepare("registry.retireLot", [lotId]);
        return [seriesId];
      },
    },
    { name: "compute.buy", args: async () => [[purchaseOf(await newSeries())]] },
    {
      name: "compute.buy",
      args: async () => {
        const pricing = { startAssets: 10n ** 8n * USD, capAssets: MAX_U72, targetBps: 1, stepBps: 500 };
        return [[purchaseOf(await newSeries({ pricing }))]];
      },
    },
    { name: "compute.placeOrder", args: async () => orderIn(await plain()) },
    { name: "compute.closeOrder", args: async () => [await ordered()] },
    { name: "compute.fillOrder", args: async () => [await ordered()] },
    {
      name: "compute.bid",
      async args() {
        auctionIds.push(await newSeries(forward));
        return [auctionIds.at(-1), 1, 5n * USD];
      },
    },
    firstAccepted(own, "compute.clear", "nextHour", ofSeries()),
    { name: "compute.split", args: async () => [await newRight(), 1, nextAt + HOUR_SEC] },
    { name: "compute.list", args: async () => [await newRight(), 1, USD] },
    { name: "compute.delist", args: async () => [await listed()] },
    { name: "compute.buyListed", from: other, args: async () => [await listed(), 1, 5n * USD] },
    { name: "compute.buyListed", stage: "nextHour", from: other, args: listedWithPremium },
    { name: "compute.setApprovalForAll", args: () => [other, true] },
    { name: "compute.safeTransferFrom", args: async () => [me, other, await newRight(), 2, "0x"] },
    { name: "compute.safeBatchTransferFrom", args: async () => [me, other, [await newRight()], [2], "0x"] },
    { name: "compute.allocate", args: async () => [await newRight(), 1, "key"] },
    {
      name: "compute.extend",
      async args() {
        const seriesId = await newSeries();
        const allocationId = await prepare("compute.allocate", [await rightIn(seriesId), 1, "key"]);
        return [allocationId, await rightIn(seriesId, nextAt + 2 * HOUR_SEC), "key"];
      },
    },
    { name: "compute.waive", args: async () => [await allocated(nextAt + HOUR_SEC)] },
    firstAccepted(own, "compute.assign", "nextHour", () => idsUpTo(99n).map((allocationId) => [allocationId])),
    { name: "compute.stop", args: async () => [await allocated(), false] },
    firstAccepted(own, "compute.settle", "due", ofSeries(1)),
    firstAccepted(
      own,
      "compute.refundRight",
      "due",
      afterSettling(() => rightIds.map((rightId) => [me, rightId])),
    ),
    firstAccepted(
      own,
      "compute.refundAllocation",
      "due",
      afterSettling(() => idsUpTo(99n).map((one) => [one])),
    ),
    firstAccepted(
      own,
      "compute.settlePremium",
      "due",
      afterSettling(() => idsUpTo(9n).map((one) => [one])),
    ),

    { name: "power.open", args: () => [{ ...programme, siteId: own.siteId, kind: 0 }, "programme"] },
    { name: "power.join", args: async () => [await opened()] },
    { name: "power.quit", args: async () => [await joined()] },
    { name: "power.announce", args: announcing },
    { name: "power.commit", args: committing },
    { name: "power.uncommit", args: async () => [await prepare("power.commit", await committing())] },
    { name: "power.reclaim", args: async () => [await announced(), me] },
    firstAccepted(own, "power.settle", "due", async () =>
      idsUpTo(await contracts.power!.commitmentCount()).map((commitmentId) => [commitmentId]),
    ),
  ];
}
