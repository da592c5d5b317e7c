import { createContext, use } from "react";
import { exactText } from "../../../../server/audit/exactAmounts.ts";
import type { Line, PayoutCheck, Source, Use } from "../../../../server/model/payout/check.ts";
import type { Payouts } from "../../../../server/model/payout/payouts.ts";
import type { ComparedFigure } from "../../../../server/model/replay.ts";
import { PRICINGS } from "../../../../server/protocol/lease.ts";
import { HOUR_SEC } from "../../../../server/protocol/units.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import { useProfile } from "../../../api/profiles.ts";
import { amountText, countText, numberText, percentText, shortHex, signedText, timeText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useSigns } from "../../../signs.tsx";
import { dealWords } from "../../../words/deal.ts";
import { centsOf, centsOfUses } from "../../../parts/flow/cents.ts";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { payoutWords } from "./payoutWords.ts";

// The names and figures of a payout, as the headline, the picture and the lines all write them.

const RAY_DIGITS = 27;
const SHARE_DIGITS = 6;

export interface ShownPayout {
  readonly facility: Facility;
  readonly settings: Payouts["settings"];
  readonly check: PayoutCheck;
  /** Each source and use in cents, as the facility's page has it. */
  readonly cents: ReadonlyMap<Line, bigint>;
}

export const PayoutContext = createContext<ShownPayout | undefined>(undefined);

export function centsOfCheck({ sources, uses }: PayoutCheck, decimalCount: number): Map<Line, bigint> {
  const isOfLot = ({ isRent, lotId }: Source) => isRent && lotId !== undefined;
  const total = (own: readonly Source[]) => own.reduce((sum, { assets }) => sum + assets, 0n);
  const lots = [...Map.groupBy(sources.filter(isOfLot), ({ lotId }) => String(lotId))]
    .sort(([one, a], [other, b]) => Number(total(b) - total(a)) || (one < other ? -1 : 1))
    .map(([, own]) => own);
  const others = sources.filter((source) => !isOfLot(source));
  return new Map<Line, bigint>([...centsOf(lots, others, decimalCount), ...centsOfUses(uses, decimalCount)]);
}

/** The class whose holders get a use. */
export function classOf({ kind, subjectIndex }: Use): number | undefined {
  return ["Interest", "Principal", "Turbo", "Residual"].includes(kind) ? subjectIndex : undefined;
}

export function usePayout() {
  const shown = use(PayoutContext)!;
  const { facility, settings, check, cents } = shown;
  const words = useWords(payoutWords);
  const states: Record<string, string> = useWords(dealWords).state;
  const { language } = useLanguage();
  const { assetDecimalCount: decimalCount, assetSymbol } = facility;
  const currency = useSigns().get(assetSymbol);
  const money = (assets: bigint) => signedText(amountText(assets, decimalCount, language), currency?.sign ?? "");
  const exact = (assets: bigint, digitCount?: number) => exactText(assets, decimalCount, digitCount);
  const tranche = (classIndex: number) => trancheName(facility, facility.classes[classIndex]!, language);
  const hours = (gpuSec: bigint) => numberText(Number(gpuSec) / 3600, language, gpuSec % HOUR_SEC === 0n ? 0 : 2);
  const perShare = (ray: bigint, digitCount = SHARE_DIGITS) => amountText(ray, RAY_DIGITS, language, digitCount);

  /** The chain's and the recomputed value of a figure, with enough digits to tell them apart. */
  const sides = ({ name, onChain, modelled }: ComparedFigure<bigint | string>): string[] => {
    let digitCount = SHARE_DIGITS;
    const text = (value: bigint | string) => {
      if (typeof value === "string") return (words.list as Record<string, string>)[value] ?? states[value] ?? value;
      if (name.endsWith("Assets")) return exact(value);
      if (name.endsWith("Ray")) return perShare(value, digitCount);
      if (name.endsWith("Bps")) return percentText(value, language);
      return name.endsWith("At") ? timeText(value, language) : countText(value, language);
    };
    while (onChain !== modelled && digitCount < RAY_DIGITS && text(onChain) === text(modelled)) digitCount++;
    return [text(onChain), text(modelled)];
  };

  return {
    ...shown,
    words,
    language,
    /** The token's symbol, unless its amounts have a sign that says enough. */
    unit: currency?.isShared === false ? undefined : assetSymbol,
    money,
    rounded: (...lines: Line[]) => money(lines.reduce((sum, line) => sum + cents.get(line)!, 0n)),
    exact,
    count: (value: bigint | number) => countText(value, language),
    hours,
    perShare,
    tranche,
    sides,
    figureName: (name: string) => (words.figure as Record<string, string>)[name] ?? name,

    /** A source's title in the picture, and its name and kind in a line. The lessee stands for the name of an invoice. */
    source({ kind, lotId, category = "", invoice }: Source): { title: string; about: string } {
      const lot = String(lotId);
      if (kind === "income") {
        const name = (words.category as Record<string, string>)[category] ?? category;
        return { title: words.incomeOf(lot), about: name };
      }
      if (invoice === undefined) {
        const own = kind as keyof typeof words.source;
        return { title: words.source[own], about: words.sourceAbout[own] };
      }
      if (invoice.kind !== "rent") return { title: words[invoice.kind], about: words.endOf(words[invoice.kind], lot) };
      const pricing = words.pricing[PRICINGS[Number(invoice.terms.pricing)]!];
      return {
        title: (invoice.isLate ? words.lateRentOf : words.rentOf)(lot),
        about: words.ofLot(pricing, lot) + (invoice.isLate ? words.paidLate : ""),
      };
    },

    /** Who gets a use, as an account or as a name, and what for. */
    use(one: Use): { payee?: string; name: string; about: string } {
      const { kind, subjectIndex } = one;
      const classIndex = classOf(one);
      if (classIndex !== undefined) return { name: words.holders(tranche(classIndex)), about: words.use[kind] };
      if (kind !== "Fee" && kind !== "FeeExcess")
        return { name: words.keeper[kind as keyof typeof words.keeper], about: words.use[kind] };
      const { payee } = settings.fees[subjectIndex]!;
      const isOperator = kind === "Fee" && check.sources.some(({ invoice }) => invoice?.operator === payee);
      return { payee, name: shortHex(payee), about: isOperator ? words.runningCosts : words.use[kind] };
    },
  };
}

/** The name that an account gave itself, or else its address. A line's details have both. */
export function Party({ account }: { account: string }) {
  return <bdi translate="no">{useProfile(account)?.name ?? shortHex(account)}</bdi>;
}

/** The id of a line's fold. */
export function lineId(key: string): string {
  return `line-${key.replaceAll(" ", "-")}`;
}
