import type { Advance } from "../schemas/operators.ts";
import { counted } from "../protocol/plural.ts";
import type { NoRoom } from "../protocol/telemetry/lotList.ts";

// Why a facility cannot draw on a lot or release it, and what to do about it.

export type AnyObstacle = Advance["obstacles" | "covenantObstacles" | "releaseObstacles"][number];
export type ObstacleWords = Record<AnyObstacle["code"] | NoRoom, (found: string, needed: string) => string>;

export const OBSTACLE_WORDS: Record<"en" | "ja", ObstacleWords> = {
  en: {
    Retired: () => "The lot is retired.",
    Frozen: () => "The lot is frozen because one of its GPUs is in another lot. Replace that GPU.",
    OtherLien: () => "Another lender holds the lien on the lot. It has to release the lot first.",
    StillRaising: () => "The facility is still raising money. It can draw when the raise has ended.",
    FundingOver: () => "The facility no longer draws on lots.",
    Paused: () => "Draws are paused for all facilities.",
    NoMoney: () => "The facility has drawn all the money that it may draw.",
    Full: (_found, needed) =>
      `The facility is full. It takes ${counted(needed, "lot")}, and one with a rent in steps counts as three.`,
    WeakEvidence: (found, needed) =>
      `The lot has evidence class ${found}, and the facility needs ${needed}. Ask an auditor to attest it.`,
    AllDrawn: (_found, needed) => `All ${needed} that the facility may draw on this lot are drawn.`,
    HoursIssued: () =>
      "Hours of the lot are on the compute market for more than 31 days ahead. Wait until they are nearer.",
    Bought: () => "The lessee has bought the lot.",
    RentElsewhere: () => "The rent of the lot goes to a third party. That party has to assign it to the operator.",
    RentInOther: () => "The lot's rent is paid in another token than the facility's.",
    RentTooLow: (found, needed) => `The lease brings ${found} a year at worst, and the facility needs ${needed}.`,
    OptionTooLow: (found, needed) =>
      `The lessee may buy the lot for ${found}, and the facility needs at least ${needed}.`,
    LeaseTooLong: (found, needed) => `The lease can last until ${found}, and the facility allows only until ${needed}.`,
    UnpaidTooLong: (found, needed) =>
      `The lessee may leave an invoice unpaid for ${found}, and the facility allows ${needed}.`,
    NotListed: () => "The facility draws only on the lots that it lists, and this lot is not among them.",
    ListedLeaseEnded: (found) =>
      `The facility lists the lot with lease ${found}, which has ended, is in default or ends early.`,
    ListedLeaseOwes: (found) => `The lot's listed lease has unpaid invoices of ${found}. They have to be paid first.`,
    NotBonded: (found, needed) =>
      `The lot's performance deposit holds ${found}, and the facility needs ${needed}. Post the rest.`,
    StaleRate: () => "The exchange rate of the facility's token is stale. Draws wait until its feed has a new price.",
    OtherCountry: () =>
      "The lot is in a country that the facility or the lease does not allow, which breaks a covenant.",
    NeverReported: () =>
      "The lot has never reported, so it would soon count for nothing. Start its agents, and wait for an hour's report.",
    ReportsFull: () =>
      "The hourly reports are full, so the lot must wait for a place, perhaps for good. It is not metered meanwhile, and would soon count for nothing. Draw only after a report has named it.",
    TooManyGpus: () =>
      "The lot has more than 1,048,576 GPUs, so no report will ever name it, and it would soon count for nothing. Register its GPUs in smaller lots.",
    FewReporting: (found, needed) =>
      `Only ${found} of the lot's GPUs are in the newest report, and a covenant needs ${needed}. Check their agents.`,
    CoverTooLow: (found, needed) =>
      `The lot earns ${found} a year after fees. For the whole advance, the covenant on debt service cover needs ${needed}. Lease it for more, or draw less.`,
    ValueTooLow: (found, needed) =>
      `The lot counts for ${found} after haircuts. For the whole advance, the covenant on loan to value needs ${needed}. Get better evidence, or draw less.`,
    NotPaying: () => "The facility has not begun to pay its investors.",
    SeniorsOwed: (found) => `The senior tranches are still owed ${found}.`,
    ResidualOwed: (found) => `The equity is still owed ${found}.`,
    Sold: () => "The lot is sold to the facility's investors. To have it back, buy it in its auction.",
    HoursUnsettled: () => "Hours of the lot are on the compute market and not settled yet.",
    Leased: (found) => `Lease ${found} of the lot has not ended.`,
  },
  ja: {
    Retired: () => "ロットは除却済みです。",
    Frozen: () => "GPUの1つが別のロットにもあるため、ロットは凍結されています。そのGPUを交換してください。",
    OtherLien: () => "別の貸し手がロットの担保権を持っています。先に担保の解除が必要です。",
    StillRaising: () => "案件は募集中です。募集が終了すると引き出せます。",
    FundingOver: () => "案件は引き出しを終了しています。",
    Paused: () => "すべての案件で引き出しが一時停止されています。",
    NoMoney: () => "案件の資金はすべて引き出し済みです。",
    Full: (_found, needed) => `案件のロットは上限の${needed}件に達しています。段階賃料のロットは3件と数えます。`,
    WeakEvidence: (found, needed) =>
      `ロットの検証レベルは${found}ですが、${needed}が必要です。監査人に証明を依頼してください。`,
    AllDrawn: (_found, needed) => `このロットの限度額${needed}はすべて引き出し済みです。`,
    HoursIssued: () => "ロットの時間が31日より先まで計算市場に出ています。期日が近づくまでお待ちください。",
    Bought: () => "リース先がロットを購入済みです。",
    RentElsewhere: () => "ロットの賃料は第三者に支払われています。その第三者からGPU事業者への譲渡が必要です。",
    RentInOther: () => "ロットの賃料は、案件とは別のトークンで支払われています。",
    RentTooLow: (found, needed) => `リースの年間賃料は最低で${found}ですが、${needed}が必要です。`,
    OptionTooLow: (found, needed) => `リース先は${found}でロットを購入できますが、${needed}以上が必要です。`,
    LeaseTooLong: (found, needed) => `リースは${found}まで続く可能性がありますが、認められるのは${needed}までです。`,
    UnpaidTooLong: (found, needed) => `リース先は請求を${found}未払いにできますが、認められるのは${needed}までです。`,
    NotListed: () => "このロットは案件の対象資産ではないため、資金を実行できません。",
    ListedLeaseEnded: (found) => `このロットの対象リース${found}は、終了、債務不履行、または中途終了となっています。`,
    ListedLeaseOwes: (found) => `このロットの対象リースには${found}の未払請求があります。先に支払いが必要です。`,
    NotBonded: (found, needed) =>
      `ロットの履行保証金は${found}ですが、${needed}が必要です。不足額を差し入れてください。`,
    StaleRate: () => "案件のトークンの為替レートは更新待ちです。価格フィードが更新されると引き出せます。",
    OtherCountry: () => "ロットは案件またはリースが認めない国にあり、コベナンツに違反します。",
    NeverReported: () =>
      "ロットは一度も報告しておらず、まもなく評価額がゼロになります。エージェントを起動し、1時間分の報告をお待ちください。",
    ReportsFull: () =>
      "毎時のレポートに空きがないため、ロットは待機となります。空きが出る保証はありません。待機中は計測されず、まもなく評価額がゼロになります。レポートに載ってから引き出してください。",
    TooManyGpus: () =>
      "ロットのGPUが1,048,576基を超えているため、レポートに載ることはなく、まもなく評価額がゼロになります。GPUを小さいロットに分けて登録してください。",
    FewReporting: (found, needed) =>
      `最新の報告にあるGPUは${found}基ですが、コベナンツには${needed}基が必要です。エージェントを確認してください。`,
    CoverTooLow: (found, needed) =>
      `手数料控除後の年間賃料は${found}ですが、限度額まで引き出すにはDSCR条項により${needed}が必要です。賃料を上げるか、引き出し額を減らしてください。`,
    ValueTooLow: (found, needed) =>
      `掛目後の評価額は${found}ですが、限度額まで引き出すにはLTV条項により${needed}が必要です。検証レベルを上げるか、引き出し額を減らしてください。`,
    NotPaying: () => "案件は投資家への支払いをまだ開始していません。",
    SeniorsOwed: (found) => `シニアノートへの未返済額が${found}あります。`,
    ResidualOwed: (found) => `劣後持分への未返済額が${found}あります。`,
    Sold: () => "ロットは案件の投資家に売却済みです。取り戻すにはオークションで購入してください。",
    HoursUnsettled: () => "計算市場に出ているロットの時間が、まだ精算されていません。",
    Leased: (found) => `ロットのリース${found}はまだ終了していません。`,
  },
};

/** How the figures of an obstacle are written. */
export interface ObstacleFormatter {
  readonly words: ObstacleWords;
  amount(assets: string): string;
  time(at: string): string;
  span(sec: number): string;
}

/** An obstacle as a sentence, its figures with their units. */
export function obstacleText({ code, found, needed, noRoom }: AnyObstacle, formatter: ObstacleFormatter): string {
  const shown = (figure: string | null) => {
    if (figure === null) return "";
    if (["Full", "FewReporting", "WeakEvidence", "Leased", "ListedLeaseEnded"].includes(code)) return figure;
    if (code === "LeaseTooLong" || code === "StaleRate") return formatter.time(figure);
    return code === "UnpaidTooLong" ? formatter.span(Number(figure)) : formatter.amount(figure);
  };
  return formatter.words[noRoom ?? code](shown(found), shown(needed));
}
