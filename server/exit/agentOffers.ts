import type { JsonRpcApiProvider } from "ethers";

import type { Watched } from "../actions/due/call.ts";
import { findOfferAt, openCallBook, SCHEDULE_EVENTS } from "../actions/due/pendingCalls.ts";
import { INTERFACES } from "../protocol/contracts.ts";
import { plainEvent } from "../protocol/plainEvent.ts";
import { judgeScheduledCalls } from "../protocol/scheduledCalls.ts";
import { searchedLogs } from "../protocol/searches.ts";
import { timeOf, type Exit } from "./steps.ts";

/** Finds the agent's scheduled offers of a facility's lots. The events are searched at the first question. */
export function openOffers(exit: Exit, address: string): NonNullable<Watched["findOfferAt"]> {
  const { contracts, deployment } = exit;
  const read = async () => {
    const topics = [SCHEDULE_EVENTS.map((name) => INTERFACES.authority.getEvent(name).topicHash)];
    const book = openCallBook();
    for (const log of await searchedLogs(exit, { address: deployment.addresses.authority, topics }))
      book.add(plainEvent(deployment.addresses, "authority", log)!);
    const [nowAt, lotCount] = [await timeOf(exit), Number(await contracts.facility(address).lotCount())];
    const node = exit.provider as Exit["provider"] & Pick<JsonRpcApiProvider, "send">;
    const ethCall = (params: unknown[]) => node.send("eth_call", params);
    return await judgeScheduledCalls({ contracts, ethCall }, book.list(address, nowAt), nowAt, lotCount);
  };
  let judged: ReturnType<typeof read> | undefined;
  return async (lotId) => findOfferAt(await (judged ??= read()), lotId);
}
