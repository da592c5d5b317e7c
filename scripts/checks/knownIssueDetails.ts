// What docs/rules/known-issues.md says of each issue of server/protocol/financing/knownIssues.ts, and its tests.

/** A test file below test/, without its ending, and a part of the title of a test or a group in it. */
export type TestName = readonly [file: string, title: string];

export interface IssueDetails {
  /** `Contract.function`, where the contract has a file of its own name. */
  readonly place: string;
  /** Who causes the loss, and how. */
  readonly move: string;
  /** The most that it can cost, as a rule. */
  readonly bound: string;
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
    move: "An operator stops its meters, and a security agent that colludes or does not inspect the lot settles it as lost.",
    bound: "the lot's worth with its rent, less the agent's payment",
    reason: "no contract can see a fire",
    shownBy: [[DOORS, "a table of call prices binds only a call"]],
    sparedBy: [
      [AGENT, "frees no lot for a feigned casualty"],
      [SPARED, "repays a loan on one lot in full after a feigned casualty"],
    ],
  },
  2: {
    place: "Sales._requireForSale",
    move: "Once a lot's listed lease is over, nothing protects a later one. The operator can fake downtime to lower its rent, or provoke early amortisation, buy the lot once the senior debt is repaid, and end the lease.",
    bound: "the later lease's rent",
    reason: "a sham lease could otherwise block every sale",
    shownBy: [["findings/facility/laterLease", "Stated risks of a purchase whose lot was let again"]],
    sparedBy: [[SPARED, "sells no leased lot after a breach on paper"]],
  },
  3: {
    place: "Sales.startAuction",
    move: "Unless the security agent holds the price and finds bidders, an operator without a rival waits while it falls. Without listed rent, it falls by a fifth a month if the agent is absent, and by half if the agent colludes. A held price still follows book value down.",
    bound: "the lot's worth",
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
    move: "A lessee stops paying, while gifts or a pool's other rents pay the debt service. Only the security agent can then offer a purchase's lot, or accelerate a loan. Sequential pools and balloons lose most if it is absent.",
    bound: "the hardware's fall in value until the sale",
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
    move: "A borrower pays itself just enough rent to avoid a default and a lasting breach, and stops when the collateral covers least.",
    bound: "the gap, and what a sale brings less than book value",
    reason: "only a smaller loan ends it, and an issuer can accept the gap in the prospectus",
    shownBy: [[CLOCKS, "its gap stays a risk"]],
    sparedBy: [[CLOCKS, "has no gap, and loses nothing"]],
  },
  6: {
    place: "Invoice.compute",
    move: "An operator withholds or falsifies readings, so that its lessee pays less on-chain, and keeps the revenue.",
    bound: "the gap, and what a sale brings less than book value",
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
    move: "If neither the risk manager nor the administrator ever acts, a halt never ends.",
    bound: "the escrows, deposits and payments that wait for meters",
    reason: "an automatic end lets lessees erase rent",
    shownBy: [["findings/telemetry/lateResolution", "holds an hourly escrow until"]],
    sparedBy: [["findings/telemetry/lateResolution", "holds no escrow of a take-or-pay lease"]],
  },
  15: {
    place: "Enforcement.redemptionAssets",
    move: "The factory accepts any table of call prices. Under a low one, the sponsor lowers the price by a staged breach, or waits until a rating expires.",
    bound: "the equity's profit beyond the deal's table of call prices, and the fees due",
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
    move: "Such a loan draws on any operator's lot. That operator stages a breach, so that rent repays the borrower's equity and frees the lot. The tools create no such loan, and a guarded deployment admits none.",
    bound: "the lots' worth",
    reason: "listing the lots avoids it",
    shownBy: [["findings/facility/borrowerIsNotTheOperator", "a loan that lists no lots"]],
    sparedBy: [
      [AGENT, "lends on no listed lot that the borrower does not operate"],
      ["findings/facility/breachFreesTheLot", "a breach on paper gave the operator"],
    ],
  },
  17: {
    place: "Payments._collect",
    move: "The issuer of a token that refuses a transfer of zero blocklists `Leases` while a facility has money there. No date runs, so no payment is ever missed.",
    bound: "the facility's cash and its enforcement, while the blocklisting lasts",
    reason:
      "only that transfer shows that the facility itself can use the token, and USDC and Ethereum's USDT accept it",
    shownBy: [[BLOCKLISTED, "if the token refuses a transfer of zero"]],
    sparedBy: [[AGENT, "runs its dates, enforces and closes while the leases are blocklisted"]],
  },
  18: {
    place: "Sales.buy",
    move: "In enforcement, any bidder buys one of a pool's lots just before the borrower's payoff. Any loan's payoff also waits while a payment date is due.",
    bound: "that lot's worth, less its price",
    reason: "an auction must stay open until the debt is paid",
    shownBy: [[AGENT_LIMITS, "a bid just before the payoff takes one of a pool's lots"]],
  },
  19: {
    place: "Raise._draw",
    move: "The sponsor draws after an outage, without the selling operator's new consent.",
    bound: "the agreed price times the share of downtime",
    reason: "the limit protects investors",
    shownBy: [["findings/facility/soldAfterAnOutage", "if downtime has lowered the limit"]],
  },
  20: {
    place: "Leases.endPurchase",
    move: "If a seller passes an unpledged lot directly, its lessee passes it on and reclaims the price. A late hand-over strands the lot.",
    bound: "the lot",
    reason: "`operator lease hand-over` avoids both",
    shownBy: [
      ["findings/lease/lotPassedDirectly", "passes a bought lot directly"],
      ["findings/lease/lotLeftInTheLeases", "stays a risk for a late seller"],
    ],
  },
  21: {
    place: "Bonds.slashDuplicate",
    move: "An operator registers a GPU that its seller still lists, and anyone proves that.",
    bound: "the bond, and the lot's value while frozen",
    reason: "no proof shows intent",
    shownBy: [["findings/bond/namesOfAGpu", "its whole bond of 500,000"]],
  },
  22: {
    place: "Covenants.declareCountry",
    move: "The operator breaches and cures a covenant in turn.",
    bound: "the delay of the equity's income",
    reason: "no contract tells staged breaches from real ones",
    shownBy: [["findings/facility/fixedForGood", "stages and cures in turn"]],
  },
  23: {
    place: "Sales.buy",
    move: "An operator provokes an auction, which cancels all options and can end an unlisted lease.",
    bound: "that lease and those options",
    reason: "sham leases would otherwise bind the buyer",
    shownBy: [["findings/lease/optionBindsTheBuyer", "holds no option against the buyer"]],
  },
  24: {
    place: "Facility.buySeen",
    move: "An operator swaps or moves GPUs without changing the evidence class.",
    bound: "the bid",
    reason: "the operator could otherwise void every bid",
    shownBy: [["findings/facility/lotOnAuction", "if a swap has hidden the revocation"]],
  },
  25: {
    place: "Leases.declareDefault",
    move: "Anyone declares a default that the payee would waive. Nobody can correct an invoice, or replace a sponsor, operator, lessee or payee.",
    bound: "the remaining rent and fees",
    reason: "a sponsor could buy any vote on amendments",
    shownBy: [["findings/facility/fixedForGood", "what nobody can change in a running deal"]],
  },
  26: {
    place: "Telemetry.setConfig",
    move: "An oracle serves without a standing bond, or a quorum files false meters that no proof can refute.",
    bound: "the bonds that are not forfeited",
    reason: "meters cannot be proven on-chain, and `govern` checks bonds",
    shownBy: [["findings/bond/oracleUnbondsAhead", "loses it if the withdrawal was requested"]],
  },
  27: {
    place: "Registry.attest",
    move: "An auditor attests an accomplice's copy of a lot at a higher level, or after shortening the original's evidence. The original is then at fault.",
    bound: "the lot's bond, and its value while frozen",
    reason: "the remedy slashed honest repairs",
    shownBy: [["findings/bond/auditorShortensTheEvidence", "Stated risk of an auditor's key"]],
  },
  28: {
    place: "Raise._draw",
    move: "An auditor or a quorum fills the reports' 350 places for good, and a sponsor draws on a lot that waits.",
    bound: "that lot's hourly rent, credits and appraised value",
    reason: "dismissing lots is a graver power",
    shownBy: [["findings/telemetry/waitingLotLosesItsValue", "A lot that waits for a place"]],
  },
  29: {
    place: "Registry.proveDuplicate",
    move: "An operator registers GPUs by serial, and again by UUID or attestation id.",
    bound: "one advance",
    reason: "only an auditor can match the names",
    shownBy: [["findings/bond/namesOfAGpu", "under another of its names"]],
  },
  33: {
    place: "Stops.stop",
    move: "A seller locks its buyer out, and signs the hours as available.",
    bound: "the hours' price and their rise in value",
    reason: "a buyer who could leave an auctioned term freely would hold a free option",
    shownBy: [
      ["findings/compute/forwardComplaint", "a complaint about auctioned hours"],
      ["findings/compute/absentBuyer", "an absent buyer who is locked out"],
    ],
  },
  35: {
    place: "Sales.offerLot",
    move: "A dishonest agent offers a lot whose listed lease is over, and a friend's purchase ends the later lease. The administrator fails to cancel the call, which the agent may have scheduled long before its cause.",
    bound: "the later lease's rent, and the lot's worth less its price",
    reason: "a sham lease would otherwise block the sale of an idle lot",
    shownBy: [
      [AGENT_LIMITS, "a dishonest agent sells a lot that was let again"],
      [CLOCKS, "calls that were scheduled long before their cause"],
    ],
  },
  36: {
    place: "Sales.offerLot",
    move: "The agent can neither raise a price nor withdraw an offer, and a price goes on falling during the agent's seven days.",
    bound: "the fall until its next call",
    reason: "a standstill bridges that wait",
    shownBy: [[CLOCKS, "a hold that is scheduled at an auction's end"]],
  },
  37: {
    place: "Payments.collectWaiting",
    move: "The token's issuer blocklists `Leases`, so no lessee can pay. The dates run without rent, and the deal is enforced unless the agent grants a standstill.",
    bound: "the remaining rent, and the lot's worth less its price",
    reason: "the dates and the enforcement would otherwise wait for ever",
    shownBy: [[BLOCKLISTED, "get a deal enforced whose lessee is willing to pay"]],
  },
  38: {
    place: "Markets.withdraw",
    move: "A depositor withdraws at par after a lessee's default, and leaves its part of the loss to the others. The wind-up can begin four months later, and never while the facility is blocklisted. A holder can prepare for a fire by depositing its own loan, and neither the wait nor the pause stops that withdrawal.",
    bound: "the idle cash and the repayments until the wind-up",
    reason: "an earlier wind-up would let one late rent end a sound market",
    shownBy: [
      [LENDING_RISKS, "lets one depositor leave whole after a public default"],
      [LENDING_RISKS, "has deposited its own loan"],
      [LENDING_RISKS, "never winds up while its facility is blocklisted"],
    ],
  },
  39: {
    place: "Markets.supply",
    move: "A deposit buys a part of the loans at par while the shares have any price: for a week after a fire, and after a default until the facility stops performing. An earlier depositor can leave with it. The tools refuse a deposit in trouble that they can see, but not one from a saved batch.",
    bound: "that deposit",
    reason: "the meters show a fire only after days, and an operator could steer any other price for deposits",
    shownBy: [
      [LENDING_RISKS, "takes deposits for a week after a fire"],
      [LENDING_RISKS, "takes a deposit at par months after a default"],
      ["findings/multisig/staleBatches", "an earlier lender leaves with a deposit"],
    ],
  },
  40: {
    place: "ClassPrice.showAlive",
    move: "An operator warns a borrower two hours before it removes the GPUs, or forges readings after a fire. The held money is then paid out. Lots count by cost, so a tenth of that can burn unseen, even if it is a new lot with most of the value.",
    bound: "the market's idle cash",
    reason: "only the operator's hosts measure, and it can wait out any delay",
    shownBy: [
      [LENDING_RISKS, "whose borrower knew two hours before"],
      [LENDING_RISKS, "whose operator forges the readings"],
      [LENDING_RISKS, "because lots are weighted by cost"],
    ],
  },
  41: {
    place: "Markets.borrow",
    move: "A borrower borrows each repayment again, so that its depositors get no cash until the guardian pauses new loans.",
    bound: "a wait for the rest of the tranche's life, at up to 15 % a year",
    reason: "a borrower could pass any reserve of cash by a brief deposit",
    shownBy: [[LENDING_RISKS, "borrows each repayment again"]],
  },
  42: {
    place: "Markets.repayFromIncome",
    move: "The income of posted shares repays their loan only when somebody calls this, and depositors gain by waiting. The keeper calls it after each payment date, and so can the borrower.",
    bound: "15 % a year on the income that waits",
    reason: "a payment date cannot visit every loan",
    shownBy: [[LENDING_RISKS, "most if nobody sweeps"]],
  },
  43: {
    place: "ClassPrice.price",
    move: "A sponsor registers its lots above their cost, buys its own tranche A, and borrows against it. Only the auditor and the risk manager check that. The tools create no market for a tranche that its sponsor, operator or lessees mostly hold, but cannot see a friend's wallet.",
    bound: "the market's deposits",
    reason: "no contract knows what hardware has cost",
    shownBy: [[LENDING_RISKS, "against a cost that it has overstated"]],
  },
};
