import { concat, id, toBeHex, type TypedDataDomain, type TypedDataField } from "ethers";
import { ShareExchange__factory } from "../../types/factories/exchange/ShareExchange__factory.ts";
import type { Hex } from "./bytes.ts";
import type { Order } from "./fill.ts";
import { asContractsTake } from "./telemetry/signature.ts";
import { extendedStruct, structDigest, structOf, type Domain } from "./typed.ts";

// How an order of the exchange is hashed and signed. A bound order also has a limit on what was paid per share
// (docs/rules/capital.md §3).

export type { Order } from "./fill.ts";

/** The EIP-712 types of an order, read from the ABI. */
export const ORDER = structOf(ShareExchange__factory.abi, "fill", "order");

/**
 * The EIP-712 types of an order with the most principal that may have been repaid per share. Only older exchanges take
 * it, and it is signed only for one before 0.3.0, which knows no other limit.
 */
export const BOUND_ORDER = extendedStruct(ORDER, "BoundOrder", { name: "maxRepaidRay", type: "uint256" });

/** The last 32 bytes of a bound order's signature, by which the exchange recognises it. */
export const BOUND_MARK = id("Rackbond Exchange: bound order") as Hex;

/** The types and the mark of an order whose limit covers principal and income. */
export const PAID_ORDER = extendedStruct(ORDER, "PaidBoundOrder", { name: "maxPaidRay", type: "uint256" });
export const PAID_MARK = id("Rackbond Exchange: order bound to all payments") as Hex;

/** The id of an order, bound or not. For a plain order it is also the digest that its maker signs. */
export function orderHash(domain: Domain, order: Order): Hex {
  return structDigest(ORDER, domain, order);
}

/** A signer of typed data: a key, or a wallet in a browser. */
export interface TypedSigner {
  signTypedData(domain: TypedDataDomain, types: Record<string, TypedDataField[]>, value: object): Promise<string>;
}

/**
 * A maker's signature of an order. With `maxRepaidRay`, which only an older exchange takes, the order is refused once
 * the class token's `principalPerShareRay` is above it.
 */
export async function signOrder(
  signer: TypedSigner,
  domain: Domain,
  order: Order,
  maxRepaidRay?: bigint,
): Promise<Hex> {
  const [struct, value] = maxRepaidRay === undefined ? [ORDER, order] : [BOUND_ORDER, { ...order, maxRepaidRay }];
  const sent = await signer.signTypedData(domain, struct.types, value);
  const signature = asContractsTake(sent, structDigest(struct, domain, value), order.maker);
  return maxRepaidRay === undefined ? signature : boundSignature(signature, maxRepaidRay);
}

/** A maker's signature of an order that is refused once principal and income per share are above `maxPaidRay`. */
export async function signPaidOrder(
  signer: TypedSigner,
  domain: Domain,
  order: Order,
  maxPaidRay: bigint,
): Promise<Hex> {
  const value = { ...order, maxPaidRay };
  const sent = await signer.signTypedData(domain, PAID_ORDER.types, value);
  const signature = asContractsTake(sent, structDigest(PAID_ORDER, domain, value), order.maker);
  return boundSignature(signature, maxPaidRay, PAID_MARK);
}

/** A signature of a bound order as the exchange takes it. */
export function boundSignature(signature: string, maxRay: bigint, mark = BOUND_MARK): Hex {
  return concat([signature, toBeHex(maxRay, 32), mark]) as Hex;
}
