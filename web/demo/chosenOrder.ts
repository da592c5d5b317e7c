import { useSearchParams } from "wouter";
import { useDemo } from "./useDemo.ts";

/**
 * The hash of the order that a visitor of the demo trades with alone, although the dealer's may be better. Elsewhere a
 * link could lead people to a bad price this way.
 */
export function useChosenOrder(): string | null {
  const [search] = useSearchParams();
  return useDemo() === undefined ? null : search.get("order");
}
