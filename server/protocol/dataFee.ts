import { Interface, type JsonRpcProvider } from "ethers";

/** The contract of OP Stack chains that knows the fee for a transaction's data on L1. */
export const L1_FEES = "0x420000000000000000000000000000000000000F";
const L1_FEES_ABI = new Interface(["function getL1Fee(bytes data) view returns (uint256)"]);

/** The fee for a transaction of these bytes. A chain without that contract asks none. */
export async function readDataFee(provider: Pick<JsonRpcProvider, "call">, transaction: string): Promise<bigint> {
  const answer = await provider.call({ to: L1_FEES, data: L1_FEES_ABI.encodeFunctionData("getL1Fee", [transaction]) });
  return answer === "0x" ? 0n : (L1_FEES_ABI.decodeFunctionResult("getL1Fee", answer)[0] as bigint);
}
