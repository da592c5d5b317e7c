import type { TransactionReceipt } from "ethers";
import { noteOwnBlock } from "../api/ownBlock.ts";
import type { ActionStep } from "../saved/deferred.ts";
import { savedUntil, type NewAction, type SavedActions } from "../saved/savedActions.ts";
import { sendBatch, untilBatchMined } from "../wallet/batches.ts";
import { demandSelected, failureOf, type Chain } from "../wallet/chain.ts";
import { untilMined } from "../wallet/following.ts";
import { batchedCall, promptAt, type Prompt } from "./prompts.ts";
import { isUnsettled } from "./unsettled.ts";

// Sends a plan's steps through the wallet. A run remembers how far it came, so going on with it repeats no step.

export interface Run {
  readonly steps: readonly ActionStep[];
  doneCount: number;
  /** One for each transaction. The steps of a batch share theirs. */
  readonly receipts: TransactionReceipt[];
  /** The transaction of each step that is done and had one. */
  readonly hashes: (string | undefined)[];
  /** What the wallet has taken, until its outcome is known. Going on only looks for that outcome. */
  open?: { readonly prompt: Prompt; follow(): Promise<TransactionReceipt[]> } | undefined;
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
  /** The dialog is gone, so nothing more may be asked. */
  readonly isLeft: () => boolean;
  /** How often the wallet is asked about a batch, and how long it may have no answer. */
  readonly pace?: { pollMs: number; patienceMs: number };
}

/** Carries out the steps that are left. */
export async function goOn(run: Run, on: Running): Promise<void> {
  while (run.doneCount < run.steps.length && !on.isLeft()) {
    const prompt = run.open?.prompt ?? promptAt(run.steps, run.doneCount, on.canBatch);
    run.open ??= await handOver(run, prompt, on);
    if (run.open !== undefined) {
      on.onWait(prompt, on.isSlow ? "owners" : "block");
      const receipts = await run.open.follow().catch((error: unknown) => {
        if (!isUnsettled(failureOf(error))) run.open = undefined;
        throw error;
      });
      run.open = undefined;
      run.receipts.push(...receipts);
      for (const receipt of receipts) {
        noteOwnBlock(receipt.blockNumber);
        on.chain.keepTo(receipt);
      }
      for (let place = prompt.from; place < prompt.until; place++) run.hashes[place] = receipts.at(-1)!.hash;
    }
    run.doneCount = prompt.until;
  }
}

/** Does what a prompt asks. Returns how to follow its transaction, if it has one. */
async function handOver(run: Run, prompt: Prompt, on: Running): Promise<Run["open"]> {
  const { chain } = on;
  const steps = run.steps.slice(prompt.from, prompt.until);
  on.onWait(prompt, prompt.asks === "nothing" ? "page" : "wallet");
  // The visitor may have chosen another account or chain in the wallet since the last step.
  if (prompt.asks !== "nothing") await Promise.all([demandSelected(chain), chain.provider.getNetwork()]);
  try {
    const follow = await (prompt.asks === "batch" ? sendTogether(steps, on) : sendAlone(steps[0]!, run.receipts, on));
    return follow && { prompt, follow };
  } catch (error) {
    // A wallet that was switched to another account meanwhile refuses with the code of a locked one.
    if (failureOf(error).code === "Wallet_Locked") await demandSelected(chain);
    throw error;
  }
}

async function sendAlone(step: ActionStep, receipts: readonly TransactionReceipt[], on: Running) {
  const { signer, provider } = on.chain;
  const call = "data" in step ? step : await step.run(signer, receipts);
  if (call === undefined) return undefined;
  const { to, data } = call;
  const savedBlock = on.isSlow ? await provider.getBlockNumber() : undefined;
  const sent = await signer.sendTransaction({ to, data }).catch(on.explain);
  const follow = async () => [await untilMined(provider, sent)];
  if (savedBlock === undefined) return follow;
  const steps = [{ kind: "calls", calls: [{ label: step.label, to, data }] }] as const;
  const saved = on.store.add({ ...on.about, title: step.label, savedBlock, steps, isQueued: true });
  return () => savedUntil(follow(), on.store, saved);
}

async function sendTogether(steps: readonly ActionStep[], { chain, store, about, isSlow, pace }: Running) {
  const calls = steps.map((step) => ({ label: step.label, to: batchedCall(step)!.to, data: batchedCall(step)!.data }));
  const savedBlock = await chain.provider.getBlockNumber();
  // It is saved first, because the wallet's prompt outlives the page.
  const saved = store.add({ ...about, savedBlock, steps: [{ kind: "calls", calls }], isQueued: true, isBatch: true });
  const sent = await sendBatch(chain, calls, savedBlock).catch((error: unknown) => {
    store.remove(saved);
    throw error;
  });
  return () => savedUntil(untilBatchMined(chain, sent, isSlow, pace), store, saved);
}
