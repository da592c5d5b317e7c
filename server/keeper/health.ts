import type { KeeperObstacle } from "../schemas/status.ts";

// Whether a running keeper can do its work. A call that fails for one lease or facility is no obstacle, because a
// stranger can cause that, and the keeper still serves the others.

/** The longest time in which neither a turn ends nor a transaction is mined. */
const LONGEST_MS = 1_800_000;

export interface TurnResult {
  /** The time of the block at which the turn began, in Unix seconds. */
  readonly blockAt: bigint;
  readonly actionCount: number;
  readonly alertCount: number;
  /** Whether it left duties out, because the chain's events are still searched. */
  readonly isSearching?: boolean;
}

export interface HealthOptions {
  /** The pause between two turns. */
  readonly everyMs: number;
  /** A local chain's time is not the clock's. */
  readonly isLocal: boolean;
  /** Undefined while the balance is not known. */
  readonly gasHourCount: () => number | undefined;
  /** A clock that is never set, for durations. */
  readonly elapsedMs?: () => number;
}

export function keeperHealth({ everyMs, isLocal, gasHourCount, elapsedMs = () => performance.now() }: HealthOptions) {
  const figures = { turnAt: 0, actionCount: 0, failureCount: 0, alertCount: 0, searchCount: 0 };
  let ofTurn: KeeperObstacle | null = "starting";
  let progressMs = elapsedMs();
  let isSearchFailing = false;

  return {
    /** Runs a turn, and notes how it ended. */
    async during(turn: () => Promise<TurnResult>): Promise<void> {
      const beganMs = Date.now();
      try {
        const { blockAt, actionCount, alertCount, isSearching = false } = await turn();
        ofTurn = !isLocal && beganMs - Number(blockAt) * 1000 > LONGEST_MS ? "nodeBehind" : null;
        figures.turnAt = Math.floor(Date.now() / 1000);
        figures.actionCount += actionCount;
        figures.alertCount = alertCount;
        figures.searchCount = Number(isSearching);
      } catch (error) {
        ofTurn = "failing";
        figures.failureCount += 1;
        throw error;
      } finally {
        progressMs = elapsedMs();
      }
    },
    /** Notes a mined transaction. A turn that sends hundreds takes hours. */
    noteProgress: (): void => void (progressMs = elapsedMs()),
    /** Notes how the last search of the events ended. */
    noteSearch: (hasFailed: boolean): void => void (isSearchFailing = hasFailed),
    /** Counts a call that failed without ending its turn. */
    countFailure: (): void => void (figures.failureCount += 1),
    obstacle(): KeeperObstacle | null {
      if (elapsedMs() - progressMs > everyMs + LONGEST_MS) return "stuck";
      const ofSearch = figures.searchCount === 0 ? null : isSearchFailing ? "failing" : "starting";
      return ofTurn ?? (gasHourCount() === 0 ? "gas" : ofSearch);
    },
    figures: (): Readonly<typeof figures> => figures,
  };
}

export type KeeperHealth = ReturnType<typeof keeperHealth>;
