import { useQueryClient } from "@tanstack/react-query";
import { createContext, use, useEffect, useState, type ReactNode } from "react";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import { API_KEY } from "./api.tsx";
import { isApiBehind, watchApiBehind } from "./ownBlock.ts";
import { visit } from "./pace.ts";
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

const FreshnessContext = createContext<Freshness>({ contact: "polled", headBlock: undefined });

const STREAM = "/v1/stream";
const ASK_MS = 5000;
/** Answers are requested again at most this often, however fast blocks come. */
const SETTLE_MS = 1500;
const KINDS = ["head", "epoch", "payment", "facility", "lease", "dispute", "order"];
const INPUTS = ["pointermove", "pointerdown", "keydown"];

/** Follows the API's stream, and requests the answers on the page again when a block arrives. */
export function FreshnessProvider({ children }: { children: ReactNode }) {
  const client = useQueryClient();
  const [freshness, setFreshness] = useState<Freshness>({ contact: "polled", headBlock: undefined });

  useEffect(() => {
    let isEnded = false;
    let settling: ReturnType<typeof setTimeout> | undefined;
    const askAgain = () => {
      settling ??= setTimeout(() => {
        settling = undefined;
        void refresh(client, [API_KEY], document.hidden);
      }, SETTLE_MS);
    };
    const stand = (contact: Contact, headBlock?: string) =>
      setFreshness((before) => ({ contact, headBlock: headBlock ?? before.headBlock }));

    const onInput = () => void (visit.usedAtMs = Date.now());
    for (const input of INPUTS) addEventListener(input, onInput);

    // Some queries are not repeated for a new block, and would keep the answers from before the visitor's transaction.
    const unwatch = watchApiBehind(() => {
      if (!isApiBehind()) void client.invalidateQueries({ queryKey: [API_KEY] });
    });

    const stream = new EventSource(STREAM);
    const onEvent = (event: MessageEvent<string>) => {
      const headBlock = event.type === "head" ? blockOf(event.data) : undefined;
      // After a re-org it can be lower than before.
      if (headBlock !== undefined) visit.blockNumber = Number(headBlock);
      stand("live", headBlock);
      askAgain();
    };
    for (const kind of KINDS) stream.addEventListener(kind, onEvent);
    stream.addEventListener("open", () => stand("live"));

    let wasLost = false;
    const look = async () => {
      if (stream.readyState === EventSource.OPEN) return;
      const isThere = await timedFetch("/ready").then(
        ({ ok }) => ok,
        () => false,
      );
      if (isEnded) return;
      stand(isThere ? "polled" : "lost");
      if (isThere && wasLost) askAgain();
      wasLost = !isThere;
    };
    const timer = setInterval(() => void look(), ASK_MS);
    stream.addEventListener("error", () => void look());

    return () => {
      isEnded = true;
      for (const input of INPUTS) removeEventListener(input, onInput);
      stream.close();
      unwatch();
      clearInterval(timer);
      clearTimeout(settling);
    };
  }, [client]);

  return <FreshnessContext value={freshness}>{children}</FreshnessContext>;
}

/** The block number in a `head` event. */
function blockOf(data: string): string | undefined {
  try {
    const said = JSON.parse(data) as { blockNumber?: unknown };
    return typeof said.blockNumber === "string" ? said.blockNumber : undefined;
  } catch {
    return undefined;
  }
}

/** Whether the figures shown are up to date. */
export function useFreshness(): Freshness {
  return use(FreshnessContext);
}
