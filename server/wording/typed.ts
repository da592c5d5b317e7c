import { Refusal } from "../protocol/refusal.ts";

// What the readers of typed values share. Deal files, commands and the portal all use these readers.

/** Why a text cannot be read and what to write instead, in whole sentences. */
export type Fault = Readonly<Record<"en" | "ja", string>>;

/** The value of a typed text, or its fault. An ambiguous text also has its two meanings. */
export type Typed<T> =
  | { readonly value: T; readonly fault?: undefined; readonly meanings?: undefined }
  | { readonly value?: undefined; readonly fault: Fault; readonly meanings?: readonly [string, string] };

/** The refusal of a typed text. */
export function badValue(text: string, en: string, ja: string, code = "Config_BadValue"): Refusal {
  const shown = text.slice(0, 60);
  return new Refusal(code, { en: `"${shown}": ${en}`, ja: `「${shown}」：${ja}` });
}

/** The value that `read` finds in a text. Refuses a text with a fault. */
export function demandTyped<T>(read: (text: string) => Typed<T>, text: string, code?: string): T {
  const typed = read(text);
  if (typed.fault !== undefined) throw badValue(text, typed.fault.en, typed.fault.ja, code);
  return typed.value;
}
