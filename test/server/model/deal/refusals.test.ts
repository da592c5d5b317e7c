import { readdirSync, readFileSync } from "node:fs";

import { expect } from "chai";

import { proposeCallPrices } from "../../../../server/model/call/callPrices.ts";
import { dealIn, rulesOf } from "../../../../server/model/deal/application.ts";
import { findDealGap, makeOffer } from "../../../../server/model/deal/gap.ts";
import { listRefusals } from "../../../../server/model/deal/refusals.ts";
import { reviewedDeal, reviewOf } from "../../../../server/model/deal/review.ts";
import { dealTemplate } from "../../../../server/model/deal/template.ts";
import { parseDeal } from "../../../../server/model/dealFile.ts";
import { measureOfferedGap, sumSecurity } from "../../../../server/model/debtLimits.ts";
import { offerLeasedLot } from "../../../../server/model/financing/offeredLot.ts";
import { measureGap } from "../../../../server/model/loanGap.ts";
import { scheduleOf } from "../../../../server/model/schedule.ts";
import { RESIDUAL_BPS } from "../../../../server/protocol/hardware/gpuModels.ts";
import { YEAR_SEC } from "../../../../server/protocol/seconds.ts";
import { leadCourse } from "../../../../server/model/risk/course.ts";
import { economyOf } from "../../../../server/model/risk/economy.ts";
import { plannedRent } from "../../../../server/model/risk/lettings.ts";
import { DEAL_RULES } from "../../../../server/schemas/applications.ts";
import type { Changes } from "./files.ts";

const SAMPLES = new URL("../../../../simulate/deals/", import.meta.url);
const TEMPLATE = dealTemplate("2027-03-01");
const HOURLY = { pricing: "metered", freeMonths: undefined, stepDownPerYear: undefined };

const readSample = (name: string) => JSON.parse(readFileSync(new URL(name, SAMPLES), "utf8")) as { classes: object[] };
const parse = (file: object) => parseDeal("deal", file).content;
const listCodes = (file: object) => listRefusals(parse(file)).map(({ code }) => code);
const tell = (file: object) => String(listRefusals(parse(file))[0]?.facts["en"]);
const measure = (file: object) => Number(findDealGap(parse(file))?.assets ?? 0n) / 1e6;
const readAmount = (text: string, pattern: RegExp) => Number(pattern.exec(text)![1]!.replaceAll(",", ""));

function purchase({ lot, lease, senior, ...changes }: Changes = {}) {
  const [own] = TEMPLATE.lots;
  const lots = [{ ...own, lease: { ...own!.lease, ...lease }, ...lot }];
  return { ...TEMPLATE, lots, classes: [{ ...TEMPLATE.classes[0], ...senior }], ...changes };
}
const loan = (changes: Changes = {}) => purchase({ ownership: "loan", ...changes });
const hourly = (changes: Changes = {}) => loan({ lease: HOURLY, ...changes });
const ballooned = (changes: Changes = {}) => loan({ lease: HOURLY, senior: { balloon: "2m" }, ...changes });

describe("The gap of a loan", () => {
  it("is the debt and its interest, less the reserve and the book value 270 days later", () => {
    const gap = findDealGap(parse(ballooned()))!;
    const [rate, paidCount] = [0.095 / 12, 15];
    const annuity = (count: number) => (1 - (1 + rate) ** -count) / rate;
    const debt = 2e6 + (4.5e6 * annuity(36 - paidCount)) / annuity(36);
    const years = (Date.UTC(2028, 5, 1, 12) - Date.UTC(2027, 1, 28)) / (365 * 86_400_000) + 270 / 365;
    const book = 10e6 * (0.625 - 0.2 * (years - 1));
    expect(Number(gap.at) * 1000).to.equal(Date.UTC(2028, 5, 1, 12));
    expect(Number(gap.assets) / 1e6).to.be.closeTo(debt * (1 + (0.095 * 270) / 365) - 308_750 - book, 1);
  });

  it("is none in the loans that lose nothing at book value, and is there in the others", () => {
    const crusoe = readSample("crusoe-2023.json");
    const real = { ...crusoe, classes: [{ ...crusoe.classes[0], target: "200m" }] };
    const files = [hourly(), ballooned(), hourly({ senior: { principal: "5.5m", balloon: "1.5m" } }), real, crusoe];
    expect(files.map((file) => Math.ceil(measure(file)))).to.deep.equal([0, 553_105, 0, 21_350_188, 0]);
  });

  it("counts listed rent only of a rated lessee, and only after credits and fees", () => {
    const senior = { balloon: "2m" };
    expect(measure(loan({ senior }))).to.equal(0);
    expect(measure(loan({ senior, lease: { unrated: true } }))).to.equal(measure(ballooned()));
    expect(measure(loan({ senior, lease: { sla: [{ availability: "90%", credit: "100%" }] } }))).to.be.above(500_000);
    const fees = [{ name: "servicer", collections: "100%" }];
    expect(measure(loan({ senior, fees, operatingCosts: undefined }))).to.be.above(500_000);
  });

  it("counts fixed fees without any rent", () => {
    const [reserveMonths, fees] = [0, [{ name: "manager", fixed: "10,000" }]];
    const more = measure(ballooned({ reserveMonths, fees })) - measure(ballooned({ reserveMonths }));
    expect(more).to.be.within(80_000, 90_000);
  });

  it("counts a fee at its cap if the borrower can run up its arrears with rent that it pays itself", () => {
    const withFees = (...fees: object[]) => measure(ballooned({ operatingCosts: undefined, fees }));
    const share = (collections: string, cap?: string) => ({ name: `fee ${collections}`, collections, cap });
    // A date's instalment and interest are at most 195,000, and half of the rent that just pays them is as much.
    expect(withFees(share("50%", "200,000"))).to.equal(withFees());
    expect(withFees(share("50%", "150,000")) - withFees()).to.be.within(8 * 150_000, 9 * 150_000);
    expect(withFees(share("60%"), share("45%"))).to.be.above(6_500_000);
  });

  it("takes no tranche's balloon for a date's debt service", () => {
    const classes = [
      { ...TEMPLATE.classes[0], principal: "4m", months: 30, balloon: "500,000" },
      { ...TEMPLATE.classes[0], name: "B", principal: "500,000" },
    ];
    expect(measure({ ...hourly(), classes })).to.equal(0);
  });

  it("counts overdue interest as debt", () => {
    const { terms, fundedAt, lots } = makeOffer(parse(hourly()));
    const { targetAssets } = terms.classes[0]!;
    const senior = { outstandingAssets: targetAssets, schedule: scheduleOf(terms.classes[0]!, targetAssets) };
    const inputs = { terms, fromAt: fundedAt, nextIndex: 0, reserveAssets: terms.initialReserveAssets };
    const measureOwing = (interestDueAssets: bigint) =>
      measureGap({ ...inputs, ...sumSecurity(terms, lots), seniors: [{ ...senior, interestDueAssets }] }).assets;
    expect(measureOwing(0n)).to.be.at.most(0n);
    expect(measureOwing(1_000_000_000_000n)).to.be.above(0n);
  });

  it("names the cap of a floating coupon as a remedy", () => {
    expect(tell(hourly({ senior: { coupon: "5.5%", floating: "SOFR" } }))).to.contain("floating.cap");
    expect(tell(ballooned())).not.to.contain("floating.cap");
  });

  it("counts a floating coupon at its cap", () => {
    const floating = (cap: string) => ({ balloon: "2m", coupon: "5%", floating: { index: "SOFR", cap } });
    const { debtAssets, interestAssets } = findDealGap(parse(hourly({ senior: floating("15%") })))!;
    expect(Number(interestAssets) / Number(debtAssets)).to.be.closeTo((0.2 * 270) / 365, 1e-9);
  });

  it("takes a sequential tranche for repaid only as far as listed rent repays it", () => {
    const senior = { amortisation: "sequential" };
    expect(measure(hourly())).to.equal(0);
    expect(measure(hourly({ senior })))
      .to.be.above(3e6)
      .and.equal(measure(hourly({ senior: { amortisation: "balloon" } })));
    expect(measure(loan({ senior }))).to.equal(0);
  });

  it("does the same for a junior tranche, which cannot default while the one above it is owed", () => {
    const classes = ["4.5m", "2m"].map((principal) => ({
      ...TEMPLATE.classes[0],
      name: principal[0] === "4" ? "A" : "B",
      principal,
    }));
    expect(measure({ ...hourly(), classes })).to.be.above(500_000);
    expect(measure({ ...loan(), classes })).to.equal(0);
  });

  it("enforces no junior instalments before the tranche above matures, however small that is", () => {
    const own = TEMPLATE.lots[0]!;
    const lease = { ...own.lease, rentPerGpuHour: undefined, rent: "57,395", stepDownPerYear: undefined };
    const lots = [
      { ...own, gpus: 224, cost: "8,750,000", lease: { ...own.lease, ...HOURLY } },
      { ...own, gpus: 32, cost: "1,250,000", lease },
    ];
    const classes = [
      { ...TEMPLATE.classes[0], principal: "50,000", amortisation: "sequential" },
      { ...TEMPLATE.classes[0], name: "B", principal: "7.2m" },
    ];
    expect(measure({ ...loan({ fees: [], operatingCosts: undefined }), lots, classes })).to.be.above(4e6);
  });

  it("counts a lot for no more than its buyer gets under a cheap listed lease, rated or not", () => {
    const senior = { principal: "5.5m", balloon: "1.5m" };
    const cheap = (rent: string, unrated: boolean) => ({ rentPerGpuHour: undefined, rent, months: 60, unrated });
    expect(measure(hourly({ senior }))).to.equal(0);
    expect(measure(loan({ senior, lease: { unrated: true } }))).to.equal(0);
    expect(measure(loan({ senior, lease: cheap("1", true) }))).to.be.above(4e6);
    const larger = { senior: { principal: "8.5m" }, lease: cheap("100,000", false), operatingCosts: undefined };
    expect(measure(loan(larger))).to.be.above(1e6);
  });

  it("counts the months of a cheap renewal too", () => {
    const offer = makeOffer(parse(loan({ senior: { principal: "5.5m", balloon: "1.5m" }, lease: { unrated: true } })));
    const exit = { minPeriodCount: 6, noticeSec: 0n, terminationFeeAssets: 0n, purchaseAssets: 0n, renewalRentBps: 1n };
    const collateral = {
      cost: 10e12,
      commissionedAt: Number(offer.fundedAt),
      residualBps: RESIDUAL_BPS,
      indexFactor: 1,
      firmPart: 1,
    };
    const measureRenewed = (renewalPeriodCount: number) => {
      const terms = {
        startAt: offer.fundedAt,
        periodCount: 6,
        baseRentAssets: 448_512_000_000n,
        exit: { ...exit, renewalPeriodCount },
      };
      const lease = {
        terms,
        periodCount: 6,
        endAt: undefined,
        isFixed: true,
        settledCount: 0,
        escrowAssets: 0n,
        dueSec: 0n,
      };
      return measureOfferedGap({ ...offer, lots: [offerLeasedLot(collateral, lease, false, offer.fundedAt)] }).assets;
    };
    expect(measureRenewed(0)).to.be.at.most(0n);
    expect(measureRenewed(54)).to.be.above(3n * 10n ** 12n);
  });

  it("waits longer for the sale if quarterly dates or a long grace period put the default off", () => {
    const countDays = (changes: Changes) => Number(findDealGap(parse(ballooned(changes)))!.saleSec) / 86_400;
    expect(countDays({})).to.equal(270);
    expect(countDays({ paymentFrequency: "quarterly" })).to.be.closeTo(91 + 182.5 + 21 + 30, 2);
    expect(countDays({ covenants: { interestCureDays: 300 } })).to.be.closeTo(30 + 182.5 + 300 + 30, 2);
  });

  it("counts no more of a reserve than half a year's interest", () => {
    expect(measure(ballooned({ reserveMonths: 3 }))).to.be.above(measure(ballooned()));
    expect(measure(ballooned({ reserveMonths: 24 }))).to.equal(measure(ballooned()));
  });

  it("discounts the rent that comes after the sale", () => {
    const lease = { rentPerGpuHour: undefined, rent: "200,000", months: 60, freeMonths: 0, stepDownPerYear: undefined };
    const file = loan({ lease, senior: { principal: "9m" }, fees: [], operatingCosts: undefined });
    const { rentAssets, saleSec, at } = measureOfferedGap(makeOffer(parse(file)));
    const [paidYears, saleYears] = [(Number(at) - Date.UTC(2027, 2, 1) / 1000) / YEAR_SEC, Number(saleSec) / YEAR_SEC];
    const ends = Array.from({ length: 60 }, (_, month) => (month + 1) / 12 - paidYears).filter((years) => years > 0);
    const worth = ends.reduce((total, years) => total + 200_000 / 1.095 ** Math.max(0, years - saleYears), 0);
    expect(Number(rentAssets) / 1e6).to.be.closeTo(worth, worth / 200);
  });

  it("is not relied on if the auction is slower than usual", () => {
    for (const auction of [{ days: 31 }, { floorBps: "51%" }]) {
      expect(listCodes(hourly({ auction }))).to.deep.equal(["Deal_SlowAuction"]);
      expect(listCodes(purchase({ auction }))).to.deep.equal([]);
    }
  });

  it("counts a lot for no more than its lessee's option", () => {
    const optioned = (price: string) => measure(loan({ senior: { balloon: "2m" }, lease: { purchase: price } }));
    expect(optioned("3m")).to.equal(0);
    expect(optioned("1m")).to.be.above(500_000);
    expect(optioned("100,000") - optioned("1m")).to.be.closeTo(900_000, 1);
  });
});

describe("A deal file that may not be created", () => {
  it("is neither the template nor a sample", () => {
    expect(listCodes(TEMPLATE)).to.deep.equal([]);
    for (const name of readdirSync(SAMPLES)) expect(listCodes(readSample(name)), name).to.deep.equal([]);
  });

  const CASES: [string, object, object][] = [
    ["Deal_NoOwner", purchase({ ownership: undefined }), purchase()],
    ["Deal_ShortAuction", purchase({ auction: { days: 29 } }), purchase({ auction: { days: 30 } })],
    ["Deal_LowFloor", loan({ auction: { floorBps: 4_999 } }), loan({ auction: { floorBps: 5_000 } })],
    ["Deal_LtvLimit", loan({ covenants: { maxLtv: 0 } }), purchase({ covenants: { maxLtv: 0 } })],
    ["Deal_LtvLimit", loan({ covenants: { maxLtvBps: 12_001 } }), loan({ covenants: { maxLtvBps: 12_000 } })],
    ["Deal_LongCure", loan({ covenants: { covenantCureDays: 121 } }), loan({ covenants: { covenantCureDays: 120 } })],
    [
      "Deal_LongLeaseCure",
      loan({ lease: { dueDays: 30, cureDays: 91 } }),
      loan({ lease: { dueDays: 30, cureDays: 90 } }),
    ],
    ["Deal_Gap", ballooned(), hourly()],
    ["Deal_LooseRent", purchase({ lease: { sla: [{ availability: "99%", credit: "1%" }] } }), purchase()],
    [
      "Deal_UnlistedRent",
      purchase({ lease: { months: 24 } }),
      purchase({ lease: { months: 24 }, termMonths: 24, senior: { principal: "5m" } }),
    ],
    ["Deal_NoCallPrices", purchase({ callableMonth: 12 }), loan({ callableMonth: 12 })],
  ];
  for (const [place, [code, refused, passing]] of CASES.entries())
    it(`gets ${code} in both languages, and is still read (case ${place + 1})`, () => {
      const { faults, refusals, summary } = reviewOf(refused);
      expect([faults, refusals!.map((one) => one.code)]).to.deep.equal([[], [code]]);
      expect(refusals![0]!.ja).to.match(/ください/);
      expect(summary.join()).to.contain("Base case");
      expect(listCodes(passing)).to.deep.equal([]);
    });

  it("is a purchase with hourly rent, or with a lot that has no lease", () => {
    expect(tell(purchase({ lease: HOURLY }))).to.contain("These lack one: Lot 1.");
    const file = purchase();
    const idle = { ...file.lots[0], lease: undefined };
    expect(tell({ ...file, lots: [...file.lots, idle] })).to.contain("These lack one: Lot 2.");
  });

  it("names a debt that passes, and a hundredth more does not", () => {
    const shapes = [
      (part: number) => hourly({ senior: { principal: (6.5e6 * part).toFixed(2), balloon: (2e6 * part).toFixed(2) } }),
      (part: number) =>
        purchase({ senior: { principal: (6.5e6 * part).toFixed(2), balloon: (4e6 * part).toFixed(2) } }),
    ];
    for (const shape of shapes) {
      const part = readAmount(tell(shape(1)), /Lower the debt to \$([\d,]+\d)/) / 6.5e6;
      expect([listCodes(shape(part)).length, listCodes(shape(part * 1.01)).length]).to.deep.equal([0, 1]);
    }
  });

  it("says until when a purchase's leases must run, if no smaller debt helps", () => {
    expect(tell(purchase({ lease: { months: 1 } }))).to.contain("ends on 2027-04-01, and the debt on 2030-03-01");
  });

  it("counts no option as money for a purchase's balloon, since the lessee need not buy", () => {
    const senior = { balloon: "4m" };
    expect(listCodes(purchase({ senior }))).to.deep.equal(["Deal_UnlistedRent"]);
    expect(listCodes(purchase({ senior, lease: { purchase: "4m" } }))).to.deep.equal(["Deal_UnlistedRent"]);
    const small = { balloon: "2m" };
    expect(listCodes(purchase({ senior: small }))).to.deep.equal([]);
    expect(listCodes(purchase({ senior: small, lease: { purchase: "1" } }))).to.deep.equal(["Deal_UnlistedRent"]);
  });
});

describe("An accepted risk", () => {
  it("lets a gap pass up to its amount, and comes first in the review and the report", () => {
    const gap = readAmount(tell(ballooned()), /"acceptedGap": "(\d+)"/);
    const accepted = ballooned({ acceptedGap: String(gap) });
    expect(listCodes(accepted)).to.deep.equal([]);
    expect(tell(ballooned({ acceptedGap: String(gap - 1) }))).to.contain("but only $553,104 is accepted");
    expect(reviewOf(accepted).acceptedRisks![0]!.ja).to.contain("最大$553,105");
    expect(reviewedDeal("deal", accepted).notes[0]).to.contain("a gap of up to $553,105");
  });

  it("excuses no covenant", () => {
    expect(listCodes(ballooned({ acceptedGap: "1m", covenants: { maxLtv: 0 } }))).to.deep.equal(["Deal_LtvLimit"]);
  });

  it("lets a low table pass down to its yield, and no table that is not low", () => {
    const callable = purchase({ callableMonth: 12 });
    const proposed = proposeCallPrices(parse(callable));
    const lowered = (bps: number) => ({ ...callable, callPricesBps: proposed.with(20, proposed[20]! - bps) });
    expect([listCodes(lowered(0)), listCodes(lowered(2))]).to.deep.equal([[], ["Deal_LowCallPrices"]]);
    const low = { ...callable, callPricesBps: [0] };
    const worst = /"acceptedYieldToWorst": "([-\d.]+)%"/.exec(tell(low))![1]!;
    const worstBps = Math.round(100 * Number(worst));
    expect(worstBps).to.be.closeTo(10_000 * reviewOf(low).yieldToWorst!.yield, 1);
    const accepting = (file: object, bps: number) => ({ ...file, acceptedYieldToWorstBps: bps });
    expect(listCodes(accepting(low, worstBps))).to.deep.equal([]);
    expect(reviewOf(accepting(low, worstBps)).acceptedRisks![0]!.en).to.contain(`as low as ${worst}%`);
    expect(listCodes(accepting(low, worstBps + 1))).to.deep.equal(["Deal_LowCallPrices"]);
    expect(listCodes(accepting(lowered(0), 50_000))).to.deep.equal(["Deal_NeedlessAcceptance"]);
  });
});

describe("A lease that its lessee can leave", () => {
  const exit = { firmMonths: 12 };

  it("counts only its firm months against the debt", () => {
    const senior = { balloon: "2m" };
    expect([listCodes(loan({ senior })), listCodes(purchase())]).to.deep.equal([[], []]);
    expect(measure(loan({ senior, lease: { exit } }))).to.be.above(0);
    expect(tell(purchase({ lease: { exit } }))).to.contain("needs rent that no listed lease promises");
  });

  it("has its later months follow the market in the credit report", () => {
    const rentIn = (month: number, lease: object) => {
      const start = economyOf(parse(loan({ lease })));
      return plannedRent(start.leases[0]!, leadCourse(start), month);
    };
    expect([rentIn(11, { exit }), rentIn(12, {})]).to.deep.equal([448_512e6, 448_512e6]);
    expect(rentIn(12, { exit })).to.be.closeTo(448_512e6 * 0.9 * 0.85, 1);
  });
});

describe("A stored application", () => {
  it("keeps its later leases without a limit, where a new one gets 48 months or its renewal", () => {
    const limitOf = (dealRules: number, lease = {}) =>
      dealIn(JSON.stringify(purchase({ lease, letting: undefined, calendar: undefined })), rulesOf({ dealRules }))
        .letting!.maxMonths;
    const renewal = { months: 60, rent: "90%" };
    expect([limitOf(3), limitOf(DEAL_RULES), limitOf(DEAL_RULES, { renewal })]).to.deep.equal([0, 83, 95]);
  });

  it("keeps the floor that its file gave when it was submitted", () => {
    const editions = [{}, { dealRules: 2 }, { dealRules: 3 }, { dealRules: DEAL_RULES }];
    const floors = editions.map((one) => dealIn(JSON.stringify(TEMPLATE), rulesOf(one)).auction.floorBps);
    expect(floors).to.deep.equal([1_000, 1_000, 1_000, 5_000]);
  });
});
