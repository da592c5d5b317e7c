import { expect } from "chai";
import { id } from "ethers";
import { owedOf } from "../../../server/model/compute/claims.ts";
import { auditIncome } from "../../../server/model/income/audit.ts";
import type { IncomeEvent } from "../../../server/model/income/facts.ts";
import type { FiledEpoch } from "../../../server/audit/auditHistory.ts";
import { hoursOf, openBook, premiumsOf, type Allocation } from "../../../server/protocol/compute/book.ts";
import { rightOf } from "../../../server/protocol/compute/rights.ts";
import { plainEvent } from "../../../server/protocol/plainEvent.ts";
import { randomOf } from "../../../world/random.ts";
import { USD } from "../facilityWorld.ts";
import { MODEL } from "../reports.ts";
import { hour, LOT_ID, reportedStage, type ReportedStage } from "./reportedStage.ts";
import { BOND, floorOf, SERVICE } from "./stage.ts";

// Two buyers rent, extend, stop and prove at random for two days, while hosts fail. One has its host from a resale, and a
// second series shares the meter. The invariants of the market hold
// after every hour, and the audit recomputes every stop, day and refund from the events.

const SEED_COUNT = process.env["SUITE_DEEP"] === "true" ? 20 : 3;
const INDEX_WAD = 27n * 10n ** 17n;

/** Reads the events that are new, and keeps the market's book by them. */
function followerOf({ ethers, registry, leases, market }: ReportedStage) {
  const names = new Map([
    [registry.target, "registry"],
    [leases.target, "leases"],
    [market.target, "compute"],
  ] as const);
  const [book, events] = [openBook(), [] as IncomeEvent[]];
  let fromBlock = 0;
  const follow = async () => {
    const toBlock = await ethers.provider.getBlockNumber();
    if (toBlock < fromBlock) return;
    for (const log of await ethers.provider.getLogs({ address: [...names.keys()], fromBlock, toBlock })) {
      const event = plainEvent({}, names.get(log.address)!, log)!;
      const blockAt = BigInt((await log.getBlock()).timestamp);
      events.push({ ...event, blockAt, txHash: log.transactionHash });
      if (event.contract === "compute") book.add(event);
    }
    fromBlock = toBlock + 1;
  };
  return { book, events, follow };
}

describe("ComputeMarket: random histories", () => {
  for (let seed = 1; seed <= SEED_COUNT; seed++)
    it(`keep the invariants and agree with the audit, seed ${seed}`, async () => {
      const s = await reportedStage();
      const { market, seriesId } = s;
      const random = randomOf(seed);
      const below = (count: number) => Math.floor(random() * count);
      const { book, events, follow } = followerOf(s);
      const buyerOf = ({ user }: Allocation) => (user === s.alice.address ? s.alice : s.bob);
      const indexOf = (at: bigint) => (Number(at) - hour(0)) / 3600;
      /** A move that the market may refuse, by one of its own errors. */
      const attempt = async (move: () => Promise<unknown>) => {
        await move().catch((error: unknown) => expect(String(error)).to.contain("Compute_"));
        await follow();
      };
      const fix = async (dayAt: number, rateWad: bigint) => {
        await s.index.setRate(id(MODEL), dayAt, rateWad);
        const fixed = { contract: "computeIndex", name: "Fixed", args: { modelId: id(MODEL), dayAt, rateWad } };
        events.push({ ...fixed, blockAt: events.at(-1)!.blockAt, txHash: "" } as unknown as IncomeEvent);
      };
      const service = { ...SERVICE, flexibilityBps: seed % 3 === 0 ? 1_000 : 0 };
      const other = { ...s.terms, firstDeviceIndex: 0, gpuCount: 8, service, forward: { gpuCount: 0, closesAt: 0 } };
      await market.connect(s.operator).issue(other, floorOf(USD), 0);
      const otherId = await market.seriesIdOf(other);
      const hours = { fromAt: hour(below(12)), untilAt: hour(30 + below(12)) };
      await market.connect(s.bob).buy([{ seriesId: otherId, ...hours, gpuCount: 7, maxPriceAssets: 5n * USD }]);
      await follow();
      const series = book.series.get(rightOf(seriesId).seriesKey)!;
      const all = new Map<bigint, Allocation>();

      const expectBalanced = async () => {
        const { supply, funds, lockedAssets } = await market.statusOf(seriesId);
        const { issuedUnits, freeUnits, heldUnits, usedUnits, retiredUnits, lapsedUnits } = supply;
        expect(freeUnits + heldUnits + usedUnits + retiredUnits + lapsedUnits).to.equal(issuedUnits);
        const sums = [
          ...funds,
          ...(await market.statusOf(otherId)).funds,
          ...premiumsOf(series).map((one) => one.heldAssets),
        ];
        const heldAssets = sums.reduce((sum, assets) => sum + assets);
        expect(await s.asset.balanceOf(market)).to.equal(heldAssets + (await market.burnedAssets(LOT_ID)));
        expect(funds.bondAssets).to.be.at.least(lockedAssets);
      };
      const rent = async (from: number) => {
        const buyer = below(2) === 0 ? s.alice : s.bob;
        const rightId = await s.buy(buyer, from, from + 1 + below(14), 8);
        if (below(6) !== 0) await market.connect(buyer).allocate(rightId, 8, "");
      };
      const extend = async (one: Allocation) => {
        const from = indexOf(one.untilAt);
        const rightId = await s.buy(buyerOf(one), from, from + 1 + below(6), 8);
        await market.connect(buyerOf(one)).extend(one.allocationId, rightId, "");
      };
      /** Chance alone may never extend, so after the first day every rental tries until one succeeds. */
      const lacksExtension = (now: number) => now >= 24 && !events.some(({ name }) => name === "Extended");
      const stop = async (one: Allocation) => {
        if (below(4) === 0) await market.connect(s.operator).waive(one.allocationId);
        const own = market.connect(buyerOf(one));
        const costs = [await own.stop.staticCall(one.allocationId, false), await market.stopOf(one.allocationId)];
        const complained = await own.stop.staticCall(one.allocationId, true);
        for (const cost of costs) expect([...cost]).to.deep.equal([...complained]);
        await own.stop(one.allocationId, below(2) === 0);
      };

      await fix(hour(-24), [0n, INDEX_WAD, INDEX_WAD / 2n][seed % 3]!);
      await market.connect(s.bob).list(seriesId, 8, 3n * USD);
      await market.connect(s.alice).buyListed(1, 8, 3n * USD);
      await market.connect(s.alice).allocate(seriesId, 8, "");
      const reclaimedIndex = 30 + below(10);
      for (let now = -1; now < 48; now++) {
        await attempt(() => rent(now + 1 + below(3)));
        for (const one of [...series.allocations.values()].filter(({ untilAt }) => untilAt > hour(now))) {
          if (one.deviceIndexes === undefined) await attempt(() => market.assign(one.allocationId));
          // The auction's host is kept longer, so that it meets outages.
          const move = below(one.allocationId === 1n ? 60 : 12);
          if (move === 0) await attempt(() => stop(one));
          else if (move < 3 || lacksExtension(now)) await attempt(() => extend(one));
        }
        if (now === reclaimedIndex) await attempt(() => market.connect(s.operator).reclaim(seriesId, hour(now + 3)));
        for (const event of events.filter((each) => each.name === "Allocated")) {
          const { allocationId } = event.args;
          const one = series.allocations.get(allocationId) ?? series.stopped.get(allocationId);
          if (one !== undefined) all.set(allocationId, one);
        }

        const isFaulty = below(2) === 0;
        const hostSecs = [0, 1, 2, 3].map(() =>
          isFaulty ? [3600, below(3600), undefined, undefined][below(4)] : 3600,
        );
        const isSkipped = below(16) === 0;
        await (isSkipped ? s.skip() : s.report((deviceIndex) => hostSecs[Math.floor(deviceIndex / 8)]));
        for (const one of isSkipped || !isFaulty ? [] : all.values())
          if (one.fromAt <= hour(now) && hour(now) < one.untilAt && below(3) !== 0)
            await attempt(() => market.connect(buyerOf(one)).prove(one.allocationId, ...s.proof(now)));
        await expectBalanced();
      }

      for (const dayAt of [hour(0), hour(24)]) await fix(dayAt, INDEX_WAD);
      await s.settle(2);
      await market.settle(otherId, 2);
      await market.settlePremium(1);
      await follow();
      for (const { holder, rightId, gpuCount, allocationId, refundAssets, isOver } of owedOf(series)) {
        expect(isOver).to.equal(true);
        const before = await s.asset.balanceOf(holder);
        await (allocationId === undefined
          ? market.refundRight(holder, rightId)
          : market.refundAllocation(allocationId));
        const paidAssets = (await s.asset.balanceOf(holder)) - before;
        // The last refund takes what the roundings left.
        expect(paidAssets - refundAssets).to.be.within(0, 200);
        const { hourCount, priceAssets } = hoursOf(series, rightId);
        const { refundAssets: stopAssets = 0n, feeAssets = 0n } = all.get(allocationId ?? 0n)?.stop ?? {};
        if (rightOf(rightId).priceAssets !== 0n)
          expect(refundAssets + stopAssets + feeAssets, "no spot right returns more than its price").to.be.at.most(
            gpuCount * hourCount * priceAssets,
          );
      }
      await follow();
      await expectBalanced();
      const { funds, lockedAssets } = await market.statusOf(seriesId);
      expect([funds.escrowAssets, funds.refundAssets, lockedAssets, owedOf(series).length]).to.deep.equal([
        0n,
        0n,
        0n,
        0,
      ]);
      expect(funds.bondAssets).to.be.within(BOND - 500n * USD, BOND);

      const taken = new Set<string>();
      for (const { deviceIndexes = [], devicesFromAt = 0n, untilAt, stop: stopped } of all.values())
        for (const deviceIndex of deviceIndexes)
          for (let at = devicesFromAt; at < (stopped?.fromAt ?? untilAt) && at < series.endAt; at += 3600n) {
            expect(taken.has(`${deviceIndex} ${at}`), "a device has one allocation in an hour").to.equal(false);
            taken.add(`${deviceIndex} ${at}`);
          }

      const differences: unknown[] = [];
      auditIncome({
        events,
        filed: s.now.filed.map(({ epoch, filing, report }) => ({ ...filing, epoch, report }) as unknown as FiledEpoch),
        money: { asset: await s.asset.getAddress(), computeIndex: await s.index.getAddress(), oneAssets: USD },
        facilities: [],
        onDifference: (difference) => void differences.push(difference),
      });
      expect(differences).to.deep.equal([]);
      const names = new Set(events.map(({ name }) => name));
      expect([...names]).to.include.members(["Stopped", "Extended", "HourProven", "HoursMissed", "RestRefunded"]);
    });
});
