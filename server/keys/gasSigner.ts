import {
  AbstractSigner,
  Signature,
  Transaction,
  TypedDataEncoder,
  concat,
  getBytes,
  toUtf8Bytes,
  type Provider,
  type TransactionLike,
  type TransactionRequest,
  type TypedDataDomain,
  type TypedDataField,
} from "ethers";

import { Failure } from "../base/failure.ts";
import type { KeySigner } from "./key.ts";

/** A gas key in the form that ethers needs, wherever the key is kept. */
export class GasSigner extends AbstractSigner {
  readonly address: string;
  readonly #signer: KeySigner;
  readonly #maxFeePerGasWei: bigint | undefined;

  /** `maxFeePerGasWei` is the highest fee for a unit of gas if ethers chooses the fees. */
  constructor(signer: KeySigner, provider?: Provider | null, maxFeePerGasWei?: bigint) {
    super(provider ?? null);
    this.address = signer.address;
    this.#signer = signer;
    this.#maxFeePerGasWei = maxFeePerGasWei;
  }

  getAddress(): Promise<string> {
    return Promise.resolve(this.address);
  }

  connect(provider: Provider | null): GasSigner {
    return new GasSigner(this.#signer, provider, this.#maxFeePerGasWei);
  }

  override async populateTransaction(request: TransactionRequest): Promise<TransactionLike> {
    const whole = await super.populateTransaction(request);
    const capWei = this.#maxFeePerGasWei;
    if (capWei === undefined) return whole;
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
