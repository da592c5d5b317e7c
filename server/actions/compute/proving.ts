import { Value } from "typebox/value";

import { HourProofSchema, type AllocationHour } from "../../schemas/compute/allocation.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { counted } from "../../protocol/plural.ts";
import { defineAction, type ActionContext, type Call, type Plan } from "../action.ts";
import { period } from "../quantities.ts";
import { handOverOf } from "./book.ts";
import { ALLOCATION } from "./fields.ts";
import { eventsIn, marketPlan } from "./plan.ts";

// A buyer proves the time that its own devices were missing. The API finds the leaves, and the market checks them.

/** So many leaves fit the gas of one transaction with room to spare. */
const LEAVES_PER_CALL = 64;

/** The hours of an allocation that have begun, newest first. */
export function measuredHoursOf({ api }: Pick<ActionContext, "api">, allocationId: bigint): Promise<AllocationHour[]> {
  return api!.list<AllocationHour>(`v1/compute/allocations/${allocationId}/hours`, "before");
}

/** The missing time of an hour that can still be proven. */
export function provableGpuSec({ canProve, missingGpuSec, provenGpuSec }: AllocationHour): bigint {
  return canProve ? BigInt(missingGpuSec ?? 0) - BigInt(provenGpuSec) : 0n;
}

/** The calls that prove something more of an hour. The API may be some blocks behind, so the market is asked. */
async function callsFor(context: ActionContext, allocationId: bigint, hourAt: bigint): Promise<Call[]> {
  const market = await handOverOf(context);
  const answer = await context.api!.request("GET", `v1/compute/allocations/${allocationId}/hours/${hourAt}/proof`);
  const proof = Value.Clean(HourProofSchema, answer);
  demand(Value.Check(HourProofSchema, proof), "Compute_BadProof", {
    en: "The API's answer is not a proof; check --api.",
    ja: "APIの応答が証明の形式ではありません。",
  });
  const leaves = proof.leaves.map((leaf) => ({ ...leaf, words: leaf.words as [string, string, string, string] }));
  const calls: Call[] = [];
  // Two neighbours show that the devices between them were absent, so each call begins with the last leaf before it.
  for (let at = 0; at === 0 || at < leaves.length - 1; at += LEAVES_PER_CALL - 1) {
    const parts = [allocationId, proof.header, leaves.slice(at, at + LEAVES_PER_CALL)] as const;
    const tried = await answerOrRefusal(market.prove.staticCall(...parts, { from: context.account }));
    if (!(tried instanceof Refusal)) calls.push(await market.prove.populateTransaction(...parts));
    else if (tried.code !== "Compute_NothingProven") throw tried;
  }
  return calls;
}

/** Proves these hours. The plan has no step if nothing of them is left to prove. */
export async function provePlan(context: ActionContext, allocationId: bigint, given: readonly AllocationHour[]) {
  const calls: Call[] = [];
  const hours = [];
  // The earliest hour is settled first.
  for (const hour of given.toReversed()) {
    const hourAt = BigInt(hour.hourAt);
    const own = await callsFor(context, allocationId, hourAt);
    calls.push(...own);
    if (own.length > 0) hours.push({ hourAt, missingGpuSec: provableGpuSec(hour) });
  }
  return await marketPlan(context, PROVE.title, {
    calls,
    effects: hours.map(({ hourAt, missingGpuSec }) => ({
      label: period({ fromAt: hourAt, untilAt: hourAt + HOUR_SEC }),
      after: { en: `${counted(missingGpuSec, "GPU-second")} missing`, ja: `${missingGpuSec} GPU秒が未提供` },
    })),
    warnings: [
      {
        en: "Proven time is refunded at its price, once all hours of the allocation are settled.",
        ja: "証明された時間は、割り当てのすべての時間が精算された後に、支払価格で返金されます。",
      },
    ],
    preview: { allocationId, hours },
    outcome: (receipts) => ({
      provenGpuSec: eventsIn(context, receipts, "HourProven").reduce((sum, one) => sum + one.missingGpuSec, 0n),
    }),
  });
}

export const PROVE = defineAction({
  group: "compute",
  name: "prove",
  title: { en: "Prove the missing hours", ja: "未提供の時間を証明" },
  about: "prove the time that your own GPUs were missing, before its day is settled",
  fields: { allocation: ALLOCATION },
  api: "required",
  isRepeatable: true,
  async plan(context, { allocation: allocationId }): Promise<Plan> {
    await handOverOf(context);
    const hours = (await measuredHoursOf(context, allocationId)).filter(({ canProve }) => canProve);
    const plan = await provePlan(context, allocationId, hours);
    demand(plan.steps.length > 0, "Compute_NothingMissing", {
      en: `No missing time of allocation ${allocationId} is left to prove. An hour can be proven from its report until its day is settled. If the hour is not reported yet, try again later.`,
      ja: "証明できる未提供の時間はありません。証明できるのは、報告からその日の精算までの間です。未報告の時間については、後でもう一度お試しください。",
    });
    return plan;
  },
});
