import { useQueryClient } from "@tanstack/react-query";
import { useEffect, useEffectEvent, useRef, useState, type RefObject } from "react";
import { SIGNING_DELAY_SEC } from "../../server/actions/action.ts";
import { API_KEY } from "../api/api.tsx";
import { beforeRefreshes, visit } from "../api/pace.ts";
import type { Deferral } from "../saved/deferred.ts";
import { englishOf, purposesOf } from "../saved/savedActions.ts";
import { useSaved } from "../saved/useSaved.ts";
import type { Batching } from "../wallet/batches.ts";
import type { Chain, FailedAction } from "../wallet/chain.ts";
import { useWallet } from "../wallet/wallet.tsx";
import type { Action, Plan } from "./plan.ts";
import { grantsOf, leftOverOf, type Grant } from "./grants.ts";
import { previewApi } from "./portalApi.ts";
import { promptAt, type Prompt } from "./prompts.ts";
import type { Run, WaitsFor } from "./run.ts";

// The stages of an action's dialog, from its preview to its ending.

/** A plan with what is known of the account and its wallet, and how far its steps have come. */
export interface Prepared {
  readonly plan: Plan;
  readonly chain: Chain;
  readonly isSlow: boolean;
  readonly deferral: Deferral | undefined;
  readonly batching: Batching;
  /** By the place of their steps. */
  readonly grants: readonly (Grant | undefined)[];
  readonly run: Run;
}

export type Stage =
  | { name: "planning" }
  | { name: "refused"; failure: FailedAction }
  | { name: "planned"; of: Prepared; isBatchRefused?: boolean }
  | { name: "saved"; of: Prepared; key: string }
  | { name: "running"; of: Prepared; prompt?: Prompt; waitsFor?: WaitsFor }
  | { name: "halted"; of: Prepared; prompt: Prompt | undefined; failure: FailedAction; leftOver?: Grant | undefined }
  | { name: "done"; of: Prepared };

/** How long a finished preview waits for the wallet's word on batches. Some never answer a method that they lack. */
const ANSWER_MS = 5_000;

/** This tab remembers the accounts that get single steps. */
const singleKey = ({ account }: Chain) => `rackbond.single ${account.toLowerCase()}`;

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

  const planned = async (): Promise<Stage> => {
    const { demandAccount, demandBlock, failureOf, FailedAction } = await import("../wallet/chain.ts");
    try {
      const [chain, { batchingOf }, { demandOwnContracts }] = await Promise.all([
        openChain(),
        import("../wallet/batches.ts"),
        import("../../server/actions/ownContracts.ts"),
      ]);
      demandAccount(chain, opener);
      const asking = isNamed || sessionStorage.getItem(singleKey(chain)) !== null ? undefined : batchingOf(chain);
      const deferring = isNamed ? await import("../saved/deferred.ts") : undefined;
      const api = previewApi(await (isNamed ? chain.provider.getBlockNumber() : demandBlock(chain, visit.blockNumber)));
      const deferral = deferring?.openDeferral(chain.chainId, chain.account, api);
      const isSlow = isNamed || (await chain.signer.isContract());
      const planning = {
        ...chain,
        api: deferral?.api ?? api,
        signingDelaySec: isSlow ? SIGNING_DELAY_SEC : undefined,
        signsEachStep: isSlow && !isNamed,
      };
      const { plan, grants } = await chain.reading(async () => {
        const made = await action.current.plan(planning, mined.current);
        if (made.isUndoing === true) return { plan: made, grants: [] };
        const calls = made.steps.flatMap((step) => ("data" in step ? step : (step.inBatch ?? [])));
        const [given] = await Promise.all([grantsOf(chain, made.steps), demandOwnContracts(chain, calls)]);
        return { plan: made, grants: given };
      });
      if (plan.steps.some(({ label }) => mined.current.has(englishOf(label))))
        throw new FailedAction("Action_PartlyDone", {});
      const run = { steps: plan.steps, doneCount: 0, receipts: [], hashes: [] };
      const silence = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), ANSWER_MS));
      const batching = await Promise.race([asking, silence]);
      return { name: "planned", of: { plan, chain, isSlow, deferral, batching, grants, run } };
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

  const halt = async (of: Prepared, failure: FailedAction) => {
    const { run, batching, chain, grants, plan } = of;
    const { steps, doneCount } = run;
    // Sending an approval twice does no harm.
    for (const [place, { label }] of steps.entries())
      if (run.hashes[place] !== undefined && grants[place] === undefined && plan.isUndoing !== true)
        mined.current.add(englishOf(label));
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
      of: mayBeUpgrade || code.startsWith("Batch_") ? singly(of) : of,
      prompt,
      failure,
    } as const;
    setStage(halted);
    if (run.open !== undefined) return;
    const leftOver = await leftOverOf(chain, grants.slice(0, doneCount)).catch(() => undefined);
    setStage((now) => (now === halted ? { ...halted, leftOver } : now));
  };

  /** Begins the steps, or goes on with them. */
  const confirm = async (of: Prepared) => {
    const { plan, chain, isSlow, deferral, run } = of;
    const confirmed = action.current;
    // The button is disabled at once, so that a double click does not pay twice.
    setStage({ name: "running", of });
    const { failureOf } = await import("../wallet/chain.ts");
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
      const { goOn } = await import("./run.ts");
      await goOn(run, {
        chain,
        canBatch: of.batching !== undefined,
        isSlow,
        store,
        about,
        explain: plan.explain,
        onWait: (prompt, waitsFor) => setStage({ name: "running", of, prompt, waitsFor }),
        isLeft: () => isLeft.current,
      });
    } catch (error) {
      await halt(of, failureOf(error));
      return;
    }
    if (run.doneCount < plan.steps.length) return;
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
  return { stage, isPageRead, preview, confirm, sendSingly };
}
