import { toBeHex } from "ethers";

import type { CallProvider } from "../../chain/contractCalls.ts";
import { implementationIn } from "../../protocol/clones.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { deployedContracts } from "../../protocol/systemContracts.ts";

/** Whether a contract surely has no function with this selector, because an older version deployed it. */
export type Lacks = (target: string, selector: string) => boolean;

/**
 * Reads the code of the system's contracts, and of the facilities and class tokens that it is given, each once. Code
 * that the chain does not give now counts as lacking nothing.
 */
export function openDeployedCode(
  provider: CallProvider,
  addresses: Addresses,
): (clones?: Iterable<string>) => Promise<Lacks> {
  const codes = new Map<string, string>();
  const read = async (address: string): Promise<string | undefined> => {
    if (codes.has(address)) return codes.get(address);
    const own = (await provider.send("eth_getCode", [address, "latest"])) as string;
    const behind = implementationIn(own)?.toLowerCase();
    const code = behind === undefined ? own : await read(behind);
    if (code !== undefined && code !== "0x") codes.set(address, code);
    return codes.get(address);
  };
  return async (clones = []) => {
    const targets = new Set([...deployedContracts(addresses).map(([, address]) => address), ...clones]);
    await Promise.allSettled([...targets].map(read));
    // The code holds each of its selectors, without leading zero bytes.
    return (target, selector) => codes.get(target)?.includes(toBeHex(selector).slice(2)) === false;
  };
}
