import { expect } from "chai";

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
    const unit = { symbol: "", decimalCount: Number(await deal.coin.decimals()) };
    const dossier = { deal: parseDeal("deal", file).content, lotIds: lotIds.map(String), unit } as Dossier;
    const filed = (lot: bigint) => filedPriceText(context, dossier, deal.address, lot);
    const millions = () =>
      Promise.all(lotIds.map(async (lot) => Math.round(deal.whole(await deal.facility.drawnAssets(lot)) / 1e6)));
    return { ...deal, filed, millions };
  }

  it("refuses to sell h200-japan for 100,000,000 less at 140 yen, until that price is stated", async () => {
    const deal = await funded(JAPAN, await w.addLots(JAPAN), 140);
    expect(await deal.filed(deal.lotIds[0]!), "an amount that the facility would refuse").to.equal(undefined);
    const line = `sponsor draw --lot ${deal.lotIds[0]}`;
    const { text } = await w.run(w.operator, line);
    expect(text).to.match(/SELLS the lot for 1,(400,000,000|399,999,999).* Another (100,000,00|99,999,999)/);
    expect(await deal.millions()).to.deep.equal([0]);
    await w.done(w.operator, `${line} ${/--amount \d+(\.\d+)?/.exec(text)![0]}`);
    expect(await deal.millions()).to.deep.equal([1_400]);
    const end = `sponsor start-performing --facility ${deal.address}`;
    expect((await w.run(w.operator, end)).text).to.match(/fixes the price.*--accept-low-price/);
    await w.done(w.operator, `${end} --accept-low-price`);
  });

  it("pays each lot of a pool its limit, once, if the raise is their sum", async () => {
    const file = poolOf(150, 248, 8);
    const deal = await funded(file, await w.addLots(file), 150);
    for (const lotId of deal.lotIds.flatMap((one) => [one, one]))
      await w.done(w.operator, `sponsor draw --lot ${lotId}`);
    expect(await deal.millions()).to.deep.equal([1_453, 47]);
  });

  it("does not guess a pool's prices at 165 yen, and pays those that `sponsor show` prints", async () => {
    const file = poolOf(150, 128, 128);
    const deal = await funded(file, await w.addLots(file, [w.stranger, w.bob]), 165);
    const had = await deal.cashOf(w.bob);
    const draw = (lotId: bigint) => `sponsor draw --lot ${lotId} --pay operator`;
    expect((await w.run(w.operator, draw(deal.lotIds[0]!))).text).to.contain("Operator_UnknownPrice");
    const [first, last] = await Promise.all(
      deal.lotIds.map(async (id) => `${draw(id)} --amount ${await deal.filed(id)}`),
    );
    // The facility holds the first price, so that draw cannot pass it on.
    expect((await w.run(w.operator, first!)).text).to.contain("Operator_PriceHeld");
    expect((await w.done(w.operator, first!.replace("--pay operator", "--pay sponsor"))).text).not.to.contain("SELLS");
    expect((await w.done(w.operator, last!)).text)
      .to.match(/for earlier draws:? +750,000,000/)
      .and.not.contain("SELLS");
    expect(await deal.millions()).to.deep.equal([750, 750]);
    expect((await deal.cashOf(w.bob)) - had).to.equal(750_000_000);
  });

  it("stays a risk: a Safe's saved draw fails, and pays nothing, once the rate has lowered the limit", async () => {
    const safe = await w.newSafe();
    const deal = await funded(JAPAN, await w.addLots(JAPAN), 149, safe.address);
    const line = `sponsor draw --lot ${deal.lotIds[0]} --amount 1489999999 --pay operator`;
    const { calls, batch } = await w.save(safe.address, line);
    expect(batch).to.contain("SELLS the lot");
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
