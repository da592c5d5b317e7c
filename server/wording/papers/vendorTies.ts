import type { VendorTie } from "../../schemas/prospectus.ts";

// How a vendor of the hardware supports its own sale, in the sentences of the credit report, the prospectus and the portal.

export const VENDOR_TIE_WORDS = {
  en: {
    title: "Circular deal",
    caveat: "This is the sponsor's unchecked statement, and changes no figure.",
    kinds: {
      investment: "invests in this deal",
      stake: "invests in a lessee or the operator",
      guarantee: "guarantees the GPUs' resale",
      offtake: "rents capacity back",
    },
    size: (amount: string, share: string) => `${amount}, equal to ${share} of the raise`,
    unsized: "amount not disclosed",
    sentence: (vendor: string, deed: string, size: string) => `The vendor ${vendor} ${deed}: ${size}.`,
  },
  ja: {
    title: "ベンダーによる資金の循環",
    caveat: "スポンサーの申告であり、検証されていません。各数値には反映していません。",
    kinds: {
      investment: "この案件に出資します",
      stake: "リース先またはGPU事業者に出資します",
      guarantee: "GPUの再販価格を保証します",
      offtake: "計算能力を借り戻します",
    },
    size: (amount: string, share: string) => `${amount}、募集額の${share}に相当`,
    unsized: "金額は非開示",
    sentence: (vendor: string, deed: string, size: string) => `ベンダーの${vendor}は${deed}（${size}）。`,
  },
};

/** A tie with its share of `targetAssets`, which is what all tranches raise. */
export function vendorTieText(
  { vendor, kind, assets, note }: VendorTie,
  targetAssets: bigint,
  amountText: (assets: bigint) => string,
  language: "en" | "ja" = "en",
): string {
  const words = VENDOR_TIE_WORDS[language];
  const percent = (100 * Number(assets)) / Number(targetAssets);
  const share = percent < 0.1 ? "< 0.1%" : `${Number(percent.toFixed(1))}%`;
  const size = assets === undefined ? words.unsized : words.size(amountText(BigInt(assets)), share);
  return words.sentence(vendor, words.kinds[kind], size) + (note === undefined ? "" : ` ${note}`);
}
