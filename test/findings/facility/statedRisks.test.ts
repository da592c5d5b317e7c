import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { later } from "../../../server/model/dealTerms.ts";
import { accepted, shipped } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld, purchaseWith } from "./coreWorld.ts";

// No rule prevents these losses. The tests hold the figures that docs/rules/limits.md gives for them.

type World = Awaited<ReturnType<typeof keptWorld>>;

/** Sells all lots at the end of their first auctions, for their book values at its start. Returns what each senior class then lacks. */
async function lacksAfterSales(w: World): Promise<number[]> {
  const { facility } = w;
  for (const lotId of w.lotIds) await accepted(facility.startAuction(lotId));
  await w.time.increase(30 * DAY);
  await w.keep();
  for (const lotId of w.lotIds) await facility.connect(w.carol).buy(lotId, MaxUint256);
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

  it("leaves a sequential pool's notes 66 million short without an agent, because its idle lot is sold only after month 48", async () => {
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
    expect((await lacksAfterSales(w)).map(millions)).to.deep.equal([0, 0, 20.5, 28.5, 17]);
  });

  it("lets gifts of 900,000 put off the enforcement of a balloon without an agent, until the lot no longer repays it", async () => {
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
      { day: 454, lack: 331_000 },
    ]);
  });
});
