import { BrowserProvider, type JsonRpcError, type JsonRpcPayload } from "ethers";
import { Failure } from "../../server/base/failure.ts";
import { gatheredViews, type Gathering } from "../../server/protocol/gatheredViews.ts";
import { isLocalChain } from "../../server/protocol/localChain.ts";
import { giveShortcuts, type Hints } from "../../server/protocol/searches.ts";
import type { Eip1193Provider } from "./eip1193.ts";
import { gatheredReads } from "./gatheredReads.ts";
import { ownBlockWallet } from "./ownBlockWallet.ts";
import { patientWallet } from "./patientWallet.ts";
import { timedWallet } from "./timedWallet.ts";
import { walletLogs, type Searched, type SearchWatch } from "./walletLogs.ts";

export interface NodeOptions {
  /** Names the blocks in which some events are. */
  readonly portal?: Eip1193Provider;
  /** Whether the wallet only passes reads to the portal, which answers a whole search at once and has its own limits. */
  readonly isRelay?: boolean;
  readonly watch?: SearchWatch | undefined;
  /** Whether long lists are read outside `reading` too. Many views that are called together then go as one call. */
  readonly isGathering?: boolean;
}

/** The node behind a wallet. Every page reads through this. */
export interface WalletNode {
  /** For the requests that ethers does not know. */
  wallet: Eip1193Provider;
  provider: BrowserProvider;
  /** Runs work that only reads, with few requests. Each question keeps its first answer until the work ends. */
  reading: <T>(work: () => Promise<T>) => Promise<T>;
  /** Notes a mined transaction of the account. For some seconds, no read then shows an earlier state. */
  keepTo: (receipt: { readonly blockNumber: number }) => void;
}

/** ethers passes each request on from a timer, so calls that were made together arrive a moment apart. */
const GATHERING: Gathering = { leastCount: 11, soon: (send) => setTimeout(send, 4) };

/** It passes on what the reader of events says, where ethers would report an unknown error. */
class WalletProvider extends BrowserProvider {
  override getRpcError(payload: JsonRpcPayload, answer: JsonRpcError): Error {
    const { code, message = "" } = answer.error as { code: unknown; message?: string };
    const isOfReader = payload.method === "eth_getLogs" && typeof code === "string" && code.startsWith("Chain_");
    return isOfReader ? new Failure(code, message) : super.getRpcError(payload, answer);
  }
}

/** Opens a wallet's node. Its reads have a time limit and wait out a rate limit, and its searches are made in ranges. */
export function openNode(given: Eip1193Provider, searched: Searched, options: NodeOptions = {}): WalletNode {
  const { portal, isRelay = false, watch } = options;
  const isLocal = isLocalChain(searched.chainId);
  const single = ownBlockWallet(patientWallet(timedWallet(given)));
  const logs = walletLogs(single, searched, { portal, watch });
  const wallet: Eip1193Provider = {
    request: (call) => (call.method !== "eth_getLogs" ? single : isRelay ? given : logs).request(call),
  };

  const gathered = gatheredViews((params) => wallet.request({ method: "eth_call", params }), GATHERING);
  const usual: Eip1193Provider = {
    request: (call) =>
      options.isGathering === true && call.method === "eth_call"
        ? gathered(call.params as unknown[])
        : wallet.request(call),
  };
  let asked = usual;
  const switching: Eip1193Provider = { request: (call) => asked.request(call) };
  const provider = new WalletProvider(switching, searched.chainId, { cacheTimeout: -1 });
  if (portal !== undefined && !isLocal) {
    const ask: Hints["portal"] = (search) =>
      portal.request({ method: "eth_getLogs", params: [search] }) as Promise<unknown[]>;
    giveShortcuts(provider, { hints: { portal: ask, readAt: logs.readAt } });
  }

  return {
    wallet,
    provider,
    async reading(work) {
      asked = gatheredReads(wallet);
      try {
        return await work();
      } finally {
        asked = usual;
        await provider.getNetwork(); // throws if the wallet has changed to another chain meanwhile
      }
    },
    keepTo({ blockNumber }) {
      if (!isLocal) single.keepTo({ number: blockNumber, atMs: Date.now() });
    },
  };
}
