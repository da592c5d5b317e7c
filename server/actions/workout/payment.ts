import { min } from "../../protocol/bigints.ts";
import { demand } from "../../protocol/refusal.ts";
import type { ActionContext } from "../action.ts";
import { optional, textField } from "../fields.ts";
import { leading } from "../ranks.ts";
import { coveringHolding, inCents, formatterOf, typedAssets } from "../operator/amounts.ts";
import { approvalSteps, walletEffect } from "../stablecoin/wallet.ts";
import { signingMarginAssets } from "../signingDelay.ts";

// Pays a facility a price that can move until the transaction is in a block.

/** By default the price may rise by 1 / `MARGIN_PARTS`, which is a day's interest at 18 % a year. */
const MARGIN_PARTS = 2_000n;

const WORDS = {
  facility: { en: "the facility", ja: "案件" },
  price: { en: "Price", ja: "価格" },
  limit: { en: "You pay at most", ja: "支払いの上限" },
  tight: {
    en: "The price rises with interest, and may pass this limit before your signers are done. Hold more money, or set a higher limit.",
    ja: "価格は利息により上昇し、署名が揃う前にこの上限を超えるおそれがあります。残高を増やすか、上限を引き上げてください。",
  },
};

export const MAX_PRICE = optional(
  textField(
    WORDS.limit,
    "the most to pay; default: the price and 0.05 %, and as much again for each day of signing",
    "amount",
  ),
);

/** The limit, the approvals and the effects of the payment. Refuses a price above the limit or the account's balance. */
export async function paymentOf(context: ActionContext, address: string, priceAssets: bigint, maxPrice?: string) {
  const held = await coveringHolding(context, await context.contracts.facility(address).asset(), priceAssets);
  const marginAssets = priceAssets / MARGIN_PARTS + signingMarginAssets(context, priceAssets);
  // Only a dry run gets here without the price. Its quote has the whole margin.
  const spareAssets = held.units < priceAssets ? marginAssets : min(marginAssets, held.units - priceAssets);
  const maxAssets = maxPrice === undefined ? priceAssets + spareAssets : typedAssets(maxPrice, held);
  const price = formatterOf(held).amount(priceAssets);
  demand(priceAssets <= maxAssets, "Operator_PriceAbove", {
    en: `The price is ${price} now, which is above your limit. Raise the limit if you accept that price.`,
    ja: `現在の価格は${price}で、上限を超えています。この価格でよければ、上限を上げてください。`,
  });
  return {
    unit: held,
    maxAssets,
    warnings: context.signingDelaySec !== undefined && maxAssets < priceAssets + marginAssets ? [WORDS.tight] : [],
    approvals: await approvalSteps(context, held, maxAssets, address, WORDS.facility),
    effects: [
      leading({ label: WORDS.price, after: inCents(priceAssets, held) }),
      { label: WORDS.limit, after: inCents(maxAssets, held) },
      walletEffect(held, -priceAssets),
    ],
  };
}
