import { clausesOf } from "../../actions/sponsor/callWords.ts";
import type { Governance, OfficeCall } from "./authority.ts";

/** The sentences of a facility's creation, a model or a curve, by their labels; undefined for other calls. */
export async function inWordsOf(
  governance: Governance,
  call: OfficeCall,
  models?: readonly string[],
): Promise<Record<string, string> | undefined> {
  try {
    const clauses = await clausesOf(governance, call, models);
    return clauses.length === 0 ? undefined : Object.fromEntries(clauses.map(({ label, text }) => [label.en, text.en]));
  } catch {
    // One proposal must not hide the others.
    return { WARNING: "This call cannot be put into words: it is malformed, or the chain did not show what it names." };
  }
}
