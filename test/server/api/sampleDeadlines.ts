import { encodeBytes32String, id, toBeHex } from "ethers";

import { days } from "../../../server/readmodel/deadlines/duty.ts";
import type { Deal, Facts } from "../../../server/readmodel/deadlines/facts.ts";
import { deadlinesFrom } from "../../../server/readmodel/deadlines/sources.ts";
import type { ScheduledCall } from "../../../server/schemas/workout.ts";

// Facts in which every clock runs. They have only the fields that the rules read.

type Some<T> = T extends Set<unknown> | Map<unknown, unknown> | ((...args: never[]) => unknown)
  ? T
  : { [Key in keyof T]?: Some<T[Key]> };

export const NOW_AT = Date.UTC(2026, 5, 1) / 1000;
export const dayAt = (count: number) => NOW_AT + days(count);
const day = (count: number) => String(dayAt(count));
const account = (digit: number) => `0x${String(digit).repeat(40)}`;
export const [OFFICE, LESSEE, OPERATOR, SPONSOR, FACILITY] = [
  account(1),
  account(2),
  account(3),
  account(4),
  account(5),
];
const [H100, SOFR] = [id("H100"), encodeBytes32String("SOFR")];

const senior = {
  classIndex: 0,
  name: "A",
  termCount: 24,
  minimumAssets: 5n,
  targetAssets: 9n,
  outstandingAssets: 9n,
  missedAt: undefined,
};
export const DEAL: Deal = {
  address: FACILITY,
  sponsor: SPONSOR,
  classTokens: [],
  state: "Performing",
  hasWorkout: true,
  isPurchase: false,
  standstill: { untilAt: null, leftSec: days(180) },
  lowDscr: null,
  agent: undefined,
  lotIds: new Set(["1", "2"]),
  undrawnLotIds: [],
  agreedClass: 0,
  hasDrawn: true,
  isFundingShort: true,
  createdAt: dayAt(-10),
  raiseUntilAt: dayAt(5),
  periodStartAt: dayAt(-1),
  callableAt: dayAt(300),
  anticipatedRepaymentAt: dayAt(500),
  covenantCureSec: days(120),
  interestCureSec: days(20),
  dates: { firstPaymentAt: BigInt(dayAt(44)) },
  paymentCount: 0,
  isStuck: false,
  stall: undefined,
  releasableLotIds: undefined,
  indexIds: [SOFR],
  breaches: [],
  newLotIds: [],
  arrears: [],
  classes: [senior, { ...senior, classIndex: 1, name: "Residual" }],
};
const other = (index: number, changed: Partial<Deal>): Deal => ({
  ...DEAL,
  address: toBeHex(index, 20),
  lotIds: new Set(),
  indexIds: [],
  ...changed,
});
export const LEASE = {
  leaseId: "1",
  lotId: "1",
  lessee: LESSEE,
  payee: FACILITY,
  state: "Running",
  pricing: "TakeOrPay",
  startAt: day(0),
  periodCount: 36,
  endAt: null,
  payment: { cureSec: days(30), lateFeeBps: 100 },
  exit: { renewalPeriodCount: 12, purchaseAssets: "0" },
} as const;
const lot = {
  lotId: "1",
  operator: OPERATOR,
  modelId: H100,
  modelName: "NVIDIA H100",
  levels: [1, 2, 3].map((level) => ({ level })),
};
const dispute = {
  lotId: "1",
  epoch: "9",
  operator: OPERATOR,
  disputer: SPONSOR,
  disputedAt: day(-1),
  deadlineAt: day(2),
};
const proposal = {
  caller: OFFICE,
  target: account(9),
  callData: "0x12345678",
  contract: "gate",
  signature: "freeze()",
};
export const SCHEDULED_CALL: ScheduledCall = {
  eventId: "3",
  operationId: id("3"),
  proposer: OFFICE,
  name: "offerLot",
  lotId: "1",
  assets: "5",
  scheduledAt: day(0),
  readyAt: day(7),
  expiresAt: day(14),
  verdict: "Passes",
  refusalCode: null,
  mustCancel: false,
};
const valid = { asOfAt: day(0), maxAgeSec: String(days(400)) };

export const FACTS: Some<Facts> = {
  addresses: {},
  shortenings: [],
  deals: [
    DEAL,
    other(1, { state: "Raising" }),
    other(2, { state: "Raising", classes: [{ ...senior, outstandingAssets: 5n }] }),
    other(3, { state: "Funding" }),
    other(4, { state: "Funding", undrawnLotIds: ["7"], isFundingShort: false }),
    other(5, {
      standstill: { untilAt: day(10), leftSec: days(170) },
      lowDscr: { sinceAt: day(0), cureUntilAt: day(120), amortisesAt: day(136) },
      breaches: (["Ltv", "Coverage", "Country"] as const).map((trigger) => ({
        trigger,
        subjectId: "1",
        openedAt: day(0),
      })),
      classes: DEAL.classes.map((one) => ({ ...one, missedAt: day(-15) })),
    }),
  ],
  leases: [
    LEASE,
    { ...LEASE, leaseId: "2", lotId: "2", lessee: account(6), exit: { renewalPeriodCount: 0, purchaseAssets: "1" } },
  ],
  unpaid: [
    {
      leaseId: "1",
      periodIndex: 0,
      lessee: LESSEE,
      payee: FACILITY,
      leftAssets: "5",
      invoicedAt: day(-11),
      dueAt: day(-1),
      state: "Overdue",
    },
  ],
  lots: [lot, { ...lot, lotId: "2", modelId: id("B200"), modelName: "B200" }],
  disputes: [
    { ...dispute, disputeId: "1", state: "Open" },
    { ...dispute, disputeId: "2", state: "Answered" },
    { ...dispute, disputeId: "3", isDue: true },
  ],
  proposals: [
    { ...proposal, eventId: "2", operationId: id("2"), state: "Ready", readyAt: day(0), expiresAt: day(7) },
    { ...proposal, eventId: "1", operationId: id("1"), state: "Expired", readyAt: day(-8), expiresAt: day(-1) },
  ],
  pendingCalls: [],
  administrators: [OFFICE],
  relatedByTerms: new Set(),
  ratings: [{ args: { lessee: LESSEE, rating: valid } }],
  curves: [{ args: { modelId: H100, curve: { ...valid, referenceWad: "1" } } }],
  fixedDays: new Map([[H100, dayAt(-1)]]),
  publishers: [],
  rates: [{ at: NOW_AT, args: { indexId: SOFR } }],
  oracleSets: [{ at: NOW_AT, args: { signers: [6, 7, 8, 9].map(account), faultyCount: "1", expiresAt: day(365) } }],
  attestations: [365, 30, 365].map((count, index) => ({
    at: NOW_AT,
    args: { lotId: "1", level: String(index + 1), auditor: OFFICE, expiresAt: day(count) },
  })),
  voidings: [],
  shortOracleBonds: [],
  lendingMarkets: [],
  loanWork: [],
  heldPrices: [{ name: "PriceHeld", at: NOW_AT, args: { leaseId: "2", payee: OPERATOR, untilAt: day(30) } }],
  unbondings: [
    { name: "UnbondingStarted", args: { bondId: `0x01${"1".padStart(62, "0")}`, owner: OPERATOR, unbondsAt: day(14) } },
  ],
  officeOf: () => ({ role: "risk", accounts: [OFFICE], delaySec: days(2) }),
  nameOf: (address) => address.slice(0, 8),
  money: (assets) => `${assets} tUSD`,
};

export function deadlinesAt(nowAt: number, changed: Some<Facts> = {}) {
  return deadlinesFrom({ ...FACTS, nowAt, ...changed } as Facts);
}
