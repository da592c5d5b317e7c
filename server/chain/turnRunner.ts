import type { ContractRunner, Provider, TransactionReceipt, TransactionRequest } from "ethers";

import { readBlock } from "../protocol/blocks.ts";
import type { Hex } from "../protocol/bytes.ts";
import { minedReceipt } from "../protocol/mined.ts";
import { isReading, openCalls, type Call, type CallProvider } from "./contractCalls.ts";
import { isStateMissing } from "./rpcError.ts";

// Runs the calls of a program that polls the same contracts, such as the keeper. All calls of a turn see the same
// block. A turn usually repeats the calls of the last one, so these are sent together at its start. On a chain with
// Multicall3, an idle turn takes two or three requests.

/** A signer of ethers. */
type Signer = Required<Pick<ContractRunner, "call" | "estimateGas" | "sendTransaction">> & {
  getAddress(): Promise<string>;
};

export interface TurnRunner extends ContractRunner, Pick<Signer, "getAddress"> {
  /** Begins a turn on the state after a block. */
  begin(blockHash: string): Promise<void>;
}

export function turnRunner(signer: Signer, provider: Provider & CallProvider): TurnRunner {
  const calls = openCalls(provider);
  let blockHash: Hex | undefined;
  /** The turn's newest transaction. Calls that are made together share the search for its receipt. */
  let sent: { readonly hash: string; receipt?: Promise<TransactionReceipt | undefined> } | undefined;
  let asked = new Map<string, Call>();

  /** After a transaction, calls see its block. A node that does not have that block yet cannot answer with an older one. */
  const blockNow = async (): Promise<Hex | undefined> => {
    if (sent === undefined) return blockHash;
    const last = sent;
    let receipt: TransactionReceipt | undefined;
    try {
      receipt = await (last.receipt ??= minedReceipt(provider, last.hash));
    } finally {
      if (receipt === undefined) delete last.receipt;
    }
    return receipt?.blockHash as Hex | undefined;
  };

  /** Goes on at the newest block. At five blocks a second, a node with 128 states drops a turn's own after 25 seconds. */
  const moveOn = async (): Promise<Hex> => {
    const last = sent;
    const hash = (await readBlock(provider)).hash as Hex;
    if (sent === last) [blockHash, sent] = [hash, undefined];
    return hash;
  };
  let moving: Promise<Hex> | undefined;

  return {
    provider,
    getAddress: () => signer.getAddress(),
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
      try {
        return await calls.resultOf(at, call);
      } catch (error) {
        if (!isStateMissing(error)) throw error;
        return await calls.resultOf(await (moving ??= moveOn().finally(() => (moving = undefined))), call);
      }
    },
    estimateGas: (request: TransactionRequest) => signer.estimateGas(request),
    async sendTransaction(request) {
      const response = await signer.sendTransaction(request);
      sent = { hash: response.hash };
      return response;
    },
  };
}
