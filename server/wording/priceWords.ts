import type { Price, PriceGap, RentUse } from "../schemas/price.ts";
import { counted } from "../protocol/plural.ts";

// The price of financing in words, for the portal, the command line and the preview of a pledge.

const en = {
  draw: "Assumed draw",
  deposit: "Deposit, counted in the rate",
  rate: "Effective yearly rate",
  cost: "Total cost",
  free: "Lien released",
  notFree: "not within the lease",
  date: "Payment date",
  owed: "Still owed",
  total: "Total",
  assumptions: "Assumptions",
  uses: {
    rentAssets: "Rent",
    feeAssets: "Fees",
    interestAssets: "Interest",
    principalAssets: "Principal",
    reserveAssets: "Reserve",
    residualAssets: "Equity",
    backAssets: "Back to the operator",
    otherLotsAssets: "For other lots",
  } satisfies Record<RentUse, string>,
  gaps: {
    OlderContracts:
      "No price is computed for a facility on contracts from before version 0.3.0. Ask its sponsor for one.",
    Purchase:
      "This facility buys the hardware. There is no rate of interest, because the lot does not come back: you give up the lot and all its rent for what the sponsor draws.",
    Pledged: "The lot is pledged already. The facility's page shows its payments.",
    CannotDraw: "There is no price, because the facility cannot draw on this lot. See what is in the way.",
    OverLimit: "The facility cannot draw that much on this lot. Name a smaller amount, or none.",
    NoFixedRent:
      "The price is the rent that the facility takes, and no lease fixes this lot's rent. Name the monthly rent that you expect.",
  } satisfies Record<PriceGap, string>,
  noneBack: (rent: string) =>
    `The facility takes all rent, ${rent}. What fees and senior tranches leave goes to the equity. The operator holds none of it, so nothing comes back to pay for power and staff.`,
  feesBack: (rent: string, back: string) =>
    `The facility takes all rent, ${rent}. The operator gets only its fees back, ${back}.`,
  someBack: (rent: string, back: string, stake: string) =>
    `The facility takes all rent, ${rent}. The operator gets ${back} back if it keeps its shares of the equity. The lot's part of them is ${stake} at par, and counts as not borrowed.`,
  unpaid: (day: string, pool: string, own: string) =>
    `The rent does not repay the facility. On ${day} it still lacks ${pool}, and the lot can be sold for that. The cost includes the lot's part, ${own}, but no later interest or fees and no loss in a sale.`,
  defaults: (day: string) =>
    `The facility misses a payment. By ${day} anyone can start an enforcement, which sells the lot. The figures assume that nobody does.`,
  atCap: (cost: string, rate: string, free: string) =>
    `With the index at its cap, the cost is ${cost} and the rate ${rate}. The lien is then released: ${free}.`,
  defaultsAtCap: (day: string) => `With the index at its cap, anyone can start an enforcement by ${day}.`,
  drawn: (draw: string) =>
    `The sponsor draws ${draw} now and passes all of it on. It may draw less, and the facility still takes all rent.`,
  raising: "The raise reaches its targets now.",
  alone: "No other lot joins, and the draws end now. This lot bears all fees and the whole reserve.",
  pool: (count: number, draws: string) =>
    `The draws end now, with ${draws} on the ${counted(count, "lot that is", "lots that are")} known. Payments are shared by the draws, but each lot secures the whole debt.`,
  rentless: (count: number) => `Other lots without a fixed rent bring nothing. Their number is ${count}.`,
  paid: "Each month is invoiced at its end and paid in full when due. No lessee leaves, renews or buys, and no lot has credits or other income.",
  notRelet: "The lot earns nothing after its lease.",
  assumed: (rent: string) => `The lot earns ${rent} in each month for which no lease fixes its rent.`,
  fixed: (name: string, rate: string) => `${name} earns ${rate} a year.`,
  floating: (name: string, rate: string) => `${name} earns ${rate} a year while its index stays as last published.`,
  covenants:
    "Of the covenants only the debt service cover is tested. The performance deposit comes back in full. Taxes and gas are left out.",
};

const ja: typeof en = {
  draw: "想定する引き出し額",
  deposit: "履行保証金（実質年率に算入）",
  rate: "実質年率",
  cost: "総コスト",
  free: "担保を解除できる日",
  notFree: "リース期間内には解除不可",
  date: "分配日",
  owed: "残債務",
  total: "合計",
  assumptions: "前提",
  uses: {
    rentAssets: "賃料",
    feeAssets: "手数料",
    interestAssets: "利息",
    principalAssets: "元本",
    reserveAssets: "準備金",
    residualAssets: "劣後持分",
    backAssets: "GPU事業者への還元",
    otherLotsAssets: "他のロットの負担分",
  },
  gaps: {
    OlderContracts:
      "バージョン0.3.0より前のコントラクトの案件ではコストを計算しません。スポンサーにお問い合わせください。",
    Purchase:
      "この案件はハードウェアを買い取ります。ロットは戻らないため、金利はありません。スポンサーが引き出す額と引き換えに、ロットとその賃料のすべてを手放します。",
    Pledged: "ロットは担保提供済みです。支払いは案件のページで確認できます。",
    CannotDraw: "このロットでは引き出せないため、コストを計算できません。満たされていない条件を確認してください。",
    OverLimit: "このロットではその額を引き出せません。より少ない額を指定するか、指定を外してください。",
    NoFixedRent:
      "コストは案件が受け取る賃料で決まりますが、このロットには固定賃料のリースがありません。見込みの月額賃料を指定してください。",
  },
  noneBack: (rent) =>
    `案件は賃料の全額${rent}を受け取ります。手数料とシニアノートへの支払いの残りは劣後持分のものです。GPU事業者は劣後持分を保有していないため、電気代や人件費に充てる資金は戻りません。`,
  feesBack: (rent, back) => `案件は賃料の全額${rent}を受け取ります。GPU事業者に戻るのは運営報酬の${back}だけです。`,
  someBack: (rent, back, stake) =>
    `案件は賃料の全額${rent}を受け取ります。劣後持分を保有し続ければ、GPU事業者に${back}が戻ります。その額面のうちこのロットの分${stake}は調達額から差し引いています。`,
  unpaid: (day, pool, own) =>
    `賃料だけでは完済できません。${day}の時点で${pool}が不足し、ロットが売却されるおそれがあります。コストにはこのロットの負担分${own}を含みますが、その後の利息、手数料、売却損は含みません。`,
  defaults: (day) =>
    `案件は不払いとなります。${day}までに誰でも担保権を実行できるようになり、実行されるとロットは売却されます。数値は実行されない場合のものです。`,
  atCap: (cost, rate, free) => `指標金利が上限の場合、コストは${cost}、年率は${rate}です。担保の解除：${free}。`,
  defaultsAtCap: (day) => `指標金利が上限の場合、${day}までに誰でも担保権を実行できるようになります。`,
  drawn: (draw) =>
    `スポンサーは今${draw}を引き出し、全額をGPU事業者に渡します。引き出しがこれより少なくても、案件は賃料の全額を受け取ります。`,
  raising: "募集は今、目標額に達します。",
  alone: "他のロットは加わらず、引き出しは今終了します。手数料と準備金はすべてこのロットが負担します。",
  pool: (count, draws) =>
    `判明している${count}件のロットで計${draws}を引き出し、引き出しは今終了します。支払いは引き出し額で按分しますが、各ロットは債務の全額を担保します。`,
  rentless: (count) => `固定賃料のない他のロット${count}件の収入はゼロとします。`,
  paid: "賃料は各月の終了時に請求され、期日に全額支払われます。解約、更新、購入、賃料の減額、その他の収入はありません。",
  notRelet: "リースの終了後、ロットに収入はありません。",
  assumed: (rent) => `リースで賃料が固定されていない月の収入は${rent}とします。`,
  fixed: (name, rate) => `${name}の利率は年${rate}です。`,
  floating: (name, rate) => `指標金利は直近の公表値のままとし、${name}の利率は年${rate}です。`,
  covenants:
    "コベナンツはDSCR（元利金カバー率）のみを判定します。履行保証金は全額返還されるものとし、税金とガス代は含みません。",
};

export const PRICE_WORDS = { en, ja };

/** How the figures of a price are written. */
export interface PriceFormatter {
  readonly words: typeof en;
  readonly amount: (assets: string) => string;
  readonly day: (at: string) => string;
  readonly percent: (bps: number | null) => string;
}

/** Who gets the rent, and what can cost the operator its lot. */
export function priceWarnings(price: Price, { words, amount, day, percent }: PriceFormatter): string[] {
  const { totals, stakeAssets, freeAt, defaultAt, atCap } = price;
  const lines = [
    stakeAssets === "0"
      ? totals.backAssets === "0"
        ? words.noneBack(amount(totals.rentAssets))
        : words.feesBack(amount(totals.rentAssets), amount(totals.backAssets))
      : words.someBack(amount(totals.rentAssets), amount(totals.backAssets), amount(stakeAssets)),
  ];
  if (freeAt === null)
    lines.push(
      words.unpaid(day(price.dates.at(-1)!.dueAt), amount(price.poolUnpaidAssets), amount(price.unpaidAssets)),
    );
  if (defaultAt !== null) lines.push(words.defaults(day(defaultAt)));
  if (atCap === null) return lines;
  const free = atCap.freeAt === null ? words.notFree : day(atCap.freeAt);
  lines.push(words.atCap(amount(atCap.totalCostAssets), percent(atCap.allInRateBps), free));
  if (atCap.defaultAt !== null && defaultAt === null) lines.push(words.defaultsAtCap(day(atCap.defaultAt)));
  return lines;
}

export function priceAssumptions(price: Price, { words, amount, percent }: PriceFormatter): string[] {
  const { lotCount, rentlessLotCount, assumedRentAssets } = price;
  return [
    price.isRaising && words.raising,
    words.drawn(amount(price.drawAssets)),
    lotCount === 1 ? words.alone : words.pool(lotCount, amount(price.poolDrawAssets)),
    rentlessLotCount > 0 && words.rentless(rentlessLotCount),
    words.paid,
    assumedRentAssets === null ? words.notRelet : words.assumed(amount(assumedRentAssets)),
    ...price.coupons.map((one) => words[one.isFloating ? "floating" : "fixed"](one.name, percent(one.couponBps))),
    words.covenants,
  ].filter((line) => line !== false);
}
