import { once } from "node:events";
import { STATUS_CODES, createServer, type IncomingMessage, type ServerResponse } from "node:http";

import { messageOf } from "../base/failure.ts";
import { isToken } from "../base/tokens.ts";
import { bodyOf, errorText } from "./rpc.ts";

// The public port of a local chain. Whoever can send a request there can change anything, and any web page can make a
// browser send one to loopback. CORS would only hide the answer, so such a request is refused before it is read.

const LOOPBACK = String.raw`(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?`;
/** A page whose name was rebound to loopback still sends that name as the host. */
const OWN_HOST = new RegExp(`^${LOOPBACK}$`, "i");
/** Pages of this machine, and wallets that are browser extensions. */
const OWN_ORIGIN = new RegExp(String.raw`^(?:https?://${LOOPBACK}|(?:chrome|moz|safari-web)-extension://[\w-]+)$`, "i");
const FOREIGN = "this chain serves only programs, wallets and pages of this machine; use 127.0.0.1";
const PRIVATE = "this chain is private; send JSON-RPC by POST to its whole address, which is in the monitor's run.json";

/** Answers the body of a JSON-RPC request. */
export type Relay = (body: Buffer) => Promise<Buffer | string>;

/** Takes over a connection that asks for a WebSocket. */
export type Upgrade = (request: IncomingMessage, head: Buffer) => Promise<void>;

/** Listens on loopback until the thread ends. With a secret, each request's path must begin with it. */
export async function listenGuarded(port: number, relay: Relay, upgrade: Upgrade, secret?: string): Promise<void> {
  // Some clients offer HTTP/2 with each POST, and expect an ordinary answer.
  const shouldUpgradeCallback = ({ headers }: IncomingMessage) => headers.upgrade?.toLowerCase() === "websocket";
  // Idle connections stay open, so a client that was busy for a while never writes to a closed one.
  const server = createServer({ keepAliveTimeout: 0, shouldUpgradeCallback }, (request, response) => {
    if (secret !== undefined && !isToken(request.url?.split("/")[1], secret)) refuse(response, 403, PRIVATE);
    else serve(request, response, relay).catch((error: unknown) => refuse(response, 503, messageOf(error)));
  });
  server.on("upgrade", (request, socket, head) => {
    socket.on("error", () => undefined); // the client has left
    if (secret !== undefined) refuseUpgrade(request, 403, PRIVATE);
    else if (!isOwn(request)) refuseUpgrade(request, 403, FOREIGN);
    else upgrade(request, head).catch((error: unknown) => refuseUpgrade(request, 503, messageOf(error)));
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
}

function isOwn({ headers: { host = "", origin } }: IncomingMessage): boolean {
  return OWN_HOST.test(host) && (origin === undefined || OWN_ORIGIN.test(origin));
}

async function serve(request: IncomingMessage, response: ServerResponse, relay: Relay): Promise<void> {
  const { origin, "access-control-request-headers": asked = "content-type" } = request.headers;
  if (!isOwn(request)) {
    refuse(response, 403, FOREIGN);
    return;
  }
  if (origin !== undefined) response.setHeader("access-control-allow-origin", origin);
  if (request.method === "POST") {
    const answer = await relay(await bodyOf(request));
    response.setHeader("content-type", "application/json").end(answer);
  } else if (request.method === "OPTIONS")
    response.writeHead(204, { "access-control-allow-methods": "POST", "access-control-allow-headers": asked }).end();
  else refuse(response, 405, "this chain has no pages; send JSON-RPC by POST or over a WebSocket");
}

function refuse(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { "content-type": "application/json" }).end(errorText(message));
}

function refuseUpgrade({ socket }: IncomingMessage, status: number, message: string): void {
  const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nconnection: close\r\ncontent-type: application/json`;
  socket.end(`${head}\r\n\r\n${errorText(message)}`, () => socket.destroy());
}
