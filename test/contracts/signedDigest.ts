import { dataLength, dataSlice } from "ethers";

import type { Hex } from "../../server/protocol/bytes.ts";
import { BOUND_MARK, BOUND_ORDER, orderHash, PAID_MARK, PAID_ORDER, type Order } from "../../server/protocol/order.ts";
import { structDigest, type Domain } from "../../server/protocol/typed.ts";

/** The bytes after the signature in a bound order: the limit and the mark. */
const BOUND_SIZE = 64;

/**
 * The digest that a maker signed, and its signature. They are checked against the key of the maker's account, or by its
 * wallet.
 */
interface SignedDigest {
  readonly digest: Hex;
  readonly signature: Hex;
  /** A bound order has one of these limits, and a plain order none. */
  readonly maxRepaidRay?: bigint;
  readonly maxPaidRay?: bigint;
}

/** Reads an order's signature as today's exchange or an older one does. */
export function signedDigest(domain: Domain, order: Order, signature: string): SignedDigest {
  const size = dataLength(signature) - BOUND_SIZE;
  const mark = size < 0 ? undefined : dataSlice(signature, size + 32);
  if (mark !== BOUND_MARK && mark !== PAID_MARK)
    return { digest: orderHash(domain, order), signature: signature as Hex };
  const maxRay = BigInt(dataSlice(signature, size, size + 32));
  const [struct, limit] =
    mark === PAID_MARK ? [PAID_ORDER, { maxPaidRay: maxRay }] : [BOUND_ORDER, { maxRepaidRay: maxRay }];
  const digest = structDigest(struct, domain, { ...order, ...limit });
  return { digest, signature: dataSlice(signature, 0, size) as Hex, ...limit };
}
