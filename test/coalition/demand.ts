import { reasonOf } from "./refusal.ts";
import { Violation } from "./violation.ts";

/** Runs an action that must be possible. Throws a `Violation` if it is refused for a reason that is not `allowed`. */
export async function demand(
  what: string,
  act: () => Promise<unknown>,
  allowed: readonly string[] = [],
): Promise<void> {
  try {
    await act();
  } catch (error) {
    const reason = reasonOf(error);
    if (reason === undefined) throw error;
    if (!allowed.includes(reason)) throw new Violation(`nobody can ${what}: ${reason}`);
  }
}
