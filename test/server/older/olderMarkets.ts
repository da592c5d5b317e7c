import { AbiCoder, concat, type JsonRpcProvider } from "ethers";

import type { Deployment } from "../../../server/protocol/deployment.ts";
import olderMarkets from "../../vectors/olderMarkets.json" with { type: "json" };

/** What the constructor of 0.6.0's markets gives at an address, by default at that of the deployment's markets. */
export async function readOlderMarkets(
  provider: JsonRpcProvider,
  { addresses }: Deployment,
  address = addresses.markets,
): Promise<string> {
  const authority = AbiCoder.defaultAbiCoder().encode(["address"], [addresses.authority]);
  const code = concat([olderMarkets.bytecode, authority]);
  return (await provider.send("eth_call", [{ to: address }, "latest", { [address]: { code } }])) as string;
}
