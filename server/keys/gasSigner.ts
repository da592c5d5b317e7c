import {
  AbstractSigner,
  Signature,
  Transaction,
  TypedDataEncoder,
  concat,
  formatEther,
  getBytes,
  toUtf8Bytes,
  type Provider,
  type TransactionLike,
  type TransactionRequest,
  type TypedDataDomain,
  type TypedDataField,
} from "ethers";

import { Failure } from "../base/failure.ts";
import { SETTINGS } from "../base/settings.ts";
import {
  demandSize,
  gasLimitOf,
  isChainNode,
  newestBlock,
  spareGasOf,
  TRANSACTION_FEE_WEI,
} from "../protocol/gasLimit.ts";
import type { KeySigner } from "./key.ts";

/** Refuses a transaction that has to offer more for its gas than a node takes. */
export function demandFeeWithin(what: string, feeWei: bigint, maxFeeWei = TRANSACTION_FEE_WEI): void {
  const setting = SETTINGS.maxTxFeeGwei.env;
  if (feeWei > maxFeeWei)
    throw new Failure(
      "Send_FeesTooHigh",
      `${what} has to offer ${formatEther(feeWei)} of the chain's coins for gas, more than the fee cap of ${formatEther(maxFeeWei)}; nothing was sent. Try again later, or raise ${setting} if your node takes more`,
    );
}

/** A gas key in the form that ethers needs, wherever the key is kept. */
export class GasSigner extends AbstractSigner {
  readonly address: string;
  readonly #signer: KeySigner;
  readonly #maxFeePerGasWei: bigint | undefined;
  readonly #maxFeeWei: bigint;

  /** The highest fees, for a unit of gas and for a whole transaction, apply if ethers chooses the fees. */
  constructor(
    signer: KeySigner,
    provider?: Provider | null,
    maxFeePerGasWei?: bigint,
    maxFeeWei = TRANSACTION_FEE_WEI,
  ) {
    super(provider ?? null);
    this.address = signer.address;
    this.#signer = signer;
    this.#maxFeePerGasWei = maxFeePerGasWei;
    this.#maxFeeWei = maxFeeWei;
  }

  getAddress(): Promise<string> {
    return Promise.resolve(this.address);
  }

  connect(provider: Provider | null): GasSigner {
    return new GasSigner(this.#signer, provider, this.#maxFeePerGasWei, this.#maxFeeWei);
  }

  override async populateTransaction(request: TransactionRequest): Promise<TransactionLike> {
    demandSize(request.data ?? "0x");
    const whole = await super.populateTransaction(request);
    const block = isChainNode(this.provider) ? await newestBlock(this.provider) : undefined;
    const gasLimit = BigInt(
      request.gasLimit ?? gasLimitOf(BigInt(whole.gasLimit!), undefined, block?.room, spareGasOf(request.data)),
    );
    whole.gasLimit = gasLimit;
    demandFeeWithin("the transaction", gasLimit * (block?.baseFeeWei ?? 0n), this.#maxFeeWei);
    let capWei = this.#maxFeeWei / gasLimit;
    if (this.#maxFeePerGasWei !== undefined && this.#maxFeePerGasWei < capWei) capWei = this.#maxFeePerGasWei;
    for (const name of ["gasPrice", "maxFeePerGas", "maxPriorityFeePerGas"] as const)
      if (BigInt(whole[name] ?? 0n) > capWei) whole[name] = capWei;
    return whole;
  }

  async signTransaction(request: TransactionRequest): Promise<string> {
    const { from, to, gasLimit, gasPrice, maxFeePerGas, maxPriorityFeePerGas, nonce, chainId, data, value, type } =
      request;
    if (typeof from === "string" && from.toLowerCase() !== this.address.toLowerCase())
      throw new Failure(
        "Key_WrongSender",
        `a transaction from ${from} cannot be signed with the key of ${this.address}`,
      );
    if (to !== undefined && to !== null && typeof to !== "string")
      throw new Failure("Key_WrongSender", "the receiver of a transaction must be an address before it can be signed");
    const fields = { to, gasLimit, gasPrice, maxFeePerGas, maxPriorityFeePerGas, nonce, chainId, data, value, type };
    const transaction = Transaction.from(
      Object.fromEntries(Object.entries(fields).filter(([, field]) => field !== undefined && field !== null)),
    );
    transaction.signature = Signature.from(await this.#signer.sign(getBytes(transaction.unsignedSerialized)));
    return transaction.serialized;
  }

  async signMessage(message: string | Uint8Array): Promise<string> {
    const bytes = typeof message === "string" ? toUtf8Bytes(message) : message;
    const prefix = toUtf8Bytes(`\x19Ethereum Signed Message:\n${bytes.length}`);
    return Signature.from(await this.#signer.sign(getBytes(concat([prefix, bytes])))).serialized;
  }

  async signTypedData(
    domain: TypedDataDomain,
    types: Record<string, TypedDataField[]>,
    value: Record<string, unknown>,
  ): Promise<string> {
    const preimage = getBytes(TypedDataEncoder.encode(domain, types, value));
    return Signature.from(await this.#signer.sign(preimage)).serialized;
  }
}
