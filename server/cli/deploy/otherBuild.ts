import { Transaction, ZeroAddress } from "ethers";

import type { Builder } from "../../deploy/builder.ts";
import { placeContracts, type SystemOptions } from "../../deploy/deploy.ts";
import { placeFeed } from "../../deploy/feed.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { isFundingStep } from "./funding.ts";
import type { StepState } from "./state.ts";

// A state file may come from another version of this program. Contracts of two versions do not work together, so a
// deployment is never made of both.

/** The addresses that a state has, and whether it created a contract with other code than this build's. */
export async function readBuild(
  { deployer, steps, openStep, signed }: StepState,
  options: SystemOptions,
): Promise<{ addresses: Addresses; isOtherBuild: boolean }> {
  const differing: string[] = [];
  const reader: Builder = {
    deployer,
    async place(name, creation) {
      const step = steps.find((one) => one.name === name);
      const raw = step?.raw ?? (openStep === name ? signed[0] : undefined);
      if (raw !== undefined && Transaction.from(raw).data !== (await creation).data) differing.push(name);
      return step?.address ?? ZeroAddress;
    },
    call: () => Promise.resolve(),
  };
  const placed = await placeContracts(reader, options);
  const lotFeed = await placeFeed(reader, placed.telemetry);
  return { addresses: { ...placed, lotFeed }, isOtherBuild: differing.length > 0 };
}

/** A state in which no step counts as done. The steps stay in it under other names, for their nonces and their cost. */
export function abandoned(state: StepState): StepState {
  // A key that was funded keeps its coins, so it is not paid again.
  const renamed = (name: string) => (isFundingStep(name) ? name : `abandoned ${name}`);
  return {
    ...state,
    steps: state.steps.map((step) => ({ ...step, name: renamed(step.name) })),
    openStep: state.openStep === null ? null : renamed(state.openStep),
  };
}
