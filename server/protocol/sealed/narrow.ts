import { demand } from "../refusal.ts";
import { keyOf, scopeText, type Scope, type ViewingKeys } from "./keys.ts";

/** What somebody may see of a lot. */
export interface Grant {
  readonly lotId: bigint;
  readonly nodeIds: readonly bigint[];
  /** Months in UTC, like 2026-12. Without them, the keys open every month, future ones too. */
  readonly months?: readonly string[] | undefined;
}

/** The keys that open a grant and nothing else. Refuses a grant that the given keys do not cover. */
export function narrowKeys(keys: ViewingKeys, { lotId, nodeIds, months }: Grant): ViewingKeys {
  return keysFor(
    keys,
    nodeIds.flatMap((nodeId): Scope[] => months?.map((month) => ({ lotId, nodeId, month })) ?? [{ lotId, nodeId }]),
  );
}

/** The key of each scope. Refuses a scope that the given keys do not cover. */
export function keysFor(keys: ViewingKeys, scopes: readonly Scope[]): ViewingKeys {
  return new Map(
    scopes.map((scope) => {
      const key = keyOf(keys, scope);
      demand(key !== undefined, "Seal_NoSecret", { scope: scopeText(scope) });
      return [scopeText(scope), key];
    }),
  );
}

/** The lots of which the keys open anything. */
export function lotIdsOf(keys: ViewingKeys): bigint[] {
  return [...new Set([...keys.keys()].map((scope) => BigInt(scope.split(" ")[1]!)))];
}
