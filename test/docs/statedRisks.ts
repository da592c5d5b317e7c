import type { TestName } from "../../scripts/checks/knownIssueDetails.ts";

// Tests that pin a loss which is no known issue, by the section of the manual that states it. Each is a test file below
// test/, without its ending, and a part of the title of a test or a group in it.

export const STATED_RISKS: Record<string, TestName[]> = {
  "docs/rules/limits.md#stablecoin-and-governance": [
    ["findings/facility/stablecoinRisks", "the issuer of the settlement token"],
  ],
  "docs/rules/limits.md#lessee-default": [["findings/facility/statedRisks", "of a forfeited deposit"]],
  "docs/rules/limits.md#late-draws-and-outages": [
    ["findings/facility/rentKeptByALateDraw", "stays a risk of one rent"],
  ],
  "docs/rules/limits.md#illiquidity": [["findings/facility/formerLeaseRefused", "still waits a year to close"]],
  "docs/rules/module-risks.md#lending-on-shares": [
    ["findings/capital/statedRisks", "a listed contract that cannot call claim"],
    ["findings/capital/statedRisks", "the credit risk of depositors"],
    ["findings/capital/lendingDeployed", "takes by a false price source"],
  ],
  "docs/rules/module-risks.md#gpu-hours": [["findings/compute/spotLockout", "a spot buyer who is locked out"]],
  "docs/rules/threats.md#offices": [["findings/facility/officesChooseTheBidder", "chooses who may bid"]],
  "docs/rules/deal.md#8-limits": [
    ["findings/facility/unpaidFeeAndPausedDraws", "small losses that stay"],
    ["findings/facility/borrowerCannotStopTheSale", "the fee that is due stays a risk"],
  ],
  "docs/rules/telemetry.md#10-limits": [["findings/telemetry/haltingSigners", "for their last unrecorded day"]],
  "docs/guide/sponsor.md#draw": [["findings/facility/priceOfADraw", "stays a risk: a Safe's saved draw fails"]],
  "docs/guide/sponsor.md#several-deliveries": [
    ["job/deliveries", "no contract makes the sponsor pay it"],
    ["job/deliveries", "the lender loses on one facility"],
  ],
  "docs/guide/amending.md": [["findings/facility/amendment", "the borrower gets the trapped cash"]],
  "docs/guide/multisig.md": [["findings/multisig/staleBatches", "Batches that are executed after a fire"]],
};
