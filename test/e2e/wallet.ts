import type { BrowserContext } from "playwright-core";
import type { Wallet } from "ethers";

import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { openTestWallet, type Habits, type TestWallet } from "../web/testWallet.ts";

// The tests' wallet as a browser extension injects it: announced by EIP-6963 and called by EIP-1193. The key stays in
// this process.

type Call = Parameters<Eip1193Provider["request"]>[0];

/** What the page gets back: a value, or an error as EIP-1193 has it. */
type Answer = { readonly value: unknown } | { readonly error: { code: number; message: string; data?: unknown } };

const BINDING = "rackbondTestWallet";

/** Puts a wallet into every page of a browser context. */
export async function injectWallet(
  context: BrowserContext,
  key: Wallet,
  rpcUrl: string,
  habits: Habits = {},
): Promise<TestWallet> {
  const wallet = openTestWallet({ request: (call) => forward(rpcUrl, call) }, key, habits, async (event, value) => {
    const script = `dispatchEvent(new CustomEvent("${BINDING}", { detail: ${JSON.stringify([event, value])} }))`;
    // A page that is being left misses the event, as it would with an extension.
    await Promise.allSettled(context.pages().map((page) => page.evaluate(script)));
  });
  await context.exposeBinding(BINDING, async (_source, call: Call): Promise<Answer> => {
    try {
      return { value: await wallet.request(call) };
    } catch (error) {
      const { code, message, data } = error as { code?: unknown; message: string; data?: unknown };
      return { error: { code: typeof code === "number" ? code : -32_603, message, data } };
    }
  });
  await context.addInitScript(announce, BINDING);
  return wallet;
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
  const listeners = new Set<{ event: string; listener: (value: unknown) => void }>();
  page.addEventListener(binding, (told) => {
    const [name, value] = (told as CustomEvent<[string, unknown]>).detail;
    for (const { event, listener } of Array.from(listeners)) if (event === name) listener(value);
  });
  const provider = {
    async request(call: unknown): Promise<unknown> {
      const given = await page[binding]!(call);
      if ("value" in given) return given.value;
      throw Object.assign(new Error(given.error.message), given.error);
    },
    on(event: string, listener: (value: unknown) => void) {
      listeners.add({ event, listener });
      return provider;
    },
    removeListener(event: string, listener: unknown) {
      for (const one of listeners) if (one.event === event && one.listener === listener) listeners.delete(one);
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
