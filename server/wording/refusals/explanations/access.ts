/** Roles, credentials, and the tokens of shares and GPU-hours. */
export const ACCESS = {
  AccessManagedInvalidAuthority:
    "{authority} is not a contract, so it cannot manage roles. Give the address of an access manager.",
  AccessManagedUnauthorized:
    "{caller} lacks the role that this function needs. Use a holder's account; `rackbond govern offices` lists them.",
  AccessManagerAlreadyScheduled:
    "The same call is proposed already. Execute that proposal when its delay is over, or cancel it.",
  AccessManagerBadConfirmation:
    "An account can give up only its own role. Send the call from the account that it names.",
  AccessManagerExpired: "The proposal was not executed in time and has expired. Propose the call again.",
  AccessManagerLockedFunction: "The role of this function is fixed. Leave it out of the functions that you assign.",
  AccessManagerLockedRole: "Role {roleId} is built in and cannot be changed in this way. Choose another role.",
  AccessManagerNotReady:
    "The proposal's delay is not over. Execute it after the time that `rackbond govern list` shows.",
  AccessManagerNotScheduled:
    "This account has no open proposal for this call. Propose it with `rackbond govern propose`, and execute it after the delay.",
  AccessManagerUnauthorizedAccount:
    "{msgsender} does not hold role {roleId}. Use a holder's account; `rackbond govern offices` lists them.",
  AccessManagerUnauthorizedCall:
    "{caller} lacks the role for this call, proposed it for too early a time, or proposed a call that has no delay. Check the role and its delay with `rackbond govern functions`.",
  AccessManagerUnauthorizedCancel:
    "Only the proposer, an administrator or the role's guardian can cancel a proposal. Use one of these accounts.",
  AddressEmptyCode: "There is no contract at {target}. Check the address and the chain.",
  FailedCall: "The called contract failed without a reason. Check its address, the function and the gas limit.",
  InsufficientBalance:
    "The call passes on more of the chain's own coin than the contract has. Send it without a value.",
  ReentrancyGuardReentrantCall:
    "The contract was called again while one of its calls was still running. Send the calls one after the other, and not from a callback.",
  "SafeCastOverflowedIntDowncast SafeCastOverflowedUintDowncast":
    "The number {value} does not fit the {bits} bits that store it. Check its unit and decimals, and give a smaller one.",
  Settlement_WrongAmount:
    "The token {asset} delivered another amount than was sent, as tokens with a transfer fee do. Use a token without such a fee, or wait until its issuer removes it.",
  ECDSAInvalidSignature: "No signer can be recovered from the signature. Sign the message again.",
  ECDSAInvalidSignatureLength: "The signature has the wrong length. Give all 65 bytes of r, s and v.",
  ECDSAInvalidSignatureS:
    "The signature's s is in the upper half of its range. Sign with a library that returns a low s.",
  ERC1155InsufficientBalance:
    "{sender} holds less of this right than the call moves. Choose fewer GPUs; `rackbond compute positions` shows what it holds.",
  ERC1155InvalidArrayLength: "The lists of rights and of amounts differ in length. Give one amount for each right.",
  "ERC1155InvalidOperator ERC20InvalidSpender":
    "The zero address cannot be approved. Give the address that is to move your tokens.",
  "ERC1155InvalidSender ERC20InvalidSender ERC1155InvalidApprover ERC20InvalidApprover":
    "The call names the zero address as the tokens' owner. Give the holder's address.",
  ERC1155MissingApprovalForAll:
    "{operator} may not move the rights of {owner}. Ask the owner to approve it with `setApprovalForAll`.",
  ERC2612ExpiredSignature: "The permit's deadline has passed. Sign a new permit.",
  ERC2612InvalidSigner:
    "The permit is not signed by {owner}, or was used already. Sign it again with that account and its current nonce.",
  ClassToken_HolderIsContract:
    "{holder} is a contract, which might not notice money that others claim for it. Have the contract claim its income itself.",
  "ClassToken_ListedHolder Gate_ListedHolder":
    "{account} is a listed contract that holds shares for others, so it cannot be frozen or declared lost. Name the investor's own account.",
  ClassToken_NotLost: "{account} is not marked as lost, so there is nothing to undo. Check the address.",
  ClassToken_PostedShares:
    "A forced transfer cannot take shares that borrowers have posted in the market {market}. Transfer at most the shares that are not posted.",
  ClassToken_SameWallet: "The lost wallet and its successor are the same account. Give the holder's new address.",
  Gate_BadCategory: "The credential names no investor category. Ask the KYC provider for one that does.",
  "Gate_BadCountry Registry_BadCountry":
    "This is not a country code. Give two capital letters of ISO 3166-1, such as US.",
  Gate_BadSignature:
    "The credential is not signed by its provider {provider}, or was changed. Ask the provider to sign it again.",
  Gate_CredentialExpired: "The credential expired at {expiresAt}. Request a new one from the KYC provider.",
  Gate_CredentialFromFuture:
    "The credential is dated {issuedAt}, which is ahead of the chain. Present it after that time.",
  Gate_CredentialNotNewer:
    "The account has already presented this credential or a later one. To change its details, request a new one.",
  Gate_CredentialRevoked:
    "The provider has revoked this account's credentials issued up to {voidUntilAt}. Ask it for a new one.",
  Gate_NoCode:
    "Only a contract can be listed as a holder for others, and {account} is none. Give the address of the market.",
  Gate_TooManyProviders:
    "The gate has had its maximum of {maxProviderCount} different KYC providers. Use an address that was listed before.",
  Gate_UnknownProvider: "{provider} is not a listed KYC provider. Use one that /v1/gate lists.",
};
