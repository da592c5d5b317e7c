import { toBeHex } from "ethers";

import type { CallProvider } from "../../chain/contractCalls.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { deployedContracts } from "../../protocol/systemContracts.ts";

/** Whether a contract surely has no function with this selector, because an older version deployed it. */
export type Lacks = (target: string, selector: string) => boolean;

/** Reads the code of the system's contracts, each once. Code that the chain does not give now counts as lacking nothing. */
export function openDeployedCode(provider: CallProvider, addresses: Addresses): () => Promise<Lacks> {
  const codes = new Map<string, string>();
  const read = async (address: string) => {
    const code = (await provider.send("eth_getCode", [address, "latest"])) as string;
    if (code !== "0x") codes.set(address, code);
  };
  return async () => {
    const unread = deployedContracts(addresses)
      .map(([, address]) => address)
      .filter((address) => !codes.has(address));
    await Promise.allSettled(unread.map(read));
    // The code holds each of its selectors, without leading zero bytes.
    return (target, selector) => codes.get(target)?.includes(toBeHex(selector).slice(2)) === false;
  };
}
