import { expect } from "chai";

import { amountOf, parseDeal } from "../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf } from "../../../server/model/dealTerms.ts";
import { openFacility } from "../../../server/model/facility.ts";
import { startNow } from "../../../server/model/lotsAhead.ts";
import { forecastOf } from "../../../server/model/rentStops.ts";
import { bookOf } from "../../../server/model/risk/value.ts";
import { DAY_SEC } from "../../../server/protocol/units.ts";

describe("the scenarios of a loan that is raising", () => {
  const deal = parseDeal("the loan", {
    name: "loan",
    ownership: "loan",
    start: "2026-01-09",
    termMonths: 36,
    lots: [{ model: "H100", gpus: 8, country: "US", cost: "240k", lease: { rent: "12k", tripleNet: true } }],
    classes: [{ principal: "154300", coupon: "10%" }],
    reserveMonths: 3,
  }).content;
  const deadlineAt = BigInt(calendarOf(deal).fundedAt);
  const nowAt = deadlineAt - 8n * DAY_SEC;
  const lot = {
    lotId: "1",
    lessee: "lessee",
    letting: undefined,
    rents: [],
    leasedUntilAt: deadlineAt + 1000n * DAY_SEC,
    optionAssets: 0n,
    bookAt: (timeAt: bigint) => bookOf(deal, deal.lots[0]!, Math.max(Number(timeAt), Number(deadlineAt))),
  };
  const drawnAt = (startAt: bigint) => {
    const facility = openFacility(
      facilityTermsOf(
        deal,
        deal.fees.map(() => "payee"),
      ),
    );
    startNow(facility, new Map([[lot.lotId, amountOf(deal, deal.lots[0]!.cost)]]), startAt);
    return { facility, startAt };
  };
  const forecastAt = (startAt: bigint, late?: ReturnType<typeof drawnAt>) =>
    forecastOf(drawnAt(startAt).facility, [lot], startAt, 0n, true, late);
  const lossOf = ({ defaultLossAssets }: ReturnType<typeof forecastAt>) => BigInt(defaultLossAssets[0]!);

  it("count a start at the deadline if the reserve then puts off the sale", () => {
    const [drawn, offered] = [forecastAt(deadlineAt), forecastAt(nowAt, drawnAt(deadlineAt))];
    expect(lossOf(forecastAt(nowAt))).to.be.below(lossOf(drawn));
    expect(offered.stops).to.deep.equal(drawn.stops);
    expect(lossOf(offered)).to.equal(lossOf(drawn));
    expect(BigInt(offered.forcedSale.soldAt) - nowAt).to.equal(BigInt(drawn.forcedSale.soldAt) - deadlineAt);
  });

  it("keep a start today if a later one only saves interest", () => {
    expect(forecastAt(nowAt, drawnAt(nowAt + DAY_SEC))).to.deep.equal(forecastAt(nowAt));
  });
});
