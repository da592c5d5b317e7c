import { centOf, shownDigitCount } from "../../wording/shownAmounts.ts";
import { exactSpan } from "../../wording/termLines.ts";
import { listingOf } from "../../protocol/currencies.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { formatAssets } from "../../protocol/units.ts";
import { amountWords } from "../../wording/amountWords.ts";
import { countryName } from "../../wording/countries.ts";
import type { ActionContext, Effect, Field } from "../action.ts";
import { amountOf } from "../fields.ts";
import { amount, figureText, time, type Figure, type Language, type Text } from "../figures.ts";
import { demandHeld, holdingOf, unitOf, type Holding } from "../stablecoin/wallet.ts";

// An operator's amounts are large and often final. They are read without guessing.

/** A text that is made in the same way for both languages. */
export function bothLanguages(make: (language: Language) => string): Text {
  return { en: make("en"), ja: make("ja") };
}

/** An amount with all its decimals, for terms that are signed and sums that an auditor compares. */
export function exact(assets: bigint, unit: Unit): Figure {
  const [, fraction = ""] = formatAssets(assets, unit.decimalCount).split(".");
  return amount(assets, unit, Math.max(2, fraction.length));
}

/** An amount in cents, which the portal too shows in full if it is a rate or less than a cent. */
export function inCents(assets: bigint, unit: Unit): Figure {
  return amount(assets, unit, shownDigitCount(assets, unit.decimalCount));
}

/** An amount that is final once it is sent. The command line also writes it in words. */
export function finalEffect(
  label: Text,
  assets: bigint,
  unit: Unit,
  digitCount = shownDigitCount(assets, unit.decimalCount),
): Effect {
  const shown = assets - (assets % centOf(unit.decimalCount, digitCount));
  return {
    label,
    spelled: `${amountWords(shown, unit.decimalCount)} ${unit.symbol}`,
    after: amount(assets, unit, digitCount),
    rank: "leading",
  };
}

/** Writes the figures within a sentence. */
export function formatterOf(unit: Unit, language: Language = "en", figureOf = inCents) {
  return {
    amount: (assets: bigint | string) => figureText(figureOf(BigInt(assets), unit)),
    time: (at: bigint | string) => figureText(time(BigInt(at))),
    span: (sec: number) => exactSpan(sec, language),
    country: (code: string) => countryName(code, language),
  };
}

/** An amount as people type it. Refuses a text that can mean two amounts, such as 240.000. */
export function typedAssets(text: string, { symbol, decimalCount }: Unit): bigint {
  return amountOf(text, decimalCount, symbol);
}

/** An amount of the settlement token. */
export function assetsField(label: Text, about: string): Field<bigint> {
  return { kind: "amount", label, about, read: (text, { asset }) => typedAssets(text, asset) };
}

/** A token's unit. Anyone can repeat a symbol, so a token that is not listed is named with its address. */
export async function namedUnitOf(context: Omit<ActionContext, "account">, token: string): Promise<Unit> {
  if (token.toLowerCase() === context.deployment.addresses.asset.toLowerCase()) return context.asset;
  const { symbol, decimalCount } = await unitOf(context, token);
  const isListed = (await listingOf(context.contracts, context.deployment, token)) !== undefined;
  return { symbol: isListed ? symbol : `${symbol} (${token})`, decimalCount };
}

/** The account's balance of a token. Refuses one that is less than it is about to pay. */
export async function coveringHolding(context: ActionContext, token: string, askedUnits: bigint): Promise<Holding> {
  const held = { ...(await holdingOf(context, token)), ...(await namedUnitOf(context, token)) };
  demandHeld(held, askedUnits, "Operator_LacksAssets");
  return held;
}
