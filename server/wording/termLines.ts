import { gradeText } from "./ratingScale.ts";
import type { LeaseTermsJson } from "../protocol/leasing/drafts.ts";
import { NO_NOTICE_SEC } from "../protocol/leaseTerms.ts";
import { formatAssets } from "../protocol/units.ts";
import { counted } from "../protocol/plural.ts";
import { steppedRent } from "../protocol/leasing/rentSteps.ts";

// Every term of a lease as a line for people. The portal and the command line show these lines before a lessee signs.

/** The names of the terms. */
const ENGLISH = {
  lotId: "Lot",
  lessee: "Lessee",
  payee: "Rent goes to",
  asset: "Token for payments",
  pricing: "Pricing",
  TakeOrPay: "fixed monthly rent, whether or not the GPUs are used",
  Metered: "by use, per GPU-hour",
  IndexLinked: "by use, linked to the compute index",
  startAt: "Start",
  periodCount: "Months",
  baseRent: "Rent per month",
  inSteps: "in steps",
  rentSteps: "Steps of the rent",
  rentStep: (month: string, rent: string, share: string) => `from month ${month}: ${rent} (${share})`,
  steppedRenewal: (months: string, share: string) => `${counted(months, "month")} at ${share} of the last step's rent`,
  gpuHourRate: "Rate per GPU-hour",
  index: "Index",
  indexClause: (share: string, floor: string, cap: string, source: string) =>
    `${share} of the index at ${source}, at least ${floor} and at most ${cap} per GPU-hour`,
  efficiency: "Energy target",
  Pue: "PUE",
  WhPerGpuHour: "IT Wh per allocated GPU-hour",
  efficiencyClause: (metric: string, target: string, shared: string, price: string, most: string) =>
    `${metric} ${target}; ${shared} of the cost difference at ${price} per kWh is shared, at most ${most} of the rent`,
  due: "Time to pay",
  lateFee: "Late fee per year",
  cure: "Grace period before default",
  prepaid: "Months paid in advance",
  deposit: "Deposit",
  minPeriods: "Earliest end after (months)",
  notice: "Notice",
  noNotice: "the lessee cannot give notice",
  terminationFee: "Fee per remaining month",
  renewal: "Possible renewal",
  renewalClause: (months: string, share: string) => `${counted(months, "month")} at ${share} of the rent`,
  purchase: "Purchase price",
  tripleNet: "The lessee pays the operating costs (triple net)",
  relatedParty: "Related party",
  lesseeBucket: "Credit grade",
  countries: "Allowed countries",
  sla: "Service levels",
  slaStep: (availability: string, credit: string) => `availability below ${availability}: ${credit} credit`,
  documentHash: "Hash of the legal contract",
  salt: "Random number (a signature is valid for this draft only)",
  grade: (bucket: number) => gradeText(bucket).en,
  none: "none",
  anywhere: "anywhere",
  yes: "yes",
  no: "no",
};

export const TERM_WORDS: Record<"en" | "ja", typeof ENGLISH> = {
  en: ENGLISH,
  ja: {
    lotId: "ロット",
    lessee: "リース先",
    payee: "賃料の受取人",
    asset: "支払いに使うトークン",
    pricing: "料金方式",
    TakeOrPay: "固定賃料（GPUの使用の有無を問わない）",
    Metered: "従量制（GPU時間あたり）",
    IndexLinked: "従量制（計算指数連動）",
    startAt: "開始日",
    periodCount: "期間（月）",
    baseRent: "月額賃料",
    inSteps: "段階あり",
    rentSteps: "段階賃料",
    rentStep: (month: string, rent: string, share: string) => `${month}か月目から：${rent}（${share}）`,
    steppedRenewal: (months: string, share: string) => `${months}か月、最終段階の賃料の${share}`,
    gpuHourRate: "GPU時間あたりの単価",
    index: "指数",
    indexClause: (share: string, floor: string, cap: string, source: string) =>
      `${source}の指数の${share}。GPU時間あたり下限${floor}、上限${cap}`,
    efficiency: "電力量の目標",
    Pue: "PUE",
    WhPerGpuHour: "割当GPU時間あたりのIT電力量（Wh）",
    efficiencyClause: (metric: string, target: string, shared: string, price: string, most: string) =>
      `${metric} ${target}。1 kWhあたり${price}で計算した費用差額の${shared}を分担（賃料の${most}まで）`,
    due: "支払期限",
    lateFee: "遅延損害金（年率）",
    cure: "債務不履行までの猶予期間",
    prepaid: "前払い月数",
    deposit: "リース保証金",
    minPeriods: "最短の契約期間（月）",
    notice: "予告",
    noNotice: "リース先は解約できません",
    terminationFee: "残りの月あたりの解約金",
    renewal: "更新",
    renewalClause: (months: string, share: string) => `${months}か月、賃料の${share}`,
    purchase: "購入価格",
    tripleNet: "運用費用はリース先が負担（トリプルネット）",
    relatedParty: "関連当事者",
    lesseeBucket: "信用格付け",
    countries: "設置可能な国",
    sla: "サービス水準",
    slaStep: (availability: string, credit: string) => `稼働率${availability}未満：${credit}減額`,
    documentHash: "契約書のハッシュ",
    salt: "乱数（署名はこの契約案にのみ有効）",
    grade: (bucket) => gradeText(bucket).ja,
    none: "なし",
    anywhere: "制限なし",
    yes: "はい",
    no: "いいえ",
  },
};

/** How the figures of terms are written. Each must be exact: nothing that is signed may be rounded away. */
export interface TermFormatter {
  readonly words: typeof ENGLISH;
  /** An amount with its unit. */
  amount(assets: string): string;
  time(at: string): string;
  span(sec: number): string;
  country(code: string): string;
}

export interface TermLine {
  readonly label: string;
  readonly text: string;
}

/** An opened lease has all terms but the salt. */
export type ShownTerms = Omit<LeaseTermsJson, "salt"> & Partial<Pick<LeaseTermsJson, "salt">>;

const PUE_DIGITS = 4;

/** The lines of the terms. A clause that the lease does not have is named too, so that its absence is seen. */
export function termLines(terms: ShownTerms, format: TermFormatter): TermLine[] {
  const { words } = format;
  const { payment, exit } = terms;
  const amountOrNone = (assets: string) => (assets === "0" ? words.none : format.amount(assets));
  const flag = (isSo: boolean) => (isSo ? words.yes : words.no);
  const hasRenewal = exit.renewalPeriodCount > 0 || exit.renewalRentBps > 0;
  const renewalClause = terms.rentSteps === undefined ? words.renewalClause : words.steppedRenewal;
  const steps = terms.sla.map((step) => words.slaStep(percent(step.availabilityBps), percent(step.creditBps)));
  const lines: [label: string, text: string | undefined][] = [
    [words.lotId, terms.lotId],
    [words.lessee, terms.lessee],
    [words.payee, terms.payee],
    [words.startAt, format.time(terms.startAt)],
    [words.periodCount, String(terms.periodCount)],
    [words.pricing, words[terms.pricing]],
    [words.baseRent, amountOrNone(terms.baseRentAssets)],
    [words.rentSteps, rentStepsText(terms, format)],
    [words.gpuHourRate, amountOrNone(terms.gpuHourRateAssets)],
    [words.index, indexText(terms, format)],
    [words.prepaid, String(payment.prepaidMonthCount)],
    [words.deposit, amountOrNone(payment.depositAssets)],
    [words.due, format.span(payment.dueSec)],
    [words.lateFee, percent(payment.lateFeeBps)],
    [words.cure, format.span(payment.cureSec)],
    [words.sla, steps.join("; ") || words.none],
    [words.efficiency, efficiencyText(terms, format)],
    [words.minPeriods, String(exit.minPeriodCount)],
    [words.notice, exit.noticeSec === NO_NOTICE_SEC ? words.noNotice : format.span(exit.noticeSec)],
    [words.terminationFee, amountOrNone(exit.terminationFeeAssets)],
    [
      words.renewal,
      hasRenewal ? renewalClause(String(exit.renewalPeriodCount), percent(exit.renewalRentBps)) : words.none,
    ],
    [words.purchase, amountOrNone(exit.purchaseAssets)],
    [words.tripleNet, flag(terms.tripleNet)],
    [words.relatedParty, flag(terms.relatedParty)],
    [words.lesseeBucket, words.grade(terms.lesseeBucket)],
    [words.countries, terms.countries.map((code) => format.country(code)).join(", ") || words.anywhere],
    [words.asset, terms.asset],
    [words.documentHash, BigInt(terms.documentHash) === 0n ? words.none : terms.documentHash],
    [words.salt, terms.salt],
  ];
  return lines.flatMap(([label, text]) => (text === undefined ? [] : [{ label, text }]));
}

/** A length of time without rounding: in days, hours or seconds, whichever is the largest that divides it. */
export function exactSpan(sec: number, language: "en" | "ja"): string {
  const [unit, unitSec] = sec % 86_400 === 0 ? ["day", 86_400] : sec % 3600 === 0 ? ["hour", 3600] : ["second", 1];
  return new Intl.NumberFormat(language, { style: "unit", unit, unitDisplay: "long" }).format(sec / unitSec);
}

function rentStepsText({ baseRentAssets, rentSteps }: ShownTerms, format: TermFormatter): string | undefined {
  const texts = rentSteps?.map(({ fromPeriodIndex, rentBps }) => {
    const rent = format.amount(String(steppedRent(BigInt(baseRentAssets), rentSteps, fromPeriodIndex)));
    return format.words.rentStep(String(fromPeriodIndex + 1), rent, percent(rentBps));
  });
  return texts?.join("; ");
}

function indexText({ index }: ShownTerms, format: TermFormatter): string {
  const { source, participationBps, floorAssets, capAssets } = index;
  if (Object.values(index).every((value) => BigInt(value) === 0n)) return format.words.none;
  return format.words.indexClause(
    percent(participationBps),
    format.amount(floorAssets),
    format.amount(capAssets),
    source,
  );
}

function efficiencyText({ efficiency }: ShownTerms, format: TermFormatter): string {
  const { metric, targetUnits, sharedBps, maxBps, kWhRateAssets } = efficiency;
  const { words } = format;
  if (metric === "None") return words.none; // the contract refuses figures without a metric
  const target = formatAssets(BigInt(targetUnits), metric === "Pue" ? PUE_DIGITS : 0);
  return words.efficiencyClause(
    words[metric],
    target,
    percent(sharedBps),
    format.amount(kWhRateAssets),
    percent(maxBps),
  );
}

function percent(bps: number): string {
  return `${formatAssets(BigInt(bps), 2)}%`;
}
