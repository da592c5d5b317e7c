import type { Refusal } from "../../protocol/refusal.ts";
import { COMPUTE_REFUSALS } from "./compute.ts";
import { ACCESS } from "./explanations/access.ts";
import { AUDITS } from "./explanations/audits.ts";
import { CAPITAL } from "./explanations/capital.ts";
import { FACILITIES } from "./explanations/facilities.ts";
import { HARDWARE } from "./explanations/hardware.ts";
import { LEASES } from "./explanations/leases.ts";
import { OLDER_VAULT } from "./explanations/olderVault.ts";
import { READINGS } from "./explanations/readings.ts";
import { REPORTS } from "./explanations/reports.ts";
import { REQUESTS } from "./explanations/requests.ts";
import { OPERATOR_REFUSALS } from "./operator.ts";
import { POWER_REFUSALS } from "./power.ts";
import { ENGLISH_REFUSALS } from "./sentences.ts";
import { sentenceOf, type Sentences } from "./telling.ts";

// The cause and remedy of every refusal that carries only a code and facts. The common ones have sentences with
// amounts, which the portal translates. The others have English texts in ./explanations: a key there is one or more
// codes, and `{name}` stands for a fact. Such a text leaves the remedy out if the refusal has the fact `remedy`.

const TABLES = [ACCESS, AUDITS, CAPITAL, FACILITIES, HARDWARE, LEASES, OLDER_VAULT, READINGS, REPORTS, REQUESTS];

function sentenceFrom(text: string): Sentences[string] {
  return (f) => text.replace(/\{(\w+)\}/g, (_, name: string) => (name.endsWith("At") ? f.time(name) : f.text(name)));
}

/** The refusals that are explained only in English. */
export const EXPLANATIONS: Sentences = Object.fromEntries(
  TABLES.flatMap((table) => Object.entries<string>(table)).flatMap(([codes, text]) =>
    codes.split(" ").map((code) => [code, sentenceFrom(text)] as const),
  ),
);

/** The English sentences of all refusals. */
export const ALL_REFUSALS: Sentences = {
  ...EXPLANATIONS,
  ...OPERATOR_REFUSALS,
  ...COMPUTE_REFUSALS,
  ...POWER_REFUSALS,
  ...ENGLISH_REFUSALS,
};

const BASE_UNITS = { asset: { symbol: "base units", decimalCount: 0 } };

/** A refusal's cause and remedy, for a caller that does not know the token. Undefined if it has its own text, or none. */
export function explanationOf(refusal: Pick<Refusal, "code" | "facts">): string | undefined {
  return "en" in refusal.facts ? undefined : sentenceOf(ALL_REFUSALS, refusal, BASE_UNITS);
}

/** A refusal's code and facts, followed by its cause and remedy. */
export function explained(refusal: Refusal): string {
  const explanation = explanationOf(refusal);
  return explanation === undefined ? refusal.message : `${refusal.message.replace(/: $/, "")}. ${explanation}`;
}

/** The API's message for something that it does not have. */
export function unknownText(subject: string, id: string): string {
  return `there is no ${subject.toLowerCase()} with ${id}; check the request, or try again later if it is new`;
}
