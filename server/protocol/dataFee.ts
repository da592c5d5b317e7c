import { Interface, ZeroAddress, type JsonRpcProvider } from "ethers";

import { answerOr } from "./contracts.ts";

// What an L2 asks for a transaction besides the gas of its execution.

/** The contract of OP Stack chains that knows these fees. */
export const L1_FEES = "0x420000000000000000000000000000000000000F";
/** Arbitrum's nodes answer calls to this address, although it has no code. */
export const NODE_INTERFACE = "0x00000000000000000000000000000000000000C8";
export const FEES_ABI = new Interface([
  "function getL1Fee(bytes data) view returns (uint256)",
  "function getOperatorFee(uint256 gasUsed) view returns (uint256)",
  "function gasEstimateL1Component(address to, bool isCreation, bytes data) returns (uint64 gas, uint256 baseFee, uint256)",
]);

type Caller = Pick<JsonRpcProvider, "call">;

/** Undefined if the chain has nothing at the address. */
async function ask(provider: Caller, to: string, name: string, args: unknown[]): Promise<bigint[] | undefined> {
  const answer = await provider.call({ to, data: FEES_ABI.encodeFunctionData(name, args) });
  return answer === "0x" ? undefined : (FEES_ABI.decodeFunctionResult(name, answer).toArray() as bigint[]);
}

/** The fee for a transaction of these bytes on the OP Stack or on Arbitrum. Undefined on any other chain. */
export async function readDataFee(provider: Caller, transaction: string): Promise<bigint | undefined> {
  const [feeWei] = (await ask(provider, L1_FEES, "getL1Fee", [transaction])) ?? [];
  if (feeWei !== undefined) return feeWei;
  const args = [ZeroAddress, false, transaction];
  const [gasUnits, baseFeeWei] = (await ask(provider, NODE_INTERFACE, "gasEstimateL1Component", args)) ?? [];
  return gasUnits === undefined ? undefined : gasUnits * baseFeeWei!;
}

/** The fee that the operator of an OP Stack chain may add. Before the fork Isthmus, there is none and the call fails. */
export async function readOperatorFee(provider: Caller, gasUnits: bigint): Promise<bigint> {
  const [feeWei = 0n] = (await answerOr(ask(provider, L1_FEES, "getOperatorFee", [gasUnits]), undefined)) ?? [];
  return feeWei;
}
