import { ZeroAddress } from "ethers";

import { min, minus } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import type { Order } from "../../protocol/fill.ts";
import { ORDER_STATUSES, type OrderRecord } from "../../schemas/exchange.ts";
import { readTokenStatus, type TokenReader } from "../stablecoin/tokenStatus.ts";

// Whether anybody can fill an order, as far as its maker is concerned. The exchange asks the gate only for a given
// taker, and never asks the settlement token.

export interface OrderState {
  readonly status: OrderRecord["status"];
  readonly fillableShares: bigint;
}

export const MAY_NOT_TRANSFER: OrderState = { status: "MayNotTransfer", fillableShares: 0n };

/** The exchange's status of an order, and the gate's answer about its maker. Frozen shares are not for sale. */
export async function readOrderState(contracts: Contracts, order: Order, signature: string): Promise<OrderState> {
  const [index, shares] = await contracts.exchange.statusOf(order, signature, ZeroAddress);
  const status = ORDER_STATUSES[Number(index)] ?? "BadSignature";
  if (status !== "Open") return { status, fillableShares: shares };
  // The exchange also trades tokens without a gate.
  const token = contracts.classToken(order.shareToken);
  const [isAllowed, freeShares] = await Promise.all([
    answerOr(order.isSell ? token.canSend(order.maker) : token.canReceive(order.maker), true),
    order.isSell ? readUnfrozenShares(contracts, order.shareToken, order.maker) : undefined,
  ]);
  if (!isAllowed || freeShares === 0n) return MAY_NOT_TRANSFER;
  return { status, fillableShares: min(shares, freeShares ?? shares) };
}

/** The shares that an account can still move; undefined if none of its shares are frozen. */
export async function readUnfrozenShares(contracts: Contracts, shareToken: string, account: string) {
  const token = contracts.classToken(shareToken);
  const frozenShares = await answerOr(token.getFrozenTokens(account), 0n);
  return frozenShares === 0n ? undefined : minus(await token.balanceOf(account), frozenShares);
}

export type MakerSide = Pick<Order, "maker" | "asset">;

/**
 * The orders whose maker is on their settlement token's blocklist, in one request for each token. Tether would still pay
 * such a seller, but the money would be frozen.
 */
export async function findBlocklisted<T extends MakerSide>(reader: TokenReader, orders: readonly T[]): Promise<T[]> {
  const found: T[] = [];
  for (const asset of new Set(orders.map((order) => order.asset))) {
    const own = orders.filter((order) => order.asset === asset);
    const { blocklisted = [] } = await readTokenStatus(reader, asset, [...new Set(own.map((one) => one.maker))]);
    found.push(...own.filter(({ maker }) => blocklisted.includes(maker)));
  }
  return found;
}
