import type { JsonRpcProvider } from "ethers";

import { until } from "../../server/base/until.ts";

// anvil shows a receipt a moment before it takes the transaction out of its pool. If the chain is reverted in between,
// the sender's pending nonce still counts that transaction, so its next one skips a nonce and is never mined.

interface Pool {
  readonly pending: Record<string, Record<string, { readonly hash: string }>>;
}

/** Makes a revert or a re-org wait until the pool holds no transaction that is mined. */
export function revertWhenSettled(provider: Pick<JsonRpcProvider, "send">): void {
  const send = provider.send.bind(provider) as (method: string, params: unknown) => Promise<unknown>;
  const isSettled = async () => {
    const { pending } = (await send("txpool_content", [])) as Pool;
    const pooled = Object.values(pending).flatMap((byNonce) => Object.values(byNonce));
    const receipts = await Promise.all(pooled.map(({ hash }) => send("eth_getTransactionReceipt", [hash])));
    return receipts.every((receipt) => receipt === null);
  };
  provider.send = async (method, params) => {
    if (["evm_revert", "anvil_reorg"].includes(method))
      await until(isSettled, "anvil's pool without mined transactions", { everyMs: 5 });
    return await send(method, params);
  };
}
