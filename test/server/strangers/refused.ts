import type { FunctionName } from "./stranger.ts";

const named = (contract: string, verbs: string) =>
  verbs.split(" ").map((verb) => `${contract}.${verb}` as FunctionName);

/** The functions without a case, by reason. Each is still called with all fields at either end, and must refuse that. */
export const WITHOUT_CASE: Readonly<Record<string, readonly FunctionName[]>> = {
  "the access manager checks the caller's role itself": [
    ...named("authority", "cancel consumeScheduledOp execute grantRole revokeRole schedule"),
    ...["registry", "telemetry", "facilities", "gate", "valuation", "computeIndex", "markets", "bonds", "disputes"]
      .concat("exchange", "currencies", "referenceRates", "facility", "classToken")
      .flatMap((contract) => named(contract, "setAuthority")),
  ],
  "only another contract or the deployer may call it": [
    ...named("leases", "link setFactory remit remitCapped foreclose endOptions endSubordinate"),
    ...named("facilities", "cloneNext"),
    ...named("facility", "initialize payClaim redeem"),
    ...named("classToken", "initialize mint burn accrue accrueLoss"),
  ],
  "only a party that a deal or an office has named may call it": [
    ...named("facility", "draw refinance withdraw payOff"),
    ...named("facilities", "nameSuccessor"),
    ...named("classToken", "keepSeat freeSeat"),
    ...named("gate", "revoke"),
  ],
  "it takes only what oracles, publishers or an auditor have signed": [
    ...named("telemetry", "submit skip"),
    ...named("faults", "proveDoubled proveFalseLeaf proveFalseSignature proveTwoReports"),
    ...named("computeIndex", "fix"),
    ...named("statements", "record withdraw"),
    ...named("compute", "prove"),
  ],
  "it needs a whole day of reports, and stores only what they say": [
    ...named("valuation", "observe"),
    ...named("lotFeed", "update"),
  ],
  "it needs a facility that raises money, has broken a covenant or winds up, which a stranger cannot bring about": [
    ...named("facility", "subscribe startFunding startPerforming declareFailed refund ratchet declareRelated"),
    ...named("facility", "declareLtv declareCoverage declareCountry declareAmortisation"),
    ...named("facility", "declareInterestDefault declareMaturityDefault cureLtv cureCoverage cureCountry"),
    ...named("facility", "release completePurchase startAuction buy buySeen close"),
    ...named("markets", "collect"),
  ],
  "it needs two recorded meters of every pledged lot, and stores only an hour of them": named(
    "classPrice",
    "showAlive",
  ),
  "it needs an account that an office has declared lost": named("markets", "recover"),
  "it needs a currency that an office has listed": named("currencies", "fix convertIndex"),
  "it needs a payment that the token has refused": named("compute", "collect"),
};
