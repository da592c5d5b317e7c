import type { ContractRunner, Provider, TransactionRequest, TransactionResponse } from "ethers";

import type { Hex } from "../protocol/bytes.ts";
import { isReading, openCalls, type Call, type CallProvider } from "./contractCalls.ts";

// Runs the calls of a program that polls the same contracts, such as the keeper. All calls of a turn see the same
// block. A turn usually repeats the calls of the last one, so these are sent together at its start. On a chain with
// Multicall3, an idle turn takes two or three requests.

/** A signer of ethers. */
type Signer = Required<Pick<ContractRunner, "call" | "estimateGas" | "sendTransaction">>;

export interface TurnRunner extends ContractRunner {
  /** Begins a turn on the state after a block. */
  begin(blockHash: string): Promise<void>;
}

export function turnRunner(signer: Signer, provider: Provider & CallProvider): TurnRunner {
  const calls = openCalls(provider);
  let blockHash: Hex | undefined;
  let sent: TransactionResponse | undefined;
  let asked = new Map<string, Call>();

  /** After a transaction, calls see its block. A node that does not have that block yet cannot answer with an older one. */
  const blockNow = async (): Promise<Hex | undefined> => {
    if (sent === undefined) return blockHash;
    const receipt = await provider.getTransactionReceipt(sent.hash);
    if (receipt === null) return undefined;
    sent = undefined;
    return (blockHash = receipt.blockHash as Hex);
  };

  return {
    provider,
    async begin(hash) {
      const before = [...asked.values()];
      blockHash = hash as Hex;
      sent = undefined;
      asked = new Map();
      await Promise.allSettled(before.map((call) => calls.resultOf(hash as Hex, call)));
    },
    async call(request) {
      const { to, data } = request as { to: string; data: string };
      const at = isReading(data) ? await blockNow() : undefined;
      if (at === undefined) return await signer.call(request);
      const call = { to, data };
      asked.set(`${to} ${data}`, call);
      return await calls.resultOf(at, call);
    },
    estimateGas: (request: TransactionRequest) => signer.estimateGas(request),
    async sendTransaction(request) {
      sent = await signer.sendTransaction(request);
      return sent;
    },
  };
}
