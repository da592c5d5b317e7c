import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ErrorFragment } from "ethers";

import { listErrors } from "../../server/protocol/contracts.ts";
import { ALL_REFUSALS } from "../../server/wording/refusals/explain.ts";
import { INTERNAL } from "../../server/wording/refusals/explanations/internal.ts";
import { thrownIn, type Thrown } from "./thrownErrors.ts";

// Joins every error of the contracts and programs with the messages that users see for it.

const ROOT = join(import.meta.dirname, "../..");

export interface KnownError {
  readonly code: string;
  /** Its declarations in the contracts; none for a code of the programs. */
  readonly fragments: readonly ErrorFragment[];
  readonly places: readonly string[];
  readonly messages: readonly string[];
  /** The names of its facts, for each declaration and each place that writes them out. */
  readonly factLists: readonly (readonly string[])[];
}

/** The codes that no user's input causes, with the reason. */
export const INTERNAL_CODES = new Map(
  Object.entries(INTERNAL).flatMap(([reason, codes]) => codes.match(/\w+/g)!.map((code) => [code, reason] as const)),
);

let known: KnownError[] | undefined;

/** The errors of this project, also those of an older deployment's contracts, sorted by code. */
export function knownErrors(): KnownError[] {
  if (known !== undefined) return known;
  const fragments = new Map<string, ErrorFragment>();
  for (const error of listErrors()) if (!fragments.has(error.format())) fragments.set(error.format(), error);
  const thrown = globSync("{server,web,world}/**/*.{ts,tsx}", { cwd: ROOT })
    .filter((path) => !path.startsWith("server/wording/refusals/"))
    .sort()
    .flatMap((path) => thrownIn(path, readFileSync(join(ROOT, path), "utf8")));
  known = errorsOf([...fragments.values()], thrown);
  return known;
}

/** Groups declarations and places by code. */
export function errorsOf(fragments: readonly ErrorFragment[], thrown: readonly Thrown[]): KnownError[] {
  const declared = Map.groupBy(fragments, ({ name }) => name);
  const raised = Map.groupBy(thrown, ({ code }) => code);
  return [...new Set([...declared.keys(), ...raised.keys()])].sort().map((code) => {
    const places = raised.get(code) ?? [];
    const textsOf = (kind: Thrown["kind"]) => places.flatMap((one) => (one.kind === kind ? (one.text ?? []) : []));
    const messages = [...sharedMessage(code, textsOf("facts")[0]), ...textsOf("message").filter(saysSomething)];
    return {
      code,
      fragments: declared.get(code) ?? [],
      factLists: [
        ...(declared.get(code) ?? []).map(({ inputs }) => inputs.map(({ name }) => name)),
        ...places.map(({ facts }) => facts).filter((facts) => facts !== undefined),
      ],
      places: places.map(({ place }) => place),
      messages: [...new Set(messages.length > 0 ? messages : textsOf("portal"))],
    };
  });
}

/** A code's sentence in server/wording/refusals, followed by the refusal's own remedy if the sentence has none. */
function sharedMessage(code: string, remedy: string | undefined): string[] {
  const named = (name: string) => `{${name}}`;
  const sentence = ALL_REFUSALS[code]?.({ has: () => false, text: named, amount: named, number: named, time: named });
  if (sentence === undefined) return [];
  return [remedy === undefined || namesRemedy(sentence) ? sentence : `${sentence} Remedy: ${remedy}.`];
}

/** False for a message such as `{file}: {error}`, which only passes another one on. */
function saysSomething(message: string): boolean {
  return /[a-z] +[a-z]/i.test(message.replace(/\{\w+\}/g, " "));
}

const IMPERATIVES = `add agree allow approve ask attest begin bid borrow build buy call cancel change check choose claim
  close collect compare confirm connect convert copy correct count create declare delete deliver deploy deposit download
  draft draw end enrol enter execute export extend fetch fill finish fix free get give grant hand have install insure issue
  keep lease leave lend let list look loosen lower make mend move name narrow note offer open pass pay pledge point post
  present preview price propose publish put raise read record refinance register release reload remove rename renew rent
  repair repay repeat replace report request resolve restart restore retire run save say see select sell send set settle shorten sign
  sort split start stop store submit subscribe switch synchronise take tell trade transfer try unlock unpack unset
  update upgrade use verify wait withdraw write`;
const CLAUSE_START = String.raw`(?:^|[.;:?,/]\]? |\[|\b(?:so|or|then) )`;
/** What follows a word such as "lease" or "list" when it is the subject and not a verb. */
const AS_NOUN = String.raw`(?:\{\w+\} )?(?:is|has|was|does|of|\w+s the)\b`;
const REMEDIES = [
  new RegExp(`${CLAUSE_START}(?:${IMPERATIVES.replace(/\s+/g, "|")}|do not)(?: (?!${AS_NOUN})|[.:,]|$)`, "i"),
  /\b(must|has to|have to|you can|no action is needed)\b/i,
  /\bneeds (both |the column|exactly|one |an? "|--|\[|\w+=)/,
  /\{remedy\}/,
  /\brackbond[ -][a-z]/,
];

/**
 * Whether a message gives an instruction, states a requirement or names a command. This judges only the form; whether
 * the advice is right is for a reviewer.
 */
export function namesRemedy(message: string): boolean {
  return REMEDIES.some((pattern) => pattern.test(message));
}

/** A line for each error that users can meet and that lacks a meaning or a remedy. */
export function gapsIn(errors: readonly KnownError[]): string[] {
  return errors
    .filter(({ code }) => !INTERNAL_CODES.has(code))
    .flatMap(({ code, messages, places }) =>
      messages.length === 0
        ? [`${code} (${places[0] ?? "contracts"}) has no message`]
        : messages.filter((message) => !namesRemedy(message)).map((message) => `${code} names no remedy: ${message}`),
    );
}
