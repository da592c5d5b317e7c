import {
  isHexString,
  type JsonRpcApiProvider,
  type Log,
  type TransactionReceipt,
  type TransactionResponse,
} from "ethers";
import type { Call, PortalApi } from "../../server/actions/action.ts";
import { isApproval } from "../../server/actions/stablecoin/wallet.ts";
import {
  carriesCalls,
  EXECUTION_TOPICS,
  hasInnerFailure,
  hasInnerSuccess,
  joinSignatures,
  MAX_NODE_SEARCH_COUNT,
} from "../../server/protocol/safe.ts";
import { transactionAt } from "../../server/protocol/history.ts";
import { minedReceipt } from "../../server/protocol/mined.ts";
import { isSignedBy } from "../../server/protocol/signedBy.ts";
import { asContractsTake } from "../../server/protocol/telemetry/signature.ts";
import { noteOwnBlock } from "../api/ownBlock.ts";
import { findOwnTransactions } from "../wallet/ownTransactions.ts";
import { withSignature, type DeferredCalls, type DeferredSignature } from "./deferred.ts";
import { isOpen, type SavedAction, type SavedActions } from "./savedActions.ts";

// Takes a saved action one step further, once its signers have done their part.

export interface Resuming {
  readonly provider: JsonRpcApiProvider;
  readonly account: string;
  readonly api: PortalApi;
  readonly store: SavedActions;
  /** The chain is read through the portal, which tells no nonces. */
  readonly isNamed?: boolean;
}

/** Why a saved action stays at its step. */
export type Obstacle =
  | "notHash"
  | "notFound"
  | "notMined"
  | "earlier"
  | "otherCalls"
  | "partly"
  | "reverted"
  | "unclear"
  | "notSignature"
  | "badSignature"
  | "notSignedOnChain";

interface Mined {
  readonly sent: Pick<TransactionResponse, "hash" | "from" | "to" | "data">;
  readonly receipt: Pick<TransactionReceipt, "blockNumber" | "status" | "logs">;
}

/** Looks for the execution of the present step's calls, among the pasted transactions and a Safe's own. */
export async function checkExecution(on: Resuming, action: SavedAction, pasted: string): Promise<Obstacle | undefined> {
  const { provider, account, store } = on;
  const { calls } = action.steps[action.doneCount] as DeferredCalls;
  // A link to a block explorer has the hash in it.
  const given: string[] = pasted.toLowerCase().match(/0x[0-9a-f]{64}\b/g) ?? [];
  if (given.length === 0 && pasted.trim() !== "") return "notHash";
  // One execution must not count for two equal payments.
  const counted = store.all().flatMap((other) => (hasCalls(other, calls) ? other.hashes : []));

  const mined: Mined[] = [];
  const seen = new Set<string>();
  let outcome: Outcome;
  for await (const { found, logs, settledBlock } of candidates(on, action, given)) {
    for (const hash of found) {
      if (seen.has(hash)) continue;
      const one = await minedOf(provider, hash, logs);
      if (one === undefined) return "notMined";
      seen.add(hash);
      if (one.receipt.blockNumber > action.savedBlock && !counted.includes(hash)) mined.push(one);
      else if (given.includes(hash)) return "earlier";
    }
    outcome = sentOneByOne(mined, account, calls) ?? sentAsBatch(mined, account, calls);
    if (typeof outcome === "object" && !outcome.hasFailed) break;
    // Another tab may have changed or removed the action meanwhile.
    const present = store.all().find(({ key, doneCount }) => key === action.key && doneCount === action.doneCount);
    if (outcome === undefined && settledBlock !== undefined && present !== undefined)
      store.keep({ ...present, searchedBlock: settledBlock });
  }
  if (typeof outcome !== "object") return outcome ?? (given.length > 0 ? "otherCalls" : "notFound");
  for (const { receipt } of outcome.by) noteOwnBlock(receipt.blockNumber);
  const hashes = [...action.hashes, ...outcome.by.map(({ sent }) => sent.hash)];
  if (outcome.hasFailed) store.keep({ ...action, hashes, hasFailed: true });
  else await passStep(on, { ...action, hashes });
  return undefined;
}

/** A transaction with its outcome. If the node has forgotten its hash, the Safe's events show both. */
async function minedOf(
  provider: JsonRpcApiProvider,
  hash: string,
  executions: readonly Log[],
): Promise<Mined | undefined> {
  const [sent, receipt] = await Promise.all([provider.getTransaction(hash), minedReceipt(provider, hash)]);
  if (sent !== null && receipt !== undefined) return { sent, receipt };
  const logs = executions.filter((log) => log.transactionHash === hash);
  const old = logs[0] && (await transactionAt(provider, logs[0]));
  // A transaction that reverted has no events.
  return old && { sent: { ...old, data: old.input }, receipt: { blockNumber: logs[0]!.blockNumber, status: 1, logs } };
}

/** The pasted transactions, a key's own, and then a Safe's executions page by page. A page that no re-org can change names its last block. */
async function* candidates(
  { provider, account, isNamed }: Resuming,
  { savedBlock, searchedBlock = savedBlock, nonce }: SavedAction,
  given: readonly string[],
): AsyncGenerator<{ found: readonly string[]; logs: readonly Log[]; settledBlock?: number }> {
  yield { found: given, logs: [] };
  const head = await provider.getBlockNumber();
  if (nonce !== undefined && isNamed !== true) {
    const searched = { afterBlock: savedBlock, toBlock: head, nonce, passed: new Set<number>() };
    yield { found: (await findOwnTransactions(provider, account, searched)).map(({ hash }) => hash), logs: [] };
  }
  for (let fromBlock = searchedBlock + 1; fromBlock <= head; fromBlock += MAX_NODE_SEARCH_COUNT) {
    const toBlock = Math.min(fromBlock + MAX_NODE_SEARCH_COUNT - 1, head);
    const logs = await provider.getLogs({ address: account, topics: [EXECUTION_TOPICS], fromBlock, toBlock });
    const isSettled = head - toBlock >= MAX_NODE_SEARCH_COUNT;
    yield { found: logs.map((log) => log.transactionHash), logs, ...(isSettled && { settledBlock: toBlock }) };
  }
}

function hasCalls({ steps }: SavedAction, calls: readonly Call[]): boolean {
  return steps.some((step) => step.kind === "calls" && step.calls.some((one) => isSame(one, calls.at(-1)!)));
}

function isSame(one: Pick<TransactionResponse, "to" | "data">, other: Call): boolean {
  return `${one.to} ${one.data}`.toLowerCase() === `${other.to} ${other.data}`.toLowerCase();
}

type Outcome = { readonly by: readonly Mined[]; readonly hasFailed: boolean } | Obstacle | undefined;

/** A custodian sends each call as a transaction of the account. An approval is proved by the call that used it. */
function sentOneByOne(mined: readonly Mined[], account: string, calls: readonly Call[]): Outcome {
  const own = mined.filter(
    ({ sent }) => sent.from.toLowerCase() === account.toLowerCase() && calls.some((call) => isSame(sent, call)),
  );
  if (own.length === 0) return undefined;
  const by: Mined[] = [];
  for (const call of calls.filter((one) => !isApproval(one) || one === calls.at(-1))) {
    const found = own.find((one) => one.receipt.status === 1 && isSame(one.sent, call) && !by.includes(one));
    if (found === undefined) return own.some(({ receipt }) => receipt.status === 0) ? "reverted" : "partly";
    by.push(found);
  }
  return { by, hasFailed: false };
}

/** A transaction that reverted leaves the batch in the Safe's queue. Only an inner failure uses up its nonce. */
function sentAsBatch(mined: readonly Mined[], account: string, calls: readonly Call[]): Outcome {
  const carrying = mined.filter(({ sent }) => carriesCalls(sent.data, calls));
  if (carrying.length === 0) return undefined;
  const ran = carrying.filter(({ receipt }) => receipt.status === 1);
  if (ran.length === 0) return "reverted";
  // A key sends a batch to itself. Without code it would take the data, and emit nothing.
  const own = ran.find(({ sent, receipt }) => sent.from === account && sent.to === account && receipt.logs.length > 0);
  if (own !== undefined) return { by: [own], hasFailed: false };
  // Other contract wallets emit neither event, and several batches in one transaction can emit both.
  const clear = ran.filter(({ receipt }) => hasInnerSuccess(receipt, account) !== hasInnerFailure(receipt, account));
  const succeeded = clear.find(({ receipt }) => hasInnerSuccess(receipt, account));
  if (succeeded !== undefined) return { by: [succeeded], hasFailed: false };
  return clear.length < ran.length ? "unclear" : { by: clear.slice(0, 1), hasFailed: true };
}

/** Takes the account's signature for the present step, or those of a Safe's owners. `0x` means signed on chain. */
export async function takeSignature(on: Resuming, action: SavedAction, pasted: string): Promise<Obstacle | undefined> {
  const { request, marker } = action.steps[action.doneCount] as DeferredSignature;
  const { account, digest, safeHash } = request;
  const parts = (pasted.toLowerCase().match(/[^\s,;"'[\]]+/g) ?? []).map((part) => part.replace(/^(?:0x)?/, "0x"));
  if (parts.length === 0 || !parts.every((part) => isHexString(part, true))) return "notSignature";
  const signature = asContractsTake(joinSignatures(safeHash, parts), digest, account);
  if (!(await isSignedBy(on.provider, account, digest, signature)))
    return signature === "0x" ? "notSignedOnChain" : "badSignature";
  if (signature === "0x") noteOwnBlock(await on.provider.getBlockNumber());
  await passStep(on, { ...action, steps: withSignature(action.steps, marker, signature) });
  return undefined;
}

/** Records that the present step is done, and goes on. */
export async function passStep(on: Resuming, action: SavedAction): Promise<undefined> {
  await sendRequests(on, on.store.keep({ ...action, doneCount: action.doneCount + 1, searchedBlock: undefined }));
}

/** Sends the requests whose turn it is. One that the API refuses stays saved, with its signature. */
export async function sendRequests(on: Resuming, action: SavedAction): Promise<undefined> {
  const step = action.steps[action.doneCount];
  if (!isOpen(action) || step?.kind !== "request") return;
  await on.api.request(step.method, step.path, step.body);
  await passStep(on, action);
}
