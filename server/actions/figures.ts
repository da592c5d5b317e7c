import { utcText } from "../protocol/calendar.ts";
import type { Unit } from "../wording/refusals/telling.ts";
import { centOf, decimalText, exactDigitCount } from "../wording/shownAmounts.ts";

// The texts and figures of a plan. A figure carries its unit, so that each front end can format it.

export type Language = "en" | "ja";

/**
 * A text in both languages of the portal. The command line shows the English one. A `Refusal` whose facts are such a
 * text is shown as that sentence.
 */
export type Text = Readonly<Record<Language, string>>;

/** A string is shown as it is, and null as a dash. */
export type Figure =
  | string
  | null
  | Text
  | { readonly kind: "amount"; readonly units: bigint; readonly unit: Unit; readonly digitCount?: number }
  | { readonly kind: "percent"; readonly bps: bigint; readonly digitCount: number }
  | { readonly kind: "time"; readonly at: bigint };

/** An amount in base units. Without `digitCount` it is shown in cents. */
export function amount(units: bigint, unit: Unit, digitCount?: number): Figure {
  return digitCount === undefined ? { kind: "amount", units, unit } : { kind: "amount", units, unit, digitCount };
}

/** The price of one share, with 18 decimals. */
export function price(priceWad: bigint, { symbol }: Pick<Unit, "symbol">): Figure {
  return amount(priceWad, { symbol, decimalCount: 18 }, 4);
}

export function percent(bps: bigint, digitCount = 2): Figure {
  return { kind: "percent", bps, digitCount };
}

/** Unix seconds. */
export function time(at: bigint): Figure {
  return { kind: "time", at };
}

/** An amount before and after it changes by `addedUnits`. A change of less than a cent is shown with all digits. */
export function change(units: bigint, addedUnits: bigint, unit: Unit): { before: Figure; after: Figure } {
  const isSmall = addedUnits !== 0n && addedUnits / centOf(unit.decimalCount) === 0n;
  const shown = (one: bigint) => amount(one, unit, isSmall ? exactDigitCount(one, unit.decimalCount) : undefined);
  return { before: shown(units), after: shown(units + addedUnits) };
}

/** A figure as plain English text. Decimals are cut, never rounded up. */
export function figureText(figure: Figure): string {
  if (figure === null) return "-";
  if (typeof figure === "string") return figure;
  if ("en" in figure) return figure.en;
  switch (figure.kind) {
    case "amount":
      return `${decimalText(figure.units, figure.unit.decimalCount, figure.digitCount)} ${figure.unit.symbol}`.trim();
    case "percent":
      return `${decimalText(figure.bps, 2, figure.digitCount)} %`;
    case "time":
      return utcText(figure.at);
  }
}

/** A figure in a plan's table of effects. Unlike `figureText`, this rounds a percentage as the portal does. */
export function effectText(figure: Figure): string {
  if (figure === null || typeof figure === "string" || "en" in figure || figure.kind !== "percent")
    return figureText(figure);
  const halfBps = 10n ** BigInt(Math.max(0, 2 - figure.digitCount)) / 2n;
  return figureText({ ...figure, bps: figure.bps + (figure.bps < 0n ? -halfBps : halfBps) });
}

/** A sentence in both languages, each with the same figures in the places of `{0}`, `{1}` and so on. */
export function sentence(en: string, ja: string, ...figures: readonly (Figure | bigint)[]): Text {
  const texts = figures.map((figure) => (typeof figure === "bigint" ? String(figure) : figureText(figure)));
  const filled = (text: string) => text.replace(/\{(\d)\}/g, (_, place: string) => texts[Number(place)]!);
  return { en: filled(en), ja: filled(ja) };
}
