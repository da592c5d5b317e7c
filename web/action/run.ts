import type { TransactionReceipt } from "ethers";
import type { Call } from "../../server/actions/action.ts";
import { isApproval } from "../../server/actions/stablecoin/wallet.ts";
import { noteOwnBlock } from "../api/ownBlock.ts";
import type { ActionStep, DeferredCalls } from "../saved/deferred.ts";
import type { NewAction, SavedAction, SavedActions } from "../saved/savedActions.ts";
import { sendBatch, untilBatchMined } from "../wallet/batches.ts";
import { demandSelected, FailedAction, failureOf, type Chain } from "../wallet/chain.ts";
import { untilMined } from "../wallet/following.ts";
import { takeUnconfirmed } from "../wallet/walletSigner.ts";
import { batchedCall, promptAt, type Prompt } from "./prompts.ts";
import { isUnsettled } from "./unsettled.ts";

// Sends a plan's steps through the wallet. A run remembers how far it came, so going on with it repeats no step.

type Follow = () => Promise<TransactionReceipt[]>;

/** A transaction that upgrades its account uses two nonces (EIP-7702). */
const UPGRADING = 4;
const NONCE_USED = ["Transaction_Cancelled", "Transaction_Reverted"];
const AT_ONCE = { pollMs: 0, patienceMs: -1 };

export interface Run {
  readonly steps: readonly ActionStep[];
  doneCount: number;
  /** One for each transaction. The steps of a batch share theirs. */
  readonly receipts: TransactionReceipt[];
  /** The transaction of each step that is done and had one. */
  readonly hashes: (string | undefined)[];
  /** What the wallet has taken, until its outcome is known. Going on only looks for that outcome. */
  open?: { readonly prompt: Prompt; readonly follow: Follow } | undefined;
  /** The account's last action in this browser that the run knows of (lastAction.ts). */
  mark?: string | null;
  /** The nonces that its transactions have used, also those that failed or were cancelled. */
  usedCount?: number;
  /** The present step's request, from when its answer was lost until the server takes it. */
  unanswered?: SavedAction | undefined;
}

export type WaitsFor = "wallet" | "block" | "owners" | "page";

export interface Running {
  readonly chain: Chain;
  readonly canBatch: boolean;
  /** The account is a contract, whose owners may take days. */
  readonly isSlow: boolean;
  /** Keeps what may be executed after the page is closed, so that the visitor is warned before repeating it. */
  readonly store: SavedActions;
  readonly about: Pick<NewAction, "title" | "summary" | "purposes">;
  readonly explain?: ((error: unknown) => Promise<never>) | undefined;
  readonly onWait: (prompt: Prompt, waitsFor: WaitsFor) => void;
  /** The dialog is gone, or checks again first, so nothing more may be asked. */
  readonly isLeft: () => boolean;
  /** How often the wallet is asked about a batch, and how long it may have no answer. */
  readonly pace?: { pollMs: number; patienceMs: number };
}

/** Carries out the steps that are left. */
export async function goOn(run: Run, on: Running): Promise<void> {
  while (run.doneCount < run.steps.length && !on.isLeft()) {
    const prompt = run.open?.prompt ?? promptAt(run.steps, run.doneCount, on.canBatch);
    run.open ??= await handOver(run, prompt, on).catch((error: unknown) => {
      throw run.unanswered === undefined ? error : new FailedAction("Request_Unanswered", {});
    });
    if (run.open === undefined) run.doneCount = prompt.until;
    else {
      on.onWait(prompt, on.isSlow ? "owners" : "block");
      await settle(run, on.chain);
    }
  }
}

/** Follows what the wallet has taken. It stays open unless the chain shows what became of it. */
export async function settle(run: Run, chain: Chain): Promise<void> {
  const open = run.open!;
  const receipts = await open.follow().catch((error: unknown) => {
    const failure = failureOf(error);
    if (!isUnsettled(failure)) run.open = undefined;
    if (NONCE_USED.includes(failure.code)) run.usedCount = (run.usedCount ?? 0) + 1;
    throw error;
  });
  run.open = undefined;
  run.receipts.push(...receipts);
  for (const receipt of receipts) {
    noteOwnBlock(receipt.blockNumber);
    chain.keepTo(receipt);
    run.usedCount = (run.usedCount ?? 0) + (receipt.type === UPGRADING ? 2 : 1);
  }
  for (let place = open.prompt.from; place < open.prompt.until; place++) run.hashes[place] = receipts.at(-1)!.hash;
  run.doneCount = open.prompt.until;
}

/** With the steps after a prompt, which stay undone if the page is closed. */
type Keeping = Running & { readonly later: readonly ActionStep[] };

/** Does what a prompt asks. Returns how to follow its transaction, if it has one. */
async function handOver(run: Run, prompt: Prompt, on: Running): Promise<Run["open"]> {
  const { chain } = on;
  const steps = run.steps.slice(prompt.from, prompt.until);
  on.onWait(prompt, prompt.asks === "nothing" ? "page" : "wallet");
  // The visitor may have chosen another account or chain in the wallet since the last step.
  if (prompt.asks !== "nothing") await Promise.all([demandSelected(chain), chain.provider.getNetwork()]);
  const keeping = { ...on, later: run.steps.slice(prompt.until) };
  try {
    const follow = await (prompt.asks === "batch" ? sendTogether(steps, keeping) : sendAlone(steps[0]!, run, keeping));
    return follow && { prompt, follow };
  } catch (error) {
    // A wallet that was switched to another account meanwhile refuses with the code of a locked one.
    if (failureOf(error).code === "Wallet_Locked") await demandSelected(chain);
    throw error;
  }
}

async function sendAlone(step: ActionStep, run: Run, on: Keeping) {
  const { signer, provider } = on.chain;
  const call = "data" in step ? step : await runLate(step, run, on);
  if (call === undefined) return undefined;
  const { to, data } = call;
  const send = async () => {
    const sent = await signer.sendTransaction({ to, data }).catch(takeUnconfirmed).catch(on.explain);
    // The visitor learns at once that an answer was lost, and the dialog goes on looking.
    const pace = sent.hash === undefined ? AT_ONCE : undefined;
    return async () => [await untilMined(provider, sent, pace)];
  };
  // Sending an approval twice does no harm. A Safe's queue waits for it, though.
  if (isApproval(call) && !on.isSlow) return await send();
  return await keepWhileOpen([{ label: step.label, to, data }], on, send);
}

/** A server that gave no answer of its own may have taken the request. No later failure of the step disproves that. */
async function runLate(step: Exclude<ActionStep, Call>, run: Run, { chain, store, about }: Running) {
  try {
    const call = await step.run(chain.signer, run.receipts);
    if (run.unanswered !== undefined) store.remove(run.unanswered);
    run.unanswered = undefined;
    return call;
  } catch (error) {
    const steps = [{ kind: "left", label: step.label }] as const;
    if (["Api_Unreachable", "Api_Failed"].includes(failureOf(error).code))
      run.unanswered ??= store.add({ ...about, savedBlock: 0, steps, isQueued: true });
    throw error;
  }
}

async function sendTogether(steps: readonly ActionStep[], on: Keeping) {
  const calls = steps.map((step) => ({ label: step.label, to: batchedCall(step)!.to, data: batchedCall(step)!.data }));
  return await keepWhileOpen(calls, on, async (sentBlock, nonce) => {
    const sent = await sendBatch(on.chain, { calls, sentBlock, nonce });
    return () => untilBatchMined(on.chain, sent, on.isSlow, on.pace);
  });
}

/** Keeps calls listed from before the wallet's prompt, which outlives the page, until their outcome is known. */
async function keepWhileOpen(
  calls: DeferredCalls["calls"],
  { chain, store, about, isSlow, later }: Keeping,
  send: (savedBlock: number, nonce: number) => Promise<Follow>,
): Promise<Follow> {
  const savedBlock = await chain.provider.getBlockNumber();
  const nonce = await chain.provider.getTransactionCount(chain.account, savedBlock);
  const steps = [{ kind: "calls", calls } as const, ...later.map(({ label }) => ({ kind: "left", label }) as const)];
  const saved = store.add({ ...about, savedBlock, nonce, steps, isQueued: true });
  const follow = await send(savedBlock, nonce).catch((error: unknown) => {
    store.remove(saved);
    throw error;
  });
  return async () => {
    try {
      const receipts = await follow();
      store.remove(saved);
      return receipts;
    } catch (error) {
      const failure = failureOf(error);
      // A Safe's transaction that reverted stays in its queue.
      if (!isUnsettled(failure) && !(isSlow && failure.code === "Transaction_Reverted")) store.remove(saved);
      throw error;
    }
  };
}
