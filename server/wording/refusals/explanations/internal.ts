/** Errors that no input to a command, the API or the portal causes, by the reason why. */
export const INTERNAL = {
  "Only another contract of the deployment makes the call": `
    AccessManagerUnauthorizedConsume AdaptiveRate_NotMarkets ClassToken_NoShares ClassToken_NotFacility
    ClassToken_NotListed ClassToken_TooMuchIncome Facility_ClaimNotBacked Lease_NotCreditor Lease_NotLinked`,
  "It checks constants and steps with which Rackbond itself sets contracts up": `
    AccessManagerInvalidInitialAdmin Bonds_BadShares Bonds_UnbondingTooLong Bonds_UnbondingTooShort
    ComputeIndex_BadLimits Disputes_BadSettings Disputes_UnbondingTooShort FailedDeployment Faults_NotCreating
    InvalidInitialization Lease_NoFactory Lease_NotLinker Valuation_BadLimits Valuation_NoMaxAge
    Vault_BadDiscount Vault_NotDeployer`,
  "A library declares it for a case that the contracts do not reach": `
    AccessManagedRequiredDelay CheckpointUnorderedInsertion CloneArgumentsTooLong InvalidAccountNonce
    InvalidShortString NotInitializing StringTooLong`,
  "Only an older deployment has it, in a call that no command makes": `
    Bonds_CoverExpired Bonds_CoverStands Bonds_InHearing Bonds_LossDismissed Bonds_LossOpen Bonds_NoLoss
    Bonds_NotInsurer Bonds_OtherAsset Leverage_BorrowedTooMuch Leverage_PostedTooFew Leverage_ProceedsTooSmall
    Leverage_SoldTooMany Leverage_WrongOrder Market_AlreadyFlagged Market_Healthy Market_LendsShares Market_NotFlagged
    Market_PriceAbove Market_SignatureExpired Market_WrongNonce Market_WrongSigner`,
  "It checks what one part of the program passes to another": `
    Abi_NoInput Abi_NotAStruct Abi_NotOneFunction Abi_TwoStructsOneName Aggregate_LotTwice Files_NoLine
    Files_UnknownKind Key_Closed Key_WrongSender Lot_Empty Migration_Misnumbered Number_Negative Outbox_WrongState
    Signer_NotAMessage Store_NotHex Tree_BadLeaves Tree_NoLeaf Tree_NoRange`,
  "It carries the text of an exception that the program did not foresee": "Portal_Failed Thread_Failed",
};
