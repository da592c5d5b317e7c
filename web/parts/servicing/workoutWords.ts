import { withLabels } from "../../words/labels.ts";

/** Texts about what can be done for a facility in trouble. */
export const workoutWords = withLabels({
  en: {
    title: "Standstills and early exits",
    auctions: "Auctions of the GPUs",
    auctionsLead: "Payments no longer follow the schedule. What the lots sell for repays the tranches in order.",
    noAuction: "No auction is running",
    book: "Book value",
    price: "Price now",
    floor: "Can fall to",
    until: "Until",
    paid: "Paid to the facility",
    buy: (lotId: string) => `Buy lot ${lotId}`,
    others: (count: number) => `Further lots: ${count}`,
    orders: (name: string) => `Your orders of ${name}`,
    standstill: "Grant or end a standstill",
    payOff: "Pay the facility off",
    releaseLost: (lotId: string) => `Settle lot ${lotId} as lost`,
  },
  ja: {
    title: "スタンドスティルと早期終了",
    auctions: "GPUのオークション",
    auctionsLead: "分配は予定どおりには行われません。ロットの売却代金を、順位に従って各トランシェの償還に充てます。",
    noAuction: "実施中のオークションはありません",
    book: "簿価",
    price: "現在価格",
    floor: "下限価格",
    until: "期限",
    paid: "案件への支払額",
    buy: (lotId: string) => `ロット${lotId}を購入`,
    others: (count: number) => `その他のロット：${count}件`,
    orders: (name: string) => `${name}の自分の注文`,
    standstill: "スタンドスティルの付与・終了",
    payOff: "一括返済する",
    releaseLost: (lotId: string) => `ロット${lotId}を滅失として精算`,
  },
});
