import { reasonOf } from "./refusal.ts";
import { Violation } from "./violation.ts";

/** What somebody must be able to do. */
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
