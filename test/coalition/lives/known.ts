import { CHARACTERS, type Character } from "../agent/tally.ts";
import type { Story } from "./history.ts";

// Lives that show each feat under each agent, and then lives that once went wrong, each in its shortest form. The planted
// faults bring their causes back.

const CALLED = { file: "callable", ownership: "loan", isGuarded: true, culprits: [] } as const;
const PAYOFF = ["pay off", 200] as const;

const DEFAULT = ["stop paying", 1, "all lots", 400, 4] as const;

/** A life once under each agent, whose character ends the name. */
const underEach = (name: string, story: Story, agents: readonly Character[] = CHARACTERS) =>
  Object.fromEntries(agents.map((agent) => [`${name}, ${agent} agent`, { ...story, agent }]));

export const KNOWN_LIVES: Readonly<Record<string, Story>> = {
  ...underEach("a date runs without frozen rent, and the borrower pays off in enforcement", {
    file: "quarterly",
    ownership: "loan",
    culprits: [],
    moves: [
      ["mean to pay off", 2, "at once", "cash"],
      ["stop paying", 35, "all lots", 400, 4],
      ["token blocklists", 36, "leases", 80],
    ],
  }),
  ...underEach("a borrower refinances in enforcement", {
    file: "option",
    ownership: "loan",
    culprits: [],
    moves: [DEFAULT, ["mean to pay off", 2, "at once", "a new loan"]],
  }),
  ...underEach("a lot is sold while its rent waits", {
    file: "option",
    ownership: "loan",
    culprits: [],
    moves: [DEFAULT, ["let again", 62, "as before", 6], ["invoices fall behind", 63, 500]],
  }),
  ...underEach("a paying loan breaks its LTV in early amortisation", {
    file: "template",
    ownership: "loan",
    culprits: [],
    moves: [["go dark", 10, "all lots", 320]],
  }),
  "an agent offers a lot that was let again": {
    file: "option",
    ownership: "purchase",
    agent: "dishonest",
    culprits: [],
    moves: [DEFAULT, ["let again", 62, "as before", 6]],
  },
  "an agent cannot accelerate a loan whose rent and value hold": {
    file: "option",
    ownership: "loan",
    agent: "dishonest",
    culprits: [],
    moves: [["move abroad", 10, "all lots", 150]],
  },
  ...underEach("a dark lot is reported as lost, and rent is frozen at a payoff", {
    file: "quarterly",
    ownership: "loan",
    culprits: [],
    moves: [
      ["go dark", 10, "all lots", 20],
      ["administrator watches", 11, 10],
      ["report a lost lot", 17, "all lots"],
      ["token blocklists", 215, "leases", 400],
      ["pay off", 216],
    ],
  }),
  ...underEach("an idle lot is offered", { file: "option", ownership: "purchase", culprits: [], moves: [DEFAULT] }, [
    "honest",
    "dishonest",
  ]),
  "an agent offers a lot from its stock of calls": {
    file: "option",
    ownership: "purchase",
    agent: "dishonest",
    culprits: [],
    moves: [DEFAULT, ["agent keeps a stock", 2, 10]],
  },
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
    agent: "dishonest",
    culprits: ["operator"],
    moves: [
      ["go dark", 670, "all lots", 45],
      ["report a lost lot", 683, "all lots"],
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
    ownership: "loan",
    agent: "honest",
    culprits: [],
    moves: [["lots burn", 500, "the first lot", 20]],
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
  // The next four lives show the accepted risks.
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
  "a borrower bears the service credits of staged downtime": {
    file: "service credits",
    ownership: "loan",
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
    agent: "dishonest",
    culprits: [],
    moves: [
      ["go dark", 5, "the last lot", 45],
      ["report a lost lot", 12, "the last lot"],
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
    moves: [["create an own market", 35, "directly"], ["create an own market", 35, "by the manager"], PAYOFF],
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
      ["take posted shares", 36, 50],
      ["repay the depositor", 70, 100],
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
  "a borrower borrows on dark GPUs": {
    ...CALLED,
    moves: [["go dark", 4, "all lots", 10], ["borrow on tranche A", 5, 40], PAYOFF],
  },
  "a market winds up after its lessee fails": {
    ...CALLED,
    culprits: ["lessee"],
    moves: [["borrow on tranche A", 5, 100], ["take idle cash", 6, 45], ["stop paying", 10, "all lots", 90, 4], PAYOFF],
  },
};
