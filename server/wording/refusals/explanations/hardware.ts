/** Registering GPUs, and the bonds of lots. */
export const HARDWARE = {
  Registry_AttestationExpired: "The attestation would have expired at {expiresAt}. Give an expiry in the future.",
  Registry_BadLevel: "There is no evidence level {level}. Give one from 1 to 4.",
  Registry_BadLot: "The lot lacks its GPUs, cost, commissioning date or identity root. Give all four.",
  Registry_BadModel: "The model lacks a name or a design power. Give both, with the power in watts.",
  "Registry_BadNodeKey NodeKey_OffCurve":
    "The node key is not a point on the curve P-256. Copy it again from the output of `rackbond agent enrol`.",
  Registry_BadProof:
    "The proof does not place GPU {deviceIndex} in a current or recent GPU list of lot {lotId}. Build it again from the published identities.",
  Registry_BadRoot:
    "The hash of the GPU list does not fit lot {lotId}. A swap needs a list that differs from the current one, and only a list that the lot has or once had can be struck. Check the lot and the list.",
  Registry_BadStay:
    "Leaf {leafIndex} does not continue the GPU's history in lot {lotId}. Build the proof again with `rackbond prove`.",
  Registry_InDoubt:
    "It is not yet clear which lot had the GPU first. Add its history in lot {lotId} to the proof, or try again after {untilAt}.",
  Registry_KeyKnown:
    "This key is registered already, as node {nodeId}. Use that node, or create a new key for a new host.",
  Registry_ModelKnown:
    "This GPU model is registered already and cannot be changed. Use it, or register a variant under another name.",
  Registry_NeverBeside:
    "The GPU left one place before it entered the other, so it was never registered twice. No action is needed.",
  Registry_NoRecipient: "A lot or lien cannot pass to the zero address. Give the recipient's address.",
  Registry_NotAsSeen:
    "Lot {lotId} has changed its GPUs or its site since you examined it. Check the lot again, then attest it.",
  Registry_NotFrozen: "Lot {lotId} is not frozen. No action is needed.",
  Registry_NotLienHolder:
    "{caller} does not hold the lien on lot {lotId}. Use the holder's account, or `rackbond operator release` if a facility holds it.",
  Registry_NotSwapped:
    "Lot {lotId} still has the GPU list with the duplicate. Have its operator run `rackbond operator swap` first.",
  Registry_OneDevice: "Both sides of the proof are the same entry. Give two different entries of the GPU.",
  Registry_OtherDevice:
    "The two entries are different GPUs. Give two with the same identity; `rackbond auditor search` finds them.",
  Registry_ProvenBefore: "A duplicate has been proven for this GPU list of lot {lotId} already. No action is needed.",
  Registry_Unattested:
    "No auditor has attested these GPU lists, so neither lot can be held at fault. Ask an auditor to attest the lot that really has the GPU.",
  Registry_Undecided:
    "The proof does not show which lot had the GPU first. Add its history in lot {lotId}, as `rackbond prove` does.",
  Registry_UnknownKey:
    "The operator has no such node key, or has revoked it already. Check the node, and use its operator's account.",
  Registry_UnknownModel:
    "This GPU model is not registered. Choose one from `rackbond operator models`, or ask the platform to add it.",
  Registry_UseAttestSeen:
    "Lot {lotId} has changed since its registration. Use `attestSeen`, which names the state that you examined.",
  Registry_UseRenewSeen:
    "Lot {lotId} has changed since its registration. Use `renewSeen`, which names the state that you examined.",
  Bonds_AlreadySlashed: "The bond has been slashed for this fault already. No action is needed.",
  Bonds_NoAddress: "The treasury is the zero address. Give its real address.",
  Bonds_NoAmount: "The amount is zero. Give an amount above zero.",
  Bonds_NoAnswer: "The lender's contract ran out of gas while it answered. Send the call with a higher gas limit.",
  Bonds_NoDuplicate: "No duplicate GPU is proven against lot {lotId}. Submit the proof first, with `rackbond prove`.",
  Bonds_NotUnbonding:
    "{owner} has given no notice on this bond. Give notice first; for a lot, use `rackbond operator unbond`.",
  Bonds_NothingToClaim: "No bounty or compensation is waiting for {account}. Use the account that it was awarded to.",
  Bonds_OverStake: "{owner} has less than this in the bond. Choose a lower amount, or use the account that posted it.",
  Bonds_StillUnbonding: "The notice period runs until {unbondsAt}. Withdraw after that time.",
  Bonds_UnknownBond: "The id is not that of a lot's or an oracle's bond. Check it against /v1/bonds.",
  Device_BadName:
    "This is not a GPU's UUID or serial number. Give it as nvidia-smi prints it for the whole GPU, and not for a MIG instance.",
  DeviceList_BadHeader:
    "The GPU list lacks a column that it needs. Give it a header with hostname, and uuid or serial.",
  DeviceList_BadKey:
    "A host's key is missing or not a P-256 public key. Copy it from the output of `rackbond agent enrol`.",
  DeviceList_NotCsv:
    "The GPU list cannot be read as a table. Correct the line that is named, or export the list again as CSV.",
  DeviceList_Refused: "The GPU list has faults, so nothing was registered. Correct the lines listed above.",
  Enrol_OtherCount: "A swap cannot change the size of a lot. Give a list of exactly {gpuCount}, or register a new lot.",
  Enrol_NotAnnounced:
    "The transaction's receipt lacks the event of the registration. Check with `rackbond operator status` what was registered before you repeat it.",
  Enrol_NodeRevoked:
    "The key of {hostname} was revoked and cannot be used again. Create a new key on that host, and enrol it.",
  Host_NotOwnNode: "Node {nodeId} does not belong to this operator.",
  Operator_BadBatch: "The batch size is out of range. Give --batch from 1 to 10,000.",
  Operator_BadReplacement:
    "The old GPU is not in the lot, or the new one is misnamed or in it already. Check both names against the lot's GPU list.",
  Operator_BoardBound:
    "Some of these GPUs are registered in another lot, or still bound by its lien. Leave them out until that lot has given them up.",
  Operator_Duplicate:
    "The lot shares a GPU with another, or did so lately, and a proof could take its performance deposit. Wait until 30 days after one of the lots gave it up, or retire the lot and register it anew once the other has given it up.",
  DeviceList_InOtherLot:
    "Some of these GPUs are in another of your lots. Replace them there, or retire that lot first.",
  Operator_OtherBoards:
    "A line of the list does not match exactly one GPU of the lot. Give the list that the lot was registered with, or change GPUs with `rackbond operator swap`.",
  Operator_NotHandedOver:
    "Some oracles did not receive the GPU list of lot {lotId}. Send it again with `rackbond operator publish`.",
  Operator_NotTaken:
    "An oracle refused the GPU list. Correct what its answer names, then run `rackbond operator publish`.",
  "NodeKey_BadCoordinate NodeKey_OtherKey":
    "The key is not an uncompressed P-256 public key. Create one with `rackbond agent enrol`.",
  NodeKey_NotPoint: "The text is not a node's public key. Copy it whole from the output of `rackbond agent enrol`.",
  "NodeKey_TooLong NodeKey_NotPem":
    "The file is not a public key in PEM. Give the file that begins with BEGIN PUBLIC KEY.",
  NodeKey_Private: "This is a private key, which should never leave its host. Give the public key instead.",
  Identities_UnknownNode:
    "The GPU list names node {nodeId}, which is not registered. Register the host first, or wait until the server has read its block.",
  "Identities_WrongRoot Directory_WrongRoot":
    "The GPU list does not match the identity root on the chain. Use the file of the lot's registration or latest swap; its operator sends it with `rackbond operator publish`.",
  "Identities_None Identities_CutOff":
    "The uploaded GPU list is empty or incomplete. Send it again with `rackbond operator publish`.",
  Identities_TooMany: "The file has more GPUs than the {maxCount} allowed for it. Send only the list of this lot.",
  "Identities_Malformed Identities_NotCanonical":
    "A line of the identity file is not in its exact format. Use the file as `rackbond operator register` wrote it, without editing it.",
  Directory_UnknownNode:
    "The chain shows no key for node {nodeId}. Check the deployment file, and use a chain node that has all events.",
  Lot_NoDevice: "Lot {lotId} has no GPU {deviceIndex}. Choose a number below {count}.",
  "Names_BadSignatureLine Names_NotSigned Names_Changed":
    "The file of board names is not signed, or was changed afterwards. Have the operator send it again with `rackbond operator publish --names`.",
  "Names_OtherBoards Names_OtherRoot":
    "The board names belong to another GPU list. Write them again for the lot's current list, with `rackbond operator names`.",
  Names_NotOperator: "The board names are not signed by the lot's operator. Have {operator} sign and publish them.",
  Names_NoIdentities: "The oracle does not have the GPU list that these names belong to. Publish that list first.",
  Names_FromFuture: "The board names are dated in the future. Correct this machine's clock, and publish them again.",
  Names_Older: "The oracle has board names that were signed later. To replace them, sign and publish yours again.",
};
