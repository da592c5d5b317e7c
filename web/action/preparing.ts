import { SIGNING_DELAY_SEC } from "../../server/actions/action.ts";
import { readMoment, type Moment } from "../../server/actions/changes.ts";
import { demandOwnContracts } from "../../server/actions/ownContracts.ts";
import { visit } from "../api/pace.ts";
import type { Deferral } from "../saved/deferred.ts";
import { englishOf } from "../saved/savedActions.ts";
import type { Batching } from "../wallet/batches.ts";
import { demandBlock, FailedAction, type Chain } from "../wallet/chain.ts";
import { grantsOf, type Grant } from "./grants.ts";
import { readLastAction } from "./lastAction.ts";
import type { Action, Plan } from "./plan.ts";
import { previewApi } from "./portalApi.ts";
import type { Run } from "./run.ts";

/** A plan with what is known of the account and its wallet, and how far its steps have come. */
export interface Prepared {
  readonly plan: Plan;
  readonly chain: Chain;
  /** When the plan was made. */
  readonly moment: Moment;
  readonly isSlow: boolean;
  readonly deferral: Deferral | undefined;
  readonly batching?: Batching;
  /** By the place of their steps. */
  readonly grants: readonly (Grant | undefined)[];
  readonly run: Run;
}

/** Makes an action's plan at the newest block. `mined` has the labels of the steps that it must not repeat. */
export async function prepare(
  action: Action,
  chain: Chain,
  mined: ReadonlySet<string>,
  isNamed: boolean,
): Promise<Prepared> {
  const mark = readLastAction(chain);
  const deferring = isNamed ? await import("../saved/deferred.ts") : undefined;
  const api = previewApi(await (isNamed ? chain.provider.getBlockNumber() : demandBlock(chain, visit.blockNumber)));
  const deferral = deferring?.openDeferral(chain.chainId, chain.account, api);
  const [isSlow, moment] = await Promise.all([isNamed || chain.signer.isContract(), readMoment(chain, !isNamed)]);
  const planning = {
    ...chain,
    api: deferral?.api ?? api,
    signingDelaySec: isSlow ? SIGNING_DELAY_SEC : undefined,
    signsEachStep: isSlow && !isNamed,
  };
  const { plan, grants } = await chain.reading(async () => {
    const made = await action.plan(planning, mined);
    if (made.isUndoing === true) return { plan: made, grants: [] };
    const calls = made.steps.flatMap((step) => ("data" in step ? step : (step.inBatch ?? [])));
    const [given] = await Promise.all([grantsOf(chain, made.steps), demandOwnContracts(chain, calls)]);
    return { plan: made, grants: given };
  });
  if (plan.steps.some(({ label }) => mined.has(englishOf(label)))) throw new FailedAction("Action_PartlyDone", {});
  const run = { steps: plan.steps, doneCount: 0, receipts: [], hashes: [], mark };
  return { plan, chain, moment, isSlow, deferral, grants, run };
}
