import { toBeHex } from "ethers";

import type { CallProvider } from "../../chain/contractCalls.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { deployedContracts } from "../../protocol/systemContracts.ts";

/** Whether a contract surely has no function with this selector, because an older version deployed it. */
export type Lacks = (target: string, selector: string) => boolean;

/** The start of a clone's code (ERC-1167), with the address of the contract that it runs. */
const CLONE = /^0x363d3d373d3d3d363d73([0-9a-f]{40})/;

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
    const behind = CLONE.exec(own)?.[1];
    const code = behind === undefined ? own : await read(`0x${behind}`);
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
