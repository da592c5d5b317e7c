import type { RefusalFacts } from "../../protocol/refusal.ts";
import { formatAssets } from "../../protocol/units.ts";

// Turns the facts of a refusal into parts of a sentence: amounts in whole tokens with their symbol, and times in UTC.

/** A token as people know it. */
export interface Unit {
  readonly symbol: string;
  readonly decimalCount: number;
}

/** The tokens that a refusal can be about. */
export interface Units {
  /** The settlement token. The shares of a class have its decimals. */
  readonly asset: Unit;
  /** The token of the refusal's own amounts, if it is another one. */
  readonly token?: Unit | undefined;
}

/** What is needed is rounded up and what is there is rounded down, so the two never look the same. */
type Rounding = "up" | "down";

/** The facts of one refusal as texts, by their names. */
export interface FactFormatter {
  has(name: string): boolean;
  text(name: string): string;
  /** An amount with the symbol of its token. By default this is the refusal's own token, or the settlement token. */
  amount(name: string, rounding: Rounding, of?: keyof Units): string;
  /** Like `amount`, without the symbol. */
  number(name: string, rounding: Rounding, of?: keyof Units): string;
  time(name: string): string;
}

/** A sentence for each code: the cause, and the remedy if there is one. */
export type Sentences<Code extends string = string> = Readonly<Record<Code, (facts: FactFormatter) => string>>;

const SHOWN_DECIMALS = 2;

/** The facts by which a refusal names the token that takes the settlement token's place in it. */
export function assetFacts({ symbol, decimalCount }: Unit): { assetSymbol: string; assetDecimalCount: number } {
  return { assetSymbol: symbol, assetDecimalCount: decimalCount };
}

/** The sentence for a refusal; undefined if there is none for its code, or if it lacks a fact that the sentence has. */
export function sentenceOf(
  sentences: Sentences,
  { code, facts }: { readonly code: string; readonly facts: RefusalFacts },
  units: Units,
): string | undefined {
  if (!Object.hasOwn(sentences, code)) return undefined;
  const missing: string[] = [];
  const text = (name: string) => {
    if (facts[name] === undefined) missing.push(name);
    return String(facts[name] ?? "");
  };
  const whole = (name: string) => {
    if (/^\d+$/.test(text(name))) return BigInt(text(name));
    missing.push(name);
    return 0n;
  };
  const { assetSymbol = units.asset.symbol, assetDecimalCount = units.asset.decimalCount } = facts;
  const asset = { symbol: String(assetSymbol), decimalCount: Number(assetDecimalCount) };
  const unitOf = (of: keyof Units = "token") => (of === "token" ? (units.token ?? asset) : asset);
  const number: FactFormatter["number"] = (name, rounding, of) =>
    numberText(whole(name), unitOf(of).decimalCount, rounding);
  const sentence = sentences[code]!({
    has: (name) => facts[name] !== undefined,
    text,
    number,
    amount: (name, rounding, of) => `${number(name, rounding, of)} ${unitOf(of).symbol}`.trim(),
    time: (name) => timeText(whole(name)),
  });
  return missing.length === 0 ? sentence : undefined;
}

/** At most two decimals, but all of them for an amount that would look like nothing. */
function numberText(units: bigint, decimalCount: number, rounding: Rounding): string {
  const step = 10n ** BigInt(Math.max(0, decimalCount - SHOWN_DECIMALS));
  const rounded = units < step ? units : ((units + (rounding === "up" ? step - 1n : 0n)) / step) * step;
  const [whole = "0", fraction] = formatAssets(rounded, decimalCount).split(".");
  const grouped = BigInt(whole).toLocaleString("en-US");
  return fraction === undefined
    ? grouped
    : `${grouped}.${fraction.padEnd(Math.min(decimalCount, SHOWN_DECIMALS), "0")}`;
}

function timeText(at: bigint): string {
  const date = new Date(Number(at) * 1000);
  return Number.isNaN(date.getTime()) ? String(at) : `${date.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
