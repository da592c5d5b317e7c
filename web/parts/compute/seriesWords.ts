import { counted, plural } from "../../../server/protocol/plural.ts";
import { withLabels } from "../../words/labels.ts";

/** Texts of the page of one series. The operator's form uses the same names for the terms. */
export const seriesWords = withLabels({
  en: {
    title: (name: string) => `Series ${name}`,
    forHour: (time: string) => `for ${time}`,
    floor: "Floor",
    cap: "Cap",
    bond: "Seller's bond",
    covers: (amount: string) => `covers further sales of ${amount}`,
    measured: { week: "Available and not curtailed, 7 days", fourWeeks: "Available and not curtailed, 28 days" },
    buyerList: "Only for buyers on the seller's list",
    silent: "The newest report has no reading of this lot. Its GPUs may be off.",
    paused: "The seller has paused its sales. Hours that are sold are still owed.",
    suspended:
      "The series sells nothing now. Its lot may lack evidence, its floor may be above its cap, its seller may lack a permit, or the holder of its lien may refuse.",
    unreported: "The oracles have reported nothing for over three days. Sales go on when they report again.",
    doubted: (time: string) =>
      `At ${time} the lot was found to lack its evidence. Unless that is mended in a week, the hours to come can be voided.`,

    trade: "Buy hours of this series",
    spot: "Now",
    order: "Standing order",
    uncheckedOrder:
      "The platform fills no order while the seller's login service is down, but anyone else can, including the seller.",
    orderLead:
      "The order buys from the next hour on, as soon as the price is within your limit. Its hours are used at once with your key.",
    allOrNone: "All GPUs or none",
    bidLead: (time: string) =>
      `Bids are for the whole window, and all winners pay the lowest winning bid. The auction closes at ${time}.`,
    between: (least: string, most: string) => `From ${least} to ${most}`,

    auction: "Auction",
    auctionLead: (won: string, all: string) =>
      `${won} of ${counted(all, "GPU")} ${plural(won, "goes", "go")} to these bids.`,
    noBids: "There are no bids",
    placedAt: "Placed",
    wins: "Wins",

    sales: "Sales by hour",
    used: "GPUs used",
    posted: "Posted price",
    supply: "GPU-hours",
    supplyLead: "What is issued is always the sum of the others.",
    units: { issued: "Issued", free: "Free", held: "Held", used: "Used", retired: "Taken back", lapsed: "Lapsed" },

    seller: "Seller",
    devices: "GPU numbers in the lot",
    energy: "Energy per GPU-hour",
    flexibility: "May be curtailed",
    refundCap: "Refund, at most",
    penalty: "Penalty",
    ofPrice: (part: string) => `${part} of the price paid`,
    ofAuctionPrice: (part: string) => `${part} of the price paid, only for hours won in the auction`,
    notice: "Notice to take hours back",
    maintenance: "Maintenance",
    maintenanceOf: (count: string, length: string) => `up to ${count} × ${length}`,
    target: "Target utilization",
    step: "Largest price step per hour",
    escrow: "In escrow",

    days: "Settled days",
    daysLead: "A day is settled once its meters are final.",
    noDays: "No day is settled yet",
    day: "Day",
    soldUnits: "GPU-hours sold",
    income: "Income",
    refunds: "To be refunded",
    undelivered: "Not delivered (GPU time)",
  },
  ja: {
    title: (name: string) => `シリーズ${name}`,
    forHour: (time: string) => `${time}の分`,
    floor: "下限価格",
    cap: "上限価格",
    bond: "売り手の保証金",
    covers: (amount: string) => `あと${amount}の販売が可能`,
    measured: { week: "実測稼働率（需要抑制は停止扱い、7日）", fourWeeks: "実測稼働率（需要抑制は停止扱い、28日）" },
    buyerList: "売り手のリストにあるGPU利用者のみ",
    silent: "最新の報告にこのロットの計測値がありません。GPUが停止している可能性があります。",
    paused: "売り手が販売を一時停止しています。販売済みのGPU時間の提供義務は続きます。",
    suspended:
      "このシリーズは現在販売されていません。ロットの証拠の不足、下限価格が上限価格を超えていること、売り手の許可の欠如、担保権者の拒否などが原因です。",
    unreported: "オラクルの報告が3日を超えて途絶えています。報告が再開されると販売も再開します。",
    doubted: (time: string) =>
      `${time}にロットの証拠の不足が記録されました。1週間以内に解消されない場合、以降のGPU時間は無効にできます。`,

    trade: "このシリーズのGPU時間を購入",
    spot: "即時",
    order: "指値注文",
    uncheckedOrder:
      "売り手のログインサービスの停止中、プラットフォームは注文を約定させません。ただし、売り手を含む第三者は約定させることができます。",
    orderLead:
      "価格が上限以下になり次第、次の正時からのGPU時間を購入します。購入したGPU時間は指定の鍵で直ちに使用されます。",
    allOrNone: "全GPUがそろう場合のみ",
    bidLead: (time: string) =>
      `入札は提供期間全体が対象で、落札者は全員、最も低い落札価格を支払います。締切は${time}です。`,
    between: (least: string, most: string) => `${least}から${most}まで`,

    auction: "オークション",
    auctionLead: (won: string, all: string) => `${all}基のうち${won}基が以下の入札に配分されます。`,
    noBids: "入札はありません",
    placedAt: "日時",
    wins: "落札数",

    sales: "時間ごとの販売状況",
    used: "使用GPU数",
    posted: "提示価格",
    supply: "GPU時間の内訳",
    supplyLead: "発行数は常にその他の合計と一致します。",
    units: { issued: "発行", free: "未販売", held: "保有中", used: "使用", retired: "回収", lapsed: "失効" },

    seller: "売り手",
    devices: "ロット内のGPU番号",
    energy: "GPU時間あたりの電力量",
    flexibility: "需要抑制（下げDR）の上限",
    refundCap: "返金上限",
    penalty: "違約金",
    ofPrice: (part: string) => `支払価格の${part}`,
    ofAuctionPrice: (part: string) => `支払価格の${part}（オークションで落札した時間のみ）`,
    notice: "回収の予告期間",
    maintenance: "メンテナンス",
    maintenanceOf: (count: string, length: string) => `最大${count}回 × ${length}`,
    target: "目標使用率",
    step: "1時間あたりの最大変動幅",
    escrow: "エスクロー残高",

    days: "精算済みの日",
    daysLead: "各日は、メーターの確定後に精算されます。",
    noDays: "精算済みの日はまだありません",
    day: "日付",
    soldUnits: "販売GPU時間",
    income: "収入",
    refunds: "返金対象",
    undelivered: "未提供（GPU時間）",
  },
});
