import { openProviderChecks } from "../../base/providerChecks.ts";
import type { Series } from "../../protocol/compute/book.ts";
import type { Cause } from "../../protocol/waits.ts";

// The buyer of a standing order may be away, so the keeper fills none whose host would not open.

export interface TurnProviders {
  /** Whether this turn still has time for the series. A seller can make each question slow. */
  hasTimeFor(series: Series): boolean;
  obstacleOf(series: Series): Promise<Cause | undefined>;
}

const TURN_MS = 20_000;

/** The questions to sellers' bastions in one turn. */
export function turnProviders(chainId: number | undefined): TurnProviders {
  const check = openProviderChecks(chainId);
  let spentMs = 0;
  return {
    hasTimeFor: ({ hosting }) => hosting === undefined || spentMs < TURN_MS,
    async obstacleOf({ seriesId, hosting }) {
      if (hosting === undefined) return undefined;
      const beganMs = performance.now();
      const state = await check(seriesId, hosting.bastion);
      spentMs += performance.now() - beganMs;
      if (state === "Ready" || state === "NoSignals") return undefined;
      return { kind: state === "Unchecked" || state === "Busy" ? "ProviderUnchecked" : "ProviderDown" };
    },
  };
}
