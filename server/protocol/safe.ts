import { concat, getBytes, hashMessage, hexlify, id, Signature, TypedDataEncoder } from "ethers";
import type { TypedDataDomain, TypedDataField } from "ethers";

import type { Hex } from "./bytes.ts";
import { signerOf } from "./telemetry/signature.ts";

// The formats of a Safe: the batch file of its Transaction Builder, the messages that its owners sign, and its events.

interface Call {
  readonly to: string;
  readonly data: string;
}

export interface Batch {
  readonly chainId: number;
  /** The account that is to send the calls. */
  readonly from: string;
  readonly calls: readonly Call[];
  readonly name?: string;
  readonly description?: string;
}

/** The last line of a batch's description. The checks of its plan are no part of its calls. */
export function checkedText(blockNumber: number) {
  return {
    en: `Checked at block ${blockNumber}, and not again when it is executed. Before the last signature, repeat the command with --dry-run, or the preview in the portal.`,
    ja: `ブロック${blockNumber}の時点で確認した内容です。実行時には再確認されません。最後の署名の前に、ポータルでもう一度プレビューしてください。`,
  };
}

/** A file for the Transaction Builder. A custodian takes the same `transactions`, one after the other. */
export function batchText({ chainId, from, calls, name = "Rackbond", description }: Batch): string {
  const batch = {
    version: "1.0",
    chainId: String(chainId),
    createdAt: Date.now(),
    meta: { name, ...(description !== undefined && { description }), createdFromSafeAddress: from },
    transactions: calls.map(({ to, data }) => ({ to, value: "0", data })),
  };
  return `${JSON.stringify({ ...batch, meta: { ...batch.meta, checksum: checksumOf(batch) } }, null, 2)}\n`;
}

/** The hash by which the Transaction Builder notices a changed file. The name of the batch does not count. */
export function checksumOf(batch: { readonly meta: object }): string {
  return id(hashedText({ ...batch, meta: { ...batch.meta, name: null } }));
}

/** Like JSON, but an object is the sorted list of its keys, followed by each value and a comma. */
function hashedText(value: unknown): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(hashedText).join()}]`;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${JSON.stringify(fields.map(([key]) => key))}${fields.map(([, field]) => `${hashedText(field)},`).join("")}}`;
}

export const EXECUTION_SUCCESS = id("ExecutionSuccess(bytes32,uint256)");
export const EXECUTION_FAILURE = id("ExecutionFailure(bytes32,uint256)");
const SUCCESSES = [EXECUTION_SUCCESS, id("ExecutionFromModuleSuccess(address)")];
const FAILURES = [EXECUTION_FAILURE, id("ExecutionFromModuleFailure(address)")];
export const EXECUTION_TOPICS = [...SUCCESSES, ...FAILURES];
/** The most blocks in one search for events that the API does not store, such as these. Most providers allow as many. */
export const MAX_NODE_SEARCH_COUNT = 10_000;

interface Receipt {
  readonly logs: readonly { readonly address: string; readonly topics: readonly string[] }[];
}

/** Whether a call failed inside this Safe. The transaction around it can still have the status of a success. */
export function hasInnerFailure(receipt: Receipt, account: string): boolean {
  return hasEvent(receipt, account, FAILURES);
}

/** Whether this Safe made a call that succeeded. */
export function hasInnerSuccess(receipt: Receipt, account: string): boolean {
  return hasEvent(receipt, account, SUCCESSES);
}

function hasEvent({ logs }: Receipt, account: string, names: readonly string[]): boolean {
  return logs.some(
    ({ address, topics }) => address.toLowerCase() === account.toLowerCase() && names.includes(topics[0]!),
  );
}

/** Whether a transaction's data contains these calls in their order, however a Safe or a relayer has wrapped them. */
export function carriesCalls(transactionData: string, calls: readonly Call[]): boolean {
  const whole = transactionData.toLowerCase();
  let place = 0;
  for (const part of calls.flatMap(({ to, data }) => [to, data])) {
    place = whole.indexOf(part.slice(2).toLowerCase(), place);
    if (place === -1) return false;
    place += part.length - 2;
  }
  return true;
}

/** Whether an account with this code is a contract. One that delegates to a contract (EIP-7702) is still a key. */
export function isContractCode(code: string): boolean {
  return code !== "0x" && !code.toLowerCase().startsWith("0xef0100");
}

export interface TypedMessage {
  readonly domain: TypedDataDomain;
  readonly types: Record<string, TypedDataField[]>;
  readonly value: object;
}

/** A message that an account signs with another program. */
export interface SigningRequest {
  readonly account: string;
  readonly chainId: number;
  /** The text for `personal_sign`. A request has either this or `typedData`. */
  readonly message?: string;
  /** The argument of `eth_signTypedData_v4`. */
  readonly typedData?: object;
  /** The hash of either, which the account's signature is checked against. */
  readonly digest: Hex;
  /** What each owner signs if the account is a Safe, and the hash of that. */
  readonly safeTypedData: object;
  readonly safeHash: Hex;
}

export function signingRequestOf(chainId: number, account: string, asked: string | TypedMessage): SigningRequest {
  const hashOf = ({ domain, types, value }: TypedMessage) => TypedDataEncoder.hash(domain, types, value) as Hex;
  const payloadOf = ({ domain, types, value }: TypedMessage) =>
    TypedDataEncoder.getPayload(domain, types, value) as object;
  const digest = typeof asked === "string" ? (hashMessage(asked) as Hex) : hashOf(asked);
  const wrapped = {
    domain: { chainId, verifyingContract: account },
    types: { SafeMessage: [{ name: "message", type: "bytes" }] },
    value: { message: digest },
  };
  return {
    account,
    chainId,
    ...(typeof asked === "string" ? { message: asked } : { typedData: payloadOf(asked) }),
    digest,
    safeTypedData: payloadOf(wrapped),
    safeHash: hashOf(wrapped),
  };
}

/** The owner who made a signature, and the signature as a Safe takes it; undefined if no key made it. */
function ownedSignature(safeHash: Hex, signature: string): { owner: bigint; signature: string } | undefined {
  const bytes = getBytes(signature);
  if (bytes.length > 65) return undefined;
  // A Safe marks a signature of the prefixed hash (eth_sign) by adding 4 to its last byte.
  const isPrefixed = bytes[64] === 31 || bytes[64] === 32;
  const owner = isPrefixed
    ? signerOf(hashMessage(getBytes(safeHash)) as Hex, hexlify(bytes.with(64, bytes[64]! - 4)))
    : signerOf(safeHash, signature);
  if (owner === undefined) return undefined;
  return { owner: BigInt(owner), signature: isPrefixed ? signature : Signature.from(signature).serialized };
}

/** Joins the owners' signatures in the order of their addresses, as a Safe demands. Anything else is joined as it is. */
export function joinSignatures(safeHash: Hex, signatures: readonly string[]): Hex {
  const owned = signatures.flatMap((signature) => ownedSignature(safeHash, signature) ?? []);
  if (owned.length < signatures.length || signatures.length === 1) return concat(signatures) as Hex;
  return concat(owned.sort((a, b) => (a.owner < b.owner ? -1 : 1)).map(({ signature }) => signature)) as Hex;
}
