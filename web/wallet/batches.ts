import { hexlify, randomBytes, toQuantity, TransactionReceipt, type Log } from "ethers";
import type { Call } from "../../server/actions/action.ts";
import { inclusionOf } from "../../server/protocol/mined.ts";
import { carriesCalls, hasInnerFailure } from "../../server/protocol/safe.ts";
import { FailedAction, type Chain } from "./chain.ts";
import { WAIT_MS } from "./following.ts";
import { findOwnTransactions } from "./ownTransactions.ts";
import { codesIn, walletFaultOf } from "./walletFault.ts";

// Sends several calls as one transaction, which the wallet builds (EIP-5792). Either all of them take effect, or none.

type Sender = Pick<Chain, "wallet" | "provider" | "account" | "chainId">;

/** `ready`: the wallet first asks to upgrade the account (EIP-7702). */
export type Batching = "supported" | "ready" | undefined;

export interface SentBatch {
  readonly id: string;
  readonly calls: readonly Call[];
  /** The batch can only be in a later block. */
  readonly sentBlock: number;
  /** The account's next nonce after that block. */
  readonly nonce: number;
}

interface Status {
  readonly status: number;
  readonly receipts?: readonly {
    transactionHash: string;
    logs?: readonly Pick<Log, "address" | "topics" | "data">[];
  }[];
}

/** The codes with which a wallet turns a batch down before it sends anything: those of EIP-5792, and of a bad request. */
const REFUSALS: readonly unknown[] = [5700, 5710, 5740, 5750, 5760, -32_600, -32_602];
const PATIENT = { pollMs: 1000, patienceMs: 20_000 };

/** Whether the wallet sends atomic batches for this account on this chain. */
export async function batchingOf({ wallet, account, chainId }: Sender): Promise<Batching> {
  const asked = wallet.request({ method: "wallet_getCapabilities", params: [account, [toQuantity(chainId)]] });
  const answer = await asked.catch(() => undefined);
  const byChain = Object.entries(Object(answer) as Record<string, { atomic?: { status?: string } } | null>);
  // Chain 0 stands for all chains.
  const statusOn = (id: number) => byChain.find(([key]) => Number(key) === id)?.[1]?.atomic?.status;
  const status = statusOn(chainId) ?? statusOn(0);
  return status === "supported" || status === "ready" ? status : undefined;
}

/**
 * Hands calls to the wallet. It throws only if they were certainly not sent. After any other error the batch is
 * returned, because it may be on its way.
 */
export async function sendBatch({ wallet, account, chainId }: Sender, asked: Omit<SentBatch, "id">) {
  const sent: SentBatch = { ...asked, id: hexlify(randomBytes(32)) };
  const batch = {
    version: "2.0.0",
    id: sent.id,
    from: account,
    chainId: toQuantity(chainId),
    atomicRequired: true,
    calls: sent.calls.map(({ to, data }) => ({ to, data, value: "0x0" })),
  };
  try {
    const answer = (await wallet.request({ method: "wallet_sendCalls", params: [batch] })) as string | { id: string };
    // MetaMask gives the batch an id of its own. Drafts of the standard had the bare id as the answer.
    return { ...sent, id: typeof answer === "string" ? answer : answer.id };
  } catch (error) {
    const fault = walletFaultOf(error);
    if (fault === "Wallet_Unable" || codesIn(error).some((code) => REFUSALS.includes(code)))
      throw new FailedAction("Batch_Refused", {});
    if (fault === undefined || fault === "Wallet_Offline") return sent;
    throw error;
  }
}

/** Waits until a batch is in a block. `Batch_Failed` means that it had no effect; after other errors that is unknown. */
export async function untilBatchMined(
  sender: Sender,
  sent: SentBatch,
  isContract: boolean,
  { pollMs, patienceMs } = PATIENT,
): Promise<TransactionReceipt[]> {
  const { wallet, provider, account } = sender;
  const search = searchFor(sender, sent);
  const sentMs = Date.now();
  for (let answeredMs = sentMs; ; await new Promise((resolve) => setTimeout(resolve, pollMs))) {
    const said = await wallet.request({ method: "wallet_getCallsStatus", params: [sent.id] }).catch(() => undefined);
    const { status, receipts: named } = Object(said) as Status;
    const kind = Math.floor(status / 100);
    if (kind === 1 || (kind === 2 && named?.length)) answeredMs = Date.now();
    // MetaMask reports a batch that was sped up as reverted, and names no transaction. It also reports one as never
    // sent if its node lost the answer. So only the chain shows that a batch failed.
    const reading = kind === 1 ? undefined : named?.length ? receiptsOf(provider, named) : search();
    const receipts = await reading?.catch(() => undefined);
    if (receipts !== undefined) {
      const hasReverted = receipts.every((one) => one.status === 0 || hasInnerFailure(one, account));
      if (hasReverted || (kind === 5 && named?.length)) throw new FailedAction("Batch_Failed", {});
      if (kind !== 6) return receipts;
    }
    if (Date.now() - answeredMs > patienceMs) throw new FailedAction("Batch_Unknown", {});
    if (Date.now() - sentMs > (isContract ? WAIT_MS.contract : WAIT_MS.key))
      throw new FailedAction("Transaction_Pending", {});
  }
}

/** The chain's receipts, once all are mined. A bundler's transaction also holds others' events, which are left out. */
async function receiptsOf(provider: Sender["provider"], named: NonNullable<Status["receipts"]>) {
  const keyOf = ({ address, topics, data }: Pick<Log, "address" | "topics" | "data">) =>
    [address, ...topics, data].join().toLowerCase();
  const receipts: TransactionReceipt[] = [];
  for (const { transactionHash, logs = [] } of named) {
    const { receipt } = await inclusionOf(provider, transactionHash);
    if (receipt === undefined) return undefined;
    const own = new Set(logs.map(keyOf));
    const kept = receipt.logs.filter((log) => own.size === 0 || own.has(keyOf(log)));
    receipts.push(new TransactionReceipt(Object.assign({ logs: kept }, receipt), provider));
  }
  return receipts;
}

/** A function that looks in the new blocks for a transaction of the account to itself with these calls. */
function searchFor({ provider, account }: Sender, { calls, sentBlock, nonce }: SentBatch) {
  let afterBlock = sentBlock;
  const passed = new Set<number>();
  return async (): Promise<TransactionReceipt[] | undefined> => {
    const toBlock = await provider.getBlockNumber();
    const own = await findOwnTransactions(provider, account, { afterBlock, toBlock, nonce, passed });
    const found = own.find((one) => one.to === one.from && carriesCalls(one.data, calls));
    afterBlock = found === undefined ? Math.max(afterBlock, toBlock) : found.blockNumber! - 1;
    if (found === undefined) return undefined;
    const { receipt } = await inclusionOf(provider, found.hash);
    // An account without code takes any data, and does nothing.
    return receipt === undefined || (receipt.status === 1 && receipt.logs.length === 0) ? undefined : [receipt];
  };
}
