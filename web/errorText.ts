import { utcText } from "../server/protocol/calendar.ts";
import { HOUR_SEC } from "../server/protocol/seconds.ts";
import type { Problem } from "../server/schemas/api.ts";
import { ERROR_TEXTS, INVALID_VALUES } from "./words/errors.ts";

// Errors as sentences. What the API, libraries and browsers say to a programmer does not reach a page.

export type ErrorText = Readonly<Record<"en" | "ja", string>>;

const TIME_NAME = /At$|^(?:at|deadline|expiry|timepoint)$/;
const HOUR_NAME = /^epoch$|Epoch$/;
/** Longer hexadecimal than a hash, JSON, a validator's rule, or the list that ethers adds to a message. */
const RAW = /[0-9a-f]{65}|\{\s*\\?"|must match pattern|\bcode=[A-Z_]+/i;
const BAD_VALUE_CODES = ["INVALID_ARGUMENT", "MISSING_ARGUMENT", "NUMERIC_FAULT"];

const untranslated = (text: string): ErrorText => ({ en: text, ja: text });

/** A fact of a refusal or an outcome in words: `readyAt` with Unix seconds becomes "ready at: 2027-01-05 19:39 UTC". */
export function describeFact(name: string, value: string): string {
  const words = name.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  const unitSec = TIME_NAME.test(name) ? 1 : HOUR_NAME.test(name) ? HOUR_SEC : undefined;
  if (unitSec !== undefined && /^\d+$/.test(value))
    return `${words.replace(/epoch$/, "hour")}: ${value === "0" ? "—" : utcText(BigInt(value) * BigInt(unitSec))}`;
  const shown = value.replace(/(0x[0-9a-f]{8})[0-9a-f]{57,}/gi, "$1…");
  return `${words.replace(/(?:assets|shares)$/, "$& in the smallest unit")}: ${shown}`;
}

/** A message of a wallet or a node, if a person can read it. */
export function keepReadable(message: string | undefined): string | undefined {
  return message === undefined || message.length > 300 || RAW.test(message) ? undefined : message;
}

/** What the API's problem says to a person. Its `detail` is for programs, and can begin with its code and facts. */
export function describeProblem({ code, detail = "", facts = {}, faults }: Partial<Problem>): ErrorText {
  if (facts["en"] !== undefined) return { en: facts["en"], ja: facts["ja"] ?? facts["en"] };
  if (faults !== undefined) {
    const field = faults[0]?.at.split("/").at(-1) ?? "";
    return INVALID_VALUES.find(([names]) => names.test(field))?.[1] ?? ERROR_TEXTS.badValue;
  }
  const listed = Object.entries(facts);
  const head = `${code}: ${listed.map((fact) => fact.join(" ")).join(", ")}`.replace(/: $/, "");
  if (!detail.startsWith(head)) return detail === "" ? ERROR_TEXTS.serverFailed : untranslated(detail);
  const explanation = detail.slice(head.length).replace(/^[.:] ?/, "");
  const told = listed.filter(([name]) => explanation === "" || name === "remedy");
  return untranslated([explanation, told.map((fact) => describeFact(...fact)).join("; ")].join(" ").trim() || head);
}

/** What any thrown value says to a person. */
export function describeError(error: unknown): ErrorText {
  const { name, code, message, facts } = Object(error) as Partial<Error & Pick<Problem, "code" | "facts">>;
  if (error instanceof Error && "text" in error) return error.text as ErrorText;
  if (name === "NotReadableError" || name === "NotFoundError") return ERROR_TEXTS.fileChanged;
  if (error instanceof Error && "shortMessage" in error)
    return BAD_VALUE_CODES.includes(code ?? "") ? ERROR_TEXTS.badValue : ERROR_TEXTS.nodeFailed;
  if (name === "Refusal") {
    const texts = Object.entries<unknown>(facts ?? {}).map(([key, value]): [string, string] => [key, String(value)]);
    return describeProblem({ code: code!, detail: message!, facts: Object.fromEntries(texts) });
  }
  const text = message ?? String(error);
  const isOfEngine = /^(?:Type|Syntax|Reference)Error$/.test(name ?? "") || /^Invalid time|BigInt/.test(text);
  return isOfEngine || RAW.test(text) ? ERROR_TEXTS.unexpected : untranslated(text);
}
