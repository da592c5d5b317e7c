import { keccak256 as hashOfEthers, type JsonRpcProvider } from "ethers";

import { Failure, messageOf } from "../base/failure.ts";
import { INTERFACES } from "../protocol/contracts.ts";
import { keccak256 } from "../protocol/keccak.ts";
import { Refusal } from "../protocol/refusal.ts";
import { giveShortcuts } from "../protocol/searches.ts";
import { keepingOf, type KeptDeployment } from "./keeping.ts";
import { isLocalChain } from "./pace.ts";
import { portalHints } from "./portalHints.ts";
import { SwitchingProvider, type RpcOptions } from "./rpc.ts";

// ethers hashes every address that it reads. This makes it use WebAssembly, which takes a tenth of the time.
hashOfEthers.register(keccak256);

/** A command has no next turn, so it repeats a request for longer than a service does. */
const COMMAND_OUTAGE_MS = 30_000;

/**
 * A JSON-RPC provider without a cache, checked to serve the expected chain. If several addresses are given (as an
 * array, or as a text with commas), each request goes to the first one that works.
 */
export async function connectChain(
  urls: string | readonly string[],
  chainId: number,
  options: Partial<RpcOptions> = {},
): Promise<SwitchingProvider> {
  const list = typeof urls === "string" ? urls.split(",").map((url) => url.trim()) : urls;
  const provider = new SwitchingProvider(list, chainId, options);
  if (isLocalChain(chainId)) provider.pollingInterval = 50;
  try {
    await provider.send("eth_chainId", []);
    return provider;
  } catch (error) {
    provider.destroy();
    if (error instanceof Refusal || error instanceof Failure) throw error;
    throw new Failure("Chain_Unreachable", `no chain answers: ${messageOf(error)}; check the node and its address`, {
      cause: error,
    });
  }
}

export interface CommandOptions {
  /** The address of a portal that may say where to look for events. */
  readonly portal?: string | undefined;
  /** Whether the command says which blocks' events come from an earlier search. */
  readonly namesSource?: boolean;
}

/**
 * Connects a command to the first of several nodes (by comma) that answers, and stays with it until it fails. A command
 * that sends one transaction after the other must not ask a node that has not seen the last one.
 */
export async function connectFirst(
  urls: string,
  deployment: KeptDeployment,
  { portal, namesSource }: CommandOptions = {},
): Promise<SwitchingProvider> {
  const { chainId, startBlock } = deployment;
  const isPublic = !isLocalChain(chainId);
  const provider = await connectChain(urls, chainId, {
    startBlock,
    isSticky: true,
    outageMs: COMMAND_OUTAGE_MS,
    keeping: keepingOf(urls, deployment, { namesSource }),
    gathersViews: isPublic,
  });
  if (isPublic && portal !== undefined) giveShortcuts(provider, { hints: portalHints(portal, provider.readAt) });
  return provider;
}

/** The decimals of a token. */
export async function decimalCountOf(provider: JsonRpcProvider, token: string): Promise<number> {
  const data = INTERFACES.classToken.encodeFunctionData("decimals");
  const [answer] = INTERFACES.classToken.decodeFunctionResult("decimals", await provider.call({ to: token, data }));
  return Number(answer);
}
