// Where each issue of server/protocol/financing/knownIssues.ts is, why it stays, and its tests.

/** A test file below test/, without its ending, and a part of the title of a test or a group in it. */
export type TestName = readonly [file: string, title: string];

export interface IssueDetails {
  /** `Contract.function`, where the contract has a file of its own name. */
  readonly place: string;
  /** Why it stays: the rest of a sentence that begins with "It stays because". */
  readonly reason: string;
  /** Tests of the loss. The page links to the first. */
  readonly shownBy: readonly TestName[];
  /** For a high issue that spares some deals: tests in which the move fails on those. */
  readonly sparedBy?: readonly TestName[];
}

const DOORS = "findings/facility/doorsBesideTheCall";
const FACILITY_RISKS = "findings/facility/statedRisks";
const SPARED = "findings/facility/sparedSetUps";
const AGENT = "findings/facility/agentSetsTheFloor";
const AGENT_LIMITS = "findings/facility/limitsOfTheAgent";
const CLOCKS = "findings/facility/clocksOfTheAgent";
const BLOCKLISTED = "findings/facility/blocklistedLeases";
const LENDING_RISKS = "findings/capital/statedRisks";

export const ISSUE_DETAILS: Readonly<Record<number, IssueDetails>> = {
  1: {
    place: "Sales.releaseLost",
    reason: "no contract can see a fire",
    shownBy: [[DOORS, "a table of call prices binds only a call"]],
    sparedBy: [
      [AGENT, "frees no lot for a feigned casualty"],
      [SPARED, "repays a loan on one lot in full after a feigned casualty"],
    ],
  },
  2: {
    place: "Sales._requireForSale",
    reason: "a sham lease could otherwise block every sale",
    shownBy: [["findings/facility/laterLease", "Stated risks of a purchase whose lot was let again"]],
    sparedBy: [[SPARED, "sells no leased lot after a breach on paper"]],
  },
  3: {
    place: "Sales.startAuction",
    reason: "a fixed reserve price delays honest sales",
    shownBy: [
      [AGENT_LIMITS, "without an agent, a lone bidder's price falls"],
      [AGENT_LIMITS, "stated risk: in a weak market"],
      [AGENT_LIMITS, "a dishonest agent halves"],
      [AGENT_LIMITS, "an operator that has no rival"],
      [LENDING_RISKS, "without an independent bidder"],
    ],
    sparedBy: [[AGENT, "gives a lone bidder no price below book value"]],
  },
  4: {
    place: "Sales.offerLot",
    reason: "no contract can tell a gift from rent, or a sham lease from a good one",
    shownBy: [
      [FACILITY_RISKS, "leaves a sequential pool's notes"],
      [FACILITY_RISKS, "lets gifts of 900,000 put off the enforcement"],
    ],
    sparedBy: [
      [AGENT, "lets the agent sell a pool's idle lot"],
      [AGENT, "lets the agent sell although gifts pay the debt service"],
    ],
  },
  5: {
    place: "Covenants.accelerate",
    reason: "only a smaller loan ends it, and an issuer can accept the gap in the prospectus",
    shownBy: [[CLOCKS, "its gap stays a risk"]],
    sparedBy: [[CLOCKS, "has no gap, and loses nothing"]],
  },
  6: {
    place: "Invoice.compute",
    reason: "only the operator's hosts measure",
    shownBy: [[AGENT_LIMITS, "the lenders of a loan with a gap lose if its operator meters no hour"]],
    sparedBy: [
      [AGENT, "leaves service credits to a borrower"],
      [CLOCKS, "has no gap, and loses nothing"],
      [SPARED, "invoices a listed lease without credits in full"],
    ],
  },
  8: {
    place: "Telemetry.resolve",
    reason: "an automatic end lets lessees erase rent",
    shownBy: [["findings/telemetry/lateResolution", "holds an hourly escrow until"]],
    sparedBy: [["findings/telemetry/lateResolution", "holds no escrow of a take-or-pay lease"]],
  },
  15: {
    place: "Enforcement.redemptionAssets",
    reason:
      "a table is an agreed price, and the issuer's tools refuse a low one unless the prospectus leads with its yield to worst",
    shownBy: [
      ["findings/facility/yieldToWorst", "is what a sponsor can really leave the equity"],
      ["findings/facility/breachBeforePayoff", "makes the payoff cheaper"],
    ],
    sparedBy: [
      [AGENT, "calls a purchase only at its table"],
      [SPARED, "refuses the payoff of a purchase that has no call date"],
      [SPARED, "pays a called loan's lenders in full"],
    ],
  },
  16: {
    place: "Raise._requireAsListed",
    reason: "listing the lots avoids it",
    shownBy: [["findings/facility/borrowerIsNotTheOperator", "a loan that lists no lots"]],
    sparedBy: [
      [AGENT, "lends on no listed lot that the borrower does not operate"],
      ["findings/facility/breachFreesTheLot", "a breach on paper gave the operator"],
    ],
  },
  17: {
    place: "Payments._collect",
    reason:
      "only that transfer shows that the facility itself can use the token, and USDC and Ethereum's USDT accept it",
    shownBy: [[BLOCKLISTED, "if the token refuses a transfer of zero"]],
    sparedBy: [[AGENT, "runs its dates, enforces and closes while the leases are blocklisted"]],
  },
  18: {
    place: "Sales.buy",
    reason: "an auction must stay open until the debt is paid",
    shownBy: [[AGENT_LIMITS, "a bid just before the payoff takes one of a pool's lots"]],
  },
  19: {
    place: "Raise._draw",
    reason: "the limit protects investors",
    shownBy: [["findings/facility/soldAfterAnOutage", "if downtime has lowered the limit"]],
  },
  20: {
    place: "Leases.endPurchase",
    reason: "`operator lease hand-over` avoids both",
    shownBy: [
      ["findings/lease/lotPassedDirectly", "passes a bought lot directly"],
      ["findings/lease/lotLeftInTheLeases", "stays a risk for a late seller"],
    ],
  },
  21: {
    place: "Bonds.slashDuplicate",
    reason: "no proof shows intent",
    shownBy: [["findings/bond/namesOfAGpu", "its whole bond of 500,000"]],
  },
  22: {
    place: "Covenants.declareCountry",
    reason: "no contract tells staged breaches from real ones",
    shownBy: [["findings/facility/fixedForGood", "stages and cures in turn"]],
  },
  23: {
    place: "Sales.buy",
    reason: "sham leases would otherwise bind the buyer",
    shownBy: [["findings/lease/optionBindsTheBuyer", "holds no option against the buyer"]],
  },
  24: {
    place: "Facility.buySeen",
    reason: "the operator could otherwise void every bid",
    shownBy: [["findings/facility/lotOnAuction", "if a swap has hidden the revocation"]],
  },
  25: {
    place: "Leases.declareDefault",
    reason: "a sponsor could buy any vote on amendments",
    shownBy: [["findings/facility/fixedForGood", "what nobody can change in a running deal"]],
  },
  26: {
    place: "Telemetry.setConfig",
    reason: "meters cannot be proven on-chain, and `govern` checks bonds",
    shownBy: [["findings/bond/oracleUnbondsAhead", "loses it if the withdrawal was requested"]],
  },
  27: {
    place: "Registry.attest",
    reason: "the remedy slashed honest repairs",
    shownBy: [["findings/bond/auditorShortensTheEvidence", "Stated risk of an auditor's key"]],
  },
  28: {
    place: "Raise._draw",
    reason: "dismissing lots is a graver power",
    shownBy: [["findings/telemetry/waitingLotLosesItsValue", "A lot that waits for a place"]],
  },
  29: {
    place: "Registry.proveDuplicate",
    reason: "only an auditor can match the names",
    shownBy: [["findings/bond/namesOfAGpu", "under another of its names"]],
  },
  33: {
    place: "Stops.stop",
    reason: "a buyer who could leave an auctioned term freely would hold a free option",
    shownBy: [
      ["findings/compute/forwardComplaint", "a complaint about auctioned hours"],
      ["findings/compute/absentBuyer", "an absent buyer who is locked out"],
    ],
  },
  35: {
    place: "Sales.offerLot",
    reason: "a sham lease would otherwise block the sale of an idle lot",
    shownBy: [
      [AGENT_LIMITS, "a dishonest agent sells a lot that was let again"],
      [CLOCKS, "calls that were scheduled long before their cause"],
    ],
  },
  36: {
    place: "Sales.offerLot",
    reason: "a standstill bridges that wait",
    shownBy: [[CLOCKS, "a hold that is scheduled at an auction's end"]],
  },
  37: {
    place: "Payments.collectWaiting",
    reason: "the dates and the enforcement would otherwise wait for ever",
    shownBy: [[BLOCKLISTED, "get a deal enforced whose lessee is willing to pay"]],
  },
  38: {
    place: "Markets.withdraw",
    reason: "an earlier wind-up would let one late rent end a sound market",
    shownBy: [
      [LENDING_RISKS, "lets one depositor leave whole after a public default"],
      [LENDING_RISKS, "has deposited its own loan"],
      [LENDING_RISKS, "never winds up while its facility is blocklisted"],
    ],
  },
  39: {
    place: "Markets.supply",
    reason: "the meters show a fire only after days, and an operator could steer any other price for deposits",
    shownBy: [
      [LENDING_RISKS, "takes deposits for a week after a fire"],
      [LENDING_RISKS, "takes a deposit at par months after a default"],
      ["findings/multisig/staleBatches", "an earlier lender leaves with a deposit"],
    ],
  },
  40: {
    place: "ClassPrice.showAlive",
    reason: "only the operator's hosts measure, and it can wait out any delay",
    shownBy: [
      [LENDING_RISKS, "whose borrower knew two hours before"],
      [LENDING_RISKS, "whose operator forges the readings"],
      [LENDING_RISKS, "because lots are weighted by cost"],
    ],
  },
  41: {
    place: "Markets.borrow",
    reason: "a borrower could pass any reserve of cash by a brief deposit",
    shownBy: [[LENDING_RISKS, "borrows each repayment again"]],
  },
  42: {
    place: "Markets.repayFromIncome",
    reason: "a payment date cannot visit every loan",
    shownBy: [[LENDING_RISKS, "most if nobody sweeps"]],
  },
  43: {
    place: "ClassPrice.price",
    reason: "no contract knows what hardware has cost",
    shownBy: [[LENDING_RISKS, "against a cost that it has overstated"]],
  },
};
