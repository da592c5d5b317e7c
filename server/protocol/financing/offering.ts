import type { Ownership } from "../deal.ts";

// The classes that the portal and the order book do not offer, although the contracts let their holders transfer them.

export const TRADE_REFUSAL_WORDS = {
  Order_LoanEquity: {
    en: "This tranche is the borrower's own stake in a loan, and is not traded here: its buyer would get no claim to the hardware, which the operator keeps. Choose a senior tranche.",
    ja: "このトランシェはローンにおける借り手自身の持分であり、ここでは売買できません。ハードウェアはGPU事業者のもので、買い手には権利がないためです。シニアトランシェを選んでください。",
  },
  Order_Unwound: {
    en: "This facility was unwound, so its shares have no collateral and no future rent, and are not traded here. Cancel any order that you have signed for them.",
    ja: "この案件は解消済みで、持分には担保も将来の賃料もないため、ここでは売買できません。署名済みの注文があれば取り消してください。",
  },
} as const;

export type TradeRefusal = keyof typeof TRADE_REFUSAL_WORDS;

/** The code with which a trade in a class is refused, if it is. */
export function tradeRefusalOf(
  facility: { readonly ownership: Ownership | null; readonly unwoundAt: string | null },
  { kind }: { readonly kind: "Senior" | "Residual" },
): TradeRefusal | undefined {
  if (facility.unwoundAt !== null) return "Order_Unwound";
  return facility.ownership === "loan" && kind === "Residual" ? "Order_LoanEquity" : undefined;
}
