import { useQueryClient } from "@tanstack/react-query";
import { useEffect, useEffectEvent, useRef, useState, type RefObject } from "react";
import { DRIFT_SEC, readMoment } from "../../server/actions/changes.ts";
import { API_KEY } from "../api/api.tsx";
import { beforeRefreshes } from "../api/pace.ts";
import { englishOf, purposesOf, repeatedBy } from "../saved/savedActions.ts";
import { useSaved } from "../saved/useSaved.ts";
import type { Chain, FailedAction } from "../wallet/chain.ts";
import { useWallet } from "../wallet/wallet.tsx";
import type { Changed } from "./checking.ts";
import { leftOverOf, type Grant } from "./grants.ts";
import { markAction, readLastAction } from "./lastAction.ts";
import type { Action } from "./plan.ts";
import type { Prepared } from "./preparing.ts";
import { promptAt, type Prompt } from "./prompts.ts";
import type { WaitsFor } from "./run.ts";

// The stages of an action's dialog, from its preview to its ending.

export type Stage =
  | { name: "planning" }
  | { name: "refused"; failure: FailedAction; changed?: Changed }
  | { name: "planned"; of: Prepared; isBatchRefused?: boolean; changed?: Changed }
  | { name: "checking"; of: Prepared }
  | { name: "doubted"; of: Prepared; changed: Changed; failure: FailedAction | undefined }
  | { name: "saved"; of: Prepared; key: string }
  | { name: "running"; of: Prepared; prompt?: Prompt; waitsFor?: WaitsFor }
  | { name: "halted"; of: Prepared; prompt: Prompt | undefined; failure: FailedAction; leftOver?: Grant | undefined }
  | { name: "done"; of: Prepared };

/** How long a finished preview waits for the wallet's word on batches. Some never answer a method that they lack. */
const ANSWER_MS = 5_000;
/** The pause between two searches for a transaction whose outcome is unknown. */
const SEARCH_MS = 2_000;
/** These failures are the wallet's, and say nothing about the plan. */
const OF_WALLET = /^(Wallet_(?!Failed)|Account_Changed)/;
/** With these, a new plan only says that some steps are done. */
export const PARTLY_DONE = ["Action_PartlyDone", "Invest_PartlyFilled"];

/** This tab remembers the accounts that get single steps. */
const singleKey = ({ account }: Chain) => `rackbond.single ${account.toLowerCase()}`;

const loadParts = async () => {
  const [chain, batches, preparing, checking, run] = await Promise.all([
    import("../wallet/chain.ts"),
    import("../wallet/batches.ts"),
    import("./preparing.ts"),
    import("./checking.ts"),
    import("./run.ts"),
  ]);
  return { ...chain, ...batches, ...preparing, ...checking, ...run };
};

export function useAction(action: RefObject<Action>, openChain: () => Promise<Chain>) {
  const client = useQueryClient();
  const [stage, setStage] = useState<Stage>({ name: "planning" });
  // Until the page is read again after the last step, it still has the button of the finished action.
  const [isPageRead, setPageRead] = useState(false);
  const mined = useRef(new Set<string>());
  const isLeft = useRef(false);
  const previewCount = useRef(0);
  const { store } = useSaved();
  const { isNamed, account } = useWallet();
  // The action was made from the figures of the account that opened the dialog.
  const [opener] = useState(account!);

  const planned = async (asksWallet = true): Promise<Extract<Stage, { name: "planned" | "refused" }>> => {
    const { demandAccount, failureOf, batchingOf, prepare } = await loadParts();
    try {
      const chain = await openChain();
      demandAccount(chain, opener);
      const isSingle = isNamed || !asksWallet || sessionStorage.getItem(singleKey(chain)) !== null;
      const asking = isSingle ? undefined : batchingOf(chain);
      const of = await prepare(action.current, chain, mined.current, isNamed);
      const silence = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), ANSWER_MS));
      return { name: "planned", of: { ...of, batching: await Promise.race([asking, silence]) } };
    } catch (error) {
      return { name: "refused", failure: failureOf(error) };
    }
  };

  /** The visitor can ask for a new preview while one still searches. Only the last one is shown. */
  const showPlanned = async () => {
    const place = ++previewCount.current;
    const next = await beforeRefreshes(planned());
    if (place === previewCount.current) setStage(next);
  };

  const preview = async () => {
    setStage({ name: "planning" });
    await showPlanned();
  };

  const singly = (of: Prepared): Prepared => {
    sessionStorage.setItem(singleKey(of.chain), "");
    return { ...of, batching: undefined };
  };

  /** A new plan must not repeat these. Sending an approval twice does no harm. */
  const noteMined = ({ run, grants, plan }: Prepared) => {
    for (const [place, { label }] of run.steps.entries())
      if (run.hashes[place] !== undefined && grants[place] === undefined && plan.isUndoing !== true)
        mined.current.add(englishOf(label));
  };

  const halt = async (of: Prepared, failure: FailedAction) => {
    const { run, batching, chain, grants } = of;
    const { steps, doneCount } = run;
    noteMined(of);
    const prompt = run.open?.prompt ?? (steps[doneCount] && promptAt(steps, doneCount, batching !== undefined));
    const { code } = failure;
    if (code === "Batch_Refused" && doneCount === 0) {
      setStage({ name: "planned", of: singly(of), isBatchRefused: true });
      return;
    }
    // Some wallets report a declined upgrade of the account as an ordinary rejection.
    const mayBeUpgrade = code === "Wallet_Declined" && prompt?.asks === "batch" && batching === "ready";
    const halted = {
      name: "halted",
      of: mayBeUpgrade || code === "Batch_Refused" || code === "Batch_Failed" ? singly(of) : of,
      prompt,
      failure,
    } as const;
    setStage(halted);
    if (run.open !== undefined) return void setTimeout(() => void search(of), SEARCH_MS);
    const leftOver = await leftOverOf(chain, grants.slice(0, doneCount)).catch(() => undefined);
    setStage((now) => (now === halted ? { ...halted, leftOver } : now));
  };

  /** Looks again for a transaction whose outcome is unknown, and goes on once it is in a block. */
  const search = async (of: Prepared) => {
    const { failureOf, settle } = await loadParts();
    if (isLeft.current) return;
    try {
      await settle(of.run, of.chain);
    } catch (error) {
      await halt(of, failureOf(error));
      return;
    }
    await confirm(of);
  };

  /** Begins an action, or goes on with it. */
  const confirm = async (of: Prepared, acceptsFigures = false): Promise<void> => {
    const { steps, doneCount } = of.run;
    // What the page does by itself only completes what the chain has.
    const isRest = doneCount > 0 && steps.slice(doneCount).every((step) => "asks" in step && step.asks === "nothing");
    await (isRest ? send(of) : sendIfSame(of, acceptsFigures));
  };

  /** Makes the plan again, and sends the steps that are left if nothing has changed. */
  const sendIfSame = async (of: Prepared, acceptsFigures: boolean): Promise<void> => {
    // The button is disabled at once, so that a double click does not pay twice.
    setStage({ name: "checking", of });
    noteMined(of);
    const place = ++previewCount.current;
    const { compareWith, failureOf, isPartlyDone, isRecent } = await loadParts();
    const next = await beforeRefreshes(planned(false));
    const now = next.name === "planned" ? next.of : undefined;
    const moment = now?.moment ?? (await readMoment(of.chain, !isNamed).catch(failureOf));
    if (isLeft.current || place !== previewCount.current) return;
    const isUnread = moment instanceof Error;
    // Nothing is awaited from here until `send` has left its mark, so only one of two tabs passes.
    const changed = compareWith(of, now, isUnread ? 0 : moment.nonce, acceptsFigures);
    const isSame = !isUnread && !changed.hasActed && changed.changes.length === 0;
    const isExpected = next.name === "refused" && isPartlyDone(of) && PARTLY_DONE.includes(next.failure.code);
    if (isSame && (now !== undefined || (isExpected && isRecent(of, moment)))) await send(of);
    else if (next.name === "planned") setStage({ ...next, of: { ...next.of, batching: of.batching }, changed });
    else if (OF_WALLET.test(next.failure.code)) await halt(of, next.failure);
    else if (!isPartlyDone(of)) setStage({ ...next, changed });
    else {
      // No new plan can take the place of the steps that are left, so the visitor decides.
      of.run.mark = readLastAction(of.chain);
      setStage({ name: "doubted", of, changed, failure: isExpected ? undefined : next.failure });
    }
  };

  /** Sends the steps that a check has doubted, unless another tab has acted since. */
  const sendAnyway = (of: Prepared) => (readLastAction(of.chain) === of.run.mark ? send(of) : confirm(of));

  /** Begins the steps, or goes on with them. A step that comes late, or after another tab's action, is checked again. */
  const send = async (of: Prepared, isOneStep = false): Promise<void> => {
    const { plan, chain, isSlow, deferral, run } = of;
    const confirmed = action.current;
    setStage({ name: "running", of });
    run.mark = markAction(chain);
    // The visitor has looked these up. Only a Safe's queue can hold a call for days.
    const repeated = isSlow ? [] : repeatedBy(purposesOf(plan.steps), store.all()).filter(({ isQueued }) => isQueued);
    const [firstCount, checkedUntilMs] = [run.doneCount, Date.now() + 1000 * DRIFT_SEC];
    const needsCheck = () =>
      readLastAction(chain) !== run.mark || (run.doneCount > firstCount && (isOneStep || Date.now() > checkedUntilMs));
    const { failureOf, goOn } = await loadParts();
    try {
      const about = { title: confirmed.title, summary: plan.summary ?? [], purposes: purposesOf(plan.steps) };
      if (deferral !== undefined) {
        const savedBlock = await chain.provider.getBlockNumber();
        const steps = await deferral.defer(plan.steps);
        if (steps.length > 0) {
          setStage({ name: "saved", of, key: store.add({ ...about, savedBlock, steps }).key });
          return confirmed.onDone?.();
        }
        run.doneCount = plan.steps.length;
      }
      await goOn(run, {
        chain,
        canBatch: of.batching !== undefined,
        isSlow,
        store,
        about,
        explain: plan.explain,
        onWait: (prompt, waitsFor) => setStage({ name: "running", of, prompt, waitsFor }),
        isLeft: () => isLeft.current || needsCheck(),
      });
    } catch (error) {
      await halt(of, failureOf(error));
      return;
    }
    if (run.doneCount < plan.steps.length) {
      if (!isLeft.current) await confirm(of);
      return;
    }
    for (const one of repeated) store.remove(one);
    markAction(chain);
    setStage({ name: "done", of });
    void client.invalidateQueries({ queryKey: [API_KEY] }).then(() => setPageRead(true));
    confirmed.onDone?.();
    // The action is done. Showing it as failed would invite the visitor to send it again.
    plan.finish?.(run.receipts).catch(reportError);
  };

  const begin = useEffectEvent(showPlanned);
  useEffect(() => {
    isLeft.current = false;
    void begin();
    return () => void (isLeft.current = true);
  }, []);
  const sendSingly = (of: Prepared) => setStage({ name: "planned", of: singly(of) });
  return { stage, isPageRead, preview, confirm, repeat: (of: Prepared) => send(of, true), sendAnyway, sendSingly };
}
