import { demand } from "../protocol/refusal.ts";
import { demandNewBusiness } from "../protocol/released.ts";
import { badValue, demandTyped } from "../wording/typed.ts";
import { typedAddress } from "../wording/typedAddress.ts";
import { amountFault, amountIn, wholeIn } from "../wording/typedAmount.ts";
import type { Action, ActionContext, Field, Fields, Input, Plan } from "./action.ts";
import type { Text } from "./figures.ts";
import { isAlwaysNew } from "./newBusiness.ts";

// The kinds of fields that many actions have, and how the texts of a command or a form become an action's input.

type Texts = Readonly<Record<string, string | undefined>>;

/** Reads the texts of these fields, in their order. A switch that is on has any text. */
export async function readFields<Of extends Fields>(
  fields: Of,
  context: ActionContext,
  texts: Texts,
): Promise<Input<Of>> {
  const input: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(fields)) {
    const text = texts[name] ?? field.byDefault;
    if (text === undefined) demand(field.isOptional === true, "Config_NoValue", { name });
    else input[name] = await field.read(text, context, input as never);
  }
  return input as Input<Of>;
}

export async function planFromTexts(action: Action, context: ActionContext, texts: Texts): Promise<Plan> {
  // Nobody should have to correct the input of an action that is refused anyway.
  if (isAlwaysNew(action)) demandNewBusiness(context.deployment);
  return await action.plan(context, await readFields(action.fields, context, texts));
}

/** The text with which a page starts for a field. No page has a default of its own. */
export function firstText({ suggested, byDefault }: Pick<Field, "suggested" | "byDefault">): string {
  return suggested ?? byDefault ?? "";
}

export function optional<Value>(field: Field<Value>): Field<Value> & { readonly isOptional: true } {
  return { ...field, isOptional: true };
}

export function textField(label: Text, about: string, kind = "text"): Field<string> {
  return { kind, label, about, read: (text) => text };
}

/** A flag without a value, or a checkbox. */
export function switchField(label: Text, about: string) {
  return optional({ kind: "switch", label, about, read: () => true });
}

export function choiceField<Choice extends string>(
  label: Text,
  about: string,
  choices: readonly Choice[],
): Field<Choice> {
  const read = (text: string) => {
    const found = choices.find((choice) => choice === text);
    demand(found !== undefined, "Config_NoChoice", { text: text.slice(0, 60), choices: choices.join(", ") });
    return found;
  };
  return { kind: "choice", label, about, choices, read };
}

/** A whole number, such as an id or a count. */
export function wholeField(label: Text, about: string, kind = "number"): Field<bigint> {
  const read = (text: string) => {
    const whole = wholeIn(text);
    demand(whole !== undefined, "Config_NoNumber", { text: text.slice(0, 60) });
    return whole;
  };
  return { kind, label, about, read };
}

export function addressField(label: Text, about: string): Field<string> {
  return { kind: "address", label, about, read: addressIn };
}

export function addressIn(text: string): string {
  return demandTyped(typedAddress, text, "Config_NoAddress");
}

/** An amount in base units of the settlement token, or of the token that `tokenOf` finds among the earlier values. */
export function amountField(
  label: Text,
  about: string,
  tokenOf?: (earlier: never, context: ActionContext) => string | Promise<string>,
): Field<bigint> {
  return {
    kind: "amount",
    label,
    about,
    async read(text, context, earlier) {
      if (tokenOf === undefined) return amountOf(text, context.asset.decimalCount, context.asset.symbol);
      const token = context.contracts.classToken(await tokenOf(earlier, context));
      // ERC-20 requires no symbol. Without one, only a text that names a currency is refused.
      const [decimals, symbol] = await Promise.all([token.decimals(), token.symbol().catch(() => "")]);
      return amountOf(text, Number(decimals), symbol.slice(0, 40));
    },
  };
}

/** An amount, or the word "all". */
export function orAll(field: Field<bigint>): Field<bigint | "all"> {
  return { ...field, read: (text, context, earlier) => (text === "all" ? text : field.read(text, context, earlier)) };
}

/** An amount as people type it, in base units of its token. Refuses a text that can mean two, such as 240.000. */
export function amountOf(text: string, decimalCount: number, symbol = "", code = "Amount_Malformed"): bigint {
  const typed = amountIn(text, decimalCount, undefined, symbol);
  if (typed.kind === "amount") return typed.units;
  const { en, ja } = amountFault(typed, decimalCount, symbol);
  throw badValue(text, en, ja, code);
}
