import { expect } from "chai";

import { drawOnLot } from "../../../server/actions/operator/financing.ts";
import { verdictOf } from "../../../server/actions/risks.ts";
import type { Dossier } from "../../../server/actions/sponsor/dossier.ts";
import { filedPriceText } from "../../../server/actions/sponsor/filedPrice.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { accepted, shipped } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { IN_YEN, TEMPLATE, lotOf, withWorld, type CommandWorld } from "./commandWorld.ts";

// In a purchase `sponsor draw` takes a lot's limit by default. The limit is the registered cost, which is in dollars and
// at today's rate. The price that the deal file names is neither.

const JAPAN = shipped("h200-japan");
const poolOf = (perDollar: number, ...gpuCounts: number[]) => ({
  ...TEMPLATE,
  ...(perDollar > 1 && IN_YEN),
  lots: gpuCounts.map((gpus, i) => ({ ...lotOf(gpus, perDollar), name: `Site ${i + 1}` })),
  classes: [{ ...TEMPLATE.classes[0]!, principal: String(6_500_000 * perDollar) }],
});

describe("The default draw of a purchase", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  withWorld((world) => Promise.resolve((w = world)));

  /** The facility in Funding, with lots that report. */
  async function funded(file: object, lotIds: bigint[], perDollar: number, sponsor?: string) {
    const deal = await w.raise(file, lotIds, sponsor);
    await deal.fund();
    await deal.report();
    await w.setYen(perDollar);
    const context = await w.exitOf(w.operator);
    const verdict = async (lot: bigint) => verdictOf(await drawOnLot.plan(context, { lot }));
    const unit = { symbol: "", decimalCount: Number(await deal.coin.decimals()) };
    const dossier = { deal: parseDeal("deal", file).content, lotIds: lotIds.map(String), unit } as Dossier;
    const filed = (lot: bigint) => filedPriceText(context, dossier, deal.address, lot);
    const millions = () =>
      Promise.all(lotIds.map(async (lot) => Math.round(deal.whole(await deal.facility.drawnAssets(lot)) / 1e6)));
    return { ...deal, verdict, filed, millions };
  }

  it("warns, and has the portal's user tick, before it sells h200-japan for 100,000,000 less at 140 yen", async () => {
    const deal = await funded(JAPAN, await w.addLots(JAPAN), 140);
    const { asks, statements } = await deal.verdict(deal.lotIds[0]!);
    expect([asks, statements[0]?.en]).to.deep.equal([false, "I accept this lower price for the hardware"]);
    expect(await deal.filed(deal.lotIds[0]!), "an amount that the facility would refuse").to.equal(undefined);
    const { text } = await w.done(w.operator, `sponsor draw --lot ${deal.lotIds[0]}`);
    expect(text).to.match(/SELLS the lot for 1,(400,000,000|399,999,999).* Another (100,000,00|99,999,999)/);
    expect(await deal.millions()).to.deep.equal([1_400]);
  });

  async function expectAllDrawn(deal: Awaited<ReturnType<typeof funded>>) {
    for (const lotId of deal.lotIds) {
      expect((await deal.verdict(lotId)).asks).to.equal(false);
      await w.done(w.operator, `sponsor draw --lot ${lotId}`);
      const drawnAssets = await deal.facility.drawnAssets(lotId);
      await w.done(w.operator, `sponsor draw --lot ${lotId}`);
      expect(await deal.facility.drawnAssets(lotId), "after a second run").to.equal(drawnAssets);
    }
    expect(await deal.facility.missingLotCount()).to.equal(0n);
  }

  it("leaves money for the second lot of a pool of 248 and 8 GPUs, at 155 yen a dollar", async () => {
    const file = poolOf(150, 248, 8);
    await expectAllDrawn(await funded(file, await w.addLots(file), 155));
  });

  it("does so in dollars, if the pool sells for 95 % of its registered cost", async () => {
    const registered = poolOf(1, 248, 8);
    const lots = registered.lots.map((lot) => ({ ...lot, cost: (Number(lot.cost) * 0.95).toFixed(2) }));
    await expectAllDrawn(await funded({ ...registered, lots }, await w.addLots(registered), 150));
  });

  it("leaves money for the third lot, if only the second would take all", async () => {
    const file = poolOf(150, 120, 128, 8);
    await expectAllDrawn(await funded(file, await w.addLots(file), 165));
  });

  it("stays a risk: at 165 yen a dollar, equal lots get 825 and 675 million, each with a note", async () => {
    const file = poolOf(150, 128, 128);
    const deal = await funded(file, await w.addLots(file, [w.stranger, w.bob]), 165);
    for (const lotId of deal.lotIds) {
      expect((await deal.verdict(lotId)).asks).to.equal(false);
      expect((await w.done(w.operator, `sponsor draw --lot ${lotId}`)).text).to.contain("the amount was not checked");
    }
    expect(await deal.millions()).to.deep.equal([825, 675]);
  });

  it("pays them alike with the amounts that `sponsor show` prints", async () => {
    const file = poolOf(150, 128, 128);
    const deal = await funded(file, await w.addLots(file, [w.stranger, w.bob]), 165);
    for (const lotId of deal.lotIds) {
      const { text } = await w.done(w.operator, `sponsor draw --lot ${lotId} --amount ${await deal.filed(lotId)}`);
      expect(text).not.to.match(/SELLS|not checked/);
    }
    expect(await deal.millions()).to.deep.equal([750, 750]);
  });

  it("stays a risk: a Safe's saved draw fails, and pays nothing, once the rate has lowered the limit", async () => {
    const safe = await w.newSafe();
    const deal = await funded(JAPAN, await w.addLots(JAPAN), 149, safe.address);
    const { calls, batch } = await w.save(safe.address, `sponsor draw --lot ${deal.lotIds[0]} --pay-operator`);
    expect(batch).to.contain("at today's rate");
    await w.time.increase(3 * DAY);
    await w.setYen(148.9);
    const [had, hadOperator] = [await deal.cashOf(safe.address), await deal.cashOf(w.operator)];
    expect(await accepted(safe.execute(calls))).to.equal(false);
    await w.setYen(149);
    expect(await accepted(safe.execute(calls))).to.equal(true);
    expect(await deal.cashOf(safe.address)).to.equal(had);
    expect((await deal.cashOf(w.operator)) - hadOperator).to.be.closeTo(1_490_000_000, 1);
  });
});

describe("The default draw of a pool whose prices are not in proportion to its costs", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  withWorld((world) => Promise.resolve((w = world)));

  it("pays 5,000,000 and 4,000,000, as the deal file says", async () => {
    const registered = { ...TEMPLATE, lots: [1, 2].map((site) => ({ ...lotOf(128), name: `Site ${site}` })) };
    const lots = [registered.lots[0]!, { ...registered.lots[1]!, cost: "4000000.00" }];
    const classes = [{ ...TEMPLATE.classes[0]!, principal: "5500000" }];
    const deal = await w.raise({ ...registered, lots, classes }, await w.addLots(registered, [w.stranger, w.bob]));
    await deal.fund();
    await deal.report();
    let said = "";
    for (const lotId of deal.lotIds) said += (await w.done(w.operator, `sponsor draw --lot ${lotId}`)).text;
    const prices = await Promise.all(deal.lotIds.map(async (lot) => deal.whole(await deal.facility.drawnAssets(lot))));
    expect({ prices, isWarned: said.includes("SELLS") }).to.deep.equal({ prices: [5e6, 4e6], isWarned: false });
  });
});
