import type { TransactionReceipt } from "ethers";

import { plainEvent, type PlainEvent } from "../protocol/plainEvent.ts";
import type { SystemContract } from "../protocol/systemContracts.ts";
import type { ActionContext } from "./action.ts";

/** The events of one contract in these receipts. A relayer's transaction can hold those of other accounts too. */
export function listEvents<Name extends SystemContract>(
  { deployment: { addresses } }: Pick<ActionContext, "deployment">,
  receipts: readonly TransactionReceipt[],
  contract: Name,
): PlainEvent<Name>[] {
  return receipts
    .flatMap(({ logs }) => logs)
    .filter(({ address }) => address.toLowerCase() === addresses[contract]?.toLowerCase())
    .flatMap((log) => plainEvent(addresses, contract, log) ?? []);
}
