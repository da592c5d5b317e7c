/** Signing in, documents, typed values, and the connection to the chain. */
export const REQUESTS = {
  Viewer_Unknown: "This is shown only to an account that has signed in.",
  Viewer_NotAllowed: "This account is not a party to what you asked for. Sign in with an account that is.",
  Session_OtherHost:
    "The sign-in is for another host name than this server's. Open the portal at its public address, or have RACKBOND_PUBLIC_URL corrected.",
  Session_UnknownChallenge:
    "This server did not issue the sign-in message, or issued it to another client. Use the browser or session file that asked for it, or sign in again; replicas must share RACKBOND_SESSION_KEY_FILE.",
  "Session_ChallengeExpired Session_ChallengeUsed":
    "The sign-in message has expired or was used already. Sign in again.",
  Session_BadSignature:
    "The sign-in message is not signed by {address}. Select that account in your wallet, and sign in again.",
  Session_NoMessage: "The signed text is not a sign-in message.",
  Chain_SearchTooLarge:
    "The search covers too many blocks or events. Ask for the blocks up to {toBlock}, and then for the rest.",
  Application_BadDeal: "The deal file has faults. Correct them; `rackbond deal --check` lists them all.",
  Application_NotOpen: "The application is closed.",
  Application_TooMany: "This account has too many open applications.",
  Application_BadLots:
    "The lots do not match the deal. Name one lot for each in the deal file, all of this operator and none retired.",
  Credential_UnknownProvider: "{provider} is not a listed KYC provider.",
  Credential_TooManyRequests: "Too many requests are waiting for this provider.",
  Credential_BadTime: "The credential's date of issue or expiry is too large.",
  Credential_CountryBlocked:
    "The platform does not admit holders from this country. Check the country code; a credential for it would allow nothing.",
  Credential_CategoryTooLow:
    "This investor category is below the platform's minimum. Ask the KYC provider whether you qualify for a higher one.",
  Prospectus_NotSponsor: "The prospectus is not signed by the sponsor.",
  Prospectus_NoSuchFee:
    "The budget refers to a fee that the facility does not have. Publish the prospectus without --budget.",
  Prospectus_WrongVersion:
    "The prospectus is not the next version. Sign and publish it again as version {nextVersion}.",
  Prospectus_BudgetTwice: "The budget has the same item twice.",
  Prospectus_UsesNotTarget: "The uses of proceeds differ from the amount to be raised.",
  Text_TooLong: "The text is too long.",
  Text_NotPlain: "The text contains control characters.",
  Config_Hours: "The period cannot be read. Give its hours in UTC, such as 2026-01-31T13:00.",
  Config_NoAccessKey:
    "The SSH key is unreadable, private or too weak. Give a public key, such as the .pub file from `ssh-keygen -t ed25519`.",
  "Config_Asset Config_NoAddress": "This is not a valid address. Copy it again, with 0x and all 40 hex digits.",
  Config_Prices: "The file of power prices cannot be read. Correct the line that the message names.",
  Notify_NoAnswer: "The webhook did not answer. Check its address and the network with `rackbond notify --test`.",
  "Amount_Malformed Assets_NotDecimal": "The amount cannot be read. Write it in digits, such as 1250.50.",
  Assets_TooFine: "The amount is finer than the token's smallest unit. Give at most {decimals} digits after the point.",
  File_NotJson: "{file} is not JSON. Give the file as the tool wrote it, without other output.",
  Hex_NotCanonical: "The value is not in the expected hex form. Write 0x and pairs of lower-case hex digits.",
  Hex_NotBytes32: "The {name} is not a hash. Write 0x and 64 lower-case hex digits.",
  Number_NotDecimal: "The {name} is not a whole number. Write only digits, without leading zeros.",
  "Number_NotU32 Number_NotU64": "The {name} is negative or too large for its field. Check the value and its unit.",
  Time_BeforeEpochZero: "The time is before 1970. Check the year.",
  Deployment_Malformed:
    "This is not a valid deployment file. Use the one that `rackbond deploy system` wrote, or ask the platform for it.",
  Deployment_NoContract: "This deployment does not have the contract {contract}.",
  Domain_Extended:
    "The contract uses EIP-712 extensions, which Rackbond cannot sign for. Check its address in the deployment file.",
  Demo_NoSkipping: "This demo's clock cannot be moved.",
  Chain_WrongId:
    "The node or wallet is on chain {chainId}. Connect to chain {expectedChainId}, where the deployment is.",
  Chain_NoContract: "The chain node shows no contract at {address}.",
  "Audit_ChainMoves Follow_ChainMoves Follow_HeadMoved":
    "The chain's blocks changed while they were read. Try again, and use another chain node if this repeats.",
  "Audit_OtherBlock Follow_OtherBlock": "The chain node returned another block than was asked for. Use another node.",
  "Audit_StrayLog Audit_LogsUnsorted Follow_StrayLog":
    "The chain node returned events that were not asked for, or out of order. Use another node.",
  Follow_NoStart:
    "The chain node does not have the deployment's first block. Wait until it has synchronised, or use one with the full history.",
  Follow_OtherChain:
    "The chain has none of the blocks that this database knows. Check RACKBOND_RPC_URL; if the chain was reset, use a new database.",
  Follow_UnknownEvent:
    "The contract {contract} emitted an event that this version does not know. Upgrade Rackbond, and check the deployment file.",
  "Replay_NoCreation Replay_NoArgument":
    "The facility's events are incomplete, so its payments cannot be recomputed. Read them from a server or node with the full history.",
  "Invest_NoGas Operator_NoGas": "{account} has too little of the chain's own coin to pay for gas. Send it some.",
  "Exit_Refused Outbox_Refused":
    "A contract refused the call with an error that is not one of Rackbond's. Check whether the token is paused or blocks one of the accounts.",
  "Outbox_Reverted Transaction_Reverted":
    "The transaction was mined but failed, and cost only gas. Try again: the check before sending names the reason if it still applies.",
  Transaction_TooLarge:
    "The call has {byteCount} bytes, and nodes take at most {maxByteCount}. Split it into smaller calls.",
  Transaction_TooMuchGas:
    "The call needs more than the {maxGasUnits} gas that the node or a block allows. Split it, or use a node with a higher gas cap.",
  Outbox_Cancelled:
    "The node rejected this transaction, so an empty one took its nonce. Look for the node's reason in the service's log.",
  Outbox_Failed: "The service gave this transaction up. Look for the first error with the same key in its log.",
  Outbox_DoneElsewhere: "Another account made this call first. No action is needed.",
  Outbox_NotMined:
    "The transaction is still waiting for a block. Check the gas key's balance, and compare RACKBOND_MAX_FEE_GWEI with the chain's fees.",
  Transaction_NotMined:
    "The transaction was sent but is not in a block yet. Look up {hash} in a block explorer before you send it again.",
  Wallet_Failed:
    "The wallet reported an error of its own. Check its activity for the transaction before you try again.",
};
