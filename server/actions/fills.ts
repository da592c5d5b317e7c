import { roundedParts } from "../wording/shownAmounts.ts";
import { bookOf, planOf, priceWad, type Book } from "../model/book.ts";
import { offerOf, type SignedOffer } from "../model/offers.ts";
import type { Quote } from "../model/quote.ts";
import { isOlder } from "../older/marks.ts";
import type { OrderRecord } from "../schemas/exchange.ts";
import type { Order } from "../protocol/fill.ts";
import { demand, Refusal } from "../protocol/refusal.ts";
import { assetFacts, type Unit } from "../wording/refusals/telling.ts";
import { demandEligible } from "../wording/papers/credential.ts";
import { defineAction, stepOf, type ActionContext, type Effect, type Field, type Plan } from "./action.ts";
import { CLASS_FIELDS, SHARES_FIELD } from "./classes.ts";
import { priceCheck } from "./farPrice.ts";
import { amountOf } from "./fields.ts";
import { amount, percent, price, type Text } from "./figures.ts";
import { demandOffered } from "./offered.ts";
import { exchangeApproval } from "./orderAllowance.ts";
import { paidRayOf } from "./paidPerShare.ts";
import { assetOfClass } from "./planAsset.ts";
import { folded } from "./ranks.ts";
import { demandHeld, holdingOf, sharesEffect, unitOf, walletEffect } from "./wallet.ts";
import { signingMarginAssets, signingWarnings } from "./signingDelay.ts";
import { withYieldToWorst } from "./yieldToWorst.ts";

// Buying and selling shares by filling the orders of others. A price is that of one share without accrued interest.

/** A purchase may cost more than its quote, by one part in so many, for the interest that accrues until its block. */
const SLACK_PARTS = 1000n;
/** The number of this state in `ShareExchange.Status`. */
const OPEN = 0n;
const PRICE_DECIMALS = 18;

export const FEE = { en: "Fee of the exchange", ja: "取引所の手数料" };
export const WITH_ACCRUED = { en: "With accrued interest", ja: "経過利息を含む" };
const WORDS = {
  limitPrice: { en: "Limit price", ja: "指値" },
  averagePrice: { en: "Average price", ja: "平均価格" },
  yieldAtPrice: { en: "Yield at this price", ja: "この価格での利回り" },
  priceAssets: { en: "For the shares", ja: "代金" },
  accruedAssets: { en: "Accrued interest", ja: "経過利息" },
  feeBySeller: { en: "Fee, paid by the seller", ja: "手数料(売り手負担)" },
  pays: { en: "You pay", ja: "支払額" },
  gets: { en: "You get", ja: "受取額" },
  atMost: { en: "At most, because interest grows", ja: "上限(利息が増えるため)" },
};

/** Shares to take from a signed order. */
export interface Fill {
  readonly offer: { readonly order: Order; readonly signature: string };
  readonly fillShares: bigint;
}

/** Gives the yield at a price, for a caller that knows the coming payments of the class. */
export type Quoter = (cleanWad: bigint, maxAccruedWad: bigint) => Quote | undefined;

/** The price with accrued interest, and the buyer's yield at it. */
export function quoteEffects(quote: Quote | undefined, cash: Unit, isBuying = true): Effect[] {
  if (quote === undefined) return [];
  const dirty = { label: WITH_ACCRUED, after: price(quote.dirtyWad, cash) };
  const earned = { label: WORDS.yieldAtPrice, after: quote.yieldBps === null ? null : percent(BigInt(quote.yieldBps)) };
  return isBuying ? [...folded(dirty), earned] : folded(dirty, earned);
}

/** The price of one share, with 18 decimals. */
export function priceField(label: Text, about: string): Field<bigint> {
  return { kind: "amount", label, about, read: (text) => amountOf(text, PRICE_DECIMALS) };
}

/** The open orders of a class. The server is not trusted to send only those that were asked for. */
export async function bookIn(context: ActionContext, shareToken: string): Promise<Book<SignedOffer>> {
  const asset = await assetOfClass(context, shareToken);
  const offers = (await context.api!.list<OrderRecord>("v1/orders", "before", { shareToken }))
    .toReversed()
    .map(offerOf);
  return bookOf(offers.filter(({ order }) => order.shareToken === shareToken && order.asset === asset));
}

/** Fills orders of one side of one class, one after the other, with one approval for all. */
export async function fillsPlan(context: ActionContext, fills: readonly Fill[], quoter?: Quoter): Promise<Plan> {
  const { contracts, account } = context;
  demand(fills[0] !== undefined, "Order_NoShares", {});
  const { isSell: isBuying, shareToken, asset } = fills[0].offer.order;
  await demandOffered(context, shareToken);
  const quotes = await Promise.all(
    fills.map((fill, place) => quoteOf(context, fill, fillLabel(place + 1, fills.length))),
  );
  const sum = (name: Exclude<keyof (typeof quotes)[number], "step">) =>
    quotes.reduce((total, quote) => total + quote[name], 0n);
  const [shares, priceAssets, accruedAssets] = [sum("shares"), sum("priceAssets"), sum("accruedAssets")];
  const [feeAssets, limitAssets] = [sum("feeAssets"), sum("limitAssets")];
  const totalAssets = priceAssets + accruedAssets - (isBuying ? 0n : feeAssets);
  const [cash, held] = await Promise.all([holdingOf(context, asset), holdingOf(context, shareToken)]);
  const mayHold = !isBuying || (await contracts.classToken(shareToken).canReceive(account));
  if (!mayHold) await demandEligible(contracts.gate, account);
  demand(mayHold, "Invest_NoCredential", { account });
  const given = isBuying ? cash : held;
  demandHeld(given, isBuying ? totalAssets : shares);
  const approval = await exchangeApproval(context, given, isBuying ? limitAssets : shares, "fill");
  const pricePerShareWad = priceWad({ assets: priceAssets, shares });
  const pricesWad = quotes.map((one) => priceWad({ assets: one.priceAssets + one.accruedAssets, shares: one.shares }));
  const expiresAt = fills.map(({ offer }) => offer.order.expiresAt).reduce((first, at) => (at < first ? at : first));
  const warnings = await signingWarnings(context, "order", () => expiresAt);
  const parts = roundedParts([priceAssets, accruedAssets, isBuying ? 0n : -feeAssets], cash.decimalCount);
  const plan: Plan = {
    ...(approval.isReviving && { needsConsent: true }),
    ...(await priceCheck(context, { shareToken, asset, isBuying, pricesWad }, [...approval.warnings, ...warnings])),
    steps: [...approval.steps, ...quotes.map(({ step }) => step)],
    effects: [
      sharesEffect(held, isBuying ? shares : -shares),
      walletEffect(cash, isBuying ? -totalAssets : totalAssets),
      { label: WORDS.averagePrice, after: price(pricePerShareWad, cash) },
      ...quoteEffects(quoter?.(pricePerShareWad, priceWad({ assets: accruedAssets, shares })), cash, isBuying),
      { label: WORDS.priceAssets, after: amount(parts[0]!, cash) },
      { label: WORDS.accruedAssets, after: amount(parts[1]!, cash) },
      ...(isBuying
        ? folded({ label: WORDS.feeBySeller, after: amount(feeAssets, cash, 2) })
        : [{ label: FEE, after: amount(-parts[2]!, cash, 2) }]),
      ...folded({ label: isBuying ? WORDS.pays : WORDS.gets, after: amount(totalAssets, cash, 2) }),
      ...(limitAssets > totalAssets ? [{ label: WORDS.atMost, after: amount(limitAssets, cash) }] : []),
    ],
    preview: {
      you: isBuying ? "buy" : "sell",
      token: shareToken,
      shares,
      pricePerShareWad,
      priceAssets,
      accruedAssets,
      ...(isBuying ? { paidAssets: totalAssets } : { gotAssets: totalAssets, feeAssets }),
    },
  };
  return isBuying ? await withYieldToWorst(context, { shareToken, asset, shares, assets: totalAssets }, plan) : plan;
}

function fillLabel(place: number, count: number): Text {
  if (count === 1) return { en: "Fill the order", ja: "注文を約定" };
  return { en: `Fill order ${place} of ${count}`, ja: `注文 ${place} / ${count} を約定` };
}

/** Asks the exchange for a fill's present price. Its limit is the most that a purchase costs, or the least that a sale brings. */
async function quoteOf(context: ActionContext, fill: Fill, label: Text) {
  const { account } = context;
  const { exchange } = context.contracts;
  const { offer, fillShares: shares } = fill;
  const { order, signature } = offer;
  const { status, fillableShares } = await exchange.statusOf(order, signature, account);
  if (shares > fillableShares || shares === 0n) {
    const unit = assetFacts(await unitOf(context, order.asset));
    const refusal = new Refusal("Invest_NotFillable", { status, askedShares: shares, fillableShares, ...unit });
    refusal.cause =
      status === OPEN
        ? new Refusal("ShareExchange_WrongShares", { fillShares: shares, openShares: fillableShares, ...unit })
        : new Refusal("ShareExchange_NotFillable", { status });
    throw refusal;
  }
  const { priceAssets, accruedAssets, feeAssets } = await exchange.quote(order, shares);
  const slackAssets =
    order.maxAccruedAssets === 0n ? 0n : priceAssets / SLACK_PARTS + signingMarginAssets(context, priceAssets) + 1n;
  const limitAssets = priceAssets + accruedAssets + (order.isSell ? slackAssets : -feeAssets);
  const taken = [order, signature, shares, limitAssets, account] as const;
  const call =
    order.isSell && !(await isOlder("exchange", exchange))
      ? exchange.fillBound.populateTransaction(...taken, await paidRayOf(context, order.shareToken))
      : exchange.fill.populateTransaction(...taken);
  const step = await stepOf(label, call);
  return { shares, priceAssets, accruedAssets, feeAssets, limitAssets, step };
}

function trading(side: "buy" | "sell", title: Text) {
  const limit = `${side === "buy" ? "highest" : "lowest"} price of one share, without accrued interest`;
  return defineAction({
    group: "invest",
    name: side,
    title,
    about: `${side} shares now, with the best orders of the book`,
    api: "required",
    hasPrice: true,
    fields: { ...CLASS_FIELDS, shares: SHARES_FIELD, limitPrice: priceField(WORDS.limitPrice, limit) },
    async plan(context, { class: { token }, shares, limitPrice }) {
      // The book of such a class is empty, which would hide the reason.
      await demandOffered(context, token);
      const { asks, bids } = await bookIn(context, token);
      const found = planOf(side === "buy" ? asks : bids, shares, limitPrice, 0n, context.account);
      demand(found.missingShares === 0n, "Invest_BookTooThin", {
        token,
        askedShares: shares,
        offeredShares: found.shares,
      });
      return await fillsPlan(context, found.fills);
    },
  });
}

export const FILL_ACTIONS = [
  trading("buy", { en: "Buy shares", ja: "持分を買う" }),
  trading("sell", { en: "Sell shares", ja: "持分を売る" }),
];
