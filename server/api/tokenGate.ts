import { hash } from "node:crypto";

import { isToken } from "../base/tokens.ts";
import { YEAR_SEC } from "../protocol/seconds.ts";
import type { Api } from "./http.ts";
import { HttpProblem } from "./problems.ts";

/** The probes tell only whether the server runs and keeps up. */
const OPEN_ROUTES = new Set<string | undefined>(["/health", "/ready"]);

/**
 * Closes every other route of a monitor's server to a request without its token. A program sends it as a bearer token. A
 * browser opens a link with `?token=`, and is sent on with a cookie, so that the address bar does not keep the token.
 */
export function demandToken(app: Api, token: string): void {
  // Cookies ignore the port, so each monitor of a machine needs its own name.
  const prefix = `rackbond_monitor_${hash("sha256", token).slice(0, 8)}=`;
  app.addHook("onRequest", async ({ method, url, headers, routeOptions }, reply) => {
    if (OPEN_ROUTES.has(routeOptions.url)) return;
    const link = method === "GET" ? URL.parse(url, "http://monitor") : null;
    if (link !== null && isToken(link.searchParams.get("token"), token)) {
      link.searchParams.delete("token");
      await reply
        .header("set-cookie", `${prefix}${token}; Path=/; Max-Age=${YEAR_SEC}; HttpOnly; SameSite=Lax`)
        .header("cache-control", "no-store")
        .redirect(link.pathname.replace(/^\/+/, "/") + link.search, 303);
      return;
    }
    const bearer = /^Bearer +(\S+)$/i.exec(headers.authorization ?? "")?.[1];
    const cookie = headers.cookie?.split(/; */).find((one) => one.startsWith(prefix));
    if (isToken(bearer, token) || isToken(cookie?.slice(prefix.length), token)) return;
    throw new HttpProblem(
      401,
      "Monitor_NoToken",
      "this portal needs its token; use the link that rackbond monitor start prints, or add ?token= and the content of portal.token in the monitor's folder",
    );
  });
}
