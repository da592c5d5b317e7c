import { dealTemplate } from "../../../server/model/deal/template.ts";
import type { Ownership } from "../../../server/protocol/deal.ts";

// The deal files whose lives are played: the template and variants of it. The rent of each carries its operating fee
// and its schedules.

const TEMPLATE = dealTemplate("2027-02-01");
const { operatingCosts: _, letting: __, ...WITHOUT_COSTS } = TEMPLATE;
const [LOT, CLASS] = [TEMPLATE.lots[0]!, TEMPLATE.classes[0]!];
const SLA = [
  { availabilityBps: 9_900, creditBps: 1_000 },
  { availabilityBps: 9_500, creditBps: 2_500 },
];

const lot = (gpus: number, cost: string, lease: object) => ({ ...LOT, gpus, cost, lease });
const leased = (lease: object) => [{ ...LOT, lease }];

export const FILES = {
  template: TEMPLATE,
  callable: { ...TEMPLATE, callableMonth: 6, lots: leased({ ...LOT.lease, deposit: "897,024" }) },
  "service credits": { ...TEMPLATE, termMonths: 24, lots: leased({ rent: "598,000", sla: SLA }) },
  // This file has no fee.
  "two level classes": {
    ...WITHOUT_COSTS,
    termMonths: 60,
    lots: leased({ rent: "220,000" }),
    classes: [
      { ...CLASS, principal: "5,000,000" },
      { ...CLASS, name: "B", principal: "1,500,000", coupon: "12%" },
    ],
  },
  // The lease is worth less than the lot's cost, so the lessee's rating and the debt decide the price of a payoff.
  "lean callable": {
    ...WITHOUT_COSTS,
    termMonths: 60,
    callableMonth: 24,
    lots: leased({ rent: "220,000" }),
  },
  "several lots": {
    ...TEMPLATE,
    termMonths: 24,
    callableMonth: 12,
    lots: [
      lot(160, "6,250,000", { rent: "371,000" }),
      lot(88, "3,437,500", { rent: "204,000" }),
      lot(8, "312,500", { rent: "18,000" }),
    ],
  },
  "two operators": {
    ...TEMPLATE,
    termMonths: 24,
    callableMonth: 6,
    lots: [lot(160, "6,250,000", { rent: "445,000" }), lot(96, "3,750,000", { rent: "148,000", deposit: "148,000" })],
  },
  option: { ...TEMPLATE, termMonths: 24, lots: leased({ rent: "598,000", purchase: "3,000,000" }) },
  quarterly: { ...TEMPLATE, paymentFrequency: "quarterly", callableMonth: 6, lots: leased({ rent: "408,000" }) },
};

export type FileName = keyof typeof FILES;

/** The files that have one valid form. A purchase has no service credits, and a loan no second operator. */
export const FIXED_OWNERSHIPS: Partial<Record<FileName, Ownership>> = {
  "service credits": "loan",
  "two operators": "purchase",
};

/** Who operates a lot of a file. The partner pledges its lot for the sponsor's deal. */
export const operatorOf = (file: FileName, lotIndex: number) =>
  file === "two operators" && lotIndex === 0 ? "partner" : "operator";
