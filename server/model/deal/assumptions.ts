import { RESIDUAL_BPS } from "../../protocol/hardware/gpuModels.ts";
import { counted } from "../../protocol/plural.ts";
import type { Bilingual } from "../risk/reportData.ts";
import { later, noonOf } from "./dates.ts";
import { money, percent } from "./figureTexts.ts";
import type { Deal, DealClass, DealLease, DealLot } from "./types.ts";

// The terms of a deal file that the contracts cannot enforce. The credit report follows them, and nothing else does.

/** Each term with its fields, and with what a facility does in its place. */
const TERMS = {
  prepayment: {
    fields: ["prepayment"],
    en: "The lease would bill its full rent and credit no prepayment, so the lessee would pay twice. For a facility, replace the prepayment by a lower rent or by steps.",
    ja: "リースは前払金を充当せず賃料の全額を請求するため、二重払いになります。案件を作成するには、prepaymentの代わりにrentまたはstepsで賃料を減額してください。",
  },
  reletting: {
    fields: ["reletting"],
    en: "A lot would earn nothing after its lease, until somebody signs another one.",
    ja: "リースの終了後、次の契約が締結されるまでロットに収入はありません。",
  },
  age: {
    fields: ["ageMonths"],
    en: "A lot's age would count from the commissioning date with which it is registered, whatever ageMonths says.",
    ja: "ロットの経過期間は、ageMonthsではなく登録された稼働開始日から数えます。",
  },
  curve: {
    fields: [],
    en: "A deployment has one resale curve for each model, so all lots of a model would follow the first one that is not the default.",
    ja: "残価曲線はGPUの型式ごとに1つのため、同じ型式のロットはすべて、既定値と異なる最初の曲線に従います。",
  },
  asOf: {
    fields: ["asOf", "balance"],
    en: "The facility would begin on the start date with the whole principal, whatever asOf and the balances say.",
    ja: "案件は、asOfと残高にかかわらず、開始日に元本の全額で始まります。",
  },
  upfrontFee: {
    fields: ["upfrontFeeBps"],
    en: "No upfront fee would be paid.",
    ja: "アップフロントフィーは支払われません。",
  },
  pariPassu: {
    fields: ["pariPassu"],
    en: "No tranches would rank equally: the later one would bear a loss first.",
    ja: "トランシェは同順位にならず、後のトランシェが先に損失を負担します。",
  },
};

export type AssumptionName = keyof typeof TERMS;

export interface Assumption {
  readonly name: AssumptionName;
  /** What the credit report assumes. */
  readonly text: Bilingual;
  /** What would differ in a facility that is created from the file. */
  readonly onChain: Bilingual;
}

const NAMES = Object.keys(TERMS) as AssumptionName[];
/** A report is out of date if its first day is longer ago than this. */
const FRESH_MONTHS = 3;

/** The deal as the contracts would have it, or without only some of its assumptions. Only the latter keeps its policy. */
export function withoutAssumptions(deal: Deal, names: readonly AssumptionName[] = NAMES): Deal {
  const fields = [...names.flatMap((name) => TERMS[name].fields), ...(names === NAMES ? ["policy"] : [])];
  const curved = (lot: DealLot) => (names.includes("curve") ? { ...lot, residualBps: modelCurveOf(deal, lot) } : lot);
  const bare = <T extends object>(part: T) =>
    Object.fromEntries(Object.entries(part).filter(([field]) => !fields.includes(field))) as T;
  return {
    ...bare(deal),
    lots: deal.lots.map(curved).map(bare),
    leases: deal.leases.map(bare),
    classes: deal.classes.map(bare),
    reserve: bare(deal.reserve),
  };
}

/** The one curve that a facility would give all lots of a lot's model. */
function modelCurveOf({ lots }: Deal, lot: DealLot): number[] {
  const isOwn = ({ model, residualBps }: DealLot) => model === lot.model && residualBps.join() !== RESIDUAL_BPS.join();
  return (lots.find(isOwn) ?? lot).residualBps;
}

/** One entry for each kind of assumption that the deal has. */
export function assumptionsOf(deal: Deal): Assumption[] {
  const sentences: Record<AssumptionName, Bilingual[]> = {
    prepayment: deal.leases.flatMap((lease) => prepaymentWords(deal, lease)),
    reletting: deal.leases.flatMap((lease) => relettingWords(deal, lease)),
    age: deal.lots
      .filter(({ ageMonths }) => ageMonths)
      .map(({ name, ageMonths = 0 }) => ({
        en: `${name} is ${counted(ageMonths, "month")} old at the start, and its cost is its price when new.`,
        ja: `${name}は開始時点で${ageMonths}か月を経過しており、取得原価は新品時の価格です。`,
      })),
    curve: deal.lots
      .filter((lot) => lot.residualBps.join() !== modelCurveOf(deal, lot).join())
      .map(({ name, model }) => ({
        en: `${name} has another resale curve than other lots of the ${model}.`,
        ja: `${name}の残価曲線は、${model}の他のロットと異なります。`,
      })),
    asOf: balanceWords(deal),
    upfrontFee: deal.classes
      .filter(({ upfrontFeeBps }) => upfrontFeeBps)
      .map(({ name, upfrontFeeBps = 0 }) => ({
        en: `The equity pays tranche ${name} an upfront fee of ${percent(upfrontFeeBps)}.`,
        ja: `劣後持分がトランシェ${name}に${percent(upfrontFeeBps)}のアップフロントフィーを支払います。`,
      })),
    pariPassu: equalRanksOf(deal)
      .map((rank) => rank.map((index) => deal.classes[index]!.name))
      .map((names) => ({
        en: `Tranches ${names.join(" and ")} rank equally.`,
        ja: `トランシェ${names.join("と")}は同順位です。`,
      })),
  };
  return NAMES.filter((name) => sentences[name].length > 0).map((name) => ({
    name,
    text: { en: sentences[name].map(({ en }) => en).join(" "), ja: sentences[name].map(({ ja }) => ja).join("") },
    onChain: { en: TERMS[name].en, ja: TERMS[name].ja },
  }));
}

/** What somebody must know before a facility is created from the deal. */
export function creationWarningsOf(deal: Deal): Bilingual[] {
  return assumptionsOf(deal).map(({ onChain }) => ({
    en: `A facility from this file would differ from its credit report. ${onChain.en}`,
    ja: `このファイルから作成する案件は、審査報告書と異なります。${onChain.ja}`,
  }));
}

export function staleWarningsOf({ startOn, asOf }: Deal, todayOn: string): string[] {
  if (noonOf(todayOn) <= later(noonOf(asOf ?? startOn), FRESH_MONTHS)) return [];
  const day = asOf === undefined ? `the deal's first day, ${startOn}` : asOf;
  return [`The figures are as of ${day}. For today's debt and hardware value, set asOf and each tranche's balance.`];
}

/** The groups of two or more tranches that rank equally, by their indices. */
export function equalRanksOf({ classes }: Deal): number[][] {
  const ranks: number[][] = [];
  for (const [index, { pariPassu }] of classes.entries()) {
    if (pariPassu === true && index > 0) ranks.at(-1)!.push(index);
    else ranks.push([index]);
  }
  return ranks.filter((rank) => rank.length > 1);
}

function amountText({ currency }: Deal, amount: string): string {
  return `${money(amount)} ${currency?.code ?? "USD"}`;
}

function prepaymentWords(deal: Deal, { lessee, prepayment }: DealLease): Bilingual[] {
  if (prepayment === undefined) return [];
  const { fromMonth, months } = prepayment;
  const amount = amountText(deal, prepayment.amount);
  return [
    {
      en: `${lessee} prepays ${amount}, which replaces equity, and is credited against the rent of months ${fromMonth + 1} to ${fromMonth + months} of its lease.`,
      ja: `${lessee}の前払金${amount}は自己資金に代わり、リースの${fromMonth + 1}～${fromMonth + months}か月目の賃料に充当されます。`,
    },
  ];
}

function relettingWords(deal: Deal, { lot, reletting }: DealLease): Bilingual[] {
  if (reletting === undefined) return [];
  const { emptyMonths, months } = reletting;
  const { name } = deal.lots[lot]!;
  const price = amountText(deal, reletting.gpuHourRate);
  const use = percent(deal.operation.allocatedBps);
  return [
    {
      en: `After its lease and ${counted(emptyMonths, "empty month")}, ${name} sells ${use} of its hours for ${counted(months, "month")}, at a market price that is ${price} on ${deal.asOf ?? deal.startOn}.`,
      ja: `${name}はリース終了の${emptyMonths}か月後から${months}か月間、使用率${use}で時間貸しされます。市場価格は${deal.asOf ?? deal.startOn}時点で${price}です。`,
    },
  ];
}

function balanceWords(deal: Deal): Bilingual[] {
  if (deal.asOf === undefined) return [];
  const { balance: reserve } = deal.reserve;
  const owed = ({ name, balance, principal }: DealClass) => {
    if (balance === undefined)
      return {
        en: `Tranche ${name} is assumed to be owed its scheduled balance.`,
        ja: `トランシェ${name}の残高は予定どおりと仮定します。`,
      };
    const isScaled = principal !== "Sequential";
    return {
      en: `Tranche ${name} is owed ${amountText(deal, balance)}${isScaled ? ", to which its later instalments are scaled" : ""}.`,
      ja: `トランシェ${name}の残高は${amountText(deal, balance)}です。${isScaled ? "以後の返済額は残高に比例して調整します。" : ""}`,
    };
  };
  return [
    {
      en: `As of ${deal.asOf}, all rent and interest are assumed to be paid, and the reserve ${reserve ? `holds ${amountText(deal, reserve)}` : "is assumed to hold what is still required of its initial amount"}.`,
      ja: `${deal.asOf}時点で賃料と利息の延滞はないものと仮定します。準備金は${reserve ? `${amountText(deal, reserve)}です` : "当初積立額のうち必要な額と仮定します"}。`,
    },
    ...deal.classes.map(owed),
  ];
}
