import { AbiCoder, keccak256 } from "ethers";

/** The id of a market: the hash of its parameters. */
export function marketId(params: readonly unknown[]): string {
  return keccak256(AbiCoder.defaultAbiCoder().encode(["address", "address", "address", "address", "uint256"], params));
}
