import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import { text } from "node:stream/consumers";

import { serve } from "../agent/places.ts";

// Stands between a command and a true server. It records one run's answers, and gives them again to later runs, so that
// these neither wait for the server nor change what it keeps. This file has no test.

export interface Request {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly payload: string;
}

export interface Answer {
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
  readonly body: string;
}

export type Upstream = (request: Request) => Promise<Answer>;

/** What the relay does during one run. */
export interface Tape {
  /** By the method and the address of a request. A request that is repeated has its count at the end. */
  readonly answers: Map<string, Answer>;
  readonly isRecording: boolean;
  readonly upstream: Upstream;
  readonly onRequest?: (request: Request) => void;
}

export type Relay = Awaited<ReturnType<typeof startRelay>>;

export async function startRelay() {
  let tape: Tape;
  let counts: Map<string, number>;
  const answerTo = async (request: Request): Promise<Answer> => {
    const asked = `${request.method} ${request.url}`;
    const count = (counts.get(asked) ?? 0) + 1;
    counts.set(asked, count);
    const key = count === 1 ? asked : `${asked} #${count}`;
    const { answers, isRecording, upstream, onRequest } = tape;
    onRequest?.(request);
    if (isRecording) answers.set(key, await upstream(request));
    const known = answers.get(key) ?? answers.get(asked);
    if (known !== undefined) return known;
    return request.method === "GET" ? await upstream(request) : { status: 404, headers: {}, body: "{}" };
  };
  const server = await serve((request, response) => {
    const { method = "", url = "", headers } = request;
    void text(request).then(async (payload) => {
      const answer = await answerTo({ method, url, headers, payload });
      const { "content-length": _, ...kept } = answer.headers;
      response.writeHead(answer.status, kept).end(answer.body);
    });
  });
  return {
    ...server,
    load(next: Tape) {
      [tape, counts] = [next, new Map<string, number>()];
    },
  };
}
