import { readFileSync, readdirSync } from "node:fs";
import { expect } from "chai";
import { reviewOf } from "../../../server/model/deal/review.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { later } from "../../../server/model/dealTerms.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { accepted, shipped } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld, purchaseWith } from "./coreWorld.ts";

// No rule prevents these losses. The tests hold the figures that docs/rules/limits.md gives for them.

type World = Awaited<ReturnType<typeof keptWorld>>;

/** Sells all lots when their equal auctions have fallen to book value. Returns what each senior class then lacks. */
async function lacksAfterSales(w: World): Promise<number[]> {
  const { facility, valuation } = w;
  for (const lotId of w.lotIds) await accepted(facility.startAuction(lotId));
  const gapAssets = async () => (await facility.auctionPriceAssets(1)) - (await valuation.bookAssets(1));
  // Both fall in a straight line, so one day shows when they meet.
  const firstAssets = await gapAssets();
  await w.time.increase(DAY);
  const leftAssets = await gapAssets();
  await w.time.increase((leftAssets * BigInt(DAY)) / (firstAssets - leftAssets) + 1n);
  await w.keep();
  for (const lotId of w.lotIds) await facility.connect(w.carol).buy(lotId, await valuation.bookAssets(lotId));
  await w.until(await facility.nextPaymentAt());
  await facility.distribute();
  return await Promise.all(w.deal.classes.map(async (_, index) => w.whole(await facility.owedAssets(index))));
}

const millions = (tokens: number) => Math.round(tokens / 100_000) / 10;

describe("Stated risks of a facility", () => {
  it("pays the equity 283,379 of a forfeited deposit, while the senior class is owed 3.68 million", async () => {
    const w = await keptWorld(purchaseWith({ deposit: "897,024" }));
    await w.punctual(0, 15);
    await w.invoice(15);
    await w.pass(30, 15);
    expect((await w.leases.lease(1)).status.isInDefault).to.equal(true);
    const before = await w.paidTo(1);
    await w.pass(20, 10);
    expect((await w.paidTo(1)) - before).to.equal(283_379);
    expect(w.whole(await w.facility.owedAssets(0))).to.be.closeTo(3_680_000, 5_000);
  });

  it("costs the equity of a purchase 3,155,416 if the GPUs are 94.9 % available, without any default", async () => {
    const sla = [
      { availabilityBps: 9_900, creditBps: 1_000 },
      { availabilityBps: 9_500, creditBps: 2_500 },
    ];
    const lifeAt = async (availableBps: bigint) => {
      const w = await keptWorld(purchaseWith({ sla }));
      for (let month = 0; month <= 36; month++) {
        const endAt = later(w.startAt, month);
        const availableGpuSec = (256n * BigInt(endAt - w.startAt) * availableBps) / 10_000n;
        await w.meters.record(1, endAt / 3600 - 1, { ...emptyMeter(256n), availableGpuSec });
        if (month === 0) continue;
        await w.until(endAt + 5 * DAY);
        await w.leases.settle(1, month - 1);
        await w.pay(month - 1);
        await w.facility.distribute();
      }
      await w.time.increase(100 * DAY);
      await w.keep();
      expect([await w.state(), await w.facility.owedAssets(0)]).to.deep.equal(["Performing", 0n]);
      return { equity: await w.paidTo(1), operator: await w.earned() };
    };
    const [sound, staged] = [await lifeAt(10_000n), await lifeAt(9_490n)];
    expect([sound.equity - staged.equity, sound.operator - staged.operator]).to.deep.equal([3_155_416, 881_192]);
  });

  it("names the shipped deal whose service credits can cost most", () => {
    const costs = readdirSync("simulate/deals").flatMap((file) => {
      const name = file.replace(".json", "");
      const json: unknown = JSON.parse(readFileSync(`simulate/deals/${file}`, "utf8"));
      if (parseDeal(name, json).content.leases.every(({ sla }) => sla.length === 0)) return [];
      return [[name, /cost the investors ([\d,]+),/.exec(reviewOf(json).notes.join())?.[1]]];
    });
    expect(Object.fromEntries(costs)).to.deep.equal({ "crusoe-2023": "97,356,286", ddtl: "6,611,797,500" });
  });

  it("leaves a sequential pool's notes 67.5 million short, because its idle lot is sold only after month 48", async () => {
    const w = await keptWorld(shipped("equipment-abs"));
    const book = async () => millions(w.whole(await w.valuation.bookAssets(1)));
    for (const [index, { rent, months }] of w.deal.leases.entries())
      await w.leases.connect(w.lessee).prepay(index + 1, BigInt(Number(rent) * (index === 0 ? 6 : months)) * w.unit);
    for (let month = 0; month < 48; month++) {
      await w.invoice(month);
      const isRun = await accepted(w.facility.distribute());
      await w.time.increase(12 * DAY);
      if (month === 6) expect(await book()).to.equal(123);
      if (month === 7) await w.leases.declareDefault(1, 6);
      // Defaults are tried once a year, and each month after the other leases have ended.
      if (isRun && month % 12 !== 0 && month < 42) continue;
      await w.keep();
      expect(await accepted(w.facility.startAuction.staticCall(1)), `month ${month + 1}`).to.equal(month === 47);
    }
    expect(await book()).to.equal(27.7);
    expect((await lacksAfterSales(w)).map(millions)).to.deep.equal([0, 0, 22, 28.5, 17]);
  });

  it("lets gifts of 900,000 put off the enforcement of a balloon, until the lot no longer repays it", async () => {
    const lifeWith = async (giftCount: number) => {
      const w = await keptWorld({ ...PURCHASE, classes: [{ ...PURCHASE.classes[0], balloon: "4m" }] });
      for (let month = 1; month < 6 + giftCount; month++) {
        await w.until(later(w.startAt, month) + 4 * DAY);
        await w.turn();
        if (month < 6) continue;
        await w.until(later(w.startAt, month) + 20 * DAY);
        await w.keep();
        await w.asset.connect(w.operator).transfer(w.facility, 112_500n * w.unit);
        await w.facility.sync();
      }
      await w.until(later(w.startAt, 6 + giftCount) + 4 * DAY);
      await w.turn();
      for (let day = 0; day < 60 && (await w.state()) !== "Enforcement"; day++) {
        await w.time.increase(DAY);
        await w.keep();
      }
      const day = Math.floor(((await w.time.latest()) - w.startAt) / DAY);
      return { day, lack: Math.round((await lacksAfterSales(w))[0]! / 1_000) * 1_000 };
    };
    expect([await lifeWith(0), await lifeWith(8)]).to.deep.equal([
      { day: 209, lack: 0 },
      { day: 454, lack: 453_000 },
    ]);
  });

  for (const [name, auction, prices] of [
    ["the template's floor", PURCHASE.auction, [4_500_000, 2_250_000]],
    ["the default floor", {}, [900_000, 90_000]],
  ] as const)
    it(`sells a lot of 10 million to a lone bidder for ${prices[1]} after two auctions with ${name}`, async () => {
      const w = await keptWorld({ ...PURCHASE, auction });
      await w.untilEnforced(60);
      for (const price of prices) {
        await accepted(w.facility.startAuction(1));
        await w.time.increase(30 * DAY);
        await w.keep();
        expect(w.whole(await w.facility.auctionPriceAssets(1))).to.equal(price);
      }
      await w.facility.connect(w.carol).buy(1, BigInt(prices[1]) * w.unit);
      expect((await w.registry.lot(1)).operator).to.equal(w.carol.address);
    });
});
