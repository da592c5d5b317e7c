import { useQueryClient } from "@tanstack/react-query";
import { createContext, use, useEffect, useState, type ReactNode } from "react";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import { API_KEY } from "./api.tsx";
import { isApiBehind, watchApiBehind } from "./ownBlock.ts";
import { isIdle, SCENARIO_KEY, visit } from "./pace.ts";
import { refresh } from "./refresh.ts";

// Says whether the figures shown are up to date. The API's stream reports new blocks; while there is no stream, the API
// is polled.

/** `live`: the stream reports new blocks. `polled`: the API answers but does not stream. `lost`: it does not answer. */
export type Contact = "live" | "polled" | "lost";

export interface Freshness {
  contact: Contact;
  /** The newest block that the read model has reported, if any. */
  headBlock: string | undefined;
}

/** The data of the stream's `head` event. */
type Head = Record<"blockNumber" | "blockHash" | "lastEventBlock", string> & { readAgain?: string };

const FreshnessContext = createContext<Freshness>({ contact: "polled", headBlock: undefined });

const STREAM = "/v1/stream";
const ASK_MS = 5000;
/** Answers are requested again at most this often, however fast blocks come. */
const SETTLE_MS = 1500;
const INPUTS = ["pointermove", "pointerdown", "keydown", "wheel"];

/**
 * Follows the API's stream. The answers on the page are requested again after an event of the deployment, when the
 * visitor returns, and after every block while the page is in use.
 */
export function FreshnessProvider({ children }: { children: ReactNode }) {
  const client = useQueryClient();
  const [freshness, setFreshness] = useState<Freshness>({ contact: "polled", headBlock: undefined });

  useEffect(() => {
    let isEnded = false;
    let settling: ReturnType<typeof setTimeout> | undefined;
    let hasNews = false;
    const askAgain = (isNews: boolean) => {
      hasNews ||= isNews;
      // An idle tab's turn does not wait, so that it is answered before the next block.
      const waitMs = isIdle() && !isNews ? 0 : SETTLE_MS;
      settling ??= setTimeout(() => {
        void refresh(client, [API_KEY], hasNews, document.hidden);
        if (isIdle()) void refresh(client, [SCENARIO_KEY], false, document.hidden);
        [settling, hasNews] = [undefined, false];
      }, waitMs);
    };
    const stand = (contact: Contact, headBlock?: string) => {
      visit.hasStream = contact === "live";
      setFreshness((before) => ({ contact, headBlock: headBlock ?? before.headBlock }));
    };

    const onInput = () => {
      const wasIdle = isIdle();
      visit.usedAtMs = Date.now();
      if (wasIdle) void refresh(client, [API_KEY], true, false);
    };
    const listening = new AbortController();
    const { signal } = listening;
    for (const input of INPUTS) addEventListener(input, onInput, { signal, passive: true });
    for (const move of ["pushState", "popstate"])
      addEventListener(move, () => (visit.pageAtMs = Date.now()), { signal });

    // Some queries are not repeated for a new block, and would keep the answers from before the visitor's transaction.
    const unwatch = watchApiBehind(() => {
      if (!isApiBehind()) void client.invalidateQueries({ queryKey: [API_KEY] });
    });

    const stream = new EventSource(STREAM);
    let lastHash: string | undefined;
    stream.addEventListener("head", ({ data }: MessageEvent<string>) => {
      const head = JSON.parse(data) as Head;
      // The stream's first head is no news. It only repeats the answers that came before the last event.
      const isNew = lastHash !== undefined && head.blockHash !== lastHash;
      const eventBlock = Number(head.lastEventBlock);
      askAgain(head.readAgain !== undefined || (isNew && (eventBlock !== visit.eventBlock || !isIdle())));
      lastHash = head.blockHash;
      // After a re-org they can be lower than before.
      Object.assign(visit, { blockNumber: Number(head.blockNumber), eventBlock });
      stand("live", head.blockNumber);
    });
    // An offered order is in no block.
    stream.addEventListener("order", () => askAgain(true));
    stream.addEventListener("open", () => stand("live"));

    let wasLost = false;
    const look = async () => {
      if (stream.readyState === EventSource.OPEN) return;
      const isThere = await timedFetch("/ready").then(
        ({ ok }) => ok,
        () => false,
      );
      if (isEnded || stream.readyState === EventSource.OPEN) return;
      stand(isThere ? "polled" : "lost");
      if (isThere && wasLost) askAgain(true);
      wasLost = !isThere;
    };
    const timer = setInterval(() => void look(), ASK_MS);
    stream.addEventListener("error", () => void look());

    return () => {
      isEnded = true;
      listening.abort();
      stream.close();
      unwatch();
      clearInterval(timer);
      clearTimeout(settling);
    };
  }, [client]);

  return <FreshnessContext value={freshness}>{children}</FreshnessContext>;
}

/** Whether the figures shown are up to date. */
export function useFreshness(): Freshness {
  return use(FreshnessContext);
}
