/** Leases and their drafts, the price index, and the compute market. */
export const LEASES = {
  Lease_BadEfficiency:
    "The efficiency clause is incomplete. Give a metric, a target, a power price, and a share and a cap between 0 and 100 %, or none of them.",
  Lease_BadExit:
    "The notice or renewal terms are not valid. Give at most 366 days of notice, a renewal's months and rent together, and at most 240 months in all.",
  Lease_BadIndex:
    "The index terms do not fit the pricing. Give an indexed lease an index, a share above 0 and a cap not below its floor, and other leases none of these.",
  Lease_BadPayment:
    "The payment terms are out of range. Give at most 91 days to pay and 366 to cure, a late fee of at most 100 %, and prepaid months only within the term of a fixed rent.",
  Lease_BadPeriods: "The term is out of range. Give 1 to 240 months.",
  Lease_BadRent:
    "The rent does not fit the pricing. Give a take-or-pay lease only a monthly rent, a metered lease only an hourly rate, and an indexed lease neither.",
  "Lease_BadSignature Draft_BadSignature":
    "The signature is not that of the lessee {lessee} on these terms. Have the lessee sign the current draft.",
  Lease_Bought:
    "The lessee has bought the lot of lease {leaseId}, so the lease cannot be changed or pledged. Finish the purchase with `rackbond operator lease hand-over`.",
  Lease_HandOverOpen: "The seller has until {untilAt} to hand the lot over. End the purchase after that time.",
  Lease_IndexNotFixed:
    "The index for this month is not fixed. Settle when it is, or from {floorFromAt} on at the lease's floor.",
  Lease_LotRetired: "Lot {lotId} is retired and cannot be leased. Choose a lot that is in service.",
  Lease_NoAnswer:
    "The lender's contract {asked} did not answer, usually for lack of gas. Send the call by itself, with a higher gas limit. To hand over a bought lot, call the facility's completePurchase.",
  Lease_NoAsset: "The terms name no token for the rent. Give the token's address.",
  Lease_NoOption:
    "Lease {leaseId} has no such option to buy or renew, or it has been used or ended. Ask the operator for a new lease or a sale.",
  Lease_NotEnded: "Lease {leaseId} has months that are not invoiced. Wait for its end, and settle every month first.",
  Lease_NotHandedOver:
    "The lot does not yet belong to its buyer {purchaser}. Have any lien released and the lot passed to the buyer first.",
  Lease_NotLienHolder: "Only {holder}, which holds the lien on the lot, can do this. Send the call from that account.",
  Lease_NotMidnight: "The lease does not start at the beginning of a day. Give a midnight in UTC.",
  Lease_NotNet:
    "A triple-net lease has a fixed rent without adjustments. Choose take-or-pay pricing, and remove the service levels and the efficiency clause.",
  Lease_NotPayee: "{caller} does not receive the rent of lease {leaseId}. Use the payee's account.",
  Lease_Owing: "Lease {leaseId} has unpaid invoices. Pay them first.",
  Lease_PriceTooLow:
    "The option's price is below the lender's release price for the lot. Try again when more of the debt is repaid.",
  Lease_SlaTooLong: "The lease has too many service levels. Give at most 8.",
  Lease_SlaUnsorted:
    "The service levels are out of order. List them with falling availability and rising credits of at most 100 %.",
  Lease_StartTooFar: "The lease starts too far ahead. Choose a start within 366 days.",
  Lease_TermsUsed: "These signed terms have opened lease {leaseId} already. Draft new terms for another lease.",
  Lease_TooLarge: "An amount in the terms is too large to store. Check its unit and decimals.",
  Lease_TooLate:
    "Lease {leaseId} ends at {endAt}, before this would take effect. Let it run out, or agree a new lease.",
  Lease_TooManyCountries: "The lease allows too many countries. Name at most 16, or none to allow all.",
  Lease_UnknownPeriod:
    "Lease {leaseId} has no such month. Choose one of its {periodCount}; the contract counts them from 0.",
  Lease_WrongCountry:
    "The lot is in a country that the lease does not allow. Add that country to the terms, or choose another lot.",
  Lease_WrongPeriod: "Months are invoiced in order, and once. Settle period {expectedIndex} of lease {leaseId} next.",
  Lease_ZeroAssets:
    "There is nothing to move: the amount, the escrow or the debt is zero. Check the balances with `rackbond lessee show`.",
  Maintenance_NotAgreed:
    "The month's maintenance would exceed the hours that the lessee agreed to ({agreedCount}). Shorten the window, or ask the lessee for more.",
  Draft_NotLessee: "The draft is for the lessee {lessee}. Sign it with that account.",
  Draft_NotOperator: "Only the operator of lot {lotId} can draft its lease. Use the operator's account.",
  Draft_UnknownLot: "The server knows no lot {lotId}. Check the id, or wait a moment if the lot was just registered.",
  Draft_TooMany: "The operator has reached the limit of {maxCount} on open drafts. Withdraw one first.",
  Draft_NoSteps: "This deployment cannot open a lease with rent in steps.",
  Draft_Withdrawn: "The draft was withdrawn, so it cannot be signed.",
  Draft_LesseeNotDeployed:
    "The lessee's smart account is not on the chain yet, so the contract cannot check its signature.",
  Draft_Opened: "The draft has become a lease and cannot be withdrawn. Give notice instead, if the lease allows it.",
  Invoice_TooMany: "There are more invoices than one file holds.",
  ComputeIndex_BadRate: "The quote of {publisher} is zero or too large. Leave it out, or ask for a corrected one.",
  ComputeIndex_BadSignature:
    "The quote is not signed by {publisher} for this deployment. Ask that publisher to sign it again.",
  ComputeIndex_DayNotOver: "The day is not over. Fix its rate from {overAt} on.",
  ComputeIndex_Deviation:
    "The rate is too far from the one fixed for {lastDayAt}. Check the quotes; the limit lapses 30 days after that day.",
  ComputeIndex_Fixed: "The rate of {dayAt} is fixed already and cannot change. No action is needed.",
  ComputeIndex_NotListed:
    "{publisher} is not a listed publisher. Leave its quote out, or have it listed with `rackbond govern list-publisher`.",
  ComputeIndex_OtherQuote:
    "The quote of {publisher} is for another model or day than the first. Send one model and day in each call.",
  ComputeIndex_Spread:
    "The quotes are too far apart. Ask the publishers to check their prices, or leave out an outlier if enough quotes remain.",
  ComputeIndex_TooFewQuotes:
    "There are too few quotes for the day. Collect those of at least {neededCount} different publishers.",
  ComputeIndex_TooManyPublishers: "The index has its 32 publishers. Remove one first.",
  ComputeIndex_Unsorted:
    "The quote of {publisher} is out of order or repeated. Sort the quotes by address, one for each publisher.",
  ComputeIndex_WrongSignatureCount:
    "The numbers of quotes and signatures differ. Give one signature for each quote, in the same order.",
  Compute_AllSettled: "Every hour of the series is settled. No action is needed.",
  Compute_IndexNotFixed:
    "Settlement waits for the index rate of {dayAt}. Try again when it is fixed, or after {untilAt}.",
  Compute_KeyTooLong: "The SSH key is longer than 1,024 bytes. Use a shorter one, such as Ed25519.",
  Compute_NoDoubt:
    "The lot backs its series, or its grace after a swap still runs. Try again when that has ended. Before 0.4.0, call `doubt` and wait a week.",
  Compute_NotSettled:
    "The series is settled only up to {settledUntilAt}. Settle the later hours with `rackbond compute settle` once they are final.",
  Compute_NothingHeld:
    "{account} holds no such right, or has no money to collect. Check it with `rackbond compute positions`.",
  Compute_OtherAsset: "The market does not trade in {asset}. Price the series in {marketAsset}.",
  Compute_OtherModel: "The series names another GPU model than its lot has. Give the lot's model.",
  Compute_PartOfGpu:
    "A right moves only in whole GPUs for all of its hours. Transfer a multiple of {hourCount}, or split the right first.",
  Compute_UnknownSeries: "There is no such series or right. Check the id with `rackbond compute list --all`.",
  Match_BadHours: "The spot market does not sell these hours.",
  Dispatch_AllocatedBeyondSite:
    "More GPUs are allocated than the site has. Check --gpus against the allocated GPUs of that hour.",
};
