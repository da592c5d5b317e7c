import { ZeroAddress } from "ethers";

import type { PlannedFill, Plan as BookPlan } from "../../model/book.ts";
import type { SignedOffer } from "../../model/offers.ts";
import { min, minus } from "../../protocol/bigints.ts";
import { answerOr } from "../../protocol/contracts.ts";
import type { Order } from "../../protocol/fill.ts";
import { counted } from "../../protocol/plural.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { findBlocklisted, readOrderState, readUnfrozenShares } from "./orderState.ts";

// Chooses the fills of a trade so that each succeeds after those before it. The book judges each order by itself, for no
// particular taker, and at a block that may be some seconds old. Only the orders that the trade reaches are checked.

const CAUSES = {
  Ended: { en: "filled, cancelled or ended since the book was read", ja: "注文板の取得後に約定、取消または失効" },
  MakerShort: {
    en: "the maker's balance or allowance does not cover it",
    ja: "発注者の残高または使用許可が不足",
  },
  MakerNotAllowed: {
    en: "the maker has no valid credential, or its shares are frozen or locked up",
    ja: "発注者の保有資格が無効、または持分が凍結中かロックアップ中",
  },
  MakerBlocklisted: {
    en: "the token's issuer has blocklisted the maker",
    ja: "トークンの発行者が発注者をブロックリストに登録",
  },
  HolderLimit: { en: "the tranche has no room for another holder", ja: "トランシェの保有者数が上限に到達" },
};

type SkipCause = keyof typeof CAUSES;
type Fill = PlannedFill<SignedOffer>;

/** An order of which a trade takes less than the book offered. */
export interface SkippedOrder {
  readonly orderHash: string;
  readonly cause: SkipCause;
  /** The shares that the book offered and that cannot be had. */
  readonly shares: bigint;
}

/** What a taker wants of one side of a book. */
export interface Wish {
  /** The best price first. */
  readonly offers: readonly SignedOffer[];
  /** The fills that it wants of these offers, or of what is left of them. */
  readonly choose: (offers: readonly SignedOffer[]) => BookPlan<SignedOffer>;
}

/** The interest that may still accrue on a price until the fill's block. */
type Slack = (order: Order, priceAssets: bigint) => bigint;

/** The fills of a wish, without what this account cannot take. The account itself must be allowed to trade. */
export async function chooseFills(context: ActionContext, wish: Wish, slackOf: Slack) {
  const findShort = openChecks(context, slackOf);
  const skipped = new Map<string, SkippedOrder>();
  for (let { offers } = wish; ;) {
    const found = wish.choose(offers);
    const short = await findShort(found.fills);
    if (short.size === 0) return { ...found, skipped: [...skipped.values()] };
    offers = offers.flatMap((offer) => {
      const { orderHash, fillableShares } = offer;
      const limit = short.get(offer);
      if (limit === undefined) return [offer];
      const shares = (skipped.get(orderHash)?.shares ?? 0n) + fillableShares - limit.shares;
      skipped.set(orderHash, { orderHash, cause: limit.cause, shares });
      return limit.shares === 0n ? [] : [{ ...offer, fillableShares: limit.shares }];
    });
  }
}

/** One sentence for each cause. */
export function skipWarnings(skipped: readonly SkippedOrder[]): Text[] {
  return Object.entries(CAUSES).flatMap(([cause, { en, ja }]) => {
    const count = skipped.filter((one) => one.cause === cause).length;
    if (count === 0) return [];
    return {
      en: `Skipped ${counted(count, "order")} of the book, wholly or in part: ${en}.`,
      ja: `注文板の注文${count}件の全部または一部を見送りました（${ja}）。`,
    };
  });
}

/** Returns a function that finds the fills which would fail, each with the shares that it can have. */
function openChecks({ contracts, provider, account, deployment }: ActionContext, slackOf: Slack) {
  // Each question is asked once for a plan, so that accruing interest cannot keep its rounds going.
  const answers = new Map<string, Promise<unknown>>();
  const once = <T>(key: string, ask: () => Promise<T>) => {
    if (!answers.has(key)) answers.set(key, ask());
    return answers.get(key) as Promise<T>;
  };

  /** What a maker can give for all its orders together. */
  const readBudget = async ({ maker, isSell, shareToken, asset }: Order) => {
    const token = contracts.classToken(isSell ? shareToken : asset);
    const [heldUnits, allowedUnits, freeShares] = await Promise.all([
      token.balanceOf(maker),
      token.allowance(maker, deployment.addresses.exchange),
      isSell ? readUnfrozenShares(contracts, shareToken, maker) : undefined,
    ]);
    return min(freeShares ?? heldUnits, allowedUnits);
  };

  /** The most that the whole order takes of its maker's budget. */
  const readWholeUnits = async (order: Order) => {
    if (order.isSell || order.maxAccruedAssets === 0n) return order.isSell ? order.shares : order.assets;
    const { accruedAssets } = await contracts.exchange.quote(order, order.shares);
    return order.assets + min(order.maxAccruedAssets, accruedAssets + slackOf(order, order.assets));
  };

  const readFacts = async ({ order, signature }: SignedOffer) => {
    const state = await readOrderState(contracts, order, signature);
    if (state.status !== "Open") return { ...state, budgetUnits: 0n, wholeUnits: 0n };
    const budget = once(`budget ${order.maker}`, () => readBudget(order));
    const [budgetUnits, wholeUnits] = await Promise.all([budget, readWholeUnits(order)]);
    return { ...state, budgetUnits, wholeUnits };
  };

  /** Whether a sale's buyers, who each fit into the register of holders, also do so together. */
  const haveSeats = async (shareToken: string, buyers: readonly string[]) => {
    if (buyers.length < 2) return true;
    const token = contracts.classToken(shareToken);
    const { maxHolderCount } = await once("limit", () => contracts.gate.passage(shareToken, ZeroAddress, ZeroAddress));
    if (maxHolderCount === 0n) return true;
    const isNew = async (buyer: string) =>
      (await token.balanceOf(buyer)) === 0n && !(await answerOr(token.isSeatKept(buyer), false));
    const areNew = await Promise.all(buyers.map((buyer) => once(`new ${buyer}`, () => isNew(buyer))));
    const holderCount = await once("holders", () => token.holderCount());
    return !areNew.at(-1) || holderCount + BigInt(areNew.filter(Boolean).length) <= maxHolderCount;
  };

  return async (fills: readonly Fill[]) => {
    const unasked = fills.map(({ offer }) => offer.order).filter(({ maker }) => !answers.has(`listed ${maker}`));
    const listed = await findBlocklisted(provider, unasked);
    for (const { maker } of unasked)
      answers.set(`listed ${maker}`, Promise.resolve(listed.some((one) => one.maker === maker)));
    const facts = await Promise.all(fills.map(({ offer }) => once(offer.orderHash, () => readFacts(offer))));
    /** By maker: what the earlier fills take of its budget. */
    const usedUnits = new Map<string, bigint>();
    const short = new Map<SignedOffer, { readonly shares: bigint; readonly cause: SkipCause }>();

    for (const [place, { offer, fillShares }] of fills.entries()) {
      const { maker, isSell, shareToken, shares: orderShares } = offer.order;
      const { status, fillableShares, budgetUnits, wholeUnits } = facts[place]!;
      let shares = fillShares;
      const cut = (mostShares: bigint, cause: SkipCause) => {
        if (mostShares >= shares) return;
        shares = mostShares;
        short.set(offer, { shares, cause });
      };
      if (status !== "Open")
        cut(0n, status === "MakerShort" ? status : status === "MayNotTransfer" ? "MakerNotAllowed" : "Ended");
      if ((await answers.get(`listed ${maker}`)) === true) cut(0n, "MakerBlocklisted");
      const used = usedUnits.get(maker) ?? 0n;
      if (wholeUnits > 0n) cut((minus(budgetUnits, used) * orderShares) / wholeUnits, "MakerShort");
      cut(fillableShares, "Ended");
      if (shares === 0n) continue;
      // Both accounts may trade and the shares are not frozen, so only the limit of holders can refuse the transfer.
      const [from, to] = isSell ? [maker, account] : [account, maker];
      const token = contracts.classToken(shareToken);
      const isAllowed = await once(`transfer ${maker} ${shares}`, () => token.canTransfer(from, to, shares));
      const isSeated = isSell || usedUnits.has(maker) || (await haveSeats(shareToken, [...usedUnits.keys(), maker]));
      if (isAllowed && isSeated) usedUnits.set(maker, used + (wholeUnits * shares) / orderShares);
      else cut(0n, "HolderLimit");
    }
    return short;
  };
}
