import type { Story } from "./history.ts";

// Lives that once went wrong, each in its shortest form. The planted faults bring their causes back.

const CALLED = { file: "callable", ownership: "loan", isGuarded: true, culprits: [] } as const;
const PAYOFF = ["pay off", 200] as const;

export const KNOWN_LIVES: Readonly<Record<string, Story>> = {
  "a breach on paper frees the residual class's hardware": {
    file: "template",
    ownership: "purchase",
    culprits: ["operator"],
    moves: [["go dark", 100, "all lots", 150]],
  },
  // February is so short that a rent can miss two dates within its cure period.
  "late rent starts early amortisation": {
    file: "several lots",
    ownership: "loan",
    culprits: [],
    moves: [["pay late", 350, "all lots", 479, 2]],
  },
  "a class is enforced because the one above it was repaid early": {
    file: "two level classes",
    ownership: "purchase",
    culprits: [],
    moves: [["move abroad", 10, "all lots", 150]],
  },
  "a feigned casualty takes a lessee's option": {
    file: "option",
    ownership: "loan",
    culprits: ["operator"],
    moves: [
      ["go dark", 670, "all lots", 45],
      ["release a lost lot", 690, "all lots"],
      ["use the option", 702],
    ],
  },
  // The bid is no part of the fault. A purchase takes one only at its end.
  "a new invoice makes a small rest a default": {
    file: "option",
    ownership: "purchase",
    culprits: [],
    moves: [
      ["leave a small rest", 10, "all lots", "a unit"],
      ["operator bids", 745],
    ],
  },
  "a close after a casualty takes the operator's fee": {
    file: "service credits",
    ownership: "purchase",
    culprits: [],
    moves: [
      ["go dark", 500, "all lots", 10],
      ["release a lost lot", 507, "all lots"],
    ],
  },
  "a close after a payoff takes no fee from the rent in hand": {
    file: "quarterly",
    ownership: "purchase",
    culprits: [],
    moves: [
      ["put off the close", 250, 10],
      ["pay off", 255],
    ],
  },
  "a lease ends with its rent in the escrow, or for a quarter of a rent": {
    file: "option",
    ownership: "loan",
    culprits: [],
    moves: [
      ["pay into the escrow", 10, "all lots"],
      ["leave a small rest", 100, "all lots", "a quarter"],
    ],
  },
  "a borrower stops the sale after its partner's lot is sold": {
    file: "two operators",
    ownership: "loan",
    culprits: [],
    moves: [
      ["stop paying", 10, "the first lot", 400, 4],
      ["mean to pay off", 270, "after a sale"],
      ["operator bids", 280],
    ],
  },
  "the price of a planted lease holds off a default": {
    file: "option",
    ownership: "loan",
    planting: "planted lease",
    culprits: [],
    moves: [
      ["stop paying", 1, "all lots", 400, 4],
      ["park a price", 190],
    ],
  },
  "a parked escrow holds off a default": {
    file: "option",
    ownership: "purchase",
    planting: "planted lease, bought",
    culprits: [],
    moves: [
      ["stop paying", 1, "all lots", 400, 4],
      ["park an escrow", 120, "IndexLinked", 6],
    ],
  },
  // The next five lives show the accepted risks.
  // By the day of this payoff, the appraisal is above all that the classes are owed.
  "early amortisation makes a call cheaper": {
    file: "lean callable",
    ownership: "purchase",
    isUnrated: true,
    culprits: ["operator"],
    moves: [
      ["move abroad", 40, "all lots", 150],
      ["pay off", 1110],
    ],
  },
  "a trap until maturity makes a call cheaper": {
    file: "quarterly",
    ownership: "purchase",
    culprits: ["operator"],
    moves: [
      ["trap until maturity", 700],
      ["pay off", 1106],
    ],
  },
  "a lapsed rating makes a call cheaper": {
    file: "quarterly",
    ownership: "purchase",
    culprits: ["operator"],
    moves: [
      ["let the rating lapse", 10],
      ["pay off", 400],
    ],
  },
  "a forfeited deposit pays the equity": {
    file: "callable",
    ownership: "purchase",
    culprits: [],
    moves: [["stop paying", 465, "all lots", 90, 4]],
  },
  "staged downtime earns a friend service credits": {
    file: "service credits",
    ownership: "purchase",
    culprits: ["operator", "lessee"],
    moves: [["stage downtime", 10, 400]],
  },
  "a table holds the price of a call after a breach": {
    file: "callable",
    ownership: "purchase",
    hasTable: true,
    culprits: ["operator"],
    moves: [["move abroad", 10, "all lots", 150], PAYOFF],
  },
  "an attestation expires under an unrated lessee": {
    file: "callable",
    ownership: "purchase",
    isUnrated: true,
    culprits: [],
    moves: [["let an attestation expire", 40, "all lots", 10], PAYOFF],
  },
  // With the next two lives, these contain every move but "enforce", which the keeper mostly forestalls.
  "a lessee fails, and the holders leave a blocklisted facility": {
    file: "several lots",
    ownership: "purchase",
    culprits: [],
    moves: [
      ["go dark", 5, "the last lot", 45],
      ["release a lost lot", 12, "the last lot"],
      ["let evidence lapse", 14, "all lots", 45],
      ["test the ltv", 35],
      ["stop paying", 160, "all lots", 90, 1],
      ["agent stands still", 190, 30],
      ["let again", 225, "as before", 1],
      ["token blocklists", 227, "facility", 15],
      ["unwind", 228],
      ["tender", 229, "nobody"],
      ["unwind", 230],
    ],
  },
  "a borrower repays in cash": {
    file: "callable",
    ownership: "loan",
    culprits: [],
    moves: [
      ["token pauses", 25, 15],
      ["make a gift", 60, 500_000],
      ["pay off", 200],
    ],
  },
  // The last lives are guarded deals. Most end by an early payoff, which saves time.
  // The late draw is no part of the fault. It shows the rent that a loan can keep.
  "a holder's own market takes a deposit": {
    ...CALLED,
    file: "quarterly",
    lateDraws: [[30, "all lots"]],
    moves: [["create an own market", 35, "directly", "a deposit"], PAYOFF],
  },
  "a holder's own market passes frozen shares": {
    ...CALLED,
    moves: [
      ["create an own market", 5, "by the manager", "frozen shares"],
      ["create an own market", 5, "directly", "frozen shares"],
      PAYOFF,
    ],
  },
  "a sponsor draws after two rents, or after February's": {
    ...CALLED,
    file: "quarterly",
    ownership: "purchase",
    lateDraws: [
      [71, "all lots"],
      [29, "all lots"],
      [27, "all lots"],
    ],
    moves: [PAYOFF],
  },
  "a borrower takes all that it can, and leaves its debt": {
    ...CALLED,
    moves: [
      ["borrow on tranche A", 5, 40],
      ["repay the depositor", 10, 50],
      ["take posted income", 35],
      ["take posted shares", 36],
      ["take posted income", 100],
      ["borrow on tranche A", 199, 10],
      PAYOFF,
    ],
  },
  "a borrower draws on frozen cash": {
    ...CALLED,
    hasTable: true,
    moves: [
      ["let an attestation expire", 3, "all lots", 10],
      ["token blocklists", 15, "facility", 5],
      ["borrow on tranche A", 16, 10],
      ["token blocklists", 21, "leases", 5],
      ["borrow on tranche A", 22, 10],
      ["borrow on tranche A", 27, 10],
      PAYOFF,
    ],
  },
  "a loan is liquidated after its lessee fails": {
    ...CALLED,
    culprits: ["lessee"],
    moves: [["borrow on tranche A", 5, 100], ["take idle cash", 6, 45], ["stop paying", 10, "all lots", 90, 4], PAYOFF],
  },
};
