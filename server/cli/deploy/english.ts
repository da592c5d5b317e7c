import { Failure } from "../../base/failure.ts";
import { Refusal } from "../../protocol/refusal.ts";

/** Throws an action's refusal in two languages as a command's failure in English, and any other error as it is. */
export function failInEnglish(error: unknown): never {
  throw error instanceof Refusal && "en" in error.facts ? new Failure(error.code, String(error.facts["en"])) : error;
}
