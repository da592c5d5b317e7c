import type { TransactionReceipt } from "ethers";

import { plainEvent, type PlainEvent } from "../../protocol/plainEvent.ts";
import type { Call } from "../sender.ts";
import type { MarketContext } from "./context.ts";

/** The receiver and the data of a contract's call. */
export async function callOf(populated: Promise<{ to: string; data: string }>): Promise<Call> {
  const { to, data } = await populated;
  return { to, data };
}

/** The arguments of the market's events of one name in a transaction. */
export function eventsIn<Name extends PlainEvent<"compute">["name"]>(
  { deployment }: MarketContext,
  { logs }: TransactionReceipt,
  name: Name,
) {
  const own = logs.filter(({ address }) => address.toLowerCase() === deployment.addresses.compute!.toLowerCase());
  const events = own.flatMap((log) => plainEvent("compute", log) ?? []).filter((event) => event.name === name);
  return events.map(({ args }) => args) as Extract<PlainEvent<"compute">, { name: Name }>["args"][];
}
