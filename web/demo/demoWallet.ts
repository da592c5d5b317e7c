import { BrowserProvider, getBytes, hexlify, randomBytes, Wallet, type TypedDataField } from "ethers";
import type { DemoRole, RelayAnswer } from "../../server/schemas/demo.ts";
import { sendApiRequest } from "../api/api.tsx";
import type { Eip1193Provider } from "../wallet/eip1193.ts";
import { patiently } from "../wallet/relayedRead.ts";
import { DEMO_WALLET, keepWallet, keptWallet, type DemoWallet } from "./keptWallet.ts";

// A wallet in the page, for the demo. It signs whatever the portal asks, and reaches the chain through the main job.
// This module is loaded only when a visitor tries the demo.

interface Transaction {
  to?: string;
  data?: string;
  value?: string;
  gas?: string;
}

interface TypedData {
  domain: Record<string, string>;
  types: Record<string, TypedDataField[]>;
  message: Record<string, unknown>;
}

const UNSUPPORTED = 4200;

const RELAY: Eip1193Provider = {
  async request({ method, params = [] }) {
    const { result, error } = (await patiently(() =>
      sendApiRequest("POST", "/v1/demo/rpc", { method, params }),
    )) as RelayAnswer;
    if (error !== undefined) throw Object.assign(new Error(error.message), error);
    return result;
  },
};

/** The wallet of a role in a deployment. It gets a new key if this browser has none for it. */
export function openDemoWallet({ id, chainId }: { id: string; chainId: number }, role: DemoRole): DemoWallet {
  const keys = keptWallet(id)?.keys ?? {};
  const key = keys[role] ?? hexlify(randomBytes(32));
  keepWallet({ deploymentId: id, role, keys: { ...keys, [role]: key } });
  const signer = new Wallet(key, new BrowserProvider(RELAY, chainId, { cacheTimeout: -1, staticNetwork: true }));
  const info = { uuid: DEMO_WALLET, rdns: DEMO_WALLET, name: "", icon: "" };
  return { info, role, address: signer.address, provider: { request: (call) => answer(signer, call) } };
}

async function answer(signer: Wallet, call: Parameters<Eip1193Provider["request"]>[0]): Promise<unknown> {
  const [first, second] = (call.params ?? []) as unknown[];
  switch (call.method) {
    case "eth_accounts":
    case "eth_requestAccounts":
      return [signer.address];
    case "personal_sign":
      return await signer.signMessage(getBytes(first as string));
    case "eth_signTypedData_v4": {
      const { domain, types, message } = JSON.parse(second as string) as TypedData;
      const { EIP712Domain: _, ...own } = types;
      return await signer.signTypedData(domain, own, message);
    }
    case "eth_sendTransaction": {
      const { to = null, data = null, value = null, gas: gasLimit = null } = first as Transaction;
      const signed = await signer.signTransaction(await signer.populateTransaction({ to, data, value, gasLimit }));
      // The portal reads from an error whether the transaction may be on its way, so it gets the node's own.
      return await RELAY.request({ method: "eth_sendRawTransaction", params: [signed] });
    }
    default:
      if (call.method.startsWith("eth_")) return await RELAY.request(call);
      throw Object.assign(new Error(`the demo wallet has no ${call.method}`), { code: UNSUPPORTED });
  }
}
