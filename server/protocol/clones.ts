import { getAddress, type JsonRpcProvider } from "ethers";

import type { Deployment } from "./deployment.ts";

// Facilities and class tokens are clones (ERC-1167). The factory can get a later version of their code, so only a
// clone's own code tells which implementation it runs.

/** What follows a clone's own code are its arguments. */
const CLONE = /^0x363d3d373d3d3d363d73([0-9a-f]{40})5af43d82803e903d91602b57fd5bf3/;

type Node = Pick<JsonRpcProvider, "send">;

export interface Implementations {
  readonly facilityImplementation: string;
  /** All tokens of a facility are created together, so they have the same. */
  readonly classTokenImplementation: string;
}

/** The address of the contract that a clone runs; undefined for any other code. */
export function implementationIn(code: string): string | undefined {
  const digits = CLONE.exec(code.toLowerCase())?.[1];
  return digits && getAddress(`0x${digits}`);
}

/** Undefined if the node does not have the facility yet. */
export async function readImplementations(
  node: Node,
  { address, classTokens }: { readonly address: string; readonly classTokens: readonly string[] },
): Promise<Implementations | undefined> {
  const read = async (clone?: string) => implementationIn(String(await node.send("eth_getCode", [clone, "latest"])));
  const [facility, token] = await Promise.all([read(address), read(classTokens[0])]);
  if (facility === undefined || token === undefined) return undefined;
  return { facilityImplementation: facility, classTokenImplementation: token };
}

/** Adds the implementations to the facilities that lack them. */
export async function withImplementations(node: Node, deployment: Deployment): Promise<Deployment> {
  const facilities: Deployment["facilities"] = [];
  for (const one of deployment.facilities)
    facilities.push(one.facilityImplementation ? one : { ...one, ...(await readImplementations(node, one)) });
  return { ...deployment, facilities };
}
