import type { RelayAnswer } from "../../server/schemas/demo.ts";
import { tell } from "../api/api.tsx";
import type { Eip1193Provider } from "./eip1193.ts";
import { relayedRead } from "./relayedRead.ts";

const relay = (body: object) => tell("POST", "/v1/chain/reads", body) as Promise<RelayAnswer>;

/** Stands in for the wallet of an account that the visitor has only named. It reads through the API, and cannot sign. */
export function readingWallet(account: string, chainId: number): Eip1193Provider {
  return {
    async request({ method, params = [] }) {
      if (method === "eth_accounts") return [account];
      if (method === "eth_chainId") return `0x${chainId.toString(16)}`;
      return await relayedRead(relay, method, params);
    },
  };
}
