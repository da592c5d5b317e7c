import { once } from "node:events";
import type { IncomingMessage } from "node:http";

import { WebSocket, WebSocketServer } from "ws";

import { messageOf } from "../base/failure.ts";
import { openQueue } from "../base/queue.ts";
import type { KeptChain } from "./kept.ts";
import { callsIn, errorText, type Answer, type Call } from "./rpc.ts";

// JSON-RPC over WebSocket. Each client gets its own connection to the engine, so its subscriptions end when it leaves.

/** A client that leaves this much unread is dropped, so that it cannot fill the program's memory. */
const MAX_UNREAD_BYTES = 256 << 20;

const server = new WebSocketServer({ noServer: true, clientTracking: false });
const isSubscription = ({ method }: Call) => method === "eth_subscribe" || method === "eth_unsubscribe";

/** Completes a handshake that the guard has accepted, and serves the client until either side closes. */
export async function serveSocket(
  request: IncomingMessage,
  head: Buffer,
  engineUrl: string,
  kept: KeptChain | undefined,
): Promise<void> {
  const engine = new WebSocket(engineUrl, { maxPayload: 0, perMessageDeflate: false });
  engine.on("error", () => undefined); // "close" follows
  request.socket.once("close", () => engine.terminate());
  await once(engine, "open");
  server.handleUpgrade(request, request.socket, head, (client) => {
    client.on("error", () => undefined);
    engine.once("close", () => hangUp(client));
    if (kept !== undefined) {
      serveKept(client, engine, kept);
      return;
    }
    client.on("message", (body: Buffer) => send(engine, body));
    engine.on("message", (body: Buffer) => send(client, body));
  });
}

/** Only subscriptions go to the engine's socket. All other calls take the way of HTTP, which leads through the journal. */
function serveKept(client: WebSocket, engine: WebSocket, kept: KeptChain): void {
  // Calls and events share one queue, so no event overtakes the answer that names its subscription.
  const queue = openQueue();
  const sendInTurn = (work: () => Promise<Buffer | string>) =>
    void queue.run(async () => send(client, await work())).catch(() => hangUp(client));

  let onAnswer: ((answer: Answer) => void) | undefined;
  engine.on("message", (body: Buffer) => {
    const message = JSON.parse(body.toString()) as Answer | Call;
    if ("method" in message) sendInTurn(() => kept.recorded().then(() => body));
    else onAnswer?.(message);
  });

  const answerOne = async (call: Call): Promise<string> => {
    const { id = null, method, params } = call;
    const text = JSON.stringify({ jsonrpc: "2.0", id, method, params });
    if (!isSubscription(call))
      return await kept.relay(Buffer.from(text)).then(String, (error: unknown) => errorText(messageOf(error), id));
    send(engine, JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }));
    return JSON.stringify({ ...(await new Promise<Answer>((resolve) => (onAnswer = resolve))), id });
  };

  client.on("message", (body: Buffer) =>
    sendInTurn(async () => {
      const asked = callsIn(body);
      const answers: string[] = [];
      for (const call of [asked ?? []].flat()) answers.push(await answerOne(call));
      if (answers.length === 0) return await kept.relay(body); // it says that the request is invalid
      return Array.isArray(asked) ? `[${answers.join()}]` : answers[0]!;
    }),
  );
}

function send(socket: WebSocket, body: Buffer | string): void {
  if (socket.bufferedAmount > MAX_UNREAD_BYTES) socket.terminate();
  else socket.send(body, { binary: false });
}

function hangUp(client: WebSocket): void {
  client.close(1011, "the chain has stopped; see the log of its program");
}
