import type { IncomingHttpHeaders } from "node:http";

/** The headers in which proxies name their client. */
const HEADERS = ["x-forwarded-for", "forwarded", "x-real-ip"];

/** Whether a request came through a proxy. Services listen on private addresses, so the public comes only that way. */
export function isForwarded(headers: IncomingHttpHeaders): boolean {
  return HEADERS.some((name) => headers[name] !== undefined);
}
