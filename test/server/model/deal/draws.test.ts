import { expect } from "chai";

import { parseDrawnDeal, readDrawnDeal, splitDelivery } from "../../../../server/model/deal/draws.ts";
import { reviewDraws } from "../../../../server/model/deal/drawsReview.ts";
import { reviewOf } from "../../../../server/model/deal/review.ts";
import { dealIn } from "../../../../server/model/deal/application.ts";
import { faultText } from "../../../../server/model/dealFigures.ts";
import { parseDeal } from "../../../../server/model/dealFile.ts";
import { changed, COMMON_END, OWN_TERMS } from "../../../drawnDeals.ts";

function divide(changes: Record<string, unknown>, file: object = OWN_TERMS) {
  const drawn = parseDrawnDeal("deal", changed(file, changes));
  return drawn.draws.deliveries.map((_, index) => parseDeal("draw", splitDelivery(drawn, index)));
}

const dealsOf = (...args: Parameters<typeof divide>) => divide(...args).map(({ content }) => content);
const principals = (...amounts: string[]) =>
  Object.fromEntries(amounts.map((amount, index) => [`draws/deliveries/${index}/principal`, amount]));

describe("The division of a deal with draws", () => {
  it("shares balloons, fixed fees, the reserve and a vendor's investment as the debt is shared", () => {
    const [first] = dealsOf({
      ...principals("9.75m", "6.5m", "3.25m"),
      "classes/0/balloon": "3m",
      fees: [{ name: "Agent", fixed: "9k" }],
      reserveMonths: undefined,
      reserve: { target: "600k" },
      vendorTies: ["investment", "stake"].map((kind) => ({ vendor: "Maker", kind, amount: "12m" })),
    });
    const { classes, fees, reserve, vendorTies } = first!;
    const amounts = [classes[0]!.target, classes[0]!.balloon, fees[0]!.fixed, reserve.target];
    expect(amounts.map(Number)).to.deep.equal([9_750_000, 1_500_000, 4_500, 300_000]);
    expect(vendorTies!.map(({ amount }) => Number(amount))).to.deep.equal([6e6, 12e6]);
  });

  it("shares the reserve's first amount and its floor, and a fee's cap", () => {
    const deals = dealsOf({
      ...principals("9.75m", "6.5m", "3.25m"),
      fees: [{ name: "Agent", fixed: "9k", cap: "12k" }],
      reserveMonths: undefined,
      reserve: { target: "600k", initial: "300k", debt: "3%", floor: "60k" },
    });
    expect(deals.map(({ reserve, fees }) => [reserve.initial, reserve.floor, fees[0]!.cap].map(Number))).to.deep.equal([
      [150_000, 30_000, 6_000],
      [100_000, 20_000, 4_000],
      [50_000, 10_000, 2_000],
    ]);
  });

  it("shares the balloon and the level payment of a schedule", () => {
    const schedule = [...Array<number>(35).fill(1), 10];
    const senior = { principal: "19.5m", coupon: "9.5%", schedule, scheduleBalloon: "3m", levelPayment: "600k" };
    const { scheduleBalloon, levelPayment } = dealsOf({ classes: [senior] })[0]!.classes[0]!;
    expect([scheduleBalloon, levelPayment].map(Number)).to.deep.equal([1_000_000, 200_000]);
  });

  it("loses nothing of a tranche or of a draw by rounding", () => {
    const classes = ["10,000,001", "5,000,000.50", "1,000,003"].map((principal) => ({ principal, coupon: "9%" }));
    const parts = dealsOf({ classes, ...principals("7,000,001", "5,000,003.25", "4,000,000.25") }).map((deal) =>
      deal.classes.map(({ target }) => Number(target)),
    );
    const total = (amounts: number[]) => amounts.reduce((one, other) => one + other);
    expect(parts.map(total)).to.deep.equal([7_000_001, 5_000_003.25, 4_000_000.25]);
    expect([0, 1, 2].map((at) => total(parts.map((own) => own[at]!)))).to.deep.equal([
      10_000_001, 5_000_000.5, 1_000_003,
    ]);
  });

  it("shortens a common term by each month that has begun, but no lease that writes its months", () => {
    const deals = dealsOf({ "draws/deliveries/1/on": "2027-03-02", "lots/2/lease/months": 42 }, COMMON_END);
    expect(deals.map(({ classes }) => classes[0]!.months)).to.deep.equal([42, 41, 32]);
    expect(deals.map(({ leases }) => leases[0]!.months)).to.deep.equal([42, 41, 42]);
  });

  it("shortens a tranche's own term and the anticipated repayment too", () => {
    for (const key of ["termMonths", "months"]) {
      const last = dealsOf({ [`classes/0/${key}`]: 40, anticipatedRepaymentMonth: 30 }, COMMON_END)[2]!;
      expect([last.classes[0]!.months, last.anticipatedRepaymentMonth], key).to.deep.equal([30, 20]);
    }
  });

  it("makes a late delivery's lots older by the delay", () => {
    const drawn = parseDrawnDeal("deal", changed(OWN_TERMS, { "lots/1/ageMonths": 5 }));
    const { startOn, lots } = parseDeal("draw", splitDelivery(drawn, 1, 2)).content;
    expect([startOn, lots[0]!.ageMonths]).to.deep.equal(["2027-08-01", 7]);
  });

  it("keeps the names and the power that a lot has only among the other lots", () => {
    const { lots, leases } = dealsOf({ "lots/0/tdpW": 650, "lots/2/lease": { lot: 2, rent: "450k" } })[2]!;
    expect([lots[0]!.name, lots[0]!.tdpW, leases[0]!.lessee]).to.deep.equal(["Lot 3", 650, "Lessee 3"]);
  });

  it("keeps a decimal comma that only another lot shows", () => {
    const lot = { model: "H200", gpus: 256, country: "DE", cost: 1e7, lease: { rentPerGpuHour: "2,400" } };
    const lots = [{ ...lot, lease: { rentPerGpuHour: "2,40" } }, lot, lot];
    const deals = dealsOf({ lots, classes: [{ principal: 19.5e6, coupon: "9%" }], "draws/commitmentFee": "1%" });
    expect(deals.map(({ leases }) => Number(leases[0]!.rent))).to.deep.equal([448_512, 448_512, 448_512]);
  });

  it("calls a divided figure calculated, and keeps its source", () => {
    const { figures } = divide({ "classes/0/principal": { value: "19.5m", mark: "V", source: "Term sheet" } })[0]!;
    expect(figures.find(({ source }) => source === "Term sheet")).to.include({ mark: "D", value: "6,500,000.00" });
  });
});

describe("A mistake in a deal with draws is named at its own place", () => {
  const CASES: [changes: Record<string, unknown>, beginning: string][] = [
    [{ "draws/maturity": undefined }, "/draws/maturity is missing: is required"],
    [{ "draws/commitmentFe": "1%" }, '/draws/commitmentFe is "1%": is not a known field'],
    [{ draws: null }, "/draws is null: must be an object"],
    [{ "draws/availableUntil": "2026-01-01" }, '/draws/availableUntil is "2026-01-01": must not be before 2027-02-01'],
    [{ "draws/availableUntil": "2027-10-01" }, '/draws/deliveries/2/on is "2027-11-01": must not be after'],
    [
      { "draws/deliveries/2/on": "2027-05-01" },
      '/draws/deliveries/2/on is "2027-05-01": must not be before 2027-06-01',
    ],
    [{ "draws/deliveries/2/lots": [3] }, "/draws/deliveries/2/lots/0 is 3: must be below 3"],
    [{ "draws/deliveries/2/lots": [2, 1] }, "/draws/deliveries/2/lots/1 is 1: this lot is in a delivery already"],
    [{ "lots/3": OWN_TERMS.lots[0] }, "/draws/deliveries is [{"],
    [principals("9m", "10.5m"), "/draws/deliveries/2/principal is missing: is required"],
    [principals("9m", "9m", "9m"), '/classes/0/principal is "19,500,000": the deliveries\' principals add up to 27,'],
    [principals("€6.5m", "6.5m", "6.5m"), '/draws/deliveries/0/principal is "€6.5m": must be in USD'],
    [principals("1m", "1m", "17.5m"), '/classes/0/principal is "19,500,000": in draw 3, the senior tranches raise'],
    [{ firstPayment: "2027-04-01" }, '/firstPayment is "2027-04-01": belongs to one facility'],
    [{ callPrices: ["100%"] }, '/callPrices is ["100%"]: belongs to one facility'],
    [{ leases: [{ rent: 1 }] }, '/leases is [{"rent":1}]: cannot stand beside draws'],
    [{ termMonths: undefined }, "/termMonths is missing: is required"],
    [{ "classes/1": { principal: 1, residual: true } }, "/classes/1/residual is true: each draw gets"],
    [{ "draws/maturity": "common", "classes/0/schedule": [1] }, "/classes/0/schedule is [1]: cannot be shortened"],
    [{ "draws/maturity": "common", termMonths: 9 }, '/draws/deliveries/2/on is "2027-11-01": in draw 3, a delivery'],
    [{ "lots/2/lease/lot": 0 }, "/lots/2/lease/lot is 0: must be 2"],
    [{ "lots/2/lease/startMonth": 9 }, "/lots/2/lease/startMonth is 9: in draw 3, at least one lease must start"],
    [{ "lots/1/lease": undefined }, "/lots/1/lease is missing: in draw 2, one lot at least needs a lease"],
    [
      { "lots/2/lease/rent": "1m" },
      '/lots/2/lease/rentPerGpuHour is "2.40": in draw 3, cannot stand beside /lots/2/lease/rent',
    ],
    [{ "classes/0/balloon": "20m" }, '/classes/0/balloon is "20m": in every draw, must not be above the target'],
  ];
  for (const [changes, beginning] of CASES)
    it(beginning, () => {
      const { faults } = readDrawnDeal(changed(OWN_TERMS, changes));
      const texts = faults.map(({ path, value, rule }) => faultText(path, value, rule).slice(0, beginning.length));
      expect(texts).to.deep.equal([beginning]);
    });
});

describe("The check of a deal with draws", () => {
  it("says once what holds for all draws, and names the draw and the lot of the rest", () => {
    const { notes } = reviewDraws(changed(OWN_TERMS, { "lots/2/lease/grade": 9, "draws/lateMonths": 4 }));
    expect(notes.filter((note) => note.startsWith("The loan has no call date"))).to.have.length(1);
    expect(notes).to.include("Draw 3: /lots/2/lease/bucket is read as 7, the worst.");
    expect(notes.at(-1)).to.contain("4 months late").and.contain("are not drawn: 3.");
  });

  it("is refused as an application", () => {
    expect(() => dealIn(JSON.stringify(OWN_TERMS))).to.throw(/\/draws is .*--draw N/);
  });

  it("is suggested for later leases, unless the lots exist already", () => {
    const isNoted = (changes: Record<string, unknown>) =>
      reviewOf(changed(OWN_TERMS, { draws: undefined, ...changes })).notes.some((note) => note.includes("write draws"));
    const late = { "lots/2/lease/startMonth": 9 };
    const cases = [late, {}, { ...late, "lots/2/ageMonths": 6 }, { ...late, asOf: "2028-01-01" }];
    expect(cases.map(isNoted)).to.deep.equal([true, false, false, false]);
  });
});
