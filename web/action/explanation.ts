import { useEffect, useState } from "react";
import type { Refusal } from "../../server/protocol/refusal.ts";
import type { explanationOf } from "../../server/wording/refusals/explain.ts";

/** The English cause and remedy of a rare refusal. There are many such texts, so they load only when one is needed. */
export function useExplanation(refusal: Pick<Refusal, "code" | "facts"> | undefined): string | undefined {
  const [texts, setTexts] = useState<{ explanationOf: typeof explanationOf }>();
  const isNeeded = refusal !== undefined;
  useEffect(() => {
    // If they cannot be loaded, the code and its facts are still shown.
    if (isNeeded) import("../../server/wording/refusals/explain.ts").then(setTexts, () => undefined);
  }, [isNeeded]);
  return refusal && texts?.explanationOf(refusal);
}
