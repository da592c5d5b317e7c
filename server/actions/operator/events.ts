import type { TransactionReceipt } from "ethers";

import { Refusal } from "../../protocol/refusal.ts";
import { hintedEvents } from "../../protocol/searches.ts";
import type { ActionContext } from "../action.ts";

// What only the registry's events tell: its models, and the ids of new sites and lots.

export type EventSource = Pick<ActionContext, "provider" | "deployment" | "contracts">;

/** The id of the site or lot that one of some transactions registered. */
export function registeredId(
  { contracts: { registry }, deployment }: EventSource,
  name: "SiteRegistered" | "LotRegistered",
  receipts: readonly TransactionReceipt[],
): bigint {
  const { topicHash } = registry.interface.getEvent(name);
  const log = receipts
    .flatMap(({ logs }) => logs)
    .find(
      ({ address, topics }) =>
        address.toLowerCase() === deployment.addresses.registry.toLowerCase() && topics[0] === topicHash,
    );
  if (log === undefined) throw new Refusal("Enrol_NotAnnounced", { hash: receipts.at(-1)?.hash ?? "" });
  return BigInt(log.topics[1]!);
}

/** The names of all models in the registry. Nothing counts them, so a portal's hints can make this list short. */
export async function modelNames(chain: EventSource): Promise<string[]> {
  const { registry } = chain.contracts;
  return (await hintedEvents(chain, registry, registry.filters.ModelAdded())).map(({ args }) => args.name);
}
