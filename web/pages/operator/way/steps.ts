import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { Bond, NodeRecord } from "../../../../server/schemas/registry.ts";

// The steps from hardware to its first reading. Their states follow from facts, and are stored nowhere.

export const STEPS = ["enrol", "upload", "register", "attest", "bond", "reading"] as const;
export type Step = (typeof STEPS)[number];
/**
 * `open`: the operator can do it now. `waiting`: it is somebody else's turn. `later`: another step comes first.
 * `optional`: nothing waits for it yet.
 */
export type StepState = "done" | "open" | "waiting" | "later" | "optional";
export type Steps = Readonly<Record<Step, StepState>>;

/** The steps before the lot is registered. Only a list without faults shows that each host has a key. */
export function stepsOfList(isSound: boolean): Steps {
  const [listed, register] = isSound ? (["done", "open"] as const) : (["open", "later"] as const);
  return {
    enrol: listed,
    upload: isSound ? "done" : "later",
    register,
    attest: "later",
    bond: "later",
    reading: "later",
  };
}

/** The steps of a lot on the chain. It has no nodes until its identities are published, which ends the registration. */
export function stepsOfLot(
  { evidenceClass, lienHolder }: Pick<LotDetail, "evidenceClass" | "lienHolder">,
  { isMet }: Pick<Bond, "isMet">,
  nodes: readonly Pick<NodeRecord, "lastEpoch">[],
): Steps {
  const [isPublished, isAttested] = [nodes.length > 0, evidenceClass > 0];
  const hasReported = isPublished && nodes.every(({ lastEpoch }) => lastEpoch !== null);
  return {
    enrol: "done",
    upload: "done",
    register: isPublished ? "done" : "open",
    attest: isAttested ? "done" : isPublished ? "waiting" : "later",
    bond: isMet ? "done" : lienHolder === null ? "optional" : "open",
    reading: hasReported ? "done" : isPublished && isAttested ? "open" : "later",
  };
}

export function wayOf(lotId: string): string {
  return `/operator/register?lot=${lotId}`;
}

/** The address of the set-up of a lot's agents. */
export const agentsOf = (lotId: string) => `${wayOf(lotId)}#agent`;
