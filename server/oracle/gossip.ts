import type { Peer } from "./peers.ts";
import type { Bundle } from "../protocol/telemetry/ballot.ts";

export interface GossipOptions {
  readonly peers: readonly Peer[];
  readonly everyMs: number;
  /** Extends the time limit of an exchange. */
  readonly extraMs: () => number;
  /** All messages, reports and signatures that a peer may need. */
  readonly bundle: () => Bundle;
  readonly receive: (bundle: Bundle) => Promise<void>;
}

/** Sends new messages at once, and everything again at intervals, so that lost messages still arrive. */
export interface Gossip {
  send(bundle: Bundle): void;
  /** Ends the pause of the peer at this index, because it has shown that it runs. */
  resume(index: number): void;
  stop(): void;
}

/** So many valid reports always fit into one request. */
export const MAX_SENT_REPORTS = 4;
const MAX_PAUSE_MS = 30_000;

export function startGossip({ peers, everyMs, extraMs, bundle, receive }: GossipOptions): Gossip {
  let isStopped = false;
  const lines = peers.map((peer) => ({
    peer,
    isBusy: false,
    failureCount: 0,
    pausedUntilMs: 0,
    waiting: [] as Bundle[],
  }));

  const exchange = async (line: (typeof lines)[number], given: Bundle): Promise<void> => {
    line.isBusy = true;
    try {
      const answer = await line.peer.exchange(given, extraMs());
      line.failureCount = 0;
      if (answer !== undefined && !isStopped) await receive(answer);
    } catch {
      // A peer that does not answer, or answers nonsense, is asked less and less often.
      line.failureCount += 1;
      line.pausedUntilMs = Date.now() + Math.min(everyMs * 2 ** line.failureCount, MAX_PAUSE_MS);
    } finally {
      line.isBusy = false;
    }
    const next = line.waiting.splice(0);
    if (next.length > 0 && !isStopped && Date.now() >= line.pausedUntilMs) await exchange(line, joined(next));
  };

  const timer = setInterval(() => {
    for (const line of lines) {
      if (line.isBusy || Date.now() < line.pausedUntilMs) continue;
      void exchange(line, bundle());
    }
  }, everyMs);

  return {
    send(given) {
      for (const line of lines) {
        if (line.isBusy) line.waiting.push(given);
        else if (Date.now() >= line.pausedUntilMs) void exchange(line, given);
      }
    },
    resume(index) {
      if (index in lines) lines[index]!.pausedUntilMs = 0;
    },
    stop() {
      isStopped = true;
      clearInterval(timer);
    },
  };
}

function joined(bundles: readonly Bundle[]): Bundle {
  const [first] = bundles as [Bundle, ...Bundle[]];
  return {
    ...first,
    messages: bundles.flatMap(({ messages }) => messages),
    reports: bundles.flatMap(({ reports }) => reports).slice(-MAX_SENT_REPORTS),
    signatures: bundles.flatMap(({ signatures }) => signatures),
  };
}
