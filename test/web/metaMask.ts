import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";

// A wallet that treats chains as MetaMask does: it refuses chains that it does not know, and most descriptions of them.

export interface ChainWallet extends Eip1193Provider {
  /** The chain in use. */
  chainId: number;
  readonly known: Set<number>;
  /** The methods that were called, in order. */
  readonly calls: string[];
  /** What was offered with wallet_addEthereumChain. */
  readonly offered: Record<string, unknown>[];
}

interface Habits {
  /** How the wallet reports its errors; phones wrap them in another error's data. */
  readonly wrap?: (error: RpcError) => Error;
  /** Answers to the questions that the wallet asks its owner, in order; yes if none is left. */
  readonly answers?: boolean[];
  /** Whether the wallet also switches to a chain that it adds. */
  readonly isEager?: boolean;
}

export class RpcError extends Error {
  readonly code: number;
  readonly data: unknown;

  constructor(code: number, message: string, data?: unknown) {
    super(message);
    this.code = code;
    this.data = data;
  }
}

const ADDED_KEYS = new Set(["chainId", "chainName", "nativeCurrency", "rpcUrls", "blockExplorerUrls", "iconUrls"]);

/** The wallet, connected to Ethereum's main chain, which is the only one that it knows. */
export function chainWallet({ wrap = (error) => error, answers = [], isEager = false }: Habits = {}): ChainWallet {
  const fail = (code: number, message: string): never => {
    throw wrap(new RpcError(code, message));
  };
  const ask = () => {
    if (answers.shift() === false) fail(4001, "User rejected the request.");
  };
  const add = (chain: Record<string, unknown>) => {
    const { chainId, chainName, nativeCurrency, rpcUrls, blockExplorerUrls = null } = chain;
    const unknownKeys = Object.keys(chain).filter((key) => !ADDED_KEYS.has(key));
    if (unknownKeys.length > 0) fail(-32602, `Unsupported keys: ${unknownKeys.join()}`);
    if (typeof chainId !== "string" || !/^0x[1-9a-f][0-9a-f]*$/.test(chainId)) fail(-32602, "Expected 'chainId'");
    if (!isUsable(rpcUrls)) fail(-32602, "Expected an array with at least one valid string HTTPS url 'rpcUrls'");
    if (blockExplorerUrls !== null && !isUsable(blockExplorerUrls)) fail(-32602, "Expected 'blockExplorerUrls'");
    if (typeof chainName !== "string" || chainName === "") fail(-32602, "Expected non-empty string 'chainName'");
    const { symbol = "", decimals } = nativeCurrency as { symbol?: string; decimals?: number };
    if (decimals !== 18 || symbol.length < 2 || symbol.length > 6) fail(-32602, "Expected 'nativeCurrency'");
    ask();
    wallet.offered.push(chain);
    wallet.known.add(Number(chainId));
    if (isEager) wallet.chainId = Number(chainId);
    return null;
  };
  const wallet: ChainWallet = {
    chainId: 1,
    known: new Set([1]),
    calls: [],
    offered: [],
    // eslint-disable-next-line @typescript-eslint/require-await -- a wallet answers later, also with its errors
    async request({ method, params = [] }) {
      wallet.calls.push(method);
      const [first] = params as [Record<string, unknown>];
      if (method === "eth_chainId") return `0x${wallet.chainId.toString(16)}`;
      if (method === "wallet_addEthereumChain") return add(first);
      if (method !== "wallet_switchEthereumChain") return fail(4200, `${method} is not supported`);
      const wanted = Number(first["chainId"]);
      if (!wallet.known.has(wanted))
        fail(4902, `Unrecognized chain ID "${String(first["chainId"])}". Try adding the chain first.`);
      ask();
      wallet.chainId = wanted;
      return null;
    },
  };
  return wallet;
}

function isUsable(urls: unknown): boolean {
  return (urls as string[]).some((text) => {
    const { protocol, hostname } = new URL(text);
    return protocol === "https:" || hostname === "localhost" || hostname === "127.0.0.1";
  });
}
