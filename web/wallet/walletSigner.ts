import {
  JsonRpcSigner,
  resolveAddress,
  TransactionResponse,
  type TransactionRequest,
  type TransactionResponseParams,
} from "ethers";
import { demandSize, gasLimitOn } from "../../server/protocol/gasLimit.ts";
import { mayFollowBroadcast, type RpcError } from "../../server/protocol/nodeError.ts";
import { isContractCode } from "../../server/protocol/safe.ts";
import { nodeErrorIn, walletFaultOf, WalletProblem } from "./walletFault.ts";

/** What a wallet sent. `nonce` is the least one that the wallet can have used. */
export type Sent = Pick<TransactionResponse, "from" | "to" | "data" | "value" | "nonce"> & {
  /** Undefined if the wallet's answer was lost. Only the blocks can then show whether it sent anything. */
  readonly hash?: string;
  /** The newest block before the wallet's prompt. */
  readonly sentBlock?: number;
  /** The newest block at the first look after the wallet's answer. It is kept here for a later wait. */
  answeredBlock?: number;
};

/** The wallet failed, but may have sent this. */
class Unconfirmed extends WalletProblem {
  readonly sent: Sent;

  constructor(sent: Sent) {
    super("Wallet_Unconfirmed");
    this.sent = sent;
  }
}

/** Returns what a wallet may have sent despite this error, so that it can be followed. Throws any other error again. */
export function takeUnconfirmed(error: unknown): Sent {
  if (error instanceof Unconfirmed) return error.sent;
  throw error;
}

/**
 * An account of the wallet. It answers as soon as the wallet has sent a transaction. The signer of ethers also waits
 * until the node knows the transaction, and that never happens if the visitor replaces it at once.
 */
export class WalletSigner extends JsonRpcSigner {
  /**
   * The `nonce` of the answer is the least one that the wallet can have used, and its `sentBlock` the newest block before
   * the prompt. The wallet chooses nonce and fees.
   */
  override async sendTransaction(request: TransactionRequest): Promise<TransactionResponse> {
    const { provider, address } = this;
    const { to: receiver = null } = request;
    const to = receiver === null ? null : await resolveAddress(receiver, provider);
    demandSize(request.data ?? "0x");
    const [nonce, sentBlock] = await Promise.all([
      provider.getTransactionCount(address, "pending"),
      provider.getBlockNumber(),
    ]);
    const gasLimit = BigInt(
      request.gasLimit ?? (await gasLimitOn(provider, await this.estimateGas(request), request.data)),
    );
    const isContract = await this.isContract();
    // This asks the wallet for its chain, and throws if that is another one. A wallet that switches later still refuses,
    // because the transaction names the chain.
    const checked = { ...request, to, chainId: (await provider.getNetwork()).chainId };
    const sending = isContract ? this.#propose(checked) : this.#send(checked, gasLimit);
    const asked = { from: address, to, data: request.data ?? "0x", value: BigInt(request.value ?? 0), nonce };
    const hash = await sending.catch((error: unknown) => {
      throw mayBeSent(error) ? new Unconfirmed({ ...asked, sentBlock }) : error;
    });
    const known = { ...asked, hash } as TransactionResponseParams;
    return Object.assign(new TransactionResponse(known, provider), { sentBlock });
  }

  /** Whether the account is a contract, such as a Safe, whose owners may take days. */
  async isContract(): Promise<boolean> {
    return isContractCode(await this.provider.getCode(this.address));
  }

  /** Sends no gas limit. A Safe would make it `safeTxGas`, with which a call that fails does not revert. */
  async #propose(request: TransactionRequest): Promise<string> {
    const transaction = this.provider.getRpcTransaction({ ...request, from: this.address, gasLimit: null });
    return (await this.provider.send("eth_sendTransaction", [transaction])) as string;
  }

  async #send(request: TransactionRequest, gasLimit: bigint): Promise<string> {
    return await this.sendUncheckedTransaction({ ...request, gasLimit }).catch(async (error: unknown) => {
      const isPoor = walletFaultOf(error) === "Wallet_Declined" && (await this.#lacksMoney(request, gasLimit));
      throw isPoor ? new WalletProblem("Wallet_NoGas") : error;
    });
  }

  /** Many wallets do not report that money for gas is missing: the visitor can only reject the transaction. */
  async #lacksMoney({ value }: TransactionRequest, gasLimit: bigint): Promise<boolean> {
    const { provider, address } = this;
    try {
      const [balance, { gasPrice }] = await Promise.all([provider.getBalance(address), provider.getFeeData()]);
      return balance < gasLimit * (gasPrice ?? 0n) + BigInt(value ?? 0);
    } catch {
      return false; // the visitor is told about the rejection
    }
  }
}

/** A node that fails may have passed the transaction on, and the wallet may list it as failed all the same. */
function mayBeSent(error: unknown): boolean {
  const fault = walletFaultOf(error);
  if (fault !== undefined) return fault === "Wallet_Offline";
  // ethers keeps the wallet's answer in one of two places.
  const { info, error: answer = info?.error } = error as { error?: RpcError; info?: { error?: RpcError } };
  return answer !== undefined && mayFollowBroadcast(nodeErrorIn(answer) ?? answer);
}
