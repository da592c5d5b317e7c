import type { JsonRpcProvider } from "ethers";

import { Failure } from "../../base/failure.ts";
import { isCallRefused } from "../../chain/versions.ts";
import { measuredGas, sampleStep, type PlannedStep } from "../../deploy/plan.ts";
import { allowanceIn, demandSize, newestBlock, TRANSACTION_GAS, TRIAL_GAS } from "../../protocol/gasLimit.ts";
import { nodeErrorOf } from "../../protocol/nodeError.ts";

// The gas of a deployment's steps on one chain. Most steps need earlier ones, so a node cannot estimate them in advance.
// Their measured gas is scaled by the chain's price for a sample contract.

const WHOLE_BPS = 10_000n;
/** From this factor on, a chain has other prices than the measured ones, or also charges L1 data as gas. */
const DEARER_BPS = 12_000n;
/** Under Amsterdam a byte of code costs 1,530 gas instead of 200 (EIP-8037). */
const AMSTERDAM_BPS = 76_500n;
/** A creation needs at most this much of its scaled gas. */
const INEXACT_BPS = 10_200n;
/** Code that reads memory at 4 GiB, and so runs out of any gas at once. */
const OUT_OF_GAS_CODE = "0x63ffffffff51";

/** The steps with this chain's gas. Refuses one that the chain or the node could not take. */
export async function withChainGas(
  provider: JsonRpcProvider,
  from: string,
  steps: readonly PlannedStep[],
): Promise<PlannedStep[]> {
  const { room } = await newestBlock(provider);
  const capGas = await nodeCapOf(provider, from);
  const isChainCap = capGas === TRANSACTION_GAS && !room.isCapLifted;
  let priceBps: bigint | undefined;
  const priced: PlannedStep[] = [];
  for (const step of steps) {
    demandSize(step.data);
    const estimate = await estimateOfCall(provider, from, step);
    const gasUnits = estimate ?? (step.gasUnits * (priceBps ??= await priceBpsOf(provider, from))) / WHOLE_BPS;
    const mostGas = estimate ?? (gasUnits * INEXACT_BPS) / WHOLE_BPS;
    const needs = `the step ${step.name} needs up to ${mostGas} gas`;
    if (mostGas > room.blockGas)
      throw new Failure(
        "Deploy_Refused",
        `${needs}, and a block of this chain holds ${room.blockGas}; use a chain with larger blocks. Nothing was sent`,
      );
    if (estimate === undefined && mostGas > capGas && (isChainCap || step.to !== null)) throw aboveCap(step, capGas);
    priced.push({ ...step, gasUnits });
  }
  return priced;
}

/** The scaled gas of a creation whose estimate failed at the node's cap. Undefined if it failed for another reason. */
export async function gasAboveCap(
  provider: JsonRpcProvider,
  from: string,
  name: string,
  error: unknown,
): Promise<bigint | undefined> {
  if (!mayLackGas(error)) return undefined;
  const gas = (measuredGas(name) * (await priceBpsOf(provider, from))) / WHOLE_BPS;
  const capGas = allowanceIn(error) ?? (await nodeCapOf(provider, from));
  return gas * INEXACT_BPS > capGas * WHOLE_BPS ? gas : undefined;
}

/** A constructor reverts without a reason if a contract that it creates runs out of gas. */
function mayLackGas(error: unknown): boolean {
  const { data } = Object(error) as { data?: string | null };
  const reason = nodeErrorOf(error)?.reason ?? "";
  return isCallRefused(error) && (data ?? "0x") === "0x" && /gas|revert/i.test(reason);
}

/** A call's gas depends on its arguments, so the node is asked. Undefined if the call needs an earlier step. */
async function estimateOfCall(provider: JsonRpcProvider, from: string, step: PlannedStep): Promise<bigint | undefined> {
  const { to, data } = step;
  if (to === null || (await provider.getCode(to)) === "0x") return undefined;
  return await provider.estimateGas({ from, to, data }).catch((error: unknown) => {
    const capGas = allowanceIn(error);
    if (capGas !== undefined) throw aboveCap(step, capGas);
    if (!isCallRefused(error)) throw error;
    return undefined;
  });
}

async function priceBpsOf(provider: JsonRpcProvider, from: string): Promise<bigint> {
  const { data, gasUnits } = await sampleStep(from);
  try {
    const priceBps = ((await provider.estimateGas({ from, data })) * WHOLE_BPS) / gasUnits;
    return priceBps < DEARER_BPS ? WHOLE_BPS : priceBps;
  } catch (error) {
    if (!mayLackGas(error)) throw error;
    return AMSTERDAM_BPS;
  }
}

/** The most gas that the node gives an estimate. One that does not tell it is taken to have Geth's default. */
async function nodeCapOf(provider: JsonRpcProvider, from: string): Promise<bigint> {
  const capGas = await provider.estimateGas({ from, data: OUT_OF_GAS_CODE }).then(() => undefined, allowanceIn);
  return capGas ?? TRIAL_GAS;
}

function aboveCap({ name }: PlannedStep, capGas: bigint): Failure {
  return new Failure(
    "Deploy_Refused",
    `the step ${name} needs more than the ${capGas} gas that the node allows a transaction; use a node or a chain with a higher cap. Nothing was sent`,
  );
}
