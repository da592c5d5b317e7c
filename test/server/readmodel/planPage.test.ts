import { expect } from "chai";
import { Value } from "typebox/value";

import { caseOf } from "../../../server/model/risk/cases.ts";
import { leadCourse } from "../../../server/model/risk/course.ts";
import { economyOf } from "../../../server/model/risk/economy.ts";
import { planOf } from "../../../server/model/risk/plan.ts";
import type { PaperCell } from "../../../server/readmodel/audit/paperTable.ts";
import { planTables, type Actuals } from "../../../server/readmodel/collateral/plan.ts";
import { NO_USE } from "../../../server/readmodel/collateral/use.ts";
import { PLAN_MARKS, PlanSchema, type Plan } from "../../../server/schemas/plan.ts";
import { dealWith, type Changes } from "../model/deal/files.ts";

const at = (day: string) => Date.parse(day) / 1000;
const GPU_SEC = 10 * 720 * 3600;

/** A saved plan. Audits recompute its figures, so they may change only with the format of saved months. */
const PLAN: Plan = {
  title: "Ten GPUs",
  currency: "USD",
  useBps: 8_000,
  bidBps: 6_500,
  lots: [
    {
      model: "H200",
      gpuCount: 10,
      meanW: 560,
      cost: 300_000_00,
      commissionedAt: at("2026-05-01"),
      residualBps: [10_000, 6_250, 4_250],
    },
  ],
  fees: [
    { fixed: 0, rentBps: 2_500, cap: 1e12, paysBills: true },
    { fixed: 100_00, rentBps: 100, cap: 250_00, paysBills: false },
  ],
  balances: [
    { at: at("2027-04-15"), debt: 150_000_00 },
    { at: at("2027-05-01"), debt: 143_000_00 },
  ],
  months: [
    {
      fromAt: at("2027-04-01"),
      untilAt: at("2027-05-01"),
      dateShare: 1,
      fixedRent: 0,
      hourlyRent: 21_600_00,
      bills: 4_000_00,
      service: 8_000_00,
    },
  ],
};
const HOLDING = {
  modelName: "NVIDIA H200",
  gpuCount: 10,
  ageDayCount: 360n,
  counts: { present: 8, replaced: 1, broken: 1, missing: 0, unverified: 0, excluded: 0 },
  cents: {
    cost: 300_000_00n,
    depreciation: 60_000_00n,
    book: 240_000_00n,
    missing: 0n,
    other: 24_000_00n,
    eligible: 216_000_00n,
  },
};
const USE = {
  ...NO_USE,
  owedSec: 0.9 * GPU_SEC,
  unknownSec: 0.1 * GPU_SEC,
  availableSec: 0.8 * GPU_SEC,
  meteredSec: 0.8 * GPU_SEC,
  allocatedSec: 0.45 * GPU_SEC,
  energyMJ: 2_500n * 3_600_000_000n,
};
const TERMS = { currency: "USD", lifeMonthCount: 60 };
const ACTUALS: Actuals = {
  schedule: { ...TERMS, debt: { cents: "16000000", day: "2027-04-20" } },
  fromAt: at("2027-04-01"),
  asOfAt: at("2027-05-01"),
  holdings: [HOLDING],
  use: USE,
  isCertified: true,
};

function pageOf(changes: Partial<Actuals> = {}, plan = PLAN) {
  const plain = (cell: PaperCell) => {
    if (cell === null || typeof cell === "string") return cell;
    return "assets" in cell ? Number(cell.assets) / 100 : "count" in cell ? cell.count : cell;
  };
  const rows = planTables(plan, { ...ACTUALS, ...changes }).flatMap((table) => table.rows);
  return Object.fromEntries(rows.map(({ cells }) => [cells[0] as string, cells.slice(1, 3).map(plain)]));
}

describe("the plan page of a monthly report", () => {
  it("keeps the figures of a saved plan", () => {
    expect(pageOf()).to.deep.equal({
      "Deal file": ["Ten GPUs"],
      "Days compared": ["2027-04-01 to 2027-04-30"],
      "Planned GPUs": ["10 × H200"],
      "Pledged GPUs": ["10 × NVIDIA H200"],
      "Known GPU-hours (%)": [null, 90],
      "Use (%)": [80, 50],
      "GPU energy (kWh)": [3_629, 2_500],
      "Rent, less prepaid rent": [17_280, 10_800],
      "Operating costs and fees": [4_320 + 250, 4_000 + 208],
      "Debt service": [8_000, 8_000],
      "Cover (DSCR)": [1.59, 0.82],
      Cost: [300_000, 300_000],
      "Straight-line book value": [240_000, 240_000],
      "Market curve value": [187_500, 187_500],
      "Of that, eligible GPUs": [187_500, 168_750],
      "Proceeds of a forced sale": [121_875, 109_687.5],
      "Debt: scheduled, declared": [150_000, 160_000],
      Loss: [28_125, 50_312.5],
      "Loss (% of debt)": [18.75, 31.45],
    });
  });

  it("gives no cover for an unknown use, but counts an outage as no use", () => {
    for (const change of [{ allocatedSec: 0 }, { allocatedSec: USE.availableSec }, { unknownSec: GPU_SEC }, NO_USE])
      expect(pageOf({ use: { ...USE, ...change } })).to.deep.include({
        "Use (%)": [80, "unknown"],
        "Cover (DSCR)": [1.59, "unknown"],
      });
    expect(pageOf({ use: { ...NO_USE, owedSec: GPU_SEC } })["Cover (DSCR)"]).to.deep.equal([1.59, -0.51]);
  });

  it("matches models by the catalogue, except in a month that was saved without it", () => {
    const hasOther = (planned: string, modelName: string, marks = {}) => {
      const lots = PLAN.lots.map((lot) => ({ ...lot, model: planned }));
      return "Other model" in pageOf({ holdings: [{ ...HOLDING, modelName }] }, { ...PLAN, lots, ...marks });
    };
    const pairs = [
      ["AMD Instinct MI355X", "AMD Instinct MI355 OAM"],
      ["RTX PRO 6000 Server Edition", "RTX PRO 6000 Max-Q"],
    ] as const;
    expect(pairs.map(([planned, held]) => hasOther(planned, held, { usesCatalogue: true }))).to.eql([false, true]);
    expect(pairs.map(([planned, held]) => hasOther(planned, held))).to.eql([true, false]);
  });

  it("knows cards for desktops, displays and mining, except in a month that was saved without them", () => {
    const pairs = [
      ["NVIDIA H100", "NVIDIA TITAN V"],
      ["NVIDIA CMP 170HX", "NVIDIA A100-SXM4-80GB"],
      ["AMD Radeon PRO W7900", "AMD Radeon PRO W7800"],
    ] as const;
    for (const [model, modelName] of pairs) {
      const lots = PLAN.lots.map((lot) => ({ ...lot, model }));
      const hasOther = (marks: Partial<Plan>) =>
        "Other model" in pageOf({ holdings: [{ ...HOLDING, modelName }] }, { ...PLAN, lots, ...marks });
      const saved = [{}, { usesCatalogue: true }, PLAN_MARKS];
      expect(saved.map(hasOther), modelName).to.eql([false, false, true]);
    }
  });

  it("says that the use may be too low if GPUs were busy without a label", () => {
    const textOf = (unlabelledSec: number) =>
      planTables(PLAN, { ...ACTUALS, use: { ...USE, unlabelledSec } })
        .flatMap(({ rows }) => rows)
        .find(({ cells }) => cells[0] === "Use (%)")!.cells[3] as string;
    expect([0, 3600].map((sec) => textOf(sec).includes("without a workload label"))).to.eql([false, true]);
  });

  it("gives no loss without evidence, and takes the scheduled debt if none is declared", () => {
    expect(pageOf({ isCertified: false })["Loss"]).to.deep.equal([28_125, "unknown"]);
    expect(pageOf({ schedule: TERMS })["Loss"]).to.deep.equal([28_125, 40_312.5]);
  });

  it("follows the lender's policy in the deal file", () => {
    const policy = { targetCover: "1.25x", targetAdvance: "60%", salePrice: "50%", saleMonths: 6 };
    const { bidBps, policy: saved } = planOf(dealWith({ policy }));
    // Half a year later, the curve has fallen from 62.5 % to 52.5 %.
    expect(pageOf({}, { ...PLAN, bidBps, policy: saved! })).to.deep.include({
      "Target cover": [1.25, 0.82],
      "Of that, left at the sale": [157_500, 141_750],
      "Proceeds of a forced sale": [78_750, 70_875],
      Loss: [71_250, 89_125],
      "Advance on eligible GPUs (%)": [60, 94.81],
    });
  });

  it("values pledged GPUs by the curve of the lot that cost as much", () => {
    const used = { ...PLAN.lots[0]!, cost: 100_000_00, residualBps: [10_000, 9_000] };
    expect(pageOf({}, { ...PLAN, lots: [used, ...PLAN.lots] })["Market curve value"]).to.deep.equal([277_500, 187_500]);
  });

  it("says if the plan is for other GPUs, another currency or other dates", () => {
    const cases: [string, Partial<Actuals>, object][] = [
      ["Other number", { holdings: [{ ...HOLDING, gpuCount: 5 }] }, { "Rent, less prepaid rent": [17_280, 5_400] }],
      ["Other number", { holdings: [HOLDING, HOLDING] }, { "Rent, less prepaid rent": [17_280, 10_800] }],
      ["Other number", { holdings: [] }, { Loss: [28_125, 160_000] }],
      [
        "Other model",
        { holdings: [{ ...HOLDING, modelName: "NVIDIA L4" }] },
        { "Cover (DSCR)": [1.59, "unknown"], Loss: [28_125, "unknown"] },
      ],
      [
        "Other currency",
        { schedule: { ...ACTUALS.schedule, currency: "EUR" } },
        { "Cover (DSCR)": ["unknown", "unknown"], Loss: ["unknown", 50_312.5] },
      ],
      ["Other dates", { fromAt: at("2027-04-16"), asOfAt: at("2027-05-16") }, { "Debt service": [4_000, 4_000] }],
      [
        "Other dates",
        { schedule: TERMS, fromAt: at("2027-06-01"), asOfAt: at("2027-07-01") },
        { Loss: ["unknown", "unknown"] },
      ],
      [
        "Other dates",
        { fromAt: at("2027-01-01"), asOfAt: at("2027-02-01") },
        { "Cover (DSCR)": ["unknown", "unknown"] },
      ],
    ];
    for (const [item, changes, figures] of cases)
      expect(pageOf(changes), item).to.deep.include(figures).and.have.property(item);
  });
});

describe("the plan of a deal file", () => {
  const hourly = { rent: undefined, gpuHourRate: "25" };
  const kinds: Record<string, Changes> = {
    "hourly rent and a budget": { lease: hourly, operatingCosts: {} },
    "quarterly dates and a fee": {
      paymentFrequency: "quarterly",
      fees: [{ name: "Operating costs", fixed: "900", collectionsBps: 500 }],
    },
    "a prepayment, in yen": { currency: "JPY", lease: { prepayment: { amount: "60k" } } },
    "a floating coupon and late rent": { lease: { dueDays: 30 }, senior: { floating: { index: "SOFR", cap: "8%" } } },
    "a balance and used hardware": { asOf: "2027-06-20", lot: { ageMonths: 14 }, senior: { balance: "380k" } },
  };
  for (const [kind, changes] of Object.entries(kinds))
    it(`agrees with the credit report for ${kind}`, () => {
      const deal = dealWith(changes);
      const plan = planOf(deal);
      expect(Value.Check(PlanSchema, JSON.parse(JSON.stringify(plan)))).to.equal(true);
      const start = economyOf(deal);
      const { dates } = caseOf(start, leadCourse(start));
      const count = plan.months.length / (plan.balances.length - 1);
      for (const [index, { rent, net, service, debt }] of dates.slice(0, 4).entries()) {
        const period = {
          fromAt: plan.months[index * count]!.fromAt,
          asOfAt: plan.months[(index + 1) * count - 1]!.untilAt,
        };
        const page = pageOf({ ...period, schedule: { ...TERMS, currency: plan.currency } }, plan);
        const expected = {
          "Rent, less prepaid rent": rent,
          "Operating costs and fees": rent - net,
          "Debt service": service,
        };
        for (const [item, amount] of Object.entries(expected))
          expect(page[item]![0], item).to.be.within(amount - 0.05, amount + 0.05);
        expect(plan.balances[index + 1]!.debt / 100).to.be.within(debt - 0.01, debt + 0.01);
      }
    });

  it("keeps the agreed debt if the rent cannot pay it, and a sequential tranche until it matures", () => {
    const debtsOf = (amortisation: string) =>
      planOf(dealWith({ termMonths: 3, senior: { amortisation } })).balances.map(({ debt }) => debt / 100);
    expect(debtsOf("linear")).to.deep.equal([600_000, 400_000, 200_000, 0]);
    expect(debtsOf("sequential")).to.deep.equal([600_000, 600_000, 600_000, 0]);
  });
});
