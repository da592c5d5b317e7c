import { ceilDiv } from "../../model/schedule.ts";
import { max, min, sum } from "../../protocol/bigints.ts";
import { countryText } from "../../protocol/bytes.ts";
import { addMonths } from "../../protocol/calendar.ts";
import { openingAssets } from "../../protocol/leaseTerms.ts";
import type { LeaseTermsJson } from "../../protocol/leasing/drafts.ts";
import { steppedRent } from "../../protocol/leasing/rentSteps.ts";
import { counted } from "../../protocol/plural.ts";
import { BPS, HOUR_SEC } from "../../protocol/units.ts";
import { countryName } from "../../wording/countries.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { termText } from "../../wording/shownAmounts.ts";
import { exactSpan, TERM_WORDS, type ShownTerms } from "../../wording/termLines.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { bothLanguages, formatterOf } from "../operator/amounts.ts";

// What a lease's terms amount to, for a lessee that is about to sign them (docs/rules/leases.md).

export interface Hardware {
  readonly gpuCount: number;
  readonly modelName: string;
  readonly country: string;
}

/** Rent by the hour is counted with every GPU in use, and an index at its cap. */
export interface Commitment {
  /** The rent of the whole term, before credits and without a renewal. */
  readonly totalAssets: bigint;
  /** The most that an efficiency clause adds to that. */
  readonly bonusAssets: bigint;
  /** The end with the earliest notice from the lease's start on, and its rent and fee; null if no notice ends it early. */
  readonly earliest: { readonly endAt: bigint; readonly assets: bigint } | null;
  /** The highest fixed rent of a month, and what is left of it if no GPU is available. */
  readonly monthAssets: bigint;
  readonly outageAssets: bigint;
}

export async function hardwareOf({ contracts: { registry } }: ActionContext, lotId: string): Promise<Hardware> {
  const [{ gpuCount, modelId }, country] = await Promise.all([registry.lot(lotId), registry.country(lotId)]);
  return {
    gpuCount: Number(gpuCount),
    modelName: (await registry.models(modelId)).name,
    country: countryText(country),
  };
}

export function computeLeaseCommitment(terms: ShownTerms, gpuCount: number): Commitment {
  const { periodCount, exit } = terms;
  const startOf = (periodIndex: number) => addMonths(BigInt(terms.startAt), periodIndex);
  const hourAssets = BigInt(gpuCount) * (BigInt(terms.gpuHourRateAssets) + BigInt(terms.index.capAssets));
  const months = Array.from({ length: periodCount }, (_, periodIndex) => ({
    fromAt: startOf(periodIndex),
    untilAt: startOf(periodIndex + 1),
    baseAssets: steppedRent(BigInt(terms.baseRentAssets), terms.rentSteps, periodIndex),
  }));
  const costsUntil = (endAt: bigint) =>
    months.map(({ fromAt, untilAt, baseAssets }) => {
      if (endAt <= fromAt) return BigInt(exit.terminationFeeAssets);
      const sec = min(endAt, untilAt) - fromAt;
      return (baseAssets * sec) / (untilAt - fromAt) + (hourAssets * sec) / HOUR_SEC;
    });
  const rents = costsUntil(startOf(periodCount));
  const endAt = max(startOf(exit.minPeriodCount), startOf(0) + ceilDiv(BigInt(exit.noticeSec), HOUR_SEC) * HOUR_SEC);
  const monthAssets = months.reduce((most, { baseAssets }) => max(most, baseAssets), 0n);
  const creditBps = terms.sla.findLast(({ availabilityBps }) => availabilityBps > 0)?.creditBps ?? 0;
  return {
    totalAssets: sum(rents),
    bonusAssets: sum(rents.map((assets) => (assets * BigInt(terms.efficiency.maxBps)) / BPS)),
    earliest: endAt < startOf(periodCount) ? { endAt, assets: sum(costsUntil(endAt)) } : null,
    monthAssets,
    outageAssets: monthAssets - ceilDiv(monthAssets * BigInt(creditBps), BPS),
  };
}

const ENGLISH = {
  opening: "To pay at the start",
  deposit: "Deposit, part of the payment at the start",
  stepped: (least: string, most: string) => `${least} to ${most}, in steps`,
  indexed: (least: string, most: string) => `${least} to ${most}, by the index`,
  hardware: "Hardware",
  total: "Rent for the whole term",
  bonus: "Efficiency bonus on top, at most",
  earliest: "With the earliest notice",
  outage: "Rent for a month of total outage",
  gpus: (count: number, model: string, country: string) => `${count} × ${model}, ${country}`,
  forTerm: (amount: string, months: number) => `${amount} for ${counted(months, "month")}`,
  atFullUse: (amount: string) => `up to ${amount} at full use`,
  until: (amount: string, end: string) => `${amount}; ends ${end}`,
  noNotice: "no notice ends this lease early",
  partOf: (amount: string, rent: string) => `${amount} of ${rent}`,
  nothing: "nothing, because only hours of use are billed",
  defaultWarning: (span: string) =>
    `If an invoice is unpaid ${span} after its issue, anyone can declare a default. The lease then ends, and you owe its fixed rent up to the earliest possible end, plus any termination fee.`,
  assignmentWarning:
    "The rent can be assigned to a facility without your consent. If that facility has not listed this lease and sells the lot, the lease can end 30 days later.",
  firmWarning: "This lease has no exit and no credits. You owe its rent for the whole term, even if no GPU works.",
  outageWarning: "Downtime earns only the credits of the service levels. It gives you no right to end the lease early.",
};

const WORDS: Record<keyof Text, typeof ENGLISH> = {
  en: ENGLISH,
  ja: {
    opening: "開始時の支払額",
    deposit: "リース保証金（開始時の支払額に含む）",
    stepped: (least, most) => `${least}〜${most}（段階あり）`,
    indexed: (least, most) => `${least}〜${most}（指数連動）`,
    hardware: "ハードウェア",
    total: "契約期間の支払総額",
    bonus: "効率ボーナスによる加算の上限",
    earliest: "最短で解約した場合",
    outage: "1か月間まったく使えない場合の賃料",
    gpus: (count, model, country) => `${model} × ${count}（${country}）`,
    forTerm: (amount, months) => `${months}か月で${amount}`,
    atFullUse: (amount) => `最大${amount}（全GPUを常時使用した場合）`,
    until: (amount, end) => `${amount}、${end}に終了`,
    noNotice: "中途解約はできません",
    partOf: (amount, rent) => `${rent}のうち${amount}`,
    nothing: "なし（使用した時間だけが請求されます）",
    defaultWarning: (span) =>
      `請求書の発行から${span}を過ぎても未払いの場合、誰でも債務不履行を宣言できます。リースは終了し、最短の終了日までの固定賃料と解約金が請求されます。`,
    assignmentWarning:
      "賃料債権はリース先の同意なく案件に譲渡されることがあります。その案件がこのリースを指定しておらず、ロットを売却した場合、リースは30日後に終了することがあります。",
    firmWarning:
      "このリースには中途解約も減額もありません。GPUがまったく動かなくても、契約期間すべての賃料がかかります。",
    outageWarning: "停止時間に対する補償はサービス水準による減額だけです。停止を理由に中途解約することはできません。",
  },
};

/** What a lessee pays, as the first lines of an offer: the rent, the payment at the start, and the deposit in that. */
export function paymentLines(terms: LeaseTermsJson, { symbol, decimalCount }: Unit): { label: Text; after: Text }[] {
  const { pricing, index, payment } = terms;
  const amount = (assets: bigint | string) => `${termText(BigInt(assets), decimalCount)} ${symbol}`;
  const rents = Array.from({ length: terms.periodCount }, (_, periodIndex) =>
    steppedRent(BigInt(terms.baseRentAssets), terms.rentSteps, periodIndex),
  );
  const [least, most] = [amount(rents.reduce(min)), amount(rents.reduce(max))];
  const rent = (to: keyof Text) => {
    if (pricing === "Metered") return amount(terms.gpuHourRateAssets);
    if (pricing === "IndexLinked") return WORDS[to].indexed(amount(index.floorAssets), amount(index.capAssets));
    return least === most ? most : WORDS[to].stepped(least, most);
  };
  const line = (name: "opening" | "deposit", assets: bigint) => ({
    label: bothLanguages((to) => WORDS[to][name]),
    after: bothLanguages((to) => (assets === 0n ? TERM_WORDS[to].none : amount(assets))),
  });
  const label = bothLanguages((to) => TERM_WORDS[to][pricing === "TakeOrPay" ? "baseRent" : "gpuHourRate"]);
  return [
    { label, after: bothLanguages(rent) },
    line("opening", openingAssets(terms)),
    line("deposit", BigInt(payment.depositAssets)),
  ];
}

/** The hardware and the commitment as lines, with what a lessee should know before it signs. */
export function commitmentSummary(terms: ShownTerms, hardware: Hardware, unit: Unit) {
  const { gpuCount, modelName, country } = hardware;
  const commitment = computeLeaseCommitment(terms, gpuCount);
  const { totalAssets, bonusAssets, earliest, monthAssets, outageAssets } = commitment;
  const { amount: exact, time } = formatterOf(unit);
  // A part of a month can have 18 decimals. These are costs, so they are rounded up to two.
  const centAssets = 10n ** BigInt(Math.max(0, unit.decimalCount - 2));
  const amount = (assets: bigint) => exact(ceilDiv(assets, centAssets) * centAssets);
  const isFixed = terms.pricing === "TakeOrPay";
  const isFirm = isFixed && earliest === null && outageAssets === monthAssets;
  type Writer = (words: typeof ENGLISH, language: keyof Text) => string;
  const text = (write: Writer) => bothLanguages((language) => write(WORDS[language], language));
  const line = (name: "hardware" | "total" | "bonus" | "earliest" | "outage", write: Writer) => ({
    label: text((words) => words[name]),
    after: text(write),
  });
  const rent = (words: typeof ENGLISH, assets: bigint) => (isFixed ? amount(assets) : words.atFullUse(amount(assets)));
  return {
    commitment,
    effects: [
      line("hardware", (words, language) => words.gpus(gpuCount, modelName, countryName(country, language))),
      line("total", (words) => words.forTerm(rent(words, totalAssets), terms.periodCount)),
      ...(bonusAssets === 0n ? [] : [line("bonus", () => amount(bonusAssets))]),
      line("earliest", (words) =>
        earliest === null ? words.noNotice : words.until(rent(words, earliest.assets), time(earliest.endAt)),
      ),
      line("outage", (words) => (isFixed ? words.partOf(amount(outageAssets), amount(monthAssets)) : words.nothing)),
    ],
    warnings: [
      text((words, language) =>
        words.defaultWarning(exactSpan(terms.payment.dueSec + terms.payment.cureSec, language)),
      ),
      text((words) => (isFirm ? words.firmWarning : words.outageWarning)),
      text((words) => words.assignmentWarning),
    ],
  };
}
