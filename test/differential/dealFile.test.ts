import { expect } from "chai";
import { auctionPrice, startAuction } from "../../server/model/enforcement.ts";
import { cloneFacility } from "../../server/model/facility.ts";
import { calmCourse } from "../../server/model/risk/course.ts";
import { runPath } from "../../server/model/risk/path.ts";
import { startOf } from "../../server/model/risk/start.ts";
import { bookOf } from "../../server/model/risk/value.ts";
import { accepted, dealWorld, TEMPLATE } from "../contracts/dealFileWorld.ts";
import { DAY } from "../contracts/facilityWorld.ts";

// The random histories have no real leases and no valuation. Here the model meets both, in a purchase with senior fees
// whose lessee pays one rent and then stops.

const [LOT] = TEMPLATE.lots;
/** Rent and fees leave the lot worth less than its cost, so that no cap hides them. */
const FILE = {
  ...TEMPLATE,
  lots: [{ ...LOT, lease: { ...LOT!.lease, rentPerGpuHour: "2.00", dueDays: 1, cureDays: 40 } }],
  fees: [{ name: "site", fixed: "60,000", collectionsBps: "20%" }],
};

function expectNear(modelled: number | bigint | undefined, onChain: bigint, part: number): void {
  expect(Math.abs(Number(modelled) / Number(onChain) - 1) < part, `${modelled}, not ${onChain}`).to.equal(true);
}

describe("Differential: a deal file", () => {
  it("has the credit report's exit values, and the model's auction once the seniors are repaid", async () => {
    const world = await dealWorld(FILE);
    const { deal, facility, valuation, leases, time } = world;
    await valuation.rate(world.lessee, { asOfAt: await time.latest(), maxAgeSec: 400 * DAY, lesseeBucket: 0 });
    const start = startOf(deal);
    const values: number[] = [];
    runPath(start, { ...calmCourse(start), stopMonths: [1] }, (_facility, _date, _nowAt, value) => values.push(value));
    const expectValue = async (index: number) => {
      // The report's lots are a day older than this world's.
      await world.until(Number(await facility.paymentAt(index)) + DAY);
      await world.keep();
      await world.appraise();
      const { exitAssets } = await valuation.facilityValue(facility);
      expectNear(values[index], exitAssets, 0.0005);
    };
    await world.invoice(0);
    await world.pay(0);
    await expectValue(0);

    // The third date finds the second rent overdue.
    await world.invoice(1);
    await world.invoice(2);
    await expectValue(2);

    const modelled = cloneFacility(start.facility);
    const now = async () => {
      const at = await time.latest();
      const bookValues = new Map([["0", BigInt(Math.round(bookOf(deal, deal.lots[0]!, at - DAY)))]]);
      return [modelled, BigInt(at), "0", { bookValues }] as const;
    };
    await time.increase(30 * DAY);
    await leases.declareDefault(1, 1);
    for (const month of [3, 4]) await world.invoice(month);
    expect([await accepted(facility.startAuction(1)), startAuction(...(await now()))]).to.eql([false, false]);

    // A gift repays the senior class as soon as the deal amortises early.
    await world.asset.mint(facility, 2n * (await facility.outstandingAssets(0)));
    await facility.sync();
    while ((await facility.owedAssets(0)) > 0n) {
      await world.until(Number(await facility.nextPaymentAt()) + 16 * DAY);
      await facility.distribute();
    }
    modelled.classes[0]!.outstandingAssets = 0n;
    await facility.startAuction(1);
    expect(startAuction(...(await now()))).to.equal(true);
    for (const days of [1, 10, 60]) {
      await time.increase(days * DAY);
      const price = await facility.auctionPriceAssets(1);
      expectNear(auctionPrice(...(await now())), price, 1e-6);
    }
  });
});
