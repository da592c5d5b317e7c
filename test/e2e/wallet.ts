import type { BrowserContext } from "playwright-core";
import { getBytes, JsonRpcProvider, toQuantity, type TypedDataField, type Wallet } from "ethers";

// A wallet as a browser extension injects it: announced by EIP-6963 and called by EIP-1193. The key stays in this
// process. `eth_accounts` is empty until the page has asked to connect.

interface Call {
  readonly method: string;
  readonly params?: readonly unknown[];
}

/** What the page gets back: a value, or an error as EIP-1193 has it. */
type Answer = { readonly value: unknown } | { readonly error: { code: number; message: string; data?: unknown } };

const BINDING = "rackbondTestWallet";
const REJECTED = 4001;
const UNKNOWN_METHOD = 4200;
const UNKNOWN_CHAIN = 4902;

export interface InjectedWallet {
  readonly address: string;
  /** Rejects a request to sign or send, as a user would: the next one, or the one after `otherCount` others. */
  rejectNext(otherCount?: number): void;
  /** What was signed or sent, in order. */
  readonly requests: readonly string[];
  /** The nodes of the chains that it was offered. */
  readonly offered: readonly string[];
}

/** Puts a wallet into every page of a browser context. With `otherChainId` it must be offered the chain first. */
export async function injectWallet(
  context: BrowserContext,
  wallet: Wallet,
  rpcUrl: string,
  otherChainId?: number,
): Promise<InjectedWallet> {
  // Turn the cache off, or two transactions in a row would get the same nonce.
  const provider = new JsonRpcProvider(rpcUrl, undefined, { staticNetwork: true, batchMaxCount: 1, cacheTimeout: -1 });
  context.once("close", () => provider.destroy());
  const signer = wallet.connect(provider);
  const requests: string[] = [];
  const offered: string[] = [];
  let isOnChain = otherChainId === undefined;
  let isConnected = false;
  let rejectsIn = Infinity;

  const sign = async ({ method, params = [] }: Call): Promise<unknown> => {
    if (rejectsIn-- === 0) throw Object.assign(new Error("User rejected the request."), { code: REJECTED });
    requests.push(method);
    if (method === "personal_sign") return await signer.signMessage(getBytes(params[0] as string));
    if (method === "eth_signTypedData_v4") {
      const { domain, types, message } = JSON.parse(params[1] as string) as {
        domain: Record<string, string>;
        types: Record<string, TypedDataField[]>;
        message: Record<string, unknown>;
      };
      const { EIP712Domain: _, ...own } = types;
      return await signer.signTypedData(domain, own, message);
    }
    const [transaction] = params as [{ to: string; data?: string; value?: string; gas?: string }];
    const { to, data, value, gas } = transaction;
    const sent = await signer.sendTransaction({
      to,
      ...(data === undefined ? {} : { data }),
      ...(value === undefined ? {} : { value }),
      ...(gas === undefined ? {} : { gasLimit: gas }),
    });
    return sent.hash;
  };

  const answer = async (call: Call): Promise<unknown> => {
    switch (call.method) {
      case "eth_accounts":
        return isConnected ? [wallet.address] : [];
      case "eth_requestAccounts":
        isConnected = true;
        return [wallet.address];
      case "eth_chainId":
        return isOnChain ? await forward(rpcUrl, call) : toQuantity(otherChainId!);
      case "wallet_addEthereumChain":
        offered.push(...(call.params![0] as { rpcUrls: string[] }).rpcUrls);
        return null;
      case "wallet_switchEthereumChain":
        if (!isOnChain && offered.length === 0)
          throw Object.assign(new Error("Unrecognized chain"), { code: UNKNOWN_CHAIN });
        isOnChain = true;
        return null;
      case "personal_sign":
      case "eth_signTypedData_v4":
      case "eth_sendTransaction":
        return await sign(call);
      default:
        if (!/^(?:eth|net|web3)_/.test(call.method))
          throw Object.assign(new Error(`${call.method} is not supported`), { code: UNKNOWN_METHOD });
        return await forward(rpcUrl, call);
    }
  };

  await context.exposeBinding(BINDING, async (_source, call: Call): Promise<Answer> => {
    try {
      return { value: await answer(call) };
    } catch (error) {
      const { code, message, data } = error as { code?: unknown; message: string; data?: unknown };
      return { error: { code: typeof code === "number" ? code : -32_603, message, data } };
    }
  });
  await context.addInitScript(announce, BINDING);
  return { address: wallet.address, requests, offered, rejectNext: (otherCount = 0) => (rejectsIn = otherCount) };
}

async function forward(rpcUrl: string, { method, params = [] }: Call): Promise<unknown> {
  const response = await fetch(rpcUrl, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
  });
  const { result, error } = (await response.json()) as { result?: unknown; error?: { code: number; message: string } };
  if (error !== undefined) throw Object.assign(new Error(error.message), error);
  return result;
}

/** Runs in the page. */
function announce(binding: string): void {
  const page = globalThis as unknown as EventTarget & Record<string, (call: unknown) => Promise<Answer>>;
  const provider = {
    async request(call: unknown): Promise<unknown> {
      const given = await page[binding]!(call);
      if ("value" in given) return given.value;
      throw Object.assign(new Error(given.error.message), given.error);
    },
    on() {
      return provider;
    },
    removeListener() {
      return provider;
    },
  };
  const info = {
    uuid: "8f6a1a7e-61a5-4e0c-9a4c-0b3b1a2f6e11",
    name: "Test Wallet",
    icon: "data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg'/>",
    rdns: "org.rackbond.test",
  };
  const tell = () =>
    page.dispatchEvent(
      new CustomEvent("eip6963:announceProvider", {
        detail: Object.freeze({ info, provider: Object.freeze(provider) }),
      }),
    );
  page.addEventListener("eip6963:requestProvider", tell);
  tell();
}
