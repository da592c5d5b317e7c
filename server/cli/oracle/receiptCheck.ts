import { messageOf } from "../../base/failure.ts";
import { shownAddress } from "../../chain/accessKey.ts";
import { connectChain } from "../../chain/provider.ts";
import type { SwitchingProvider } from "../../chain/rpc.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { reasonIn } from "../../protocol/nodeError.ts";
import type { Finding } from "../../status/findings.ts";

// Says how a node serves a block with more events than it gives in answer to a search (chain/receiptLogs.ts). It only
// warns, because every node gives the receipts one by one.

/** Another node behind the same address may lack the newest blocks. */
const LATE_COUNT = 100;

export async function checkReceipts(url: string, chainId: number): Promise<Finding> {
  const node = shownAddress(url);
  let provider: SwitchingProvider | undefined;
  try {
    provider = await connectChain([url], chainId);
    const { hash } = await readBlock(provider, Math.max((await provider.getBlockNumber()) - LATE_COUNT, 0));
    const [{ result, error } = {}] = await provider.askNode(
      [{ method: "eth_getBlockReceipts", params: [hash] }],
      () => true,
    );
    if (Array.isArray(result))
      return { state: "ok", text: `${node} gives a block's receipts together, so it can serve a crowded block` };
    return {
      state: "warn",
      text: `${node} refuses eth_getBlockReceipts (${reasonIn(error ?? { message: "it gives nothing" })}), so a crowded block takes a request for each of its transactions`,
      remedy: "List a node that has this method too (docs/guide/running/networks.md)",
    };
  } catch (error) {
    return { state: "warn", text: `it is not known whether ${node} can serve a crowded block: ${messageOf(error)}` };
  } finally {
    provider?.destroy();
  }
}
